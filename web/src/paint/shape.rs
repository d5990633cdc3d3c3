//! Renders the shapes of the crate `scene` as SVG elements in Yew's virtual DOM.

use scene::shapes::geometry::{Rect, format_tenths};
use scene::{Form, Shape};
use yew::prelude::*;
use yew::virtual_dom::{Key, VList};

/// How many shapes with one role have been rendered so far.
struct RoleCount<'a> {
    role: &'a str,
    count: usize,
}

/// Renders shapes as SVG elements, in paint order.
///
/// Each element's key is the shape's role and its ordinal within that role, such as `name 2`. Without keys, Yew diffs
/// two lists from their ends, so one more shape would rewrite all shapes before it.
pub fn render_shapes(shapes: &[Shape]) -> Html {
    let mut counts: Vec<RoleCount> = Vec::new();
    let mut elements = Vec::new();
    for shape in shapes {
        let role = role(shape);
        let found = counts.iter().position(|entry| entry.role == role);
        let index = found.unwrap_or(counts.len());
        if found.is_none() {
            counts.push(RoleCount { role, count: 0 });
        }
        counts[index].count += 1;
        let key = format!("{role} {}", counts[index].count);
        elements.push(element(shape, key.into()));
    }
    VList::with_children(elements, None).into()
}

/// A shape's first CSS class that is not a font (`f-…`), such as `disc` or `name`. Later classes change with its state.
fn role(shape: &Shape) -> &str {
    let mut classes = shape.class.split(' ');
    classes.find(|class| !class.starts_with("f-")).unwrap_or("")
}

fn element(shape: &Shape, key: Key) -> Html {
    let class = shape.class.clone();
    match &shape.form {
        Form::Rect(Rect { x, y, w, h }, radius) => html! {
            <rect {key} {class} x={format_tenths(*x)} y={format_tenths(*y)} width={format_tenths(*w)} height={format_tenths(*h)} rx={format_tenths(*radius)}/>
        },
        Form::Circle(at, radius) => html! {
            <circle {key} {class} cx={format_tenths(at.x)} cy={format_tenths(at.y)} r={format_tenths(*radius)}/>
        },
        Form::Path(d) => html! { <path {key} {class} d={d.clone()}/> },
        Form::Text(at, anchor, size, text) => html! {
            <text {key} {class} x={format_tenths(at.x)} y={format_tenths(at.y)} text-anchor={anchor.name()} font-size={format_tenths(*size)}>{ text.clone() }</text>
        },
    }
}
