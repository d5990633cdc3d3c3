//! Static analysis: which promises a scenario's settings guarantee under the faults of its script, whatever the seed.
//!
//! These are sufficient conditions: where none applies, nothing is claimed. Delays have no upper bound, so a timeout counts as
//! never firing only if it is several times longer than a *rare* delay, the 99.9th percentile. The `swarm` tool tests each claim
//! against runs.
//! A *promise* is a consistency guarantee. W is the number of replicas that a write waits for.

use crate::primitives::ids::{Change, ClientId, NodeId, Place, Value};
use crate::promise::Promise;
use crate::protocol::single_leader::{vote_wait_max_us, vote_wait_us};
use crate::protocol::write_wait::write_quorum;
use crate::scenario::{
    Ack, AckWhen, Act, Backlog, ClientOperation, ClientWorkload, Conflicts, Intervention,
    LeaderReads, Promotion, ProtocolKind, QuorumScope, ReadPolicy, Repair, Scenario, Settings,
    Structure, Target, Token, Versions, Visible, Winner, WritePolicy, fields,
};
use crate::warning::beyond_the_model;

/// How many times longer than a rare delay a timeout must be.
const TIMEOUT_MARGIN: u64 = 3;

/// Whether no run of the scenario breaks a promise for this client.
pub fn is_guaranteed(scenario: &Scenario, promise: Promise, client: ClientId) -> bool {
    // `Premises` has the facts about the scenario and this client, or is `None` if no condition covers them.
    let is_kept =
        Premises::new(scenario, client).is_some_and(|premises| match scenario.structure.kind {
            ProtocolKind::SingleLeader => premises.holds_with_one_leader(promise),
            ProtocolKind::MultiLeader => premises.holds_with_many_leaders(promise),
            ProtocolKind::Leaderless => premises.holds_without_leader(promise),
        });
    // `beyond_the_model` lists the promises that the real database can break in ways that are not simulated.
    is_kept
        && survives_handovers(scenario, promise, client)
        && !beyond_the_model(scenario).contains(&promise)
}

/// Whether no read of this client is stale: none misses a write that was acknowledged to anybody before the read began.
pub fn is_never_stale(scenario: &Scenario, client: ClientId) -> bool {
    Premises::new(scenario, client).is_some_and(|premises| match scenario.structure.kind {
        ProtocolKind::SingleLeader => premises.reads_show_acked_writes(),
        ProtocolKind::MultiLeader => false,
        // Quorums that overlap enough for a client's own writes do so for everybody's.
        ProtocolKind::Leaderless => premises.holds_without_leader(Promise::ReadYourWrites),
    })
}

/// Whether a promise that holds without handovers still holds with the scenario's.
///
/// In a handover, one client tells another what it has done. The guarantees of a client that receives none are unaffected.
/// A handover also orders the writes of the two clients, and only a single leader's log is sure to keep that order.
fn survives_handovers(scenario: &Scenario, promise: Promise, client: ClientId) -> bool {
    let mut receiving_steps = scenario
        .step_ops()
        .filter(|op| scenario.handover(*op).is_some());
    let holds_unless_receiver = match promise {
        // Which disks have a write does not depend on who knows of it.
        Promise::NoAckedWriteLost => return true,
        Promise::ReadYourWrites | Promise::MonotonicReads => true,
        Promise::ConsistentPrefix => scenario.structure.kind == ProtocolKind::SingleLeader,
        _ => false,
    };
    receiving_steps.all(|op| holds_unless_receiver && op.client != client)
}

/// How many replicas have every acknowledged write while nothing fails. That is W, unless the leader's wait for followers may time out.
pub fn min_copies(scenario: &Scenario) -> u8 {
    let (settings, w) = (&scenario.settings, write_quorum(scenario));
    let (network, lag) = (&settings.network, &settings.network.lag);
    let delays = [
        &lag.unsent,
        &lag.on_the_wire,
        &lag.unapplied,
        &settings.disk,
    ];
    let slow_us = delays.iter().map(|delay| delay.p999_us()).sum::<u64>()
        + settings.apply_us
        + slow_round_trip_us(scenario);
    // A follower with another storage version may be unable to read the log. One that does not apply writes never acknowledges them
    // as applied. Both fields are bit sets of replicas.
    let may_stall = settings.upgraded != 0
        || settings.ack_when == AckWhen::Applied && scenario.settings.options.not_applying != 0;
    let is_steady =
        network.loss_ppm == 0 && lag.spikes.is_none() && lag.writes_per_s.is_none() && !may_stall;
    // The scenario may fix when single messages arrive. One without a time counts as never arriving.
    let fixed_arrivals_us = scenario.document["deliveries"]
        .as_array()
        .into_iter()
        .flatten()
        .map(|pinned| pinned["at_ms"].as_u64().map_or(u64::MAX, |ms| ms * 1000));
    let ack_delay_us = fixed_arrivals_us.fold(TIMEOUT_MARGIN * slow_us, u64::max);
    let never_fires =
        |timeout_us| is_steady && timeout_us > ack_delay_us && has_steady_heartbeats(scenario);
    match (scenario.structure.kind, settings.ack) {
        (ProtocolKind::SingleLeader, Ack::SemiSync { timeout_us, .. })
            if !never_fires(timeout_us) =>
        {
            // After the timeout, the leader acknowledges alone.
            1
        }
        (
            ProtocolKind::SingleLeader,
            Ack::InSync {
                timeout_us, min, ..
            },
        ) if !never_fires(timeout_us) => w.min(min),
        // A group expels a member that seems silent, so only a majority is certain.
        (ProtocolKind::SingleLeader, Ack::Quorum) | (ProtocolKind::MultiLeader, _) => {
            w.min(scenario.structure.majority() as u8)
        }
        _ => w,
    }
}

/// The facts from which one client's guarantees follow. They exist only for a scenario whose faults are cuts and permanent crashes.
struct Premises<'a> {
    scenario: &'a Scenario,
    settings: &'a Settings,
    structure: &'a Structure,
    client: ClientId,
    /// Where the client's reads go.
    reads: ReadPolicy,
    client_writes: bool,
    /// Whether anybody ever deletes. Otherwise no tombstone can expire.
    has_deletes: bool,
    crashed: Vec<Target>,
    has_cuts: bool,
}

impl<'a> Premises<'a> {
    /// `None` if the scenario has other faults, or features that the conditions don't cover.
    fn new(scenario: &'a Scenario, client: ClientId) -> Option<Self> {
        let (settings, options) = (&scenario.settings, &scenario.settings.options);
        let (mut crashed, mut has_cuts) = (Vec::new(), false);
        let steps = |client| {
            scenario
                .steps_of(client)
                .iter()
                .map(move |step| (client, step.act))
        };
        let mut acts: Vec<(ClientId, Act)> = scenario.client_ids().flat_map(steps).collect();
        for entry in &scenario.script {
            match entry.intervention {
                Intervention::Crash { node, .. } => crashed.push(node),
                Intervention::Cut { .. } | Intervention::Heal { .. } => has_cuts = true,
                Intervention::Do { client, act } => acts.push((client, act)),
                _ => return None,
            }
        }
        let is_random = matches!(
            scenario.clients.get(usize::from(client.0))?.workload,
            ClientWorkload::Random { .. }
        );
        let is_pinned = scenario.pins_routes(client);
        let is_leaderless = scenario.structure.kind == ProtocolKind::Leaderless;
        // Without an explicit read quorum, the replicas that a read names take its place.
        let route_is_quorum =
            is_pinned && is_leaderless && fields::R.raw_value(&scenario.document).is_none();
        let is_supported = !scenario.is_chain()
            && acts.iter().all(|(_, act)| act.quorum.is_none())
            && !scenario
                .client_ids()
                .any(|client| scenario.has_own_routing(client))
            && scenario.step_ops().all(|op| scenario.formula(op).is_none())
            && !route_is_quorum
            && (settings.upgraded, options.not_applying) == (0, 0)
            && options.winner != Winner::LastToArrive
            && !options.last_to_arrive;

        is_supported.then(|| Premises {
            scenario,
            settings,
            structure: &scenario.structure,
            client,
            reads: if is_pinned {
                ReadPolicy::Any
            } else {
                settings.reads
            },
            client_writes: is_random
                || acts.iter().any(|(writer, act)| {
                    *writer == client && matches!(act.operation, ClientOperation::Write(..))
                }),
            has_deletes: acts.iter().any(|(_, act)| {
                matches!(
                    act.operation,
                    ClientOperation::Write(_, Change::Set(Value::Absent))
                )
            }),
            crashed,
            has_cuts,
        })
    }

    fn holds_with_one_leader(&self, promise: Promise) -> bool {
        let (settings, structure) = (self.settings, self.structure);
        let (has_no_false_failover, leader_stays) =
            (self.has_no_false_failover(), self.leader_stays());
        let has_token =
            matches!(self.reads, ReadPolicy::SessionToken { .. }) && settings.token == Token::Entry;
        let reads_from_leader = self.reads == ReadPolicy::Leader;
        match promise {
            Promise::ReadYourWrites => {
                self.reads_show_acked_writes() || has_token && self.leader_shows_acked_writes()
            }
            Promise::MonotonicReads => {
                leader_stays && (reads_from_leader || has_token || self.reads_from_one_replica())
            }
            // A read of two partitions is two requests, and a write can come between them.
            Promise::ConsistentPrefix => leader_stays && structure.partitions == 1,
            Promise::NoAckedWriteLost => {
                leader_stays
                    || has_no_false_failover && self.survives_failover()
                    || self.survives_any_election()
            }
            Promise::NoSilentOverwrite => true,
            _ => false,
        }
    }

    /// Whether a leader is replaced only if it crashes.
    fn has_no_false_failover(&self) -> bool {
        !self.has_cuts && has_steady_heartbeats(self.scenario)
    }

    fn leader_stays(&self) -> bool {
        let followers = 1..self.structure.nodes;
        let is_follower =
            |node: &Target| matches!(node, Target::Node(NodeId(id)) if followers.contains(id));
        self.has_no_false_failover() && self.crashed.iter().all(is_follower)
    }

    /// Whether the leader shows each write from the moment that it acknowledges it.
    fn leader_shows_acked_writes(&self) -> bool {
        let settings = self.settings;
        self.leader_stays()
            && (settings.visible != Visible::OnCommit || settings.ack == Ack::Quorum)
    }

    /// Whether a leader answers a read only while a majority still follows it, and then with every committed write.
    fn leader_confirms_reads(&self) -> bool {
        self.settings.leader_reads == LeaderReads::Confirmed
            && self.settings.ack == Ack::Quorum
            && self.survives_any_election()
    }

    /// Whether each replica that the client may read shows every acknowledged write.
    fn reads_show_acked_writes(&self) -> bool {
        self.reads == ReadPolicy::Leader && self.leader_shows_acked_writes()
            || self.reads == ReadPolicy::Leader && self.leader_confirms_reads()
            || (self.has_no_false_failover()
                || self.settings.ack == Ack::Sync && self.survives_any_election())
                && self.all_replicas_show_acked_writes()
    }

    /// Whether every replica shows a write before the writer's next read can be there.
    fn all_replicas_show_acked_writes(&self) -> bool {
        let (settings, network) = (self.settings, &self.settings.network);
        // The margin is large, because the risk is a rare *short* delay, of the acknowledgement and of the next read.
        let median_client_us = network.client.sample_us(u64::MAX / 2);
        let applies_in_time = network.lag.spikes.is_none()
            && network.lag.unapplied.p999_us() <= 1
            && 20 * settings.apply_us <= median_client_us
            && network.client.p999_us() <= 10 * median_client_us;
        min_copies(self.scenario) == self.structure.nodes
            && (self.crashed.is_empty()
                || settings.ack == Ack::Sync && self.settings.options.backlog == Backlog::Instant)
            && settings.visible != Visible::OnCommit
            && (settings.ack_when == AckWhen::Applied
                || settings.ack_when == AckWhen::Persisted && applies_in_time)
    }

    /// Whether the next leader has each acknowledged write.
    fn survives_failover(&self) -> bool {
        let (w, structure) = (usize::from(min_copies(self.scenario)), self.structure);
        // After a first crash, the other rules may wait for fewer replicas.
        let tolerated = if matches!(self.settings.ack, Ack::Sync | Ack::Quorum) {
            w - 1
        } else {
            1.min(w - 1)
        };
        let hears_all_votes = structure.replicas().all(|winner| {
            vote_wait_us(winner, structure, self.settings)
                .is_some_and(|us| us <= vote_wait_max_us(self.settings))
        }) && self.settings.network.reorder_ppm == 0;
        let next_leader_has_write = structure.promotion == Promotion::Reachable
            || hears_all_votes
            || w + structure.majority() > structure.nodes.into();
        self.crashed.len() <= tolerated
            && next_leader_has_write
            && self.settings.ack_when != AckWhen::Received
            && self.settings.options.backlog != Backlog::Discarded
    }

    /// Whether every later leader has each acknowledged write, even if links are cut, and a running leader is replaced.
    ///
    /// A replica acknowledges nothing for an old leader once it has voted in a newer epoch. So each election that hears one of
    /// the write's replicas finds it. A leader whose wait times out, as in semi-sync, can be alone with a write.
    fn survives_any_election(&self) -> bool {
        let (settings, structure) = (self.settings, self.structure);
        let w = usize::from(min_copies(self.scenario));
        let meets_every_majority = structure.promotion == Promotion::Majority
            && w + structure.majority() > structure.nodes.into();
        let next_leader_has_write = match settings.ack {
            Ack::Sync => true,
            Ack::Quorum | Ack::Standbys { .. } => meets_every_majority,
            _ => false,
        };
        next_leader_has_write
            && self.crashed.len() < w
            && settings.ack_when != AckWhen::Received
            && settings.options.backlog != Backlog::Discarded
    }

    fn holds_with_many_leaders(&self, promise: Promise) -> bool {
        let (structure, is_local) = (self.structure, self.settings.writes == WritePolicy::Local);
        // A value that was edited more often can win over a later one that the client has seen.
        let is_ordered =
            structure.conflicts != Conflicts::HighestVersion && !structure.has_one_log();
        let reads_from_leader = self.reads == ReadPolicy::Leader && self.never_times_out();
        match promise {
            Promise::ReadYourWrites | Promise::MonotonicReads => {
                is_ordered && is_local && (reads_from_leader || self.reads_from_one_replica())
            }
            Promise::ConsistentPrefix => {
                is_ordered
                    && is_local
                    && structure.regions <= 2
                    && self.never_times_out()
                    && matches!(self.reads, ReadPolicy::Leader | ReadPolicy::Nearest)
            }
            Promise::NoAckedWriteLost => {
                structure.has_one_log() && self.crashed.len() < structure.majority()
            }
            Promise::NoSilentOverwrite => {
                self.crashed.is_empty()
                    && matches!(structure.conflicts, Conflicts::Siblings | Conflicts::Refuse)
            }
            _ => false,
        }
    }

    fn holds_without_leader(&self, promise: Promise) -> bool {
        let (settings, n) = (self.settings, self.structure.copies);
        let is_strict =
            !settings.sloppy && !(self.has_deletes && settings.tombstone_expires_us.is_some());
        let overlaps = settings.quorums_overlap(self.structure);
        is_strict
            && match promise {
                Promise::ReadYourWrites => overlaps,
                Promise::MonotonicReads => {
                    settings.read_quorum == QuorumScope::All
                        && match settings.repair {
                            Repair::WriteBack => overlaps,
                            Repair::Contacted => 2 * settings.r > n,
                            Repair::Off | Repair::Background => settings.r == n,
                        }
                }
                Promise::NoAckedWriteLost => {
                    settings.write_quorum == QuorumScope::All
                        && self.crashed.len() < settings.w.into()
                }
                Promise::NoSilentOverwrite => {
                    self.crashed.is_empty() && self.structure.versions == Versions::Dotted
                }
                _ => false,
            }
    }

    /// Whether all reads of the client go to one replica.
    fn reads_from_one_replica(&self) -> bool {
        let (structure, network) = (self.structure, &self.settings.network);
        let region = structure.region_of(Place::Client(self.client));
        let is_near = |node: &NodeId| {
            network.distance_us(
                region,
                structure.region_of(Place::Node(*node)),
                structure.regions,
            ) == 0
        };
        let has_one_near = structure.replicas().filter(is_near).count() == 1;
        self.never_times_out()
            && (self.reads == ReadPolicy::Sticky
                || self.reads == ReadPolicy::Nearest && has_one_near)
    }

    /// Whether the client's operations never time out. After a timeout, it would turn to another replica.
    fn never_times_out(&self) -> bool {
        let settings = self.settings;
        let slow_us = 2 * settings.network.client.p999_us()
            + settings.disk.p999_us()
            + 2 * slow_round_trip_us(self.scenario);
        self.crashed.is_empty()
            && !self.has_cuts
            && settings.network.loss_ppm == 0
            && settings.client_timeout_us > TIMEOUT_MARGIN * slow_us
            && settings.leader_reads == LeaderReads::Local
            && (!self.client_writes || write_quorum(self.scenario) == 1)
    }
}

/// Whether a running leader is never taken for dead.
fn has_steady_heartbeats(scenario: &Scenario) -> bool {
    let settings = &scenario.settings;
    settings.network.loss_ppm == 0
        && settings.failure_timeout_us
            > 2 * settings.heartbeat_us + TIMEOUT_MARGIN * slow_round_trip_us(scenario)
}

/// A rare round trip between the first replica and any other.
fn slow_round_trip_us(scenario: &Scenario) -> u64 {
    let network = &scenario.settings.network;
    let reordered_us = if network.reorder_ppm > 0 {
        network.reorder_us
    } else {
        0
    };
    network.slow_round_trip_us(Place::Node(NodeId(0)), &scenario.structure)
        + 2 * (network.wan_us + reordered_us)
}
