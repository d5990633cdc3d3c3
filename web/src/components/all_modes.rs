//! The playground's view “All modes”: a table of every replication mode in every situation (a fault or a conflict).
//!
//! A click on a cell plays a run that shows the cell's result. A [`Column`] is one mode, even where it is displayed as a row.
//! The playground's clients either make one payment, or send continuous *live* traffic. `RateCache` has the results of many runs.

use app_logic::edit::playground::Click;
use narration::quantity::rounded_duration;
use playground::{Activity, Column, ModeTable, RateCache, Situation, live, payment, scene_name};
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::routing;
use crate::components::panels::activities::activities;
use crate::components::widgets::derived::use_derived;
use crate::platform;
use crate::platform::observers::use_size;

/// Below this width, the table is transposed, so that the modes are the rows.
const WIDE_LAYOUT_MIN_PX: f64 = 680.0;

/// The table, with its headline.
#[component]
pub fn AllModes(props: &AppProps) -> Html {
    let (app, container) = (&props.app, use_node_ref());
    let (width, _) = use_size(&container, |_is_visible| ());
    let selection = app.store().selection.clone();
    // The last table that was computed for the playground, and whether it matches the current settings.
    let derived = use_derived(app, move |playground| {
        ModeTable::new(playground, &selection.shown_modes(playground.setup.mode))
    });
    let headline = derived
        .as_ref()
        .filter(|(_, is_current)| *is_current)
        .and_then(|(table, _)| table.headline(&app.store().rates));
    let is_outdated = derived.as_ref().is_some_and(|(_, is_current)| !is_current);
    let compare_href = format!("#{}", platform::fragment().moved_to("compare"));
    html! {
        <div class={classes!("all-modes", is_outdated.then_some("outdated"))} ref={container} aria-busy={headline.is_none().to_string()}>
            if let Some((table, _)) = &derived {
                <div class="caption">
                    if !routing::is_embedded() { { activities(app) } }
                    <h2>{ headline.as_deref().unwrap_or(tr!("Running all modes…")) }</h2>
                    <p>{ tr!("Choose a cell to watch it. Reads go to any copy, unless a cell says otherwise.") }</p>
                </div>
                <table aria-label={tr!("All modes")}>
                    if width < WIDE_LAYOUT_MIN_PX { { narrow_layout(app, table) } } else { { wide_layout(app, table) } }
                </table>
                <p>
                    { tr!("✓ is guaranteed. (✓) never went wrong in {runs} runs.", runs = if table.activity == Activity::Live { live::SEEDS } else { payment::SEEDS }) }{ " " }
                    <span>{ table.caveat.clone() }</span>{ " " }
                    <a href={compare_href} target={routing::is_embedded().then_some("_blank")} rel="noopener">{ tr!("Compare real systems over many runs") }</a>
                </p>
            }
        </div>
    }
}

fn wide_layout(app: &AppContext, table: &ModeTable) -> Html {
    html! {
        <>
            <thead><tr><td></td>for column in &table.columns { <th scope="col">{ &column.name }</th> }</tr></thead>
            <tbody>
                <tr>
                    <th scope="row">{ tr!("Alice waits") }<small>{ tr!("until she hears “done”") }</small></th>
                    for column in &table.columns { <td>{ latency_bar(app, table, column, Column::write_wait_us) }</td> }
                </tr>
                if table.activity == Activity::Live {
                    <tr class="reader-waits">
                        <th scope="row">{ tr!("A read waits") }</th>
                        for column in &table.columns { <td>{ latency_bar(app, table, column, Column::read_wait_us) }</td> }
                    </tr>
                }
                for situation in Situation::ALL {
                    <tr>
                        <th scope="row">{ scene_name(situation.scene()) }<small>{ situation.question(table.activity) }</small></th>
                        for column in &table.columns { { cell(app, column, situation) } }
                    </tr>
                }
            </tbody>
        </>
    }
}

fn narrow_layout(app: &AppContext, table: &ModeTable) -> Html {
    html! {
        <>
            <thead><tr><td></td>for situation in Situation::ALL { <th scope="col">{ scene_name(situation.scene()) }</th> }</tr></thead>
            <tbody>
                for column in &table.columns {
                    // The name of a preset is too long for the first column.
                    if column.is_preset { <tr aria-hidden="true"><th colspan="6">{ &column.name }</th></tr> }
                    <tr>
                        <th scope="row"><div class={column.is_preset.then_some("unseen")}>{ &column.name }</div>{ latency_bar(app, table, column, Column::write_wait_us) }</th>
                        for situation in Situation::ALL { { cell(app, column, situation) } }
                    </tr>
                }
            </tbody>
        </>
    }
}

/// The latency of a request while nothing fails, with a bar. Bars are scaled to the slowest write.
fn latency_bar(
    app: &AppContext,
    table: &ModeTable,
    column: &Column,
    wait_us: fn(&Column, &RateCache) -> Option<u64>,
) -> Html {
    let rates = &app.store().rates;
    let Some(latency_us) = wait_us(column, rates) else {
        return Html::default();
    };
    let longest_us = table
        .columns
        .iter()
        .filter_map(|other| other.write_wait_us(rates))
        .fold(latency_us.max(1), u64::max);
    html! {
        <span>
            { rounded_duration(latency_us) }
            <svg aria-hidden="true"><rect width={format!("{}%", 100 * latency_us / longest_us)} height="100%" rx="3"/></svg>
        </span>
    }
}

fn cell(app: &AppContext, column: &Column, situation: Situation) -> Html {
    let Some((summary, note)) = column.cell(situation, &app.store().rates) else {
        // Empty while the cell is being measured. A dash means that all its runs have reached a limit.
        let is_measured = column.is_flawless(situation, &app.store().rates).is_some();
        return html! { <td>{ is_measured.then_some("–") }</td> };
    };
    let mode = column.playground.setup.mode;
    let onclick = app.callback(move |app| {
        // The table makes room for the stage, so the player gets the focus.
        platform::focus_on(".play");
        app.click(Click::Situation(situation, mode));
    });
    html! { <td><button type="button" class={summary.tone} title={summary.description()} {onclick}><i aria-hidden="true">{ summary.sign }</i>{ " " }{ &summary.label }{ " " }<small>{ note }</small></button></td> }
}
