//! What the browser keeps, and the names of saved files.

pub mod drafts;
pub mod files;
pub mod runs;
