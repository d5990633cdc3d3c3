//! Turns the random routing of requests into nondeterministic choices, so that the search tries every replica.
//!
//! In the engine, a draw depends only on the seed and on the operation. So whichever replicas the search has chosen,
//! there is a seed that draws the same ones, and a counterexample can be replayed with it.
//! A *step* is one operation in a client's list, and `number` is its index. A `DrawAddress` names one random draw.
//! With *sticky* reads, a client draws one replica and keeps it.

use super::Bounds;
use crate::primitives::ids::{ClientId, NodeId, OpId, PartitionId, Place};
use crate::primitives::rng::{ClientChoice, DrawAddress, Rng};
use crate::protocol::routing;
use crate::scenario::{ClientOperation, ProtocolKind, ReadPolicy, ReadsSentTo, Scenario, When};

/// A random draw, and the replica that it must pick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ForcedDraw {
    address: DrawAddress,
    pick: u8,
}

/// The address of a draw includes a partition. The draw of a client's sticky replica uses this number, which no partition has.
const STICKY: PartitionId = PartitionId(0xff);

/// Whether the search covers only the draws of a single seed. It does not enumerate election timeouts, the replicas
/// that a coordinator asks, the routes of a read with more than 255 choices, or the sticky replica of a client that may
/// skip its first step.
pub fn depends_on_seed(scenario: &Scenario, bounds: &Bounds) -> bool {
    let may_skip_the_first = |client| match scenario.steps_of(client) {
        // A step with conditions may be skipped.
        [first, _second, ..] => first.when != When::default(),
        _ => false,
    };
    replicas_draw(scenario, bounds)
        || (scenario.step_ops()).any(|op| choice_count(scenario, op) > u8::MAX.into())
        || scenario.settings.reads == ReadPolicy::Sticky
            && scenario.client_ids().any(may_skip_the_first)
}

/// Whether the replicas make random draws themselves. Then the seed is fixed, and the search can't vary it for routes.
fn replicas_draw(scenario: &Scenario, bounds: &Bounds) -> bool {
    match scenario.structure.kind {
        // With timers, they draw their election timeouts.
        ProtocolKind::SingleLeader => bounds.time_us > 0,
        // A coordinator that asks only R replicas draws which.
        ProtocolKind::Leaderless => scenario.settings.reads_sent_to == ReadsSentTo::R,
        ProtocolKind::MultiLeader => false,
    }
}

/// How many choices a client's step has. A choice is a number in base `nodes`, with one digit for each of the step's
/// [draws](addresses). Each digit is a replica: with 3 nodes and two draws, choice 5 picks replica 2 and then replica 1.
pub fn choices(scenario: &Scenario, bounds: &Bounds, client: ClientId, number: u32) -> u8 {
    if replicas_draw(scenario, bounds) {
        1
    } else {
        u8::try_from(choice_count(scenario, OpId { client, number })).unwrap_or(1)
    }
}

fn choice_count(scenario: &Scenario, op: OpId) -> u32 {
    u32::from(scenario.structure.nodes).saturating_pow(addresses(scenario, op).len() as u32)
}

/// The partitions that a step has a request for.
pub fn partitions(scenario: &Scenario, op: OpId) -> Vec<PartitionId> {
    let step = scenario.steps_of(op.client).get(op.number as usize);
    let mut partitions: Vec<PartitionId> = match step.map(|step| step.act.operation) {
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

/// The addresses of the random draws with which a step chooses its replicas.
fn addresses(scenario: &Scenario, op: OpId) -> Vec<DrawAddress> {
    let (structure, policy) = (&scenario.structure, scenario.settings.reads);
    let steps = scenario.steps_of(op.client);
    let is_read = |number: usize| matches!(steps[number].act.operation, ClientOperation::Read(_));
    let number = op.number as usize;
    if number >= steps.len() || structure.proxy().is_some() {
        return Vec::new();
    }
    let is_random = match structure.kind {
        ProtocolKind::Leaderless => true,
        // A client chooses where it sticks at its first step, even if that goes to the leader.
        ProtocolKind::SingleLeader if policy == ReadPolicy::Sticky => (0..steps.len()).any(is_read),
        _ => is_read(number) && policy != ReadPolicy::Leader,
    };
    match policy {
        ReadPolicy::Sticky if is_random && number == 0 => vec![sticky_address(op.client)],
        // Nothing is drawn if the replica follows from the policy, was drawn at the first step, or is named by the scenario.
        _ if !is_random || policy == ReadPolicy::Sticky || scenario.route(op).is_some() => {
            Vec::new()
        }
        _ => {
            let address = |partition| DrawAddress::choice(ClientChoice::Target, op, partition);
            partitions(scenario, op).into_iter().map(address).collect()
        }
    }
}

/// The draws that make a step take one of its choices.
pub fn forced_draws(
    scenario: &Scenario,
    client: ClientId,
    number: u32,
    mut choice: u8,
) -> Vec<ForcedDraw> {
    let (structure, settings) = (&scenario.structure, &scenario.settings);
    let region = structure.region_of(Place::Client(client));
    let unresponsive_nodes = 0;
    let allowed = routing::coordinators(region, unresponsive_nodes, structure, settings);
    let force = |address| {
        let digit = choice % structure.nodes;
        choice /= structure.nodes;
        // If the client may not use that replica, the choice falls back to the first one that it may use.
        let node = allowed.iter().find(|node| node.0 == digit);
        let pick = node.unwrap_or(&allowed[0]).0;
        ForcedDraw { address, pick }
    };
    let addresses = addresses(scenario, OpId { client, number });
    addresses.into_iter().map(force).collect()
}

/// The replicas that a choice of a client's step goes to.
pub fn chosen_replicas(
    scenario: &Scenario,
    client: ClientId,
    number: u32,
    choice: u8,
) -> Vec<NodeId> {
    let forced_draws = forced_draws(scenario, client, number, choice);
    forced_draws
        .iter()
        .map(|forced| NodeId(forced.pick))
        .collect()
}

/// The draw of this seed for the replica that a client sticks to.
pub fn sticky_draw(scenario: &Scenario, client: ClientId, seed: u64) -> ForcedDraw {
    let (address, nodes) = (
        sticky_address(client),
        usize::from(scenario.structure.nodes),
    );
    let pick = Rng::new(seed).draw(address).pick(nodes) as u8;
    ForcedDraw { address, pick }
}

fn sticky_address(client: ClientId) -> DrawAddress {
    DrawAddress::choice(ClientChoice::Target, OpId { client, number: 0 }, STICKY)
}

/// The first seed that produces all the forced draws.
pub fn seed_for(scenario: &Scenario, forced_draws: &[ForcedDraw]) -> u64 {
    let nodes = usize::from(scenario.structure.nodes);
    let produces_all = |seed: &u64| {
        let mut rng = Rng::new(*seed);
        let mut forced_draws = forced_draws.iter();
        forced_draws.all(|forced| rng.draw(forced.address).pick(nodes) == usize::from(forced.pick))
    };
    // There are a few choices between a few replicas, so about one seed in some thousand fits.
    (0..100_000_000).find(produces_all).unwrap_or(0)
}
