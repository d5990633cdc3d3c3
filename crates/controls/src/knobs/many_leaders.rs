//! Many leaders: how conflicts are resolved, who sends to whom, and where a write goes.

use replication::scenario::fields;
use text::msg;

use super::parts::{Board, Knob};

/// The knobs about writes.
pub fn knobs(board: &Board) -> Vec<Knob> {
    let mut knobs = vec![board.knob(&fields::CONFLICTS)];
    // With one order of all writes, every leader takes part, so the topology does not matter.
    if !board.structure().has_one_log() {
        knobs.push(board.knob(&fields::TOPOLOGY));
        knobs.push(board.knob(&fields::CAUSAL_DELIVERY));
    }
    knobs.push(board.knob(&fields::WRITE_TO_HOME));
    knobs
}

/// The groups that only many leaders have in this form.
pub fn groups(board: &Board) -> Vec<Knob> {
    let mut disks = vec![
        board.knob(&fields::DISK_MS),
        board.knob(&fields::FLUSH_MS),
        board.knob(&fields::APPLY_MS),
    ];
    disks.extend(board.options(false));
    let mut groups = vec![Knob::Group(
        msg!(context: "group of settings", "Disks"),
        disks,
    )];
    if board.structure().has_one_log() {
        groups.push(Knob::Group(
            msg!(context: "group of settings", "Failover"),
            super::failover::timers(board).into(),
        ));
    }
    groups
}
