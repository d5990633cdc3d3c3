//! *Unsure* promises: consistency guarantees that no run of a survey has broken, but that the real system can break in ways that
//! the model lacks. A table that said "broken in 0 % of the runs" would suggest that they hold.

use replication::promise::Promise;
use replication::survey::Survey;
use text::tr;

use super::figures::{PROMISES, promise_stats};
use super::{Cell, RowGroup};

/// Returns the unsure promises. `beyond_model` are those that the real system can break in ways that the model lacks.
pub fn unsure_promises(survey: &Survey, beyond_model: &[Promise]) -> Vec<Promise> {
    // Counts the runs that tested a promise (`tests`) and that broke it (`hits`). Lost writes have their own count, if measured.
    let broken_runs = |promise: &Promise| match *promise {
        Promise::NoAckedWriteLost if survey.asked.losses => Some(&survey.lost_writes.some),
        promise => Some(&promise_stats(survey, promise)?.runs),
    };
    let is_unbroken = |promise: &Promise| {
        broken_runs(promise).is_some_and(|runs| runs.tests > 0 && runs.hits == 0)
    };
    beyond_model.iter().copied().filter(is_unbroken).collect()
}

/// Writes "unsure" into the cells of a table that say how often such promises break. `unsure` lists them for each column.
pub fn mark_unsure(groups: &mut [RowGroup], unsure: &[Vec<Promise>]) {
    for row in groups.iter_mut().flat_map(|group| &mut group.rows) {
        // The rows that say how often a promise is broken all have the label of the one figure in `PROMISES`. The rows about lost
        // writes are marked too.
        let is_verdict = |promise: &Promise| {
            row.label() == PROMISES[0].label || *promise == Promise::NoAckedWriteLost
        };
        let Some(promise) = row.promise.filter(is_verdict) else {
            continue;
        };
        for (cell, unsure) in row.cells.iter_mut().zip(unsure) {
            if !cell.value.is_empty() && unsure.contains(&promise) {
                *cell = Cell::plain(tr!("unsure").to_owned());
            }
        }
    }
}
