//! Decides where clients' requests go when this is random: the search tries every replica.
//!
//! In a run, a draw depends only on the seed and on the operation. So whatever replicas the search has
//! chosen, some seed draws the same ones.

use super::Bounds;
use crate::primitives::ids::{ClientId, OpId, PartitionId};
use crate::primitives::rng::{ClientChoice, DrawAddress, Rng};
use crate::scenario::{ClientOperation, Does, ProtocolKind, ReadPolicy, ReadsSentTo, Scenario};

/// A draw, and the result that it should have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ForcedDraw {
    address: DrawAddress,
    pick: u8,
}

/// The partition under which clients draw the replica that they stick to.
const STICKY: PartitionId = PartitionId(0xff);

/// Whether the search covers only the draws of a single seed. That is so for waits before elections, for the
/// copies that a coordinator asks, and for the replicas that parts of a view go to.
pub fn has_one_seed(scenario: &Scenario, bounds: &Bounds) -> bool {
    let (structure, settings) = (&scenario.structure, &scenario.settings);
    match structure.kind {
        ProtocolKind::SingleLeader => {
            bounds.time_us > 0 || (structure.partitions > 1 && settings.reads != ReadPolicy::Leader)
        }
        ProtocolKind::Leaderless => settings.reads_sent_to == ReadsSentTo::R,
        ProtocolKind::MultiLeader => false,
    }
}

/// How many replicas a client's step can choose between.
pub fn choices(scenario: &Scenario, bounds: &Bounds, client: ClientId, step: u32) -> u8 {
    let (structure, reads) = (&scenario.structure, scenario.settings.reads);
    let steps = match &scenario.clients[usize::from(client.0)].does {
        Does::Steps(steps) => steps,
        Does::Random { .. } => return 1,
    };
    let writes = steps
        .get(step as usize)
        .is_none_or(|step| matches!(step.act.deed, ClientOperation::Write(..)));
    let to_leader =
        structure.kind != ProtocolKind::Leaderless && (writes || reads == ReadPolicy::Leader);
    let is_drawn_before = reads == ReadPolicy::Sticky && step > 0;
    match structure.proxy().is_some()
        || to_leader
        || scenario
            .route(OpId {
                client,
                number: step,
            })
            .is_some()
            && reads != ReadPolicy::Sticky
        || is_drawn_before
        || has_one_seed(scenario, bounds)
    {
        true => 1,
        false => structure.nodes,
    }
}

/// The draw that makes a step go to one of its choices.
pub fn wish(scenario: &Scenario, client: ClientId, step: u32, pick: u8) -> ForcedDraw {
    let address = match scenario.settings.reads {
        ReadPolicy::Sticky => sticky(client),
        _ => {
            let op = OpId {
                client,
                number: step,
            };
            DrawAddress::choice(ClientChoice::Target, op, PartitionId(0))
        }
    };
    ForcedDraw { address, pick }
}

/// The draw of this seed for the replica that a client sticks to.
pub fn same_sticky(scenario: &Scenario, client: ClientId, seed: u64) -> ForcedDraw {
    let (address, nodes) = (sticky(client), usize::from(scenario.structure.nodes));
    let pick = Rng::new(seed).draw(address).pick(nodes) as u8;
    ForcedDraw { address, pick }
}

fn sticky(client: ClientId) -> DrawAddress {
    DrawAddress::choice(ClientChoice::Target, OpId { client, number: 0 }, STICKY)
}

/// The first seed whose draws fulfil all wishes.
pub fn seed_for(scenario: &Scenario, wishes: &[ForcedDraw]) -> u64 {
    let nodes = usize::from(scenario.structure.nodes);
    let grants = |seed: &u64| {
        let mut chance = Rng::new(*seed);
        let mut wishes = wishes.iter();
        wishes.all(|wish| chance.draw(wish.address).pick(nodes) == usize::from(wish.pick))
    };
    // There are a few choices between a few replicas, so about one seed in some thousand fits.
    (0..100_000_000).find(grants).unwrap_or(0)
}
