//! The section of the Why tab that explains the root causes of failed or stalled requests.
//!
//! A root cause is found by *reruns*: simulations without some of the faults. The *cursor* is the position of playback.

use app_logic::store::Generation;
use playback::cached_run::SimulationProgress;
use replication::measure::outage::failure::{Failure, failures, first_of_each_kind};
use replication::root_cause::Reruns;
use text::tr;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::components::results::violation::paragraphs;

/// The first failure of each kind in a run.
#[derive(Default)]
pub(super) struct Failures {
    /// Identifies the run, and how far it was simulated.
    run_key: Option<(Generation, SimulationProgress)>,
    /// Each with the number of failures of its kind.
    first_failures: Vec<(Failure, u32)>,
    /// The explanations of the failures that the cursor has ever passed. They are computed once, because they need reruns.
    explanations: Vec<Html>,
    /// How many failures are before the cursor.
    past_count: usize,
    reruns: Reruns,
}

impl Failures {
    /// Updates the failures for the open run and its cursor.
    pub fn update(&mut self, app: &AppContext) {
        let current = Some((app.store().generation, app.run().cached().progress()));
        app.with_run(|run, index| {
            if self.run_key != current {
                *self = Failures::default();
                self.run_key = current;
                // Only a run that is simulated to its end is analysed. Reruns would slow down a moving slider, and the simulation.
                if let Some((_, end)) = run.ended() {
                    self.first_failures =
                        first_of_each_kind(&failures(run.scenario(), run.records(), end));
                }
            }
            let is_past = |(first, _): &(Failure, u32)| first.ended <= run.now();
            self.past_count = self.first_failures.partition_point(is_past);
            for (first, _) in self.first_failures[..self.past_count]
                .iter()
                .skip(self.explanations.len())
            {
                let cause = self.reruns.failure_cause(run, first);
                let cause = narration::explain_failure(run, index, first, &cause);
                self.explanations.push(paragraphs(&cause));
            }
        });
    }

    /// The explanations of the failures before the cursor, if there are any.
    pub fn view(&self, is_open: bool) -> Html {
        html! {
            if self.past_count > 0 {
                <details class="line" open={is_open}>
                    <summary>{ tr!("Why requests fail or wait") }</summary>
                    { for self.explanations[..self.past_count].iter().cloned() }
                </details>
            }
        }
    }
}
