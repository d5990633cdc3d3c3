//! The tab “How often”.

mod explore;
mod possible;

use yew::prelude::*;

use crate::app::context::AppProps;

/// The tab.
#[component]
pub fn Often(props: &AppProps) -> Html {
    html! { <><explore::Ever app={props.app.clone()}/><possible::Possible app={props.app.clone()}/></> }
}
