//! Which clients see a wrong read at the cursor.

use replication::primitives::ids::OpId;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Kind, Seq};

use crate::index::RunIndex;
use crate::moment::Moment;
use crate::violations::subjects::is_relevant;

/// The promises that have a picture of their own on a person's screen, the most telling first.
pub const READ_PROMISES: [Promise; 3] = [
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::ConsistentPrefix,
];

/// The newest wrong read that somebody's screen shows, by its place among the run's violations. It stays there until that
/// person does something else.
pub fn visible_read_violation(run: &dyn Run, index: &RunIndex) -> Option<usize> {
    Moment::new(run, index).visible_read_violation()
}

impl Moment<'_> {
    /// The most telling violation that the read which began with this record has suffered, by its place among the run's.
    pub fn violation_of_read(&self, invoked: Seq) -> Option<usize> {
        let Kind::Invoked { op, .. } = self.record(invoked)?.kind else {
            return None;
        };
        let end = self.index.requests.get(op)?.end;
        let all = self.run.violations();
        let first = all.partition_point(|violation| violation.at < invoked);
        let during = (first..).zip(&all[first..]).take_while(|(_, violation)| {
            violation.at.index() < self.happened && end.is_none_or(|end| violation.at <= end.seq)
        });
        during
            .filter(|(_, violation)| {
                self.wrong_read(violation) == Some(op) && is_relevant(self.run, violation.promise)
            })
            .min_by_key(|(_, violation)| {
                (
                    !READ_PROMISES.contains(&violation.promise),
                    violation.promise,
                )
            })
            .map(|(number, _)| number)
    }

    /// The read whose answer is this violation, if it is of that kind.
    pub fn wrong_read(&self, violation: &Violation) -> Option<OpId> {
        match self.record(violation.at)?.kind {
            Kind::Saw { op, .. } => Some(op),
            _ => None,
        }
    }

    /// The index of the newest violation that a client's screen shows.
    pub fn visible_read_violation(&self) -> Option<usize> {
        let clients = self.clients().iter();
        clients
            .filter_map(|client| self.violation_of_read(self.last_op(client.id)?.invoked))
            .max()
    }
}
