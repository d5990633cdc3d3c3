//! Renders the *map* of the tab “How often”: a grid of violation rates, with the write quorum W on one axis, and the read quorum R
//! or the lag on the other. Each cell is a button. The grid is one Tab stop, and the arrow keys move within it.
//! A cell's *finding* says how many runs with its settings break the chosen *promise* (consistency guarantee).

use app_logic::edit::common::move_sliders;
use app_logic::slider_map::{CellFinding, SliderMap};
use app_logic::survey::is_same_design;
use playground::Parameter;
use text::tr;
use yew::prelude::*;

use super::map_work::with_map;
use crate::app::context::AppContext;
use crate::platform;

/// With more columns, a cell has no room for “%”.
const WIDE_COLUMNS_MAX: usize = 7;

#[derive(PartialEq, Properties)]
pub struct Props {
    pub app: AppContext,
    /// The result of each cell, row by row.
    pub findings: Vec<CellFinding>,
}

/// The cells, with W beside them and the other slider below.
#[component]
pub fn Grid(props: &Props) -> Html {
    let focused = use_state_eq(|| None::<usize>);
    with_map(|map| {
        let (axes, count) = (&map.axes, props.findings.len());
        let columns = axes.columns.len();
        let tab_stop = focused
            .filter(|cell| *cell < count)
            .unwrap_or(map.current_cell);
        let row = |(row, (w, findings)): (usize, (&u32, &[CellFinding]))| {
            let cells = findings.iter().zip(row * columns..);
            html! {
                <tr>
                    if axes.has_w() {
                        <th scope="row">if let Some(mode) = axes.mode(*w) { <small>{ mode.name() }</small>{ " " } }{ w }</th>
                    }
                    for (finding, cell) in cells {
                        <td>{ cell_button(&props.app, map, cell, *finding, cell == tab_stop, focused.setter()) }</td>
                    }
                </tr>
            }
        };
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            if let Some(cell) = cell_for_key(&event.key(), tab_stop, columns, count) {
                event.prevent_default();
                platform::focus_on(&format!(".slider-map [value='{cell}']"));
            }
        });
        let x_axis_label = if axes.column_slider == Parameter::Lag {
            tr!("Lag (ms)")
        } else {
            "R"
        };
        html! {
            <div class={classes!("slider-map", (columns > WIDE_COLUMNS_MAX).then_some("dense"))}>
                <table role="grid" aria-label={tr!("Runs that break the promise, in percent")} {onkeydown}>
                    <tbody>{ for axes.rows.iter().zip(props.findings.chunks(columns)).enumerate().map(row) }</tbody>
                    <tfoot>
                        <tr>
                            if axes.has_w() { <th scope="col" class="axis">{ "W" }<span aria-hidden="true">{ "↑" }</span></th> }
                            for value in &axes.columns { <th scope="col">{ value }</th> }
                        </tr>
                    </tfoot>
                </table>
                <p class="axis">{ x_axis_label }<span aria-hidden="true">{ " →" }</span>if columns > WIDE_COLUMNS_MAX { <small>{ tr!("Fields are in %") }</small> }</p>
            </div>
        }
    })
}

fn cell_button(
    app: &AppContext,
    map: &SliderMap,
    cell: usize,
    finding: CellFinding,
    is_tab_stop: bool,
    focused: UseStateSetter<Option<usize>>,
) -> Html {
    let is_current = cell == map.current_cell;
    // The user's lag may lie between two columns. Then the current cell is only the nearest one.
    let is_nearest = is_current && !map.is_exact;
    let is_percentage = matches!(finding, CellFinding::Broken { .. });
    let (mut position, mut words) = (map.axes.name(cell), finding.description());
    if is_nearest {
        position = tr!("{position} (nearest to your lag)");
    }
    if is_percentage {
        words = tr!("{share}, {words}", share = finding.symbol() + " %");
    }
    let name = tr!("{position}: {words}");
    let class = match finding {
        CellFinding::Kept { .. } => "none".to_owned(),
        // The classes `s0` to `s4` shade the cell by the share of runs that break the promise.
        CellFinding::Broken { hits, runs, .. } => format!("some s{}", hits * 4 / runs),
        _ => String::new(),
    };
    html! {
        <button
            type="button"
            class={classes!(class, is_nearest.then_some("near"))}
            value={cell.to_string()}
            tabindex={if is_tab_stop { "0" } else { "-1" }}
            aria-current={is_current.then_some("true")}
            aria-label={name.clone()}
            title={name}
            onfocus={move |_| focused.set(Some(cell))}
            onclick={app.callback(move |app| select_cell(app, cell))}
        >{ finding.symbol() }if is_percentage { <small>{ " %" }</small> }</button>
    }
}

/// Applies the settings of a cell to the open run, and keeps its seed.
fn select_cell(app: &AppContext, cell: usize) {
    let current = &app.store().scenario;
    match with_map(|map| map.axes.scenario(cell)) {
        Some(target) if is_same_design(&target, current) => {}
        Some(target) => app.edit(&|state| move_sliders(state, &target)),
        None => app.show_error(tr!("This field does not fit the other settings.").to_owned()),
    }
}

/// The index of the cell that a key press moves to, in a grid that is numbered row by row.
pub(super) fn cell_for_key(key: &str, from: usize, columns: usize, count: usize) -> Option<usize> {
    let row_start = from - from % columns;
    let row_end = row_start + columns - 1;
    Some(match key {
        "ArrowLeft" => from.saturating_sub(1).max(row_start),
        "ArrowRight" => row_end.min(from + 1),
        "ArrowUp" => from.checked_sub(columns).unwrap_or(from),
        "ArrowDown" if from + columns < count => from + columns,
        "ArrowDown" => from,
        "Home" => row_start,
        "End" => row_end,
        _ => return None,
    })
}
