//! How a run enters and leaves the page: in URLs, in embed codes, and in messages to the page that embeds a figure.

pub mod address;
pub mod following;
pub mod history;
pub mod host;
pub mod sharing;
pub mod visit;
