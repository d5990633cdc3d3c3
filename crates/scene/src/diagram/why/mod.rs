//! How a promise was broken: a few numbered steps, and a small diagram of them.
//!
//! Both come from the violation's evidence and from the trace.

mod evidence;
mod sketch;
mod steps;

use replication::promise::Violation;
use replication::root_cause::RootCause;
use replication::run::Run;
use replication::trace::Kind;
use run_index::Moment;

use super::Diagram;
use crate::index::SceneIndex;

pub(super) use evidence::Exhibits;
pub(super) use sketch::cast;

/// How a promise was broken.
#[derive(Clone, Debug, PartialEq)]
pub struct Walkthrough {
    /// The steps, in order of time. The first has the number 1.
    pub steps: Vec<WalkthroughStep>,
    /// Their diagram.
    pub sketch: Diagram,
}

/// One step towards a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WalkthroughStep {
    /// What happens, in a sentence.
    pub words: String,
    /// Whether this is what breaks the promise.
    pub is_harm: bool,
}

/// The steps of a violation, and their diagram. They include the faults of replicas and links that caused it.
pub fn walkthrough(
    run: &dyn Run,
    index: &SceneIndex,
    violation: &Violation,
    cause: &RootCause,
) -> Walkthrough {
    let (moment, mut violation) = (Moment::new(run, index), violation.clone());
    for strike in cause.culprits.iter().filter_map(|culprit| culprit.record) {
        let is_of_message = matches!(
            run.records()[strike.index()].kind,
            Kind::Sent { .. } | Kind::Dropped | Kind::Delayed { .. }
        );
        if let (Err(place), false) = (violation.evidence.binary_search(&strike), is_of_message) {
            violation.evidence.insert(place, strike);
        }
    }
    let exhibits = Exhibits::of(&moment, &violation);
    let steps = steps::of(&exhibits);
    let sketch = sketch::sketch(&exhibits, &steps);
    let told = |step: steps::PlacedStep| WalkthroughStep {
        words: step.words,
        is_harm: step.is_harm,
    };
    Walkthrough {
        steps: steps.into_iter().map(told).collect(),
        sketch,
    }
}
