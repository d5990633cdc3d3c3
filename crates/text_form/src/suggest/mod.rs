//! Searches for a small edit that makes a failing text true, to suggest it to the author.
//!
//! This is a best-first search over edited texts. [`candidates`] proposes edits near the false line, the first that
//! the run contradicts, each with a cost for how much it changes the story. The cheapest [`Draft`] is compiled and
//! simulated like any other text, so a suggestion is verified and never a guess. A draft that still fails is extended, up to
//! [`EDITS_MAX`] edits.
//!
//! An edit only adds what the author has left unsaid, and never overrides a setting that the text names. A draft is
//! discarded if it passes by a side effect that the author would not want, such as the election of another leader, or
//! an operation that is never answered.

mod candidates;
mod draft;

use std::collections::BTreeMap;
use std::fmt;

use replication::primitives::time::SimTime;
use replication::trace::{Kind, Outcome};
use text::language::in_english;

use crate::parse;
use crate::resolve::{self, Event, MessageId, Program};
use crate::schedule::{self, FailedAssertion, Schedule, TraceIndex};
use draft::{Draft, Edit};

/// With more edits, the suggestion would no longer be the author's story.
const EDITS_MAX: usize = 2;
/// The search gives up after so many drafts, or when their runs have made so many trace records.
const TRIES_MAX: usize = 400;
const WORK_MAX: usize = 2_000_000;
/// The cost of admitting that an operation gets no answer. Edits that bring it an answer are tried first.
const NO_ANSWER_COST: u32 = 20;

/// One or two edits that make the first false line of a text true. They may change the story, so they are never applied
/// automatically. If the text has an error with a known correction (a retry, or a preset of another system), that comes first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suggestion {
    /// The text with the edits.
    pub text: String,
    /// A description of each edit, such as "add “wait” before line 7". Line numbers are those of the original text.
    pub edits: Vec<String>,
    /// Another line that is false even then.
    pub still_false: Option<usize>,
}

impl fmt::Display for Suggestion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let edits = self.edits.join(", and ");
        match self.still_false {
            None => write!(f, "The text runs if you {edits}."),
            Some(line) => write!(
                f,
                "This line is true if you {edits}. Then line {line} is false."
            ),
        }
    }
}

/// Runs the whole search. Returns `None` if the text is true as it is, or if no small edit helps.
pub fn suggest(text: &str) -> Option<Suggestion> {
    let mut search = SuggestionSearch::new(text);
    while search.step() {}
    search.into_suggestion()
}

/// The search as a resumable task. Each step tries one draft, so an editor can handle input in between.
#[derive(Default)]
pub struct SuggestionSearch {
    /// The drafts left to try, ordered by cost and then by insertion. Each has the progress of the draft that it
    /// extends.
    queue: BTreeMap<(u32, usize), (Draft, Progress)>,
    /// How many drafts were ever queued, for the insertion order.
    queued_count: usize,
    tries: usize,
    /// The trace records that all runs have made.
    work: usize,
    /// The line at which the original text fails.
    original_failed_line: usize,
    /// The messages that the original text lets arrive after their sender has crashed.
    original_after_crash: Vec<MessageId>,
    /// The lines of the original text with [`late_answers`]. This and the fields around it are the side effects that the original
    /// has already, and that a draft may therefore have too.
    original_late_answers: Vec<usize>,
    /// The [`unnamed_leaders`] of the original text.
    original_unnamed_leaders: usize,
    /// The [`schedule::unanswered_lines`] of the original text, after its false line.
    original_unanswered: Vec<usize>,
    /// If a line has an error with a known correction: that line, and the description of the edit. The corrected
    /// text then counts as the original.
    correction: Option<(usize, String)>,
    /// Whether the correction alone is worth a suggestion, because the error does not spell it out.
    offers_correction: bool,
    best: Option<(Progress, Draft)>,
}

/// How much of a text is true, from the least to the most. A number is that of the false line in the original text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Progress {
    /// The text does not compile, or is not simulated yet.
    NoRun,
    FalseEvent(usize),
    /// All events are true, but an `expect` line is not.
    FalseVerdict(usize),
    True,
}

impl Progress {
    fn false_line(self) -> Option<usize> {
        match self {
            Progress::FalseEvent(line) | Progress::FalseVerdict(line) => Some(line),
            Progress::NoRun | Progress::True => None,
        }
    }
}

impl SuggestionSearch {
    /// Prepares a search without simulating anything.
    pub fn new(text: &str) -> Self {
        let mut search = SuggestionSearch::default();
        if text.len() <= crate::BYTES_MAX {
            let original = (Draft::new(text), Progress::NoRun);
            let (cost, insertion_order) = (0, 0);
            search.queue.insert((cost, insertion_order), original);
        }
        search
    }

    /// Tries one text. Returns whether the search goes on.
    pub fn step(&mut self) -> bool {
        if let Some((_, (draft, parent_progress))) = self.queue.pop_first() {
            // Suggestions are about the text form, which is English, so translation is switched off.
            in_english(|| self.try_draft(draft, parent_progress));
        }
        self.tries += 1;
        !self.queue.is_empty() && self.tries < TRIES_MAX && self.work < WORK_MAX
    }

    /// The best suggestion so far: the edits with which the text got furthest.
    pub fn into_suggestion(self) -> Option<Suggestion> {
        let (progress, mut draft) = self.best?;
        if let Some((line, edit)) = self.correction {
            // The correction is no help if the text still fails at or above the corrected line.
            if progress.false_line().is_some_and(|first| first <= line) {
                return None;
            }
            draft.edits.insert(0, edit);
        }
        Some(Suggestion {
            text: draft.text,
            edits: draft.edits,
            still_false: progress.false_line(),
        })
    }

    /// Compiles and verifies a draft, queues its extensions, and keeps it if it is the best so far. The first draft
    /// is the original text, whose side effects are the baseline for all others.
    fn try_draft(&mut self, draft: Draft, parent_progress: Progress) {
        let is_original = draft.edits.is_empty();
        let run = resolve::parse_and_resolve(&draft.text).and_then(|program| {
            let schedule = schedule::schedule_counting_work(&program, &mut self.work)?;
            Ok((schedule, program))
        });
        let (schedule, program) = match run {
            Ok(run) => run,
            Err(error) if is_original => {
                let error = parse::with_hint(&draft.text, error);
                if let (Some((range, new)), None) = (error.correction, &self.correction) {
                    let mut text = draft.text;
                    let line = parse::lines(&text).position(|line| range.end <= line.span.end);
                    let line = line.map_or(error.line, |index| index + 1);
                    text.replace_range(range, &new);
                    let edit = format!("write “{}” in line {line}", text::escape::line(&new));
                    self.correction = Some((line, edit));
                    self.offers_correction = !error.message.contains(&new);
                    self.queue
                        .insert((0, 0), (Draft::new(&text), parent_progress));
                    return;
                }
                self.original_failed_line = error.line;
                return self.enqueue(&draft, Progress::NoRun, candidates::settings(&draft.text));
            }
            Err(_) => return,
        };
        let trace = TraceIndex::new(&program, schedule.run.as_ref());
        let failure = schedule::verify(&program, &schedule).err();
        let progress = match &failure {
            None => Progress::True,
            Some(FailedAssertion { event, error }) => match draft.original_line(error.line) {
                Some(line) if *event < program.events.len() => Progress::FalseEvent(line),
                Some(line) => Progress::FalseVerdict(line),
                // The added line is itself false.
                None => return,
            },
        };
        let after_crash = trace.delivered_after_crash();
        let late = late_answers(&program, &schedule, &trace).into_iter();
        let late = Vec::from_iter(late.filter_map(|line| draft.original_line(line)));
        let unanswered = schedule::unanswered_lines(&program, &schedule);
        if is_original {
            self.original_failed_line = progress.false_line().unwrap_or_default();
            self.original_unanswered.clone_from(&unanswered);
            self.original_unanswered
                .retain(|line| *line > self.original_failed_line);
            self.original_after_crash = after_crash;
            self.original_late_answers = late;
            // If the wrong replica takes over in the false line, an edit must not make a leader of that one.
            let failed_event = failure.as_ref().map(|failure| failure.event);
            let is_scripted =
                |event: &usize| matches!(program.event(*event), Some(Event::Scripted(_)));
            let takeover_at = failed_event
                .filter(is_scripted)
                .map(|event| schedule.starts[event]);
            self.original_unnamed_leaders = unnamed_leaders(&program, &trace, takeover_at);
        } else if progress < parent_progress
            || unnamed_leaders(&program, &trace, None) > self.original_unnamed_leaders
            || !is_subset(&late, &self.original_late_answers)
            || !is_subset(&after_crash, &self.original_after_crash)
        {
            return;
        }
        let is_excused = |line: &usize| {
            draft
                .original_line(*line)
                .is_some_and(|line| self.original_unanswered.contains(&line))
        };
        let unanswered = unanswered.into_iter().find(|line| !is_excused(line));
        match failure {
            None if unanswered.is_none() || is_original => self.queue.clear(),
            // The text may still be offered if it says that an operation gets no answer.
            None if draft.edits.len() < EDITS_MAX => {
                let mut spans = program.events.iter().map(|event| event.span);
                let edit = spans
                    .find(|span| Some(span.line) == unanswered)
                    .map(|span| Edit::Append(span, " gets no answer".to_owned()));
                let edit = edit.map(|edit| (NO_ANSWER_COST, edit));
                self.enqueue(&draft, progress, Vec::from_iter(edit));
            }
            Some(FailedAssertion { event, .. }) if draft.edits.len() < EDITS_MAX => {
                let failure = candidates::Failure {
                    program: &program,
                    schedule: &schedule,
                    trace: &trace,
                    failed_event: event,
                };
                if progress > parent_progress {
                    self.enqueue(&draft, progress, failure.candidates());
                    self.enqueue(&draft, progress, candidates::settings(&draft.text));
                } else {
                    // The first edit may only need time to work, as anti-entropy does.
                    self.enqueue(&draft, progress, failure.follow_up_candidates(&draft));
                }
            }
            _ => {}
        }
        let is_best = self.best.as_ref().is_none_or(|(best, _)| progress > *best);
        let is_advance = if is_original {
            self.offers_correction
        } else {
            unanswered.is_none() && progress.false_line() != Some(self.original_failed_line)
        };
        if is_best && is_advance {
            self.best = Some((progress, draft));
        }
    }

    fn enqueue(&mut self, draft: &Draft, progress: Progress, edits: Vec<(u32, Edit)>) {
        for (cost, edit) in edits {
            let edited = draft.with_edit(&edit, cost);
            self.queued_count += 1;
            self.queue
                .insert((edited.cost, self.queued_count), (edited, progress));
            if self.queue.len() > TRIES_MAX {
                self.queue.pop_last();
            }
        }
    }
}

fn is_subset<T: PartialEq>(items: &[T], allowed: &[T]) -> bool {
    items.iter().all(|item| allowed.contains(item))
}

/// Counts the promotions before `end` of replicas that no “takes over” names. A text without such a line leaves the choice to
/// the protocol, and has none.
fn unnamed_leaders(program: &Program, trace: &TraceIndex<'_>, end: Option<SimTime>) -> usize {
    let script = program.document["script"].as_array().into_iter().flatten();
    let named = Vec::from_iter(script.filter_map(|entry| entry["promote"].as_str()));
    let is_unnamed = |kind| matches!(kind, Kind::Promoted { node, .. } if !named.contains(&program.symbols.replica_name(node)));
    trace
        .records
        .iter()
        .take_while(|record| end.is_none_or(|end| record.at < end))
        .filter(|record| !named.is_empty() && record.at.0 > 0 && is_unnamed(record.kind))
        .count()
}

/// The lines with a write that "gets done", but only after the next operation or `has`. Such a line counts as true, but an
/// edit that causes this would turn a read after a write into a read during it.
fn late_answers(program: &Program, schedule: &Schedule, trace: &TraceIndex<'_>) -> Vec<usize> {
    let observes = |event: &usize| {
        matches!(
            program.events[*event].value,
            Event::Operation(_) | Event::Has { .. }
        )
    };
    let late_line = |event: usize| {
        let (operation, line) = (program.operation(event)?, program.events[event].span.line);
        let (outcome, ended) = trace.end_of(operation.op)?;
        let next = (event + 1..program.events.len()).find(observes)?;
        let is_late =
            matches!(outcome, Outcome::Written { .. }) && ended.at > schedule.starts[next];
        (is_late && operation.expected_reply.as_ref()?.span.line == line).then_some(line)
    };
    (0..program.events.len()).filter_map(late_line).collect()
}
