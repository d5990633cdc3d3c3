//! The sentence above the playground. It gives the rule of the mode, until the narrator of the stories has something to say.

use replication::primitives::ids::{Change, NodeId, Value, WriteId};
use replication::promise::{AnyViolation, PromiseId};
use replication::run::Run;
use replication::trace::{Action, Kind, Record, Seq};
use scene::Caption;
use scene::narration::news::{self, News};
use scene::narration::retold;
use text::language::{in_english, sentences};
use text::tr;

use super::{Mode, START, Setup};
use crate::editing::anchor::Anchor;
use crate::playback::violations::most_telling;
use crate::playback::watched::Watched;

/// What to say at the cursor: what a change has done, else who is harmed, else what has happened to copies and links, else
/// the rule. `lit` is the violation that is highlighted.
pub fn caption(watched: &Watched, lit: Option<&AnyViolation>) -> Caption {
    if let Some(answer) = answer(watched, lit) {
        return answer;
    }
    let news = news_of(watched).map(|news| news.caption);
    let is_about_done = || {
        let english = in_english(|| news_of(watched));
        english.is_some_and(|news| news.caption.headline.contains("“done”"))
    };
    watched.with(|run, index| match (lit, news) {
        (Some(violation), news) => {
            let text = match violation.promise {
                PromiseId::NoSilentOverwrite => news::conflict_words(run, index),
                _ => why_old(run, violation),
            };
            let text = text.or(news.map(|news| news.headline));
            Caption {
                headline: harm(run, violation),
                text: text.unwrap_or_default(),
            }
        }
        // Such a headline may have suspended the rule.
        (None, Some(news)) if !news.text.is_empty() || is_about_done() => news,
        (None, Some(news)) => Caption {
            text: short_rule(Setup::of(run.scenario())),
            ..news
        },
        (None, None) => calm(run),
    })
}

/// What the visitor's change has done to the harm that they saw, while the picture holds that event.
pub fn answer(watched: &Watched, lit: Option<&AnyViolation>) -> Option<Caption> {
    let cached = watched.cached();
    let harmed = cached.harmed()?;
    let (run, before) = (cached.run.as_ref(), harmed.run.as_ref());
    if Anchor::of(before).find(run) != Some(run.now()) {
        return None;
    }
    let violation = &before.all_violations()[most_telling(before, before.now())?];
    let mut answer = retold::answer(
        (run, &cached.index),
        (before, &harmed.index),
        violation,
        lit,
    )?;
    let setup = Setup::of(run.scenario());
    if setup.mode == Mode::Leaderless {
        answer.text = sentences(&[answer.text, short_rule(setup)]);
    }
    Some(answer)
}

/// How much longer the caption has to stay until it could be read, in milliseconds.
pub fn unread_ms(watched: &Watched) -> f64 {
    match answer(watched, None) {
        Some(Caption { headline, text }) => scene::reading_ms(&format!("{headline} {text}")),
        None => news_of(watched).map_or(0.0, |news| news.unread_ms),
    }
}

fn news_of(watched: &Watched) -> Option<News> {
    watched.with_pacing(|pacing| watched.with(|run, index| news::news(run, index, pacing, START)))
}

/// The rule of the mode. Until the first read is answered, the subject is what Alice does.
fn calm(run: &dyn Run) -> Caption {
    let (round, setup) = (run.scenario(), Setup::of(run.scenario()));
    let mut so_far = run.records()[..run.happened()].iter();
    if so_far.any(|it| matches!(it.kind, Kind::Saw { .. })) || round.structure.keys > 1 {
        return rule(setup);
    }
    Caption {
        headline: tr!("Alice pays $60, and checks her balance.").to_owned(),
        text: short_rule(setup),
    }
}

/// The rule in one sentence, which also holds while a copy is down.
fn short_rule(setup: Setup) -> String {
    match setup.mode {
        Mode::Leaderless => rule(setup).text,
        Mode::MultiLeader => tr!("A leader says “done” without waiting for the other.").to_owned(),
        _ => rule(setup).headline,
    }
}

/// When a write is "done" in this mode.
fn rule(Setup { mode, n, w, r, .. }: Setup) -> Caption {
    let (headline, text) = match mode {
        Mode::Async => (
            tr!("“Done” waits for nobody."),
            tr!("Followers get each write later."),
        ),
        Mode::SemiSync if w > 2 => (
            tr!("“Done” waits for some followers."),
            tr!("The others get the write later."),
        ),
        Mode::SemiSync => (
            tr!("“Done” waits for one follower."),
            tr!("Any others get the write later."),
        ),
        Mode::Sync => (
            tr!("“Done” waits for every follower."),
            tr!("The slowest one sets the pace."),
        ),
        Mode::Majority => (
            tr!("“Done” waits for a majority."),
            tr!("The leader counts as one of them."),
        ),
        Mode::MultiLeader => (
            tr!("Each region has its own leader."),
            tr!("Neither waits for the other."),
        ),
        Mode::Other => (
            tr!("“Done” waits for a set of followers."),
            tr!("See “More settings”."),
        ),
        Mode::Leaderless => {
            let sum = w + r;
            let (headline, text) = match sum > n {
                true => (
                    tr!("No leader: reads and writes share a copy."),
                    tr!("W + R = {sum} is more than N = {n}."),
                ),
                false => (
                    tr!("No leader: a read can miss a write."),
                    tr!("W + R = {sum} is not more than N = {n}."),
                ),
            };
            let headline = headline.to_owned();
            return Caption { headline, text };
        }
    };
    Caption {
        headline: headline.to_owned(),
        text: text.to_owned(),
    }
}

/// Who is harmed.
fn harm(run: &dyn Run, violation: &AnyViolation) -> String {
    let (records, names) = (run.records(), &run.scenario().names);
    let Kind::Saw { op, held, .. } = records[violation.at.index()].kind else {
        return tr!("{title}.", title = violation.title);
    };
    let who = names.client(op.client);
    let mut evidence = violation.evidence.iter();
    let is_payment = evidence.any(|seq| match (records[seq.index()].kind, held.value) {
        (Kind::Invoked { action, .. }, Value::Number(seen)) => matches!(
            action,
            Action::Write { change: Change::Set(Value::Number(written)), .. } if written < seen
        ),
        _ => false,
    });
    match violation.promise {
        PromiseId::ReadYourWrites if is_payment => tr!("{who}’s payment is missing."),
        PromiseId::MonotonicReads => tr!("For {who}, time runs backwards."),
        PromiseId::ConsistentPrefix => tr!("{who} sees only the answer."),
        PromiseId::Linearizable => tr!("{who} sees an old value."),
        _ => tr!("{title}.", title = violation.title),
    }
}

/// Why a read got an old value, in words that fit what the copies show at the cursor. `None` if no read did.
fn why_old(run: &dyn Run, violation: &AnyViolation) -> Option<String> {
    let answers: Vec<(Seq, NodeId)> = scene::stale_answers(run, violation).collect();
    let &(served, copy) = answers.first()?;
    let missed = missed_write(run, violation, served)?;
    let so_far = &run.records()[..run.happened()];
    let stored = |copy: NodeId| {
        let is_it = |record: &&Record| match record.kind {
            Kind::Appended { node, write, .. } => (node, write) == (copy, Some(missed)),
            Kind::Stored { node, write, .. } => (node, write) == (copy, missed),
            _ => false,
        };
        so_far.iter().find(is_it).map(|record| record.seq)
    };
    if is_lost(run, missed) {
        return Some(tr!("The write was “done”, but then it was lost.").to_owned());
    }
    if answers.iter().any(|(_, other)| *other != copy) {
        let say = match answers.iter().any(|(_, copy)| stored(*copy).is_some()) {
            true => tr!("The copies answered before they got the write."),
            false => tr!("No copy that answered had the write."),
        };
        return Some(say.to_owned());
    }
    let name = run.scenario().names.node(copy);
    Some(match stored(copy) {
        None => tr!("{name} did not have the write yet."),
        Some(stored) if stored > served => tr!("{name} answered before it got the write."),
        Some(_) => tr!("{name} had the write, but did not show it yet."),
    })
}

/// The newest write in the evidence that the answer with this record should have had.
fn missed_write(run: &dyn Run, violation: &AnyViolation, served: Seq) -> Option<WriteId> {
    let kind = |seq: &Seq| run.records()[seq.index()].kind;
    let Kind::Served {
        key: read, held, ..
    } = kind(&served)
    else {
        return None;
    };
    let writes = violation.evidence.iter().filter_map(|seq| match kind(seq) {
        Kind::Invoked {
            action: Action::Write { write, key, .. },
            ..
        } if key == read => Some(write),
        Kind::Saw { key, held, .. } if key == read => held.write,
        _ => None,
    });
    writes.filter(|write| Some(*write) != held.write).max()
}

/// Whether a write was acknowledged, and was lost before the cursor.
fn is_lost(run: &dyn Run, write: WriteId) -> bool {
    let losses = run.all_violations().iter();
    let losses = losses
        .filter(|it| it.promise == PromiseId::NoAckedWriteLost && it.at.index() < run.happened());
    losses.flat_map(|it| &it.evidence).any(|seq| {
        matches!(run.records()[seq.index()].kind, Kind::Acknowledged { write: it, .. } if it == write)
    })
}
