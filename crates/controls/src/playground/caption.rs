//! The sentence above the playground. Its headline says what happens now, and the smaller line gives the cause or the rule.

use replication::primitives::ids::OpId;
use replication::promise::{AnyViolation, PromiseId};
use replication::run::{Role, Run};
use replication::trace::{Kind, Outcome};
use scene::narration::news::{self, News};
use scene::narration::{activity, retold};
use scene::quantity::wait_words;
use scene::{Caption, PICTURED};
use text::language::sentences;
use text::tr;

use super::{Mode, START, Setup, chat, harm, is_guaranteed, main_episode, why_kept};
use crate::playback::anchor::Anchor;
use crate::playback::episode::Finished;
use crate::playback::stops::Stopped;
use crate::playback::violations::{lit_here, own_at};
use crate::playback::watched::Watched;

/// How long the picture stays after the last move of a slider, unless there is more to read. In milliseconds.
const AFTER_SLIDER_MS: f64 = 1_500.0;

/// What to say at the cursor: who is harmed, else what a change has done, else what has happened to copies and links, else
/// what people and the leader are doing. `lit` is the violation that is highlighted.
pub fn caption(watched: &Watched, lit: Option<&AnyViolation>) -> Caption {
    let news = news_of(watched);
    let cached = watched.cached();
    let (run, index) = (cached.run.as_ref(), &cached.index);
    if let Some(violation) = lit.or_else(|| scene::fresh_harm(run, index)) {
        let text = harm::cause(run, index, violation).or(news.map(|news| news.caption.headline));
        return Caption {
            headline: harm::headline(run, index, violation),
            text: text.unwrap_or_default(),
        };
    }
    if let Some(answer) = failure(watched).or_else(|| answer(watched, None)) {
        return answer;
    }

    let replay = cached.replay.filter(|replay| replay.holds(run.now()));
    let answered = answered_now(run);
    let op = answered.or_else(|| activity::current_operation(run, index));
    let waiting = activity::awaited(run, index).filter(|_| answered.is_none());
    let is_asked_for = replay.is_some() || op.is_some_and(|op| op.number >= OpId::SCRIPTED);
    let rule = rule(run);
    let fault = match news {
        Some(News { caption, unread_ms }) => {
            // Once it could be read, it moves to the smaller line, unless it needs both lines.
            let is_brief = caption.text.is_empty() && !rule.is_empty();
            let makes_room = is_brief || is_asked_for || waiting.is_some();
            if !makes_room || unread_ms > 0.0 && answered.is_none() {
                return if is_brief {
                    Caption {
                        text: rule,
                        ..caption
                    }
                } else {
                    caption
                };
            }
            Some(caption.headline)
        }
        None => None,
    };

    // While a write waits, somebody else may act. That is the newer thing.
    let (awaited, meanwhile) = match waiting {
        Some((write, words)) if op == Some(write) => (Some(words), None),
        other => (None, other.map(|(_, words)| words)),
    };
    let overtaken = chat::overtaken_copies(run)
        .into_iter()
        .find(|_| answered.is_none());
    let is_introduction = !is_asked_for && is_before_payment(run);
    let headline = overtaken
        .map(|copy| {
            tr!(
                "{name} has the answer, but no question.",
                name = scene::stage_names(run, index).node(copy)
            )
        })
        .or(awaited)
        .or_else(|| {
            is_introduction.then(|| tr!("Alice pays $60, and checks her balance.").to_owned())
        })
        .or_else(|| activity::operation_words(run, index, op?))
        .unwrap_or_else(|| tr!("Nothing has been written yet.").to_owned());
    let verdict = op.and_then(|op| verdict(watched, op));
    let overlap = answered
        .filter(|_| verdict.is_some())
        .and_then(|read| overlap(watched, read));
    Caption {
        headline: overlap.map_or(headline, str::to_owned),
        text: verdict.or(meanwhile).or(fault).unwrap_or(rule),
    }
}

/// The result of an episode that ends at the cursor, if its write was not "done" or its read got no answer.
fn failure(watched: &Watched) -> Option<Caption> {
    let cached = watched.cached();
    let run = cached.run.as_ref();
    let episode = cached.episode.or_else(|| main_episode(run))?;
    let read = Finished::of(run, episode.read()?).filter(|read| read.end == run.now())?;
    let write = Finished::of(run, episode.write)
        .filter(|write| write.end <= run.now() && !write.is_written());
    let of_read = activity::operation_words(run, &cached.index, episode.read()?)?;
    let fault = news_of(watched).map(|news| news.caption.headline);
    match write {
        Some(write) => {
            let (who, time) = (
                run.scenario().names.client(episode.write.client),
                wait_words(write.took_us()),
            );
            Some(Caption {
                headline: tr!("{who} waited {time}, and got no “done”."),
                text: fault.unwrap_or(of_read),
            })
        }
        None => (read.outcome != Outcome::Answered).then(|| Caption {
            headline: of_read,
            text: fault.unwrap_or_default(),
        }),
    }
}

/// What the visitor's change has done to the harm that they saw, while the picture holds that event.
pub fn answer(watched: &Watched, lit: Option<&AnyViolation>) -> Option<Caption> {
    let cached = watched.cached();
    let earlier = cached.earlier()?;
    let (run, before) = (cached.run.as_ref(), earlier.run.as_ref());
    if Anchor::of(before).find(run) != Some(run.now()) || failure(watched).is_some() {
        return None;
    }
    let violation = &before.all_violations()[lit_here(before)?];
    let mut answer = retold::answer(
        (run, &cached.index),
        (before, &earlier.index),
        violation,
        lit,
    )?;
    let reason = answered_now(run).and_then(|read| reason(run, violation.promise, read));
    if let Some(read) = answered_now(run)
        && violation.promise == PromiseId::ReadYourWrites
        && let Some(overlap) = overlap(watched, read)
    {
        let luck = if is_guaranteed(run.scenario(), violation.promise, read.client) {
            ""
        } else {
            tr!("This answer is only luck.")
        };
        return Some(Caption {
            text: sentences(&[&*answer.headline, &answer.text, luck]),
            headline: overlap.to_owned(),
        });
    }
    answer.text = sentences(&[answer.text, reason.unwrap_or_default()]);
    Some(answer)
}

/// How long the picture rests before the playground goes on by itself, in milliseconds. At a result, that is the time that
/// its caption takes to read.
pub fn rest_ms(watched: &Watched, stopped: Option<Stopped>, lit: Option<&AnyViolation>) -> f64 {
    if lit.is_some() || stopped == Some(Stopped::Result) || answer(watched, None).is_some() {
        let Caption { headline, text } = caption(watched, lit);
        return scene::reading_ms(&format!("{headline} {text}"));
    }
    let unread_ms = news_of(watched).map_or(0.0, |news| news.unread_ms);
    if stopped == Some(Stopped::Told) || watched.over().is_some() {
        unread_ms
    } else {
        unread_ms.max(AFTER_SLIDER_MS)
    }
}

fn news_of(watched: &Watched) -> Option<News> {
    watched.with_pacing(|pacing| watched.with(|run, index| news::news(run, index, pacing, START)))
}

/// The read that is answered at the cursor.
fn answered_now(run: &dyn Run) -> Option<OpId> {
    let so_far = run.records()[..run.happened()].iter().rev();
    so_far
        .take_while(|record| record.at == run.now())
        .find_map(|record| match record.kind {
            Kind::Ended {
                op,
                outcome: Outcome::Answered,
            } => Some(op),
            _ => None,
        })
}

/// Whether it is the bank, and no read has been answered yet.
fn is_before_payment(run: &dyn Run) -> bool {
    let mut so_far = run.records()[..run.happened()].iter();
    run.scenario().structure.keys == 1
        && !so_far.any(|record| matches!(record.kind, Kind::Saw { .. }))
}

/// What a right answer is worth, if it has tested a promise: it ends an episode, or follows the reader's own write.
fn verdict(watched: &Watched, read: OpId) -> Option<String> {
    let cached = watched.cached();
    let run = cached.run.as_ref();
    let ended = Finished::of(run, read)
        .filter(|ended| ended.end <= run.now() && ended.outcome == Outcome::Answered)?;
    let episode = [cached.episode, main_episode(run)]
        .into_iter()
        .flatten()
        .find(|episode| episode.read() == Some(read));
    let promise = episode.map_or(PromiseId::ReadYourWrites, |episode| episode.promise);
    let mut before = run
        .records()
        .iter()
        .rev()
        .skip_while(|record| record.at > ended.start);
    let previous = before.find_map(|record| match record.kind {
        Kind::Ended { op, outcome } if op.client == read.client => Some(outcome),
        _ => None,
    });
    let is_tested =
        promise != PromiseId::ReadYourWrites || matches!(previous, Some(Outcome::Written { .. }));
    (is_tested && own_at(run, ended.end).is_none()).then(|| reason(run, promise, read))?
}

/// Without a leader, the headline of a right answer after the reader's own write: whether the quorums had to meet.
fn overlap(watched: &Watched, read: OpId) -> Option<&'static str> {
    let cached = watched.cached();
    let (round, promise) = (cached.run.scenario(), PromiseId::ReadYourWrites);
    let is_its_subject = round.structure.keys == 1
        && cached
            .episode
            .is_none_or(|episode| episode.promise == promise);
    (is_its_subject && Setup::of(round).mode == Mode::Leaderless).then(|| {
        if is_guaranteed(round, promise, read.client) {
            tr!("Every read meets the write.")
        } else {
            tr!("A read can miss the write.")
        }
    })
}

/// Why a read has kept a promise, if there is more to say than the rule.
fn reason(run: &dyn Run, promise: PromiseId, read: OpId) -> Option<String> {
    let (round, mode) = (run.scenario(), Setup::of(run.scenario()).mode);
    if !PICTURED.contains(&promise) {
        return None;
    }
    let is_luck = !is_guaranteed(round, promise, read.client);
    match (mode, promise) {
        (Mode::Leaderless, PromiseId::ReadYourWrites) => {
            let luck = if is_luck {
                tr!("This answer is only luck.")
            } else {
                ""
            };
            Some(sentences(&[luck, &rule(run)]))
        }
        _ if is_luck => {
            Some(tr!("This answer is only luck: the next one can be wrong.").to_owned())
        }
        (_, PromiseId::ConsistentPrefix) => why_kept(mode, promise).map(str::to_owned),
        _ => None,
    }
}

/// When a write is "done" in this mode. It is empty while no leader follows that rule.
pub fn rule(run: &dyn Run) -> String {
    let Setup { mode, n, w, r, .. } = Setup::of(run.scenario());
    let is_followed = || {
        let nodes = run.nodes();
        let mut logs = nodes
            .iter()
            .filter(|node| node.up)
            .flat_map(|node| &node.logs);
        logs.any(|log| log.role == Role::Leader && log.serving && !log.fallen_back)
    };
    let sum = w + r;
    let rule = match mode {
        Mode::Leaderless if sum > n => return tr!("W + R = {sum} is more than N = {n}."),
        Mode::Leaderless => return tr!("W + R = {sum} is not more than N = {n}."),
        Mode::MultiLeader => tr!("A leader says “done” without waiting for the other."),
        _ if !is_followed() => "",
        Mode::Async => tr!("“Done” waits for nobody."),
        Mode::SemiSync if w > 2 => tr!("“Done” waits for some followers."),
        Mode::SemiSync => tr!("“Done” waits for one follower."),
        Mode::Sync => tr!("“Done” waits for every follower."),
        Mode::Majority => tr!("“Done” waits for a majority."),
        Mode::Other => tr!("“Done” waits for a set of followers."),
    };
    rule.to_owned()
}
