//! One leader: who takes over, and how an old leader is kept from going on.

use replication::scenario::Fencing;
use serde_json::{Value as Json, json};

use super::parts::{Board, Dial, Knob, KnobChange, Pick, Slider, Switch, counted, ms};
use super::regions::region_list;

const PROMOTION: Pick = Pick {
    id: "promotion",
    legend: "Who promotes a follower",
    pointer: "/protocol/promotion",
    starts_new_run: true,
    options: &[
        (
            "majority",
            "A majority",
            "The replicas vote. A new leader needs more than half of all votes. No replica votes for a log that is older than \
             its own.",
        ),
        (
            "reachable",
            "A manager",
            "A failover manager takes the most caught-up follower that it can reach. It can’t ask the others, so even a write \
             that a majority has may be lost.",
        ),
    ],
    means: None,
};

const REPLACED: Pick = Pick {
    id: "replaced-leader",
    legend: "A replaced leader that comes back",
    pointer: "/protocol/replaced_leader",
    starts_new_run: false,
    options: &[
        (
            "follows",
            "Follows",
            "It discards what the new leader does not have, and follows it. Tools like Patroni make it do so.",
        ),
        (
            "goes_on",
            "Goes on",
            "It goes on taking writes, as in PostgreSQL and MySQL, until somebody stops it and rebuilds its data.",
        ),
    ],
    means: None,
};

const LEASES: &[Dial] = &[
    Dial {
        id: "lease",
        name: "Lease",
        pointer: "/protocol/fencing/lease_ms",
        places: &[50, 100, 150, 200, 300, 500, 750, 1000, 2000, 5000],
        parts: 1,
        written: ms,
        default: 300,
        null: None,
        note: "If no majority answers for this long, the leader stops saying “done” and answering reads. Set this above the time between two heartbeats.",
    },
    Dial {
        id: "clock-error",
        name: "Allowed for clocks",
        pointer: "/protocol/fencing/clock_error_ms",
        places: &[0, 10, 20, 50, 100, 200, 500, 1000],
        parts: 1,
        written: ms,
        default: 50,
        null: None,
        note: "A new leader waits for the lease plus this long before its first “done”.",
    },
];

const DETECTION: &[Dial] = &[
    Dial {
        id: "failure-timeout",
        name: "Leader considered down after",
        pointer: "/protocol/failure_timeout_ms",
        places: &[
            150, 200, 300, 400, 600, 800, 1000, 1500, 2000, 3000, 5000, 10_000, 15_000, 20_000,
            30_000, 60_000,
        ],
        parts: 1,
        written: ms,
        default: 400,
        null: None,
        note: "A slow or paused leader looks the same as one that is down.",
    },
    Dial {
        id: "heartbeat",
        name: "A heartbeat every",
        pointer: "/protocol/heartbeat_ms",
        places: &[20, 50, 100, 150, 200, 300, 500, 1000],
        parts: 1,
        written: ms,
        default: 100,
        null: None,
        note: "",
    },
];

pub fn knobs(board: &Board) -> Knob {
    let about = [
        "/protocol/promotion",
        "/protocol/managers",
        "/protocol/manager_region",
        "/protocol/replaced_leader",
        "/protocol/fencing",
        "/protocol/failure_timeout_ms",
        "/protocol/heartbeat_ms",
    ];
    let mut knobs = vec![board.pick(&PROMOTION)];
    if board.structure().manager().is_some() {
        knobs.push(managers(board));
        knobs.extend(manager(board));
        knobs.push(board.pick(&REPLACED));
    }
    knobs.push(fencing(board));
    if let Some(Fencing {
        lease_us,
        clock_error_us,
    }) = board.settings.fencing
    {
        let leases = LEASES.iter().zip([lease_us, clock_error_us]);
        knobs.extend(leases.map(|(dial, us)| board.dial_at(dial, us / 1000)));
    }
    knobs.extend(DETECTION.iter().map(|dial| board.dial(dial)));
    board.fold("Failover", &about, knobs)
}

/// The leases that a visitor gets by turning fencing on.
pub fn usual_leases(board: &Board) -> Json {
    let usual = Fencing::usual(board.settings.heartbeat_us);
    json!({ "lease_ms": usual.lease_us / 1000, "clock_error_ms": usual.clock_error_us / 1000 })
}

fn fencing(board: &Board) -> Knob {
    let is_on = board.settings.fencing.is_some();
    let fencing = match is_on {
        true => Json::Bool(false),
        false => usual_leases(board),
    };
    let mut changes = vec![("/protocol/fencing".to_owned(), fencing)];
    // Without leases no leader can read by one.
    if is_on && board.text("/reads/leader") == Some("lease") {
        changes.push(("/reads/leader".to_owned(), "local".into()));
    }
    Knob::Switch(Switch {
        id: "fencing".to_owned(),
        name: "Stop old leaders (fencing)".to_owned(),
        is_on,
        note: "If this is off, a replaced leader that does not know it yet goes on saying “done”. If it is on, it may do so only while it holds a lease.",
        is_told: board.told(&["/protocol/fencing"]),
        change: KnobChange::Set(changes),
    })
}

/// How many failover managers there are.
fn managers(board: &Board) -> Knob {
    let pointer = "/protocol/managers";
    let count = board.structure().managers.into();
    let change = |count: u32| KnobChange::renew(pointer, count);
    Knob::Slider(Slider {
        starts_new_run: true,
        is_told: board.told(&[pointer]),
        note: Some(
            "If there are several, most of them must agree that the leader can’t be reached."
                .to_owned(),
        ),
        ..counted("managers", "Failover managers", (1, 3), count, change)
    })
}

/// With regions, the one in which the failover manager stands.
fn manager(board: &Board) -> Option<Knob> {
    let pointer = "/protocol/manager_region";
    let regions = &board.scenario.names.regions;
    let first = regions.first().filter(|_| regions.len() > 1)?;
    let chosen = board.text(pointer).unwrap_or(first);
    let list = region_list(
        board,
        "manager-region",
        "Place of the manager",
        pointer,
        chosen,
    );
    Some(Knob::List(list))
}
