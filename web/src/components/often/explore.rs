//! "Can it ever happen?": searches through every order of events, for the settings that "How often?" compares.

use std::rc::Rc;
use std::sync::Arc;

use controls::searches::explore::{Exploration, SearchReport, Searches};
use replication::promise::PromiseId;
use replication::scenario::Scenario;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::components::designs::show;
use crate::workers::pool::with_lab;
use crate::workers::requests::SearchOrders;
use crate::workers::worker::Worker;

/// The searches, and the worker that makes them.
#[derive(Default)]
struct Work {
    searches: Searches,
    /// If this is dropped, the worker stops at once.
    worker: Option<Worker>,
    /// Whether the worker did not answer.
    has_failed: bool,
}

impl Work {
    /// Asks for the next piece, if there is any.
    fn go_on(&mut self) {
        let Some(worker) = &self.worker else { return };
        let Some((document, promise)) = self.searches.next_ask() else {
            self.worker = None;
            return;
        };
        let promise = promise.to_owned();
        if worker.send(&SearchOrders { document, promise }).is_err() {
            self.fail();
        }
    }

    fn hear(&mut self, given: Option<SearchReport>) {
        let is_taken = given.is_some_and(|given| self.searches.take(given).is_ok());
        match is_taken {
            true => self.go_on(),
            false => self.fail(),
        }
    }

    fn fail(&mut self) {
        self.worker = None;
        self.has_failed = true;
    }
}

/// A button, and what the searches have found out so far.
#[component]
pub fn Ever(props: &AppProps) -> Html {
    let app = &props.app;
    let redraw = use_force_update();
    let work = use_mut_ref(Work::default);
    let is_searching = work.borrow().worker.is_some();
    let onclick = {
        let (work, redraw) = (work.clone(), redraw.clone());
        Callback::from(move |_: MouseEvent| {
            if work.borrow_mut().worker.take().is_none() {
                let searches = with_lab(|lab| {
                    let lines = lab.lines().iter();
                    Searches::of(lines.map(|line| (line.name.as_str(), &*line.scenario)))
                });
                let heard = {
                    let (work, redraw) = (Rc::downgrade(&work), redraw.clone());
                    Callback::from(move |given| {
                        if let Some(work) = work.upgrade() {
                            work.borrow_mut().hear(given);
                            redraw.force_update();
                        }
                    })
                };
                let worker = Worker::spawn::<SearchOrders>(heard);
                let has_failed = worker.is_none();
                work.replace(Work {
                    searches,
                    worker,
                    has_failed,
                });
                work.borrow_mut().go_on();
            }
            redraw.force_update();
        })
    };
    let work = work.borrow();
    let cases = work.searches.cases();
    // Some runs above may have broken a promise that the search can't break with few requests.
    let has_happened = |case: &Exploration| {
        with_lab(|lab| {
            Some(
                lab.lines()
                    .get(case.place)?
                    .breaks(case.promise.standard()?)
                    .is_some(),
            )
        })
    };
    let is_found = |case: &&Exploration| case.run.is_some() || has_happened(case) == Some(true);
    let found = cases.iter().filter(is_found).count();
    let found = format!(
        "A promise can be broken in {found} of {} cases.",
        cases.len()
    );
    html! {
        <section class="ever" aria-label="Can it ever happen?">
            <h3>{ "Can it ever happen?" }</h3>
            <p>{ "Many runs can miss what is rare. A search tries every order of events instead: people write and read once or twice, and one replica may crash." }</p>
            <div class="row">
                <button type="button" {onclick}>{ if is_searching { "Stop the search" } else { "Search" } }</button>
                <span role="status">
                    if is_searching { { "Searching… " } }
                    if !cases.is_empty() { { found } }
                    if work.has_failed { { "A part of the program did not answer. Try again." } }
                </span>
            </div>
            <>{ for cases.chunk_by(|one, next| one.place == next.place).map(|cases| of_settings(cases, app)) }</>
        </section>
    }
}

fn of_settings(cases: &[Exploration], app: &AppContext) -> Html {
    html! {
        <>
            <h4>{ &cases[0].settings }</h4>
            <dl>{ for cases.iter().map(|case| of_promise(case, app)) }</dl>
        </>
    }
}

/// What is known about a promise. The runs above may have broken it, even if the search finds nothing.
fn of_promise(case: &Exploration, app: &AppContext) -> Html {
    let title = case.promise.title();
    let (run, promise) = (&case.run, case.promise.standard());
    let seen = with_lab(|lab| {
        let line = lab.lines().get(case.place).filter(|_| run.is_none())?;
        let (share, seed) = line.breaks(promise?)?;
        Some((share, show(app, &line.scenario, seed, promise)))
    });
    if seen.is_none() && case.says.is_empty() {
        return Html::default();
    }
    html! {
        <>
            <dt>{ format!("Can “{title}” be broken?") }</dt>
            <dd>
                if let Some((share, onclick)) = seen {
                    { format!("Yes. This happens in {share} of the runs above. ") }
                    <button type="button" class="link" aria-label={format!("Show a run: {title}")} {onclick}>{ "Show" }</button>
                } else {
                    { &case.says }
                }
                if let Some(run) = run {
                    { " " }
                    <button type="button" class="link" aria-label={format!("Show the shortest run: {title}")} onclick={show_broken(app, run, case.promise)}>{ "Show" }</button>
                }
            </dd>
        </>
    }
}

/// Shows a run where it breaks a promise, which need not be a standard one.
fn show_broken(app: &AppContext, run: &Arc<Scenario>, promise: PromiseId) -> Callback<MouseEvent> {
    let (show, app) = (show(app, run, run.seed, None), app.clone());
    Callback::from(move |event| {
        show.emit(event);
        app.first_violation_of(promise);
    })
}
