//! What the visitor has added to the playground: fixes with their prices, a preset, settings and actions.

use app_logic::edit::playground::Click;
use playground::{ExtraLabel, Playground};
use text::tr;
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::components::widgets::derived::use_derived;
use crate::platform;

/// A button for each, which takes it back.
#[component]
pub fn Extras(props: &AppProps) -> Html {
    let tried = props.app.store().tried_setup.clone();
    let (labels, is_current) = use_derived(&props.app, move |playground: &Playground| {
        let mut labels = playground.labels(app_logic::knobs::setting_name);
        let tried = tried.clone();
        labels.extend(tried.map(|tried| playground.label_of_setup(tried.name, tried.before)));
        labels
    })
    .unwrap_or_default();
    let button = |label: &ExtraLabel| {
        let (app, without) = (props.app.clone(), label.without.clone());
        let onclick = is_current.then(|| {
            Callback::from(move |event: MouseEvent| {
                // This button disappears, so the player gets the focus.
                platform::focus_on_player(platform::around(&event, "[data-figure]"));
                app.click(Click::Try(without.clone()));
            })
        });
        let does = tr!("Take back: {change}", change = label.name);
        html! {
            <button type="button" class={(!label.is_on).then_some("off")} aria-label={format!("{does} {}", label.remark)} title={does} {onclick}>
                <span><b>{ &label.name }</b>{ " " }<i>{ &label.remark }</i></span>{ "✕" }
            </button>
        }
    };
    html! { <div class="extras" aria-busy={(!is_current).to_string()}>{ for labels.iter().map(button) }</div> }
}
