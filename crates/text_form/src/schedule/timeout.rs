//! Finds out whether a client gets no answer only because it gives up too early.
//!
//! The run can't show that, since the operation ends with the timeout. So the text runs again with a longer one.

use replication::trace::Outcome;
use text::time::duration;

use super::{FailedAssertion, Schedule, TraceIndex};
use crate::diagnostic::Diagnostic;
use crate::parse::Reply;
use crate::resolve::{self, Program};

const TIMEOUT: &str = "/network/client_timeout_ms";
/// These outlast the failure detectors of the presets.
const LONGER_MS: [u64; 2] = [30_000, 120_000];

/// The lines that give clients more time, if the operation of this event times out although the text says otherwise.
pub(crate) fn longer_timeouts(
    program: &Program,
    trace: &TraceIndex<'_>,
    event: usize,
) -> Vec<String> {
    let operation = program
        .events
        .get(event)
        .and_then(|_| program.operation(event));
    let times_out = operation.is_some_and(|operation| {
        operation
            .gets
            .as_ref()
            .is_some_and(|expected| expected.value != Reply::NoAnswer)
            && matches!(trace.end_of(operation.op), Some((Outcome::Unknown, _)))
    });
    LONGER_MS
        .iter()
        .filter(|_| times_out)
        .map(|ms| format!("set {TIMEOUT} = {ms}"))
        .collect()
}

/// The error of a false event. It names the client's timeout if a longer one brings an answer.
pub(crate) fn with_timeout_as_cause(
    text: &str,
    program: &Program,
    schedule: &Schedule,
    FailedAssertion { event, mut error }: FailedAssertion,
) -> Diagnostic {
    let latency_with = |setting: &String| {
        let program = resolve::parse_and_resolve(&format!("{text}\n{setting}")).ok()?;
        let (schedule, op) = (
            super::schedule(&program).ok()?,
            program.operation(event)?.op,
        );
        let (outcome, ended) = TraceIndex::of(&program, schedule.run.as_ref()).end_of(op)?;
        matches!(outcome, Outcome::Written { .. } | Outcome::Answered)
            .then(|| ended.at.0.saturating_sub(schedule.starts[event].0))
    };
    let settings = longer_timeouts(
        program,
        &TraceIndex::of(program, schedule.run.as_ref()),
        event,
    );
    if let Some(wait_us) = settings.iter().find_map(latency_with) {
        let (timeout, wait) = (
            duration(schedule.run.settings().client_timeout_us),
            duration(wait_us),
        );
        error.message +=
            &format!(". The answer would come after {wait}, but the client's timeout is {timeout}");
    }
    error
}
