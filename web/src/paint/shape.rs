//! Draws the scene's shapes with Yew.

use scene::picture::geometry::{Rect, tenths};
use scene::{Form, Shape};
use yew::prelude::*;
use yew::virtual_dom::{Key, VList};

/// Shapes, from the lowest to the highest.
///
/// The key of each is its role and its number among the shapes with that role. Without keys, Yew pairs two lists from
/// their ends, so one more shape would rewrite all shapes before it.
pub fn shapes(all: &[Shape]) -> Html {
    let mut counts: Vec<(&str, usize)> = Vec::new();
    let mut elements = Vec::new();
    for shape in all {
        let role = role(shape);
        let known = counts.iter().position(|(other, _)| *other == role);
        let place = known.unwrap_or(counts.len());
        if known.is_none() {
            counts.push((role, 0));
        }
        counts[place].1 += 1;
        elements.push(element(shape, format!("{role} {}", counts[place].1).into()));
    }
    VList::with_children(elements, None).into()
}

/// What a shape is, such as `disc` or `name`: its first class that is no font. Later classes change with its state.
fn role(shape: &Shape) -> &str {
    let mut classes = shape.class.split(' ');
    classes.find(|class| !class.starts_with("f-")).unwrap_or("")
}

fn element(shape: &Shape, key: Key) -> Html {
    let class = shape.class.clone();
    match &shape.form {
        Form::Rect(Rect { x, y, w, h }, radius) => html! {
            <rect {key} {class} x={tenths(*x)} y={tenths(*y)} width={tenths(*w)} height={tenths(*h)} rx={tenths(*radius)}/>
        },
        Form::Circle(at, radius) => html! {
            <circle {key} {class} cx={tenths(at.x)} cy={tenths(at.y)} r={tenths(*radius)}/>
        },
        Form::Path(d) => html! { <path {key} {class} d={d.clone()}/> },
        Form::Line(d, width) => {
            html! { <path {key} {class} d={d.clone()} stroke-width={tenths(*width)}/> }
        }
        Form::Text(at, anchor, size, words) => html! {
            <text {key} {class} x={tenths(at.x)} y={tenths(at.y)} text-anchor={anchor.name()} font-size={tenths(*size)}>{ words.clone() }</text>
        },
    }
}
