//! Causal delivery: the replicas' vector clocks, and the writes that are held back until those that they depend on arrive.
//!
//! These facts come from the run's [`Detail`]s: events that are logged beside its records, sorted by time.
//! The *cursor* is the playback position. A write waits for one of two reasons: it has reached a replica before a write that it
//! depends on (`HeldBack`), or its leader lacks a write that its client has seen elsewhere (`WriteParked`).

use replication::facts::wiped_node;
use replication::primitives::ids::{NodeId, Vector, WriteId};
use replication::primitives::time::SimTime;
use replication::scenario::{Conflicts, Versions};
use replication::trace::{Detail, DetailKind, Record, Seq};

use crate::moment::Moment;

/// A write that waits at a replica for another write.
pub struct HeldBack {
    /// The replica.
    pub node: NodeId,
    /// The write that waits.
    pub write: WriteId,
    /// The first write that it waits for. `None` if that one is already on its way to the disk.
    pub awaited: Option<WriteId>,
    /// The vector clock of `write`. `None` if its leader has not accepted it yet.
    pub clock: Option<Vector>,
}

impl<'a> Moment<'a> {
    /// Whether values have version vectors, so that concurrent ones are kept as siblings.
    pub fn has_version_vectors(&self) -> bool {
        self.structure.versions == Versions::Dotted
            || self.structure.conflicts == Conflicts::Siblings
    }

    /// A replica's vector clock at the cursor. `None` until there is a write on its present disk.
    pub fn vector_clock(&self, replica: NodeId) -> Option<Vector> {
        let last_wipe = self.last_state_change(|kind| wiped_node(kind) == Some(replica));
        (self.details_until(self.now_us).iter().rev())
            .take_while(|detail| last_wipe.is_none_or(|wipe| wipe.at < detail.at))
            .find_map(|detail| match detail.kind {
                DetailKind::Clocked { node, clock, .. } if node == replica => Some(clock),
                _ => None,
            })
    }

    /// The first write that is held back when a message is delivered, with what it waited for at that time.
    pub fn held_back_by(&self, delivery: &Record) -> Option<HeldBack> {
        let newest_first = self.details_caused_by(delivery);
        newest_first
            .filter_map(|detail| self.held_back_in(detail, None))
            .last()
    }

    /// What a write that is held back at a replica still waits for at the cursor.
    pub fn held_back_at(&self, replica: NodeId, waiting: WriteId) -> Option<HeldBack> {
        let clock = self.vector_clock(replica).unwrap_or_default();
        let holds_write_back = |detail: &&Detail| match detail.kind {
            DetailKind::HeldBack { node, write, .. }
            | DetailKind::WriteParked { node, write, .. } => node == replica && write == waiting,
            _ => false,
        };
        let detail = self
            .details_until(self.now_us)
            .iter()
            .rfind(holds_write_back)?;
        self.held_back_in(detail, Some(clock))
    }

    /// Whether a delivered message is a request for a vote that is refused.
    pub fn refuses_vote(&self, delivery: &Record) -> bool {
        self.details_caused_by(delivery)
            .any(|detail| matches!(detail.kind, DetailKind::VoteRefused { .. }))
    }

    /// The details up to and including a time.
    pub fn details_until(&self, until_us: u64) -> &'a [Detail] {
        let details = self.run.details();
        &details[..details.partition_point(|detail| detail.at.0 <= until_us)]
    }

    /// The details that have the same time and cause as a record, the newest first.
    pub fn details_of(&self, record: &Record) -> impl Iterator<Item = &'a Detail> + use<'a> {
        self.details_at(record.at, record.cause)
    }

    /// The details that a record causes at once, the newest first.
    fn details_caused_by(&self, record: &Record) -> impl Iterator<Item = &'a Detail> + use<'a> {
        self.details_at(record.at, Some(record.seq))
    }

    fn details_at(
        &self,
        at: SimTime,
        cause: Option<Seq>,
    ) -> impl Iterator<Item = &'a Detail> + use<'a> {
        (self.details_until(at.0).iter().rev())
            .take_while(move |detail| detail.at == at)
            .filter(move |detail| detail.cause == cause)
    }

    /// The write that a detail holds back, if any. What it waits for follows from the replica's vector clock: from `later_clock`
    /// if that is given, and otherwise from the clock at the time of the detail.
    fn held_back_in(&self, detail: &Detail, later_clock: Option<Vector>) -> Option<HeldBack> {
        match detail.kind {
            DetailKind::WriteParked {
                node,
                write,
                awaited,
                ..
            } => Some(HeldBack {
                node,
                write,
                awaited: Some(awaited),
                clock: None,
            }),
            DetailKind::HeldBack {
                node,
                write,
                stamp,
                needs,
                clock,
                ..
            } => {
                // A vector clock has one counter for each leader. `stamp` is the write's clock, and `needs` is what the replica's
                // clock must reach. The awaited write is the next one of a leader at which the replica is behind.
                let counters = needs.0.into_iter().zip(later_clock.unwrap_or(clock).0);
                let mut behind = (0..)
                    .zip(counters)
                    .filter(|(_, (needed, seen))| needed > seen);
                let awaited = behind.find_map(|(leader, (_, seen))| {
                    self.write_with_counter(NodeId(leader), seen + 1, detail.at.0)
                });
                Some(HeldBack {
                    node,
                    write,
                    awaited,
                    clock: Some(stamp),
                })
            }
            _ => None,
        }
    }

    /// The write with which a leader's own counter reached `counter`, if it had by `until_us`.
    fn write_with_counter(&self, leader: NodeId, counter: u16, until_us: u64) -> Option<WriteId> {
        let newest_first = self.details_until(until_us).iter().rev();
        let own_counters = newest_first.filter_map(|detail| match detail.kind {
            DetailKind::Clocked {
                node, write, clock, ..
            } if node == leader => Some((write, clock.0[usize::from(leader.0)])),
            _ => None,
        });
        let (write, _) = own_counters.take_while(|(_, own)| *own >= counter).last()?;
        Some(write)
    }
}
