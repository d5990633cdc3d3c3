//! What a broken promise offers: its best fix as one button, and the panel that explains it.

use app_logic::edit::common::apply_remedy;
use playground::payment::PaymentResult;
use playground::{Harm, Remedy};
use replication::run::Run;
use scene::SceneIndex;
use text::tr;
use yew::prelude::*;

use crate::app::chunks::use_common;
use crate::app::context::{AppContext, AppProps, RenderGroup, use_ticks};
use crate::app::routing;
use crate::components::widgets::derived::use_deferred;
use crate::platform;
use app_logic::store::{PageState, PanelTab};

/// How long a violation has to stay before fixes are tried, in milliseconds. So a slider that passes by never waits.
const REST_MS: u32 = 250;

/// The buttons, while a violation is lit. In the playground, they stay as long as somebody's screen is red.
#[component]
pub fn Offer(props: &AppProps) -> Html {
    let app = &use_ticks(&props.app, RenderGroup::Caption);
    let store = app.store();
    let harm = app.with(|run, index| current_harm(app, run, index));
    // In an exercise, the fix is the answer. And once all fixes are listed, one list is enough.
    let harm =
        harm.filter(|_| store.scenario.goal.is_none() && store.panel != Some(PanelTab::Fixes));
    let harm = harm.filter(|_| offers_fixes(&store));
    let common = use_common(harm.is_some());
    // A longer run may show that another fix is better.
    let input = common
        .and(harm)
        .map(|(_, harm)| (harm, app.run().is_fully_simulated()));
    let remedy = use_deferred(app, input, REST_MS, move |open, (harm, _)| {
        open.with(|run, index| (common?.suggest_fix)(open.playground.as_deref(), run, index, harm))
    });
    let Some(((number, _), fix)) = harm.zip(remedy.as_deref()) else {
        return html! { <div class="offer"></div> };
    };
    let open = |tab, number| {
        app.run_callback(move |app, _| {
            app.pause();
            app.return_to_violation(number);
            app.show_panel(Some(tab));
        })
    };
    html! {
        <div class="offer">
            if let Some(fix) = &fix { { try_it(app, fix, number) } }
            // An open panel has tabs for these.
            if let Some(number) = number.filter(|_| !routing::is_embedded() && store.panel.is_none()) {
                if fix.is_none() { <button type="button" onclick={open(PanelTab::Fixes, number)}>{ tr!("Look for a fix") }</button> }
                <button type="button" onclick={open(PanelTab::Why, number)}>{ tr!("Why?") }</button>
            }
        </div>
    }
}

/// A figure with chosen controls offers none, because the text around it says what to try.
pub(super) fn offers_fixes(store: &PageState) -> bool {
    !routing::has_knobs_parameter() && store.selection.controls.is_none()
}

/// The harm on the screen, with the index of its violation. A payment that is only out of reach has none.
fn current_harm(
    app: &AppContext,
    run: &dyn Run,
    index: &SceneIndex,
) -> Option<(Option<usize>, Harm)> {
    let mut violation = app.highlighted_violation();
    if app.store().is_playground() && !app.is_exam {
        if let Some(episode) = app.run().episode()
            && episode.end == run.now()
            && PaymentResult::of(run).is_some_and(PaymentResult::is_loss)
        {
            return Some((episode.lost_write_violation(run), Harm::LostWrite));
        }
        violation = violation.or_else(|| {
            narration::headline_violation(run, index)
                .and(run_index::visible_read_violation(run, index))
        });
    }
    let promise = run.violations().get(violation?)?.promise;
    Some((violation, Harm::Violation(promise)))
}

/// The button that runs the violation with this number again, with a fix.
pub(super) fn try_it(app: &AppContext, remedy: &Remedy, number: Option<usize>) -> Html {
    let (fix, why) = match remedy {
        Remedy::Fix(fix) => (&*fix.name, Some(fix.why.clone())),
        Remedy::Mode(mode) => (mode.name(), None),
    };
    let words = tr!("Try: {fix}");
    let remedy = remedy.clone();
    let onclick = app.run_callback(move |app, event: MouseEvent| {
        // This button disappears with the violation, so the player gets the focus.
        platform::focus_on_player(platform::around(&event, "[data-figure]"));
        if let Some(number) = number {
            app.return_to_violation(number);
        }
        app.edit(&|state| apply_remedy(state, &remedy));
    });
    html! { <button type="button" class="best" title={why} data-short={tr!("Try a fix")} {onclick}><span>{ words }</span></button> }
}
