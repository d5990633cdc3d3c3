//! Looking at a violation of live traffic: its card, its slow replay, and Why. The traffic then goes on where it was.

use playback::episode::FinishedOperation;
use playback::violations::{violation_count_until, violation_time};
use playground::live::{FIRST_IN_SIGHT, WARM_UP};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::trace::Kind;
use scene::traffic::{harms_in_span, is_drawn_read};

use super::playground::{PLAY_EPISODE, new_round};
use super::{CursorTarget, Edit, Transition};
use crate::store::{Intent, NextRun, PageState, PanelTab, Replay, StopReason};

/// How long before a violation its replay begins.
const REPLAY_LEAD_US: u64 = 600_000;
/// How long a violation must still be in sight to be understood. At the usual speed, that is three seconds.
const LOOK_US: u64 = 1_000_000;

/// Chooses a card. Its picture has the violation that lights it. If that is about to scroll away, it is replayed.
pub(super) fn click_card(state: &PageState, promise: Promise) -> Transition {
    let lit = state.run.with(harms_in_span);
    let lit = lit.iter().rfind(|harm| harm.promise == promise);
    let chosen = state.after(Intent::ChoosePromise(promise));
    match lit {
        _ if promise == state.selection.chosen() => show_example(state, promise),
        Some(harm)
            if state.is_traffic_running() && harm.until < state.run.now().after_us(LOOK_US) =>
        {
            replay(&chosen, harm.violation)
        }
        _ => stay(chosen),
    }
}

/// Chooses a promise, and replays one of its violations if there is any.
pub(super) fn show_example(state: &PageState, promise: Promise) -> Transition {
    let chosen = state.after(Intent::ChoosePromise(promise));
    match example(&chosen) {
        Some((shown, violation)) => replay_in(&chosen, &shown, violation),
        None => stay(chosen),
    }
}

/// Opens Why at the end of a violation's replay.
pub(super) fn explain(state: &PageState, violation: Option<usize>) -> Transition {
    let open = |state: &PageState| state.after(Intent::ShowPanel(Some(PanelTab::Why)));
    let found = violation.map(|violation| (state.clone(), violation));
    let Some((shown, violation)) = found.or_else(|| example(state)) else {
        return stay(open(state));
    };
    let replaying = replay_in(state, &shown, violation).state;
    let stopped = open(&replaying).after(Intent::Stop(StopReason::Target));
    Transition::in_same_run(stopped, CursorTarget::At(end_of(&shown, violation)))
}

/// Slowly replays the violation with this index.
pub(super) fn replay(state: &PageState, violation: usize) -> Transition {
    replay_in(state, state, violation)
}

/// The same in the run of `shown`, which `state` has led to.
fn replay_in(state: &PageState, shown: &PageState, violation: usize) -> Transition {
    let replay = Replay {
        violation,
        resume_at: state.traffic_time(),
        resumes: state.is_traffic_running(),
    };
    let until = end_of(shown, violation);
    let from = CursorTarget::At(SimTime(until.0.saturating_sub(REPLAY_LEAD_US)));
    Transition::in_same_run(shown.after(Intent::Replay { replay, until }), from)
}

/// Leaves the cursor where it is, unless the traffic was about to go on after a replay. Then it does.
fn stay(state: PageState) -> Transition {
    let (state, at) = if state.replay.is_some() && state.is_traffic_running() {
        (state.after(Intent::Play(None)), state.traffic_time())
    } else {
        let now = state.run.now();
        (state, now)
    };
    Transition::in_same_run(state, CursorTarget::At(at))
}

/// A read of two partitions ends with its second answer, which may come after the violation.
fn end_of(state: &PageState, violation: usize) -> SimTime {
    state.run.with(|run, _| {
        let record = run.records()[run.violations()[violation].at.index()];
        let read = match record.kind {
            Kind::Saw { op, .. } => FinishedOperation::of(run, op),
            _ => None,
        };
        read.map_or(record.at, |read| read.end)
    })
}

/// A violation of the chosen promise, and the state whose run has it: the open round, or else one of those that were measured.
fn example(state: &PageState) -> Option<(PageState, usize)> {
    if let Some(violation) = nearest_violation(state) {
        return Some((state.clone(), violation));
    }
    let settings = state.status()?.settings;
    let other = state.rates.example(&settings, state.selection.chosen())?;
    // It has the names of the open round, so it can be simulated before it is displayed.
    let run = NextRun::Example(new_round(String::new(), other));
    let shown = Edit::new(run, PLAY_EPISODE).apply(state).state;
    shown.run.simulate_to_end();
    shown.run.seek(WARM_UP.after_us(REPLAY_LEAD_US));
    let violation = nearest_violation(&shown)?;
    Some((shown, violation))
}

/// The newest wrong read of the chosen promise's picture up to the cursor, or else the next one. Only those count that happen
/// after the last fault or repair.
fn nearest_violation(state: &PageState) -> Option<usize> {
    let since = state.status()?.changed_at.unwrap_or_default();
    state.run.with(|run, _| {
        let violations = run.violations();
        let past = violation_count_until(run, run.now());
        let mut candidates = (0..past).rev().chain(past..violations.len());
        candidates.find(|&index| {
            violations[index].promise == state.selection.chosen()
                && violation_time(run, index) >= since.max(FIRST_IN_SIGHT)
                && is_drawn_read(run, &violations[index])
        })
    })
}
