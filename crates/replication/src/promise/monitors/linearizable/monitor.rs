//! The monitor of linearizability.

use std::slice;

use text::language::sentences;
use text::tr;

use crate::primitives::ids::{Change, Held, KeyId, Value, Version, WriteId, covers};
use crate::primitives::in_place::clone_in_place;
use crate::promise::explain::answer::{Answer, Lacking};
use crate::promise::explain::cause::{Missing, Since};
use crate::promise::explain::evidence::in_order;
use crate::promise::explain::words;
use crate::promise::read_value::{self, Shown};
use crate::promise::sessions::{Again, Sessions};
use crate::promise::{Case, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The cluster of each write, and the order in which the writes of each key were first acknowledged or seen.
#[derive(Debug)]
pub(in crate::promise) struct Linearizable {
    sessions: Sessions,
    /// By key.
    registers: Vec<Register>,
    /// By write, from #1.
    clusters: Vec<Cluster>,
    checked: u32,
}

clone_in_place!(Linearizable: sessions, registers, clusters, checked);

/// A key.
#[derive(Clone, Debug, Default)]
struct Register {
    /// Set when the key returned siblings, a merged value, or a value that nobody wrote.
    is_given_up: bool,
    /// Among the reads that found nothing, the one that began last.
    empty: Option<Read>,
    /// The writes that were acknowledged or seen, in the order in which this first happened.
    settled: Vec<WriteId>,
}

/// A write, and the reads that saw it.
#[derive(Clone, Copy, Debug, Default)]
struct Cluster {
    invoked: Option<Seq>,
    /// The end of the write, if it was acknowledged.
    done: Option<Seq>,
    /// If a repeated request with the same idempotency key was acknowledged: the record of that request, and
    /// the one that recognised it.
    again: Option<(Seq, Seq)>,
    refused: Option<Seq>,
    /// Among the reads, the one that ended first.
    first: Option<Read>,
    /// Among the reads, the one that began last.
    last: Option<Read>,
    /// The value that the reads saw.
    value: Value,
}

/// A read that returned something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Read {
    begins: Seq,
    ends: Seq,
}

/// An answer that no order explains.
#[derive(Clone, Copy, Debug)]
pub(in crate::promise) struct Finding {
    at: Seq,
    read: Read,
    /// The write that it saw; `None` if the key was empty.
    write: Option<WriteId>,
    why: Contradiction,
}

#[derive(Clone, Copy, Debug)]
enum Contradiction {
    /// This other write was before the read, and what the read saw was before this other write.
    Behind(WriteId),
    /// The write that it saw was refused.
    Refused(Seq),
    /// Another read saw a different value of the same write.
    Differs(Read),
}

/// Proves that one cluster was before another one, which was before a read.
#[derive(Clone, Copy, Debug)]
struct Order {
    /// The operation of the first cluster that ended first; `None` for the empty key, which was before
    /// everything.
    one_ends: Option<ClusterOperation>,
    /// An operation of the other cluster that began after that.
    other_begins: ClusterOperation,
    /// An operation of the other cluster that ended before the read began.
    other_ends: ClusterOperation,
}

/// An operation of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClusterOperation {
    /// The write itself, with the record of its beginning or its end.
    Write(Seq),
    Read(Read),
}

impl Linearizable {
    /// A monitor that has seen nothing yet.
    pub fn new(scenario: &Scenario) -> Self {
        Linearizable::of(scenario.clients.len(), usize::from(scenario.structure.keys))
    }

    /// A monitor for this many clients and keys.
    pub(super) fn of(clients: usize, keys: usize) -> Self {
        Linearizable {
            sessions: Sessions::new(clients),
            registers: vec![Register::default(); keys],
            clusters: Vec::new(),
            checked: 0,
        }
    }

    /// Whether the key may still be a register.
    pub(super) fn is_register(&self, key: KeyId) -> bool {
        !self.registers[usize::from(key.0)].is_given_up
    }

    /// Looks at what happened next.
    pub(super) fn look(&mut self, what: &[Record]) -> Option<Finding> {
        let record = &what[0];
        match record.kind {
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, record.seq);
                if let Action::Write { write, .. } = action {
                    let count = place(write) + 1;
                    if self.clusters.len() < count {
                        self.clusters.resize(count, Cluster::default());
                    }
                    self.clusters[place(write)].invoked = Some(record.seq);
                }
                None
            }
            Kind::Recognised { op, earlier, .. } => {
                self.sessions.recognise(op, earlier, record.seq);
                None
            }
            Kind::Ended { op, outcome } => {
                let open = self.sessions.end(op)?;
                let Action::Write { write, key, .. } = open.action else {
                    return None;
                };
                if let Some(again) = open.again {
                    self.done_again(key, (open.invoked, again), record);
                    return None;
                }
                let cluster = &mut self.clusters[place(write)];
                match outcome {
                    Outcome::Written { .. } => {
                        if cluster.first.is_none() {
                            self.registers[usize::from(key.0)].settled.push(write);
                        }
                        cluster.done = Some(record.seq);
                    }
                    Outcome::Refused => match cluster.first {
                        Some(read) => {
                            return Some(Finding {
                                at: record.seq,
                                read,
                                write: Some(write),
                                why: Contradiction::Refused(record.seq),
                            });
                        }
                        None => cluster.refused = Some(record.seq),
                    },
                    _ => {}
                }
                None
            }
            Kind::Saw { op, key, held, .. } => {
                let read = Read {
                    begins: self.sessions.open(op)?.invoked,
                    ends: record.seq,
                };
                let register = &mut self.registers[usize::from(key.0)];
                let is_known = |write| {
                    matches!(
                        self.clusters.get(place(write)),
                        Some(Cluster {
                            invoked: Some(_),
                            ..
                        })
                    )
                };
                register.is_given_up |=
                    what.len() > 1 || held.is_merged() || !held.write.is_none_or(is_known);
                if register.is_given_up {
                    return None;
                }
                self.answer(key, read, held)
            }
            _ => None,
        }
    }

    /// A repeated write has ended. It writes nothing. If its client heard "done", the earlier write in the
    /// log counts as acknowledged.
    fn done_again(&mut self, key: KeyId, (invoked, again): (Seq, Again), ended: &Record) {
        if let Kind::Ended {
            outcome: Outcome::Written { .. },
            ..
        } = ended.kind
            && let Some(cluster) = self.clusters.get_mut(place(again.earlier))
            && cluster.done.is_none()
        {
            if cluster.first.is_none() {
                let register = &mut self.registers[usize::from(key.0)];
                register.settled.push(again.earlier);
            }
            cluster.done = Some(ended.seq);
            cluster.again = Some((invoked, again.seq));
        }
    }

    /// A read returns a value.
    fn answer(&mut self, key: KeyId, read: Read, held: Held) -> Option<Finding> {
        let write = held.write;
        let why = self.contradiction(key, read, held);
        let register = &mut self.registers[usize::from(key.0)];
        let is_tested = register
            .settled
            .first()
            .is_some_and(|first| self.clusters[place(*first)].first_end() < Some(read.begins));
        self.checked += u32::from(is_tested || why.is_some());
        if let Some(why) = why {
            return Some(Finding {
                at: read.ends,
                read,
                write,
                why,
            });
        }
        let last = match write {
            None => &mut register.empty,
            Some(write) => {
                let cluster = &mut self.clusters[place(write)];
                if cluster.first_end().is_none() {
                    register.settled.push(write);
                }
                cluster.first.get_or_insert(read);
                cluster.value = held.value;
                &mut cluster.last
            }
        };
        if last.is_none_or(|last| last.begins < read.begins) {
            *last = Some(read);
        }
        None
    }

    /// Why a read can't have seen this value, given all correct answers before it.
    fn contradiction(&self, key: KeyId, read: Read, held: Held) -> Option<Contradiction> {
        let register = &self.registers[usize::from(key.0)];
        let write = held.write;
        let (first_end, last_begin) = match write {
            None => (None, register.empty.map(|empty| empty.begins)),
            Some(write) => {
                let cluster = &self.clusters[place(write)];
                if let Some(refused) = cluster.refused {
                    return Some(Contradiction::Refused(refused));
                }
                if let Some(first) = cluster.first
                    && cluster.value != held.value
                {
                    return Some(Contradiction::Differs(first));
                }
                // The write is open and nobody has seen it yet, so it may be taking effect right now.
                cluster.first_end()?;
                (cluster.first_end(), cluster.last_begin())
            }
        };
        // Writes that were settled before this cluster's last beginning need no new check. Of the writes
        // settled since, nearly all began after this cluster's first end, so the search stops early.
        let settled = register.settled.iter().rev().copied();
        settled
            .map(|other| (other, &self.clusters[place(other)]))
            .skip_while(|(_, other)| other.first_end() >= Some(read.begins))
            .take_while(|(_, other)| other.first_end() >= last_begin)
            .find(|(other, cluster)| Some(*other) != write && cluster.last_begin() > first_end)
            .map(|(other, _)| Contradiction::Behind(other))
    }

    /// Proves that what a read saw was before the other write, and the other write before the read.
    fn order(&self, finding: &Finding, other: WriteId) -> Option<Order> {
        let one = finding.write.map(|write| &self.clusters[place(write)]);
        let other = &self.clusters[place(other)];
        let first_end = one.and_then(Cluster::first_end);
        let is_after = |begins: Seq| Some(begins) > first_end;
        let is_before = |ends: Seq| ends < finding.read.begins;
        let done = other
            .done
            .filter(|done| is_before(*done))
            .map(ClusterOperation::Write);
        let first = other.first.filter(|first| is_before(first.ends));
        let seen = first.map(ClusterOperation::Read);
        let invoked = other.invoked?;
        // Uses the fewest operations that prove both. One read may prove both at once.
        let mut reads = [first, other.last.filter(|last| is_before(last.ends))]
            .into_iter()
            .flatten();
        let (other_begins, other_ends) = if is_after(invoked) {
            (ClusterOperation::Write(invoked), done.or(seen)?)
        } else if let Some(both) = reads.find(|read| is_after(read.begins)) {
            (ClusterOperation::Read(both), ClusterOperation::Read(both))
        } else {
            (ClusterOperation::Read(other.last?), done.or(seen)?)
        };
        let begins = match other_begins {
            ClusterOperation::Write(invoked) => invoked,
            ClusterOperation::Read(read) => read.begins,
        };
        let done = |one: &Cluster| {
            one.done
                .filter(|done| *done < begins)
                .map(ClusterOperation::Write)
        };
        Some(Order {
            one_ends: one.and_then(|one| done(one).or(one.first.map(ClusterOperation::Read))),
            other_begins,
            other_ends,
        })
    }

    /// The records that prove a finding.
    pub(super) fn proof(&self, finding: &Finding) -> Vec<Seq> {
        let invoked = |write: WriteId| self.clusters[place(write)].invoked;
        let mut proof = vec![finding.read.begins, finding.read.ends];
        proof.extend(finding.write.and_then(invoked));
        match finding.why {
            Contradiction::Refused(refused) => proof.push(refused),
            Contradiction::Differs(other) => proof.extend([other.begins, other.ends]),
            Contradiction::Behind(other) => {
                proof.extend(invoked(other));
                let order = self.order(finding, other);
                for by in order.iter().flat_map(Order::operations) {
                    match by {
                        ClusterOperation::Write(seq) => proof.push(seq),
                        ClusterOperation::Read(read) => proof.extend([read.begins, read.ends]),
                    }
                }
                for write in finding.write.into_iter().chain([other]) {
                    let cluster = &self.clusters[place(write)];
                    if let Some((invoked, recognised)) = cluster.again
                        && cluster.done.is_some_and(|done| proof.contains(&done))
                    {
                        proof.extend([invoked, recognised]);
                    }
                }
            }
        }
        proof
    }
}

#[cfg(test)]
impl Finding {
    /// The record that completes the finding.
    pub(super) fn at(&self) -> Seq {
        self.at
    }
}

impl Cluster {
    /// The first end among its operations.
    fn first_end(&self) -> Option<Seq> {
        match (self.done, self.first.map(|first| first.ends)) {
            (Some(done), Some(seen)) => Some(done.min(seen)),
            (done, seen) => done.or(seen),
        }
    }

    /// The last beginning among its operations.
    fn last_begin(&self) -> Option<Seq> {
        self.invoked.max(self.last.map(|last| last.begins))
    }
}

impl Order {
    fn operations(&self) -> impl Iterator<Item = ClusterOperation> + use<> {
        self.one_ends
            .into_iter()
            .chain([self.other_begins, self.other_ends])
    }
}

impl Monitor for Linearizable {
    type Finding = Finding;
    const HEARS: RecordFilter = RecordFilter::CLIENTS;

    fn observe(&mut self, what: &[Record], found: &mut Vec<Finding>) {
        found.extend(self.look(what));
    }

    fn checked(&self) -> u32 {
        self.checked
    }

    fn explain(&self, finding: &Finding, case: &Case<'_>) -> Violation {
        let mut evidence = self.proof(finding);
        let mut title = String::new();
        let mut sentence = String::new();
        if let Some(record) = case.record(finding.read.ends)
            && let Kind::Saw { op, key, .. } = record.kind
        {
            let names = case.names();
            let (reader, key) = (names.client(op.client), names.key(key));
            match finding.why {
                Contradiction::Refused(refused) => {
                    let write = finding.write.expect("only a write can be refused");
                    title = tr!(
                        "{reader} saw {write}, which was refused",
                        write = words::chip(write)
                    );
                    sentence = tr!(
                        "{somebody_wrote} and was refused at {time}: it was never done. {reader} saw {value}, at {later_time}.",
                        somebody_wrote = self.wrote(write, case),
                        time = words::moment(case.at(refused)),
                        value = saw(finding.read, case),
                        later_time = words::moment(record.at)
                    );
                }
                Contradiction::Differs(other) => {
                    let write = finding.write.expect("only a write has values");
                    title = tr!(
                        "{reader} saw another value of {write}",
                        write = words::chip(write)
                    );
                    let first = case.at(other.ends);
                    sentence = tr!(
                        "{somebody_wrote}. {first_reader} saw {value}, at {time}; {duration} later {reader} saw {other_value}: one write, and two values{reason}.",
                        somebody_wrote = self.wrote(write, case),
                        first_reader = self::reader(other, case),
                        value = saw(other, case),
                        time = words::moment(first),
                        duration = words::span(record.at.since_us(first)),
                        other_value = saw(finding.read, case),
                        reason = if self.is_call(write, case) {
                            tr!(", since each replica carries the statement out for itself")
                        } else {
                            ""
                        }
                    );
                }
                Contradiction::Behind(other) => {
                    title = tr!("{reader} read “{key}”, and got an old value");
                    if let Some(order) = self.order(finding, other) {
                        let (told, causes) = self.describe_finding(finding, other, order, case);
                        sentence = told;
                        evidence.extend(causes);
                    }
                }
            }
        }
        Violation::new(
            Promise::Linearizable,
            finding.at,
            in_order(evidence),
            title,
            sentence,
        )
    }
}

impl Linearizable {
    /// What happened and why, in sentences, with the records of the causes.
    fn describe_finding(
        &self,
        finding: &Finding,
        other: WriteId,
        order: Order,
        case: &Case<'_>,
    ) -> (String, Vec<Seq>) {
        let before = ClusterOperation::end(order.other_ends);
        let (asked, told) = (case.at(finding.read.begins), case.at(before));
        let begun = match (order.other_begins, order.one_ends) {
            (ClusterOperation::Write(_), None) => self.wrote(other, case),
            (ClusterOperation::Write(_), Some(ends)) => {
                let clause = self.over(finding, ends, case);
                let after = tr!(context: "follows “Alice wrote x”", "after {clause}");
                words::continued(&self.wrote(other, case), &after)
            }
            (ClusterOperation::Read(read), one_ends) => {
                let who = reader(read, case);
                let client_of = |read: Read| case.record(read.ends)?.kind.client();
                let asked = match one_ends {
                    Some(ends @ ClusterOperation::Read(seen))
                        if client_of(seen) == client_of(read) =>
                    {
                        tr!(
                            "{somebody_had_seen}, asked again",
                            somebody_had_seen = self.over(finding, ends, case)
                        )
                    }
                    Some(ends) => tr!(
                        "{who} asked after {clause}",
                        clause = self.over(finding, ends, case)
                    ),
                    None => tr!("{who} asked"),
                };
                let saw = tr!(context: "follows “Alice asked”", "and saw {value}", value = saw(read, case));
                words::continued(&asked, &saw)
            }
        };
        let ended = match (order.other_begins, order.other_ends) {
            (one, same) if one == same => words::with_comma(&begun),
            (ClusterOperation::Write(_), ClusterOperation::Write(_)) => match order.one_ends {
                None => tr!("{somebody_wrote} and heard “done”", somebody_wrote = begun),
                Some(_) => tr!("{somebody_wrote}, and heard “done”", somebody_wrote = begun),
            },
            (_, ClusterOperation::Write(_)) => {
                let heard = tr!(context: "“it” is a write", "; {who} heard “done” for it", who = self.writer(other, case));
                words::appended(&begun, &heard)
            }
            (_, ClusterOperation::Read(read)) => {
                tr!(context: "“it” is a write", "{clause}, and {who} saw it", clause = begun, who = reader(read, case))
            }
        };
        let (answered, causes) = self.answered(finding, other, order, case);
        let when = match asked.since_us(told) {
            0 => tr!(context: "when a client asked", "at once").to_owned(),
            us => {
                tr!(context: "when a client asked", "{duration} later", duration = words::span(us))
            }
        };
        let sentence = sentences(&[
            words::happened_at(&ended, told),
            tr!(
                "{who} asked {when}, and {answered}.",
                who = reader(finding.read, case)
            ),
        ]);
        (sentence, causes)
    }

    /// What the read returned and why, without a full stop, with the records of the causes.
    fn answered(
        &self,
        finding: &Finding,
        other: WriteId,
        order: Order,
        case: &Case<'_>,
    ) -> (String, Vec<Seq>) {
        let version = match order.other_ends {
            ClusterOperation::Write(done) => match case.record(done).map(|record| record.kind) {
                Some(Kind::Ended {
                    outcome: Outcome::Written { version },
                    ..
                }) => Some(version),
                _ => None,
            },
            ClusterOperation::Read(read) => version_seen(read, case),
        };
        let (Some(record), Some(version)) = (case.record(finding.read.ends), version) else {
            return Default::default();
        };
        let Kind::Saw { key, held, .. } = record.kind else {
            return Default::default();
        };
        let of = |write, version| Missing {
            write,
            key,
            version,
        };
        let mut causes = Vec::new();
        if !covers(held.version, Some(version)) {
            let shown = Shown::of(slice::from_ref(record));
            let answer = Answer::of(case, shown, of(other, version));
            causes.extend(answer.evidence());
            return (answer.describe_for_reader(case), causes);
        }
        // In the protocol's own order, this read missed nothing.
        let mut answered =
            tr!(context: "what a client did", "saw {value}", value = saw(finding.read, case));
        if let Some((write, later)) = finding.write.zip(held.version) {
            let (one_write, other_write) = (words::chip(write), words::chip(other));
            let reason = match (later, version) {
                (Version::Stamp { .. }, _) => {
                    tr!(": by its timestamp {one_write} is newer than {other_write}")
                }
                (Version::Revision { .. }, _) => {
                    tr!(": {one_write} has the higher version, and wins over {other_write}")
                }
                (Version::Log(one_at), Version::Log(other_at)) if one_at.epoch > other_at.epoch => {
                    tr!(
                        ": {one_write} is of a higher epoch than {other_write}, and so counts as newer"
                    )
                }
                _ => tr!(": the protocol takes {one_write} for newer than {other_write}"),
            };
            answered = words::appended(&answered, &reason);
            // But perhaps the other read did.
            if let ClusterOperation::Read(read) = order.other_begins
                && let Some(record) = case.record(read.ends)
            {
                let shown = Shown::of(slice::from_ref(record));
                let missing = of(write, later);
                let lacking = Lacking::of(case, shown, missing);
                if let Some(told) = lacking.describe_causes(case, missing, Since::Answered) {
                    answered = words::semicolon(&answered, &told);
                    causes.extend(lacking.evidence());
                }
            }
        }
        (answered, causes)
    }

    /// The writer and the write, in words.
    fn wrote(&self, write: WriteId, case: &Case<'_>) -> String {
        let invoked = self.clusters[place(write)].invoked;
        invoked.map_or_else(String::new, |invoked| {
            tr!(
                "{who} wrote {write}{sent_again}",
                who = self.writer(write, case),
                write = case.write_in_words(write, invoked),
                sent_again = ""
            )
        })
    }

    /// Whether the written value depends on the replica that evaluates it.
    fn is_call(&self, write: WriteId, case: &Case<'_>) -> bool {
        let invoked = self.clusters[place(write)].invoked;
        let written = invoked.and_then(|invoked| case.write(invoked));
        matches!(written, Some((_, _, Change::Call(_))))
    }

    fn writer<'a>(&self, write: WriteId, case: &Case<'a>) -> &'a str {
        let invoked = self.clusters[place(write)].invoked;
        client(invoked.and_then(|invoked| case.record(invoked)), case)
    }

    /// How the write that the read saw had ended, in words.
    fn over(&self, finding: &Finding, ends: ClusterOperation, case: &Case<'_>) -> String {
        match (finding.write.map(words::chip), ends) {
            (Some(write), ClusterOperation::Write(_)) => tr!("{write} was done"),
            (Some(write), ClusterOperation::Read(read)) => {
                tr!("{who} had seen {write}", who = reader(read, case))
            }
            (None, _) => String::new(),
        }
    }
}

impl ClusterOperation {
    /// The record at which the operation ended. Call this only for one that has ended.
    fn end(self) -> Seq {
        match self {
            ClusterOperation::Write(done) => done,
            ClusterOperation::Read(read) => read.ends,
        }
    }
}

/// The name of the client that read.
fn reader<'a>(read: Read, case: &Case<'a>) -> &'a str {
    client(case.record(read.ends), case)
}

/// The name of the client behind a record.
fn client<'a>(record: Option<&Record>, case: &Case<'a>) -> &'a str {
    match record.map(|record| record.kind) {
        Some(Kind::Invoked { op, .. } | Kind::Saw { op, .. }) => case.names().client(op.client),
        _ => "",
    }
}

/// What a read saw: "balance = 20 (#2), from F1".
fn saw(read: Read, case: &Case<'_>) -> String {
    match case.record(read.ends).map(|record| record.kind) {
        Some(Kind::Saw {
            key, from, held, ..
        }) => words::shown_from(case.names(), key, held, from),
        _ => String::new(),
    }
}

fn version_seen(read: Read, case: &Case<'_>) -> Option<Version> {
    read_value::held_in(case.record(read.ends)?)?.version
}

/// A write's index in a table, from 0.
fn place(write: WriteId) -> usize {
    // Writes are numbered from 1.
    write.0 as usize - 1
}
