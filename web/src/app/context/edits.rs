//! The context's methods that open another run. [`app_logic::edit`] computes a [`Transition`] for each, and the player applies it.
//!
//! Two things that lead to such edits are here too: the second run of a comparison, and the search for fixes.
//! The *cursor* is the position of playback. A *branch* is a run in the undo tree. A *promise* is a consistency guarantee.
//! A run is either a *story* (a hand-written scenario) or the *playground's*, which shows one payment or continuous live traffic.

use std::sync::Arc;

use app_logic::edit::common::{self, Scope};
use app_logic::edit::playground::{Click, apply_click};
use app_logic::edit::{Edit, EditError, Transition, story};
use app_logic::fix_list::AppliedFix;
use app_logic::knobs::KnobChange;
use app_logic::searches::fixes::{Job, WorkProgress};
use app_logic::store::{Comparison, Intent, PageState, SecondRun, SliderId};
use playground::Parameter;
use replication::fixes::{Fix, FixSearch};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::Scenario;
use serde_json::Value as Json;

use super::AppContext;

/// A function of [`app_logic::edit`], with all its arguments but the state.
type MakeTransition<'a> = &'a dyn Fn(&PageState) -> Result<Transition, EditError>;

impl AppContext {
    /// Applies the transition that `make` returns, or shows its error.
    pub fn edit(&self, make: MakeTransition<'_>) {
        if let Err(EditError(message)) = self.try_edit(make) {
            self.show_error(message);
        }
    }

    /// Applies the transition that `make` returns.
    ///
    /// # Errors
    /// If `make` fails. Nothing changes then.
    pub fn try_edit(&self, make: MakeTransition<'_>) -> Result<(), EditError> {
        // The animation may be ahead of the cursor, and an edit must apply where the user sees it. But a cursor at 0 stays
        // there, so that a change right after Play still applies to the whole run.
        if self.run().now() > SimTime::ZERO || self.player.is_dragging() {
            self.player.catch_up();
        }
        self.player.apply(make(&self.store())?);
        Ok(())
    }

    /// Applies an edit that can't fail, and does not depend on the cursor.
    pub fn open(&self, edit: Edit) {
        self.player.apply(edit.apply(&self.store()));
    }

    /// Applies a click in the playground. Does nothing in a story.
    pub fn click(&self, click: Click) {
        self.player.catch_up();
        let state = self.store();
        if let Some(playground) = state.playground() {
            self.player.apply(apply_click(&state, playground, click));
        }
    }

    /// Moves one of the playground's main sliders.
    pub fn slide(&self, parameter: Parameter, position: u32) {
        let slider = SliderId::Sidebar(parameter);
        self.click_in_drag(Some(slider), Click::Slide(parameter, position));
    }

    fn click_in_drag(&self, slider: Option<SliderId>, click: Click) {
        if let Some(playground) = self.store().playground().cloned() {
            // A move that waits starts from the value that the move before it has left.
            let edit = move |state: &PageState| {
                Ok(apply_click(
                    state,
                    state.playground().unwrap_or(&playground),
                    click,
                ))
            };
            self.player.drag(slider, Box::new(edit));
        }
    }

    /// Call this when a slider is released. If the playground's payment can go wrong with the new settings, the playground switches
    /// to a seed with which it does.
    pub fn release_slider(&self) {
        if self.store().has_slid_payment() {
            self.click_in_drag(None, Click::Release);
        }
    }

    /// Whether a changed setting would apply to the whole run, or from the cursor on.
    pub fn scope(&self) -> Scope {
        if self.always_restarts {
            return Scope::WholeRun;
        }
        Scope::for_state(&self.store())
    }

    /// Applies the change of a knob (a control for one setting).
    pub fn change_setting(&self, change: &KnobChange) {
        self.edit(&|state| common::change_setting(state, change, self.scope(), None));
    }

    /// Applies a move of a knob that is a slider.
    pub fn drag_setting(&self, change: KnobChange, slider: SliderId) {
        let (scope, id) = (self.scope(), Some(slider.clone()));
        let edit = move |state: &PageState| common::change_setting(state, &change, scope, id);
        self.player.drag(Some(slider), Box::new(edit));
    }

    /// Adds entries to the script at the cursor, such as a crash or a write.
    pub fn intervene(&self, entries: &[Json]) {
        self.edit(&|state| common::intervene(state, entries));
    }

    /// Restarts the run under the seed that the user has typed.
    pub fn reseed(&self, typed: &str) {
        self.edit(&|state| common::reseed(state, typed));
    }

    /// Leaves the Compare page for one of its runs, at the first violation of `promise` or else at the first scripted fault.
    pub fn show_example(&self, scenario: &Arc<Scenario>, seed: u64, promise: Option<Promise>) {
        if scenario.document != self.store().scenario.document {
            self.open(story::rewrite(&self.store(), Scenario::clone(scenario)));
        }
        // Closes the Compare page.
        self.dispatch(Intent::ShowSurvey(false));
        self.reseed(&seed.to_string());
        let first_entry = scenario.script.first();
        match promise {
            Some(promise) => self.show_first_violation_of(promise),
            None => self.pause_at(first_entry.map_or(SimTime::ZERO, |entry| entry.at)),
        }
    }

    /// Returns to the branch that the open run was made from.
    pub fn undo(&self) {
        if let Some(id) = self.store().undo_target() {
            self.go_to_branch(id);
        }
    }

    /// Returns to a branch, with the cursor where the user left it.
    pub fn go_to_branch(&self, id: u32) {
        if let Some(edit) = story::go_to_branch(&self.store(), id) {
            self.open(edit);
        }
    }

    // Two runs side by side.

    /// Shows a branch beside the open run.
    pub fn compare_with_branch(&self, id: u32) {
        if let Some(branch) = self.store().branches.get(id) {
            self.compare_with(SecondRun {
                name: branch.name.clone(),
                scenario: branch.scenario.clone(),
                seed: branch.seed,
                branch: Some(id),
            });
        }
    }

    /// Shows the branch that the open run was made from beside it.
    pub fn compare_with_parent(&self) {
        if let Some(parent) = self.store().branches.parent() {
            self.compare_with_branch(parent.id);
        }
    }

    /// Shows the open run beside the same run with one change.
    pub fn compare_with_change(&self, change: &Fix) {
        match story::second_run_with_fix(&self.store(), change) {
            Ok(second) => self.compare_with(second),
            Err(error) => self.show_error(error.to_string()),
        }
    }

    fn compare_with(&self, second: SecondRun) {
        self.dispatch(Intent::Compare(Some(Comparison::With(second))));
    }

    /// Ends the comparison, and continues in its second run.
    pub fn continue_in_second_run(&self) {
        if let Some(transition) = story::continue_in_second_run(&self.store()) {
            self.player.apply(transition);
        }
    }

    // The search for fixes: changes of settings that prevent a violation. A fix is identified by its index in the search.

    /// Starts a search for changes that would keep a promise in the open run.
    pub fn search_fixes(&self, promise: Promise) {
        let state = self.store();
        let search = FixSearch::new(&state.scenario, state.seed, promise);
        let mut job = Job::new(&state.scenario, state.seed, search);
        job.playground.clone_from(&state.run.playground);
        self.fix_worker.start(job);
    }

    /// Cancels the search, unless it is complete.
    pub fn cancel_fix_search(&self) {
        let is_unfinished = self.with_fix_search(|job| job.progress() != WorkProgress::Done);
        if is_unfinished == Some(true) {
            self.fix_worker.clear();
        }
    }

    /// Calls `read` with the last search, if there is one. That search may be about another run than the open one.
    pub fn with_fix_search<T>(&self, read: impl FnOnce(&Job) -> T) -> Option<T> {
        self.fix_worker.with_job(read)
    }

    /// Opens the searched run with one of its fixes, or without any.
    pub fn try_fix(&self, fix: Option<usize>) {
        self.player.catch_up();
        match self.with_fix_search(|job| job.try_fix(&self.store(), fix)) {
            Some(Ok(transition)) => self.player.apply(transition),
            Some(Err(EditError(message))) => self.show_error(message),
            None => {}
        }
    }

    /// Shows the searched run beside the same run with one of its fixes.
    pub fn compare_fix(&self, index: usize) {
        let found = self.with_fix_search(|job| {
            let is_unfixed = job.applied_fix(&self.store()) == Some(AppliedFix::NoFix);
            (job.work().fix(index).clone(), is_unfixed)
        });
        if let Some((fix, is_unfixed)) = found {
            if !is_unfixed {
                self.try_fix(None);
            }
            self.compare_with_change(&fix);
        }
    }
}
