//! Sums up the lost writes of a run: how many there are, and the recovery point (RPO), which is how far back the loss goes.
//!
//! An acknowledged write is *lost* if the monitor of "Acknowledged writes survive" says so. With many leaders, a write may also be
//! [stranded](super::stranded) in a region that has failed. The report of one run lists the two apart. A survey adds them up, so that
//! designs with one leader and with many can be compared.
//! A `Seq` is the number of a trace record. An *epoch* numbers the terms of leaders, from 1.

use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::trace::{Kind, Record, Seq};

/// An acknowledged write that was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LostWrite {
    /// The record in which its client got the acknowledgement.
    pub acked: Seq,
    /// The record with which the write was lost.
    pub at: Seq,
}

/// The lost writes of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Loss {
    /// How many acknowledged writes were lost.
    pub writes: u32,
    recovery_point_us: u64,
    /// Whether the recovery point is measured up to an acknowledgement, and not up to a crash.
    ends_with_an_ack: bool,
}

/// When a write was acknowledged, and by which leader.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Acknowledgement {
    at: SimTime,
    /// The node and its epoch, in a system with one log.
    leader: Option<(NodeId, u32)>,
}

/// A group of writes that were lost together.
struct Failure {
    /// What the writes have in common: the leader that acknowledged them with its epoch, and how many faults came before.
    id: (Option<(NodeId, u32)>, usize),
    first_ack: SimTime,
    last_ack: SimTime,
}

impl Acknowledgement {
    /// Takes the record in which a replica sends the acknowledgement, or else that in which the client gets it.
    pub fn new(record: &Record) -> Self {
        let leader = match record.kind {
            Kind::Acknowledged {
                node,
                epoch: epoch @ 1..,
                ..
            } => Some((node, epoch)),
            _ => None,
        };
        Acknowledgement {
            at: record.at,
            leader,
        }
    }

    /// Whether this acknowledgement comes after a fault that starts a new `Failure`. With a leader, only its own crash does that: a
    /// replaced leader goes on losing writes, whatever happens to the other nodes.
    fn is_after(self, fault: &Record) -> bool {
        fault.at <= self.at
            && self.leader.is_none_or(
                |(leader, _)| matches!(fault.kind, Kind::Crashed { node, .. } if node == leader),
            )
    }
}

impl Loss {
    /// `lost` has each write's acknowledgement, and the record with which it was lost. `faults` are the crashes and cuts of the run.
    ///
    /// Writes belong to one failure if one leader acknowledged them in one epoch, and did not crash in between. Without
    /// epochs, they do if no fault came between their acknowledgements.
    pub(crate) fn new(lost: &[(Option<Acknowledgement>, Seq)], faults: &[Record]) -> Self {
        let mut loss = Loss {
            writes: lost.len() as u32,
            ..Loss::default()
        };
        let mut failures: Vec<Failure> = Vec::new();
        // The longest span so far, in microseconds, and whether it ends with a crash.
        let mut longest = None;
        for &(ack, lost_at) in lost {
            let Some(ack) = ack else { continue };
            let faults_before = faults.iter().filter(|fault| ack.is_after(fault)).count();
            let id = (ack.leader, faults_before);
            let known = failures.iter().position(|failure| failure.id == id);
            let index = known.unwrap_or_else(|| {
                let (first_ack, last_ack) = (ack.at, ack.at);
                failures.push(Failure {
                    id,
                    first_ack,
                    last_ack,
                });
                failures.len() - 1
            });
            let failure = &mut failures[index];
            failure.first_ack = failure.first_ack.min(ack.at);
            failure.last_ack = failure.last_ack.max(ack.at);
            // The last crash between the acknowledgement and the loss. It is the loss itself if it destroyed the write's last disk.
            let crash = faults.iter().rfind(|fault| {
                matches!(fault.kind, Kind::Crashed { .. })
                    && fault.seq <= lost_at
                    && fault.at >= ack.at
            });
            let up_to_last_ack = (failure.last_ack.since_us(failure.first_ack), false);
            let up_to_crash = crash.map(|crash| (crash.at.since_us(ack.at), true));
            longest = longest.max(Some(up_to_last_ack)).max(up_to_crash);
        }
        if let Some((span_us, ends_with_a_crash)) = longest {
            (loss.recovery_point_us, loss.ends_with_an_ack) = (span_us, !ends_with_a_crash);
        }
        loss
    }

    /// Whether the loss is counted back from a crash, not from the acknowledgement of the last lost write.
    pub fn is_from_a_crash(&self) -> bool {
        !self.ends_with_an_ack
    }

    /// The recovery point of the worst failure, in microseconds: the time from the acknowledgement of the earliest write
    /// that it lost to that of the last one, or to the last crash before the loss if that is later.
    pub fn recovery_point_us(&self) -> u64 {
        self.recovery_point_us
    }
}
