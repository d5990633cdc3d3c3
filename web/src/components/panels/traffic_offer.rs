//! The buttons **Try** and **Why** in live traffic (the playground's continuous workload).
//!
//! Both refer to the problem that the headline names: a violation of the chosen *promise* (consistency guarantee), or a lost
//! write. That is the *harm*, and a *remedy* is a change of settings against it. *Rates* are statistics over many runs.

use app_logic::edit::playground::Click;
use app_logic::store::PanelTab;
use playground::live::Headline;
use playground::{Harm, choose_remedy};
use replication::promise::Promise;
use run_index::READ_PROMISES;
use text::tr;
use yew::prelude::*;

use super::offer::{offers_fixes, try_button};
use crate::app::context::{AppContext, AppProps, RenderGroup, use_ticks};
use crate::app::routing;
use crate::components::widgets::derived::use_deferred;

/// Choosing a remedy simulates several runs, so it waits until the run and its problem have stayed the same for this long.
const REMEDY_DELAY_MS: u32 = 250;

/// What there is to fix.
#[derive(Clone, Copy)]
struct Problem {
    harm: Harm,
    /// The index of its violation, if the screen is about one.
    violation: Option<usize>,
}

/// The buttons, while there is something to fix.
#[component]
pub fn TrafficOffer(props: &AppProps) -> Html {
    let app = &use_ticks(&props.app, RenderGroup::Caption);
    let store = app.store();
    // The buttons stay as they are while the rates are counted, so that nothing flickers.
    let last = use_mut_ref(|| (None, None));
    let (last_problem, last_remedy) = last.take();
    let problem = if !offers_fixes(&store) || app.is_exam || store.panel == Some(PanelTab::Fixes) {
        None
    } else {
        current_problem(app, last_problem)
    };
    let playground = store.playground().cloned();
    let [harm, last_harm] = [problem, last_problem].map(|problem| Some(problem?.harm));
    // Computed once the harm has stayed the same for a while: `None` until then, and `Some` of `None` if there is no remedy.
    let remedy = use_deferred(app, harm, REMEDY_DELAY_MS, move |open_run, harm| {
        open_run.with_run(|run, index| choose_remedy(playground.as_deref(), run, index, harm))
    });
    let remedy = remedy.or(if harm == last_harm { last_remedy } else { None });
    last.replace((problem, remedy.clone()));
    let Some((Problem { violation, .. }, remedy)) = problem.zip(remedy) else {
        return html! { <div class="offer"></div> };
    };
    let violation_to_return_to = None;
    let open_tab = |tab| {
        app.run_callback(move |app, _| {
            app.click(Click::Why(violation));
            app.show_panel(Some(tab));
        })
    };
    html! {
        <div class="offer">
            if let Some(remedy) = &*remedy { { try_button(app, remedy, violation_to_return_to) } }
            // An open panel has tabs for these.
            if !routing::is_embedded() && store.panel.is_none() {
                if remedy.is_none() { <button type="button" onclick={open_tab(PanelTab::Fixes)}>{ tr!("Look for a fix") }</button> }
                <button type="button" onclick={open_tab(PanelTab::Why)}>{ tr!("Why?") }</button>
            }
        </div>
    }
}

/// The problem of the highlighted violation, or else of the headline. It stays the `last` one while the rates are being measured.
fn current_problem(app: &AppContext, last: Option<Problem>) -> Option<Problem> {
    let (store, highlighted) = (app.store(), app.highlighted_violation());
    let status = store.status()?;
    let rates = store.rates.complete_live(&status.settings);
    app.with_run(|run, _| {
        let (promise, violation) = match highlighted {
            Some(index) => (run.violations().get(index)?.promise, highlighted),
            None => match Headline::at_cursor(&status, &store.selection, run, rates) {
                Headline::Counting => return last,
                Headline::WritesAreLost => {
                    (Promise::NoAckedWriteLost, status.losses.first().copied())
                }
                Headline::Promise(outlook) if outlook.is_broken() => {
                    (store.selection.chosen_promise(), None)
                }
                _ => return None,
            },
        };
        let harm = match promise {
            Promise::NoAckedWriteLost => Harm::LostWrite,
            _ if READ_PROMISES.contains(&promise) => Harm::Violation(promise),
            _ => return None,
        };
        Some(Problem { harm, violation })
    })
}
