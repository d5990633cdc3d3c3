//! The settings that results depend on most, in words. Designs may differ in more than the reader has chosen.

use replication::primitives::ids::{NodeId, Place};
use replication::scenario::{Intervention, ProtocolKind, ReadPolicy, Scenario};
use replication::survey::Survey;

use super::{Cell, RowGroup, SurveyRow};
use crate::phrases::settings::{ack_name, among_words, reads_name};
use crate::quantity::{count, decimal, duration};

/// The title of these rows. They are known before any run is made.
pub const DESIGNS: &str = "What is compared";

/// The parts of a cell. Commas stand between them.
type Words = fn(&Scenario, &Survey) -> Vec<String>;

const ROWS: [(&str, Words); 6] = [
    ("Replicas", replicas),
    ("“Done” waits for", done),
    ("Reads go to", reads),
    ("Lag", lag),
    ("Random clients", clients),
    ("Each run", run),
];

/// The rows for these designs, each with its survey.
pub fn designs(designs: &[(&Scenario, &Survey)]) -> RowGroup {
    let rows = ROWS.iter().map(|(name, words)| {
        let cells = designs
            .iter()
            .map(|(scenario, survey)| Cell::plain(words(scenario, survey).join(", ")));
        SurveyRow::new(name, cells.collect())
    });
    RowGroup {
        title: DESIGNS,
        rows: rows.filter(SurveyRow::has_values).collect(),
    }
}

fn replicas(
    Scenario {
        structure, names, ..
    }: &Scenario,
    _: &Survey,
) -> Vec<String> {
    if structure.regions < 2 {
        let per_key = structure.copies < structure.nodes;
        let per_key = per_key.then(|| format!("{} for each key", structure.copies));
        return [structure.nodes.to_string()]
            .into_iter()
            .chain(per_key)
            .collect();
    }
    let regions = names.regions.iter().zip(0..).map(|(name, region)| {
        let is_there = |node: &u8| structure.region_of(Place::Node(NodeId(*node))).0 == region;
        format!(
            "{} in {name}",
            (0..structure.nodes).filter(is_there).count()
        )
    });
    regions.collect()
}

fn done(
    scenario @ Scenario {
        structure,
        settings,
        ..
    }: &Scenario,
    _: &Survey,
) -> Vec<String> {
    vec![match structure.kind {
        _ if scenario.is_chain() => "the tail of the chain".to_owned(),
        ProtocolKind::SingleLeader => ack_name(settings.ack),
        ProtocolKind::MultiLeader if structure.has_one_log() => "a majority".to_owned(),
        ProtocolKind::MultiLeader => "one leader".to_owned(),
        ProtocolKind::Leaderless => among_words(settings.write_quorum, settings.w),
    }]
}

fn reads(
    Scenario {
        structure,
        settings,
        ..
    }: &Scenario,
    _: &Survey,
) -> Vec<String> {
    let name = reads_name(settings.reads);
    let budget_us = settings.paths.first().and_then(|path| path.max_us);
    vec![match (structure.kind, settings.reads, budget_us) {
        (ProtocolKind::Leaderless, ..) => among_words(settings.read_quorum, settings.r),
        (_, ReadPolicy::Any, _) if structure.regions > 1 => {
            format!("{name} in any region, leaders too")
        }
        (_, ReadPolicy::LagBudget { .. }, Some(us)) => {
            format!("{name} of {}, else the leader", duration(us))
        }
        _ => name.to_owned(),
    }]
}

fn lag(scenario: &Scenario, Survey { premises, .. }: &Survey) -> Vec<String> {
    let Some(lag_us) = premises.lag_us else {
        return Vec::new();
    };
    let mut words = vec![duration(lag_us)];
    words.extend(
        premises
            .spikes_us
            .map(|[to_us, _]| format!("at times {}", duration(to_us))),
    );
    let split = &scenario.document["network"]["lag_split"];
    for (place, name) in [
        ("unsent", "before sending"),
        ("on_wire", "on the way"),
        ("unapplied", "before applying"),
    ] {
        words.extend((split[place].as_f64() > Some(0.0)).then(|| name.to_owned()));
    }
    words
}

fn clients(scenario: &Scenario, survey: &Survey) -> Vec<String> {
    let premises = &survey.premises;
    let rates = scenario.settings.rates.iter();
    let per_s: f64 = rates.map(|rates| rates.writes_per_s).sum();
    let writes = decimal((per_s * 100.0).round() as u64, 100);
    let keys = count(premises.written_keys as u64, "key", "keys");
    let all = if premises.written_keys > 1 {
        "; a client reads all its keys at once"
    } else {
        ""
    };
    let writes = match survey.slowed_writes_per_s() {
        Some(made) => format!("only {made} of {writes} planned"),
        None => writes,
    };
    Vec::from_iter((per_s > 0.0).then(|| format!("{writes} writes/s to {keys}{all}")))
}

fn run(scenario: &Scenario, Survey { premises, .. }: &Survey) -> Vec<String> {
    let mut words = vec![duration(scenario.limits.time.0)];
    let crash = scenario.script.iter().find_map(|entry| match entry.does {
        Intervention::Crash { within_us: 0, .. } => Some(("at", entry)),
        Intervention::Crash { .. } => Some(("after", entry)),
        _ => None,
    });
    if let Some((when, entry)) = crash {
        words.push(format!("crash {when} {}", duration(entry.at.0)));
        // Some systems notice a crash sooner than silence.
        let failover_us = premises.silence_us.and(scenario.patience_us(entry));
        words.extend(failover_us.map(|us| format!("failover after {}", duration(us))));
    }
    let when = |is_it: fn(&Intervention) -> bool| {
        let entry = scenario.script.iter().find(|entry| is_it(&entry.does))?;
        Some(duration(entry.at.0))
    };
    let cut = when(|does| matches!(does, Intervention::Cut { .. }));
    let healed = when(|does| matches!(does, Intervention::Heal { .. }));
    words.extend(cut.map(|at| format!("cut at {at}")));
    words.extend(healed.map(|at| format!("healed at {at}")));
    words
}
