//! Many leaders: how conflicts are resolved, who sends to whom, and where a write goes.

use replication::scenario::fields;

use super::parts::{Board, Knob, fold};

pub fn knobs(board: &Board) -> Vec<Knob> {
    let mut knobs = vec![board.knob(&fields::CONFLICTS)];
    // With one order of all writes, every leader takes part, so the topology does not matter.
    if !board.structure().has_one_log() {
        knobs.push(board.knob(&fields::TOPOLOGY));
        knobs.push(board.knob(&fields::CAUSAL_DELIVERY));
    }
    let mut folded = vec![
        board.knob(&fields::DISK_MS),
        board.knob(&fields::FLUSH_MS),
        board.knob(&fields::APPLY_MS),
    ];
    folded.extend(board.options(false));
    let mut folds = vec![fold("Disks and applying", folded)];
    if board.structure().has_one_log() {
        folds.push(fold("Failover", super::failover::timers(board).into()));
    }
    knobs.extend([board.knob(&fields::WRITE_TO_HOME), Knob::Folds(folds)]);
    knobs
}
