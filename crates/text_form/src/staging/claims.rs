//! Holds the run against what the lines say. An error says what happens instead.

use std::sync::Arc;

use replication::primitives::ids::{Change, Held, NodeId};
use replication::promise::State;
use replication::run;
use replication::scenario::{Conflicts, Versions};
use replication::trace::{Action, DetailKind, Kind, Outcome};
use serde_json::Value as Json;

use super::causes::because;
use super::{Sending, Staged, Story};
use crate::error::{Span, TextError};
use crate::plot::{Event, Message, Operation, Plot};
use crate::syntax::{Fate, Reply, Spanned, System, Verdict, spelled_values, words};

pub(super) struct Judge<'a> {
    pub plot: &'a Plot,
    pub staged: &'a Staged,
    pub story: Story<'a>,
}

type Checked = Result<(), TextError>;

/// The first line that the run contradicts.
pub(crate) struct FalseLine {
    /// Its event. A verdict is about the end of the run, which is the event after the last.
    pub event: usize,
    pub error: TextError,
}

pub(crate) fn check(plot: &Plot, staged: &Staged) -> Result<(), FalseLine> {
    let (judge, end) = (Judge::of(plot, staged), plot.events.len());
    let overflow = judge
        .overflow()
        .map(|event| (event, Err(overflow_error(plot, event))));
    let checked =
        (0..end).flat_map(|event| [(event, judge.event(event)), (event, judge.result(event))]);
    let all = overflow
        .into_iter()
        .chain(checked)
        .filter_map(|(event, checked)| {
            Some(FalseLine {
                event,
                error: checked.err()?,
            })
        });
    // A result may stand on a later line than its operation.
    if let Some(first) = all.min_by_key(|false_line| false_line.error.line) {
        return Err(first);
    }
    let verdicts = plot
        .expected
        .iter()
        .try_for_each(|line| judge.promises(line));
    verdicts.map_err(|error| FalseLine { event: end, error })
}

/// A run with a sum that overflows shows a wrong number, so it must not play.
pub(crate) fn check_sums(plot: &Plot, staged: &Staged) -> Checked {
    Judge::of(plot, staged)
        .overflow()
        .map_or(Ok(()), |event| Err(overflow_error(plot, event)))
}

fn overflow_error(plot: &Plot, event: usize) -> TextError {
    plot.events[event].span.error(format!(
        "the result overflows: a number is from {} to {}",
        i64::MIN,
        i64::MAX
    ))
}

impl<'a> Judge<'a> {
    pub fn of(plot: &'a Plot, staged: &'a Staged) -> Self {
        let story = Story::of(plot, staged.run.as_ref());
        Judge {
            plot,
            staged,
            story,
        }
    }

    fn result(&self, event: usize) -> Checked {
        match self.plot.operation(event) {
            Some(
                it @ Operation {
                    gets: Some(said), ..
                },
            ) => self.reply(event, it, said),
            _ => Ok(()),
        }
    }

    fn event(&self, event: usize) -> Checked {
        let Spanned { it, span } = &self.plot.events[event];
        match it {
            Event::Operation(operation) => {
                let mut reaching = operation.reaching.iter().flat_map(|list| &list.it);
                reaching.try_for_each(|copy| self.arrival(event, copy, Fate::Arrives, event))
            }
            Event::Write {
                write,
                copies,
                is_about_all: true,
                ..
            } => {
                let is_sent =
                    |copy: &Spanned<NodeId>| self.story.bringing(*write, copy.it).next().is_some();
                match copies.it.iter().any(is_sent) {
                    true => Ok(()),
                    false => Err(span.error(format!(
                        "no message that could be lost takes {} to a copy",
                        self.write_in_words(*write)
                    ))),
                }
            }
            Event::Write {
                write,
                fate,
                copies,
                ..
            } => copies
                .it
                .iter()
                .try_for_each(|copy| self.arrival(*write, copy, *fate, event)),
            Event::Message {
                which,
                is_numbered,
                fate,
            } => self.message(event, which, *is_numbered, *fate),
            Event::Has { copy, key, values } => self.holding(event, *copy, key, values),
            Event::Scripted(entry) => {
                self.take_over(event, &self.plot.document["script"][entry], *span)
            }
            Event::Wait(_) => Ok(()),
        }
    }

    fn arrival(&self, write: usize, copy: &Spanned<NodeId>, fate: Fate, event: usize) -> Checked {
        let (name, what) = (self.plot.cast.name(copy.it), self.write_in_words(write));
        let (begins, over) = (self.staged.begins[event], self.staged.over[event]);
        let first = self.story.bringing(write, copy.it).next();
        let why = match (fate, self.story.reached(write, copy.it)) {
            (Fate::Arrives, Some(at)) if (begins..=over).contains(&at) => return Ok(()),
            (Fate::Arrives, Some(at)) if at < begins => {
                format!("{what} is at {name} already, since {}", self.line_at(at))
            }
            (Fate::Arrives, _) => format!(
                "{what} can't reach {name} here{}",
                because(self.obstacle(first.filter(|it| it.at <= over), over))
            ),
            (Fate::Never, Some(at)) => format!(
                "{what} does reach {name}, {}. Unlike “{}”, this line says that it never does",
                self.when(at),
                words::LOST_ON_THE_WAY[0]
            ),
            (Fate::Lost, _) if first.is_none() => format!("no message takes {what} to {name}"),
            _ => return Ok(()),
        };
        Err(copy.span.error(why))
    }

    fn message(&self, event: usize, which: &Message, is_numbered: bool, fate: Fate) -> Checked {
        let Message {
            kind,
            from,
            to,
            number,
        } = which;
        let (span, kind) = (self.plot.events[event].span, kind.name());
        let sent = self
            .story
            .sendings
            .iter()
            .filter(|it| it.at <= self.staged.begins[event]);
        let sent: Vec<&Sending> = sent
            .filter(|it| it.name.from == *from && it.name.to == *to)
            .collect();
        let count = sent.iter().filter(|it| it.name.kind == which.kind).count();
        let Some(sending) = sent.iter().find(|it| it.name == *which) else {
            let mut kinds: Vec<&str> = Vec::new();
            sent.iter().for_each(|it| {
                if !kinds.contains(&it.name.kind.name()) {
                    kinds.push(it.name.kind.name())
                }
            });
            return Err(span.error(match (count, &kinds[..]) {
                (0, []) => format!("{from} has sent nothing to {to} yet"),
                (0, _) => format!(
                    "{from} has sent no “{kind}” to {to} yet, only: {}",
                    kinds.join(", ")
                ),
                _ => format!(
                    "there is no {} “{kind}” from {from} to {to} yet, only {count}",
                    words::ordinal(*number)
                ),
            }));
        };
        if count > 1 && !is_numbered {
            let last = words::ordinal(count as u32);
            return Err(span.error(format!("{from} has sent “{kind}” to {to} {count} times. Say which one, as in “the {last} {kind}”")));
        }
        let arrived = self
            .story
            .outcome(sending.seq)
            .is_some_and(|it| it.kind == Kind::Delivered && it.at <= self.staged.over[event]);
        match fate == Fate::Arrives && !arrived {
            true => Err(span.error(format!(
                "it can't arrive here{}",
                because(self.obstacle(Some(sending), self.staged.over[event]))
            ))),
            false => Ok(()),
        }
    }

    fn take_over(&self, event: usize, entry: &Json, span: Span) -> Checked {
        let during = self.staged.begins[event]..=self.staged.over[event];
        // A wait above may have let it take over already.
        let earlier = || {
            self.lasting_successor(event)
                .filter(|it| entry["promote"] == self.plot.cast.name(*it))
        };
        let leader = self.story.new_leader(during).or_else(earlier);
        match (entry["promote"].as_str(), leader.map(|it| self.plot.cast.name(it))) {
            (Some(name), None) => Err(span.error(match self.unfit_candidate(name, event).or_else(|| self.lost_election(event)) {
                Some(why) => format!("{name} can't take over here: {why}"),
                None => format!(
                    "{name} can't take over here. It must be a follower that is up and can be reached. With “majority” or “raft”, most replicas must vote for it"
                ),
            })),
            (Some(name), Some(leader)) if name != leader => Err(span.error(format!(
                "{leader} leads, not {name}: with “majority”, the winner of the votes appoints the voter with the best log"
            ))),
            _ => Ok(()),
        }
    }

    /// The replica that has replaced a leader, and still leads after this event.
    fn lasting_successor(&self, event: usize) -> Option<NodeId> {
        let over = self.staged.over[event];
        let leader = self.story.successor(over)?;
        let last = self.story.records.iter().rfind(|it| {
            it.at <= over
                && matches!(it.kind, Kind::Promoted { node, .. } | Kind::SteppedDown { node, .. } | Kind::Crashed { node, .. } if node == leader)
        });
        matches!(last?.kind, Kind::Promoted { .. }).then_some(leader)
    }

    fn reply(&self, event: usize, operation: &Operation, said: &Spanned<Reply>) -> Checked {
        let client = &self.plot.cast.clients[usize::from(operation.op.client.0)];
        if let (Reply::Values(values), count @ 2..) = (&said.it, operation.keys.len())
            && values.len() != count
        {
            return Err(said.span.error(format!(
                "the read has {count} keys, so it gets as many values, in their order"
            )));
        }
        let ended = self.story.end_of(operation.op);
        let outcome = ended.map_or(Outcome::Unknown, |(outcome, _)| outcome);
        let (real, why) = match (outcome, &said.it) {
            (Outcome::Unknown, _) => (Reply::NoAnswer, self.silence(event)),
            (Outcome::Refused | Outcome::PositionLost, _) => (
                Reply::Refused,
                self.refusal(ended.map(|(_, record)| record)),
            ),
            (Outcome::Answered, _) => self.read(event, operation, &said.it),
            (Outcome::Written { .. }, Reply::Values(values)) => self.returned(operation, values),
            (Outcome::Written { .. }, _) => (
                Reply::Done,
                Some(self.acknowledged(event, ended.map(|(_, record)| record.at))),
            ),
        };
        if real == said.it {
            return Ok(());
        }
        let (real, wanted) = (in_words(&real), in_words(&said.it));
        Err(said
            .span
            .error(format!(
                "{client} gets {real}, not {wanted}{}",
                because(why)
            ))
            .corrected(said.span, real))
    }

    /// What a read returned, and why that is not what the line says. If it is, the line's own words.
    fn read(&self, event: usize, operation: &Operation, said: &Reply) -> (Reply, Option<String>) {
        let wanted = if let Reply::Values(values) = said {
            &values[..]
        } else {
            &[]
        };
        let (mut all, mut why) = (Vec::new(), None);
        for (index, key) in operation.keys.iter().enumerate() {
            let seen = self
                .story
                .records
                .iter()
                .filter_map(|record| match record.kind {
                    Kind::Saw {
                        op,
                        key: id,
                        from,
                        held,
                    } if op == operation.op && id == self.key(key) => Some((from, held, record.at)),
                    _ => None,
                });
            let is_alone = operation.keys.len() == 1;
            let seen: Vec<_> = seen.take(if is_alone { usize::MAX } else { 1 }).collect();
            let held: Vec<Held> = seen.iter().map(|(_, held, _)| *held).collect();
            let wanted = if is_alone {
                wanted
            } else {
                wanted.get(index..=index).unwrap_or_default()
            };
            if let Some((from, _, at)) = seen.first().filter(|_| !self.are_same(&held, wanted)) {
                why =
                    why.or_else(|| Some(self.other_value(event, (*from, *at), key, &held, wanted)));
            }
            all.extend(held.iter().map(|held| self.json(held.value)));
        }
        why.map_or((said.clone(), None), |why| (Reply::Values(all), why))
    }

    fn returned(&self, operation: &Operation, wanted: &[Json]) -> (Reply, Option<String>) {
        let returned = self
            .staged
            .run
            .details()
            .iter()
            .find_map(|detail| match &detail.kind {
                DetailKind::Returned { op, values, .. } if *op == operation.op => Some(values),
                _ => None,
            });
        // Without siblings, "done" carries nothing that the client does not know.
        let own = self
            .story
            .records
            .iter()
            .find_map(|record| match record.kind {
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
        match returned.map_or(own.as_slice(), |held| &held[..]) {
            [] => (Reply::Done, Some("this write returns no value".to_owned())),
            held if self.are_same(held, wanted) => (Reply::Values(wanted.to_vec()), None),
            held => (
                Reply::Values(self.all_json(held)),
                Some("“done” carries the write and its siblings".to_owned()),
            ),
        }
    }

    fn holding(&self, event: usize, copy: NodeId, key: &str, said: &Spanned<Vec<Json>>) -> Checked {
        let (scenario, at) = (self.staged.run.scenario(), self.staged.over[event]);
        let mut run = run::open(Arc::clone(scenario), scenario.seed);
        run.seek(at);
        let (node, id) = (run.nodes().swap_remove(usize::from(copy.0)), self.key(key));
        let siblings = node
            .siblings
            .iter()
            .filter(|(key, _)| *key == id)
            .map(|(_, held)| *held);
        let held: Vec<Held> = node
            .held
            .get(usize::from(id.0))
            .copied()
            .into_iter()
            .chain(siblings)
            .collect();
        let is_hinted = |value| {
            let write = self.plot.last_write_before(event, Some(key), Some(value));
            write.is_some()
                && node
                    .hints
                    .iter()
                    .any(|hint| self.story.event_of(hint.write) == write)
        };
        if self.are_same(&held, &said.it) || said.it.iter().all(is_hinted) {
            return Ok(());
        }
        let (name, real) = (
            self.plot.cast.name(copy),
            spelled_values(&self.all_json(&held)),
        );
        let why = because(self.other_value(event, (copy, at), key, &held, &said.it));
        let error = said.span.error(format!(
            "{name} has {real}, not {}{why}",
            spelled_values(&said.it)
        ));
        Err(error.corrected(said.span, real))
    }

    fn promises(&self, line: &Spanned<Vec<Spanned<Verdict>>>) -> Checked {
        let promises = &line.it;
        let is_broken = |said: &Spanned<Verdict>| {
            let verdict = self.staged.run.verdict_of(said.it.promise);
            (verdict.state == State::Broken || verdict.checked > 0)
                .then_some(verdict.state == State::Broken)
        };
        let Some(wrong) = promises
            .iter()
            .find(|it| is_broken(it) != Some(it.it.is_broken))
        else {
            return Ok(());
        };
        let name = wrong.it.promise.name();
        let violation = self
            .staged
            .run
            .all_violations()
            .iter()
            .find(|it| it.promise == wrong.it.promise);
        let why = match (is_broken(wrong), violation) {
            (_, Some(it)) => format!(
                "{name} is broken {}",
                self.when(self.story.records[it.at.index()].at)
            ),
            (Some(_), _) => format!("{name} is kept in this run"),
            (None, _) if name == "linearizable" && self.has_no_registers() => {
                format!("{name} is not judged if values are merged, or kept as siblings")
            }
            (None, _) => format!(
                "nothing in this run tests {name}, so it is neither kept nor broken. What tests it: {}",
                wrong.it.promise.tested_by().trim_end_matches('.')
            ),
        };
        let lines = [(true, "broken"), (false, "kept")]
            .into_iter()
            .filter_map(|(state, word)| {
                let names: Vec<&str> = promises
                    .iter()
                    .filter(|it| is_broken(it) == Some(state))
                    .map(|it| it.it.promise.name())
                    .collect();
                (!names.is_empty()).then(|| format!("expect {word} {}", names.join(", ")))
            });
        Err(wrong
            .span
            .error(why)
            .corrected(line.span, lines.collect::<Vec<_>>().join("\n")))
    }

    fn has_no_registers(&self) -> bool {
        let structure = &self.staged.run.scenario().structure;
        match self.plot.system {
            System::ManyLeaders => {
                matches!(structure.conflicts, Conflicts::Merge | Conflicts::Siblings)
            }
            System::Leaderless => structure.versions == Versions::Dotted,
            System::OneLeader | System::Chain => false,
        }
    }
}

fn in_words(reply: &Reply) -> String {
    match reply {
        Reply::Done => words::DONE[0].to_owned(),
        Reply::Refused => words::REFUSED[0].to_owned(),
        Reply::NoAnswer => words::NO_ANSWER[0].to_owned(),
        Reply::Values(values) => spelled_values(values),
    }
}
