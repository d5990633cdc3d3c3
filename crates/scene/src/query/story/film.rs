//! What a film of the playground leaves out: its set-up, and people who have no part in it.

use replication::primitives::ids::{ClientId, Place};
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::{Does, Intervention, Scenario, Targets};
use replication::trace::{Action, Kind};

use crate::options::SceneOptions;

/// When the visible part of a round starts. Before that, a setup write gives all replicas their initial value.
pub const ROUND_START: SimTime = SimTime(5_000_000);

/// Where the time line and the diagram begin: in a film at its first write after the set-up, and otherwise at 0.
pub(crate) fn film_start(run: &dyn Run) -> SimTime {
    if SceneOptions::of(run.scenario()).set_up {
        return SimTime::ZERO;
    }
    let records = run.records();
    let played = &records[records.partition_point(|record| record.at < ROUND_START)..];
    let write = played.iter().find(|record| {
        matches!(
            record.kind,
            Kind::Invoked {
                action: Action::Write { .. },
                ..
            }
        )
    });
    write.map_or(ROUND_START, |record| record.at)
}

/// How many of a scenario's clients are shown. Only the last ones can be left out, so that the others keep their numbers.
pub(crate) fn people_shown(scenario: &Scenario, shows: SceneOptions) -> usize {
    let mut count = scenario.clients.len();
    while !shows.bystanders && count > 1 && !has_part(scenario, ClientId(count as u8 - 1)) {
        count -= 1;
    }
    count
}

/// Whether a client has steps, or the script names it.
fn has_part(scenario: &Scenario, client: ClientId) -> bool {
    let is_among = |targets: &Targets| targets.places.contains(Place::Client(client));
    let does = &scenario.clients[usize::from(client.0)].does;
    !matches!(does, Does::Steps(steps) if steps.is_empty())
        || scenario.script.iter().any(|entry| match &entry.does {
            Intervention::Do { client: actor, .. } => *actor == client,
            Intervention::Cut { from, to, .. } | Intervention::Slow { from, to, .. } => {
                is_among(from) || to.as_ref().is_some_and(is_among)
            }
            _ => false,
        })
}
