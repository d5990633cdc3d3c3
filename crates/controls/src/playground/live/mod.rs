//! Live traffic: Alice asks numbered questions and reloads, Bob answers them, and Carol keeps reloading.
//!
//! Nothing is staged: no message is delayed and no read is routed. The traffic is a sequence of rounds with consecutive
//! seeds. Each begins with a warm-up that is not played, so the stage and the lanes are never empty.

mod lanes;
mod summary;
#[cfg(test)]
mod tests;

use replication::fixes::{self, Fix, RealSystem};
use replication::primitives::time::SimTime;
use replication::promise::PromiseId;
use replication::run::Run;
use serde_json::{Value as Json, json};

use super::{Mode, Playground, PlaygroundScene, Rates};
pub use lanes::{Lanes, Request, RequestResult};
pub use summary::{caption, lane_name, mode_summary};

/// The rounds behind a complete rate.
pub const SEEDS: u32 = 40;
/// Where playback of a round begins. The lanes show as much of the past.
pub const WARM_UP: SimTime = SimTime(10_000_000);
/// The length of a round.
pub(super) const ROUND_MS: u64 = 30_000;
/// When the faults of earlier rounds strike. A failover is over before the warm-up is.
pub(super) const EARLIER_FAULTS_MS: u64 = 3_000;
/// Enough steps to fill a round, even without any delay.
const QUESTIONS: u64 = 30;
const RELOADS: u64 = 120;
/// Enough for twelve copies that all answer each read.
const RECORDS_MAX: u32 = 100_000;
/// The textbook's fixes, which are offered first.
const TEXTBOOK_FIXES: [(PromiseId, &str); 3] = [
    (PromiseId::ReadYourWrites, "leader_reads"),
    (PromiseId::MonotonicReads, "sticky"),
    (PromiseId::ConsistentPrefix, "one_partition"),
];

impl Playground {
    /// Whether its scene is live traffic.
    pub fn is_live(&self) -> bool {
        self.scene == PlaygroundScene::Live
    }

    /// The round of live traffic after this one: it has the next seed, and the faults that are not repaired.
    #[must_use]
    pub fn next_round(&self) -> Self {
        Playground {
            seed: (self.seed + 1) % replication::scenario::limits::INTEGER_MAX,
            ..self.with_lasting_faults()
        }
    }
}

/// The three people. They are the same in every mode.
pub(super) fn people(seed: u64) -> Json {
    // Multiples of the golden ratio cover a range evenly, so even one round has typical pauses.
    let pause_ms = |step: u64, least: u64, most: u64| {
        let fraction = seed
            .wrapping_mul(most)
            .wrapping_add(step)
            .wrapping_mul(0x9E37_79B9_7F4A_7C15)
            >> 48;
        least + ((fraction * (most - least)) >> 16)
    };
    // The numbers rise from round to round, until they would need four digits.
    let first = seed.wrapping_sub(Playground::default().seed) % 32 * QUESTIONS + 1;
    let reload = |wait_ms: u64| json!({ "wait_ms": wait_ms, "read": ["question", "answer"] });
    let (mut alice, mut bob) = (Vec::new(), Vec::new());
    for step in 0..QUESTIONS {
        // The visitor's actions are timed from Alice's first step, so that begins at 0.
        let wait_ms = if step == 0 {
            0
        } else {
            pause_ms(3 * step, 600, 1000)
        };
        alice.extend([
            json!({ "wait_ms": wait_ms, "write": { "question": first + step } }),
            reload(pause_ms(step, 20, 400)),
        ]);
        bob.push(json!({ "after": { "client": "Alice", "step": 2 * step }, "wait_ms": pause_ms(2 * step, 20, 100), "write": { "answer": first + step } }));
    }
    let carol = Vec::from_iter((0..RELOADS).map(|step| reload(pause_ms(step, 100, 350))));
    let person = |(name, steps): (&str, Vec<Json>)| {
        Json::from_iter([("name", Json::from(name)), ("does", steps.into())])
    };
    [("Alice", alice), ("Bob", bob), ("Carol", carol)]
        .map(person)
        .into_iter()
        .collect()
}

/// Writes the settings in which live traffic differs from a payment.
pub(super) fn write_settings(playground: &Playground, document: &mut Json) {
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

/// The first fix that guarantees a promise, while requests still succeed. After a visitor's faults there may be none. Then the
/// judge of fixes decides.
pub fn fix_for(playground: &Playground, run: &dyn Run, promise: PromiseId) -> Option<Fix> {
    let lane = scene::PICTURED.iter().position(|own| *own == promise)?;
    let system = RealSystem::of(run.scenario()).keeping(promise);
    let (first, others): (Vec<_>, Vec<_>) = fixes::candidates_in(run, promise)
        .into_iter()
        .partition(|fix| TEXTBOOK_FIXES.contains(&(promise, &fix.id)));
    let measure = |playground: &Playground| Rates::measure(playground, 3);
    let failed = measure(playground).failed().part;
    first
        .into_iter()
        .chain(others)
        .filter(|fix| system.lacking(fix).is_none())
        .find(|fix| {
            playground.with_fix(fix).is_ok_and(|fixed| {
                let rates = measure(&fixed);
                let is_tested =
                    rates.lanes[lane].whole > 0 && (failed > 0 || rates.failed().part == 0);
                is_tested && rates.guaranteed[lane]
            })
        })
        .or_else(|| {
            playground.actions.first()?;
            fixes::first_advice(
                run.scenario(),
                run.seed(),
                promise,
                run.records().len() as u64,
            )
            .filter(|fix| playground.with_fix(fix).is_ok())
        })
}
