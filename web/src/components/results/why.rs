//! The tab “Why”: one violation, the requests that failed, all promises, and more about the run on request.

use playback::verdicts::Verdicts;
use text::language::story_text;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup, TickProps, use_ticks};
use crate::components::results::caveat::use_caveat;
use crate::components::results::failures::Failures;
use crate::components::results::measured::Measured;
use crate::components::results::promises::promises;
use crate::components::results::violation::{ToldCase, cause, exactly, violation};
use crate::components::stage::caption::language_of;
use crate::platform;

/// The controls that must not move, with a finger or a pointer on them. After a tap, a touch screen still reports hovering.
const TOUCHED: &str = ".results .lists:active";
const POINTED_AT: &str = ".results .lists:hover";

/// The tab.
#[component]
pub fn Why(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let shown = use_mut_ref(|| (None::<ToldCase>, Verdicts::default(), Failures::default()));
    let scenario = app.store().scenario.clone();
    let caveat = use_caveat(scenario);
    // The measurements take time, so they are made only while they are unfolded.
    let measures = use_state_eq(|| false);
    let ontoggle = {
        let measures = measures.setter();
        Callback::from(move |event: Event| {
            let line = platform::around(&event, ".line");
            measures.set(line.is_some_and(|line| line.has_attribute("open")));
        })
    };
    let mut shown = shown.borrow_mut();
    if !(app.store().can_pause() && is_in_use()) {
        let (case, verdicts, failures) = &mut *shown;
        *verdicts = app.with(Verdicts::of);
        *case = ToldCase::after(case.take(), app);
        failures.update(app);
    }
    let (case, verdicts, failures) = &*shown;
    html! {
        <div class="results" data-at-us={app.run().now().0.to_string()}>
            if let Some(case) = case {
                { violation(app, case) }
            } else if app.store().live_traffic().is_some() {
                <h2>{ tr!("So far, no read in the picture breaks “{title}”.", title = tr(app.store().selection.chosen().title())) }</h2>
            } else {
                <h2>{ tr!("So far, this run breaks no promise.") }</h2>
            }
            <div class="lists">
                if let Some(case) = case { { cause(case) }{ exactly(app, case) } }
                { failures.view(case.is_none()) }
                { promises(app, verdicts, caveat, case.is_none()) }
                { true_values(app) }
                { discarded(app) }
                { backups(app) }
                { summary(app) }
                <details class="line" {ontoggle}>
                    <summary>{ tr!("In this run so far") }</summary>
                    if *measures { <Measured app={props.app.clone()} group={RenderGroup::Measurements}/> }
                </details>
            </div>
        </div>
    }
}

fn is_in_use() -> bool {
    let selector = if platform::matches_media("(hover: hover)") {
        POINTED_AT
    } else {
        TOUCHED
    };
    platform::document().is_some_and(|page| matches!(page.query_selector(selector), Ok(Some(_))))
}

/// A line that unfolds.
pub(super) fn folded(name: impl Into<AttrValue>, content: Html) -> Html {
    html! { <details class="line"><summary>{ name.into() }</summary>{ content }</details> }
}

/// What each key should hold.
fn true_values(app: &AppContext) -> Html {
    let mut lines = app.with(|run, index| narration::true_values(run, index));
    if lines.is_empty() {
        lines.push(tr!("No write is “done” yet.").to_owned());
    }
    folded(
        tr!("True values"),
        html! { for line in lines { <p>{ line }</p> } },
    )
}

/// The writes that a failover discarded, if there are any, with what their clients had been told.
fn discarded(app: &AppContext) -> Html {
    let writes = app.with(|run, index| narration::discarded_writes(run, index));
    if writes.is_empty() {
        return Html::default();
    }
    let list = html! {
        <ul class="discarded">
            for write in writes {
                <li key={write.number} class={write.told.then_some("told")}>{ write.words }</li>
            }
        </ul>
    };
    folded(
        tr!(context: "heading: writes that were thrown away", "Thrown away"),
        list,
    )
}

/// The backups that are kept, if there are any.
fn backups(app: &AppContext) -> Html {
    let Some(strip) = app.with(scene::backup_strip) else {
        return Html::default();
    };
    let content = html! {
        <>
            <ul class="backups">
                for row in strip.rows {
                    <li key={row.at_us} class={(!row.worked).then_some("failed")}>{ row.mark }{ " " }{ row.at }</li>
                }
            </ul>
            <p>{ strip.words }</p>
        </>
    };
    folded(tr!("Backups"), content)
}

/// What the story is about. A changed run has no story, so this is the story of the first run.
fn summary(app: &AppContext) -> Html {
    let store = app.store();
    let story = story_text(&store.branches.first().scenario.story);
    let whose = if app.store().scenario.story.is_empty() {
        tr!("The original story")
    } else {
        tr!("This story")
    };
    html! { if !story.is_empty() { { folded(whose, html! { <p lang={language_of(app, story)}>{ story }</p> }) } } }
}
