//! Picks the fewest records that prove a violation of linearizability.
//!
//! A cluster is a write and the reads that saw it. For a stale read, the *old* cluster is that of the write that the read saw,
//! and the *new* cluster is that of a write that it should have seen.
//! Times are the numbers of trace records (`Seq`).

use super::monitor::{Cluster, Contradiction, Finding, Linearizable, Read};
use crate::primitives::ids::WriteId;
use crate::trace::Seq;

/// The operations which prove that the old cluster was before the new one, and the new one before the stale read.
#[derive(Clone, Copy, Debug)]
pub(super) struct Order {
    /// The operation of the old cluster that ended first; `None` for the empty key, which was before
    /// everything.
    pub old_ends: Option<ClusterOperation>,
    /// An operation of the new cluster that began after that.
    pub new_begins: ClusterOperation,
    /// An operation of the new cluster that ended before the read began.
    pub new_ends: ClusterOperation,
}

/// An operation of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClusterOperation {
    /// The write itself, with the record of its beginning or its end.
    Write(Seq),
    Read(Read),
}

impl Order {
    fn operations(&self) -> impl Iterator<Item = ClusterOperation> + use<> {
        self.old_ends
            .into_iter()
            .chain([self.new_begins, self.new_ends])
    }
}

impl ClusterOperation {
    /// The record at which the operation ended. Call this only for one that has ended.
    pub fn end(self) -> Seq {
        match self {
            ClusterOperation::Write(acked) => acked,
            ClusterOperation::Read(read) => read.ends,
        }
    }
}

impl Linearizable {
    /// Proves that what a read saw was before the write `newer`, and `newer` before the read.
    pub(super) fn order(&self, finding: &Finding, newer: WriteId) -> Option<Order> {
        let old = finding.write.map(|write| self.cluster(write));
        let new = self.cluster(newer);
        let first_end = old.and_then(Cluster::first_end);
        // Without an old write, `first_end` is `None`, which is before everything.
        let is_after_old = |begins: Seq| Some(begins) > first_end;
        let is_before_read = |ends: Seq| ends < finding.read.begins;
        let acked = new
            .acked
            .filter(|acked| is_before_read(*acked))
            .map(ClusterOperation::Write);
        let first_read = new
            .first_read
            .filter(|first_read| is_before_read(first_read.ends));
        let seen = first_read.map(ClusterOperation::Read);
        let invoked = new.invoked?;
        // Two things need proof: the new cluster began after the old one's first end, and it ended before the stale read began.
        // A single read may prove both.
        let mut reads = [
            first_read,
            new.last_read.filter(|last| is_before_read(last.ends)),
        ]
        .into_iter()
        .flatten();
        let (new_begins, new_ends) = if is_after_old(invoked) {
            (ClusterOperation::Write(invoked), acked.or(seen)?)
        } else if let Some(both) = reads.find(|read| is_after_old(read.begins)) {
            (ClusterOperation::Read(both), ClusterOperation::Read(both))
        } else {
            (ClusterOperation::Read(new.last_read?), acked.or(seen)?)
        };
        let begins = match new_begins {
            ClusterOperation::Write(invoked) => invoked,
            ClusterOperation::Read(read) => read.begins,
        };
        let old_acked_in_time = |old: &Cluster| {
            old.acked
                .filter(|acked| *acked < begins)
                .map(ClusterOperation::Write)
        };
        Some(Order {
            old_ends: old.and_then(|old| {
                old_acked_in_time(old).or(old.first_read.map(ClusterOperation::Read))
            }),
            new_begins,
            new_ends,
        })
    }

    /// The records that prove a finding.
    pub(super) fn proof(&self, finding: &Finding) -> Vec<Seq> {
        let invoked = |write: WriteId| self.cluster(write).invoked;
        let mut proof = vec![finding.read.begins, finding.read.ends];
        proof.extend(finding.write.and_then(invoked));
        match finding.contradiction {
            Contradiction::Refused(refused) => proof.push(refused),
            Contradiction::OtherValue(other) => proof.extend([other.begins, other.ends]),
            Contradiction::Stale(other) => {
                proof.extend(invoked(other));
                let order = self.order(finding, other);
                for operation in order.iter().flat_map(Order::operations) {
                    match operation {
                        ClusterOperation::Write(seq) => proof.push(seq),
                        ClusterOperation::Read(read) => proof.extend([read.begins, read.ends]),
                    }
                }
                // If the proof uses an acknowledgement that answered a retry, it needs that retry too.
                for write in finding.write.into_iter().chain([other]) {
                    let cluster = self.cluster(write);
                    if let Some((invoked, recognised)) = cluster.retry
                        && cluster.acked.is_some_and(|acked| proof.contains(&acked))
                    {
                        proof.extend([invoked, recognised]);
                    }
                }
            }
        }
        proof
    }
}
