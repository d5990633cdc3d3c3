//! A survey takes shortcuts. Its counts must still be those of ordinary runs.

use std::sync::Arc;

use replication::measure::measure_run;
use replication::promise::{Promise, State};
use replication::scenario::Scenario;
use replication::survey::{Asked, Surveyor};

use super::{assert_none, shipped, small, small_ones, whole};

/// Says what differs. Returns how many promises the runs break, too.
fn compare(name: &str, scenario: &Arc<Scenario>, seeds: u64) -> (Option<String>, u64) {
    let surveyed = |asked| {
        let mut surveyor = Surveyor::new(scenario, asked);
        surveyor.add(0..seeds);
        surveyor.take()
    };
    let runs = Vec::from_iter((0..seeds).map(|seed| whole(scenario, seed)));
    let of_runs = |promise: Promise| {
        let verdicts = || runs.iter().map(|run| run.verdict(promise));
        let broken = verdicts().filter(|it| it.state == State::Broken).count() as u64;
        let tested = verdicts().map(|it| u64::from(it.checked)).sum();
        [
            broken,
            tested,
            verdicts().map(|it| u64::from(it.violations)).sum(),
        ]
    };
    let stale: u64 = runs
        .iter()
        .map(|run| u64::from(measure_run(run.as_ref()).stale_reads))
        .sum();
    let broken = Promise::STANDARD.into_iter().map(|it| of_runs(it)[0]).sum();
    // The less a survey is asked, the sooner it ends a run.
    let one = Asked {
        promises: vec![Promise::ReadYourWrites],
        ..Asked::staleness()
    };
    for survey in [Asked::all(), one, Asked::staleness()].map(surveyed) {
        if survey.stale.hits != stale {
            return (
                Some(format!(
                    "{name}: {} stale reads, and not {stale}",
                    survey.stale.hits
                )),
                broken,
            );
        }
        for of in &survey.promises {
            let (counts, ordinary) = (
                [of.runs.hits, of.tested, of.violations],
                of_runs(of.promise),
            );
            if counts != ordinary {
                let promise = of.promise.name();
                return (
                    Some(format!(
                        "{name}, {promise}: {counts:?}, and not {ordinary:?}"
                    )),
                    broken,
                );
            }
        }
    }
    (None, broken)
}

#[test]
fn a_survey_counts_what_ordinary_runs_count() {
    let shipped = shipped()
        .into_iter()
        .map(|(name, scenario)| compare(&name, &scenario, 3));
    let small = small_ones().map(|it| compare(&format!("number {it}"), &small::scenario(it).0, 4));
    let (wrong, broken): (Vec<_>, Vec<_>) = shipped.chain(small).unzip();
    assert_none(&Vec::from_iter(wrong.into_iter().flatten()));
    assert!(test_support::exceeds(broken.iter().sum::<u64>(), 4_000));
}
