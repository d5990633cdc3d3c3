//! Which version of the simulation a survey names.
//!
//! A correction changes the runs of few scenarios. Saved surveys of all others can still be merged with new ones.

use crate::primitives::delay::Delay;
use crate::run::ENGINE;
use crate::scenario::{
    Ack, Conflicts, Intervention, ProtocolKind, ReadPolicy, Scenario, Settings, Versions,
};

const _: () = assert!(
    ENGINE == 4,
    "say below which scenarios the new version changes"
);

/// The last version in which the runs of this scenario may have changed.
///
/// Version 4 also changed what the names of some presets stand for. But a scenario has the settings, and those run as before.
pub(super) fn of(scenario: &Scenario) -> u32 {
    let structure = &scenario.structure;
    let mut script = scenario.script.iter();
    if structure.managers > 1
        && script.any(|entry| matches!(entry.does, Intervention::Promote { forced: true, .. }))
    {
        return 4;
    }
    let has_siblings =
        structure.versions == Versions::Dotted || structure.conflicts == Conflicts::Siblings;
    let are_corrected = |settings: &Settings| {
        // The legs of all measured systems are mixtures.
        matches!(settings.network.w, Delay::Mix(_))
            || structure.kind == ProtocolKind::MultiLeader && settings.reads == ReadPolicy::Sticky
    };
    let is_in_sync = |settings: &Settings| matches!(settings.ack, Ack::InSync { .. });
    let mut changes = scenario.script.iter().map(|entry| &entry.does);
    let has_in_sync = is_in_sync(&scenario.settings)
        || changes.any(|does| matches!(does, Intervention::Set(set) if is_in_sync(set)));
    let is_corrected = |does: &Intervention| match does {
        Intervention::Set(settings) => are_corrected(settings),
        Intervention::Promote { forced, .. } => *forced && structure.managers > 0 || has_in_sync,
        _ => false,
    };
    let by_script = scenario
        .script
        .iter()
        .any(|entry| is_corrected(&entry.does));
    match has_siblings || are_corrected(&scenario.settings) || by_script {
        true => 3,
        false => 2,
    }
}
