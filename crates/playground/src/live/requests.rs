//! The finished requests of a run, from its [`RequestIndex`], each with the violations that the consistency monitors found in it.
//!
//! A *promise* is a consistency guarantee. A *lane* is a promise's index in `READ_PROMISES`. Each promise has its own *picture*,
//! which draws only the requests of some clients.

use replication::primitives::ids::OpId;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::{Kind, Outcome};
use run_index::{READ_PROMISES, RequestIndex};
use scene::traffic::{draws_requests, reader_of};

/// The requests of one run, with the monitors' verdicts.
#[derive(Debug, Default)]
pub struct JudgedRequests {
    /// The requests that have ended, in that order.
    pub ended: Vec<JudgedRequest>,
    /// When acknowledged writes were lost.
    pub losses: Vec<SimTime>,
}

/// A read (of the two keys of live traffic), or a write, with the monitors' verdicts.
#[derive(Clone, Copy, Debug)]
pub struct JudgedRequest {
    /// Which operation it is.
    pub op: OpId,
    /// Whether it is a write.
    pub is_write: bool,
    /// When the request began.
    pub start: SimTime,
    /// When it ended.
    pub end: SimTime,
    /// Whether it was rejected, or timed out.
    pub has_failed: bool,
    /// Whether a write of its client was acknowledged before. Only then can it test read-your-writes.
    follows_own_write: bool,
    /// For each of the [`READ_PROMISES`], the index of this request's first violation among those of the run.
    violations: [Option<usize>; 3],
}

/// The verdict on a read under one promise.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadVerdict {
    /// The read kept the promise.
    Right,
    /// The read caused the violation with this index.
    Wrong(usize),
    /// The read got no answer.
    Failed,
}

impl JudgedRequest {
    /// The verdict under `READ_PROMISES[lane]`. `None` if the request can't test that promise, or the promise's picture leaves it out.
    pub fn verdict(&self, lane: usize) -> Option<ReadVerdict> {
        let tests_promise = !self.is_write
            && self.op.client == reader_of(READ_PROMISES[lane])
            && (self.follows_own_write || READ_PROMISES[lane] != Promise::ReadYourWrites);
        tests_promise.then(|| match self.violations[lane] {
            _ if self.has_failed => ReadVerdict::Failed,
            Some(index) => ReadVerdict::Wrong(index),
            None => ReadVerdict::Right,
        })
    }
}

impl JudgedRequests {
    /// The requests that the picture of a promise draws. The headline must not name others.
    pub(crate) fn drawn_for(
        run: &dyn Run,
        promise: Promise,
    ) -> impl Iterator<Item = JudgedRequest> {
        let requests = Self::from_run(run).ended.into_iter();
        requests
            .filter(move |request| draws_requests(promise, request.op.client, !request.is_write))
    }

    /// Collects the requests of a run, as far as it is simulated.
    pub fn from_run(run: &dyn Run) -> JudgedRequests {
        let index = RequestIndex::new(run.records());
        let mut ended = Vec::from_iter(
            (index.all().iter()).filter_map(|request| Some((request, request.end?))),
        );
        // Sorts by the record that ended each request. This sort takes a pair as its key, of which only one half is needed.
        sort_by_key(&mut ended, |(_, end)| (0, end.seq.0.into()));
        let mut requests = JudgedRequests::default();
        for (request, end) in ended {
            let mut earlier = index.newest_first(request.op.client, request.invoked.index());
            requests.ended.push(JudgedRequest {
                op: request.op,
                is_write: request.is_write(),
                start: SimTime(request.start_us),
                end: SimTime(end.at_us),
                has_failed: end.has_failed(),
                follows_own_write: earlier.any(|earlier| {
                    let end = earlier.end_within(request.invoked.index());
                    end.is_some_and(|end| matches!(end.outcome, Outcome::Written { .. }))
                }),
                violations: [None; 3],
            });
        }
        for (index, violation) in run.violations().iter().enumerate() {
            let record = run.records()[violation.at.index()];
            if violation.promise == Promise::NoAckedWriteLost {
                requests.losses.push(record.at);
            } else if let Some(lane) = READ_PROMISES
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
