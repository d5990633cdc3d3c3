//! A part of the page that renders at the ticks of a group.

use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup, use_ticks};

#[derive(Properties)]
struct Props {
    app: AppContext,
    group: RenderGroup,
    draw: fn(&AppContext) -> Html,
}

/// `draw` is always the same function, so only the context and its moment count.
impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.app.renders_same(&other.app, self.group)
    }
}

#[component]
fn PerTick(props: &Props) -> Html {
    (props.draw)(&use_ticks(&props.app, props.group))
}

/// Draws a context with `draw`, and draws it again at each tick of a group.
pub fn per_tick(app: &AppContext, group: RenderGroup, draw: fn(&AppContext) -> Html) -> Html {
    html! { <PerTick app={app.clone()} {group} {draw}/> }
}
