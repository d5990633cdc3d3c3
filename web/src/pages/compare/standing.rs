//! The header above each of two compared runs: whether the run keeps the promise (consistency guarantee), and its clock.

use narration::compare::verdicts;
use narration::quantity::clock;
use replication::promise::State;
use replication::warning::is_unsure;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup, use_ticks};

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context with the first run. Its player has both.
    pub app: AppContext,
    /// The context with the second run.
    pub second: AppContext,
    /// 0 for the first run, and 1 for the second.
    pub side: usize,
}

#[component]
pub fn RunHeader(props: &Props) -> Html {
    let app = use_ticks(&props.app, RenderGroup::Player);
    let (promise, state, unsure, now) = app.with_run(|first, _| {
        props.second.with_run(|second, _| {
            let run = [first, second][props.side];
            let (promise, state) = verdicts(first, second)[props.side];
            // Whether the promise is kept here, but the real system can break it in a way that the model leaves out.
            let unsure = is_unsure(run.scenario(), promise, state);
            (promise, state, unsure, run.now())
        })
    });
    let (class, sign, word) = match state {
        State::Unknown => ("unknown", "–", tr!(context: "a promise", "not tested yet")),
        State::Kept if unsure => ("lucky", "?", tr!("unsure")),
        State::Kept => ("kept", "✓", tr!(context: "a promise", "kept")),
        State::AtRisk => ("unknown", "!", tr!(context: "a promise", "at risk")),
        State::Broken => ("broken lit", "✗", tr!(context: "a promise", "broken")),
    };
    html! {
        <div class="standing">
            if !app.is_exam {
                <p class={classes!("lamp", class)}><i aria-hidden="true">{ sign }</i>{ " " }{ tr!("{promise}: {word}", promise = tr(promise.title())) }</p>
            }
            <span class="time" data-clock-us={now.0.to_string()}>{ clock(now.0) }</span>
        </div>
    }
}
