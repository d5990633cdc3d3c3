//! Compares the values of a run with those that an assertion expects.
//!
//! A replica holds one value for a key, or several siblings if it keeps concurrent writes.
//! `held` is that list: each `Held` is a value with the write that made it. Expected values are JSON, as the parser gives them.

use replication::primitives::ids::{Held, KeyId, Value};
use serde_json::Value as Json;

use super::verify::Verifier;

impl Verifier<'_> {
    pub fn key_id(&self, name: &str) -> KeyId {
        let keys = &self.schedule.run.scenario().names.keys;
        KeyId(keys.iter().position(|key| key == name).unwrap_or(0) as u8)
    }

    pub fn to_json(&self, value: Value) -> Json {
        let names = &self.schedule.run.scenario().names;
        match value {
            Value::Absent => Json::Null,
            Value::Number(number) => number.into(),
            Value::Text(_) => names.value(value).into(),
            Value::Set(items) => items
                .iter()
                .map(|item| names.items[usize::from(item.0)].as_str())
                .collect(),
        }
    }

    pub fn siblings_to_json(&self, held: &[Held]) -> Vec<Json> {
        held.iter().map(|held| self.to_json(held.value)).collect()
    }

    /// Whether a replica's siblings are the expected values, in any order.
    pub fn siblings_match(&self, held: &[Held], expected: &[Json]) -> bool {
        // If the only value is a set, its items may be listed without braces.
        if let [only] = held
            && let Value::Set(_) = only.value
            && !expected.is_empty()
            && expected.iter().all(Json::is_string)
        {
            return self.value_matches(only.value, &expected.into());
        }
        held.iter()
            .all(|held| self.is_expected(held.value, expected))
            && expected.iter().all(|value| self.is_held(value, held))
    }

    pub fn is_expected(&self, value: Value, expected: &[Json]) -> bool {
        expected.iter().any(|json| self.value_matches(value, json))
    }

    pub fn is_held(&self, expected: &Json, held: &[Held]) -> bool {
        held.iter()
            .any(|held| self.value_matches(held.value, expected))
    }

    /// Whether a value is the expected one. The order of a set's items is ignored. So is letter case, unless the scenario
    /// also has a string with exactly the expected spelling.
    pub fn value_matches(&self, value: Value, expected: &Json) -> bool {
        let names = &self.schedule.run.scenario().names;
        let is_known = |text: &str| {
            names
                .texts
                .iter()
                .chain(&names.items)
                .any(|known| known == text)
        };
        let scalar_matches =
            |actual: &Json, expected: &Json| match (actual.as_str(), expected.as_str()) {
                (Some(actual), Some(expected)) if !is_known(expected) => {
                    actual.to_lowercase() == expected.to_lowercase()
                }
                _ => actual == expected,
            };
        match (self.to_json(value), expected) {
            (Json::Array(actual), Json::Array(expected)) => {
                actual.len() == expected.len()
                    && actual.iter().all(|actual| {
                        expected
                            .iter()
                            .any(|expected| scalar_matches(actual, expected))
                    })
            }
            // A key without a value counts as the empty set.
            (Json::Null, Json::Array(items)) => items.is_empty(),
            (actual, expected) => scalar_matches(&actual, expected),
        }
    }
}
