//! The faults of each [`Situation`]: which replicas they hit, how long recovery takes, and their script entries in a payment.
//! The entries are timed from Alice's write, so every replication mode meets the same faults.
//! A *situation* is a ready-made fault, and a *payment* is one write by Alice and the reads after it. An entry's `once` is its
//! trigger: a wait after the start or the end of an operation.

use std::sync::Arc;

use playback::episode::{ALICE, SECOND_PAYMENT};
use replication::primitives::ids::{NodeId, OpId, Place};
use replication::scenario::{Ack, ProtocolKind, Scenario, Settings, Trigger};
use replication::trace::{Kind, MessageKind, Record};
use serde_json::{Value as Json, json};

use crate::setup::minority;
use crate::{
    Action, ActionKind, Mode, Playground, Setup, Situation, Target, TimedAction, run_to_end,
};

/// How soon after a write is acknowledged to its client the leader crashes.
pub(super) const CRASH_AFTER_US: u64 = 1_000;
/// How long a split goes on after Bob's payment on the other side.
const HEAL_AFTER_US: u64 = 1_000_000;

/// Returns the script entries of the playground's situation. `fault_free` is the scenario that they will be added to.
pub(super) fn script(playground: &Playground, fault_free: &Scenario) -> Vec<Json> {
    let names = &fault_free.names;
    let name = |node: NodeId| &names.nodes[usize::from(node.0)];
    let payment = playground.main_write();
    let trigger = |op, begun, wait_us| Trigger { op, begun, wait_us }.to_json(names);
    let after_start = |op, wait_us| trigger(op, true, wait_us);
    let after_end = |op, wait_us| trigger(op, false, wait_us);
    // Alice's first write sets her balance.
    let opening_balance = OpId {
        number: 0,
        ..payment
    };
    // One microsecond before she pays, and so before she chooses a replica.
    let before_payment = after_end(opening_balance, 1000 * payment_delay_ms(playground) - 1);
    match playground.situation {
        Situation::NothingFails => Vec::new(),
        Situation::LeaderCrashes => {
            let leader = name(acknowledging_copy(playground, fault_free));
            let once = after_end(payment, CRASH_AFTER_US);
            vec![json!({ "once": once, "crash": leader, "lose_disk": true })]
        }
        Situation::FollowerDown => {
            let leaders = [NodeId(0)];
            let follower = name(follower(fault_free, &leaders));
            vec![json!({ "once": before_payment, "crash": follower })]
        }
        Situation::NetworkSplits => {
            let leader = NodeId(0);
            let side = side_of_split(playground, fault_free, leader);
            let cut = json!({ "once": before_payment, "cut": side });
            let split_us = 1000 * settle_ms(playground, fault_free);
            let is_during_split =
                |when: Trigger| when.op == payment && (when.begun || when.wait_us < split_us);
            let mut triggers = playground.actions.iter().filter_map(|action| action.when);
            if triggers.any(is_during_split) {
                // A user who acts during the split also decides when it ends.
                return vec![cut];
            }
            let heals = after_end(payment, split_us);
            vec![cut, json!({ "once": heals, "heal": "all" })]
        }
        Situation::TwoPay => {
            let once = after_start(payment, 0);
            vec![json!({ "once": once, "client": "Bob", "add": { "balance": -30 } })]
        }
    }
}

impl Playground {
    /// The payment in a split, in which Bob pays on the other side once that has settled. The network heals after his payment.
    pub(crate) fn payments_across_split(&self) -> Self {
        let mut split = self.payment_in(Situation::NetworkSplits);
        let wait_us = 1000 * settle_ms(&split, &split.round_without_faults().scenario);
        let bob_pays = json!({ "client": "Bob", "write": { "balance": 70 } });
        let after_his_payment = Trigger {
            op: SECOND_PAYMENT,
            begun: false,
            wait_us: HEAL_AFTER_US,
        };
        let actions = [
            (split.during_main_write(wait_us), bob_pays),
            (after_his_payment, json!({ "heal": "all" })),
        ];
        split.actions = Vec::from(actions.map(|(when, entry)| TimedAction {
            when: Some(when),
            action: Action::from_url_entry(entry.as_object().cloned().unwrap_or_default()),
        }));
        split
    }
}

/// The replica that [`Situation::FollowerDown`] crashes. With one leader, it is the last one that is not among the `leaders`.
pub(super) fn follower(scenario: &Scenario, leaders: &[NodeId]) -> NodeId {
    let followers = scenario.structure.replicas();
    match followers.filter(|node| !leaders.contains(node)).last() {
        Some(last) if scenario.structure.kind == ProtocolKind::SingleLeader => last,
        // With many leaders, nodes are numbered by region, and Alice's leader is 0.
        _ => NodeId(1),
    }
}

/// The names to cut off from all others, so that Alice is left with a minority of the machines: `leader` and those after it.
pub(super) fn side_of_split<'a>(
    playground: &Playground,
    scenario: &'a Scenario,
    leader: NodeId,
) -> Vec<&'a String> {
    let (names, structure) = (&scenario.names, &scenario.structure);
    let n = playground.setup.n;
    let (copies, machines) = (minority(n), minority(structure.nodes.into()));
    // There may be more machines than the N replicas of a key. Alice's further machines are taken from position N on, after the first
    // key's replicas, so that she still has only a minority of each key's replicas.
    let spares = n..n + machines.saturating_sub(copies);
    let is_with_alice = |node: &NodeId| {
        let is_in_her_region = structure.kind == ProtocolKind::MultiLeader
            && structure.region_of(Place::Node(*node)) == structure.region_of(Place::Client(ALICE));
        // The node's position, counted cyclically from the leader.
        let after_leader = u32::from((node.0 + structure.nodes - leader.0) % structure.nodes);
        after_leader < copies || spares.contains(&after_leader) || is_in_her_region
    };
    let name = |node: NodeId| &names.nodes[usize::from(node.0)];
    let (near, far): (Vec<_>, Vec<_>) = structure.replicas().partition(is_with_alice);
    if structure.proxy().is_some() && !scenario.clients_coordinate() {
        // All requests go through a coordinating proxy. Cutting off the far replicas keeps it on her side.
        far.into_iter().map(name).collect()
    } else {
        let alice = names.clients.first();
        near.into_iter().map(name).chain(alice).collect()
    }
}

/// With many leaders, a split follows the regions. So Alice's region gets a minority, as she has in every mode.
pub(super) fn write_settings(playground: &Playground, document: &mut Json) {
    let Setup { mode, n, .. } = playground.setup;
    if (playground.situation, mode) == (Situation::NetworkSplits, Mode::MultiLeader) {
        document["regions"][0]["nodes"] = json!(minority(n));
        document["regions"][1]["nodes"] = json!(n - minority(n));
    }
}

/// How long Alice waits before she pays: until her opening balance has reached all replicas.
pub(super) fn payment_delay_ms(playground: &Playground) -> u64 {
    propagation_ms(playground)
}

/// Enough time for a write to reach all replicas.
pub(super) fn propagation_ms(playground: &Playground) -> u64 {
    (8 * u64::from(playground.setup.lag_ms)).max(5_000)
}

/// Enough time for the system to settle after a fault: to notice it, to fail over, and to replicate.
pub(super) fn settle_ms(playground: &Playground, fault_free: &Scenario) -> u64 {
    let lag_ms = u64::from(playground.setup.lag_ms);
    let timeout_ms = fault_free.settings.client_timeout_us / 1000;
    let failover_ms = if fault_free.structure.has_one_log() {
        // One timeout to notice the failure, and two more for the election.
        3 * fault_free.settings.failure_timeout_us / 1000
    } else if playground.situation == Situation::NetworkSplits {
        // A coordinator keeps hints for silent replicas only once the request has timed out.
        timeout_ms
    } else {
        0
    };
    // The lag is a median, so several of them cover a slow message. The last term is a margin for a very short lag.
    failover_ms + 8 * lag_ms + 1_000
}

/// How long the system's own timeouts may hold up requests after a situation has begun.
pub(super) fn recovery_ms(scenario: &Scenario, situation: Situation) -> u64 {
    if situation == Situation::NothingFails {
        return 0;
    }
    // Each partition waits for its followers on its own.
    let partitions = u64::from(scenario.structure.partitions.max(1));
    (detection_us(scenario, situation) + partitions * ack_timeout_us(&scenario.settings)) / 1000
}

/// How long the system and its clients may need to notice a change, in microseconds.
pub(crate) fn detection_us(scenario: &Scenario, situation: Situation) -> u64 {
    let (settings, options) = (&scenario.settings, &scenario.settings.options);
    let is_noticed = options.notice_crashes && situation != Situation::NetworkSplits;
    let timeout_us = match scenario.structure.kind {
        _ if is_noticed => options.crash_timeout_us,
        // An election begins up to half a timeout late.
        _ if scenario.structure.has_one_log() => 3 * settings.failure_timeout_us / 2,
        // Clients that coordinate ask every replica each time, so they have nothing to notice.
        ProtocolKind::Leaderless if options.clients_coordinate && !settings.sloppy => 0,
        ProtocolKind::Leaderless => settings.doubt_after_us,
        _ => 0,
    };
    // The request that meets the fault may have to time out first.
    settings.client_timeout_us + timeout_us
}

/// How long a leader waits for a silent follower before it goes on without it, if it does so.
pub(super) fn ack_timeout_us(settings: &Settings) -> u64 {
    match settings.ack {
        Ack::SemiSync { timeout_us, .. } | Ack::InSync { timeout_us, .. } => timeout_us,
        _ => 0,
    }
}

/// How many times the system has to settle before Alice reads.
pub(super) fn settle_periods(playground: &Playground) -> u64 {
    match playground.situation {
        _ if !playground.alice_checks_balance() => 0,
        Situation::NothingFails => 0,
        Situation::LeaderCrashes | Situation::FollowerDown | Situation::TwoPay => 1,
        // After the cut, and after it heals.
        Situation::NetworkSplits => 2,
    }
}

/// Alice's leader. Without one, it is the replica whose acknowledgement of her write arrives first in a run without faults.
pub(super) fn acknowledging_copy(playground: &Playground, fault_free: &Scenario) -> NodeId {
    if fault_free.structure.kind != ProtocolKind::Leaderless {
        return NodeId(0);
    }
    let run = run_to_end(Arc::new(fault_free.clone()), fault_free.seed);
    first_holder(playground, run.records(), playground.main_write())
}

/// Without a leader: the replica whose acknowledgement of a write arrives first.
pub(super) fn first_holder(playground: &Playground, records: &[Record], write_op: OpId) -> NodeId {
    let is_down_already = |node| {
        let crash = ActionKind::Crash(Target::Replica(node));
        let mut actions = playground.actions.iter();
        actions.any(|timed| timed.when.is_none() && timed.action.kind == crash)
    };
    let coordinator_and_write = records.iter().find_map(|record| match record.kind {
        Kind::Acknowledged {
            node, op, write, ..
        } if op == write_op => Some((node, write)),
        _ => None,
    });
    let first = records.iter().find_map(|record| {
        let cause = records[record.cause?.index()];
        match (record.kind, cause.kind) {
            // The coordinator's own replica acknowledges without a message.
            (Kind::Stored { node, write, .. }, _)
                if coordinator_and_write == Some((node, write)) =>
            {
                Some(node)
            }
            (
                Kind::Delivered,
                Kind::Sent {
                    from: Place::Node(node),
                    message: MessageKind::Stored,
                    carries,
                    ..
                },
            ) if carries.op == Some(write_op) && !is_down_already(node) => Some(node),
            _ => None,
        }
    });
    first.unwrap_or(NodeId(0))
}
