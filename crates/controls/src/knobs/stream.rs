//! One leader: what the stream carries, when a write becomes visible, and how far back a log reaches.

use replication::primitives::ids::NodeId;
use replication::scenario::{Stream, Visible};
use serde_json::Value as Json;

use super::parts::{Board, Choice, ChoiceOptions, Dial, Knob, KnobChange, Pick, Switch, ms};

const VISIBLE: ChoiceOptions = &[
    (
        "on_append",
        "At once",
        "A replica shows a write as soon as it has it, perhaps before its writer hears “done” (MySQL’s AFTER_COMMIT): it can be \
         seen, and vanish in a failover.",
    ),
    (
        "on_ack",
        "With “done”",
        "The leader shows a write once it may say “done” (MySQL’s AFTER_SYNC); a follower once it has applied it.",
    ),
    (
        "on_commit",
        "Committed",
        "Every replica shows a write only once it knows that a majority has it.",
    ),
];

pub const DISK: Dial = Dial {
    id: "disk",
    name: "Writing to disk takes",
    pointer: "/protocol/disk_ms",
    places: &[0, 1, 2, 5, 10, 20, 50, 100, 200, 500],
    parts: 1,
    written: ms,
    default: 1,
    null: None,
    note: "",
};

pub const FLUSH: Dial = Dial {
    id: "flush",
    name: "Disks flush their cache",
    pointer: "/protocol/flush_ms",
    places: &[0, 100, 200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000],
    parts: 1,
    written: |every| match every {
        0 => "at once".to_owned(),
        every => format!("every {}", ms(every)),
    },
    default: 0,
    null: Some((0, "/protocol/flush_ms")),
    note: "If not “at once”, a replica acknowledges a write that is only in the disk’s cache. If it crashes before the flush, the write is lost there.",
};

pub const APPLY: Dial = Dial {
    id: "apply",
    name: "From disk to visible",
    pointer: "/protocol/apply_ms",
    places: &[0, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000],
    parts: 1,
    written: ms,
    default: 1,
    null: None,
    note: "At a follower: a write can be on its disk before reads there show it.",
};

const STREAM: Pick = Pick {
    id: "stream",
    legend: "What is in the stream",
    pointer: "/protocol/stream",
    starts_new_run: false,
    options: &[
        ("logical", "Rows", ""),
        ("statement", "Statements", ""),
        ("write_ahead_log", "Log bytes", ""),
    ],
    means: Some(|board| scene::stream_words(board.settings.stream)),
};

const LOG: Dial = Dial {
    id: "log-keeps",
    name: "The log keeps",
    pointer: "/protocol/log_keeps",
    places: &[0, 1, 2, 5, 10, 20, 50, 100, 500],
    parts: 1,
    written: |entries| match entries {
        0 => "everything".to_owned(),
        entries => scene::quantity::count(entries, "entry", "entries"),
    },
    default: 0,
    null: Some((0, "/protocol/log_keeps")),
    note: "A follower that is further behind gets a snapshot first.",
};

const SNAPSHOT: Dial = Dial {
    id: "snapshot",
    name: "A snapshot takes longer by",
    pointer: "/protocol/snapshot_ms",
    places: &[0, 50, 100, 200, 500, 1000, 2000, 5000],
    parts: 1,
    written: ms,
    default: 200,
    null: None,
    note: "",
};

pub fn knobs(board: &Board) -> Knob {
    let about = [
        "/protocol/visible",
        "/protocol/apply_ms",
        "/protocol/disk_ms",
        "/protocol/flush_ms",
        "/protocol/stream",
        "/protocol/upgraded",
        "/protocol/log_keeps",
        "/protocol/snapshot_ms",
    ];
    let mut knobs = vec![board.pick(&STREAM)];
    if board.settings.stream == Stream::WriteAheadLog {
        let replicas = board.structure().replicas();
        knobs.extend(replicas.map(|node| upgraded(board, node)));
    }
    knobs.extend([
        visible(board),
        board.dial(&DISK),
        board.dial(&FLUSH),
        board.dial(&APPLY),
        board.dial(&LOG),
    ]);
    if board.settings.log_keeps.is_some() {
        knobs.push(board.dial(&SNAPSHOT));
    }
    board.fold("The log and its stream", &about, knobs)
}

fn visible(board: &Board) -> Knob {
    let chosen = match board.settings.visible {
        Visible::OnAppend => "on_append",
        Visible::OnAck => "on_ack",
        Visible::OnCommit => "on_commit",
    };
    let change =
        |(visible, ..): &(&'static str, _, _)| KnobChange::set("/protocol/visible", *visible);
    Knob::Choice(Choice {
        id: "visible",
        legend: "When do readers see a new write?",
        options: VISIBLE,
        changes: VISIBLE.iter().map(change).collect(),
        chosen: chosen.to_owned(),
        is_told: board.told(&["/protocol/visible"]),
        ..Choice::default()
    })
}

/// A switch for whether a replica has another storage version.
fn upgraded(board: &Board, node: NodeId) -> Knob {
    let names = &board.scenario.names;
    let before = board.settings.upgraded;
    let after = before ^ (1 << node.0);
    let replicas = board.structure().replicas();
    let list = replicas.filter(|other| after & (1 << other.0) != 0);
    let list: Vec<Json> = list.map(|other| names.node(other).into()).collect();
    Knob::Switch(Switch {
        id: format!("upgraded-{}", node.0),
        name: format!("{} has the new storage version", names.node(node)),
        is_on: before & (1 << node.0) != 0,
        note: "",
        is_told: board.told(&["/protocol/upgraded"]),
        change: KnobChange::set("/protocol/upgraded", list),
    })
}
