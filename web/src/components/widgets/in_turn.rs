//! A part of the page that is drawn in its turn.

use yew::prelude::*;

use crate::app::context::{AppContext, Part, use_turns};

#[derive(Properties)]
struct Props {
    app: AppContext,
    part: Part,
    draw: fn(&AppContext) -> Html,
}

/// `draw` is always the same function, so only the context and its moment count.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.is_drawn_same(&other.app, self.part)
    }
}

#[component]
fn InTurn(props: &Props) -> Html {
    (props.draw)(&use_turns(&props.app, props.part))
}

/// Draws a context with `draw`, and draws it again at each turn of a part.
pub fn in_turn(app: &AppContext, part: Part, draw: fn(&AppContext) -> Html) -> Html {
    html! { <InTurn app={app.clone()} {part} {draw}/> }
}
