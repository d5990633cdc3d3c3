//! Which part of a run a diagram shows, and which broken promise it marks.

use narration::is_narrated;
use replication::primitives::ids::{ClientId, Place};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::{Narration, NarrationEvent};
use replication::trace::Kind;
use run_index::{Moment, featured_promises, film_start, is_relevant};

use super::axis::{Axis, Window};
use super::why::Exhibits;
use crate::index::SceneIndex;

/// The most messages of a run that is drawn whole, because its author has written each of its steps.
const FIGURE_MESSAGES_MAX: usize = 120;
/// The most operations of a run that is drawn whole.
const OPERATIONS_MAX: usize = 12;
/// The width that a message needs to be read with ease, in pixels.
const MESSAGE_W: f64 = 24.0;
/// How many records after the arrival of a late write are searched for the one in which its copy shows it.
const SHOWN_WITHIN: usize = 200;

/// What a diagram shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct DiagramView {
    /// The part of the run.
    pub window: Window,
    /// The number of the violation that is marked.
    pub violation: Option<usize>,
    /// Whether the window is the evidence of that violation. Then other messages may be left out.
    pub is_evidence: bool,
    /// Whether distances are times. If not, events are spaced by their order.
    pub is_true_time: bool,
    /// Whether it also has the messages that change nothing, such as receipts that nobody waits for.
    pub has_all_messages: bool,
    /// Whether nothing may show what went wrong.
    pub hides_verdicts: bool,
}

impl DiagramView {
    /// What is worth seeing at the cursor, in a diagram of this width.
    ///
    /// A figure is drawn whole. Otherwise it is the evidence of a violation: the one in `focus`, the one that was shown
    /// `before` while the cursor is in it, or the story's own. Otherwise it is all of a short run, or a part of a long one.
    pub fn at_cursor(
        run: &dyn Run,
        index: &SceneIndex,
        width: f64,
        focus: Option<usize>,
        before: Option<usize>,
    ) -> DiagramView {
        let moment = Moment::new(run, index);
        let mut whole = whole(&moment);
        // The quiet end of a run is left out, unless the cursor is in it.
        if (whole.to_us + 1..run_us(run)).contains(&moment.now_us) {
            whole.to_us = run_us(run);
        }
        if is_figure(&moment) {
            return DiagramView::of(run, index, whole, focus);
        }
        let evidence = |number: Option<usize>| {
            Some(DiagramView {
                window: evidence_span(&Exhibits::of(&moment, run.violations().get(number?)?)),
                violation: number,
                is_evidence: true,
                ..DiagramView::default()
            })
        };
        let has_cursor = |view: &DiagramView| view.window.holds(moment.now_us);
        let is_at_an_end = moment.now_us == 0 || run.ended().is_some_and(|(_, at)| at <= run.now());
        let own = || evidence(most_telling(&moment, index, Window::new(0, u64::MAX)));
        let shown = evidence(focus)
            .or_else(|| evidence(before).filter(has_cursor))
            .or_else(|| own().filter(|view| is_at_an_end || has_cursor(view)));
        shown.unwrap_or_else(|| DiagramView::of(run, index, page(&moment, whole, width), None))
    }

    /// A window of a run. It marks the violation in `focus`, or else the most telling one that it has.
    pub fn of(run: &dyn Run, index: &SceneIndex, window: Window, focus: Option<usize>) -> Self {
        let moment = Moment::new(run, index);
        let is_here = |it: &Violation| window.holds(moment.time_of(it.at));
        let focus = focus.filter(|it| run.violations().get(*it).is_some_and(is_here));
        DiagramView {
            window,
            violation: focus.or_else(|| most_telling(&moment, index, window)),
            ..DiagramView::default()
        }
    }

    /// Whether it shows all that happens in a run.
    pub fn is_whole(self, run: &dyn Run, index: &SceneIndex) -> bool {
        let whole = whole(&Moment::new(run, index));
        !self.is_evidence
            && self.window.from_us <= whole.from_us
            && self.window.to_us >= whole.to_us
    }

    /// The axis of the whole run, spaced like this view. On it, a step to the side is as long everywhere.
    pub fn whole_axis(self, run: &dyn Run, index: &SceneIndex) -> Axis {
        let moment = Moment::new(run, index);
        let whole = Window::new(0, whole(&moment).to_us.max(self.window.to_us));
        let mut moments = vec![0];
        if !self.is_true_time {
            moments.extend(
                moment
                    .index
                    .events
                    .stops()
                    .iter()
                    .map(|seq| moment.time_of(*seq)),
            );
        }
        moments.retain(|us| *us < whole.to_us);
        moments.push(whole.to_us);
        moments.dedup();
        Axis::spaced(&moments, &vec![1.0; moments.len() - 1])
    }
}

/// How long a run is, or may become, in microseconds.
pub fn run_us(run: &dyn Run) -> u64 {
    run.ended()
        .map_or(run.scenario().limits.time.0, |(_, at)| at.0)
}

/// How many messages can be read with ease in a diagram of this width.
pub(super) fn room_for_messages(width: f64) -> usize {
    ((width / MESSAGE_W) as usize).clamp(16, 40)
}

/// Whether a run is short and has no narration that leads through it. Then its author means each step.
fn is_figure(moment: &Moment<'_>) -> bool {
    let is_frame =
        |line: &Narration| matches!(line.on, NarrationEvent::Start | NarrationEvent::End);
    moment.run.ended().is_some()
        && is_short(moment, FIGURE_MESSAGES_MAX)
        && moment.run.scenario().narration.iter().all(is_frame)
}

/// Whether a run has at most this many messages, and few operations.
fn is_short(moment: &Moment<'_>, messages_max: usize) -> bool {
    let clients = (0..moment.run.scenario().clients.len()).map(|it| ClientId(it as u8));
    let mut ops = clients.flat_map(|client| moment.index.requests.newest_first(client, usize::MAX));
    moment.index.messages.significant().len() <= messages_max && ops.nth(OPERATIONS_MAX).is_none()
}

/// From the start to the last thing that is known to happen.
fn whole(moment: &Moment<'_>) -> Window {
    let loud = moment
        .index
        .events
        .stops()
        .iter()
        .filter_map(|seq| moment.record(*seq));
    let mut events = loud.filter(|it| !matches!(it.kind, Kind::Rested { .. }));
    let last_us = events.next_back().map_or(0, |record| record.at.0);
    let last_broken = moment.run.violations().last();
    let last_us = last_us.max(last_broken.map_or(0, |it| moment.time_of(it.at)));
    let unfinished_us = moment.run.ended().map_or(moment.now_us, |_| 0);
    let end_us = last_us.max(unfinished_us);
    Window::new(film_start(moment.run).0.min(end_us), end_us)
}

/// All of a short run, or the part of a long one that has the cursor. That part stays while time runs through it. Then
/// it moves by half its messages, so that recent events stay visible.
fn page(moment: &Moment<'_>, whole: Window, width: f64) -> Window {
    let (sent, half) = (
        moment.index.messages.significant(),
        room_for_messages(width) / 2,
    );
    if sent.len() <= 2 * half || is_short(moment, 3 * half) {
        return whole;
    }
    let cursor =
        sent.partition_point(|seq| moment.time_of(*seq) <= moment.now_us.max(whole.from_us));
    let first = ((cursor / half).saturating_sub(1) * half).min(sent.len() - 2 * half);
    let from_us = first
        .checked_sub(1)
        .map_or(0, |it| moment.time_of(sent[it]));
    let next = sent.get(first + 2 * half);
    let to_us = next.map_or(whole.to_us, |seq| moment.time_of(*seq));
    Window::new(from_us.max(whole.from_us), to_us)
}

/// The first violation in a window of the story's own promise. If it has none, any other promise counts, unless the
/// author has said what the run shows. Then a broken promise that nobody mentions is beside the point, unless the run ends with it.
fn most_telling(moment: &Moment<'_>, index: &SceneIndex, window: Window) -> Option<usize> {
    let (run, all) = (moment.run, moment.run.violations());
    let first = |promise: Promise| {
        let is_it = |it: &Violation| it.promise == promise && window.holds(moment.time_of(it.at));
        all.iter().position(is_it)
    };
    let expects_kept = !run.scenario().expect.kept.is_empty();
    let ends_run = |number: usize| {
        let mut later = run.records()[all[number].at.index()..].iter();
        !later.any(|it| matches!(it.kind, Kind::Invoked { .. }))
    };
    let counts = |promise: &Promise| {
        let is_beside = *promise == Promise::Linearizable
            && is_narrated(run, index)
            && !first(*promise).is_some_and(ends_run);
        is_relevant(run, *promise) && !expects_kept && !is_beside
    };
    let others = Promise::all().filter(counts);
    featured_promises(run.scenario())
        .chain(others)
        .find_map(first)
}

/// The time that the evidence takes, with its operations, and until a copy shows the write that came too late.
pub(super) fn evidence_span(exhibits: &Exhibits<'_>) -> Window {
    let moment = exhibits.moment;
    let mut moments: Vec<u64> = exhibits.records.iter().map(|it| it.at.0).collect();
    for facts in exhibits
        .ops()
        .into_iter()
        .filter_map(|op| moment.index.requests.get(op))
    {
        moments.push(facts.start_us);
        moments.extend(facts.end.map(|end| end.at_us));
    }
    for (sent, _) in exhibits.carriers() {
        let Some((sending, message)) = moment.message(sent) else {
            continue;
        };
        let (_, ends_us) = moment.delivery(sending, &message);
        let records = moment.run.records();
        let later = records[records.partition_point(|it| it.at.0 < ends_us)..].iter();
        let shown = later.take(SHOWN_WITHIN).find(|record| {
            matches!(record.kind, Kind::Applied { node, .. } | Kind::Stored { node, .. }
                if Place::Node(node) == message.to)
        });
        let shown = shown.filter(|_| !message.lost);
        moments.extend([sending.at.0, shown.map_or(ends_us, |record| record.at.0)]);
    }
    let (first, last) = (moments.iter().min(), moments.iter().max());
    let [first_us, last_us] = [first, last].map(|us| *us.unwrap_or(&0));
    Window::new(first_us.max(film_start(moment.run).0).min(last_us), last_us)
}
