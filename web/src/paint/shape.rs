//! Draws the scene's shapes with Yew.

use scene::picture::geometry::{Rect, tenths};
use scene::{Form, Shape};
use yew::prelude::*;

/// Shapes, from the lowest to the highest.
///
/// Consecutive shapes of one kind have a list of their own. So if one is added, the shapes of other kinds keep their
/// elements.
pub fn shapes(all: &[Shape]) -> Html {
    let kind = |shape: &Shape| match shape.form {
        Form::Rect(..) => 0,
        Form::Circle(..) => 1,
        Form::Path(..) | Form::Line(..) => 2,
        Form::Text(..) | Form::Upright(..) => 3,
    };
    let lists = all.chunk_by(|one, next| kind(one) == kind(next));
    lists
        .map(|list| list.iter().map(shape).collect::<Html>())
        .collect()
}

/// A shape.
pub fn shape(shape: &Shape) -> Html {
    let class = shape.class.clone();
    match &shape.form {
        Form::Rect(Rect { x, y, w, h }, radius) => html! {
            <rect {class} x={tenths(*x)} y={tenths(*y)} width={tenths(*w)} height={tenths(*h)} rx={tenths(*radius)}/>
        },
        Form::Circle(at, radius) => html! {
            <circle {class} cx={tenths(at.x)} cy={tenths(at.y)} r={tenths(*radius)}/>
        },
        Form::Path(d) => html! { <path {class} d={d.clone()}/> },
        Form::Line(d, width) => {
            html! { <path {class} d={d.clone()} stroke-width={tenths(*width)}/> }
        }
        Form::Text(at, anchor, size, words) => html! {
            <text {class} x={tenths(at.x)} y={tenths(at.y)} text-anchor={anchor.name()} font-size={tenths(*size)}>{ words.clone() }</text>
        },
        Form::Upright(at, size, words) => html! {
            <text {class} transform={scene::upright(*at, *size)} text-anchor="middle" font-size={tenths(*size)}>{ words.clone() }</text>
        },
    }
}
