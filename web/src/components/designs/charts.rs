//! The charts of the Compare page. Each chart has one plot for each design (a [`Line`] of the table).
//!
//! Labels are HTML text and coordinates are percentages, so the charts fit any screen or paper.

use app_logic::survey::DesignRow;
use replication::survey::Survey;
use scene::survey::{CurvePaths, DesignChart, IntervalBar, Reading, Tick, charts};
use text::tr;
use yew::prelude::*;

use crate::paint::svg_number;

/// All charts. `surveys` has the statistics of each line.
pub fn all(lines: &[DesignRow], surveys: &[&Survey]) -> Html {
    let charts = charts(surveys);
    html! {
        <div class="cost-charts" data-charts={charts.len().to_string()} data-designs={lines.len().to_string()}>
            for chart in &charts { { chart_view(chart, lines) } }
        </div>
    }
}

fn chart_view(chart: &DesignChart, lines: &[DesignRow]) -> Html {
    html! {
        <figure key={chart.title} class="cost-chart" aria-label={tr(chart.title)}>
            <figcaption><b>{ tr(chart.title) }</b>{ " " }<span>{ &chart.subtitle }</span></figcaption>
            for (index, (plot, line)) in chart.plots.iter().zip(lines).enumerate() {
                <div class={format!("design-plot c{index}")}>
                    if lines.len() > 1 { <b class="design">{ &line.label }</b> }
                    <div class="readings">
                        for reading in &plot.readings { { reading_view(reading, line) } }
                        if let Some(paths) = &plot.curve { { curve(paths, &chart.ticks) } }
                    </div>
                </div>
            }
            <svg class="ticks" aria-hidden="true">{ for chart.ticks.iter().map(tick) }</svg>
        </figure>
    }
}

fn reading_view(reading: &Reading, line: &DesignRow) -> Html {
    let value = match reading.value.as_str() {
        "" if line.survey.seeds.is_empty() => "…",
        "" => "–",
        value => value,
    };
    html! {
        <div class="reading">
            <span>{ reading.label }{ " " }<b>{ value }</b>{ " " }<small>{ &reading.note }</small></span>
            if let Some(value) = reading.bar {
                <svg aria-hidden="true">
                    if let Some(tail) = reading.tail { { bar("p99", tail) } }
                    { bar("estimate", value) }
                </svg>
            }
        </div>
    }
}

/// A bar with its confidence interval. The interval is drawn below the bar, where it is visible on any colour.
fn bar(class: &'static str, IntervalBar { value, low, high }: IntervalBar) -> Html {
    html! {
        <g {class}>
            <rect width={percent(value)} height="12"/>
            <line x1={percent(low)} x2={percent(high)} y1="15" y2="15"/>
        </g>
    }
}

fn curve(curve: &CurvePaths, ticks: &[Tick]) -> Html {
    html! {
        <div class="by-time" role="img" aria-label={curve.description.clone()}>
            <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
                <path class="grid" d={ticks.iter().fold("M0 0H100M0 100H100".to_owned(), |d, tick| d + "M" + &svg_number(tick.position) + " 0V100")}/>
                <path class="band" d={curve.band.clone()}/>
                <path class="curve" d={curve.line.clone()}/>
            </svg>
            if !curve.line.is_empty() { <small>{ &curve.top_label }</small> }
        </div>
    }
}

fn tick(tick: &Tick) -> Html {
    let anchor = match tick.position {
        ..5.0 => "start",
        92.0.. => "end",
        _ => "middle",
    };
    html! { <text x={percent(tick.position)} y="14" text-anchor={anchor}>{ &tick.label }</text> }
}

fn percent(value: f64) -> String {
    svg_number(value) + "%"
}
