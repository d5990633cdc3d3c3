//! Searches for the small edits that make a refused text true.
//!
//! Each candidate is translated and run like any other text, so no advice is a guess. The smallest edits are tried first.
//! An edit adds what the author has left unsaid, and never replaces a rule that the text names.

mod candidates;
mod draft;

use std::collections::BTreeMap;
use std::fmt;

use replication::primitives::time::SimTime;
use replication::trace::{Kind, Outcome};
use text::language::in_english;

use crate::plot::{self, Event, Message, Plot};
use crate::staging::{self, FalseLine, Staged, Story};
use draft::{Draft, Edit};

/// More edits than these would write the story instead of its author.
const EDITS_MAX: usize = 2;
/// The search gives up after so many candidates, or when their runs have made so many records.
const TRIES_MAX: usize = 400;
const WORK_MAX: usize = 2_000_000;

/// One or two edits with which the first false line of a text is true. They may change the story, so only its author applies them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mend {
    /// The text with the edits.
    pub text: String,
    /// Each edit in words, such as "add “wait” before line 7". Lines have the numbers of the refused text.
    pub edits: Vec<String>,
    /// Another line that is false even then.
    pub still_false: Option<usize>,
}

impl fmt::Display for Mend {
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

/// The whole search. `None` if the text runs as it is, or if no small edit helps.
pub fn mend(text: &str) -> Option<Mend> {
    let mut search = MendSearch::new(text);
    while search.step() {}
    search.found()
}

/// The search in steps of one run each, between which an editor can take keys.
#[derive(Default)]
pub struct MendSearch {
    /// What is left to try, by its cost and then in the order of its making. Each has the progress of the text that it was made of.
    queue: BTreeMap<(u32, usize), (Draft, Progress)>,
    queued: usize,
    tries: usize,
    work: usize,
    /// The line at which the author's text is refused.
    refused_line: usize,
    /// The messages that the author's own lines let arrive after their sender has crashed.
    own_posthumous: Vec<Message>,
    /// The [`late_answers`] of the author's own text.
    own_late_answers: Vec<usize>,
    /// The [`unnamed_leaders`] of the author's own text.
    own_unnamed_leaders: usize,
    best: Option<(Progress, Draft)>,
}

/// How far a text gets. The order is that in which it is checked, and lines have the numbers of the author's text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Progress {
    NoRun,
    FalseEvent(usize),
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

impl MendSearch {
    /// Nothing runs yet.
    pub fn new(text: &str) -> Self {
        let mut search = MendSearch::default();
        if text.len() <= crate::BYTES_MAX {
            search
                .queue
                .insert((0, 0), (Draft::of(text), Progress::NoRun));
        }
        search
    }

    /// Tries one text. Returns whether the search goes on.
    pub fn step(&mut self) -> bool {
        if let Some((_, (draft, before))) = self.queue.pop_first() {
            in_english(|| self.try_out(draft, before));
        }
        self.tries += 1;
        !self.queue.is_empty() && self.tries < TRIES_MAX && self.work < WORK_MAX
    }

    /// The edits that got furthest.
    pub fn found(self) -> Option<Mend> {
        let (progress, draft) = self.best?;
        Some(Mend {
            text: draft.text,
            edits: draft.edits,
            still_false: progress.false_line(),
        })
    }

    fn try_out(&mut self, draft: Draft, before: Progress) {
        let is_original = draft.edits.is_empty();
        let run = plot::of(&draft.text)
            .and_then(|plot| Ok((staging::stage_counting(&plot, &mut self.work)?, plot)));
        let (staged, plot) = match run {
            Ok(run) => run,
            Err(error) if is_original => {
                self.refused_line = error.line;
                return self.enqueue(&draft, Progress::NoRun, candidates::settings(&draft.text));
            }
            Err(_) => return,
        };
        let story = Story::of(&plot, staged.run.as_ref());
        let false_line = staging::check(&plot, &staged).err();
        let progress = match &false_line {
            None => Progress::True,
            Some(FalseLine { event, error }) => match draft.original_line(error.line) {
                Some(line) if *event < plot.events.len() => Progress::FalseEvent(line),
                Some(line) => Progress::FalseVerdict(line),
                // The added line is itself false.
                None => return,
            },
        };
        let posthumous = story.posthumous();
        let late = late_answers(&plot, &staged, &story).into_iter();
        let late = Vec::from_iter(late.filter_map(|line| draft.original_line(line)));
        if is_original {
            self.refused_line = progress.false_line().unwrap_or_default();
            self.own_posthumous = posthumous;
            self.own_late_answers = late;
            // If the wrong replica takes over in the false line, an edit must not make a leader of that one.
            let takeover = false_line.as_ref().map(|line| line.event).filter(|event| {
                matches!(
                    plot.events.get(*event).map(|event| &event.it),
                    Some(Event::Scripted(_))
                )
            });
            self.own_unnamed_leaders =
                unnamed_leaders(&plot, &story, takeover.map(|event| staged.begins[event]));
        } else if progress < before
            || unnamed_leaders(&plot, &story, None) > self.own_unnamed_leaders
            || !late.iter().all(|line| self.own_late_answers.contains(line))
            || !posthumous
                .iter()
                .all(|message| self.own_posthumous.contains(message))
        {
            return;
        }
        match false_line {
            None => self.queue.clear(),
            Some(FalseLine { event, .. }) if draft.edits.len() < EDITS_MAX => {
                let events = candidates::Events {
                    plot: &plot,
                    staged: &staged,
                    story: &story,
                    event,
                };
                if progress > before {
                    self.enqueue(&draft, progress, events.all());
                    self.enqueue(&draft, progress, candidates::settings(&draft.text));
                } else {
                    // The first edit may only need time to work, as anti-entropy does.
                    self.enqueue(&draft, progress, events.nearest(&draft));
                }
            }
            Some(_) => {}
        }
        let is_best = self.best.as_ref().is_none_or(|(best, _)| progress > *best);
        if !is_original && is_best && progress.false_line() != Some(self.refused_line) {
            self.best = Some((progress, draft));
        }
    }

    fn enqueue(&mut self, draft: &Draft, progress: Progress, edits: Vec<(u32, Edit)>) {
        for (cost, edit) in edits {
            let edited = draft.with(&edit, cost);
            self.queued += 1;
            self.queue
                .insert((edited.cost, self.queued), (edited, progress));
            if self.queue.len() > TRIES_MAX {
                self.queue.pop_last();
            }
        }
    }
}

/// How often a replica is promoted that no “takes over” names. A text without such a line leaves the choice to the protocol.
fn unnamed_leaders(plot: &Plot, story: &Story<'_>, before: Option<SimTime>) -> usize {
    let script = plot.document["script"].as_array().into_iter().flatten();
    let named = Vec::from_iter(script.filter_map(|entry| entry["promote"].as_str()));
    let is_unnamed = |kind| matches!(kind, Kind::Promoted { node, .. } if !named.contains(&plot.cast.name(node)));
    story
        .records
        .iter()
        .take_while(|record| before.is_none_or(|end| record.at < end))
        .filter(|record| !named.is_empty() && record.at.0 > 0 && is_unnamed(record.kind))
        .count()
}

/// The lines with a write that "gets done", but only after the next operation or `has`. Such a line counts as true, but an
/// edit that causes this would turn a read after a write into a read during it.
fn late_answers(plot: &Plot, staged: &Staged, story: &Story<'_>) -> Vec<usize> {
    let observes = |event: &usize| {
        matches!(
            plot.events[*event].it,
            Event::Operation(_) | Event::Has { .. }
        )
    };
    let late_line = |event: usize| {
        let (operation, line) = (plot.operation(event)?, plot.events[event].span.line);
        let (outcome, ended) = story.end_of(operation.op)?;
        let next = (event + 1..plot.events.len()).find(observes)?;
        let is_late = matches!(outcome, Outcome::Written { .. }) && ended.at > staged.begins[next];
        (is_late && operation.gets.as_ref()?.span.line == line).then_some(line)
    };
    (0..plot.events.len()).filter_map(late_line).collect()
}
