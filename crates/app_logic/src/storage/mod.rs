//! The formats of what the browser stores (drafts and tried runs), and the names of downloaded files.

pub mod drafts;
pub mod files;
pub mod revisions;
pub mod runs;
