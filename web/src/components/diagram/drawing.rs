//! The diagram as SVG.

use std::rc::Rc;

use replication::trace::Seq;
use scene::diagram::{DiagramItem, Slant, joined};
use yew::prelude::*;

use super::Seen;
use crate::paint::render_shapes;

/// A diagram, and what is highlighted in it.
#[derive(Properties)]
pub struct DrawingProps {
    /// The diagram.
    pub seen: Rc<Seen>,
    /// What the visitor points at, and the records that are highlighted with it, in order.
    pub lit: Option<(DiagramItem, Vec<Seq>)>,
}

impl PartialEq for DrawingProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.seen, &other.seen) && self.lit == other.lit
    }
}

/// Everything but the cursor.
#[component]
pub fn DiagramShapes(props: &DrawingProps) -> Html {
    let picture = &props.seen.picture;
    let (what, seqs) = props.lit.as_ref().map(|(what, seqs)| (*what, seqs)).unzip();
    let is_lit = |line: &&Slant| seqs.is_some_and(|seqs| seqs.binary_search(&line.seq).is_ok());
    let (lit, others): (Vec<&Slant>, Vec<&Slant>) = picture.lines.iter().partition(is_lit);
    let is_chosen = |line: &Slant| what == Some(DiagramItem::Message(line.seq));
    html! {
        <>
            { render_shapes(&picture.ground) }
            <g class={classes!("things", (!lit.is_empty()).then_some("dimmed"))}>{ render_shapes(&joined(others.into_iter())) }</g>
            <g class="things lit">
                for line in lit { <g class={is_chosen(line).then_some("chosen")}>{ render_shapes(&line.shapes()) }</g> }
            </g>
            { render_shapes(&picture.bars) }
            <g class="lane-words">{ render_shapes(&picture.words(u64::MAX)) }</g>
        </>
    }
}
