//! The shortcuts that a drag takes in live traffic change nothing that the user sees.

use std::rc::Rc;

use playground::{Parameter, Playground};
use replication::primitives::time::SimTime;
use run_index::READ_PROMISES;
use scene::Shape;
use scene::traffic::{Traffic, View};

use super::visitor::Visitor;
use crate::edit::playground::{Click, apply_click};
use crate::store::{Intent, PageState};

/// Without a fault, with a lost write, with conflicts, with a round that is made longer, and with a fix and a preset.
const URLS: [&str; 6] = [
    "mode=async",
    "mode=async&fault=leader-crashes@12000",
    "mode=multi-leader&fault=network-splits@11000",
    "mode=leaderless&n=5&fault=follower-down@27000",
    "mode=async&fix=session_token",
    "preset=postgresql-on",
];
const CURSOR: SimTime = SimTime(14_000_000);

fn visitor(parameters: &str) -> Visitor {
    let visitor = Visitor::at(&format!("playground?v=4&whatif=live&{parameters}"));
    visitor.store.run.seek(CURSOR);
    visitor
}

/// The click that moves a slider up by one position.
fn step(playground: &Playground, parameter: Parameter) -> Click {
    let [_, position, last] = playground.setup.slider_range(parameter);
    Click::Slide(parameter, (position + 1).min(last))
}

#[test]
fn a_round_that_reuses_its_steps_equals_one_that_was_read() {
    for parameters in URLS {
        let mut state = visitor(parameters).store;
        for parameter in [Parameter::Lag].into_iter().chain(Parameter::ALL) {
            let playground = Rc::clone(state.playground().unwrap());
            state = apply_click(&state, &playground, step(&playground, parameter)).state;
            let read = state.playground().unwrap().scenario();
            assert!(*state.scenario == read, "{parameters}: {parameter:?}");
            assert_eq!(state.scenario.to_text(), read.to_text());
        }
    }
}

#[test]
fn a_preview_has_the_picture_of_the_whole_run_and_fewer_violations() {
    let shapes = |state: &PageState| -> Vec<Shape> {
        let view = View::new(state.selection.chosen_promise(), (1000.0, 500.0));
        let picture = state.with_run(|run, index| Traffic::default().picture(run, index, view));
        let marks = picture.scrolling.into_iter().chain(picture.fixed);
        marks.map(|mark| mark.shape).chain(picture.arcs).collect()
    };
    let violations = |state: &PageState| {
        state.with_run(|run, _| playback::violations::violation_count_until(run, CURSOR))
    };
    let mut left_out = 0;
    for (parameters, promise) in URLS.into_iter().zip(READ_PROMISES.into_iter().cycle()) {
        let mut visitor = visitor(parameters);
        visitor.store = visitor.store.after(Intent::ChoosePromise(promise));
        let click = step(&visitor.value(), Parameter::Lag);
        let preview = apply_click(&visitor.store, &visitor.value(), click.clone());
        preview.simulate_for_drag(&|| 0.0);
        let (preview, whole) = (preview.state, &visitor.click(click).store);
        assert!(preview.cached().is_preview() && !preview.is_fully_simulated());
        assert_eq!(shapes(&preview), shapes(whole), "{parameters}");
        left_out += violations(whole) - violations(&preview);
    }
    assert!(left_out > 0);
}

#[test]
fn the_status_is_computed_once_for_a_cursor() {
    let state = visitor("mode=async&fault=follower-down@15000").store;
    let before = state.status().unwrap();
    assert!(Rc::ptr_eq(&before, &state.status().unwrap()));
    state.run.seek(SimTime(16_000_000));
    assert!(state.status().unwrap().has_copy_down && !before.has_copy_down);
}
