//! Why a run does not give what a line says, in words.

use replication::primitives::ids::{Held, NodeId};
use replication::primitives::time::SimTime;
use replication::trace::{Kind, MessageKind, Record};
use serde_json::Value as Json;

use super::Sending;
use super::claims::Judge;
use crate::plot::{Message, Operation};
use crate::syntax::{spelled_key, spelled_value};

impl Judge<'_> {
    /// Why a message has not arrived in time.
    pub fn obstacle(&self, sending: Option<&Sending>) -> String {
        let Some(Sending { seq, name, .. }) = sending else {
            return "nobody has sent it there yet".to_owned();
        };
        let Message { from, to, .. } = name;
        match self.story.outcome(*seq).map(|record| record.kind) {
            Some(Kind::Lost { cut: true }) => format!("the link from {from} to {to} is cut"),
            Some(Kind::Undelivered) => format!("{to} is down"),
            Some(Kind::Lost { .. } | Kind::Dropped) => "the message is lost".to_owned(),
            _ => format!(
                "{from} sends its writes in order, and an earlier one has not reached {to} yet"
            ),
        }
    }

    pub fn silence(&self, event: usize) -> String {
        let during = self.staged.begins[event]..=self.staged.over[event];
        let sent = self
            .story
            .sendings
            .iter()
            .filter(|it| during.contains(&it.at));
        let mut failed = sent.filter(|it| {
            self.story
                .outcome(it.seq)
                .is_none_or(|it| it.kind != Kind::Delivered || it.at > *during.end())
        });
        match failed.next() {
            Some(it)
                if it.arrives.is_some()
                    && self
                        .story
                        .outcome(it.seq)
                        .is_none_or(|it| it.kind == Kind::Delivered) =>
            {
                format!(
                    "the “{}” from {} to {} arrives too late",
                    it.name.kind.name(),
                    it.name.from,
                    it.name.to
                )
            }
            Some(it) => self.obstacle(Some(it)),
            None => "too few replicas answer in time".to_owned(),
        }
    }

    pub fn refusal(&self, ended: Option<&Record>) -> String {
        let delivered = ended.and_then(|it| self.story.records.get(it.cause?.index()));
        match self
            .story
            .sendings
            .iter()
            .find(|it| Some(it.seq) == delivered.and_then(|it| it.cause))
        {
            Some(it) if it.name.kind == MessageKind::NotLeader => format!(
                "{} does not lead. “from” and “via” name another replica",
                it.name.from
            ),
            Some(it) => format!("{} answers “{}”", it.name.from, it.name.kind.name()),
            None => "no replica can take it".to_owned(),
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
    ) -> String {
        let name = self.plot.cast.name(copy);
        let missing = wanted
            .iter()
            .find(|value| !held.iter().any(|held| self.is_same(held.value, value)));
        let maker =
            missing.and_then(|value| self.plot.last_write_before(event, Some(key), Some(value)));
        if let Some(write) = maker.filter(|write| {
            self.story
                .reached(*write, copy)
                .is_none_or(|reached| reached > at)
        }) {
            let unrouted = self.plot.operation(write).filter(|it| !it.is_routed);
            if let Some(leader) = unrouted.and_then(|it| self.story.missed_leader(it.op)) {
                let (what, leader) = (self.write_in_words(write), self.plot.cast.name(leader));
                return format!("{what} went to the old leader. Add “via {leader}” to its line");
            }
            let is_lost = self
                .story
                .bringing(write, copy)
                .next()
                .is_some_and(|it| it.arrives.is_none());
            let lost = if is_lost {
                ". Its message was lost. “wait” gives the protocol time to send it again"
            } else if self
                .plot
                .operation(write)
                .is_some_and(|it| it.reaching.is_some())
                && self
                    .story
                    .reached(write, copy)
                    .is_none_or(|at| Some(&at) > self.staged.over.last())
            {
                ". After “reaching”, the other copies get it only when a line says so"
            } else {
                ""
            };
            return format!(
                "{} has not reached {name}{lost}",
                self.write_in_words(write)
            );
        }
        let discarded = maker.and_then(|write| {
            Some((
                write,
                self.story.discarded(write, copy).filter(|it| *it <= at)?,
            ))
        });
        if let Some((write, at)) = discarded {
            let (what, when) = (self.write_in_words(write), self.when(at));
            return format!(
                "{name} had {what}, but threw it away {when}, since the new leader does not have it"
            );
        }
        let own = held
            .last()
            .and_then(|held| self.story.event_of(held.write?));
        match own.and_then(|write| Some((write, self.story.reached(write, copy)?))) {
            Some((write, reached)) => format!(
                "{} has reached {name} {}",
                self.write_in_words(write),
                self.when(reached)
            ),
            None if maker.is_some() => format!("{name} has the write, but does not show it"),
            None if self
                .plot
                .last_write_before(event, Some(key), None)
                .is_some() =>
            {
                format!("{name} shows no write to {key} yet")
            }
            None => format!(
                "no line above writes {key}. “start {} = …” gives it a first value",
                spelled_key(key)
            ),
        }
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
