//! Answers questions about the core from outside the page: from its worker, the tests and the benchmarks.

use std::sync::Arc;

use replication::fixes;
use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::{Scenario, limits};
use replication::trace::{self, Kind};
use serde_json::json;

/// A question about a scenario under a seed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question {
    /// The fingerprint of the whole run.
    Fingerprint,
    /// With 0, the full result of the run. Otherwise a summary of the runs under this many seeds, from this one on.
    Trial(u32),
    /// How many messages a second are delivered, with tracing on.
    Messages,
    /// How long a seek takes, measured at this many moments spread over the whole run.
    Seeks(u32),
}

/// Runs a scenario and returns the answer: plain text for the fingerprint, JSON for all others. `now_ms` is the clock.
///
/// # Errors
/// If the scenario or the seed is refused. The text says why.
pub fn answer(
    question: Question,
    document: &str,
    seed: f64,
    now_ms: &dyn Fn() -> f64,
) -> Result<String, String> {
    let scenario = Scenario::from_bytes(document.as_bytes()).map_err(|error| error.to_string())?;
    if seed.fract() != 0.0 || !(0.0..=limits::INTEGER_MAX as f64).contains(&seed) {
        let most = limits::INTEGER_MAX;
        return Err(format!("a seed is a whole number from 0 to {most}"));
    }
    let (scenario, seed) = (Arc::new(scenario), seed as u64);
    let to_its_end = || {
        let mut run = run::open(scenario.clone(), seed);
        run.seek(scenario.limits.time);
        run
    };
    let answer = match question {
        Question::Fingerprint => return Ok(trace::fingerprint(to_its_end().records())),
        Question::Trial(0) => serde_json::to_string(&fixes::trial(&scenario, seed)),
        Question::Trial(seeds) => {
            let seeds = seed..seed + u64::from(seeds);
            serde_json::to_string(&fixes::sample(&scenario, seeds))
        }
        Question::Messages => {
            let began_ms = now_ms();
            let run = to_its_end();
            let ms = now_ms() - began_ms;
            let records = run.records().iter();
            let delivered = records.filter(|record| record.kind == Kind::Delivered);
            let delivered = delivered.count();
            let per_s = delivered as f64 * 1000.0 / ms.max(0.001);
            Ok(json!({ "delivered": delivered, "ms": ms, "per_s": per_s }).to_string())
        }
        Question::Seeks(seeks) => Ok(seeks_in(to_its_end().as_mut(), seeks, now_ms)),
    };
    Ok(answer.expect("plain data can be written"))
}

fn seeks_in(run: &mut dyn Run, seeks: u32, now_ms: &dyn Fn() -> f64) -> String {
    let end = run.now().0;
    let mut times_ms: Vec<f64> = Vec::new();
    for number in 0..seeks.max(1) {
        // Multiples of the golden ratio are spread evenly but not in order, and are the same each time.
        let share = (f64::from(number) * 0.618_033_988_749_895).fract();
        let began_ms = now_ms();
        run.seek(SimTime((end as f64 * share) as u64));
        times_ms.push(now_ms() - began_ms);
    }
    // No time is negative, so the bits of the floats sort like their values.
    sort_by_key(&mut times_ms, |ms| (0, ms.to_bits()));
    let rank =
        |percent: usize| times_ms[(times_ms.len() * percent).div_ceil(100).saturating_sub(1)];
    let answer = json!({
        "p50_ms": rank(50),
        "p99_ms": rank(99),
        "records": run.records().len(),
        "checkpoint_bytes": run.checkpoint_bytes(),
    });
    answer.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::shipped;

    fn ask(question: Question, seed: f64) -> Result<String, String> {
        let document = shipped::one("double-transfer").document.to_string();
        answer(question, &document, seed, &|| 0.0)
    }

    #[test]
    fn a_run_has_a_fingerprint_that_depends_on_its_seed() {
        let of = |seed| ask(Question::Fingerprint, seed).unwrap();
        assert_eq!(of(1.0), of(1.0));
        assert_ne!(of(1.0), of(2.0));
    }

    #[test]
    fn what_is_no_seed_is_refused() {
        for seed in [-1.0, 0.5, f64::NAN, 1e300] {
            assert!(ask(Question::Fingerprint, seed).is_err(), "{seed}");
        }
    }

    #[test]
    fn what_is_measured_can_be_read() {
        for question in [Question::Messages, Question::Seeks(3), Question::Trial(0)] {
            let answer = ask(question, 1.0).unwrap();
            let read: serde_json::Value = serde_json::from_str(&answer).unwrap();
            assert!(read.is_object(), "{answer}");
        }
    }
}
