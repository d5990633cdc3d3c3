//! The tab “How often” for live traffic (the playground's continuous workload): a chart of violation rates over slider settings.
//!
//! Each point is a radio button, which moves the sliders to its settings.

use app_logic::edit::playground::Click;
use playground::live::{Measure, RateChart, lane_of};
use scene::shapes::geometry::Rect;
use text::tr;
use yew::prelude::*;

use super::grid::cell_for_key;
use crate::app::context::{AppContext, AppProps, use_status};
use crate::components::results::caveat::use_caveat;
use crate::paint::{render_shapes, svg_number};
use crate::platform::{self, files};

/// The chart, with the choice of what it counts and the buttons that save it.
#[component]
pub fn TrafficChart(props: &AppProps) -> Html {
    let app = &use_status(&props.app);
    let store = app.store();
    // Which reads the chart counts. At first, those that break the chosen read guarantee, whose index is called its lane.
    let measure = use_state_eq(|| Measure::Lane(lane_of(store.selection.chosen_promise())));
    let status_text = use_state(String::new);
    let caveat = use_caveat(store.scenario.clone());
    // The playground's settings at the position of playback. `None` outside live traffic.
    let settings = store
        .live_traffic()
        .and(store.status())
        .map(|status| status.settings.clone());
    // `batches` changes whenever workers report more runs.
    let rendered = use_memo(
        (settings, store.rates.batches, *measure),
        |(settings, ..)| {
            let chart = RateChart::around(settings.as_ref()?);
            Some((
                chart.draw(&store.rates, *measure),
                chart.progress(&store.rates),
                chart,
            ))
        },
    );
    let Some((drawing, (done, total), chart)) = &*rendered else {
        return Html::default();
    };
    let onchange = {
        let measure = measure.setter();
        Callback::from(move |event: Event| {
            if let Some(index) = platform::event_value::<usize>(&event) {
                measure.set(Measure::ALL[index]);
            }
        })
    };
    let (current, columns, count) = (chart.current, chart.columns, chart.points.len());
    let onkeydown = app.run_callback(move |app, event: KeyboardEvent| {
        if let Some(point) = cell_for_key(&event.key(), current, columns, count) {
            event.prevent_default();
            select_point(app, point);
            platform::focus_on(&format!(".rate-chart [data-point='{point}']"));
        }
    });
    let point = |(index, (Rect { x, y, w, h }, text)): (usize, &(Rect, String))| {
        html! {
            <rect
                class="hit" role="radio" data-point={index.to_string()} aria-label={text.clone()}
                x={svg_number(*x)} y={svg_number(*y)} width={svg_number(*w)} height={svg_number(*h)}
                aria-checked={(index == current).to_string()} tabindex={if index == current { "0" } else { "-1" }}
                onclick={app.callback(move |app| select_point(app, index))}
            />
        }
    };
    let save_button = |text: &'static str, is_png: bool| {
        let (rendered, status_text, name) =
            (rendered.clone(), status_text.setter(), measure.name());
        let onclick = Callback::from(move |_: MouseEvent| {
            if let Some((drawing, ..)) = &*rendered {
                let status_text = status_text.clone();
                let on_status = Callback::from(move |text| status_text.set(text));
                files::save_chart(drawing, name, is_png, &on_status);
            }
        });
        html! { <button type="button" {onclick}>{ text }</button> }
    };
    let [width, height] = [drawing.width, drawing.height].map(svg_number);
    html! {
        <div class="how-often">
            <h2>{ tr!("How many reads go wrong?") }</h2>
            { caveat }
            <select aria-label={tr!("Which reads")} {onchange}>
                for (index, option) in Measure::ALL.into_iter().enumerate() {
                    <option value={index.to_string()} selected={option == *measure}>{ option.name() }</option>
                }
            </select>
            <div class="rate-chart" aria-busy={(done < total).to_string()}>
                <svg class="scene" viewBox={format!("0 0 {width} {height}")} {width} {height} role="radiogroup" aria-label={measure.name()} {onkeydown}>
                    <g aria-hidden="true">{ render_shapes(&drawing.shapes) }</g>
                    { for drawing.points.iter().enumerate().map(point) }
                </svg>
            </div>
            <progress class={(done == total).then_some("done")} max={total.to_string()} value={done.to_string()} aria-label={tr!("Runs made")}></progress>
            <div class="row">
                { save_button(tr!("Save as PNG"), true) }{ save_button(tr!("Save as SVG"), false) }
                <span role="status">{ &*status_text }</span>
            </div>
            <button type="button" class="all-figures" onclick={app.callback(AppContext::toggle_survey)}>{ tr!("All figures, in Compare") }</button>
        </div>
    }
}

/// Moves the sliders to the settings of a point, without stopping the traffic.
fn select_point(app: &AppContext, point: usize) {
    let chart = app.store().live_traffic().map(RateChart::around);
    if let Some(target) = chart
        .filter(|chart| chart.current != point)
        .and_then(|chart| chart.points.into_iter().nth(point))
    {
        let dragged_slider = None;
        app.click(Click::Adjust(target, dragged_slider));
    }
}
