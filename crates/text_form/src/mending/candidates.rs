//! The edits that are worth a run: one more event happens, a message arrives at another time, or a setting is added.
//!
//! Each has a cost, which says how much of the author's story it changes.

use replication::primitives::ids::NodeId;
use replication::scenario::Repair;
use replication::scenario::presets::Preset;
use replication::trace::{Kept, Kind};
use serde_json::Value as Json;

use super::draft::{Draft, Edit};
use crate::plot::{self, Event, Plot};
use crate::staging::{self, Staged, Story};
use crate::syntax::words::{self, NUMBERS, SWITCHES};
use crate::syntax::{self, Fate, Reply, Setting, Statement, System, spelled_key, spelled_name};

/// What the author has only left unsaid. Each line of distance from the false line adds 1.
const EVENT_COST: u32 = 10;
/// The loss of a message that the author has held back.
const LOSS_COST: u32 = 13;
/// The loss of an answer.
const LOST_ANSWER_COST: u32 = 15;
/// An arrival directly after its write, which takes back the author's `reaching`.
const UNDOING_COST: u32 = 18;
/// A setting that the author has not named. Two events near the false line are tried first.
const SETTING_COST: u32 = 24;
/// So many places above the false line may get a new line, and so many writes above it may get another fate.
const PLACES_MAX: usize = 6;
const WRITES_MAX: usize = 4;

type Candidates = Vec<(u32, Edit)>;

/// The run of a text, and its first false event. For a false verdict, that is the one after the last.
pub(super) struct Events<'a> {
    pub plot: &'a Plot,
    pub staged: &'a Staged,
    pub story: &'a Story<'a>,
    pub event: usize,
}

impl Events<'_> {
    pub fn all(&self) -> Candidates {
        let mut all = Vec::from_iter(self.takeover().map(|edit| (EVENT_COST + 1, edit)));
        all.extend(self.longer_timeouts());
        let is_place = |event: &usize| *event == self.event || self.begins_a_step(*event);
        let places = (1..=self.event).rev().filter(is_place).take(PLACES_MAX);
        for (place, cost) in places.zip(EVENT_COST..) {
            all.push((cost, self.line_before(place, "wait".to_owned())));
            let recoveries = (0..place).flat_map(|fault| self.recoveries(fault, place));
            all.extend(recoveries.map(|line| (cost, self.line_before(place, line))));
            let undoes = place < self.event
                && self.writes_before(place).next()
                    == (0..place).rfind(|event| !self.plot.is_say(*event));
            // The author has held that write back so that a later one is concurrent with it.
            if undoes && self.writes_before(self.event).next() >= Some(place) {
                continue;
            }
            let cost = if undoes { UNDOING_COST } else { cost };
            all.extend(
                self.arrivals_before(place)
                    .into_iter()
                    .map(|edit| (cost, edit)),
            );
        }
        if self.writes_before(self.event + 1).next() == Some(self.event) {
            // Its "done" may need one more copy.
            all.extend(
                self.arrivals_before(self.event + 1)
                    .into_iter()
                    .map(|edit| (UNDOING_COST, edit)),
            );
        }
        for write in self.writes_before(self.event + 1) {
            all.extend(
                self.held_back(write)
                    .into_iter()
                    .map(|edit| (EVENT_COST + 1, edit)),
            );
            all.extend(self.redirected(write).map(|edit| (EVENT_COST, edit)));
            all.extend(self.lost(write).into_iter().map(|edit| (LOSS_COST, edit)));
        }
        all.extend(self.reads().into_iter().map(|edit| (EVENT_COST, edit)));
        all.extend(self.lost_answer().map(|edit| (LOST_ANSWER_COST, edit)));
        all
    }

    /// Only reads, and what can stand directly above the false line. It follows an edit that has not helped, so it is a long shot.
    pub fn nearest(&self, draft: &Draft) -> Candidates {
        // To hold a write back only to let it arrive later would tell another story.
        let may_arrive = draft.has_new_line() || draft.cost >= SETTING_COST;
        let arrivals = self
            .arrivals_before(self.event)
            .into_iter()
            .filter(|_| may_arrive);
        let edits = [self.line_before(self.event, "wait".to_owned())]
            .into_iter()
            .chain(arrivals)
            .chain(self.reads());
        edits
            .zip(EVENT_COST + 2..)
            .map(|(edit, cost)| (cost, edit))
            .collect()
    }

    /// A `say` belongs to the line above it, and one line can have several events.
    fn begins_a_step(&self, event: usize) -> bool {
        !self.plot.is_say(event) && self.line(event - 1) != self.line(event)
    }

    fn line(&self, event: usize) -> usize {
        self.plot.events[event].span.line
    }

    fn line_before(&self, event: usize, new: String) -> Edit {
        if event < self.plot.events.len() {
            Edit::LineBefore(self.line(event), new)
        } else {
            Edit::LineAfter(self.plot.last_line_of(event - 1), new)
        }
    }

    fn writes_before(&self, event: usize) -> impl Iterator<Item = usize> {
        let is_write = |event: &usize| {
            self.plot
                .operation(*event)
                .is_some_and(|operation| operation.change.is_some())
        };
        (0..event.min(self.plot.events.len()))
            .rev()
            .filter(is_write)
            .take(WRITES_MAX)
    }

    /// The entry of the script that an event has. It is null for other events.
    fn entry(&self, event: usize) -> &Json {
        match self.plot.events.get(event).map(|event| &event.it) {
            Some(Event::Scripted(entry)) => &self.plot.document["script"][entry],
            _ => &Json::Null,
        }
    }

    /// The lines that would end the fault of an event at a later place, unless the author ends it. The fault keeps its part
    /// in the story: it lasts for all operations above the false line, and for at least one.
    fn recoveries(&self, fault: usize, place: usize) -> Vec<String> {
        let last_operation =
            (fault..self.event).rfind(|event| self.plot.operation(*event).is_some());
        if last_operation.is_none_or(|operation| operation >= place) {
            return Vec::new();
        }
        let entry = self.entry(fault);
        let mut later = (fault + 1..self.plot.events.len()).map(|event| self.entry(event));
        let line = |node: &Json, verb: words::Keyword| {
            Some(format!("{} {}", spelled_name(node.as_str()?), verb[0]))
        };
        if let Some(node) = entry.get("crash")
            && later.all(|later| later["restart"] != *node)
        {
            Vec::from_iter(line(node, words::RESTARTS))
        } else if let Some(node) = entry.get("pause")
            && later.all(|later| later["resume"] != *node)
        {
            Vec::from_iter(line(node, words::RESUMES))
        } else if entry.get("cut").is_some()
            && later.all(|later| later["heal"].is_null() && later["cut"].is_null())
        {
            vec!["heal".to_owned()]
        } else if let Some(nodes) = entry["set"][words::NOT_APPLYING].as_array()
            && later.all(|later| later["set"].is_null())
        {
            Vec::from_iter(
                nodes
                    .iter()
                    .filter_map(|node| line(node, words::APPLIES_AGAIN)),
            )
        } else {
            Vec::new()
        }
    }

    /// A successor for a leader that has stopped: the replica to which the author sends the false write.
    fn takeover(&self) -> Option<Edit> {
        let Event::Operation(operation) = &self.plot.events.get(self.event)?.it else {
            return None;
        };
        let (op, now) = (operation.op, self.staged.begins[self.event]);
        let name = self.plot.document["clients"][usize::from(op.client.0)]["does"]
            [op.number as usize]["via"]
            .as_str()?;
        let needs_leader = self.plot.system == System::OneLeader
            && operation.is_routed
            && operation.change.is_some()
            && self.story.has_stopped(self.story.leader(now), now);
        needs_leader.then(|| {
            self.line_before(
                self.event,
                format!("{} {}", spelled_name(name), words::TAKES_OVER[0]),
            )
        })
    }

    /// More time for a client that gives up, unless the author has chosen its timeout.
    fn longer_timeouts(&self) -> Candidates {
        if !self.plot.document["network"]["client_timeout_ms"].is_null() {
            return Vec::new();
        }
        let lines = staging::longer_timeouts(self.plot, self.story, self.event);
        (UNDOING_COST + 1..)
            .zip(lines.into_iter().map(|line| self.line_before(0, line)))
            .collect()
    }

    /// A read that repairs a copy, and a read by each writer whose write builds on what it has read.
    fn reads(&self) -> Vec<Edit> {
        let is_leaderless = self.plot.system == System::Leaderless;
        let mut repairs = is_leaderless && self.staged.run.settings().repair != Repair::Off;
        let mut records = self.story.records.iter();
        let has_siblings = records.any(|record| {
            matches!(
                record.kind,
                Kind::Conflict {
                    kept: Kept::Both,
                    ..
                }
            )
        });
        let mut edits = Vec::new();
        for write in self.writes_before(self.event + 1) {
            let Some(operation) = self.plot.operation(write) else {
                continue;
            };
            let (client, key) = (usize::from(operation.op.client.0), &operation.keys[0]);
            let name = spelled_name(&self.plot.cast.clients[client]);
            let mut read = format!("{name} {} {}", words::READS[0], spelled_key(key));
            if repairs && write < self.event {
                edits.push(self.line_before(self.event, read.clone()));
                repairs = self.plot.cast.keys.len() > 1;
            }
            // Without a leader, the client computes a sum or a set itself.
            let computes = is_leaderless && !matches!(operation.change, Some(("write", _)));
            if (has_siblings || computes)
                && self
                    .plot
                    .last_write_before(write, Some(key), None)
                    .is_some()
            {
                let step =
                    &self.plot.document["clients"][client]["does"][operation.op.number as usize];
                if let Some(via) = step["via"].as_str().filter(|_| operation.is_routed) {
                    let word = if is_leaderless {
                        words::VIA
                    } else {
                        words::FROM
                    };
                    read += &format!(" {} {}", word[0], spelled_name(via));
                }
                edits.push(self.line_before(write, read));
            }
        }
        // A read before an earlier write changes less of what the later writers know.
        edits.reverse();
        edits
    }

    /// Each write that is still held back there.
    fn arrivals_before(&self, place: usize) -> Vec<Edit> {
        let mut lines = Vec::new();
        for write in self.writes_before(place) {
            let Some(subject) = self.plot.subject_of(write, place) else {
                continue;
            };
            for copies in self.groups(&self.waiting_for(write, place)) {
                lines.push(format!(
                    "{subject} {} {}",
                    words::REACHES[0],
                    self.plot.cast.listed(&copies)
                ));
            }
        }
        lines
            .into_iter()
            .map(|line| self.line_before(place, line))
            .collect()
    }

    /// The copies that `reaching` keeps a write from until this event, and that no line lets it reach.
    fn waiting_for(&self, write: usize, event: usize) -> Vec<NodeId> {
        let is_held = self
            .plot
            .operation(write)
            .is_some_and(|operation| operation.reaching.is_some());
        let mut copies = self.unnamed(write);
        copies.retain(|copy| {
            is_held
                && self
                    .story
                    .reached(write, *copy)
                    .is_none_or(|at| at >= self.staged.begins[event])
        });
        copies
    }

    /// The copies that no line names for a write, without the one that takes it from its client.
    fn unnamed(&self, write: usize) -> Vec<NodeId> {
        let mut copies = self.plot.unnamed_copies(write);
        copies.retain(|copy| {
            self.story.bringing(write, *copy).next().is_some()
                || self.story.reached(write, *copy).is_none()
        });
        copies
    }

    /// Those of the copies that the false line is about, each alone, and all of them.
    fn groups(&self, copies: &[NodeId]) -> Vec<Vec<NodeId>> {
        let named = copies
            .iter()
            .copied()
            .filter(|copy| self.is_asked(*copy))
            .collect();
        let mut groups: Vec<Vec<NodeId>> = Vec::new();
        for group in [named]
            .into_iter()
            .chain(copies.iter().map(|copy| vec![*copy]))
            .chain([copies.to_vec()])
        {
            if !group.is_empty() && !groups.contains(&group) {
                groups.push(group);
            }
        }
        groups
    }

    fn is_asked(&self, copy: NodeId) -> bool {
        match self.plot.events.get(self.event).map(|event| &event.it) {
            Some(Event::Has { copy: named, .. }) => *named == copy,
            Some(Event::Operation(operation)) => operation.asked.contains(&copy),
            _ => false,
        }
    }

    /// `reaching`, for a write that reaches all copies at once.
    fn held_back(&self, write: usize) -> Vec<Edit> {
        if self
            .plot
            .operation(write)
            .is_some_and(|operation| operation.reaching.is_some())
        {
            return Vec::new();
        }
        let mut reached = self.unnamed(write);
        reached.retain(|copy| {
            self.story
                .reached(write, *copy)
                .is_some_and(|at| at <= self.staged.over[write])
        });
        let without = |late: Vec<NodeId>| {
            let prompt =
                Vec::from_iter(reached.iter().copied().filter(|copy| !late.contains(copy)));
            let words = format!(" {} {}", words::REACHING[0], self.plot.cast.listed(&prompt));
            Edit::Append(self.plot.events[write].span, words)
        };
        self.groups(&reached).into_iter().map(without).collect()
    }

    /// `via`, for a write that has gone to a leader which was replaced.
    fn redirected(&self, write: usize) -> Option<Edit> {
        let operation = self
            .plot
            .operation(write)
            .filter(|operation| !operation.is_routed)?;
        let leader = self
            .plot
            .cast
            .listed(&[self.story.missed_leader(operation.op)?]);
        Some(Edit::Append(
            self.plot.events[write].span,
            format!(" {} {leader}", words::VIA[0]),
        ))
    }

    /// A write that is lost, and not held back, can arrive when the protocol sends it again.
    fn lost(&self, write: usize) -> Vec<Edit> {
        let Some(subject) = self.plot.subject_of(write, write + 1) else {
            return Vec::new();
        };
        let lose = |copies: Vec<NodeId>| {
            let line = format!(
                "{subject} {} {}",
                words::LOST_ON_THE_WAY[0],
                self.plot.cast.listed(&copies)
            );
            Edit::LineAfter(self.plot.last_line_of(write), line)
        };
        self.groups(&self.waiting_for(write, self.event))
            .into_iter()
            .map(lose)
            .collect()
    }

    fn lost_answer(&self) -> Option<Edit> {
        let Event::Operation(operation) = &self.plot.events.get(self.event)?.it else {
            return None;
        };
        operation
            .gets
            .as_ref()
            .filter(|gets| gets.it == Reply::NoAnswer)?;
        let answer = self.story.answer(self.story.end_of(operation.op)?.1)?;
        Some(Edit::LineAfter(
            self.plot.last_line_of(self.event),
            answer.name.line(Fate::Lost),
        ))
    }
}

/// Each setting of the text's system whose rule the author has left open. A preset names all rules that it sets.
pub(super) fn settings(text: &str) -> Candidates {
    let statements = syntax::statements(text).unwrap_or_default();
    let system_line = statements
        .iter()
        .find(|statement| matches!(statement.it, Statement::System(..)));
    let Some((line, plot)) = system_line.zip(plot::without_events(&statements)) else {
        return Vec::new();
    };
    let preset =
        plot::settings::preset_name(&statements).and_then(|name| Preset::named(&name).ok());
    let of_preset = preset
        .iter()
        .flat_map(|preset| &preset.changes)
        .map(|(field, _)| field.as_str());
    let own =
        plot::settings::all(&statements).filter_map(|setting| field_of(&setting.it, plot.system));
    let named = Vec::from_iter(own.chain(of_preset).map(rule_of));
    choices(&plot)
        .into_iter()
        .filter(|(_, field)| !named.contains(&rule_of(field)))
        .map(|(words, field)| {
            // Without a leader, version vectors also bring a coordinator, which can help by accident.
            let cost = SETTING_COST + u32::from(field == "/protocol/versions");
            (cost, Edit::Append(line.span, format!("  {words}")))
        })
        .collect()
}

/// The words of each setting that a system takes, and its field.
fn choices(plot: &Plot) -> Vec<(String, &'static str)> {
    let switches = SWITCHES
        .iter()
        .filter_map(|switch| Some((switch.word[0].to_owned(), switch.field(plot.system)?)));
    // Without regions, a quorum by region would only overrule the author's W.
    let is_idle = |field| {
        field == words::CLOCKS || field == words::WRITE_QUORUM && plot.cast.regions.is_empty()
    };
    let mut all = Vec::from_iter(switches.filter(|(_, field)| !is_idle(*field)));
    let (quorums, partitions) = NUMBERS.split_at(3);
    let (numbers, range) = match plot.system {
        System::Leaderless => (quorums, 1..=plot.cast.copies.len()),
        System::OneLeader => (partitions, 2..=2),
        System::Chain | System::ManyLeaders => return all,
    };
    for (word, field) in numbers {
        all.extend(
            range
                .clone()
                .rev()
                .map(|number| (format!("{} {number}", word[0]), *field)),
        );
    }
    if plot.system == System::OneLeader {
        let followers = plot.cast.copies[1..].iter();
        all.extend(followers.map(|name| {
            (
                format!("{} {}", words::WAITING_FOR[0], spelled_name(name)),
                words::MODE,
            )
        }));
    }
    all
}

/// The field that stands for all those that decide the same thing.
fn rule_of(field: &str) -> &str {
    match field {
        "/protocol/last_to_arrive" => "/protocol/versions",
        words::WRITE_QUORUM => "/protocol/w",
        _ if field.starts_with("/protocol/ack") => words::MODE,
        _ => field,
    }
}

fn field_of(setting: &Setting, system: System) -> Option<&str> {
    match setting {
        Setting::Switch(switch) => switch.field(system),
        Setting::Field(pointer, _) => Some(pointer),
        Setting::WaitingFor(_) => Some(words::MODE),
        Setting::Preset(_) => None,
    }
}
