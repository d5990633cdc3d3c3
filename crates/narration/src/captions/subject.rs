//! Chooses what a run's caption is about at the cursor (the current playback time).
//!
//! The candidates are lines of the narration (written by the story's author, or generated for an edited story),
//! violations of promises, the goal of an exercise, and the current state.
//! A *story* is a hand-written scenario. A line is shown once `record_count` trace records have happened, from its time `at` on.
//! The *closing* line is shown at the end of the run. `violation.at` is the position of the violation's record in the trace.

use std::cmp::Reverse;

use replication::measure::measure_run;
use replication::promise::{Promise, State, Violation};
use replication::scenario::Goal;
use run_index::{CAPTION_DELAY_MAX_US, Moment, first_relevant_violations, is_relevant};

use crate::index::NarrationIndex;
use crate::recent_violation::headline_violation;
use crate::story_lines::{NarrationLine, authored_lines, lines};

/// What a caption is about.
pub(super) enum Subject<'a> {
    StorySummary,
    Line(NarrationLine<'a>),
    /// A violation for which the story has no line, or only an outdated one.
    Violation(&'a Violation),
    /// The run of an exercise has ended, and has reached its goal.
    GoalReached(&'a Goal),
    /// The current state of the replicas and clients.
    State,
}

/// In order of priority: a reached goal, the author's current line, the highlighted violation, and then the latest
/// generated line or broken promise, each until the state changes. `focus` is the violation that the visitor has selected.
pub(super) fn choose_subject<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
    focus: Option<&'a Violation>,
) -> Subject<'a> {
    // The visitor has selected a violation that is no part of the story.
    if let Some(violation) = focus
        && !is_relevant(moment.run, violation.promise)
    {
        return Subject::Violation(violation);
    }
    if let Some(goal) = reached_goal(moment) {
        return Subject::GoalReached(goal);
    }
    let highlighted = focus.or_else(|| headline_violation(moment.run, index));
    if let Some(line) = current_authored_line(moment, index, highlighted) {
        return Subject::Line(line);
    }
    let latest_line = lines(moment, index)
        .filter(|line| line.is_reached(moment))
        .max_by_key(|line| (line.record_count, line.at));
    let current_line = latest_line.filter(|line| {
        let is_fresh = || !moment.has_changed_since(line.at) && !is_outdated(moment, line);
        line.is_closing() || is_fresh()
    });
    if let Some(violation) = highlighted {
        return match current_line {
            Some(line) if is_about_violation(moment, &line, violation) => Subject::Line(line),
            _ => Subject::Violation(violation),
        };
    }
    // A promise has broken since the latest line.
    if let Some(violation) = latest_broken_promise(moment)
        && latest_line.is_none_or(|line| line.record_count <= violation.at.index())
    {
        let broken_at = moment.run.records()[violation.at.index()].at;
        // At the end of the run, the last broken promise matters more than the state of the replicas.
        return if moment.is_over() || !moment.has_changed_since(broken_at) {
            Subject::Violation(violation)
        } else {
            Subject::State
        };
    }
    match current_line {
        Some(line) => Subject::Line(line),
        None if latest_line.is_none() && !moment.run.scenario().story.is_empty() => {
            Subject::StorySummary
        }
        None => Subject::State,
    }
}

/// The author's line to show. A line stays until the next one is due. The last line stays only until it is outdated, because
/// otherwise it would still be shown at the end of the run.
fn current_authored_line<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
    highlighted: Option<&Violation>,
) -> Option<NarrationLine<'a>> {
    // The line about a violation appears together with it, even if it is written for the next millisecond.
    let past_violation = highlighted.filter(|violation| violation.at.index() < moment.happened);
    let is_due = |line: &NarrationLine<'_>| {
        line.is_reached(moment)
            || !line.is_closing()
                && past_violation
                    .is_some_and(|violation| is_about_violation(moment, line, violation))
    };
    // Of several lines at the same position, `max_by_key` takes the last one in the list.
    let position = |line: &NarrationLine<'_>| {
        if line.is_closing() {
            (moment.happened, moment.run.now())
        } else {
            (line.record_count, line.at)
        }
    };
    let line = authored_lines(moment, index)
        .filter(is_due)
        .max_by_key(position)?;
    let may_be_followed =
        moment.run.ended().is_none() || authored_lines(moment, index).any(|other| !is_due(&other));
    (may_be_followed || !is_outdated(moment, &line)).then_some(line)
}

/// Whether the state has changed since the moment that a line describes.
pub(super) fn is_outdated(moment: &Moment<'_>, line: &NarrationLine<'_>) -> bool {
    !line.is_about_whole_run() && moment.has_state_changed_since(line.at)
}

/// Whether a line follows a violation so closely that it is about that violation.
fn is_about_violation(
    moment: &Moment<'_>,
    line: &NarrationLine<'_>,
    violation: &Violation,
) -> bool {
    line.record_count > violation.at.index()
        && moment
            .record(violation.at)
            .is_some_and(|record| line.at <= record.at.after_us(CAPTION_DELAY_MAX_US))
}

/// The first violation of the promise that broke last. If several break at once, the first in the order of `Promise` counts.
fn latest_broken_promise<'a>(moment: &Moment<'a>) -> Option<&'a Violation> {
    first_relevant_violations(moment.run)
        .filter(|violation| violation.at.index() < moment.happened)
        .max_by_key(|violation| (violation.at, Reverse(violation.promise)))
}

/// The goal of an exercise, if the run has ended, has put the goal to a test, and has met all its conditions.
fn reached_goal<'a>(moment: &Moment<'a>) -> Option<&'a Goal> {
    let goal = moment.run.scenario().goal.as_ref()?;
    let is_broken = |promise: &Promise| moment.run.verdict(*promise).state == State::Broken;
    let is_reached = moment.is_over()
        && (goal.keep.is_empty() || kept_promises(moment, goal).next().is_some())
        && !goal.keep.iter().any(is_broken)
        && (goal.stale_reads).is_none_or(|max| measure_run(moment.run).stale_reads <= max);
    is_reached.then_some(goal)
}

/// The promises of a goal that the run has tested and kept.
pub(super) fn kept_promises(moment: &Moment<'_>, goal: &Goal) -> impl Iterator<Item = Promise> {
    let is_kept = |promise: &Promise| {
        matches!(
            moment.run.verdict(*promise).state,
            State::Kept | State::AtRisk
        )
    };
    goal.keep.iter().copied().filter(is_kept)
}
