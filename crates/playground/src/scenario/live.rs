//! The scenario of one round of live traffic.

use std::ops::Range;

use replication::primitives::ids::NodeId;
use serde_json::{Value as Json, json};

use super::Round;
use super::entries::When;
use crate::{Mode, Playground, TimedAction};

/// The length of a round.
const ROUND_MS: u64 = 30_000;
/// When the faults of earlier rounds strike. A failover is over before the warm-up is.
const EARLIER_FAULTS_MS: u64 = 3_000;
/// Enough steps to fill a round, even without any delay.
const QUESTIONS: u64 = 30;
const RELOADS: u64 = 120;
/// Enough for twelve copies that all answer each read.
const RECORDS_MAX: u32 = 100_000;
/// The questions' numbers rise from round to round. After this many they start again, so three digits are enough.
const NUMBERED_ROUNDS: u64 = 32;

/// Writes the clients, the settings and the limits.
pub(super) fn write(playground: &Playground, document: &mut Json) {
    document["clients"] = clients(playground.seed);
    playground.setup.write(playground.version, document);
    // Nothing may time out only because of the lag.
    let patience_ms = 8 * u64::from(playground.setup.lag_ms);
    document["network"]["client_timeout_ms"] = json!(patience_ms.max(2_000));
    document["reads"]["policy"] = json!("any");
    document["limits"] = json!({ "time_ms": ROUND_MS, "records": RECORDS_MAX });
    let protocol = &mut document["protocol"];
    match playground.setup.mode {
        Mode::Leaderless => protocol["doubt_after_ms"] = json!(patience_ms.max(5_000)),
        Mode::MultiLeader => {}
        // In a single log, no answer could overtake its question.
        _ => protocol["partitions"] = json!(2),
    }
}

/// Adds the visitor's actions. Their triggers count from time 0.
pub(super) fn add_script(playground: &Playground, round: &mut Round) {
    let mut script = Vec::new();
    for TimedAction { when, action } in &playground.actions {
        let when = when.map_or(When::AtMs(EARLIER_FAULTS_MS), |trigger| {
            When::AtUs(trigger.wait_us)
        });
        script.push(action.round_entry(&round.scenario, when, &|| NodeId(0)));
    }
    if !script.is_empty() {
        round.set_script(&round.scenario.document.clone(), script, playground.version);
    }
}

/// The steps of Alice, Bob and Carol. They are the same in every mode.
fn clients(seed: u64) -> Json {
    // Each round has the next seed, so this counts the rounds since the page was opened.
    let round_number = seed.wrapping_sub(Playground::default().seed);
    let first_question = round_number % NUMBERED_ROUNDS * QUESTIONS + 1;
    let reload = |wait_ms: u64| json!({ "wait_ms": wait_ms, "read": ["question", "answer"] });
    let (mut alice, mut bob) = (Vec::new(), Vec::new());
    for index in 0..QUESTIONS {
        let number = first_question + index;
        let asking_step = alice.len();
        // The visitor's actions are timed from Alice's first step, so that begins at 0.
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
    let carol = Vec::from_iter((0..RELOADS).map(|index| reload(BEFORE_RELOAD.ms(seed, index))));
    let client = |name: &str, steps: Vec<Json>| {
        Json::from_iter([("name", Json::from(name)), ("does", steps.into())])
    };
    Json::from([
        client("Alice", alice),
        client("Bob", bob),
        client("Carol", carol),
    ])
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
