//! Restarts a story with another structure, such as another protocol or number of replicas, and keeps as much of it as fits.
//!
//! The helpers `with_…_of(source, target)` each return `target` with that part copied from `source`.
//! A *story* is a hand-written scenario, and its *script* is its list of faults and other interventions. The *branches* are the
//! runs that the user has made from it.

use replication::scenario::{ProtocolKind, Scenario, ScenarioError};
use serde_json::json;
use text::language::sentences;
use text::trn;

use super::Edit;
use super::restart::{restart, without_narration};
use crate::scenario_changes::reshape::{
    changed_delays_notice, with_delays_of, with_replicas_of, with_script_of,
};
use crate::store::PageState;

/// Builds a changed copy of a scenario.
type Rebuild<'a> = &'a dyn Fn(&Scenario) -> Result<Scenario, ScenarioError>;

/// Restarts with the scenario that `build` makes from the current one, which may have other replicas or another protocol.
///
/// The script carries over by replica index. The notice reports entries that no longer fit, and delays that mean something
/// else under the new protocol.
///
/// # Errors
/// If the scenario is rejected even without its script.
pub fn rebuild(state: &PageState, build: Rebuild<'_>) -> Result<Edit, ScenarioError> {
    let current = without_narration(&state.scenario)?;
    let mut rebuilt = build_keeping_script(&current, build)?;
    let protocol = rebuilt.structure.kind;
    if protocol != current.structure.kind
        && let Some(earlier) = closest_earlier_scenario(state, protocol)
    {
        // A user who returns to a protocol gets back the replicas that it had.
        if earlier.structure.kind == protocol
            && let Some(restored) = with_replicas_of(earlier, &current)
            && let Ok(restored) = build(&restored)
        {
            rebuilt = with_script_of(&current, restored);
        }
        rebuilt = with_delays_of(earlier, rebuilt);
    }
    let details = sentences(&[
        dropped_entries_notice(&current, &rebuilt),
        changed_delays_notice(&current, &rebuilt).unwrap_or_default(),
    ]);
    let mut edit = restart(state, rebuilt, state.seed);
    edit.notice.details = details;
    Ok(edit)
}

/// Calls `build`. If the result is rejected, builds again without the script, and adds those of its entries that still fit.
fn build_keeping_script(
    scenario: &Scenario,
    build: Rebuild<'_>,
) -> Result<Scenario, ScenarioError> {
    build(scenario).or_else(|first_error| {
        let unscripted = scenario.with("/script", json!([]))?;
        let rebuilt = build(&unscripted).map_err(|_| first_error)?;
        Ok(with_script_of(scenario, rebuilt))
    })
}

fn dropped_entries_notice(before: &Scenario, after: &Scenario) -> String {
    match before.script.len().saturating_sub(after.script.len()) {
        0 => String::new(),
        left_out => trn!(
            left_out,
            "One entry of the script does not fit here, and was left out.",
            "{left_out} entries of the script do not fit here, and were left out."
        ),
    }
}

/// The user's newest scenario with this protocol. Failing that, single-leader and multi-leader stand in for each other,
/// and last of all any protocol does.
fn closest_earlier_scenario(state: &PageState, protocol: ProtocolKind) -> Option<&Scenario> {
    let closest = state.branches.all().iter().max_by_key(|branch| {
        let other = branch.scenario.structure.kind;
        let both_have_leaders = ![other, protocol].contains(&ProtocolKind::Leaderless);
        (other == protocol, both_have_leaders, branch.id)
    })?;
    Some(&closest.scenario)
}
