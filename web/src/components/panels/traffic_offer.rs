//! **Try** and **Why** in live traffic. They are about what the headline says: the chosen promise, or a lost write.

use controls::edit::playground::Click;
use controls::store::PanelTab;
use playground::live::Headline;
use playground::{Harm, offer};
use replication::promise::Promise;
use scene::PICTURED;
use text::tr;
use yew::prelude::*;

use super::offer::{offers_fixes, try_it};
use crate::app::context::{AppContext, AppProps, RenderGroup, use_ticks};
use crate::app::player::SLIDER_REST_MS;
use crate::app::routing;
use crate::components::widgets::derived::use_deferred;

/// The buttons, while there is something to fix.
#[component]
pub fn TrafficOffer(props: &AppProps) -> Html {
    let app = &use_ticks(&props.app, RenderGroup::Caption);
    let store = app.store();
    // The buttons stay as they are while a slider moves or the rates are counted, so that nothing flickers.
    let last = use_mut_ref(|| (None, None));
    let is_offered = offers_fixes(&store) && !app.is_exam && store.panel != Some(PanelTab::Fixes);
    let subject = match (is_offered && !store.is_dragging()).then(|| subject(app)) {
        Some(Some(subject)) => subject,
        _ => last.borrow().0.filter(|_| is_offered),
    };
    let playground = store.playground().cloned();
    let harm = subject.map(|(harm, _)| harm);
    let remedy = use_deferred(app, harm, SLIDER_REST_MS, move |open, harm| {
        open.with(|run, index| offer(playground.as_deref(), run, index, harm))
    });
    let is_same_harm = harm == last.borrow().0.map(|(harm, _): (Harm, _)| harm);
    let remedy = remedy.or_else(|| last.borrow().1.clone().filter(|_| is_same_harm));
    last.replace((subject, remedy.clone()));
    let Some(((_, violation), remedy)) = subject.zip(remedy) else {
        return html! { <div class="offer"></div> };
    };
    let open = |tab| {
        app.run_callback(move |app, _| {
            app.click(Click::Why(violation));
            app.show_panel(Some(tab));
        })
    };
    html! {
        <div class="offer">
            if let Some(remedy) = &*remedy { { try_it(app, remedy, None) } }
            // An open panel has tabs for these.
            if !routing::is_embedded() && store.panel.is_none() {
                if remedy.is_none() { <button type="button" onclick={open(PanelTab::Fixes)}>{ tr!("Look for a fix") }</button> }
                <button type="button" onclick={open(PanelTab::Why)}>{ tr!("Why?") }</button>
            }
        </div>
    }
}

/// What there is to fix, with the index of a violation if the screen is about one. The outer `None` means "not known yet".
fn subject(app: &AppContext) -> Option<Option<(Harm, Option<usize>)>> {
    let store = app.store();
    let (status, chosen) = (store.status()?, store.selection.chosen());
    let harm_of = |promise| match promise {
        Promise::NoAckedWriteLost => Some(Harm::LostPayment),
        _ => PICTURED
            .contains(&promise)
            .then_some(Harm::Violation(promise)),
    };
    app.with(|run, _| {
        if let Some(index) = app.highlighted_violation() {
            let harm = harm_of(run.violations().get(index)?.promise);
            return Some(harm.map(|harm| (harm, Some(index))));
        }
        let rates = store.rates.complete_live(&status.settings);
        match Headline::at(&status, &store.selection, run, rates) {
            Headline::Counting => None,
            Headline::WritesAreLost => {
                Some(Some((Harm::LostPayment, status.losses.first().copied())))
            }
            Headline::Promise(outlook) if outlook.is_broken() => {
                Some(Some((Harm::Violation(chosen), None)))
            }
            _ => Some(None),
        }
    })
}
