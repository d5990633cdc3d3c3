//! The narration of a story that somebody has changed. It has the story's own lines until something differs, and then
//! it says what differs.

use replication::fixes::Sample;
use replication::primitives::ids::{ClientId, Value};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::NarrationEvent;
use replication::trace::{Action, Kind, Outcome};
use replication::warning::beyond_the_model;
use run_index::{
    Moment, RequestEnd, first_relevant_violations, first_violation_index, first_violations,
    is_relevant,
};
use text::language::{sentences, story_text};
use text::{tr, trn};

use crate::branches::describe_change;
use crate::captions::{Caption, first_sentence};
use crate::index::{Line, NarrationIndex};
use crate::phrases::promises::unsure_words;
use crate::quantity::{duration, listed};
use crate::story_lines::{NarrationLine, numbered, set_off, step_lines};
use crate::wording::Wording;

/// How many promises one sentence may name.
const NAMES_MAX: usize = 2;

/// Who changed a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangedBy {
    /// The reader, who knows how it was before.
    Reader,
    /// A link, or the page around a figure.
    Link,
}

/// Writes the narration of a changed story: how it differs from the run before the change, as far as both are known.
/// `others` are the runs of the changed story under other seeds, once they are made.
pub fn retell(
    index: &mut NarrationIndex,
    run: &dyn Run,
    (before, its): (&dyn Run, &NarrationIndex),
    by: ChangedBy,
    others: Option<&Sample>,
) {
    let same = in_common(run, before, index.common_records);
    let (moment, before) = (Moment::new(run, index), Moment::new(before, its));
    let mut lines = retold(&moment, &before, same, by, others);
    // A step keeps its line as long as nothing differs.
    let is_with_a_record =
        |line: &NarrationLine<'_>| line.at == NarrationLine::after(&before, line.after, "").at;
    let kept = step_lines(&before, its).filter(|line| line.after <= same && is_with_a_record(line));
    lines.extend(kept.map(|line| (line.after, line.say.to_owned())));
    (index.edited_lines, index.common_records) = (lines, same);
}

/// What a change has done to one violation of the run before it. `None` if it has not helped. `lit` is what is broken at the
/// same event now.
pub fn answer(
    (run, index): (&dyn Run, &NarrationIndex),
    (before, its): (&dyn Run, &NarrationIndex),
    violation: &Violation,
    lit: Option<&Violation>,
) -> Option<Caption> {
    let (moment, before) = (Moment::new(run, index), Moment::new(before, its));
    let is_kept = run.ended().is_some() && first_violation_index(run, violation.promise).is_none();
    let say = match seen(&moment, &before, violation, ChangedBy::Reader) {
        Some((_, say)) => say,
        None if is_kept => {
            let broken = lit.map(|lit| still_breaks(&[lit.promise]));
            sentences(&[keeps(run, &[violation.promise]), broken.unwrap_or_default()])
        }
        None => return None,
    };
    let (headline, text) = first_sentence(&say);
    Some(Caption {
        headline: headline.to_owned(),
        text: text.to_owned(),
    })
}

/// The promises that the run before a change breaks, and the run after it does not.
pub fn saved(now: &dyn Run, before: &dyn Run) -> Vec<Promise> {
    let old = first_violations(before).map(|first| first.promise);
    old.filter(|promise| first_violations(now).all(|first| first.promise != *promise))
        .collect()
}

/// The lines for a run, as far as it is known. `before` is the run before the change, and `same` is how many records
/// the two have in common.
fn retold(
    moment: &Moment<'_>,
    before: &Moment<'_>,
    same: usize,
    by: ChangedBy,
    others: Option<&Sample>,
) -> Vec<Line> {
    let (old, new) = (before.run.scenario(), moment.run.scenario());
    // A change during the run is no difference at the start.
    let is_from_start = old.script.len() == new.script.len() && old.settings != new.settings
        || old.settings.options != new.settings.options
        || old.structure != new.structure;
    let start = is_from_start.then(|| {
        let seeds = (moment.run.seed(), moment.run.seed());
        let change = describe_change(old, new, seeds);
        let now_or_here = if by == ChangedBy::Reader {
            tr!(context: "in “What is different …”", "now")
        } else {
            tr!(context: "in “What is different …”", "here")
        };
        (0, tr!("What is different {now_or_here}: {change}."))
    });
    let own = numbered(&old.narration);
    // The first line is about the settings, and the last one about the results. Both may be wrong now.
    let own =
        own.filter(|(line, _)| !matches!(line.on, NarrationEvent::Start | NarrationEvent::End));
    // Other settings for reads don't affect a finished write, but its line may mention them.
    let reads_same = moment.run.settings().reads == before.run.settings().reads;
    let own = own.filter(|(line, _)| reads_same || line.on != NarrationEvent::Acknowledged);
    let own = own.filter_map(|(line, number)| {
        let at = set_off(moment, line.on, number).filter(|at| *at <= same)?;
        Some((at, story_text(&line.say).to_owned()))
    });
    let seen = first_relevant_violations(before.run)
        .filter_map(|violation| seen(moment, before, violation, by));
    let end = moment.run.ended().and_then(|_| {
        let promises = end(moment, before, by, others);
        promises.or_else(|| served(moment, before, by))
    });
    let end = end.map(|say| (usize::MAX, say));
    let mut all: Vec<Line> = start
        .into_iter()
        .chain(own)
        .chain(seen)
        .chain(end)
        .collect();
    // One read may have broken several promises, which gives the same line several times.
    all.dedup();
    all
}

/// How many records two runs have in common. It is known to be at least `known`.
fn in_common(now: &dyn Run, before: &dyn Run, known: usize) -> usize {
    let pairs = now.records().iter().zip(before.records()).skip(known);
    known + pairs.take_while(|(one, other)| one == other).count()
}

/// What a client sees now, if it saw something wrong before. `None` if that is wrong again, or not known yet.
fn seen(
    moment: &Moment<'_>,
    before: &Moment<'_>,
    violation: &Violation,
    by: ChangedBy,
) -> Option<Line> {
    let Kind::Saw { op, key, held, .. } = before.record(violation.at)?.kind else {
        return None;
    };
    let facts = moment.index.requests.get(op)?;
    let RequestEnd {
        seq: ended,
        outcome,
        ..
    } = facts.end?;
    let all = moment.run.violations();
    let of_read = || {
        all.iter()
            .filter(|other| moment.wrong_read(other) == Some(op))
    };
    let is_again = |other: &Violation| other.promise == violation.promise && other.at <= ended;
    if all.iter().any(is_again) || of_read().any(|other| is_relevant(moment.run, other.promise)) {
        return None;
    }
    let who = moment.names.client(op.client);
    let during = moment
        .run
        .records()
        .get(facts.invoked.index()..=ended.index());
    let found = during?.iter().find_map(|record| match record.kind {
        Kind::Saw {
            op: of,
            key: what,
            held,
            ..
        } if (of, what) == (op, key) => Some(held),
        _ => None,
    });
    let shown = |of: &Moment<'_>, value| match value {
        Value::Number(_) => of.value_label(key, value),
        _ => of.quoted_value(value),
    };
    let say = match (found, by) {
        // It breaks a stronger promise, so it is not simply right.
        (Some(_), ChangedBy::Reader) if of_read().next().is_some() => tr!(
            "This time, {who}’s read keeps “{title}”.",
            title = tr(violation.promise.title())
        ),
        (Some(found), ChangedBy::Reader) if found.value != held.value => tr!(
            "Now {who} sees {value}. Before your change, it was {old_value}.",
            value = shown(moment, found.value),
            old_value = shown(before, held.value)
        ),
        (Some(_), ChangedBy::Reader) => tr!("This time, what {who} sees is right."),
        (Some(found), ChangedBy::Link) => {
            tr!("{who} sees {value}.", value = shown(moment, found.value))
        }
        (None, _) if outcome == Outcome::Answered => return None,
        (None, _) => tr!("{who} gets no answer."),
    };
    Some((ended.index() + 1, say))
}

/// How the promises fare that one of the runs breaks; `None` if neither breaks any.
fn end(
    moment: &Moment<'_>,
    before: &Moment<'_>,
    by: ChangedBy,
    others: Option<&Sample>,
) -> Option<String> {
    let was_broken =
        |promise: &Promise| first_violations(before.run).any(|it| it.promise == *promise);
    // A system that was never meant to be linearizable is not, with or without the change.
    let broken = first_violations(moment.run).map(|first| first.promise);
    let is_news = |promise: &Promise| {
        *promise != Promise::Linearizable && moment.run.scenario().goal.is_none()
    };
    let broken = broken.filter(|promise| is_relevant(moment.run, *promise) || is_news(promise));
    let (still, more): (Vec<_>, Vec<_>) = broken.partition(was_broken);
    let kept = saved(moment.run, before.run);
    let first = match (by, kept.is_empty()) {
        (ChangedBy::Reader, false) => keeps_with_odds(moment.run, &kept, others),
        _ => keeps(moment.run, &kept),
    };
    let mut said = vec![
        first,
        still_breaks(&still),
        this_run(&more, |promises| tr!("This run now breaks {promises}.")),
    ];
    // A write that is never "done" can't break a promise, but it is missing all the same.
    if !kept.is_empty()
        && let [after, at_first] = [moment, before].map(|run| Served::of(run).not_done)
        && after > at_first
    {
        said.push(tr!(
            "But {clause}, so the client must try again.",
            clause = not_done(after)
        ));
    }
    Some(sentences(&said)).filter(|said| !said.is_empty())
}

/// Says that a run keeps these promises and, once other runs are made, whether that was luck.
fn keeps_with_odds(run: &dyn Run, kept: &[Promise], others: Option<&Sample>) -> String {
    // The other runs judge only the standard promises.
    let Some(others) = others.filter(|_| kept.iter().all(|it| it.is_standard())) else {
        return keeps(run, kept);
    };
    let broken = |promise: Promise| others.broken(promise);
    let (sure, lucky): (Vec<_>, Vec<_>) = kept.iter().partition(|it| broken(**it) == 0);
    let is_meant = |promise: &&Promise| is_relevant(run, **promise);
    let we_ran_it = trn!(
        others.len(),
        "We ran this story {count} more times with other delays",
        "We ran this story {count} more times with other delays",
        count = others.len()
    );
    let luck = lucky
        .iter()
        .find(is_meant)
        .or(lucky.first().filter(|_| sure.is_empty()));
    let luck = luck.map(|promise| {
        tr!(
            "{we_ran_it}, and “{promise}” was broken in {count} of them.",
            promise = tr(promise.title()),
            count = broken(*promise)
        )
    });
    match luck {
        None => sentences(&[
            keeps(run, &sure),
            tr!("{we_ran_it}, and the result was the same."),
        ]),
        Some(luck) if sure.iter().any(|promise| is_meant(&promise)) => {
            sentences(&[keeps(run, &sure), luck])
        }
        Some(luck) => tr!(
            "This run went well, but that was luck. {sentence}",
            sentence = luck
        ),
    }
}

/// A sentence about some promises. It is empty without promises.
fn this_run(promises: &[Promise], say: fn(String) -> String) -> String {
    match promises {
        [] => String::new(),
        promises => say(named(promises)),
    }
}

fn keeps(run: &dyn Run, promises: &[Promise]) -> String {
    let beyond = beyond_the_model(run.scenario());
    let (unsure, kept): (Vec<_>, Vec<_>) = promises
        .iter()
        .partition(|promise| beyond.contains(promise));
    sentences(&[
        this_run(&kept, |promises| tr!("This run keeps {promises}.")),
        unsure_words(&unsure).unwrap_or_default(),
    ])
}

fn still_breaks(promises: &[Promise]) -> String {
    this_run(promises, |promises| {
        tr!("This run still breaks {promises}.")
    })
}

/// How many writes are not "done", in words.
fn not_done(writes: usize) -> String {
    match writes {
        0 => tr!("every write is “done”").to_owned(),
        count => trn!(
            count,
            "1 write is not “done”",
            "{count} writes are not “done”"
        ),
    }
}

/// What a change means for the clients, if neither run breaks a promise that the story is about. `None` if the end of the run before the change is not
/// known yet.
fn served(moment: &Moment<'_>, before: &Moment<'_>, by: ChangedBy) -> Option<String> {
    before.run.ended()?;
    let (old, new) = (Served::of(before), Served::of(moment));
    let wait = duration(new.longest_us);
    let (here, was) = if new.not_done != old.not_done {
        let here = not_done(new.not_done);
        let was = match old.not_done {
            0 => {
                tr!(context: "writes; “done” is left out at the end", "every write was").to_owned()
            }
            count => {
                trn!(context: "writes; “done” is left out at the end", count, "1 was not", "{count} were not")
            }
        };
        (here, was)
    } else if new.longest_us.abs_diff(old.longest_us) > new.longest_us.min(old.longest_us) {
        let was =
            tr!(context: "the longest wait", "it was {time}", time = duration(old.longest_us));
        let here = tr!("the longest wait for an answer is {wait}");
        (here, was)
    } else {
        let mut broken = first_violations(moment.run).chain(first_violations(before.run));
        let say = match (broken.next(), by) {
            (None, ChangedBy::Reader) => tr!("No promise is broken, with or without your change."),
            (None, ChangedBy::Link) => tr!("No promise is broken here."),
            (Some(_), ChangedBy::Reader) => {
                tr!("No promise that this story is about is broken, with or without your change.")
            }
            (Some(_), ChangedBy::Link) => {
                tr!("No promise that this story is about is broken here.")
            }
        };
        return Some(say.to_owned());
    };
    Some(match by {
        ChangedBy::Reader => tr!(
            "Now {clause}. Before your change, {old_clause}.",
            clause = here,
            old_clause = was
        ),
        ChangedBy::Link => tr!("Here, {clause}.", clause = here),
    })
}

/// What the clients of a run got.
struct Served {
    /// How many writes ended without a "done" for their client.
    not_done: usize,
    /// The longest time that a client waited.
    longest_us: u64,
}

impl Served {
    fn of(moment: &Moment<'_>) -> Served {
        let records = moment.run.records();
        let clients = 0..moment.run.scenario().clients.len();
        let ops = clients.flat_map(|client| {
            let client = ClientId(client as u8);
            moment.index.requests.newest_first(client, records.len())
        });
        let mut served = Served {
            not_done: 0,
            longest_us: 0,
        };
        for facts in ops {
            let Some(RequestEnd {
                seq: ended,
                outcome,
                ..
            }) = facts.end
            else {
                continue;
            };
            let is_done = matches!(outcome, Outcome::Written { .. });
            served.not_done +=
                usize::from(matches!(facts.action, Action::Write { .. }) && !is_done);
            let waited_us = records[ended.index()].at.0 - records[facts.invoked.index()].at.0;
            served.longest_us = served.longest_us.max(waited_us);
        }
        served
    }
}

/// The names of promises. If there are many, it names only some.
fn named(promises: &[Promise]) -> String {
    let mut names: Vec<String> = promises
        .iter()
        .map(|promise| tr!("“{title}”", title = tr(promise.title())))
        .collect();
    if names.len() > NAMES_MAX {
        let others = names.split_off(NAMES_MAX - 1).len();
        names.push(trn!(
            others,
            "{others} other promise",
            "{others} other promises"
        ));
    }
    listed(&names)
}
