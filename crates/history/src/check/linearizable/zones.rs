//! Checks the linearizability of a register with unique written values in O(n log n), by the zones of Gibbons and Korach,
//! "Testing shared memories" (1997). Times are positions in the timeline.
//!
//! A write and the reads that saw it are a cluster. If one of them ended before another began, the cluster is
//! lasting: the register held the value at least from the first end to the last beginning. Otherwise the cluster is
//! brief: all its operations share a span of time. Two lasting clusters must not overlap, and the span of a brief
//! cluster must not lie inside a lasting one.
//! The *zone* of a cluster is the time between its first end and its last beginning. `KeyVerdict::No` has the position by which the
//! violation shows. A write that never returned (of *unknown outcome*) ends at `OPEN`, which is `u32::MAX`.

use crate::check::linearizable::KeyVerdict;
use crate::check::linearizable::timeline::{OPEN, Span, Timeline};
use crate::{Action, Operation, ValueId};

/// A write and the reads that saw it. The initial value and its reads are a cluster, too, written before everything
/// else.
#[derive(Clone, Copy)]
struct Cluster {
    value: ValueId,
    write: Span,
    first_end: u32,
    last_begin: u32,
    is_read: bool,
}

impl Cluster {
    fn is_lasting(&self) -> bool {
        self.first_end < self.last_begin
    }
}

/// Judges a register whose written values all differ, from each other and from the initial one.
pub(super) fn judge(operations: &[Operation], timeline: &Timeline, initial: ValueId) -> KeyVerdict {
    let mut clusters = vec![Cluster {
        value: initial,
        write: Span { begins: 0, ends: 0 },
        first_end: 0,
        last_begin: 0,
        is_read: true,
    }];
    for (operation, Span { begins, ends }) in operations.iter().zip(&timeline.spans) {
        if let Action::Write(value) = operation.action {
            clusters.push(Cluster {
                value,
                write: Span {
                    begins: *begins,
                    ends: *ends,
                },
                first_end: *ends,
                last_begin: *begins,
                is_read: false,
            });
        }
    }
    clusters.sort_unstable_by_key(|cluster| cluster.value);
    // A read must not return before its write begins. This is the earliest invocation of such a write; `OPEN` if there is none.
    let mut too_early = OPEN;
    for (operation, Span { begins, ends }) in operations.iter().zip(&timeline.spans) {
        if let Action::Read(value) = operation.action
            && let Ok(index) = clusters.binary_search_by_key(&value, |cluster| cluster.value)
        {
            let cluster = &mut clusters[index];
            cluster.is_read = true;
            cluster.first_end = cluster.first_end.min(*ends);
            cluster.last_begin = cluster.last_begin.max(*begins);
            if *ends < cluster.write.begins {
                too_early = too_early.min(cluster.write.begins);
            }
        }
    }
    if too_early < OPEN {
        return KeyVerdict::No(too_early);
    }
    // Drops writes of unknown outcome that nobody saw, because they may never have taken effect.
    clusters.retain(|cluster| cluster.is_read || cluster.write.ends < OPEN);
    let mut lasting = clusters.clone();
    lasting.retain(Cluster::is_lasting);
    lasting.sort_unstable_by_key(|cluster| cluster.first_end);
    for [earlier, later] in lasting.array_windows() {
        if later.first_end < earlier.last_begin {
            return KeyVerdict::No(earlier.last_begin.max(later.last_begin));
        }
    }
    // Lasting clusters don't overlap. So only the last one that begins before a brief cluster can contain it.
    for brief in clusters.iter().filter(|cluster| !cluster.is_lasting()) {
        let before = lasting.partition_point(|lasting| lasting.first_end < brief.last_begin);
        if let Some(before) = before.checked_sub(1)
            && brief.first_end < lasting[before].last_begin
        {
            return KeyVerdict::No(lasting[before].last_begin);
        }
    }
    KeyVerdict::Yes(order(operations, timeline, &clusters))
}

/// Returns the linearization: the clusters by the start of their zones, each beginning with its write. `clusters` are sorted by
/// value.
fn order(operations: &[Operation], timeline: &Timeline, clusters: &[Cluster]) -> Vec<usize> {
    let ranked = operations
        .iter()
        .zip(0_usize..)
        .filter_map(|(operation, index)| {
            let value = operation.wrote().or(operation.saw())?;
            let found = clusters.binary_search_by_key(&value, |cluster| cluster.value);
            let cluster = &clusters[found.ok()?];
            let start = cluster.first_end.min(cluster.last_begin);
            // Within a cluster, the write comes first, and then the reads by their invocations.
            let is_read = operation.saw().is_some();
            Some((start, is_read, timeline.spans[index].begins, index))
        });
    let mut ranked: Vec<_> = ranked.collect();
    ranked.sort_unstable();
    ranked.into_iter().map(|(.., index)| index).collect()
}
