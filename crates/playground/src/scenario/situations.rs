//! The script of each [`Situation`]. Its faults are timed by Alice's payment, so every mode meets the same ones.

use std::sync::Arc;

use playback::episode::ALICE;
use replication::primitives::ids::{NodeId, OpId, Place};
use replication::scenario::{ProtocolKind, Scenario, Trigger};
use replication::trace::{Kind, MessageKind};
use serde_json::{Value as Json, json};

use super::payment::payment_delay_ms;
use crate::{ActionKind, Mode, Playground, Situation, Target, run_to_end};

/// How soon after Alice hears "done" the leader crashes.
const CRASH_AFTER_US: u64 = 1_000;

/// The situation's entries for the script of this scenario.
pub(super) fn script(playground: &Playground, fault_free: &Scenario) -> Vec<Json> {
    let names = &fault_free.names;
    let name = |node: NodeId| &names.nodes[usize::from(node.0)];
    let payment = playground.main_write();
    let after_start = |wait_us| {
        Trigger {
            op: payment,
            begun: true,
            wait_us,
        }
        .to_json(names)
    };
    let after_end = |op, wait_us| {
        Trigger {
            op,
            begun: false,
            wait_us,
        }
        .to_json(names)
    };
    let before_payment = if playground.version.clients_avoid_faults {
        // One microsecond before Alice chooses a copy.
        let opening_balance = OpId {
            number: 0,
            ..payment
        };
        after_end(opening_balance, 1000 * payment_delay_ms(playground) - 1)
    } else {
        after_start(0)
    };
    match playground.situation {
        Situation::NothingFails => Vec::new(),
        Situation::LeaderCrashes => {
            let leader = name(acknowledging_copy(playground, fault_free));
            let once = after_end(payment, CRASH_AFTER_US);
            vec![json!({ "once": once, "crash": leader, "lose_disk": true })]
        }
        Situation::FollowerDown => {
            let follower = match fault_free.structure.kind {
                ProtocolKind::SingleLeader => fault_free.structure.nodes - 1,
                // With many leaders, nodes are numbered by region, and Alice's leader is 0.
                _ => 1,
            };
            vec![json!({ "once": before_payment, "crash": name(NodeId(follower)) })]
        }
        Situation::NetworkSplits => {
            let cut =
                json!({ "once": before_payment, "cut": side_of_split(playground, fault_free) });
            let split_us = 1000 * settle_ms(playground, fault_free);
            let is_during_split =
                |when: Trigger| when.op == payment && (when.begun || when.wait_us < split_us);
            let version = playground.version;
            let mut triggers = playground.actions.iter().filter_map(|action| action.when);
            if version.split_outlasts_payment && triggers.any(is_during_split) {
                // A visitor who acts during the split also decides when it ends.
                return vec![cut];
            }
            let heals = if version.split_outlasts_payment {
                after_end(payment, split_us)
            } else {
                after_start(split_us)
            };
            vec![cut, json!({ "once": heals, "heal": "all" })]
        }
        Situation::TwoPay => {
            vec![json!({ "once": after_start(0), "client": "Bob", "add": { "balance": -30 } })]
        }
    }
}

/// The names to cut off from all others, so that Alice is left with a minority of the copies.
fn side_of_split<'a>(playground: &Playground, scenario: &'a Scenario) -> Vec<&'a String> {
    let Scenario {
        names, structure, ..
    } = scenario;
    let minority = if playground.version.splits_off_minority {
        playground.setup.minority()
    } else {
        1
    };
    let is_with_alice = |node: &NodeId| {
        let is_in_her_region = structure.kind == ProtocolKind::MultiLeader
            && structure.region_of(Place::Node(*node)) == structure.region_of(Place::Client(ALICE));
        u32::from(node.0) < minority || is_in_her_region
    };
    let name = |node: NodeId| &names.nodes[usize::from(node.0)];
    if structure.proxy().is_some() {
        // All requests go through a coordinating proxy. Cutting off the far copies keeps it on her side.
        structure
            .replicas()
            .filter(|node| !is_with_alice(node))
            .map(name)
            .collect()
    } else {
        let alice = names.clients.first();
        structure
            .replicas()
            .filter(is_with_alice)
            .map(name)
            .chain(alice)
            .collect()
    }
}

/// Writes the settings that make a split the same in every mode: Alice has a minority, and each side has a coordinator.
pub(super) fn write_settings(playground: &Playground, document: &mut Json) {
    if playground.situation != Situation::NetworkSplits || !playground.version.splits_off_minority {
        return;
    }
    let setup = playground.setup;
    match setup.mode {
        Mode::Leaderless => document["protocol"]["coordinator"] = json!("node"),
        Mode::MultiLeader => {
            document["regions"][0]["nodes"] = json!(setup.minority());
            document["regions"][1]["nodes"] = json!(setup.n - setup.minority());
        }
        _ => {}
    }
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
    if playground.version.outwaits_timeouts {
        failover_ms + 8 * lag_ms + 1_000
    } else {
        failover_ms.max(timeout_ms) + 5 * lag_ms + 100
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

/// Alice's leader. Without one, it is the copy whose acknowledgement of her write arrives first in a run without faults.
pub(super) fn acknowledging_copy(playground: &Playground, fault_free: &Scenario) -> NodeId {
    if fault_free.structure.kind != ProtocolKind::Leaderless {
        return NodeId(0);
    }
    let run = run_to_end(Arc::new(fault_free.clone()), fault_free.seed);
    let (records, payment) = (run.records(), playground.main_write());
    let is_down_already = |node| {
        let crash = ActionKind::Crash(Target::Replica(node));
        playground
            .actions
            .iter()
            .any(|timed| timed.when.is_none() && timed.action.kind == crash)
    };
    let coordinator_and_write = records.iter().find_map(|record| match record.kind {
        Kind::Acknowledged {
            node, op, write, ..
        } if op == payment && playground.version.coordinator_may_crash => Some((node, write)),
        _ => None,
    });
    let first = records.iter().find_map(|record| {
        let cause = records[record.cause?.index()];
        match (record.kind, cause.kind) {
            // The coordinator's own copy acknowledges without a message.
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
            ) if carries.op == Some(payment) && !is_down_already(node) => Some(node),
            _ => None,
        }
    });
    first.unwrap_or(NodeId(0))
}
