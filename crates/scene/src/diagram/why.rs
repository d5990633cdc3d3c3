//! The walkthrough of a violation: a few numbered steps that say how the promise was broken, and a small diagram of them.
//!
//! Both come from the violation's evidence and from the trace. The diagram has only the lanes and messages that matter.
//! A *promise* is a consistency guarantee, and the *evidence* is the trace records that prove its violation.

use replication::promise::Violation;
use replication::root_cause::RootCause;
use replication::run::Run;
use replication::trace::Kind;
use run_index::Moment;

use super::contents::{Contents, Remark};
use super::draw::draw;
use super::evidence::{Evidence, Step};
use super::lanes::lane_of;
use super::layout::Layout;
use super::parts::Diagram;
use crate::index::SceneIndex;

/// The width of the diagram, in pixels.
const SKETCH_W: f64 = 304.0;
/// The usual height. It is the same for most violations, so that what is below the diagram stays in its place.
const SKETCH_H: f64 = 168.0;
const LANE_H_MIN: f64 = 42.0;

/// How a promise was broken.
#[derive(Clone, Debug, PartialEq)]
pub struct Walkthrough {
    /// The steps, in order of time. The first has the number 1.
    pub steps: Vec<WalkthroughStep>,
    /// The diagram, with the number of each step where it happens.
    pub sketch: Diagram,
}

/// One step towards a violation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WalkthroughStep {
    /// What happens, in a sentence.
    pub text: String,
    /// Whether this is the step that breaks the promise.
    pub is_violation: bool,
}

/// Returns the walkthrough of a violation. Its steps include the faults of replicas and links that caused it.
pub fn walkthrough(
    run: &dyn Run,
    index: &SceneIndex,
    violation: &Violation,
    cause: &RootCause,
) -> Walkthrough {
    let (moment, mut violation) = (Moment::new(run, index), violation.clone());
    // Add the faults that caused the violation to a copy of its evidence, which is sorted.
    for fault in cause.culprits.iter().filter_map(|culprit| culprit.record) {
        let is_message_fault = matches!(
            run.records()[fault.index()].kind,
            Kind::Sent { .. } | Kind::Dropped | Kind::Delayed { .. }
        );
        if !is_message_fault && let Err(position) = violation.evidence.binary_search(&fault) {
            violation.evidence.insert(position, fault);
        }
    }
    let evidence = Evidence::new(&moment, &violation);
    let steps = evidence.steps();
    let sketch = sketch(&evidence, &steps);
    let steps = steps.into_iter().map(|step| WalkthroughStep {
        text: step.text,
        is_violation: step.is_violation,
    });
    Walkthrough {
        steps: steps.collect(),
        sketch,
    }
}

fn sketch(evidence: &Evidence<'_>, steps: &[Step]) -> Diagram {
    let moment = evidence.moment;
    let extra_messages = Vec::new();
    let mut contents = Contents::from_evidence(evidence, evidence.time_span(), extra_messages);
    contents.is_sketch = true;
    contents.mark_victim(moment, &evidence.participants);
    // The numbers of the steps replace all other remarks.
    contents.remarks.clear();
    for (number, step) in (1..).zip(steps) {
        let class = if step.is_violation {
            "f-title ordinal t-bad"
        } else {
            "f-title ordinal"
        };
        for event in &step.events {
            contents.remarks.push(Remark {
                place: lane_of(moment, event.place),
                at_us: event.at_us,
                text: u32::to_string(&number),
                class,
            });
        }
    }
    let height = SKETCH_H.max(LANE_H_MIN * Layout::places(moment, &contents).len() as f64);
    // Without an axis, events are spaced by their order.
    let layout = Layout::new(moment, &contents, (SKETCH_W, height), None);
    draw(moment, &contents, layout)
}
