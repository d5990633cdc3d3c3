//! The shell of the web app: the player and its context, routing, saved work, the language, and lazily loaded chunks.

pub(crate) mod auto_resume;
pub(crate) mod chunks;
pub(crate) mod context;
pub(crate) mod language;
pub(crate) mod panic_hook;
pub(crate) mod player;
pub(crate) mod progress;
pub(crate) mod recording;
pub(crate) mod routing;
pub(crate) mod saved_runs;
pub(crate) mod saved_work;
pub(crate) mod sharing;
pub(crate) mod shipped_languages;
pub(crate) mod story_list;
pub(crate) mod url_reader;
pub(crate) mod url_writer;
