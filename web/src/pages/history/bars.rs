//! Draws the operations that prove a verdict on a *history* (a log of client operations), as bars over time.

use app_logic::history_report::{Drawing, ROW_HEIGHT, row_shapes};
use yew::prelude::*;

use crate::paint::{render_shapes, svg_number};
use crate::platform::observers::use_size;

#[derive(PartialEq, Properties)]
pub struct ProofBarsProps {
    pub drawing: Drawing,
}

/// A lane for each session. The bars fill the available width, and scroll if that is too little for their labels.
#[component]
pub fn ProofBars(ProofBarsProps { drawing }: &ProofBarsProps) -> Html {
    // The width for the bars is measured on the axis, which is in the same column, and exists in every drawing.
    let axis = use_node_ref();
    let (column_width, _) = use_size(&axis, |_is_visible| {});
    let width = column_width.max(drawing.width_min as f64);
    // A printer may have less width than the screen had, and then scales the bars down.
    let view_box = format!("0 0 {} {}", svg_number(width), svg_number(ROW_HEIGHT));
    html! {
        <div class="lanes-of-proof" tabindex="0" role="img" aria-label={drawing.words.clone()}>
            for lane in &drawing.lanes {
                <b>{ &lane.name }</b>
                <div>
                    for row in &lane.rows {
                        <svg width={drawing.width_min.to_string()} height={svg_number(ROW_HEIGHT)} viewBox={view_box.clone()} preserveAspectRatio="xMinYMid" aria-hidden="true">
                            { render_shapes(&row_shapes(row, width)) }
                        </svg>
                    }
                </div>
            }
            <small ref={axis}>{ &drawing.axis }</small>
        </div>
    }
}
