//! The playground's cards, one for each promise. A card says how its promise stands, lights up during a violation, and shows one.

use controls::edit::playground::Click;
use controls::store::{Overlay, PageState};
use controls::texts::announcements::ViolationAnnouncer;
use playground::live::{self, SEEDS};
use playground::{Card, Standing, payment};
use scene::stage::traffic::lit_harms;
use text::tr;
use yew::prelude::*;

use super::mode_question::ModeQuestion;
use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::app::routing;

/// The cards at the cursor of a film.
pub fn film_cards(app: &AppContext) -> Html {
    let (cards, lit) = app.with_highlighted(|run, _, lit| {
        let cards = payment::cards((!app.is_exam).then_some(run));
        (cards, lit.map(|violation| violation.promise))
    });
    let view = |card: Card| {
        let (promise, is_lit) = (card.promise, lit == Some(card.promise));
        view(
            card,
            is_lit,
            app.callback(move |app| app.show_promise(promise)),
        )
    };
    html! {
        <>
            <div class="cards" role="group" aria-label={tr!("Promises")}>{ for cards.map(view) }</div>
            if let Overlay::ModeQuestion(promise) = app.store().overlay { <ModeQuestion key={promise.name()} app={app.clone()} {promise}/> }
        </>
    }
}

/// The cards at the cursor of live traffic, and a live region that speaks each violation.
#[component]
pub fn TrafficCards(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let announcer = use_mut_ref(ViolationAnnouncer::default);
    let store = app.store();
    if !app.store().is_dragging() {
        store.run.simulate_to_end();
    }
    let Some(status) = store.live_traffic().and(store.status()) else {
        return Html::default();
    };
    let (selected, is_exam) = (app.highlighted_violation(), app.is_exam);
    let (cards, news) = app.with(|run, index| {
        let lit = if is_exam {
            Vec::new()
        } else {
            lit_harms(run, index, selected)
        };
        let cards = live::cards(&status, &store.selection, (run, index), &store.rates, &lit);
        (
            cards,
            announcer.borrow_mut().news(&store, run, &lit).clone(),
        )
    });
    let is_counting = store
        .rates
        .live(&status.settings)
        .is_none_or(|rates| rates.runs < SEEDS);
    let view = |card: Card| {
        let (promise, is_lit) = (card.promise, card.evidence.is_some());
        let onclick =
            app.callback(move |app| app.click(Click::ShowViolation(promise, payment::WEAKEST)));
        view(card, is_lit, onclick)
    };
    html! {
        <>
            if !is_compact(&store) {
                <div class="cards" role="group" aria-label={tr!("Promises")} aria-busy={is_counting.to_string()}>
                    { for cards.into_iter().map(view) }
                </div>
            }
            // Each violation has an element of its own, so that it is spoken even if the last one had the same words.
            <div class="unseen" role="log">
                for (violation, words) in news { <p key={violation}>{ words }</p> }
            </div>
        </>
    }
}

/// Whether this is a figure of live traffic with chosen controls and at most one lane. Its card would only repeat the headline, so
/// it has none, and its player shares the row of the controls.
pub fn is_compact(store: &PageState) -> bool {
    let selection = &store.selection;
    routing::is_embedded()
        && store.live_traffic().is_some()
        && selection.controls.is_some()
        && selection.shown_lanes().len() <= 1
}

fn view(card: Card, is_lit: bool, onclick: Callback<MouseEvent>) -> Html {
    let Card {
        promise,
        rate,
        rule,
        evidence,
        ..
    } = card;
    let standing = match card.standing {
        Standing::Broken => Some("broken"),
        Standing::Guaranteed => Some("kept"),
        Standing::Lucky | Standing::Untested => None,
    };
    let class = classes!("promise-card", standing, is_lit.then_some("lit"));
    html! {
        <button type="button" {class} data-promise={promise.name()} title={tr(promise.meaning())} {onclick}>
            <b>{ tr(promise.title()) }</b>{ " " }
            <span class="rate">{ rate }</span>{ " " }
            <small class="rule">{ rule }</small>
            // The name stays as it is while the card is lit, because the live region speaks the violation.
            if let Some(evidence) = evidence { <small class="evidence" aria-hidden="true">{ evidence }</small> }
        </button>
    }
}
