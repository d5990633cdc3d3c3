//! How the steps of a violation name writes and values: as briefly as is unambiguous within its evidence.
//!
//! The *evidence* of a violation (a broken consistency guarantee) is the trace records that prove it. Its *steps* are the
//! sentences that retell them.

use narration::Wording;
use replication::primitives::ids::{Change, KeyId, Value, WriteId};
use replication::promise::Promise;
use replication::scenario::ShownAs;
use replication::trace::Kind;
use text::tr;

use super::Evidence;

impl Evidence<'_> {
    /// Returns the name of a write: "$40", "price = 12", "cart + milk". If another one has the same name, its number is added.
    pub(super) fn write_name(&self, id: WriteId) -> String {
        let name = self.unnumbered_name(id);
        let mut others = self.writes.iter().filter(|other| other.id != id);
        if others.any(|other| self.unnumbered_name(other.id) == name) {
            let number = format!("#{}", id.0);
            tr!("{words} ({number})", words = name)
        } else {
            name
        }
    }

    fn unnumbered_name(&self, id: WriteId) -> String {
        let moment = self.moment;
        let Some(write) = moment.index.writes.get(id) else {
            return moment.write_number(id);
        };
        // An increment is named by its result, unless each of many leaders computes its own, or the violation is that it counted
        // twice.
        let shows_result =
            !moment.is_multi_leader() && self.violation.promise != Promise::AtMostOnce;
        let key = moment.names.key(write.key);
        match (write.change, write.value) {
            (Change::Set(Value::Absent), _) => tr!("the deletion of {key}"),
            (Change::Set(value), _) => self.value_name(write.key, value),
            (Change::Add(_), Some(result)) if shows_result => self.value_name(write.key, result),
            (Change::Call(_), _) => tr!("{key} = {value}", value = moment.request_label(id)),
            _ => {
                tr!(context: "a key and its value", "{key} {value}", value = moment.request_label(id))
            }
        }
    }

    /// Returns the name of a value. It includes the key, unless the value is clear without it.
    pub(super) fn value_name(&self, key: KeyId, value: Value) -> String {
        let moment = self.moment;
        let is_money =
            moment.run.scenario().shown_as.get(usize::from(key.0)) == Some(&ShownAs::Money);
        let has_other_key = self.writes.iter().any(|write| write.key != key)
            || self.has_record(|kind| matches!(*kind, Kind::Saw { key: read, .. } if read != key));
        let (name, is_clear) = match value {
            Value::Text(_) => (moment.quoted_value(value), true),
            Value::Number(_) => (moment.value_label(key, value), is_money && !has_other_key),
            Value::Absent | Value::Set(_) => (moment.value_text(value), !has_other_key),
        };
        if is_clear {
            name
        } else {
            tr!("{key} = {words}", key = moment.names.key(key), words = name)
        }
    }
}
