//! A part of the page that stays as it is while a slider moves. So the stage can follow the slider within one frame.

use yew::prelude::*;

use crate::app::context::AppContext;

#[derive(Properties)]
struct Props {
    app: AppContext,
    draw: fn(AppContext) -> Html,
}

/// `draw` is always the same function, so only the context counts.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.store().is_dragging() || self.app == other.app
    }
}

#[component]
fn AfterSliding(props: &Props) -> Html {
    (props.draw)(props.app.clone())
}

/// Draws a context with `draw`, and draws it again only when no slider moves.
pub fn after_sliding(app: &AppContext, draw: fn(AppContext) -> Html) -> Html {
    html! { <AfterSliding app={app.clone()} {draw}/> }
}
