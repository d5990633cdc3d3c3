//! Rewrites the source after the user has dragged the arrival of a message in the diagram, or dropped the message.
//!
//! What the text says about the message is removed, and a line such as "x = 1 reaches Pune" is added at the new position.
//! The *text* is the source of a scenario, with one *event* on each line, such as `Alice writes x = 1 reaching Oslo, Lima`. The
//! `reaching` clause lists the replicas that get the write during that event. Events are identified by their indices.
//! The `Program` is the parsed text, and the `Schedule` has the simulated run, with the time of each event.

use std::ops::Range;

use replication::primitives::ids::NodeId;
use replication::primitives::time::SimTime;
use text::language::in_english;

use crate::EVENTS_MAX;
use crate::diagnostic::{Diagnostic, Span};
use crate::parse::{self, DeliveryOutcome, Spanned, canonical, keywords};
use crate::resolve::{self, Event, Program, ReplicaList};
use crate::schedule::{self, Schedule, SentMessage, TraceIndex};

/// A byte range of the source, and its replacement.
type Edit = (Range<usize>, String);

/// Returns the text in which a message arrives after the line that runs at `arrives_at`, or is lost if that is `None`.
/// `sent_index` is the index of its `Sent` record in the trace. The results that the lines assert follow the new run.
///
/// # Errors
/// If the text has an error, or if the protocol does not allow the new order.
pub fn with_arrival(
    text: &str,
    sent_index: usize,
    arrives_at: Option<SimTime>,
) -> Result<String, Diagnostic> {
    // Diagnostics are not translated.
    in_english(|| {
        let program = resolve::parse_and_resolve(text)?;
        let schedule = schedule::schedule(&program)?;
        let trace = TraceIndex::new(&program, schedule.run.as_ref());
        let mut messages = trace.messages.iter();
        let message = messages
            .find(|message| message.seq.index() == sent_index)
            .ok_or_else(|| Span::default().error("the run has no such message"))?;
        let drag = Drag {
            text,
            program: &program,
            schedule: &schedule,
            trace: &trace,
            message,
        };
        let mut edits = drag.edits(arrives_at);
        edits.sort_by_key(|(range, _)| (range.start, range.end));
        let mut text = text.to_owned();
        // From the end, so that the earlier ranges stay valid.
        for (range, replacement) in edits.into_iter().rev() {
            text.replace_range(range, &replacement);
        }
        correct_assertions(text)
    })
}

/// Corrects each assertion (`gets`, `has`, `expect`) that the new run contradicts. Each compilation finds one of them.
fn correct_assertions(mut text: String) -> Result<String, Diagnostic> {
    for _ in 0..2 * EVENTS_MAX {
        match crate::read(&text) {
            Err(Diagnostic {
                correction: Some((range, replacement)),
                ..
            }) => text.replace_range(range, &replacement),
            _ => break,
        }
    }
    crate::read(&text).map(|_| text)
}

/// The write that the dragged message replicates.
struct CarriedWrite {
    /// The index of the write's event.
    write: usize,
    replica: NodeId,
    /// How a line refers to the write, as in "x = 1".
    subject: String,
}

/// The dragged message, with the text and the run from before the drag.
struct Drag<'a> {
    text: &'a str,
    program: &'a Program,
    schedule: &'a Schedule,
    trace: &'a TraceIndex<'a>,
    message: &'a SentMessage,
}

impl Drag<'_> {
    fn edits(&self, arrives_at: Option<SimTime>) -> Vec<Edit> {
        let (events, symbols) = (&self.program.events, &self.program.symbols);
        let event_at = |time| {
            let starts = &self.schedule.starts[..events.len()];
            let started_count = starts.partition_point(|start| *start <= time);
            started_count.saturating_sub(1)
        };
        let send_event = event_at(self.message.at);
        // The new line goes after this event.
        let target_event = arrives_at.map_or(send_event, event_at).max(send_event);
        // A message that arrives within the line that sends it needs no line of its own.
        let is_immediate = arrives_at.is_some_and(|at| at <= self.schedule.ends[send_event]);
        // `canonical` gives the main spelling of a keyword.
        let (outcome, verb) = match arrives_at {
            Some(_) => (DeliveryOutcome::Arrives, canonical(keywords::REACHES)),
            None => (DeliveryOutcome::Lost, canonical(keywords::LOST_ON_THE_WAY)),
        };
        let mut edits =
            Vec::from_iter(events.iter().filter_map(|event| self.remove_mention(event)));

        let Some(CarriedWrite {
            write,
            replica,
            subject,
        }) = self.carried_write(target_event + 1)
        else {
            // The new line can't refer to a write, so it names the message itself.
            let line = self.message.id.print_line(outcome);
            edits.extend((!is_immediate).then(|| self.insert_after(target_event, &line)));
            return edits;
        };
        let arrives_during_write = is_immediate && send_event == write;
        match self.program.reaching(write) {
            // The write's `reaching` clause must list the replica exactly if the message arrives during the write.
            Some(reaching) => {
                let mut replicas = all_except(reaching, replica);
                replicas.extend(arrives_during_write.then_some(replica));
                edits.push((reaching.span.range(), symbols.print_replicas(&replicas)));
            }
            // A write without the clause needs no new line if the message arrives at once, or directly after the write.
            None if is_immediate || (arrives_at.is_some() && target_event == write) => {
                return edits;
            }
            None => {}
        }
        if !arrives_during_write {
            let line = format!("{subject} {} {}", verb, symbols.print_replicas(&[replica]));
            edits.push(self.insert_after(target_event, &line));
        }
        edits
    }

    /// The write that the message is the first to carry to its replica, if a line before `event` can refer to it.
    fn carried_write(&self, event: usize) -> Option<CarriedWrite> {
        let (write, replica) = self.message.replicated_write?;
        let first = self.trace.first_carrier(write, replica)?;
        let subject = self.program.print_write_reference(write, event)?;
        (first.seq == self.message.seq).then_some(CarriedWrite {
            write,
            replica,
            subject,
        })
    }

    /// The edit that removes what an event says about the dragged message, if it says anything.
    fn remove_mention(&self, event: &Spanned<Event>) -> Option<Edit> {
        if matches!(&event.value, Event::Message { id, .. } if *id == self.message.id) {
            return Some(self.remove_statement(event.span));
        }
        let (carried, replica) = self.message.replicated_write?;
        let Event::Delivery {
            write,
            replicas,
            applies_to_all,
            ..
        } = &event.value
        else {
            return None;
        };
        let (symbols, mut others) = (&self.program.symbols, all_except(replicas, replica));
        if *write != carried || others.len() == replicas.value.len() {
            return None;
        }
        if others.is_empty() {
            return Some(self.remove_statement(event.span));
        }
        if !applies_to_all {
            return Some((replicas.span.range(), symbols.print_replicas(&others)));
        }
        // "x = 1 is lost" names no replica, so those that remain must be spelled out.
        others.retain(|other| self.trace.first_carrier(*write, *other).is_some());
        let remaining = symbols.print_replicas(&others);
        if remaining == canonical(keywords::NOBODY) {
            return Some(self.remove_statement(event.span));
        }
        let (range, line) = (event.span.range(), &self.text[event.span.range()]);
        Some((range, format!("{line} on the way to {remaining}")))
    }

    /// Removes a statement, and its line unless that has a comment.
    fn remove_statement(&self, span: Span) -> Edit {
        let mut lines = parse::lines(self.text).skip(span.line.saturating_sub(2));
        match lines.next().zip(lines.next()) {
            Some((above, line)) if parse::parse_line(line).comment.is_none() => {
                (above.span.end..line.span.end, String::new())
            }
            _ => (span.range(), String::new()),
        }
    }

    /// Inserts a line after an event, and after the `say` lines that follow it.
    fn insert_after(&self, event: usize, new_line: &str) -> Edit {
        let narration =
            (event + 1..self.program.events.len()).take_while(|later| self.program.is_say(*later));
        let line = self.program.last_line_of(narration.last().unwrap_or(event));
        let (offset, inserted) = parse::line_after(self.text, line, new_line);
        (offset..offset, inserted)
    }
}

fn all_except(replicas: &ReplicaList, excluded: NodeId) -> Vec<NodeId> {
    replicas.ids().filter(|id| *id != excluded).collect()
}
