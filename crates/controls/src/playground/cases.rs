//! Finds a round in which a promise breaks, as close as possible to what the visitor has set.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::promise::{AnyViolation, PromiseId};
use replication::run::{self, Run};
use replication::scenario::Scenario;
use replication::trace::Kind;
use scene::first_of;
use serde_json::{Value as Json, json};

use super::{Mode, Setup, opening};
use crate::playback::violations::{moment_of, most_telling};

/// The people of a case for consistent prefix, which needs two keys: a question and its answer.
const CHAT: &str = include_str!("chat.json");
/// How many seeds are tried for each setup.
const SEEDS: u64 = 60;
/// How much later Bob and Carol may look, in milliseconds. If "done" waits, each write takes longer to be seen.
const LATER_MS: [[u64; 2]; 5] = [[0, 0], [200, 200], [200, 450], [400, 400], [400, 750]];

/// A round that breaks a promise.
pub struct BrokenRound {
    /// The round.
    pub round: Scenario,
    /// What had to change for it, if anything.
    pub notice: Option<String>,
}

/// A round in which this promise breaks. `None` if none was found, which can only be for a promise without a lamp.
///
/// It has the settings of `round`, if they allow it. Otherwise it has the mode and the sliders
/// alone, then the usual lag too, and in the end it waits for fewer copies.
pub fn case(round: &Scenario, promise: PromiseId) -> Option<BrokenRound> {
    let first = opening();
    let (own, usual) = (Setup::of(round), Setup::of(&first));
    let casts = casts(&first, promise);
    let is_cast = round.document["shown_as"] == casts[0]["shown_as"];
    let as_it_is = is_cast.then(|| round.with("/script", json!([])).ok());
    let lagging = Setup {
        lag_ms: usual.lag_ms,
        n: own.n.max(usual.n),
        ..own
    };
    let weakest = |mode| Setup {
        mode,
        w: 1,
        r: 1,
        ..lagging
    };
    let leaderless = (own.mode == Mode::Leaderless).then(|| weakest(Mode::Leaderless));
    let setups = [own, lagging].into_iter().chain(leaderless);
    let setups = setups.chain([weakest(Mode::Async)]);
    let plain = setups.flat_map(|setup| {
        let casts = casts.iter();
        casts.filter_map(move |cast| setup.alone_in(cast.clone()).ok())
    });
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

/// Says why the case is not what the visitor had. `None` if it has their settings.
fn difference(before: &Scenario, case: &Scenario) -> Option<String> {
    let (own, new) = (Setup::of(before), Setup::of(case));
    if own.mode != new.mode {
        let (own, new) = (own.mode.name(), new.mode.name());
        Some(format!("It did not break with {own}. This is {new}."))
    } else {
        let is_same = own == new && before.settings.reads == case.settings.reads;
        (!is_same).then(|| "It did not break with your settings. These are others.".to_owned())
    }
}

/// The first round with people who can break this promise: one document for each timing that is worth a try.
fn casts(first: &Scenario, promise: PromiseId) -> Vec<Json> {
    if promise != PromiseId::ConsistentPrefix {
        return vec![first.document.clone()];
    }
    let chat: Json = serde_json::from_str(CHAT).expect("the chat is JSON");
    let cast = |later_ms: [u64; 2]| {
        let mut document = first.document.clone();
        for field in ["shown_as", "clients"] {
            document[field] = chat[field].clone();
        }
        for (reader, later_ms) in (1..).zip(later_ms) {
            let wait = &mut document["clients"][reader]["does"][0]["wait_ms"];
            *wait = json!(wait.as_u64().unwrap_or_default() + later_ms);
        }
        document
    };
    LATER_MS.map(cast).into()
}

/// The scenario under a seed with which this promise is the main thing that goes wrong at some moment. It prefers a
/// seed with which the cause can still be seen then.
fn breaking(scenario: Scenario, promise: PromiseId) -> Option<Scenario> {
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
