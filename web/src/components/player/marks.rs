//! Draws the marks on the time line, which [`controls::playback::marks`] names.
//!
//! A click goes to the moment of a mark. With the keyboard, visitors go from event to event, or from one broken promise
//! to the next.

use controls::playback::marks::{self, Mark, MarkShape};
use replication::primitives::time::SimTime;
use scene::timeline::Scale;
use yew::prelude::*;

use crate::app::context::AppContext;
use crate::app::store::PanelTab;
use crate::paint::number;

/// The marks of a context's run, and of the one beside it.
pub fn marks(app: &AppContext, scale: Scale<'_>) -> Html {
    let mut marks = marks::marks(app.player(), &app.store().branches, shows_all(app));
    marks.retain(|mark| !app.is_exam || mark.shape != MarkShape::Broken);
    html! { <svg class="marks">{ for marks.iter().map(|each| mark(each, scale, app)) }</svg> }
}

/// Whether broken promises that the story is not about are shown too.
pub fn shows_all(app: &AppContext) -> bool {
    app.store().panel == Some(PanelTab::Why)
}

/// A place on the time line, from 0 to 1, as a length for SVG.
pub fn percent(place: f64) -> String {
    format!("{}%", number(place * 100.0))
}

fn mark(mark: &Mark, scale: Scale<'_>, app: &AppContext) -> Html {
    let (class, d) = mark.shape.drawn();
    let at = SimTime(mark.at_us);
    html! {
        <svg x={percent(scale.place(at))} y={mark.below.then_some("100%")} overflow="visible">
            <g class={mark.below.then_some("below")} onclick={app.does(move |app| app.wait_at(at))}>
                <title>{ &mark.words }</title>
                <path class="hit" d={mark.shape.hit()}/>
                <path {class} {d}/>
            </g>
        </svg>
    }
}
