//! Knobs (controls of the settings panel) for a single leader's acknowledgement rule: whom a write waits for before the client
//! hears “done”.
//! A knob is *featured* if the open scenario lists its setting as one to try. In JSON, the rule looks like `{"mode": "semi_sync",
//! "k": 1, "timeout_ms": 1000}`.

use replication::primitives::ids::Place;
use replication::scenario::{Ack, fields};
use serde_json::{Map, Value as Json};
use text::language::tr_name;
use text::{msg, tr};

use super::context::KnobContext;
use super::knob::{
    Choice, ChoiceOptions, Knob, KnobChange, Slider, count_slider, explanation, format_ms,
    scale_slider,
};

/// When semi-sync falls back to async, in milliseconds, if the scenario does not say it. It is short enough to be seen.
const DEFAULT_TIMEOUT_MS: u64 = 1_000;

/// The modes of the rule, each as its value, label and description. The descriptions are empty, because `narration` supplies them.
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

/// How far a follower has processed a write when it acknowledges it.
const ACK_STAGES: ChoiceOptions = &[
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

/// Whether a replica outside the in-sync set may become the leader: Kafka's unclean leader election.
const NEXT_LEADERS: ChoiceOptions = &[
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

const STANDBY_METHODS: ChoiceOptions = &[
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

/// The stops of the timeout sliders.
const TIMEOUTS_MS: &[u64] = &[
    20, 50, 100, 200, 300, 500, 750, 1000, 1500, 2000, 3000, 5000, 10_000, 20_000,
];

pub fn choice(ctx: &KnobContext) -> Knob {
    let rule = ctx.settings.ack;
    // The other fields of the rule stay, so that the user can go back to the mode that uses them.
    let rule_json = match ctx.value(&fields::ACK) {
        Json::Object(rule_json) => rule_json,
        _ => Map::new(),
    };
    let changes = MODES.iter().map(|(mode, ..)| with_mode(&rule_json, mode));
    Knob::Choice(Choice {
        id: "done",
        label: tr!("Rule for “done”"),
        options: MODES,
        changes: changes.collect(),
        chosen: mode_name(rule).to_owned(),
        description: Some(narration::explain_ack(rule, ctx.structure())),
        is_featured: ctx.features(&fields::ACK_MODE),
        children: mode_knobs(ctx, rule, &rule_json),
        ..Choice::default()
    })
}

/// The change that switches the rule to another mode.
fn with_mode(rule_json: &Map<String, Json>, mode: &str) -> KnobChange {
    let mut ack = rule_json.clone();
    ack.insert("mode".to_owned(), mode.into());
    if (mode == "semi_sync" || mode == "in_sync") && !ack.contains_key("timeout_ms") {
        ack.insert("timeout_ms".to_owned(), DEFAULT_TIMEOUT_MS.into());
    }
    // A quorum counts copies on disk, so it can't count received writes.
    if mode == "quorum" && ack.get("when").is_some_and(|when| when == "received") {
        ack.remove("when");
    }
    set_rule(ack)
}

/// The knobs that only the chosen mode has.
fn mode_knobs(ctx: &KnobContext, rule: Ack, rule_json: &Map<String, Json>) -> Vec<Knob> {
    let set_field = |field: &str, value: Json| {
        let mut ack = rule_json.clone();
        ack.insert(field.to_owned(), value);
        set_rule(ack)
    };
    let count_knob = |id: &str, name: &str, field: &str, value: u8, max: u32| {
        let change = |n: u32| set_field(field, n.into());
        Knob::Slider(Slider {
            is_featured: ctx.features_any(&[&format!("/protocol/ack/{field}")]),
            ..count_slider(id, name, (1, max), value.into(), change)
        })
    };
    let mut knobs = match rule {
        Ack::SemiSync { k, timeout_us } => {
            let followers = u32::from(ctx.structure().nodes.saturating_sub(1)).max(1);
            let change = |timeout_ms: u64| set_field("timeout_ms", timeout_ms.into());
            let note = if ctx.value(&fields::ACK_EACH_WRITE) == true {
                tr!("Then the leader alone is enough for that write.")
            } else {
                tr!("Then the leader alone is enough, until they have caught up.")
            };
            let (id, name) = ("semi-sync-timeout", tr!("Give up after"));
            vec![
                count_knob(
                    "semi-sync-k",
                    tr!("Followers to wait for"),
                    "k",
                    k,
                    followers,
                ),
                Knob::Slider(Slider {
                    note: Some(note.to_owned()),
                    is_featured: ctx.features(&fields::ACK_TIMEOUT_MS),
                    ..scale_slider(id, name, TIMEOUTS_MS, timeout_us / 1000, format_ms, change)
                }),
            ]
        }
        Ack::Standbys {
            count: n,
            first,
            list,
        } => {
            let set_method = |(method, ..): &(&str, _, _)| {
                let mut ack = rule_json.clone();
                ack.remove("first");
                ack.remove("any");
                ack.insert((*method).to_owned(), n.into());
                set_rule(ack)
            };
            let field = if first { "first" } else { "any" };
            let names = &ctx.scenario.names;
            let listed = list.iter().map(|node| {
                let region = ctx.structure().region_of(Place::Node(node));
                match ctx.structure().regions {
                    1 => names.node(node).to_owned(),
                    _ => {
                        let (replica, region) = (
                            names.node(node),
                            tr_name(&names.regions[usize::from(region.0)]),
                        );
                        tr!(context: "a replica and its region", "{replica} in {region}")
                    }
                }
            });
            let listed: Vec<String> = listed.collect();
            vec![
                Knob::Choice(Choice {
                    id: "standbys",
                    label: tr!("Which standbys"),
                    options: STANDBY_METHODS,
                    changes: STANDBY_METHODS.iter().map(set_method).collect(),
                    chosen: field.to_owned(),
                    ..Choice::default()
                }),
                count_knob(
                    "standbys-n",
                    tr!("Standbys to wait for"),
                    field,
                    n,
                    listed.len() as u32,
                ),
                explanation(tr!(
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
            let change = |timeout_ms: u64| set_field("timeout_ms", timeout_ms.into());
            let note = tr!("A silent replica leaves the set sooner: after the failure timeout.");
            let (id, name) = ("in-sync-timeout", tr!("A member may be late by"));
            let nodes = ctx.structure().nodes.into();
            vec![
                count_knob(
                    "in-sync-min",
                    tr!("Members needed for a write"),
                    "min",
                    min,
                    nodes,
                ),
                Knob::Slider(Slider {
                    note: Some(note.to_owned()),
                    is_featured: ctx.features(&fields::ACK_TIMEOUT_MS),
                    ..scale_slider(id, name, TIMEOUTS_MS, timeout_us / 1000, format_ms, change)
                }),
                Knob::Choice(Choice {
                    id: "unclean",
                    label: tr!("Who may lead next"),
                    options: NEXT_LEADERS,
                    changes: vec![
                        set_field("unclean", false.into()),
                        set_field("unclean", true.into()),
                    ],
                    chosen: if unclean { "anybody" } else { "members" }.to_owned(),
                    is_featured: ctx.features(&fields::ACK_UNCLEAN),
                    ..Choice::default()
                }),
            ]
        }
        _ => Vec::new(),
    };
    knobs.extend(ctx.declared_knobs(&[
        &fields::ACK_EACH_WRITE,
        &fields::ACK_HIGH_WATERMARK,
        &fields::ACK_LEADER_ALONE,
    ]));
    if rule != Ack::Async {
        let options = match rule {
            Ack::Quorum => &ACK_STAGES[1..],
            _ => ACK_STAGES,
        };
        let chosen = ctx.chosen_name(&fields::ACK_WHEN);
        let changes = options
            .iter()
            .map(|(when, ..)| set_field("when", (*when).into()));
        knobs.push(Knob::Choice(Choice {
            id: "ack-when",
            label: tr!("A follower’s answer means"),
            options,
            changes: changes.collect(),
            chosen: chosen.to_owned(),
            description: Some(narration::explain_ack_when(ctx.settings.ack_when).to_owned()),
            is_featured: ctx.features(&fields::ACK_WHEN),
            ..Choice::default()
        }));
    }
    knobs
}

/// The change that replaces the whole rule.
fn set_rule(mut ack: Map<String, Json>) -> KnobChange {
    // A scenario may leave out the rule.
    ack.entry("mode").or_insert_with(|| "async".into());
    KnobChange::for_field(&fields::ACK, ack)
}

/// The name of a rule's mode in a scenario file.
pub(super) fn mode_name(ack: Ack) -> &'static str {
    match ack {
        Ack::Async => "async",
        Ack::SemiSync { .. } => "semi_sync",
        Ack::Sync => "sync",
        Ack::Quorum => "quorum",
        Ack::Standbys { .. } => "standbys",
        Ack::InSync { .. } => "in_sync",
    }
}
