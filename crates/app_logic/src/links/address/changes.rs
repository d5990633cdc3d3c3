//! Patches for a scenario's JSON document: computes those that turn one document into another, and applies those of a URL.

use replication::scenario::Scenario;
use serde_json::{Map, Value as Json};
use text::address::param_error;

use super::format_change;

/// The fields of a scenario that hold prose and expected results, and don't affect its run. They are skipped when a URL describes
/// one scenario as patches of another.
pub(super) const NARRATIVE_FIELDS: [&str; 4] = ["title", "story", "narration", "expect"];

/// A JSON pointer, and the value to write there.
pub type Patch = (String, Json);

/// The patches with which [`Scenario::with_all`] turns `from` into `to`. `None` if a top-level field would have to be removed,
/// which no patch can do.
pub fn between(from: &Json, to: &Json) -> Option<Vec<Patch>> {
    let (from, to) = (from.as_object()?, to.as_object()?);
    let mut changes = Vec::new();
    if !keeps_all_keys(from, to) {
        return None;
    }
    collect_fields(from, to, "", &mut changes);
    Some(changes)
}

/// The scenario with these patches, or the error as text.
pub(crate) fn patched(scenario: &Scenario, changes: &[Patch]) -> Result<Scenario, String> {
    let changes = changes
        .iter()
        .map(|(pointer, value)| (pointer.as_str(), value.clone()));
    scenario
        .with_all(changes)
        .map_err(|error| error.to_string())
}

/// Applies the valid changes of a parameter, and adds an error for each of the others to `problems`. `None` if none is valid.
pub(super) fn apply_valid_changes<T>(
    parameter: &str,
    changes: &[Patch],
    problems: &mut Vec<String>,
    apply: &dyn Fn(&[Patch]) -> Result<T, String>,
) -> Option<T> {
    let why = match apply(changes) {
        Ok(changed) => return Some(changed),
        Err(why) => why,
    };
    let mut report =
        |change, why: &str| problems.push(param_error(parameter, &format_change(change), why));
    // Some changes are valid only together, so first look for a single bad one.
    for (index, change) in changes.iter().enumerate().rev() {
        let others = [&changes[..index], &changes[index + 1..]].concat();
        if let Ok(changed) = apply(&others) {
            report(change, &why);
            return (!others.is_empty()).then_some(changed);
        }
    }
    // Several changes are bad. Add them one by one, and drop each that is rejected.
    let (mut valid, mut result) = (Vec::new(), None);
    for change in changes {
        valid.push(change.clone());
        match apply(&valid) {
            Ok(changed) => result = Some(changed),
            Err(why) => {
                valid.pop();
                report(change, &why);
            }
        }
    }
    result
}

/// Adds the patches that turn `from` into `to`, which are the values at `pointer` in the two documents.
fn collect(from: &Json, to: &Json, pointer: String, changes: &mut Vec<Patch>) {
    match (from, to) {
        (from, to) if from == to => {}
        (Json::Object(old), Json::Object(new)) if keeps_all_keys(old, new) => {
            collect_fields(old, new, &pointer, changes);
        }
        (Json::Array(old), Json::Array(new)) if old.len() == new.len() => {
            for (place, (old, new)) in old.iter().zip(new).enumerate() {
                collect(old, new, format!("{pointer}/{place}"), changes);
            }
        }
        _ => changes.push((pointer, to.clone())),
    }
}

fn collect_fields(
    old: &Map<String, Json>,
    new: &Map<String, Json>,
    pointer: &str,
    changes: &mut Vec<Patch>,
) {
    for (name, value) in new {
        // A JSON pointer escapes `~` and `/` in a name (RFC 6901).
        let pointer = format!("{pointer}/{}", name.replace('~', "~0").replace('/', "~1"));
        match old.get(name) {
            Some(old) => collect(old, value, pointer, changes),
            None => changes.push((pointer, value.clone())),
        }
    }
}

fn keeps_all_keys(old: &Map<String, Json>, new: &Map<String, Json>) -> bool {
    old.keys().all(|name| new.contains_key(name))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_change_names_the_smallest_place_that_differs() {
        let from = json!({"a": {"b/c": 1, "d": [1, 2]}, "e": [1]});
        let to = json!({"a": {"b/c": 2, "d": [1, 3]}, "e": [1, 2], "f": {}});
        let changes = [
            ("/a/b~1c", json!(2)),
            ("/a/d/1", json!(3)),
            ("/e", json!([1, 2])),
            ("/f", json!({})),
        ];
        let changes = changes.map(|(pointer, value)| (pointer.to_owned(), value));
        assert_eq!(between(&from, &to), Some(changes.to_vec()));
        assert_eq!(between(&from, &from), Some(Vec::new()));
    }

    #[test]
    fn where_a_field_has_to_go_what_is_around_it_is_replaced() {
        let (from, to) = (json!({"a": {"b": 1, "c": 2}}), json!({"a": {"c": 2}}));
        let whole = ("/a".to_owned(), json!({"c": 2}));
        assert_eq!(between(&from, &to), Some(vec![whole]));
        assert_eq!(between(&to, &json!({})), None);
    }
}
