//! Texts of the page: the help, the limits of the model, and announcements for screen readers.

pub mod announcements;
pub mod help;
pub mod limits;
pub mod words;
