//! “Can it ever break?”: a tick or a cross for each promise, from a search through every order of events.

use std::cell::RefCell;
use std::rc::Rc;

use app_logic::searches::explore::{Exploration, SearchFinding, SearchReport, Searches};
use app_logic::slider_map::FieldFinding;
use replication::promise::Promise;
use replication::warning::beyond_the_model;
use text::tr;
use yew::prelude::*;

use super::Subject;
use crate::workers::requests::SearchOrders;
use crate::workers::worker::Worker;

/// The properties of the row.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub subject: Subject,
    /// The promises that runs of the map have broken under these settings. A search has few requests, and may miss that.
    pub seen: Vec<(Promise, FieldFinding)>,
    /// Changes when a slider comes to rest. The search waits for that.
    pub version: u32,
}

/// The searches, and the worker that makes them.
#[derive(Default)]
struct Work {
    searches: Searches,
    /// If this is dropped, the worker stops at once.
    worker: Option<Worker>,
    /// Whether an answer is due.
    has_asked: bool,
    /// Whether the worker did not answer.
    has_failed: bool,
}

impl Work {
    /// Asks for the next piece, if there is any. `heard` gets the answers of a new worker.
    fn go_on(&mut self, heard: Callback<Option<SearchReport>>) {
        if self.has_asked {
            return;
        }
        let Some((document, promise)) = self.searches.next_ask() else {
            self.worker = None;
            return;
        };
        let request = SearchOrders {
            document,
            promise: promise.to_owned(),
        };
        self.worker = (self.worker.take()).or_else(|| Worker::spawn::<SearchOrders>(heard.clone()));
        self.has_asked = true;
        if self
            .worker
            .as_ref()
            .is_none_or(|worker| worker.send(&request).is_err())
        {
            yew::platform::spawn_local(async move { heard.emit(None) });
        }
    }

    fn hear(&mut self, given: Option<SearchReport>) {
        (self.has_asked, self.has_failed) = (false, given.is_none());
        match given {
            Some(given) => self.searches.take(given),
            None => self.searches.stop(),
        }
    }
}

/// What a promise's button shows, and what it does.
struct PromiseChip {
    class: &'static str,
    sign: &'static str,
    /// The sign and the action in words.
    means: &'static str,
    onclick: Callback<MouseEvent>,
}

/// The row, and a fold that says what was searched. Short searches start by themselves.
#[component]
pub(super) fn Ever(props: &Props) -> Html {
    let redraw = use_force_update();
    let fold = use_node_ref();
    let work = use_memo(props.subject.clone(), |subject| {
        let searches = Searches::of(&subject.scenario);
        RefCell::new(Work {
            searches,
            ..Work::default()
        })
    });
    {
        let (work, redraw) = (work.clone(), redraw.clone());
        let player = props.subject.app.player().clone();
        use_effect(move || {
            let weak = Rc::downgrade(&work);
            let heard = Callback::from(move |given| {
                if let Some(work) = weak.upgrade() {
                    work.borrow_mut().hear(given);
                    redraw.force_update();
                }
            });
            if !player.state().is_dragging() {
                work.borrow_mut().go_on(heard);
            }
        });
    }
    let button = |case: &Exploration| {
        let (work, redraw, promise) = (work.clone(), redraw.clone(), case.promise);
        let toggle = Callback::from(move |_| {
            work.borrow_mut().searches.toggle(promise);
            redraw.force_update();
        });
        let fold = fold.clone();
        let unfold = Callback::from(move |_| {
            _ = fold
                .cast::<web_sys::Element>()
                .map(|fold| fold.set_attribute("open", ""));
        });
        let PromiseChip {
            class,
            sign,
            means,
            onclick,
        } = chip(case, props, toggle, unfold);
        html! {
            <button type="button" {class} aria-label={tr!("{promise}: {means}", promise = tr(promise.title()))} title={means} {onclick}>
                <b>{ sign }</b>{ tr(promise.title()) }
            </button>
        }
    };
    let work = work.borrow();
    let cases = work.searches.cases();
    html! {
        <section class="ever" aria-label={tr!("Can it ever break?")}>
            <h3>{ tr!("Can it ever break?") }</h3>
            <div class="row">{ for cases.iter().map(button) }</div>
            <p class="signs">{ tr!("✗ Yes: tap to watch · ✓ No, within bounds · ? Search longer") }</p>
            <details ref={fold.clone()}>
                <summary>{ tr!("What was searched") }</summary>
                <p>{ tr!("Many runs can miss what is rare. A search tries every order of events instead: two people write and read once or twice, and one replica may crash. A tick says nothing about more than that.") }</p>
                <dl>{ for cases.iter().map(|case| in_words(case, props)) }</dl>
            </details>
            if work.has_failed { <p role="alert">{ tr!("A part of the program did not answer. Try again.") }</p> }
        </section>
    }
}

fn chip(
    case: &Exploration,
    props: &Props,
    toggle: Callback<MouseEvent>,
    unfold: Callback<MouseEvent>,
) -> PromiseChip {
    let show = |run, seed| {
        let (subject, promise) = (props.subject.clone(), case.promise);
        Callback::from(move |_| {
            subject.show(&run, seed);
            subject.app.show_first_violation_of(promise);
        })
    };
    let (class, sign, means, onclick) = match (&case.finding, seen(case, props)) {
        (SearchFinding::Broken(run), _) => (
            "some",
            "✗",
            tr!("Yes. Show the shortest run"),
            show(run.clone(), run.seed),
        ),
        (_, Some(FieldFinding::Broken { seed, .. })) => (
            "some",
            "✗",
            tr!("Yes. Show a run of the map"),
            show(props.subject.scenario.clone(), seed),
        ),
        (SearchFinding::Never, _)
            if beyond_the_model(&props.subject.scenario).contains(&case.promise) =>
        {
            (
                "",
                "(?)",
                tr!(context: "a promise", "unsure: kept here, but the real system can break it"),
                unfold,
            )
        }
        (SearchFinding::Never, _) => (
            "none",
            "✓",
            tr!("No, within bounds. Show what was searched"),
            unfold,
        ),
        (SearchFinding::Unanswered, _) => ("", "–", tr!("No answer. Show why"), unfold),
        (SearchFinding::CutShort, _) => ("", "?", tr!("Not known yet. Search longer"), toggle),
        _ => ("", "…", tr!("Searching. Stop the search"), toggle),
    };
    PromiseChip {
        class,
        sign,
        means,
        onclick,
    }
}

fn in_words(case: &Exploration, props: &Props) -> Html {
    html! {
        <>
            <dt>{ tr(case.promise.title()) }</dt>
            <dd>
                if let Some(finding) = seen(case, props) { { tr!("In the map, it is {broken_in_some_runs}.", broken_in_some_runs = finding.words()) }{ " " } }
                if case.is_refused { <span lang="en">{ &case.says }</span> } else { { &case.says } }
            </dd>
        </>
    }
}

fn seen(case: &Exploration, props: &Props) -> Option<FieldFinding> {
    let mut seen = props.seen.iter();
    Some(seen.find(|(promise, _)| case.promise == *promise)?.1)
}
