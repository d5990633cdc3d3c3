//! Makes a replica late in applying a write, if a line says that it still shows an older value.
//!
//! If "done" waits until other replicas have a write, `reaching` can't keep it from them. But in real systems they only store it
//! before "done", and apply it later. That is the stale read of Galera, of Group Replication and of a synchronous standby.

use replication::primitives::ids::NodeId;
use replication::scenario::{Ack, AckWhen, Backlog};
use serde_json::{Value as Json, json};

use super::verify::Verifier;
use super::{Cause, END, Pass, Schedule, Scheduler, WriteFate, false_lines, schedule_pass};
use crate::parse::System;
use crate::parse::keywords::NOT_APPLYING;
use crate::resolve::Program;

/// A replica applies nothing from the start of one event to the end of another.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Stall {
    replica: NodeId,
    from: usize,
    through: usize,
}

/// A schedule in which the first false line of `schedule` is true, because a write is applied later.
///
/// A longer `apply_ms` is tried first, since it needs no fault. If that does not fit the other lines, single replicas stall.
pub(super) fn schedule_with_lag(
    program: &Program,
    schedule: &Schedule,
    work: &mut usize,
) -> Option<Schedule> {
    let scenario = schedule.run.scenario();
    let (settings, document) = (&scenario.settings, &program.document);
    let mut script = document["script"].as_array().into_iter().flatten();
    let is_left_open = document["protocol"]["apply_ms"].is_null()
        && settings.options.not_applying == 0
        && script.all(|entry| entry["set"].is_null());
    let acknowledges_before_applying = document.get("preset").is_some()
        && scenario.structure.has_one_log()
        && settings.ack != Ack::Async
        && settings.ack_when != AckWhen::Applied;
    if !(is_left_open && acknowledges_before_applying) {
        return None;
    }
    let first = missing_lag(program, schedule)?;
    let (mut best, mut best_line) = (None, false_lines(program, schedule)[0]);
    for is_uniform in [true, false] {
        let (mut pass, mut tried, mut next) = (Pass::TIMED, Vec::new(), Some(first));
        while let Some((stall, ms)) = next
            && best_line != END
            && !tried.contains(&stall)
        {
            tried.push(stall);
            if is_uniform {
                pass.apply_ms = pass.apply_ms.max(Some(ms));
            } else {
                pass.stalls.push(stall);
            }
            let Ok(lagging) = schedule_pass(program, work, &pass) else {
                break;
            };
            next = missing_lag(program, &lagging);
            let line = false_lines(program, &lagging)[0];
            if line > best_line {
                (best, best_line) = (Some(lagging), line);
            }
        }
    }
    best
}

/// If the first false line sees a write too early: the stall that hides it, and for how many ms after its arrival.
fn missing_lag(program: &Program, schedule: &Schedule) -> Option<(Stall, u64)> {
    let verifier = Verifier::of(program, schedule);
    let failure = verifier.failures().next()?;
    let Cause::Write(write, replica, WriteFate::Arrived(at) | WriteFate::Relayed(_, at)) =
        *failure.error.cause?
    else {
        return None;
    };
    let end = *schedule.ends.get(failure.event)?;
    // A new leader applies its backlog first, unless the system lets it serve old data.
    if program.system == System::OneLeader
        && verifier.trace.leader(end) == replica
        && schedule.run.settings().options.backlog != Backlog::ServedStale
    {
        return None;
    }
    let stall = Stall {
        replica,
        from: verifier.trace.event_of(write)?,
        through: failure.event,
    };
    Some((stall, end.since_us(at) / 1000 + 1))
}

impl Scheduler<'_> {
    /// Adds an entry to the script for each event so far with which the set of stalled replicas changes.
    pub(super) fn add_stalls(&self, document: &mut Json) {
        let mut before = Vec::new();
        for (event, start_ms) in self.starts.iter().enumerate() {
            let is_stalled = |node: u8| {
                let mut stalls = self.pass.stalls.iter();
                stalls.any(|stall| {
                    stall.replica.0 == node && (stall.from..=stall.through).contains(&event)
                })
            };
            let replicas = (0..).zip(&self.program.symbols.replicas);
            let stalled = Vec::from_iter(
                replicas.filter_map(|(node, name)| is_stalled(node).then_some(name)),
            );
            if stalled != before {
                let entry = json!({ "at_ms": start_ms, "set": { NOT_APPLYING: stalled } });
                match &mut document["script"] {
                    Json::Array(script) => script.push(entry),
                    none => *none = json!([entry]),
                }
                before = stalled;
            }
        }
    }
}
