//! A reference checker of linearizability, for tests. It shares no code with the monitor, and takes a whole history at once.
//!
//! A *cluster* is a write and the reads that saw it. Its *zone* is the interval between its first end and its last beginning: a
//! forward zone if the end comes first, otherwise a backward zone. A history is linearizable if no forward zones overlap, no
//! backward zone lies inside a forward one, and no read saw a write that was refused or had not begun.
//! Times are the numbers of trace records (`Seq`). A *register* is a key that holds one value at a time.

use crate::primitives::ids::{KeyId, OpId, WriteId};
use crate::primitives::ordered::{SortedMap, sort_by_key};
use crate::promise::monitors::linearizable::Judgement;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// Judges the operations on one key.
pub fn linearizable(trace: &[Record], key: KeyId) -> Judgement {
    let Some(history) = History::from_trace(trace, key) else {
        return Judgement::Unknown;
    };
    match history.contradiction() {
        None => Judgement::Yes,
        Some(operations) => Judgement::No(evidence(operations.into_iter().flatten())),
    }
}

/// An operation on the key, from its invocation to its end.
#[derive(Clone, Copy, Debug)]
struct Operation {
    begins: Seq,
    /// `None` if it stays open.
    ends: Option<Seq>,
    refused: bool,
}

/// A write, and the reads that saw it.
#[derive(Clone, Copy, Debug)]
struct Cluster {
    /// `None` for the cluster of the empty key, before any write.
    write: Option<Operation>,
    /// Whether a read saw it.
    was_read: bool,
    /// The operation that ends first; `None` if the cluster was before everything.
    ends_first: Option<Operation>,
    /// The operation that begins last; `None` if the cluster was before everything.
    begins_last: Option<Operation>,
    /// A read that had ended before the write began, or that saw the write although it was refused.
    too_early: Option<Operation>,
}

/// The bounds of a cluster's zone, as record numbers plus 1. The number 0 is before everything.
struct Zone {
    first_end: u64,
    last_begin: u64,
}

/// All clusters of a key.
struct History {
    /// The first one is the cluster of the empty key.
    clusters: Vec<Cluster>,
}

/// Up to six operations that no order explains together.
type Contradiction = [Option<Operation>; 6];

impl History {
    /// What the trace says about the key; `None` if the key is not a register.
    fn from_trace(trace: &[Record], key: KeyId) -> Option<History> {
        let empty = Cluster {
            write: None,
            was_read: false,
            ends_first: None,
            begins_last: None,
            too_early: None,
        };
        let mut clusters = vec![empty];
        let mut cluster_of: SortedMap<WriteId, usize> = SortedMap::default();
        // For each open operation: its invocation, and its cluster if it is a write.
        let mut open: SortedMap<OpId, (Seq, Option<usize>)> = SortedMap::default();
        let mut reads: Vec<(Option<WriteId>, Operation)> = Vec::new();
        let mut last_saw = None;
        for record in trace {
            match record.kind {
                Kind::Invoked { op, action } => {
                    let index = match action {
                        Action::Write {
                            write,
                            key: record_key,
                            ..
                        } if record_key == key => {
                            let operation = Operation {
                                begins: record.seq,
                                ends: None,
                                refused: false,
                            };
                            cluster_of.insert(write, clusters.len());
                            clusters.push(Cluster {
                                write: Some(operation),
                                ..empty
                            });
                            Some(clusters.len() - 1)
                        }
                        Action::Read { keys } if keys.contains(key) => None,
                        _ => continue,
                    };
                    open.insert(op, (record.seq, index));
                }
                Kind::Ended { op, outcome } => {
                    if let Some((_, Some(index))) = open.remove(op)
                        && let Some(write) = &mut clusters[index].write
                    {
                        match outcome {
                            Outcome::Written { .. } => write.ends = Some(record.seq),
                            Outcome::Refused => {
                                write.refused = true;
                                write.ends = Some(record.seq);
                            }
                            _ => {}
                        }
                    }
                }
                Kind::Saw {
                    op,
                    key: record_key,
                    held,
                    ..
                } if record_key == key => {
                    // Two values for one read are concurrent versions. Neither they nor a merged value fit a register.
                    if last_saw == Some(op) || held.is_merged() {
                        return None;
                    }
                    last_saw = Some(op);
                    // If the client gave up the read, it does not see the value.
                    if let Some((begins, _)) = open.get(op) {
                        let read = Operation {
                            begins: *begins,
                            ends: Some(record.seq),
                            refused: false,
                        };
                        reads.push((held.write, read));
                    }
                }
                _ => {}
            }
        }
        for cluster in &mut clusters[1..] {
            if let Some(write) = cluster.write {
                cluster.add(write);
            }
        }
        for (write, read) in reads {
            let index = match write {
                // If the trace lacks the write's invocation, the key can't be judged.
                Some(write) => *cluster_of.get(write)?,
                // The read found the key empty.
                None => 0,
            };
            let cluster = &mut clusters[index];
            cluster.was_read = true;
            cluster.add(read);
            if cluster
                .write
                .is_some_and(|write| write.refused || read.ends < Some(write.begins))
            {
                cluster.too_early.get_or_insert(read);
            }
        }
        Some(History { clusters })
    }

    /// Some operations that no order explains, if there are any.
    fn contradiction(&self) -> Option<Contradiction> {
        let mut forward: Vec<&Cluster> = Vec::new();
        let mut backward: Vec<&Cluster> = Vec::new();
        for cluster in &self.clusters {
            if cluster.too_early.is_some() {
                return Some([cluster.write, cluster.too_early, None, None, None, None]);
            }
            // A write that nobody saw may never have taken effect, unless it was acknowledged.
            let happened = cluster.was_read
                || cluster
                    .write
                    .is_some_and(|write| write.ends.is_some() && !write.refused);
            match cluster.zone() {
                zone if zone.first_end < zone.last_begin => forward.push(cluster),
                _ if happened => backward.push(cluster),
                _ => {}
            }
        }
        sort_by_key(&mut forward, |cluster| (0, cluster.zone().first_end));
        for [earlier, later] in forward.array_windows() {
            if later.zone().first_end < earlier.zone().last_begin {
                return Some(contradiction(earlier, later));
            }
        }
        // Forward zones do not overlap. So only the last one that begins before this zone can contain it.
        for backward in backward {
            let Zone {
                first_end,
                last_begin,
            } = backward.zone();
            let before = forward.partition_point(|forward| forward.zone().first_end < last_begin);
            if let Some(before) = before.checked_sub(1)
                && first_end < forward[before].zone().last_begin
            {
                return Some(contradiction(forward[before], backward));
            }
        }
        None
    }
}

impl Cluster {
    fn add(&mut self, operation: Operation) {
        if self.write.is_some()
            && self
                .ends_first
                .is_none_or(|first| end(&operation) < end(&first))
        {
            self.ends_first = Some(operation);
        }
        if self
            .begins_last
            .is_none_or(|last| last.begins < operation.begins)
        {
            self.begins_last = Some(operation);
        }
    }

    fn zone(&self) -> Zone {
        let first_end = self.ends_first.map_or(0, |first| end(&first));
        let last_begin = self
            .begins_last
            .map_or(0, |last| u64::from(last.begins.0) + 1);
        Zone {
            first_end,
            last_begin,
        }
    }
}

fn end(operation: &Operation) -> u64 {
    operation
        .ends
        .map_or(u64::MAX, |ends| u64::from(ends.0) + 1)
}

fn contradiction(first: &Cluster, second: &Cluster) -> Contradiction {
    [
        first.write,
        first.ends_first,
        first.begins_last,
        second.write,
        second.ends_first,
        second.begins_last,
    ]
}

fn evidence(operations: impl Iterator<Item = Operation>) -> Vec<Seq> {
    let records = operations.flat_map(|operation| [Some(operation.begins), operation.ends]);
    let mut seqs: Vec<Seq> = records.flatten().collect();
    sort_by_key(&mut seqs, |seq| (0, seq.0.into()));
    seqs.dedup();
    seqs
}
