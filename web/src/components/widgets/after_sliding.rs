//! A wrapper that skips rendering while a slider is dragged, so that the stage can follow the slider within one frame.

use yew::prelude::*;

use crate::app::context::AppContext;

#[derive(Properties)]
struct Props {
    app: AppContext,
    view: fn(AppContext) -> Html,
}

/// `view` is always the same function, so only the context counts.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.store().is_dragging() || self.app == other.app
    }
}

#[component]
fn AfterSliding(props: &Props) -> Html {
    (props.view)(props.app.clone())
}

/// Renders `view`, and renders it again only while no slider is dragged.
pub fn after_sliding(app: &AppContext, view: fn(AppContext) -> Html) -> Html {
    html! { <AfterSliding app={app.clone()} {view}/> }
}
