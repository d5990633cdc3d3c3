//! Words for one thing: a place, a setting, a promise or an event.

pub mod events;
pub(crate) mod places;
pub(crate) mod promises;
pub(crate) mod settings;
