//! The buttons that appear at a violation: **Try** applies the best fix, and the others open the tabs Fixes and Why.
//!
//! A *violation* breaks a consistency guarantee. A `Harm` is what has gone wrong: a violation, or a lost write. A `Remedy` is what
//! to try against it: a fix (a change of settings), or another replication mode.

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

/// How long a violation has to stay before fixes are tried, so that a moving slider never waits for them.
const DEBOUNCE_MS: u32 = 250;

/// The buttons, while a violation is highlighted. In the playground, they stay as long as a client's screen shows a wrong value.
#[component]
pub fn Offer(props: &AppProps) -> Html {
    let app = &use_ticks(&props.app, RenderGroup::Caption);
    let store = app.store();
    let harm = app.with_run(|run, index| current_harm(app, run, index));
    // In an exercise, the fix is the answer. And while the Fixes tab is open, its list is enough.
    let is_offered = store.scenario.goal.is_none()
        && store.panel != Some(PanelTab::Fixes)
        && offers_fixes(&store);
    let harm = if is_offered { harm } else { None };
    // The lazily loaded code that suggests fixes. `None` until it is needed and has loaded.
    let common = use_common(harm.is_some());
    // `use_deferred` computes the remedy once this input has stayed the same for a while. It does so again when the run is fully
    // simulated, because a longer run may show that another fix is better.
    let input = harm
        .zip(common)
        .map(|((_, harm), _)| (harm, app.run().is_fully_simulated()));
    let remedy = use_deferred(app, input, DEBOUNCE_MS, move |open_run, (harm, _)| {
        open_run.with_run(|run, index| {
            (common?.suggest_fix)(open_run.playground.as_deref(), run, index, harm)
        })
    });
    let Some(((violation, _), fix)) = harm.zip(remedy.as_deref()) else {
        return html! { <div class="offer"></div> };
    };
    let open_tab = |tab, violation| {
        app.run_callback(move |app, _| {
            app.pause();
            app.return_to_violation(violation);
            app.show_panel(Some(tab));
        })
    };
    html! {
        <div class="offer">
            if let Some(fix) = &fix { { try_button(app, fix, violation) } }
            // An open panel has tabs for these.
            if let Some(violation) = violation && !routing::is_embedded() && store.panel.is_none() {
                if fix.is_none() { <button type="button" onclick={open_tab(PanelTab::Fixes, violation)}>{ tr!("Look for a fix") }</button> }
                <button type="button" onclick={open_tab(PanelTab::Why, violation)}>{ tr!("Why?") }</button>
            }
        </div>
    }
}

/// Whether fixes are suggested. A figure whose author has chosen its controls suggests none: its host page says what to try.
pub(super) fn offers_fixes(store: &PageState) -> bool {
    !routing::has_knobs_parameter() && store.selection.controls.is_none()
}

/// The problem on the screen, with the index of its violation. The index is `None` if the playground's payment counts as lost
/// only because it is unreachable.
fn current_harm(
    app: &AppContext,
    run: &dyn Run,
    index: &SceneIndex,
) -> Option<(Option<usize>, Harm)> {
    let mut violation = app.highlighted_violation();
    if app.store().is_playground() && !app.is_exam {
        // The episode is the part of the run from the payment to its result.
        if let Some(episode) = app.run().episode()
            && episode.end == run.now()
            && PaymentResult::from_run(run).is_some_and(PaymentResult::is_loss)
        {
            return Some((episode.lost_write_violation(run), Harm::LostWrite));
        }
        violation = violation.or_else(|| {
            let is_in_headline = narration::headline_violation(run, index).is_some();
            if is_in_headline {
                run_index::visible_read_violation(run, index)
            } else {
                None
            }
        });
    }
    let promise = run.violations().get(violation?)?.promise;
    Some((violation, Harm::Violation(promise)))
}

/// The **Try** button, which returns to the violation and applies the remedy.
pub(super) fn try_button(app: &AppContext, remedy: &Remedy, violation: Option<usize>) -> Html {
    let (fix, why) = match remedy {
        Remedy::Fix(fix) => (&*fix.name, Some(fix.why.clone())),
        Remedy::Mode(mode) => (mode.name(), None),
    };
    let label = tr!("Try: {fix}");
    let remedy = remedy.clone();
    let onclick = app.run_callback(move |app, event: MouseEvent| {
        // This button disappears with the violation, so the player gets the focus.
        platform::focus_on_player(platform::closest(&event, "[data-figure]"));
        if let Some(violation) = violation {
            app.return_to_violation(violation);
        }
        app.edit(&|state| apply_remedy(state, &remedy));
    });
    html! { <button type="button" class="best" title={why} data-short={tr!("Try a fix")} {onclick}><span>{ label }</span></button> }
}
