//! What a run has lost.
//!
//! An acknowledged write is *lost* if it breaks "Acknowledged writes survive": that monitor decides it. With many leaders,
//! a write may also be [stranded](super::stranded) in a region that has failed. The report of one run lists the two apart.
//! A survey adds them up, so that designs with one leader and with many can be compared.

use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::trace::{Kind, Record, Seq};

/// An acknowledged write that was lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LostWrite {
    /// The record in which its client heard "done".
    pub told: Seq,
    /// The record from which it is lost.
    pub at: Seq,
}

/// The lost writes of a run.
#[derive(Clone, Copy, Debug, Default)]
pub struct Loss {
    /// How many acknowledged writes were lost.
    pub writes: u32,
    goes_back_us: u64,
    /// Whether that time ends with an acknowledgement.
    ends_with_a_write: bool,
}

/// When a write was acknowledged, and by which leader.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Acknowledgement {
    at: SimTime,
    /// The node and its epoch, in a system with one log.
    leader: Option<(NodeId, u32)>,
}

impl Acknowledgement {
    /// From the record in which a replica says "done", or else that in which the client hears it.
    pub fn of(record: &Record) -> Self {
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

    /// Whether a fault comes between this acknowledgement and earlier ones. A leader that was replaced goes on losing
    /// writes, whatever happens to the others.
    fn is_after(self, fault: &Record) -> bool {
        fault.at <= self.at
            && self.leader.is_none_or(
                |(leader, _)| matches!(fault.kind, Kind::Crashed { node, .. } if node == leader),
            )
    }
}

impl Loss {
    /// Each write comes with the record from which it is lost. `faults` are the crashes and the cuts of the run.
    ///
    /// Writes belong to one failure if one leader acknowledged them in one epoch, and did not crash in between. Without
    /// epochs, they do if no fault came between their acknowledgements.
    pub(crate) fn new(lost: &[(Option<Acknowledgement>, Seq)], faults: &[Record]) -> Self {
        let mut loss = Loss {
            writes: lost.len() as u32,
            ..Loss::default()
        };
        // Each failure, with its first and its last acknowledgement.
        let mut failures = Vec::new();
        // In microseconds, and whether it ends with a crash.
        let mut longest = None;
        for &(acked, at) in lost {
            let Some(acked) = acked else { continue };
            let failure = (
                acked.leader,
                faults.iter().filter(|fault| acked.is_after(fault)).count(),
            );
            let place = failures
                .iter()
                .position(|(other, _, _)| *other == failure)
                .unwrap_or_else(|| {
                    failures.push((failure, acked.at, acked.at));
                    failures.len() - 1
                });
            let (_, first, last) = &mut failures[place];
            (*first, *last) = (acked.at.min(*first), acked.at.max(*last));
            // If a crash destroys the last disk with the write, that crash is the loss itself.
            let crash = faults.iter().rfind(|fault| {
                matches!(fault.kind, Kind::Crashed { .. })
                    && fault.seq <= at
                    && fault.at >= acked.at
            });
            longest = longest
                .max(Some((last.since_us(*first), false)))
                .max(crash.map(|crash| (crash.at.since_us(acked.at), true)));
        }
        if let Some((us, is_from_a_crash)) = longest {
            (loss.goes_back_us, loss.ends_with_a_write) = (us, !is_from_a_crash);
        }
        loss
    }

    /// Whether the loss is counted back from a crash, not from the acknowledgement of the last lost write.
    pub fn is_from_a_crash(&self) -> bool {
        !self.ends_with_a_write
    }

    /// The recovery point of the worst failure, in microseconds: the time from the acknowledgement of the earliest write
    /// that it lost to that of the last one, or to the last crash before the loss if that is later.
    pub fn goes_back_us(&self) -> u64 {
        self.goes_back_us
    }
}
