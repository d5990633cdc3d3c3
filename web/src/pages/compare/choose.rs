//! The first step of the page "Compare": a list of runs to compare the open run with. A click on one shows both runs.

use std::rc::Rc;

use app_logic::searches::offers::CandidateGroup;
use text::language::{sentences, tr_title};
use text::tr;
use yew::prelude::*;

use super::start_comparison;
use crate::app::context::AppContext;

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context with the run that is compared.
    pub app: AppContext,
    /// The runs to compare with, in groups.
    pub offers: Rc<Vec<CandidateGroup>>,
}

#[component]
pub fn SecondRunPicker(props: &Props) -> Html {
    let app = &props.app;
    let store = app.store();
    let (title, name) = (
        tr_title(&store.scenario.title),
        &store.branches.current().name,
    );
    let question = match store.branches.count() {
        1 => tr!("Compare “{title}” with which run?"),
        _ => tr!("Compare “{title}” ({name}) with which run?"),
    };
    let button = |group: usize, index: usize| {
        let offers = props.offers.clone();
        let onclick: Callback<MouseEvent> =
            app.callback(move |app| start_comparison(app, &offers[group].candidates[index]));
        let name = props.offers[group].candidates[index].name();
        html! { <li key={index}><button type="button" {onclick}>{ name }</button></li> }
    };
    html! {
        <div class="choose">
            <p class="intro">{ sentences(&[&*question, tr!("If only a setting is different, delays, losses and faults stay the same.")]) }</p>
            <div class="offers">
                for (number, group) in props.offers.iter().enumerate() {
                    <section key={number} aria-labelledby={format!("offer-{number}")}>
                        <h3 id={format!("offer-{number}")}>{ &group.name }</h3>
                        <ul>{ for (0..group.candidates.len()).map(|index| button(number, index)) }</ul>
                    </section>
                }
            </div>
        </div>
    }
}
