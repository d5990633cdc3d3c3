//! What is said beside the stage: the caption, the truth, how the promises stand.

use std::cmp::Reverse;

use replication::primitives::ids::KeyId;
use replication::primitives::time::SimTime;
use replication::promise::{AnyViolation, PromiseId, State};
use replication::run::Run;
use replication::trace::Kind;
use text::{tr, trn};

use crate::narration::reading_time::reading_us;
use crate::narration::state::state_words;
use crate::phrases::full_stop;
use crate::phrases::promises::tally;
use crate::picture::tone::Tone;
use crate::quantity::listed;
use crate::query::beats::{NarrationLine, has_own_lines, is_about, lines, told_breaks};
use crate::query::index::SceneIndex;
use crate::query::moment::Moment;
use crate::query::trace_index::Acked;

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
    pub promise: PromiseId,
    /// Its name on the screen.
    pub title: &'static str,
    /// How it stands.
    pub state: State,
    /// The same as a sign: ✓ ✗ ! –
    pub mark: &'static str,
    /// The same in words: "kept so far · 12 checked".
    pub note: String,
    /// How often it was broken.
    pub violations: u32,
    /// Its colour.
    pub tone: Tone,
}

/// What to say at the cursor: the narration in force, or the story; and what is going on.
pub fn caption(run: &dyn Run, index: &SceneIndex, focus: Option<&AnyViolation>) -> Caption {
    let now = Moment::of(run, index);
    let scenario = run.scenario();
    let line = narration(&now, index, focus).map(|line| line.say);
    let told = line.unwrap_or_else(|| text::language::told(&scenario.story));
    if told.is_empty() {
        // Nobody tells this run: what is seen speaks for itself.
        return untold(&now);
    }
    let (headline, rest) = first_sentence(told);
    // Before anything happens, the text is the story. After that, it says what happens.
    let begun = now
        .clients()
        .iter()
        .any(|client| now.last_op(client.id).is_some());
    // If the story has no words for a broken promise, the card beside the stage says more.
    let broken = focus
        .into_iter()
        .chain(told_breaks(run))
        .find(|violation| violation.title == told);
    let text = match (rest, broken) {
        ("", Some(_)) => String::new(),
        ("", _) => state_words(&now),
        _ if line.is_none() && begun && scenario.goal.is_none() => state_words(&now),
        (rest, _) => rest.to_owned(),
    };
    Caption {
        headline: stopped(headline),
        text,
    }
}

/// What a [`caption`] is about, if that is not the moment on the stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ToldMoment {
    /// An earlier moment. A copy, a link or a screen has changed since.
    Earlier,
    /// The whole story, which has begun by now.
    WholeStory,
}

/// `None` if the [`caption`] is about the moment at the cursor.
pub fn told_moment(
    run: &dyn Run,
    index: &SceneIndex,
    focus: Option<&AnyViolation>,
) -> Option<ToldMoment> {
    let now = Moment::of(run, index);
    let (say, at) = match narration(&now, index, focus) {
        Some(line) if line.after > now.happened => return None,
        Some(line) => (line.say, line.at),
        None => (&*run.scenario().story, SimTime::ZERO),
    };
    let loud = now.index.loud();
    let so_far = loud[..loud.partition_point(|seq| seq.index() < now.happened)].iter();
    let so_far = so_far.rev().filter_map(|seq| now.record(*seq));
    let has_changed = so_far.take_while(|it| it.at > at).any(|it| {
        !matches!(
            it.kind,
            Kind::Invoked { .. } | Kind::Sent { .. } | Kind::Delivered | Kind::Served { .. }
        )
    });
    (has_changed && !say.is_empty()).then_some(match at {
        SimTime::ZERO => ToldMoment::WholeStory,
        _ => ToldMoment::Earlier,
    })
}

/// A sentence with its full stop.
fn stopped(sentence: &str) -> String {
    match sentence.ends_with(['.', '!', '?', '…', '”', '。', '！', '？']) {
        true => sentence.to_owned(),
        false => full_stop(sentence),
    }
}

/// What is going on at the cursor, in a story or not. A broken promise comes first, in the story's words if it has any for
/// it. It stays until something else has happened, or as long as it is lit. A story also has its first sentence at the
/// start, and its result at the end.
pub fn state_caption(run: &dyn Run, index: &SceneIndex, focus: Option<&AnyViolation>) -> Caption {
    let now = Moment::of(run, index);
    let is_edge =
        |after: usize| after == 0 && now.now_us == 0 || after == usize::MAX && is_over(&now);
    let edge = lines(&now, index).find(|line| line.at.0 == 0 && is_edge(line.after));
    if let (None, Some(NarrationLine { say, .. })) = (focus, edge) {
        return Caption {
            headline: stopped(first_sentence(say).0),
            text: state_words(&now),
        };
    }
    let Some(violation) = focus.or_else(|| last_broken(&now)) else {
        return untold(&now);
    };
    let at = violation.at.index() + 1;
    let told = lines(&now, index)
        .filter(|line| line.after == at && line.at.0 <= now.now_us)
        .last();
    let told = told.map_or(&*violation.title, |line| line.say);
    if focus.is_none() && !is_over(&now) && is_past(&now, at, told) {
        return untold(&now);
    }
    let (headline, rest) = first_sentence(told);
    Caption {
        headline: stopped(headline),
        text: match rest {
            "" => state_words(&now),
            rest => rest.to_owned(),
        },
    }
}

fn untold(now: &Moment<'_>) -> Caption {
    let state = state_words(now);
    let (headline, rest) = first_sentence(&state);
    Caption {
        headline: headline.to_owned(),
        text: rest.to_owned(),
    }
}

/// One sentence about the promises that a run has tested up to the cursor. A story has only some promises as its subject:
/// then the sentence is about these.
pub fn verdict_words(run: &dyn Run) -> String {
    let state = |promise: &PromiseId| run.verdict_of(*promise).state;
    let tested = PromiseId::all().filter(|each| state(each) != State::Unknown);
    let broken = || PromiseId::all().filter(|each| state(each) == State::Broken);
    let others = broken().any(|each| !is_about(run, each));
    let broken: Vec<String> = broken()
        .filter(|each| is_about(run, *each))
        .map(|each| tr!("“{title}”", title = tr(each.title())))
        .collect();
    match (tested.count(), broken.len()) {
        (0, _) => tr!("This run tested no promise.").to_owned(),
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
pub fn promise_rows(run: &dyn Run, index: &SceneIndex) -> Vec<PromiseRow> {
    let now = Moment::of(run, index);
    let over = run.ended().is_some_and(|(_, at)| at <= run.now());
    let kept = if over {
        tr!(context: "a promise", "kept")
    } else {
        tr!(context: "a promise", "kept so far")
    };
    let row = |promise: PromiseId| {
        let verdict = run.verdict_of(promise);
        let (checked, violations) = (verdict.checked, verdict.violations);
        let (mark, tone, note) = match verdict.state {
            State::Unknown => (
                "–",
                Tone::Muted,
                tr!(context: "a promise", "not tested yet").to_owned(),
            ),
            State::Kept => (
                "✓",
                Tone::Ok,
                trn!(
                    checked,
                    "{kept} · {checked} checked",
                    "{kept} · {checked} checked"
                ),
            ),
            State::AtRisk => ("!", Tone::Warn, risk_words(&now)),
            State::Broken => ("✗", Tone::Bad, tally(promise, verdict)),
        };
        PromiseRow {
            promise,
            title: tr(promise.title()),
            state: verdict.state,
            mark,
            note,
            violations,
            tone,
        }
    };
    run.scenario().promises().map(row).collect()
}

/// The last line of the story whose moment has come, or the title of the last broken promise, whichever came later. It is
/// empty if something else has happened since, and there was time to read the line. If a violation is lit, this is its
/// title, unless a line of the story is about it.
fn narration<'a>(
    now: &Moment<'a>,
    index: &'a SceneIndex,
    focus: Option<&'a AnyViolation>,
) -> Option<NarrationLine<'a>> {
    let moment_of = |violation: &AnyViolation| violation.at.index() + 1;
    let broken = last_broken(now)
        .map(|violation| NarrationLine::after(now, moment_of(violation), &violation.title));
    let is_over = is_over(now);
    let said = lines(now, index);
    let line = said.filter(|line| {
        line.after <= now.happened && line.at.0 <= now.now_us || line.after == usize::MAX && is_over
    });
    // If one record sets off several lines, the last one in the list counts. A line comes before a broken promise.
    let line = line.max_by_key(|line| (line.after, line.at));
    if let Some(violation) = focus
        && line.is_none_or(|line| line.after != moment_of(violation))
    {
        let after = moment_of(violation);
        return Some(NarrationLine::after(now, after, &violation.title));
    }
    let line = broken
        .into_iter()
        .chain(line)
        .max_by_key(|line| line.after)?;
    // In a told story each line stays until the next one: what is said between them would contradict it.
    let is_told = has_own_lines(now.run, index);
    // At the end of a run that nobody tells, what was broken last matters more than what the copies have now.
    match !is_told && !is_over && is_past(now, line.after, line.say) {
        true => Some(NarrationLine { say: "", ..line }),
        false => Some(line),
    }
}

/// The last promise that was broken up to the cursor. If several break at one moment, this is the first one on the screen.
fn last_broken<'a>(now: &Moment<'a>) -> Option<&'a AnyViolation> {
    told_breaks(now.run)
        .filter(|violation| violation.at.index() < now.happened)
        .max_by_key(|violation| (violation.at, Reverse(violation.promise)))
}

/// Whether the run ends at the cursor.
fn is_over(now: &Moment<'_>) -> bool {
    let ended = now.run.ended();
    ended.is_some_and(|(_, at)| at.0 <= now.now_us)
}

/// Whether a line that was told after so many records is out of date: something else has happened since, and there was
/// time to read the line.
fn is_past(now: &Moment<'_>, at: usize, say: &str) -> bool {
    let turns = now.index.turns();
    let so_far = turns.partition_point(|seq| seq.index() < now.happened);
    let has_turned = turns[..so_far].last().is_some_and(|seq| seq.index() >= at);
    let records = now.run.records();
    let last = at.checked_sub(1).and_then(|last| records.get(last));
    let since_us = last.map_or(0, |record| record.at.0);
    has_turned && now.now_us > since_us + reading_us(now.run.scenario(), say)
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

pub(crate) fn newest_of_all_keys<'b>(now: &'b Moment<'_>) -> Vec<&'b Acked> {
    let keys = (0..now.structure.keys).map(KeyId);
    keys.filter_map(|key| now.truth(key)).collect()
}

fn risk_words(now: &Moment<'_>) -> String {
    let few = newest_of_all_keys(now)
        .into_iter()
        .filter(|acked| now.holders(acked).len() == 1)
        .max_by_key(|acked| acked.seq);
    match few {
        Some(acked) => {
            let holders = now.holders(acked);
            let down = now
                .replicas()
                .find(|node| !node.up && holders.contains(&node.id));
            match down {
                Some(node) => {
                    let name = now.names.node(node.id);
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
