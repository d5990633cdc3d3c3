//! Finds a solution of an exercise, so that its file needs no answer.
//!
//! A solution changes *open* settings (those that a student may change) so that the exercise's goal is reached. The exercise names
//! some of them: `knobs` get a control, and `least` are to be as low as possible.

use std::sync::Arc;

use serde_json::Value as Json;

use super::grader::{Grader, Refutation};
use super::integer_at;
use super::locks::Locks;
use super::open::{self, Changes, OpenSettings};
use crate::fixes::TaskResult;
use crate::scenario::Scenario;

/// The most combinations of changes that are tried.
const COMBINATIONS_MAX: usize = 2_000;
/// The most events that their runs may have together.
const EVENTS_MAX: u64 = 100_000_000;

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

/// As [`solve`], with the solution's [flaw](super::Attempt::flaw): a timing under which it fails, if no solution does better.
///
/// # Errors
/// If it finds none.
pub fn solve_with_flaw(exercise: &Scenario) -> Result<(Changes, Option<Refutation>), Unsolved> {
    let (named, all) = (OpenSettings::named(exercise), OpenSettings::all(exercise));
    let pointers = named.pointers();
    let is_named = |(pointer, _): &(String, Json)| pointers.contains(pointer);
    let changes_unnamed = |changes: &Changes| !changes.iter().all(is_named);
    // One more than the limit is generated, to tell whether any are left out.
    let mut combinations = named.combinations(COMBINATIONS_MAX + 1);
    let further = all.combinations(COMBINATIONS_MAX + 1 + combinations.len());
    combinations.extend(further.into_iter().filter(changes_unnamed));
    let goal = exercise.goal.as_ref();
    let mut solver = Solver {
        exercise,
        locks: Locks::of(exercise),
        grader: goal.map(|goal| Grader::new(&Arc::new(exercise.clone()), goal)),
        tried: 0,
        events: 0,
    };
    let mut is_complete = combinations.len() <= COMBINATIONS_MAX;
    for changes in combinations.into_iter().take(COMBINATIONS_MAX) {
        if solver.events > EVENTS_MAX {
            is_complete = false;
            break;
        }
        if let Some(solution) = solver.try_changes(changes) {
            let best = solver.minimise(solution);
            let grader = solver.grader.as_mut();
            let flaw = grader.and_then(|grader| grader.luck(&best.scenario));
            return Ok((best.changes, flaw));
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
    /// Grades the exercise with these changes. `None` if they are invalid, change a locked field, or miss the goal.
    fn try_changes(&mut self, mut changes: Changes) -> Option<Solution> {
        let scenario = Arc::new(open::changed(self.exercise, &mut changes)?);
        if let Some(locks) = &self.locks
            && !locks.changed(self.exercise, &scenario).is_empty()
        {
            return None;
        }
        let grader = self.grader.as_mut()?;
        self.tried += 1;
        loop {
            // The grader runs nothing itself. It returns `Err` with each task that it needs, until it has a grade.
            let result = match grader.miss(&scenario) {
                Ok(miss) => return miss.is_none().then_some(Solution { changes, scenario }),
                Err(task) => task.run(),
            };
            if let TaskResult::Sample(sample) = &result {
                self.events += sample.events();
            }
            grader.judge.add_result(result);
        }
    }

    /// Lowers the settings of `least`, until none of them can be one lower.
    fn minimise(&mut self, mut best: Solution) -> Solution {
        let pointers = self.exercise.goal.iter().flat_map(|goal| &goal.least);
        loop {
            let before = best.changes.clone();
            for pointer in pointers.clone() {
                let mut known_good = integer_at(&best.scenario, pointer).unwrap_or(0);
                // The first try is one lower, because that mostly fails. Then the range is halved.
                let (mut lowest, mut next) = (0, known_good.saturating_sub(1));
                while lowest < known_good {
                    let mut changes = best.changes.clone();
                    changes.retain(|(other, _)| other != pointer);
                    changes.push((pointer.clone(), next.into()));
                    match self.try_changes(changes) {
                        Some(lower) => (best, known_good) = (lower, next),
                        None => lowest = next + 1,
                    }
                    next = lowest.midpoint(known_good);
                }
            }
            if best.changes == before {
                return best;
            }
        }
    }
}
