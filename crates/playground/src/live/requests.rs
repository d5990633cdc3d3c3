//! Each request of a round, with the monitors' verdicts on it.

use replication::primitives::ids::OpId;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::{Action, Kind, Outcome};
use scene::PICTURED;
use scene::stage::traffic::{draws_requests, reader_of};

/// The requests of one round.
#[derive(Debug, Default)]
pub struct Requests {
    /// Those that have ended, in that order.
    pub ended: Vec<Request>,
    /// When acknowledged writes were lost.
    pub losses: Vec<SimTime>,
}

/// A read of both keys, or a write.
#[derive(Clone, Copy, Debug)]
pub struct Request {
    /// Which operation it is.
    pub op: OpId,
    /// Whether it is a write.
    pub is_write: bool,
    /// When it began.
    pub start: SimTime,
    /// When it ended.
    pub end: SimTime,
    /// Whether it was rejected, or timed out.
    pub has_failed: bool,
    /// Whether a write of its client was acknowledged before. Only then can it test read-your-writes.
    follows_own_write: bool,
    /// For each promise of [`PICTURED`], the index of its first violation.
    violations: [Option<usize>; 3],
}

/// The verdict on a read under one promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RequestResult {
    /// It kept the promise.
    Right,
    /// It caused the violation with this index.
    Wrong(usize),
    /// It got no answer.
    Failed,
}

impl Request {
    /// The verdict on it under a promise of [`PICTURED`]. `None` if it can't test that, or if that promise's picture leaves it out.
    pub fn result(&self, lane: usize) -> Option<RequestResult> {
        let tests = !self.is_write
            && self.op.client == reader_of(PICTURED[lane])
            && (self.follows_own_write || PICTURED[lane] != Promise::ReadYourWrites);
        tests.then(|| match self.violations[lane] {
            _ if self.has_failed => RequestResult::Failed,
            Some(index) => RequestResult::Wrong(index),
            None => RequestResult::Right,
        })
    }
}

impl Requests {
    /// Those in the picture of a promise. Its headline must not name others.
    pub(crate) fn drawn(run: &dyn Run, promise: Promise) -> impl Iterator<Item = Request> {
        let requests = Self::of(run).ended.into_iter();
        requests
            .filter(move |request| draws_requests(promise, request.op.client, !request.is_write))
    }

    /// Those of a run, as far as it is known.
    pub fn of(run: &dyn Run) -> Requests {
        let (mut requests, mut pending, mut writers) =
            (Requests::default(), Vec::<Request>::new(), Vec::new());
        for record in run.records() {
            match record.kind {
                Kind::Invoked { op, action } => pending.push(Request {
                    op,
                    is_write: matches!(action, Action::Write { .. }),
                    start: record.at,
                    end: record.at,
                    has_failed: false,
                    follows_own_write: writers.contains(&op.client),
                    violations: [None; 3],
                }),
                Kind::Ended { op, outcome }
                    if let Some(index) = pending.iter().position(|request| request.op == op) =>
                {
                    let is_written = matches!(outcome, Outcome::Written { .. });
                    if is_written && !writers.contains(&op.client) {
                        writers.push(op.client);
                    }
                    requests.ended.push(Request {
                        end: record.at,
                        has_failed: !is_written && outcome != Outcome::Answered,
                        ..pending.swap_remove(index)
                    });
                }
                _ => {}
            }
        }
        for (index, violation) in run.violations().iter().enumerate() {
            let record = run.records()[violation.at.index()];
            if violation.promise == Promise::NoAckedWriteLost {
                requests.losses.push(record.at);
            } else if let Some(lane) = PICTURED
                .iter()
                .position(|promise| *promise == violation.promise)
                && let Kind::Saw { op, .. } = record.kind
                && let Some(read) = requests.ended.iter_mut().find(|request| request.op == op)
            {
                read.violations[lane].get_or_insert(index);
            }
        }
        requests
    }
}
