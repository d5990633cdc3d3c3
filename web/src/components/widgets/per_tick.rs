//! A wrapper that renders a view function during playback, at each tick (periodic update) of a [`RenderGroup`].

use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup, use_ticks};

#[derive(Properties)]
struct Props {
    app: AppContext,
    group: RenderGroup,
    view: fn(&AppContext) -> Html,
}

/// `view` is always the same function, so only the context and its cursor count.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.renders_same(&other.app, self.group)
    }
}

#[component]
fn PerTick(props: &Props) -> Html {
    (props.view)(&use_ticks(&props.app, props.group))
}

/// Renders `view`, and renders it again at each tick of a group.
pub fn per_tick(app: &AppContext, group: RenderGroup, view: fn(&AppContext) -> Html) -> Html {
    html! { <PerTick app={app.clone()} {group} {view}/> }
}
