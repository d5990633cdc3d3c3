//! Reads `/start`: the initial values that all replicas hold before the first write.
//!
//! An example is `"start": { "balance": 10, "title": "A", "cart": ["milk"] }`. A list is a set of items.

use serde_json::Value as Json;

use crate::primitives::ids::{ItemId, ItemSet, KeyId, TextId, Value};
use crate::scenario::Scenario;
use crate::scenario::error::ReadResult;
use crate::scenario::read::applications::without_isolates;
use crate::scenario::read::clients::SymbolTable;
use crate::scenario::read::reader::Input;

/// Validates the initial values, and assigns IDs to the keys, texts and items in them.
pub(crate) fn declare_first_values(document: &Json, symbols: &mut SymbolTable) -> ReadResult<()> {
    let Some(start) = document.get("start") else {
        return Ok(());
    };
    let start = Input::new("/start", Some(start));
    let start = start.any_object("an object of keys and their first values")?;
    for (name, input) in start.fields() {
        symbols.first_value(name, &input)?;
    }
    Ok(())
}

/// The first value of each key. Empty if the scenario names none.
pub(crate) fn by_key(scenario: &Scenario) -> Vec<Value> {
    if scenario.document.get("start").is_none() {
        return Vec::new();
    }
    let keys = (0..scenario.structure.keys).map(KeyId);
    keys.map(|key| scenario.first_value(key)).collect()
}

impl Scenario {
    /// Returns what all replicas hold for a key before its first write. No write has made this value, so it has no version.
    pub(crate) fn first_value(&self, key: KeyId) -> Value {
        let names = &self.names;
        // `names` may have Unicode bidi isolates around a name, for display. The document has none.
        let index_of = |table: &[String], name: &Json| {
            table
                .iter()
                .position(|known| Some(without_isolates(known)) == name.as_str())
        };
        let key_name = without_isolates(&names.keys[usize::from(key.0)]);
        let value = match &self.document["start"][key_name] {
            Json::Array(items) => {
                let items = items.iter().filter_map(|item| index_of(&names.items, item));
                let set = items.fold(ItemSet::default(), |set, item| set.with(ItemId(item as u8)));
                Some(Value::Set(set))
            }
            text @ Json::String(_) => {
                index_of(&names.texts, text).map(|text| Value::Text(TextId(text as u16)))
            }
            other => other.as_f64().map(|number| Value::Number(number as i64)),
        };
        value.unwrap_or_default()
    }
}
