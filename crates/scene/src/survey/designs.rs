//! The rows "What is compared" of the table of surveys (statistics over many runs): the main settings of each design, as text.
//!
//! A *design* is one of the scenarios that are compared. Designs may differ in more settings than the user has picked to compare.
//! `survey.premises` has facts that were derived from the scenario, such as its median lag.

use narration::phrases::settings::{ack_name, quorum_scope_name, read_policy_name};
use narration::quantity::{decimal, duration};
use replication::primitives::ids::{NodeId, Place};
use replication::scenario::{Intervention, ProtocolKind, ReadPolicy, Scenario};
use replication::survey::Survey;
use text::language::tr_name;
use text::{msg, tr, trn};

use super::cells::with_commas;
use super::{Cell, RowGroup, SurveyRow};

/// The title of these rows. The rows need no results, so they can be shown before any run is made.
pub const DESIGNS: &str = msg!("What is compared");

/// Returns the parts of a cell, which are then joined with commas.
type Describe = fn(&Scenario, &Survey) -> Vec<String>;

const ROWS: [(&str, Describe); 6] = [
    (msg!("Replicas"), describe_replicas),
    (msg!("“Done” waits for"), describe_acknowledgement),
    (msg!("Reads go to"), |scenario, _| {
        vec![describe_read_target(scenario)]
    }),
    (msg!("Lag"), describe_lag),
    (msg!("Random clients"), describe_load),
    (msg!("Each run"), describe_run),
];

/// Returns the rows for these designs, each with its survey.
pub fn design_rows(designs: &[(&Scenario, &Survey)]) -> RowGroup {
    let rows = ROWS.iter().map(|(label, describe)| {
        let parts = designs
            .iter()
            .map(|(scenario, survey)| describe(scenario, survey));
        let cells = parts.map(|parts| Cell::plain(with_commas(&parts)));
        SurveyRow::new(label, cells.collect())
    });
    RowGroup {
        has_times: false,
        title: DESIGNS,
        rows: rows.filter(SurveyRow::has_values).collect(),
    }
}

fn describe_replicas(scenario: &Scenario, _: &Survey) -> Vec<String> {
    let structure = &scenario.structure;
    if structure.regions < 2 {
        let mut parts = vec![structure.nodes.to_string()];
        if structure.copies < structure.nodes {
            parts.push(tr!("{copies} for each key", copies = structure.copies));
        }
        return parts;
    }
    let regions = scenario.names.regions.iter().zip(0..).map(|(region_name, region)| {
        let is_in_region = |node: &u8| structure.region_of(Place::Node(NodeId(*node))).0 == region;
        let replicas = (0..structure.nodes).filter(is_in_region).count();
        tr!(context: "a number of replicas in a region", "{replicas} in {region}", region = tr_name(region_name))
    });
    regions.collect()
}

fn describe_acknowledgement(scenario: &Scenario, _: &Survey) -> Vec<String> {
    let (structure, settings) = (&scenario.structure, &scenario.settings);
    vec![match structure.kind {
        _ if scenario.is_chain() => tr!("the tail of the chain").to_owned(),
        ProtocolKind::SingleLeader => ack_name(settings.ack),
        ProtocolKind::MultiLeader if structure.has_one_log() => tr!("a majority").to_owned(),
        ProtocolKind::MultiLeader => tr!("one leader").to_owned(),
        ProtocolKind::Leaderless => quorum_scope_name(settings.write_quorum, settings.w),
    }]
}

/// Describes where the settings send reads, such as "the leader".
pub fn describe_read_target(scenario: &Scenario) -> String {
    let (structure, settings) = (&scenario.structure, &scenario.settings);
    // Which replicas serve reads, in words.
    let copies = read_policy_name(settings.reads);
    // The lag budget: how old a value may be that a read accepts.
    let budget_us = settings.paths.first().and_then(|path| path.max_us);
    match (structure.kind, settings.reads, budget_us) {
        (ProtocolKind::Leaderless, ..) => quorum_scope_name(settings.read_quorum, settings.r),
        (_, ReadPolicy::Any, _) if structure.regions > 1 => {
            tr!("{copies} in any region, leaders too")
        }
        (_, ReadPolicy::LagBudget { .. }, Some(us)) => {
            tr!(
                "{within_a_lag_budget} of {time}, else the leader",
                within_a_lag_budget = copies,
                time = duration(us)
            )
        }
        _ => copies.to_owned(),
    }
}

fn describe_lag(scenario: &Scenario, survey: &Survey) -> Vec<String> {
    let Some(lag_us) = survey.premises.lag_us else {
        return Vec::new();
    };
    let mut parts = vec![duration(lag_us)];
    if let Some([spike_us, _interval_us]) = survey.premises.spikes_us {
        parts.push(tr!("at times {lag}", lag = duration(spike_us)));
    }
    // Names each phase of replication to which the scenario's JSON gives a share of the lag.
    let split = &scenario.document["network"]["lag_split"];
    for (field, phase) in [
        ("unsent", tr!(context: "where the lag is", "before sending")),
        ("on_wire", tr!(context: "where the lag is", "on the way")),
        (
            "unapplied",
            tr!(context: "where the lag is", "before applying"),
        ),
    ] {
        if split[field].as_f64().is_some_and(|share| share > 0.0) {
            parts.push(phase.to_owned());
        }
    }
    parts
}

fn describe_load(scenario: &Scenario, survey: &Survey) -> Vec<String> {
    let rates = scenario.settings.rates.iter();
    let writes_per_s: f64 = rates.map(|rates| rates.writes_per_s).sum();
    let writes = decimal((writes_per_s * 100.0).round() as u64, 100);
    let writes = match survey.slowed_writes_per_s() {
        Some(made) => tr!("only {made} of {writes} planned"),
        None => writes,
    };
    let keys = survey.premises.written_keys;
    let mut load = trn!(
        keys,
        "{writes} writes/s to {keys} key",
        "{writes} writes/s to {keys} keys"
    );
    if keys > 1 {
        load = tr!("{load}; a client reads all its keys at once");
    }
    Vec::from_iter((writes_per_s > 0.0).then_some(load))
}

/// Describes how long a run is, and its first crash, cut and healing.
fn describe_run(scenario: &Scenario, survey: &Survey) -> Vec<String> {
    let mut parts = vec![duration(scenario.limits.time.0)];
    let first = |test: fn(&Intervention) -> bool| {
        scenario
            .script
            .iter()
            .find(|entry| test(&entry.intervention))
    };
    if let Some(crash) = first(|event| matches!(event, Intervention::Crash { .. })) {
        let time = duration(crash.at.0);
        parts.push(match crash.intervention {
            Intervention::Crash { within_us: 0, .. } => tr!("crash at {time}"),
            _ => tr!("crash after {time}"),
        });
        // Only a single leader has a failure timeout (`silence_us`). Some systems detect a crash before that timeout is over.
        let has_failure_timeout = survey.premises.silence_us.is_some();
        if has_failure_timeout && let Some(us) = scenario.detection_us(crash) {
            parts.push(tr!("failover after {time}", time = duration(us)));
        }
    }
    if let Some(cut) = first(|event| matches!(event, Intervention::Cut { .. })) {
        parts.push(tr!(context: "the network", "cut at {at}", at = duration(cut.at.0)));
    }
    if let Some(heal) = first(|event| matches!(event, Intervention::Heal { .. })) {
        parts.push(tr!(context: "the network", "healed at {at}", at = duration(heal.at.0)));
    }
    parts
}
