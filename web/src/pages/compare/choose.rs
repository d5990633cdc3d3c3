//! A list of runs to compare with. A click on one shows both runs.

use std::rc::Rc;

use app_logic::searches::offers::Offer;
use text::language::{sentences, title};
use text::tr;
use yew::prelude::*;

use super::take;
use crate::app::context::AppContext;

#[derive(PartialEq, Properties)]
pub struct Props {
    /// The context with the run that is compared.
    pub app: AppContext,
    /// The runs to compare with.
    pub offers: Rc<Vec<Offer>>,
}

/// A button for each run.
#[component]
pub fn Choose(props: &Props) -> Html {
    let app = &props.app;
    let store = app.store();
    let (title, name) = (title(&store.scenario.title), &store.branches.current().name);
    let question = match store.branches.count() {
        1 => tr!("Compare “{title}” with which run?"),
        _ => tr!("Compare “{title}” ({name}) with which run?"),
    };
    let button = |group: usize, place: usize| {
        let offers = props.offers.clone();
        let onclick: Callback<MouseEvent> =
            app.callback(move |app| take(app, &offers[group].rivals[place]));
        let name = props.offers[group].rivals[place].name();
        html! { <li key={place}><button type="button" {onclick}>{ name }</button></li> }
    };
    html! {
        <div class="choose">
            <p class="intro">{ sentences(&[&*question, tr!("If only a setting is different, delays, losses and faults stay the same.")]) }</p>
            <div class="offers">
                for (number, offer) in props.offers.iter().enumerate() {
                    <section key={number} aria-labelledby={format!("offer-{number}")}>
                        <h3 id={format!("offer-{number}")}>{ &offer.name }</h3>
                        <ul>{ for (0..offer.rivals.len()).map(|place| button(number, place)) }</ul>
                    </section>
                }
            </div>
        </div>
    }
}
