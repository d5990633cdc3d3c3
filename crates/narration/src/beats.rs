//! The key moments of a story, at which the player can stop.

use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;
use replication::run::Run;
use run_index::{first_relevant_violations, is_cluster_change};

use crate::index::NarrationIndex;
use crate::story_lines::{has_own_lines, timed_lines};

/// Something this close to another moment is seen with it, so it gets no stop of its own. In microseconds.
const NEAR_US: u64 = 200_000;

/// The key moments of a run, as far as it is known: the start, each new line of the narration, the first violation of
/// each promise that the story is about, and the end. If there is no narration, as after a visitor's change, the list
/// also has each crash and restart, each cut and healed link, and each new leader.
pub fn beats(run: &dyn Run, index: &NarrationIndex) -> Vec<SimTime> {
    let records = run.records();
    let broken = first_relevant_violations(run)
        .filter_map(|violation| Some(records.get(violation.at.index())?.at));
    let turns = index
        .events
        .state_changes()
        .iter()
        .filter_map(|seq| records.get(seq.index()))
        .filter(|record| !has_own_lines(run, index) && is_cluster_change(&record.kind))
        .map(|record| record.at);
    let end = run.ended().map(|(_, at)| at);
    let mut beats: Vec<SimTime> = std::iter::once(SimTime::ZERO)
        .chain(timed_lines(run, index).into_iter().map(|(at, _)| at))
        .chain(broken)
        .chain(turns)
        .chain(end)
        .collect();
    sort_by_key(&mut beats, |at| (0, at.0));
    beats.dedup();
    beats
}

/// The key moments of two runs that share a cursor: those of the first run, the moment at which the runs diverge, and
/// those of the second run that are not close to one of these.
pub fn beats_of_both(
    first: Vec<SimTime>,
    parting: Option<SimTime>,
    second: Vec<SimTime>,
) -> Vec<SimTime> {
    let mut beats = first;
    for beat in parting.into_iter().chain(second) {
        if beats.iter().all(|other| other.0.abs_diff(beat.0) > NEAR_US) {
            beats.push(beat);
        }
    }
    sort_by_key(&mut beats, |at| (0, at.0));
    beats
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replication::run;
    use replication::scenario::Scenario;

    use super::*;

    fn beats_of(scenario: Scenario) -> Vec<u64> {
        let seed = scenario.seed;
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        let mut index = NarrationIndex::default();
        index.update(run.as_ref());
        let beats = beats(run.as_ref(), &index);
        beats.into_iter().map(|at| at.0).collect()
    }

    #[test]
    fn of_two_runs_what_happens_at_about_one_time_is_one_stop() {
        let ms = |all: &[u64]| all.iter().map(|ms| SimTime(ms * 1_000)).collect::<Vec<_>>();
        let both = |parting: &[u64]| {
            let parting = ms(parting).first().copied();
            beats_of_both(
                ms(&[0, 1_000, 1_100, 9_000]),
                parting,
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
        let narrated = beats_of(scenario.clone());
        scenario.narration.clear();
        let bare = beats_of(scenario);
        let near = |beats: &[u64]| beats.iter().any(|at| at.abs_diff(crash_us) < 2_000);
        assert!(near(&narrated) && near(&bare), "{narrated:?} {bare:?}");
        assert!(bare.len() > 4, "{bare:?}");
        assert_eq!(bare.first(), Some(&0));
        assert_eq!(bare.last(), narrated.last());
    }
}
