//! The table of all modes in all situations. A click on a cell plays its run.

use controls::clicks::Click;
use controls::playground::{Mode, ModeTable, SITUATIONS, scene_name, scene_question};
use scene::quantity::wait_words;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::stories;
use crate::components::widgets::derived::use_derived;
use crate::platform;
use crate::platform::observers::use_size;

/// In a narrower place, the modes are the rows. In pixels.
const WIDE_MIN: f64 = 680.0;

/// The table, with its headline.
#[component]
pub fn AllModes(props: &AppProps) -> Html {
    let (app, area) = (&props.app, use_node_ref());
    let (width, _) = use_size(&area, |_| ());
    let derived = use_derived(app, ModeTable::of);
    let compare = format!("#{}", platform::fragment().moved_to("compare"));
    html! {
        <div class="all-modes" ref={area} aria-busy={derived.as_ref().is_none_or(|(_, is_current)| !is_current).to_string()}>
            if let Some((table, _)) = &derived {
                <div class="caption">
                    <h2>{ &table.headline }</h2>
                    <p>{ tr!("Each cell is a run with your sliders. Choose one to watch it.") }</p>
                </div>
                <table aria-label={tr!("All modes")}>
                    if width < WIDE_MIN { { by_mode(app, table) } } else { { by_situation(app, table) } }
                </table>
                <p>
                    <span>{ table.twins.clone() }</span>{ " " }
                    <a href={compare} target={stories::is_small().then_some("_blank")} rel="noopener">{ tr!("Compare real systems over many runs") }</a>
                </p>
            }
        </div>
    }
}

fn by_situation(app: &AppContext, table: &ModeTable) -> Html {
    html! {
        <>
            <thead><tr><td></td>for mode in Mode::ALL { <th scope="col">{ mode.name() }</th> }</tr></thead>
            <tbody>
                <tr class="writer-waits">
                    <th scope="row">{ tr!("Alice waits") }<small>{ tr!("until she hears “done”") }</small></th>
                    for mode in Mode::ALL { <td>{ wait(table, mode) }</td> }
                </tr>
                for (situation, scene) in SITUATIONS.into_iter().enumerate() {
                    <tr>
                        <th scope="row">{ scene_name(scene) }<small>{ scene_question(scene) }</small></th>
                        for mode in Mode::ALL { { cell(app, table, mode, situation) } }
                    </tr>
                }
            </tbody>
        </>
    }
}

fn by_mode(app: &AppContext, table: &ModeTable) -> Html {
    html! {
        <>
            <thead><tr><td></td>for scene in SITUATIONS { <th scope="col">{ scene_name(scene) }</th> }</tr></thead>
            <tbody>
                for mode in Mode::ALL {
                    <tr>
                        <th scope="row">{ mode.name() }{ wait(table, mode) }</th>
                        for situation in 0..SITUATIONS.len() { { cell(app, table, mode, situation) } }
                    </tr>
                }
            </tbody>
        </>
    }
}

/// How long the payment takes while nothing fails, with a bar.
fn wait(table: &ModeTable, mode: Mode) -> Html {
    let waits_us = table
        .cells
        .map(|[calm, ..]| calm.map_or(0, |result| result.wait_us));
    let (own_us, longest_us) = (
        waits_us[mode as usize],
        waits_us.into_iter().fold(1, u64::max),
    );
    html! {
        <span>
            { wait_words(own_us) }
            <svg aria-hidden="true"><rect width={format!("{}%", 100 * own_us / longest_us)} height="100%" rx="3"/></svg>
        </span>
    }
}

fn cell(app: &AppContext, table: &ModeTable, mode: Mode, situation: usize) -> Html {
    let Some(result) = table.cells[mode as usize][situation] else {
        return html! { <td>{ "–" }</td> };
    };
    let (scene, (tone, sign)) = (SITUATIONS[situation], result.look());
    let onclick = app.callback(move |app| {
        // The table makes room for the stage, so the player gets the focus.
        platform::focus_on(".play");
        app.click(Click::Scene(scene, mode));
    });
    html! { <td><button type="button" class={tone} title={result.sentence()} {onclick}><i aria-hidden="true">{ sign }</i>{ " " }{ result.word() }</button></td> }
}
