//! The diagram as SVG.

use std::rc::Rc;

use scene::diagram::{Bracket, DiagramItem, Light, evidence, joined};
use scene::{Diagram as Picture, Shape};
use yew::prelude::*;

use super::Seen;
use crate::paint::shapes;

/// The whole drawing. `lit` is what the visitor points at, and everything that is highlighted with it.
pub fn drawing(all: &Rc<Seen>, lit: Option<&(DiagramItem, Light)>) -> Html {
    let picture = &all.picture;
    let chosen = |what| lit.is_some_and(|(chosen, _)| *chosen == what);
    html! {
        <>
            <Ground seen={all.clone()} lit={lit.cloned()}/>
            // This covers the part after the cursor.
            { shapes(picture.future().as_slice()) }
            if let Some((_, light)) = lit {
                { things(picture, lit, true) }
                <g class="evidence">{ shapes(&evidence(&light.evidence)) }</g>
            }
            for each in picture.brackets.iter() { { bracket(each, chosen(DiagramItem::Violation(each.number))) } }
            { shapes(&picture.cursor()) }
        </>
    }
}

/// The part of the drawing that stays the same while the cursor moves.
#[derive(Properties)]
struct GroundProps {
    seen: Rc<Seen>,
    lit: Option<(DiagramItem, Light)>,
}

impl PartialEq for GroundProps {
    fn eq(&self, other: &Self) -> bool {
        let (one, two) = (&self.seen.picture, &other.seen.picture);
        self.lit == other.lit && one.is_same_at_another_cursor(two)
    }
}

#[component]
fn Ground(props: &GroundProps) -> Html {
    let picture = &props.seen.picture;
    html! {
        <>
            { shapes(&picture.ground()) }
            for each in picture.breaks.iter() { <g class="break">{ shapes(&each.shapes()) }</g> }
            { things(picture, props.lit.as_ref(), false) }
            { shapes(&picture.names()) }
        </>
    }
}

/// Messages and events: either the highlighted ones, or all others.
fn things(picture: &Picture, lit: Option<&(DiagramItem, Light)>, are_lit: bool) -> Html {
    let is_meant = |seq| lit.is_some_and(|(_, light)| light.is_on(seq)) == are_lit;
    let chosen = |what| lit.is_some_and(|(chosen, _)| *chosen == what);
    let class = match (are_lit, lit.is_some()) {
        (true, _) => "things lit",
        (false, true) => "things dimmed",
        (false, false) => "things",
    };
    let lines = || picture.lines.iter().filter(|line| is_meant(line.seq));
    let mut all: Vec<Shape> = match are_lit {
        true => lines()
            .map(|line| line.line(chosen(DiagramItem::Message(line.seq))))
            .collect(),
        false => joined(lines()),
    };
    all.extend(lines().flat_map(|line| line.ends()));
    let dots = picture.dots.iter().filter(|dot| is_meant(dot.seq));
    all.extend(dots.map(|dot| dot.shape(chosen(DiagramItem::Event(dot.seq)))));
    html! { <g {class}>{ shapes(&all) }</g> }
}

/// A broken promise: a bracket over its evidence, with its name.
fn bracket(bracket: &Bracket, chosen: bool) -> Html {
    html! {
        <g class={classes!("bracket", chosen.then_some("chosen"))} data-violation={bracket.number.to_string()}>
            { shapes(&bracket.shapes()) }
        </g>
    }
}
