//! Proposes edits that might make a story in the text form true: one more event, another delivery of a message, or one more setting.
//!
//! The false line is the first that the run contradicts. Each edit has a cost, which estimates how much it changes the
//! author's story. Events are identified by their index in [`Program::events`], and a write by the index of its event.
//! A write is *held back* from the replicas that its clause "reaching Oslo, Lima" leaves out, until a later line delivers it.

use std::iter::once;

use replication::primitives::ids::NodeId;
use replication::scenario::Repair;
use replication::scenario::presets::Preset;
use replication::trace::{Kept, Kind};
use serde_json::Value as Json;

use super::draft::{Draft, Edit};
use crate::parse::keywords::{self, NUMERIC_SETTINGS, SWITCHES, canonical};
use crate::parse::{self, DeliveryOutcome, Reply, Setting, System, print_key, print_name};
use crate::resolve::{self, Event, Program, client_step};
use crate::schedule::{self, Schedule, TraceIndex};

/// The cost of an event that the author has merely left out. Each line of distance from the false line adds 1.
const EVENT_COST: u32 = 10;
/// The loss of a message that the author has held back.
const LOSS_COST: u32 = 13;
/// The loss of an answer.
const LOST_ANSWER_COST: u32 = 15;
/// An arrival directly after its write. That undoes the author's `reaching`, which holds the write back from other replicas.
const UNDOING_COST: u32 = 18;
/// A setting that the author has not named. Two events near the false line are tried first.
const SETTING_COST: u32 = 24;
/// How many positions above the false line are tried for a new line.
const POSITIONS_MAX: usize = 6;
/// How many writes above the false line are tried with another delivery.
const WRITES_MAX: usize = 4;

/// Edits with their costs.
type Candidates = Vec<(u32, Edit)>;

fn with_cost(cost: u32, edits: impl IntoIterator<Item = Edit>) -> Candidates {
    edits.into_iter().map(|edit| (cost, edit)).collect()
}

/// A run with its first failed assertion.
pub(super) struct Failure<'a> {
    pub program: &'a Program,
    pub schedule: &'a Schedule,
    pub trace: &'a TraceIndex<'a>,
    /// The event of the false line. For an `expect`, the index after the last event.
    pub failed_event: usize,
}

impl Failure<'_> {
    /// All edits that add or change an event, with their costs.
    pub fn candidates(&self) -> Candidates {
        let failed = self.failed_event;
        // Cheaper edits are tried first, so `+ 1` ranks an edit just behind the plainest ones.
        let mut candidates = with_cost(EVENT_COST + 1, self.takeover_edit());
        candidates.extend(self.timeout_candidates());
        // A position is the event before which a new line goes.
        let is_position = |event: &usize| *event == failed || self.allows_line_before(*event);
        let positions = (1..=failed).rev().filter(is_position).take(POSITIONS_MAX);
        for (position, cost) in positions.zip(EVENT_COST..) {
            candidates.push((cost, self.line_before(position, "wait".to_owned())));
            let recoveries = (0..position).flat_map(|fault| self.recovery_lines(fault, position));
            candidates.extend(recoveries.map(|line| (cost, self.line_before(position, line))));
            let previous_event = (0..position).rfind(|event| !self.program.is_say(*event));
            let follows_write =
                position < failed && self.writes_before(position).next() == previous_event;
            // If another write comes before the false line, the author has held this one back to make the two concurrent.
            let has_later_write = || {
                self.writes_before(failed)
                    .next()
                    .is_some_and(|last| last >= position)
            };
            if follows_write && has_later_write() {
                continue;
            }
            let cost = if follows_write { UNDOING_COST } else { cost };
            candidates.extend(with_cost(cost, self.arrival_edits(position)));
        }
        if self.writes_before(failed + 1).next() == Some(failed) {
            // The false line is a write, whose "done" may need one more replica.
            candidates.extend(with_cost(UNDOING_COST, self.arrival_edits(failed + 1)));
        }
        for write in self.writes_before(failed + 1) {
            candidates.extend(with_cost(EVENT_COST + 1, self.hold_back_edits(write)));
            candidates.extend(with_cost(EVENT_COST, self.redirect_edit(write)));
            candidates.extend(with_cost(LOSS_COST, self.loss_edits(write)));
        }
        candidates.extend(with_cost(EVENT_COST, self.read_edits()));
        candidates.extend(with_cost(LOST_ANSWER_COST, self.lost_answer_edit()));
        candidates
    }

    /// The few edits to try after one that made no progress: reads, and lines directly above the false line.
    pub fn follow_up_candidates(&self, draft: &Draft) -> Candidates {
        let mut edits = vec![self.line_before(self.failed_event, "wait".to_owned())];
        // Offer arrivals only after an edit that has added a line or a setting.
        // Any other edit may have held a write back, and to do
        // that only to let it arrive later would tell another story.
        if draft.has_new_line() || draft.cost >= SETTING_COST {
            edits.extend(self.arrival_edits(self.failed_event));
        }
        edits.extend(self.read_edits());
        (EVENT_COST + 2..).zip(edits).collect()
    }

    /// Whether a new line may stand before this event. A `say` belongs to the line above it, and one line can have
    /// several events.
    fn allows_line_before(&self, event: usize) -> bool {
        !self.program.is_say(event) && self.line_number(event - 1) != self.line_number(event)
    }

    fn line_number(&self, event: usize) -> usize {
        self.program.events[event].span.line
    }

    /// The edit that inserts a line before an event, or after the last one.
    fn line_before(&self, event: usize, new_line: String) -> Edit {
        if event < self.program.events.len() {
            Edit::LineBefore(self.line_number(event), new_line)
        } else {
            Edit::LineAfter(self.program.last_line_of(event - 1), new_line)
        }
    }

    /// The last few writes before an event, the latest first.
    fn writes_before(&self, event: usize) -> impl Iterator<Item = usize> {
        let earlier = (0..event.min(self.program.events.len())).rev();
        earlier
            .filter(|event| self.program.change(*event).is_some())
            .take(WRITES_MAX)
    }

    /// The entry of an event in the scenario's `script`, or null if it has none.
    fn script_entry(&self, event: usize) -> &Json {
        match self.program.event(event) {
            Some(Event::Scripted(entry)) => &self.program.document["script"][entry],
            _ => &Json::Null,
        }
    }

    /// The lines, such as "Oslo restarts", that would end the fault of the event `fault` if they were inserted at `position`.
    /// There are none if the author ends the fault, or if it would lose its part in the story: at least one operation or takeover
    /// must follow the fault above the false line, and all of these must come before `position`.
    fn recovery_lines(&self, fault: usize, position: usize) -> Vec<String> {
        let last_operation = (fault..self.failed_event).rfind(|event| {
            self.program.operation(*event).is_some()
                || !self.script_entry(*event)["promote"].is_null()
        });
        if last_operation.is_none_or(|operation| operation >= position) {
            return Vec::new();
        }
        let entry = self.script_entry(fault);
        let mut later =
            (fault + 1..self.program.events.len()).map(|event| self.script_entry(event));
        let line = |node: &Json, verb: keywords::Keyword| {
            let name = print_name(node.as_str()?);
            Some(format!("{} {}", name, canonical(verb)))
        };
        if let Some(node) = entry.get("crash")
            && later.all(|later| later["restart"] != *node)
        {
            Vec::from_iter(line(node, keywords::RESTARTS))
        } else if let Some(node) = entry.get("pause")
            && later.all(|later| later["resume"] != *node)
        {
            Vec::from_iter(line(node, keywords::RESUMES))
        } else if entry.get("cut").is_some()
            && later.all(|later| later["heal"].is_null() && later["cut"].is_null())
        {
            vec!["heal".to_owned()]
        } else if let Some(nodes) = entry["set"][keywords::NOT_APPLYING].as_array()
            && later.all(|later| later["set"].is_null())
        {
            let applies_again = |node| line(node, keywords::APPLIES_AGAIN);
            nodes.iter().filter_map(applies_again).collect()
        } else {
            Vec::new()
        }
    }

    /// Adds a successor for a leader that has stopped: the replica to which the author sends the false write.
    fn takeover_edit(&self) -> Option<Edit> {
        let operation = self.program.operation(self.failed_event)?;
        let now = self.schedule.starts[self.failed_event];
        let name = client_step(&self.program.document, operation.op)["via"].as_str()?;
        let needs_leader = self.program.system == System::OneLeader
            && operation.is_routed
            && operation.change.is_some()
            && self.trace.outage(self.trace.leader_at(now), now).is_some();
        let line = format!("{} {}", print_name(name), canonical(keywords::TAKES_OVER));
        needs_leader.then(|| self.line_before(self.failed_event, line))
    }

    /// More time for a client that gives up, unless the author has chosen its timeout.
    fn timeout_candidates(&self) -> Candidates {
        if !self.program.document["network"]["client_timeout_ms"].is_null() {
            return Vec::new();
        }
        let lines = schedule::longer_timeouts(self.program, self.trace, self.failed_event);
        let edits = lines.into_iter().map(|line| self.line_before(0, line));
        (UNDOING_COST + 1..).zip(edits).collect()
    }

    /// Adds a read that repairs a replica, or a read by a writer whose write builds on what it has read.
    fn read_edits(&self) -> Vec<Edit> {
        let program = self.program;
        let is_leaderless = program.system == System::Leaderless;
        let mut tries_repair = is_leaderless && self.schedule.run.settings().repair != Repair::Off;
        let has_siblings =
            self.trace.records.iter().any(
                |record| matches!(record.kind, Kind::Conflict { kept, .. } if kept == Kept::Both),
            );
        let mut edits = Vec::new();
        for write in self.writes_before(self.failed_event + 1) {
            let Some(operation) = program.operation(write) else {
                continue;
            };
            let (key, verb) = (&operation.keys[0], canonical(keywords::READS));
            let name = print_name(program.symbols.client_name(operation.op.client));
            let mut read = format!("{name} {} {}", verb, print_key(key));
            if tries_repair && write < self.failed_event {
                edits.push(self.line_before(self.failed_event, read.clone()));
                tries_repair = program.symbols.keys.len() > 1;
            }
            // Without a leader, the client computes a sum or a set itself.
            let is_computed = is_leaderless && !matches!(operation.change, Some(("write", _)));
            let has_earlier_write = program.last_write_before(write, Some(key), None).is_some();
            if (has_siblings || is_computed) && has_earlier_write {
                if operation.is_routed
                    && let Some(via) = client_step(&program.document, operation.op)["via"].as_str()
                {
                    let keyword = if is_leaderless {
                        keywords::VIA
                    } else {
                        keywords::FROM
                    };
                    read += &format!(" {} {}", canonical(keyword), print_name(via));
                }
                edits.push(self.line_before(write, read));
            }
        }
        // A read before an earlier write changes less of what the later writers know.
        edits.reverse();
        if self.failed_event == program.events.len() {
            let lines = self.stale_read_lines().into_iter();
            edits.extend(lines.map(|line| self.line_before(self.failed_event, line)));
        }
        edits
    }

    /// For a false `expect`: a last read from replicas that a write has not reached yet, by each client of its key.
    fn stale_read_lines(&self) -> Vec<String> {
        let (program, mut lines) = (self.program, Vec::new());
        let read_quorum = match program.system {
            System::Leaderless => self.schedule.run.settings().r,
            _ => 1,
        };
        for write in self.writes_before(self.failed_event) {
            let pending = self.pending_replicas(write, self.failed_event);
            let key = program.operation(write).map(|write| &write.keys[0]);
            let (Some(replicas), Some(key)) = (pending.get(..read_quorum.into()), key) else {
                continue;
            };
            let replicas = program.symbols.print_replicas(replicas);
            let events = (write..self.failed_event).rev();
            for operation in events.filter_map(|event| program.operation(event)) {
                let client = print_name(program.symbols.client_name(operation.op.client));
                let line = format!("{client} reads {} from {}", print_key(key), replicas);
                if operation.keys.contains(key) && !lines.contains(&line) {
                    lines.push(line);
                }
            }
        }
        lines
    }

    /// Edits that deliver, before `position`, a write that is still held back there.
    fn arrival_edits(&self, position: usize) -> Vec<Edit> {
        let mut edits = Vec::new();
        for write in self.writes_before(position) {
            let lines = self.delivery_lines(write, position, position, keywords::REACHES);
            edits.extend(
                lines
                    .into_iter()
                    .map(|line| self.line_before(position, line)),
            );
        }
        edits
    }

    /// Edits that lose a write instead of holding it back, so that it can arrive when the protocol sends it again.
    fn loss_edits(&self, write: usize) -> Vec<Edit> {
        let lines = self.delivery_lines(
            write,
            write + 1,
            self.failed_event,
            keywords::LOST_ON_THE_WAY,
        );
        let insert = |line| Edit::LineAfter(self.program.last_line_of(write), line);
        lines.into_iter().map(insert).collect()
    }

    /// Lines such as "x = 1 reaches Pune" to insert before `position`, for the replicas that lack a write until `event`.
    fn delivery_lines(
        &self,
        write: usize,
        position: usize,
        event: usize,
        verb: keywords::Keyword,
    ) -> Vec<String> {
        let Some(subject) = self.program.print_write_reference(write, position) else {
            return Vec::new();
        };
        let line = |replicas: Vec<NodeId>| {
            let replicas = self.program.symbols.print_replicas(&replicas);
            format!("{subject} {} {}", canonical(verb), replicas)
        };
        let subsets = self.subsets(&self.pending_replicas(write, event));
        subsets.into_iter().map(line).collect()
    }

    /// The replicas that `reaching` keeps a write from until this event, and that no line lets it reach.
    fn pending_replicas(&self, write: usize, event: usize) -> Vec<NodeId> {
        if self.program.reaching(write).is_none() {
            return Vec::new();
        }
        let mut replicas = self.unnamed_recipients(write);
        replicas.retain(|replica| {
            let reached_at = self.trace.reached_at(write, *replica);
            reached_at.is_none_or(|at| at >= self.schedule.starts[event])
        });
        replicas
    }

    /// The replicas that no line names for a write, without the one that takes it from its client.
    fn unnamed_recipients(&self, write: usize) -> Vec<NodeId> {
        let mut replicas = self.program.unnamed_replicas(write);
        replicas.retain(|replica| {
            self.trace.first_carrier(write, *replica).is_some()
                || self.trace.reached_at(write, *replica).is_none()
        });
        replicas
    }

    /// The subsets of `replicas` to try: those that the false line names, each one alone, and all together.
    fn subsets(&self, replicas: &[NodeId]) -> Vec<Vec<NodeId>> {
        let mut named = replicas.to_vec();
        named.retain(|replica| match self.program.event(self.failed_event) {
            Some(Event::Has { replica: asked, .. }) => asked == replica,
            Some(Event::Operation(operation)) => operation.read_from.contains(replica),
            _ => false,
        });
        let singles = replicas.iter().map(|replica| vec![*replica]);
        let mut subsets: Vec<Vec<NodeId>> = Vec::new();
        for subset in once(named).chain(singles).chain([replicas.to_vec()]) {
            if !subset.is_empty() && !subsets.contains(&subset) {
                subsets.push(subset);
            }
        }
        subsets
    }

    /// Edits that add `reaching` to a write that reaches all replicas at once.
    fn hold_back_edits(&self, write: usize) -> Vec<Edit> {
        if self.program.reaching(write).is_some() {
            return Vec::new();
        }
        let mut reached = self.unnamed_recipients(write);
        reached.retain(|replica| {
            let reached_at = self.trace.reached_at(write, *replica);
            reached_at.is_some_and(|at| at <= self.schedule.ends[write])
        });
        let hold_back = |late: Vec<NodeId>| {
            let mut on_time = reached.clone();
            on_time.retain(|replica| !late.contains(replica));
            let on_time = self.program.symbols.print_replicas(&on_time);
            let clause = format!(" {} {}", canonical(keywords::REACHING), on_time);
            Edit::Append(self.program.events[write].span, clause)
        };
        self.subsets(&reached).into_iter().map(hold_back).collect()
    }

    /// An edit that adds `via` to a write that was sent to a deposed leader.
    fn redirect_edit(&self, write: usize) -> Option<Edit> {
        let operation = self.program.operation(write)?;
        if operation.is_routed {
            return None;
        }
        let leader = self.trace.missed_leader(operation.op)?;
        let leader = self.program.symbols.print_replicas(&[leader]);
        let clause = format!(" {} {leader}", canonical(keywords::VIA));
        Some(Edit::Append(self.program.events[write].span, clause))
    }

    /// An edit that loses the reply, if the false line says "gets no answer".
    fn lost_answer_edit(&self) -> Option<Edit> {
        let operation = self.program.operation(self.failed_event)?;
        if operation.expected_reply.as_ref()?.value != Reply::NoAnswer {
            return None;
        }
        let (_, ended) = self.trace.end_of(operation.op)?;
        let line = self
            .trace
            .reply_message(ended)?
            .id
            .print_line(DeliveryOutcome::Lost);
        Some(Edit::LineAfter(
            self.program.last_line_of(self.failed_event),
            line,
        ))
    }
}

/// An edit for each setting that decides something that neither the author nor the preset has decided.
pub(super) fn settings(text: &str) -> Candidates {
    let statements = parse::statements(text).unwrap_or_default();
    let system_line = parse::system_lines(&statements).next();
    let Some(((_, span), program)) = system_line.zip(resolve::declarations_only(&statements))
    else {
        return Vec::new();
    };
    let preset =
        resolve::settings::preset_name(&statements).and_then(|name| Preset::named(&name).ok());
    let preset_fields = preset
        .iter()
        .flat_map(|preset| &preset.changes)
        .map(|(field, _)| field.as_str());
    let explicit = resolve::settings::all(&statements)
        .filter_map(|setting| field_of(&setting.value, program.system));
    let decided = Vec::from_iter(explicit.chain(preset_fields).map(representative_field));
    supported_settings(&program)
        .into_iter()
        .filter(|(_, field)| !decided.contains(&representative_field(field)))
        .map(|(setting, field)| {
            // Without a leader, version vectors also bring a coordinator, which can help by accident.
            let cost = SETTING_COST + u32::from(field == "/protocol/versions");
            (cost, Edit::Append(span, format!("  {setting}")))
        })
        .collect()
}

/// The source text and the JSON pointer of each setting that the system supports.
fn supported_settings(program: &Program) -> Vec<(String, &'static str)> {
    let switches = SWITCHES.iter().filter_map(|switch| {
        let field = switch.field(program.system)?;
        Some((switch.name().to_owned(), field))
    });
    // Without regions, a quorum by region would only overrule the author's W.
    let is_useless = |field| {
        field == keywords::SHOW_CLOCKS
            || field == keywords::WRITE_QUORUM && program.symbols.regions.is_empty()
    };
    let mut choices = Vec::from_iter(switches.filter(|(_, field)| !is_useless(*field)));
    let (quorums, partitions) = NUMERIC_SETTINGS.split_at(3);
    let (numbers, range) = match program.system {
        System::Leaderless => (quorums, 1..=program.symbols.replicas.len()),
        System::OneLeader => (partitions, 2..=2),
        System::Chain | System::ManyLeaders => return choices,
    };
    for (keyword, field) in numbers {
        for number in range.clone().rev() {
            choices.push((format!("{} {number}", canonical(keyword)), *field));
        }
    }
    if program.system == System::OneLeader {
        for follower in &program.symbols.replicas[1..] {
            let keyword = canonical(keywords::WAITING_FOR);
            let setting = format!("{} {}", keyword, print_name(follower));
            choices.push((setting, keywords::ACK_MODE));
        }
    }
    choices
}

/// Maps all fields that decide the same thing to one of them.
fn representative_field(field: &str) -> &str {
    match field {
        "/protocol/last_to_arrive" => "/protocol/versions",
        keywords::WRITE_QUORUM => "/protocol/w",
        _ if field.starts_with("/protocol/ack") => keywords::ACK_MODE,
        _ => field,
    }
}

fn field_of(setting: &Setting, system: System) -> Option<&str> {
    match setting {
        Setting::Switch(switch) => switch.field(system),
        Setting::Field(pointer, _) => Some(pointer),
        Setting::WaitingFor(_) => Some(keywords::ACK_MODE),
        Setting::Preset(_) => None,
    }
}
