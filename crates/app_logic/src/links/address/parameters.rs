//! The URL parameters that only the playground has, as in `playground?v=4&mode=sync&n=5`: their names, and access to their values.
//!
//! The *playground* is the page that generates a scenario from a replication mode and some sliders. An `Address` is a parsed URL.

use playground::Mode;
use serde_json::Value as Json;

use super::Address;

/// The version of the link format, which new links have as their parameter `v`.
pub(super) const FORMAT: u32 = 4;

/// The names of the parameters, in the order in which they are applied.
pub(super) const PLAYGROUND_PARAMETERS: [&str; 13] = [
    "v", "whatif", "fault", "arranged", "preset", "n", "mode", "w", "r", "lag", "fix", "with", "do",
];

/// The values of the parameter `mode`.
pub(super) const MODES: [(&str, Mode); 6] = [
    ("async", Mode::Async),
    ("semi-sync", Mode::SemiSync),
    ("sync", Mode::Sync),
    ("majority", Mode::Majority),
    ("leaderless", Mode::Leaderless),
    ("multi-leader", Mode::MultiLeader),
];

/// The values of a parameter, which may be a list or be repeated.
pub(super) fn items<'a>(
    address: &'a Address,
    parameter: &'a str,
) -> impl Iterator<Item = &'a Json> {
    let occurrences = address
        .playground
        .iter()
        .filter(move |(name, _)| *name == parameter);
    occurrences.flat_map(|(_, value)| {
        value
            .as_array()
            .map_or(std::slice::from_ref(value), Vec::as_slice)
    })
}

/// Whether one of these names occurs anywhere in an action, which is an item of the parameter `do`.
pub(super) fn mentions_any(action: &Json, names: &[&str]) -> bool {
    match action {
        Json::Object(fields) => fields.values().any(|field| mentions_any(field, names)),
        Json::Array(items) => items.iter().any(|item| mentions_any(item, names)),
        text => names.iter().any(|name| text == name),
    }
}
