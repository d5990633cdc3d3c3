//! The texts of the page.

pub mod announcements;
pub mod bidi;
pub mod help;
pub mod limits;
pub mod words;
