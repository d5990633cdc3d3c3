//! Generates the narration of an edited story (a hand-written scenario whose settings or script somebody has changed).
//!
//! The story's own lines are kept as long as the edited run is the same as the original. After that, generated lines say
//! what differs: what a client sees now, and which promises (guarantees) are kept or broken.
//! A *line* is a caption. Its `record_count` is the number of trace records after which it is shown: 0 for the opening line, and
//! `AT_END` for the closing line. An edit *cures* a violation if the original run has it and the edited run does not.

use replication::fixes::Sample;
use replication::primitives::ids::{ClientId, Value};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::scenario::NarrationEvent;
use replication::trace::{Action, Kind, Outcome};
use replication::warning::beyond_the_model;
use run_index::{
    Moment, first_relevant_violations, first_violation_index, first_violations, is_relevant,
};
use text::language::{sentences, story_text};
use text::{tr, trn};

use crate::captions::Caption;
use crate::index::{AT_END, GeneratedLine, NarrationIndex};
use crate::phrases::promises::{describe_unsure, quoted_title};
use crate::quantity::{duration, listed};
use crate::scenario_change::describe_change;
use crate::story_lines::{NarrationLine, step_lines, trigger_record_count, with_occurrence};
use crate::wording::Wording;

const LISTED_PROMISES_MAX: usize = 2;

/// Who changed a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChangedBy {
    /// The reader, who knows how it was before.
    Reader,
    /// A link, or the page around a figure.
    Link,
}

/// Generates the lines for the edited `run`, as far as it and the `original` have been simulated, and stores them in `index`.
/// `other_seeds` has the results of the edited story under other seeds, once they are available.
pub fn narrate_edit(
    index: &mut NarrationIndex,
    run: &dyn Run,
    (original, original_index): (&dyn Run, &NarrationIndex),
    changed_by: ChangedBy,
    other_seeds: Option<&Sample>,
) {
    let common_records = common_prefix_len(run, original, index.common_records);
    let (edited, original) = (
        Moment::new(run, index),
        Moment::new(original, original_index),
    );
    let mut lines = generate_lines(&edited, &original, common_records, changed_by, other_seeds);
    // The author's lines for single steps are kept while the runs are the same. But a generated line has no time of its own,
    // so only lines that appear exactly with a record can be kept. The empty line is made only to get that record's time.
    for line in step_lines(&original, original_index) {
        let record_at = NarrationLine::after_records(&original, line.record_count, "").at;
        if line.record_count <= common_records && line.at == record_at {
            lines.push(new_line(line.record_count, line.text.to_owned()));
        }
    }
    (index.generated_lines, index.common_records) = (lines, common_records);
}

/// Says how an edit has cured a `violation` of the original run. `None` if it has not.
/// `remaining` is a violation that the edited run has at the same event.
pub fn cured_violation_caption(
    (run, index): (&dyn Run, &NarrationIndex),
    (original, original_index): (&dyn Run, &NarrationIndex),
    violation: &Violation,
    remaining: Option<&Violation>,
) -> Option<Caption> {
    let (edited, original) = (
        Moment::new(run, index),
        Moment::new(original, original_index),
    );
    let is_kept = run.ended().is_some() && first_violation_index(run, violation.promise).is_none();
    let text = match corrected_read_line(&edited, &original, violation, ChangedBy::Reader) {
        Some(line) => line.text,
        None if is_kept => {
            let broken = remaining.map(|other| describe_still_broken(&[other.promise]));
            sentences(&[
                describe_kept(run, &[violation.promise]),
                broken.unwrap_or_default(),
            ])
        }
        None => return None,
    };
    Some(Caption::from_sentences(&text))
}

/// Returns the promises that the original run breaks, and the edited run does not.
pub fn cured_promises(edited: &dyn Run, original: &dyn Run) -> Vec<Promise> {
    first_violations(original)
        .map(|violation| violation.promise)
        .filter(|promise| first_violations(edited).all(|violation| violation.promise != *promise))
        .collect()
}

fn new_line(record_count: usize, text: String) -> GeneratedLine {
    GeneratedLine { record_count, text }
}

/// An opening line about the edit, the story's lines that still hold, a line for each corrected read, and a closing line.
fn generate_lines(
    edited: &Moment<'_>,
    original: &Moment<'_>,
    common_records: usize,
    changed_by: ChangedBy,
    other_seeds: Option<&Sample>,
) -> Vec<GeneratedLine> {
    let (old, new) = (original.run.scenario(), edited.run.scenario());
    let mut lines = Vec::new();
    // An edit that takes effect during the run adds an entry to the script, and is no difference at the start.
    let has_same_script_length = old.script.len() == new.script.len();
    let differs_from_start = (has_same_script_length && old.settings != new.settings)
        || old.settings.options != new.settings.options
        || old.structure != new.structure;
    if differs_from_start {
        // The same seed is passed for both, so that the description mentions no change of the seed.
        let change = describe_change(old, new, (edited.run.seed(), edited.run.seed()));
        let now_or_here = match changed_by {
            ChangedBy::Reader => tr!(context: "in “What is different …”", "now"),
            ChangedBy::Link => tr!(context: "in “What is different …”", "here"),
        };
        lines.push(new_line(
            0,
            tr!("What is different {now_or_here}: {change}."),
        ));
    }
    // Each of the author's lines waits for the nth occurrence of some event.
    for (line, occurrence) in with_occurrence(&old.narration) {
        let may_be_wrong = match line.on {
            // The opening line is about the settings, and the closing line about the results.
            NarrationEvent::Start | NarrationEvent::End => true,
            // The read policy does not affect a finished write, but the write's line may mention it.
            NarrationEvent::Acknowledged => {
                edited.run.settings().reads != original.run.settings().reads
            }
            _ => false,
        };
        if !may_be_wrong
            && let Some(record_count) = trigger_record_count(edited, line.on, occurrence)
            && record_count <= common_records
        {
            lines.push(new_line(record_count, story_text(&line.say).to_owned()));
        }
    }
    let closing_text = edited.run.ended().and_then(|_| {
        compare_promises(edited, original, changed_by, other_seeds)
            .or_else(|| compare_service(edited, original, changed_by))
    });
    for violation in first_relevant_violations(original.run) {
        lines.extend(corrected_read_line(edited, original, violation, changed_by));
    }
    lines.extend(closing_text.map(|text| new_line(AT_END, text)));
    // One read may have broken several promises, which gives the same line several times.
    lines.dedup();
    lines
}

/// The number of leading records that two runs have in common, which is known to be at least `known`.
fn common_prefix_len(edited: &dyn Run, original: &dyn Run, known: usize) -> usize {
    let pairs = edited.records().iter().zip(original.records()).skip(known);
    known + pairs.take_while(|(a, b)| a == b).count()
}

/// Says what a client sees in the edited run, if its read was a `violation` in the original.
/// `None` if the read is wrong again, or has not been simulated yet.
fn corrected_read_line(
    edited: &Moment<'_>,
    original: &Moment<'_>,
    violation: &Violation,
    changed_by: ChangedBy,
) -> Option<GeneratedLine> {
    let Kind::Saw { op, key, held, .. } = original.record(violation.at)?.kind else {
        return None;
    };
    let request = edited.index.requests.get(op)?;
    let end = request.end?;
    let violations = edited.run.violations();
    let violations_of_read = || {
        violations
            .iter()
            .filter(|other| edited.wrong_read(other) == Some(op))
    };
    let is_repeat = |other: &Violation| other.promise == violation.promise && other.at <= end.seq;
    if violations.iter().any(is_repeat)
        || violations_of_read().any(|other| is_relevant(edited.run, other.promise))
    {
        return None;
    }
    let who = edited.names.client(op.client);
    let during_read = edited
        .run
        .records()
        .get(request.invoked.index()..=end.seq.index())?;
    let found = during_read.iter().find_map(|record| match record.kind {
        Kind::Saw {
            op: other_op,
            key: other_key,
            held,
            ..
        } if (other_op, other_key) == (op, key) => Some(held),
        _ => None,
    });
    let label = |moment: &Moment<'_>, value| match value {
        Value::Number(_) => moment.value_label(key, value),
        _ => moment.quoted_value(value),
    };
    let text = match (found, changed_by) {
        // The read breaks a stronger promise, so it is not simply right.
        (Some(_), ChangedBy::Reader) if violations_of_read().next().is_some() => tr!(
            "This time, {who}’s read keeps “{title}”.",
            title = tr(violation.promise.title())
        ),
        (Some(found), ChangedBy::Reader) if found.value != held.value => tr!(
            "Now {who} sees {value}. Before your change, it was {old_value}.",
            value = label(edited, found.value),
            old_value = label(original, held.value)
        ),
        (Some(_), ChangedBy::Reader) => tr!("This time, what {who} sees is right."),
        (Some(found), ChangedBy::Link) => {
            tr!("{who} sees {value}.", value = label(edited, found.value))
        }
        (None, _) if end.outcome == Outcome::Answered => return None,
        (None, _) => tr!("{who} gets no answer."),
    };
    Some(new_line(end.seq.index() + 1, text))
}

/// Says which promises the edit has saved, left broken or newly broken. `None` if there are none.
fn compare_promises(
    edited: &Moment<'_>,
    original: &Moment<'_>,
    changed_by: ChangedBy,
    other_seeds: Option<&Sample>,
) -> Option<String> {
    let was_broken = |promise: &Promise| {
        first_violations(original.run).any(|violation| violation.promise == *promise)
    };
    // A system that was never meant to be linearizable is not, with or without the edit.
    let is_notable = |promise: &Promise| {
        is_relevant(edited.run, *promise)
            || *promise != Promise::Linearizable && edited.run.scenario().goal.is_none()
    };
    let broken = first_violations(edited.run).map(|violation| violation.promise);
    let (still_broken, newly_broken): (Vec<_>, Vec<_>) =
        broken.filter(is_notable).partition(was_broken);
    let kept = cured_promises(edited.run, original.run);
    let mut parts = vec![
        if changed_by == ChangedBy::Reader && !kept.is_empty() {
            describe_kept_or_lucky(edited.run, &kept, other_seeds)
        } else {
            describe_kept(edited.run, &kept)
        },
        describe_still_broken(&still_broken),
        sentence_about(&newly_broken, |promises| {
            tr!("This run now breaks {promises}.")
        }),
    ];
    // A write that is never acknowledged can't break a promise, but it is missing all the same.
    if !kept.is_empty()
        && let [unacked, unacked_before] =
            [edited, original].map(|run| ServiceStats::of(run).unacked_writes)
        && unacked > unacked_before
    {
        parts.push(tr!(
            "But {clause}, so the client must try again.",
            clause = describe_unacked_writes(unacked)
        ));
    }
    Some(sentences(&parts)).filter(|text| !text.is_empty())
}

/// Says that a run keeps these promises and, once there are runs under other seeds, whether that was luck.
fn describe_kept_or_lucky(run: &dyn Run, kept: &[Promise], other_seeds: Option<&Sample>) -> String {
    // The other runs judge only the standard promises.
    let others = match other_seeds {
        Some(others) if kept.iter().all(|promise| promise.is_standard()) => others,
        _ => return describe_kept(run, kept),
    };
    let (sure, lucky): (Vec<_>, Vec<_>) = kept
        .iter()
        .partition(|promise| others.broken(**promise) == 0);
    let is_story_subject = |promise: &&Promise| is_relevant(run, **promise);
    let we_ran_it = trn!(
        others.len(),
        "We ran this story {count} more times with other delays",
        "We ran this story {count} more times with other delays",
        count = others.len()
    );
    let lucky_promise = match lucky.iter().find(is_story_subject) {
        None if sure.is_empty() => lucky.first(),
        found => found,
    };
    let luck = lucky_promise.map(|promise| {
        tr!(
            "{we_ran_it}, and “{promise}” was broken in {count} of them.",
            promise = tr(promise.title()),
            count = others.broken(*promise)
        )
    });
    match luck {
        None => sentences(&[
            describe_kept(run, &sure),
            tr!("{we_ran_it}, and the result was the same."),
        ]),
        Some(luck) if sure.iter().any(|promise| is_story_subject(&promise)) => {
            sentences(&[describe_kept(run, &sure), luck])
        }
        Some(luck) => tr!(
            "This run went well, but that was luck. {sentence}",
            sentence = luck
        ),
    }
}

/// Fills `template` with the titles of the promises. The text is empty if there are none.
fn sentence_about(promises: &[Promise], template: fn(String) -> String) -> String {
    match promises {
        [] => String::new(),
        promises => template(list_titles(promises)),
    }
}

fn describe_kept(run: &dyn Run, promises: &[Promise]) -> String {
    let beyond = beyond_the_model(run.scenario());
    let (unsure, kept): (Vec<_>, Vec<_>) = promises
        .iter()
        .partition(|promise| beyond.contains(promise));
    sentences(&[
        sentence_about(&kept, |promises| tr!("This run keeps {promises}.")),
        describe_unsure(&unsure).unwrap_or_default(),
    ])
}

fn describe_still_broken(promises: &[Promise]) -> String {
    sentence_about(promises, |promises| {
        tr!("This run still breaks {promises}.")
    })
}

fn describe_unacked_writes(writes: usize) -> String {
    match writes {
        0 => tr!("every write is “done”").to_owned(),
        count => trn!(
            count,
            "1 write is not “done”",
            "{count} writes are not “done”"
        ),
    }
}

/// Says what an edit means for the clients, if neither run breaks a promise that the story is about: a different number
/// of unacknowledged writes, or a longest wait that differs by more than a factor of two.
/// `None` if the original run has not been simulated to its end.
fn compare_service(
    edited: &Moment<'_>,
    original: &Moment<'_>,
    changed_by: ChangedBy,
) -> Option<String> {
    original.run.ended()?;
    let (old, new) = (ServiceStats::of(original), ServiceStats::of(edited));
    let wait = duration(new.longest_wait_us);
    let (clause, old_clause) = if new.unacked_writes != old.unacked_writes {
        let clause = describe_unacked_writes(new.unacked_writes);
        let old_clause = match old.unacked_writes {
            0 => {
                tr!(context: "writes; “done” is left out at the end", "every write was").to_owned()
            }
            count => {
                trn!(context: "writes; “done” is left out at the end", count, "1 was not", "{count} were not")
            }
        };
        (clause, old_clause)
    } else if new.longest_wait_us.abs_diff(old.longest_wait_us)
        > new.longest_wait_us.min(old.longest_wait_us)
    {
        let old_clause =
            tr!(context: "the longest wait", "it was {time}", time = duration(old.longest_wait_us));
        let clause = tr!("the longest wait for an answer is {wait}");
        (clause, old_clause)
    } else {
        let mut broken = first_violations(edited.run).chain(first_violations(original.run));
        let text = match (broken.next(), changed_by) {
            (None, ChangedBy::Reader) => tr!("No promise is broken, with or without your change."),
            (None, ChangedBy::Link) => tr!("No promise is broken here."),
            (Some(_), ChangedBy::Reader) => {
                tr!("No promise that this story is about is broken, with or without your change.")
            }
            (Some(_), ChangedBy::Link) => {
                tr!("No promise that this story is about is broken here.")
            }
        };
        return Some(text.to_owned());
    };
    Some(match changed_by {
        ChangedBy::Reader => tr!("Now {clause}. Before your change, {old_clause}.",),
        ChangedBy::Link => tr!("Here, {clause}."),
    })
}

/// How well a run has served its clients.
struct ServiceStats {
    /// The number of writes that ended without an acknowledgement for their client.
    unacked_writes: usize,
    longest_wait_us: u64,
}

impl ServiceStats {
    fn of(moment: &Moment<'_>) -> ServiceStats {
        let records = moment.run.records();
        let clients = 0..moment.run.scenario().clients.len();
        let requests = clients.flat_map(|client| {
            let client = ClientId(client as u8);
            moment.index.requests.newest_first(client, records.len())
        });
        let mut stats = ServiceStats {
            unacked_writes: 0,
            longest_wait_us: 0,
        };
        for request in requests {
            let Some(end) = request.end else { continue };
            let is_acked = matches!(end.outcome, Outcome::Written { .. });
            stats.unacked_writes +=
                usize::from(matches!(request.action, Action::Write { .. }) && !is_acked);
            let waited_us = records[end.seq.index()].at.0 - records[request.invoked.index()].at.0;
            stats.longest_wait_us = stats.longest_wait_us.max(waited_us);
        }
        stats
    }
}

/// Lists the titles of promises. Of many, it lists only some and counts the rest.
fn list_titles(promises: &[Promise]) -> String {
    let mut names: Vec<String> = promises.iter().copied().map(quoted_title).collect();
    if names.len() > LISTED_PROMISES_MAX {
        let others = names.split_off(LISTED_PROMISES_MAX - 1).len();
        names.push(trn!(
            others,
            "{others} other promise",
            "{others} other promises"
        ));
    }
    listed(&names)
}
