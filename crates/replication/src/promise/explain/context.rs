//! [`Context`], the input for explaining a violation, and its queries about the past: crashes, leaders, clocks, messages.
//!
//! A [`Seq`] is the number of a record. Queries return only what the trace proves. Each visits a limited number of records,
//! so that a run with very many violations stays cheap. At the limit, the explanation leaves the cause out and never guesses.

use crate::primitives::ids::{
    Change, Held, KeyId, NodeId, PartitionId, Place, Places, Position, Version, WriteId,
};
use crate::primitives::time::SimTime;
use crate::promise::explain::index::{Index, Promotion, find_record};
use crate::promise::read_value::{self, SawRange};
use crate::scenario::{Names, Scenario};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The largest number of records that one query visits.
pub(crate) const STEPS_MAX: usize = 4_000;

/// Everything that is needed to explain a violation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Context<'a> {
    /// The records up to and including the one that completes the violation.
    pub trace: &'a [Record],
    pub index: &'a Index,
    pub scenario: &'a Scenario,
}

/// A replica's clock that was set wrong.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClockSkew {
    /// The record that set the clock.
    pub seq: Seq,
    pub node: NodeId,
    /// How far the clock was ahead of true time. Negative if it was behind.
    pub by_us: i64,
}

impl<'a> Context<'a> {
    /// The record with this number, if the trace has it.
    pub(crate) fn record(&self, seq: Seq) -> Option<&'a Record> {
        find_record(self.trace, seq)
    }

    /// The kind of the record with this number, if the trace has it.
    pub(crate) fn kind(&self, seq: Seq) -> Option<Kind> {
        Some(self.record(seq)?.kind)
    }

    pub(crate) fn names(&self) -> &'a Names {
        &self.scenario.names
    }

    /// The time of a record that must be in the trace.
    pub(crate) fn time_of(&self, seq: Seq) -> SimTime {
        self.record(seq)
            .expect("findings and indices name records of the trace")
            .at
    }

    /// The write that a record invokes, with its key and change.
    pub(crate) fn invoked_write(&self, invoked: Seq) -> Option<(WriteId, KeyId, Change)> {
        match self.kind(invoked)? {
            Kind::Invoked {
                action: Action::Write { write, key, change },
                ..
            } => Some((write, key, change)),
            _ => None,
        }
    }

    /// The values that a read returned for a key. `shown` is the range of their records.
    pub(crate) fn values(&self, shown: SawRange) -> impl Iterator<Item = Held> + use<'a> {
        let trace = self.trace;
        let records = shown.seqs().filter_map(move |seq| find_record(trace, seq));
        records.filter_map(read_value::held_in)
    }

    /// The last record before `before` that dropped or delayed the message `sent`.
    pub(crate) fn last_drop_or_delay(&self, sent: Seq, before: Seq) -> Option<&'a Record> {
        (self.index.drops_and_delays.iter().rev())
            .filter(|seq| **seq < before)
            .filter_map(|seq| self.record(*seq))
            .find(|record| record.cause == Some(sent))
    }

    /// Whether the message `sent` arrived at `time` or later:
    ///
    /// - `None`: it did not.
    /// - `Some(None)`: it did, without being delayed on purpose.
    /// - `Some(Some(delay))`: it did only because of the delay in that record, which comes before the record `before`.
    pub(crate) fn arrival_since(
        &self,
        sent: Seq,
        time: SimTime,
        before: Seq,
    ) -> Option<Option<Seq>> {
        let Kind::Sent { arrives, .. } = self.kind(sent)? else {
            return None;
        };
        if arrives >= Some(time) {
            return Some(None);
        }
        let delay = self.last_drop_or_delay(sent, before)?;
        match delay.kind {
            Kind::Delayed { ends } if ends >= time => Some(Some(delay.seq)),
            _ => None,
        }
    }

    /// Whether the message `sent` was delivered between the records `after` and `before`.
    pub(crate) fn was_delivered_between(&self, after: Seq, sent: Seq, before: Seq) -> bool {
        self.records_before(before)
            .take_while(|record| record.seq > after)
            .any(|record| record.cause == Some(sent) && matches!(record.kind, Kind::Delivered))
    }

    /// The first promotion between the records `after` and `before` whose new leader lacked the entry at `position`, although it
    /// has a higher epoch (term) than that entry.
    pub(crate) fn promotion_without(
        &self,
        partition: PartitionId,
        position: Position,
        after: Seq,
        before: Seq,
    ) -> Option<Seq> {
        self.index.promotions[usize::from(partition.0)]
            .iter()
            .filter(|promotion| promotion.is_highest && promotion.epoch > position.epoch)
            .filter(|promotion| after < promotion.seq && promotion.seq < before)
            .find(|promotion| {
                !self.had_entry(promotion.node, partition, position, after, promotion.seq)
            })
            .map(|promotion| promotion.seq)
    }

    /// Whether a replica had an entry in its log just before the record `before`. True if the search reaches its limit.
    fn had_entry(
        &self,
        node: NodeId,
        partition: PartitionId,
        position: Position,
        after: Seq,
        before: Seq,
    ) -> bool {
        let (mut in_memory, mut on_disk) = (false, false);
        for (step, record) in self
            .replica_records(node, partition, after, before)
            .enumerate()
        {
            if step == STEPS_MAX {
                return true;
            }
            match record.kind {
                Kind::Appended {
                    position: other, ..
                } if other == position => in_memory = true,
                Kind::Persisted {
                    position: other, ..
                } if other == position => on_disk = true,
                Kind::Discarded {
                    position: other, ..
                } if other == position => (in_memory, on_disk) = (false, false),
                Kind::Crashed {
                    disk_lost: true, ..
                }
                | Kind::Restored { .. } => (in_memory, on_disk) = (false, false),
                Kind::Crashed { .. } => in_memory = false,
                _ => {}
            }
        }
        in_memory || on_disk
    }

    /// The record in which a replica wrote a write to its disk.
    pub(crate) fn first_persisted(
        &self,
        node: NodeId,
        (write, key): (WriteId, KeyId),
        before: Seq,
    ) -> Option<Seq> {
        let partition = self.scenario.partition_of(key);
        self.replica_records(node, partition, self.index.invoked(write)?, before)
            .take(STEPS_MAX)
            .find(|record| match record.kind {
                Kind::Persisted { write: stored, .. } => stored == Some(write),
                Kind::Stored { write: stored, .. } => stored == write,
                _ => false,
            })
            .map(|record| record.seq)
    }

    /// The last crash between two records from which a replica has not recovered: it lost its disk, or it has
    /// not been restarted.
    pub(crate) fn unrecovered_crash(
        &self,
        node: NodeId,
        partition: PartitionId,
        after: Seq,
        before: Seq,
    ) -> Option<Seq> {
        let mut restarted = false;
        let records = self.replica_records(node, partition, after, before).rev();
        for record in records.take(STEPS_MAX) {
            match record.kind {
                Kind::Crashed { disk_lost, .. } if disk_lost || !restarted => {
                    return Some(record.seq);
                }
                Kind::Restarted { .. } => restarted = true,
                _ => {}
            }
        }
        None
    }

    /// The crash of a node that was down just before a record.
    pub(crate) fn down_since(&self, replica: NodeId, before: Seq) -> Option<Seq> {
        self.newest_first(&self.index.crashes, before)
            .find_map(|record| match record.kind {
                Kind::Crashed { node, .. } if node == replica => Some(Some(record.seq)),
                Kind::Restarted { node } if node == replica => Some(None),
                _ => None,
            })?
    }

    /// The record that cut the link from one node to another, if it was still cut just before a record.
    pub(crate) fn cut_since(&self, link: [NodeId; 2], before: Seq) -> Option<Seq> {
        let [sender, receiver] = link.map(Place::Node);
        let joins = |from: Places, to: Places| from.contains(sender) && to.contains(receiver);
        self.newest_first(&self.index.cuts, before)
            .find_map(|record| match record.kind {
                Kind::Cut {
                    from,
                    to,
                    both_ways,
                } if joins(from, to) || both_ways && joins(to, from) => Some(Some(record.seq)),
                Kind::Healed { from, to } if joins(from, to) || joins(to, from) => Some(None),
                _ => None,
            })?
    }

    /// The promotion of a replica that still considered itself the leader just before a record.
    pub(crate) fn active_promotion(
        &self,
        node: NodeId,
        partition: PartitionId,
        before: Seq,
    ) -> Option<Promotion> {
        let mut promotions = self.index.promotions[usize::from(partition.0)]
            .iter()
            .copied();
        let last =
            promotions.rfind(|promotion| promotion.node == node && promotion.seq < before)?;
        last.ended
            .is_none_or(|ended| ended > before)
            .then_some(last)
    }

    /// The records among `seqs` that come before `before`, newest first.
    fn newest_first(&self, seqs: &[Seq], before: Seq) -> impl Iterator<Item = &'a Record> {
        let earlier = &seqs[..seqs.partition_point(|seq| *seq < before)];
        earlier
            .iter()
            .rev()
            .take(STEPS_MAX)
            .filter_map(|seq| self.record(*seq))
    }

    /// The skew of a replica's clock just before a record. `None` if the clock was right.
    pub(crate) fn clock_skew(&self, replica: NodeId, before: Seq) -> Option<ClockSkew> {
        (self.index.skews.iter().rev())
            .filter(|seq| **seq < before)
            .find_map(|&seq| match self.record(seq)?.kind {
                Kind::Skewed { node, by_us } if node == replica => {
                    Some(ClockSkew { seq, node, by_us })
                }
                _ => None,
            })
            .filter(|skew| skew.by_us != 0)
    }

    /// The version of a write that a record shows.
    pub(crate) fn version_in(&self, seq: Seq, write: WriteId) -> Option<Version> {
        match self.record(seq)?.kind {
            Kind::Stored {
                version,
                write: stored,
                ..
            } if stored == write => Some(version),
            Kind::Persisted {
                position,
                write: Some(stored),
                ..
            } if stored == write => Some(Version::Log(position)),
            Kind::Saw { held, .. } if held.write == Some(write) => held.version,
            Kind::Ended {
                outcome: Outcome::Written { version },
                ..
            } => Some(version),
            _ => None,
        }
    }

    /// The skew of the clock that issued a timestamp, which it did between the records `invoked` and `known`. `None` if the
    /// clock was right.
    pub(crate) fn skew_of_stamp(
        &self,
        stamp: Version,
        invoked: Option<Seq>,
        known: Seq,
    ) -> Option<ClockSkew> {
        let Version::Stamp {
            at_us, coordinator, ..
        } = stamp
        else {
            return None;
        };
        let invoked_at = invoked.map_or(SimTime::ZERO, |invoked| self.time_of(invoked));
        let mut skews = self.index.skews.iter().rev().filter(|seq| **seq < known);
        let skew = skews.find_map(|&seq| {
            let record = self.record(seq)?;
            let Kind::Skewed { node, by_us } = record.kind else {
                return None;
            };
            // A clock may be set more than once. The right setting is one that could issue the timestamp in that interval.
            let interval_us = record.at.max(invoked_at).0 as i64..=self.time_of(known).0 as i64;
            let fits = node == coordinator && interval_us.contains(&(at_us - by_us));
            fits.then_some(ClockSkew { seq, node, by_us })
        })?;
        (skew.by_us != 0).then_some(skew)
    }

    /// The records before this one, newest first.
    pub(super) fn records_before(&self, seq: Seq) -> impl Iterator<Item = &'a Record> + use<'a> {
        let end = match self.trace.get(seq.index()) {
            Some(record) if record.seq == seq => seq.index(),
            _ => self.trace.partition_point(|record| record.seq < seq),
        };
        self.trace[..end].iter().rev().take(STEPS_MAX)
    }

    /// The records between `after` and `before` that tell what a replica has of a log, oldest first.
    pub(crate) fn replica_records(
        &self,
        node: NodeId,
        partition: PartitionId,
        after: Seq,
        before: Seq,
    ) -> impl DoubleEndedIterator<Item = &'a Record> + use<'a> {
        let seqs = &self.index.by_replica[self.index.replica_index(node, partition)];
        let start = seqs.partition_point(|seq| *seq <= after);
        let end = seqs.partition_point(|seq| *seq < before);
        let trace = self.trace;
        seqs[start..end.max(start)]
            .iter()
            .filter_map(move |seq| find_record(trace, *seq))
    }
}
