//! Draws the marks on the timeline, such as violations and faults. [`playback::timeline_marks`] decides which there are.
//!
//! A click on a mark seeks to its time. Keyboard users step from event to event, or from violation to violation, instead.
//! A *violation* breaks a *promise* (a consistency guarantee). A *divergence* is where two compared runs begin to differ.
//! The `Strip` is the timeline's layout. Its *window*, from `left` to `right`, shows the time around the position of playback.

use playback::timeline_marks::{self, Mark, MarkShape};
use replication::primitives::time::SimTime;
use scene::timeline::Strip;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::paint::svg_number;
use app_logic::store::PanelTab;

/// The least distance between the marks of two violations of one run.
const VIOLATION_GAP_MIN_PX: f64 = 13.0;

/// The marks of the open run, and of the second run of a comparison. Outside the strip's window, there is only room for
/// violations and divergences.
pub fn marks(app: &AppContext, strip: &Strip) -> Html {
    let shows_all = shows_all_violations(app);
    // `forks` are the times at which other runs of the undo tree branch off this one.
    let mut marks = timeline_marks::marks(&app.run(), app.store().branches.forks(), shows_all);
    // An exam question must not reveal violations.
    marks.retain(|mark| !app.is_exam || mark.shape != MarkShape::Violation);
    let (mut last_violation_x, mut last_was_second_run) = (f64::MIN, false);
    let drawn = app.run().with_pacing(|pacing| {
        let drawn = marks.iter().filter_map(|mark| {
            let x = strip.scale.x(pacing, SimTime(mark.at_us));
            let is_in_window = (strip.left..=strip.right).contains(&x);
            match mark.shape {
                MarkShape::Violation => {
                    let is_crowded = (x - last_violation_x).abs() < VIOLATION_GAP_MIN_PX;
                    if is_crowded && last_was_second_run == mark.is_second_run {
                        return None;
                    }
                    (last_violation_x, last_was_second_run) = (x, mark.is_second_run);
                }
                MarkShape::Divergence => {}
                _ if !is_in_window => return None,
                _ => {}
            }
            Some(mark_view(mark, x, app))
        });
        drawn.collect::<Html>()
    });
    html! { <svg class="marks">{ drawn }</svg> }
}

/// Whether violations of promises that the story is not about are shown too.
pub fn shows_all_violations(app: &AppContext) -> bool {
    app.store().panel == Some(PanelTab::Why)
}

fn mark_view(mark: &Mark, x: f64, app: &AppContext) -> Html {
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
