//! What a story tells: its key moments, who is harmed, and what things are called.

pub(crate) mod beats;
pub(crate) mod film;
pub(crate) mod focus;
pub(crate) mod harm;
pub(crate) mod role_names;
pub(crate) mod values;
