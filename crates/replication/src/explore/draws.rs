//! Decides where clients' requests go when this is random: the search tries every replica.
//!
//! In a run, a draw depends only on the seed and on the operation. So whatever replicas the search has
//! chosen, some seed draws the same ones.

use super::Bounds;
use crate::primitives::ids::{ClientId, NodeId, OpId, PartitionId, Place};
use crate::primitives::rng::{ClientChoice, DrawAddress, Rng};
use crate::protocol::routing;
use crate::scenario::{ClientOperation, ProtocolKind, ReadPolicy, ReadsSentTo, Scenario, When};

/// A draw, and the result that it should have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ForcedDraw {
    address: DrawAddress,
    pick: u8,
}

/// The partition under which clients draw the replica that they stick to.
const STICKY: PartitionId = PartitionId(0xff);

/// Whether the search covers only the draws of a single seed. That is so for waits before elections, for the copies
/// that a coordinator asks, for a view with very many parts, and if it is open at which step a client begins to stick.
pub fn has_one_seed(scenario: &Scenario, bounds: &Bounds) -> bool {
    let may_skip_the_first = |client| match scenario.steps_of(client) {
        [first, _, ..] => first.when != When::default(),
        _ => false,
    };
    follows_the_seed(scenario, bounds)
        || (scenario.step_ops()).any(|op| ways(scenario, op) > u8::MAX.into())
        || scenario.settings.reads == ReadPolicy::Sticky
            && scenario.client_ids().any(may_skip_the_first)
}

fn follows_the_seed(scenario: &Scenario, bounds: &Bounds) -> bool {
    match scenario.structure.kind {
        ProtocolKind::SingleLeader => bounds.time_us > 0,
        ProtocolKind::Leaderless => scenario.settings.reads_sent_to == ReadsSentTo::R,
        ProtocolKind::MultiLeader => false,
    }
}

/// How many choices a client's step has. Each is a number with one digit for each of its [draws](addresses).
pub fn choices(scenario: &Scenario, bounds: &Bounds, client: ClientId, number: u32) -> u8 {
    match follows_the_seed(scenario, bounds) {
        true => 1,
        false => u8::try_from(ways(scenario, OpId { client, number })).unwrap_or(1),
    }
}

fn ways(scenario: &Scenario, op: OpId) -> u32 {
    u32::from(scenario.structure.nodes).saturating_pow(addresses(scenario, op).len() as u32)
}

/// The partitions that a step has a request for.
pub fn partitions(scenario: &Scenario, op: OpId) -> Vec<PartitionId> {
    let step = scenario.steps_of(op.client).get(op.number as usize);
    let mut partitions: Vec<PartitionId> = match step.map(|step| step.act.deed) {
        Some(ClientOperation::Read(keys)) => {
            keys.iter().map(|key| scenario.partition_of(key)).collect()
        }
        Some(ClientOperation::Write(key, _)) => vec![scenario.partition_of(key)],
        None => Vec::new(),
    };
    partitions.sort_unstable();
    partitions.dedup();
    partitions
}

/// The draws of a step that choose a replica.
fn addresses(scenario: &Scenario, op: OpId) -> Vec<DrawAddress> {
    let (structure, policy) = (&scenario.structure, scenario.settings.reads);
    let steps = scenario.steps_of(op.client);
    let reads = |number: usize| matches!(steps[number].act.deed, ClientOperation::Read(_));
    let number = op.number as usize;
    if number >= steps.len() || structure.proxy().is_some() {
        return Vec::new();
    }
    let is_free = match structure.kind {
        ProtocolKind::Leaderless => true,
        // A client chooses where it sticks at its first step, even if that goes to the leader.
        ProtocolKind::SingleLeader if policy == ReadPolicy::Sticky => (0..steps.len()).any(reads),
        _ => reads(number) && policy != ReadPolicy::Leader,
    };
    match policy {
        ReadPolicy::Sticky if is_free && number == 0 => vec![sticky(op.client)],
        _ if !is_free || policy == ReadPolicy::Sticky || scenario.route(op).is_some() => Vec::new(),
        _ => {
            let address = |partition| DrawAddress::choice(ClientChoice::Target, op, partition);
            partitions(scenario, op).into_iter().map(address).collect()
        }
    }
}

/// The draws that make a step take one of its choices.
pub fn wishes(scenario: &Scenario, client: ClientId, number: u32, mut pick: u8) -> Vec<ForcedDraw> {
    let (structure, settings) = (&scenario.structure, &scenario.settings);
    let region = structure.region_of(Place::Client(client));
    let allowed = routing::coordinators(region, 0, structure, settings);
    let wish = |address| {
        let digit = pick % structure.nodes;
        pick /= structure.nodes;
        // Instead of a replica that is not near, a client takes one that no wish can choose.
        let node = allowed.iter().find(|node| node.0 == digit);
        let pick = node.unwrap_or(&allowed[0]).0;
        ForcedDraw { address, pick }
    };
    let addresses = addresses(scenario, OpId { client, number });
    addresses.into_iter().map(wish).collect()
}

/// The replicas that a choice of a client's step goes to.
pub fn chosen(scenario: &Scenario, client: ClientId, number: u32, pick: u8) -> Vec<NodeId> {
    let wishes = wishes(scenario, client, number, pick);
    wishes.iter().map(|wish| NodeId(wish.pick)).collect()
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
        let mut rng = Rng::new(*seed);
        let mut wishes = wishes.iter();
        wishes.all(|wish| rng.draw(wish.address).pick(nodes) == usize::from(wish.pick))
    };
    // There are a few choices between a few replicas, so about one seed in some thousand fits.
    (0..100_000_000).find(grants).unwrap_or(0)
}
