//! Causal delivery: the vector clocks of replicas, and the writes that are held back for others.

use replication::primitives::ids::{NodeId, Vector, WriteId};
use replication::scenario::{Conflicts, Versions};
use replication::trace::{Detail, DetailKind, Record};

use crate::moment::Moment;

/// A write that waits at a replica for another one.
pub struct HeldBack {
    pub node: NodeId,
    pub write: WriteId,
    /// The first write that it waits for. `None` if that is on its way to the disk.
    pub awaited: Option<WriteId>,
    /// Its vector clock. `None` if its leader has not taken it yet.
    pub stamp: Option<Vector>,
}

impl<'a> Moment<'a> {
    /// Whether values have version vectors, and stand side by side if they conflict.
    pub fn has_version_vectors(&self) -> bool {
        self.structure.versions == Versions::Dotted
            || self.structure.conflicts == Conflicts::Siblings
    }

    /// Causal delivery: a replica's vector clock at the cursor, once it has a write.
    pub fn clock_of(&self, of: NodeId) -> Option<Vector> {
        let wiped = self.last_state_change(|kind| replication::facts::wiped(kind) == Some(of));
        let since = self.details_until(self.now_us).iter().rev();
        let mut since = since.take_while(|it| wiped.is_none_or(|wiped| wiped.at < it.at));
        since.find_map(|detail| match detail.kind {
            DetailKind::Clocked { node, clock, .. } if node == of => Some(clock),
            _ => None,
        })
    }

    /// The first write that has to wait when this message arrives.
    pub fn held_back_by(&self, arrival: &Record) -> Option<HeldBack> {
        let details = self.details_until(arrival.at.0).iter().rev();
        let caused = details.take_while(|it| it.at == arrival.at);
        let caused = caused.filter(|it| it.cause == Some(arrival.seq));
        caused.filter_map(|it| self.held_back(it, None)).last()
    }

    /// Why a write that waits at a replica does so at the cursor.
    pub fn held_back_at(&self, node: NodeId, write: WriteId) -> Option<HeldBack> {
        let clock = self.clock_of(node).unwrap_or_default();
        let is_it = |detail: &&Detail| {
            matches!(detail.kind, DetailKind::HeldBack { node: at, write: it, .. }
                | DetailKind::WriteParked { node: at, write: it, .. } if (at, it) == (node, write))
        };
        let detail = self.details_until(self.now_us).iter().rfind(is_it)?;
        self.held_back(detail, Some(clock))
    }

    fn held_back(&self, detail: &Detail, clock_now: Option<Vector>) -> Option<HeldBack> {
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
                stamp: None,
            }),
            DetailKind::HeldBack {
                node,
                write,
                stamp,
                needs,
                clock,
                ..
            } => {
                let counts = needs.0.into_iter().zip(clock_now.unwrap_or(clock).0);
                let mut lacking = (0..).zip(counts).filter(|(_, (needs, has))| needs > has);
                let awaited = lacking.find_map(|(leader, (_, has))| {
                    self.taken_by(NodeId(leader), has + 1, detail.at.0)
                });
                Some(HeldBack {
                    node,
                    write,
                    awaited,
                    stamp: Some(stamp),
                })
            }
            _ => None,
        }
    }

    /// The write with which a leader's own counter reached a number.
    fn taken_by(&self, leader: NodeId, counter: u16, before_us: u64) -> Option<WriteId> {
        let details = self.details_until(before_us).iter().rev();
        let its = details.filter_map(|detail| match detail.kind {
            DetailKind::Clocked {
                node, write, clock, ..
            } if node == leader => Some((write, clock.0[usize::from(leader.0)])),
            _ => None,
        });
        let since = its.take_while(|(_, count)| *count >= counter);
        since.last().map(|(write, _)| write)
    }

    /// Whether this arrival is a request for a vote that is refused.
    pub fn refuses_vote(&self, arrival: &Record) -> bool {
        let details = self.details_until(arrival.at.0).iter().rev();
        let mut caused = details.take_while(|it| it.at == arrival.at);
        caused.any(|it| {
            it.cause == Some(arrival.seq) && matches!(it.kind, DetailKind::VoteRefused { .. })
        })
    }

    pub fn details_until(&self, us: u64) -> &'a [Detail] {
        let details = self.run.details();
        &details[..details.partition_point(|detail| detail.at.0 <= us)]
    }

    /// The details that were noted together with a record.
    pub fn details_of(&self, record: &Record) -> impl Iterator<Item = &'a Detail> + use<'a> {
        let Record { at, cause, .. } = *record;
        let details = self.details_until(at.0).iter().rev();
        let at_once = details.take_while(move |detail| detail.at == at);
        at_once.filter(move |detail| detail.cause == cause)
    }
}
