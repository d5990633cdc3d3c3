//! The context's verbs for a run that follows a text.

use std::rc::Rc;
use std::sync::Arc;

use controls::playback::watched::Watched;
use controls::writing::NamedMoment;
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use yew::Callback;

use super::AppContext;
use crate::app::store::Intent;

impl AppContext {
    /// Shows the run of a text at a moment. There is no way back to the last run.
    pub fn show_written(&self, scenario: Arc<Scenario>, text: Rc<str>, moment: NamedMoment) {
        let is_same = scenario.document == self.store.scenario.document;
        self.store.dispatch(Intent::Load(scenario.clone(), text));
        if is_same {
            return self.go_to_written(moment);
        }
        let seed = scenario.seed;
        (self.player).replace_at(scenario, seed, move |watched| moment.find(watched));
    }

    /// Goes to a moment that a text names, and pauses there.
    pub fn go_to_written(&self, moment: NamedMoment) {
        self.pause();
        let app = self.clone();
        let found = Callback::from(move |at: Option<SimTime>| app.seek(at.unwrap_or_default()));
        (self.player).wait_for(move |watched: &Watched| moment.find(watched), found);
    }
}
