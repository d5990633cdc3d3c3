//! Rewrites the source after the user has dragged the arrival of a message in the diagram, or dropped the message.

use std::ops::Range;

use replication::primitives::ids::NodeId;
use replication::primitives::time::SimTime;
use text::language::in_english;

use crate::EVENTS_MAX;
use crate::diagnostic::{Diagnostic, Span};
use crate::parse::{self, Fate, keywords};
use crate::resolve::{self, Event, Program, ReplicaList};
use crate::schedule::{self, Schedule, SentMessage, TraceIndex};

type Edit = (Range<usize>, String);

/// The text in which a message arrives after the line that runs at `arrives`, or is lost. `sent` is the index of its
/// `Sent` record. The results that the lines name follow the new run.
///
/// # Errors
/// If the text has an error, or if the protocol does not allow the new order.
pub fn with_arrival(
    text: &str,
    sent: usize,
    arrives: Option<SimTime>,
) -> Result<String, Diagnostic> {
    in_english(|| dragged(text, sent, arrives))
}

fn dragged(text: &str, sent: usize, arrives: Option<SimTime>) -> Result<String, Diagnostic> {
    let program = resolve::parse_and_resolve(text)?;
    let schedule = schedule::schedule(&program)?;
    let trace = TraceIndex::of(&program, schedule.run.as_ref());
    let message = trace
        .messages
        .iter()
        .find(|message| message.seq.index() == sent);
    let message = message.ok_or_else(|| Span::default().error("the run has no such message"))?;
    let mut edits = Drag {
        text,
        program: &program,
        schedule: &schedule,
        trace: &trace,
        message,
    }
    .edits(arrives);
    edits.sort_by_key(|(range, _)| (range.start, range.end));
    let mut text = text.to_owned();
    for (range, new) in edits.into_iter().rev() {
        text.replace_range(range, &new);
    }
    correct_assertions(text)
}

/// Corrects each `gets`, `has` and `expect` that the new run contradicts.
fn correct_assertions(mut text: String) -> Result<String, Diagnostic> {
    for _ in 0..2 * EVENTS_MAX {
        match crate::read(&text) {
            Err(Diagnostic {
                correction: Some((range, new)),
                ..
            }) => text.replace_range(range, &new),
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

struct Drag<'a> {
    text: &'a str,
    program: &'a Program,
    schedule: &'a Schedule,
    trace: &'a TraceIndex<'a>,
    message: &'a SentMessage,
}

impl Drag<'_> {
    fn edits(&self, arrives: Option<SimTime>) -> Vec<Edit> {
        let event_at = |at| {
            let starts = &self.schedule.starts[..self.program.events.len()];
            starts
                .partition_point(|start| *start <= at)
                .saturating_sub(1)
        };
        let sending_event = event_at(self.message.at);
        let after = arrives.map_or(sending_event, event_at).max(sending_event);
        // Without a line of its own, it arrives within the line that sends it.
        let is_immediate = arrives.is_some_and(|at| at <= self.schedule.ends[sending_event]);
        let mut edits = self.remove_old_delivery();
        let Some(CarriedWrite {
            write,
            replica,
            subject,
        }) = self.carried_write(after + 1)
        else {
            let line = self.message.id.line(if arrives.is_some() {
                Fate::Arrives
            } else {
                Fate::Lost
            });
            edits.extend((!is_immediate).then(|| self.insert_after(after, &line)));
            return edits;
        };
        let is_with_write = is_immediate && sending_event == write;
        match self
            .program
            .operation(write)
            .and_then(|operation| operation.reaching.as_ref())
        {
            Some(reaching) => {
                let mut replicas = others(reaching, replica);
                replicas.extend(is_with_write.then_some(replica));
                edits.push((
                    reaching.span.range(),
                    self.program.symbols.print_replicas(&replicas),
                ));
            }
            // Directly after the write, a line would say which replicas get it first. That is so without the line, too.
            None if is_immediate || arrives.is_some() && after == write => return edits,
            None => {}
        }
        if !is_with_write {
            let fate = if arrives.is_some() {
                keywords::REACHES
            } else {
                keywords::LOST_ON_THE_WAY
            };
            edits.push(self.insert_after(
                after,
                &format!(
                    "{subject} {} {}",
                    fate[0],
                    self.program.symbols.print_replicas(&[replica])
                ),
            ));
        }
        edits
    }

    /// The write that the message is the first to carry to its replica, if a line before `event` can refer to it.
    fn carried_write(&self, event: usize) -> Option<CarriedWrite> {
        let (write, replica) = self.message.replicated_write?;
        let is_first = self.trace.messages_carrying(write, replica).next()?.seq == self.message.seq;
        let subject = self
            .program
            .print_write_reference(write, event)
            .filter(|_| is_first)?;
        Some(CarriedWrite {
            write,
            replica,
            subject,
        })
    }

    /// The edits that remove what the text says about this message so far.
    fn remove_old_delivery(&self) -> Vec<Edit> {
        let edit =
            |event: &parse::Spanned<Event>| match (&event.value, self.message.replicated_write) {
                (Event::Message { which, .. }, _) if *which == self.message.id => {
                    Some(self.remove_statement(event.span))
                }
                (
                    Event::Delivery {
                        write,
                        replicas,
                        applies_to_all,
                        ..
                    },
                    Some((carried, replica)),
                ) if *write == carried => match &others(replicas, replica)[..] {
                    remaining if remaining.len() == replicas.value.len() => None,
                    [] => Some(self.remove_statement(event.span)),
                    remaining if *applies_to_all => {
                        let line = &self.text[event.span.range()];
                        let remaining = remaining.iter().filter(|other| {
                            self.trace
                                .messages_carrying(*write, **other)
                                .next()
                                .is_some()
                        });
                        match self
                            .program
                            .symbols
                            .print_replicas(&remaining.copied().collect::<Vec<_>>())
                        {
                            remaining if remaining == keywords::NOBODY[0] => {
                                Some(self.remove_statement(event.span))
                            }
                            remaining => Some((
                                event.span.range(),
                                format!("{line} on the way to {remaining}"),
                            )),
                        }
                    }
                    remaining => Some((
                        replicas.span.range(),
                        self.program.symbols.print_replicas(remaining),
                    )),
                },
                _ => None,
            };
        self.program.events.iter().filter_map(edit).collect()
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
    fn insert_after(&self, event: usize, new: &str) -> Edit {
        let narration =
            (event + 1..self.program.events.len()).take_while(|later| self.program.is_say(*later));
        let line = self.program.last_line_of(narration.last().unwrap_or(event));
        let (offset, inserted) = parse::line_after(self.text, line, new);
        (offset..offset, inserted)
    }
}

fn others(replicas: &ReplicaList, replica: NodeId) -> Vec<NodeId> {
    replicas
        .value
        .iter()
        .map(|other| other.value)
        .filter(|other| *other != replica)
        .collect()
}
