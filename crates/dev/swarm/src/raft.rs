//! What Raft's election guarantees: the winner leads, it has every committed entry, and a majority keeps each of them.

use std::collections::BTreeSet;

use replication::primitives::ids::{NodeId, PartitionId, Position};
use replication::run::Run;
use replication::scenario::{Ack, Backlog, Intervention, Promotion, ProtocolKind, Scenario};
use replication::trace::Kind;

use crate::judge::SeedResults;

const HELD: &str = "with Raft's election, the winner leads and has every committed entry";

/// What must occur. The denial shows that the check can fail.
pub const MUST_OCCUR: &[&str] = &[
    "held to: with Raft's election, the winner leads and has every committed entry",
    "denied: without Raft's election, the winner may appoint another replica",
    "denied: with Raft's election, a lost disk can still lose a committed entry",
];

/// What a run did against Raft's guarantees.
#[derive(Debug, Default, PartialEq)]
struct Breaches {
    /// A replica led an epoch for which it had not stood.
    appointed: bool,
    /// A committed entry was missing at a later leader, or no longer on a majority of the disks.
    lost: bool,
}

pub fn judge(run: &dyn Run, outcomes: &mut SeedResults) {
    let scenario = run.scenario();
    if !elects(scenario) {
        return;
    }
    let breaches = breaches(run);
    match (
        scenario.settings.options.raft_election,
        keeps_disks(scenario),
    ) {
        (true, true) => {
            outcomes.held_to.push(HELD);
            outcomes
                .wrong
                .extend((breaches != Breaches::default()).then(|| format!("broken: {HELD}")));
        }
        (true, false) if breaches.lost => {
            outcomes
                .denied
                .push("with Raft's election, a lost disk can still lose a committed entry");
        }
        (false, _) if breaches.appointed => {
            outcomes
                .denied
                .push("without Raft's election, the winner may appoint another replica");
        }
        _ => {}
    }
}

/// Whether votes alone decide who leads. An in-sync set has a say too, and its own rule for commits.
fn elects(scenario: &Scenario) -> bool {
    let structure = &scenario.structure;
    let later = scenario
        .script
        .iter()
        .filter_map(|entry| match &entry.intervention {
            Intervention::Set(settings) => Some(settings.ack),
            _ => None,
        });
    let mut acks = later.chain([scenario.settings.ack]);
    structure.kind == ProtocolKind::SingleLeader
        && structure.promotion == Promotion::Majority
        && !scenario.is_chain()
        && !acks.any(|ack| matches!(ack, Ack::InSync { .. }))
}

/// Whether all that was on a disk stays there.
fn keeps_disks(scenario: &Scenario) -> bool {
    let loses = |does: &Intervention| match does {
        Intervention::Crash { lose_disk, .. } => *lose_disk,
        Intervention::Set(settings) => settings.flush_us.is_some(),
        other => matches!(other, Intervention::Restore { .. }),
    };
    scenario.settings.flush_us.is_none()
        && scenario.settings.options.backlog != Backlog::Discarded
        && !scenario
            .script
            .iter()
            .any(|entry| loses(&entry.intervention))
}

fn breaches(run: &dyn Run) -> Breaches {
    let (mut breaches, structure) = (Breaches::default(), &run.scenario().structure);
    let mut disks: BTreeSet<(NodeId, PartitionId, Position)> = BTreeSet::new();
    // Each with the epoch in which it was first committed.
    let mut committed: Vec<(PartitionId, Position, u32)> = Vec::new();
    let (mut stood, mut leaders) = (BTreeSet::new(), Vec::new());
    for record in run.records() {
        match record.kind {
            Kind::Persisted {
                node,
                partition,
                position,
                ..
            } => _ = disks.insert((node, partition, position)),
            Kind::Discarded {
                node,
                partition,
                position,
                ..
            } => {
                disks.remove(&(node, partition, position));
                // A replica outside that majority may still obey an older leader, and discard it.
                let is_committed = committed
                    .iter()
                    .any(|it| (it.0, it.1) == (partition, position));
                let holders = structure
                    .replicas()
                    .filter(|it| disks.contains(&(*it, partition, position)));
                breaches.lost |= is_committed && holders.count() < structure.majority();
            }
            Kind::Crashed {
                node,
                disk_lost: true,
            }
            | Kind::Restored { node, .. } => disks.retain(|it| it.0 != node),
            Kind::Suspected {
                node,
                partition,
                epoch,
            } => _ = stood.insert((node, partition, epoch)),
            // A commit counts for all earlier entries of the leader's log.
            Kind::Committed {
                node,
                partition,
                position,
            } => {
                let known = committed
                    .iter()
                    .filter(|it| it.0 == partition)
                    .map(|it| it.1.index)
                    .max();
                let own = disks
                    .range((node, partition, Position::default())..=(node, partition, position));
                let new = own.filter(|it| Some(it.2.index) > known);
                committed.extend(new.map(|it| (partition, it.2, position.epoch)));
            }
            Kind::Promoted {
                node,
                partition,
                epoch: epoch @ 2..,
                ..
            } => {
                // The first partition's leader appoints a voter whose entries it can't fetch.
                let may_appoint = partition.0 > 0 && run.scenario().settings.options.shares_leader;
                breaches.appointed |= !may_appoint && !stood.contains(&(node, partition, epoch));
                let own = disks.iter().filter(|it| (it.0, it.1) == (node, partition));
                leaders.push((partition, epoch, BTreeSet::from_iter(own.map(|it| it.2))));
            }
            _ => {}
        }
    }
    // An old leader may hear only after the election that an entry is committed.
    let misses = |(partition, epoch, log): &(PartitionId, u32, BTreeSet<Position>)| {
        (committed.iter()).any(|(of, position, since)| {
            of == partition && since < epoch && !log.contains(position)
        })
    };
    breaches.lost |= leaders.iter().any(misses);
    breaches
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::primitives::time::SimTime;
    use replication::run;
    use replication::trace::DetailKind;

    use super::*;
    use crate::draw;

    #[test]
    #[ignore = "it takes minutes"]
    fn weekly_no_committed_entry_is_lost_in_100_000_seeds() {
        let with_raft = |seed| {
            let mut document = draw::document(seed);
            if document["protocol"]["promotion"] != "majority" {
                return None;
            }
            document["protocol"]["raft_election"] = true.into();
            let scenario = Scenario::from_document(document).ok()?;
            (elects(&scenario) && keeps_disks(&scenario)).then_some((seed, scenario))
        };
        let (mut elections, mut refusals) = (0, 0);
        for (seed, scenario) in (0..).filter_map(with_raft).take(100_000) {
            let mut run = run::open(Arc::new(scenario), seed);
            run.seek(SimTime(u64::MAX));
            assert_eq!(breaches(run.as_ref()), Breaches::default(), "seed {seed}");
            let records = run.records().iter();
            elections += records
                .filter(|it| matches!(it.kind, Kind::Promoted { epoch: 2.., .. }))
                .count();
            let details = run.details().iter();
            refusals += details
                .filter(|it| matches!(it.kind, DetailKind::VoteRefused { .. }))
                .count();
        }
        println!("{elections} elections were won, and {refusals} votes refused");
        assert!(elections > 10_000 && refusals > 10_000);
    }
}
