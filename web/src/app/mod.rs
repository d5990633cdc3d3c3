//! The state of the page, and what changes it.

pub(crate) mod catalogue;
pub(crate) mod context;
pub(crate) mod drafts;
pub(crate) mod flow;
pub(crate) mod language;
pub(crate) mod late;
pub(crate) mod links;
pub(crate) mod opening;
pub(crate) mod panic_message;
pub(crate) mod player;
pub(crate) mod progress;
pub(crate) mod recording;
pub(crate) mod shipped_languages;
pub(crate) mod stories;
