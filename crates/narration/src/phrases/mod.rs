//! Describes single things: places (nodes and clients), settings, promises, events and the root causes of violations.

pub mod events;
mod failure;
pub mod places;
pub mod promises;
pub(crate) mod root_cause;
pub mod settings;
pub(crate) mod settings_changes;

use text::tr;

/// Prefixes an optional part of a sentence with a space, if the language uses one.
pub(crate) fn with_leading_space(words: &str) -> String {
    tr!(context: "words that follow others, with a space between them", " {words}")
}

/// Appends the language's full stop.
pub(crate) fn full_stop(clause: &str) -> String {
    tr!("{clause}.")
}
