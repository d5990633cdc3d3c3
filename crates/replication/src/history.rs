//! Exports a run as a history for any checker: what its clients did and saw, one JSON object a line.
//!
//! The first line gives `version_order`: for each key, its values in the protocol's own order, as far as
//! acknowledgements and reads show it. If keys have first values, it also gives those, as `initial`. Then come the operations:
//! `{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}`.
//!
//! - Writes are in the order in which they began, reads in the order in which they were answered.
//! - Times are nanoseconds. Events of the same microsecond get different times, in their order.
//! - If the outcome is unknown, or the operation is still open, it has `"return":null`.
//! - Refused operations are left out, because they had no effect.
//! - A read of several keys becomes one read for each key.
//! - In a hand-over, one client waits for another's operation. It becomes a key of its own, which the sender writes and the receiver
//!   reads, so that any checker sees the causal order.
//!
//! Checkers tell writes apart by their values. If the values of a key repeat or are unknown, as after additions, every value of the
//! key carries the number of its write: `"40 (#2)"`. Only *registers*, which hold one value at a time, are exported. That leaves out
//! keys with siblings (concurrent values) or merged values, and keys for which each replica computed its own value from one
//! statement.

use serde_json::{Map, Value as Json, json};
use text::language::in_english;

use crate::primitives::ids::{Change, Held, KeyId, KeySet, OpId, Value, Version, WriteId, covers};
use crate::primitives::ordered::{SortedMap, sort_by_key};
use crate::promise::handovers::Handovers;
use crate::scenario::{Names, Scenario};
use crate::trace::{Action, Kind, Outcome, Record};

/// A history, and the keys that it leaves out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct History {
    /// One JSON object a line.
    pub text: String,
    /// The keys that are not registers.
    pub left_out: Vec<KeyId>,
}

/// What the trace shows of a write.
#[derive(Clone, Copy, Debug)]
struct Write {
    id: WriteId,
    key: KeyId,
    /// Whether the write is a `Change::Set`.
    is_set: bool,
    /// The value of its key after the write; `None` if nobody saw it.
    value: Option<Value>,
    /// The write's version, once a replica, a read or an acknowledgement has shown it.
    version: Option<Version>,
}

/// An operation on one key: one line of the history.
#[derive(Clone, Copy, Debug)]
struct Operation {
    op: OpId,
    key: KeyId,
    is_write: bool,
    /// The write that was made or seen; `None` if the key had never been written.
    write: Option<WriteId>,
    invoked_ns: u64,
    returned_ns: Option<u64>,
    /// If this is one end of a hand-over: the sender's operation. Then `key` and `write` mean nothing.
    handover: Option<OpId>,
}

/// The value that stands for each write in a history. No two writes to a key have the same one.
pub struct Values<'a> {
    names: &'a Names,
    recorded: RecordedOperations,
    /// By key: whether its values alone tell its writes apart.
    has_unique_values: Vec<bool>,
    /// By key: the value before its first write.
    initial: Vec<Value>,
    left_out: Vec<KeyId>,
}

impl<'a> Values<'a> {
    /// The values for these records, which must be the beginning of a run.
    pub fn new(scenario: &'a Scenario, records: &[Record]) -> Self {
        let mut recorded = RecordedOperations {
            handovers: Handovers::new(scenario),
            ..RecordedOperations::default()
        };
        records.iter().for_each(|record| recorded.observe(record));
        let keys = (0..scenario.structure.keys).map(KeyId);
        let is_unique = |key| recorded.has_unique_values(key, scenario.first_value(key));
        Self {
            names: &scenario.names,
            has_unique_values: keys.clone().map(is_unique).collect(),
            initial: keys.clone().map(|key| scenario.first_value(key)).collect(),
            left_out: keys
                .filter(|key| recorded.non_registers.contains(*key))
                .collect(),
            recorded,
        }
    }

    /// The keys that are not registers.
    pub fn left_out(&self) -> &[KeyId] {
        &self.left_out
    }

    /// The value that stands for a write; `null` for a key that was never written.
    pub fn value_of(&self, write: Option<WriteId>) -> Json {
        // `in_english` turns translation off, so that the file is the same in every language.
        match write.and_then(|write| self.recorded.write(write)) {
            Some(write) => in_english(|| {
                write.json_value(self.names, self.has_unique_values[usize::from(write.key.0)])
            }),
            None => Json::Null,
        }
    }

    /// The value that stands for a key before its first write.
    fn initial_value(&self, key: KeyId) -> Json {
        match self.initial[usize::from(key.0)] {
            Value::Absent => Json::Null,
            Value::Number(number) => number.into(),
            other => in_english(|| self.names.value(other)).into(),
        }
    }
}

/// The history of these records, which must be the beginning of a run.
pub fn history(scenario: &Scenario, records: &[Record]) -> History {
    in_english(|| render(scenario, records))
}

fn render(scenario: &Scenario, records: &[Record]) -> History {
    let values = Values::new(scenario, records);
    let (recorded, left_out) = (&values.recorded, values.left_out());
    let (mut orders, mut initial) = (Map::new(), Map::new());
    for key in (0..scenario.structure.keys).map(KeyId) {
        if !left_out.contains(&key) && !values.initial_value(key).is_null() {
            initial.insert(
                scenario.names.key(key).to_owned(),
                values.initial_value(key),
            );
        }
        let order = recorded.version_order(key);
        if !left_out.contains(&key) && !order.is_empty() {
            let values = order.into_iter().map(|write| values.value_of(Some(write)));
            orders.insert(scenario.names.key(key).to_owned(), values.collect());
        }
    }
    let mut header = json!({ "version_order": orders });
    if !initial.is_empty() {
        header["initial"] = initial.into();
    }
    let mut text = header.to_string();
    text.push('\n');
    for operation in recorded.operations.iter().flatten() {
        let names = &scenario.names;
        let (key, value) = match operation.handover {
            Some(OpId { client, number }) => {
                let giver = names.client(client);
                (
                    format!("hand-over after step {number} of {giver}"),
                    json!(1),
                )
            }
            None if left_out.contains(&operation.key) => continue,
            None => (
                names.key(operation.key).to_owned(),
                match operation.write {
                    Some(_) => values.value_of(operation.write),
                    None => values.initial_value(operation.key),
                },
            ),
        };
        let line = json!({
            "session": scenario.names.client(operation.op.client),
            "op": if operation.is_write { "write" } else { "read" },
            "key": key,
            "value": value,
            "invoke": operation.invoked_ns,
            "return": operation.returned_ns,
        });
        text += &line.to_string();
        text.push('\n');
    }
    History {
        text,
        left_out: values.left_out,
    }
}

/// The operations and writes that were collected from the records.
#[derive(Default)]
struct RecordedOperations {
    /// All writes, from #1.
    writes: Vec<Write>,
    /// The operations in the order of the records. One that was refused, or that repeated an earlier write,
    /// becomes `None`.
    operations: Vec<Option<Operation>>,
    /// When an open operation began and, for a write, its index in `operations`.
    open: SortedMap<OpId, (u64, Option<usize>)>,
    /// The keys that are not registers.
    non_registers: KeySet,
    /// The time of the last record of a client.
    last_client_ns: Option<u64>,
    handovers: Handovers,
}

impl RecordedOperations {
    /// The time of a record in the history. Each record of a client gets a later time than the one before.
    fn timestamp_ns(&mut self, record: &Record) -> u64 {
        let record_ns = record.at.0 * 1_000;
        if record.kind.client().is_some() {
            let next = self
                .last_client_ns
                .map_or(record_ns, |last| record_ns.max(last + 1));
            self.last_client_ns = Some(next);
        }
        self.last_client_ns.unwrap_or(record_ns)
    }

    fn observe(&mut self, record: &Record) {
        if let Kind::Invoked { op, .. } = record.kind
            && let Some(giver) = self.handovers.sender_of(op)
        {
            self.add_handover_end(giver, op, record);
        }
        self.observe_operation(record);
        if let Kind::Ended { op, outcome } = record.kind
            && self.handovers.is_triggered_by(op, outcome)
        {
            self.add_handover_end(op, op, record);
        }
    }

    /// Adds the end of a hand-over that belongs to the operation `op`.
    fn add_handover_end(&mut self, giver: OpId, op: OpId, record: &Record) {
        let at = self.timestamp_ns(record);
        self.operations.push(Some(Operation {
            op,
            key: KeyId(0),
            is_write: op == giver,
            write: None,
            invoked_ns: at,
            returned_ns: Some(at),
            handover: Some(giver),
        }));
    }

    fn observe_operation(&mut self, record: &Record) {
        let at = self.timestamp_ns(record);
        match record.kind {
            Kind::Invoked { op, action } => {
                let index = match action {
                    Action::Read { .. } => None,
                    Action::Write { write, key, change } => {
                        let value = match change {
                            Change::Set(value) => Some(value),
                            _ => None,
                        };
                        self.writes.push(Write {
                            id: write,
                            key,
                            is_set: value.is_some(),
                            value,
                            version: None,
                        });
                        self.operations.push(Some(Operation {
                            op,
                            key,
                            is_write: true,
                            write: Some(write),
                            invoked_ns: at,
                            returned_ns: None,
                            handover: None,
                        }));
                        Some(self.operations.len() - 1)
                    }
                };
                self.open.insert(op, (at, index));
            }
            Kind::Saw { op, key, held, .. } => {
                self.observe_value(key, held);
                // If an answer arrives after its client gave up, nobody sees it.
                if let Some((invoked_ns, _)) = self.open.get(op) {
                    self.operations.push(Some(Operation {
                        op,
                        key,
                        is_write: false,
                        write: held.write,
                        invoked_ns: *invoked_ns,
                        returned_ns: Some(at),
                        handover: None,
                    }));
                }
            }
            Kind::Served { key, held, .. } => self.observe_value(key, held),
            // The repeated request wrote nothing. The history already has the earlier write.
            Kind::Recognised { op, .. } => {
                // Searches `operations`, because the client may have given up and the operation is no longer
                // open.
                let is_this_write = |other: &Option<Operation>| {
                    other.is_some_and(|other| {
                        other.op == op && other.is_write && other.write.is_some()
                    })
                };
                if let Some(index) = self.operations.iter().rposition(is_this_write) {
                    self.operations[index] = None;
                }
            }
            Kind::Ended { op, outcome } => {
                let Some((_, Some(index))) = self.open.remove(op) else {
                    return;
                };
                match (outcome, &mut self.operations[index]) {
                    (Outcome::Written { version }, Some(operation)) => {
                        operation.returned_ns = Some(at);
                        if let Some(index) =
                            operation.write.and_then(|write| self.write_index(write))
                        {
                            self.writes[index].version = Some(version);
                            self.check_for_siblings(self.writes[index].key, Some(version));
                        }
                    }
                    (Outcome::Refused, refused) => *refused = None,
                    _ => {}
                }
            }
            _ => {}
        }
    }

    /// Leaves a key out if it can have siblings. Its versions then have no single order, even if nobody has read it yet.
    fn check_for_siblings(&mut self, key: KeyId, version: Option<Version>) {
        if matches!(version, Some(Version::Dotted { .. })) {
            self.non_registers.insert(key);
        }
    }

    /// Learns the value and the version of a write from a replica or a read that showed them.
    fn observe_value(&mut self, key: KeyId, held: Held) {
        self.check_for_siblings(key, held.version);
        if let Some(index) = held.write.and_then(|write| self.write_index(write)) {
            let write = &mut self.writes[index];
            write.version = write.version.or(held.version);
            let value = *write.value.get_or_insert(held.value);
            // Each copy evaluated the statement itself and got another value, so no single value stands for
            // the write.
            if value != held.value {
                self.non_registers.insert(key);
            }
        }
    }

    fn write_index(&self, write: WriteId) -> Option<usize> {
        let found = self.writes.binary_search_by_key(&write, |write| write.id);
        found.ok()
    }

    fn write(&self, write: WriteId) -> Option<&Write> {
        self.write_index(write).map(|index| &self.writes[index])
    }

    fn writes_to(&self, key: KeyId) -> impl Iterator<Item = &Write> {
        self.writes.iter().filter(move |write| write.key == key)
    }

    /// Whether the values of a key tell its writes apart, and from its first value.
    fn has_unique_values(&self, key: KeyId, initial: Value) -> bool {
        let mut values = vec![initial];
        for write in self.writes_to(key) {
            match write.value {
                Some(value @ (Value::Number(_) | Value::Text(_))) if write.is_set => {
                    values.push(value)
                }
                _ => return false,
            }
        }
        let rank = |value: &Value| match value {
            Value::Number(number) => (0, *number as u64),
            Value::Text(text) => (1, u64::from(text.0)),
            _ => (2, 0),
        };
        sort_by_key(&mut values, rank);
        values.array_windows().all(|[a, b]| a != b)
    }

    /// The writes to a key whose versions are known, in the protocol's order.
    fn version_order(&self, key: KeyId) -> Vec<WriteId> {
        let mut order: Vec<&Write> = Vec::new();
        for write in self.writes_to(key).filter(|write| write.version.is_some()) {
            let is_older = |other: &&Write| covers(write.version, other.version);
            order.insert(order.partition_point(is_older), write);
        }
        order.into_iter().map(|write| write.id).collect()
    }
}

impl Write {
    /// The value in the history. If `is_unique`, the values of its key alone tell its writes apart.
    fn json_value(&self, names: &Names, is_unique: bool) -> Json {
        match self.value {
            Some(Value::Number(number)) if is_unique => number.into(),
            Some(value) if is_unique => names.value(value).into(),
            Some(value) => format!("{} (#{})", names.value(value), self.id.0).into(),
            None => format!("#{}", self.id.0).into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::primitives::time::SimTime;
    use crate::run;
    use std::sync::Arc;

    fn export_run(document: Json) -> (Vec<Json>, History) {
        let scenario = Arc::new(Scenario::from_document(document).unwrap());
        let mut run = run::open(Arc::clone(&scenario), scenario.seed);
        run.seek(SimTime(u64::MAX));
        let told = history(&scenario, run.records());
        let lines = told
            .text
            .lines()
            .map(|line| serde_json::from_str(line).unwrap());
        (lines.collect(), told)
    }

    fn of(protocol: Json, does: Json) -> Json {
        json!({
            "version": 1, "title": "t", "story": "s", "seed": 1, "protocol": protocol,
            "network": { "replication_lag_ms": 10, "client_ms": 5 },
            "clients": [{ "name": "Ann", "does": does }],
            "limits": { "time_ms": 5000 },
        })
    }

    fn one_leader() -> Json {
        json!({ "kind": "single_leader", "nodes": 3 })
    }

    #[test]
    fn a_write_and_a_read_are_a_line_each_after_the_order_of_versions() {
        let does = json!([
            { "write": { "x": 1 } }, { "wait_ms": 100, "write": { "x": 2 } }, { "wait_ms": 100, "read": ["x"] },
        ]);
        let (lines, _) = export_run(of(one_leader(), does));
        assert_eq!(lines[0], json!({ "version_order": { "x": [1, 2] } }));
        assert_eq!(lines.len(), 4);
        assert_eq!(lines[1]["value"], 1);
        assert_eq!(
            (&lines[3]["op"], &lines[3]["value"]),
            (&json!("read"), &json!(2))
        );
        assert!(lines[1]["return"].as_u64() < lines[2]["invoke"].as_u64());
    }

    #[test]
    fn values_that_do_not_tell_writes_apart_carry_their_numbers() {
        let does = json!([
            { "write": { "x": 1 } }, { "wait_ms": 100, "add": { "x": 1 } }, { "wait_ms": 100, "add": { "x": -1 } },
            { "wait_ms": 100, "read": ["x"] },
        ]);
        let (lines, _) = export_run(of(one_leader(), does));
        let values: Vec<&Json> = lines[1..].iter().map(|line| &line["value"]).collect();
        assert_eq!(values, ["1 (#1)", "#2", "1 (#3)", "1 (#3)"]);
    }

    #[test]
    fn a_key_of_which_one_write_made_several_values_is_left_out() {
        let mut protocol = one_leader();
        protocol["stream"] = json!("statement");
        let read = json!({ "wait_ms": 100, "read": ["ticket", "x"] });
        let does = json!([
            { "write": { "ticket": { "call": "UUID()" } } }, { "write": { "x": 1 } }, read, read, read, read, read,
        ]);
        let mut document = of(protocol, does);
        document["reads"] = json!({ "policy": "any" });
        let (lines, told) = export_run(document);
        assert_eq!(told.left_out, [KeyId(0)]);
        assert_eq!(lines[0], json!({ "version_order": { "x": [1] } }));
        assert!(lines[1..].iter().all(|line| line["key"] == "x"));
        assert_eq!(lines.len(), 1 + 1 + 5);
    }

    #[test]
    fn nothing_is_null_and_an_unknown_outcome_does_not_return() {
        let mut document = of(
            json!({ "kind": "leaderless", "nodes": 3, "copies": 3, "w": 2, "r": 2 }),
            json!([{ "read": ["x"] }, { "wait_ms": 100, "write": { "x": 1 } }]),
        );
        document["script"] = json!([
            { "at_ms": 60, "crash": "B" }, { "at_ms": 60, "crash": "C" },
        ]);
        let (lines, _) = export_run(document);
        assert_eq!(lines[1]["value"], Json::Null);
        assert_eq!(
            (&lines[2]["op"], &lines[2]["return"]),
            (&json!("write"), &Json::Null)
        );
    }

    #[test]
    fn a_key_with_siblings_is_left_out() {
        let protocol = json!({
            "kind": "leaderless", "nodes": 3, "copies": 3, "w": 2, "r": 2, "versions": "dotted",
        });
        let (lines, told) = export_run(of(
            protocol,
            json!([{ "write": { "x": 1 } }, { "wait_ms": 50, "read": ["x"] }]),
        ));
        assert_eq!(told.left_out, [KeyId(0)]);
        assert_eq!(lines, [json!({ "version_order": {} })]);
    }

    #[test]
    fn a_key_that_may_have_siblings_is_left_out_also_if_nobody_reads_it() {
        let protocol = json!({
            "kind": "leaderless", "nodes": 3, "copies": 3, "w": 2, "r": 2, "versions": "dotted",
        });
        let does = json!([{ "write": { "x": 1 } }, { "write": { "x": 2 } }]);
        let (lines, told) = export_run(of(protocol, does));
        assert_eq!(told.left_out, [KeyId(0)]);
        assert_eq!(lines, [json!({ "version_order": {} })]);
    }
}
