//! Explains the violations and the failed requests of a run: what happened, and which faults caused it.
//!
//! A *violation* is a broken promise (consistency guarantee). Its cause is found by rerunning the scenario without some of its
//! faults (`Reruns`). The faults that it depends on are its *culprits*.

use replication::measure::outage::failure::{failures, first_of_each_kind};
use replication::promise::{Promise, Violation};
use replication::root_cause::Reruns;
use replication::run::Run;
use replication::trace::Seq;
use scene::SceneIndex;
use serde::Serialize;
use text::language::sentences;

use crate::output::cause::Cause;
use crate::output::failure::FailedRequests;

/// The first violation of a promise.
#[derive(Debug, Serialize)]
pub struct FirstViolation {
    /// What happened, and why.
    pub sentence: String,
    /// When, in simulated time.
    pub at_us: u64,
    /// The faults that it depends on.
    pub cause: Cause,
    /// The part of `sentence` before the faults.
    #[serde(skip)]
    pub opening: String,
    /// The records that prove it.
    #[serde(skip)]
    evidence: Vec<Seq>,
}

/// Explains the violations and the failed requests of one run.
pub struct Explainer<'a> {
    run: &'a dyn Run,
    /// An index of the run's requests and messages, from which the sentences are made.
    index: SceneIndex,
    reruns: Reruns,
}

impl<'a> Explainer<'a> {
    /// The run must have ended.
    pub fn of(run: &'a dyn Run) -> Self {
        Explainer {
            run,
            index: SceneIndex::new(),
            reruns: Reruns::default(),
        }
    }

    /// The report on the first violation of a promise, if it is broken.
    pub fn first(&mut self, promise: Promise) -> Option<FirstViolation> {
        let mut violations = self.run.violations().iter();
        Some(self.explain(violations.find(|violation| violation.promise == promise)?))
    }

    /// The reports on the requests that failed or stalled.
    pub fn failures(&mut self) -> Vec<FailedRequests> {
        let run = self.run;
        let kinds = first_of_each_kind(&failures(run.scenario(), run.records(), run.now()));
        let explain = |(first, count)| {
            self.index.update(run);
            let cause = self.reruns.failure_cause(run, &first);
            let texts = narration::explain_failure(run, &self.index, &first, &cause);
            let cause = Cause::of(&cause, texts.culprits);
            FailedRequests::of(run, &first, count, texts.summary, cause)
        };
        kinds.into_iter().map(explain).collect()
    }

    fn explain(&mut self, violation: &Violation) -> FirstViolation {
        let run = self.run;
        self.index.update(run);
        let cause = self.reruns.root_cause(run, violation);
        let texts = narration::explain_root_cause(run, &self.index, violation, &cause);
        let opening = sentences(&[&violation.sentence, &texts.summary]);
        let cause = Cause::of(&cause, texts.culprits);
        FirstViolation {
            sentence: sentences(&[&opening, &cause.sentences()]),
            at_us: run.records()[violation.at.index()].at.0,
            cause,
            opening,
            evidence: violation.evidence.clone(),
        }
    }
}

impl FirstViolation {
    /// Whether both are about the same events and faults, so that one text explains both.
    pub fn is_like(&self, other: &FirstViolation) -> bool {
        let covers = |a: &FirstViolation, b: &FirstViolation| {
            b.evidence.iter().all(|seq| a.evidence.contains(seq))
        };
        let is_nested = covers(self, other) || covers(other, self);
        let [own, theirs] = [self, other].map(|first| first.cause.faults.iter());
        let has_same_faults = own
            .map(|fault| &fault.pointer)
            .eq(theirs.map(|fault| &fault.pointer));
        self.at_us == other.at_us && (self.opening == other.opening || is_nested) && has_same_faults
    }
}
