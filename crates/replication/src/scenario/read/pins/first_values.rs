//! `/start`: the values that all copies hold before the first write.

use serde_json::Value as Json;

use crate::primitives::ids::{ItemId, ItemSet, KeyId, TextId, Value};
use crate::scenario::Scenario;
use crate::scenario::read::applications::bare;
use crate::scenario::read::clients::Mentioned;
use crate::scenario::read::reader::{At, Read};

/// Checks the first values, and numbers the keys, texts and items in them.
pub(crate) fn mention(document: &Json, mentioned: &mut Mentioned) -> Read<()> {
    let Some(start) = document.get("start") else {
        return Ok(());
    };
    let start = At::new("/start", Some(start));
    let start = start.any_object("an object of keys and their first values")?;
    for (name, at) in start.fields() {
        mentioned.first_value(name, &at)?;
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
    /// What all copies hold of a key before its first write. No write has made this value, so it has no version.
    pub(crate) fn first_value(&self, key: KeyId) -> Value {
        let names = &self.names;
        let number = |among: &[String], name: &Json| {
            let mut among = among.iter();
            among.position(|known| Some(bare(known)) == name.as_str())
        };
        let value = match &self.document["start"][bare(&names.keys[usize::from(key.0)])] {
            Json::Array(items) => {
                let items = items.iter().filter_map(|item| number(&names.items, item));
                let set = items.fold(ItemSet::default(), |set, it| set.with(ItemId(it as u8)));
                Some(Value::Set(set))
            }
            text @ Json::String(_) => {
                number(&names.texts, text).map(|text| Value::Text(TextId(text as u16)))
            }
            other => other.as_f64().map(|number| Value::Number(number as i64)),
        };
        value.unwrap_or_default()
    }
}
