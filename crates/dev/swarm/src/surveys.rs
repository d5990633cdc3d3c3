//! Holds a survey against the ordinary run. A survey takes shortcuts, and each new option could be missing from them.

use std::sync::Arc;

use replication::measure::measure_run;
use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::Scenario;
use replication::survey::{Asked, Surveyor};
use serde_json::json;

use crate::judge::SeedResults;

/// One seed in so many is surveyed, since that takes two more runs.
const EVERY: u64 = 4;

pub const MUST_OCCUR: &[&str] = &["held to: a survey counts what the run counts"];

pub fn judge(scenario: &Scenario, seed: u64, outcomes: &mut SeedResults) {
    // The first entry of a script ends the shortcuts.
    let calm = [("/script", json!([])), ("/limits/time_ms", json!(3_000))];
    let Some(Ok(calm)) = seed
        .is_multiple_of(EVERY)
        .then(|| scenario.with_all(calm).map(Arc::new))
    else {
        return;
    };
    let mut surveyor = Surveyor::new(&calm, Asked::all());
    surveyor.add(seed..seed + 1);
    let (survey, mut run) = (surveyor.survey(), run::open(calm, seed));
    run.seek(SimTime(u64::MAX));
    let metrics = measure_run(run.as_ref());
    let mut counts = Vec::new();
    // A run counts the stale reads of the warm-up too, which a survey may leave out.
    if !survey.premises.settling.is_some_and(|it| it.is_left_out) {
        counts.push(("stale reads", survey.stale.hits, metrics.stale_reads));
    }
    for of in &survey.promises {
        let (name, verdict) = (of.promise.name(), run.verdict(of.promise));
        counts.extend([
            (name, of.tested, verdict.checked),
            (name, of.violations, verdict.violations),
        ]);
    }
    outcomes.held_to.push("a survey counts what the run counts");
    let differing = counts
        .into_iter()
        .filter(|(_, surveyed, ran)| *surveyed != u64::from(*ran));
    let wrong =
        |(name, surveyed, ran)| format!("{name}: the survey counts {surveyed}, and the run {ran}");
    outcomes.wrong.extend(differing.map(wrong));
}
