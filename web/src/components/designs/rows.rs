//! The Compare table, with one row for each *design*: a replication configuration, with statistics over many runs.
//!
//! In a narrow window the rows become cards, so the table is built from `div`s with explicit ARIA roles.
//! The *lab* is the page's model, which holds all designs. A `Score` is one main result of a design, such as its stale reads.

use app_logic::survey::{DesignRow, DesignTable, EnvironmentSlider};
use replication::scenario::presets::Preset;
use scene::survey::{SCORE_TITLES, Score, ScoreRow, Scoreboard};
use text::tr;
use yew::prelude::*;

use super::{LabHandle, show_example_run};
use crate::paint::svg_number;
use crate::platform;
use crate::workers::pool::with_lab;
use app_logic::store::PanelTab;

/// The index of the row whose menu is open.
type OpenMenu = UseStateHandle<Option<usize>>;

/// A row for each design. Rows have no keys, so a control keeps the focus when its design changes.
pub fn table(
    lab: &DesignTable,
    board: &Scoreboard,
    presets: &[Preset],
    menu: &OpenMenu,
    handle: &LabHandle,
) -> Html {
    html! {
        <div class="scoreboard" role="table" aria-label={tr!("Designs")}>
            <div class="questions" role="row">
                <span role="columnheader"><span class="unseen">{ tr!(context: "noun", "Design") }</span></span>
                for name in SCORE_TITLES { <span role="columnheader">{ tr(name) }</span> }
                <span role="columnheader"><span class="unseen">{ tr!("Example") }</span></span>
            </div>
            for (index, scores) in board.rows.iter().enumerate() {
                { row(lab, index, scores, presets, menu, handle) }
            }
        </div>
    }
}

fn row(
    lab: &DesignTable,
    index: usize,
    scores: &ScoreRow,
    presets: &[Preset],
    menu: &OpenMenu,
    handle: &LabHandle,
) -> Html {
    let (design, app) = (&lab.rows()[index], &handle.app);
    let is_edited = app.store().panel.is_some() && index == lab.current();
    let is_open = **menu == Some(index);
    let toggle = {
        let menu = menu.setter();
        Callback::from(move |_: MouseEvent| menu.set((!is_open).then_some(index)))
    };
    // The run that the row's button opens, and the guarantee that it breaks. If no run has a problem, that is seed 0.
    let (seed, promise) = scores.worst_run.unwrap_or_default();
    let is_harmless = scores.worst_run.is_none() && !design.survey.seeds.is_empty();
    let watch = if is_harmless {
        tr!("A run")
    } else {
        tr!("Worst run")
    };
    html! {
        <div class={classes!("design-row", format!("c{index}"))} role="row" aria-current={is_edited.then_some("true")}>
            <div class="named" role="rowheader">
                { preset_select(design, index, presets, handle) }
                <small>
                    if is_edited { <b>{ tr!("Open in Settings") }</b> } else { <span>{ provenance(design) }</span> }
                    if !design.has_lag() && lab.slider_position(EnvironmentSlider::Lag).is_some() { <span>{ tr!("Lag does not apply") }</span> }
                </small>
            </div>
            for (name, result) in SCORE_TITLES.into_iter().zip(&scores.scores) { { score(tr(name), result, design) } }
            <div class="row-buttons" role="cell">
                <button type="button" class="worst" aria-label={tr!("{watch}: {design}", design = design.label)} onclick={show_example_run(app, design, seed, promise)}><span>{ watch }</span></button>
                <button type="button" class="quiet icon" aria-label={tr!(context: "button", "Change: {design}", design = design.label)} aria-expanded={is_open.to_string()} onclick={toggle}>{ "⋯" }</button>
            </div>
            if is_open { { row_menu(lab, index, menu, handle) } }
        </div>
    }
}

/// The design's name, as the selected option in a list of presets (settings of real systems).
fn preset_select(design: &DesignRow, index: usize, presets: &[Preset], handle: &LabHandle) -> Html {
    let handle = handle.clone();
    let onchange = Callback::from(move |event: Event| {
        let id = platform::event_value::<String>(&event).unwrap_or_default();
        if let Ok(preset) = Preset::named(&id) {
            handle.try_change(|lab| lab.set_preset(index, &preset));
        }
    });
    let chosen = design.preset.as_ref().map_or("", |preset| &preset.id);
    let option = |preset: &Preset| {
        let name = if preset.id == chosen {
            &design.label
        } else {
            tr(&preset.name)
        };
        html! { <option value={preset.id.clone()}>{ name }</option> }
    };
    html! {
        <PresetSelect chosen={chosen.to_owned()} title={design.label.clone()} {onchange}>
            if chosen.is_empty() { <option value="">{ &design.label }</option> }
            for system in presets.chunk_by(|a, b| a.system == b.system) {
                <optgroup label={system[0].system.clone()}>{ for system.iter().map(option) }</optgroup>
            }
        </PresetSelect>
    }
}

#[derive(PartialEq, Properties)]
struct PresetSelectProps {
    chosen: String,
    title: String,
    onchange: Callback<Event>,
    children: Html,
}

/// A controlled `select`: it shows `chosen`, whatever the user has last picked in it.
#[component]
fn PresetSelect(props: &PresetSelectProps) -> Html {
    let select = use_node_ref();
    {
        let (select, chosen) = (select.clone(), props.chosen.clone());
        use_effect_with(chosen, move |chosen| platform::set_value(&select, chosen));
    }
    html! {
        <select ref={select} aria-label={tr!("Real system")} title={props.title.clone()} onchange={props.onchange.clone()}>{ props.children.clone() }</select>
    }
}

/// Where the settings come from: the user, or a preset that follows the documentation or was checked against a real server.
fn provenance(design: &DesignRow) -> String {
    match design.preset.as_ref().map(Preset::measured_against) {
        None => match design.system() {
            Some(system) => tr!("{system}, with own settings"),
            None => tr!("own settings").to_owned(),
        },
        Some(None) => tr!("from documentation").to_owned(),
        Some(Some(server)) => {
            // `server` is a name and a version, such as "etcd 3.4.16".
            let version = server.rsplit(' ').next().unwrap_or(server);
            tr!("preset checked: {version}")
        }
    }
}

fn score(name: &'static str, score: &Score, design: &DesignRow) -> Html {
    // A value is empty if no run has measured it. “…” says that there are no runs yet.
    let value = match score.value.as_str() {
        "" if design.survey.seeds.is_empty() => "…",
        "" => "–",
        value => value,
    };
    html! {
        <div class={classes!("scored", score.is_clean.then_some("none"))} role="cell">
            <span aria-hidden="true">{ name }</span>
            <b>{ value }</b>
            <svg aria-hidden="true">
                if score.bar > 0.0 { <rect width={svg_number(score.bar.max(3.0)) + "%"} height="8" rx="4"/> }
            </svg>
            <small>{ &score.note }</small>
        </div>
    }
}

/// The menu that renames, edits, copies or removes a design.
fn row_menu(lab: &DesignTable, index: usize, menu: &OpenMenu, handle: &LabHandle) -> Html {
    let rename = {
        let handle = handle.clone();
        Callback::from(move |event: InputEvent| {
            let name = platform::event_value::<String>(&event).unwrap_or_default();
            handle.change(|lab| lab.rename(index, &name));
        })
    };
    let button = |name: &'static str, change: fn(&mut DesignTable, usize), opens_settings: bool| {
        let (handle, menu) = (handle.clone(), menu.setter());
        let onclick = Callback::from(move |_: MouseEvent| {
            handle.change(|lab| change(lab, index));
            menu.set(None);
            // The menu disappears. If its row was the last one, that may be gone too.
            let rows = with_lab(|lab| lab.rows().len());
            platform::focus_on(&format!(".design-row.c{} .icon", index.min(rows - 1)));
            if opens_settings {
                handle.app.show_panel(Some(PanelTab::Settings));
            }
        });
        html! { <button type="button" {onclick}>{ name }</button> }
    };
    html! {
        <div class="changes" role="cell">
            <label>{ tr!("Name") }<input type="text" value={lab.rows()[index].label.clone()} oninput={rename}/></label>
            { button(tr!("Settings"), DesignTable::select, true) }
            if lab.has_room() { { button(tr!("Copy and change"), DesignTable::duplicate, true) } }
            if lab.has_other_read_paths(index) { { button(tr!("A design for each kind of read"), DesignTable::add_read_path_rows, false) } }
            if lab.rows().len() > 1 { { button(tr!(context: "button", "Remove"), DesignTable::remove, false) } }
        </div>
    }
}
