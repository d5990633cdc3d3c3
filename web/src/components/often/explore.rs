//! “Can it ever break?”: the model checker's verdict on each promise (consistency guarantee), as a row of buttons.
//!
//! A web worker searches every order of events of a small workload. Each request to it advances one search by a step.
//! The *map* is the grid of violation rates above this row, and the `Subject` is the scenario that both analyse.

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::searches::explore::{Exploration, SearchFinding, SearchReport, Searches};
use app_logic::slider_map::CellFinding;
use replication::promise::Promise;
use replication::warning::beyond_the_model;
use text::tr;
use yew::prelude::*;

use super::Subject;
use crate::workers::requests::SearchOrders;
use crate::workers::worker::Worker;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub subject: Subject,
    /// The promises that runs of the map have broken under these settings. The search's small workload may miss those.
    pub broken_in_map: Vec<(Promise, CellFinding)>,
    /// Only triggers a render. It changes when a slider comes to rest, which the search waits for.
    pub version: u32,
}

/// The searches, and the worker that runs them.
#[derive(Default)]
struct Checker {
    searches: Searches,
    /// If this is dropped, the worker stops at once.
    worker: Option<Worker>,
    is_awaiting_reply: bool,
    /// Whether the worker did not answer.
    has_failed: bool,
}

impl Checker {
    /// Sends the next request, if there is one. `on_report` gets the replies if a worker has to be spawned, and `None` on failure.
    fn request_next(&mut self, on_report: Callback<Option<SearchReport>>) {
        if self.is_awaiting_reply {
            return;
        }
        let Some((document, promise)) = self.searches.next_request() else {
            self.worker = None;
            return;
        };
        let request = SearchOrders {
            document,
            promise: promise.to_owned(),
        };
        self.worker =
            (self.worker.take()).or_else(|| Worker::spawn::<SearchOrders>(on_report.clone()));
        self.is_awaiting_reply = true;
        let is_sent = match &self.worker {
            Some(worker) => worker.send(&request).is_ok(),
            None => false,
        };
        if !is_sent {
            yew::platform::spawn_local(async move { on_report.emit(None) });
        }
    }

    fn receive(&mut self, report: Option<SearchReport>) {
        (self.is_awaiting_reply, self.has_failed) = (false, report.is_none());
        match report {
            Some(report) => self.searches.receive(report),
            None => self.searches.stop(),
        }
    }
}

/// What a promise's button shows, and what it does.
struct PromiseChip {
    class: &'static str,
    icon: &'static str,
    /// The verdict and the button's action, in words.
    means: &'static str,
    onclick: Callback<MouseEvent>,
}

/// The row of buttons, and a collapsible section that says what was searched. Short searches start by themselves.
#[component]
pub(super) fn ModelCheckRow(props: &Props) -> Html {
    let rerender = use_force_update();
    let details = use_node_ref();
    let checker = use_memo(props.subject.clone(), |subject| {
        let searches = Searches::new(&subject.scenario);
        RefCell::new(Checker {
            searches,
            ..Checker::default()
        })
    });
    {
        let (checker, rerender) = (checker.clone(), rerender.clone());
        let player = props.subject.app.player().clone();
        use_effect(move || {
            let weak = Rc::downgrade(&checker);
            let on_report = Callback::from(move |report| {
                if let Some(checker) = weak.upgrade() {
                    checker.borrow_mut().receive(report);
                    rerender.force_update();
                }
            });
            if !player.is_dragging() {
                checker.borrow_mut().request_next(on_report);
            }
        });
    }
    let button = |exploration: &Exploration| {
        let (checker, rerender, promise) = (checker.clone(), rerender.clone(), exploration.promise);
        let toggle = Callback::from(move |_| {
            checker.borrow_mut().searches.toggle(promise);
            rerender.force_update();
        });
        let details = details.clone();
        let open_details = Callback::from(move |_| {
            _ = details
                .cast::<web_sys::Element>()
                .map(|details| details.set_attribute("open", ""));
        });
        let PromiseChip {
            class,
            icon,
            means,
            onclick,
        } = chip(exploration, props, toggle, open_details);
        html! {
            <button type="button" {class} aria-label={tr!("{promise}: {means}", promise = tr(promise.title()))} title={means} {onclick}>
                <b>{ icon }</b>{ tr(promise.title()) }
            </button>
        }
    };
    let checker = checker.borrow();
    let explorations = checker.searches.explorations();
    html! {
        <section class="ever" aria-label={tr!("Can it ever break?")}>
            <h3>{ tr!("Can it ever break?") }</h3>
            <div class="row">{ for explorations.iter().map(button) }</div>
            <p class="signs">{ tr!("✗ Yes: tap to watch · ✓ No, within bounds · ? Search longer") }</p>
            <details ref={details.clone()}>
                <summary>{ tr!("What was searched") }</summary>
                <p>{ tr!("Many runs can miss what is rare. A search tries every order of events instead: two people write and read once or twice, and one replica may crash. A tick says nothing about more than that.") }</p>
                <dl>{ for explorations.iter().map(|exploration| explanation(exploration, props)) }</dl>
            </details>
            if checker.has_failed { <p role="alert">{ tr!("A part of the program did not answer. Try again.") }</p> }
        </section>
    }
}

fn chip(
    exploration: &Exploration,
    props: &Props,
    toggle: Callback<MouseEvent>,
    open_details: Callback<MouseEvent>,
) -> PromiseChip {
    let show = |run, seed| {
        let (subject, promise) = (props.subject.clone(), exploration.promise);
        Callback::from(move |_| {
            subject.open_example(&run, seed);
            subject.app.show_first_violation_of(promise);
        })
    };
    let in_map = map_finding(exploration, props);
    let (class, icon, means, onclick) = match (&exploration.finding, in_map) {
        (SearchFinding::Broken(run), _) => (
            "some",
            "✗",
            tr!("Yes. Show the shortest run"),
            show(run.clone(), run.seed),
        ),
        (_, Some(CellFinding::Broken { seed, .. })) => (
            "some",
            "✗",
            tr!("Yes. Show a run of the map"),
            show(props.subject.scenario.clone(), seed),
        ),
        (SearchFinding::Never, _)
            if beyond_the_model(&props.subject.scenario).contains(&exploration.promise) =>
        {
            (
                "",
                "(?)",
                tr!(context: "a promise", "unsure: kept here, but the real system can break it"),
                open_details,
            )
        }
        (SearchFinding::Never, _) => (
            "none",
            "✓",
            tr!("No, within bounds. Show what was searched"),
            open_details,
        ),
        (SearchFinding::Unanswered, _) => ("", "–", tr!("No answer. Show why"), open_details),
        (SearchFinding::Stopped, _) => ("", "?", tr!("Not known yet. Search longer"), toggle),
        _ => ("", "…", tr!("Searching. Stop the search"), toggle),
    };
    PromiseChip {
        class,
        icon,
        means,
        onclick,
    }
}

fn explanation(exploration: &Exploration, props: &Props) -> Html {
    html! {
        <>
            <dt>{ tr(exploration.promise.title()) }</dt>
            <dd>
                if let Some(finding) = map_finding(exploration, props) { { tr!("In the map, it is {broken_in_some_runs}.", broken_in_some_runs = finding.description()) }{ " " } }
                if exploration.is_refused { <span lang="en">{ &exploration.summary }</span> } else { { &exploration.summary } }
            </dd>
        </>
    }
}

fn map_finding(exploration: &Exploration, props: &Props) -> Option<CellFinding> {
    let mut findings = props.broken_in_map.iter();
    let (_, finding) = findings.find(|(promise, _)| exploration.promise == *promise)?;
    Some(*finding)
}
