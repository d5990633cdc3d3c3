//! Finds a round in which a promise breaks, as close as possible to what the visitor has set.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::{AnyViolation, PromiseId};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::Kind;
use scene::first_of;
use scene::quantity::listed;
use serde_json::{Value as Json, json};
use text::tr;

use super::harm::overtaken_copy;
use super::{Mode, Parameter, Setup, chat, is_guaranteed, opening, without_extras};
use crate::playback::violations::{moment_of, most_telling};

/// The mode in which each promise that has a lamp can break.
pub const WEAKEST: Mode = Mode::Async;

/// With this many copies, each of two regions has a follower.
const ROOMY: u32 = 4;
/// How many seeds are tried for each setup.
const SEEDS: u64 = 60;
/// The same for the chat, which takes three runs for each, and depends little on chance.
const CHAT_SEEDS: usize = 12;

/// A round that breaks a promise.
pub struct BrokenRound {
    /// The round.
    pub round: Scenario,
    /// What had to change for it, if anything.
    pub notice: Option<String>,
}

/// A round in the visitor's mode in which this promise breaks. `None` if none was found.
///
/// It has the settings of `round`, if they allow it. Otherwise it has the mode and the sliders alone, then the usual lag
/// too, and in the end more copies, of which it waits for as few as the mode allows.
pub fn case(round: &Scenario, promise: PromiseId) -> Option<BrokenRound> {
    let own = Setup::of(round);
    let lagging = lagging(own);
    let weakest = |setup: Setup| match own.mode {
        Mode::SemiSync => Setup { w: 2, ..setup },
        Mode::Leaderless => Setup {
            w: 1,
            r: 1,
            ..setup
        },
        _ => setup,
    };
    let roomy = lagging.turned(Parameter::Copies, own.n.max(ROOMY));
    let setups = [own, lagging, weakest(lagging), weakest(roomy)];
    first_case(round, promise, true, &setups)
}

/// The same in the mode [`WEAKEST`]. `None` only for a promise without a lamp.
pub fn case_in_weakest_mode(round: &Scenario, promise: PromiseId) -> Option<BrokenRound> {
    let own = Setup::of(round).in_mode(WEAKEST);
    first_case(round, promise, false, &[own, lagging(own)])
}

/// A setup with the usual lag, and at least the usual copies.
fn lagging(own: Setup) -> Setup {
    let usual = Setup::of(&opening());
    Setup {
        lag_ms: usual.lag_ms,
        ..own.turned(Parameter::Copies, own.n.max(usual.n))
    }
}

/// The first round that breaks a promise: `round` itself if it may be that, or else one with one of these setups.
fn first_case(
    round: &Scenario,
    promise: PromiseId,
    may_be_itself: bool,
    setups: &[Setup],
) -> Option<BrokenRound> {
    let mut cast = opening().document;
    if promise == PromiseId::ConsistentPrefix {
        cast = chat::cast_in(cast);
    }
    let is_cast = may_be_itself && round.document["shown_as"] == cast["shown_as"];
    let as_it_is = is_cast.then(|| round.with("/script", json!([])).ok());
    let plain = setups
        .iter()
        .filter_map(|setup| setup.alone_in(cast.clone()).ok());
    let mut tried: Vec<Json> = Vec::new();
    let found = as_it_is.flatten().into_iter().chain(plain).find_map(|it| {
        let mut document = it.document.clone();
        document["seed"] = Json::Null;
        let is_new = !tried.contains(&document);
        tried.push(document);
        is_new.then(|| breaking(it, promise))?
    })?;
    Some(BrokenRound {
        notice: difference(round, &found),
        round: found,
    })
}

/// Says what has changed for a case. `None` if it has the visitor's settings.
fn difference(before: &Scenario, case: &Scenario) -> Option<String> {
    let (own, new) = (Setup::of(before), Setup::of(case));
    let Setup {
        n, w, r, lag_ms, ..
    } = new;
    let is_same_mode = own.mode == new.mode;
    let has_lost_extras = without_extras(before).is_some() && without_extras(case).is_none();
    let changes = [
        (
            !is_same_mode,
            tr!("the mode is now {mode}", mode = new.mode.name()),
        ),
        (own.n != n, tr!("N is now {n}")),
        (own.w != w && is_same_mode, tr!("W is now {w}")),
        (own.r != r && is_same_mode, tr!("R is now {r}")),
        (own.lag_ms != lag_ms, tr!("the lag is now {lag_ms} ms")),
        (
            has_lost_extras,
            tr!("your other settings are undone").to_owned(),
        ),
    ];
    let changes = changes.into_iter();
    let changes: Vec<String> = changes.filter_map(|(is, say)| is.then_some(say)).collect();
    (!changes.is_empty()).then(|| tr!("To break it, {changes}.", changes = listed(&changes)))
}

/// The scenario under a seed with which this promise is the main thing that goes wrong at some moment. It prefers a
/// seed with which the cause can still be seen then.
fn breaking(scenario: Scenario, promise: PromiseId) -> Option<Scenario> {
    if chat::is_chat(&scenario) {
        return overtaking(&scenario);
    }
    let scenario = Arc::new(scenario);
    let breaks = |seed: u64| {
        let mut run = run::open(Arc::clone(&scenario), seed);
        run.seek(SimTime(u64::MAX));
        let run = run.as_ref();
        let first = first_of(run, promise)
            .filter(|it| most_telling(run, moment_of(run, *it)) == Some(*it))?;
        Some((seed, is_still_behind(run, &run.all_violations()[first])))
    };
    let mut found = (1..=SEEDS).filter_map(breaks).peekable();
    let (first, _) = *found.peek()?;
    let seed = found
        .find(|(_, is_seen)| *is_seen)
        .map_or(first, |(seed, _)| seed);
    scenario.with("/seed", json!(seed)).ok()
}

/// Whether the copy that gave an old value has not changed by the time at which its answer arrives.
fn is_still_behind(run: &dyn Run, violation: &AnyViolation) -> bool {
    scene::stale_answers(run, violation).next().is_some_and(|(served, copy)| {
        let mut since = run.records()[served.index()..violation.at.index()].iter();
        !since.any(|record| matches!(record.kind, Kind::Applied { node, .. } | Kind::Stored { node, .. } if node == copy))
    })
}

/// The chat under a seed with which Carol reads a copy that holds the answer without the question.
fn overtaking(chat: &Scenario) -> Option<Scenario> {
    let promise = PromiseId::ConsistentPrefix;
    if is_guaranteed(chat, promise, chat::CAROL) {
        return None;
    }
    (chat.seed..).take(CHAT_SEEDS).find_map(|seed| {
        let staged = chat::staged(chat.with("/seed", json!(seed)).ok()?);
        let mut run = run::open(Arc::new(staged.clone()), seed);
        run.seek(SimTime(u64::MAX));
        let first = first_of(run.as_ref(), promise)?;
        run.seek(moment_of(run.as_ref(), first));
        overtaken_copy(run.as_ref(), &run.all_violations()[first]).map(|_| staged)
    })
}
