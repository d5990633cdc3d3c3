//! The ack rules: how many replicas, and which, must have a write before it is acknowledged.

use crate::primitives::ids::{KeyId, NodeId};
use crate::scenario::{Ack, MemberWait, Options, ProtocolKind, Quorum, Scenario, Structure};

/// What a leader knows of its followers.
#[derive(Clone, Copy, Debug)]
pub struct LeaderState {
    /// The leader.
    pub id: NodeId,
    /// Whether semi-sync has timed out and fallen back to asynchronous replication.
    pub fallen_back: bool,
    /// The replicas that the leader considers connected, as a bitmask.
    pub connected: u16,
    /// The members of the in-sync set, as a bitmask.
    pub in_sync: u16,
}

/// Returns the write quorum W while nothing fails: how many replicas have a write when it is acknowledged.
pub fn write_quorum(scenario: &Scenario) -> u8 {
    let (settings, structure) = (&scenario.settings, &scenario.structure);
    let ack = match structure.kind {
        // In chain replication, a write passes through every replica before it is acknowledged.
        _ if scenario.is_chain() => Ack::Sync,
        ProtocolKind::SingleLeader => settings.ack,
        // Leaders that certify writes, as in Galera, commit them in one shared log, by majority.
        ProtocolKind::MultiLeader if structure.has_one_log() => Ack::Quorum,
        ProtocolKind::MultiLeader => Ack::Async,
        ProtocolKind::Leaderless => {
            // The first key and the first node stand for all.
            let (key, coordinator) = (KeyId(0), NodeId(0));
            return Quorum::new(
                settings.write_quorum,
                settings.w,
                key,
                coordinator,
                structure,
            )
            .need();
        }
    };
    let all_nodes = (1 << structure.nodes) - 1;
    let leader = LeaderState {
        id: NodeId(0),
        fallen_back: false,
        connected: all_nodes,
        in_sync: all_nodes,
    };
    let (followers, _) = awaited_followers(ack, &settings.options, structure, leader);
    followers + 1
}

/// Returns how many followers a leader waits for, and the followers whose acknowledgements count towards that number.
pub fn awaited_followers(
    ack: Ack,
    options: &Options,
    structure: &Structure,
    leader: LeaderState,
) -> (u8, Vec<NodeId>) {
    let is_follower_in =
        |mask: u16| move |node: &NodeId| *node != leader.id && mask & node.bit() != 0;
    let followers = |mask| Vec::from_iter(structure.replicas().filter(is_follower_in(mask)));
    // Without the leader itself.
    let needed = replicas_needed(ack, structure.nodes, leader.fallen_back, || leader.in_sync)
        .saturating_sub(1);
    let connected = followers(leader.connected);
    let everyone = u16::MAX;
    match ack {
        // The group waits for all connected members, as long as they are a majority.
        Ack::Quorum
            if options.waits_for_members != MemberWait::Majority
                && connected.len() >= needed.into() =>
        {
            (connected.len() as u8, connected)
        }
        // PostgreSQL's `FIRST n (list)`. The next arm is `ANY n (list)`.
        Ack::Standbys {
            first: true, list, ..
        } => (
            needed,
            list.iter()
                .filter(is_follower_in(leader.connected))
                .take(needed.into())
                .collect(),
        ),
        Ack::Standbys { list, .. } => (
            needed,
            list.iter().filter(is_follower_in(everyone)).collect(),
        ),
        Ack::InSync { .. } if options.ack_leader_alone => (0, followers(everyone)),
        Ack::InSync { .. } => (needed, followers(leader.in_sync)),
        _ => (needed, followers(everyone)),
    }
}

/// How many replicas an ack rule asks for, the leader included.
pub(super) fn replicas_needed(
    ack: Ack,
    nodes: u8,
    fallen_back: bool,
    in_sync: impl FnOnce() -> u16,
) -> u8 {
    match ack {
        Ack::Async => 1,
        Ack::SemiSync { .. } if fallen_back => 1,
        Ack::SemiSync { k, .. } => k + 1,
        Ack::Sync => nodes,
        Ack::Quorum => nodes / 2 + 1,
        Ack::Standbys { count, .. } => count + 1,
        Ack::InSync { min, .. } => min.max(in_sync().count_ones() as u8),
    }
}
