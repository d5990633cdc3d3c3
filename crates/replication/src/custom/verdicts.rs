//! Judges the promises (consistency guarantees) in one run of a user's protocol.
//!
//! Most verdicts come from the built-in monitors. Only their counts are used, because their explanations describe the
//! built-in protocols.
//! A *torn read* is a read of several keys that is no snapshot. Consistent prefix forbids it, but a `Protocol` can't avoid it.

use std::collections::BTreeMap;
use std::iter::successors;

use super::run_verdict::RunVerdict;
use super::write_order::{self, DependsOn};
use crate::primitives::ids::Place;
use crate::promise::counters::Counters;
use crate::promise::{Promise, group_len};
use crate::scenario::Scenario;
use crate::trace::{Kind, Record};

/// The trait that the user has implemented.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum UserTrait {
    /// A `Protocol` gets a read of several keys as unrelated requests, so it can't promise a snapshot.
    Protocol,
    Replica,
}

const IMPLIED_BY_LINEARIZABLE: [Promise; 5] = [
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::MonotonicWrites,
    Promise::WritesFollowReads,
    Promise::Causal,
];

pub(super) fn judge_run(
    scenario: &Scenario,
    records: &[Record],
    promises: impl Iterator<Item = Promise>,
    user_trait: UserTrait,
) -> BTreeMap<Promise, RunVerdict> {
    let (mut verdicts, mut monitored) = (BTreeMap::new(), Vec::new());
    for promise in promises {
        let depends_on = match promise {
            Promise::MonotonicWrites => DependsOn::Writes,
            Promise::WritesFollowReads => DependsOn::Reads,
            _ => {
                monitored.push((promise, RunVerdict::default()));
                continue;
            }
        };
        verdicts.insert(promise, write_order::check(records, depends_on));
    }
    run_monitors(scenario, records, &mut monitored, user_trait);
    verdicts.extend(monitored);

    // The monitors of the weaker promises compare version numbers, which clients don't see. If the run is linearizable, some
    // order of the writes keeps those promises, so their violations are dropped.
    let linearizable = verdicts.get(&Promise::Linearizable);
    if linearizable.is_some_and(|verdict| verdict.is_tested && verdict.broken_at.is_none()) {
        for (promise, verdict) in &mut verdicts {
            if IMPLIED_BY_LINEARIZABLE.contains(promise) {
                verdict.broken_at = None;
            } else if allows_torn_reads(*promise, user_trait) {
                verdict.has_torn_read |= verdict.broken_at.is_some();
                verdict.broken_at = None;
            }
        }
    }
    verdicts
}

/// Feeds the records to the built-in monitors, and fills in the verdicts.
fn run_monitors(
    scenario: &Scenario,
    records: &[Record],
    verdicts: &mut [(Promise, RunVerdict)],
    user_trait: UserTrait,
) {
    let mut monitors = Counters::new(
        scenario,
        verdicts.iter().map(|(promise, _)| *promise).collect(),
    );
    // Consistent prefix, judged only by the reads that one node answered at once. Other violations are torn reads.
    let mut prefix_verdict = RunVerdict::default();
    for mut simultaneous in records.chunk_by(|record, next| record.at == next.at) {
        let at = simultaneous[0].at;
        while !simultaneous.is_empty() {
            // Monitors take the records in groups, such as all the siblings that a read returned for one key.
            let (group, rest) = simultaneous.split_at(group_len(simultaneous));
            let before = monitors.count(Promise::ConsistentPrefix);
            monitors.observe(group);
            let after = monitors.count(Promise::ConsistentPrefix);
            let (is_tested, is_broken) = (after != before, after.broken > before.broken);
            if is_tested && is_answered_on_arrival(&group[0], records) {
                prefix_verdict.add(at, is_tested, is_broken);
            } else {
                prefix_verdict.has_torn_read |= is_broken;
            }
            simultaneous = rest;
        }
        monitors.settle();
        for (promise, verdict) in &mut *verdicts {
            if allows_torn_reads(*promise, user_trait) {
                *verdict = prefix_verdict;
            } else {
                let count = monitors.count(*promise);
                verdict.add(at, count.tested > 0, count.broken > 0);
            }
        }
    }
}

/// Whether this promise must excuse a read of several keys that is no snapshot.
fn allows_torn_reads(promise: Promise, user_trait: UserTrait) -> bool {
    promise == Promise::ConsistentPrefix && user_trait == UserTrait::Protocol
}

/// Whether a read's request directly caused its reply. Then all its values come from one state of one node.
fn is_answered_on_arrival(saw: &Record, records: &[Record]) -> bool {
    let causes = successors(Some(saw), |record| records.get(record.cause?.index()));
    let mut sent_records = causes.filter(|record| matches!(record.kind, Kind::Sent { .. }));
    let (Some(reply), Some(request)) = (sent_records.next(), sent_records.next()) else {
        return false;
    };
    matches!(
        (saw.kind, request.kind),
        (Kind::Saw { op, .. }, Kind::Sent { from: Place::Client(_), carries, arrives, .. })
            if carries.op == Some(op) && arrives == Some(reply.at)
    )
}
