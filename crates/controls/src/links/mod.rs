//! How a run leaves the page: as an address, or in messages to the page around a figure.

pub mod address;
pub mod host;
