//! The words about the thing that the visitor points at, next to it.

use scene::shapes::geometry::Point;
use web_sys::HtmlElement;
use yew::prelude::*;

use crate::platform;

/// The distance between the words and the thing, in pixels.
const AWAY: f64 = 12.0;
/// The distance from the edges, in pixels.
const MARGIN: f64 = 4.0;

/// The words, and where they appear.
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The words.
    pub words: AttrValue,
    /// The place of the thing, in pixels of the diagram.
    pub at: Point,
    /// The width and height of the diagram.
    pub size: (f64, f64),
}

/// The words as a picture only: screen readers find them in the list.
#[component]
pub fn Tip(props: &Props) -> Html {
    let tip = use_node_ref();
    {
        let (tip, at, (width, height)) = (tip.clone(), props.at, props.size);
        use_effect_with((props.words.clone(), at, (width, height)), move |_| {
            if let Some(tip) = tip.cast::<HtmlElement>() {
                let (w, h) = platform::size_of(&tip);
                let left = (at.x - w / 2.0).min(width - w - MARGIN).max(MARGIN);
                // The words are on the side that has more room.
                let top = if at.y < height / 2.0 {
                    at.y + AWAY
                } else {
                    at.y - AWAY - h
                };
                platform::put_at(&tip, left, top);
            }
        });
    }
    html! { <p class="tip" ref={tip} aria-hidden="true">{ props.words.clone() }</p> }
}
