//! Static properties of a scenario that a survey saves with its results, for its warnings and assumptions.
//!
//! A figure can be right and still mislead: no read misses the writes of others if nobody reads what others write.
//! A *survey* runs one scenario under many seeds, and its *figures* are the resulting numbers. The *script* is the scenario's list
//! of timed faults. *Random clients* write and read at given rates. Under a *lag budget*, clients avoid followers that lag too far.

use serde::{Deserialize, Serialize};
use text::language::in_english;

use super::WarmUp;
use super::regions::regions_with_clients;
use crate::primitives::delay::Delay;
use crate::primitives::ids::{KeyId, KeySet, NodeId, Place, RegionId};
use crate::scenario::{
    Ack, AckWhen, Act, ClientOperation, ClientWorkload, Intervention, Promotion, ProtocolKind,
    QuorumScope, ReadPolicy, Scenario, Token, Visible, fields,
};
use crate::warning::too_late;

/// Facts about a scenario that are the same under every seed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Premises {
    /// The text of a warning, if the runs end before a step, a script entry or a failover that the scenario plans.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub too_late: Option<String>,
    /// How many clients there are.
    pub clients: usize,
    /// How many regions have clients.
    pub client_regions: usize,
    /// Whose writes clients read.
    pub reads: Reach,
    /// With many leaders or none: whose writes can conflict with those of a client, because both write the same key.
    pub conflicts: Reach,
    /// With reads under a lag budget: the interval of the lag reports to clients, and that of heartbeats, in microseconds.
    pub reports_us: Option<[u64; 2]>,
    /// With one leader: the failure timeout and the heartbeat interval, in microseconds.
    pub silence_us: Option<[u64; 2]>,
    /// How long runs go on after the last failover, in microseconds; 0 if they end before that failover. `None` unless the
    /// system has one leader, the script crashes replicas, and this time is too short to show what the failover breaks.
    pub rest_us: Option<u64>,
    /// With leaders: the median replication lag, in microseconds.
    pub lag_us: Option<u64>,
    /// Without a leader: the median delay of a write to a copy and of its acknowledgement, in microseconds.
    pub copy_us: Option<[u64; 2]>,
    /// Whether the scenario itself sets a replication lag.
    pub sets_lag: bool,
    /// Whether half of the lag is assumed to pass before the leader sends a write. That is so if the scenario does not say
    /// where the lag arises, although this decides what a crash loses.
    pub halves_lag: bool,
    /// Whether an acknowledgement that waits for a follower is assumed not to wait for the replication lag, because the
    /// scenario does not say where the lag arises.
    pub skips_lag: bool,
    /// Whether an acknowledgement waits for some followers, but a failover may promote one of the others.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub may_promote_others: bool,
    /// Whether a follower can show a write before its leader, and a session token does not notice that.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub leader_shows_later: bool,
    /// With leaders: the height of lag spikes and the interval between them, in microseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub spikes_us: Option<[u64; 2]>,
    /// With reads under a lag budget: how long clients need at the beginning of a run to notice a lag spike.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub settling: Option<WarmUp>,
    /// Whether a lag spike hits all followers at once.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub spikes_together: bool,
    /// With leaders in several regions: the replication lag to the replica that is farthest from the first region, in
    /// microseconds. It includes the delay of the distance.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub far_lag_us: Option<u64>,
    /// How many keys clients write, all together.
    pub written_keys: usize,
    /// With many leaders: whether clients write keys that others write too.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shares_keys: bool,
    /// Whether random clients write so often that their latest write is seldom a second old.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub writes_often: bool,
    /// How often random clients plan to write, all together. `None` if they don't write, or if the script changes that.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub writes_per_1000_s: Option<u64>,
    /// How long clients wait for an answer before they give up, in microseconds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub patience_us: Option<u64>,
    /// The longest extra time for which a lag spike keeps writes unsent at the leader, in microseconds. `None` unless a crash
    /// of the leader can lose those writes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub may_lose_us: Option<u64>,
    /// Whether the scenario does not say how often the lag rises.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub guesses_spikes: bool,
    /// If an acknowledgement waits for the first standbys of a list, and there are several regions: their names and regions.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waits_for: Option<String>,
    /// Without a leader, if a write waits for a quorum of its own region: how many copies the region with the fewest has.
    pub local_copies: Option<usize>,
}

/// Whose writes can matter to a client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reach {
    /// The writes of clients in every region.
    #[default]
    Any,
    /// The writes of other clients, but none from another region.
    OwnRegion,
    /// Only the client's own writes.
    Own,
}

impl Premises {
    pub(super) fn of(scenario: &Scenario) -> Self {
        let settings = &scenario.settings;
        let network = &settings.network;
        let has_leaders = scenario.structure.kind != ProtocolKind::Leaderless;
        let has_one_leader = scenario.structure.kind == ProtocolKind::SingleLeader;
        let lag_us = median_us(&network.replication);
        // The legs of a leaderless write: `w` is the request to a replica, and `a` its acknowledgement.
        let copy_us = || Some([median_us(&network.w)?, median_us(&network.a)?]);
        let is_in_document = |pointer| scenario.document.pointer(pointer).is_some();
        let keys = keys_by_client(scenario);
        // `reach` compares the keys that each client writes (or reads, below) with those that other clients write.
        let conflicts = reach(scenario, &keys, |keys| keys.written);
        let written_keys = KeySet::from_iter(keys.iter().flat_map(|keys| keys.written.iter()));
        Premises {
            // Saved texts are not translated.
            too_late: in_english(|| too_late(scenario)).map(|warning| warning.message),
            clients: scenario.clients.len(),
            client_regions: regions_with_clients(scenario).len(),
            reads: reach(scenario, &keys, |keys| keys.read),
            conflicts: match scenario.structure.kind {
                ProtocolKind::SingleLeader => Reach::Any,
                // Without a leader to put them in order, even writes from one region can conflict.
                ProtocolKind::Leaderless if conflicts == Reach::OwnRegion => Reach::Any,
                _ => conflicts,
            },
            reports_us: match settings.reads {
                ReadPolicy::LagBudget { report_us, .. } => Some([report_us, settings.heartbeat_us]),
                _ => None,
            },
            silence_us: has_one_leader
                .then_some([settings.failure_timeout_us, settings.heartbeat_us]),
            rest_us: rest_us(scenario),
            lag_us: if has_leaders { lag_us } else { None },
            copy_us: if has_leaders { None } else { copy_us() },
            sets_lag: is_in_document("/network/replication_lag_ms"),
            halves_lag: halves_lag(scenario),
            skips_lag: skips_lag(scenario),
            may_promote_others: has_one_leader
                && scenario.structure.promotion == Promotion::Reachable
                && matches!(
                    settings.ack,
                    Ack::SemiSync { .. } | Ack::Quorum | Ack::Standbys { .. }
                ),
            leader_shows_later: has_one_leader
                && settings.ack != Ack::Async
                && (settings.visible, settings.token) == (Visible::OnAck, Token::Position)
                && matches!(settings.reads, ReadPolicy::SessionToken { .. }),
            spikes_us: spikes_us(scenario),
            settling: spikes_us(scenario).and_then(|[to_us, _]| WarmUp::of(scenario, to_us)),
            spikes_together: network.lag.spikes.is_some_and(|spikes| spikes.together),
            far_lag_us: has_leaders.then(|| far_lag_us(scenario)).flatten(),
            written_keys: written_keys.iter().count(),
            shares_keys: scenario.structure.kind == ProtocolKind::MultiLeader
                && conflicts != Reach::Own,
            writes_often: writes_often(scenario),
            writes_per_1000_s: writes_per_1000_s(scenario),
            patience_us: Some(settings.client_timeout_us),
            may_lose_us: network.lag.spikes.and_then(|spikes| {
                let can_lose = has_one_leader && !ack_waits_for_followers(scenario);
                (can_lose && spikes.unsent_us > 0).then_some(spikes.unsent_us)
            }),
            guesses_spikes: spikes_us(scenario).is_some()
                && !is_in_document("/network/lag_spikes/every_ms"),
            waits_for: in_english(|| waits_for(scenario)),
            local_copies: local_copies(scenario),
        }
    }
}

/// Whether some delay between replicas has a spread that the scenario does not give.
pub(super) fn assumes_jitter(scenario: &Scenario) -> bool {
    let network = &scenario.settings.network;
    let has_default_leg = network.w == network.replication
        || [&network.a, &network.r, &network.s].contains(&&network.peer);
    fields::JITTER.raw_value(&scenario.document).is_none() && has_default_leg
}

/// Whether a crash of the leader loses more or less depending on where replication lag is, and the scenario does not say
/// that.
fn halves_lag(scenario: &Scenario) -> bool {
    scenario.structure.kind == ProtocolKind::SingleLeader
        && !ack_waits_for_followers(scenario)
        && !scenario.settings.network.lag.is_known
}

/// Whether a write is only acknowledged once followers have it, so that a crash of the leader does not lose it.
fn ack_waits_for_followers(scenario: &Scenario) -> bool {
    !matches!(scenario.settings.ack, Ack::Async | Ack::Standbys { .. })
}

fn spikes_us(scenario: &Scenario) -> Option<[u64; 2]> {
    let to_ms = scenario.document.pointer("/network/lag_spikes/to_ms");
    let to_ms = to_ms?.as_f64()?;
    let every_us = scenario.settings.network.lag.spikes?.episodes.every_us;
    let has_leaders = scenario.structure.kind != ProtocolKind::Leaderless;
    has_leaders.then_some([(to_ms * 1000.0) as u64, every_us])
}

fn local_copies(scenario: &Scenario) -> Option<usize> {
    let structure = &scenario.structure;
    let is_local = structure.kind == ProtocolKind::Leaderless
        && structure.regions > 1
        && scenario.settings.write_quorum == QuorumScope::OwnRegion;
    let keys = (0..structure.keys).map(KeyId);
    let copies = keys.flat_map(|key| {
        let regions = structure.region_by_client.iter();
        regions.map(move |region| {
            let copies = structure.copies_of(key);
            let here = copies.filter(|copy| structure.region_of(Place::Node(*copy)) == *region);
            here.count()
        })
    });
    is_local.then(|| copies.min())?
}

fn writes_per_1000_s(scenario: &Scenario) -> Option<u64> {
    let rates = &scenario.settings.rates;
    let changes =
        |does: &Intervention| matches!(does, Intervention::Set(later) if later.rates != *rates);
    let is_steady = !scenario
        .script
        .iter()
        .any(|entry| changes(&entry.intervention));
    let per_s: f64 = rates.iter().map(|rates| rates.writes_per_s).sum();
    (is_steady && per_s > 0.0).then(|| (per_s * 1e3).round() as u64)
}

fn writes_often(scenario: &Scenario) -> bool {
    let rates = scenario.settings.rates.iter();
    let rates = rates.map(|rates| rates.writes_per_s);
    let rates = rates.filter(|writes_per_s| *writes_per_s > 0.0);
    rates.reduce(f64::min).is_some_and(|min| min > 1.0)
}

fn waits_for(scenario: &Scenario) -> Option<String> {
    let (structure, names) = (&scenario.structure, &scenario.names);
    // Several partitions may have different leaders.
    if structure.partitions > 1 || structure.regions < 2 {
        return None;
    }
    let Ack::Standbys {
        count,
        first: true,
        list,
    } = scenario.settings.ack
    else {
        return None;
    };
    // The first replica leads. It is on the list for the time after a failover.
    let others = list.iter().filter(|node| *node != NodeId(0));
    let named = others.take(count.into()).map(|node| {
        let region = structure.region_of(Place::Node(node));
        Some(format!(
            "{} ({})",
            names.node(node),
            names.regions.get(usize::from(region.0))?
        ))
    });
    Some(named.collect::<Option<Vec<String>>>()?.join(", "))
}

fn skips_lag(scenario: &Scenario) -> bool {
    let settings = &scenario.settings;
    let network = &settings.network;
    scenario.structure.kind == ProtocolKind::SingleLeader
        && scenario.structure.nodes > 1
        && network.lag.on_the_wire != network.replication
        && settings.ack != Ack::Async
        && settings.ack_when != AckWhen::Applied
        && !network.lag.is_known
}

/// The replication lag from the first region to the farthest other one.
fn far_lag_us(scenario: &Scenario) -> Option<u64> {
    let (network, regions) = (&scenario.settings.network, scenario.structure.regions);
    let distances = (1..regions).map(|to| network.distance_us(RegionId(0), RegionId(to), regions));
    let far_us = distances.max().filter(|us| *us > 0)?;
    let lag_us = median_us(&network.replication).filter(|us| *us > 0)?;
    Some(lag_us + far_us)
}

fn median_us(delay: &Delay) -> Option<u64> {
    match delay {
        Delay::LogNormal { median_ms, .. } => Some((median_ms * 1000.0) as u64),
        _ => None,
    }
}

/// How long runs go on after the last failover, if that is less than a tenth of them. Only random clients are busy
/// until the end.
fn rest_us(scenario: &Scenario) -> Option<u64> {
    let crashes = scenario
        .script
        .iter()
        .filter_map(|entry| match entry.intervention {
            // At a random moment: half-way, on average.
            Intervention::Crash { within_us, .. } => {
                Some(entry.at.0 + within_us / 2 + scenario.detection_us(entry)?)
            }
            _ => None,
        });
    let over_us = crashes.max()?;
    let rest_us = scenario.limits.time.0.saturating_sub(over_us);
    let mut clients = scenario.clients.iter();
    let is_busy = clients.any(|plan| matches!(plan.workload, ClientWorkload::Random { .. }));
    let has_failover = scenario.structure.kind == ProtocolKind::SingleLeader;
    (has_failover && is_busy && rest_us < scenario.limits.time.0 / 10).then_some(rest_us)
}

/// The keys that a client reads, and those that it writes.
#[derive(Clone, Default)]
struct ClientKeys {
    read: KeySet,
    written: KeySet,
}

fn keys_by_client(scenario: &Scenario) -> Vec<ClientKeys> {
    let mut keys = vec![ClientKeys::default(); scenario.clients.len()];
    let mut add = |client: usize, act: &Act| {
        let ClientKeys { read, written } = &mut keys[client];
        match act.operation {
            ClientOperation::Write(key, _) => written.insert(key),
            ClientOperation::Read(keys) => keys.iter().for_each(|key| read.insert(key)),
        }
    };
    for (client, plan) in scenario.clients.iter().enumerate() {
        if let ClientWorkload::Steps(steps) = &plan.workload {
            steps.iter().for_each(|step| add(client, &step.act));
        }
    }
    let mut rates = vec![&scenario.settings.rates];
    for entry in &scenario.script {
        match &entry.intervention {
            Intervention::Do { client, act } => add(usize::from(client.0), act),
            Intervention::Set(settings) => rates.push(&settings.rates),
            _ => {}
        }
    }
    for (client, plan) in scenario.clients.iter().enumerate() {
        let ClientWorkload::Random { keys: listed, .. } = &plan.workload else {
            continue;
        };
        let ClientKeys { read, written } = &mut keys[client];
        for rates in rates.iter().filter_map(|rates| rates.get(client)) {
            for key in listed.iter().copied() {
                if rates.reads_per_s > 0.0 {
                    read.insert(key);
                }
                if rates.writes_per_s > 0.0 {
                    written.insert(key);
                }
            }
        }
    }
    keys
}

/// Compares the keys that `select` picks from each client with those that the other clients write.
fn reach(scenario: &Scenario, keys: &[ClientKeys], select: fn(&ClientKeys) -> KeySet) -> Reach {
    let region = |client: usize| scenario.structure.region_by_client[client];
    let mut reach = Reach::Own;
    for (client, selected) in keys.iter().map(select).enumerate() {
        for (writer, ClientKeys { written, .. }) in keys.iter().enumerate() {
            if client != writer && selected.iter().any(|key| written.contains(key)) {
                if region(client) != region(writer) || scenario.structure.regions < 2 {
                    return Reach::Any;
                }
                reach = Reach::OwnRegion;
            }
        }
    }
    reach
}
