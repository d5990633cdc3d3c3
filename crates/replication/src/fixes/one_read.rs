//! The fix `one_read`: sends only the reads that broke a promise (a consistency guarantee) to the leader. Applications often do this
//! for one page or one job.
//!
//! A read is either a step in its client's list (`does`), or an entry in the scenario's script. A *change* is a JSON pointer into
//! the scenario's document, with the new value there.

use serde_json::{Value as Json, json};
use text::language::joined;
use text::tr;

use crate::primitives::ids::{ClientId, KeySet, OpId};
use crate::promise::Promise;
use crate::run::Run;
use crate::scenario::{ClientOperation, ClientWorkload, Intervention, ReadPolicy, Scenario};
use crate::trace::Kind;

/// How many reads the name of the fix lists.
const NAMED_MAX: usize = 3;

/// A read that a scenario lists.
struct Read {
    op: OpId,
    keys: KeySet,
    /// The JSON pointer of its step, or of its entry in the script.
    pointer: String,
}

/// Whether the scenario has a read that could get a policy of its own, and that may go to a follower now.
fn is_possible(scenario: &Scenario) -> bool {
    let usual = scenario.settings.reads;
    let policy = |read: &Read| scenario.own_read_policy(read.op).unwrap_or(usual);
    let reads = reads(scenario);
    reads.iter().any(|read| policy(read) != ReadPolicy::Leader)
}

/// Returns the end of the fix's name ("this read to the leader (Bob reads x)"), and the changes for the reads that broke the promise.
///
/// All reads of the same keys by one client count as one, since they are one place in an application. `None` if a client with a
/// random workload broke the promise, since its reads can't get a policy of their own.
pub(super) fn changes(run: &dyn Run, promise: Promise) -> Option<(String, Vec<(String, Json)>)> {
    let scenario = run.scenario();
    if !is_possible(scenario) {
        return None;
    }
    let reads = reads(scenario);
    let mut stale: Vec<(ClientId, KeySet)> = Vec::new();
    let violations = run.violations().iter();
    for violation in violations.filter(|violation| violation.promise == promise) {
        // The stale read is the last one among the trace records that prove the violation.
        let mut evidence = violation.evidence.iter().rev();
        let op = evidence.find_map(|seq| match run.records().get(seq.index())?.kind {
            Kind::Saw { op, .. } => Some(op),
            _ => None,
        })?;
        let read = reads.iter().find(|read| read.op == op)?;
        if !stale.contains(&(op.client, read.keys)) {
            stale.push((op.client, read.keys));
        }
    }
    let mut changes = Vec::new();
    for read in reads {
        if stale.contains(&(read.op.client, read.keys)) {
            changes.push((read.pointer + "/read_policy", json!("leader")));
        }
    }
    let names = &scenario.names;
    let named = stale.iter().take(NAMED_MAX).map(|(client, keys)| {
        let keys: Vec<&str> = keys.iter().map(|key| names.key(key)).collect();
        let keys = joined(&keys, &|a, b| tr!("{a} and {b}"));
        tr!("{client} reads {keys}", client = names.client(*client))
    });
    let named = joined(&named.collect::<Vec<_>>(), &|a, b| tr!("{a}; {b}"));
    let name_text = match stale.len() {
        0 => return None,
        1 => tr!(context: "Send only …", "this read to the leader ({named})"),
        2..=NAMED_MAX => tr!(context: "Send only …", "these reads to the leader ({named})"),
        _ => tr!(context: "Send only …", "these reads to the leader ({named}; …)"),
    };
    Some((name_text, changes))
}

/// The reads in the clients' lists and in the script.
fn reads(scenario: &Scenario) -> Vec<Read> {
    let mut reads = Vec::new();
    for (index, plan) in scenario.clients.iter().enumerate() {
        let client = ClientId(index as u8);
        let mut add = |number: u32, operation: ClientOperation, pointer: String| {
            if let ClientOperation::Read(keys) = operation {
                let op = OpId { client, number };
                reads.push(Read { op, keys, pointer });
            }
        };
        if let ClientWorkload::Steps(steps) = &plan.workload {
            for (number, step) in (0..).zip(steps) {
                let pointer = format!("/clients/{index}/does/{number}");
                add(number, step.act.operation, pointer);
            }
        }
        let scripted = scenario
            .script
            .iter()
            .filter_map(|entry| match entry.intervention {
                Intervention::Do { client: who, act } if who == client => Some((entry.entry, act)),
                _ => None,
            });
        // A client's operations in the script are numbered from `OpId::SCRIPTED`.
        for (number, (entry, act)) in (OpId::SCRIPTED..).zip(scripted) {
            add(number, act.operation, format!("/script/{entry}"));
        }
    }
    reads
}
