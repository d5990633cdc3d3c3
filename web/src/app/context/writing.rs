//! The context's verbs for a run that follows a text.

use std::rc::Rc;
use std::sync::Arc;

use controls::writing::NamedMoment;
use playback::simulation::Simulation;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use yew::Callback;

use super::AppContext;
use controls::store::Intent;

impl AppContext {
    /// Shows the run of a text at a moment. There is no way back to the last run.
    pub fn show_written(&self, scenario: Arc<Scenario>, text: Rc<str>, moment: NamedMoment) {
        let next = self.store().after(Intent::Load(scenario, text));
        self.player
            .transition(next, move |simulation| moment.find(simulation));
    }

    /// Goes to a moment that a text names, and pauses there.
    pub fn go_to_written(&self, moment: NamedMoment) {
        self.pause();
        let app = self.clone();
        let found = Callback::from(move |at: Option<SimTime>| app.seek(at.unwrap_or_default()));
        (self.player).wait_for(
            move |simulation: &Simulation| moment.find(simulation),
            found,
        );
    }
}
