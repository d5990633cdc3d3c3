//! The tab “Fixes”: the changes that keep a broken promise, and those that only sound right.

use app_logic::fix_list::{FixGroup, InForce};
use app_logic::searches::fixes::{Job, WorkProgress};
use narration::FixRow;
use playback::violations::current_or_upcoming_violation;
use replication::fixes::Finding;
use replication::promise::Promise;
use text::{tr, trn};
use yew::prelude::*;

use crate::app::context::{AppContext, TickProps, use_ticks};
use crate::components::results::why::folded;
use crate::platform;

/// The tab. It searches while it is open.
#[component]
pub fn FixesTab(props: &TickProps) -> Html {
    let app = &use_ticks(&props.app, props.group);
    let store = app.store();
    let run = store.generation;
    let search = app.with_fix_search(|job| {
        (
            job.is_about(&store.scenario, store.seed),
            job.work().promise(),
        )
    });
    let in_force = use_memo((run, search), |_| {
        app.with_fix_search(|job| job.in_force(&store)).flatten()
    });
    let listed = in_force.zip(search.map(|(_, promise)| promise));
    let is_new = use_mut_ref(|| true).replace(false);
    let wanted = wanted(app, listed, is_new);
    // In an exercise, a fix is the answer. So the visitor has to ask for it.
    let is_exercise = store.scenario.goal.is_some();
    {
        let app = app.clone();
        let wanted = wanted.filter(|_| !is_exercise && !app.store().is_dragging());
        use_effect_with(
            (run, wanted, listed.is_some()),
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
                { question(promise) }
                if is_exercise {
                    <p>{ tr!("This gives the answer to the exercise away.") }</p>
                    <button type="button" onclick={app.run_callback(move |app, _| { platform::focus_on(".inspector-body"); app.search_fixes(promise); })}>{ tr!("Look for a fix") }</button>
                }
            </>
        },
        (None, Some((in_force, promise))) => {
            let list = app.with_fix_search(|job| list(app, job, in_force));
            html! { <>{ question(promise) }{ list.unwrap_or_default() }</> }
        }
        (None, None) if app.run().is_fully_simulated() => {
            html! { <h2>{ tr!("No promise breaks in this run.") }</h2> }
        }
        (None, None) => html! { <h2>{ tr!("No promise is broken so far.") }</h2> },
    };
    html! { <div class="fixes">{ content }</div> }
}

/// The promise for which a search has to begin, if there is one. `listed` is the list that is about this run.
fn wanted(app: &AppContext, listed: Option<(InForce, Promise)>, is_new: bool) -> Option<Promise> {
    let (store, lit) = (app.store(), app.highlighted_violation());
    let promise =
        app.with(|run, _| Some(run.violations()[current_or_upcoming_violation(run, lit)?].promise));
    let Some((in_force, listed)) = listed else {
        return promise;
    };
    // Only the visitor replaces a list. What time or a fix has lit does not.
    let is_chosen = match in_force {
        InForce::NoFix => !store.can_pause() && !store.is_adjusting() && (lit.is_some() || is_new),
        InForce::Fix(_) => {
            !store.can_pause() && !store.is_adjusting() && store.highlighted.is_some()
        }
    };
    promise.filter(|promise| is_chosen && *promise != listed)
}

fn question(promise: Promise) -> Html {
    html! { <h2>{ tr!("What keeps {promise}?", promise = tr(promise.title())) }</h2> }
}

/// The rows, and how far the search is.
fn list(app: &AppContext, job: &Job, in_force: InForce) -> Html {
    let [holding, failing, untested] = job.groups();
    let (status, (done, of)) = (job.status(), job.steps());
    let is_going = job.progress() == WorkProgress::Going;
    let holds = holding
        .rows
        .iter()
        .any(|row| row.finding <= Finding::HoldsBut);
    let is_plain = is_going || holds && job.progress() == WorkProgress::Done;
    html! {
        <>
            // Screen readers only hear the end. Before that, the number changes faster than it can be read out.
            <p role="status" class={is_plain.then_some("unseen")}>if !is_going { { &status } }</p>
            { group(app, &holding, in_force, |count| trn!(count, "{count} more that help", "{count} more that help")) }
            if is_going {
                <progress max={of.to_string()} value={done.to_string()} aria-label={tr!("Changes tried")}></progress>
                <p class="tried">{ &status }</p>
            }
            if !failing.rows.is_empty() {
                <h3>{ tr!("Sounds right, and is not") }</h3>
                { group(app, &failing, in_force, |count| trn!(context: "fixes", count, "{count} more", "{count} more")) }
            }
            if !untested.rows.is_empty() { { group(app, &untested, in_force, |_| tr!("Not shown by this story").to_owned()) } }
            if is_plain && !is_going { { folded(tr!("How we tested"), html! { <p>{ &status }</p> }) } }
        </>
    }
}

/// The first rows of a group, and the others under a line that unfolds.
fn group(app: &AppContext, group: &FixGroup, in_force: InForce, more: fn(usize) -> String) -> Html {
    let (first, rest) = group.rows.split_at(group.shown);
    let rows = |rows: &[FixRow]| {
        let row = |row: &FixRow| fix(app, row, in_force == InForce::Fix(row.number));
        html! { <ul>{ for rows.iter().map(row) }</ul> }
    };
    html! {
        <>
            { rows(first) }
            if !rest.is_empty() { { folded(more(rest.len()), rows(rest)) } }
        </>
    }
}

fn fix(app: &AppContext, row: &FixRow, is_applied: bool) -> Html {
    let number = row.number;
    let class = match row.finding {
        Finding::Holds => "kept",
        Finding::HoldsBut => "kept but",
        Finding::Unproven => "unproven",
        Finding::Luck => "luck",
        Finding::Broken => "broken",
        Finding::Untested => "untested",
    };
    let sign = match row.finding {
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
    let onclick = app.run_callback(move |app, _| app.try_fix((!is_applied).then_some(number)));
    html! {
        <li key={number} class={classes!("fix", class, is_applied.then_some("applied"))}>
            <span class="sign" aria-hidden="true">{ sign }</span>
            <details>
                <summary>
                    <span class="name">{ &row.name }</span>
                    <span class="gist">{ &row.gist }</span>
                    if !row.not_in.is_empty() { <span class="lacks">{ &row.not_in }</span> }
                    if let (Some(how), true) = (row.how.first(), row.finding <= Finding::Unproven) { <span class="how">{ how }</span> }
                </summary>
                { details(app, row) }
            </details>
            <button type="button" class={classes!("try", is_applied.then_some("primary"))} aria-label={tr!("{word}: {fix}", fix = row.name)} {title} {onclick}>{ word }</button>
        </li>
    }
}

/// What theory says, what happened, and all measurements.
fn details(app: &AppContext, row: &FixRow) -> Html {
    let (number, helps) = (row.number, row.finding <= Finding::Unproven);
    let beside = app.run_callback(move |app, _| app.compare_fix(number));
    html! {
        <div class="more">
            <p>{ &row.why }</p>
            <p>{ tr!("{clause}.", clause = row.verdict) }</p>
            if let Some(still) = &row.still { <p class="again">{ still }</p> }
            if !row.breaks.is_empty() && row.finding != Finding::HoldsBut { <p>{ tr!("{clause}.", clause = row.breaks) }</p> }
            if row.finding == Finding::Unproven { <p>{ &row.price }</p> }
            if !row.also_keeps.is_empty() { <p>{ tr!("Other promises are kept, too: {promises}.", promises = row.also_keeps) }</p> }
            for truth in &row.truth { <p>{ truth }</p> }
            for how in row.how.iter().skip(helps.into()) { <p class="how">{ how }</p> }
            <table>
                <thead><tr><td></td><th scope="col">{ tr!(context: "without the fix", "without it") }</th><th scope="col">{ tr!(context: "with the fix", "with it") }</th></tr></thead>
                <tbody>
                    for pair in &row.measured {
                        <tr class={(pair.now != pair.then).then_some("other")}>
                            <th scope="row">{ pair.name }</th><td>{ &pair.now }</td><td>{ &pair.then }</td>
                        </tr>
                    }
                </tbody>
            </table>
            <button type="button" class="link" aria-label={tr!("See both side by side: {fix}", fix = row.name)} onclick={beside}>{ tr!("See both side by side") }</button>
        </div>
    }
}
