//! The three-way trade-off of a replication mode, as measured in one run: durability, write latency and availability.
//!
//! A `Moment` is a simulated run at its *cursor*, the playback position. `happened` is the number of trace records up to it. An
//! acknowledged write is *at risk* if only one disk has it.

use narration::quantity::duration;
use replication::measure::latency;
use replication::primitives::ids::{KeyId, Version};
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::Outcome;
use run_index::{AckedWrite, Moment};
use text::language::sentences;
use text::{tr, trn};

use super::data::ChartData;
use crate::index::SceneIndex;
use crate::shapes::tone::Tone;

/// A measurement, which the page shows as a value with a bar.
#[derive(Clone, Debug, PartialEq)]
pub struct Measure {
    /// What is measured.
    pub title: &'static str,
    /// The value, or "–" if there is nothing to measure yet.
    pub value: String,
    /// The value as a share of the whole bar, from 0 to 1; `None` if there is nothing to measure yet.
    pub share: Option<f64>,
    /// The colour, which says whether the value is good or bad.
    pub tone: Tone,
    /// How the value is measured, and over how many operations.
    pub explanation: String,
}

/// Returns the durability, the write latency and the availability at the run's cursor. `data` must be up to date.
pub fn trilemma(run: &dyn Run, index: &SceneIndex, data: &ChartData) -> [Measure; 3] {
    let moment = Moment::new(run, index);
    let happened = moment.happened.min(data.record_count());
    [
        durability(&moment, data, happened),
        write_latency(run, data, happened),
        availability(data, happened),
    ]
}

fn durability(moment: &Moment<'_>, data: &ChartData, happened: usize) -> Measure {
    let lost = lost_writes(moment.run, happened).count();
    let acked = data.operations_before(happened).iter();
    let acked = acked
        .filter(|op| matches!(op.outcome, Outcome::Written { .. }))
        .count();
    let risky = count_at_risk(moment, data, happened);
    let explanation = trn!(
        acked,
        "Of {acked} write that clients heard “done” for: {lost} lost, and {risky} on one disk alone now.",
        "Of {acked} writes that clients heard “done” for: {lost} lost, and {risky} on one disk alone now."
    );
    Measure {
        title: tr!("Acknowledged writes lost or at risk"),
        value: match (acked, lost, risky) {
            (0, ..) => "–".to_owned(),
            (_, 0, risky) => tr!(context: "writes", "{risky} of {acked} at risk"),
            (_, lost, 0) => tr!(context: "writes", "{lost} of {acked} lost"),
            (_, lost, risky) => tr!(context: "writes", "{lost} lost, {risky} at risk, of {acked}"),
        },
        share: (acked > 0).then(|| ((lost + risky) as f64 / acked as f64).min(1.0)),
        tone: match (lost, risky) {
            _ if acked == 0 => Tone::Muted,
            (0, 0) => Tone::Ok,
            (0, _) => Tone::Warn,
            _ => Tone::Bad,
        },
        explanation,
    }
}

/// Counts the acknowledged writes that are on only one disk.
///
/// In a single log, an entry is on no more disks than those before it. So this goes back from the newest entry until
/// it finds a safe one. Without a log, it counts the writes that no other acknowledged write has replaced.
pub(super) fn count_at_risk(moment: &Moment<'_>, data: &ChartData, happened: usize) -> usize {
    if moment.structure.nodes < 2 {
        return 0;
    }
    if !moment.has_logs() {
        // A key's frontier is its acknowledged writes that no other one supersedes.
        let frontiers =
            (0..moment.structure.keys).filter_map(|key| moment.ack_frontier(KeyId(key)));
        let client_got_ack = |acked: &&AckedWrite| {
            let end = moment
                .request_of(acked.write)
                .and_then(|request| request.end_within(happened));
            end.is_some_and(|end| matches!(end.outcome, Outcome::Written { .. }))
        };
        let is_on_one_disk = |acked: &&AckedWrite| moment.holders(acked).len() == 1;
        return frontiers
            .flat_map(|frontier| {
                frontier
                    .acked
                    .iter()
                    .filter(client_got_ack)
                    .filter(is_on_one_disk)
            })
            .count();
    }
    // For each partition, whether a write on several disks has been found.
    let mut safe: Vec<bool> = moment.partitions().map(|_| false).collect();
    let mut counted: Vec<Version> = Vec::new();
    let mut risky = 0;
    for op in data.operations_before(happened).iter().rev() {
        let (Outcome::Written { version }, Some(key)) = (op.outcome, op.written_key) else {
            continue;
        };
        let partition = usize::from(moment.structure.partition_of(key).0);
        // Two requests with the same idempotency key are one write.
        if safe[partition] || counted.contains(&version) {
            continue;
        }
        match moment.persisted_count(key, version) {
            // In these two cases the write is lost already, so it is not at risk.
            0 => {}
            1 if moment.new_leader_lacks(key, version) => {}
            1 => {
                counted.push(version);
                risky += 1;
            }
            _ => safe[partition] = true,
        }
        if safe.iter().all(|safe| *safe) {
            break;
        }
    }
    risky
}

fn write_latency(run: &dyn Run, data: &ChartData, happened: usize) -> Measure {
    let ended = data.operations_before(happened);
    let writes = || ended.iter().filter(|op| op.is_write());
    let latencies_us: Vec<u64> = writes()
        .filter(|op| op.succeeded())
        .map(|op| op.latency_us)
        .collect();
    let (done, all) = (latencies_us.len(), writes().count());
    let timeout_us = run.settings().client_timeout_us.max(1);
    let p99 = latency(latencies_us).map(|latency| latency.p99);
    Measure {
        title: tr!("Write p99"),
        value: match p99.map(duration) {
            Some(time) => tr!(context: "a percentile of so many writes", "{time} of {done}"),
            None => "–".to_owned(),
        },
        share: p99.map(|us| share(us, timeout_us)),
        tone: p99.map_or(Tone::Muted, |_| Tone::Client),
        explanation: sentences(&[
            trn!(
                done,
                "99th percentile of {done} acknowledged write.",
                "99th percentile of {done} acknowledged writes."
            ),
            trn!(
                all - done,
                "{others} others are not counted.",
                "{others} others are not counted.",
                others = all - done
            ),
            tr!(
                "The whole bar is how long a client waits: {time}.",
                time = duration(timeout_us)
            ),
        ]),
    }
}

fn availability(data: &ChartData, happened: usize) -> Measure {
    let during_faults = data.operations_before(happened).iter();
    let during_faults: Vec<_> = during_faults.filter(|op| op.during_fault).collect();
    let answered = during_faults.iter().filter(|op| op.succeeded()).count();
    let all = during_faults.len();
    let share = (all > 0).then(|| answered as f64 / all as f64);
    Measure {
        title: tr!("Answered during faults"),
        value: match all {
            0 => "–".to_owned(),
            _ => tr!(context: "a number out of all", "{answered} of {all}"),
        },
        share,
        tone: match share {
            None => Tone::Muted,
            Some(share) if share < 1.0 => Tone::Warn,
            Some(_) => Tone::Ok,
        },
        explanation: match all {
            0 => tr!("No operation that overlapped a fault has finished yet.").to_owned(),
            _ => sentences(&[
                &trn!(
                    all,
                    "{all} operation met a fault: a node was down or paused, or a link was cut or slow.",
                    "{all} operations met a fault: a node was down or paused, or a link was cut or slow."
                ),
                &trn!(
                    answered,
                    "{answered} got an answer (a refusal is not one).",
                    "{answered} got an answer (a refusal is not one)."
                ),
                tr!("Those that still wait are left out."),
            ]),
        },
    }
}

/// Returns the violations that lost an acknowledged write, within the first `happened` records of the trace.
pub(super) fn lost_writes(run: &dyn Run, happened: usize) -> impl Iterator<Item = &Violation> {
    run.violations().iter().filter(move |violation| {
        violation.promise == Promise::NoAckedWriteLost && violation.at.index() < happened
    })
}

/// Returns the length of a bar for a part of a duration, from 0 to 1.
pub(super) fn share(us: u64, total_us: u64) -> f64 {
    (us as f64 / total_us.max(1) as f64).min(1.0)
}
