//! What is said beside the stage: the caption, the truth, how the promises stand.

use std::cmp::Reverse;

use replication::measure::measure_run;
use replication::primitives::ids::{KeyId, NodeId};
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State, Violation};
use replication::run::Run;
use replication::scenario::Goal;
use replication::trace::{Kind, Outcome, Seq};
use run_index::{
    Acked, CAPTION_DELAY_MAX_US, Moment, READ_PROMISES, first_relevant_violations, is_relevant,
};
use text::{tr, trn};

use crate::fresh_harm::headline_violation;
use crate::index::NarrationIndex;
use crate::phrases::full_stop;
use crate::phrases::promises::{tally, unsure_promises, unsure_words};
use crate::quantity::listed;
use crate::role_names::stage_names;
use crate::stale_read::why_old;
use crate::state::state_words;
use crate::story_lines::{NarrationLine, authors_lines, figure_lines, lines};
use crate::wording::Wording;

/// What the page says first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Caption {
    /// One short sentence.
    pub headline: String,
    /// One or two more.
    pub text: String,
}

/// How a promise stands, as a row.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PromiseRow {
    /// Which.
    pub promise: Promise,
    /// Its name on the screen.
    pub title: &'static str,
    /// How it stands.
    pub state: State,
    /// Whether the real system can break it, although this run has not. Then it does not count as kept.
    pub is_unsure: bool,
    /// How it stands, as a sign: ✓ ✗ ! ? –
    pub mark: &'static str,
    /// The same in words: "kept so far · 12 checked".
    pub note: String,
    /// How often it was broken.
    pub violations: u32,
}

impl PromiseRow {
    /// Takes the tick away from a promise that the real system can break.
    pub fn mark_unsure(&mut self) {
        (self.is_unsure, self.mark) = (true, "?");
        self.note =
            tr!(context: "a promise", "unsure: kept here, but the real system can break it")
                .to_owned();
    }
}

/// What a caption is about.
enum Subject<'a> {
    /// The whole story: its summary.
    Story,
    /// A line of the narration.
    Line(NarrationLine<'a>),
    /// A violation for which the story has no line, or none that still holds.
    Harm(&'a Violation),
    /// The end of an exercise's run that has reached the goal.
    Achievement(&'a Goal),
    /// What is going on.
    State,
}

/// The time that a caption speaks of, if the stage has changed since.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CaptionTime {
    /// It introduces the whole story.
    WholeStory,
    /// It is an author's line about an earlier moment, and stays until their next one.
    Earlier,
}

/// What to say at the cursor: the author's last line. Without one, it says who is harmed, or what is going on.
pub fn caption(run: &dyn Run, index: &NarrationIndex, focus: Option<&Violation>) -> Caption {
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    match subject(&moment, index, focus) {
        Subject::Line(line) => of_line(line.say),
        Subject::Harm(violation) => of_harm(&moment, violation),
        Subject::Achievement(goal) => of_achievement(&moment, goal),
        Subject::State => untold(&moment),
        Subject::Story => of_line(text::language::story_text(&run.scenario().story)),
    }
}

/// The same above a diagram. That shows the later events too, so before the first one only the author's words are true of it.
pub fn diagram_caption(
    run: &dyn Run,
    index: &NarrationIndex,
    focus: Option<&Violation>,
) -> Caption {
    let moment = Moment::new(run, index);
    let is_unplayed = moment
        .clients()
        .iter()
        .all(|client| moment.last_op(client.id).is_none());
    let words = match subject(&moment, index, focus) {
        Subject::Line(line) if is_unplayed => line.say,
        Subject::Story if is_unplayed => text::language::story_text(&run.scenario().story),
        Subject::State if is_unplayed => {
            let last = lines(&moment, index).max_by_key(|line| (line.after, line.at));
            last.map_or(tr!("Time runs from left to right."), |line| line.say)
        }
        _ => return caption(run, index, focus),
    };
    of_line(words)
}

/// The time that the [`caption`] speaks of. `None` if that is the moment on the stage.
pub fn caption_time(
    run: &dyn Run,
    index: &NarrationIndex,
    focus: Option<&Violation>,
) -> Option<CaptionTime> {
    let moment = Moment::new(run, index);
    let whole_story = moment
        .has_changed_since(SimTime::ZERO)
        .then_some(CaptionTime::WholeStory);
    match subject(&moment, index, focus) {
        Subject::Story => whole_story,
        Subject::Line(line) if line.after == 0 => whole_story,
        Subject::Line(line) => is_outdated(&moment, &line).then_some(CaptionTime::Earlier),
        Subject::Harm(_) | Subject::Achievement(_) | Subject::State => None,
    }
}

/// Whether the stage no longer shows the moment that a line describes. The first and the last line are about the whole run.
fn is_outdated(moment: &Moment<'_>, line: &NarrationLine<'_>) -> bool {
    !matches!(line.after, 0 | usize::MAX) && moment.has_state_changed_since(line.at)
}

/// The goal of an exercise, if its run has ended, has put the goal to a test, and has broken nothing that it asks for.
fn reached_goal<'a>(moment: &Moment<'a>) -> Option<&'a Goal> {
    let goal = moment
        .run
        .scenario()
        .goal
        .as_ref()
        .filter(|_| moment.is_over())?;
    let is_broken = |promise: &Promise| moment.run.verdict(*promise).state == State::Broken;
    let is_tested = goal.keep.is_empty() || kept_promises(moment, goal).next().is_some();
    let is_fresh = |most| measure_run(moment.run).stale_reads <= most;
    (is_tested && !goal.keep.iter().any(is_broken) && goal.stale_reads.is_none_or(is_fresh))
        .then_some(goal)
}

/// The promises of a goal that the run has tested and kept.
fn kept_promises(moment: &Moment<'_>, goal: &Goal) -> impl Iterator<Item = Promise> {
    let is_kept = |promise: &Promise| {
        matches!(
            moment.run.verdict(*promise).state,
            State::Kept | State::AtRisk
        )
    };
    goal.keep.iter().copied().filter(is_kept)
}

/// What the goal asked for, and who has the last write.
fn of_achievement(moment: &Moment<'_>, goal: &Goal) -> Caption {
    let titles =
        kept_promises(moment, goal).map(|promise| tr!("“{title}”", title = tr(promise.title())));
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

fn of_line(say: &str) -> Caption {
    let (headline, rest) = first_sentence(say);
    Caption {
        headline: stopped(headline),
        text: rest.to_owned(),
    }
}

fn of_harm(moment: &Moment<'_>, violation: &Violation) -> Caption {
    // After its moment, the state of the copies no longer explains a wrong read.
    let is_past = moment.run.records()[violation.at.index()].at < moment.run.now()
        && READ_PROMISES.contains(&violation.promise);
    let cause = is_past.then(|| why_old(moment.run, moment.names, violation).unwrap_or_default());
    Caption {
        headline: harm_words(moment, violation),
        text: cause.unwrap_or_else(|| state_words(moment)),
    }
}

/// Who is harmed, and how, as a headline.
pub fn harm_headline(run: &dyn Run, index: &NarrationIndex, violation: &Violation) -> String {
    harm_words(&Moment::new(run, index), violation)
}

/// The title of a violation. Two titles of linearizability name a write by its number, which the stage does not show.
fn harm_words(moment: &Moment<'_>, violation: &Violation) -> String {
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
    stopped(&violation.title)
}

/// A sentence with its full stop.
fn stopped(sentence: &str) -> String {
    if sentence.ends_with(['.', '!', '?', '…', '”', '。', '！', '？']) {
        sentence.to_owned()
    } else {
        full_stop(sentence)
    }
}

/// The same for one of two runs side by side. Each has little room, so the first and the last line keep only their headline.
pub fn state_caption(run: &dyn Run, index: &NarrationIndex, focus: Option<&Violation>) -> Caption {
    let names = stage_names(run, index);
    let moment = Moment::new(run, index).with_names(&names);
    match subject(&moment, index, focus) {
        Subject::Harm(violation) => of_harm(&moment, violation),
        Subject::Line(line) if matches!(line.after, 0 | usize::MAX) => {
            of_line(first_sentence(line.say).0)
        }
        Subject::Line(line) => of_line(line.say),
        Subject::Achievement(goal) => of_achievement(&moment, goal),
        Subject::Story | Subject::State => untold(&moment),
    }
}

fn untold(moment: &Moment<'_>) -> Caption {
    let state = state_words(moment);
    let (headline, rest) = first_sentence(&state);
    Caption {
        headline: headline.to_owned(),
        text: rest.to_owned(),
    }
}

/// One sentence about the promises that a run has tested up to the cursor. A story has only some promises as its subject:
/// then the sentence is about these.
pub fn verdict_words(run: &dyn Run) -> String {
    let state = |promise: &Promise| run.verdict(*promise).state;
    let tested = Promise::all().filter(|each| state(each) != State::Unknown);
    let broken = || Promise::all().filter(|each| state(each) == State::Broken);
    let others = broken().any(|each| !is_relevant(run, each));
    let broken: Vec<String> = broken()
        .filter(|each| is_relevant(run, *each))
        .map(|each| tr!("“{title}”", title = tr(each.title())))
        .collect();
    match (tested.count(), broken.len()) {
        (0, _) => tr!("This run tested no promise.").to_owned(),
        (_, 0) if let Some(unsure) = unsure_words(&unsure_promises(run)) => unsure,
        (_, 0) if others => tr!("The promises that this story is about were kept.").to_owned(),
        (_, 0) => tr!("No promise was broken.").to_owned(),
        // More of them are seen at a glance among the promises.
        (_, count @ 1..=3) => trn!(
            count,
            "{promises} was broken.",
            "{promises} were broken.",
            promises = listed(&broken)
        ),
        (_, count) => trn!(
            count,
            "{count} promise was broken.",
            "{count} promises were broken."
        ),
    }
}

/// Each watched promise at the cursor, in the order of the screen.
pub fn promise_rows(run: &dyn Run, index: &NarrationIndex) -> Vec<PromiseRow> {
    let moment = Moment::new(run, index);
    let over = run.ended().is_some_and(|(_, at)| at <= run.now());
    let kept = if over {
        tr!(context: "a promise", "kept")
    } else {
        tr!(context: "a promise", "kept so far")
    };
    let unsure = unsure_promises(run);
    let row = |promise: Promise| {
        let verdict = run.verdict(promise);
        let (checked, violations) = (verdict.checked, verdict.violations);
        let (mark, note) = match verdict.state {
            State::Unknown => ("–", tr!(context: "a promise", "not tested yet").to_owned()),
            State::Kept => (
                "✓",
                trn!(
                    checked,
                    "{kept} · {checked} checked",
                    "{kept} · {checked} checked"
                ),
            ),
            State::AtRisk => ("!", risk_words(&moment)),
            State::Broken => ("✗", tally(promise, verdict)),
        };
        let mut row = PromiseRow {
            promise,
            title: tr(promise.title()),
            state: verdict.state,
            is_unsure: false,
            mark,
            note,
            violations,
        };
        if unsure.contains(&promise) {
            row.mark_unsure();
        }
        row
    };
    run.scenario().promises().map(row).collect()
}

/// What the author of a figure says at the cursor, if anything.
pub fn figure_caption(run: &dyn Run, index: &NarrationIndex) -> Option<Caption> {
    let moment = Moment::new(run, index);
    let last = figure_lines(run, index)
        .filter(|line| line.has_come(&moment))
        .max_by_key(|line| line.at)?;
    Some(of_line(last.say))
}

/// An author's line stands until the next one, and the last one until the stage has moved on. Without one, a violation that is red comes first, and then the last generated line
/// or the last broken promise. Each of these holds until the stage changes.
fn subject<'a>(
    moment: &Moment<'a>,
    index: &'a NarrationIndex,
    focus: Option<&'a Violation>,
) -> Subject<'a> {
    // The visitor has picked a violation that is no part of the story.
    if let Some(violation) = focus.filter(|it| !is_relevant(moment.run, it.promise)) {
        return Subject::Harm(violation);
    }
    // If several lines come at once, the last one in the list counts.
    let position = |line: &NarrationLine<'_>| match line.after {
        usize::MAX => (moment.happened, moment.run.now()),
        after => (after, line.at),
    };
    let harm = focus.or_else(|| headline_violation(moment.run, index));
    // The line about a violation comes with its red screen, also if it is written for the next millisecond.
    let is_due = |line: &NarrationLine<'_>| {
        line.has_come(moment)
            || line.after != usize::MAX
                && harm
                    .is_some_and(|it| it.at.index() < moment.happened && is_with(moment, line, it))
    };
    if let Some(goal) = reached_goal(moment) {
        return Subject::Achievement(goal);
    }
    if let Some(line) = authors_lines(moment, index)
        .filter(is_due)
        .max_by_key(position)
    {
        // A line that nothing follows would be the one that the picture comes to rest with.
        let is_followed = moment.run.ended().is_none()
            || authors_lines(moment, index).any(|other| !is_due(&other));
        if is_followed || !is_outdated(moment, &line) {
            return Subject::Line(line);
        }
    }
    let said = lines(moment, index).filter(|line| line.has_come(moment));
    let last = said.max_by_key(|line| (line.after, line.at));
    let holding = last.filter(|line| {
        line.after == usize::MAX || !moment.has_changed_since(line.at) && !is_outdated(moment, line)
    });
    if let Some(violation) = harm {
        let own = holding.filter(|line| is_with(moment, line, violation));
        return own.map_or(Subject::Harm(violation), Subject::Line);
    }
    let is_newer =
        |violation: &&Violation| last.is_none_or(|line| line.after <= violation.at.index());
    if let Some(violation) = last_broken(moment).filter(is_newer) {
        let at = moment.run.records()[violation.at.index()].at;
        // At the end, what was broken last matters more than what the copies have now.
        return if moment.is_over() || !moment.has_changed_since(at) {
            Subject::Harm(violation)
        } else {
            Subject::State
        };
    }
    match holding {
        Some(line) => Subject::Line(line),
        None if last.is_none() && !moment.run.scenario().story.is_empty() => Subject::Story,
        None => Subject::State,
    }
}

/// Whether a line is said at the moment of a violation, and so is about it.
fn is_with(moment: &Moment<'_>, line: &NarrationLine<'_>, violation: &Violation) -> bool {
    line.after > violation.at.index()
        && moment
            .record(violation.at)
            .is_some_and(|record| line.at <= record.at.after_us(CAPTION_DELAY_MAX_US))
}

/// The last promise that was broken up to the cursor. If several break at one moment, this is the first one on the screen.
fn last_broken<'a>(moment: &Moment<'a>) -> Option<&'a Violation> {
    first_relevant_violations(moment.run)
        .filter(|violation| violation.at.index() < moment.happened)
        .max_by_key(|violation| (violation.at, Reverse(violation.promise)))
}

/// Abbreviations after which a sentence goes on, even with a capital letter; without their last full stop.
const ABBREVIATIONS: [&str; 13] = [
    "Mr", "Mrs", "Ms", "Mx", "Dr", "Prof", "St", "Fig", " vs", " cf", "approx", "e.g", "i.e",
];

/// The first sentence, and the rest.
pub(super) fn first_sentence(text: &str) -> (&str, &str) {
    let mut end = None;
    let mut ended = false;
    for (i, c) in text.char_indices() {
        match c {
            '.' => ended = !ABBREVIATIONS.iter().any(|each| text[..i].ends_with(each)),
            '?' | '!' | '…' => ended = true,
            // No space follows these, but a closing quotation mark may.
            '。' | '！' | '？' => {
                let rest = text[i + c.len_utf8()..].trim_start_matches(['”', '」', '）']);
                end = Some(text.len() - rest.len());
                break;
            }
            '"' | '”' | '»' | '’' | ')' => {}
            c if c.is_whitespace() && ended => {
                let next = text[i..].trim_start().chars().next();
                // "No. 7" and "v. 2" go on in small letters or digits.
                if next.is_some_and(|next| !next.is_lowercase() && !next.is_ascii_digit()) {
                    end = Some(i);
                    break;
                }
                ended = false;
            }
            _ => ended = false,
        }
    }
    match end {
        Some(end) => (&text[..end], text[end..].trim_start()),
        None => (text, ""),
    }
}

pub(crate) fn newest_of_all_keys<'b>(moment: &'b Moment<'_>) -> Vec<&'b Acked> {
    let keys = (0..moment.structure.keys).map(KeyId);
    keys.filter_map(|key| moment.newest_acked(key)).collect()
}

fn risk_words(moment: &Moment<'_>) -> String {
    let few = newest_of_all_keys(moment)
        .into_iter()
        .filter(|acked| moment.holders(acked).len() == 1)
        .max_by_key(|acked| acked.seq);
    match few {
        Some(acked) => {
            let holders = moment.holders(acked);
            let down = moment
                .replicas()
                .find(|node| !node.up && holders.contains(&node.id));
            match down {
                Some(node) => {
                    let name = moment.names.node(node.id);
                    tr!(
                        "only {name} has #{number}, and it is down",
                        number = acked.write.0
                    )
                }
                None => tr!("#{number} is at risk now", number = acked.write.0),
            }
        }
        None => tr!("one more crash could break it").to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_split_after_its_first_sentence() {
        assert_eq!(first_sentence("One. Two."), ("One.", "Two."));
        assert_eq!(first_sentence("她说“好。”再看。"), ("她说“好。”", "再看。"));
        assert_eq!(stopped("再看。"), "再看。");
        assert_eq!(first_sentence("Only one"), ("Only one", ""));
        assert_eq!(
            first_sentence("She is told \"done.\" Then she looks."),
            ("She is told \"done.\"", "Then she looks.")
        );
        assert_eq!(
            first_sentence("It takes 0.5 s. Long!"),
            ("It takes 0.5 s.", "Long!")
        );
        assert_eq!(first_sentence("5 ms. Long!"), ("5 ms.", "Long!"));
        for whole in [
            "Prof. Dr. Müller enters the grade.",
            "One copy (e.g. Alice’s) is old.",
        ] {
            let two = format!("{whole} She looks.");
            assert_eq!(first_sentence(&two), (whole, "She looks."));
        }
    }
}
