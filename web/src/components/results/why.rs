//! The panel's tab “Why”: explains one violation and the failed requests, and lists all promises (consistency guarantees).

use playback::verdicts::Verdicts;
use text::language::story_text;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, RenderGroup, TickProps, use_ticks};
use crate::components::results::caveat::use_caveat;
use crate::components::results::failures::Failures;
use crate::components::results::measured::Measured;
use crate::components::results::promises::promises;
use crate::components::results::violation::{
    Explanation, cause_section, details_section, overview,
};
use crate::components::stage::caption::language_of;
use crate::platform;

/// Matches the lists under a finger. `:hover` would not do, because a touch screen still reports it after a tap.
const TOUCHED_SELECTOR: &str = ".results .lists:active";
const HOVERED_SELECTOR: &str = ".results .lists:hover";

#[component]
pub fn WhyTab(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let shown = use_mut_ref(<(Option<Explanation>, Verdicts, Failures)>::default);
    let caveat = use_caveat(app.store().scenario.clone());
    // The measurements take time, so they are computed only while their section is open.
    let shows_measurements = use_state_eq(|| false);
    let ontoggle = {
        let shows_measurements = shows_measurements.setter();
        Callback::from(move |event: Event| {
            let line = platform::closest(&event, ".line");
            shows_measurements.set(line.is_some_and(|line| line.has_attribute("open")));
        })
    };
    let mut shown = shown.borrow_mut();
    // During playback, the lists are frozen while the user points at them.
    let is_frozen = app.store().can_pause() && is_pointer_on_lists();
    if !is_frozen {
        let (explanation, verdicts, failures) = &mut *shown;
        *verdicts = app.with_run(Verdicts::at_cursor);
        *explanation = Explanation::update(explanation.take(), app);
        failures.update(app);
    }
    let (explanation, verdicts, failures) = &*shown;
    // Without a violation to explain, the lists start open.
    let are_lists_open = explanation.is_none();
    html! {
        <div class="results" data-at-us={app.run().now().0.to_string()}>
            if let Some(explanation) = explanation {
                { overview(app, explanation) }
            } else if app.store().live_traffic().is_some() {
                <h2>{ tr!("So far, no read in the picture breaks “{title}”.", title = tr(app.store().selection.chosen_promise().title())) }</h2>
            } else {
                <h2>{ tr!("So far, this run breaks no promise.") }</h2>
            }
            <div class="lists">
                if let Some(explanation) = explanation { { cause_section(explanation) }{ details_section(app, explanation) } }
                { failures.view(are_lists_open) }
                { promises(app, verdicts, caveat, are_lists_open) }
                { true_values(app) }
                { discarded(app) }
                { backups(app) }
                { summary(app) }
                <details class="line" {ontoggle}>
                    <summary>{ tr!("In this run so far") }</summary>
                    if *shows_measurements { <Measured app={props.app.clone()} group={RenderGroup::Measurements}/> }
                </details>
            </div>
        </div>
    }
}

fn is_pointer_on_lists() -> bool {
    let selector = if platform::matches_media("(hover: hover)") {
        HOVERED_SELECTOR
    } else {
        TOUCHED_SELECTOR
    };
    platform::document().is_some_and(|page| matches!(page.query_selector(selector), Ok(Some(_))))
}

/// A collapsible section.
pub(super) fn collapsible(name: impl Into<AttrValue>, content: Html) -> Html {
    html! { <details class="line"><summary>{ name.into() }</summary>{ content }</details> }
}

/// What each key should hold.
fn true_values(app: &AppContext) -> Html {
    let mut lines = app.with_run(|run, index| narration::describe_expected_values(run, index));
    if lines.is_empty() {
        lines.push(tr!("No write is “done” yet.").to_owned());
    }
    collapsible(
        tr!("True values"),
        html! { for line in lines { <p>{ line }</p> } },
    )
}

/// The writes that a failover discarded, if there are any, with what their clients had been told.
fn discarded(app: &AppContext) -> Html {
    let writes = app.with_run(|run, index| narration::discarded_writes(run, index));
    if writes.is_empty() {
        return Html::default();
    }
    let list = html! {
        <ul class="discarded">
            for write in writes {
                <li key={write.number} class={write.was_acked.then_some("told")}>{ write.description }</li>
            }
        </ul>
    };
    collapsible(
        tr!(context: "heading: writes that were thrown away", "Thrown away"),
        list,
    )
}

/// The backups that are kept, if there are any.
fn backups(app: &AppContext) -> Html {
    let Some(strip) = app.with_run(scene::backup_strip) else {
        return Html::default();
    };
    let content = html! {
        <>
            <ul class="backups">
                for row in strip.rows {
                    <li key={row.at_us} class={(!row.succeeded).then_some("failed")}>{ row.mark }{ " " }{ row.time }</li>
                }
            </ul>
            <p>{ strip.summary }</p>
        </>
    };
    collapsible(tr!("Backups"), content)
}

/// The author's description of the scenario (its field `story`). A changed scenario has none, so this is that of the original run.
fn summary(app: &AppContext) -> Html {
    let store = app.store();
    let story = story_text(&store.branches.first().scenario.story);
    let heading = if app.store().scenario.story.is_empty() {
        tr!("The original story")
    } else {
        tr!("This story")
    };
    html! { if !story.is_empty() { { collapsible(heading, html! { <p lang={language_of(app, story)}>{ story }</p> }) } } }
}
