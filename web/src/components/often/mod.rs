//! The tab “How often”: a map of two sliders, what can ever break, and which results are possible. Live traffic has a chart
//! of its rates instead.

mod chart;
mod explore;
mod grid;
mod map_work;
mod possible;

use std::cell::RefCell;
use std::sync::Arc;

use app_logic::slider_map::FieldFinding;
use app_logic::survey::has_same_runs;
use replication::promise::{Promise, single_runs_only};
use replication::scenario::Scenario;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::routing;
use crate::components::results::caveat::use_caveat;
use crate::platform;
use app_logic::store::Generation;
use chart::TrafficChart;
use explore::Ever;
use grid::Grid;
use map_work::{use_map, with_map};
use possible::Possible;

thread_local! {
    /// The run that the tab has opened last, and the settings for which it is an example.
    static EXAMPLE: RefCell<Option<[Arc<Scenario>; 2]>> = const { RefCell::new(None) };
}

/// The settings for which the visitor's run is an example, if it is one.
fn behind_example(app: &AppContext) -> Option<Arc<Scenario>> {
    let [example, settings] = EXAMPLE.with_borrow(Clone::clone)?;
    has_same_runs(&example, &app.store().scenario).then_some(settings)
}

/// The settings that the tab is about: those of the visitor's run. They stay from round to round, and while the visitor
/// looks at a run that the tab has opened.
#[derive(Clone)]
struct Subject {
    app: AppContext,
    scenario: Arc<Scenario>,
    /// The run that was open when these settings came.
    since: Generation,
}

impl PartialEq for Subject {
    fn eq(&self, other: &Self) -> bool {
        self.since == other.since
    }
}

impl Subject {
    /// Opens a run that serves as an example. The browser's button “Back” leads to the visitor's own run.
    fn show(&self, scenario: &Arc<Scenario>, seed: u64) {
        if !self.shows_example() && !platform::is_framed() {
            routing::write_url(&self.app);
            routing::push_history_entry();
        }
        EXAMPLE.set(Some([scenario, &self.scenario].map(Arc::clone)));
        self.app.show_example(scenario, seed, None);
    }

    /// Whether the run on the stage has other settings or people than those that the tab is about.
    fn shows_example(&self) -> bool {
        !has_same_runs(&self.scenario, &self.app.store().scenario)
    }
}

/// The properties of a part of the tab.
#[derive(PartialEq, Properties)]
pub struct SubjectProps {
    subject: Subject,
}

/// The tab.
#[component]
pub fn Often(props: &AppProps) -> Html {
    let app = props.app.clone();
    html! { if app.store().live_traffic().is_some() { <TrafficChart {app}/> } else { <OfRuns {app}/> } }
}

#[component]
fn OfRuns(props: &AppProps) -> Html {
    let app = &props.app;
    let subject = use_subject(app);
    let promise = use_promise(app);
    let work = use_map(&subject);
    let caveat = use_caveat(Arc::clone(&subject.scenario));
    let onchange = {
        let promise = promise.clone();
        Callback::from(move |event: Event| {
            if let Some(place) = platform::changed::<usize>(&event) {
                promise.set(Promise::STANDARD[place]);
            }
        })
    };
    let (findings, (made, of), here) = with_map(|map| {
        let here = Promise::STANDARD.into_iter();
        let here = here.filter_map(|promise| Some((promise, map.finding_here(promise)?)));
        let broken = here.filter(|(_, it)| matches!(it, FieldFinding::Broken { .. }));
        (
            map.findings(*promise),
            map.progress(),
            Vec::from_iter(broken),
        )
    });
    let legend = FieldFinding::legend(&findings);
    html! {
        <div class="how-often">
            <h2>{ tr!("How many runs break it?") }</h2>
            { caveat }
            <select aria-label={tr!("Promise")} {onchange}>
                for (place, it) in Promise::STANDARD.into_iter().enumerate() {
                    // A list that the visitor has used ignores the attribute, so the chosen option is made anew.
                    <option key={format!("{place}{}", it == *promise)} value={place.to_string()} selected={it == *promise}>{ tr(it.title()) }</option>
                }
            </select>
            <p class="example">if subject.shows_example() { { tr!("This is an example. Tap a field to go back.") } }</p>
            <Grid app={app.clone()} {findings}/>
            <progress class={(made == of).then_some("done")} max={of.to_string()} value={made.to_string()} aria-label={tr!("Runs made")}></progress>
            <p class="signs">{ legend }</p>
            if work.has_failed() {
                <p role="alert">
                    { tr!("A part of the program did not answer.") }{ " " }
                    <button type="button" class="link" onclick={move |_| work.try_again()}>{ tr!("Try again") }</button>
                </p>
            }
            <Ever subject={subject.clone()} seen={here} version={app.player().version()}/>
            <Possible subject={subject.clone()}/>
            <button type="button" class="all-figures" onclick={app.callback(AppContext::toggle_survey)}>{ tr!("All figures, in Compare") }</button>
            if let Some(note) = single_runs_only(&subject.scenario) { <p class="signs">{ note }</p> }
        </div>
    }
}

#[hook]
fn use_subject(app: &AppContext) -> Subject {
    let now = behind_example(app).unwrap_or_else(|| Arc::clone(&app.store().scenario));
    let subject = use_mut_ref(|| Subject {
        app: app.clone(),
        scenario: Arc::clone(&now),
        since: app.run().generation,
    });
    let mut subject = subject.borrow_mut();
    if !has_same_runs(&subject.scenario, &now) {
        (subject.scenario, subject.since) = (now, app.run().generation);
    }
    subject.clone()
}

/// The promise of the map. At first it is the one that broke last. After that, only the visitor changes it: in the list,
/// or by going to a violation.
#[hook]
fn use_promise(app: &AppContext) -> UseStateHandle<Promise> {
    let promise_of = |app: &AppContext, number: usize| {
        app.with(|run, _| Some(run.violations().get(number)?.promise))
            .filter(|promise| promise.is_standard())
    };
    let promise = use_state_eq(|| {
        let own = run_index::featured_promises(&app.store().scenario)
            .find(|promise| promise.is_standard());
        let told = app
            .current_violation()
            .and_then(|number| promise_of(app, number));
        told.or(own).unwrap_or(Promise::ReadYourWrites)
    });
    let (app, chosen) = (app.clone(), promise.setter());
    use_effect_with(app.store().scroll_revision, move |_| {
        // After a move of a slider, a violation lights up by itself.
        let lit = app
            .store()
            .highlighted
            .filter(|_| !app.store().is_adjusting());
        if let Some(promise) = lit.and_then(|number| promise_of(&app, number)) {
            chosen.set(promise);
        }
    });
    promise
}
