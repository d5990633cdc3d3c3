//! “How often” in live traffic: the chart of the cards' rates. Its points are radio buttons that move the sliders.

use app_logic::edit::playground::Click;
use playground::live::{Measure, RateChart, lane_of};
use scene::shapes::geometry::Rect;
use text::tr;
use yew::prelude::*;

use super::grid::field_for;
use crate::app::context::{AppContext, AppProps, use_status};
use crate::components::results::caveat::use_caveat;
use crate::paint::{render_shapes, svg_number};
use crate::platform::{self, files};

/// The chart, with the choice of what it counts and the buttons that save it.
#[component]
pub fn TrafficChart(props: &AppProps) -> Html {
    let app = &use_status(&props.app);
    let store = app.store();
    let measure = use_state_eq(|| Measure::Lane(lane_of(store.selection.chosen())));
    let saved = use_state(String::new);
    let caveat = use_caveat(store.scenario.clone());
    let in_force = store
        .live_traffic()
        .and(store.status())
        .map(|status| status.settings);
    let drawn = use_memo(
        (in_force, store.rates.batches, *measure),
        |(in_force, ..)| {
            let chart = RateChart::of(in_force.as_ref()?);
            Some((
                chart.draw(&store.rates, *measure),
                chart.progress(&store.rates),
                chart,
            ))
        },
    );
    let Some((drawing, (made, of), chart)) = &*drawn else {
        return Html::default();
    };
    let onchange = {
        let measure = measure.setter();
        Callback::from(move |event: Event| {
            if let Some(index) = platform::changed::<usize>(&event) {
                measure.set(Measure::ALL[index]);
            }
        })
    };
    let (here, columns, count) = (chart.here, chart.columns, chart.points.len());
    let onkeydown = app.run_callback(move |app, event: KeyboardEvent| {
        if let Some(point) = field_for(&event.key(), here, columns, count) {
            event.prevent_default();
            go_to(app, point);
            platform::focus_on(&format!(".rate-chart [data-point='{point}']"));
        }
    });
    let point = |(index, (Rect { x, y, w, h }, words)): (usize, &(Rect, String))| {
        html! {
            <rect
                class="hit" role="radio" data-point={index.to_string()} aria-label={words.clone()}
                x={svg_number(*x)} y={svg_number(*y)} width={svg_number(*w)} height={svg_number(*h)}
                aria-checked={(index == here).to_string()} tabindex={if index == here { "0" } else { "-1" }}
                onclick={app.callback(move |app| go_to(app, index))}
            />
        }
    };
    let save = |words: &'static str, is_png: bool| {
        let (drawn, saved, name) = (drawn.clone(), saved.setter(), measure.name());
        let onclick = Callback::from(move |_: MouseEvent| {
            if let Some((drawing, ..)) = &*drawn {
                let saved = saved.clone();
                let told = Callback::from(move |words| saved.set(words));
                files::save_chart(drawing, name, is_png, &told);
            }
        });
        html! { <button type="button" {onclick}>{ words }</button> }
    };
    let [width, height] = [drawing.width, drawing.height].map(svg_number);
    html! {
        <div class="how-often">
            <h2>{ tr!("How many reads go wrong?") }</h2>
            { caveat }
            <select aria-label={tr!("Which reads")} {onchange}>
                for (index, each) in Measure::ALL.into_iter().enumerate() {
                    <option value={index.to_string()} selected={each == *measure}>{ each.name() }</option>
                }
            </select>
            <div class="rate-chart" aria-busy={(made < of).to_string()}>
                <svg class="scene" viewBox={format!("0 0 {width} {height}")} {width} {height} role="radiogroup" aria-label={measure.name()} {onkeydown}>
                    <g aria-hidden="true">{ render_shapes(&drawing.shapes) }</g>
                    { for drawing.points.iter().enumerate().map(point) }
                </svg>
            </div>
            <progress class={(made == of).then_some("done")} max={of.to_string()} value={made.to_string()} aria-label={tr!("Runs made")}></progress>
            <div class="row">
                { save(tr!("Save as PNG"), true) }{ save(tr!("Save as SVG"), false) }
                <span role="status">{ &*saved }</span>
            </div>
            <button type="button" class="all-figures" onclick={app.callback(AppContext::toggle_survey)}>{ tr!("All figures, in Compare") }</button>
        </div>
    }
}

/// Moves the sliders to a point. The traffic flows on.
fn go_to(app: &AppContext, point: usize) {
    let chart = app.store().live_traffic().map(RateChart::of);
    if let Some(there) = chart
        .filter(|it| it.here != point)
        .and_then(|it| it.points.into_iter().nth(point))
    {
        app.click(Click::Adjust(there, None));
    }
}
