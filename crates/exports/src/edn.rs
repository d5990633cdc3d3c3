//! Exports the clients' operations as a Jepsen history: one EDN map a line.
//!
//! If the scenario has one key, this is the history of a register, which Knossos can check. If it has several, each
//! operation is a transaction of reads and writes, which Elle can check. So a read of several keys stays one
//! operation. A read of an initial value is `nil`, because these checkers know no other state before the first write.

use std::collections::BTreeSet;

use replication::history::{History, Values};
use replication::primitives::ids::{KeyId, KeySet, OpId, WriteId};
use replication::scenario::Scenario;
use replication::trace::{Action, Kind, Outcome, Record};
use serde_json::Value as Json;

/// An operation that a client has begun and not ended.
struct PendingOp {
    op: OpId,
    action: Action,
    /// The keys that it has read so far, each with the write whose value it got.
    reads: Vec<(KeyId, Option<WriteId>)>,
}

/// The history of these records, which are the first ones of a run.
pub(crate) fn edn(scenario: &Scenario, records: &[Record]) -> History {
    let values = Values::new(scenario, records);
    let clients = scenario.names.clients.len();
    let mut writer = Writer {
        scenario,
        values: &values,
        // Retries that the leader recognised as duplicates are skipped: they wrote nothing, and the history has the first attempt.
        deduplicated: records.iter().filter_map(deduplicated_op).collect(),
        lines: 0,
        text: String::new(),
    };
    // For each client: its current Jepsen process, and its pending operation.
    let mut processes: Vec<usize> = (0..clients).collect();
    let mut pending: Vec<Option<PendingOp>> = (0..clients).map(|_| None).collect();
    for record in records {
        let Some(client) = record.kind.client().map(|client| usize::from(client.0)) else {
            continue;
        };
        match record.kind {
            Kind::Invoked { op, action } => {
                let reads = Vec::new();
                let invoked = PendingOp { op, action, reads };
                writer.write(record, processes[client], "invoke", &invoked);
                pending[client] = Some(invoked);
            }
            // The client receives a value. `held.write` is the write that it comes from.
            Kind::Saw { op, key, held, .. } => {
                // The client ignores an answer that arrives after it gave up.
                if let Some(pending) = pending[client].as_mut().filter(|pending| pending.op == op) {
                    pending.reads.push((key, held.write));
                }
            }
            Kind::Ended { outcome, .. } => {
                let Some(ended) = pending[client].take() else {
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

/// The operation whose write the leader has recognised as a retry, if the record is about one.
fn deduplicated_op(record: &Record) -> Option<OpId> {
    match record.kind {
        Kind::Recognised { op, .. } => Some(op),
        _ => None,
    }
}

/// Collects the lines of the history.
struct Writer<'a> {
    scenario: &'a Scenario,
    values: &'a Values<'a>,
    deduplicated: BTreeSet<OpId>,
    lines: usize,
    text: String,
}

impl Writer<'_> {
    /// Writes that an operation begins or ends. It skips operations without any key that the history can include.
    fn write(&mut self, record: &Record, process: usize, kind: &str, pending: &PendingOp) {
        let left_out = self.values.left_out();
        let (keys, write) = match pending.action {
            Action::Read { keys } => (keys, None),
            Action::Write { key, write, .. } => (KeySet::from_iter([key]), Some(write)),
        };
        let keys: Vec<KeyId> = keys.iter().filter(|key| !left_out.contains(key)).collect();
        if keys.is_empty() || self.deduplicated.contains(&pending.op) {
            return;
        }
        let value = |key: KeyId| {
            // If a read fails, the values that it had seen before are left out.
            let reads = if kind == "ok" {
                &pending.reads[..]
            } else {
                &[]
            };
            let read = reads.iter().find(|(read_key, _)| *read_key == key);
            let seen = read.and_then(|(_, write)| *write);
            to_edn(&self.values.value_of(write.or(seen)))
        };
        // `does` is Jepsen's `:f`, the function of the operation. Its `:time` is in nanoseconds.
        let (does, value) = if self.scenario.structure.keys > 1 {
            let does = if write.is_some() { ":w" } else { ":r" };
            let parts = keys.iter().map(|key| {
                let name = to_edn(&self.scenario.names.key(*key).into());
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

/// Formats a number, a string or null. JSON and EDN write numbers and strings alike.
fn to_edn(value: &Json) -> String {
    match value {
        Json::Null => "nil".to_owned(),
        other => other.to_string(),
    }
}
