//! "How often?": the results of many runs of the current settings, next to settings that the visitor has kept.

mod charts;

use std::rc::Rc;
use std::sync::Arc;

use controls::edits::NEW_RUN;
use controls::survey::{LINES_MAX, Lab, Line, Note, REAL_SYSTEMS, control_name, name_of, settings};
use replication::promise::Promise;
use replication::scenario::Scenario;
use replication::survey::Survey;
use scene::survey::{DESIGNS, RowGroup, against, assumptions, designs, sentences, table, warnings};
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::links;
use crate::app::store::PanelTab;
use crate::app::stories::write_address;
use crate::platform;
use crate::platform::files;
use crate::workers::pool::{WorkerPool, with_lab};

/// The state of the work.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Work {
    Going,
    Stopped,
    Done,
    Failed,
}

/// What is shown beside the name of each column.
#[derive(Clone, Copy)]
struct Shown {
    is_going: bool,
    has_sentences: bool,
}

/// Charts, sentences and a table, which are updated while the runs are made.
#[component]
pub fn Designs(props: &AppProps) -> Html {
    let app = &props.app;
    let redraw = use_force_update();
    let work = use_state_eq(|| Work::Going);
    let has_details = use_state(|| false);
    let ondetails = {
        let has_details = has_details.clone();
        Callback::from(move |_: Event| has_details.set(!*has_details))
    };
    let opened = open_link(app);
    // If the visitor comes back from an example, its added crash is not one of the settings.
    let shown = opened.as_ref().unwrap_or(&app.store().scenario);
    let behind = with_lab(|lab| lab.without_crash(shown));
    let scenario = behind.as_ref().unwrap_or(shown);
    let address = use_address(app, scenario, *work == Work::Going);
    {
        let app = app.clone();
        let settings = behind.clone();
        use_effect_with(behind.is_some(), move |_| {
            if let Some(settings) = settings {
                app.rewrite(Ok(Scenario::clone(&settings)));
            }
        });
    }
    use_runs(scenario, &work, &redraw);
    // The notice about a new run is left out here.
    let notice = app.store().notice.clone();
    let notice = notice.filter(|notice| notice != NEW_RUN);
    with_lab(|lab| {
        let lines = lab.lines();
        let surveys: Vec<&Survey> = lines.iter().map(|line| &line.survey).collect();
        let names = lines.iter().map(|line| format!("“{}”", line.name));
        let warnings = warnings(&surveys, &Vec::from_iter(names));
        let scenarios = lines.iter().map(|line| (&*line.scenario, &line.survey));
        let groups = (lines.len() > 1).then(|| designs(&scenarios.collect::<Vec<_>>()));
        let groups = groups.into_iter().chain(table(&surveys, *has_details));
        let groups = groups.chain(assumptions(&surveys));
        let shown = Shown {
            is_going: *work == Work::Going,
            // About more columns, a table is easier to read.
            has_sentences: *has_details || lines.len() <= 2,
        };
        html! {
            <section class={if shown.has_sentences { "figure often" } else { "figure often brief" }} aria-label="How often?">
                <div class="head">
                    <h2>{ "How often does it happen?" }</h2>
                    <span class="row">
                        <button type="button" onclick={|_| platform::print()}>{ "Print" }</button>
                        <button type="button" onclick={app.does(AppContext::toggle_survey)}>{ "Back to the run" }</button>
                    </span>
                </div>
                <a class="address" href={address}>{ format!("Open this comparison at {} (in a PDF, click here)", platform::site()) }</a>
                { buttons(lab, &work, &redraw) }
                // Screen readers tell what appears in an element that was there before.
                <p role="status">{ if lab.keeps && lines.len() < LINES_MAX { "Kept. Now change a setting: the new results appear beside these." } else { "" } }</p>
                { charts::all(lines, &surveys) }
                <p class="quiet-words">{ "Shorter and lower is better. Thin lines and bands are 95 % confidence intervals. This is a model, not a benchmark: times follow from its delays and timeouts." }</p>
                if let Some(note) = replication::promise::single_runs_only(scenario) { <p>{ note }</p> }
                if let Some(notice) = notice { <p role="status">{ notice }</p> }
                { column_buttons(lab, &work, &redraw) }
                <ul class="lines">
                    for place in 0..lines.len() {
                        { in_words(lab, place, &surveys, shown, &redraw, app) }
                    }
                </ul>
                <label class="flip details"><input type="checkbox" checked={*has_details} onchange={ondetails}/><span>{ "Show all numbers and settings" }</span></label>
                <table>
                    if lines.len() > 1 {
                        <thead><tr><td/>{ for lines.iter().map(|line| html! { <th scope="col">{ &line.name }</th> }) }</tr></thead>
                    }
                    // In a fragment of its own, each group keeps its buttons when others appear.
                    <>{ for groups.map(|group| body(&group, lines, app)) }</>
                </table>
                if !warnings.is_empty() {
                    <h3>{ "What to know about these numbers" }</h3>
                    <ul class="notes">
                        for warning in &warnings {
                            <li>{ &warning.message }{ control(&warning.pointer) }</li>
                        }
                    </ul>
                }
                if *has_details {
                    <h3>{ "Settings of these runs" }</h3>
                    { listed(settings(lines)) }
                }
                <p class="quiet-words">{ "Each run has other delays, drawn by chance. A small range is the 95 % confidence interval: the true value is likely in it. The address of this page leads to the same settings. Once the runs have stopped, it leads to the same numbers too." }</p>
            </section>
        }
    })
}

/// Has the page's address follow the settings. Returns the whole address: on paper nobody sees the browser's address bar.
#[hook]
fn use_address(app: &AppContext, scenario: &Arc<Scenario>, is_going: bool) -> String {
    let name = name_of(app.store());
    let link = with_lab(|lab| {
        lab.follow(scenario, &name);
        files::set_surveyed(lab.crashed());
        lab.to_link(is_going)
    });
    links::set_survey_link(&link);
    // In a PDF, a link to the very page that was printed would lead nowhere. So this one differs in its query.
    let site = platform::site();
    let query = if site.contains('?') { '&' } else { '?' };
    let address = format!("{site}{query}print#{}", links::address(app, true));
    let app = app.clone();
    use_effect_with(link, move |_| write_address(&app));
    address
}

/// Has workers make the runs while the work goes on. It goes on again after each change of a setting.
#[hook]
fn use_runs(scenario: &Arc<Scenario>, work: &UseStateHandle<Work>, redraw: &UseForceUpdateHandle) {
    let pool = use_mut_ref(|| None::<Rc<WorkerPool>>);
    let is_going = **work == Work::Going;
    // This can't be left to the effect. Yew draws new results first, and on a slow machine there always are some.
    if !is_going {
        pool.take();
    }
    {
        let (work, redraw) = (work.clone(), redraw.clone());
        use_effect(move || {
            if !is_going {
                return;
            }
            let (made, of) = with_lab(|lab| lab.progress());
            if made == of {
                return work.set(Work::Done);
            }
            if let Some(pool) = &*pool.borrow() {
                return pool.wake();
            }
            let state = work.setter();
            let tell = Callback::from(move |goes_on| {
                let (made, of) = with_lab(|lab| lab.progress());
                match goes_on {
                    false if made < of => state.set(Work::Failed),
                    false => state.set(Work::Done),
                    true => {}
                }
                redraw.force_update();
            });
            match WorkerPool::hire(tell) {
                Some(hired) => _ = pool.replace(Some(hired)),
                None => work.set(Work::Failed),
            }
        });
    }
    // New settings need new runs.
    let (work, document) = (work.setter(), scenario.document.clone());
    use_effect_with(document, move |_| work.set(Work::Going));
}

/// Names the control that sets a place in the scenario.
fn control(pointer: &str) -> Html {
    html! {
        if let Some(name) = control_name(pointer) { { " " }<small>{ format!("see “{name}”") }</small> }
    }
}

fn listed(notes: Vec<Note>) -> Html {
    html! {
        <ul class="notes quiet-words">
            for note in notes {
                <li>if let Some(about) = note.about { <b>{ about }{ ": " }</b> }{ note.words }</li>
            }
        </ul>
    }
}

/// What the visitor can do with the runs, and how many are made.
fn buttons(lab: &Lab, work: &UseStateHandle<Work>, redraw: &UseForceUpdateHandle) -> Html {
    let toggle = {
        let work = work.clone();
        Callback::from(move |_: MouseEvent| {
            if *work == Work::Done {
                with_lab(|lab| lab.run_all());
            }
            work.set(match *work {
                Work::Going => Work::Stopped,
                _ => Work::Going,
            });
        })
    };
    let keep = {
        let redraw = redraw.clone();
        Callback::from(move |_: MouseEvent| {
            with_lab(|lab| lab.keeps = !lab.keeps);
            redraw.force_update();
        })
    };
    let (made, of) = lab.progress();
    let go = match **work {
        Work::Going => Some("Stop"),
        Work::Done => lab.has_more().then_some("Make more runs"),
        _ => Some("Go on"),
    };
    html! {
        <div class="row">
            if let Some(go) = go { <button type="button" onclick={toggle}>{ go }</button> }
            if **work != Work::Done {
                <progress max={of.to_string()} value={made.to_string()} aria-label="Runs made"></progress>
            }
            // While it counts, the number changes faster than anybody can hear it.
            <span role={(**work != Work::Going).then_some("status")}>{ status(**work, lab) }</span>
            if lab.lines().len() < LINES_MAX { <button type="button" onclick={keep}>{ if lab.keeps { "Don’t keep these" } else { "Keep these to compare" } }</button> }
            <label class="flip"><input type="checkbox" checked={lab.crashes()} onchange={anew(work, redraw, |lab| lab.crash(!lab.crashes())).reform(drop)}/><span>{ "In each run, a replica crashes: the leader, if there is one" }</span></label>
        </div>
    }
}

/// What the visitor can do with all columns.
fn column_buttons(lab: &Lab, work: &UseStateHandle<Work>, redraw: &UseForceUpdateHandle) -> Html {
    let forget_others = {
        let redraw = redraw.clone();
        Callback::from(move |_: MouseEvent| {
            with_lab(Lab::forget_others);
            redraw.force_update();
        })
    };
    let columns = lab.lines().len();
    html! {
        <div class="column-buttons">
            if lab.has_other_conditions() { <button type="button" onclick={anew(work, redraw, Lab::share_conditions).reform(drop)}>{ "Use this network and these clients in all columns" }</button> }
            if lab.other_reads() > 0 { <button type="button" onclick={anew(work, redraw, Lab::each_read).reform(drop)}>{ "A column for each kind of read" }</button> }
            if columns > 2 { <button type="button" onclick={forget_others}>{ "Remove all other columns" }</button> }
            if columns == LINES_MAX { <em>{ "The settings change the last design. To add another, remove one." }</em> }
        </div>
    }
}

/// A change that needs new runs.
fn anew(
    work: &UseStateHandle<Work>,
    redraw: &UseForceUpdateHandle,
    change: fn(&mut Lab),
) -> Callback<()> {
    let (work, redraw) = (work.setter(), redraw.clone());
    Callback::from(move |()| {
        with_lab(change);
        work.set(Work::Going);
        redraw.force_update();
    })
}

/// The results of one column in words, and what these settings cost compared with the first column.
fn in_words(
    lab: &Lab,
    place: usize,
    surveys: &[&Survey],
    shown: Shown,
    redraw: &UseForceUpdateHandle,
    app: &AppContext,
) -> Html {
    let line = &lab.lines()[place];
    let id = line.id;
    let change = app.does(move |app| {
        if let Some(settings) = with_lab(|lab| lab.take_up(id)) {
            app.rewrite(Ok(Scenario::clone(&settings)));
            app.show_panel(Some(PanelTab::Settings));
        }
    });
    let forget = {
        let redraw = redraw.clone();
        Callback::from(move |_: MouseEvent| {
            with_lab(|lab| lab.forget(id));
            redraw.force_update();
        })
    };
    let rename = {
        let redraw = redraw.clone();
        Callback::from(move |event: InputEvent| {
            if let Some(name) = platform::changed::<String>(&event) {
                with_lab(|lab| lab.rename(id, &name));
            }
            redraw.force_update();
        })
    };
    let first = &lab.lines()[0];
    let mut said = Vec::new();
    if shown.has_sentences {
        said = sentences(&line.survey, surveys);
        said.extend(against(&first.survey, &line.survey, line.is_as_long(first)));
    }
    said.extend(line.warning(first).map(str::to_owned));
    html! {
        <li key={id} class={format!("c{place}")}>
            if surveys.len() > 1 { <input type="text" aria-label="Name of these settings" title="Type another name" size={line.name.chars().count().max(12).to_string()} value={line.name.clone()} oninput={rename}/>{ " " } }
            if shown.is_going && shown.has_sentences && !line.survey.seeds.is_empty() && lab.is_early(line) { <em>{ "So far: " }</em> }
            { said.join(" ") }{ " " }
            if place + 1 < surveys.len() {
                <button type="button" class="link" title="This column moves to the end, and the settings then change it" onclick={change}>{ "Change" }</button>{ " " }
                <button type="button" class="link" onclick={forget}>{ "Remove" }</button>
            }
        </li>
    }
}

/// Starts with the settings from the page's address, if a link led here. If that opens other settings than the story's,
/// it returns them: the store has them only from the next drawing on.
fn open_link(app: &AppContext) -> Option<Arc<Scenario>> {
    let link = links::take_survey_link()?;
    let opened = with_lab(|lab| {
        let current = match link.as_str() {
            REAL_SYSTEMS => Some(lab.open_real_systems(&app.store().scenario)?),
            _ => lab.open_link(&link).map(|()| None)?,
        };
        let kept = lab.lines().iter();
        Ok((
            kept.map(|line| Arc::clone(&line.scenario)).collect(),
            current,
        ))
    });
    let (kept, current) = opened.map_err(|why| app.complain(damaged(why))).ok()?;
    app.compared(kept);
    current.inspect(|settings| app.rewrite(Ok(Scenario::clone(settings))))
}

fn damaged(why: String) -> String {
    format!("This link is damaged, so only its last settings open. The problem: {why}.")
}

/// Opens a run that serves as an example, where it breaks this promise. The browser's button “Back” leads here again.
pub fn show(
    app: &AppContext,
    scenario: &Arc<Scenario>,
    seed: u64,
    promise: Option<Promise>,
) -> Callback<MouseEvent> {
    let scenario = Arc::clone(scenario);
    app.does(move |app| {
        // The address may not name the newest runs yet.
        write_address(app);
        with_lab(|lab| lab.before_example(&scenario));
        app.show_seed(&scenario, seed, promise);
        let shown = app.clone();
        (app.player()).once_there(Callback::from(move |()| write_address(&shown)));
    })
}

fn status(work: Work, lab: &Lab) -> String {
    let runs = lab.status(work == Work::Going);
    match work {
        Work::Failed => format!("{runs}. Then a part of the program did not answer. Try again."),
        _ => runs,
    }
}

fn body(group: &RowGroup, lines: &[Line], app: &AppContext) -> Html {
    html! {
        <tbody key={group.title}>
            <tr key=""><th scope="rowgroup" colspan={(lines.len() + 1).to_string()}>{ group.title }</th></tr>
            for row in &group.rows {
                <tr key={row.name.clone()}>
                    <th scope="row">{ &row.name }{ row.pointer.map(control) }</th>
                    for (cell, line) in row.cells.iter().zip(lines) {
                        <td>
                            <span>{ if line.survey.seeds.is_empty() && group.title != DESIGNS { "…" } else if cell.value.is_empty() { "–" } else { &cell.value } }</span>
                            if !cell.range.is_empty() { { " " }<small>{ &cell.range }</small> }
                            if let Some(seed) = cell.seed { { " " }<button type="button" class="link" aria-label={format!("Show a run: {}", row.name)} onclick={show(app, &line.scenario, seed, row.promise)}>{ "Show" }</button> }
                        </td>
                    }
                </tr>
            }
        </tbody>
    }
}
