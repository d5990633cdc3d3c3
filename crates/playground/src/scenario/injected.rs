//! Turns the faults that are injected into live traffic into entries of the scenario's script.
//!
//! Which replica a fault hits depends on who leads at that time, and on who acknowledges the next write. A trial run finds out.
//! *Live traffic* is the playground's continuous workload, and a *round* is one scenario of it. An [`Injection`] says when a
//! ready-made fault (a [`Situation`]) begins. It lasts until the next injection.

use std::sync::Arc;

use replication::primitives::ids::{NodeId, OpId};
use replication::primitives::time::SimTime;
use replication::run::{self, Run};
use replication::scenario::{ProtocolKind, Scenario, Trigger};
use replication::trace::{Kind, Outcome};
use replication::view::Role;
use serde_json::{Value as Json, json};

use super::Round;
use super::situations::{CRASH_AFTER_US, first_holder, follower, side_of_split};
use crate::{Injection, Playground, Situation};

/// The trial run looks for the next acknowledgement in steps of this length.
const STEP_US: u64 = 500_000;

/// Adds each injection's fault to the round's script, and its repair if another injection follows.
pub(super) fn add_script(playground: &Playground, round: &mut Round) {
    for (index, injection) in playground.injections.iter().enumerate() {
        let next = playground.injections.get(index + 1);
        let until_ms = next.map(|next| next.from_ms);
        let Some([fault, mut repair]) =
            fault_and_repair(playground, &round.scenario, *injection, until_ms)
        else {
            continue;
        };
        let document = round.scenario.document.clone();
        let mut script = document["script"].as_array().cloned().unwrap_or_default();
        script.push(fault);
        if let Some(until_ms) = until_ms {
            repair["at_ms"] = json!(until_ms);
            script.push(repair);
        }
        round.set_script(&document, script);
    }
}

/// The entry of a fault, and that of its repair without a time. `None` if nothing fails before `until_ms`.
fn fault_and_repair(
    playground: &Playground,
    scenario: &Scenario,
    Injection { situation, from_ms }: Injection,
    until_ms: Option<u64>,
) -> Option<[Json; 2]> {
    let trial_run = || {
        let mut run = run::open(Arc::new(scenario.clone()), playground.seed);
        run.explain_only(&[]);
        run.seek(SimTime(1000 * from_ms));
        run
    };
    let crash = |node: NodeId| {
        let name = &scenario.names.nodes[usize::from(node.0)];
        [
            json!({ "at_ms": from_ms, "crash": name }),
            json!({ "restart": name }),
        ]
    };
    match situation {
        Situation::NothingFails | Situation::TwoPay => None,
        Situation::FollowerDown => Some(crash(follower(scenario, &leaders(trial_run().as_ref())))),
        Situation::NetworkSplits => {
            let side = side_of_split(playground, scenario, leaders(trial_run().as_ref())[0]);
            Some([
                json!({ "at_ms": from_ms, "cut": side }),
                json!({ "heal": side }),
            ])
        }
        Situation::LeaderCrashes => {
            let mut run = trial_run();
            let leader = leaders(run.as_ref())[0];
            let until = until_ms.map_or(scenario.limits.time, |ms| SimTime(1000 * ms));
            let [mut fault, repair] = match next_acked_write(run.as_mut(), scenario.limits.time) {
                // The next injection begins before this crash would happen.
                Some((_, at)) if at.after_us(CRASH_AFTER_US) >= until => return None,
                Some((op, _)) => {
                    let [mut fault, repair] = crash(acknowledger(playground, run.as_ref(), op)?);
                    // The crash comes shortly after the write has ended. The trigger (`once`) takes the place of the time.
                    let trigger = Trigger {
                        op,
                        begun: false,
                        wait_us: CRASH_AFTER_US,
                    };
                    fault["once"] = trigger.to_json(&scenario.names);
                    [fault, repair]
                }
                // Nobody can write, so there is nothing to wait for.
                None => crash(leader),
            };
            fault["lose_disk"] = json!(true);
            Some([fault, repair])
        }
    }
}

/// The current leader of each partition: the one with the highest epoch. It is replica 0 if there is none, or if the protocol is
/// not single-leader.
fn leaders(run: &dyn Run) -> Vec<NodeId> {
    let (structure, nodes) = (&run.scenario().structure, run.nodes());
    let leader = |partition: usize| {
        let epochs_and_leaders = nodes.iter().filter(|node| node.up).filter_map(|node| {
            let log = node.logs.get(partition)?;
            (log.role == Role::Leader).then_some((log.epoch, node.id))
        });
        match epochs_and_leaders.max() {
            Some((_, node)) if structure.kind == ProtocolKind::SingleLeader => node,
            _ => NodeId(0),
        }
    };
    Vec::from_iter((0..structure.partitions.max(1).into()).map(leader))
}

/// Runs on to the next acknowledged write, and returns it with its end time. `None` unless the crash after it comes before `until`.
fn next_acked_write(run: &mut dyn Run, until: SimTime) -> Option<(OpId, SimTime)> {
    let (mut searched, mut to) = (run.happened(), run.now());
    while to < until {
        to = to.after_us(STEP_US);
        run.seek(to);
        for record in &run.records()[searched..run.happened()] {
            if let Kind::Ended { op, outcome } = record.kind
                && matches!(outcome, Outcome::Written { .. })
            {
                return (record.at.after_us(CRASH_AFTER_US) < until).then_some((op, record.at));
            }
        }
        searched = run.happened();
    }
    None
}

/// The leader that has acknowledged a write or, without one, the first replica to do so.
fn acknowledger(playground: &Playground, run: &dyn Run, write_op: OpId) -> Option<NodeId> {
    if run.scenario().structure.kind == ProtocolKind::Leaderless {
        return Some(first_holder(playground, run.records(), write_op));
    }
    run.records().iter().find_map(|record| match record.kind {
        Kind::Acknowledged { node, op, .. } if op == write_op => Some(node),
        _ => None,
    })
}
