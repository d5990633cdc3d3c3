//! Convergence: if nothing new happens, all copies become equal.
//!
//! The promise is broken if replicas differ although nothing keeps them from becoming equal: all nodes are
//! up, no link between them is cut, repair is on, every replica computes the same values, and the cluster
//! rests. It rests at [`Kind::Rested`]: no client waits, no data is on the wire, and nothing has changed for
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
//! - without any repair, unless the last to arrive wins: then copies differ even if every message arrives,
//! - after a replica has evaluated a function itself,
//! - if the only difference is on a disk whose content the records do not tell (the replica crashed while it
//!   was paused, or before a truncation had reached its disk).
//!
//! Vogels, "Eventually consistent" (2009): "if no new updates are made, eventually all accesses will return
//! the last updated value".

use text::language::capital;
use text::{msg, tr, trn};

use crate::faults::Faults;
use crate::primitives::ids::{Change, NodeId, Place, Position, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry};
use crate::promise::explain::answer::Lacking;
use crate::promise::explain::cause::{Cause, Missing, Since};
use crate::promise::explain::evidence::{Look, in_order};
use crate::promise::explain::words;
use crate::promise::monitors::convergence::disks::{Apart, Disks};
use crate::promise::{Case, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::{
    Act, ClientOperation, Coordinator, Does, Intervention, ProtocolKind, Repair, Scenario, Settings,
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
    /// Nodes that are down or paused, as bits.
    away: u16,
    paused: u16,
    /// Nodes whose disks may hold more than the records tell, as bits.
    unsure: u16,
    faults: Faults,
    /// By node and partition: the entry that the node can't apply.
    stopped: Vec<Option<Position>>,
    /// Whether some write is a function, for which each replica may compute a different value.
    has_functions: bool,
    has_evaluated: bool,
    repairs: bool,
    /// The change that turned repair on, if it was off at first.
    repairs_since: Option<Seq>,
    repaired_at_first: bool,
    /// By entry of the script: whether repair is on after it.
    changes: Vec<(u16, bool)>,
    /// The differences at the last rest.
    apart: Vec<(WriteId, u16)>,
    checked: u32,
}

clone_in_place!(Convergence: partitions, disks, away, paused, unsure, faults, stopped,
    has_functions, has_evaluated, repairs, repairs_since, repaired_at_first, changes, apart, checked);

/// A difference that will not go away.
#[derive(Clone, Debug)]
pub(crate) struct Finding {
    apart: Apart,
    rested: Seq,
    repairs_since: Option<Seq>,
}

impl Convergence {
    /// A monitor that has seen nothing yet.
    pub fn new(scenario: &Scenario) -> Self {
        let structure = &scenario.structure;
        let by_arrival = scenario.settings.options.last_to_arrive;
        let repairs = |settings: &Settings| {
            structure.kind != ProtocolKind::Leaderless
                || by_arrival
                || structure.coordinator == Coordinator::Node
                || settings.repair != Repair::Off
                || settings.anti_entropy_us.is_some()
                || settings.sloppy
        };
        let changes = scenario
            .script
            .iter()
            .filter_map(|entry| match &entry.does {
                Intervention::Set(settings) => Some((entry.entry, repairs(settings))),
                _ => None,
            });
        let nodes = structure.replicas().chain(structure.extras()).count();
        let partitions = usize::from(structure.partitions);
        Convergence {
            partitions,
            disks: Disks::new(structure),
            away: 0,
            paused: 0,
            unsure: 0,
            faults: Faults::default(),
            stopped: vec![None; nodes * partitions],
            has_functions: has_functions(scenario),
            has_evaluated: false,
            repairs: repairs(&scenario.settings),
            repairs_since: None,
            repaired_at_first: repairs(&scenario.settings),
            changes: changes.collect(),
            apart: Vec::new(),
            checked: 0,
        }
    }

    /// Whether nothing keeps replicas from becoming equal.
    fn is_well(&self) -> bool {
        let between_nodes =
            |one: Place, other: Place| matches!((one, other), (Place::Node(_), Place::Node(_)));
        let links = self.faults.links();
        self.away | self.paused == 0
            && self.repairs
            && !self.has_evaluated
            && self.stopped.iter().all(Option::is_none)
            && !links
                .iter()
                .any(|link| link.cut && between_nodes(link.from, link.to))
    }

    fn rest(&mut self, rested: Seq, found: &mut Vec<Finding>) {
        if !self.is_well() || self.disks.are_empty() {
            return;
        }
        let apart = self.disks.apart();
        let is_certain = |apart: &Apart| apart.is_certain && self.unsure & apart.lacking == 0;
        if !apart.is_empty() && !apart.iter().any(is_certain) {
            return;
        }
        self.checked += 1;
        let is_new = |apart: &Apart| {
            let mut before = self.apart.iter();
            let there = before.find(|(write, _)| *write == apart.write);
            there.is_none_or(|(_, lacking)| apart.lacking & !lacking != 0)
        };
        let first = apart
            .iter()
            .find(|apart| is_certain(apart) && is_new(apart));
        found.extend(first.map(|apart| Finding {
            apart: apart.clone(),
            rested,
            repairs_since: self.repairs_since,
        }));
        let pairs = apart.iter().map(|apart| (apart.write, apart.lacking));
        self.apart = pairs.collect();
    }

    /// For each log of a replica, the entry that it can't apply.
    fn stopped_of(&mut self, node: NodeId) -> &mut [Option<Position>] {
        let first = usize::from(node.0) * self.partitions;
        &mut self.stopped[first..first + self.partitions]
    }
}

impl Monitor for Convergence {
    type Finding = Finding;
    const HEARS: RecordFilter = RecordFilter::DISKS.and(RecordFilter::REST);

    fn observe(&mut self, what: &[Record], found: &mut Vec<Finding>) {
        let record = &what[0];
        match record.kind {
            Kind::Rested { .. } => return self.rest(record.seq, found),
            Kind::Persisted {
                node,
                partition,
                position,
                ..
            } => {
                let stopped = &mut self.stopped_of(node)[usize::from(partition.0)];
                // A replica that has stopped applying had that entry on its disk before, and goes on storing later ones.
                *stopped = stopped.filter(|at| position.index != at.index);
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
                self.away |= node.bit();
                // The records do not tell what the disk did while the replica was paused.
                self.unsure |= self.paused & node.bit();
                self.paused &= !node.bit();
                if disk_lost {
                    self.unsure &= !node.bit();
                }
            }
            Kind::Restored { node, .. } => self.unsure &= !node.bit(),
            Kind::Restarted { node } => {
                self.away &= !node.bit();
                self.stopped_of(node).fill(None);
            }
            Kind::Paused { node } => self.paused |= node.bit(),
            Kind::Resumed { node } => self.paused &= !node.bit(),
            Kind::Cut { .. } | Kind::Healed { .. } => self.faults.follow_cuts(&record.kind),
            Kind::Evaluated { .. } => self.has_evaluated |= self.has_functions,
            Kind::Changed { script } => {
                let change = self.changes.iter().find(|(entry, _)| *entry == script);
                let repairs = change.map_or(self.repairs, |(_, repairs)| *repairs);
                if repairs && !self.repairs && !self.repaired_at_first {
                    self.repairs_since = Some(record.seq);
                }
                self.repairs = repairs;
            }
            _ => {}
        }
        self.disks.observe(what);
    }

    fn checked(&self) -> u32 {
        self.checked
    }

    fn explain(&self, finding: &Finding, case: &Case<'_>) -> Violation {
        let Finding {
            apart,
            rested,
            repairs_since,
        } = finding;
        let names = case.names();
        let mut evidence: Vec<Seq> = apart.held.to_vec();
        evidence.push(*rested);
        evidence.extend(repairs_since);
        let mut what = words::chip(apart.write).to_string();
        if let Some(invoked) = case.index.invoked(apart.write) {
            evidence.push(invoked);
            what = case.write_in_words(apart.write, invoked);
        }
        let cause = MissingCause::of(case, finding);
        evidence.extend(&cause.evidence);
        let on_disk = |seq: &Seq| match case.record(*seq)?.kind {
            Kind::Persisted { node, .. } | Kind::Stored { node, .. } => Some(names.node(node)),
            _ => None,
        };
        let holders: Vec<&str> = apart.held.iter().filter_map(on_disk).collect();
        let (holder_count, holders) = (holders.len(), words::listed(&holders));
        // The sentence can only name replicas that the evidence names. A replica that never sent a message
        // can't be named.
        let mut lacking: Vec<&str> = Vec::new();
        let mut unnamed = 0;
        for node in lacking_nodes(apart) {
            let is_named = cause.evidence.iter().any(|seq| case.names_node(*seq, node));
            let says = if is_named {
                None
            } else {
                case.says_something(node, *rested)
            };
            if is_named || says.is_some() {
                lacking.push(names.node(node))
            } else {
                unnamed += 1
            }
            evidence.extend(says);
        }
        let is_named = !lacking.is_empty();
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
        if !is_named {
            title = capital(&title);
        }
        let mut sentence = String::new();
        if let Some(Record {
            at,
            kind: Kind::Rested { since },
            ..
        }) = case.record(*rested)
        {
            let (time, cause) = (words::moment(*at), &cause.clause);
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
                    duration = words::span(at.since_us(*since)),
                )
            };
        }
        Violation::new(
            Promise::Convergence,
            *rested,
            in_order(evidence),
            title,
            sentence,
        )
    }
}

/// Whether a client may write the result of a function.
fn has_functions(scenario: &Scenario) -> bool {
    let is_call = |act: &Act| matches!(act.deed, ClientOperation::Write(_, Change::Call(_)));
    let listed = scenario.clients.iter().any(|plan| match &plan.does {
        Does::Steps(steps) => steps.iter().any(|step| is_call(&step.act)),
        Does::Random { .. } => false,
    });
    listed
        || scenario
            .script
            .iter()
            .any(|entry| matches!(&entry.does, Intervention::Do { act, .. } if is_call(act)))
}

/// The replicas that miss a write.
fn lacking_nodes(apart: &Apart) -> impl Iterator<Item = NodeId> {
    let lacking = apart.lacking;
    (0..16)
        .map(NodeId)
        .filter(move |node| lacking & node.bit() != 0)
}

/// Why a replica will never get a write: a clause that begins with a colon, or nothing.
#[derive(Default)]
struct MissingCause {
    clause: String,
    evidence: Vec<Seq>,
}

impl MissingCause {
    /// Explains this for the first replica that misses the write.
    fn of(case: &Case<'_>, finding: &Finding) -> Self {
        let Finding { apart, rested, .. } = finding;
        let invoked = case.index.invoked(apart.write);
        let (Some((_, key, _)), Some(node)) = (
            invoked.and_then(|invoked| case.write(invoked)),
            lacking_nodes(apart).next(),
        ) else {
            return MissingCause::default();
        };
        let missing = Missing {
            write: apart.write,
            key,
            version: apart.version,
        };
        match Cause::of(case, node, missing, *rested) {
            // These causes are only temporary, so they do not explain a lasting difference.
            Cause::Untold
            | Cause::NotSent
            | Cause::Hindered(_)
            | Cause::NotStored
            | Cause::InFlight { .. }
            | Cause::Gap { .. }
            | Cause::Persisting { .. }
            | Cause::NotShown { .. }
            | Cause::Backlog { .. }
            | Cause::Stopped { .. }
            | Cause::Waited { .. } => return MissingCause::default(),
            _ => {}
        }
        let look = Look {
            node,
            served: *rested,
        };
        let lacking = Lacking::at(case, look, missing);
        let Some(clause) = lacking.describe_causes(case, missing, Since::JustTold) else {
            return MissingCause::default();
        };
        let clause = words::cause_at_end(Some(clause));
        let mut evidence: Vec<Seq> = lacking.evidence().collect();
        // If the clause tells of a crash, the evidence must show the restart too.
        let restarts = evidence.iter().filter_map(|seq| case.started_again(*seq));
        let restarts: Vec<Seq> = restarts.collect();
        evidence.extend(restarts);
        MissingCause { clause, evidence }
    }
}

impl Case<'_> {
    /// Whether a record of the evidence names a node.
    fn names_node(&self, seq: Seq, node: NodeId) -> bool {
        self.record(seq).is_some_and(|record| match record.kind {
            Kind::Sent { from, to, .. } => [from, to].contains(&Place::Node(node)),
            Kind::HintKept { node: at, home, .. } | Kind::HintGone { node: at, home, .. } => {
                [at, home].contains(&node)
            }
            Kind::Crashed { node: of, .. }
            | Kind::Restored { node: of, .. }
            | Kind::Restarted { node: of }
            | Kind::Promoted { node: of, .. }
            | Kind::Discarded { node: of, .. }
            | Kind::Persisted { node: of, .. }
            | Kind::Stored { node: of, .. } => of == node,
            _ => false,
        })
    }

    /// The last message that a replica sent before a record.
    fn says_something(&self, node: NodeId, before: Seq) -> Option<Seq> {
        let end = self.trace.partition_point(|record| record.seq < before);
        let from_it = |record: &&Record| match record.kind {
            Kind::Sent { from, .. } => from == Place::Node(node),
            _ => false,
        };
        let mut records = self.trace[..end].iter().rev().take(LOOK_BACK);
        records.find(from_it).map(|record| record.seq)
    }

    /// If the record is a crash, the restart after it.
    fn started_again(&self, crashed: Seq) -> Option<Seq> {
        let Kind::Crashed { node, .. } = self.record(crashed)?.kind else {
            return None;
        };
        let from = self.trace.partition_point(|record| record.seq < crashed);
        let mut after = self.trace[from..].iter();
        let restarted = after.find(|record| record.kind == Kind::Restarted { node });
        restarted.map(|record| record.seq)
    }
}

/// The largest number of records that one look back visits.
const LOOK_BACK: usize = 4_000;

#[rustfmt::skip]
impl Declared for Convergence {
    const PROMISE: Declaration = Declaration {
        title: msg!("Convergence"),
        meaning: msg!("When nothing new happens, all copies become equal."),
        term: GlossaryEntry {
            id: "convergence", name: msg!(context: "term", "convergence"), also: &["converge", "converges"],
            means: msg!("If nobody writes any more and nothing is broken, all replicas end up with the same data. The promise says neither when, nor which data."),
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
