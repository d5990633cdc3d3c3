//! The collapsible sections below the Compare table: all statistics, and their assumptions.
//!
//! A *design* is a configuration to compare, and its [`Survey`] is its statistics over many seeds. The *lab* is the page's model,
//! which holds all designs. A *promise* (a consistency guarantee) is *unsure* if no run has broken it, but the real system can.

use app_logic::survey::{DesignRow, DesignTable, control_name, summarize_settings};
use replication::promise::{Promise, unsurveyed_note};
use replication::survey::Survey;
use replication::warning::WarningKind;
use scene::survey::{
    DESIGNS, RowGroup, assumptions, compare_surveys, design_rows, mark_unsure, summarize, table,
    warnings,
};
use text::tr;
use yew::prelude::*;

use super::{LabHandle, charts, show_example_run};
use crate::app::context::AppContext;
use crate::platform;

/// The charts, a summary of each design, and the statistics with their confidence intervals.
pub fn statistics(lab: &DesignTable, surveys: &[&Survey], handle: &LabHandle) -> Html {
    let (designs, has_details) = (lab.rows(), lab.expanded.details);
    // With more than two designs, a table is easier to read than sentences.
    let has_sentences = has_details || designs.len() <= 2;
    let (mut groups, unsure) = (table(surveys, has_details), lab.unsure_promises());
    mark_unsure(&mut groups, &unsure);
    let ondetails = handle.callback(move |lab| lab.expanded.details = !has_details);
    html! {
        <section class={classes!("figures", (!has_sentences).then_some("brief"))} aria-label={tr!("Curves and all figures")}>
            <div class="figure-tools">
                <label class="flip"><input type="checkbox" checked={has_details} onchange={ondetails}/><span>{ tr!("Show all numbers and settings") }</span></label>
                <button type="button" onclick={|_| platform::print()}>{ tr!(context: "button", "Print") }</button>
            </div>
            { charts::all(designs, surveys) }
            <p class="quiet-words">{ tr!("Shorter and lower is better. Thin lines, bands and small ranges are 95 % confidence intervals: the true value is likely in them.") }</p>
            if has_sentences {
                <ul class="sentences">
                    for (index, design) in designs.iter().enumerate() {
                        <li class={format!("c{index}")}>
                            if designs.len() > 1 { <b>{ &design.label }</b>{ " " } }
                            { summary(design, &designs[0], surveys, &unsure[index]) }
                        </li>
                    }
                </ul>
            }
            { comparison_table(&groups, designs, &handle.app) }
            if has_details {
                <h3>{ tr!("Settings of these runs") }</h3>
                <ul class="quiet-words">
                    for note in summarize_settings(designs) {
                        <li>if let Some(subject) = note.about { <b>{ subject }{ ": " }</b> }<span lang="en">{ note.text }</span></li>
                    }
                </ul>
            }
        </section>
    }
}

/// Warnings, and the settings that the statistics depend on most. They are printed even if the section is collapsed.
pub fn assumption_notes(lab: &DesignTable, surveys: &[&Survey], app: &AppContext) -> Html {
    let designs = lab.rows();
    let names = Vec::from_iter(
        designs
            .iter()
            .map(|design| tr!("“{name}”", name = design.label)),
    );
    let compared = Vec::from_iter(
        designs
            .iter()
            .map(|design| (&*design.scenario, &design.survey)),
    );
    let groups = [design_rows(&compared)]
        .into_iter()
        .chain(assumptions(surveys));
    let design_note = |design: &DesignRow, text: &str| html! { <li><b>{ &design.label }{ ": " }</b>{ text }</li> };
    html! {
        <section class={classes!("assumed", lab.expanded.assumptions.then_some("open"))} aria-label={tr!("What this assumes")}>
            <h3>{ tr!("What to know about these numbers") }</h3>
            <ul>
                <li>{ tr!("This is a model, not a benchmark: times follow from its delays and timeouts. Each run has other delays, drawn by chance.") }</li>
                <li>{ lab.fault().description() }</li>
                <li class="of-rows">{ tr!("“Stale reads” is the higher of the shares before and after a fault. “A write takes” is the median before it. “No writes for” is the median of the longest outages (recovery time).") }</li>
                <li class="of-rows">{ tr!("“Checked” means that the preset was compared with a real server of that version. The numbers here are simulated.") }</li>
                if designs.iter().any(|design| !design.has_lag()) {
                    <li>{ tr!("“Lag” does not change a design without a leader. Its Settings have the delay of a write to a copy instead.") }</li>
                }
                if let Some(note) = unsurveyed_note(&designs[lab.current()].scenario) { <li>{ note }</li> }
                for warning in warnings(surveys, &names) {
                    <li><span lang={(warning.kind == WarningKind::TooLate).then_some("en")}>{ &warning.message }</span>{ control_hint(&warning.pointer) }</li>
                }
            </ul>
            <ul class="of-rows">
                for design in designs {
                    if let (Some(preset), None) = (&design.preset, &design.caveat) { { design_note(design, tr(&preset.leaves_out)) } }
                }
            </ul>
            { comparison_table(&Vec::from_iter(groups), designs, app) }
        </section>
    }
}

/// The results of one design, and what it costs compared with the first.
fn summary(
    design: &DesignRow,
    first: &DesignRow,
    surveys: &[&Survey],
    unsure: &[Promise],
) -> String {
    let unjudged = [];
    let mut parts = summarize(&design.survey, surveys, &unjudged, unsure);
    parts.extend(compare_surveys(
        &first.survey,
        &design.survey,
        design.has_same_duration(first),
    ));
    text::language::sentences(&parts)
}

/// A table with a column for each design. On a phone it scrolls by itself.
fn comparison_table(groups: &[RowGroup], designs: &[DesignRow], app: &AppContext) -> Html {
    html! {
        <div class="sideways" tabindex="0">
            <table>
                if designs.len() > 1 {
                    <thead><tr><td/>{ for designs.iter().map(|design| html! { <th scope="col">{ &design.label }</th> }) }</tr></thead>
                }
                // In a fragment of its own, each group keeps its buttons when others appear.
                <>{ for groups.iter().map(|group| table_body(group, designs, app)) }</>
            </table>
        </div>
    }
}

fn table_body(group: &RowGroup, designs: &[DesignRow], app: &AppContext) -> Html {
    html! {
        <tbody key={group.title}>
            <tr key=""><th scope="rowgroup" colspan={(designs.len() + 1).to_string()}>{ tr(group.title) }</th></tr>
            for row in &group.rows {
                <tr key={format!("{}{}", row.id.0, row.id.1)}>
                    <th scope="row">{ &row.name }{ row.pointer.map(control_hint) }</th>
                    for (cell, design) in row.cells.iter().zip(designs) {
                        <td>
                            // “…” until the first run. Only the group `DESIGNS`, which describes the settings, needs no runs.
                            <span>{ if design.survey.seeds.is_empty() && group.title != DESIGNS { "…" } else if cell.value.is_empty() { "–" } else { &cell.value } }</span>
                            if !cell.range.is_empty() { { " " }<small>{ &cell.range }</small> }
                            if let Some(seed) = cell.seed { { " " }<button type="button" class="link" aria-label={tr!("Show a run: {figure}", figure = row.name)} onclick={show_example_run(app, design, seed, row.promise)}>{ tr!(context: "button", "Show") }</button> }
                        </td>
                    }
                </tr>
            }
        </tbody>
    }
}

/// Names the control that edits the setting at this JSON pointer.
fn control_hint(pointer: &str) -> Html {
    html! {
        if let Some(name) = control_name(pointer) { { " " }<small>{ tr!("see “{setting}”", setting = name) }</small> }
    }
}
