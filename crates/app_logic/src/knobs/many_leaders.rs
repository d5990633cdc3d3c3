//! Many leaders: how conflicts are resolved, who sends to whom, and where a write goes.

use replication::scenario::fields;
use text::msg;

use super::parts::{Board, Knob};

/// The knobs about writes.
pub fn knobs(board: &Board) -> Vec<Knob> {
    board.knobs(&[
        &fields::CONFLICTS,
        &fields::TOPOLOGY,
        &fields::CAUSAL_DELIVERY,
        &fields::WRITE_TO_HOME,
    ])
}

/// The groups that only many leaders have in this form.
pub fn groups(board: &Board) -> Vec<Knob> {
    let mut disks = board.knobs(&[&fields::DISK_MS, &fields::FLUSH_MS, &fields::APPLY_MS]);
    disks.extend(board.options(false));
    let mut groups = vec![Knob::Group(
        msg!(context: "group of settings", "Disks"),
        disks,
    )];
    let timers = super::failover::timers(board);
    if !timers.is_empty() {
        groups.push(Knob::Group(
            msg!(context: "group of settings", "Failover"),
            timers,
        ));
    }
    groups
}
