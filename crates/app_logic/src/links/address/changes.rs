//! What has to be changed in one document so that it becomes another.

use serde_json::{Map, Value as Json};

/// A place in the document, as a JSON pointer, and what stands there afterwards.
pub type Patch = (String, Json);

/// The changes by which [`Scenario::with_all`](replication::scenario::Scenario::with_all) makes the second document from the
/// first; `None` if a field at the top has to go, which no change can do.
pub fn between(from: &Json, to: &Json) -> Option<Vec<Patch>> {
    let (from, to) = (from.as_object()?, to.as_object()?);
    let mut changes = Vec::new();
    has_all_of(from, to).then(|| collect_fields(from, to, "", &mut changes))?;
    Some(changes)
}

fn collect(from: &Json, to: &Json, pointer: String, changes: &mut Vec<Patch>) {
    match (from, to) {
        (from, to) if from == to => {}
        (Json::Object(old), Json::Object(new)) if has_all_of(old, new) => {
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
        let pointer = format!("{pointer}/{}", name.replace('~', "~0").replace('/', "~1"));
        match old.get(name) {
            Some(old) => collect(old, value, pointer, changes),
            None => changes.push((pointer, value.clone())),
        }
    }
}

fn has_all_of(old: &Map<String, Json>, new: &Map<String, Json>) -> bool {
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
