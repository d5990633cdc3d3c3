//! Finds a solution of an exercise, so that its file needs no answer.

use std::sync::Arc;

use serde_json::Value as Json;

use super::locks::Locks;
use super::open::{self, Changes, OpenSettings};
use super::whole_at;
use crate::fixes::search::Given;
use crate::fixes::verdict::Verdict;
use crate::scenario::Scenario;

/// The most ways to change the settings that are tried, and how many events their runs may have together.
const LIMIT: (usize, u64) = (2_000, 100_000_000);

/// What a search without a solution has tried.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Unsolved {
    /// The JSON pointers of the open settings.
    pub open: Vec<String>,
    /// How many ways to change them were run.
    pub tried: usize,
    /// Whether these were all ways. Of a number with a wide range, only the steps of a scale are tried.
    pub is_complete: bool,
}

/// Changes of open settings that reach the goal, as JSON pointers and values. The settings in `knobs` and `least` are
/// tried first, and fewer changes before more.
///
/// # Errors
/// If it finds none.
pub fn solve(exercise: &Scenario) -> Result<Vec<(String, Json)>, Unsolved> {
    let (named, all) = (OpenSettings::named(exercise), OpenSettings::all(exercise));
    let places = named.places();
    let is_further = |way: &Changes| way.iter().any(|(place, _)| !places.contains(place));
    let mut ways = named.ways(LIMIT.0 + 1);
    let further = all.ways(LIMIT.0 + 1 + ways.len());
    ways.extend(further.into_iter().filter(is_further));
    let mut judge = Judge {
        exercise,
        locks: Locks::of(exercise),
        tried: 0,
        events: 0,
    };
    let mut is_complete = ways.len() <= LIMIT.0;
    for way in ways.into_iter().take(LIMIT.0) {
        if judge.events > LIMIT.1 {
            is_complete = false;
            break;
        }
        if let Some(solution) = judge.accepted(way) {
            return Ok(judge.lowered(solution).changes);
        }
    }
    Err(Unsolved {
        open: all.places(),
        tried: judge.tried,
        is_complete,
    })
}

struct Judge<'a> {
    exercise: &'a Scenario,
    locks: Option<Locks>,
    tried: usize,
    events: u64,
}

/// Changes that work, although a setting of `least` may still be too high.
struct Solution {
    changes: Changes,
    scenario: Arc<Scenario>,
}

impl Judge<'_> {
    fn accepted(&mut self, mut changes: Changes) -> Option<Solution> {
        let scenario = Arc::new(open::changed(self.exercise, &mut changes)?);
        if let Some(locks) = &self.locks
            && !locks.changed(self.exercise, &scenario).is_empty()
        {
            return None;
        }
        let seeds = scenario.goal.as_ref()?.seeds;
        let mut verdict = Verdict::new(Arc::clone(&scenario), seeds, false);
        self.tried += 1;
        while let Some(Given::Sample(sample)) = verdict.next_task().map(|task| task.run()) {
            self.events += sample.events();
            verdict.take(sample);
        }
        let is_reached = verdict.missed().is_none();
        is_reached.then_some(Solution { changes, scenario })
    }

    /// Lowers the settings of `least`, until none of them can be one lower.
    fn lowered(&mut self, mut best: Solution) -> Solution {
        let least = self.exercise.goal.iter().flat_map(|goal| &goal.least);
        loop {
            let before = best.changes.clone();
            for place in least.clone() {
                let mut works = whole_at(&best.scenario, place).unwrap_or(0);
                // The first try is one lower, because that mostly fails. Then the range is halved.
                let (mut lowest, mut next) = (0, works.saturating_sub(1));
                while lowest < works {
                    let mut changes = best.changes.clone();
                    changes.retain(|(other, _)| other != place);
                    changes.push((place.clone(), next.into()));
                    match self.accepted(changes) {
                        Some(lower) => (best, works) = (lower, next),
                        None => lowest = next + 1,
                    }
                    next = lowest.midpoint(works);
                }
            }
            if best.changes == before {
                return best;
            }
        }
    }
}
