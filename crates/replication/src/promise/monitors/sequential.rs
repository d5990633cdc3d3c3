//! Sequential consistency: one order of all operations explains every answer, and keeps the order of each client.
//!
//! Deciding that is NP-hard, so the monitor searches only in small runs. Beyond its limits, the promise is unknown.
//!
//! The monitor keeps the history of the clients' records. On each `Saw` it searches for such an order, depth first with
//! backtracking, and memoizes the sets of operations that lead to a dead end. Reads, and writes that nobody saw, are placed
//! greedily, so it branches only on writes that were read. If there is no order, the answer is a violation: the monitor
//! leaves it out, and goes on. Only an answer can break the promise.
//!
//! An *answer* is a `Saw` record: one value that a read returned. In a *hand-over*, an operation waits for one of another client.

use text::language::{joined, sentences, tr_name};
use text::{msg, tr};

use crate::primitives::ids::{KeyId, KeySet, OpId, Version, WriteId};
use crate::promise::declaration::SearchRequest::{Read, Write};
use crate::promise::declaration::{
    Declaration, Declared, GlossaryEntry, SearchNeeds, SystemClass, WRONG_ANSWER,
};
use crate::promise::explain::words;
use crate::promise::handovers::Handovers;
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record};

/// A set of operations, as bits by their index in the history.
type OpSet = u128;

/// How many states all searches of a run may visit in total. Each explanation has its own budget of this size.
const STATES_MAX: u32 = 30_000;

/// The clients' history so far, and what is left of the search budget.
#[derive(Clone, Debug)]
pub(crate) struct Sequential {
    handovers: Handovers,
    /// The records of what clients did and saw. A valid order exists for them.
    history: Vec<Record>,
    /// The operations that their clients gave up. Nobody sees a later answer to them.
    abandoned: Vec<OpId>,
    states_left: u32,
    has_given_up: bool,
    times_tested: u32,
}

impl Sequential {
    pub fn new(scenario: &Scenario) -> Self {
        Sequential {
            handovers: Handovers::new(scenario),
            history: Vec::new(),
            abandoned: Vec::new(),
            states_left: STATES_MAX,
            has_given_up: false,
            times_tested: 0,
        }
    }

    /// Removes a write that had no effect of its own (it was refused, or was a retry) from the history, unless somebody saw it.
    fn forget_write(&mut self, op: OpId) {
        let write_of_op =
            |record: &Record| invoked_write(record).filter(|(invoked, _)| *invoked == op);
        if let Some((_, write)) = self.history.iter().find_map(write_of_op)
            && !self
                .history
                .iter()
                .any(|record| seen_write(record) == Some(write))
        {
            self.history.retain(|record| write_of_op(record).is_none());
        }
    }

    fn check_answer(&mut self, answer: Record, findings: &mut Vec<Vec<Record>>) {
        let follows_a_write = self
            .history
            .iter()
            .any(|record| invoked_write(record).is_some());
        self.times_tested += u32::from(follows_a_write);
        self.history.push(answer);
        match has_valid_order(&self.history, &self.handovers, &mut self.states_left) {
            Some(true) => {}
            Some(false) => {
                findings.push(self.history.clone());
                self.history.pop();
            }
            // The search has used up its budget of states.
            None => self.has_given_up = true,
        }
    }

    /// Whether an earlier answer showed another value for the same write, because replicas evaluated it differently.
    fn is_second_value(&self, answer: &Record) -> bool {
        self.history
            .iter()
            .any(|other| match (other.kind, answer.kind) {
                (Kind::Saw { held: earlier, .. }, Kind::Saw { held, .. }) => {
                    held.write.is_some()
                        && earlier.write == held.write
                        && earlier.value != held.value
                }
                _ => false,
            })
    }
}

impl Monitor for Sequential {
    /// Records that no order explains. The last one is the answer.
    type Finding = Vec<Record>;
    const FILTER: RecordFilter = RecordFilter::CLIENTS;

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Vec<Record>>) {
        if self.has_given_up {
            return;
        }
        let record = records[0];
        match record.kind {
            Kind::Saw { op, .. } if self.abandoned.contains(&op) => {}
            // The search needs one value for each key and for each write, so it can't judge version vectors or diverging replicas.
            Kind::Saw { held, .. }
                if matches!(held.version, Some(Version::Dotted { .. }))
                    || self.is_second_value(&record) =>
            {
                self.has_given_up = true;
            }
            Kind::Saw { .. } => self.check_answer(record, findings),
            Kind::Recognised { op, .. }
            | Kind::Ended {
                op,
                outcome: Outcome::Refused,
            } => self.forget_write(op),
            Kind::Ended {
                op,
                outcome: Outcome::Unknown,
            } => self.abandoned.push(op),
            _ => self.history.push(record),
        }
        // An operation has at most three records, so a longer history has more operations than fit into an `OpSet`.
        self.has_given_up |= self.history.len() + self.abandoned.len() > 4 * OpSet::BITS as usize;
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn has_given_up(&self) -> bool {
        self.has_given_up
    }

    fn explain(&self, history: &Vec<Record>, ctx: &Context<'_>) -> Violation {
        // Shrinks the history: drops each record without which there is still no valid order.
        let (mut needed, mut states_left) = (history.clone(), STATES_MAX);
        let answer = history[history.len() - 1];
        for index in (0..history.len() - 1).rev() {
            let record = needed.remove(index);
            if has_valid_order(&needed, &self.handovers, &mut states_left) != Some(false) {
                needed.insert(index, record);
            }
        }
        let names = ctx.names();
        let mut parts = Vec::new();
        for (client, who) in (0..).zip(&names.clients) {
            let client_records = needed
                .iter()
                .filter(|record| record.kind.client().is_some_and(|id| id.0 == client));
            let mut actions = Vec::new();
            for record in client_records {
                if let Kind::Invoked { op, .. } = record.kind
                    && let Some(predecessor) = self.handovers.sender_of(op)
                    && needed.iter().any(
                        |other| matches!(other.kind, Kind::Ended { op, .. } if op == predecessor),
                    )
                {
                    let other_client = names.client(predecessor.client);
                    actions.push(tr!(context: "what a client did", "heard from {other_client}"));
                }
                actions.extend(match record.kind {
                    Kind::Invoked {
                        action: Action::Write { write, key, change },
                        ..
                    } => {
                        let write = words::write(names, write, key, change);
                        Some(tr!(context: "what a client did", "wrote {write}"))
                    }
                    Kind::Saw { key, held, .. } => {
                        let (key, value) = (names.key(key), words::held_value(names, held));
                        Some(tr!(context: "what a client did", "read {key} and got {value}"))
                    }
                    _ => None,
                });
            }
            if !actions.is_empty() {
                let actions = joined(
                    &actions,
                    &|did, did_next| tr!(context: "what a client did", "{did}, then {did_next}"),
                );
                parts.push(words::full_stop(&words::continued(tr_name(who), &actions)));
            }
        }
        parts.push(tr!("In any order that keeps each client’s own, one of these answers would be different.").to_owned());
        Violation::new(
            Promise::Sequential,
            answer.seq,
            needed.iter().map(|record| record.seq).collect(),
            tr!("No single order explains the answers").to_owned(),
            sentences(&parts),
        )
    }
}

/// The operation and the write that a record begins.
fn invoked_write(record: &Record) -> Option<(OpId, WriteId)> {
    match record.kind {
        Kind::Invoked {
            op,
            action: Action::Write { write, .. },
        } => Some((op, write)),
        _ => None,
    }
}

/// The write that a record shows to a client.
fn seen_write(record: &Record) -> Option<WriteId> {
    match record.kind {
        Kind::Saw { held, .. } => held.write,
        _ => None,
    }
}

/// A write, or a read of one key.
struct Operation {
    op: OpId,
    key: KeyId,
    write: Option<WriteId>,
    /// For a read: the write that it saw. Empty if it found nothing.
    source: OpSet,
    /// The operations that must come first: those of its client, and those that were handed over to it.
    predecessors: OpSet,
}

/// Whether some order explains these records; `None` beyond the limits. An answer whose write is not among them does not count.
fn has_valid_order(
    history: &[Record],
    handovers: &Handovers,
    states_left: &mut u32,
) -> Option<bool> {
    let mut operations: Vec<Operation> = Vec::new();
    // What each client has done or heard of so far, and what each hand-over carries.
    let mut pasts: Vec<OpSet> = Vec::new();
    let mut handed_over: Vec<(OpId, OpSet)> = Vec::new();
    for record in history {
        let client = usize::from(record.kind.client()?.0);
        pasts.resize(pasts.len().max(client + 1), 0);
        let past = &mut pasts[client];
        let (op, key, write, source) = match record.kind {
            Kind::Invoked { op, action } => {
                let predecessor = handovers.sender_of(op);
                *past |= handed_over
                    .iter()
                    .find(|(sender, _)| Some(*sender) == predecessor)
                    .map_or(0, |(_, past)| *past);
                let Action::Write { write, key, .. } = action else {
                    continue;
                };
                (op, key, Some(write), 0)
            }
            Kind::Saw { op, key, held, .. } => {
                match set_of(&operations, |other| {
                    other.write.is_some() && other.write == held.write
                }) {
                    0 if held.write.is_some() => continue,
                    source => (op, key, None, source),
                }
            }
            Kind::Ended { op, outcome } => {
                *past |= set_of(&operations, |other| other.op == op);
                handed_over.extend(
                    handovers
                        .is_triggered_by(op, outcome)
                        .then_some((op, *past)),
                );
                continue;
            }
            _ => continue,
        };
        let (bit, predecessors) = (OpSet::checked_shl(1, operations.len() as u32)?, *past);
        *past |= if write.is_none() { bit } else { 0 };
        operations.push(Operation {
            op,
            key,
            write,
            source,
            predecessors,
        });
    }
    can_finish(&operations, 0, &mut Vec::new(), states_left)
}

fn set_of(operations: &[Operation], is_in: impl Fn(&Operation) -> bool) -> OpSet {
    operations
        .iter()
        .rev()
        .fold(0, |set, operation| set << 1 | OpSet::from(is_in(operation)))
}

/// Whether the other operations can follow those that are `placed`. `failed` has the sets for which they can't, sorted.
///
/// No write replaces a value that somebody still has to see. So the set says all that matters about the keys.
fn can_finish(
    operations: &[Operation],
    mut placed: OpSet,
    failed: &mut Vec<OpSet>,
    states_left: &mut u32,
) -> Option<bool> {
    *states_left = states_left.checked_sub(1)?;
    let choices = loop {
        let unplaced = || {
            (0..operations.len())
                .map(|index| (1 << index, &operations[index]))
                .filter(|(bit, _)| placed & bit == 0)
        };
        // The keys whose values somebody still has to see, and the writes that somebody has to see.
        let (mut pinned_keys, mut sources) = (KeySet::default(), 0);
        for (_, read) in unplaced().filter(|(_, operation)| operation.write.is_none()) {
            sources |= read.source;
            if read.source & !placed == 0 {
                pinned_keys.insert(read.key);
            }
        }
        let is_ready = |operation: &Operation| {
            (operation.predecessors | operation.source) & !placed == 0
                && !(operation.write.is_some() && pinned_keys.contains(operation.key))
        };
        let ready = unplaced()
            .filter(|(_, operation)| is_ready(operation))
            .fold(0, |set: OpSet, (bit, _)| set | bit);
        // Reads, and writes that nobody sees, can be placed at once: that rules out no order.
        if ready & !sources == 0 {
            break ready;
        }
        placed |= ready & !sources;
    };
    if placed.count_ones() as usize == operations.len() {
        return Some(true);
    }
    if failed.binary_search(&placed).is_ok() {
        return Some(false);
    }
    for index in (0..operations.len()).filter(|index| choices >> index & 1 == 1) {
        if can_finish(operations, placed | 1 << index, failed, states_left)? {
            return Some(true);
        }
    }
    failed.insert(failed.partition_point(|other| *other < placed), placed);
    Some(false)
}

#[rustfmt::skip]
impl Declared for Sequential {
    const PROMISE: Declaration = Declaration {
        title: msg!("Sequential"),
        meaning: msg!("One order of all operations explains every answer."),
        term: GlossaryEntry {
            id: "sequential", name: msg!(context: "term", "sequential consistency"), aliases: &[],
            definition: msg!("All clients see all operations in one order, which keeps the order of each client. Unlike with linearizability, this order may differ from real time."),
        },
        tested_by: "A read, after any write has begun.",
        details: &[
            "It is about all keys together. A read of several keys counts as one read after the other.",
            "A write whose outcome is unknown may take effect at any later time, or never. A hand-over comes before the step that takes it.",
            "It is unknown if a run has more than 128 operations, if the search for an order takes too long, or if a key can have siblings. What was broken before that stays broken. The command `history` judges longer runs.",
        ],
        source: Some("Lamport, “How to make a multiprocessor computer that correctly executes multiprocess programs” (1979)"),
        story: "vanishing-comment",
        harm: WRONG_ANSWER,
        harm_to_reader: None,
        counted: ["answer", "answers"],
        tally: "{share} broke it",
        fixes: &[
            ("leader_reads", msg!("The leader puts all reads and writes in one order, until another one takes its place.")),
            ("session_token", msg!("With one log, each client only moves forward in it. So the log is the order that explains everything.")),
            ("linearizable_leader", msg!("Whatever is linearizable is sequential too.")),
            ("majorities_and_write_back", msg!("Whatever is linearizable is sequential too.")),
        ],
        search: Some(SearchNeeds { system: SystemClass::OneValue, clients: [&[Write(1), Read], &[Read, Read]] }),
    };
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::{Value as Json, json};

    use super::*;
    use crate::primitives::time::SimTime;
    use crate::promise::State;
    use crate::promise::tests::histories::*;
    use crate::run::{self, Run};

    const PROMISE: Promise = Promise::Sequential;

    fn ended(document: Json, seed: u64) -> Box<dyn Run> {
        let mut run = run::open(
            Arc::new(Scenario::from_document(document).expect("valid")),
            seed,
        );
        run.seek(SimTime(u64::MAX));
        run
    }

    fn primary_backup(policy: &str, clients: Json) -> Json {
        json!({ "version": 1, "title": "Primary-backup", "watch": [PROMISE], "clients": clients,
            "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "async" } },
            "reads": { "policy": policy }, "network": { "replication_lag_ms": 300 } })
    }

    #[test]
    fn two_clients_that_miss_each_others_writes_break_it() {
        let clients = json!([
            { "name": "Ann", "does": [{ "write": { "x": 1 } }, { "read": ["y"] }] },
            { "name": "Bob", "does": [{ "write": { "y": 1 } }, { "read": ["x"] }] }]);
        let run = ended(primary_backup("sticky", clients.clone()), 3);
        let mut own = run
            .violations()
            .iter()
            .filter(|violation| violation.promise == PROMISE);
        let violation = own.next().expect("broken");
        assert!(
            violation
                .sentence
                .starts_with("Ann wrote x = 1 (#1), then read y and got nothing. Bob wrote"),
            "{violation:?}"
        );
        assert_eq!(violation.evidence.len(), 6);
        assert_eq!(
            ended(primary_backup("leader", clients), 0)
                .verdict(PROMISE)
                .state,
            State::Kept
        );
    }

    #[test]
    fn beyond_its_limit_it_is_unknown() {
        for (reads, state) in [(127, State::Kept), (128, State::Unknown)] {
            let mut history = HistoryBuilder::new(
                one_leader(3)
                    .with("/watch", json!([PROMISE]))
                    .expect("valid"),
            );
            let write = history.wrote(ALICE, BALANCE);
            (0..reads).for_each(|_| history.read(BOB, BALANCE, F1, write.held()));
            assert_eq!(history.verdict(PROMISE).state, state);
        }
    }

    /// Compares the verdict with that of the judge of histories, and returns it.
    fn compared(run: &dyn Run) -> State {
        let state = run.verdict(PROMISE).state;
        let exported = crate::history::history(run.scenario(), run.records());
        if state != State::Unknown && exported.left_out.is_empty() {
            let history = ::history::read(exported.text.as_bytes()).expect("a history");
            let theirs = ::history::Judge::new(&history, ::history::Budget::default());
            let theirs = theirs
                .only(&[::history::Consistency::Sequential])
                .report()
                .sequential;
            let ours = if state == State::Broken { "no" } else { "yes" };
            assert_eq!(
                ours,
                theirs.word(),
                "{}\n{}",
                run.scenario().title,
                exported.text
            );
        }
        let own = run
            .violations()
            .iter()
            .filter(|violation| violation.promise == PROMISE);
        assert_sound(
            &Vec::from_iter(own.take(1).cloned()),
            run.records(),
            run.scenario(),
        );
        state
    }

    #[test]
    fn in_random_runs_it_agrees_with_the_judge_of_histories() {
        let mut counts = [0; 2];
        test_support::try_all(300, |seed, random| {
            let mut step = |number: u32| {
                let (key, wait_ms) = (["x", "y"][random.below(2) as usize], random.below(300));
                if random.percent(45) {
                    json!({ "wait_ms": wait_ms, "write": { key: number } })
                } else {
                    json!({ "wait_ms": wait_ms, "read": [key] })
                }
            };
            let clients = (0..3).map(|client| json!({ "name": format!("C{client}"), "does": Vec::from_iter((0..4).map(|number| step(client * 4 + number))) }));
            let mut document = primary_backup("any", clients.collect());
            document["network"]["loss_percent"] = json!(seed % 2 * 15);
            counts[usize::from(compared(ended(document, seed).as_ref()) == State::Broken)] += 1;
        });
        assert!(
            counts.iter().all(|count| test_support::exceeds(*count, 30)),
            "{counts:?}"
        );
    }

    #[test]
    fn in_stories_it_agrees_with_the_judge_of_histories() {
        for name in [
            "job-before-its-row",
            "the-answer-overtakes",
            "dynamo-stale-read",
            "seen-then-gone",
            "the-clock-decides",
        ] {
            let file = format!("{}/../../scenarios/{name}.json", env!("CARGO_MANIFEST_DIR"));
            let story =
                Scenario::from_bytes(&std::fs::read(file).expect("shipped")).expect("valid");
            let story = story.with("/watch", json!([PROMISE])).expect("valid");
            let mut run = run::open(Arc::new(story.clone()), story.seed);
            run.seek(SimTime(u64::MAX));
            assert_eq!(compared(run.as_ref()), State::Broken, "{name}");
        }
    }
}
