//! The lines that narrate a story, and the moment at which each is said.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::{Narration, NarrationEvent, StepTrigger};
use replication::trace::{Kind, Seq};
use run_index::{Moment, first_relevant_violations};
use text::language;

use crate::index::NarrationIndex;

/// The lines of the narration and their moments, as far as the run is known. They are in the order of the scenario,
/// without the line for the end.
pub fn timed_lines<'a>(run: &'a dyn Run, index: &'a NarrationIndex) -> Vec<(SimTime, &'a str)> {
    let moment = Moment::new(run, index);
    let told = lines(&moment, index).filter(|line| line.after != usize::MAX);
    told.map(|line| (line.at, line.say)).collect()
}

/// Only the lines that steps and entries of the script have, in order of time.
pub fn timed_step_lines<'a>(
    run: &'a dyn Run,
    index: &'a NarrationIndex,
) -> Vec<(SimTime, &'a str)> {
    let moment = Moment::new(run, index);
    let mut told: Vec<_> = step_lines(&moment, index)
        .map(|line| (line.at, line.say))
        .collect();
    told.sort_by_key(|(at, _)| *at);
    told
}

/// Whether the author of a run's scenario tells it.
pub(crate) fn has_own_lines(run: &dyn Run, index: &NarrationIndex) -> bool {
    !run.scenario().narration.is_empty() || !index.step_lines.is_empty()
}

/// When the author's last line is said, apart from those for the start and the end.
pub fn last_line_at(run: &dyn Run, index: &NarrationIndex) -> Option<SimTime> {
    let last =
        authors_lines(&Moment::new(run, index), index).max_by_key(|line| (line.after, line.at))?;
    (!matches!(last.after, 0 | usize::MAX)).then_some(last.at)
}

/// Whether a run has any narration.
pub fn is_narrated(run: &dyn Run, index: &NarrationIndex) -> bool {
    has_own_lines(run, index) || !index.edited_lines.is_empty()
}

/// Every line of the narration, as far as the run is known.
pub fn all_lines<'a>(run: &'a dyn Run, index: &'a NarrationIndex) -> Vec<&'a str> {
    let moment = Moment::new(run, index);
    lines(&moment, index).map(|line| line.say).collect()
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
    pub fn after(moment: &Moment<'_>, after: usize, say: &'a str) -> Self {
        let last = after
            .checked_sub(1)
            .and_then(|last| moment.run.records().get(last));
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
    pub fn has_come(&self, moment: &Moment<'_>) -> bool {
        if self.after == usize::MAX {
            moment.is_over()
        } else {
            self.after <= moment.happened && self.at.0 <= moment.now_us
        }
    }
}

/// The lines of the steps and of the script, as far as the run is known.
pub(crate) fn step_lines<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let (run, records) = (moment.run, moment.run.records());
    let lines = index
        .step_lines
        .iter()
        .map(|(cue, say)| (*cue, language::story_text(say)));
    lines.filter_map(move |(cue, say)| match cue {
        StepTrigger::Ended(op) => {
            let ended = moment.index.requests.get(op)?.end?.seq;
            // If the step sees something wrong, its line is the one about that.
            let is_its = |seq: &Seq| matches!(records[seq.index()].kind, Kind::Saw { op: of, .. } if of == op);
            let wrong = first_relevant_violations(run).map(|violation| violation.at).filter(is_its);
            Some(NarrationLine::after(moment, wrong.last().unwrap_or(ended).index() + 1, say))
        }
        StepTrigger::At(at) => NarrationLine::at(run, at, say),
        _ => None,
    })
}

/// The captions that the author of a figure has written for this run, as far as it is known.
pub(crate) fn figure_lines<'a>(
    run: &'a dyn Run,
    index: &'a NarrationIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let captions = index.captions.iter();
    captions.filter_map(move |(at, say)| NarrationLine::at(run, *at, say))
}

/// Each line of the narration, as far as the run is known.
pub(crate) fn lines<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let retold = index
        .edited_lines
        .iter()
        .map(|(after, say)| NarrationLine::after(moment, *after, say));
    retold.chain(authors_lines(moment, index))
}

/// Those that somebody has written for exactly this run.
pub(crate) fn authors_lines<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let narration = &moment.run.scenario().narration;
    let own = numbered(narration).filter_map(|(line, number)| {
        let after = match line.on {
            NarrationEvent::End => moment.run.ended().map(|_| usize::MAX),
            event => set_off(moment, event, number),
        };
        Some(NarrationLine::after(
            moment,
            after?,
            language::story_text(&line.say),
        ))
    });
    own.chain(step_lines(moment, index))
        .chain(figure_lines(moment.run, index))
}

/// Each line, with the number of earlier lines that wait for the same event. So the second of them is said at the
/// second such event.
pub fn numbered(narration: &[Narration]) -> impl Iterator<Item = (&Narration, usize)> {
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
pub(crate) fn set_off(moment: &Moment<'_>, event: NarrationEvent, number: usize) -> Option<usize> {
    match event {
        NarrationEvent::Start => Some(0),
        NarrationEvent::End => None,
        NarrationEvent::Broken(promise) => {
            let violations = moment.run.violations();
            let mut broken = violations
                .iter()
                .filter(|violation| violation.promise == promise);
            Some(broken.nth(number)?.at.index() + 1)
        }
        event => Some(moment.index.events.occurrences(event).nth(number)?.index() + 1),
    }
}
