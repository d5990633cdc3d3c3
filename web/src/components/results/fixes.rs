//! The panel's tab “Fixes”: changes of settings that would keep a broken promise (consistency guarantee), and plausible
//! changes that would not.
//!
//! A worker searches for them. [`AppliedFix`] says which of the listed fixes, if any, is applied to the open run.

use app_logic::fix_list::{AppliedFix, FixGroup};
use app_logic::searches::fixes::{Job, WorkProgress};
use narration::FixRow;
use playback::violations::current_or_upcoming_violation;
use replication::fixes::Finding;
use replication::promise::Promise;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::components::results::why::collapsible;
use crate::platform;

/// The tab. The search runs only while the tab is open.
#[component]
pub fn FixesTab(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let store = app.store();
    // Changes whenever another run opens.
    let generation = store.generation;
    let search = app.with_fix_search(|job| {
        let is_for_open_run = job.is_for(&store.scenario, store.seed);
        (is_for_open_run, job.work().promise())
    });
    let applied = use_memo((generation, search), |_| {
        app.with_fix_search(|job| job.applied_fix(&store)).flatten()
    });
    // `Some` if the existing search is about the open run, or the open run has one of its fixes. Then its results are listed.
    let listed = applied.zip(search.map(|(_, promise)| promise));
    let is_first_render = use_mut_ref(|| true).replace(false);
    let wanted = next_search(app, listed, is_first_render);
    // In an exercise, a fix is the answer. So the user has to ask for it.
    let is_exercise = store.scenario.goal.is_some();
    {
        let app = app.clone();
        let wanted = wanted.filter(|_| !is_exercise);
        use_effect_with(
            (generation, wanted, listed.is_some()),
            move |(_, wanted, is_listed)| {
                if !is_listed {
                    app.cancel_fix_search();
                }
                if let Some(promise) = wanted {
                    app.search_fixes(*promise);
                }
            },
        );
    }
    {
        let app = app.clone();
        use_effect_with((), move |()| move || app.cancel_fix_search());
    }
    let content = match (wanted, listed) {
        (Some(promise), _) => html! {
            <>
                { heading(promise) }
                if is_exercise {
                    <p>{ tr!("This gives the answer to the exercise away.") }</p>
                    <button type="button" onclick={app.run_callback(move |app, _| { platform::focus_on(".inspector-body"); app.search_fixes(promise); })}>{ tr!("Look for a fix") }</button>
                }
            </>
        },
        (None, Some((applied, promise))) => {
            let list = app.with_fix_search(|job| fix_list(app, job, applied));
            html! { <>{ heading(promise) }{ list.unwrap_or_default() }</> }
        }
        (None, None) if app.run().is_fully_simulated() => {
            html! { <h2>{ tr!("No promise breaks in this run.") }</h2> }
        }
        (None, None) => html! { <h2>{ tr!("No promise is broken so far.") }</h2> },
    };
    html! { <div class="fixes">{ content }</div> }
}

/// The promise for which a search has to start, if any. `listed` describes the existing search, if that is about this run.
fn next_search(
    app: &AppContext,
    listed: Option<(AppliedFix, Promise)>,
    is_first_render: bool,
) -> Option<Promise> {
    let (store, highlighted) = (app.store(), app.highlighted_violation());
    let promise = app.with_run(|run, _| {
        Some(run.violations()[current_or_upcoming_violation(run, highlighted)?].promise)
    });
    let Some((applied, listed_promise)) = listed else {
        return promise;
    };
    // Only the user's own choice replaces a list. A violation that playback or a fix has highlighted does not.
    let has_asked = match applied {
        AppliedFix::NoFix => highlighted.is_some() || is_first_render,
        AppliedFix::Fix(_) => store.highlighted.is_some(),
    };
    let is_chosen = has_asked && !store.can_pause() && !store.is_adjusting();
    promise.filter(|promise| is_chosen && *promise != listed_promise)
}

fn heading(promise: Promise) -> Html {
    html! { <h2>{ tr!("What keeps {promise}?", promise = tr(promise.title())) }</h2> }
}

/// The fixes in three groups, and the progress of the search.
fn fix_list(app: &AppContext, job: &Job, applied: AppliedFix) -> Html {
    let [holding, failing, untested] = job.groups();
    let (status, (done, total)) = (job.status(), job.step_counts());
    let is_running = job.progress() == WorkProgress::Running;
    // Findings are ordered from best to worst.
    let has_working_fix = holding
        .rows
        .iter()
        .any(|row| row.finding <= Finding::HoldsBut);
    let hides_status = is_running || (has_working_fix && job.progress() == WorkProgress::Done);
    html! {
        <>
            // Screen readers only hear the end. Before that, the number changes faster than it can be read out.
            <p role="status" class={hides_status.then_some("unseen")}>if !is_running { { &status } }</p>
            { fix_group(app, &holding, applied, |count| trn!(count, "{count} more that help", "{count} more that help")) }
            if is_running {
                <progress max={total.to_string()} value={done.to_string()} aria-label={tr!("Changes tried")}></progress>
                <p class="tried">{ &status }</p>
            }
            if !failing.rows.is_empty() {
                <h3>{ tr!("Sounds right, and is not") }</h3>
                { fix_group(app, &failing, applied, |count| trn!(context: "fixes", count, "{count} more", "{count} more")) }
            }
            if !untested.rows.is_empty() { { fix_group(app, &untested, applied, |_| tr!("Not shown by this story").to_owned()) } }
            if hides_status && !is_running { { collapsible(tr!("How we tested"), html! { <p>{ &status }</p> }) } }
        </>
    }
}

/// The first rows of a group, and the others in a collapsible section.
fn fix_group(
    app: &AppContext,
    group: &FixGroup,
    applied: AppliedFix,
    label: fn(usize) -> String,
) -> Html {
    let (first, rest) = group.rows.split_at(group.shown_count);
    let rows = |rows: &[FixRow]| {
        let row = |row: &FixRow| fix_row(app, row, applied == AppliedFix::Fix(row.number));
        html! { <ul>{ for rows.iter().map(row) }</ul> }
    };
    html! {
        <>
            { rows(first) }
            if !rest.is_empty() { { collapsible(label(rest.len()), rows(rest)) } }
        </>
    }
}

fn fix_row(app: &AppContext, row: &FixRow, is_applied: bool) -> Html {
    let index = row.number;
    let class = match row.finding {
        Finding::Holds => "kept",
        Finding::HoldsBut => "kept but",
        Finding::Unproven => "unproven",
        Finding::Luck => "luck",
        Finding::Broken => "broken",
        Finding::Untested => "untested",
    };
    let icon = match row.finding {
        Finding::Luck => "✗",
        _ => row.mark,
    };
    let (word, title) = if is_applied {
        (
            tr!(context: "button: this fix is being tried", "Trying"),
            Some(tr!("Take it back")),
        )
    } else {
        (tr!(context: "button: try a fix", "Try"), None)
    };
    let onclick = app.run_callback(move |app, _| app.try_fix((!is_applied).then_some(index)));
    html! {
        <li key={index} class={classes!("fix", class, is_applied.then_some("applied"))}>
            <span class="sign" aria-hidden="true">{ icon }</span>
            <details>
                <summary>
                    <span class="name">{ &row.name }</span>
                    <span class="gist">{ &row.summary }</span>
                    if !row.unavailable_note.is_empty() { <span class="lacks">{ &row.unavailable_note }</span> }
                    if row.finding <= Finding::Unproven && let Some(how) = row.instructions.first() { <span class="how">{ how }</span> }
                </summary>
                { fix_details(app, row) }
            </details>
            <button type="button" class={classes!("try", is_applied.then_some("primary"))} aria-label={tr!("{word}: {fix}", fix = row.name)} {title} {onclick}>{ word }</button>
        </li>
    }
}

/// What theory says, what happened, and all measurements.
fn fix_details(app: &AppContext, row: &FixRow) -> Html {
    let (index, helps) = (row.number, row.finding <= Finding::Unproven);
    let on_compare = app.run_callback(move |app, _| app.compare_fix(index));
    html! {
        <div class="more">
            <p>{ &row.rationale }</p>
            <p>{ tr!("{clause}.", clause = row.verdict) }</p>
            if let Some(still) = &row.remaining_violation { <p class="again">{ still }</p> }
            if !row.breaks.is_empty() && row.finding != Finding::HoldsBut { <p>{ tr!("{clause}.", clause = row.breaks) }</p> }
            if row.finding == Finding::Unproven { <p>{ &row.cost }</p> }
            if !row.also_keeps.is_empty() { <p>{ tr!("Other promises are kept, too: {promises}.", promises = row.also_keeps) }</p> }
            for truth in &row.final_values { <p>{ truth }</p> }
            for how in row.instructions.iter().skip(helps.into()) { <p class="how">{ how }</p> }
            <table>
                <thead><tr><td></td><th scope="col">{ tr!(context: "without the fix", "without it") }</th><th scope="col">{ tr!(context: "with the fix", "with it") }</th></tr></thead>
                <tbody>
                    for pair in &row.measurements {
                        <tr class={(pair.before != pair.after).then_some("other")}>
                            <th scope="row">{ pair.name }</th><td>{ &pair.before }</td><td>{ &pair.after }</td>
                        </tr>
                    }
                </tbody>
            </table>
            <button type="button" class="link" aria-label={tr!("See both side by side: {fix}", fix = row.name)} onclick={on_compare}>{ tr!("See both side by side") }</button>
        </div>
    }
}
