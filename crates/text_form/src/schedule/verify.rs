//! Verifies the text's assertions against the run. An error says what happens instead, and why.
//!
//! An *event* is a step of the text, identified by its index. Lines such as "Bob reads x gets 1", "x = 1 reaches Pune" and
//! "Oslo has x = 1" assert something about their event. An `expect` line asserts that a promise is kept or broken in the whole run.

use std::sync::Arc;

use replication::primitives::ids::{Change, Held, NodeId};
use replication::promise::{Promise, State};
use replication::run;
use replication::scenario::{Conflicts, Versions};
use replication::trace::{Action, DetailKind, Kind, Outcome};
use serde_json::Value as Json;

use super::{Schedule, SentMessage, TraceIndex};
use crate::cause::Cause;
use crate::diagnostic::{Diagnostic, Span};
use crate::parse::{
    DeliveryOutcome, Reply, Spanned, System, Verdict, canonical, keywords, print_values,
};
use crate::resolve::{Event, MessageId, Operation, Program};

/// Answers questions about a finished run. Its methods are spread over the modules beside this one.
pub(super) struct Verifier<'a> {
    pub program: &'a Program,
    pub schedule: &'a Schedule,
    pub trace: TraceIndex<'a>,
}

type VerifyResult = Result<(), Diagnostic>;

/// An assertion that the run contradicts.
pub(crate) struct FailedAssertion {
    /// The index of the event. An `expect` is about the end of the run, and has the index after the last event.
    pub event: usize,
    pub error: Diagnostic,
}

/// Verifies the events in source order, and then the `expect` lines.
pub(crate) fn verify(program: &Program, schedule: &Schedule) -> Result<(), FailedAssertion> {
    let first = Verifier::new(program, schedule).failures().next();
    first.map_or(Ok(()), Err)
}

/// Rejects a program whose arithmetic overflows. Unlike a run with a false assertion, that run would show a wrong
/// number.
pub(crate) fn check_overflow(program: &Program, schedule: &Schedule) -> VerifyResult {
    Verifier::new(program, schedule)
        .overflow()
        .map_or(Ok(()), |event| Err(overflow_error(program, event)))
}

fn overflow_error(program: &Program, event: usize) -> Diagnostic {
    program.events[event].span.error(format!(
        "the result overflows: a number is from {} to {}",
        i64::MIN,
        i64::MAX
    ))
}

impl<'a> Verifier<'a> {
    pub fn new(program: &'a Program, schedule: &'a Schedule) -> Self {
        let trace = TraceIndex::new(program, schedule.run.as_ref());
        Verifier {
            program,
            schedule,
            trace,
        }
    }

    /// The false assertions: those about events in source order, and then those of the `expect` lines.
    pub fn failures(&self) -> impl Iterator<Item = FailedAssertion> {
        let end = self.program.events.len();
        let to_failure = |(event, checked): (usize, VerifyResult)| {
            Some(FailedAssertion {
                event,
                error: checked.err()?,
            })
        };
        let overflow = self
            .overflow()
            .map(|event| (event, Err(overflow_error(self.program, event))));
        let checked = (0..end).flat_map(|event| {
            [
                (event, self.verify_event(event)),
                (event, self.verify_result(event)),
            ]
        });
        let mut event_failures =
            Vec::from_iter(overflow.into_iter().chain(checked).filter_map(to_failure));
        // The assertion "Bob gets 1" may stand on a later line than its operation.
        event_failures.sort_by_key(|failure| failure.error.line);
        let expect_lines = self.program.expect_lines.iter();
        let verdicts = expect_lines.map(move |line| (end, self.verify_promises(line)));
        event_failures
            .into_iter()
            .chain(verdicts.filter_map(to_failure))
    }

    /// Verifies the `gets` of an operation, if it has one.
    fn verify_result(&self, event: usize) -> VerifyResult {
        match self.program.operation(event) {
            Some(operation) if let Some(expected) = &operation.expected_reply => {
                self.verify_reply(event, operation, expected)
            }
            _ => Ok(()),
        }
    }

    /// Verifies everything else that an event asserts.
    fn verify_event(&self, event: usize) -> VerifyResult {
        let span = &self.program.events[event].span;
        match &self.program.events[event].value {
            Event::Operation(operation) => {
                let mut reaching = operation.reaching.iter().flat_map(|list| &list.value);
                // "writes x = 1 reaching Oslo": this event is both the write and the assertion of its arrival.
                reaching.try_for_each(|replica| {
                    self.verify_arrival(event, replica, DeliveryOutcome::Arrives, event)
                })
            }
            // "x = 1 is lost" names no replica. It is true if the write was sent to any.
            Event::Delivery {
                write,
                replicas,
                applies_to_all: true,
                ..
            } => {
                let is_sent = |replica| self.trace.first_carrier(*write, replica).is_some();
                if replicas.ids().any(is_sent) {
                    Ok(())
                } else {
                    Err(span.error(format!(
                        "no message that could be lost takes {} to a copy",
                        self.describe_write(*write)
                    )))
                }
            }
            Event::Delivery {
                write,
                outcome,
                replicas,
                ..
            } => replicas
                .value
                .iter()
                .try_for_each(|replica| self.verify_arrival(*write, replica, *outcome, event)),
            Event::Message {
                id,
                is_numbered,
                outcome,
            } => self.verify_message(event, id, *is_numbered, *outcome),
            Event::Has {
                replica,
                key,
                values,
            } => self.verify_has(event, *replica, key, values),
            Event::Scripted(entry) => {
                self.verify_takeover(event, &self.program.document["script"][entry], *span)
            }
            Event::Wait(_) => Ok(()),
        }
    }

    fn verify_arrival(
        &self,
        write: usize,
        replica: &Spanned<NodeId>,
        outcome: DeliveryOutcome,
        event: usize,
    ) -> VerifyResult {
        let name = self.program.symbols.replica_name(replica.value);
        let what = self.describe_write(write);
        let (start, end) = (self.schedule.starts[event], self.schedule.ends[event]);
        let first = self.trace.first_carrier(write, replica.value);
        let reason = match (outcome, self.trace.reached_at(write, replica.value)) {
            (DeliveryOutcome::Arrives, Some(at)) if (start..=end).contains(&at) => return Ok(()),
            (DeliveryOutcome::Arrives, Some(at)) if at < start => {
                format!(
                    "{what} is at {name} already, since {}",
                    self.describe_line_at(at)
                )
            }
            (DeliveryOutcome::Arrives, _) => {
                let cause = self.why_not_arrived(write, replica.value, end);
                return Err(self.error_with_cause(
                    replica.span,
                    &format!("{what} can't reach {name} here"),
                    cause,
                ));
            }
            (DeliveryOutcome::NeverReaches, Some(at)) => format!(
                "{what} does reach {name}, {}. Unlike “{}”, this line says that it never does",
                self.describe_time(at),
                canonical(keywords::LOST_ON_THE_WAY)
            ),
            (DeliveryOutcome::Lost, _) if first.is_none() => {
                format!("no message takes {what} to {name}")
            }
            _ => return Ok(()),
        };
        Err(replica.span.error(reason))
    }

    fn verify_message(
        &self,
        event: usize,
        id: &MessageId,
        is_numbered: bool,
        outcome: DeliveryOutcome,
    ) -> VerifyResult {
        let MessageId {
            kind,
            from,
            to,
            number,
        } = id;
        let (span, kind) = (self.program.events[event].span, kind.name());
        let sent = self
            .trace
            .messages
            .iter()
            .filter(|message| message.at <= self.schedule.starts[event]);
        let sent: Vec<&SentMessage> = sent
            .filter(|message| message.id.from == *from && message.id.to == *to)
            .collect();
        let count = sent
            .iter()
            .filter(|message| message.id.kind == id.kind)
            .count();
        let Some(message) = sent.iter().find(|message| message.id == *id) else {
            let mut kinds: Vec<&str> = Vec::new();
            for message in &sent {
                let name = message.id.kind.name();
                if !kinds.contains(&name) {
                    kinds.push(name);
                }
            }
            return Err(span.error(match (count, &kinds[..]) {
                (0, []) => format!("{from} has sent nothing to {to} yet"),
                (0, _) => format!(
                    "{from} has sent no “{kind}” to {to} yet, only: {}",
                    kinds.join(", ")
                ),
                _ => format!(
                    "there is no {} “{kind}” from {from} to {to} yet, only {count}",
                    keywords::ordinal(*number)
                ),
            }));
        };
        if count > 1 && !is_numbered {
            let last = keywords::ordinal(count as u32);
            return Err(span.error(format!("{from} has sent “{kind}” to {to} {count} times. Say which one, as in “the {last} {kind}”")));
        }
        let arrived = self
            .trace
            .delivery_record(message.seq)
            .is_some_and(|record| {
                record.kind == Kind::Delivered && record.at <= self.schedule.ends[event]
            });
        if outcome == DeliveryOutcome::Arrives && !arrived {
            let cause = self.why_undelivered(message, self.schedule.ends[event]);
            Err(self.error_with_cause(span, "it can't arrive here", cause))
        } else {
            Ok(())
        }
    }

    fn verify_takeover(&self, event: usize, entry: &Json, span: Span) -> VerifyResult {
        let symbols = &self.program.symbols;
        let Some(candidate) = (0..symbols.replicas.len() as u8)
            .map(NodeId)
            .find(|node| entry["promote"] == symbols.replica_name(*node))
        else {
            return Ok(());
        };
        let name = symbols.replica_name(candidate);
        let during = self.schedule.starts[event]..=self.schedule.ends[event];
        // A wait above may have let it take over already.
        let earlier = || {
            self.lasting_successor(event)
                .filter(|node| *node == candidate)
        };
        let (what, cause) = match self.trace.new_leader(during).or_else(earlier) {
            Some(leader) if leader == candidate => return Ok(()),
            Some(leader) => (
                format!("{} leads, not {name}", symbols.replica_name(leader)),
                self.why_other_leader(candidate, leader, event),
            ),
            None => (
                format!("{name} can't take over here"),
                self.why_not_promoted(candidate, event),
            ),
        };
        Err(self.error_with_cause(span, &what, cause))
    }

    /// The replica that has replaced a leader, and still leads after this event.
    fn lasting_successor(&self, event: usize) -> Option<NodeId> {
        let end = self.schedule.ends[event];
        let leader = self.trace.successor_at(end)?;
        let last = self.trace.records.iter().rfind(|record| {
            record.at <= end
                && matches!(record.kind, Kind::Promoted { node, .. } | Kind::SteppedDown { node, .. } | Kind::Crashed { node, .. } if node == leader)
        });
        matches!(last?.kind, Kind::Promoted { .. }).then_some(leader)
    }

    fn verify_reply(
        &self,
        event: usize,
        operation: &Operation,
        expected: &Spanned<Reply>,
    ) -> VerifyResult {
        let client = self.program.symbols.client_name(operation.op.client);
        if let (Reply::Values(values), count @ 2..) = (&expected.value, operation.keys.len())
            && values.len() != count
        {
            return Err(expected.span.error(format!(
                "the read has {count} keys, so it gets as many values, in their order"
            )));
        }
        let (actual, cause) = match (self.trace.end_of(operation.op), &expected.value) {
            (None | Some((Outcome::Unknown, _)), Reply::NoAnswer) => return Ok(()),
            (None | Some((Outcome::Unknown, _)), _) => {
                (Reply::NoAnswer, self.why_no_answer(operation))
            }
            (Some((Outcome::Refused | Outcome::PositionLost, ended)), _) => {
                (Reply::Refused, self.why_refused(ended))
            }
            (Some((Outcome::Answered, _)), _) => {
                self.actual_read_reply(event, operation, &expected.value)
            }
            (Some((Outcome::Written { .. }, _)), Reply::Values(values)) => {
                (self.actual_write_reply(operation, values), None)
            }
            (Some((Outcome::Written { .. }, _)), _) => (Reply::Done, self.why_acknowledged(event)),
        };
        if actual == expected.value {
            return Ok(());
        }
        let rule = match (&operation.change, &expected.value, &actual) {
            (Some(_), Reply::Values(_), Reply::Done) => ": this write returns no value",
            (Some(_), _, Reply::Values(_)) => ": “done” carries the write and its siblings",
            _ => "",
        };
        let actual = print_reply(&actual);
        let what = format!(
            "{client} gets {actual}, not {}{rule}",
            print_reply(&expected.value)
        );
        Err(self
            .error_with_cause(expected.span, &what, cause)
            .with_correction(expected.span, actual))
    }

    /// The reply that a read got, and why it differs from `expected`. If they are equivalent, returns `expected`
    /// itself, so that the caller can compare with `==`.
    fn actual_read_reply(
        &self,
        event: usize,
        operation: &Operation,
        expected: &Reply,
    ) -> (Reply, Option<Cause>) {
        let expected_values = if let Reply::Values(values) = expected {
            &values[..]
        } else {
            &[]
        };
        let (mut values, mut mismatch) = (Vec::new(), None);
        for (index, key) in operation.keys.iter().enumerate() {
            let (mut held, mut lookups) = (Vec::new(), Vec::new());
            let (has_one_key, id) = (operation.keys.len() == 1, self.key_id(key));
            for record in self.trace.records {
                match record.kind {
                    Kind::Served { node, op, key, .. }
                        if (op, key) == (operation.op, id) && held.is_empty() =>
                    {
                        lookups.retain(|(other, _)| *other != node);
                        lookups.push((node, record.at));
                    }
                    Kind::Saw {
                        op,
                        key,
                        from,
                        held: seen,
                    } if (op, key) == (operation.op, id) && (has_one_key || held.is_empty()) => {
                        let source = lookups.iter().position(|(node, _)| *node == from);
                        // The replica whose value the client got first goes to the front.
                        if let Some(source) = source
                            && held.is_empty()
                        {
                            lookups.swap(0, source);
                        }
                        held.push(seen);
                    }
                    _ => {}
                }
            }
            let expected_values = if has_one_key {
                expected_values
            } else {
                expected_values.get(index..=index).unwrap_or_default()
            };
            if mismatch.is_none()
                && !held.is_empty()
                && !self.siblings_match(&held, expected_values)
            {
                // The value does not explain why there is an answer at all.
                if expected_values.is_empty() {
                    lookups.clear();
                }
                mismatch = Some(self.why_other_value(event, &lookups, key, &held, expected_values));
            }
            values.extend(held.iter().map(|held| self.to_json(held.value)));
        }
        mismatch.map_or((expected.clone(), None), |mismatch| {
            (Reply::Values(values), mismatch)
        })
    }

    /// Like [`Self::actual_read_reply`], for the values that the acknowledgement of a write carries.
    fn actual_write_reply(&self, operation: &Operation, expected: &[Json]) -> Reply {
        let mut details = self.schedule.run.details().iter();
        let returned = details.find_map(|detail| match &detail.kind {
            DetailKind::Returned { op, values, .. } if *op == operation.op => Some(values),
            _ => None,
        });
        // Without siblings, "done" carries nothing that the client does not know.
        let mut records = self.trace.records.iter();
        let written = records.find_map(|record| match record.kind {
            Kind::Invoked {
                op,
                action:
                    Action::Write {
                        change: Change::Set(value),
                        ..
                    },
            } if op == operation.op => Some(Held {
                value,
                ..Held::default()
            }),
            _ => None,
        });
        match returned.map_or(written.as_slice(), |held| &held[..]) {
            [] => Reply::Done,
            held if self.siblings_match(held, expected) => Reply::Values(expected.to_vec()),
            held => Reply::Values(self.siblings_to_json(held)),
        }
    }

    fn verify_has(
        &self,
        event: usize,
        replica: NodeId,
        key: &str,
        expected: &Spanned<Vec<Json>>,
    ) -> VerifyResult {
        let (scenario, at) = (self.schedule.run.scenario(), self.schedule.ends[event]);
        let mut run = run::open(Arc::clone(scenario), scenario.seed);
        run.seek(at);
        let node = run.nodes().swap_remove(usize::from(replica.0));
        let id = self.key_id(key);
        let siblings = node
            .siblings
            .iter()
            .filter(|(key, _)| *key == id)
            .map(|(_, held)| *held);
        let main_value = node.held.get(usize::from(id.0)).copied();
        let held = Vec::from_iter(main_value.into_iter().chain(siblings));
        let is_hinted = |value| {
            let write = self
                .program
                .last_write_before(event, Some(key), Some(value));
            write.is_some()
                && node
                    .hints
                    .iter()
                    .any(|hint| self.trace.event_of(hint.write) == write)
        };
        if self.siblings_match(&held, &expected.value) || expected.value.iter().all(is_hinted) {
            return Ok(());
        }
        let name = self.program.symbols.replica_name(replica);
        let actual = print_values(&self.siblings_to_json(&held));
        let cause = self.why_other_value(event, &[(replica, at)], key, &held, &expected.value);
        let what = format!("{name} has {actual}, not {}", print_values(&expected.value));
        Err(self
            .error_with_cause(expected.span, &what, cause)
            .with_correction(expected.span, actual))
    }

    fn verify_promises(&self, line: &Spanned<Vec<Spanned<Verdict>>>) -> VerifyResult {
        let promises = &line.value;
        // `None` if nothing in the run tests the promise.
        let is_broken = |expected: &Spanned<Verdict>| {
            let verdict = self.schedule.run.verdict(expected.value.promise);
            (verdict.state == State::Broken || verdict.checked > 0)
                .then_some(verdict.state == State::Broken)
        };
        let Some(failed) = promises
            .iter()
            .find(|verdict| is_broken(verdict) != Some(verdict.value.is_broken))
        else {
            return Ok(());
        };
        let (promise, violations) = (failed.value.promise, self.schedule.run.violations());
        let name = promise.title();
        let violation = violations
            .iter()
            .position(|violation| violation.promise == promise);
        let (what, cause) = match (is_broken(failed), violation) {
            (_, Some(index)) => {
                let when = self.describe_time(self.trace.records[violations[index].at.index()].at);
                (
                    format!("“{name}” is broken {when}"),
                    Some(Cause::Violated(index)),
                )
            }
            (Some(_), _) => (
                format!("“{name}” is kept in this run"),
                Some(self.why_kept(promise)),
            ),
            (None, _) if promise == Promise::Linearizable && self.merges_or_keeps_siblings() => (
                format!("“{name}” is not judged if values are merged, or kept as siblings"),
                None,
            ),
            (None, _) => {
                let test = promise.tested_by().trim_end_matches('.');
                (
                    format!(
                        "nothing in this run tests “{name}”, so it is neither kept nor broken. What tests it: {test}"
                    ),
                    None,
                )
            }
        };
        let lines = [(true, "broken"), (false, "kept")]
            .into_iter()
            .filter_map(|(state, word)| {
                let names: Vec<&str> = promises
                    .iter()
                    .filter(|verdict| is_broken(verdict) == Some(state))
                    .map(|verdict| verdict.value.promise.name())
                    .collect();
                (!names.is_empty()).then(|| format!("expect {word} {}", names.join(", ")))
            });
        Err(self
            .error_with_cause(failed.span, &what, cause)
            .with_correction(line.span, lines.collect::<Vec<_>>().join("\n")))
    }

    fn merges_or_keeps_siblings(&self) -> bool {
        let structure = &self.schedule.run.scenario().structure;
        match self.program.system {
            System::ManyLeaders => {
                matches!(structure.conflicts, Conflicts::Merge | Conflicts::Siblings)
            }
            System::Leaderless => structure.versions == Versions::Dotted,
            System::OneLeader | System::Chain => false,
        }
    }
}

fn print_reply(reply: &Reply) -> String {
    match reply {
        Reply::Done => canonical(keywords::DONE).to_owned(),
        Reply::Refused => canonical(keywords::REFUSED).to_owned(),
        Reply::NoAnswer => canonical(keywords::NO_ANSWER).to_owned(),
        Reply::Values(values) => print_values(values),
    }
}
