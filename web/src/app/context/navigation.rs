//! The context's verbs for broken promises, branches, and two runs side by side.

use controls::next_run;
use playback::simulation::Simulation;
use playback::violations::{moment_of, most_telling};
use replication::fixes::Fix;
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run::Run;
use scene::export::still::Still;
use scene::{first_of, own_promises, own_violation};
use yew::Callback;

use super::AppContext;
use controls::store::{Beside, Intent, Rival};

impl AppContext {
    // Broken promises.

    /// Goes to the next moment at which a promise is broken, and pauses there.
    ///
    /// If none is known yet, this looks further ahead in the run.
    pub fn next_violation(&self) {
        let app = self.clone();
        let found = Callback::from(move |at| app.show_moment(at));
        (self.player).wait_for(|simulation| simulation.violation_ahead(), found);
    }

    /// Goes to the first moment at which this promise is broken. If it is kept, another promise of the story will do, or
    /// else any.
    pub fn first_violation_of(&self, promise: PromiseId) {
        let app = self.clone();
        let first = move |run: &dyn Run| first_of(run, promise).or_else(|| own_violation(run));
        let found = Callback::from(move |_| match app.with(|run, _| first(run)) {
            Some(number) => app.show_violation(number),
            None => app.next_violation(),
        });
        let find = move |simulation: &Simulation| {
            simulation.with(|run, _| first_of(run, promise).map(|number| moment_of(run, number)))
        };
        self.player.wait_for(find, found);
    }

    /// Goes to the violation that the story is told for, or to the first one if it has none.
    pub fn own_violation(&self) {
        let Some(promise) = own_promises(&self.store().scenario).next() else {
            return self.next_violation();
        };
        self.first_violation_of(promise);
    }

    /// Goes to the moment that one picture of the run would show.
    pub fn key_moment(&self) {
        let app = self.clone();
        let found = Callback::from(move |_| match app.with(|run, _| own_violation(run)) {
            _ if app.run().episode().is_some() || app.store().live().is_some() => {
                let selection = &app.store().selection;
                app.wait_at(app.with(|run, _| playground::picture::key_moment(run, selection)));
                app.light_here();
            }
            Some(number) => app.show_violation(number),
            None => {
                // A long run is copied only in part, and has its end as its key moment.
                let mut still = app.with(Still::again);
                let key = still.run().ended().map(|_| still.key_moment());
                app.wait_at(key.unwrap_or(SimTime(app.run().length_us())));
            }
        });
        // Only the whole run shows which violation that is.
        self.player.wait_for(|_| None, found);
    }

    /// Goes to the last moment before the cursor at which a promise was broken, and pauses there.
    pub fn previous_violation(&self) {
        self.show_moment(self.run().violation_behind());
    }

    /// Goes to a moment at which a promise is broken. If it is broken in this run, the violation is highlighted.
    fn show_moment(&self, at: Option<SimTime>) {
        let Some(at) = at else { return };
        match self.with(|run, _| most_telling(run, at)) {
            Some(number) => self.show_violation(number),
            None => self.wait_at(at),
        }
    }

    // Branches.

    /// Goes back to the run that this one was made from.
    pub fn undo(&self) {
        if let Some(parent) = self.store().branches.parent() {
            self.go_to(parent.id);
        }
    }

    /// Goes to a branch, with the cursor where it was.
    pub fn go_to(&self, id: u32) {
        if let Some(edit) = next_run::go_to(&self.store(), self.run().now(), id) {
            self.enter(edit);
            self.light_here();
        }
    }

    // Comparing.

    /// Whether the visitor wants to compare this run, but has not chosen with what.
    pub fn is_choosing(&self) -> bool {
        matches!(self.store().beside, Some(Beside::Nothing))
    }

    /// Asks what to compare this run with, or ends the comparison.
    pub fn toggle_comparing(&self) {
        let beside = self.store().beside.is_none().then_some(Beside::Nothing);
        self.dispatch(Intent::Compare(beside));
    }

    /// Compares this run with a branch.
    pub fn compare_with(&self, id: u32) {
        if let Some(branch) = self.store().branches.get(id) {
            self.put_beside(Rival {
                name: branch.name.clone(),
                scenario: branch.scenario.clone(),
                seed: branch.seed,
                branch: Some(id),
            });
        }
    }

    /// Compares this run with the one that it was made from.
    pub fn compare_with_parent(&self) {
        if let Some(parent) = self.store().branches.parent() {
            self.compare_with(parent.id);
        }
    }

    /// Compares this run with the same run after one change.
    pub fn compare_changed(&self, fix: &Fix) {
        match next_run::rival(&self.store(), fix) {
            Ok(rival) => self.put_beside(rival),
            Err(why) => self.show_error(why),
        }
    }

    fn put_beside(&self, rival: Rival) {
        self.dispatch(Intent::Compare(Some(Beside::Run(rival))));
    }

    /// Continues in the run beside this one, from the same moment.
    pub fn go_on_with_rival(&self) {
        if let Some(mut edit) = next_run::go_on_with_rival(&self.store(), self.run().now()) {
            edit.at = self
                .run()
                .with_beside(|run, _| run.now())
                .unwrap_or(edit.at);
            self.dispatch(Intent::Compare(None));
            self.enter(edit);
        }
    }
}
