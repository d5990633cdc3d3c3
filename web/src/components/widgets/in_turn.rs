//! A part of the page that is drawn in its turn.

use yew::prelude::*;

use crate::app::context::{AppContext, Part, use_turns};

#[derive(Properties)]
struct Props {
    desk: AppContext,
    part: Part,
    draw: fn(&AppContext) -> Html,
}

/// `draw` is always the same function, so only the desk and its moment count.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.desk.is_drawn_same(&other.desk, self.part)
    }
}

#[component]
fn InTurn(props: &Props) -> Html {
    (props.draw)(&use_turns(&props.desk, props.part))
}

/// Draws a desk with `draw`, and draws it again at each turn of a part.
pub fn in_turn(desk: &AppContext, part: Part, draw: fn(&AppContext) -> Html) -> Html {
    html! { <InTurn desk={desk.clone()} {part} {draw}/> }
}
