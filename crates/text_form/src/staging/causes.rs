//! Why a run does not give what a line says, in words. Only what the records show is said: `mending` finds what would help.

use replication::primitives::ids::{Held, NodeId, Place};
use replication::primitives::time::SimTime;
use replication::scenario::{Ack, Promotion};
use replication::trace::{DetailKind, Kept, Kind, MessageKind, Record};
use serde_json::Value as Json;

use super::Sending;
use super::claims::Judge;
use crate::plot::{Message, Operation};
use crate::syntax::{System, spelled_key, spelled_value};

/// A cause as the end of a sentence, if it is known.
pub(super) fn because(cause: Option<String>) -> String {
    cause.map(|cause| format!(": {cause}")).unwrap_or_default()
}

impl Judge<'_> {
    /// Why a message has not arrived by a moment.
    pub fn obstacle(&self, sending: Option<&Sending>, by: SimTime) -> Option<String> {
        let Some(sending @ Sending { seq, name, .. }) = sending else {
            return Some("nobody has sent it there yet".to_owned());
        };
        let Message { from, to, .. } = name;
        Some(match self.story.outcome(*seq).map(|record| record.kind) {
            Some(Kind::Lost { cut: true }) => format!("the link from {from} to {to} is cut"),
            Some(Kind::Undelivered) => format!("{to} is down"),
            Some(Kind::Lost { .. } | Kind::Dropped) => "the message is lost".to_owned(),
            _ => return self.queued_behind(sending, by),
        })
    }

    /// Says so if a message waits behind an earlier write on its link.
    fn queued_behind(&self, sending: &Sending, by: SimTime) -> Option<String> {
        let Message { from, to, .. } = &sending.name;
        let is_ahead = |other: &Sending| {
            other.seq < sending.seq
                && other.brings.is_some()
                && (&other.name.from, &other.name.to) == (from, to)
                && other.arrives > Some(by)
        };
        (self.plot.system != System::Leaderless && self.story.sendings.iter().any(is_ahead)).then(
            || {
                format!(
                    "{from} sends its writes in order, and an earlier one has not reached {to} yet"
                )
            },
        )
    }

    /// Why the operation of an event gets no answer.
    pub fn silence(&self, event: usize) -> Option<String> {
        let (begins, over) = (self.staged.begins[event], self.staged.over[event]);
        let sent = self
            .story
            .sendings
            .iter()
            .filter(|sending| (begins..=over).contains(&sending.at));
        let (failed, outcome) = sent
            .map(|sending| (sending, self.story.outcome(sending.seq)))
            .find(|(_, outcome)| {
                outcome.is_none_or(|record| record.kind != Kind::Delivered || record.at > over)
            })?;
        let Kind::Sent { to: receiver, .. } = self.story.records[failed.seq.index()].kind else {
            return None;
        };
        let Message { kind, from, to, .. } = &failed.name;
        let has_stopped =
            matches!(receiver, Place::Node(node) if self.story.has_stopped(node, over));
        let is_late =
            failed.arrives.is_some() && outcome.is_none_or(|record| record.kind == Kind::Delivered);
        let obstacle = match (is_late, has_stopped) {
            (true, true) => format!("{to} is paused"),
            (true, false) => format!("the “{}” from {from} to {to} arrives too late", kind.name()),
            (false, _) => self.obstacle(Some(failed), over)?,
        };
        let is_for_leader = self.plot.system == System::OneLeader
            && receiver == Place::Node(self.story.leader(over));
        Some(match failed.brings.and_then(|_| self.awaited_copies()) {
            Some(copies) => format!("a write waits for {copies}, but {obstacle}"),
            None if has_stopped && is_for_leader => match self.too_few_voters(over) {
                Some(why) => format!("{obstacle}, and nobody can take over, since {why}"),
                None => format!("{obstacle}, and nobody has taken over"),
            },
            None => obstacle,
        })
    }

    /// The copies that must have a write before it is acknowledged.
    fn awaited_copies(&self) -> Option<String> {
        let (settings, replicas) = (self.staged.run.settings(), self.plot.cast.copies.len());
        match (self.plot.system, &settings.ack) {
            (System::Leaderless, _) if settings.w > 1 && self.plot.cast.regions.is_empty() => {
                Some(format!("{} copies", settings.w))
            }
            (System::OneLeader, Ack::Sync) => Some("all followers".to_owned()),
            (System::OneLeader, Ack::InSync { .. }) => Some("the whole in-sync set".to_owned()),
            (System::OneLeader, Ack::Quorum) => {
                Some(format!("{} of the {replicas} replicas", replicas / 2 + 1))
            }
            _ => None,
        }
    }

    /// Why a replica may not take over in an event, whatever the others do.
    pub fn unfit_candidate(&self, name: &str, event: usize) -> Option<String> {
        let index = self.plot.cast.copies.iter().position(|copy| copy == name)?;
        let (node, at) = (NodeId(index as u8), self.staged.begins[event]);
        if self.story.has_stopped(node, at) {
            return Some("it is down or paused".to_owned());
        }
        let members = self.in_sync_set(at)?;
        let is_clean = matches!(
            self.staged.run.settings().ack,
            Ack::InSync { unclean: false, .. }
        );
        (is_clean && !members.contains(&node)).then(|| format!("it is outside the in-sync set, which has only {}. To allow that, write “set /protocol/ack/unclean = true”", self.plot.cast.listed(&members)))
    }

    /// The members of the in-sync set at a moment, if it has ever changed.
    fn in_sync_set(&self, at: SimTime) -> Option<Vec<NodeId>> {
        let members = self
            .story
            .records
            .iter()
            .rev()
            .find_map(|record| match record.kind {
                Kind::InSync { members, .. } if record.at <= at => Some(members),
                _ => None,
            })?;
        let replicas = self.staged.run.scenario().structure.replicas();
        Some(replicas.filter(|node| members & node.bit() != 0).collect())
    }

    /// Why the candidate of an event does not get enough votes.
    pub fn lost_election(&self, event: usize) -> Option<String> {
        let during = self.staged.begins[event]..=self.staged.over[event];
        let mut details = self.staged.run.details().iter();
        let refusal = details.find_map(|detail| match detail.kind {
            DetailKind::VoteRefused { node, .. } if during.contains(&detail.at) => Some(format!(
                "{} has a newer log, and refuses to vote for it",
                self.plot.cast.name(node)
            )),
            _ => None,
        });
        self.too_few_voters(*during.end()).or(refusal)
    }

    fn too_few_voters(&self, at: SimTime) -> Option<String> {
        let structure = &self.staged.run.scenario().structure;
        let stopped = Vec::from_iter(
            structure
                .replicas()
                .filter(|node| self.story.has_stopped(*node, at)),
        );
        let replicas = structure.replicas().count();
        let majority = replicas / 2 + 1;
        (structure.promotion == Promotion::Majority && replicas - stopped.len() < majority).then(|| {
            let stopped = self.plot.cast.listed(&stopped);
            format!("an election needs {majority} of the {replicas} replicas, and {stopped} can't vote")
        })
    }

    pub fn refusal(&self, ended: Option<&Record>) -> Option<String> {
        let Message { kind, from, .. } = &self.story.answer(ended?)?.name;
        Some(match kind {
            MessageKind::NotLeader
                if self.staged.run.settings().fencing.is_some()
                    && self.plot.cast.name(self.story.leader(ended?.at)) == from =>
            {
                format!("{from} has no lease, and with fencing it may not lead without one")
            }
            MessageKind::NotLeader => {
                format!("{from} does not lead")
            }
            _ if let Ack::InSync { min, .. } = self.staged.run.settings().ack
                && let Some(members) = self.in_sync_set(ended?.at)
                && members.len() < usize::from(min) =>
            {
                format!(
                    "a write needs {min} replicas in the in-sync set, which has only {}",
                    self.plot.cast.listed(&members)
                )
            }
            _ => format!("{from} answers “{}”", kind.name()),
        })
    }

    /// Why the write of an event is done.
    pub fn acknowledged(&self, event: usize, at: Option<SimTime>) -> String {
        match at.filter(|at| *at > self.staged.over[event]) {
            Some(later) => format!("enough copies have the write {}", self.when(later)),
            None => "enough copies have the write".to_owned(),
        }
    }

    /// Why a copy has these values at a moment, and not the wanted ones.
    pub fn other_value(
        &self,
        event: usize,
        (copy, at): (NodeId, SimTime),
        key: &str,
        held: &[Held],
        wanted: &[Json],
    ) -> Option<String> {
        let missing = wanted
            .iter()
            .find(|value| !held.iter().any(|held| self.is_same(held.value, value)));
        let maker =
            missing.and_then(|value| self.plot.last_write_before(event, Some(key), Some(value)));
        let parts = (0..event).filter(|write| {
            missing.is_some_and(|value| self.is_missing_part(*write, key, held, value))
        });
        let mut needed = maker.into_iter().chain(parts);
        if let Some(why) = needed
            .find_map(|write| self.absence(write, copy, at))
            .or_else(|| self.unwanted_sibling(held, wanted))
        {
            return Some(why);
        }
        let name = self.plot.cast.name(copy);
        let shown = held
            .last()
            .and_then(|held| self.story.event_of(held.write?));
        if let Some(write) = shown.filter(|write| maker < Some(*write)) {
            let when = self.when(self.story.reached(write, copy)?);
            return Some(format!(
                "{} has reached {name} {when}",
                self.write_in_words(write)
            ));
        }
        let has_value = self
            .plot
            .last_write_before(event, Some(key), None)
            .is_some()
            || !self.plot.document["start"][key].is_null();
        (!has_value).then(|| {
            format!(
                "no line above writes {key}. “start {} = …” gives it a first value",
                spelled_key(key)
            )
        })
    }

    /// Whether an event changes a number or a set in the direction from what is held to what is wanted.
    fn is_missing_part(&self, event: usize, key: &str, held: &[Held], wanted: &Json) -> bool {
        let operation = self
            .plot
            .operation(event)
            .filter(|operation| operation.keys[0] == key);
        let (Some((field, part)), [held]) = (
            operation.and_then(|operation| operation.change.as_ref()),
            held,
        ) else {
            return false;
        };
        let real = self.json(held.value);
        let number = |value: &Json| value.as_i64().unwrap_or(0);
        let has_part = |set: &Json| set.as_array().is_some_and(|items| items.contains(part));
        match *field {
            "add" => number(wanted).cmp(&number(&real)) == number(part).cmp(&0),
            "insert" => has_part(wanted) && !has_part(&real),
            "remove" => has_part(&real) && !has_part(wanted),
            _ => false,
        }
    }

    /// Why a value stays beside a later one.
    fn unwanted_sibling(&self, held: &[Held], wanted: &[Json]) -> Option<String> {
        let event_of = |held: &Held| self.story.event_of(held.write?);
        let is_unwanted =
            |held: &&Held| !wanted.iter().any(|value| self.is_same(held.value, value));
        let old = held.iter().filter(is_unwanted).filter_map(event_of).min()?;
        let new = held
            .iter()
            .filter_map(event_of)
            .filter(|new| *new > old)
            .min()?;
        let writer = &self.plot.cast.clients[usize::from(self.plot.operation(new)?.op.client.0)];
        Some(format!(
            "{} does not replace {}, since {writer} had not read that",
            self.write_in_words(new),
            self.write_in_words(old)
        ))
    }

    /// Why a copy does not show a write at a moment.
    fn absence(&self, write: usize, copy: NodeId, at: SimTime) -> Option<String> {
        let (what, name) = (self.write_in_words(write), self.plot.cast.name(copy));
        let Some(reached) = self
            .story
            .reached(write, copy)
            .filter(|reached| *reached <= at)
        else {
            if let Some(leader) = self.story.missed_leader(self.plot.operation(write)?.op) {
                return Some(format!(
                    "{what} was not sent to the new leader, {}",
                    self.plot.cast.name(leader)
                ));
            }
            let first = self.story.bringing(write, copy).next();
            let outcome = first
                .and_then(|sending| self.story.outcome(sending.seq))
                .filter(|record| record.at <= at);
            let lost = match outcome.map(|record| record.kind) {
                Some(Kind::Undelivered) => ", which was down when it came",
                Some(Kind::Lost { cut: true }) => ", since the link was cut",
                Some(Kind::Lost { .. } | Kind::Dropped) => ", since its message was lost",
                None if let Some(why) =
                    first.and_then(|sending| self.queued_behind(sending, at)) =>
                {
                    &format!(", since {why}")
                }
                _ => "",
            };
            return Some(format!("{what} has not reached {name}{lost}"));
        };
        let is_it = |node, id| node == copy && self.story.event_of(id) == Some(write);
        let mut details = self.staged.run.details().iter();
        let is_held_back = details.any(|detail| matches!(detail.kind, DetailKind::HeldBack { node, write, .. } if is_it(node, write)));
        let mut why = is_held_back.then(|| {
            format!("{name} holds {what} back until it has the writes that this one depends on")
        });
        let mut logged = None;
        for record in self
            .story
            .records
            .iter()
            .filter(|record| (reached..=at).contains(&record.at))
        {
            let when = || self.when(record.at);
            why = match record.kind {
                Kind::Appended {
                    node,
                    write: Some(id),
                    partition,
                    position,
                    ..
                } if is_it(node, id) => {
                    logged = Some((partition, position));
                    Some(format!(
                        "{name} has the write in its log, but has not applied it yet"
                    ))
                }
                Kind::Applied {
                    node,
                    partition,
                    position,
                } if node == copy
                    && logged.is_some_and(|(of, entry)| of == partition && entry <= position) =>
                {
                    None
                }
                Kind::Stored {
                    node,
                    write: id,
                    newest,
                    ..
                } if is_it(node, id) => (!newest).then(|| {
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
                } if is_it(node, loser) => Some(format!(
                    "{what} is in conflict with {}, which wins",
                    self.write_in_words(self.story.event_of(winner)?)
                )),
                Kind::Discarded {
                    node,
                    write: Some(id),
                    ..
                } if is_it(node, id) => {
                    logged = None;
                    Some(format!(
                        "{name} had {what}, but threw it away {}, since the new leader does not have it",
                        when()
                    ))
                }
                Kind::Crashed {
                    node,
                    disk_lost: true,
                } if node == copy => {
                    logged = None;
                    Some(format!("{name} had {what}, but lost its disk {}", when()))
                }
                Kind::HintGone {
                    node,
                    write: id,
                    home,
                    ..
                } if is_it(node, id) => Some(format!(
                    "{name} kept {what} only as a hint for {}, and dropped that {}",
                    self.plot.cast.name(home),
                    when()
                )),
                _ => continue,
            };
        }
        why
    }

    pub fn write_in_words(&self, event: usize) -> String {
        let line = self.plot.events[event].span.line;
        match self.plot.operation(event) {
            Some(Operation {
                keys,
                change: Some(("write", value)),
                ..
            }) => format!("{} = {} (line {line})", keys[0], spelled_value(value)),
            _ => format!("the write of line {line}"),
        }
    }

    pub fn line_at(&self, at: SimTime) -> String {
        let event = self.staged.over.iter().position(|over| at <= *over);
        event.map_or("the last line".to_owned(), |event| {
            format!("line {}", self.plot.events[event].span.line)
        })
    }

    pub fn when(&self, at: SimTime) -> String {
        let is_after = self.staged.over.last().is_some_and(|over| at > *over);
        format!(
            "{} {}",
            if is_after { "after" } else { "in" },
            self.line_at(at)
        )
    }
}
