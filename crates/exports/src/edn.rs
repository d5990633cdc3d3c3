//! What clients did and saw, as a history of Jepsen: one map a line, in extensible data notation.
//!
//! If the scenario has one key, this is the history of a register, which Knossos can check. If it has several, each
//! operation is a transaction of reads and writes, which Elle can check. So a read of several keys stays one
//! operation. A read of a first value is `nil`, because these checkers know no other state before the first write.

use std::collections::BTreeSet;

use replication::history::{History, Values};
use replication::primitives::ids::{KeyId, KeySet, OpId, WriteId};
use replication::scenario::Scenario;
use replication::trace::{Action, Kind, Outcome, Record};
use serde_json::Value as Json;

/// An operation that a client has begun and not ended.
struct Open {
    op: OpId,
    action: Action,
    /// The values that it has read so far.
    saw: Vec<(KeyId, Option<WriteId>)>,
}

/// The history of these records, which are the first ones of a run.
pub(crate) fn edn(scenario: &Scenario, records: &[Record]) -> History {
    let values = Values::of(scenario, records);
    let clients = scenario.names.clients.len();
    let mut writer = Writer {
        scenario,
        values: &values,
        // A repeated operation wrote nothing: the history already has its first write.
        repeated: records.iter().filter_map(repeated).collect(),
        lines: 0,
        text: String::new(),
    };
    let mut processes: Vec<usize> = (0..clients).collect();
    let mut open: Vec<Option<Open>> = (0..clients).map(|_| None).collect();
    for record in records {
        let Some(client) = record.kind.client().map(|client| usize::from(client.0)) else {
            continue;
        };
        match record.kind {
            Kind::Invoked { op, action } => {
                let saw = Vec::new();
                let begun = Open { op, action, saw };
                writer.write(record, processes[client], "invoke", &begun);
                open[client] = Some(begun);
            }
            Kind::Saw { op, key, held, .. } => {
                // The client ignores an answer that arrives after it gave up.
                if let Some(open) = open[client].as_mut().filter(|open| open.op == op) {
                    open.saw.push((key, held.write));
                }
            }
            Kind::Ended { outcome, .. } => {
                let Some(ended) = open[client].take() else {
                    continue;
                };
                let is_read = matches!(ended.action, Action::Read { .. });
                let kind = match outcome {
                    Outcome::Written { .. } | Outcome::Answered => "ok",
                    Outcome::Refused | Outcome::PositionLost => "fail",
                    // A read changes nothing, so it does not matter whether it happened.
                    Outcome::Unknown if is_read => "fail",
                    Outcome::Unknown => "info",
                };
                writer.write(record, processes[client], kind, &ended);
                if kind == "info" {
                    // In Jepsen, a process does nothing more after `:info`. A new process takes its place.
                    processes[client] += clients;
                }
            }
            _ => {}
        }
    }
    let text = writer.text;
    History {
        text,
        left_out: values.left_out().to_vec(),
    }
}

/// The operation, if the leader recognised its write as a repeated one.
fn repeated(record: &Record) -> Option<OpId> {
    match record.kind {
        Kind::Recognised { op, .. } => Some(op),
        _ => None,
    }
}

struct Writer<'a> {
    scenario: &'a Scenario,
    values: &'a Values<'a>,
    repeated: BTreeSet<OpId>,
    lines: usize,
    text: String,
}

impl Writer<'_> {
    /// Writes that an operation begins or ends. It skips operations without any key that the history can include.
    fn write(&mut self, record: &Record, process: usize, kind: &str, open: &Open) {
        let left_out = self.values.left_out();
        let (keys, write) = match open.action {
            Action::Read { keys } => (keys, None),
            Action::Write { key, write, .. } => (KeySet::from_iter([key]), Some(write)),
        };
        let keys: Vec<KeyId> = keys.iter().filter(|key| !left_out.contains(key)).collect();
        if keys.is_empty() || self.repeated.contains(&open.op) {
            return;
        }
        let value = |key: KeyId| {
            let seen = open.saw.iter().find(|(seen, _)| *seen == key);
            // If a read fails, the values that it had seen before are left out.
            let seen = seen.filter(|_| kind == "ok").and_then(|(_, write)| *write);
            in_edn(&self.values.made_by(write.or(seen)))
        };
        let (does, value) = if self.scenario.structure.keys > 1 {
            let does = if write.is_some() { ":w" } else { ":r" };
            let parts = keys.iter().map(|key| {
                let name = in_edn(&self.scenario.names.key(*key).into());
                format!("[{does} {name} {}]", value(*key))
            });
            (":txn", format!("[{}]", parts.collect::<Vec<_>>().join(" ")))
        } else {
            let does = if write.is_some() { ":write" } else { ":read" };
            (does, value(keys[0]))
        };
        let (time, index) = (record.at.0 * 1_000, self.lines);
        let error = match record.kind {
            Kind::Ended { outcome, .. } => match outcome {
                Outcome::Unknown => ", :error :timeout",
                Outcome::Refused => ", :error :refused",
                Outcome::PositionLost => ", :error :position-lost",
                Outcome::Written { .. } | Outcome::Answered => "",
            },
            _ => "",
        };
        self.text += &format!(
            "{{:type :{kind}, :f {does}, :value {value}, :process {process}, :time {time}, :index {index}{error}}}\n"
        );
        self.lines += 1;
    }
}

/// A number, a text or nothing. Both notations write numbers and texts alike.
fn in_edn(value: &Json) -> String {
    match value {
        Json::Null => "nil".to_owned(),
        other => other.to_string(),
    }
}
