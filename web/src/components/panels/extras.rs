//! The row of the user's additions to the playground: fixes with their costs, a preset, settings and actions.
//!
//! The *playground* is the home page's run, which the user sets up with a replication mode and sliders.

use app_logic::edit::playground::Click;
use playground::{ExtraLabel, Playground};
use text::tr;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::components::widgets::derived::use_derived;
use crate::platform;

/// A button for each addition, which removes it.
#[component]
pub fn Extras(props: &AppProps) -> Html {
    // A suggested fix that has only moved the sliders or changed the mode, if one is in force. It gets a button too.
    let tried = props.app.store().tried_setup.clone();
    // The labels may lag behind the playground. Until they are current, the buttons do nothing.
    let (labels, is_current) = use_derived(&props.app, move |playground: &Playground| {
        let mut labels = playground.labels(app_logic::knobs::setting_name);
        let tried = tried.clone();
        labels.extend(tried.map(|tried| playground.setup_change_label(tried.name, tried.before)));
        labels
    })
    .unwrap_or_default();
    let button = |label: &ExtraLabel| {
        let (app, reverted) = (props.app.clone(), label.without.clone());
        let onclick = is_current.then(|| {
            Callback::from(move |event: MouseEvent| {
                // This button disappears, so the player gets the focus.
                platform::focus_on_player(platform::closest(&event, "[data-figure]"));
                app.click(Click::Try(reverted.clone()));
            })
        });
        let action = tr!("Take back: {change}", change = label.name);
        html! {
            <button type="button" class={(!label.is_on).then_some("off")} aria-label={format!("{action} {}", label.remark)} title={action} {onclick}>
                <span><b>{ &label.name }</b>{ " " }<i>{ &label.remark }</i></span>{ "✕" }
            </button>
        }
    };
    html! { <div class="extras" aria-busy={(!is_current).to_string()}>{ for labels.iter().map(button) }</div> }
}
