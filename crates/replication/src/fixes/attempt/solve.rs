//! Finds a solution of an exercise, so that its file needs no answer.

use std::sync::Arc;

use serde_json::Value as Json;

use super::grader::{Grader, Refutation};
use super::locks::Locks;
use super::open::{self, Changes, OpenSettings};
use super::whole_at;
use crate::fixes::TaskResult;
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
    solve_with_flaw(exercise).map(|(changes, _)| changes)
}

/// As [`solve`], with the solution's [flaw](super::Attempt::flaw).
///
/// # Errors
/// If it finds none.
pub fn solve_with_flaw(exercise: &Scenario) -> Result<(Changes, Option<Refutation>), Unsolved> {
    let (named, all) = (OpenSettings::named(exercise), OpenSettings::all(exercise));
    let pointers = named.pointers();
    let is_further = |way: &Changes| way.iter().any(|(pointer, _)| !pointers.contains(pointer));
    let mut ways = named.ways(LIMIT.0 + 1);
    let further = all.ways(LIMIT.0 + 1 + ways.len());
    ways.extend(further.into_iter().filter(is_further));
    let mut solver = Solver {
        exercise,
        locks: Locks::of(exercise),
        grader: exercise
            .goal
            .as_ref()
            .map(|goal| Grader::new(&Arc::new(exercise.clone()), goal)),
        tried: 0,
        events: 0,
    };
    let mut is_complete = ways.len() <= LIMIT.0;
    for way in ways.into_iter().take(LIMIT.0) {
        if solver.events > LIMIT.1 {
            is_complete = false;
            break;
        }
        if let Some(solution) = solver.accepted(way) {
            let best = solver.lowered(solution);
            return Ok((
                best.changes,
                solver.grader.and_then(|mut it| it.luck(&best.scenario)),
            ));
        }
    }
    Err(Unsolved {
        open: all.pointers(),
        tried: solver.tried,
        is_complete,
    })
}

struct Solver<'a> {
    exercise: &'a Scenario,
    locks: Option<Locks>,
    grader: Option<Grader>,
    tried: usize,
    events: u64,
}

/// Changes that work, although a setting of `least` may still be too high.
struct Solution {
    changes: Changes,
    scenario: Arc<Scenario>,
}

impl Solver<'_> {
    fn accepted(&mut self, mut changes: Changes) -> Option<Solution> {
        let scenario = Arc::new(open::changed(self.exercise, &mut changes)?);
        if let Some(locks) = &self.locks
            && !locks.changed(self.exercise, &scenario).is_empty()
        {
            return None;
        }
        let grader = self.grader.as_mut()?;
        self.tried += 1;
        loop {
            let result = match grader.miss(&scenario) {
                Ok(miss) => return miss.is_none().then_some(Solution { changes, scenario }),
                Err(task) => task.run(),
            };
            if let TaskResult::Sample(sample) = &result {
                self.events += sample.events();
            }
            grader.judge.take(result);
        }
    }

    /// Lowers the settings of `least`, until none of them can be one lower.
    fn lowered(&mut self, mut best: Solution) -> Solution {
        let least = self.exercise.goal.iter().flat_map(|goal| &goal.least);
        loop {
            let before = best.changes.clone();
            for pointer in least.clone() {
                let mut works = whole_at(&best.scenario, pointer).unwrap_or(0);
                // The first try is one lower, because that mostly fails. Then the range is halved.
                let (mut lowest, mut next) = (0, works.saturating_sub(1));
                while lowest < works {
                    let mut changes = best.changes.clone();
                    changes.retain(|(other, _)| other != pointer);
                    changes.push((pointer.clone(), next.into()));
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
