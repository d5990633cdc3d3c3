//! What a run's configuration means for its writers: how durable, fast and available writes are, as measured.

use narration::quantity::duration;
use replication::measure::latency;
use replication::primitives::ids::{KeyId, Version};
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::Outcome;
use run_index::{Acked, Moment};
use text::language::sentences;
use text::{tr, trn};

use super::tally::ChartData;
use crate::index::SceneIndex;
use crate::shapes::tone::Tone;

/// One of the three measurements.
#[derive(Clone, Debug, PartialEq)]
pub struct Measure {
    /// What is measured.
    pub title: &'static str,
    /// The value, or "–" if there is nothing to measure yet.
    pub value: String,
    /// The value as a share of the whole bar, from 0 to 1; `None` if there is nothing to measure yet.
    pub share: Option<f64>,
    /// Its colour.
    pub tone: Tone,
    /// How it is measured, and of how many.
    pub how: String,
}

/// The three measurements at the cursor. The tally must be up to date.
pub fn trilemma(run: &dyn Run, index: &SceneIndex, tally: &ChartData) -> [Measure; 3] {
    let moment = Moment::new(run, index);
    let happened = moment.happened.min(tally.known());
    [
        durable(&moment, tally, happened),
        fast(run, tally, happened),
        available(tally, happened),
    ]
}

fn durable(moment: &Moment<'_>, tally: &ChartData, happened: usize) -> Measure {
    let lost = moment.run.violations().iter();
    let lost = lost
        .filter(|violation| violation.promise == Promise::NoAckedWriteLost)
        .filter(|violation| violation.at.index() < happened)
        .count();
    let acked = tally.ended_before(happened).iter();
    let acked = acked
        .filter(|op| matches!(op.outcome, Outcome::Written { .. }))
        .count();
    let risky = at_risk(moment, tally, happened);
    let how = trn!(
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
        how,
    }
}

/// How many acknowledged writes are on only one disk.
///
/// In a single log, an entry is on no more disks than those before it. So this goes back from the newest entry until
/// it finds a safe one. Without a log, it counts the writes that no other acknowledged write has replaced.
pub(super) fn at_risk(moment: &Moment<'_>, tally: &ChartData, happened: usize) -> usize {
    if moment.structure.nodes < 2 {
        return 0;
    }
    if !moment.has_logs() {
        let fronts = (0..moment.structure.keys).filter_map(|key| moment.ack_frontier(KeyId(key)));
        let told = |acked: &&Acked| {
            let end = moment
                .request_of(acked.write)
                .and_then(|request| request.end_within(happened));
            end.is_some_and(|end| matches!(end.outcome, Outcome::Written { .. }))
        };
        let one = |acked: &&Acked| moment.holders(acked).len() == 1;
        return fronts
            .flat_map(|front| front.acked.iter().filter(told).filter(one))
            .count();
    }
    let mut safe: Vec<bool> = moment.partitions().map(|_| false).collect();
    let mut counted: Vec<Version> = Vec::new();
    let mut risky = 0;
    for op in tally.ended_before(happened).iter().rev() {
        let (Outcome::Written { version }, Some(key)) = (op.outcome, op.key) else {
            continue;
        };
        let partition = usize::from(moment.structure.partition_of(key).0);
        // Two requests with the same idempotency key are one write.
        if safe[partition] || counted.contains(&version) {
            continue;
        }
        match moment.on_disks(key, version) {
            // The write is lost, and counts as lost.
            0 => {}
            1 if moment.is_left_behind(key, version) => {}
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

fn fast(run: &dyn Run, tally: &ChartData, happened: usize) -> Measure {
    let ended = tally.ended_before(happened);
    let writes = || ended.iter().filter(|op| op.write);
    let took: Vec<u64> = writes()
        .filter(|op| op.is_answered())
        .map(|op| op.took_us)
        .collect();
    let (done, all) = (took.len(), writes().count());
    let wait_us = run.settings().client_timeout_us.max(1);
    let p99 = latency(took).map(|latency| latency.p99);
    Measure {
        title: tr!("Write p99"),
        value: p99.map_or("–".to_owned(), |us| tr!(context: "a percentile of so many writes", "{time} of {done}", time = duration(us))),
        share: p99.map(|us| (us as f64 / wait_us as f64).min(1.0)),
        tone: p99.map_or(Tone::Muted, |_| Tone::Client),
        how: sentences(&[trn!(done, "99th percentile of {done} acknowledged write.", "99th percentile of {done} acknowledged writes."), trn!(all - done, "{others} others are not counted.", "{others} others are not counted.", others = all - done), tr!("The whole bar is how long a client waits: {time}.", time = duration(wait_us))]),
    }
}

fn available(tally: &ChartData, happened: usize) -> Measure {
    let during = tally.ended_before(happened).iter();
    let during: Vec<_> = during.filter(|op| op.during_fault).collect();
    let answered = during.iter().filter(|op| op.is_answered()).count();
    let all = during.len();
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
        how: match all {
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
