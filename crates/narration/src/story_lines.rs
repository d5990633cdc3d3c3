//! The lines of text that narrate a story (a hand-written scenario), and when each is shown.
//!
//! *Authored* lines come from the scenario's `narration`, from its client steps and script, and from an embedded figure's
//! captions. *Generated* lines describe an edited story: see [`crate::edited_story`]. All functions only return lines for the part of
//! the run that has been simulated so far. A `Moment` is a simulated run at its *cursor*, the playback position. A *record* is
//! one event in its trace. A *step* is one request in a client's list, and the *script* has timed interventions such as crashes.
//! Each of those can have a line.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::{Narration, NarrationEvent, StepTrigger};
use replication::trace::{Kind, Seq};
use run_index::{Moment, first_relevant_violations};
use text::language;

use crate::index::{AT_END, NarrationIndex};

/// Returns all lines with their times, in the order of the scenario, without the closing line.
pub fn timed_lines<'a>(run: &'a dyn Run, index: &'a NarrationIndex) -> Vec<(SimTime, &'a str)> {
    let moment = Moment::new(run, index);
    let timed = lines(&moment, index).filter(|line| !line.is_closing());
    timed.map(|line| (line.at, line.text)).collect()
}

/// Returns the lines of client steps and script entries, sorted by time.
pub fn timed_step_lines<'a>(
    run: &'a dyn Run,
    index: &'a NarrationIndex,
) -> Vec<(SimTime, &'a str)> {
    let moment = Moment::new(run, index);
    let mut timed: Vec<_> = step_lines(&moment, index)
        .map(|line| (line.at, line.text))
        .collect();
    timed.sort_by_key(|(at, _)| *at);
    timed
}

/// Whether the run's scenario has lines of its own.
pub(crate) fn has_authored_lines(run: &dyn Run, index: &NarrationIndex) -> bool {
    !run.scenario().narration.is_empty() || !index.step_lines.is_empty()
}

/// Returns the time of the last authored line, unless that is the opening or the closing line.
pub fn last_line_at(run: &dyn Run, index: &NarrationIndex) -> Option<SimTime> {
    let last = authored_lines(&Moment::new(run, index), index)
        .max_by_key(|line| (line.record_count, line.at))?;
    (!last.is_about_whole_run()).then_some(last.at)
}

/// Whether a run has any narration.
pub fn is_narrated(run: &dyn Run, index: &NarrationIndex) -> bool {
    has_authored_lines(run, index) || !index.generated_lines.is_empty()
}

/// Returns the text of every line.
pub fn all_lines<'a>(run: &'a dyn Run, index: &'a NarrationIndex) -> Vec<&'a str> {
    let moment = Moment::new(run, index);
    lines(&moment, index).map(|line| line.text).collect()
}

/// A line of the narration, and when it is shown.
#[derive(Clone, Copy)]
pub(crate) struct NarrationLine<'a> {
    /// The number of records after which the line is shown: 0 for the opening line, [`AT_END`] for the closing line.
    pub record_count: usize,
    /// The time from which the line is shown, once these records have happened.
    pub at: SimTime,
    /// The text to show. For a story that comes with the program, it is translated already.
    pub text: &'a str,
}

impl<'a> NarrationLine<'a> {
    /// A line that is shown as soon as `record_count` records have happened.
    pub fn after_records(moment: &Moment<'_>, record_count: usize, text: &'a str) -> Self {
        let last = record_count
            .checked_sub(1)
            .and_then(|last| moment.run.records().get(last));
        let at = last.map_or(SimTime::ZERO, |record| record.at);
        NarrationLine {
            record_count,
            at,
            text,
        }
    }

    /// A line that is shown at a given time. `None` if the run has not been simulated that far.
    fn at_time(run: &dyn Run, at: SimTime, text: &'a str) -> Option<Self> {
        let records = run.records();
        let record_count = records.partition_point(|record| record.at <= at);
        let is_simulated =
            record_count < records.len() || run.ended().map_or(run.now(), |(_, end)| end) >= at;
        is_simulated.then_some(NarrationLine {
            record_count,
            at,
            text,
        })
    }

    pub fn is_closing(&self) -> bool {
        self.record_count == AT_END
    }

    /// Whether this is the opening or the closing line, which describe no particular moment.
    pub fn is_about_whole_run(&self) -> bool {
        self.record_count == 0 || self.is_closing()
    }

    /// Whether the cursor is at the line, or past it.
    pub fn is_reached(&self, moment: &Moment<'_>) -> bool {
        if self.is_closing() {
            moment.is_over()
        } else {
            self.record_count <= moment.happened && self.at.0 <= moment.now_us
        }
    }
}

/// The lines of client steps and script entries.
pub(crate) fn step_lines<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let (run, records) = (moment.run, moment.run.records());
    let lines = index
        .step_lines
        .iter()
        .map(|(trigger, text)| (*trigger, language::story_text(text)));
    lines.filter_map(move |(trigger, text)| match trigger {
        StepTrigger::Ended(op) => {
            let ended = moment.index.requests.get(op)?.end?.seq;
            // If the step's read violates a promise, the line is shown at that violation.
let is_read_by_step = |seq: &Seq| matches!(records[seq.index()].kind, Kind::Saw { op: reader, .. } if reader == op);
let violations = first_relevant_violations(run).map(|violation| violation.at);
let seq = violations.filter(is_read_by_step).last().unwrap_or(ended);
Some(NarrationLine::after_records(moment, seq.index() + 1, text))
}
StepTrigger::At(at) => NarrationLine::at_time(run, at, text),
        _ => None,
    })
}

/// The captions that the author of an embedded figure has written for this run.
pub(crate) fn figure_lines<'a>(
    run: &'a dyn Run,
    index: &'a NarrationIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let captions = index.captions.iter();
    captions.filter_map(move |(at, text)| NarrationLine::at_time(run, *at, text))
}

/// All lines: the generated ones, then the authored ones.
pub(crate) fn lines<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let generated = (index.generated_lines.iter())
        .map(|line| NarrationLine::after_records(moment, line.record_count, &line.text));
    generated.chain(authored_lines(moment, index))
}

/// The lines that an author has written for exactly this run.
pub(crate) fn authored_lines<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
) -> impl Iterator<Item = NarrationLine<'a>> {
    let narration = &moment.run.scenario().narration;
    let event_lines = with_occurrence(narration).filter_map(|(line, occurrence)| {
        let record_count = match line.on {
            NarrationEvent::End => moment.run.ended().map(|_| AT_END),
            event => trigger_record_count(moment, event, occurrence),
        };
        let text = language::story_text(&line.say);
        Some(NarrationLine::after_records(moment, record_count?, text))
    });
    event_lines
        .chain(step_lines(moment, index))
        .chain(figure_lines(moment.run, index))
}

/// Pairs each line with the occurrence of its event at which it is shown, counted from 0: the second line for an event
/// is shown when that event happens for the second time.
pub(crate) fn with_occurrence(
    narration: &[Narration],
) -> impl Iterator<Item = (&Narration, usize)> {
    narration.iter().enumerate().map(|(index, line)| {
        let earlier = narration[..index].iter();
        (line, earlier.filter(|other| other.on == line.on).count())
    })
}

/// Returns the number of records up to and including an occurrence of `event`.
/// `None` if that has not been simulated yet, or if the event is the end of the run, which has no record.
pub(crate) fn trigger_record_count(
    moment: &Moment<'_>,
    event: NarrationEvent,
    occurrence: usize,
) -> Option<usize> {
    match event {
        NarrationEvent::Start => Some(0),
        NarrationEvent::End => None,
        NarrationEvent::Broken(promise) => {
            let violations = moment.run.violations();
            let mut broken = violations
                .iter()
                .filter(|violation| violation.promise == promise);
            Some(broken.nth(occurrence)?.at.index() + 1)
        }
        event => {
            let seq = moment.index.events.occurrences(event).nth(occurrence)?;
            Some(seq.index() + 1)
        }
    }
}
