//! The report on one violation: what happened, and the faults that caused it.

use replication::promise::{Promise, Violation};
use replication::root_cause::{Dependence, Reruns};
use replication::run::Run;
use replication::trace::Seq;
use scene::SceneIndex;
use serde::Serialize;
use text::language::sentences;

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
    /// What happens.
    pub sentence: String,
}

/// Explains the violations of one run.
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

    fn explain(&mut self, violation: &Violation) -> First {
        let (run, at_us) = (self.run, |seq: Seq| self.run.records()[seq.index()].at.0);
        self.index.update(run);
        let cause = self.reruns.root_cause(run, violation);
        let words = scene::root_cause_words(run, &self.index, violation, &cause);
        let opening = sentences(&[&violation.sentence, &words.summary]);
        let sentence = sentences(&[&opening, &sentences(&words.culprits)]);
        let faults = cause.culprits.iter().zip(words.culprits);
        let faults = faults.map(|(culprit, sentence)| CausingFault {
            pointer: culprit.fault.pointer(),
            at_us: at_us(culprit.record),
            sentence,
        });
        First {
            sentence,
            at_us: at_us(violation.at),
            cause: Cause {
                depends_on: match cause.dependence {
                    Dependence::NoFaults | Dependence::Independent => "none",
                    Dependence::Each => "each",
                    Dependence::Together => "together",
                    Dependence::Unknown => "unknown",
                },
                faults: faults.collect(),
                runs: cause.runs,
                untested: cause.untested,
            },
            opening,
            evidence: violation.evidence.clone(),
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
