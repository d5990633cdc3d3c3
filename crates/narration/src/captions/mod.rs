//! The caption of a run: a headline and a short text beside the stage (the picture of replicas and clients).
//!
//! [`subject`] chooses what the caption is about at the cursor (the current playback time), and this file words it.
//! Wherever it appears, `focus` is the violation that the visitor has selected, if any.
//! A *story* is a hand-written scenario, and a *line* is a caption that belongs to it, for one point of its run.

mod subject;

use replication::primitives::ids::NodeId;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::Goal;
use replication::trace::{Kind, Outcome, Seq};
use run_index::{Moment, READ_PROMISES};
use text::language::story_text;
use text::{tr, trn};

use crate::index::NarrationIndex;
use crate::phrases::promises::quoted_title;
use crate::quantity::listed;
use crate::role_names::stage_names;
use crate::sentence::{split_first_sentence, with_full_stop};
use crate::stale_read::explain_stale_read;
use crate::state::describe_state;
use crate::story_lines::{figure_lines, lines};
use crate::wording::Wording;
use subject::{Subject, choose_subject, is_outdated, kept_promises};

/// A headline and its explanation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    /// One short sentence.
    pub headline: String,
    /// One or two more sentences. It may be empty.
    pub text: String,
}

impl Caption {
    /// Makes the first sentence of `text` the headline.
    pub(crate) fn from_sentences(text: &str) -> Caption {
        let (headline, rest) = split_first_sentence(text);
        Caption {
            headline: headline.to_owned(),
            text: rest.to_owned(),
        }
    }
}

/// The time that a caption refers to, if that is not the cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CaptionTime {
    /// The caption introduces the whole story.
    WholeStory,
    /// The caption is an author's line about an earlier moment, which stays until their next line.
    Earlier,
}

/// Returns the caption at the cursor: the author's latest line, or else a violation, or else the current state.
pub fn caption(run: &dyn Run, index: &NarrationIndex, focus: Option<&Violation>) -> Caption {
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    match choose_subject(&moment, index, focus) {
        Subject::Line(line) => line_caption(line.text),
        Subject::Violation(violation) => violation_caption(&moment, violation),
        Subject::GoalReached(goal) => goal_caption(&moment, goal),
        Subject::State => Caption::from_sentences(&describe_state(&moment)),
        Subject::StorySummary => line_caption(story_text(&run.scenario().story)),
    }
}

/// Returns a shorter [`caption`], for one of two runs side by side. The opening and closing lines keep only their
/// headline, and the current state replaces the story's summary.
pub fn state_caption(run: &dyn Run, index: &NarrationIndex, focus: Option<&Violation>) -> Caption {
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    match choose_subject(&moment, index, focus) {
        Subject::Line(line) if line.is_about_whole_run() => {
            let (headline, _) = split_first_sentence(line.text);
            line_caption(headline)
        }
        Subject::Line(line) => line_caption(line.text),
        Subject::Violation(violation) => violation_caption(&moment, violation),
        Subject::GoalReached(goal) => goal_caption(&moment, goal),
        Subject::StorySummary | Subject::State => Caption::from_sentences(&describe_state(&moment)),
    }
}

/// Returns the [`caption`] for a diagram. A diagram also shows the events after the cursor, so before the first
/// operation only the narration fits it, and the current state does not.
pub fn diagram_caption(
    run: &dyn Run,
    index: &NarrationIndex,
    focus: Option<&Violation>,
) -> Caption {
    let moment = Moment::new(run, index);
    let is_at_start = (moment.clients().iter()).all(|client| moment.last_op(client.id).is_none());
    line_caption(match choose_subject(&moment, index, focus) {
        Subject::Line(line) if is_at_start => line.text,
        Subject::StorySummary if is_at_start => story_text(&run.scenario().story),
        Subject::State if is_at_start => {
            let last = lines(&moment, index).max_by_key(|line| (line.record_count, line.at));
            last.map_or(tr!("Time runs from left to right."), |line| line.text)
        }
        _ => return caption(run, index, focus),
    })
}

/// Returns the latest caption, up to the cursor, that the author of an embedded figure has written.
pub fn figure_caption(run: &dyn Run, index: &NarrationIndex) -> Option<Caption> {
    let moment = Moment::new(run, index);
    let latest = figure_lines(run, index)
        .filter(|line| line.is_reached(&moment))
        .max_by_key(|line| line.at)?;
    Some(line_caption(latest.text))
}

/// Returns the time that the [`caption`] refers to. `None` if it describes what the stage shows at the cursor.
pub fn caption_time(
    run: &dyn Run,
    index: &NarrationIndex,
    focus: Option<&Violation>,
) -> Option<CaptionTime> {
    let moment = Moment::new(run, index);
    // As long as nothing has happened, the introduction still describes the stage.
    let whole_story = moment
        .has_changed_since(SimTime::ZERO)
        .then_some(CaptionTime::WholeStory);
    match choose_subject(&moment, index, focus) {
        Subject::StorySummary => whole_story,
        // The opening line, which is shown before any record.
        Subject::Line(line) if line.record_count == 0 => whole_story,
        Subject::Line(line) => is_outdated(&moment, &line).then_some(CaptionTime::Earlier),
        Subject::Violation(_) | Subject::GoalReached(_) | Subject::State => None,
    }
}

/// Returns a headline for a violation, which says who is affected and how.
pub fn violation_headline(run: &dyn Run, index: &NarrationIndex, violation: &Violation) -> String {
    violation_title(&Moment::new(run, index), violation)
}

fn line_caption(text: &str) -> Caption {
    let (headline, rest) = split_first_sentence(text);
    Caption {
        headline: with_full_stop(headline),
        text: rest.to_owned(),
    }
}

fn violation_caption(moment: &Moment<'_>, violation: &Violation) -> Caption {
    // Once the cursor has moved on, the state of the replicas no longer explains a wrong read.
    let is_past_read = moment.run.records()[violation.at.index()].at < moment.run.now()
        && READ_PROMISES.contains(&violation.promise);
    let cause = is_past_read
        .then(|| explain_stale_read(moment.run, moment.names, violation).unwrap_or_default());
    Caption {
        headline: violation_title(moment, violation),
        text: cause.unwrap_or_else(|| describe_state(moment)),
    }
}

/// The violation's own title. Two of the titles for linearizability cite a write's number, which the stage does not show, so
/// those are reworded.
fn violation_title(moment: &Moment<'_>, violation: &Violation) -> String {
    let kind = |seq: &Seq| moment.run.records()[seq.index()].kind;
    if violation.promise == Promise::Linearizable
        && let Kind::Saw { op, key, held, .. } = kind(&violation.at)
    {
        let (who, value) = (
            moment.names.client(op.client),
            moment.value_in_sentence(key, held.value),
        );
        for seq in &violation.evidence {
            match kind(seq) {
                Kind::Ended {
                    op,
                    outcome: Outcome::Refused,
                } if moment.write_of(op) == held.write => {
                    return tr!("{who} saw {value}, although that write was refused.");
                }
                Kind::Saw { held: other, .. }
                    if other.write == held.write && other.value != held.value =>
                {
                    let other = moment.value_in_sentence(key, other.value);
                    return tr!("{who} saw {value}, but the same write also gave {other}.");
                }
                _ => {}
            }
        }
    }
    with_full_stop(&violation.title)
}

/// Says that an exercise's goal is reached, and which running replicas have the last acknowledged write.
fn goal_caption(moment: &Moment<'_>, goal: &Goal) -> Caption {
    let titles = kept_promises(moment, goal).map(quoted_title);
    let headline = match (&Vec::from_iter(titles)[..], goal.stale_reads) {
        ([], Some(0)) => tr!("In this run, no read misses a write that was “done”.").to_owned(),
        ([], _) => tr!("In this run, few enough reads are stale.").to_owned(),
        (titles, _) => tr!("This run keeps {promises}.", promises = listed(titles)),
    };
    let last_write = moment
        .index
        .acks
        .newest_of_any_key(moment.happened)
        .and_then(|acked| {
            let is_up = |node: &NodeId| moment.nodes()[usize::from(node.0)].up;
            let holders = moment.holders(acked).into_iter().filter(is_up);
            let names = Vec::from_iter(holders.map(|node| moment.names.node(node)));
            (!names.is_empty()).then(|| {
                trn!(
                    names.len(),
                    "{who} has the last write that was “done”: {value}.",
                    "{who} have the last write that was “done”: {value}.",
                    who = listed(&names),
                    value = moment.write_in_sentence(acked.write)
                )
            })
        });
    Caption {
        headline,
        text: last_write.unwrap_or_default(),
    }
}
