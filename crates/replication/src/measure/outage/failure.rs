//! Finds the requests of a run that failed or stalled, each with the [`Obstacle`] that stopped it.
//!
//! An obstacle is a rule of the protocol, such as "no leader", with the nodes whose absence makes it apply. To find it, the trace is
//! replayed into a `Cluster`, which tracks the replicas and links that work.

use std::mem::discriminant;

use super::obstacle::{Cluster, Obstacle, Request};
use crate::primitives::ids::{OpId, Place};
use crate::primitives::time::SimTime;
use crate::scenario::Scenario;
use crate::trace::{Action, Kept, Kind, MessageKind, Outcome, Record, Seq};

/// A request has stalled if it takes at least this long, and at least [`STALL_ROUND_TRIPS`] slow round trips.
const STALL_MIN_US: u64 = 1_000_000;
const STALL_ROUND_TRIPS: u64 = 3;

/// How a request went wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Symptom {
    /// The request certainly had no effect.
    Refused,
    /// The client gave up.
    TimedOut,
    /// The request succeeded, but far later than the network and the disks explain.
    Stalled,
    /// The request has stalled, and the records end before it does.
    Pending,
}

/// A request that failed or stalled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Failure {
    /// The operation.
    pub op: OpId,
    /// The read or write.
    pub action: Action,
    /// How it went wrong.
    pub symptom: Symptom,
    /// When it began.
    pub began: SimTime,
    /// When it ended. If it is pending, the present.
    pub ended: SimTime,
    /// The record of its end. If it is pending, the last record.
    pub last: Seq,
    /// Why it was refused, or else the first thing that held it up.
    pub obstacle: Obstacle,
}

impl Failure {
    /// Whether it is a write.
    pub fn is_write(&self) -> bool {
        matches!(self.action, Action::Write { .. })
    }

    /// Whether its client got an error.
    pub fn is_error(&self) -> bool {
        matches!(self.symptom, Symptom::Refused | Symptom::TimedOut)
    }

    /// How long its client waited.
    pub fn waited_us(&self) -> u64 {
        self.ended.since_us(self.began)
    }
}

/// The failures among the records up to `now`, in the order in which they ended.
pub fn failures(scenario: &Scenario, records: &[Record], now: SimTime) -> Vec<Failure> {
    let (mut cluster, mut failures) = (Cluster::new(scenario), Vec::new());
    // A client has one operation at a time.
    let mut open: Vec<Option<Request>> = vec![None; scenario.clients.len()];
    for record in records {
        let has_cluster_changed = cluster.apply_record(record);
        if has_cluster_changed {
            open.iter_mut()
                .flatten()
                .for_each(|request| cluster.note_obstacle(request));
        }
        match record.kind {
            Kind::Invoked { op, action } => {
                open[usize::from(op.client.0)] = Some(Request::new(op, action, record.at));
            }
            Kind::Sent {
                from,
                to,
                message,
                carries,
                ..
            } => {
                let open_request = carries.op.and_then(|op| {
                    let request = open[usize::from(op.client.0)].as_mut();
                    request.filter(|request| request.op == op)
                });
                match (open_request, from, to) {
                    (Some(request), Place::Client(_), Place::Node(node)) => {
                        request.asked = Some(node);
                        cluster.note_obstacle(request);
                    }
                    // A reply that does not report success is a refusal.
                    (Some(request), Place::Node(node), Place::Client(_))
                        if !matches!(message, MessageKind::Done | MessageKind::Answer) =>
                    {
                        cluster.note_refusal(request, node, message);
                    }
                    _ => {}
                }
            }
            Kind::Conflict {
                came: refused,
                there: winner,
                kept: Kept::Refused,
                ..
            } => {
                let requests = open.iter_mut().flatten();
                requests.for_each(|request| request.note_conflict(refused, winner));
            }
            Kind::Ended { op, outcome } => {
                let symptom = match outcome {
                    // `to_failure` drops a successful request unless it was slow enough to count as stalled.
                    Outcome::Written { .. } | Outcome::Answered => Symptom::Stalled,
                    Outcome::Refused | Outcome::PositionLost => Symptom::Refused,
                    Outcome::Unknown => Symptom::TimedOut,
                };
                let request = open[usize::from(op.client.0)].take();
                failures.extend(request.and_then(|request| {
                    to_failure(&cluster, request, symptom, record.at, record.seq)
                }));
            }
            _ => {}
        }
    }
    if let Some(last_record) = records.last() {
        let pending = open.into_iter().flatten();
        failures.extend(pending.filter_map(|request| {
            to_failure(&cluster, request, Symptom::Pending, now, last_record.seq)
        }));
    }
    failures
}

/// The first failure of each kind, and how many there are of that kind. Writes and reads are different kinds, and so are
/// different rules.
pub fn first_of_each_kind(failures: &[Failure]) -> Vec<(Failure, u32)> {
    let kind = |failure: &Failure| (failure.is_write(), discriminant(&failure.obstacle.rule));
    let mut kinds: Vec<(Failure, u32)> = Vec::new();
    for failure in failures {
        match kinds
            .iter_mut()
            .find(|(first, _)| kind(first) == kind(failure))
        {
            Some((_, count)) => *count += 1,
            None => kinds.push((*failure, 1)),
        }
    }
    kinds
}

/// The failure of a request. `None` if it got no error, and has not stalled.
fn to_failure(
    cluster: &Cluster<'_>,
    request: Request,
    symptom: Symptom,
    ended: SimTime,
    last_record: Seq,
) -> Option<Failure> {
    let failure = Failure {
        op: request.op,
        action: request.action,
        symptom,
        began: request.began,
        ended,
        last: last_record,
        obstacle: request.obstacle.unwrap_or_default(),
    };
    let has_stalled = || {
        let (settings, client) = (cluster.settings(), Place::Client(request.op.client));
        let network = &settings.network;
        let round_trip_us = cluster.scenario.client_round_trip_us()
            + network.slow_round_trip_us(client, &cluster.scenario.structure)
            + network.replication.p999_us()
            + settings.disk.p999_us();
        failure.waited_us() >= STALL_ROUND_TRIPS * round_trip_us
    };
    (failure.is_error() || failure.waited_us() >= STALL_MIN_US && has_stalled()).then_some(failure)
}
