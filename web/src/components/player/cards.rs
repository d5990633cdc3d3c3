//! The cards of live traffic, one for each promise. A card shows its rate, lights up during a violation, and replays one.

use controls::clicks::Click;
use controls::texts::announcements::ViolationAnnouncer;
use playground::live::{self, Card, SEEDS, Standing};
use scene::stage::traffic::lit_harms;
use text::tr;
use yew::prelude::*;

use super::facts::Facts;
use crate::app::context::{AppContext, Turning, use_turns};

/// The cards at the cursor, the facts below them, and a live region that speaks each violation.
#[component]
pub fn Cards(props: &Turning) -> Html {
    let app = &use_turns(&props.app, props.part);
    let announcer = use_mut_ref(ViolationAnnouncer::default);
    let store = app.store();
    let Some(playground) = store.live() else {
        return Html::default();
    };
    if !app.player().is_sliding() {
        store.run.run_to_end();
    }
    let (selected, is_exam) = (app.focus(), app.is_exam);
    let (cards, news) = app.with(|run, index| {
        let lit = if is_exam {
            Vec::new()
        } else {
            lit_harms(run, index, selected)
        };
        let cards = live::cards(
            playground,
            &store.selection,
            (run, index),
            &store.rates,
            &lit,
        );
        (
            cards,
            announcer.borrow_mut().news(&store, run, &lit).clone(),
        )
    });
    let is_counting = store
        .rates
        .live(playground)
        .is_none_or(|rates| rates.runs < SEEDS);
    html! {
        <div class="traffic" aria-busy={is_counting.to_string()}>
            <div class="cards" role="group" aria-label={tr!("Promises")}>
                for card in cards { { view(app, card) } }
            </div>
            <Facts app={props.app.clone()}/>
            // Each violation has an element of its own, so that it is spoken even if the last one had the same words.
            <div class="unseen" role="log" aria-busy="false">
                for (violation, words) in news { <p key={violation}>{ words }</p> }
            </div>
        </div>
    }
}

fn view(app: &AppContext, card: Card) -> Html {
    let Card {
        promise,
        rate,
        rule,
        evidence,
        ..
    } = card;
    let standing = match card.standing {
        Standing::Broken => "broken",
        Standing::Guaranteed => "kept",
        Standing::Lucky => "lucky",
        Standing::Untested => "unknown",
    };
    let class = classes!("promise-card", standing, evidence.as_ref().map(|_| "lit"));
    let onclick =
        app.callback(move |app| app.click(Click::Lamp(promise, playground::payment::WEAKEST)));
    html! {
        <button type="button" {class} data-promise={promise.name()} title={tr(promise.meaning())} {onclick}>
            <b>{ tr(promise.title()) }</b>{ " " }
            <span class="rate">{ rate }</span>{ " " }
            <small>{ rule }</small>
            // The name stays as it is while the card is lit, because the live region speaks the violation.
            if let Some(evidence) = evidence { <small class="evidence" aria-hidden="true">{ evidence }</small> }
        </button>
    }
}
