//! Renders the space-time diagram as SVG, and dims the messages that are not highlighted.

use std::rc::Rc;

use replication::trace::Seq;
use scene::diagram::{Arrow, DiagramItem, merge_arrows};
use yew::prelude::*;

use super::DiagramLayout;
use crate::paint::render_shapes;

#[derive(Properties)]
pub struct DrawingProps {
    pub layout: Rc<DiagramLayout>,
    /// The item that the user points at, and the sorted trace records that are highlighted with it.
    pub highlight: Option<(DiagramItem, Vec<Seq>)>,
}

impl PartialEq for DrawingProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.layout, &other.layout) && self.highlight == other.highlight
    }
}

/// Everything but the cursor, which marks the position of playback. Each message is an arrow.
#[component]
pub fn DiagramShapes(props: &DrawingProps) -> Html {
    let picture = &props.layout.picture;
    let highlight = props.highlight.as_ref();
    let (item, seqs) = highlight.map(|(item, seqs)| (*item, seqs)).unzip();
    let is_highlighted =
        |arrow: &&Arrow| seqs.is_some_and(|seqs| seqs.binary_search(&arrow.seq).is_ok());
    let (highlighted, others): (Vec<_>, Vec<_>) = picture.arrows.iter().partition(is_highlighted);
    let is_chosen = |arrow: &Arrow| item == Some(DiagramItem::Message(arrow.seq));
    html! {
        <>
            { render_shapes(&picture.background) }
            <g class={classes!("things", (!highlighted.is_empty()).then_some("dimmed"))}>{ render_shapes(&merge_arrows(others.into_iter())) }</g>
            <g class="things lit">
                for arrow in highlighted { <g class={is_chosen(arrow).then_some("chosen")}>{ render_shapes(&arrow.shapes()) }</g> }
            </g>
            { render_shapes(&picture.bars) }
            // The labels as they are at the end of the run.
            <g class="lane-words">{ render_shapes(&picture.labels_at(u64::MAX)) }</g>
        </>
    }
}
