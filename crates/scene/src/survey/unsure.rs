//! Promises that no run has broken, but that the real system can break. "0 %" would count them as kept.

use replication::promise::Promise;
use replication::survey::Survey;
use text::tr;

use super::figures::{PROMISES, stats};
use super::{Cell, RowGroup};

/// Those of the promises `beyond` the model that these runs have tested and never broken.
pub fn unsure_in(survey: &Survey, beyond: &[Promise]) -> Vec<Promise> {
    let runs = |promise: &Promise| match *promise {
        Promise::NoAckedWriteLost if survey.asked.losses => Some(&survey.lost_writes.some),
        promise => Some(&stats(survey, promise)?.runs),
    };
    let is_unbroken =
        |promise: &Promise| runs(promise).is_some_and(|runs| runs.tests > 0 && runs.hits == 0);
    beyond.iter().copied().filter(is_unbroken).collect()
}

/// Writes "unsure" into the cells of a table that say how often such promises break. `unsure` has them for each column.
pub fn mark_unsure(groups: &mut [RowGroup], unsure: &[Vec<Promise>]) {
    for row in groups.iter_mut().flat_map(|group| &mut group.rows) {
        let is_verdict = |promise: &Promise| {
            row.id.0 == PROMISES[0].label || *promise == Promise::NoAckedWriteLost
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
