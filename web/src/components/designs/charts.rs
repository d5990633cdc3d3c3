//! The charts of the Compare page. Each chart has one plot for each *design*, a replication configuration to compare.
//!
//! Labels are HTML text and coordinates are percentages, so the charts fit any screen or paper.
//! A plot has *readings* (values with bars), and may have a curve. The class `c0`, `c1`, … gives a design its colour.

use app_logic::survey::DesignRow;
use replication::survey::Survey;
use scene::survey::{CurvePaths, DesignChart, IntervalBar, Reading, Tick, charts};
use text::tr;
use yew::prelude::*;

use crate::paint::svg_number;

/// All charts. `surveys` has the statistics of each design over many seeds.
pub fn all(designs: &[DesignRow], surveys: &[&Survey]) -> Html {
    let charts = charts(surveys);
    html! {
        <div class="cost-charts" data-charts={charts.len().to_string()} data-designs={designs.len().to_string()}>
            for chart in &charts { { chart_view(chart, designs) } }
        </div>
    }
}

fn chart_view(chart: &DesignChart, designs: &[DesignRow]) -> Html {
    html! {
        <figure key={chart.title} class="cost-chart" aria-label={tr(chart.title)}>
            <figcaption><b>{ tr(chart.title) }</b>{ " " }<span>{ &chart.subtitle }</span></figcaption>
            for (index, (plot, design)) in chart.plots.iter().zip(designs).enumerate() {
                <div class={format!("design-plot c{index}")}>
                    if designs.len() > 1 { <b class="design">{ &design.label }</b> }
                    <div class="readings">
                        for reading in &plot.readings { { reading_view(reading, design) } }
                        if let Some(paths) = &plot.curve { { curve(paths, &chart.ticks) } }
                    </div>
                </div>
            }
            <svg class="ticks" aria-hidden="true">{ for chart.ticks.iter().map(tick) }</svg>
        </figure>
    }
}

fn reading_view(reading: &Reading, design: &DesignRow) -> Html {
    // A value is empty if no run has measured it: either there are no runs yet, or they have nothing to measure.
    let value = match reading.value.as_str() {
        "" if design.survey.seeds.is_empty() => "…",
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
    // Lines along the top and the bottom, and a vertical line at each tick.
    let grid = ticks
        .iter()
        .fold("M0 0H100M0 100H100".to_owned(), |path, tick| {
            path + "M" + &svg_number(tick.position) + " 0V100"
        });
    html! {
        <div class="by-time" role="img" aria-label={curve.description.clone()}>
            <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
                <path class="grid" d={grid}/>
                <path class="band" d={curve.band.clone()}/>
                <path class="curve" d={curve.line.clone()}/>
            </svg>
            if !curve.line.is_empty() { <small>{ &curve.top_label }</small> }
        </div>
    }
}

fn tick(tick: &Tick) -> Html {
    // A label near an edge is aligned inwards.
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
