//! The measurements of the run up to the cursor (the position of playback), as bars and charts. They are a section of the Why tab.

use narration::ending::describe_early_stop;
use scene::ChartData;
use scene::charts::{Chart, ChartRow, ChartShape, Measure, PLOT_H, PLOT_W, recovery};
use text::language::sentences;
use text::tr;
use yew::prelude::*;

use crate::app::context::{TickProps, use_ticks};
use crate::paint::svg_number;

/// A few bars, and the charts.
#[component]
pub fn Measured(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let data = use_mut_ref(ChartData::default);
    let (stopped, measures, charts) = app.with_run(|run, index| {
        let mut data = data.borrow_mut();
        data.update(run);
        // The trilemma is durability, write latency and availability. `recovery` adds the recovery time and the recovery point.
        let measures = scene::trilemma(run, index, &data);
        let measures: Vec<Measure> = measures.into_iter().chain(recovery(run, &data)).collect();
        (
            describe_early_stop(run),
            measures,
            scene::charts(run, &data),
        )
    });
    html! {
        <div class="measured">
            if let Some(stopped) = stopped {
                <p class="stopped-early">{ sentences(&[&*stopped, tr!("All numbers cover only that time.")]) }</p>
            }
            <div class="trilemma">{ for measures.iter().map(measure) }</div>
            { for charts.iter().map(chart) }
        </div>
    }
}

/// A bar. A click on it explains the measurement.
fn measure(measure: &Measure) -> Html {
    let share = measure.share.unwrap_or(0.0);
    html! {
        <details key={measure.title} class={format!("measure {}", measure.tone.class())}>
            <summary>
                <span class="what">{ measure.title }</span>
                { " " }
                <b>{ &measure.value }</b>
                <svg viewBox="0 0 100 6" preserveAspectRatio="none" aria-hidden="true">
                    <rect width="100" height="6" class="ground"/>
                    <rect width={svg_number(share * 100.0)} height="6" class="bar"/>
                </svg>
            </summary>
            <p>{ &measure.explanation }</p>
        </details>
    }
}

fn chart(chart: &Chart) -> Html {
    html! {
        <table key={chart.id} class="chart" data-chart={chart.id}>
            <caption>
                <b>{ chart.title }</b>
                <span>{ &chart.summary }</span>
            </caption>
            <tbody>{ for chart.rows.iter().map(|row| chart_row(row, chart.cursor)) }</tbody>
            <tfoot aria-hidden="true">
                <tr>
                    <td/>
                    <td class="ends"><span>{ &chart.axis_labels[0] }</span><span>{ &chart.axis_labels[1] }</span></td>
                    <td/>
                </tr>
            </tfoot>
        </table>
    }
}

fn chart_row(row: &ChartRow, cursor: Option<f64>) -> Html {
    let (w, h) = (PLOT_W.to_string(), PLOT_H.to_string());
    html! {
        <tr>
            <th scope="row">{ &row.name }</th>
            <td class="plot">
                <svg viewBox={format!("0 0 {w} {h}")} preserveAspectRatio="none" aria-hidden="true">
                    { for row.shapes.iter().map(shape) }
                    if let Some(x) = cursor.map(|share| share * f64::from(PLOT_W)) {
                        <rect x={svg_number(x)} width={svg_number(f64::from(PLOT_W) - x)} height={h.clone()} class="future"/>
                        <path d={format!("M{} 0V{h}", svg_number(x))} class="cursor-line"/>
                    }
                </svg>
            </td>
            <td class={format!("value {}", row.tone.class())}>{ &row.value }</td>
        </tr>
    }
}

fn shape(shape: &ChartShape) -> Html {
    match shape {
        ChartShape::Area { path, tone } => {
            html! { <path d={path.clone()} class={classes!("area", tone.class())}/> }
        }
        ChartShape::Marks { path, tone } => {
            html! { <path d={path.clone()} class={classes!("marks", tone.class())}/> }
        }
        ChartShape::Bar { w, tone } => {
            html! { <rect y="4" width={svg_number(*w)} height="12" class={classes!("load", tone.class())}/> }
        }
        ChartShape::Line { x } => {
            html! { <path d={format!("M{} 0V{PLOT_H}", svg_number(*x))} class="percentile"/> }
        }
    }
}
