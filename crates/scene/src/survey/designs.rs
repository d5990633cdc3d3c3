//! The settings that results depend on most, in words. Designs may differ in more than the reader has chosen.

use narration::phrases::settings::{ack_name, quorum_scope_words, reads_name};
use narration::quantity::{decimal, duration};
use replication::primitives::ids::{NodeId, Place};
use replication::scenario::{Intervention, ProtocolKind, ReadPolicy, Scenario};
use replication::survey::Survey;
use text::language::name;
use text::{msg, tr, trn};

use super::cells::with_commas;
use super::{Cell, RowGroup, SurveyRow};

/// The title of these rows. They are known before any run is made.
pub const DESIGNS: &str = msg!("What is compared");

/// The parts of a cell. Commas stand between them.
type Words = fn(&Scenario, &Survey) -> Vec<String>;

const ROWS: [(&str, Words); 6] = [
    (msg!("Replicas"), replicas),
    (msg!("“Done” waits for"), done),
    (msg!("Reads go to"), reads),
    (msg!("Lag"), lag),
    (msg!("Random clients"), clients),
    (msg!("Each run"), run),
];

/// The rows for these designs, each with its survey.
pub fn designs(designs: &[(&Scenario, &Survey)]) -> RowGroup {
    let rows = ROWS.iter().map(|(name, words)| {
        let cells = designs
            .iter()
            .map(|(scenario, survey)| Cell::plain(with_commas(&words(scenario, survey))));
        SurveyRow::new(name, cells.collect())
    });
    RowGroup {
        has_times: false,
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
        let per_key = per_key.then(|| tr!("{copies} for each key", copies = structure.copies));
        return [structure.nodes.to_string()]
            .into_iter()
            .chain(per_key)
            .collect();
    }
    let regions = names.regions.iter().zip(0..).map(|(written, region)| {
        let is_there = |node: &u8| structure.region_of(Place::Node(NodeId(*node))).0 == region;
        let replicas = (0..structure.nodes).filter(is_there).count();
tr!(context: "a number of replicas in a region", "{replicas} in {region}", region = name(written))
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
        _ if scenario.is_chain() => tr!("the tail of the chain").to_owned(),
        ProtocolKind::SingleLeader => ack_name(settings.ack),
        ProtocolKind::MultiLeader if structure.has_one_log() => tr!("a majority").to_owned(),
        ProtocolKind::MultiLeader => tr!("one leader").to_owned(),
        ProtocolKind::Leaderless => quorum_scope_words(settings.write_quorum, settings.w),
    }]
}

fn reads(scenario: &Scenario, _: &Survey) -> Vec<String> {
    vec![reads_go_to(scenario)]
}

/// Where the settings send reads: "the leader".
pub fn reads_go_to(
    Scenario {
        structure,
        settings,
        ..
    }: &Scenario,
) -> String {
    let copies = reads_name(settings.reads);
    let budget_us = settings.paths.first().and_then(|path| path.max_us);
    match (structure.kind, settings.reads, budget_us) {
        (ProtocolKind::Leaderless, ..) => quorum_scope_words(settings.read_quorum, settings.r),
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

fn lag(scenario: &Scenario, Survey { premises, .. }: &Survey) -> Vec<String> {
    let Some(lag_us) = premises.lag_us else {
        return Vec::new();
    };
    let mut words = vec![duration(lag_us)];
    words.extend(
        premises
            .spikes_us
            .map(|[to_us, _]| tr!("at times {lag}", lag = duration(to_us))),
    );
    let split = &scenario.document["network"]["lag_split"];
    for (place, name) in [
        ("unsent", tr!(context: "where the lag is", "before sending")),
        ("on_wire", tr!(context: "where the lag is", "on the way")),
        (
            "unapplied",
            tr!(context: "where the lag is", "before applying"),
        ),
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
    let writes = match survey.slowed_writes_per_s() {
        Some(made) => tr!("only {made} of {writes} planned"),
        None => writes,
    };
    let keys = premises.written_keys;
    let load = trn!(
        keys,
        "{writes} writes/s to {keys} key",
        "{writes} writes/s to {keys} keys"
    );
    Vec::from_iter((per_s > 0.0).then(|| {
        if keys > 1 {
            tr!("{load}; a client reads all its keys at once")
        } else {
            load
        }
    }))
}

fn run(scenario: &Scenario, Survey { premises, .. }: &Survey) -> Vec<String> {
    let mut words = vec![duration(scenario.limits.time.0)];
    let crash = scenario.script.iter().find_map(|entry| match entry.does {
        Intervention::Crash { within_us: 0, .. } => Some((true, entry)),
        Intervention::Crash { .. } => Some((false, entry)),
        _ => None,
    });
    if let Some((is_exact, entry)) = crash {
        let time = duration(entry.at.0);
        words.push(if is_exact {
            tr!("crash at {time}")
        } else {
            tr!("crash after {time}")
        });
        // Some systems notice a crash sooner than silence.
        let failover_us = premises.silence_us.and(scenario.patience_us(entry));
        words.extend(failover_us.map(|us| tr!("failover after {time}", time = duration(us))));
    }
    let when = |is_it: fn(&Intervention) -> bool| {
        let entry = scenario.script.iter().find(|entry| is_it(&entry.does))?;
        Some(duration(entry.at.0))
    };
    let cut = when(|does| matches!(does, Intervention::Cut { .. }));
    let healed = when(|does| matches!(does, Intervention::Heal { .. }));
    words.extend(cut.map(|at| tr!(context: "the network", "cut at {at}")));
    words.extend(healed.map(|at| tr!(context: "the network", "healed at {at}")));
    words
}
