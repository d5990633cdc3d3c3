//! Leaderless: who coordinates, which copies a read asks, what it repairs, and who stands in for whom.

use super::parts::{Board, Choice, ChoiceOptions, Dial, Knob, KnobChange, Pick, ms};
use super::stream::{DISK, FLUSH};
use crate::editing::reshape::Reshape;
use replication::scenario::{ReadsSentTo, Versions};

const MAIN: &[Pick] = &[
    Pick {
        id: "repair",
        legend: "A read repairs old copies",
        pointer: "/protocol/repair",
        starts_new_run: false,
        options: &[
            ("off", "Never", ""),
            ("background", "Later", ""),
            ("contacted", "Those asked", ""),
            ("write_back", "W copies first", ""),
        ],
        means: Some(|board| scene::repair_words(board.settings.repair)),
    },
    Pick {
        id: "coordinator",
        legend: "Who coordinates",
        pointer: "/protocol/coordinator",
        starts_new_run: true,
        options: &[
            (
                "proxy",
                "A proxy",
                "A proxy that holds nothing: every leg goes over the network.",
            ),
            (
                "node",
                "A replica",
                "One of the replicas: what it asks of itself is local.",
            ),
        ],
        means: None,
    },
];

const WRITE_QUORUM: Pick = Pick {
    id: "write-among",
    legend: "A write waits for",
    pointer: "/protocol/write_quorum",
    starts_new_run: false,
    options: &[
        (
            "w",
            "W copies",
            "Any W copies, in whatever region they are.",
        ),
        (
            "own_region",
            "Own region",
            "A majority of the copies in the coordinator’s own region (Cassandra’s LOCAL_QUORUM).",
        ),
        (
            "each_region",
            "Each region",
            "A majority of the copies in each region (Cassandra’s EACH_QUORUM).",
        ),
    ],
    means: None,
};

const READ_QUORUM: Pick = Pick {
    id: "read-among",
    legend: "A read waits for",
    pointer: "/protocol/read_quorum",
    options: &[
        (
            "r",
            "R copies",
            "Any R copies, in whatever region they are.",
        ),
        WRITE_QUORUM.options[1],
        WRITE_QUORUM.options[2],
    ],
    ..WRITE_QUORUM
};

const READS_SENT_TO: Pick = Pick {
    id: "reads-sent-to",
    legend: "A read asks",
    pointer: "/protocol/reads_sent_to",
    starts_new_run: false,
    options: &[
        (
            "all",
            "All copies",
            "All copies, and takes the first R answers (Dynamo).",
        ),
        (
            "r",
            "Only R",
            "Only R of them, as Cassandra does: fewer messages, but the read waits for a slow one, unless it may ask one more.",
        ),
    ],
    means: None,
};

const ONE_MORE: Dial = Dial {
    id: "one-more",
    name: "Ask one more copy after",
    pointer: "/protocol/speculative_retry_ms",
    places: &[0, 5, 10, 20, 50, 100, 200, 500, 1000],
    parts: 1,
    written: |after| match after {
        0 => "never".to_owned(),
        after => ms(after),
    },
    default: 0,
    null: Some((0, "/protocol/speculative_retry_ms")),
    note: "If too few copies have answered by then, one of them may be slow or down.",
};

const VERSIONS: Pick = Pick {
    id: "versions",
    legend: "Copies compare versions by",
    pointer: "/protocol/versions",
    starts_new_run: true,
    options: &[("timestamps", "Timestamps", ""), ("dotted", "Vectors", "")],
    means: Some(|board| scene::versions_words(board.structure().versions)),
};

const QUORUM: ChoiceOptions = &[
    (
        "strict",
        "Strict",
        "Only the key’s own copies count. If too few of them are there, a request is refused or times out. A \
         coordinator that is a replica keeps hints for copies that are away, but these hints don’t count.",
    ),
    (
        "sloppy",
        "Sloppy",
        "If copies are down, other nodes stand in and keep hints for them. Writes go on, but W + R > N no longer promises anything.",
    ),
];

const HINTS: Dial = Dial {
    id: "hint-expires",
    name: "A hint is dropped after",
    pointer: "/protocol/hint_expires_ms",
    places: &[200, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 600_000],
    parts: 1,
    written: ms,
    default: 60_000,
    null: None,
    note: "After that, the copy gets the write only by a repair.",
};

const DOUBT: Dial = Dial {
    id: "doubt-after",
    name: "Copy considered down after",
    pointer: "/protocol/doubt_after_ms",
    places: &[20, 50, 100, 150, 200, 300, 500, 1000, 2000],
    parts: 1,
    written: ms,
    default: 150,
    null: None,
    note: "How long a coordinator waits for its answer.",
};

const ANTI_ENTROPY: Dial = Dial {
    id: "anti-entropy",
    name: "Replicas compare every",
    pointer: "/protocol/anti_entropy_ms",
    places: &[0, 100, 200, 500, 1000, 2000, 5000, 10_000],
    parts: 1,
    written: |every| match every {
        0 => "never".to_owned(),
        every => ms(every),
    },
    default: 0,
    null: Some((0, "/protocol/anti_entropy_ms")),
    note: "Anti-entropy: two replicas compare what they have, and send each other what is missing.",
};

const TOMBSTONES: Dial = Dial {
    id: "tombstone-expires",
    name: "A tombstone is dropped after",
    pointer: "/protocol/tombstone_expires_ms",
    places: &[0, 500, 1000, 2000, 5000, 10_000, 30_000, 60_000, 600_000],
    parts: 1,
    written: |after| match after {
        0 => "never".to_owned(),
        after => ms(after),
    },
    default: 0,
    null: Some((0, "/protocol/tombstone_expires_ms")),
    note: "A tombstone marks a deleted value. Without it, a copy that was away can bring the value back.",
};

pub fn knobs(board: &Board) -> Vec<Knob> {
    let mut picks: Vec<&Pick> = MAIN.iter().collect();
    if board.structure().regions > 1 {
        picks.extend([&WRITE_QUORUM, &READ_QUORUM]);
    }
    picks.into_iter().map(|pick| board.pick(pick)).collect()
}

/// The knobs that are folded away.
pub fn folded(board: &Board) -> Vec<Knob> {
    let about = [
        "/protocol/quorum",
        "/protocol/hint_expires_ms",
        "/protocol/doubt_after_ms",
    ];
    let mut stand_ins = vec![quorum(board)];
    if board.settings.sloppy.is_some() {
        stand_ins.push(board.dial(&HINTS));
    }
    stand_ins.push(board.dial(&DOUBT));
    let about_others = [
        "/protocol/versions",
        "/protocol/reads_sent_to",
        "/protocol/speculative_retry_ms",
        "/protocol/anti_entropy_ms",
        "/protocol/tombstone_expires_ms",
        "/protocol/disk_ms",
        "/protocol/flush_ms",
    ];
    let mut others = vec![board.pick(&READS_SENT_TO)];
    if board.settings.reads_sent_to == ReadsSentTo::R {
        others.push(board.dial(&ONE_MORE));
    }
    others.extend([board.pick(&VERSIONS), board.dial(&ANTI_ENTROPY)]);
    // Version vectors have no time stamps, so tombstones can't expire.
    if board.structure().versions == Versions::Timestamps {
        others.push(board.dial(&TOMBSTONES));
    }
    // Measured legs include the disk.
    let default = u64::from(!board.at("/protocol/legs").is_string());
    others.extend([board.dial(&Dial { default, ..DISK }), board.dial(&FLUSH)]);
    vec![
        board.fold("Stand-ins and hints", &about, stand_ins),
        board.fold("Versions, repair, disks", &about_others, others),
    ]
}

fn quorum(board: &Board) -> Knob {
    let structure = board.structure();
    let has_spare = structure.nodes > structure.copies;
    let change = |(quorum, ..): &(&'static str, _, _)| match *quorum == "sloppy" && !has_spare {
        // A sloppy quorum needs spare nodes that can stand in.
        true => KnobChange::Reshape(Reshape::StandIns),
        false => KnobChange::set("/protocol/quorum", *quorum),
    };
    let chosen = match board.settings.sloppy {
        Some(_) => "sloppy",
        None => "strict",
    };
    Knob::Choice(Choice {
        id: "quorum",
        legend: "Quorum",
        options: QUORUM,
        changes: QUORUM.iter().map(change).collect(),
        chosen: chosen.to_owned(),
        means: (!has_spare).then(|| NO_SPARE.to_owned()),
        is_told: board.told(&["/protocol/quorum"]),
        ..Choice::default()
    })
}

const NO_SPARE: &str = "Only the key’s own copies count, and every node holds one. “Sloppy” adds two nodes to stand in, in a new run.";
