//! The steps of the failovers in a film: the timeout runs out, a new leader is chosen, and the writer is redirected.
//!
//! The caption, the stage and the pacing all ask here, so they agree. The steps come from the whole run, so none is announced
//! that will not come.

use std::ops::Range;

use replication::primitives::ids::{ClientId, NodeId, PartitionId, Place};
use replication::run::Run;
use replication::scenario::ProtocolKind;
use replication::trace::{Kind, MessageKind, Record};

use crate::display::DisplayOptions;
use crate::film::film_start;
use crate::messages::message::Message;

/// The stretch after a fault or a failover that the playground plays slowly, in microseconds.
pub const BEAT_US: u64 = 100_000;

/// The client who is redirected.
pub const WRITER: Place = Place::Client(ClientId(0));

/// A step of a failover, and when it happens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FailoverStep {
    /// Which step it is.
    pub phase: FailoverPhase,
    /// How the failover ends.
    pub outcome: FailoverOutcome,
    /// When the step lasts, in microseconds.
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
    /// The copies vote, or a failover manager compares their logs.
    Election,
    /// The writer turns to the new leader, unless it is cut off. This lasts until something else happens.
    Redirect,
}

/// How a failover ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailoverOutcome {
    /// This copy leads, and the writer's next write goes there.
    Redirected(NodeId),
    /// There is a new leader, but a cut keeps the writer from it, or from hearing of it.
    WriterCutOff,
    /// Nobody takes over.
    NoLeader {
        /// How many running copies the initiator can reach, itself included.
        voters: usize,
    },
}

impl FailoverOutcome {
    /// How many steps such a failover has. One that fails is not counted in steps.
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

    /// All steps of a film with one leader, in order. There are none until the run is known to its end.
    pub fn all(run: &dyn Run) -> Vec<FailoverStep> {
        let (scenario, records) = (run.scenario(), run.records());
        let mut steps = Vec::new();
        if !DisplayOptions::of(scenario).failover_steps
            || scenario.structure.kind != ProtocolKind::SingleLeader
            || run.ended().is_none()
        {
            return steps;
        }
        let changes: Vec<&Record> = records.iter().filter(|record| is_change(record)).collect();
        for (index, change) in changes.iter().enumerate() {
            let next = changes.get(index + 1);
            let end = next.map_or(records.len() - 1, |next| next.seq.index());
            let cluster = Cluster {
                changes: &changes[..=index],
            };
            add_steps(run, cluster, &records[change.seq.index()..=end], &mut steps);
        }
        steps
    }

    /// When there is nothing more to see in it, in microseconds. A failover's last step may go on long after that.
    pub fn settled_us(&self) -> u64 {
        match (self.phase, self.outcome) {
            (FailoverPhase::Redirect, _)
            | (FailoverPhase::Election, FailoverOutcome::NoLeader { .. }) => {
                self.span_us.end.min(self.span_us.start + BEAT_US)
            }
            _ => self.span_us.end,
        }
    }

    /// For a redirect: how far its first [`BEAT_US`] have come at a moment, from 0 to 1. In them, the crown and the wire move.
    pub fn redirect_progress(&self, now_us: u64) -> Option<f64> {
        let share = (now_us - self.span_us.start) as f64 / BEAT_US as f64;
        (self.phase == FailoverPhase::Redirect).then_some(share.min(1.0))
    }
}

/// The nodes and links after some crashes, restarts, cuts and heals.
#[derive(Clone, Copy)]
struct Cluster<'a> {
    changes: &'a [&'a Record],
}

impl Cluster<'_> {
    fn is_down(self, node: NodeId) -> bool {
        let last = (self.changes.iter().rev()).find_map(|change| match change.kind {
            Kind::Crashed { node: other, .. } if other == node => Some(true),
            Kind::Restarted { node: other } if other == node => Some(false),
            _ => None,
        });
        last == Some(true)
    }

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
            let reached_from = |node| {
                let copies = structure.replicas().filter(|copy| !cluster.is_down(*copy));
                (copies.filter(|copy| !cluster.is_cut(Place::Node(node), *copy))).count()
            };
            // A leader with a majority needs no successor, and an election that the next change interrupts has not failed.
            if !is_leader_down && reached_from(old_leader) >= structure.majority()
                || end_us - election_us < run.scenario().settings.failure_timeout_us / 2
            {
                return None;
            }
            let voters = reached_from(initiator);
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
    // The fault comes first. One from before the payment also leaves time for that.
    let timeout_us = if change.at.0 > start_us {
        change.at.0 + BEAT_US
    } else {
        start_us + (election_us - start_us) / 4
    };
    if matches!(change.kind, Kind::Crashed { .. } | Kind::Cut { .. }) {
        add(FailoverPhase::Timeout, timeout_us..election_us);
    }
    let next_news_us = |after_us| {
        let mut later = records.iter().filter(|record| record.at.0 > after_us);
        later
            .find(|record| is_news(record))
            .map_or(end_us, |record| record.at.0)
    };
    let election_end_us = promoted.map_or_else(|| next_news_us(election_us), |(_, at_us)| at_us);
    add(FailoverPhase::Election, election_us..election_end_us);
    if promoted.is_some() {
        let until_us = next_news_us(promoted_us + BEAT_US);
        add(FailoverPhase::Redirect, promoted_us..until_us);
    }
    Some(())
}

/// Whether a message belongs to an election.
pub fn is_of_election(message: &Message) -> bool {
    use MessageKind::{Appoint, Inspect, Inspected, Vote, VoteRequest};
    matches!(
        message.kind,
        VoteRequest | Vote | Inspect | Inspected | Appoint
    )
}

fn is_change(record: &Record) -> bool {
    matches!(
        record.kind,
        Kind::Crashed { .. } | Kind::Restarted { .. } | Kind::Cut { .. } | Kind::Healed { .. }
    )
}

/// Whether the film turns to something else with a record.
fn is_news(record: &Record) -> bool {
    matches!(
        record.kind,
        Kind::Invoked { .. } | Kind::Ended { .. } | Kind::FellBack { .. }
    )
}

/// The new leader of the first partition, and since when it leads.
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

/// Who asks for votes or logs, and when. A pre-vote counts, because it too follows a timeout.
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
