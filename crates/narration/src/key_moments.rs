//! The key moments of a run: the times at which the player can stop.
//!
//! A *story* is a hand-written scenario, and its *narration* is its captions, or *lines*. A *promise* is a consistency guarantee.

use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::run::Run;
use run_index::{first_relevant_violations, is_cluster_change};

use crate::index::NarrationIndex;
use crate::story_lines::{has_authored_lines, timed_lines};

/// Moments at most this far apart are seen together, so they share one stop.
const MERGE_DISTANCE_US: u64 = 200_000;

/// Returns the key moments of the simulated part of a run, sorted: the start, each line of the narration, the first
/// violation of each promise that the story is about, and the end. If there is no authored narration, as after a
/// visitor's edit, the list also has each crash and restart, each cut and healed link, and each new leader.
pub fn key_moments(run: &dyn Run, index: &NarrationIndex) -> Vec<SimTime> {
    let records = run.records();
    let violations = first_relevant_violations(run)
        .filter_map(|violation| Some(records.get(violation.at.index())?.at));
    let cluster_changes = index
        .events
        .state_changes()
        .iter()
        .filter_map(|seq| records.get(seq.index()))
        .filter(|record| !has_authored_lines(run, index) && is_cluster_change(&record.kind))
        .map(|record| record.at);
    let end = run.ended().map(|(_, at)| at);
    let mut moments: Vec<SimTime> = std::iter::once(SimTime::ZERO)
        .chain(timed_lines(run, index).into_iter().map(|(at, _)| at))
        .chain(violations)
        .chain(cluster_changes)
        .chain(end)
        .collect();
    sort_by_time(&mut moments);
    moments.dedup();
    moments
}

/// Merges the key moments of two runs that are played together: those of the first run, the time at which the runs
/// diverge, and those of the second run that are not close to one of these.
pub fn merge_key_moments(
    first: Vec<SimTime>,
    divergence: Option<SimTime>,
    second: Vec<SimTime>,
) -> Vec<SimTime> {
    let mut moments = first;
    for candidate in divergence.into_iter().chain(second) {
        if moments
            .iter()
            .all(|other| other.0.abs_diff(candidate.0) > MERGE_DISTANCE_US)
        {
            moments.push(candidate);
        }
    }
    sort_by_time(&mut moments);
    moments
}

fn sort_by_time(moments: &mut Vec<SimTime>) {
    // This sort takes a pair of numbers as its key. Only one is needed here.
    sort_by_key(moments, |at| (0, at.0));
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::run;
    use replication::scenario::Scenario;

    use super::*;

    fn moments_of(scenario: Scenario) -> Vec<u64> {
        let seed = scenario.seed;
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        let mut index = NarrationIndex::default();
        index.update(run.as_ref());
        let moments = key_moments(run.as_ref(), &index);
        moments.into_iter().map(|at| at.0).collect()
    }

    #[test]
    fn of_two_runs_what_happens_at_about_one_time_is_one_stop() {
        let ms = |all: &[u64]| all.iter().map(|ms| SimTime(ms * 1_000)).collect::<Vec<_>>();
        let both = |divergence: &[u64]| {
            let divergence = ms(divergence).first().copied();
            merge_key_moments(
                ms(&[0, 1_000, 1_100, 9_000]),
                divergence,
                ms(&[0, 1_150, 4_000, 9_000]),
            )
        };
        assert_eq!(both(&[2_000]), ms(&[0, 1_000, 1_100, 2_000, 4_000, 9_000]));
        assert_eq!(both(&[1_000]), ms(&[0, 1_000, 1_100, 4_000, 9_000]));
        assert_eq!(both(&[]), both(&[1_000]));
    }

    #[test]
    fn where_nobody_narrates_one_stops_at_faults_and_new_leaders() {
        let document = include_bytes!("../../../scenarios/leader-crash-async.json");
        let mut scenario = Scenario::from_bytes(document).unwrap();
        let crash_us = 3_040_000;
        let narrated = moments_of(scenario.clone());
        scenario.narration.clear();
        let bare = moments_of(scenario);
        let near = |moments: &[u64]| moments.iter().any(|at| at.abs_diff(crash_us) < 2_000);
        assert!(near(&narrated) && near(&bare), "{narrated:?} {bare:?}");
        assert!(bare.len() > 4, "{bare:?}");
        assert_eq!(bare.first(), Some(&0));
        assert_eq!(bare.last(), narrated.last());
    }
}
