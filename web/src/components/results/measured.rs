//! The measurements up to the cursor.

use narration::ending::stopped_early;
use scene::charts::{Chart, ChartRow, ChartShape, Measure, PLOT_H, PLOT_W, recovery};
use scene::{ChartData, Tone};
use text::language::sentences;
use text::tr;
use yew::prelude::*;

use crate::app::context::{TickProps, use_ticks};
use crate::paint::svg_number;

/// A few bars, and the charts.
#[component]
pub fn Measured(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let tally = use_mut_ref(ChartData::default);
    let (stopped, measures, charts) = app.with(|run, index| {
        let mut tally = tally.borrow_mut();
        tally.update(run);
        let measures = scene::trilemma(run, index, &tally);
        let measures: Vec<Measure> = measures.into_iter().chain(recovery(run, &tally)).collect();
        (stopped_early(run), measures, scene::charts(run, &tally))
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
            <p>{ &measure.how }</p>
        </details>
    }
}

fn chart(chart: &Chart) -> Html {
    html! {
        <table key={chart.id} class="chart" data-chart={chart.id}>
            <caption>
                <b>{ chart.title }</b>
                <span>{ &chart.sentence }</span>
            </caption>
            <tbody>{ for chart.rows.iter().map(|each| row(each, chart.cursor)) }</tbody>
            <tfoot aria-hidden="true">
                <tr>
                    <td/>
                    <td class="ends"><span>{ &chart.ends[0] }</span><span>{ &chart.ends[1] }</span></td>
                    <td/>
                </tr>
            </tfoot>
        </table>
    }
}

fn row(row: &ChartRow, cursor: Option<f64>) -> Html {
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
    let tone = |tone: &Tone| tone.class();
    match shape {
        ChartShape::Area { path, tone: of } => {
            html! { <path d={path.clone()} class={classes!("area", tone(of))}/> }
        }
        ChartShape::Marks { path, tone: of } => {
            html! { <path d={path.clone()} class={classes!("marks", tone(of))}/> }
        }
        ChartShape::Bar { w, tone: of } => {
            html! { <rect y="4" width={svg_number(*w)} height="12" class={classes!("load", tone(of))}/> }
        }
        ChartShape::Line { x } => {
            html! { <path d={format!("M{} 0V{PLOT_H}", svg_number(*x))} class="percentile"/> }
        }
    }
}
