//! Bounded staleness: no answer is staler than its read path's budget allows.
//!
//! An answer breaks it if, when the replica answered, it missed an acknowledged write to the key that was
//! older than the path allows, or more acknowledged writes to the key than the path allows. This is per key:
//! writes to other keys do not make an answer staler.
//!
//! *Acknowledged* means that a leader or coordinator has said "done", even if the client has not heard it
//! yet. From then on a write always counts, even if a failover loses it. An answer does not miss a write if
//! it shows one that equals or supersedes it; of siblings, one is enough.
//!
//! *When the replica answered* is the moment when it looked the key up. If a leaderless read asks several
//! copies, the first lookup counts: the answer may miss a write that was acknowledged after that.
//!
//! *The budget* is that of the read's path when the read began. If the scenario defines read paths, they
//! apply to all reads, wherever they are sent. The router of the policy `lag_budget` only tries to keep the
//! budget, with the lag that replicas last reported. If the scenario defines no paths, that policy has a path
//! of its own. Other policies promise nothing, so the promise stays unknown.
//!
//! The monitor keeps each key's writes in the order of their `Acknowledged` records, and the budget and lookups (`Served`) of
//! each open read. On `Saw`, binary searches find the writes that were acknowledged before the lookup, and those of them that
//! were already older than the budget. It reports a violation if the answer misses one of the old writes, or more writes in
//! all than the budget allows.
//!
//! An answer counts as tested if it could have broken the promise: there was an acknowledged write older than
//! the path allows, or more of them than it allows.
//!
//! A *read path* is a named kind of read with a budget. *Siblings* are concurrent values of a key. A `Seq` is the number of a trace
//! record.

use smallvec::SmallVec;
use text::language::tr_name;
use text::{msg, tr, trn};

use crate::primitives::ids::{ClientId, Held, KeyId, NodeId, OpId, Vector, Version, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry, WRONG_ANSWER};
use crate::promise::explain::cause::RelativeTo;
use crate::promise::explain::lookups::Lookup;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::StaleReplicas;
use crate::promise::explain::{sorted_unique, words};
use crate::promise::monitors::bounded_staleness::budgets::{Budget, Budgets};
use crate::promise::read_value::{self, SawRange};
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Record, Seq};

mod budgets;
#[cfg(test)]
mod tests;

/// How many missing writes a sentence names at most.
const NAMED_MAX: usize = 3;

/// The acknowledged writes of each key, and each open read with its budget and lookups.
#[derive(Clone, Debug)]
pub(crate) struct BoundedStaleness {
    budgets: Budgets,
    /// By client: its open read, if that has a budget.
    reads: Vec<Option<OpenRead>>,
    /// By client: each lookup of a key for its open read, in order.
    lookups: Vec<Vec<ServedKey>>,
    /// By write id, from 1: its key and invocation, until it is acknowledged.
    unacked: Vec<Option<(KeyId, Seq)>>,
    /// By key: the acknowledged writes, in order.
    acked: Vec<Vec<Acked>>,
    times_tested: u32,
}

/// An open read.
#[derive(Clone, Copy, Debug)]
struct OpenRead {
    op: OpId,
    invoked: Seq,
    budget: Budget,
}

/// A replica's lookup of a key.
#[derive(Clone, Copy, Debug)]
struct ServedKey {
    node: NodeId,
    key: KeyId,
    held: Held,
    seq: Seq,
    at: SimTime,
}

/// An acknowledged write.
#[derive(Clone, Copy, Debug)]
struct Acked {
    write: WriteId,
    version: Version,
    invoked: Seq,
    seq: Seq,
    at: SimTime,
    /// The newest version among this write and all earlier ones, if versions have one order.
    newest: Option<Version>,
    /// With version vectors: a vector that covers this write and all earlier ones, and perhaps more.
    dots: Vector,
}

/// An answer that was too stale.
#[derive(Clone, Debug)]
pub(crate) struct Finding {
    /// The invocation of the read.
    read: Seq,
    key: KeyId,
    budget: Budget,
    lookup: ServedKey,
    shown: SawRange,
    /// The missed writes that prove it: a single one that is too old, or one more than the budget allows.
    missing: SmallVec<Acked, 1>,
}

impl BoundedStaleness {
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, keys) = (scenario.clients.len(), usize::from(scenario.structure.keys));
        BoundedStaleness {
            budgets: Budgets::new(scenario),
            reads: vec![None; clients],
            lookups: vec![Vec::new(); clients],
            unacked: Vec::new(),
            acked: vec![Vec::new(); keys],
            times_tested: 0,
        }
    }

    fn on_invoked(&mut self, op: OpId, action: Action, record: &Record) {
        let client = usize::from(op.client.0);
        self.reads[client] = None;
        match action {
            Action::Read { .. } => {
                self.lookups[client].clear();
                let budget = self.budgets.of_read(op, record.at);
                self.reads[client] = budget.map(|budget| OpenRead {
                    op,
                    invoked: record.seq,
                    budget,
                });
            }
            Action::Write { write, key, .. } => {
                let number = write.0 as usize;
                if self.unacked.len() < number {
                    self.unacked.resize(number, None);
                }
                self.unacked[number - 1] = Some((key, record.seq));
            }
        }
    }

    /// Handles an acknowledgement by a leader or coordinator. Only the first one of a write counts.
    fn on_acknowledged(&mut self, write: WriteId, version: Version, record: &Record) {
        let unacked = self.unacked.get_mut(write.0 as usize - 1);
        let Some((key, invoked)) = unacked.and_then(Option::take) else {
            return;
        };
        let acked = &mut self.acked[usize::from(key.0)];
        let (newest, mut dots) = match acked.last() {
            Some(last) => (last.newest, last.dots),
            None => (None, Vector::default()),
        };
        // A repeated request with the same idempotency key is not another write.
        if newest.is_some_and(|newest| newest.covers(&version))
            && acked.iter().any(|acked| acked.version == version)
        {
            return;
        }
        let newest = match version {
            Version::Dotted { dot, .. } => {
                dots.cover(dot);
                newest
            }
            _ => newest
                .filter(|newest| newest.covers(&version))
                .or(Some(version)),
        };
        acked.push(Acked {
            write,
            version,
            invoked,
            seq: record.seq,
            at: record.at,
            newest,
            dots,
        });
    }

    /// Checks what a read returned for one key against the read's budget.
    fn check_answer(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let Kind::Saw {
            op,
            key,
            from,
            held,
        } = records[0].kind
        else {
            return;
        };
        let client = usize::from(op.client.0);
        let Some(read) = self.reads[client].filter(|read| read.op == op) else {
            return;
        };
        let mut lookups = self.lookups[client]
            .iter()
            .filter(|lookup| lookup.key == key);
        // If a request arrives twice, the replica answers twice. It may even look the key up again after the
        // answer.
        let lookup = if read.budget.is_single_replica {
            lookups.find(|lookup| lookup.node == from && lookup.held == held)
        } else {
            lookups.next()
        };
        let Some(lookup) = lookup.copied() else {
            return;
        };
        let acked = &self.acked[usize::from(key.0)];
        let acked = &acked[..acked.partition_point(|acked| acked.seq < lookup.seq)];
        let overdue = read.budget.max_us.map_or(0, |max_us| {
            acked.partition_point(|acked| lookup.at.since_us(acked.at) > max_us)
        });
        let max_entries = read
            .budget
            .max_entries
            .map(|max_entries| max_entries as usize);
        let too_many = max_entries.is_some_and(|max_entries| acked.len() > max_entries);
        if overdue == 0 && !too_many {
            return;
        }
        self.times_tested += 1;
        let answer = ReadResult::new(records);
        let mut missing: SmallVec<Acked, 1> = SmallVec::new();
        if !answer.has_all(&acked[..overdue]) {
            missing.extend(answer.missed(&acked[..overdue]).next());
        } else if let Some(max_entries) = max_entries
            && too_many
            && !answer.has_all(acked)
        {
            missing.extend(answer.missed(acked).take(max_entries + 1));
            if missing.len() <= max_entries {
                missing.clear();
            }
        }
        if !missing.is_empty() {
            findings.push(Finding {
                read: read.invoked,
                key,
                budget: read.budget,
                lookup,
                shown: SawRange::new(records),
                missing,
            });
        }
    }
}

/// What a read returned for a key.
struct ReadResult<'a> {
    saw_records: &'a [Record],
    /// Dots that the answer certainly has. Whether it has others is checked one by one.
    dots: Vector,
}

impl<'a> ReadResult<'a> {
    fn new(saw_records: &'a [Record]) -> Self {
        let mut dots = Vector::default();
        let versions = || read_value::held(saw_records).filter_map(|held| held.version);
        for version in versions() {
            if let Version::Dotted { seen, .. } = version {
                dots.join(&seen);
            }
        }
        for version in versions() {
            if let Version::Dotted { dot, .. } = version
                && dots.0[usize::from(dot.node.0)] + 1 == dot.counter
            {
                dots.cover(dot);
            }
        }
        ReadResult { saw_records, dots }
    }

    /// Whether the read misses none of these writes.
    fn has_all(&self, acked: &[Acked]) -> bool {
        let Some(last) = acked.last() else {
            return true;
        };
        match last.newest {
            Some(newest) => read_value::covers(self.saw_records, newest),
            None => self.dots.covers_all(&last.dots) || self.missed(acked).next().is_none(),
        }
    }

    /// The writes among these that the read misses.
    fn missed(&self, acked: &[Acked]) -> impl Iterator<Item = Acked> {
        // If versions have one order, the answer misses nothing as long as it covers the newest write so far.
        let is_covered = |acked: &Acked| {
            let newest = acked.newest;
            newest.is_some_and(|newest| read_value::covers(self.saw_records, newest))
        };
        let rest = acked[acked.partition_point(is_covered)..].iter();
        rest.filter(|acked| !read_value::covers(self.saw_records, acked.version))
            .copied()
    }
}

impl Monitor for BoundedStaleness {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS
        .union(RecordFilter::ACKS)
        .union(RecordFilter::SERVED);

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        if self.is_idle() {
            return;
        }
        let record = &records[0];
        match record.kind {
            Kind::Invoked { op, action } => self.on_invoked(op, action, record),
            Kind::Acknowledged { write, version, .. } => {
                self.on_acknowledged(write, version, record)
            }
            Kind::Served {
                node,
                op,
                key,
                held,
            } => {
                let client = usize::from(op.client.0);
                if self.reads[client].is_some_and(|read| read.op == op) {
                    self.lookups[client].push(ServedKey {
                        node,
                        key,
                        held,
                        seq: record.seq,
                        at: record.at,
                    });
                }
            }
            Kind::Saw { .. } => self.check_answer(records, findings),
            Kind::Ended { op, .. } => {
                let read = &mut self.reads[usize::from(op.client.0)];
                *read = read.filter(|read| read.op != op);
            }
            _ => {}
        }
    }

    fn is_idle(&self) -> bool {
        !self.budgets.are_set()
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let Finding {
            read,
            key,
            budget,
            lookup,
            shown,
            ref missing,
        } = *finding;
        let (names, oldest) = (ctx.names(), missing[0]);
        let missing_write = MissingWrite {
            write: oldest.write,
            key,
            version: oldest.version,
        };
        let served = Lookup {
            node: lookup.node,
            seq: lookup.seq,
        };
        let stale_replicas = StaleReplicas::single(ctx, served, missing_write);
        let reader = match ctx.kind(read) {
            Some(Kind::Invoked { op, .. }) => names.client(op.client),
            _ => "",
        };
        let (acker, writer) = match ctx.kind(oldest.seq) {
            Some(Kind::Acknowledged { node, op, .. }) => (node, op.client),
            _ => (lookup.node, ClientId(0)),
        };
        let (key, node) = (names.key(key), names.node(lookup.node));
        let path = path_name(ctx.scenario, budget.path);
        let saw = words::held_values(names, ctx.values(shown));
        let answered = if budget.is_single_replica {
            tr!("{node} answered {reader}’s read of {key} with {saw}")
        } else {
            tr!("{reader}’s read of {key} came to {node} first, and was answered with {saw}")
        };
        let mut clause = match budget.max_us {
            Some(max_us) if lookup.at.since_us(oldest.at) > max_us => tr!(
                "{replica} said “done” to {writer}’s {write} at {time}. {duration} later {answered}, though this kind of read (“{path}”) may be at most {limit} late",
                replica = names.node(acker),
                writer = names.client(writer),
                write = ctx.describe_write(oldest.write, oldest.invoked),
                time = words::time(oldest.at),
                duration = words::duration(lookup.at.since_us(oldest.at)),
                limit = words::duration(max_us)
            ),
            _ => {
                let allowed = missing.len() - 1;
                let labels: Vec<String> = missing
                    .iter()
                    .take(NAMED_MAX)
                    .map(|acked| words::write_label(acked.write).to_string())
                    .collect();
                let mut labels: Vec<&str> = labels.iter().map(String::as_str).collect();
                if missing.len() > NAMED_MAX {
                    labels.push(tr!(context: "other writes, at the end of a list", "others"));
                }
                trn!(
                    missing.len(),
                    "At {time} {answered}, without {writes}, for which “done” had been said, though this kind of read \
                     (“{path}”) may miss at most {some_writes}",
                    "At {time} {answered}, without {writes}, for which “done” had been said, though this kind of read \
                     (“{path}”) may miss at most {some_writes}",
                    time = words::time(lookup.at),
                    writes = words::listed(&labels),
                    some_writes = trn!(allowed, "{allowed} write", "{allowed} writes"),
                )
            }
        };
        if let Some(cause) =
            stale_replicas.describe_causes(ctx, missing_write, RelativeTo::LastEvent)
        {
            clause = words::with_cause(&clause, &cause);
        }
        let mut evidence = vec![read, lookup.seq];
        evidence.extend(missing.iter().flat_map(|acked| [acked.invoked, acked.seq]));
        evidence.extend(stale_replicas.evidence().chain(shown.seqs()));
        Violation::new(
            Promise::BoundedStaleness,
            shown.last,
            sorted_unique(evidence),
            tr!("{reader} read a value of “{key}” that was too old"),
            words::full_stop(&clause),
        )
    }
}

/// The name of a read path, which can't change during a run.
fn path_name(scenario: &Scenario, path: u8) -> &str {
    let path = scenario.settings.paths.get(usize::from(path));
    path.map_or("", |path| tr_name(&path.name))
}

#[rustfmt::skip]
impl Declared for BoundedStaleness {
    const PROMISE: Declaration = Declaration {
        title: msg!("Bounded staleness"),
        meaning: msg!("No read is older than allowed."),
        term: GlossaryEntry {
            id: "bounded-staleness", name: msg!(context: "term", "bounded staleness"), aliases: &["lag budget", "lag budgets"],
            definition: msg!("Reads may return old data, but only up to a fixed age or number of writes. Nobody reads from a replica that lags further, until it lags less."),
        },
        tested_by: "A read of a key that has an acknowledged write older than the budget, or more such writes than the budget allows.",
        details: &[
            "It is promised if a scenario has read paths, or if its policy is `lag_budget`. Otherwise it is unknown.",
            "A write counts from the moment when its leader or coordinator says “done”, even if a failover loses it later.",
        ],
        source: Some("Terry, “Replicated data consistency explained through baseball” (2013)"),
        story: "the-reported-lag",
        harm: WRONG_ANSWER,
        harm_to_reader: Some(msg!("{copy} answered with the old value: {value}. That is older than this read may be.")),
        counted: ["read", "reads"],
        tally: "{share} broke it",
        fixes: &[
            ("leader_reads", msg!("The leader has every write that it said “done” to.")),
            ("one_read", msg!("The leader has every write that it said “done” to. Other reads may go to any copy, so the leader gets little more work.")),
            ("confirmed_reads", msg!("A replaced leader can’t answer with old data: no majority confirms it.")),
            ("lag_budget", msg!("Nobody reads from copies that say they lag too much. But they say so a little late.")),
            ("faster_reports", msg!("The router knows only the last reported lag. With newer reports, it misses less.")),
            ("session_token", msg!("A token knows only what the session has seen. The writes of others may still be missing.")),
            ("sync_applied", msg!("Every copy shows a write before “done”, so no copy misses it.")),
            ("remote_apply", msg!("A write waits until the copies show it. It is not enough that they have it on disk.")),
            ("backlog_first", msg!("A new leader answers only once it shows all that it has.")),
            ("followers_confirm", msg!("A follower answers only once it shows all that the leader has committed.")),
            ("clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")),
            ("majority_promotion", msg!("The next leader has everything that a majority had.")),
            ("quorum", msg!("A majority has the write before “done”. But another copy may answer the read.")),
            ("fencing", msg!("The old leader stops by itself. Otherwise its answers would get older and older.")),
            ("logical_rows", msg!("A follower with a newer version can apply rows too, so it does not fall behind.")),
            ("home_reads", msg!("Each key is read where it is written.")),
            ("all_to_all", msg!("If one leader is down, the others still get each other’s writes.")),
            ("higher_r", msg!("With W + R > N, a read finds every write that was “done”.")),
            ("higher_w", msg!("With W + R > N, a read finds every write that was “done”.")),
            ("each_region", msg!("A read in any region finds every write that was “done”.")),
            ("majorities", msg!("With W + R > N, a read finds every write that was “done”.")),
            ("strict_quorum", msg!("W + R > N helps only if writes and reads go to the key’s own copies.")),
            ("anti_entropy", msg!("No copy misses a write for much longer than the interval, as long as it can be reached.")),
        ],
        search: None,
    };
}
