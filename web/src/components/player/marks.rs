//! Draws the marks on the time line, which [`playback::marks`] names.
//!
//! A click goes to the moment of a mark. With the keyboard, visitors go from event to event, or from one broken promise
//! to the next.

use playback::marks::{self, Mark, MarkShape};
use replication::primitives::time::SimTime;
use scene::timeline::Strip;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::paint::svg_number;
use app_logic::store::PanelTab;

/// The least distance between two marks of violations, in pixels.
const APART: f64 = 13.0;

/// The marks of a context's run, and of the one beside it. The strip's margins only have room for the important ones.
pub fn marks(app: &AppContext, strip: &Strip) -> Html {
    let mut marks = marks::marks(&app.run(), app.store().branches.forks(), shows_all(app));
    marks.retain(|mark| !app.is_exam || mark.shape != MarkShape::Violation);
    let mut last = (f64::MIN, false);
    let drawn = app.run().with_pacing(|pacing| {
        let drawn = marks.iter().filter_map(|each| {
            let x = strip.scale.x(pacing, SimTime(each.at_us));
            let is_in_window = (strip.left..=strip.right).contains(&x);
            match each.shape {
                MarkShape::Violation
                    if (x - last.0).abs() < APART && last.1 == each.is_second_run =>
                {
                    return None;
                }
                MarkShape::Violation => last = (x, each.is_second_run),
                MarkShape::Divergence => {}
                _ if !is_in_window => return None,
                _ => {}
            }
            Some(mark(each, x, app))
        });
        drawn.collect::<Html>()
    });
    html! { <svg class="marks">{ drawn }</svg> }
}

/// Whether broken promises that the story is not about are shown too.
pub fn shows_all(app: &AppContext) -> bool {
    app.store().panel == Some(PanelTab::Why)
}

fn mark(mark: &Mark, x: f64, app: &AppContext) -> Html {
    let (class, d) = mark.shape.class_and_path();
    let at = SimTime(mark.at_us);
    html! {
        <svg x={svg_number(x)} y={mark.is_second_run.then_some("100%")} overflow="visible">
            <g class={mark.is_second_run.then_some("below")} onclick={app.run_callback(move |app, _| app.pause_at(at))}>
                <title>{ &mark.label }</title>
                <path class="hit" d={mark.shape.hit_area_path()}/>
                <path {class} {d}/>
            </g>
        </svg>
    }
}
