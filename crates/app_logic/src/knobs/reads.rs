//! Knobs (controls of the settings panel) for reads: which replica a client asks, and how stale the answer may be.
//!
//! `ctx.declared_knobs` builds the standard knob of each given setting, and skips those that have no effect. A knob is *featured*
//! if the open scenario lists its setting as one to try.

use replication::scenario::{LeaderReads, ProtocolKind, ReadPath, ReadPolicy, fields};
use serde_json::{Value as Json, json};
use text::language::tr_name;
use text::{msg, tr, trn};

use super::context::KnobContext;
use super::failover::usual_leases;
use super::knob::{
    Choice, ChoiceOptions, Knob, KnobChange, Slider, explanation, format_ms, scale_slider,
};

/// The read policies, each as its value, label and description. The descriptions are empty, because `narration` supplies them.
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
/// The first so many [`POLICIES`] work without a single leader's log.
const BASIC_POLICY_COUNT: usize = 4;

/// What a single leader checks before it answers a read.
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

/// The corresponding options if several nodes accept writes, but certify them in one order, as Galera does.
const CERTIFIED_READS: ChoiceOptions = &[
    ("local", msg!(context: "option of a setting", "At once"), ""),
    (
        "confirmed",
        msg!(context: "option of a setting", "Up to date"),
        "",
    ),
];

/// The stops of the sliders for the policy `lag_budget`.
const LAG_LIMITS_MS: &[u64] = &[
    50, 100, 200, 300, 500, 750, 1000, 1500, 2000, 3000, 5000, 10_000,
];
const AGE_BUDGETS_MS: &[u64] = &[0, 50, 100, 200, 300, 500, 1000, 2000, 5000, 10_000];
/// Stands for no limit on the entries that a read may miss.
const ANY_NUMBER: u64 = 1000;
const ENTRY_BUDGETS: &[u64] = &[0, 1, 2, 3, 5, 10, 20, 50, 100, ANY_NUMBER];

/// The policies of chain replication: the tail in place of the leader, and then "any", "sticky" and "nearest".
const CHAIN_POLICIES: ChoiceOptions = &[
    (
        "leader",
        msg!(context: "option of a setting", "The tail"),
        msg!("The last copy of the chain. It has only writes that all others have too."),
    ),
    POLICIES[1],
    POLICIES[2],
    POLICIES[3],
];

/// Two read paths (kinds of read with their own staleness budget), as a scenario file has them.
const PATHS_EXAMPLE: &str = "\"paths\": [{ \"name\": \"feed\", \"max_ms\": 1000 }, { \"name\": \"balance\", \"max_ms\": 0 }]";

/// The choice of the read policy. `None` if every request goes to a proxy, or each client asks the copies itself.
pub fn policy_choice(ctx: &KnobContext) -> Option<Knob> {
    if !ctx.has_effect(&fields::READ_POLICY) {
        return None;
    }
    let policy = ctx.settings.reads;
    let is_chain = ctx.scenario.is_chain();
    let options = match ctx.protocol() {
        _ if is_chain => CHAIN_POLICIES,
        ProtocolKind::SingleLeader => POLICIES,
        ProtocolKind::MultiLeader => &POLICIES[..BASIC_POLICY_COUNT],
        // Without the first policy, "leader".
        ProtocolKind::Leaderless => &POLICIES[1..BASIC_POLICY_COUNT],
    };
    let description = if is_chain && policy == ReadPolicy::Leader {
        let (_, _, tail_description) = CHAIN_POLICIES[0];
        tr(tail_description).to_owned()
    } else {
        narration::explain_read_policy(policy, ctx.protocol())
    };
    let chosen = match policy {
        // Where nobody leads there is no leader to ask.
        ReadPolicy::Leader if ctx.has_protocol(ProtocolKind::Leaderless) => "any",
        _ => ctx.chosen_name(&fields::READ_POLICY),
    };
    let label = match ctx.protocol() {
        ProtocolKind::Leaderless => tr!("Requests go to"),
        _ => tr!("Reads go to"),
    };
    let mut children = Vec::new();
    if ctx.has_effect(&fields::LEADER_READS) && !is_chain {
        children = policy_knobs(ctx, policy);
        children.push(leader_reads_choice(ctx));
    }
    let changes = options.iter();
    let changes = changes.map(|(policy, ..)| KnobChange::for_field(&fields::READ_POLICY, *policy));
    Some(Knob::Choice(Choice {
        id: "reads",
        label,
        options,
        changes: changes.collect(),
        chosen: chosen.to_owned(),
        description: Some(description),
        is_featured: ctx.features(&fields::READ_POLICY),
        children,
        ..Choice::default()
    }))
}

/// The other settings of the chosen policy.
fn policy_knobs(ctx: &KnobContext, policy: ReadPolicy) -> Vec<Knob> {
    match policy {
        ReadPolicy::LeaderAfterWrite { .. } => ctx.declared_knobs(&[&fields::WINDOW_MS]),
        ReadPolicy::SessionToken { .. } => ctx.declared_knobs(&[&fields::WAIT_MS, &fields::TOKEN]),
        ReadPolicy::LagBudget {
            evict_us,
            return_us,
            ..
        } => {
            let paths = 0..ctx.settings.paths.len();
            let mut knobs: Vec<Knob> = paths.flat_map(|path| budget_sliders(ctx, path)).collect();
            knobs.push(explanation(tr!("Each kind of read can have its own budget. To add one, open “Write” and list them all under “reads”: {PATHS_EXAMPLE}.")));
            knobs.extend(lag_limit_sliders(ctx, evict_us / 1000, return_us / 1000));
            knobs.extend(ctx.declared_knobs(&[&fields::REPORT_MS]));
            knobs
        }
        _ => Vec::new(),
    }
}

/// What a leader does before it answers.
fn leader_reads_choice(ctx: &KnobContext) -> Knob {
    let is_fenced = ctx.settings.fencing.is_some();
    let reads = ctx.settings.leader_reads;
    let (label, options, description) = if ctx.has_protocol(ProtocolKind::SingleLeader) {
        (
            tr!("How a leader answers a read"),
            LEADER_READS,
            narration::explain_leader_reads(reads),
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
    let change = |(option, ..): &(&'static str, _, _)| {
        let mut changes = vec![(fields::LEADER_READS.pointer.to_owned(), Json::from(*option))];
        // There are leases only where old leaders are fenced off.
        if *option == "lease" && !is_fenced {
            changes.push((fields::FENCING.pointer.to_owned(), usual_leases(ctx)));
        }
        KnobChange::Set(changes)
    };
    let chosen = ctx.chosen_name(&fields::LEADER_READS);
    Knob::Choice(Choice {
        id: "leader-reads",
        label,
        options,
        changes: options.iter().map(change).collect(),
        chosen: chosen.to_owned(),
        description: Some(description.to_owned()),
        is_featured: ctx.features(&fields::LEADER_READS),
        children: ctx.declared_knobs(&[&fields::FOLLOWERS_CONFIRM]),
        ..Choice::default()
    })
}

/// The lag at which clients stop reading from a replica, and the lag at which they begin again,
/// which is never higher.
fn lag_limit_sliders(ctx: &KnobContext, evict_ms: u64, return_ms: u64) -> [Knob; 2] {
    let set = |evict_ms: u64, return_ms: u64| {
        KnobChange::Set(vec![
            (fields::EVICT_MS.pointer.to_owned(), evict_ms.into()),
            (fields::RETURN_MS.pointer.to_owned(), return_ms.into()),
        ])
    };
    let is_featured = ctx.features_any(&[fields::EVICT_MS.pointer, fields::RETURN_MS.pointer]);
    let with_note = |slider: Slider, note: &str| {
        Knob::Slider(Slider {
            note: Some(note.to_owned()),
            is_featured,
            ..slider
        })
    };
    let evict_slider = scale_slider(
        "evict",
        tr!("No reads above a lag of"),
        LAG_LIMITS_MS,
        evict_ms,
        format_ms,
        |ms| set(ms, return_ms.min(ms)),
    );
    let return_slider = scale_slider(
        "return",
        tr!("Read again below a lag of"),
        LAG_LIMITS_MS,
        return_ms,
        format_ms,
        |ms| set(evict_ms.max(ms), ms),
    );
    [
        with_note(
            evict_slider,
            tr!("Nobody reads from a replica that reports more lag than this."),
        ),
        with_note(
            return_slider,
            tr!("Set this below the other limit, so that a replica does not flip in and out."),
        ),
    ]
}

/// How stale the answers of a read path may be.
fn budget_sliders(ctx: &KnobContext, number: usize) -> Vec<Knob> {
    let paths = &ctx.settings.paths;
    let path = &paths[number];
    // Each change writes the whole list, because the scenario's document may not have it yet.
    let to_json = |path: &ReadPath| json!({ "name": path.name, "max_ms": path.max_us.map(|us| us / 1000), "max_entries": path.max_entries });
    let paths_json: Vec<Json> = paths.iter().map(to_json).collect();
    let set_field = |field: &str, value: Json| {
        let mut paths = paths_json.clone();
        paths[number][field] = value;
        KnobChange::for_field(&fields::PATHS, paths)
    };
    let is_featured = ctx.features(&fields::PATHS);
    let mut knobs = Vec::new();
    if let Some(us) = path.max_us {
        let id = format!("max_ms-{number}");
        let name = tr!("“{read}”: how old it may be", read = tr_name(&path.name));
        let change = |ms: u64| set_field("max_ms", ms.into());
        knobs.push(Knob::Slider(Slider {
            is_featured,
            ..scale_slider(id, name, AGE_BUDGETS_MS, us / 1000, format_ms, change)
        }));
    }
    let id = format!("max_entries-{number}");
    let name = tr!(
        "“{read}”: how many writes it may miss",
        read = tr_name(&path.name)
    );
    let label = |entries: u64| match entries {
        ANY_NUMBER => tr!(context: "value of a setting", "any number").to_owned(),
        entries => trn!(context: "of a log", entries, "{entries} entry", "{entries} entries"),
    };
    // A budget needs at least one limit: on the age, or on the missed entries.
    let has_age_limit = path.max_us.is_some();
    let change = |entries: u64| match entries {
        ANY_NUMBER if has_age_limit => set_field("max_entries", Json::Null),
        entries => set_field("max_entries", entries.into()),
    };
    let value = path.max_entries.map_or(ANY_NUMBER, u64::from);
    knobs.push(Knob::Slider(Slider {
        is_featured: is_featured && path.max_entries.is_some(),
        ..scale_slider(id, name, ENTRY_BUDGETS, value, label, change)
    }));
    knobs
}
