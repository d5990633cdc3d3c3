//! Words for one thing: a place, a setting, a promise or an event.

pub mod events;
mod failure;
pub mod places;
pub mod promises;
pub mod root_cause;
pub mod settings;

use text::tr;

/// Optional words at the end of others, with the space before them.
pub fn added(words: &str) -> String {
    tr!(context: "words that follow others, with a space between them", " {words}")
}

/// A clause with its full stop.
pub(crate) fn full_stop(clause: &str) -> String {
    tr!("{clause}.")
}
