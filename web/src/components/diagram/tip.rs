//! The tooltip that describes a diagram item.

use scene::shapes::geometry::Point;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::platform;

/// The vertical distance between the tooltip and its item.
const OFFSET_PX: f64 = 12.0;
/// The least distance from the diagram's left and right edges.
const MARGIN_PX: f64 = 4.0;

#[derive(PartialEq, Properties)]
pub struct Props {
    pub text: AttrValue,
    /// The position of the item, in pixels of the diagram.
    pub at: Point,
    /// The width and height of the diagram.
    pub size: (f64, f64),
}

/// The tooltip. It is hidden from screen readers, which find the same text in the diagram's list.
#[component]
pub fn Tooltip(props: &Props) -> Html {
    let tip = use_node_ref();
    {
        let (tip, at, (width, height)) = (tip.clone(), props.at, props.size);
        use_effect_with((props.text.clone(), at, (width, height)), move |_| {
            if let Some(tip) = tip.cast::<HtmlElement>() {
                let (w, h) = platform::size_of(&tip);
                let left = (at.x - w / 2.0).min(width - w - MARGIN_PX).max(MARGIN_PX);
                // The tooltip goes to the side that has more room.
                let top = if at.y < height / 2.0 {
                    at.y + OFFSET_PX
                } else {
                    at.y - OFFSET_PX - h
                };
                platform::set_position(&tip, left, top);
            }
        });
    }
    html! { <p class="tip" ref={tip} aria-hidden="true">{ props.text.clone() }</p> }
}
