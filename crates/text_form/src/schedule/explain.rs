//! Explains why an assertion has failed, as a clause for its error message.
//!
//! An explanation states only what the trace shows. Finding an edit that would help is the job of
//! [`mod@crate::suggest`].

use replication::primitives::ids::{Held, NodeId, Place};
use replication::primitives::time::SimTime;
use replication::scenario::{Ack, Promotion};
use replication::trace::{DetailKind, Kept, Kind, MessageKind, Record};
use serde_json::Value as Json;

use super::SentMessage;
use super::verify::Verifier;
use crate::parse::{System, print_key, print_value};
use crate::resolve::{MessageId, Operation};

/// Formats a cause as the end of a sentence, or as nothing if it is unknown.
pub(super) fn because(cause: Option<String>) -> String {
    cause.map(|cause| format!(": {cause}")).unwrap_or_default()
}

impl Verifier<'_> {
    /// Why a message has not arrived by a moment.
    pub fn why_undelivered(&self, message: Option<&SentMessage>, by: SimTime) -> Option<String> {
        let Some(message @ SentMessage { seq, id, .. }) = message else {
            return Some("nobody has sent it there yet".to_owned());
        };
        let MessageId { from, to, .. } = id;
        Some(
            match self.trace.delivery_record(*seq).map(|record| record.kind) {
                Some(Kind::Lost { cut: true }) => format!("the link from {from} to {to} is cut"),
                Some(Kind::Undelivered) => format!("{to} is down"),
                Some(Kind::Lost { .. } | Kind::Dropped) => "the message is lost".to_owned(),
                _ => return self.why_queued(message, by),
            },
        )
    }

    /// Explains a delay if the message is queued behind an earlier write on its link.
    fn why_queued(&self, message: &SentMessage, by: SimTime) -> Option<String> {
        let MessageId { from, to, .. } = &message.id;
        let is_ahead = |other: &SentMessage| {
            other.seq < message.seq
                && other.replicated_write.is_some()
                && (&other.id.from, &other.id.to) == (from, to)
                && other.arrives > Some(by)
        };
        (self.program.system != System::Leaderless && self.trace.messages.iter().any(is_ahead))
            .then(|| {
                format!(
                    "{from} sends its writes in order, and an earlier one has not reached {to} yet"
                )
            })
    }

    /// Why the operation of an event gets no answer.
    pub fn why_no_answer(&self, event: usize) -> Option<String> {
        let (start, end) = (self.schedule.starts[event], self.schedule.ends[event]);
        let sent = self
            .trace
            .messages
            .iter()
            .filter(|message| (start..=end).contains(&message.at));
        let (failed, outcome) = sent
            .map(|message| (message, self.trace.delivery_record(message.seq)))
            .find(|(_, outcome)| {
                outcome.is_none_or(|record| record.kind != Kind::Delivered || record.at > end)
            })?;
        let Kind::Sent { to: receiver, .. } = self.trace.records[failed.seq.index()].kind else {
            return None;
        };
        let MessageId { kind, from, to, .. } = &failed.id;
        let has_stopped =
            matches!(receiver, Place::Node(node) if self.trace.has_stopped(node, end));
        let is_late =
            failed.arrives.is_some() && outcome.is_none_or(|record| record.kind == Kind::Delivered);
        let obstacle = match (is_late, has_stopped) {
            (true, true) => format!("{to} is paused"),
            (true, false) => format!("the “{}” from {from} to {to} arrives too late", kind.name()),
            (false, _) => self.why_undelivered(Some(failed), end)?,
        };
        let is_for_leader = self.program.system == System::OneLeader
            && receiver == Place::Node(self.trace.leader(end));
        Some(
            match failed
                .replicated_write
                .and_then(|_| self.describe_write_quorum())
            {
                Some(quorum) => format!("a write waits for {quorum}, but {obstacle}"),
                None if has_stopped && is_for_leader => match self.too_few_voters(end) {
                    Some(reason) => format!("{obstacle}, and nobody can take over, since {reason}"),
                    None => format!("{obstacle}, and nobody has taken over"),
                },
                None => obstacle,
            },
        )
    }

    /// The replicas that must have a write before it is acknowledged.
    fn describe_write_quorum(&self) -> Option<String> {
        let (settings, replica_count) = (
            self.schedule.run.settings(),
            self.program.symbols.replicas.len(),
        );
        match (self.program.system, &settings.ack) {
            (System::Leaderless, _)
                if settings.w > 1 && self.program.symbols.regions.is_empty() =>
            {
                Some(format!("{} copies", settings.w))
            }
            (System::OneLeader, Ack::Sync) => Some("all followers".to_owned()),
            (System::OneLeader, Ack::InSync { .. }) => Some("the whole in-sync set".to_owned()),
            (System::OneLeader, Ack::Quorum) => Some(format!(
                "{} of the {replica_count} replicas",
                replica_count / 2 + 1
            )),
            _ => None,
        }
    }

    /// Why a replica may not take over in an event, whatever the others do.
    pub fn why_unfit_candidate(&self, name: &str, event: usize) -> Option<String> {
        let index = self
            .program
            .symbols
            .replicas
            .iter()
            .position(|replica| replica == name)?;
        let (node, at) = (NodeId(index as u8), self.schedule.starts[event]);
        if self.trace.has_stopped(node, at) {
            return Some("it is down or paused".to_owned());
        }
        let members = self.in_sync_set(at)?;
        let is_clean = matches!(
            self.schedule.run.settings().ack,
            Ack::InSync { unclean: false, .. }
        );
        (is_clean && !members.contains(&node)).then(|| format!("it is outside the in-sync set, which has only {}. To allow that, write “set /protocol/ack/unclean = true”", self.program.symbols.print_replicas(&members)))
    }

    /// The members of the in-sync set at a moment, if it has ever changed.
    fn in_sync_set(&self, at: SimTime) -> Option<Vec<NodeId>> {
        let members = self
            .trace
            .records
            .iter()
            .rev()
            .find_map(|record| match record.kind {
                Kind::InSync { members, .. } if record.at <= at => Some(members),
                _ => None,
            })?;
        let replicas = self.schedule.run.scenario().structure.replicas();
        Some(replicas.filter(|node| members & node.bit() != 0).collect())
    }

    /// Why the candidate of an event does not get enough votes.
    pub fn why_election_lost(&self, event: usize) -> Option<String> {
        let during = self.schedule.starts[event]..=self.schedule.ends[event];
        let mut details = self.schedule.run.details().iter();
        let refusal = details.find_map(|detail| match detail.kind {
            DetailKind::VoteRefused { node, .. } if during.contains(&detail.at) => Some(format!(
                "{} has a newer log, and refuses to vote for it",
                self.program.symbols.replica_name(node)
            )),
            _ => None,
        });
        self.too_few_voters(*during.end()).or(refusal)
    }

    fn too_few_voters(&self, at: SimTime) -> Option<String> {
        let structure = &self.schedule.run.scenario().structure;
        let stopped = Vec::from_iter(
            structure
                .replicas()
                .filter(|node| self.trace.has_stopped(*node, at)),
        );
        let replica_count = structure.replicas().count();
        let majority = replica_count / 2 + 1;
        (structure.promotion == Promotion::Majority && replica_count - stopped.len() < majority).then(|| {
            let stopped = self.program.symbols.print_replicas(&stopped);
            format!("an election needs {majority} of the {replica_count} replicas, and {stopped} can't vote")
        })
    }

    /// Why the operation that ends with this record was refused.
    pub fn why_refused(&self, ended: Option<&Record>) -> Option<String> {
        let MessageId { kind, from, .. } = &self.trace.reply_message(ended?)?.id;
        Some(match kind {
            MessageKind::NotLeader
                if self.schedule.run.settings().fencing.is_some()
                    && self
                        .program
                        .symbols
                        .replica_name(self.trace.leader(ended?.at))
                        == from =>
            {
                format!("{from} has no lease, and with fencing it may not lead without one")
            }
            MessageKind::NotLeader => {
                format!("{from} does not lead")
            }
            _ if let Ack::InSync { min, .. } = self.schedule.run.settings().ack
                && let Some(members) = self.in_sync_set(ended?.at)
                && members.len() < usize::from(min) =>
            {
                format!(
                    "a write needs {min} replicas in the in-sync set, which has only {}",
                    self.program.symbols.print_replicas(&members)
                )
            }
            _ => format!("{from} answers “{}”", kind.name()),
        })
    }

    /// Why the write of an event was acknowledged.
    pub fn why_acknowledged(&self, event: usize, at: Option<SimTime>) -> String {
        match at.filter(|at| *at > self.schedule.ends[event]) {
            Some(later) => format!("enough copies have the write {}", self.describe_time(later)),
            None => "enough copies have the write".to_owned(),
        }
    }

    /// Why a replica has these values at a moment, and not the wanted ones.
    pub fn why_other_value(
        &self,
        event: usize,
        (replica, at): (NodeId, SimTime),
        key: &str,
        held: &[Held],
        expected: &[Json],
    ) -> Option<String> {
        let missing = expected.iter().find(|value| {
            !held
                .iter()
                .any(|held| self.value_matches(held.value, value))
        });
        let writer_event = missing.and_then(|value| {
            self.program
                .last_write_before(event, Some(key), Some(value))
        });
        let parts = (0..event).filter(|write| {
            missing.is_some_and(|value| self.is_missing_part(*write, key, held, value))
        });
        let mut needed = writer_event.into_iter().chain(parts);
        if let Some(reason) = needed
            .find_map(|write| self.why_write_missing(write, replica, at))
            .or_else(|| self.why_sibling_remains(held, expected))
        {
            return Some(reason);
        }
        let name = self.program.symbols.replica_name(replica);
        let shown = held
            .last()
            .and_then(|held| self.trace.event_of(held.write?));
        if let Some(write) = shown.filter(|write| writer_event < Some(*write)) {
            let when = self.describe_time(self.trace.reached_at(write, replica)?);
            return Some(format!(
                "{} has reached {name} {when}",
                self.describe_write(write)
            ));
        }
        let has_value = self
            .program
            .last_write_before(event, Some(key), None)
            .is_some()
            || !self.program.document["start"][key].is_null();
        (!has_value).then(|| {
            format!(
                "no line above writes {key}. “start {} = …” gives it a first value",
                print_key(key)
            )
        })
    }

    /// Whether an event changes a number or a set in the direction from what is held to what is wanted.
    fn is_missing_part(&self, event: usize, key: &str, held: &[Held], expected: &Json) -> bool {
        let operation = self
            .program
            .operation(event)
            .filter(|operation| operation.keys[0] == key);
        let (Some((field, part)), [held]) = (
            operation.and_then(|operation| operation.change.as_ref()),
            held,
        ) else {
            return false;
        };
        let actual = self.to_json(held.value);
        let number = |value: &Json| value.as_i64().unwrap_or(0);
        let has_part = |set: &Json| set.as_array().is_some_and(|items| items.contains(part));
        match *field {
            "add" => number(expected).cmp(&number(&actual)) == number(part).cmp(&0),
            "insert" => has_part(expected) && !has_part(&actual),
            "remove" => has_part(&actual) && !has_part(expected),
            _ => false,
        }
    }

    /// Why a value stays beside a later one.
    fn why_sibling_remains(&self, held: &[Held], expected: &[Json]) -> Option<String> {
        let event_of = |held: &Held| self.trace.event_of(held.write?);
        let is_unwanted = |held: &&Held| {
            !expected
                .iter()
                .any(|value| self.value_matches(held.value, value))
        };
        let old = held.iter().filter(is_unwanted).filter_map(event_of).min()?;
        let new = held
            .iter()
            .filter_map(event_of)
            .filter(|new| *new > old)
            .min()?;
        let writer =
            &self.program.symbols.clients[usize::from(self.program.operation(new)?.op.client.0)];
        Some(format!(
            "{} does not replace {}, since {writer} had not read that",
            self.describe_write(new),
            self.describe_write(old)
        ))
    }

    /// Why a replica does not show a write at a moment.
    fn why_write_missing(&self, write: usize, replica: NodeId, at: SimTime) -> Option<String> {
        let (what, name) = (
            self.describe_write(write),
            self.program.symbols.replica_name(replica),
        );
        let Some(reached) = self
            .trace
            .reached_at(write, replica)
            .filter(|reached| *reached <= at)
        else {
            if let Some(leader) = self.trace.missed_leader(self.program.operation(write)?.op) {
                return Some(format!(
                    "{what} was not sent to the new leader, {}",
                    self.program.symbols.replica_name(leader)
                ));
            }
            let first = self.trace.messages_carrying(write, replica).next();
            let outcome = first
                .and_then(|message| self.trace.delivery_record(message.seq))
                .filter(|record| record.at <= at);
            let lost = match outcome.map(|record| record.kind) {
                Some(Kind::Undelivered) => ", which was down when it came",
                Some(Kind::Lost { cut: true }) => ", since the link was cut",
                Some(Kind::Lost { .. } | Kind::Dropped) => ", since its message was lost",
                None if let Some(reason) =
                    first.and_then(|message| self.why_queued(message, at)) =>
                {
                    &format!(", since {reason}")
                }
                _ => "",
            };
            return Some(format!("{what} has not reached {name}{lost}"));
        };
        let is_this_write = |node, id| node == replica && self.trace.event_of(id) == Some(write);
        let mut details = self.schedule.run.details().iter();
        let is_held_back = details.any(|detail| matches!(detail.kind, DetailKind::HeldBack { node, write, .. } if is_this_write(node, write)));
        let mut reason = is_held_back.then(|| {
            format!("{name} holds {what} back until it has the writes that this one depends on")
        });
        let mut logged = None;
        for record in self
            .trace
            .records
            .iter()
            .filter(|record| (reached..=at).contains(&record.at))
        {
            let when = || self.describe_time(record.at);
            reason = match record.kind {
                Kind::Appended {
                    node,
                    write: Some(id),
                    partition,
                    position,
                    ..
                } if is_this_write(node, id) => {
                    logged = Some((partition, position));
                    Some(format!(
                        "{name} has the write in its log, but has not applied it yet"
                    ))
                }
                Kind::Applied {
                    node,
                    partition,
                    position,
                } if node == replica
                    && logged.is_some_and(|(of, entry)| of == partition && entry <= position) =>
                {
                    None
                }
                Kind::Stored {
                    node,
                    write: id,
                    newest,
                    ..
                } if is_this_write(node, id) => (!newest).then(|| {
                    format!(
                        "{name} dropped {what} {}, since it had a write that counts as newer",
                        when()
                    )
                }),
                Kind::Conflict {
                    node,
                    there: loser,
                    came: winner,
                    kept: Kept::Came,
                    ..
                }
                | Kind::Conflict {
                    node,
                    there: winner,
                    came: loser,
                    kept: Kept::There,
                    ..
                } if is_this_write(node, loser) => Some(format!(
                    "{what} is in conflict with {}, which wins",
                    self.describe_write(self.trace.event_of(winner)?)
                )),
                Kind::Discarded {
                    node,
                    write: Some(id),
                    ..
                } if is_this_write(node, id) => {
                    logged = None;
                    Some(format!(
                        "{name} had {what}, but threw it away {}, since the new leader does not have it",
                        when()
                    ))
                }
                Kind::Crashed {
                    node,
                    disk_lost: true,
                } if node == replica => {
                    logged = None;
                    Some(format!("{name} had {what}, but lost its disk {}", when()))
                }
                Kind::HintGone {
                    node,
                    write: id,
                    home,
                    ..
                } if is_this_write(node, id) => Some(format!(
                    "{name} kept {what} only as a hint for {}, and dropped that {}",
                    self.program.symbols.replica_name(home),
                    when()
                )),
                _ => continue,
            };
        }
        reason
    }

    pub fn describe_write(&self, event: usize) -> String {
        let line = self.program.events[event].span.line;
        match self.program.operation(event) {
            Some(Operation {
                keys,
                change: Some(("write", value)),
                ..
            }) => format!("{} = {} (line {line})", keys[0], print_value(value)),
            _ => format!("the write of line {line}"),
        }
    }

    /// Names the line that is running at a moment, as in "line 7".
    pub fn describe_line_at(&self, at: SimTime) -> String {
        let event = self.schedule.ends.iter().position(|end| at <= *end);
        event.map_or("the last line".to_owned(), |event| {
            format!("line {}", self.program.events[event].span.line)
        })
    }

    /// Names a moment relative to the text, as in "in line 7".
    pub fn describe_time(&self, at: SimTime) -> String {
        let is_after = self.schedule.ends.last().is_some_and(|end| at > *end);
        format!(
            "{} {}",
            if is_after { "after" } else { "in" },
            self.describe_line_at(at)
        )
    }
}
