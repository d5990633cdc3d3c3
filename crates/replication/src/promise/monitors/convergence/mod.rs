//! Convergence: if nothing new happens, all copies become equal.
//!
//! The promise is broken if replicas differ although nothing keeps them from becoming equal: all nodes are
//! up, no link between them is cut, repair is on, every replica computes the same values, and the cluster
//! rests. It rests (is quiescent) at [`Kind::Rested`]: no client waits, no data is on the wire, and nothing has changed for
//! as long as any repair of this configuration may take. A slow link does not matter; the cluster only takes
//! longer to rest.
//!
//! Two replicas differ if one holds a write that nobody has replaced, and another copy of its key does not.
//! With one leader, they differ if a write is in one log and not in another. The monitor compares what is on
//! disk. When the cluster rests, reads show the same.
//!
//! Repair is always on in systems with leaders, which send their log or updates until these are acknowledged.
//! In leaderless systems it is on with read repair, anti-entropy or hinted handoff, that is, with a sloppy
//! quorum or if the coordinating replica keeps hints. These repairs have gaps: read repair skips keys that
//! nobody reads, hints get lost or expire, and nobody notices a restored disk. If replicas then differ, they
//! break the promise, because nothing is left that would make them equal. Anti-entropy fixes this.
//!
//! The monitor rebuilds each replica's disk from the records, and tracks what can prevent convergence: crashes, pauses, cut
//! links, stopped replicas, evaluated functions, and whether repair is on. On `Rested`, if nothing prevents it, the monitor
//! compares the disks. It reports the first write that a replica certainly misses, and did not miss at the last comparison.
//!
//! Each rest after a write tests the promise once. It is at most one violation, for a difference that was not
//! there at the rest before. The promise is not tested, and stays unknown:
//!
//! - if the cluster never rests,
//! - while a node is down, paused or cut off, or has stopped at an entry that it can't apply,
//! - without any repair. The rule that the last write to arrive wins is judged anyway, since it lets copies differ even if every
//!   message arrives,
//! - after a replica has computed a statement's result itself, since each may get another value,
//! - if the only difference is on a disk whose content the records do not tell (the replica crashed while it
//!   was paused, or before a truncation had reached its disk).
//!
//! Vogels, "Eventually consistent" (2009): "if no new updates are made, eventually all accesses will return
//! the last updated value".

use text::language::capitalised;
use text::{msg, tr, trn};

use crate::faults::Faults;
use crate::primitives::ids::{Change, NodeId, Place, Position, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry};
use crate::promise::explain::cause::{Cause, RelativeTo};
use crate::promise::explain::context::STEPS_MAX;
use crate::promise::explain::lookups::Lookup;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::StaleReplicas;
use crate::promise::explain::{sorted_unique, words};
use crate::promise::monitors::convergence::disks::{Difference, Disks};
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::{
    Act, ClientOperation, ClientWorkload, Coordinator, Intervention, ProtocolKind, Repair,
    Scenario, Settings,
};
use crate::trace::{Kind, Record, Seq};

mod disks;
#[cfg(test)]
mod tests;

/// What each disk holds, what keeps replicas from becoming equal, and the differences at the last rest.
#[derive(Debug)]
pub(crate) struct Convergence {
    partitions: usize,
    disks: Disks,
    /// The nodes that are down, as bits.
    down: u16,
    /// The nodes that are paused, as bits.
    paused: u16,
    /// Nodes whose disks may hold more than the records tell, as bits.
    uncertain: u16,
    faults: Faults,
    /// By node and partition: the entry that the node can't apply.
    stopped: Vec<Option<Position>>,
    /// Whether some write is a function, for which each replica may compute a different value.
    has_functions: bool,
    /// Whether a replica has evaluated such a function.
    has_evaluated: bool,
    /// Whether some repair mechanism is on.
    repair_is_on: bool,
    /// The change that turned repair on, if it was off at first.
    repair_enabled_at: Option<Seq>,
    repair_was_on_at_start: bool,
    /// For each script entry that changes the settings: its index, and whether repair is on after it.
    repair_changes: Vec<(u16, bool)>,
    /// The differences at the last rest: each write, and the replicas that missed it, as bits.
    last_differences: Vec<(WriteId, u16)>,
    times_tested: u32,
}

clone_in_place!(Convergence: partitions, disks, down, paused, uncertain, faults, stopped,
    has_functions, has_evaluated, repair_is_on, repair_enabled_at, repair_was_on_at_start,
    repair_changes, last_differences, times_tested);

/// A difference that will not go away.
#[derive(Clone, Debug)]
pub(crate) struct Finding {
    difference: Difference,
    rested: Seq,
    repair_enabled_at: Option<Seq>,
}

impl Convergence {
    pub fn new(scenario: &Scenario) -> Self {
        let structure = &scenario.structure;
        let by_arrival = scenario.settings.options.last_to_arrive;
        let has_repair = |settings: &Settings| {
            // A coordinating node keeps hints, and so does a sloppy quorum.
            structure.kind != ProtocolKind::Leaderless
                || by_arrival
                || structure.coordinator == Coordinator::Node
                || settings.repair != Repair::Off
                || settings.anti_entropy_us.is_some()
                || settings.sloppy
        };
        let repair_changes = scenario
            .script
            .iter()
            .filter_map(|entry| match &entry.intervention {
                Intervention::Set(settings) => Some((entry.entry, has_repair(settings))),
                _ => None,
            });
        let nodes = structure.replicas().chain(structure.helper_nodes()).count();
        let partitions = usize::from(structure.partitions);
        Convergence {
            partitions,
            disks: Disks::new(structure),
            down: 0,
            paused: 0,
            uncertain: 0,
            faults: Faults::default(),
            stopped: vec![None; nodes * partitions],
            has_functions: has_functions(scenario),
            has_evaluated: false,
            repair_is_on: has_repair(&scenario.settings),
            repair_enabled_at: None,
            repair_was_on_at_start: has_repair(&scenario.settings),
            repair_changes: repair_changes.collect(),
            last_differences: Vec::new(),
            times_tested: 0,
        }
    }

    /// Whether nothing keeps replicas from becoming equal.
    fn can_converge(&self) -> bool {
        let between_nodes =
            |from: Place, to: Place| matches!((from, to), (Place::Node(_), Place::Node(_)));
        let links = self.faults.links();
        self.down == 0
            && self.paused == 0
            && self.repair_is_on
            && !self.has_evaluated
            && self.stopped.iter().all(Option::is_none)
            && !links
                .iter()
                .any(|link| link.cut && between_nodes(link.from, link.to))
    }

    /// Compares the disks, and reports the first new difference.
    fn on_rested(&mut self, rested: Seq, findings: &mut Vec<Finding>) {
        if !self.can_converge() || self.disks.are_empty() {
            return;
        }
        let differences = self.disks.differences();
        let is_certain = |difference: &Difference| {
            difference.is_certain && self.uncertain & difference.missing_on == 0
        };
        if !differences.is_empty() && !differences.iter().any(is_certain) {
            return;
        }
        self.times_tested += 1;
        let is_new = |difference: &Difference| {
            let mut previous = self.last_differences.iter();
            let same_write = previous.find(|(write, _)| *write == difference.write);
            same_write.is_none_or(|(_, missing_on)| difference.missing_on & !missing_on != 0)
        };
        let first = differences
            .iter()
            .find(|difference| is_certain(difference) && is_new(difference));
        findings.extend(first.map(|difference| Finding {
            difference: difference.clone(),
            rested,
            repair_enabled_at: self.repair_enabled_at,
        }));
        let pairs = differences
            .iter()
            .map(|difference| (difference.write, difference.missing_on));
        self.last_differences = pairs.collect();
    }

    /// For each log of a replica, the entry that it can't apply.
    fn stopped_of(&mut self, node: NodeId) -> &mut [Option<Position>] {
        let first = usize::from(node.0) * self.partitions;
        &mut self.stopped[first..first + self.partitions]
    }
}

impl Monitor for Convergence {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::DISKS.union(RecordFilter::REST);

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let record = &records[0];
        match record.kind {
            Kind::Rested { .. } => return self.on_rested(record.seq, findings),
            Kind::Persisted {
                node,
                partition,
                position,
                ..
            } => {
                let stopped = &mut self.stopped_of(node)[usize::from(partition.0)];
                // A replica that has stopped applying had that entry on its disk before, and goes on storing later ones.
                *stopped = stopped.filter(|entry| position.index != entry.index);
            }
            Kind::Stopped {
                node,
                partition,
                position,
            } => self.stopped_of(node)[usize::from(partition.0)] = Some(position),
            Kind::Promoted {
                node, partition, ..
            } => self.stopped_of(node)[usize::from(partition.0)] = None,
            Kind::Crashed { node, disk_lost } => {
                self.down |= node.bit();
                // The records do not tell what the disk did while the replica was paused.
                self.uncertain |= self.paused & node.bit();
                self.paused &= !node.bit();
                if disk_lost {
                    self.uncertain &= !node.bit();
                }
            }
            Kind::Restored { node, .. } => self.uncertain &= !node.bit(),
            Kind::Restarted { node } => {
                self.down &= !node.bit();
                self.stopped_of(node).fill(None);
            }
            Kind::Paused { node } => self.paused |= node.bit(),
            Kind::Resumed { node } => self.paused &= !node.bit(),
            Kind::Cut { .. } | Kind::Healed { .. } => self.faults.follow_cuts(&record.kind),
            Kind::Evaluated { .. } => self.has_evaluated |= self.has_functions,
            Kind::Changed { script } => {
                let change = self
                    .repair_changes
                    .iter()
                    .find(|(entry, _)| *entry == script);
                let is_on = change.map_or(self.repair_is_on, |(_, is_on)| *is_on);
                if is_on && !self.repair_is_on && !self.repair_was_on_at_start {
                    self.repair_enabled_at = Some(record.seq);
                }
                self.repair_is_on = is_on;
            }
            _ => {}
        }
        self.disks.observe(records);
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let Finding {
            difference,
            rested,
            repair_enabled_at,
        } = finding;
        let names = ctx.names();
        let mut evidence: Vec<Seq> = difference.stored.to_vec();
        evidence.push(*rested);
        evidence.extend(repair_enabled_at);
        let mut what = words::write_label(difference.write).to_string();
        if let Some(invoked) = ctx.index.invoked(difference.write) {
            evidence.push(invoked);
            what = ctx.describe_write(difference.write, invoked);
        }
        let cause = MissingCause::find(ctx, finding);
        evidence.extend(&cause.evidence);
        let on_disk = |seq: &Seq| match ctx.kind(*seq)? {
            Kind::Persisted { node, .. } | Kind::Stored { node, .. } => Some(names.node(node)),
            _ => None,
        };
        let holders: Vec<&str> = difference.stored.iter().filter_map(on_disk).collect();
        let (holder_count, holders) = (holders.len(), words::listed(&holders));
        // The sentence can only name replicas that the evidence names. A replica that never sent a message
        // can't be named.
        let mut lacking: Vec<&str> = Vec::new();
        let mut unnamed = 0;
        for node in missing_nodes(difference) {
            let is_named = cause
                .evidence
                .iter()
                .any(|seq| ctx.record_names_node(*seq, node));
            let message = if is_named {
                None
            } else {
                ctx.last_message_from(node, *rested)
            };
            if is_named || message.is_some() {
                lacking.push(names.node(node))
            } else {
                unnamed += 1
            }
            evidence.extend(message);
        }
        let starts_with_name = !lacking.is_empty();
        let lacking_count = lacking.len() + unnamed;
        match unnamed {
            0 => {}
            1 => lacking.push(tr!("another copy")),
            _ => lacking.push(tr!(context: "other copies, at the end of a list", "others")),
        }
        let lacking = words::listed(&lacking);
        let mut title = trn!(
            lacking_count,
            "{lacking} stays different from {holders}",
            "{lacking} stay different from {holders}"
        );
        // Only a title that does not begin with a name needs a capital letter.
        if !starts_with_name {
            title = capitalised(&title);
        }
        let mut sentence = String::new();
        if let Some(Record {
            at,
            kind: Kind::Rested { since },
            ..
        }) = ctx.record(*rested)
        {
            let (time, cause) = (words::time(*at), &cause.clause);
            sentence = if at == since {
                trn!(
                    holder_count,
                    "By {time} the replicas had come to rest, all of them up and no link between them cut. \
                     {holders} held {what}, {lacking} did not{cause}.",
                    "By {time} the replicas had come to rest, all of them up and no link between them cut. \
                     {holders} held {what}, {lacking} did not{cause}."
                )
            } else {
                trn!(
                    holder_count,
                    "By {time} nothing had changed for {duration}, with all replicas up and no link between them cut. \
                     {holders} held {what}, {lacking} did not{cause}.",
                    "By {time} nothing had changed for {duration}, with all replicas up and no link between them cut. \
                     {holders} held {what}, {lacking} did not{cause}.",
                    duration = words::duration(at.since_us(*since)),
                )
            };
        }
        Violation::new(
            Promise::Convergence,
            *rested,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }
}

/// Whether a client may write the result of a function.
fn has_functions(scenario: &Scenario) -> bool {
    let is_call = |act: &Act| matches!(act.operation, ClientOperation::Write(_, Change::Call(_)));
    let in_steps = scenario.clients.iter().any(|plan| match &plan.workload {
        ClientWorkload::Steps(steps) => steps.iter().any(|step| is_call(&step.act)),
        ClientWorkload::Random { .. } => false,
    });
    in_steps
        || scenario.script.iter().any(
            |entry| matches!(&entry.intervention, Intervention::Do { act, .. } if is_call(act)),
        )
}

/// The replicas that miss a write.
fn missing_nodes(difference: &Difference) -> impl Iterator<Item = NodeId> {
    let missing_on = difference.missing_on;
    (0..16)
        .map(NodeId)
        .filter(move |node| missing_on & node.bit() != 0)
}

/// Why a replica will never get a write: a clause that begins with a colon, or nothing.
#[derive(Default)]
struct MissingCause {
    clause: String,
    evidence: Vec<Seq>,
}

impl MissingCause {
    /// Finds the cause for the first replica that misses the write.
    fn find(ctx: &Context<'_>, finding: &Finding) -> Self {
        let Finding {
            difference, rested, ..
        } = finding;
        let invoked = ctx.index.invoked(difference.write);
        let (Some((_, key, _)), Some(node)) = (
            invoked.and_then(|invoked| ctx.invoked_write(invoked)),
            missing_nodes(difference).next(),
        ) else {
            return MissingCause::default();
        };
        let missing = MissingWrite {
            write: difference.write,
            key,
            version: difference.version,
        };
        match Cause::find(ctx, node, missing, *rested) {
            // These causes are only temporary, so they do not explain a lasting difference.
            Cause::Unknown
            | Cause::NotSent
            | Cause::Blocked(_)
            | Cause::NotStored
            | Cause::InFlight { .. }
            | Cause::Gap { .. }
            | Cause::Persisting { .. }
            | Cause::NotShown { .. }
            | Cause::Backlog { .. }
            | Cause::Stopped { .. }
            | Cause::QueuedWhilePaused { .. } => return MissingCause::default(),
            _ => {}
        }
        let lookup = Lookup { node, seq: *rested };
        let replicas = StaleReplicas::single(ctx, lookup, missing);
        let Some(clause) = replicas.describe_causes(ctx, missing, RelativeTo::LastEvent) else {
            return MissingCause::default();
        };
        let clause = words::cause_at_end(Some(clause));
        let mut evidence: Vec<Seq> = replicas.evidence().collect();
        // If the clause tells of a crash, the evidence must show the restart too.
        let restarts = evidence.iter().filter_map(|seq| ctx.restart_after(*seq));
        let restarts: Vec<Seq> = restarts.collect();
        evidence.extend(restarts);
        MissingCause { clause, evidence }
    }
}

impl Context<'_> {
    /// Whether a record of the evidence names a node.
    fn record_names_node(&self, seq: Seq, node: NodeId) -> bool {
        self.record(seq).is_some_and(|record| match record.kind {
            Kind::Sent { from, to, .. } => [from, to].contains(&Place::Node(node)),
            Kind::HintKept {
                node: keeper, home, ..
            }
            | Kind::HintGone {
                node: keeper, home, ..
            } => [keeper, home].contains(&node),
            Kind::Crashed { node: subject, .. }
            | Kind::Restored { node: subject, .. }
            | Kind::Restarted { node: subject }
            | Kind::Promoted { node: subject, .. }
            | Kind::Discarded { node: subject, .. }
            | Kind::Persisted { node: subject, .. }
            | Kind::Stored { node: subject, .. } => subject == node,
            _ => false,
        })
    }

    /// The last message that a replica sent before a record.
    fn last_message_from(&self, node: NodeId, before: Seq) -> Option<Seq> {
        let end = self.trace.partition_point(|record| record.seq < before);
        let is_from_node = |record: &&Record| match record.kind {
            Kind::Sent { from, .. } => from == Place::Node(node),
            _ => false,
        };
        let mut records = self.trace[..end].iter().rev().take(STEPS_MAX);
        records.find(is_from_node).map(|record| record.seq)
    }

    /// If the record is a crash, the restart after it.
    fn restart_after(&self, crashed: Seq) -> Option<Seq> {
        let Kind::Crashed { node, .. } = self.kind(crashed)? else {
            return None;
        };
        let from = self.trace.partition_point(|record| record.seq < crashed);
        let mut after = self.trace[from..].iter();
        let restarted = after.find(|record| record.kind == Kind::Restarted { node });
        restarted.map(|record| record.seq)
    }
}

#[rustfmt::skip]
impl Declared for Convergence {
    const PROMISE: Declaration = Declaration {
        title: msg!("Convergence"),
        meaning: msg!("When nothing new happens, all copies become equal."),
        term: GlossaryEntry {
            id: "convergence", name: msg!(context: "term", "convergence"), aliases: &["converge", "converges"],
            definition: msg!("If nobody writes any more and nothing is broken, all replicas end up with the same data. The promise says neither when, nor which data."),
        },
        tested_by: "The cluster comes to rest after a write, while all replicas are up and can reach each other.",
        details: &[
            "The cluster rests when no data is on its way, and no disk has changed for as long as a resend, an election, a hint or a round of anti-entropy may take.",
            "If replicas evaluate functions in statements by themselves, or if there is no repair at all, nothing is promised.",
            "With read repair alone it is promised, and broken for keys that nobody reads.",
        ],
        source: Some("Vogels, “Eventually consistent” (2009)"),
        story: "repaired-only-where-read",
        harm: msg!("Nothing happens any more, but the copies are still different."),
        harm_to_reader: None,
        counted: ["time", "times"],
        tally: "still different {share} when all was quiet",
        fixes: &[
            ("logical_rows", msg!("Each copy gets the finished rows from the leader, and calculates nothing itself.")),
            ("anti_entropy", msg!("Copies compare their data until they all have the same.")),
            ("write_back", msg!("A read repairs all copies of what it returns. Data that nobody reads stays as it is.")),
            ("repair_contacted", msg!("A read repairs only the copies that answered. Data that nobody reads stays as it is.")),
            ("higher_w", msg!("W copies have a write that is “done”. The others may miss it for ever.")),
            ("strict_quorum", msg!("No copy depends on a hint, which may be deleted too early.")),
            ("longer_hints", msg!("A copy that was away gets the writes that it missed, if it is back in time and the node with the hints still works.")),
            ("all_to_all", msg!("Each leader sends its writes directly to every other leader.")),
            ("merge", msg!("The same writes give the same value, in any order.")),
            ("highest_version", msg!("The versions decide, and not the order in which the writes arrive.")),
            ("last_write_wins", msg!("The timestamps decide, and not the order in which the writes arrive.")),
            ("edit_wins", msg!("The revisions decide, and not the order in which the writes arrive.")),
            ("home_region", msg!("The same leader takes all writes of a key, so there is only one order.")),
            ("dotted", msg!("Copies that have the same versions show the same siblings.")),
        ],
        search: None,
    };
}
