//! One leader: whether the replicas form a chain, and the few settings that a chain has.

use replication::scenario::fields;
use text::{msg, tr};

use super::failover;
use super::parts::{Board, Knob, KnobChange, Switch};
use crate::scenario_changes::reshape::Reshape;

pub fn switch(board: &Board) -> Knob {
    let is_on = board.scenario.is_chain();
    Knob::Switch(Switch {
        id: "chain".to_owned(),
        name: tr!("The copies form a chain").to_owned(),
        is_on,
        note: tr!(
            "Chain replication: each copy passes a write to the next. The last one says “done”, and answers reads. Starts a new run."
        ),
        is_told: board.is_told(&fields::CHAIN),
        change: KnobChange::Reshape(Reshape::Chain(!is_on)),
    })
}

/// The groups that only a chain has in this form.
pub fn groups(board: &Board) -> Vec<Knob> {
    let mut repair = failover::timers(board);
    repair.extend(board.knobs(&[&fields::NOTICE_CRASHES]));
    repair.extend(failover::manager(board));
    let disks = board.knobs(&[&fields::DISK_MS, &fields::FLUSH_MS, &fields::APPLY_MS]);
    vec![
        Knob::Group(msg!(context: "group of settings", "Failover"), repair),
        Knob::Group(msg!(context: "group of settings", "Disks"), disks),
    ]
}
