//! The settings of real systems, by name.

use controls::editing::presets::{fits_in_run, holds, kind_named, on_its_kind};
use controls::knobs::{Board, KnobChange, open_presets};
use replication::scenario::presets::{Preset, presets};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::components::panels::topbar::is_one_file;
use crate::platform;

/// A list of presets by system, and what the chosen one claims.
#[component]
pub fn Presets(props: &AppProps) -> Html {
    let app = &props.app;
    let presets = use_memo((), |()| presets());
    let scenario = &app.store().scenario;
    let board = app.with(|run, _| Board::of(scenario, run));
    let open = open_presets(&board, &presets);
    // Two systems may have the same settings. Then the one that the visitor chose last is shown.
    let last = app.last_preset().get().map(|place| &presets[place].id);
    let redraw = use_force_update();
    let is_last = |preset: &&Preset| last == Some(&preset.id);
    let mut fitting = open.iter().copied().filter(|it| holds(it, &board.document));
    let chosen = fitting.clone().find(is_last).or_else(|| fitting.next());
    if open.is_empty() {
        return Html::default();
    }
    let kind = scenario.structure.kind;
    let onchange = {
        let (app, presets) = (app.clone(), presets.clone());
        Callback::from(move |event: Event| {
            let id = platform::changed::<String>(&event);
            if let Some(place) = presets
                .iter()
                .position(|preset| id.as_ref() == Some(&preset.id))
            {
                app.last_preset().set(Some(place));
                redraw.force_update();
                apply(&app, &presets[place]);
            }
        })
    };
    let option = |preset: &&Preset| {
        let selected = chosen.is_some_and(|chosen| chosen.id == preset.id);
        html! { <option key={preset.id.clone()} value={preset.id.clone()} {selected}>{ &preset.name }</option> }
    };
    let group = |presets: &[&Preset]| {
        let first = presets[0];
        let label = match kind_named(&first.kind) == kind {
            true => first.system.clone(),
            false => format!("{} (another kind: a new run)", first.system),
        };
        html! { <optgroup {label}>{ for presets.iter().map(option) }</optgroup> }
    };
    html! {
        <fieldset>
            <legend><label for="preset">{ "Like a real system" }</label></legend>
            <select id="preset" class="wide" {onchange}>
                <option value="" selected={chosen.is_none()} disabled={chosen.is_some()}>{ "none: your own settings" }</option>
                { for open.chunk_by(|one, next| one.system == next.system).map(group) }
            </select>
            if let Some(preset) = chosen {
                <p class="means">
                    { &preset.claims }
                    { " " }
                    { &preset.leaves_out }
                    { " " }
                    <a href={preset.link.clone()} target="_blank" rel="noopener noreferrer">{ "What its makers say" }</a>
                    { format!(" ({})", preset.version) }
                </p>
                { evidence(preset) }
            }
        </fieldset>
    }
}

/// Whether a preset has been compared with its system.
fn evidence(preset: &Preset) -> Html {
    html! {
        <p class="why" id="preset-evidence">
            if let Some(server) = preset.measured_against() {
                { format!("Measured against a real server, {server}. ") }
                if !is_one_file() {
                    <a href="reference-conformance.html" target="_blank" rel="noopener">{ "Predicted and measured" }</a>
                }
            } else {
                { "Only read from its documentation, and not measured against a real server." }
            }
        </p>
    }
}

/// Applies a preset: within the run if possible, or else in a new run.
fn apply(app: &AppContext, preset: &Preset) {
    if fits_in_run(preset, &app.store().scenario) {
        let changes = preset.changes_in(&app.store().scenario.document);
        app.change(&KnobChange::Set(changes.cloned().collect()));
    } else {
        app.remake(&|scenario| on_its_kind(preset, scenario));
    }
}
