//! Divides each failover into steps: the timeout runs out, a new leader is elected, and the writing client is redirected.
//!
//! Only a *film* (a run of the playground that shows one payment) has steps. Its captions, picture and pacing all get them
//! here, so they agree. The steps are derived from the whole run, so none is announced that will not happen.

use std::ops::Range;

use replication::primitives::ids::{ClientId, NodeId, PartitionId, Place};
use replication::run::Run;
use replication::scenario::ProtocolKind;
use replication::trace::{Kind, MessageKind, Record};

use crate::display::DisplayOptions;
use crate::film::film_start;
use crate::messages::message::Message;

/// How long the playground plays in slow motion after a fault or a failover, in simulated microseconds.
pub const SLOW_MOTION_US: u64 = 100_000;

/// The client that writes, and is redirected to the new leader.
pub const WRITER: Place = Place::Client(ClientId(0));

/// A step of a failover, and when it happens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailoverStep {
    /// Which step this is.
    pub phase: FailoverPhase,
    /// How the failover ends.
    pub outcome: FailoverOutcome,
    /// When the step starts and ends, in microseconds.
    pub span_us: Range<u64>,
    /// The leader before the failover.
    pub old_leader: NodeId,
    /// The follower or failover manager whose timeout runs out first.
    pub initiator: NodeId,
}

/// The steps of a failover, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailoverPhase {
    /// The leader is silent, and the timeouts run.
    Timeout,
    /// The replicas vote, or a failover manager compares their logs.
    Election,
    /// The writer turns to the new leader, unless it is cut off. This lasts until the next request or other event.
    Redirect,
}

/// How a failover ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailoverOutcome {
    /// This replica leads, and the writer's next write goes there.
    Redirected(NodeId),
    /// There is a new leader, but a cut link keeps the writer from reaching it, or from learning of it.
    WriterCutOff,
    /// Nobody takes over.
    NoLeader {
        /// How many running replicas the initiator can reach, itself included.
        voters: usize,
    },
}

impl FailoverOutcome {
    /// The total for a label such as "step 1 of 3". It is 0 if nobody takes over, because those steps are shown without numbers.
    pub fn step_count(self) -> usize {
        match self {
            FailoverOutcome::Redirected(_) => 3,
            FailoverOutcome::WriterCutOff => 2,
            FailoverOutcome::NoLeader { .. } => 0,
        }
    }
}

impl FailoverStep {
    /// The step at the run's cursor.
    pub fn at_cursor(run: &dyn Run) -> Option<FailoverStep> {
        let mut steps = FailoverStep::all(run).into_iter();
        steps.find(|step| step.span_us.contains(&run.now().0))
    }

    /// All steps of a film with a single leader, in order. There are none until the run is fully simulated.
    pub fn all(run: &dyn Run) -> Vec<FailoverStep> {
        let (scenario, records) = (run.scenario(), run.records());
        let mut steps = Vec::new();
        if !DisplayOptions::for_scenario(scenario).failover_steps
            || scenario.structure.kind != ProtocolKind::SingleLeader
            || run.ended().is_none()
        {
            return steps;
        }
        let changes: Vec<&Record> = records
            .iter()
            .filter(|record| is_fault_or_recovery(record))
            .collect();
        // Each fault or recovery may start a failover, which must happen before the next one.
        for (index, change) in changes.iter().enumerate() {
            let next_change = changes.get(index + 1);
            let end = next_change.map_or(records.len() - 1, |next| next.seq.index());
            let cluster = Cluster {
                changes: &changes[..=index],
            };
            add_steps(run, cluster, &records[change.seq.index()..=end], &mut steps);
        }
        steps
    }

    /// The time by which all that happens in this step is over. For a failover's last step, that can be long before the step ends.
    pub fn settled_us(&self) -> u64 {
        match (self.phase, self.outcome) {
            (FailoverPhase::Redirect, _)
            | (FailoverPhase::Election, FailoverOutcome::NoLeader { .. }) => {
                self.span_us.end.min(self.span_us.start + SLOW_MOTION_US)
            }
            _ => self.span_us.end,
        }
    }

    /// For a redirect: the progress of the switch to the new leader, from 0 to 1. The switch takes the first [`SLOW_MOTION_US`].
    pub fn redirect_progress(&self, now_us: u64) -> Option<f64> {
        let fraction = (now_us - self.span_us.start) as f64 / SLOW_MOTION_US as f64;
        (self.phase == FailoverPhase::Redirect).then_some(fraction.min(1.0))
    }
}

/// The state of nodes and links after a sequence of crashes, restarts, cuts and heals.
#[derive(Clone, Copy)]
struct Cluster<'a> {
    changes: &'a [&'a Record],
}

impl Cluster<'_> {
    fn is_down(self, replica: NodeId) -> bool {
        let last = self.changes.iter().rfind(|change| match change.kind {
            Kind::Crashed { node, .. } | Kind::Restarted { node } => node == replica,
            _ => false,
        });
        last.is_some_and(|change| matches!(change.kind, Kind::Crashed { .. }))
    }

    /// Whether the link between `place` and `node` is cut in either direction.
    fn is_cut(self, place: Place, node: NodeId) -> bool {
        let node = Place::Node(node);
        let last = self.changes.iter().rfind(|change| match change.kind {
            Kind::Cut { from, to, .. } | Kind::Healed { from, to } => {
                from.contains(place) && to.contains(node)
                    || to.contains(place) && from.contains(node)
            }
            _ => false,
        });
        place != node && last.is_some_and(|change| matches!(change.kind, Kind::Cut { .. }))
    }
}

/// Adds the steps that follow the last change of `cluster`. `records` go from that change to the next one.
///
/// Returns `None` if no failover follows.
fn add_steps(
    run: &dyn Run,
    cluster: Cluster<'_>,
    records: &[Record],
    steps: &mut Vec<FailoverStep>,
) -> Option<()> {
    let (change, end_us) = (records.first()?, records.last()?.at.0);
    let structure = &run.scenario().structure;
    let earlier = &run.records()[..change.seq.index()];
    let (old_leader, _) = earlier.iter().rev().find_map(promotion)?;
    let promoted = records.iter().find_map(promotion);
    let (initiator, election_us) = records.iter().find_map(election_start)?;
    let start_us = film_start(run).0;
    let promoted_us = promoted.map_or(u64::MAX, |(_, at_us)| at_us);
    if !(start_us..promoted_us).contains(&election_us) {
        return None;
    }
    let is_leader_down = cluster.is_down(old_leader);
    let outcome = match promoted {
        Some((leader, _)) if leader == old_leader => return None,
        Some((leader, _)) => {
            let stays_with_old_leader = !is_leader_down
                && !cluster.is_cut(WRITER, old_leader)
                && cluster.is_cut(Place::Node(leader), old_leader);
            if stays_with_old_leader || cluster.is_cut(WRITER, leader) {
                FailoverOutcome::WriterCutOff
            } else {
                FailoverOutcome::Redirected(leader)
            }
        }
        None => {
            let reachable_count = |node| {
                let running = structure.replicas().filter(|peer| !cluster.is_down(*peer));
                (running.filter(|peer| !cluster.is_cut(Place::Node(node), *peer))).count()
            };
            // A leader with a majority needs no successor, and an election that the next change interrupts has not failed.
            let keeps_majority =
                !is_leader_down && reachable_count(old_leader) >= structure.majority();
            let is_interrupted =
                end_us - election_us < run.scenario().settings.failure_timeout_us / 2;
            if keeps_majority || is_interrupted {
                return None;
            }
            let voters = reachable_count(initiator);
            FailoverOutcome::NoLeader { voters }
        }
    };

    let mut add = |phase, span_us: Range<u64>| {
        if !span_us.is_empty() {
            steps.push(FailoverStep {
                phase,
                outcome,
                span_us,
                old_leader,
                initiator,
            });
        }
    };
    // The timeout step leaves time to show the fault first, or the payment if the fault came before it.
    let timeout_start_us = if change.at.0 > start_us {
        change.at.0 + SLOW_MOTION_US
    } else {
        start_us + (election_us - start_us) / 4
    };
    if matches!(change.kind, Kind::Crashed { .. } | Kind::Cut { .. }) {
        add(FailoverPhase::Timeout, timeout_start_us..election_us);
    }
    let step_end_us = |after_us| {
        let mut later = records.iter().filter(|record| record.at.0 > after_us);
        later
            .find(|record| ends_last_step(record))
            .map_or(end_us, |record| record.at.0)
    };
    let election_end_us = promoted.map_or_else(|| step_end_us(election_us), |(_, at_us)| at_us);
    add(FailoverPhase::Election, election_us..election_end_us);
    if promoted.is_some() {
        let until_us = step_end_us(promoted_us + SLOW_MOTION_US);
        add(FailoverPhase::Redirect, promoted_us..until_us);
    }
    Some(())
}

/// Whether a message belongs to an election.
pub fn is_election_message(message: &Message) -> bool {
    use MessageKind::{Appoint, Inspect, Inspected, Vote, VoteRequest};
    matches!(
        message.kind,
        VoteRequest | Vote | Inspect | Inspected | Appoint
    )
}

fn is_fault_or_recovery(record: &Record) -> bool {
    matches!(
        record.kind,
        Kind::Crashed { .. } | Kind::Restarted { .. } | Kind::Cut { .. } | Kind::Healed { .. }
    )
}

/// Whether a record takes the focus from a failover, and so ends its last step.
fn ends_last_step(record: &Record) -> bool {
    matches!(
        record.kind,
        Kind::Invoked { .. } | Kind::Ended { .. } | Kind::FellBack { .. }
    )
}

/// The replica that a record makes the leader of the first partition, and the time of that.
fn promotion(record: &Record) -> Option<(NodeId, u64)> {
    match record.kind {
        Kind::Promoted {
            node,
            partition: PartitionId(0),
            ..
        } => Some((node, record.at.0)),
        _ => None,
    }
}

/// The node that asks for votes or logs in a record, and when it does. A pre-vote counts, because it too follows a timeout.
fn election_start(record: &Record) -> Option<(NodeId, u64)> {
    match record.kind {
        Kind::Sent {
            from: Place::Node(node),
            message: MessageKind::VoteRequest | MessageKind::Inspect,
            ..
        } => Some((node, record.at.0)),
        _ => None,
    }
}
