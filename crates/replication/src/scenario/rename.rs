//! Renames the replicas in an entry of a script.

use serde_json::Value as Json;

/// The fields of a script entry that name replicas.
const OF_PLACES: [&str; 14] = [
    "crash", "restart", "pause", "resume", "skew", "cut", "heal", "slow", "restore", "promote",
    "drop", "delay", "from", "to",
];

/// Gives the replicas in a script entry their new names.
pub fn rename_replicas(entry: &mut Json, names: &[(&str, &str)]) {
    for field in OF_PLACES {
        if let Some(places) = entry.get_mut(field) {
            rename(places, names);
        }
    }
}

/// The same for one field. `places` is a single name, a list of names, or the two ends of a link.
fn rename(places: &mut Json, names: &[(&str, &str)]) {
    match places {
        Json::String(place) => {
            if let Some((_, new)) = names.iter().find(|(old, _)| old == place) {
                *place = (*new).to_owned();
            }
        }
        Json::Array(list) => list.iter_mut().for_each(|place| rename(place, names)),
        Json::Object(ends) => ends.values_mut().for_each(|end| rename(end, names)),
        _ => {}
    }
}
