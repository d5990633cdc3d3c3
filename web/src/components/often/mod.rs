//! The panel's tab “How often”: how likely the open run's settings are to break a promise (a consistency guarantee).
//!
//! The tab has a *map* of violation rates over two sliders, the model checker's verdicts, and the list of possible results.
//! Live traffic (the playground's continuous workload) has a chart of its rates instead. An *example* is a run that the tab
//! opens to show one of its results.

mod chart;
mod explore;
mod grid;
mod map_work;
mod possible;

use std::cell::RefCell;
use std::sync::Arc;

use app_logic::slider_map::CellFinding;
use app_logic::survey::is_same_design;
use replication::promise::{Promise, unsurveyed_note};
use replication::scenario::Scenario;
use text::tr;
use yew::prelude::*;

use crate::app::context::{AppContext, AppProps};
use crate::app::routing;
use crate::components::results::caveat::use_caveat;
use crate::platform;
use app_logic::store::Generation;
use chart::TrafficChart;
use explore::ModelCheckRow;
use grid::Grid;
use map_work::{use_map, with_map};
use possible::PossibleResultsView;

thread_local! {
    /// `[example, own]`: the scenario of the example that the tab opened last, and that of the user's own run at the time.
    static EXAMPLE: RefCell<Option<[Arc<Scenario>; 2]>> = const { RefCell::new(None) };
}

/// The user's own scenario, if the open run is an example that this tab has opened for it.
fn own_scenario_behind_example(app: &AppContext) -> Option<Arc<Scenario>> {
    let [example, own] = EXAMPLE.with_borrow(Clone::clone)?;
    is_same_design(&example, &app.store().scenario).then_some(own)
}

/// The scenario that the tab analyses: that of the user's run. It does not change with the playground's next round, or while the
/// user looks at an example.
#[derive(Clone)]
struct Subject {
    app: AppContext,
    scenario: Arc<Scenario>,
    /// The run that was open when `scenario` last changed.
    generation: Generation,
}

impl PartialEq for Subject {
    fn eq(&self, other: &Self) -> bool {
        self.generation == other.generation
    }
}

impl Subject {
    /// Opens a run that serves as an example. The browser's button “Back” leads to the user's own run.
    fn open_example(&self, scenario: &Arc<Scenario>, seed: u64) {
        if !self.shows_example() && !platform::is_framed() {
            routing::write_url(&self.app);
            routing::push_history_entry();
        }
        EXAMPLE.set(Some([scenario, &self.scenario].map(Arc::clone)));
        let promise_to_show = None;
        self.app.show_example(scenario, seed, promise_to_show);
    }

    /// Whether the open run has other settings or clients than the analysed scenario.
    fn shows_example(&self) -> bool {
        !is_same_design(&self.scenario, &self.app.store().scenario)
    }
}

#[derive(PartialEq, Properties)]
pub struct SubjectProps {
    subject: Subject,
}

/// The tab.
#[component]
pub fn HowOftenTab(props: &AppProps) -> Html {
    let app = props.app.clone();
    html! { if app.store().live_traffic().is_some() { <TrafficChart {app}/> } else { <ScenarioRates {app}/> } }
}

#[component]
fn ScenarioRates(props: &AppProps) -> Html {
    let app = &props.app;
    let subject = use_subject(app);
    let promise = use_promise(app);
    let work = use_map(&subject);
    let caveat = use_caveat(Arc::clone(&subject.scenario));
    let onchange = {
        let promise = promise.clone();
        Callback::from(move |event: Event| {
            if let Some(index) = platform::event_value::<usize>(&event) {
                promise.set(Promise::STANDARD[index]);
            }
        })
    };
    // `findings` has each cell's result for the chosen promise. `broken_here` lists all promises that break in the current cell.
    let (findings, (done, total), broken_here) = with_map(|map| {
        let here = Promise::STANDARD.into_iter();
        let here = here.filter_map(|promise| Some((promise, map.current_finding(promise)?)));
        let broken = here.filter(|(_, finding)| matches!(finding, CellFinding::Broken { .. }));
        let broken = Vec::from_iter(broken);
        (map.findings(*promise), map.progress(), broken)
    });
    let legend = CellFinding::legend(&findings);
    html! {
        <div class="how-often">
            <h2>{ tr!("How many runs break it?") }</h2>
            { caveat }
            <select aria-label={tr!("Promise")} {onchange}>
                for (index, option) in Promise::STANDARD.into_iter().enumerate() {
                    // A `select` that the user has changed ignores `selected`, so a new key recreates the chosen option.
                    <option key={format!("{index}{}", option == *promise)} value={index.to_string()} selected={option == *promise}>{ tr(option.title()) }</option>
                }
            </select>
            <p class="example">if subject.shows_example() { { tr!("This is an example. Tap a field to go back.") } }</p>
            <Grid app={app.clone()} {findings}/>
            <progress class={(done == total).then_some("done")} max={total.to_string()} value={done.to_string()} aria-label={tr!("Runs made")}></progress>
            <p class="signs">{ legend }</p>
            if work.has_failed() {
                <p role="alert">
                    { tr!("A part of the program did not answer.") }{ " " }
                    <button type="button" class="link" onclick={move |_| work.try_again()}>{ tr!("Try again") }</button>
                </p>
            }
            <ModelCheckRow subject={subject.clone()} broken_in_map={broken_here} version={app.player().version()}/>
            <PossibleResultsView subject={subject.clone()}/>
            <button type="button" class="all-figures" onclick={app.callback(AppContext::toggle_survey)}>{ tr!("All figures, in Compare") }</button>
            if let Some(note) = unsurveyed_note(&subject.scenario) { <p class="signs">{ note }</p> }
        </div>
    }
}

#[hook]
fn use_subject(app: &AppContext) -> Subject {
    let current =
        own_scenario_behind_example(app).unwrap_or_else(|| Arc::clone(&app.store().scenario));
    let subject = use_mut_ref(|| Subject {
        app: app.clone(),
        scenario: Arc::clone(&current),
        generation: app.run().generation,
    });
    let mut subject = subject.borrow_mut();
    if !is_same_design(&subject.scenario, &current) {
        (subject.scenario, subject.generation) = (current, app.run().generation);
    }
    subject.clone()
}

/// The promise of the map. At first it is the one that broke last. After that, only the user changes it: in the list,
/// or by going to a violation.
#[hook]
fn use_promise(app: &AppContext) -> UseStateHandle<Promise> {
    let promise_of = |app: &AppContext, violation: usize| {
        app.with_run(|run, _| Some(run.violations().get(violation)?.promise))
            .filter(|promise| promise.is_standard())
    };
    let promise = use_state_eq(|| {
        let featured = run_index::featured_promises(&app.store().scenario)
            .find(|promise| promise.is_standard());
        let explained = app
            .current_violation()
            .and_then(|violation| promise_of(app, violation));
        explained.or(featured).unwrap_or(Promise::ReadYourWrites)
    });
    let (app, chosen) = (app.clone(), promise.setter());
    use_effect_with(app.store().scroll_revision, move |_| {
        // A violation that was highlighted automatically after a slider moved is not the user's choice.
        if !app.store().is_adjusting()
            && let Some(violation) = app.store().highlighted
            && let Some(promise) = promise_of(&app, violation)
        {
            chosen.set(promise);
        }
    });
    promise
}
