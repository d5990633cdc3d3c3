//! Why requests have failed or stalled.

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
    /// The run, and how much of it was known.
    run: Option<(Generation, SimulationProgress)>,
    firsts: Vec<(Failure, u32)>,
    /// The explanations of those that the cursor has passed at some time.
    explained: Vec<Html>,
    /// How many are before the cursor.
    past: usize,
    reruns: Reruns,
}

impl Failures {
    /// Follows the run and the cursor.
    pub fn update(&mut self, app: &AppContext) {
        let current = Some((app.store().generation, app.run().cached().progress()));
        app.with(|run, index| {
            if self.run != current {
                *self = Failures::default();
                self.run = current;
                // Reruns would slow down a slider, and a run that is still being simulated.
                if let Some((_, end)) = run.ended() {
                    self.firsts = first_of_each_kind(&failures(run.scenario(), run.records(), end));
                }
            }
            let is_past = |(first, _): &(Failure, u32)| first.ended <= run.now();
            self.past = self.firsts.partition_point(is_past);
            for (first, _) in self.firsts[..self.past].iter().skip(self.explained.len()) {
                let cause = self.reruns.failure_cause(run, first);
                let cause = narration::failure_cause_words(run, index, first, &cause);
                self.explained.push(paragraphs(&cause));
            }
        });
    }

    /// Their explanations, if there are any.
    pub fn view(&self, is_open: bool) -> Html {
        html! {
            if self.past > 0 {
                <details class="line" open={is_open}>
                    <summary>{ tr!("Why requests fail or wait") }</summary>
                    { for self.explained[..self.past].iter().cloned() }
                </details>
            }
        }
    }
}
