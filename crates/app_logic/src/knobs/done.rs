//! One leader: when the client hears “done”.

use replication::primitives::ids::Place;
use replication::scenario::{Ack, fields};
use serde_json::{Map, Value as Json};
use text::language::name as shown;
use text::{msg, tr};

use super::parts::{
    Board, Choice, ChoiceOptions, Knob, KnobChange, Slider, counted, ms, scaled, why,
};

/// When semi-sync falls back to async, in milliseconds, if the scenario does not say it. It is short enough to be seen.
const TIMEOUT_MS: u64 = 1_000;

const MODES: ChoiceOptions = &[
    ("async", msg!(context: "option of a setting", "Async"), ""),
    (
        "semi_sync",
        msg!(context: "option of a setting", "Semi-sync"),
        "",
    ),
    ("sync", msg!(context: "option of a setting", "Sync"), ""),
    (
        "quorum",
        msg!(context: "option of a setting", "Majority"),
        "",
    ),
    (
        "standbys",
        msg!(context: "option of a setting", "Standbys"),
        "",
    ),
    (
        "in_sync",
        msg!(context: "option of a setting", "In-sync set"),
        "",
    ),
];

const WHEN: ChoiceOptions = &[
    (
        "received",
        msg!(context: "option of a setting", "Received"),
        "",
    ),
    (
        "persisted",
        msg!(context: "option of a setting", "On disk"),
        "",
    ),
    (
        "applied",
        msg!(context: "option of a setting", "Visible"),
        "",
    ),
];

const UNCLEAN: ChoiceOptions = &[
    (
        "members",
        msg!(context: "option of a setting", "Only a member"),
        msg!("If no member of the set can be reached, nobody leads, and writes wait."),
    ),
    (
        "anybody",
        msg!(context: "option of a setting", "Anybody"),
        msg!(
            "If no member of the set can be reached, another replica leads. Acknowledged writes can be lost."
        ),
    ),
];

const WHICH: ChoiceOptions = &[
    (
        "first",
        msg!(context: "option of a setting", "The first"),
        msg!(
            "The first connected standbys on the list. If one of them fails, the next one takes its place (PostgreSQL’s FIRST)."
        ),
    ),
    (
        "any",
        msg!(context: "option of a setting", "Any"),
        msg!("Any standbys on the list: the fastest ones count (PostgreSQL’s ANY)."),
    ),
];

const TIMEOUTS_MS: &[u64] = &[
    20, 50, 100, 200, 300, 500, 750, 1000, 1500, 2000, 3000, 5000, 10_000, 20_000,
];

pub fn knobs(board: &Board) -> Knob {
    let rule = board.settings.ack;
    // The other fields of the rule stay, so that the visitor can go back to the mode that uses them.
    let written = match board.at(&fields::ACK) {
        Json::Object(written) => written,
        _ => Map::new(),
    };
    let changes = MODES.iter().map(|(mode, ..)| in_mode(&written, mode));
    Knob::Choice(Choice {
        id: "done",
        legend: tr!("Rule for “done”"),
        options: MODES,
        changes: changes.collect(),
        chosen: name(rule).to_owned(),
        means: Some(narration::ack_words(rule, board.structure())),
        is_told: board.is_told(&fields::ACK_MODE),
        more: more(board, rule, &written),
        ..Choice::default()
    })
}

/// The rule in another mode.
fn in_mode(written: &Map<String, Json>, mode: &str) -> KnobChange {
    let mut ack = written.clone();
    ack.insert("mode".to_owned(), mode.into());
    if (mode == "semi_sync" || mode == "in_sync") && !ack.contains_key("timeout_ms") {
        ack.insert("timeout_ms".to_owned(), TIMEOUT_MS.into());
    }
    // A quorum counts copies on disk, so it can't count received writes.
    if mode == "quorum" && ack.get("when").is_some_and(|when| when == "received") {
        ack.remove("when");
    }
    turn(ack)
}

/// The knobs that only the chosen mode has.
fn more(board: &Board, rule: Ack, written: &Map<String, Json>) -> Vec<Knob> {
    let with = |field: &str, value: Json| {
        let mut ack = written.clone();
        ack.insert(field.to_owned(), value);
        turn(ack)
    };
    let count = |id: &str, name: &str, field: &str, value: u8, last: u32| {
        let change = |n: u32| with(field, n.into());
        Knob::Slider(Slider {
            is_told: board.is_story_about(&[&format!("/protocol/ack/{field}")]),
            ..counted(id, name, (1, last), value.into(), change)
        })
    };
    let mut knobs = match rule {
        Ack::SemiSync { k, timeout_us } => {
            let followers = u32::from(board.structure().nodes.saturating_sub(1)).max(1);
            let change = |timeout_ms: u64| with("timeout_ms", timeout_ms.into());
            let note = if board.at(&fields::ACK_EACH_WRITE) == true {
                tr!("Then the leader alone is enough for that write.")
            } else {
                tr!("Then the leader alone is enough, until they have caught up.")
            };
            let (id, name) = ("semi-sync-timeout", tr!("Give up after"));
            vec![
                count(
                    "semi-sync-k",
                    tr!("Followers to wait for"),
                    "k",
                    k,
                    followers,
                ),
                Knob::Slider(Slider {
                    note: Some(note.to_owned()),
                    is_told: board.is_told(&fields::ACK_TIMEOUT_MS),
                    ..scaled(id, name, TIMEOUTS_MS, timeout_us / 1000, ms, change)
                }),
            ]
        }
        Ack::Standbys {
            count: n,
            first,
            list,
        } => {
            let which = |(which, ..): &(&str, _, _)| {
                let mut ack = written.clone();
                ack.remove("first");
                ack.remove("any");
                ack.insert((*which).to_owned(), n.into());
                turn(ack)
            };
            let field = if first { "first" } else { "any" };
            let names = &board.scenario.names;
            let listed = list.iter().map(|node| {
                let region = board.structure().region_of(Place::Node(node));
                match board.structure().regions {
                    1 => names.node(node).to_owned(),
                    _ => {
                        let (replica, region) = (
                            names.node(node),
                            shown(&names.regions[usize::from(region.0)]),
                        );
                        tr!(context: "a replica and its region", "{replica} in {region}")
                    }
                }
            });
            let listed: Vec<String> = listed.collect();
            vec![
                Knob::Choice(Choice {
                    id: "standbys",
                    legend: tr!("Which standbys"),
                    options: WHICH,
                    changes: WHICH.iter().map(which).collect(),
                    chosen: field.to_owned(),
                    ..Choice::default()
                }),
                count(
                    "standbys-n",
                    tr!("Standbys to wait for"),
                    field,
                    n,
                    listed.len() as u32,
                ),
                why(tr!(
                    "The list: {standbys}.",
                    standbys = narration::quantity::listed(&listed)
                )),
            ]
        }
        Ack::InSync {
            min,
            timeout_us,
            unclean,
        } => {
            let change = |timeout_ms: u64| with("timeout_ms", timeout_ms.into());
            let note = tr!("A silent replica leaves the set sooner: after the failure timeout.");
            let (id, name) = ("in-sync-timeout", tr!("A member may be late by"));
            let nodes = board.structure().nodes.into();
            vec![
                count(
                    "in-sync-min",
                    tr!("Members needed for a write"),
                    "min",
                    min,
                    nodes,
                ),
                Knob::Slider(Slider {
                    note: Some(note.to_owned()),
                    is_told: board.is_told(&fields::ACK_TIMEOUT_MS),
                    ..scaled(id, name, TIMEOUTS_MS, timeout_us / 1000, ms, change)
                }),
                Knob::Choice(Choice {
                    id: "unclean",
                    legend: tr!("Who may lead next"),
                    options: UNCLEAN,
                    changes: vec![with("unclean", false.into()), with("unclean", true.into())],
                    chosen: if unclean { "anybody" } else { "members" }.to_owned(),
                    is_told: board.is_told(&fields::ACK_UNCLEAN),
                    ..Choice::default()
                }),
            ]
        }
        _ => Vec::new(),
    };
    knobs.extend(board.knobs(&[
        &fields::ACK_EACH_WRITE,
        &fields::ACK_HIGH_WATERMARK,
        &fields::ACK_LEADER_ALONE,
    ]));
    if rule != Ack::Async {
        let options = match rule {
            Ack::Quorum => &WHEN[1..],
            _ => WHEN,
        };
        let chosen = board.chosen(&fields::ACK_WHEN);
        let changes = options
            .iter()
            .map(|(when, ..)| with("when", (*when).into()));
        knobs.push(Knob::Choice(Choice {
            id: "ack-when",
            legend: tr!("A follower’s answer means"),
            options,
            changes: changes.collect(),
            chosen: chosen.to_owned(),
            means: Some(narration::ack_when_words(board.settings.ack_when).to_owned()),
            is_told: board.is_told(&fields::ACK_WHEN),
            ..Choice::default()
        }));
    }
    knobs
}

fn turn(mut ack: Map<String, Json>) -> KnobChange {
    // A scenario may leave out the rule.
    ack.entry("mode").or_insert_with(|| "async".into());
    KnobChange::of(&fields::ACK, ack)
}

pub(super) fn name(ack: Ack) -> &'static str {
    match ack {
        Ack::Async => "async",
        Ack::SemiSync { .. } => "semi_sync",
        Ack::Sync => "sync",
        Ack::Quorum => "quorum",
        Ack::Standbys { .. } => "standbys",
        Ack::InSync { .. } => "in_sync",
    }
}
