//! The five facts below the cards of live traffic.

use playground::live::{self, Fact, Tolerance};
use playground::{Control, Parameter};
use yew::prelude::*;

use crate::app::context::AppProps;
use crate::components::widgets::derived::use_derived;

/// The facts of the open round.
#[component]
pub fn Facts(props: &AppProps) -> Html {
    let store = props.app.store();
    let tolerance = use_derived(&props.app, Tolerance::of);
    let is_outdated = tolerance
        .as_ref()
        .is_some_and(|(_, is_current)| !is_current);
    let tolerance = tolerance.map(|(tolerance, _)| *tolerance);
    let rows = use_memo((store.generation, store.rates.batches, tolerance), |_| {
        let rates = store
            .live()
            .and_then(|playground| store.rates.live(playground));
        let is_shown = |slider: Option<Parameter>| match slider {
            Some(slider) => store.selection.offers(&Control::Slider(slider)),
            None => store.selection.controls.is_none(),
        };
        let row = |Fact {
                       slider,
                       label,
                       value,
                       note,
                   }| {
            is_shown(slider).then(|| {
                html! {
                    <div class={(slider == Some(Parameter::Copies)).then_some("of-copies")}>
                        <dt>{ label }</dt>{ " " }
                        <dd><b>{ value }</b></dd>{ " " }
                        if !note.is_empty() { <dd class="note">{ note }</dd> }
                    </div>
                }
            })
        };
        let facts = live::facts(&store.scenario, rates, tolerance).into_iter();
        Vec::from_iter(facts.filter_map(row))
    });
    html! {
        if !rows.is_empty() { <dl class="facts" aria-busy={is_outdated.to_string()}>{ for rows.iter().cloned() }</dl> }
    }
}
