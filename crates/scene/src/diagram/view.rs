//! Chooses which window of time a space-time diagram shows, and which violation it marks.
//!
//! The *cursor* is the playback position in a simulated run. The *evidence* of a violation (a broken consistency guarantee) is
//! the trace records that prove it. The *narration* is the author's text for a scenario.

use narration::is_narrated;
use replication::primitives::ids::ClientId;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::{Narration, NarrationEvent};
use replication::trace::Kind;
use run_index::{Moment, featured_promises, film_start, is_relevant};

use super::axis::{Axis, Window};
use super::evidence::Evidence;
use crate::index::SceneIndex;

/// The most messages of a run without narration that is still drawn whole.
const UNNARRATED_MESSAGES_MAX: usize = 120;
/// The most operations of a run that counts as short.
const SHORT_RUN_OPERATIONS_MAX: usize = 12;
/// The width that a message needs to be read with ease, in pixels.
const MESSAGE_W: f64 = 24.0;

/// What a diagram shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DiagramView {
    /// The visible part of the run.
    pub window: Window,
    /// The index of the violation that is marked.
    pub violation: Option<usize>,
    /// Whether the window spans just the evidence of that violation. Then unrelated messages may be left out.
    pub is_evidence: bool,
    /// Whether distances are proportional to time. If not, events are spaced by their order.
    pub is_true_time: bool,
    /// Whether to include the messages that change nothing, such as acknowledgements that nobody waits for.
    pub has_all_messages: bool,
    /// Whether to hide what went wrong.
    pub hides_verdicts: bool,
}

impl DiagramView {
    /// Returns the default view at the cursor, for a diagram of this width. That is the first of these that applies:
    ///
    /// 1. All of a short run without narration.
    /// 2. The evidence of the `selected` violation.
    /// 3. The evidence of the `previous` view's violation, while the cursor is within it.
    /// 4. The evidence of the most relevant violation, while the cursor is within it or at an end of the run.
    /// 5. All of a short run, or the part of a long one around the cursor.
    pub fn at_cursor(
        run: &dyn Run,
        index: &SceneIndex,
        width: f64,
        selected: Option<usize>,
        previous: Option<usize>,
    ) -> DiagramView {
        let moment = Moment::new(run, index);
        let mut whole = active_window(&moment);
        // The quiet end of a run is left out, unless the cursor is in it.
        let quiet_end_us = whole.to_us + 1..run_us(run);
        if quiet_end_us.contains(&moment.now_us) {
            whole.to_us = run_us(run);
        }
        if is_short_and_unnarrated(&moment) {
            return DiagramView::from_window(run, index, whole, selected);
        }
        let evidence_view = |violation: Option<usize>| {
            let evidence = Evidence::new(&moment, run.violations().get(violation?)?);
            Some(DiagramView {
                window: evidence.time_span(),
                violation,
                is_evidence: true,
                ..DiagramView::default()
            })
        };
        let has_cursor = |view: &DiagramView| view.window.contains(moment.now_us);
        let is_at_an_end = moment.now_us == 0 || moment.is_over();
        let most_relevant = || most_relevant_violation(&moment, index, Window::new(0, u64::MAX));
        evidence_view(selected)
            .or_else(|| evidence_view(previous).filter(has_cursor))
            .or_else(|| {
                evidence_view(most_relevant()).filter(|view| is_at_an_end || has_cursor(view))
            })
            .unwrap_or_else(|| {
                DiagramView::from_window(run, index, page_at_cursor(&moment, whole, width), None)
            })
    }

    /// Returns the view of a window. It marks the `selected` violation if that is in the window, or else the most relevant one.
    pub fn from_window(
        run: &dyn Run,
        index: &SceneIndex,
        window: Window,
        selected: Option<usize>,
    ) -> Self {
        let moment = Moment::new(run, index);
        let is_inside = |violation: &Violation| window.contains(moment.time_of(violation.at));
        let selected = selected.filter(|&i| run.violations().get(i).is_some_and(is_inside));
        DiagramView {
            window,
            violation: selected.or_else(|| most_relevant_violation(&moment, index, window)),
            ..DiagramView::default()
        }
    }

    /// Whether this view shows all that happens in a run.
    pub fn is_whole(self, run: &dyn Run, index: &SceneIndex) -> bool {
        let whole = active_window(&Moment::new(run, index));
        !self.is_evidence
            && self.window.from_us <= whole.from_us
            && self.window.to_us >= whole.to_us
    }

    /// Returns an axis for the whole run, for scrolling: proportional to time if this view is, and otherwise with equal gaps
    /// between events.
    pub fn whole_axis(self, run: &dyn Run, index: &SceneIndex) -> Axis {
        let moment = Moment::new(run, index);
        let whole = Window::new(0, active_window(&moment).to_us.max(self.window.to_us));
        let mut times_us = vec![0];
        if !self.is_true_time {
            let events = moment.index.events.stops();
            times_us.extend(events.iter().map(|seq| moment.time_of(*seq)));
        }
        times_us.retain(|us| *us < whole.to_us);
        times_us.push(whole.to_us);
        times_us.dedup();
        Axis::with_gaps(&times_us, &vec![1.0; times_us.len() - 1])
    }
}

/// Returns how long a run is, or its time limit if it has not ended, in microseconds.
pub fn run_us(run: &dyn Run) -> u64 {
    run.ended()
        .map_or(run.scenario().limits.time.0, |(_, at)| at.0)
}

/// Returns how many messages can be read with ease in a diagram of this width.
pub(super) fn legible_message_count(width: f64) -> usize {
    ((width / MESSAGE_W) as usize).clamp(16, 40)
}

/// Whether a run has ended, is short, and has no narration between its start and its end. Then each of its steps matters.
fn is_short_and_unnarrated(moment: &Moment<'_>) -> bool {
    let is_intro_or_outro =
        |line: &Narration| matches!(line.on, NarrationEvent::Start | NarrationEvent::End);
    moment.run.ended().is_some()
        && is_short(moment, UNNARRATED_MESSAGES_MAX)
        && (moment.run.scenario().narration.iter()).all(is_intro_or_outro)
}

/// Whether a run has at most this many messages, and few operations.
fn is_short(moment: &Moment<'_>, messages_max: usize) -> bool {
    let clients = (0..moment.run.scenario().clients.len()).map(|id| ClientId(id as u8));
    let mut operations =
        clients.flat_map(|client| moment.index.requests.newest_first(client, usize::MAX));
    moment.index.messages.significant().len() <= messages_max
        && operations.nth(SHORT_RUN_OPERATIONS_MAX).is_none()
}

/// Returns the window from the end of the run's set-up to its last known event or violation. In a run that has not ended, it
/// also includes the cursor.
fn active_window(moment: &Moment<'_>) -> Window {
    let last_event = (moment.index.events.stops().iter())
        .filter_map(|seq| moment.record(*seq))
        .rfind(|record| !matches!(record.kind, Kind::Rested { .. }));
    let last_event_us = last_event.map_or(0, |record| record.at.0);
    let last_violation = moment.run.violations().last();
    let last_violation_us = last_violation.map_or(0, |violation| moment.time_of(violation.at));
    let mut end_us = last_event_us.max(last_violation_us);
    if moment.run.ended().is_none() {
        end_us = end_us.max(moment.now_us);
    }
    Window::new(film_start(moment.run).0.min(end_us), end_us)
}

/// Returns all of a short run, or the page of a long one that has the cursor. A page stays while the cursor runs through it. Then
/// it advances by half its messages, so that recent events stay visible.
fn page_at_cursor(moment: &Moment<'_>, whole: Window, width: f64) -> Window {
    let messages = moment.index.messages.significant();
    let half_page = legible_message_count(width) / 2;
    let page = 2 * half_page;
    if messages.len() <= page || is_short(moment, page + half_page) {
        return whole;
    }
    let cursor_us = moment.now_us.max(whole.from_us);
    let sent_count = messages.partition_point(|seq| moment.time_of(*seq) <= cursor_us);
    let first = ((sent_count / half_page).saturating_sub(1) * half_page).min(messages.len() - page);
    // The page reaches from the message before its first one to the message after its last one.
    let from_us = (messages[..first].last()).map_or(0, |seq| moment.time_of(*seq));
    let to_us = (messages.get(first + page)).map_or(whole.to_us, |seq| moment.time_of(*seq));
    Window::new(from_us.max(whole.from_us), to_us)
}

/// Returns the index of the first violation in a window of a promise that the scenario features. If there is none, any other
/// relevant promise counts, unless the scenario expects some promises to be kept: then its author has said what the run shows.
fn most_relevant_violation(
    moment: &Moment<'_>,
    index: &SceneIndex,
    window: Window,
) -> Option<usize> {
    let (run, violations) = (moment.run, moment.run.violations());
    let first_violation_of = |promise: Promise| {
        violations.iter().position(|violation| {
            violation.promise == promise && window.contains(moment.time_of(violation.at))
        })
    };
    let is_after_last_request = |position: usize| {
        let mut later = run.records()[violations[position].at.index()..].iter();
        !later.any(|record| matches!(record.kind, Kind::Invoked { .. }))
    };
    let expects_kept = !run.scenario().expect.kept.is_empty();
    let other_promises = Promise::all().filter(|&promise| {
        // In a narrated run, a break of linearizability that is not featured is beside the point, unless the run ends with it.
        let is_incidental = promise == Promise::Linearizable
            && is_narrated(run, index)
            && !first_violation_of(promise).is_some_and(is_after_last_request);
        is_relevant(run, promise) && !expects_kept && !is_incidental
    });
    (featured_promises(run.scenario()).chain(other_promises)).find_map(first_violation_of)
}
