//! Finds the reads that have violated a promise (a consistency guarantee) by the cursor (the playback position).
//!
//! A violation is identified by its index in [`Run::violations`].

use replication::primitives::ids::OpId;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Kind, Seq};

use super::relevance::is_relevant;
use crate::index::RunIndex;
use crate::moment::Moment;

/// The promises whose violation a client can notice in its own reads, the most informative first.
pub const READ_PROMISES: [Promise; 3] = [
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::ConsistentPrefix,
];

/// [`Moment::visible_read_violation`] at the cursor of `run`.
pub fn visible_read_violation(run: &dyn Run, index: &RunIndex) -> Option<usize> {
    Moment::new(run, index).visible_read_violation()
}

impl Moment<'_> {
    /// The newest violation by a client's last request. A wrong value stays visible until that client's next request.
    pub fn visible_read_violation(&self) -> Option<usize> {
        (self.clients().iter())
            .filter_map(|client| self.violation_of_read(self.last_op(client.id)?.invoked))
            .max()
    }

    /// The violation by the read that the record `invoked` started. Only promises that the scenario is about count. If the read
    /// breaks several, those of [`READ_PROMISES`] come first.
    pub fn violation_of_read(&self, invoked: Seq) -> Option<usize> {
        let Kind::Invoked { op, .. } = self.record(invoked)?.kind else {
            return None;
        };
        let end = self.index.requests.get(op)?.end;
        let violations = self.run.violations();
        let first = violations.partition_point(|violation| violation.at < invoked);
        let during_read = (first..)
            .zip(&violations[first..])
            .take_while(|(_, violation)| {
                violation.at.index() < self.happened
                    && end.is_none_or(|end| violation.at <= end.seq)
            });
        // The smallest rank wins, and `false` is smaller than `true`.
        let rank = |promise: Promise| (!READ_PROMISES.contains(&promise), promise);
        during_read
            .filter(|(_, violation)| {
                self.wrong_read(violation) == Some(op) && is_relevant(self.run, violation.promise)
            })
            .min_by_key(|(_, violation)| rank(violation.promise))
            .map(|(index, _)| index)
    }

    /// The read whose result is the violation. `None` if the violation is not a read's result.
    pub fn wrong_read(&self, violation: &Violation) -> Option<OpId> {
        match self.record(violation.at)?.kind {
            Kind::Saw { op, .. } => Some(op),
            _ => None,
        }
    }
}
