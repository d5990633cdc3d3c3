//! The report on one violation: what happened, and the faults that caused it.

use replication::measure::outage::failure::{failures, first_of_each_kind};
use replication::promise::{Promise, Violation};
use replication::root_cause::{Dependence, Reruns, RootCause};
use replication::run::Run;
use replication::trace::Seq;
use scene::SceneIndex;
use serde::Serialize;
use text::language::sentences;

use crate::output::Text;
use crate::output::failure::FailedRequests;

/// The first violation of a promise.
#[derive(Debug, Serialize)]
pub struct First {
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

/// What running the scenario without its faults has shown.
#[derive(Debug, Serialize)]
pub struct Cause {
    /// How the violation depends on `faults`.
    pub depends_on: &'static str,
    /// In the order of the run.
    pub faults: Vec<CausingFault>,
    /// How many further runs this rests on.
    pub runs: u32,
    /// How many faults were not tested.
    pub untested: usize,
}

/// A fault that a violation depends on.
#[derive(Debug, PartialEq, Serialize)]
pub struct CausingFault {
    /// Its entry in the scenario.
    pub pointer: String,
    /// When it strikes, in simulated time.
    pub at_us: u64,
    /// Whether it is one of several of which any one is enough.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub redundant: bool,
    /// What happens.
    pub sentence: String,
}

/// Explains the violations and the failed requests of one run.
pub struct Explainer<'a> {
    run: &'a dyn Run,
    index: SceneIndex,
    reruns: Reruns,
}

impl<'a> Explainer<'a> {
    /// For a run that has ended.
    pub fn of(run: &'a dyn Run) -> Self {
        Explainer {
            run,
            index: SceneIndex::new(),
            reruns: Reruns::default(),
        }
    }

    /// The report on the first violation of a promise, if it is broken.
    pub fn first(&mut self, promise: Promise) -> Option<First> {
        let mut violations = self.run.violations().iter();
        Some(self.explain(violations.find(|it| it.promise == promise)?))
    }

    /// The reports on the requests that failed or stalled.
    pub fn failures(&mut self) -> Vec<FailedRequests> {
        let run = self.run;
        let kinds = first_of_each_kind(&failures(run.scenario(), run.records(), run.now()));
        let explain = |(first, count)| {
            self.index.update(run);
            let cause = self.reruns.failure_cause(run, &first);
            let words = narration::failure_cause_words(run, &self.index, &first, &cause);
            FailedRequests::of(
                run,
                &first,
                count,
                words.summary,
                Cause::of(&cause, words.culprits),
            )
        };
        kinds.into_iter().map(explain).collect()
    }

    fn explain(&mut self, violation: &Violation) -> First {
        let run = self.run;
        self.index.update(run);
        let cause = self.reruns.root_cause(run, violation);
        let words = narration::root_cause_words(run, &self.index, violation, &cause);
        let opening = sentences(&[&violation.sentence, &words.summary]);
        let cause = Cause::of(&cause, words.culprits);
        First {
            sentence: sentences(&[&opening, &cause.sentences()]),
            at_us: run.records()[violation.at.index()].at.0,
            cause,
            opening,
            evidence: violation.evidence.clone(),
        }
    }
}

impl Cause {
    /// `words` has a text for each culprit.
    fn of(cause: &RootCause, words: Vec<String>) -> Self {
        let faults = cause.culprits.iter().zip(words);
        let faults = faults.map(|(culprit, sentence)| CausingFault {
            pointer: culprit.fault.pointer(),
            at_us: culprit.at.0,
            redundant: culprit.is_redundant,
            sentence,
        });
        Cause {
            depends_on: match cause.dependence {
                Dependence::NoFaults | Dependence::Independent => "none",
                Dependence::Each => "each",
                Dependence::Together => "together",
                Dependence::Unknown => "unknown",
            },
            faults: faults.collect(),
            runs: cause.runs,
            untested: cause.untested,
        }
    }

    /// The faults in one paragraph.
    pub fn sentences(&self) -> String {
        sentences(&Vec::from_iter(
            self.faults.iter().map(|fault| &fault.sentence),
        ))
    }

    /// Writes the faults as a list.
    pub fn write_faults(&self, text: &mut Text) {
        for fault in &self.faults {
            writeln!(text, "         - {}", fault.sentence);
        }
    }
}

impl First {
    /// Whether both are about the same events and faults, so that one text explains both.
    pub fn is_like(&self, other: &First) -> bool {
        let has_all =
            |one: &First, of: &First| of.evidence.iter().all(|it| one.evidence.contains(it));
        let is_nested = has_all(self, other) || has_all(other, self);
        let [own, theirs] =
            [self, other].map(|first| first.cause.faults.iter().map(|it| &it.pointer));
        self.at_us == other.at_us && (self.opening == other.opening || is_nested) && own.eq(theirs)
    }
}
