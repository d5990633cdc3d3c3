//! Compares two judges of one run: the monitors, which see every replica, and `crates/history`, which sees
//! only what clients did and saw. Both must give the same verdict, except where their definitions differ. All
//! these differences are listed here, and one counts only if the evidence shows it.
//!
//! The swarm checks this for every seed, and `tests.rs` for every shipped scenario.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use history::{Action as Did, Budget, Operation, Report, Verdict};
use replication::primitives::ids::{ClientId, KeyId, OpId, Version, WriteId};
use replication::promise::{Promise, State, Violation};
use replication::run::Run;
use replication::trace::{Action, Kind, Outcome, Record};

/// How much work the judge of histories may do for one run. If that is not enough, it says "unknown", and the
/// swarm counts that.
const STEPS: u64 = 5_000_000;

/// What both judges say of one promise.
pub struct Compared {
    /// The promise.
    pub promise: Promise,
    /// How the two verdicts compare.
    pub together: Together,
}

/// How two verdicts compare.
pub enum Together {
    /// Both say that it is broken.
    BothBroken,
    /// Neither says that it is broken.
    BothKept,
    /// The judge of histories cannot tell.
    Open,
    /// One judge says that it is broken. For each violation there is a reason why the other judge does
    /// not count it.
    Differ(Vec<Difference>),
    /// One of the two is wrong.
    Wrong(String),
}

/// Why one judge finds a violation and the other does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Difference {
    /// A replica held a write without an earlier one. Only the monitors see replicas. The store's order of
    /// these writes is right, and no client can notice.
    OnAReplica,
    /// The store's order puts a write in the wrong place, but no client saw that write or was told about
    /// it.
    NobodyKnewOfIt,
    /// A session got no answer to a write, and saw that write later. The monitors then count it as the session's own
    /// write. The judge of histories counts it as read, and finds "writes follow reads" broken.
    OwnWriteWasRead,
    /// A session sent a write twice with one idempotency key, and heard "done" only the second time. The
    /// history has only the first request.
    SentAgain,
    /// The key holds siblings, merged values, or another value on each replica. A history of reads and writes can't
    /// show that.
    NoRegister,
    /// Causal, sequential: one view of several keys shows a write, but misses one that happened before it.
    /// For the monitors this breaks "consistent prefix". In a history, a view is several reads, one after
    /// another.
    InOneView,
    /// Causal: each key has an order of its writes that explains every read, but no order of all writes does.
    /// The monitors judge each key alone.
    AcrossKeys,
    /// Monotonic writes, writes follow reads: a session saw a write on one replica, and missed what came before it on another.
    /// Each replica kept the order, so for the monitors this breaks "causal" or "consistent prefix".
    AcrossReplicas,
}

impl Difference {
    /// The difference in a few words, for a report.
    pub fn name(self) -> &'static str {
        match self {
            Difference::OnAReplica => "only a replica held it out of order",
            Difference::NobodyKnewOfIt => "no client knew of the later write",
            Difference::OwnWriteWasRead => "the session had only read its own earlier write",
            Difference::SentAgain => "a write was sent twice under one idempotency key",
            Difference::NoRegister => "the key is no register",
            Difference::InOneView => "it is within one view",
            Difference::AcrossKeys => "causal: only an order of all keys contradicts it",
            Difference::AcrossReplicas => {
                "a session saw the order broken, but no replica had it so"
            }
        }
    }
}

/// Compares the verdicts of both judges for each promise.
pub fn compare(run: &dyn Run) -> Vec<Compared> {
    let told = replication::history::history(run.scenario(), run.records());
    let history = match history::read(told.text.as_bytes()) {
        Ok(history) => history,
        Err(error) => {
            let together = Together::Wrong(format!("its history cannot be read: {error}"));
            let promise = Promise::Linearizable;
            return vec![Compared { promise, together }];
        }
    };
    let report = history::judge(&history, Budget { steps: STEPS });
    let case = Case {
        run,
        clients: Clients::of(run.records()),
        left_out: told.left_out,
        text: told.text,
        history,
        report: &report,
    };
    let both = [
        (Promise::Linearizable, &report.linearizable),
        (Promise::Causal, &report.causal_convergent),
        (Promise::ReadYourWrites, &report.read_your_writes),
        (Promise::MonotonicReads, &report.monotonic_reads),
        (Promise::MonotonicWrites, &report.monotonic_writes),
        (Promise::WritesFollowReads, &report.writes_follow_reads),
    ];
    let mut all: Vec<Compared> = both
        .into_iter()
        .map(|(promise, verdict)| Compared {
            promise,
            together: case.compare(promise, verdict),
        })
        .collect();
    // No monitor watches this promise. But whatever is linearizable must be sequential.
    let is_linearizable = run.verdict(Promise::Linearizable).state == State::Kept;
    if let (true, Verdict::No(lines)) = (is_linearizable, &report.sequential) {
        let together = match case.why_not_sequential(lines) {
            Some(difference) => Together::Differ(vec![difference]),
            None => Together::Wrong(format!("kept, and not sequential: {}", case.quoted(lines))),
        };
        let promise = Promise::Linearizable;
        all.push(Compared { promise, together });
    }
    all
}

/// A run, and what both judges know about it.
struct Case<'a> {
    run: &'a dyn Run,
    clients: Clients,
    left_out: Vec<KeyId>,
    text: String,
    history: history::History,
    report: &'a Report,
}

impl Case<'_> {
    fn compare(&self, promise: Promise, verdict: &Verdict) -> Together {
        let is_broken = self.run.verdict(promise).state == State::Broken;
        let is_untested = self.report.is_untested(match promise {
            Promise::Causal => "causal_convergent",
            other => other.name(),
        });
        match (is_broken, verdict) {
            (_, Verdict::Unknown) if !is_untested => Together::Open,
            (true, Verdict::No(_)) => Together::BothBroken,
            (false, Verdict::Yes | Verdict::Unknown) => Together::BothKept,
            (false, Verdict::No(lines)) => match self.why_kept(promise, lines) {
                Some(difference) => Together::Differ(vec![difference]),
                None => Together::Wrong(format!(
                    "the monitors say kept, but the history has {}",
                    self.quoted(lines)
                )),
            },
            (true, Verdict::Yes | Verdict::Unknown) => {
                let violations = self.run.violations().iter();
                let mut differences = Vec::new();
                for violation in violations.filter(|violation| violation.promise == promise) {
                    match self.why_unseen(violation) {
                        Some(difference) => differences.push(difference),
                        None => {
                            let said = &violation.sentence;
                            return Together::Wrong(format!("the history says kept, but: {said}"));
                        }
                    }
                }
                differences.sort_unstable();
                differences.dedup();
                Together::Differ(differences)
            }
        }
    }

    /// Why a history does not show a violation that the monitors found.
    fn why_unseen(&self, violation: &Violation) -> Option<Difference> {
        let records = self.run.records();
        let evidence = || violation.evidence.iter().map(|seq| &records[seq.index()]);
        if evidence().any(|record| matches!(record.kind, Kind::Recognised { .. })) {
            return Some(Difference::SentAgain);
        }
        let at = &records[violation.at.index()];
        match violation.promise {
            Promise::MonotonicWrites | Promise::WritesFollowReads => self.why_in_order(violation),
            // The history has no such key, so it also misses a cause that passes through one.
            Promise::Causal if evidence().any(|record| self.is_left_out(record)) => {
                Some(Difference::NoRegister)
            }
            _ if self.is_left_out(at) => Some(Difference::NoRegister),
            _ => None,
        }
    }

    /// Why a history does not show that a session's write was put before an earlier one that the
    /// session had made or read.
    fn why_in_order(&self, violation: &Violation) -> Option<Difference> {
        let records = self.run.records();
        let is_of_own = violation.promise == Promise::MonotonicWrites;
        let mut found = None;
        for later in &violation.evidence {
            let Kind::Invoked {
                op,
                action: Action::Write { write, key, .. },
            } = records[later.index()].kind
            else {
                continue;
            };
            let earlier = violation.evidence.iter().filter(|seq| *seq < later);
            for (earlier, was_read) in
                earlier.filter_map(|seq| self.clients.learnt(&records[seq.index()], op.client))
            {
                let (earlier, later) = (self.clients.write(earlier), self.clients.write(write));
                let is_misplaced = earlier.key == Some(key)
                    && matches!((earlier.version, later.version), (Some(earlier), Some(later))
                        if earlier.supersedes(&later));
                if !is_misplaced {
                    continue;
                }
                found = Some(match () {
                    () if self.left_out.contains(&key) => Difference::NoRegister,
                    () if !later.is_known => Difference::NobodyKnewOfIt,
                    () if is_of_own
                        && was_read
                        && matches!(self.report.writes_follow_reads, Verdict::No(_)) =>
                    {
                        Difference::OwnWriteWasRead
                    }
                    () => return None,
                });
            }
        }
        let at = &records[violation.at.index()];
        let is_on_a_disk = matches!(
            at.kind,
            Kind::Persisted { .. } | Kind::Stored { .. } | Kind::Discarded { .. }
        );
        found.or(is_on_a_disk.then_some(Difference::OnAReplica))
    }

    /// Some lines of the history.
    fn quoted(&self, lines: &[u32]) -> String {
        let all = self.text.lines().zip(1..);
        let some = all.filter(|(_, number)| lines.contains(number));
        some.map(|(line, _)| line).collect::<Vec<_>>().join(" ")
    }

    fn is_left_out(&self, record: &Record) -> bool {
        match record.kind {
            Kind::Saw { key, .. } => self.left_out.contains(&key),
            Kind::Ended { op, .. } | Kind::Invoked { op, .. } => {
                let key = self.clients.key_of(op);
                key.is_some_and(|key| self.left_out.contains(&key))
            }
            _ => false,
        }
    }

    /// Why the monitors do not find what these lines of the history prove.
    fn why_kept(&self, promise: Promise, lines: &[u32]) -> Option<Difference> {
        let is_proof = |operation: &&Operation| lines.binary_search(&operation.line).is_ok();
        let operations = self.history.operations.iter();
        let proof: Vec<Operation> = operations.filter(is_proof).copied().collect();
        let is_prefix_broken = self.run.verdict(Promise::ConsistentPrefix).state == State::Broken;
        if matches!(
            promise,
            Promise::MonotonicWrites | Promise::WritesFollowReads
        ) {
            let is_across = proof.windows(2).any(|two| two[0].key != two[1].key);
            let is_noticed =
                is_prefix_broken || self.run.verdict(Promise::Causal).state == State::Broken;
            return (is_across && is_noticed).then_some(Difference::AcrossReplicas);
        }
        if promise != Promise::Causal {
            return None;
        }
        match contradiction(&proof, Views::AtOnce) {
            // Read one after another, they contradict what other keys say.
            None if contradiction(&proof, Views::OneByOne) == Some(Contradiction::OfAllKeys) => {
                Some(Difference::AcrossKeys)
            }
            None => is_prefix_broken.then_some(Difference::InOneView),
            Some(Contradiction::OfAllKeys) => Some(Difference::AcrossKeys),
            Some(Contradiction::OfOneKey) => None,
        }
    }

    /// Why these lines are not sequential, although each key is linearizable.
    fn why_not_sequential(&self, lines: &[u32]) -> Option<Difference> {
        let mut all = self.text.lines().zip(1..);
        let (header, _) = all.next()?;
        let proof = all.filter(|(_, number)| lines.contains(number));
        let proof = Vec::from_iter(proof.map(|(line, _)| line));
        is_sequential_with_reversed_views(header, &proof).then_some(Difference::InOneView)
    }
}

/// The reads of one view have lines in some order, which means nothing. So this checks whether the lines are sequential
/// once some sessions have them in the opposite order.
fn is_sequential_with_reversed_views(header: &str, lines: &[&str]) -> bool {
    let mut sessions = BTreeMap::<String, Vec<String>>::new();
    for line in lines {
        let operation: serde_json::Value = serde_json::from_str(line).unwrap_or_default();
        let session = sessions.entry(operation["session"].to_string());
        session.or_default().push(at_once(line));
    }
    (1..1_u32 << sessions.len()).rev().any(|reversed| {
        let mut text = vec![header.to_owned()];
        for (index, mut session) in sessions.values().cloned().enumerate() {
            if reversed & 1 << index != 0 {
                session.reverse();
            }
            text.extend(session);
        }
        history::read(text.join("\n").as_bytes()).is_ok_and(|history| {
            history::judge(&history, Budget { steps: STEPS }).sequential == Verdict::Yes
        })
    })
}

/// The same line, with its answer at the end of its microsecond. If all reads of a view end then, they are in the
/// order of their lines.
fn at_once(line: &str) -> String {
    let Ok(mut operation) = serde_json::from_str::<serde_json::Value>(line) else {
        return line.to_owned();
    };
    if let Some(at) = operation["return"].as_u64() {
        operation["return"] = (at / 1000 * 1000 + 999).into();
    }
    operation.to_string()
}

/// Why some operations are not causal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Contradiction {
    /// No order of the writes to one key explains what was read of it.
    OfOneKey,
    /// Each key has such an order, but no order of all writes contains them all.
    OfAllKeys,
}

/// How the reads of one view are ordered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Views {
    /// Not at all, as for the monitors.
    AtOnce,
    /// As in the history.
    OneByOne,
}

/// Finds out whether the operations contradict causal consistency: no order of all writes makes each read return the
/// last write that happened before it. All written values differ.
///
/// After Bouajjani, Enea, Guerraoui and Hamza, "On verifying causal consistency" (2017).
fn contradiction(operations: &[Operation], views: Views) -> Option<Contradiction> {
    let count = operations.len();
    let wrote = |place: usize| match operations[place].action {
        Did::Write(value) => Some((operations[place].key, value)),
        _ => None,
    };
    let source = |place: usize| match operations[place].action {
        Did::Read(value) => {
            (0..count).find(|writer| wrote(*writer) == Some((operations[place].key, value)))
        }
        _ => None,
    };
    let happened = |one: usize, other: usize| {
        let (first, second) = (&operations[one], &operations[other]);
        let is_told = first.session == second.session && first.ends.is_some();
        let is_earlier = match views {
            Views::AtOnce => first.begins < second.begins,
            Views::OneByOne => (first.begins, first.ends) < (second.begins, second.ends),
        };
        is_told && is_earlier || source(other) == Some(one)
    };
    let mut before = Pairs::of(count, happened);
    before.close();
    let mut all = before.clone();
    let mut of_one_key = false;
    for key in operations.iter().map(|operation| operation.key) {
        let mut ordered = before.clone();
        for read in (0..count).filter(|place| operations[*place].key == key) {
            if !matches!(operations[read].action, Did::Read(_)) {
                continue;
            }
            let known = (0..count).filter(|write| {
                wrote(*write).is_some_and(|(of, _)| of == key) && before.has(*write, read)
            });
            for write in known.filter(|write| source(read) != Some(*write)) {
                match source(read) {
                    Some(source) => {
                        ordered.add(write, source);
                        all.add(write, source);
                    }
                    None => of_one_key = true,
                }
            }
        }
        of_one_key |= ordered.go_round();
    }
    if of_one_key {
        Some(Contradiction::OfOneKey)
    } else {
        all.go_round().then_some(Contradiction::OfAllKeys)
    }
}

/// For a few operations, which comes before which.
#[derive(Clone)]
struct Pairs(Vec<Vec<bool>>);

impl Pairs {
    fn of(count: usize, is_before: impl Fn(usize, usize) -> bool) -> Self {
        let row = |one| (0..count).map(|other| is_before(one, other)).collect();
        Pairs((0..count).map(row).collect())
    }

    fn has(&self, one: usize, other: usize) -> bool {
        self.0[one][other]
    }

    fn add(&mut self, one: usize, other: usize) {
        self.0[one][other] = true;
    }

    /// If A comes before B, and B before C, then A comes before C.
    fn close(&mut self) {
        let count = self.0.len();
        for middle in 0..count {
            let after = self.0[middle].clone();
            for row in self.0.iter_mut().filter(|row| row[middle]) {
                row.iter_mut()
                    .zip(&after)
                    .for_each(|(one, other)| *one |= other);
            }
        }
    }

    /// Whether an operation comes before itself, so that no order is possible.
    fn go_round(&mut self) -> bool {
        self.close();
        (0..self.0.len()).any(|one| self.0[one][one])
    }
}

/// What clients did and saw, and which write happened before which.
#[derive(Default)]
struct Clients {
    /// By write, from #1.
    writes: Vec<Write>,
    /// The operations, with the key of each write.
    operations: Vec<(OpId, Option<WriteId>)>,
    /// Writes that a leader recognised as repetitions.
    again: Vec<OpId>,
}

/// A write.
#[derive(Clone, Default)]
struct Write {
    key: Option<KeyId>,
    /// Its version, if a record has shown it.
    version: Option<Version>,
    /// Whether a client heard its version, or a read was served with it.
    is_known: bool,
}

impl Clients {
    fn of(records: &[Record]) -> Self {
        let mut clients = Clients::default();
        for record in records {
            clients.take(record);
        }
        clients
    }

    fn take(&mut self, record: &Record) {
        match record.kind {
            Kind::Invoked { op, action } => {
                let write = match action {
                    Action::Write { write, key, .. } => {
                        self.write_mut(write).key = Some(key);
                        Some(write)
                    }
                    Action::Read { .. } => None,
                };
                self.operations.push((op, write));
            }
            Kind::Recognised { op, .. } => self.again.push(op),
            Kind::Ended {
                op,
                outcome: Outcome::Written { version },
            } if !self.again.contains(&op) => {
                if let Some(write) = self.write_of(op) {
                    self.shows(write, version, true);
                }
            }
            Kind::Saw { held, .. } | Kind::Served { held, .. } => {
                if let (Some(write), Some(version)) = (held.write, held.version) {
                    self.shows(write, version, true);
                }
            }
            Kind::Persisted {
                position,
                write: Some(write),
                ..
            } => self.shows(write, Version::Log(position), false),
            Kind::Stored { write, version, .. } => self.shows(write, version, false),
            _ => {}
        }
    }

    fn shows(&mut self, write: WriteId, version: Version, to_clients: bool) {
        let of = self.write_mut(write);
        of.version.get_or_insert(version);
        of.is_known |= to_clients;
    }

    /// The write that a client learns of from a record, and whether it read that write.
    fn learnt(&self, record: &Record, client: ClientId) -> Option<(WriteId, bool)> {
        match record.kind {
            Kind::Ended {
                op,
                outcome: Outcome::Written { .. },
            } if op.client == client => Some((self.write_of(op)?, false)),
            Kind::Saw { op, held, .. } if op.client == client => Some((held.write?, true)),
            _ => None,
        }
    }

    fn write_of(&self, op: OpId) -> Option<WriteId> {
        let mut operations = self.operations.iter().rev();
        operations.find(|(other, _)| *other == op)?.1
    }

    fn key_of(&self, op: OpId) -> Option<KeyId> {
        self.write(self.write_of(op)?).key
    }

    fn write(&self, write: WriteId) -> &Write {
        &self.writes[write.0 as usize - 1]
    }

    fn write_mut(&mut self, write: WriteId) -> &mut Write {
        let count = write.0 as usize;
        if self.writes.len() < count {
            self.writes.resize(count, Write::default());
        }
        &mut self.writes[count - 1]
    }
}
