//! Which of the three promises a round's settings guarantee, as long as no copy fails. A right answer without that is luck.

use replication::primitives::ids::{ClientId, Place};
use replication::promise::PromiseId;
use replication::scenario::{
    AckWhen, ProtocolKind, ReadPolicy, Repair, Scenario, Visible, WritePolicy,
};
use text::tr;

use super::{Mode, Setup};

/// Whether a reader's answers keep a promise, however long writes take to reach the other copies.
pub fn is_guaranteed(round: &Scenario, promise: PromiseId, reader: ClientId) -> bool {
    let (settings, structure) = (&round.settings, &round.structure);
    let Setup { n, w, r, .. } = Setup::of(round);
    let region = structure.region_of(Place::Client(reader));
    let near = structure
        .replicas()
        .filter(|copy| structure.region_of(Place::Node(*copy)) == region);
    let asks_one_copy = match settings.reads {
        ReadPolicy::Leader | ReadPolicy::Sticky => true,
        ReadPolicy::Nearest => near.count() == 1,
        _ => false,
    };
    let has_token = matches!(settings.reads, ReadPolicy::SessionToken { .. });
    let overlaps = w + r > n && settings.sloppy.is_none();
    match (structure.kind, promise) {
        (ProtocolKind::Leaderless, PromiseId::ReadYourWrites) => overlaps,
        (ProtocolKind::Leaderless, _) => {
            r == n
                || match settings.repair {
                    Repair::WriteBack => overlaps,
                    Repair::Contacted => 2 * r > n,
                    Repair::Off | Repair::Background => false,
                }
        }
        (ProtocolKind::SingleLeader, PromiseId::ReadYourWrites) => {
            let asks_leader = matches!(
                settings.reads,
                ReadPolicy::Leader | ReadPolicy::LeaderAfterWrite { .. }
            );
            asks_leader || has_token || w == n && shows_when_done(round)
        }
        (ProtocolKind::MultiLeader, PromiseId::ReadYourWrites) => {
            has_token || asks_one_copy && settings.writes == WritePolicy::Local
        }
        (ProtocolKind::SingleLeader, PromiseId::ConsistentPrefix) => {
            // A leader that waits can show the answer while it still holds the question.
            structure.partitions <= 1 || settings.reads == ReadPolicy::Leader && w == 1
        }
        (ProtocolKind::MultiLeader, PromiseId::ConsistentPrefix) => structure.regions <= 2,
        _ => has_token || asks_one_copy,
    }
}

/// Whether a follower that has acknowledged a write shows it by the time at which a read can be there.
fn shows_when_done(round: &Scenario) -> bool {
    let (settings, usual) = (&round.settings, super::opening().settings);
    let applies_at_once = settings.apply_us <= usual.apply_us
        && settings.network.lag.unapplied == usual.network.lag.unapplied;
    match settings.ack_when {
        AckWhen::Applied => true,
        AckWhen::Persisted => applies_at_once && settings.visible != Visible::OnCommit,
        AckWhen::Received => false,
    }
}

/// Why no place of the sliders breaks a promise in a mode, if there is such a reason.
pub fn why_kept(mode: Mode, promise: PromiseId) -> Option<&'static str> {
    match (mode, promise) {
        (Mode::Sync, PromiseId::ReadYourWrites) => Some(tr!(
            "Every copy has a write before it is “done”, so any copy can show it."
        )),
        (Mode::MultiLeader, PromiseId::ConsistentPrefix) => Some(tr!(
            "Two leaders pass their writes on in order. An answer can overtake its question only on the way to a third leader."
        )),
        _ => None,
    }
}
