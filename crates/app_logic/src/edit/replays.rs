//! Shows a violation in live traffic: selects its promise's card, replays it slowly, or explains it in the panel tab "Why".
//!
//! Afterwards, the traffic resumes where it was.
//! *Live traffic* is the playground's continuous workload, and a *round* is one run of it. A *promise* is a consistency
//! guarantee, and has a *card* that the user can select. *Rates* are statistics over many runs with the same settings.
//! `state.after(intent)` returns the next state.

use playback::episode::FinishedOperation;
use playback::violations::{violation_count_until, violation_time};
use playground::live::{FIRST_VISIBLE, WARM_UP};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::trace::Kind;
use scene::traffic::{is_drawn_read, violations_in_span};

use super::{CursorTarget, Edit, PLAY_EPISODE, Transition};
use crate::store::{Intent, NewRun, NextRun, PageState, PanelTab, Replay, StopReason};

/// How long before a violation its replay begins.
const REPLAY_LEAD_US: u64 = 600_000;
/// How long a violation must remain visible to be understood. At the usual speed, that is three seconds.
const VISIBLE_US_MIN: u64 = 1_000_000;

/// Selects a promise's card, whose picture shows its newest violation. Replays that violation if it is about to scroll away.
/// A click on the card that is selected already replays an example.
pub(super) fn click_card(state: &PageState, promise: Promise) -> Transition {
    if promise == state.selection.chosen_promise() {
        return show_example(state, promise);
    }
    let visible = state.run.with_run(violations_in_span);
    let selected = state.after(Intent::ChoosePromise(promise));
    if let Some(newest) = visible.iter().rfind(|drawn| drawn.promise == promise)
        && state.is_traffic_running()
        && newest.until < state.run.now().after_us(VISIBLE_US_MIN)
    {
        return replay(&selected, newest.violation);
    }
    keep_cursor(selected)
}

/// Selects a promise, and replays one of its violations if there is any.
pub(super) fn show_example(state: &PageState, promise: Promise) -> Transition {
    let selected = state.after(Intent::ChoosePromise(promise));
    match find_example(&selected) {
        Some((shown, violation)) => replay_in(&selected, &shown, violation),
        None => keep_cursor(selected),
    }
}

/// Opens the tab "Why", with the cursor at the end of a violation's replay.
pub(super) fn explain(state: &PageState, violation: Option<usize>) -> Transition {
    let with_why_tab = |state: &PageState| state.after(Intent::ShowPanel(Some(PanelTab::Why)));
    let found = violation.map(|violation| (state.clone(), violation));
    let Some((shown, violation)) = found.or_else(|| find_example(state)) else {
        return keep_cursor(with_why_tab(state));
    };
    let replaying = replay_in(state, &shown, violation).state;
    let stopped = with_why_tab(&replaying).after(Intent::Stop(StopReason::Target));
    Transition::in_same_run(stopped, CursorTarget::At(replay_end(&shown, violation)))
}

/// Slowly replays the violation with this index.
pub(super) fn replay(state: &PageState, violation: usize) -> Transition {
    replay_in(state, state, violation)
}

/// Replays a violation of the run in `shown`, which may be an example round. The traffic of `state` resumes afterwards.
fn replay_in(state: &PageState, shown: &PageState, violation: usize) -> Transition {
    let replay = Replay {
        violation,
        resume_at: state.traffic_time(),
        resumes: state.is_traffic_running(),
    };
    let until = replay_end(shown, violation);
    let from = CursorTarget::At(SimTime(until.0.saturating_sub(REPLAY_LEAD_US)));
    Transition::in_same_run(shown.after(Intent::Replay { replay, until }), from)
}

/// Leaves the cursor where it is. But if the traffic was about to resume after a replay, resumes it.
fn keep_cursor(state: PageState) -> Transition {
    let (state, at) = if state.replay.is_some() && state.is_traffic_running() {
        (state.after(Intent::Play(None)), state.traffic_time())
    } else {
        let now = state.run.now();
        (state, now)
    };
    Transition::in_same_run(state, CursorTarget::At(at))
}

/// When the replay of a violation ends. A read of two partitions ends with its second answer, which may come after the violation.
fn replay_end(state: &PageState, violation: usize) -> SimTime {
    state.run.with_run(|run, _| {
        let record = run.records()[run.violations()[violation].at.index()];
        let read = match record.kind {
            Kind::Saw { op, .. } => FinishedOperation::find(run, op),
            _ => None,
        };
        read.map_or(record.at, |read| read.end)
    })
}

/// Finds a violation of the selected promise: in the open round, or else in a round that was simulated for the rates.
/// Returns the state that has that round open, and the violation's index.
fn find_example(state: &PageState) -> Option<(PageState, usize)> {
    if let Some(violation) = nearest_violation(state) {
        return Some((state.clone(), violation));
    }
    let settings = state.status()?.settings.clone();
    let violating = state
        .rates
        .example(&settings, state.selection.chosen_promise())?;
    // Violations are worded during the simulation, with translated names. This round has the same names as the open one, so it
    // can be simulated before it is displayed.
    let run = NextRun::Example(NewRun::round(String::new(), violating));
    let shown = Edit::new(run, PLAY_EPISODE).apply(state).state;
    shown.run.simulate_to_end();
    shown.run.seek(WARM_UP.after_us(REPLAY_LEAD_US));
    let violation = nearest_violation(&shown)?;
    Some((shown, violation))
}

/// The newest wrong read that the selected promise's picture draws up to the cursor, or else the next one. Reads before the
/// last fault or repair don't count.
fn nearest_violation(state: &PageState) -> Option<usize> {
    let since = state.status()?.changed_at.unwrap_or_default();
    state.run.with_run(|run, _| {
        let violations = run.violations();
        let past = violation_count_until(run, run.now());
        let mut candidates = (0..past).rev().chain(past..violations.len());
        candidates.find(|&index| {
            violations[index].promise == state.selection.chosen_promise()
                && violation_time(run, index) >= since.max(FIRST_VISIBLE)
                && is_drawn_read(run, &violations[index])
        })
    })
}
