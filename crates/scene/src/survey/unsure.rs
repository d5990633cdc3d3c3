//! *Unsure* promises: consistency guarantees that no run of a survey has broken, but that the real system can break in ways that
//! the model lacks. "0 %" would count them as kept.

use replication::promise::Promise;
use replication::survey::Survey;
use text::tr;

use super::figures::{PROMISES, promise_stats};
use super::{Cell, RowGroup};

/// Returns those of the promises `beyond_model` that the survey has tested and never seen broken.
pub fn unsure_promises(survey: &Survey, beyond_model: &[Promise]) -> Vec<Promise> {
    let broken_runs = |promise: &Promise| match *promise {
        Promise::NoAckedWriteLost if survey.asked.losses => Some(&survey.lost_writes.some),
        promise => Some(&promise_stats(survey, promise)?.runs),
    };
    let is_unbroken = |promise: &Promise| {
        broken_runs(promise).is_some_and(|runs| runs.tests > 0 && runs.hits == 0)
    };
    beyond_model.iter().copied().filter(is_unbroken).collect()
}

/// Writes "unsure" into the cells of a table that say how often such promises break. `unsure` has them for each column.
pub fn mark_unsure(groups: &mut [RowGroup], unsure: &[Vec<Promise>]) {
    for row in groups.iter_mut().flat_map(|group| &mut group.rows) {
        // Whether the row says how often its promise breaks, or is about lost writes.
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
