//! Edits by controls that both stories and the playground have.
//!
//! A story (a hand-written scenario) is changed through its scenario. The playground is changed through its [`Playground`] value,
//! which generates the scenario. Each function picks the way that fits the open run. A *preset* has the settings of a real
//! database. The *cursor* is the playback position. `drag` names the slider that makes an edit, if any, so that one drag is one
//! undo step.

use playground::{Playground, Remedy, Setup};
use replication::fixes::Fix;
use replication::scenario::presets::Preset;
use replication::scenario::{Scenario, ScenarioError, limits};
use serde_json::Value as Json;
use text::tr;

use super::playground::{Click, apply_click, restart_with};
use super::rebuild::rebuild;
pub use super::scope::Scope;
use super::{EditError, Transition, story};
use crate::knobs::KnobChange;
use crate::scenario_changes::presets::{apply_with_protocol, fits_in_run};
use crate::store::{PageState, SliderId, TriedSetup};

/// How many characters of an invalid seed its error message quotes.
const QUOTED_CHARS_MAX: usize = 40;

/// Applies the change of a knob (a control for one setting), and keeps the current event on the screen.
///
/// # Errors
/// If the scenario rejects the change.
pub fn change_setting(
    state: &PageState,
    change: &KnobChange,
    scope: Scope,
    drag: Option<SliderId>,
) -> Result<Transition, EditError> {
    if let Some(playground) = state.playground() {
        let click = Click::Adjust(with_change(playground, change)?, drag);
        return Ok(apply_click(state, playground, click));
    }
    let edit = story::change_setting(state, change, scope)?;
    Ok(story::keep_current_event(state, edit, drag).apply(state))
}

/// Applies a change that the page around an embedded figure asks for. A new run is shown from its start.
///
/// # Errors
/// If the scenario rejects the change.
pub fn change_setting_for_host(
    state: &PageState,
    change: &KnobChange,
) -> Result<Transition, EditError> {
    if let Some(playground) = state.playground() {
        let next = with_change(playground, change)?;
        return Ok(restart_with(state, playground, next));
    }
    Ok(story::change_setting(state, change, Scope::for_state(state))?.apply(state))
}

fn with_change(playground: &Playground, change: &KnobChange) -> Result<Playground, ScenarioError> {
    playground.with_panel_edit(&|scenario| story::with_change(scenario, change))
}

/// Applies the settings of a real system.
///
/// # Errors
/// If the scenario rejects them.
pub fn apply_preset(
    state: &PageState,
    preset: &Preset,
    scope: Scope,
) -> Result<Transition, EditError> {
    if let Some(playground) = state.playground() {
        let click = Click::Adjust(playground.with_preset(preset)?, None);
        return Ok(apply_click(state, playground, click));
    }
    let edit = if fits_in_run(preset, &state.scenario) {
        let changes = preset.changes_in(&state.scenario.document);
        story::change_setting(state, &KnobChange::Set(changes.cloned().collect()), scope)?
    } else {
        // The preset needs another protocol, or settings that can't change within a run.
        rebuild(state, &|scenario| apply_with_protocol(preset, scenario))?
    };
    Ok(story::keep_current_event(state, edit, None).apply(state))
}

/// Moves the sliders to the settings of `target`, and keeps the seed.
///
/// # Errors
/// If `target` is invalid with that seed.
pub fn move_sliders(state: &PageState, target: &Scenario) -> Result<Transition, EditError> {
    if let Some(playground) = state.playground() {
        let click = Click::Adjust(playground.with_setup(Setup::from_scenario(target)), None);
        return Ok(apply_click(state, playground, click));
    }
    let scenario = target.with("/seed", state.scenario.seed.into())?;
    Ok(story::adjust(state, scenario).apply(state))
}

/// Adds entries to the script at the cursor, such as a crash or a write.
///
/// # Errors
/// If a story is over at the cursor, or rejects an entry.
pub fn intervene(state: &PageState, entries: &[Json]) -> Result<Transition, EditError> {
    if let Some(playground) = state.playground() {
        let click = Click::of_entries(&state.scenario, entries);
        return Ok(apply_click(state, playground, click));
    }
    Ok(story::intervene(state, entries)?.apply(state))
}

/// Repeats the run with a fix (a change that may prevent a violation), under the same seed and interventions.
///
/// # Errors
/// If the fix does not fit the scenario.
pub fn apply_fix(state: &PageState, fix: &Fix) -> Result<Transition, EditError> {
    if let Some(playground) = state.playground() {
        let click = Click::Try(playground.with_fix(fix)?);
        return Ok(apply_click(state, playground, click));
    }
    Ok(story::apply_fix(&state.scenario, state.seed, fix)?.apply(state))
}

/// Applies the remedy that the **Try** button offers: a fix, or another mode. If a remedy for live traffic only moves the
/// sliders or the mode, the playground does not record it as an extra (a named patch). So its name is stored in `tried_setup`,
/// for the label that lets the user remove it.
///
/// # Errors
/// If a fix does not fit the scenario.
pub fn apply_remedy(state: &PageState, remedy: &Remedy) -> Result<Transition, EditError> {
    let (name, mut transition) = match (remedy, state.playground()) {
        (Remedy::Fix(fix), _) => (&*fix.name, apply_fix(state, fix)?),
        (Remedy::Mode(mode), playground) => {
            let playground = playground.expect("only the playground offers a mode");
            (
                mode.name(),
                apply_click(state, playground, Click::Mode(*mode)),
            )
        }
    };
    if let Some((before, after)) = state.live_traffic().zip(transition.state.live_traffic())
        && before.extras == after.extras
    {
        transition.state.tried_setup = Some(TriedSetup {
            name: name.to_owned(),
            before: before.setup,
        });
    }
    Ok(transition)
}

/// Restarts the run under the seed that the user has `typed`.
///
/// # Errors
/// If the text is not a valid seed.
pub fn reseed(state: &PageState, typed: &str) -> Result<Transition, EditError> {
    let seed = match typed.trim().parse::<u64>() {
        Ok(seed) if seed <= limits::INTEGER_MAX => seed,
        _ => {
            let shown: String = typed.chars().take(QUOTED_CHARS_MAX).collect();
            return Err(EditError(tr!(
                "Seed {typed} is not allowed. Use a whole number from 0 to {most}.",
                typed = format!("{shown:?}"),
                most = limits::INTEGER_MAX
            )));
        }
    };
    Ok(match state.playground() {
        Some(playground) => restart_with(state, playground, playground.with_seed(seed)),
        None => story::reseed(state, seed).apply(state),
    })
}
