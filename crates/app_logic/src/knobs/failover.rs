//! One leader: who takes over, and how an old leader is kept from going on.

use replication::scenario::{Fencing, LeaderReads, fields};
use serde_json::{Value as Json, json};
use text::{msg, tr};

use super::parts::{Board, Knob, KnobChange, Slider, Switch, counted};
use super::regions::region_list;

pub fn knobs(board: &Board) -> Knob {
    let mut knobs = board.knobs(&[&fields::PROMOTION]);
    knobs.extend(board.counts(&fields::MANAGERS).then(|| managers(board)));
    knobs.extend(manager(board));
    knobs.extend(board.knobs(&[
        &fields::REPLACED_LEADER,
        &fields::RESTARTED_LEADER,
        &fields::PRE_VOTE,
        &fields::BACKLOG,
        &fields::STEPS_DOWN,
    ]));
    knobs.push(fencing(board));
    if let Some(leases) = board.settings.fencing {
        knobs.push(board.knob_at(&fields::LEASE_MS, leases.lease_us / 1000));
        knobs.extend(board.knobs(&[&fields::CLOCK_ERROR_MS]));
    }
    knobs.extend(timers(board));
    knobs.extend(board.knobs(&[&fields::NOTICE_CRASHES, &fields::CRASH_TIMEOUT_MS]));
    Knob::Group(msg!(context: "group of settings", "Failover"), knobs)
}

/// The failure timeout, and the time between two heartbeats.
pub(super) fn timers(board: &Board) -> Vec<Knob> {
    let mut knobs = board.knobs(&[&fields::FAILURE_TIMEOUT_MS]);
    if board.counts(&fields::HEARTBEAT_MS) {
        knobs.push(board.knob_at(&fields::HEARTBEAT_MS, board.settings.heartbeat_us / 1000));
    }
    knobs
}

/// The leases that a visitor gets by turning fencing on.
pub fn usual_leases(board: &Board) -> Json {
    let usual = Fencing::usual(board.settings.heartbeat_us);
    json!({ "lease_ms": usual.lease_us / 1000, "clock_error_ms": usual.clock_error_us / 1000 })
}

fn fencing(board: &Board) -> Knob {
    let is_on = board.settings.fencing.is_some();
    let fencing = if is_on {
        Json::Bool(false)
    } else {
        usual_leases(board)
    };
    let mut changes = vec![(fields::FENCING.pointer.to_owned(), fencing)];
    // Without leases no leader can read by one.
    if is_on && board.settings.leader_reads == LeaderReads::Lease {
        changes.push((fields::LEADER_READS.pointer.to_owned(), "local".into()));
    }
    Knob::Switch(Switch {
        id: "fencing".to_owned(),
        name: tr!("Stop old leaders (lease)").to_owned(),
        is_on,
        note: tr!(
            "If this is off, a replaced leader that does not know it yet goes on saying “done”. If it is on, it may do so only while it holds a lease."
        ),
        is_told: board.is_told(&fields::FENCING),
        change: KnobChange::Set(changes),
    })
}

/// How many failover managers there are.
fn managers(board: &Board) -> Knob {
    let count = board.structure().managers.into();
    let change = |count: u32| KnobChange::of(&fields::MANAGERS, count);
    Knob::Slider(Slider {
        starts_new_run: true,
        is_told: board.is_told(&fields::MANAGERS),
        note: Some(
            tr!("If there are several, most of them must agree that the leader can’t be reached.")
                .to_owned(),
        ),
        ..counted("managers", tr!("Failover managers"), (1, 3), count, change)
    })
}

/// With regions, the one in which the failover manager stands.
pub(super) fn manager(board: &Board) -> Option<Knob> {
    let pointer = fields::MANAGER_REGION.pointer;
    let regions = &board.scenario.names.regions;
    let has_choice = regions.len() > 1 && board.counts(&fields::MANAGER_REGION);
    let first = regions.first().filter(|_| has_choice)?;
    let written = fields::MANAGER_REGION.written(&board.document);
    let chosen = written.and_then(Json::as_str).unwrap_or(first);
    let list = region_list(
        board,
        "manager-region",
        tr!("Place of the manager"),
        pointer,
        chosen,
    );
    Some(Knob::List(list))
}
