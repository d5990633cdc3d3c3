//! Where reads go, and what they put up with.

use replication::scenario::{LeaderReads, ProtocolKind, ReadPath, ReadPolicy, fields};
use serde_json::{Value as Json, json};
use text::language::name as shown;
use text::{msg, tr, trn};

use super::failover::usual_leases;
use super::parts::{Board, Choice, ChoiceOptions, Knob, KnobChange, Slider, ms, scaled, why};

const POLICIES: ChoiceOptions = &[
    ("leader", msg!(context: "option of a setting", "Leader"), ""),
    ("any", msg!(context: "option of a setting", "Any"), ""),
    ("sticky", msg!(context: "option of a setting", "Sticky"), ""),
    (
        "nearest",
        msg!(context: "option of a setting", "Nearest"),
        "",
    ),
    (
        "leader_after_write",
        msg!(context: "option of a setting", "Own write"),
        "",
    ),
    (
        "session_token",
        msg!(context: "option of a setting", "Token"),
        "",
    ),
    (
        "lag_budget",
        msg!(context: "option of a setting", "Budget"),
        "",
    ),
];
/// Of those, the ones that need no leader’s log.
const PLAIN: usize = 4;

const LEADER_READS: ChoiceOptions = &[
    ("local", msg!(context: "option of a setting", "At once"), ""),
    (
        "lease",
        msg!(context: "option of a setting", "By lease"),
        "",
    ),
    (
        "confirmed",
        msg!(context: "option of a setting", "Confirmed"),
        "",
    ),
];

/// If all writes have one order, any node can answer, and can wait for what came before.
const CERTIFIED_READS: ChoiceOptions = &[
    ("local", msg!(context: "option of a setting", "At once"), ""),
    (
        "confirmed",
        msg!(context: "option of a setting", "Up to date"),
        "",
    ),
];

const BOUNDS_MS: &[u64] = &[
    50, 100, 200, 300, 500, 750, 1000, 1500, 2000, 3000, 5000, 10_000,
];
const BUDGETS_MS: &[u64] = &[0, 50, 100, 200, 300, 500, 1000, 2000, 5000, 10_000];
/// Stands for no limit on the entries that a read may miss.
const ANY_NUMBER: u64 = 1000;
const BUDGETS: &[u64] = &[0, 1, 2, 3, 5, 10, 20, 50, 100, ANY_NUMBER];

const OF_A_CHAIN: ChoiceOptions = &[
    (
        "leader",
        msg!(context: "option of a setting", "The tail"),
        msg!("The last copy of the chain. It has only writes that all others have too."),
    ),
    POLICIES[1],
    POLICIES[2],
    POLICIES[3],
];

/// Two budgets, as a scenario has them.
const PATHS_EXAMPLE: &str = "\"paths\": [{ \"name\": \"feed\", \"max_ms\": 1000 }, { \"name\": \"balance\", \"max_ms\": 0 }]";

/// `None` if every request goes to a proxy, or each client asks the copies itself.
pub fn knobs(board: &Board) -> Option<Knob> {
    if !board.counts(&fields::READ_POLICY) {
        return None;
    }
    let policy = board.settings.reads;
    let is_chain = board.scenario.is_chain();
    let options = match board.kind() {
        _ if is_chain => OF_A_CHAIN,
        ProtocolKind::SingleLeader => POLICIES,
        ProtocolKind::MultiLeader => &POLICIES[..PLAIN],
        ProtocolKind::Leaderless => &POLICIES[1..PLAIN],
    };
    let means = if is_chain && policy == ReadPolicy::Leader {
        tr(OF_A_CHAIN[0].2).to_owned()
    } else {
        narration::reads_words(policy, board.kind())
    };
    let chosen = match policy {
        // Where nobody leads there is no leader to ask.
        ReadPolicy::Leader if board.is(ProtocolKind::Leaderless) => "any",
        _ => board.chosen(&fields::READ_POLICY),
    };
    let legend = match board.kind() {
        ProtocolKind::Leaderless => tr!("Requests go to"),
        _ => tr!("Reads go to"),
    };
    let mut more = Vec::new();
    if board.counts(&fields::LEADER_READS) && !is_chain {
        more = of_policy(board, policy);
        more.push(leader_reads(board));
    }
    let changes = options.iter();
    let changes = changes.map(|(policy, ..)| KnobChange::of(&fields::READ_POLICY, *policy));
    Some(Knob::Choice(Choice {
        id: "reads",
        legend,
        options,
        changes: changes.collect(),
        chosen: chosen.to_owned(),
        means: Some(means),
        is_told: board.is_told(&fields::READ_POLICY),
        more,
        ..Choice::default()
    }))
}

/// The other settings of the chosen policy.
fn of_policy(board: &Board, policy: ReadPolicy) -> Vec<Knob> {
    match policy {
        ReadPolicy::LeaderAfterWrite { .. } => board.knobs(&[&fields::WINDOW_MS]),
        ReadPolicy::SessionToken { .. } => board.knobs(&[&fields::WAIT_MS, &fields::TOKEN]),
        ReadPolicy::LagBudget {
            evict_us,
            return_us,
            ..
        } => {
            let paths = 0..board.settings.paths.len();
            let mut knobs: Vec<Knob> = paths.flat_map(|path| read_path(board, path)).collect();
            knobs.push(why(tr!("Each kind of read can have its own budget. To add one, open “Write” and list them all under “reads”: {PATHS_EXAMPLE}.")));
            knobs.extend(bounds(board, evict_us / 1000, return_us / 1000));
            knobs.extend(board.knobs(&[&fields::REPORT_MS]));
            knobs
        }
        _ => Vec::new(),
    }
}

/// What a leader does before it answers.
fn leader_reads(board: &Board) -> Knob {
    let fenced = board.settings.fencing.is_some();
    let reads = board.settings.leader_reads;
    let (legend, options, means) = if board.is(ProtocolKind::SingleLeader) {
        (
            tr!("How a leader answers a read"),
            LEADER_READS,
            narration::leader_reads_words(reads),
        )
    } else {
        (
            tr!("A node answers a read"),
            CERTIFIED_READS,
            match reads {
                LeaderReads::Confirmed => {
                    tr!(
                        "It first waits until it shows every write that was certified before the read. Galera’s name for this is wsrep_sync_wait."
                    )
                }
                _ => {
                    tr!("It shows what it has applied so far. That may miss writes that are done.")
                }
            },
        )
    };
    let change = |(how, ..): &(&'static str, _, _)| {
        let mut changes = vec![(fields::LEADER_READS.pointer.to_owned(), Json::from(*how))];
        // There are leases only where old leaders are fenced off.
        if *how == "lease" && !fenced {
            changes.push((fields::FENCING.pointer.to_owned(), usual_leases(board)));
        }
        KnobChange::Set(changes)
    };
    let chosen = board.chosen(&fields::LEADER_READS);
    Knob::Choice(Choice {
        id: "leader-reads",
        legend,
        options,
        changes: options.iter().map(change).collect(),
        chosen: chosen.to_owned(),
        means: Some(means.to_owned()),
        is_told: board.is_told(&fields::LEADER_READS),
        more: board.knobs(&[&fields::FOLLOWERS_CONFIRM]),
        ..Choice::default()
    })
}

/// The lag at which clients stop reading from a replica, and the lag at which they begin again,
/// which is never higher.
fn bounds(board: &Board, evict_ms: u64, return_ms: u64) -> [Knob; 2] {
    let set = |evict_ms: u64, return_ms: u64| {
        KnobChange::Set(vec![
            (fields::EVICT_MS.pointer.to_owned(), evict_ms.into()),
            (fields::RETURN_MS.pointer.to_owned(), return_ms.into()),
        ])
    };
    let is_told = board.is_story_about(&[fields::EVICT_MS.pointer, fields::RETURN_MS.pointer]);
    let bound = |slider: Slider, note: &str| {
        Knob::Slider(Slider {
            note: Some(note.to_owned()),
            is_told,
            ..slider
        })
    };
    let evict = scaled(
        "evict",
        tr!("No reads above a lag of"),
        BOUNDS_MS,
        evict_ms,
        ms,
        |evict| set(evict, return_ms.min(evict)),
    );
    let back = scaled(
        "return",
        tr!("Read again below a lag of"),
        BOUNDS_MS,
        return_ms,
        ms,
        |back| set(evict_ms.max(back), back),
    );
    [
        bound(
            evict,
            tr!("Nobody reads from a replica that reports more lag than this."),
        ),
        bound(
            back,
            tr!("Set this below the other limit, so that a replica does not flip in and out."),
        ),
    ]
}

/// How stale the answers of a read path may be.
fn read_path(board: &Board, number: usize) -> Vec<Knob> {
    let paths = &board.settings.paths;
    let path = &paths[number];
    // The whole list is written: it may not stand in the scenario yet.
    let written = |path: &ReadPath| json!({ "name": path.name, "max_ms": path.max_us.map(|us| us / 1000), "max_entries": path.max_entries });
    let written: Vec<Json> = paths.iter().map(written).collect();
    let with = |field: &str, value: Json| {
        let mut paths = written.clone();
        paths[number][field] = value;
        KnobChange::of(&fields::PATHS, paths)
    };
    let is_told = board.is_told(&fields::PATHS);
    let mut knobs = Vec::new();
    if let Some(us) = path.max_us {
        let id = format!("max_ms-{number}");
        let name = tr!("“{read}”: how old it may be", read = shown(&path.name));
        let change = |ms: u64| with("max_ms", ms.into());
        knobs.push(Knob::Slider(Slider {
            is_told,
            ..scaled(id, name, BUDGETS_MS, us / 1000, ms, change)
        }));
    }
    let id = format!("max_entries-{number}");
    let name = tr!(
        "“{read}”: how many writes it may miss",
        read = shown(&path.name)
    );
    let words = |entries: u64| match entries {
        ANY_NUMBER => tr!(context: "value of a setting", "any number").to_owned(),
        entries => trn!(context: "of a log", entries, "{entries} entry", "{entries} entries"),
    };
    // A budget has at least one of the two.
    let has_other = path.max_us.is_some();
    let change = |entries: u64| match entries {
        ANY_NUMBER if has_other => with("max_entries", Json::Null),
        entries => with("max_entries", entries.into()),
    };
    let value = path.max_entries.map_or(ANY_NUMBER, u64::from);
    knobs.push(Knob::Slider(Slider {
        is_told: is_told && path.max_entries.is_some(),
        ..scaled(id, name, BUDGETS, value, words, change)
    }));
    knobs
}
