//! The map as a table of buttons. It is one stop for the Tab key, and the arrow keys move within it.

use app_logic::edit::common::move_sliders;
use app_logic::slider_map::{FieldFinding, SliderMap};
use app_logic::survey::has_same_runs;
use playground::Parameter;
use text::tr;
use yew::prelude::*;

use super::map_work::with_map;
use crate::app::context::AppContext;
use crate::platform;

/// With more columns, a field has no room for “%”.
const ROOMY_COLUMNS: usize = 7;

/// The properties of the grid.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context.
    pub app: AppContext,
    /// What each field says.
    pub findings: Vec<FieldFinding>,
}

/// The fields, with W beside them and the other slider below.
#[component]
pub fn Grid(props: &Props) -> Html {
    let cursor = use_state_eq(|| None::<usize>);
    with_map(|map| {
        let (axes, count) = (&map.axes, props.findings.len());
        let width = axes.columns.len();
        let stop = cursor.filter(|field| *field < count).unwrap_or(map.here);
        let row = |(row, (w, findings)): (usize, (&u32, &[FieldFinding]))| {
            let fields = findings.iter().zip(row * width..);
            html! {
                <tr>
                    if axes.has_w() {
                        <th scope="row">if let Some(mode) = axes.mode(*w) { <small>{ mode.name() }</small>{ " " } }{ w }</th>
                    }
                    for (finding, field) in fields {
                        <td>{ button(&props.app, map, field, *finding, field == stop, cursor.setter()) }</td>
                    }
                </tr>
            }
        };
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            if let Some(field) = field_for(&event.key(), stop, width, count) {
                event.prevent_default();
                platform::focus_on(&format!(".slider-map [value='{field}']"));
            }
        });
        let across = if axes.across == Parameter::Lag {
            tr!("Lag (ms)")
        } else {
            "R"
        };
        html! {
            <div class={classes!("slider-map", (width > ROOMY_COLUMNS).then_some("dense"))}>
                <table role="grid" aria-label={tr!("Runs that break the promise, in percent")} {onkeydown}>
                    <tbody>{ for axes.rows.iter().zip(props.findings.chunks(width)).enumerate().map(row) }</tbody>
                    <tfoot>
                        <tr>
                            if axes.has_w() { <th scope="col" class="axis">{ "W" }<span aria-hidden="true">{ "↑" }</span></th> }
                            for value in &axes.columns { <th scope="col">{ value }</th> }
                        </tr>
                    </tfoot>
                </table>
                <p class="axis">{ across }<span aria-hidden="true">{ " →" }</span>if width > ROOMY_COLUMNS { <small>{ tr!("Fields are in %") }</small> }</p>
            </div>
        }
    })
}

fn button(
    app: &AppContext,
    map: &SliderMap,
    field: usize,
    finding: FieldFinding,
    is_stop: bool,
    cursor: UseStateSetter<Option<usize>>,
) -> Html {
    let is_here = field == map.here;
    let is_near = is_here && !map.is_exact;
    let is_share = matches!(finding, FieldFinding::Broken { .. });
    let (mut position, mut words) = (map.axes.name(field), finding.words());
    if is_near {
        position = tr!("{position} (nearest to your lag)");
    }
    if is_share {
        words = tr!("{share}, {words}", share = finding.sign() + " %");
    }
    let name = tr!("{position}: {words}");
    let class = match finding {
        FieldFinding::Kept { .. } => "none".to_owned(),
        FieldFinding::Broken { hits, runs, .. } => format!("some s{}", hits * 4 / runs),
        _ => String::new(),
    };
    html! {
        <button
            type="button"
            class={classes!(class, is_near.then_some("near"))}
            value={field.to_string()}
            tabindex={if is_stop { "0" } else { "-1" }}
            aria-current={is_here.then_some("true")}
            aria-label={name.clone()}
            title={name}
            onfocus={move |_| cursor.set(Some(field))}
            onclick={app.callback(move |app| go_to(app, field))}
        >{ finding.sign() }if is_share { <small>{ " %" }</small> }</button>
    }
}

/// Gives the run the settings of a field. Its seed stays.
fn go_to(app: &AppContext, field: usize) {
    let now = &app.store().scenario;
    match with_map(|map| map.axes.scenario(field)) {
        Some(there) if has_same_runs(&there, now) => {}
        Some(there) => app.edit(&|state| move_sliders(state, &there)),
        None => app.show_error(tr!("This field does not fit the other settings.").to_owned()),
    }
}

/// The field to which a key leads.
pub(super) fn field_for(key: &str, from: usize, width: usize, count: usize) -> Option<usize> {
    let first = from - from % width;
    let last = first + width - 1;
    Some(match key {
        "ArrowLeft" => from.saturating_sub(1).max(first),
        "ArrowRight" => last.min(from + 1),
        "ArrowUp" => from.checked_sub(width).unwrap_or(from),
        "ArrowDown" if from + width < count => from + width,
        "ArrowDown" => from,
        "Home" => first,
        "End" => last,
        _ => return None,
    })
}
