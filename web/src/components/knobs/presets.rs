//! The list of presets in the Settings tab. A preset is a set of settings that models a real system.

use std::rc::Rc;

use app_logic::edit::common::apply_preset;
use app_logic::knobs::{KnobContext, unlocked_presets};
use app_logic::scenario_changes::presets::{protocol_named, unchanged_preset};
use replication::scenario::presets::Preset;
use text::language::sentences;
use text::{msg, tr};
use yew::prelude::*;

use super::line::{SettingLine, about_id};
use crate::app::context::AppContext;
use crate::components::panels::topbar::is_one_file;
use crate::platform;

pub const NAME: &str = msg!("Like a real system");

#[derive(PartialEq, Properties)]
pub struct PresetsProps {
    pub app: AppContext,
    pub presets: Rc<Vec<Preset>>,
}

/// A list of presets by system, and on request what the chosen one claims.
#[component]
pub fn Presets(props: &PresetsProps) -> Html {
    let (app, presets) = (&props.app, &props.presets);
    let scenario = &app.store().scenario;
    let knob_context = app.with_run(|run, _| KnobContext::at_cursor(scenario, run));
    // An exercise can lock settings, which rules out the presets that would change them.
    let allowed = unlocked_presets(&knob_context, presets);
    // The preset that the scenario uses, if none of its settings has been changed since.
    let chosen = unchanged_preset(&knob_context.document);
    let mut candidates = allowed.iter().copied();
    let chosen = candidates.find(|preset| chosen.as_ref() == Some(preset));
    let select = use_node_ref();
    {
        // Sets the list's value by hand, because the browser would go on showing the user's last choice.
        let (select, id) = (select.clone(), chosen.map(|preset| preset.id.clone()));
        use_effect(move || platform::set_value(&select, &id.unwrap_or_default()));
    }
    if allowed.is_empty() {
        return Html::default();
    }
    let protocol = scenario.structure.kind;
    let onchange = {
        let (app, presets) = (app.clone(), presets.clone());
        Callback::from(move |event: Event| {
            let id = platform::event_value::<String>(&event);
            if let Some(preset) = presets
                .iter()
                .find(|preset| id.as_ref() == Some(&preset.id))
            {
                app.edit(&|state| apply_preset(state, preset, app.scope()));
            }
        })
    };
    let option = |preset: &&Preset| {
        let selected = chosen.is_some_and(|chosen| chosen.id == preset.id);
        html! { <option key={preset.id.clone()} value={preset.id.clone()} {selected}>{ tr(&preset.name) }</option> }
    };
    let group = |presets: &[&Preset]| {
        let first = presets[0];
        let label = if protocol_named(&first.kind) == protocol {
            tr(&first.system).to_owned()
        } else {
            tr!(
                "{system} (another kind: a new run)",
                system = tr(&first.system)
            )
        };
        html! { <optgroup {label}>{ for presets.iter().map(option) }</optgroup> }
    };
    let label = html! { <label class="name" for="preset">{ tr(NAME) }</label> };
    let about = match chosen {
        Some(preset) => description(preset),
        None => {
            html! { <p>{ tr!("A preset takes a real system’s rules and timeouts. The delays and the people stay.") }</p> }
        }
    };
    html! {
        <SettingLine id="preset" name={tr(NAME)} real_name={chosen.map(|preset| AttrValue::from(tr(&preset.name).to_owned()))} {label} {about}>
            <select ref={select} id="preset" aria-describedby={about_id("preset")} {onchange}>
                <option value="" selected={chosen.is_none()} disabled={chosen.is_some()}>{ tr!(context: "no preset", "None") }</option>
                { for allowed.chunk_by(|a, b| a.system == b.system).map(group) }
            </select>
        </SettingLine>
    }
}

/// What a preset claims, and where that comes from.
fn description(preset: &Preset) -> Html {
    html! {
        <>
            <p>
                { sentences(&[tr(&preset.claims), tr(&preset.leaves_out)]) }
                { " " }
                <a href={preset.link.clone()} target="_blank" rel="noopener noreferrer">{ tr!("What its makers say") }</a>
                { format!(" ({})", tr(&preset.version)) }
            </p>
            { evidence(preset) }
        </>
    }
}

/// Whether a preset has been compared with its system.
fn evidence(preset: &Preset) -> Html {
    html! {
        <p id="preset-evidence">
            if let Some(server) = preset.measured_against() {
                { tr!("Measured against a real server, {server}.") }{ " " }
                // The single-file build has no other pages to link to.
                if !is_one_file() {
                    <a href="reference-conformance.html" target="_blank" rel="noopener">{ tr!("Predicted and measured") }</a>
                }
            } else {
                { tr!("Only read from its documentation, and not measured against a real server.") }
            }
        </p>
    }
}
