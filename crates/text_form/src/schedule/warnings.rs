//! Warnings that need the run: outcomes that no line asserts, and that the author may not expect.
//!
//! An `event` is an index into the events of the text. `Outcome::Unknown` means that the client has timed out. A line asserts
//! an outcome with `gets`, as in "Bob reads x gets refused".

use replication::primitives::ids::OpId;
use replication::trace::{Kind, Outcome};

use super::Schedule;
use super::verify::Verifier;
use crate::diagnostic::Diagnostic;
use crate::parse::{Reply, Spanned, System};
use crate::resolve::{Event, Operation, Program};

pub(crate) fn run_warnings(program: &Program, schedule: &Schedule) -> Vec<Diagnostic> {
    let verifier = Verifier::new(program, schedule);
    let event_warnings = (0..program.events.len()).filter_map(|event| {
        verifier
            .unasserted_outcome(event)
            .or_else(|| verifier.non_numeric_operand(event))
            .or_else(|| verifier.bypassed_cut(event))
    });
    event_warnings
        .chain(short_timeouts(program))
        .chain(predecessor_in_a_puzzle(program))
        .collect()
}

/// The lines whose operation is never answered, although the text does not say or arrange that.
pub(crate) fn unanswered_lines(program: &Program, schedule: &Schedule) -> Vec<usize> {
    let verifier = Verifier::new(program, schedule);
    let events = (0..program.events.len()).filter(|event| verifier.is_left_unanswered(*event));
    Vec::from_iter(events.map(|event| program.events[event].span.line))
}

impl Verifier<'_> {
    pub fn is_unanswered(&self, op: OpId) -> bool {
        matches!(self.trace.end_of(op), None | Some((Outcome::Unknown, _)))
    }

    fn is_left_unanswered(&self, event: usize) -> bool {
        self.program.operation(event).is_some_and(|operation| {
            operation.expected_reply.is_none()
                && self.is_unanswered(operation.op)
                && !self.is_held_up_on_purpose(event, operation)
        })
    }

    /// Warns of a refusal or a timeout that no `gets` asserts, and of an asserted timeout that comes only after the last line.
    fn unasserted_outcome(&self, event: usize) -> Option<Diagnostic> {
        let operation = self.program.operation(event)?;
        let span = self.program.events[event].span;
        let client = self.program.symbols.client_name(operation.op.client);
        let (reply, cause) = match (self.trace.end_of(operation.op), &operation.expected_reply) {
            // The line names no replica, and the client has never asked the new leader.
            (Some((Outcome::Unknown, _)), None)
                if !operation.is_routed
                    && let Some(leader) = self.trace.unasked_leader(operation.op) =>
            {
                let leader = self.program.symbols.replica_name(leader);
                return Some(span.error(format!(
                    "{client} still uses the old leader, and gets no answer. Add “via {leader}”, or say what {client} gets"
                )));
            }
            (Some((Outcome::Refused | Outcome::PositionLost, ended)), None) => {
                ("refused", self.why_refused(ended))
            }
            _ if self.is_left_unanswered(event) => ("no answer", self.why_no_answer(operation)),
            // "gets no answer" is asserted, but the client may time out only after later operations.
            (Some((_, record)), Some(expected)) if expected.value == Reply::NoAnswer => {
                let later = (event + 1..self.program.events.len())
                    .rfind(|later| self.program.operation(*later).is_some())?;
                let line = self.program.events[later].span.line;
                let timeout_us = self.schedule.run.settings().client_timeout_us;
                let seconds = timeout_us.div_ceil(1_000_000);
                let outlasts_text = self.schedule.ends.last() < Some(&record.at);
                return outlasts_text.then(|| expected.span.error(format!(
                    "{client} gives up only after the last line, and still waits during line {line}. To let {client} give up first, add “wait {seconds} seconds”"
                )));
            }
            _ => return None,
        };
        let is_unacknowledged_write =
            operation.change.is_some() && self.is_unanswered(operation.op);
        let consequence = if is_unacknowledged_write {
            ", so this write is never acknowledged"
        } else {
            ""
        };
        let mut warning =
            self.error_with_cause(span, &format!("{client} gets {reply}{consequence}"), cause);
        warning.message += &format!(". If you mean that, add “gets {reply}”");
        Some(warning)
    }

    /// Whether a write stays unfinished because the text delays or drops its messages, and not because of a fault.
    fn is_held_up_on_purpose(&self, write: usize, operation: &Operation) -> bool {
        let messages = self.trace.messages_of(operation.op);
        let controls_its_delivery = |event: &Spanned<Event>| match &event.value {
            Event::Delivery { write: other, .. } => *other == write,
            Event::Message { id, .. } => messages.iter().any(|message| message.id == *id),
            _ => false,
        };
        operation.change.is_some()
            && (operation.reaching.is_some()
                || self.program.events.iter().any(controls_its_delivery))
            && !self
                .why_no_answer(operation)
                .is_some_and(|cause| cause.is_from_faults())
    }

    /// Warns of a cut between copies that stops nothing: without a coordinator, a request goes from its client to each copy.
    fn bypassed_cut(&self, event: usize) -> Option<Diagnostic> {
        let (program, records) = (self.program, self.trace.records);
        let Event::Scripted(entry) = program.events[event].value else {
            return None;
        };
        let entry = &program.document["script"][entry];
        // A cut with two sides is like `{ "cut": ["Oslo"], "from": ["Lima"] }`.
        let is_cut_with_two_sides = entry.get("cut").is_some() && entry.get("from").is_some();
        let has_operation =
            (event..program.events.len()).any(|later| program.operation(later).is_some());
        let loses_message = records
            .iter()
            .any(|record| record.kind == Kind::Lost { cut: true });
        let is_bypassed = program.system == System::Leaderless
            && program.document["protocol"]["coordinator"] != "node"
            && is_cut_with_two_sides
            && has_operation
            && !loses_message;
        is_bypassed.then(|| program.events[event].span.error(
            "no request meets this cut, because a client talks to each copy itself. Name the client on one side of the cut, or add “via” and a copy to its requests",
        ))
    }
}

/// Warns if the text waits, and names a real database with `set /preset`. Unlike `preset`, that keeps the short default timeouts.
fn short_timeouts(program: &Program) -> Option<Diagnostic> {
    let name = program.document["preset"].as_str()?;
    let waits = program
        .events
        .iter()
        .any(|event| matches!(event.value, Event::Wait(_)));
    let (_, span) = program
        .source_map
        .iter()
        .rfind(|(pointer, _)| pointer == "/preset")?;
    (waits && program.has_default_timeouts).then(|| {
        span.error(format!(
            "with “set”, a leader is still replaced after 5 seconds. For the timeouts of the real system, write “preset {name}”"
        ))
    })
}

/// Warns of "after hearing from" in a puzzle, where the player decides the order of the operations.
fn predecessor_in_a_puzzle(program: &Program) -> Option<Diagnostic> {
    let has_predecessor = |event: &usize| {
        program
            .operation(*event)
            .is_some_and(|operation| operation.predecessor.is_some())
    };
    let event = (0..program.events.len()).find(has_predecessor)?;
    let span = program.events[event].span;
    program.document["puzzle"].is_object().then(|| {
        span.error("a puzzle can't have “after hearing from”, since its player chooses the order")
    })
}
