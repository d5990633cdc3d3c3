//! The playground's cards, one for each promise (consistency guarantee). A card shows whether its promise holds, lights up during
//! a violation, and shows one when clicked. In live traffic, the cards are also tabs that choose the picture.
//! The playground shows either one *payment*, or *live traffic*, a continuous workload. *Rates* are statistics over many runs.
//! The *cursor* is the position of playback. In *exam* mode, nothing may reveal a verdict.

use app_logic::edit::playground::Click;
use app_logic::store::{Overlay, PageState};
use app_logic::texts::announcements::ViolationAnnouncer;
use playground::live::{self, SEEDS};
use playground::{Card, CardVerdict, payment};
use scene::traffic::violations_in_span;
use text::tr;
use wasm_bindgen::JsCast;
use web_sys::HtmlElement;
use yew::prelude::*;

use super::mode_question::ModeQuestion;
use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::app::routing;
use crate::platform;

/// The cards of the playground's single payment, at the cursor.
pub fn payment_cards(app: &AppContext) -> Html {
    let (cards, highlighted) = app.with_highlighted(|run, _, violation| {
        let judged_run = (!app.is_exam).then_some(run);
        let cards = payment::cards(judged_run);
        (cards, violation.map(|violation| violation.promise))
    });
    let view = |card: Card| {
        let (promise, is_lit) = (card.promise, highlighted == Some(card.promise));
        let onclick = app.callback(move |app| app.show_promise(promise));
        html! {
            <button type="button" class={class_of(&card, is_lit)} data-promise={promise.name()} title={tr(promise.meaning())} {onclick}>
                { contents(card) }
            </button>
        }
    };
    html! {
        <>
            <div class="cards" role="group" aria-label={tr!("Promises")}>{ for cards.map(view) }</div>
            if let Overlay::ModeQuestion(promise) = app.store().overlay { <ModeQuestion key={promise.name()} app={app.clone()} {promise}/> }
        </>
    }
}

/// The cards of live traffic at the cursor, and an ARIA live region that announces each violation.
#[component]
pub fn TrafficCards(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let announcer = use_mut_ref(ViolationAnnouncer::default);
    let store = app.store();
    store.run.simulate_to_end();
    if store.live_traffic().is_none() {
        return Html::default();
    }
    // The settings and faults in force at the cursor.
    let Some(status) = store.status() else {
        return Html::default();
    };
    let (cards, announcements) = app.with_run(|run, index| {
        let mut violations = violations_in_span(run, index);
        if app.is_exam {
            violations.clear();
        }
        let cards = live::cards(&status, &store.selection, run, &store.rates, &violations);
        let mut announcer = announcer.borrow_mut();
        (
            cards,
            announcer
                .announce(&store, (run, index), &violations)
                .clone(),
        )
    });
    let is_measuring = store
        .rates
        .live(&status.settings)
        .is_none_or(|rates| rates.runs < SEEDS);
    html! {
        <>
            if !is_compact(&store) && !cards.is_empty() {
                <div class="cards" role="tablist" aria-label={tr!("Promises")} aria-busy={is_measuring.to_string()} onkeydown={|event| _ = move_between_tabs(&event)}>
                    { for cards.into_iter().map(|card| tab(app, card)) }
                </div>
            }
            // Each violation has an element of its own, so that it is announced even if the last one had the same text.
            <div class="unseen" role="log">
                for (violation, text) in announcements { <p key={violation}>{ text }</p> }
            </div>
        </>
    }
}

/// Whether this is an embedded figure of live traffic, whose author has chosen its controls and at most one card. That card would
/// only repeat the headline, so it is left out, and the playback buttons share a row with the controls.
pub fn is_compact(store: &PageState) -> bool {
    let selection = &store.selection;
    routing::is_embedded()
        && store.live_traffic().is_some()
        && selection.controls.is_some()
        && selection.cards().len() <= 1
}

/// A card of live traffic. A card that is not chosen also reports a recent violation of its promise.
fn tab(app: &AppContext, card: Card) -> Html {
    let (promise, is_chosen) = (card.promise, card.is_chosen);
    let news = if is_chosen {
        None
    } else {
        card.recent_violation.clone()
    };
    let class = class_of(&card, card.recent_violation.is_some());
    let onclick = app.callback(move |app| app.click(Click::Card(promise)));
    html! {
        <button type="button" role="tab" aria-selected={is_chosen.to_string()} tabindex={(!is_chosen).then_some("-1")} {class} data-promise={promise.name()} title={tr(promise.meaning())} {onclick}>
            { contents(card) }
            // The name stays as it is while the card is lit, because the live region speaks the violation.
            if let Some(news) = news {
                <small class="news" aria-hidden="true">{ news }{ " " }<span>{ tr!("Show me") }</span>{ "\u{a0}›" }</small>
            }
        </button>
    }
}

/// The arrow keys move the focus, and Enter or Space then chooses. Choosing at once could start a replay on the way.
pub fn move_between_tabs(event: &KeyboardEvent) -> Option<()> {
    let (tab, list) = (
        platform::closest(event, "[role=tab]")?,
        platform::closest(event, "[role=tablist]")?,
    );
    let next = match event.key().as_str() {
        "ArrowRight" => tab.next_element_sibling().or(list.first_element_child()),
        "ArrowLeft" => tab.previous_element_sibling().or(list.last_element_child()),
        "Home" => list.first_element_child(),
        "End" => list.last_element_child(),
        _ => None,
    }?;
    event.prevent_default();
    next.dyn_into::<HtmlElement>().ok()?.focus().ok()
}

fn class_of(card: &Card, is_lit: bool) -> Classes {
    let standing = match card.verdict {
        CardVerdict::Broken => Some("broken"),
        CardVerdict::Guaranteed => Some("kept"),
        CardVerdict::Lucky | CardVerdict::Untested => None,
    };
    classes!(
        "promise-card",
        standing,
        card.is_chosen.then_some("chosen"),
        is_lit.then_some("lit")
    )
}

fn contents(card: Card) -> Html {
    html! {
        <>
            <b>{ tr(card.promise.title()) }</b>{ " " }
            <span class="rate" data-short={card.short_rate}><span>{ card.rate }</span></span>{ " " }
            <small class="rule">{ card.rule }</small>
        </>
    }
}
