//! Applies a preset (the settings of a real system, such as PostgreSQL) to a scenario, even one with another protocol.

use playground::is_stretched_timeout;
use replication::scenario::presets::{Preset, has_value, is_default};
use replication::scenario::{ProtocolKind, Scenario, ScenarioError, fields, limits};
use serde_json::Value as Json;

use crate::scenario_changes::reshape::{with_protocol, with_regions};

/// The preset that `document` (a scenario's JSON) names, if all of the preset's settings still have their values. A setting that
/// `document` omits has its default, so a file that is older than a setting still matches.
pub fn unchanged_preset(document: &Json) -> Option<Preset> {
    let is_kept = |(pointer, value): &(String, Json)| {
        let may_differ =
            [fields::SYSTEM.pointer, fields::FAILOVER_TOOL.pointer].contains(&pointer.as_str());
        // The playground replaces some of a preset's timeouts, which is no change by the user.
        may_differ
            || has_value(document, pointer, value).unwrap_or_else(|| is_default(pointer, value))
            || is_stretched_timeout(document, pointer)
    };
    Preset::from_document(document).filter(|preset| preset.changes_in(document).all(is_kept))
}

/// Whether a preset can be applied in the middle of a run, because it leaves the structure and two other settings as they are.
/// Otherwise the run must start again.
pub(crate) fn fits_in_run(preset: &Preset, scenario: &Scenario) -> bool {
    let changed = preset.applied_to(scenario);
    changed.is_ok_and(|changed| {
        changed.structure == scenario.structure
            && changed.settings.options.acks_to_all == scenario.settings.options.acks_to_all
            && changed.settings.options.relay_after_us == scenario.settings.options.relay_after_us
    })
}

/// How many replicas each region gets if writes wait for a majority there. With fewer, a single crash would stop the
/// region's writes, and nobody runs such a system like that.
const NODES_IN_REGION: u64 = 3;

/// Applies the preset to a scenario. If the scenario has another protocol, it is converted to the preset's protocol first.
///
/// # Errors
/// If the scenario has something that does not fit the new protocol.
pub(crate) fn apply_with_protocol(
    preset: &Preset,
    scenario: &Scenario,
) -> Result<Scenario, ScenarioError> {
    let mut scenario = scenario.clone();
    let kind = protocol_named(&preset.kind);
    // A chain counts as single-leader, but is converted too: `with_protocol` returns the plain protocol.
    if scenario.structure.kind != kind || scenario.is_chain() {
        scenario = Scenario::from_document(with_protocol(&scenario, kind))?;
    }
    // The regions stay. They get more replicas if the system needs them.
    let (regions, nodes) = (scenario.structure.regions, scenario.structure.nodes);
    let mut changes = preset.changes_in(&scenario.document);
    let has_local_quorum =
        changes.any(|(pointer, to)| pointer == "/protocol/write_quorum" && *to == "own_region");
    let nodes_min = if has_local_quorum {
        Some((NODES_IN_REGION * u64::from(regions)).min(*limits::NODES.end()))
    } else {
        preset.nodes()
    };
    drop(changes);
    if let Some(nodes_min) = nodes_min
        && nodes_min > nodes.into()
        && regions > 1
    {
        let document = with_regions(&scenario, regions.into(), nodes_min);
        scenario = Scenario::from_document(document)?;
    }
    Ok(preset.applied_to(&scenario)?.with_time_for_failover())
}

/// The name and the preset ID of the system that serves as the example for a protocol.
pub fn best_known_system(kind: ProtocolKind) -> (&'static str, &'static str) {
    match kind {
        ProtocolKind::SingleLeader => ("PostgreSQL", "postgresql"),
        ProtocolKind::MultiLeader => ("Galera", "galera"),
        ProtocolKind::Leaderless => ("Cassandra", "cassandra"),
    }
}

/// The protocol with this name in a scenario file.
pub fn protocol_named(kind: &str) -> ProtocolKind {
    match kind {
        "multi_leader" => ProtocolKind::MultiLeader,
        "leaderless" => ProtocolKind::Leaderless,
        _ => ProtocolKind::SingleLeader,
    }
}

#[cfg(test)]
mod tests {
    use replication::primitives::time::SimTime;
    use replication::scenario::presets::presets;
    use test_support::shipped;

    use super::*;

    #[test]
    fn every_preset_can_be_put_on_every_shipped_scenario_and_then_holds() {
        let presets = presets();
        for (file, scenario) in shipped::all_bare() {
            for preset in &presets {
                let made = match apply_with_protocol(preset, &scenario) {
                    Ok(made) => made,
                    Err(refused) => {
                        shipped::check_refusal(&file, &refused);
                        continue;
                    }
                };
                assert_eq!(made.structure.kind, protocol_named(&preset.kind));
                let document = made.in_force(SimTime::ZERO);
                assert_eq!(unchanged_preset(&document).as_ref(), Some(preset), "{file}");
            }
        }
    }

    #[test]
    fn a_quorum_of_the_own_region_has_three_copies_there() {
        let own = shipped::one("everyone-reads-and-writes");
        let own = Scenario::from_document(with_regions(&own, 2, 3)).unwrap();
        let presets = presets();
        let copies = |id: &str| {
            let preset = presets.iter().find(|preset| preset.id == id).unwrap();
            apply_with_protocol(preset, &own).unwrap().structure.copies
        };
        assert_eq!(copies("cassandra-local-quorum"), 6);
        assert_eq!(copies("cassandra-quorum"), 3);
    }

    #[test]
    fn an_edition_counts_as_its_preset_unless_that_was_corrected() {
        let is_same = |name: &str| {
            let edition = Preset::named(&format!("{name}@9")).unwrap();
            unchanged_preset(&edition.fields()).is_some()
        };
        assert_eq!(["postgresql", "kafka"].map(is_same), [true, false]);
    }

    #[test]
    fn a_preset_of_another_kind_needs_a_new_run() {
        let scenario = shipped::one("double-transfer");
        for preset in presets() {
            if protocol_named(&preset.kind) != scenario.structure.kind {
                assert!(!fits_in_run(&preset, &scenario), "{}", preset.id);
            }
        }
        let mut all = presets().into_iter();
        assert!(all.any(|preset| fits_in_run(&preset, &scenario)));
    }
}
