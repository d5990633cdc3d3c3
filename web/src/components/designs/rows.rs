//! The table of designs. Where it is narrow, its rows are cards, so it names its roles itself.

use app_logic::survey::{Lab, Line, WorldDial};
use replication::scenario::presets::Preset;
use scene::survey::{SCORES, Score, ScoreRow, Scoreboard};
use text::tr;
use yew::prelude::*;

use super::{LabHandle, show};
use crate::paint::svg_number;
use crate::platform;
use crate::workers::pool::with_lab;
use app_logic::store::PanelTab;

/// The place of the row whose menu is open.
type Menu = UseStateHandle<Option<usize>>;

/// A row for each design. Rows have no keys, so a control keeps the focus when its design changes.
pub fn table(
    lab: &Lab,
    board: &Scoreboard,
    presets: &[Preset],
    menu: &Menu,
    handle: &LabHandle,
) -> Html {
    html! {
        <div class="scoreboard" role="table" aria-label={tr!("Designs")}>
            <div class="questions" role="row">
                <span role="columnheader"><span class="unseen">{ tr!(context: "noun", "Design") }</span></span>
                for name in SCORES { <span role="columnheader">{ tr(name) }</span> }
                <span role="columnheader"><span class="unseen">{ tr!("Example") }</span></span>
            </div>
            for (place, scores) in board.rows.iter().enumerate() {
                { row(lab, place, scores, presets, menu, handle) }
            }
        </div>
    }
}

fn row(
    lab: &Lab,
    place: usize,
    scores: &ScoreRow,
    presets: &[Preset],
    menu: &Menu,
    handle: &LabHandle,
) -> Html {
    let (line, app) = (&lab.lines()[place], &handle.app);
    let is_edited = app.store().panel.is_some() && place == lab.current();
    let is_open = **menu == Some(place);
    let toggle = {
        let menu = menu.setter();
        Callback::from(move |_: MouseEvent| menu.set((!is_open).then_some(place)))
    };
    let (seed, promise) = scores.worst.unwrap_or_default();
    let is_harmless = scores.worst.is_none() && !line.survey.seeds.is_empty();
    let watch = if is_harmless {
        tr!("A run")
    } else {
        tr!("Worst run")
    };
    html! {
        <div class={classes!("design-row", format!("c{place}"))} role="row" aria-current={is_edited.then_some("true")}>
            <div class="named" role="rowheader">
                { systems(line, place, presets, handle) }
                <small>
                    if is_edited { <b>{ tr!("Open in Settings") }</b> } else { <span>{ evidence(line) }</span> }
                    if !line.has_lag() && lab.dial(WorldDial::Lag).is_some() { <span>{ tr!("Lag does not apply") }</span> }
                </small>
            </div>
            for (name, answer) in SCORES.into_iter().zip(&scores.scores) { { score(tr(name), answer, line) } }
            <div class="row-buttons" role="cell">
                <button type="button" class="worst" aria-label={tr!("{watch}: {design}", design = line.label)} onclick={show(app, line, seed, promise)}><span>{ watch }</span></button>
                <button type="button" class="quiet icon" aria-label={tr!(context: "button", "Change: {design}", design = line.label)} aria-expanded={is_open.to_string()} onclick={toggle}>{ "⋯" }</button>
            </div>
            if is_open { { changes(lab, place, menu, handle) } }
        </div>
    }
}

/// The design's name, as the chosen entry in a list of real systems.
fn systems(line: &Line, place: usize, presets: &[Preset], handle: &LabHandle) -> Html {
    let handle = handle.clone();
    let onchange = Callback::from(move |event: Event| {
        let id = platform::changed::<String>(&event).unwrap_or_default();
        if let Ok(preset) = Preset::named(&id) {
            handle.attempt(|lab| lab.choose(place, &preset));
        }
    });
    let chosen = line.preset.as_ref().map_or("", |preset| &preset.id);
    let option = |preset: &Preset| {
        let name = if preset.id == chosen {
            &line.label
        } else {
            tr(&preset.name)
        };
        html! { <option value={preset.id.clone()}>{ name }</option> }
    };
    html! {
        <SystemList chosen={chosen.to_owned()} title={line.label.clone()} {onchange}>
            if chosen.is_empty() { <option value="">{ &line.label }</option> }
            for system in presets.chunk_by(|one, next| one.system == next.system) {
                <optgroup label={system[0].system.clone()}>{ for system.iter().map(option) }</optgroup>
            }
        </SystemList>
    }
}

/// The properties of a [`SystemList`].
#[derive(PartialEq, Properties)]
struct SystemListProps {
    chosen: String,
    title: String,
    onchange: Callback<Event>,
    children: Html,
}

/// A list that shows the chosen entry, whatever the visitor has last picked in it.
#[component]
fn SystemList(props: &SystemListProps) -> Html {
    let list = use_node_ref();
    {
        let (list, chosen) = (list.clone(), props.chosen.clone());
        use_effect_with(chosen, move |chosen| platform::set_value(&list, chosen));
    }
    html! {
        <select ref={list} aria-label={tr!("Real system")} title={props.title.clone()} onchange={props.onchange.clone()}>{ props.children.clone() }</select>
    }
}

/// Where the settings come from.
fn evidence(line: &Line) -> String {
    match line.preset.as_ref().map(Preset::measured_against) {
        None => match line.system() {
            Some(system) => tr!("{system}, with own settings"),
            None => tr!("own settings").to_owned(),
        },
        Some(None) => tr!("from documentation").to_owned(),
        Some(Some(server)) => {
            let version = server.rsplit(' ').next().unwrap_or(server);
            tr!("preset checked: {version}")
        }
    }
}

fn score(name: &'static str, score: &Score, line: &Line) -> Html {
    let value = match score.value.as_str() {
        "" if line.survey.seeds.is_empty() => "…",
        "" => "–",
        value => value,
    };
    html! {
        <div class={classes!("scored", score.is_none.then_some("none"))} role="cell">
            <span aria-hidden="true">{ name }</span>
            <b>{ value }</b>
            <svg aria-hidden="true">
                if score.bar > 0.0 { <rect width={svg_number(score.bar.max(3.0)) + "%"} height="8" rx="4"/> }
            </svg>
            <small>{ &score.note }</small>
        </div>
    }
}

/// What else can be done with a design.
fn changes(lab: &Lab, place: usize, menu: &Menu, handle: &LabHandle) -> Html {
    let rename = {
        let handle = handle.clone();
        Callback::from(move |event: InputEvent| {
            let name = platform::changed::<String>(&event).unwrap_or_default();
            handle.change(|lab| lab.rename(place, &name));
        })
    };
    let button = |name: &'static str, change: fn(&mut Lab, usize), opens_settings: bool| {
        let (handle, menu) = (handle.clone(), menu.setter());
        let onclick = Callback::from(move |_: MouseEvent| {
            handle.change(|lab| change(lab, place));
            menu.set(None);
            // The menu disappears. If its row was the last one, that may be gone too.
            let rows = with_lab(|lab| lab.lines().len());
            platform::focus_on(&format!(".design-row.c{} .icon", place.min(rows - 1)));
            if opens_settings {
                handle.app.show_panel(Some(PanelTab::Settings));
            }
        });
        html! { <button type="button" {onclick}>{ name }</button> }
    };
    html! {
        <div class="changes" role="cell">
            <label>{ tr!("Name") }<input type="text" value={lab.lines()[place].label.clone()} oninput={rename}/></label>
            { button(tr!("Settings"), Lab::take_up, true) }
            if lab.has_room() { { button(tr!("Copy and change"), Lab::copy, true) } }
            if lab.has_other_reads(place) { { button(tr!("A design for each kind of read"), Lab::each_read, false) } }
            if lab.lines().len() > 1 { { button(tr!(context: "button", "Remove"), Lab::remove, false) } }
        </div>
    }
}
