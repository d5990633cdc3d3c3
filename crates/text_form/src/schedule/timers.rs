//! Finds the end of an event that takes effect only when a protocol's timer fires.
//!
//! The scheduler ends an event when the trace goes quiet. But nothing is recorded while a timer runs, as when MongoDB's new
//! leader waits for newer logs. So this module simulates further, and looks for the effect that the line describes.

use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::scenario::{Conflicts, MemberWait, Scenario};
use replication::trace::{Kind, Outcome};

use super::{LINE_MS, Scheduler, TRIAL_END_MS, TraceIndex, at_ms};
use crate::diagnostic::Diagnostic;
use crate::parse::{DeliveryOutcome, Reply};
use crate::resolve::{Event, Program, ReplicaList};

/// Whether the scenario can have such timers. The default settings of the text form have none.
pub(super) fn has_protocol_timers(program: &Program, scenario: &Scenario) -> bool {
    let options = &scenario.settings.options;
    program.document.get("preset").is_some()
        || options.catches_up
        || options.no_head_start
        || options.switchover_us > 0
}

/// The time by which every replica has noticed the last fault, in systems that notice it by a timeout which may leave no
/// record in the trace. Returns 0 for other systems, or if there is no fault.
pub(super) fn silence_noticed_ms(run: &dyn Run) -> u64 {
    let (settings, options) = (run.settings(), &run.settings().options);
    // With many leaders: whether a replica refuses requests once it notices that it is cut off from the majority.
    let refuses_in_minority = run.scenario().structure.conflicts == Conflicts::Refuse
        && options.waits_for_members != MemberWait::Majority
        && !options.minority_reads;
    let timeout_us = if refuses_in_minority {
        settings.failure_timeout_us + 2 * settings.heartbeat_us
    } else {
        // Without a leader, gossip tells that a replica is down. This is 0 if there is no gossip.
        options.gossip_us
    };
    let is_fault = |kind| {
        matches!(
            kind,
            Kind::Cut { .. } | Kind::Paused { .. } | Kind::Crashed { .. }
        )
    };
    let last_fault = run
        .records()
        .iter()
        .rfind(|record| timeout_us > 0 && is_fault(record.kind));
    last_fault.map_or(0, |record| record.at.after_us(timeout_us).0 / 1000)
}

impl Scheduler<'_> {
    /// When `event`, the last one scheduled so far, takes effect. `None` if this attempt at a schedule does not wait for timers,
    /// or if the effect takes longer than a `wait` line may.
    pub(super) fn awaited_effect_ms(&mut self, event: usize) -> Result<Option<u64>, Diagnostic> {
        if !self.pass.awaits_timers {
            return Ok(None);
        }
        let mut run = self.open_run(TRIAL_END_MS)?;
        // Try a short time first: most effects come soon, and simulating the heartbeats of a long wait is costly.
        let effect = [LINE_MS, self.program.wait_ms].into_iter().find_map(|ms| {
            run.seek(at_ms(self.starts[event] + ms));
            self.effect_time(event, &TraceIndex::new(self.program, run.as_ref()))
        });
        *self.work += run.records().len();
        Ok(effect.map(|at| at.0 / 1000))
    }

    /// When an event has done what its line says. `None` if it has not yet.
    fn effect_time(&self, event: usize, trace: &TraceIndex<'_>) -> Option<SimTime> {
        let start = at_ms(self.starts[event]);
        let all_reached_at = |write: usize, replicas: &ReplicaList| {
            replicas.ids().try_fold(start, |last, replica| {
                Some(last.max(trace.reached_at(write, replica)?))
            })
        };
        match &self.program.events[event].value {
            // Of the faults and recoveries in the scenario's script, only a takeover ("promote") takes time.
            Event::Scripted(entry) => {
                let Some(name) = self.document["script"][entry]["promote"].as_str() else {
                    return Some(start);
                };
                let mut later = trace.records.iter().filter(|record| record.at >= start);
                later.find_map(|record| match record.kind {
                    Kind::Promoted { node, .. }
                        if self.program.symbols.replica_name(node) == name =>
                    {
                        Some(record.at)
                    }
                    _ => None,
                })
            }
            Event::Delivery {
                write,
                outcome: DeliveryOutcome::Arrives,
                replicas,
                ..
            } => all_reached_at(*write, replicas),
            Event::Operation(operation) => match (&operation.reaching, &operation.expected_reply) {
                (Some(replicas), _) => all_reached_at(event, replicas)
                    .map(|at| at.max(trace.first_sent_at(event).unwrap_or(start))),
                (None, Some(expected)) if expected.value == Reply::NoAnswer => Some(start),
                (None, _) => match trace.end_of(operation.op)? {
                    // The operation times out.
                    (Outcome::Unknown, _) => trace.first_sent_at(event).or(Some(start)),
                    (_, ended) => Some(ended.at),
                },
            },
            _ => Some(start),
        }
    }
}
