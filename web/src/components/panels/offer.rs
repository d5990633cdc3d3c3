//! What a broken promise offers: its best fix as one button, and the panel that explains it.

use controls::clicks::Click;
use controls::playground::{Mode, ModeResult};
use replication::fixes::Fix;
use replication::promise::PromiseId;
use scene::narration::news::lacks_leader;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps, Part, use_turns};
use crate::app::late::use_common;
use crate::app::stories;
use crate::components::widgets::derived::use_deferred;
use crate::platform;
use controls::store::PanelTab;

/// How long a violation has to stay before fixes are tried, in milliseconds. So a slider that passes by never waits.
const REST_MS: u32 = 250;

/// What the main button tries.
#[derive(Clone)]
enum Remedy {
    Fix(Fix),
    Mode(Mode),
}

/// The buttons, while a violation is lit. In the playground, they stay as long as somebody's screen is red.
#[component]
pub fn Offer(props: &AppProps) -> Html {
    let app = &use_turns(&props.app, Part::Said);
    let store = app.store();
    let lingers = store.is_playground() && !app.is_exam;
    let harm = app.with(|run, index| {
        let number = app.focus().or_else(|| {
            lingers.then(|| scene::fresh_harm(run, index).and(scene::harm_on_screen(run, index)))?
        })?;
        Some((Some(number), run.all_violations().get(number)?.promise))
    });
    let is_at_result = lingers
        && app
            .run()
            .episode()
            .is_some_and(|episode| episode.end == app.run().now());
    let is_loss = is_at_result
        && app
            .with(|run, _| ModeResult::of(run))
            .is_some_and(ModeResult::is_loss);
    let harm = if is_loss {
        Some((
            app.run()
                .episode()
                .and_then(|episode| app.with(|run, _| episode.loss(run))),
            PromiseId::NoAckedWriteLost,
        ))
    } else {
        harm
    };
    // In an exercise, the fix is the answer. And once all fixes are listed, one list is enough.
    let harm =
        harm.filter(|_| store.scenario.goal.is_none() && store.panel != Some(PanelTab::Fixes));
    // The text around such a figure says what to try.
    let harm = harm.filter(|_| !stories::has_chosen_knobs());
    let common = use_common(harm.is_some());
    // A longer run may show that another fix is better.
    let input = common
        .and(harm)
        .map(|(_, promise)| (promise, is_loss, app.run().is_known()));
    let remedy = use_deferred(app, input, REST_MS, move |open, (promise, is_loss, _)| {
        open.with(|run, index| match &open.playground {
            // No way of reading brings a write back.
            Some(playground) if is_loss => playground.safer_mode().map(Remedy::Mode),
            Some(_) if lacks_leader(run, index) => None,
            Some(playground) if playground.is_live() => {
                (common?.live_fix)(playground, run, promise).map(Remedy::Fix)
            }
            _ => (common?.best_fix)(&open.scenario, run, promise).map(Remedy::Fix),
        })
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
            if let Some(number) = number.filter(|_| !stories::is_small() && store.panel.is_none()) {
                if fix.is_none() { <button type="button" onclick={open(PanelTab::Fixes, number)}>{ tr!("Look for a fix") }</button> }
                <button type="button" onclick={open(PanelTab::Why, number)}>{ tr!("Why?") }</button>
            }
        </div>
    }
}

/// The button that runs the violation with this number again, with a fix.
fn try_it(app: &AppContext, remedy: &Remedy, number: Option<usize>) -> Html {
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
        match &remedy {
            Remedy::Fix(fix) => app.run_with(fix),
            Remedy::Mode(mode) => app.click(Click::Mode(*mode)),
        }
    });
    html! { <button type="button" class="best" title={why} {onclick}>{ words }</button> }
}
