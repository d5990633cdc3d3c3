//! The verdicts of one run. The monitors only count here, because their explanations describe the built-in protocols.

use std::collections::BTreeMap;
use std::iter::successors;

use super::write_order::{self, DependsOn};
use crate::primitives::ids::Place;
use crate::primitives::time::SimTime;
use crate::promise::counters::Counters;
use crate::promise::{Promise, together};
use crate::scenario::Scenario;
use crate::trace::{Kind, Record};

/// The trait that the user has implemented.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum UserTrait {
    /// It gets a read of several keys as unrelated requests, so it can't promise a snapshot.
    Protocol,
    Replica,
}

/// What one run shows about one promise.
#[derive(Clone, Copy, Default)]
pub(super) struct RunVerdict {
    pub is_tested: bool,
    pub broken_at: Option<SimTime>,
    /// Whether a read of several keys was no snapshot, through no fault of the protocol.
    pub has_torn_read: bool,
}

impl RunVerdict {
    pub fn add(&mut self, at: SimTime, is_tested: bool, is_broken: bool) {
        self.is_tested |= is_tested;
        self.broken_at = self.broken_at.or(is_broken.then_some(at));
    }
}

const IMPLIED_BY_LINEARIZABLE: [Promise; 5] = [
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::MonotonicWrites,
    Promise::WritesFollowReads,
    Promise::Causal,
];

pub(super) fn of(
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
    monitor(scenario, records, &mut monitored, user_trait);
    verdicts.extend(monitored);

    // The weaker promises go by version numbers, which clients don't see. A linearization is an order that keeps them all.
    let linearizable = verdicts.get(&Promise::Linearizable);
    if linearizable.is_some_and(|verdict| verdict.is_tested && verdict.broken_at.is_none()) {
        for (promise, verdict) in &mut verdicts {
            if IMPLIED_BY_LINEARIZABLE.contains(promise) {
                verdict.broken_at = None;
            } else if needs_snapshots(*promise, user_trait) {
                verdict.has_torn_read |= verdict.broken_at.take().is_some();
            }
        }
    }
    verdicts
}

fn monitor(
    scenario: &Scenario,
    records: &[Record],
    verdicts: &mut [(Promise, RunVerdict)],
    user_trait: UserTrait,
) {
    let mut monitors = Counters::new(
        scenario,
        verdicts.iter().map(|(promise, _)| *promise).collect(),
    );
    let mut prefix = RunVerdict::default();
    for mut moment in records.chunk_by(|one, next| one.at == next.at) {
        let at = moment[0].at;
        while !moment.is_empty() {
            let (group, rest) = moment.split_at(together(moment));
            let before = monitors.count(Promise::ConsistentPrefix);
            monitors.observe(group);
            let after = monitors.count(Promise::ConsistentPrefix);
            if after != before && is_answered_on_arrival(&group[0], records) {
                prefix.add(at, true, after.broken > before.broken);
            } else {
                prefix.has_torn_read |= after.broken > before.broken;
            }
            moment = rest;
        }
        monitors.settle();
        for (promise, verdict) in &mut *verdicts {
            if needs_snapshots(*promise, user_trait) {
                *verdict = prefix;
            } else {
                let count = monitors.count(*promise);
                verdict.add(at, count.tested > 0, count.broken > 0);
            }
        }
    }
}

fn needs_snapshots(promise: Promise, user_trait: UserTrait) -> bool {
    promise == Promise::ConsistentPrefix && user_trait == UserTrait::Protocol
}

/// Whether a read's request directly caused its reply. Then all its values come from one state of one node.
fn is_answered_on_arrival(saw: &Record, records: &[Record]) -> bool {
    let causes = successors(Some(saw), |record| records.get(record.cause?.index()));
    let mut sendings = causes.filter(|record| matches!(record.kind, Kind::Sent { .. }));
    let (Some(reply), Some(request)) = (sendings.next(), sendings.next()) else {
        return false;
    };
    matches!(
        (saw.kind, request.kind),
        (Kind::Saw { op, .. }, Kind::Sent { from: Place::Client(_), carries, arrives, .. })
            if carries.op == Some(op) && arrives == Some(reply.at)
    )
}
