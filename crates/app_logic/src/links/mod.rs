//! How a run enters and leaves the page: as an address, or in messages to the page around a figure.

pub mod address;
pub mod following;
pub mod history;
pub mod host;
pub mod sharing;
pub mod visit;
