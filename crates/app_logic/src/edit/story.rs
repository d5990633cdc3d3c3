//! Edits of a story (a hand-written scenario). Each function builds the changed scenario, and returns the [`Edit`] that runs it.
//!
//! The user's runs form a tree of *branches*. A `NextRun::Child` starts anew with other settings, and a `NextRun::Fork` differs
//! only from the cursor (the playback position) on. A *drag* is a series of edits by one slider.

use std::rc::Rc;
use std::sync::Arc;

use narration::quantity::timestamp;
use playground::is_round;
use replication::fixes::Fix;
use replication::primitives::time::SimTime;
use replication::scenario::{Scenario, ScenarioError};
use serde_json::{Map, Value as Json, json};
use text::language::is_translating;
use text::tr;

use super::rebuild::rebuild;
use super::restart::restart;
pub use super::restart::without_narration;
use super::scope::Scope;
use super::{CursorTarget, Edit, EditError, Start, Transition};
use crate::bidi::as_written;
use crate::knobs::{KnobChange, change_name};
use crate::store::{Comparison, Intent, NewRun, NewStory, NextRun, PageState, SecondRun, SliderId};

/// Opens another story, and forgets the runs of the current one. `text` is the source of `scenario`.
pub fn load(scenario: Arc<Scenario>, text: Rc<str>, target: CursorTarget) -> Edit {
    let story = NewStory {
        run: NewRun::new(String::new(), Arc::clone(&scenario), scenario.seed),
        text,
        captions: Rc::default(),
        selection: Rc::default(),
    };
    Edit::new(NextRun::Story(story), Start::Paused(target))
}

/// Applies the change of a knob (a control for one setting): as an entry of the script if `scope` and the cursor allow it,
/// or else in a new run.
///
/// # Errors
/// If the scenario rejects the change.
pub fn change_setting(
    state: &PageState,
    change: &KnobChange,
    scope: Scope,
) -> Result<Edit, EditError> {
    let (KnobChange::Set(changes), Scope::FromCursor) = (change, scope) else {
        return Ok(rebuild(state, &|scenario| with_change(scenario, change))?);
    };
    if state.run.now() > SimTime::ZERO && !state.is_past_time_limit() {
        return change_from_cursor(state, changes);
    }
    let scenario = with_values(&without_narration(&state.scenario)?, changes)?;
    // A longer timeout may need a longer run, so that a failover still finishes.
    let mut edit = restart(state, scenario.with_time_for_failover(), state.seed);
    edit.notice.says_restarted = state.is_past_time_limit();
    Ok(edit)
}

fn change_from_cursor(state: &PageState, changes: &[(String, Json)]) -> Result<Edit, EditError> {
    let values: Map<String, Json> = changes.iter().cloned().collect();
    let mut edit = intervene(state, &[json!({ "set": values })])?;
    // `narration` has names for common changes. After any other, the branch is named after the knob's label.
    let seeds = (state.seed, state.seed);
    if let NextRun::Fork(run, at) = &mut edit.run
        && !narration::is_change_described(&state.scenario, &run.scenario, seeds)
        && let Ok(changed) = with_values(&state.scenario, changes)
    {
        let change = change_name(&state.scenario, &changed, seeds);
        let moment = timestamp(at.0);
        run.name = tr!(context: "a change and its time", "{change} at {moment}");
    }
    Ok(edit)
}

/// The scenario with a knob's change in force from the start.
///
/// # Errors
/// If the scenario rejects the change.
pub(crate) fn with_change(
    scenario: &Scenario,
    change: &KnobChange,
) -> Result<Scenario, ScenarioError> {
    match change {
        // `SetAndRestart` is a `Set` of settings that can't change within a run.
        KnobChange::Set(changes) | KnobChange::SetAndRestart(changes) => {
            with_values(scenario, changes)
        }
        // A change of structure, such as of the protocol or the number of replicas.
        KnobChange::Reshape(reshape) => {
            let reshaped_json = reshape.apply_to(scenario);
            Scenario::from_document(reshaped_json)
        }
    }
}

/// The scenario with these values at these JSON pointers.
fn with_values(scenario: &Scenario, changes: &[(String, Json)]) -> Result<Scenario, ScenarioError> {
    let changes = changes.iter();
    scenario.with_all(changes.map(|(pointer, value)| (pointer.as_str(), value.clone())))
}

/// Makes an edit that would restart the run keep the current event on the screen instead. A fork is returned unchanged.
pub(super) fn keep_current_event(
    state: &PageState,
    mut edit: Edit,
    drag: Option<SliderId>,
) -> Edit {
    if let NextRun::Child(_) = edit.run {
        edit.start = Start::Hold;
        edit.notice.says_restarted = false;
        edit = dragged(state, edit, drag);
    }
    edit
}

/// Makes an edit part of a drag. A continued drag amends its branch, so the branch is named after the whole drag.
fn dragged(state: &PageState, mut edit: Edit, drag: Option<SliderId>) -> Edit {
    if state.continues_drag(drag.as_ref())
        && let Some(parent) = state.branches.parent()
        && let NextRun::Child(run) = &mut edit.run
    {
        run.name = change_name(&parent.scenario, &run.scenario, (parent.seed, run.seed));
    }
    Edit { drag, ..edit }
}

/// Runs a scenario with other settings under the current seed, and keeps the current event on the screen.
pub(crate) fn adjust(state: &PageState, scenario: Scenario) -> Edit {
    keep_current_event(state, restart(state, scenario, state.seed), None)
}

/// Runs the design (a variant of the scenario) that is selected in the view "Compare". Consecutive selections share one undo step.
pub fn select_design(state: &PageState, design: Scenario) -> Edit {
    let mut edit = rewrite(state, design);
    edit.notice.says_restarted = false;
    dragged(state, edit, Some(SliderId::Designs))
}

/// Adds entries to the script, a microsecond after the cursor. Either all of them apply or none does.
///
/// # Errors
/// If the run is over at the cursor, or the scenario rejects an entry.
pub fn intervene(state: &PageState, entries: &[Json]) -> Result<Edit, EditError> {
    if state.is_past_time_limit() {
        let error = tr!("The run is over here: go back to an earlier moment, and act there.");
        return Err(EditError(error.to_owned()));
    }
    let at = state.run.now().after_us(1);
    let mut scenario = without_narration(&state.scenario)?;
    for entry in entries {
        scenario = scenario.with_intervention(at, as_written(entry))?;
    }
    let scenario = scenario.with_time_for_failover();
    let name = narration::describe_change(&state.scenario, &scenario, (state.seed, state.seed));
    let run = NewRun::new(name, Arc::new(scenario), state.seed);
    let mut edit = Edit::new(NextRun::Fork(run, at), Start::Continue(at));
    edit.notice.details = tr!("From here on, the run is different.").to_owned();
    Ok(edit)
}

/// Restarts with an edited scenario, under that scenario's own seed.
pub fn rewrite(state: &PageState, scenario: Scenario) -> Edit {
    let seed = scenario.seed;
    restart(state, scenario, seed)
}

/// Restarts the current scenario under another seed.
pub fn reseed(state: &PageState, seed: u64) -> Edit {
    restart(state, Scenario::clone(&state.scenario), seed)
}

/// Runs a scenario with a fix, and keeps the current event on the screen.
///
/// # Errors
/// If the fix does not fit the scenario.
pub fn apply_fix(scenario: &Scenario, seed: u64, fix: &Fix) -> Result<Edit, ScenarioError> {
    let name = tr!("With: {change}", change = fix.name);
    let run = NewRun::new(name, Arc::new(with_fix(scenario, fix)?), seed);
    let mut edit = Edit::new(NextRun::Child(run), Start::Hold);
    edit.notice.details = tr!(
        "With one change: “{change}”. Everything else is the same.",
        change = fix.name
    );
    Ok(edit)
}

/// The open run with a fix, to show beside the open run.
///
/// # Errors
/// If the fix does not fit the scenario.
pub fn second_run_with_fix(state: &PageState, fix: &Fix) -> Result<SecondRun, ScenarioError> {
    Ok(SecondRun {
        name: fix.name.clone(),
        scenario: Arc::new(with_fix(&state.scenario, fix)?),
        seed: state.seed,
        branch: None,
    })
}

fn with_fix(scenario: &Scenario, fix: &Fix) -> Result<Scenario, ScenarioError> {
    let fixed = fix.applied_to(&without_narration(scenario)?)?;
    // The title names the fix, with two exceptions. In the playground, the next click may remove the fix, and the title
    // would outlast it. And a translated name does not belong in a document, which stays in its author's language.
    if is_round(scenario) || is_translating() {
        return Ok(fixed);
    }
    let title = format!("{} · {}", scenario.title, fix.name);
    // After several fixes, the title may exceed its limit. Then the scenario keeps the old title.
    Ok(fixed.with("/title", json!(title)).unwrap_or(fixed))
}

/// Ends the comparison of two runs, and continues in the second run at its own cursor. `None` if there is no second run.
pub fn continue_in_second_run(state: &PageState) -> Option<Transition> {
    let Some(Comparison::With(second)) = &state.comparison else {
        return None;
    };
    let run = match second.branch {
        Some(id) => NextRun::Branch(state.branches.get(id)?.id),
        None => {
            let name = tr!("With: {change}", change = second.name);
            NextRun::Child(NewRun::new(name, second.scenario.clone(), second.seed))
        }
    };
    let at = state.run.with_second_run(|run, _| run.now());
    let target = CursorTarget::At(at.unwrap_or_else(|| state.run.now()));
    Some(Edit::new(run, Start::Paused(target)).apply(&state.after(Intent::Compare(None))))
}

/// Returns to a branch, with the cursor where the user left it. `None` if there is no such branch.
pub fn go_to_branch(state: &PageState, id: u32) -> Option<Edit> {
    let target = CursorTarget::LeftAt(state.branches.get(id)?.cursor);
    Some(Edit::new(NextRun::Branch(id), Start::Paused(target)))
}
