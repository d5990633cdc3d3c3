//! Tests what the core claims about settings against runs: whom a write waits for, and which promises are guaranteed.

use std::sync::Arc;

use replication::guarantees::{is_guaranteed, is_never_stale, min_copies};
use replication::measure::measure_run;
use replication::primitives::ids::ClientId;
use replication::primitives::time::SimTime;
use replication::promise::{Promise, State};
use replication::run::{self, Run};
use replication::scenario::{ClientWorkload, QuorumScope, Scenario};
use replication::trace::Kind;
use serde_json::{Value as Json, json};

use crate::judge::SeedResults;

/// One seed in so many is tested, since that takes one more run.
const EVERY: u64 = 4;

pub const MUST_OCCUR: &[&str] = &[
    "held to: what the core guarantees",
    "held to: no read is stale",
    "held to: W replicas have an acknowledged write",
];

pub fn judge(scenario: &Scenario, seed: u64, outcomes: &mut SeedResults) {
    if seed % EVERY != 1 {
        return;
    }
    // Under the whole script, the core claims next to nothing. So the run has up to two of its crashes, and half of the runs its cuts.
    let script = scenario.document["script"].as_array().into_iter().flatten();
    let crashes = script.clone().filter(|entry| entry.get("crash").is_some());
    let has_cuts = seed / EVERY % 2 == 1;
    let cuts = script.filter(|entry| has_cuts && entry.get("cut").or(entry.get("heal")).is_some());
    let faults: Json = crashes
        .take((seed % 3) as usize)
        .chain(cuts)
        .cloned()
        .collect();
    let changes = [
        ("/script", faults),
        ("/network/loss_percent", json!(0)),
        ("/limits/time_ms", json!(5_000)),
    ];
    let Ok(scenario) = scenario.with_all(changes).map(Arc::new) else {
        return;
    };
    let mut run = run::open(Arc::clone(&scenario), seed);
    run.seek(SimTime(u64::MAX));
    for promise in Promise::all() {
        if (0..scenario.clients.len() as u8)
            .all(|client| is_guaranteed(&scenario, promise, ClientId(client)))
        {
            outcomes.held_to.push("what the core guarantees");
            if run.verdict(promise).state == State::Broken {
                outcomes.wrong.push(format!(
                    "broken with {} faults and repairs, although guaranteed: {}",
                    scenario.script.len(),
                    promise.name()
                ));
            }
        }
    }
    if (0..scenario.clients.len() as u8).all(|client| is_never_stale(&scenario, ClientId(client))) {
        outcomes.held_to.push("no read is stale");
        if measure_run(run.as_ref()).stale_reads > 0 {
            outcomes
                .wrong
                .push("a read was stale, although none can be".to_owned());
        }
    }
    let mut steps = scenario
        .clients
        .iter()
        .flat_map(|plan| match &plan.workload {
            ClientWorkload::Steps(steps) => &steps[..],
            ClientWorkload::Random { .. } => &[],
        });
    let has_one_w = scenario.settings.write_quorum == QuorumScope::All
        && steps.all(|step| step.act.quorum.is_none());
    if scenario.script.is_empty()
        && has_one_w
        && !scenario.is_chain()
        && let Some(had) = copies_of_first_write(run.as_ref())
    {
        outcomes
            .held_to
            .push("W replicas have an acknowledged write");
        if had < min_copies(&scenario).into() {
            outcomes.wrong.push(format!(
                "only {had} replicas had the first acknowledged write"
            ));
        }
    }
}

/// How many replicas had got it when it was acknowledged.
fn copies_of_first_write(run: &dyn Run) -> Option<u32> {
    let records = run.records();
    let (end, first) = records.iter().find_map(|record| match record.kind {
        Kind::Acknowledged { write, .. } => Some((record.seq.index(), write)),
        _ => None,
    })?;
    let holders = records[..end]
        .iter()
        .fold(0, |bits, record| match record.kind {
            Kind::Appended {
                node,
                write: Some(write),
                ..
            }
            | Kind::HintKept { node, write, .. }
                if write == first =>
            {
                bits | node.bit()
            }
            // A replica without a log also acknowledges if it has a newer write.
            Kind::Stored { node, .. } | Kind::Installed { node, .. } => bits | node.bit(),
            _ => bits,
        });
    Some(holders.count_ones())
}
