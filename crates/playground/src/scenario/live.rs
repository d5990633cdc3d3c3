//! Generates the scenario for one round of live traffic: Alice posts questions and reloads, Bob answers, and Carol keeps reloading.
//!
//! A *round* is one run, whose first part is a *warm-up* that is not played. An *injection* is a ready-made fault that begins at
//! a given time. To *reload* is to read both keys.

use std::ops::Range;

use replication::primitives::ids::NodeId;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

use super::entries::When;
use super::settings::write_partitions;
use super::{Round, injected, recovery_ms};
use crate::live_times::{ROUND_MS_MAX, WARM_UP, WARM_UP_FAULTS_MS};
use crate::{Activity, Playground, Situation, TimedAction};

/// The usual length of a round, in seconds.
pub(super) const ROUND_S: u64 = 30;
/// Alice gets one question for each second of the round, and Carol this many reloads. So they never run out of steps.
const RELOADS_PER_S: u64 = 4;
/// Enough for a usual round with twelve replicas that all answer each read.
const RECORDS_MAX: u64 = 100_000;
/// The questions' numbers rise from round to round. After this many rounds they start again, so three digits are usually enough.
const NUMBERED_ROUNDS: u64 = 32;

/// Writes the clients with their steps for `steps_s` seconds, the settings and the limits.
pub(super) fn write(playground: &Playground, steps_s: u64, document: &mut Json) {
    let client = |(name, steps): (&str, Vec<Json>)| {
        Json::from_iter([("name", Json::from(name)), ("does", steps.into())])
    };
    let names = ["Alice", "Bob", "Carol"].into_iter();
    document["clients"] = Json::from_iter(names.zip(steps(playground.seed, steps_s)).map(client));
    playground.setup.write(document);
    let lag_ms = playground.setup.lag_ms;
    // Nothing may time out only because of the lag.
    let timeout_ms = 8 * u64::from(lag_ms);
    document["network"]["client_timeout_ms"] = json!(timeout_ms.max(2_000));
    document["reads"]["policy"] = json!("any");
    document["limits"] = json!({ "time_ms": 1000 * ROUND_S, "records": RECORDS_MAX });
    if playground.setup.mode.kind() == "single_leader" {
        write_partitions(&mut document["protocol"]);
    }
}

/// Whether `round`, the scenario of `previous`, has the steps that [`write()`] would give `next`. An extra may have changed them,
/// and a late fault may have added steps.
pub(super) fn has_same_steps(next: &Playground, previous: &Playground, round: &Scenario) -> bool {
    [next.activity, previous.activity] == [Activity::Live; 2]
        && next.seed == previous.seed
        && previous.extras.is_empty()
        && round.limits.time.0 == 1_000_000 * ROUND_S
}

/// Gives the clients of a round the steps that they have in another one. Their regions stay, because those depend on the mode.
pub(super) fn copy_steps(from: &Scenario, to: &mut Scenario) {
    for index in 0..from.clients.len() {
        to.document["clients"][index]["does"] = from.document["clients"][index]["does"].clone();
    }
    to.clients.clone_from(&from.clients);
}

/// Adds the user's actions, whose triggers count from time 0, and the injected situations.
pub(super) fn add_script(playground: &Playground, round: &mut Round) {
    let mut script = Vec::new();
    for TimedAction { when, action } in &playground.actions {
        let when = when.map_or(When::AtMs(WARM_UP_FAULTS_MS), |trigger| {
            When::AtUs(trigger.wait_us)
        });
        let leader = || NodeId(0);
        script.push(action.round_entry(&round.scenario, when, &leader));
    }
    let longer = lengthened(playground, &round.scenario);
    if !script.is_empty() || longer.is_some() {
        let document = longer.unwrap_or_else(|| round.scenario.document.clone());
        round.set_script(&document, script);
    }
    injected::add_script(playground, round);
}

/// When the system has recovered from the last injected fault, and the warm-up is over.
pub(crate) fn steady_from_ms(playground: &Playground, round: &Scenario) -> u64 {
    let recovered_ms = playground.injections.last().map_or(0, |last| {
        last.from_ms + recovery_ms(round, last.situation) + discovery_ms(playground, round)
    });
    let warm_up_ms = WARM_UP.0 / 1000;
    recovered_ms.clamp(warm_up_ms, ROUND_MS_MAX - warm_up_ms)
}

/// With a sloppy quorum: how much later the last coordinator may notice a split. A coordinator's timeout for a machine starts only
/// with its first request to that machine, and requests are rare while each one runs into the client's timeout.
fn discovery_ms(playground: &Playground, round: &Scenario) -> u64 {
    let settings = &round.settings;
    let is_split = playground.situation() == Situation::NetworkSplits;
    if is_split && settings.sloppy {
        settings.doubt_after_us.min(8 * settings.client_timeout_us) / 1000
    } else {
        0
    }
}

/// The document with a later end, if that is needed to count ten seconds of what follows the last injection.
fn lengthened(playground: &Playground, fault_free: &Scenario) -> Option<Json> {
    let length_s = (steady_from_ms(playground, fault_free) + WARM_UP.0 / 1000).div_ceil(1000);
    if length_s <= ROUND_S || 1_000_000 * length_s <= fault_free.limits.time.0 {
        return None;
    }
    let mut document = fault_free.document.clone();
    document["limits"]["time_ms"] = json!(1000 * length_s);
    document["limits"]["records"] = json!(RECORDS_MAX * length_s / ROUND_S);
    for (index, all) in steps(playground.seed, length_s).into_iter().enumerate() {
        let pointer = format!("/clients/{index}/does");
        if let Some(Json::Array(existing)) = document.pointer_mut(&pointer) {
            existing.extend(all.into_iter().skip(existing.len()));
        }
    }
    Some(document)
}

/// The steps of Alice, Bob and Carol for a round of this length. They are the same in every mode.
fn steps(seed: u64, length_s: u64) -> [Vec<Json>; 3] {
    // Each round has the next seed, so this counts the rounds since the page was opened.
    let round_number = seed.wrapping_sub(Playground::default().seed);
    let first_question = round_number % NUMBERED_ROUNDS * ROUND_S + 1;
    let reload = |wait_ms: u64| json!({ "wait_ms": wait_ms, "read": ["question", "answer"] });
    let (mut alice, mut bob) = (Vec::new(), Vec::new());
    for index in 0..length_s {
        let number = first_question + index;
        let asking_step = alice.len();
        // The user's actions are timed from Alice's first step, so that begins at 0.
        let wait_ms = if index == 0 {
            0
        } else {
            BEFORE_QUESTION.ms(seed, index)
        };
        alice.push(json!({ "wait_ms": wait_ms, "write": { "question": number } }));
        alice.push(reload(BEFORE_OWN_READ.ms(seed, index)));
        bob.push(json!({
            "after": { "client": "Alice", "step": asking_step },
            "wait_ms": BEFORE_ANSWER.ms(seed, index),
            "write": { "answer": number },
        }));
    }
    let reloads = 0..RELOADS_PER_S * length_s;
    let carol = Vec::from_iter(reloads.map(|index| reload(BEFORE_RELOAD.ms(seed, index))));
    [alice, bob, carol]
}

/// A kind of pause: its range in milliseconds, and a salt for its hash.
struct Pause(Range<u64>, u64);

const BEFORE_QUESTION: Pause = Pause(600..1000, 3);
const BEFORE_OWN_READ: Pause = Pause(20..400, 1);
const BEFORE_ANSWER: Pause = Pause(20..100, 2);
const BEFORE_RELOAD: Pause = Pause(100..350, 1);

impl Pause {
    /// The length of a round's `index`-th such pause. Fibonacci hashing covers the range evenly, so even one round is typical.
    fn ms(&self, seed: u64, index: u64) -> u64 {
        let Pause(range, salt) = self;
        let key = seed.wrapping_mul(range.end).wrapping_add(salt * index);
        let top_16_bits = key.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 48;
        range.start + ((top_16_bits * (range.end - range.start)) >> 16)
    }
}
