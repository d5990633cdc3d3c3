//! The key moments of a story, at which the player can stop.

use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::{Narration, NarrationEvent, Scenario, StepTrigger};
use replication::trace::{Kind, Seq};
use text::language;

use crate::options::SceneOptions;
use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;

/// The stretch after a fault or a failover that the playground plays slowly, in microseconds.
pub const BEAT_US: u64 = 100_000;

/// Something this close to another moment is seen with it, so it gets no stop of its own. In microseconds.
const NEAR_US: u64 = 200_000;

/// The key moments of a run, as far as it is known: the start, each new line of the narration, the first violation of
/// each promise that the story is about, and the end. If there is no narration, as after a visitor's change, the list
/// also has each crash and restart, each cut and healed link, and each new leader.
pub fn beats(run: &dyn Run, index: &SceneIndex) -> Vec<SimTime> {
    let records = run.records();
    let broken =
        told_breaks(run).filter_map(|violation| Some(records.get(violation.at.index())?.at));
    let turns = index
        .trace
        .turns()
        .iter()
        .filter_map(|seq| records.get(seq.index()))
        .filter(|record| !has_own_lines(run, index) && is_turn(&record.kind))
        .map(|record| record.at);
    let end = run.ended().map(|(_, at)| at);
    let mut beats: Vec<SimTime> = std::iter::once(SimTime::ZERO)
        .chain(told_lines(run, index).into_iter().map(|(at, _)| at))
        .chain(broken)
        .chain(turns)
        .chain(end)
        .collect();
    sort_by_key(&mut beats, |at| (0, at.0));
    beats.dedup();
    beats
}

/// The lines of the narration and their moments, as far as the run is known. They are in the order of the scenario,
/// without the line for the end.
pub fn told_lines<'a>(run: &'a dyn Run, index: &'a SceneIndex) -> Vec<(SimTime, &'a str)> {
    let now = Moment::of(run, index);
    let told = lines(&now, index).filter(|line| line.after != usize::MAX);
    told.map(|line| (line.at, line.say)).collect()
}

/// Only the lines that steps and entries of the script have, in order of time.
pub fn told_steps<'a>(run: &'a dyn Run, index: &'a SceneIndex) -> Vec<(SimTime, &'a str)> {
    let now = Moment::of(run, index);
    let mut told: Vec<_> = step_lines(&now, index)
        .map(|line| (line.at, line.say))
        .collect();
    told.sort_by_key(|(at, _)| *at);
    told
}

/// Whether the author of a run's scenario tells it.
pub(crate) fn has_own_lines(run: &dyn Run, index: &SceneIndex) -> bool {
    !run.scenario().narration.is_empty() || !index.step_lines().is_empty()
}

/// When the author's last line is said, apart from those for the start and the end.
pub(crate) fn last_line_at(run: &dyn Run, index: &SceneIndex) -> Option<SimTime> {
    let last =
        authors_lines(&Moment::of(run, index), index).max_by_key(|line| (line.after, line.at))?;
    (!matches!(last.after, 0 | usize::MAX)).then_some(last.at)
}

/// Whether a run has any narration.
pub fn is_told(run: &dyn Run, index: &SceneIndex) -> bool {
    has_own_lines(run, index) || !index.retold().is_empty()
}

/// Every line of the narration, as far as the run is known.
pub fn all_lines<'a>(run: &'a dyn Run, index: &'a SceneIndex) -> Vec<&'a str> {
    let now = Moment::of(run, index);
    lines(&now, index).map(|line| line.say).collect()
}

/// A line of the narration, and its place in a run.
#[derive(Clone, Copy)]
pub(crate) struct NarrationLine<'a> {
    /// The number of records after which it is said. `usize::MAX` is the end.
    pub after: usize,
    /// The time from which it is said, once these records have happened.
    pub at: SimTime,
    /// Its words, as they are shown: those of a shipped story are translated already.
    pub say: &'a str,
}

impl<'a> NarrationLine<'a> {
    /// A line that is said with the last of so many records.
    pub fn after(now: &Moment<'_>, after: usize, say: &'a str) -> Self {
        let last = after
            .checked_sub(1)
            .and_then(|last| now.run.records().get(last));
        let at = last.map_or(SimTime::ZERO, |record| record.at);
        NarrationLine { after, at, say }
    }

    /// A line that is said at a time. `None` if the run is not known that far.
    fn at(run: &dyn Run, at: SimTime, say: &'a str) -> Option<Self> {
        let records = run.records();
        let after = records.partition_point(|record| record.at <= at);
        let is_reached =
            after < records.len() || run.ended().map_or(run.now(), |(_, end)| end) >= at;
        is_reached.then_some(NarrationLine { after, at, say })
    }

    /// Whether it is said at the cursor, or was said before.
    pub fn has_come(&self, now: &Moment<'_>) -> bool {
        if self.after == usize::MAX {
            now.is_over()
        } else {
            self.after <= now.happened && self.at.0 <= now.now_us
        }
    }
}

/// The lines of the steps and of the script, as far as the run is known.
pub(crate) fn step_lines<'a>(
    now: &Moment<'a>,
    index: &'a SceneIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let (run, records) = (now.run, now.run.records());
    let lines = index
        .step_lines()
        .iter()
        .map(|(cue, say)| (*cue, language::story_text(say)));
    lines.filter_map(move |(cue, say)| match cue {
        StepTrigger::Ended(op) => {
            let (ended, _) = now.index.op(op)?.ended?;
            // If the step sees something wrong, its line is the one about that.
            let is_its = |seq: &Seq| matches!(records[seq.index()].kind, Kind::Saw { op: of, .. } if of == op);
            let wrong = told_breaks(run).map(|violation| violation.at).filter(is_its);
            Some(NarrationLine::after(now, wrong.last().unwrap_or(ended).index() + 1, say))
        }
        StepTrigger::At(at) => NarrationLine::at(run, at, say),
        _ => None,
    })
}

/// The captions that the author of a figure has written for this run, as far as it is known.
pub(crate) fn figure_lines<'a>(
    run: &'a dyn Run,
    index: &'a SceneIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let captions = index.captions.iter();
    captions.filter_map(move |(at, say)| NarrationLine::at(run, *at, say))
}

/// Each line of the narration, as far as the run is known.
pub(crate) fn lines<'a>(
    now: &Moment<'a>,
    index: &'a SceneIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let retold = index
        .retold()
        .iter()
        .map(|(after, say)| NarrationLine::after(now, *after, say));
    retold.chain(authors_lines(now, index))
}

/// Those that somebody has written for exactly this run.
pub(crate) fn authors_lines<'a>(
    now: &Moment<'a>,
    index: &'a SceneIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let narration = &now.run.scenario().narration;
    let own = numbered(narration).filter_map(|(line, number)| {
        let after = match line.on {
            NarrationEvent::End => now.run.ended().map(|_| usize::MAX),
            event => set_off(now, event, number),
        };
        Some(NarrationLine::after(
            now,
            after?,
            language::story_text(&line.say),
        ))
    });
    own.chain(step_lines(now, index))
        .chain(figure_lines(now.run, index))
}

/// A line that follows an event so soon is about that event. The text form puts a `say` a millisecond after the line above it.
pub(crate) const SAID_WITHIN_US: u64 = 1_000;

/// The key moments of two runs that share a cursor: those of the first run, the moment at which the runs diverge, and
/// those of the second run that are not close to one of these.
pub fn beats_of_both(
    first: Vec<SimTime>,
    parting: Option<SimTime>,
    second: Vec<SimTime>,
) -> Vec<SimTime> {
    let mut beats = first;
    for beat in parting.into_iter().chain(second) {
        if beats.iter().all(|other| other.0.abs_diff(beat.0) > NEAR_US) {
            beats.push(beat);
        }
    }
    sort_by_key(&mut beats, |at| (0, at.0));
    beats
}

/// The first violation of each promise, as far as the run is known, in order.
pub fn first_breaks(run: &dyn Run) -> impl Iterator<Item = &Violation> {
    let mut broken = [false; Promise::COUNT];
    let is_first = move |violation: &&Violation| {
        !std::mem::replace(&mut broken[violation.promise.number()], true)
    };
    run.violations().iter().filter(is_first)
}

/// The same, but only for the promises that the story is about. Stronger promises may be broken there, too, and that
/// is no surprise: a photo may be a little old.
pub fn told_breaks(run: &dyn Run) -> impl Iterator<Item = &Violation> {
    first_breaks(run).filter(|violation| is_about(run, violation.promise))
}

/// The first violation of a promise, as far as the run is known.
pub fn first_of(run: &dyn Run, promise: Promise) -> Option<usize> {
    let mut violations = run.violations().iter();
    violations.position(|violation| violation.promise == promise)
}

/// The promises that a story is told for, the most important first.
pub fn own_promises(story: &Scenario) -> impl Iterator<Item = Promise> {
    story.expect.broken.iter().chain(&story.about).copied()
}

/// The violation that a story is told for: the first one of its most important promise that breaks.
pub fn own_violation(run: &dyn Run) -> Option<usize> {
    own_promises(run.scenario()).find_map(|promise| first_of(run, promise))
}

/// Whether a run is about a promise: its story mentions it or expects a verdict on it. Without a story, a run is about all
/// promises. Only these turn the picture red, because a story does not blame a system for a promise that it never made.
pub fn is_about(run: &dyn Run, promise: Promise) -> bool {
    let scenario = run.scenario();
    if !promise.is_standard() {
        return scenario.watches(promise);
    }
    if let Some(goal) = &scenario.goal {
        return goal.keep.contains(&promise) || scenario.expect.broken.contains(&promise);
    }
    if let Some(promises) = SceneOptions::of(scenario).promises {
        return promises.contains(&promise);
    }
    let subjects = subjects_of(scenario);
    subjects.is_empty() || subjects.contains(&promise)
}

/// The promises that the author of a story has named, also if only its steps have lines.
pub fn subjects_of(story: &Scenario) -> Vec<Promise> {
    if story.about.is_empty() && story.is_narrated() {
        story.expect.standard_promises()
    } else {
        story.about.clone()
    }
}

/// Each line, with the number of earlier lines that wait for the same event. So the second of them is said at the
/// second such event.
pub(crate) fn numbered(narration: &[Narration]) -> impl Iterator<Item = (&Narration, usize)> {
    let same = |(at, line): (usize, &Narration)| {
        let before = narration[..at].iter();
        before.filter(|before| before.on == line.on).count()
    };
    narration
        .iter()
        .enumerate()
        .map(move |(at, line)| (line, same((at, line))))
}

/// The number of records after which an event of the narration has happened for the `number`th time, counted from 0.
/// `None` if that is not known yet, or if the event is the end of the run, which is no record.
pub(crate) fn set_off(now: &Moment<'_>, event: NarrationEvent, number: usize) -> Option<usize> {
    match event {
        NarrationEvent::Start => Some(0),
        NarrationEvent::End => None,
        NarrationEvent::Broken(promise) => {
            let violations = now.run.violations();
            let mut broken = violations
                .iter()
                .filter(|violation| violation.promise == promise);
            Some(broken.nth(number)?.at.index() + 1)
        }
        event => Some(now.index.firsts(event).nth(number)?.index() + 1),
    }
}

/// Whether a record is a fault, its end, a new setting or a new leader.
pub(crate) fn is_turn(kind: &Kind) -> bool {
    match kind {
        Kind::Crashed { .. }
        | Kind::Restarted { .. }
        | Kind::Cut { .. }
        | Kind::Healed { .. }
        | Kind::Changed { .. } => true,
        Kind::Promoted { epoch, .. } => *epoch > 1,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::run;

    use super::*;

    fn beats_of(scenario: Scenario) -> Vec<u64> {
        let seed = scenario.seed;
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        let mut index = SceneIndex::new();
        index.update(run.as_ref());
        let beats = beats(run.as_ref(), &index);
        beats.into_iter().map(|at| at.0).collect()
    }

    #[test]
    fn of_two_runs_what_happens_at_about_one_time_is_one_stop() {
        let ms = |all: &[u64]| all.iter().map(|ms| SimTime(ms * 1_000)).collect::<Vec<_>>();
        let both = |parting: &[u64]| {
            let parting = ms(parting).first().copied();
            beats_of_both(
                ms(&[0, 1_000, 1_100, 9_000]),
                parting,
                ms(&[0, 1_150, 4_000, 9_000]),
            )
        };
        assert_eq!(both(&[2_000]), ms(&[0, 1_000, 1_100, 2_000, 4_000, 9_000]));
        assert_eq!(both(&[1_000]), ms(&[0, 1_000, 1_100, 4_000, 9_000]));
        assert_eq!(both(&[]), both(&[1_000]));
    }

    #[test]
    fn where_nobody_narrates_one_stops_at_faults_and_new_leaders() {
        let document = include_bytes!("../../../../../scenarios/leader-crash-async.json");
        let mut scenario = Scenario::from_bytes(document).unwrap();
        let crash_us = 3_040_000;
        let narrated = beats_of(scenario.clone());
        scenario.narration.clear();
        let bare = beats_of(scenario);
        let near = |beats: &[u64]| beats.iter().any(|at| at.abs_diff(crash_us) < 2_000);
        assert!(near(&narrated) && near(&bare), "{narrated:?} {bare:?}");
        assert!(bare.len() > 4, "{bare:?}");
        assert_eq!(bare.first(), Some(&0));
        assert_eq!(bare.last(), narrated.last());
    }
}
