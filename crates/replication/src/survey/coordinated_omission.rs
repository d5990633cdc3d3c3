//! Corrects latencies and failure rates for coordinated omission.
//!
//! A *random client* writes and reads at given rates, but it waits for each answer before it asks again.
//! While one operation takes long, the client does not begin the writes
//! and reads that independent users would have begun. Without them, bad times would look shorter than they are.
//! So a survey (statistics over many runs) adds these *omitted* operations. Each copies the result and latency of the next real
//! operation of its kind and region, or else of the previous one. A fault, or the start or end of an outage, must not lie between.

use crate::scenario::{ClientWorkload, Scenario};

/// How many operations are added to a run at most.
const OMITTED_MAX: usize = 1_000_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OpKind {
    Write,
    Read,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OpResult {
    Answered,
    Refused,
    Unanswered,
}

/// An operation that has ended, or would have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct EndedOp {
    pub kind: OpKind,
    /// The index of the client's region, among the regions that have clients.
    pub region: usize,
    pub start_us: u64,
    pub latency_us: u64,
    pub result: OpResult,
    /// Whether something had failed when it ended.
    pub is_after_fault: bool,
}

/// Collects the real operations of a run, and derives the omitted ones from them.
#[derive(Debug)]
pub(super) struct OmittedOps {
    /// By client. `None` for a client that follows a list of steps.
    rates: Vec<Option<RequestRate>>,
    /// How long a client waits before it gives up.
    timeout_us: u64,
    /// By region and [`OpKind`]: the operations of random clients, in the order in which they began.
    begun: Vec<[Vec<EndedOp>; 2]>,
    /// The operations that took so long that their clients left out others.
    slow_ops: Vec<(EndedOp, RequestRate)>,
}

/// How often a random client plans to send requests.
#[derive(Clone, Copy, Debug)]
struct RequestRate {
    /// The average time between two operations.
    interval_us: u64,
    write_share: f64,
}

impl OmittedOps {
    /// `regions` is the number of regions that have clients.
    pub fn new(scenario: &Scenario, regions: usize) -> Self {
        let plans = scenario.clients.iter().zip(&scenario.settings.rates);
        let by_client = plans.map(|(plan, rates)| {
            let per_s = rates.writes_per_s + rates.reads_per_s;
            (matches!(plan.workload, ClientWorkload::Random { .. }) && per_s > 0.0).then(|| {
                RequestRate {
                    interval_us: (1e6 / per_s).ceil() as u64,
                    write_share: rates.writes_per_s / per_s,
                }
            })
        });
        OmittedOps {
            rates: by_client.collect(),
            timeout_us: scenario.settings.client_timeout_us,
            begun: vec![Default::default(); regions],
            slow_ops: Vec::new(),
        }
    }

    /// Forgets the previous run.
    pub fn clear(&mut self) {
        self.begun.iter_mut().flatten().for_each(Vec::clear);
        self.slow_ops.clear();
    }

    /// Records an operation that has ended.
    pub fn record(&mut self, client: usize, op: EndedOp) {
        let Some(rate) = self.rates[client] else {
            return;
        };
        let begun = &mut self.begun[op.region][op.kind as usize];
        // Mostly at the end: few operations end in another order than they begin.
        let before = begun
            .iter()
            .rposition(|other| other.start_us <= op.start_us);
        begun.insert(before.map_or(0, |before| before + 1), op);
        if op.latency_us > rate.interval_us {
            self.slow_ops.push((op, rate));
        }
    }

    /// Call this when the run is over. `emit` gets each omitted operation, as it would have ended.
    pub fn finish(&mut self, is_outage_at: impl Fn(u64) -> bool, mut emit: impl FnMut(EndedOp)) {
        if self.slow_ops.is_empty() {
            return;
        }
        for begun in &mut self.begun {
            extend_unanswered(&mut begun[OpKind::Write as usize]);
        }
        let omitted = self.slow_ops.iter().flat_map(|(slow_op, rate)| {
            let offsets = (1..).map(|number| number * rate.interval_us);
            let offsets = offsets.take_while(|us| *us < slow_op.latency_us);
            offsets.map(move |us| (slow_op, rate, slow_op.start_us + us))
        });
        // Writes and reads alternate according to their shares: each operation adds the share of writes to `writes_due`, and
        // is a write if the sum reaches 1. The start at 0.5 rounds the number of writes to the nearest whole one.
        let mut writes_due = 0.5;
        for (slow_op, rate, at_us) in omitted.take(OMITTED_MAX) {
            writes_due += rate.write_share;
            let kind = if writes_due >= 1.0 {
                OpKind::Write
            } else {
                OpKind::Read
            };
            writes_due = f64::fract(writes_due);
            let begun = &self.begun[slow_op.region][kind as usize];
            let next = begun.partition_point(|op| op.start_us <= at_us);
            // The real operations just before and after the omitted one, if they ran under the same conditions.
            let [before, after] = [begun[..next].last(), begun.get(next)].map(|other| {
                other.filter(|other| {
                    other.is_after_fault == slow_op.is_after_fault
                        && is_outage_at(other.start_us) == is_outage_at(at_us)
                })
            });
            // Before any fault, an omitted write would have queued behind the slow write.
            let is_queued =
                kind == OpKind::Write && slow_op.kind == kind && !slow_op.is_after_fault;
            match (before, after) {
                (Some(before), Some(after)) if is_queued && before.result != OpResult::Refused => {
                    emit(queued_write(before, after, at_us, self.timeout_us));
                }
                (_, Some(neighbour)) | (Some(neighbour), None) => emit(*neighbour),
                (None, None) => {}
            }
        }
    }
}

/// Raises the latency of each unanswered write, so that it ends with the next answered write: by then it would have had its
/// answer too. Only before the first fault. `writes` are in the order in which they began.
fn extend_unanswered(writes: &mut [EndedOp]) {
    let mut answer_us = 0;
    for op in writes.iter_mut().rev().filter(|op| !op.is_after_fault) {
        match op.result {
            OpResult::Answered => answer_us = op.start_us + op.latency_us,
            OpResult::Refused => {}
            OpResult::Unanswered => {
                op.latency_us = op.latency_us.max(answer_us.saturating_sub(op.start_us));
            }
        }
    }
}

/// A write that would have queued behind a slow one. Its latency is interpolated between those of its neighbours.
fn queued_write(before: &EndedOp, after: &EndedOp, at_us: u64, timeout_us: u64) -> EndedOp {
    let (offset_us, span_us) = (at_us - before.start_us, after.start_us - before.start_us);
    // A run lasts an hour at most, so this is less than 2^64.
    let latency_us =
        (before.latency_us * (span_us - offset_us) + after.latency_us * offset_us) / span_us;
    EndedOp {
        start_us: at_us,
        latency_us,
        result: if latency_us < timeout_us {
            OpResult::Answered
        } else {
            OpResult::Unanswered
        },
        ..*before
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn write(start_us: u64, latency_us: u64, result: OpResult) -> EndedOp {
        EndedOp {
            kind: OpKind::Write,
            region: 0,
            start_us,
            latency_us,
            result,
            is_after_fault: false,
        }
    }

    #[test]
    fn whoever_comes_later_in_a_stall_waits_for_less_long() {
        let done = |start_us, latency_us| write(start_us, latency_us, OpResult::Answered);
        let in_stall = |timeout_us| queued_write(&done(0, 2000), &done(2000, 0), 500, timeout_us);
        assert_eq!(in_stall(9000), done(500, 1500));
        assert_eq!(in_stall(1500).result, OpResult::Unanswered);
        // If each operation takes as long, so would the absent one.
        assert_eq!(
            queued_write(&done(0, 150), &done(150, 150), 100, 9000),
            done(100, 150)
        );
    }

    #[test]
    fn an_operation_without_an_answer_would_have_had_it_with_the_next_one() {
        let mut all = [
            write(0, 2000, OpResult::Unanswered),
            write(2000, 2000, OpResult::Unanswered),
            write(4000, 1000, OpResult::Answered),
        ];
        extend_unanswered(&mut all);
        assert_eq!(all.map(|begun| begun.latency_us), [5000, 3000, 1000]);
    }
}
