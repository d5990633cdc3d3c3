//! Renames the replicas in an entry of a script.

use serde_json::Value as Json;

/// The fields of a script entry that name replicas.
const ENDPOINT_FIELDS: [&str; 14] = [
    "crash", "restart", "pause", "resume", "skew", "cut", "heal", "slow", "restore", "promote",
    "drop", "delay", "from", "to",
];

/// Renames the replicas in a script entry. `renames` has pairs of an old and a new name.
pub fn rename_replicas(entry: &mut Json, renames: &[(&str, &str)]) {
    for field in ENDPOINT_FIELDS {
        if let Some(value) = entry.get_mut(field) {
            rename(value, renames);
        }
    }
}

/// Renames within one field, whose value is a single name, a list of names, or an object with the two ends of a link.
fn rename(value: &mut Json, renames: &[(&str, &str)]) {
    match value {
        Json::String(name) => {
            if let Some((_, new)) = renames.iter().find(|(old, _)| old == name) {
                *name = (*new).to_owned();
            }
        }
        Json::Array(list) => list.iter_mut().for_each(|name| rename(name, renames)),
        Json::Object(ends) => ends.values_mut().for_each(|end| rename(end, renames)),
        _ => {}
    }
}
