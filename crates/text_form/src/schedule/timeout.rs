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
/// Longer client timeouts, which outlast the failure detectors of the real databases that a text can name as a preset.
const LONGER_TIMEOUTS_MS: [u64; 2] = [30_000, 120_000];

/// Returns the `set` lines that give clients more time, if the operation of this event times out although the text says otherwise.
pub(crate) fn longer_timeouts(
    program: &Program,
    trace: &TraceIndex<'_>,
    event: usize,
) -> Vec<String> {
    if let Some(operation) = program.operation(event)
        && let Some(expected) = &operation.expected_reply
        && expected.value != Reply::NoAnswer
        // `Unknown` is the outcome of an operation that has timed out.
        && let Some((Outcome::Unknown, _)) = trace.end_of(operation.op)
    {
        return LONGER_TIMEOUTS_MS
            .map(|ms| format!("set {TIMEOUT} = {ms}"))
            .into();
    }
    Vec::new()
}

/// Returns the error of a failed assertion, with a note on the client's timeout if a longer one brings an answer.
pub(crate) fn with_timeout_as_cause(
    text: &str,
    program: &Program,
    schedule: &Schedule,
    FailedAssertion { event, mut error }: FailedAssertion,
) -> Diagnostic {
    // How long the operation takes if the text has this `set` line too. `None` if it still gets no answer.
    let latency_us_with = |setting: &String| {
        let program = resolve::parse_and_resolve(&format!("{text}\n{setting}")).ok()?;
        let schedule = super::schedule(&program).ok()?;
        let op = program.operation(event)?.op;
        let (outcome, ended) = TraceIndex::new(&program, schedule.run.as_ref()).end_of(op)?;
        matches!(outcome, Outcome::Written { .. } | Outcome::Answered)
            .then(|| ended.at.0.saturating_sub(schedule.starts[event].0))
    };
    let trace = TraceIndex::new(program, schedule.run.as_ref());
    let settings = longer_timeouts(program, &trace, event);
    if let Some(wait_us) = settings.iter().find_map(latency_us_with) {
        let timeout = duration(schedule.run.settings().client_timeout_us);
        let wait = duration(wait_us);
        error.message +=
            &format!(". The answer would come after {wait}, but the client's timeout is {timeout}");
    }
    error
}
