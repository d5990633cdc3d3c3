//! An index of a trace's records by write, by replica and by kind of fault, so that explanations need not scan the trace.
//!
//! Its lists hold record numbers ([`Seq`]) in ascending order.
//! A *partition* is a group of keys with one log. Systems without a log file everything under partition 0. An *epoch* numbers the
//! terms of leaders.

use crate::primitives::ids::{NodeId, PartitionId, Place, WriteId};
use crate::scenario::{ReadPolicy, Scenario};
use crate::trace::{Action, Kind, Record, Seq};

#[derive(Clone, Debug)]
pub(crate) struct Index {
    partitions: usize,
    /// By write, from #1.
    writes: Vec<Write>,
    /// By node and partition: the data that was sent to the node, and what happened to the node and its disk.
    pub(super) by_replica: Vec<Vec<Seq>>,
    /// By partition.
    pub(super) promotions: Vec<Vec<Promotion>>,
    /// By partition: each change of the followers that a leader waits for.
    awaited_sets: Vec<Vec<Seq>>,
    /// Each record that sets a clock.
    pub(super) skews: Vec<Seq>,
    /// Each record that drops or delays a message.
    pub(super) drops_and_delays: Vec<Seq>,
    /// Each record that cuts or heals links.
    pub(super) cuts: Vec<Seq>,
    /// Each record that crashes or restarts a node.
    pub(super) crashes: Vec<Seq>,
    /// How long the read policy may take to stop using a faulty replica. It is cached, because [`tolerated_lag_us`] reads the
    /// scenario's document, which is too slow to do for each violation.
    pub(super) tolerated_lag_us: u64,
}

/// The records that begin and acknowledge a write.
#[derive(Clone, Copy, Debug, Default)]
struct Write {
    invoked: Option<Seq>,
    acknowledged: Option<Seq>,
}

/// The promotion of a replica to leader, at the record `seq`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Promotion {
    pub node: NodeId,
    pub epoch: u32,
    pub seq: Seq,
    /// Whether the epoch was the highest so far. If not, the promotion comes too late and nobody follows this leader.
    pub is_highest: bool,
    /// The record in which the leader crashed or stepped down.
    pub(super) ended: Option<Seq>,
}

impl Index {
    pub fn new(scenario: &Scenario) -> Self {
        let partitions = usize::from(scenario.structure.partitions);
        let structure = &scenario.structure;
        let nodes = structure.replicas().chain(structure.helper_nodes()).count();
        Index {
            tolerated_lag_us: tolerated_lag_us(scenario),
            partitions,
            writes: Vec::new(),
            by_replica: vec![Vec::new(); nodes * partitions],
            promotions: vec![Vec::new(); partitions],
            awaited_sets: vec![Vec::new(); partitions],
            skews: Vec::new(),
            drops_and_delays: Vec::new(),
            cuts: Vec::new(),
            crashes: Vec::new(),
        }
    }

    /// Adds the next record of `trace`.
    pub(crate) fn observe(&mut self, record: &Record, trace: &[Record]) {
        let seq = record.seq;
        match record.kind {
            Kind::Invoked {
                action: Action::Write { write, .. },
                ..
            } => {
                self.write_mut(write).invoked = Some(seq);
            }
            Kind::Acknowledged { write, .. } => {
                self.write_mut(write).acknowledged.get_or_insert(seq);
            }
            Kind::Sent {
                to: Place::Node(node),
                message,
                carries,
                ..
            } if message.brings_data() => {
                self.push(node, carries.partition.unwrap_or(PartitionId(0)), seq);
            }
            Kind::Undelivered | Kind::Lost { cut: true } => {
                // The cause of a loss is the message's `Sent` record.
                let sent = record.cause.and_then(|sent| find_record(trace, sent));
                if let Some(Kind::Sent {
                    to: Place::Node(node),
                    message,
                    carries,
                    ..
                }) = sent.map(|sent| sent.kind)
                    && message.brings_data()
                {
                    self.push(node, carries.partition.unwrap_or(PartitionId(0)), seq);
                }
            }
            Kind::Appended {
                node, partition, ..
            }
            | Kind::Persisted {
                node, partition, ..
            }
            | Kind::Discarded {
                node, partition, ..
            } => self.push(node, partition, seq),
            Kind::Stored { node, .. } | Kind::TombstoneGone { node, .. } => {
                self.push(node, PartitionId(0), seq);
            }
            // A hint is a write that `node` keeps for the replica `home`, so it concerns both.
            Kind::HintKept { node, home, .. } | Kind::HintGone { node, home, .. } => {
                self.push(home, PartitionId(0), seq);
                if node != home {
                    self.push(node, PartitionId(0), seq);
                }
            }
            Kind::Crashed { node, .. }
            | Kind::Restarted { node }
            | Kind::Restored { node, .. }
            | Kind::Paused { node }
            | Kind::Stopped { node, .. }
            | Kind::Resumed { node } => {
                if matches!(record.kind, Kind::Crashed { .. } | Kind::Restarted { .. }) {
                    self.crashes.push(seq);
                    for promotions in &mut self.promotions {
                        end_leadership(promotions, node, seq);
                    }
                }
                for partition in 0..self.partitions as u8 {
                    self.push(node, PartitionId(partition), seq);
                }
            }
            Kind::InSync { partition, .. }
            | Kind::FellBack { partition, .. }
            | Kind::BackInSync { partition, .. } => {
                self.awaited_sets[usize::from(partition.0)].push(seq)
            }
            Kind::SteppedDown {
                node, partition, ..
            } => end_leadership(&mut self.promotions[usize::from(partition.0)], node, seq),
            Kind::Cut { .. } | Kind::Healed { .. } => self.cuts.push(seq),
            Kind::Skewed { .. } => self.skews.push(seq),
            Kind::Dropped | Kind::Delayed { .. } => self.drops_and_delays.push(seq),
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } => {
                let promotions = &mut self.promotions[usize::from(partition.0)];
                let leader = promotions.iter().rfind(|promotion| promotion.is_highest);
                let is_highest = leader.is_none_or(|leader| leader.epoch < epoch);
                promotions.push(Promotion {
                    node,
                    epoch,
                    seq,
                    is_highest,
                    ended: None,
                });
            }
            _ => {}
        }
    }

    /// A write's invocation.
    pub(crate) fn invoked(&self, write: WriteId) -> Option<Seq> {
        self.writes.get((write.0 as usize).checked_sub(1)?)?.invoked
    }

    /// The first acknowledgement of a write.
    pub(crate) fn acknowledged(&self, write: WriteId) -> Option<Seq> {
        self.writes
            .get((write.0 as usize).checked_sub(1)?)?
            .acknowledged
    }

    /// The entry of a write. Grows the table if needed.
    fn write_mut(&mut self, write: WriteId) -> &mut Write {
        let number = write.0 as usize;
        if self.writes.len() < number {
            self.writes.resize(number, Write::default());
        }
        &mut self.writes[number - 1]
    }

    /// The promotion of the leader of an epoch.
    pub(crate) fn promotion(&self, partition: PartitionId, epoch: u32) -> Option<Promotion> {
        self.promotions[usize::from(partition.0)]
            .iter()
            .rev()
            .find(|promotion| promotion.epoch == epoch)
            .copied()
    }

    /// The first promotion that replaced the leader of an epoch.
    pub(crate) fn successor(&self, partition: PartitionId, epoch: u32) -> Option<Promotion> {
        self.promotions[usize::from(partition.0)]
            .iter()
            .find(|promotion| promotion.epoch > epoch)
            .copied()
    }

    /// The last record before this one that changes which followers a leader waits for.
    pub(crate) fn awaited_set(&self, partition: PartitionId, before: Seq) -> Option<Seq> {
        let awaited_sets = &self.awaited_sets[usize::from(partition.0)];
        awaited_sets[..awaited_sets.partition_point(|set| *set < before)]
            .last()
            .copied()
    }

    fn push(&mut self, node: NodeId, partition: PartitionId, seq: Seq) {
        let index = self.replica_index(node, partition);
        self.by_replica[index].push(seq);
    }

    pub(super) fn replica_index(&self, node: NodeId, partition: PartitionId) -> usize {
        usize::from(node.0) * self.partitions + usize::from(partition.0)
    }
}

fn end_leadership(promotions: &mut [Promotion], node: NodeId, seq: Seq) {
    if let Some(last) = promotions
        .iter_mut()
        .rfind(|promotion| promotion.node == node)
    {
        last.ended.get_or_insert(seq);
    }
}

/// How long the read policy may take to stop using a faulty replica; 0 if it never does. Until then, the replica only lags.
fn tolerated_lag_us(scenario: &Scenario) -> u64 {
    let settings = &scenario.settings;
    let silence_us = 2 * settings.heartbeat_us + 2 * scenario.client_round_trip_us();
    match settings.reads {
        ReadPolicy::LagBudget {
            report_us,
            evict_us,
            ..
        } => silence_us + report_us + evict_us,
        _ if scenario.settings.options.refuses_stale_reads => silence_us,
        _ => 0,
    }
}

/// Finds a record by its number. In a whole trace the number is its index, but evidence has gaps.
pub(super) fn find_record(trace: &[Record], seq: Seq) -> Option<&Record> {
    trace
        .get(seq.index())
        .filter(|record| record.seq == seq)
        .or_else(|| {
            let index = trace.binary_search_by_key(&seq, |record| record.seq).ok()?;
            Some(&trace[index])
        })
}
