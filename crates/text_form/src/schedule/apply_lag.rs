//! Makes a replica late in applying a write, if a line says that it still shows an older value.
//!
//! If the acknowledgement of a write waits until other replicas have it, the text can't hold it back from them with `reaching`.
//! But in real systems they only store it before the acknowledgement, and apply it later. That is the stale read of Galera, of
//! Group Replication and of a synchronous standby.
//! A *false line* is a line of the text that the run contradicts. A *pass* is one attempt to give all events a time.

use replication::primitives::ids::NodeId;
use replication::scenario::{Ack, AckWhen, Backlog};
use serde_json::{Value as Json, json};

use super::verify::Verifier;
use super::{FalseLine, Pass, Schedule, Scheduler, false_lines, schedule_pass};
use crate::cause::{Cause, WriteStatus};
use crate::parse::System;
use crate::parse::keywords::NOT_APPLYING;
use crate::resolve::Program;

/// A period in which a replica applies nothing: from the start of one event to the end of another.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Stall {
    replica: NodeId,
    first_event: usize,
    last_event: usize,
}

/// Returns a schedule that makes the first false line of `schedule` true by applying a write later, if there is one.
/// `work` counts the trace records of all trial runs.
///
/// A longer `apply_ms` is tried first, since it needs no fault. If that does not fit the other lines, single replicas stall.
pub(super) fn schedule_with_lag(
    program: &Program,
    schedule: &Schedule,
    work: &mut usize,
) -> Option<Schedule> {
    let scenario = schedule.run.scenario();
    let (settings, document) = (&scenario.settings, &program.document);
    // A `set` entry in the script changes settings during the run, as "stops applying" does.
    let mut script = document["script"].as_array().into_iter().flatten();
    let text_sets_no_lag = document["protocol"]["apply_ms"].is_null()
        && settings.options.not_applying == 0
        && script.all(|entry| entry["set"].is_null());
    let acknowledges_before_applying = document.get("preset").is_some()
        && scenario.structure.has_one_log()
        && settings.ack != Ack::Async
        && settings.ack_when != AckWhen::Applied;
    if !(text_sets_no_lag && acknowledges_before_applying) {
        return None;
    }
    let first_lag = missing_lag(program, schedule)?;
    // The best schedule is the one whose first false line comes latest. `FalseLine::End` means that no line is false.
    let (mut best, mut best_line) = (None, false_lines(program, schedule)[0]);
    // Each attempt adds lag for the next false line, until none is left or the same stall is needed again.
    for lags_everywhere in [true, false] {
        let (mut pass, mut tried, mut next_lag) = (Pass::AWAIT_TIMERS, Vec::new(), Some(first_lag));
        while let Some((stall, lag_ms)) = next_lag
            && best_line != FalseLine::End
            && !tried.contains(&stall)
        {
            tried.push(stall);
            if lags_everywhere {
                pass.apply_ms = pass.apply_ms.max(Some(lag_ms));
            } else {
                pass.stalls.push(stall);
            }
            let Ok(lagging) = schedule_pass(program, work, &pass) else {
                break;
            };
            next_lag = missing_lag(program, &lagging);
            let line = false_lines(program, &lagging)[0];
            if line > best_line {
                (best, best_line) = (Some(lagging), line);
            }
        }
    }
    best
}

/// If the first false line sees a write too early, returns the stall that hides it, and the lag in ms that would do so too.
fn missing_lag(program: &Program, schedule: &Schedule) -> Option<(Stall, u64)> {
    let verifier = Verifier::new(program, schedule);
    let failure = verifier.failures().next()?;
    let Cause::Write(write, replica, WriteStatus::Arrived(at) | WriteStatus::Relayed(_, at)) =
        *failure.error.cause?
    else {
        return None;
    };
    let end = *schedule.ends.get(failure.event)?;
    // A new leader applies its backlog first, unless the system lets it serve old data.
    if program.system == System::OneLeader
        && verifier.trace.leader_at(end) == replica
        && schedule.run.settings().options.backlog != Backlog::ServedStale
    {
        return None;
    }
    let stall = Stall {
        replica,
        first_event: verifier.trace.event_of(write)?,
        last_event: failure.event,
    };
    // The write must stay unapplied from its arrival until just after the false line.
    let lag_ms = end.since_us(at) / 1000 + 1;
    Some((stall, lag_ms))
}

impl Scheduler<'_> {
    /// Adds an entry to the script for each event so far with which the set of stalled replicas changes.
    pub(super) fn add_stalls(&self, document: &mut Json) {
        let mut previously_stalled = Vec::new();
        for (event, start_ms) in self.starts.iter().enumerate() {
            let is_stalled = |node: u8| {
                let mut stalls = self.pass.stalls.iter();
                stalls.any(|stall| {
                    stall.replica.0 == node
                        && (stall.first_event..=stall.last_event).contains(&event)
                })
            };
            let replicas = (0..).zip(&self.program.symbols.replicas);
            let stalled = Vec::from_iter(
                replicas.filter_map(|(node, name)| is_stalled(node).then_some(name)),
            );
            if stalled != previously_stalled {
                let entry = json!({ "at_ms": start_ms, "set": { NOT_APPLYING: stalled } });
                match &mut document["script"] {
                    Json::Array(script) => script.push(entry),
                    missing => *missing = json!([entry]),
                }
                previously_stalled = stalled;
            }
        }
    }
}
