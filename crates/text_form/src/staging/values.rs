//! The values of a run, compared with those of a line.

use replication::primitives::ids::{Held, KeyId, Value};
use serde_json::Value as Json;

use super::claims::Judge;

impl Judge<'_> {
    pub fn key(&self, name: &str) -> KeyId {
        let keys = &self.staged.run.scenario().names.keys;
        KeyId(keys.iter().position(|key| key == name).unwrap_or(0) as u8)
    }

    pub fn json(&self, value: Value) -> Json {
        let names = &self.staged.run.scenario().names;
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

    pub fn all_json(&self, held: &[Held]) -> Vec<Json> {
        held.iter().map(|held| self.json(held.value)).collect()
    }

    /// The order of siblings makes no difference.
    pub fn are_same(&self, held: &[Held], said: &[Json]) -> bool {
        // The items of the only set need no braces.
        if let [
            Held {
                value: value @ Value::Set(_),
                ..
            },
        ] = held
            && !said.is_empty()
            && said.iter().all(Json::is_string)
        {
            return self.is_same(*value, &said.into());
        }
        held.iter()
            .all(|held| said.iter().any(|said| self.is_same(held.value, said)))
            && said
                .iter()
                .all(|said| held.iter().any(|held| self.is_same(held.value, said)))
    }

    /// Nor does the order of items. Letter case counts only if the figure has both spellings.
    pub fn is_same(&self, value: Value, said: &Json) -> bool {
        let names = &self.staged.run.scenario().names;
        let is_text = |real: &Json, said: &Json| match (real.as_str(), said.as_str()) {
            (Some(real), Some(said))
                if !names.texts.iter().chain(&names.items).any(|it| it == said) =>
            {
                real.to_lowercase() == said.to_lowercase()
            }
            _ => real == said,
        };
        match (self.json(value), said) {
            (Json::Array(real), Json::Array(said)) => {
                real.len() == said.len()
                    && real
                        .iter()
                        .all(|real| said.iter().any(|said| is_text(real, said)))
            }
            (Json::Null, Json::Array(none)) => none.is_empty(),
            (real, said) => is_text(&real, said),
        }
    }
}
