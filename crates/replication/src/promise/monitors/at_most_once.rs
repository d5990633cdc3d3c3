//! At most once: a write that a client has sent again is in a log only once.
//!
//! A request is a write and its retries. The promise is broken when a leader appends one of them to a log that already has
//! another. A leader's log is what it has appended, after the log that it was promoted with.
//!
//! The monitor groups writes into requests on `Invoked`: a write is a retry if it repeats the client's last request, which
//! has had an unknown outcome and no acknowledgement. For each partition and epoch it keeps the position that the leader was
//! `Promoted` with, and the writes that it has `Appended`. When a write is first appended, the monitor follows the promotions
//! back to the epoch of each other attempt of the request. It reports a violation if that one is still in the log.
//!
//! An *epoch* numbers the terms of leaders. A `Position` is an epoch and a log index. A `Seq` is the number of a trace record.

use text::{msg, tr};

use crate::primitives::ids::{Change, KeyId, OpId, PartitionId, Position, WriteId};
use crate::primitives::ordered::SortedMap;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry};
use crate::promise::explain::{sorted_unique, words};
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::{ProtocolKind, Scenario};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The requests with their retries, and what the leader of each epoch has in its log.
#[derive(Clone, Debug)]
pub(crate) struct AtMostOnce {
    is_single_leader: bool,
    requests: Vec<Request>,
    /// The index in `requests` of each write.
    request_of: SortedMap<WriteId, usize>,
    /// By client: the index of its last request, until that is acknowledged.
    last_request: Vec<Option<usize>>,
    epochs: SortedMap<(PartitionId, u32), Epoch>,
    times_tested: u32,
}

/// A write and its retries.
#[derive(Clone, Debug)]
struct Request {
    effect: (KeyId, Change),
    attempts: Vec<Attempt>,
}

#[derive(Clone, Copy, Debug)]
struct Attempt {
    op: OpId,
    write: WriteId,
    invoked: Seq,
    /// The record in which the client gave up waiting for an answer.
    gave_up: Option<Seq>,
    /// Where a leader has appended the write, and the record of that.
    appended: Option<(Position, Seq)>,
}

/// What the leader of an epoch has in its log.
#[derive(Clone, Debug, Default)]
struct Epoch {
    /// The last entry that it was promoted with, and the record of that.
    promoted: Option<(Position, Seq)>,
    /// The writes that it has appended, by index.
    writes: Vec<(u32, WriteId)>,
}

/// Two attempts of one request are in one log.
#[derive(Clone, Debug)]
pub(crate) struct Finding {
    /// In the order in which they were sent.
    attempts: [Attempt; 2],
    /// The promotions that carried the first appended attempt into the log of the leader that appended the other.
    promotions: Vec<Seq>,
    at: Seq,
}

impl AtMostOnce {
    pub fn new(scenario: &Scenario) -> Self {
        AtMostOnce {
            is_single_leader: scenario.structure.kind == ProtocolKind::SingleLeader,
            requests: Vec::new(),
            request_of: SortedMap::default(),
            last_request: vec![None; scenario.clients.len()],
            epochs: SortedMap::default(),
            times_tested: 0,
        }
    }

    /// Adds an attempt to the client's last request if it retries that, and otherwise to a new request.
    fn on_invoked(&mut self, effect: (KeyId, Change), attempt: Attempt) {
        let last_request = &mut self.last_request[usize::from(attempt.op.client.0)];
        let retried = last_request.filter(|index| {
            let request = &self.requests[*index];
            request.effect == effect
                && request
                    .attempts
                    .iter()
                    .any(|earlier| earlier.gave_up.is_some())
        });
        self.times_tested += u32::from(retried.is_some());
        let index = retried.unwrap_or_else(|| {
            let attempts = Vec::new();
            self.requests.push(Request { effect, attempts });
            self.requests.len() - 1
        });
        *last_request = Some(index);
        self.requests[index].attempts.push(attempt);
        self.request_of.insert(attempt.write, index);
    }

    fn on_ended(&mut self, op: OpId, outcome: Outcome, seq: Seq) {
        let last_request = &mut self.last_request[usize::from(op.client.0)];
        let last = last_request.and_then(|index| self.requests[index].attempts.last_mut());
        match (last.filter(|last| last.op == op), outcome) {
            (Some(last), Outcome::Unknown) => last.gave_up = Some(seq),
            (Some(_), Outcome::Written { .. }) => *last_request = None,
            _ => {}
        }
    }

    /// Handles an appended write. Only its first `Appended` record counts, which is the leader's.
    fn on_appended(
        &mut self,
        partition: PartitionId,
        position: Position,
        write: WriteId,
        at: Seq,
    ) -> Option<Finding> {
        let request = *self.request_of.get(write)?;
        let mut attempts = self.requests[request].attempts.iter_mut();
        let new = attempts.find(|attempt| attempt.write == write && attempt.appended.is_none())?;
        new.appended = Some((position, at));
        let new = *new;
        let epoch = self
            .epochs
            .or_insert((partition, position.epoch), Epoch::default());
        // A leader that restarts in its epoch writes over the entries that its disk did not keep.
        let kept = epoch
            .writes
            .partition_point(|(index, _)| *index < position.index);
        epoch.writes.truncate(kept);
        epoch.writes.push((position.index, write));
        let others = self.requests[request].attempts.iter();
        others.filter(|old| old.write != write).find_map(|old| {
            let attempts = if old.invoked < new.invoked {
                [*old, new]
            } else {
                [new, *old]
            };
            // The later attempt is a retry only of one that the client gave up.
            let [earlier, _later] = attempts;
            earlier.gave_up?;
            let promotions = self.promotions_since(partition, old, position)?;
            Some(Finding {
                attempts,
                promotions,
                at,
            })
        })
    }

    /// If the log that ends at `last` has the attempt `old`: the promotions since that was appended.
    fn promotions_since(
        &self,
        partition: PartitionId,
        old: &Attempt,
        mut last: Position,
    ) -> Option<Vec<Seq>> {
        let (position, _) = old.appended?;
        let mut promotions = Vec::new();
        while last.epoch > position.epoch {
            let (before, promoted) = self.epochs.get((partition, last.epoch))?.promoted?;
            promotions.push(promoted);
            last = Some(before).filter(|before| before.epoch < last.epoch)?;
        }
        let writes = &self.epochs.get((partition, last.epoch))?.writes;
        let was_appended = writes.binary_search(&(position.index, old.write)).is_ok();
        (was_appended && position.index <= last.index).then_some(promotions)
    }
}

impl Monitor for AtMostOnce {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS.union(RecordFilter::DISKS);

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        if !self.is_single_leader {
            return;
        }
        let seq = records[0].seq;
        match records[0].kind {
            Kind::Invoked {
                op,
                action: Action::Write { write, key, change },
            } => {
                let attempt = Attempt {
                    op,
                    write,
                    invoked: seq,
                    gave_up: None,
                    appended: None,
                };
                self.on_invoked((key, change), attempt);
            }
            Kind::Ended { op, outcome } => self.on_ended(op, outcome, seq),
            Kind::Promoted {
                partition,
                epoch,
                last,
                ..
            } => {
                self.epochs
                    .or_insert((partition, epoch), Epoch::default())
                    .promoted = Some((last, seq));
            }
            Kind::Appended {
                partition,
                position,
                write: Some(write),
                ..
            } => {
                findings.extend(self.on_appended(partition, position, write, seq));
            }
            _ => {}
        }
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn writes(finding: &Finding) -> Vec<WriteId> {
        finding.attempts.map(|attempt| attempt.write).to_vec()
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let [first, retry] = finding.attempts;
        let mut evidence = finding.promotions.clone();
        evidence.extend([first.invoked, retry.invoked]);
        evidence.extend(first.gave_up);
        evidence.extend(
            finding
                .attempts
                .iter()
                .filter_map(|attempt| Some(attempt.appended?.1)),
        );
        let who = ctx.names().client(first.op.client);
        let leader = match ctx.kind(finding.at) {
            Some(Kind::Appended { node, .. }) => ctx.names().node(node),
            _ => tr!("the leader"),
        };
        Violation::new(
            Promise::AtMostOnce,
            finding.at,
            sorted_unique(evidence),
            tr!("{who}’s change was done twice"),
            tr!(
                "{who} wrote {write}, got no answer, and sent it again as {second_write} at {time}. At {later_time} {leader} had both in its log.",
                write = ctx.describe_write(first.write, first.invoked),
                second_write = words::write_label(retry.write),
                time = words::time(ctx.time_of(retry.invoked)),
                later_time = words::time(ctx.time_of(finding.at))
            ),
        )
    }
}

#[rustfmt::skip]
impl Declared for AtMostOnce {
    const PROMISE: Declaration = Declaration {
        title: msg!("At most once"),
        meaning: msg!("A write that is sent again is done only once."),
        term: GlossaryEntry {
            id: "at-most-once", name: msg!(context: "term", "at most once"), aliases: &["at-most-once"],
            definition: msg!("If a client gets no answer to a write and sends it again, the store does not do it twice."),
        },
        tested_by: "A client sends a write again, in a system with a single leader.",
        details: &[
            "A write counts as sent again if the client got no answer, and its next write is the same change to the same key. The monitor can’t know whether the client meant to do it twice.",
            "It is broken as soon as a leader has both writes in its log, even if that leader is replaced later.",
            "If a failover has lost the first write, the second one is the only one, and the promise is kept.",
        ],
        source: None,
        story: "the-lost-done",
        harm: msg!("Somebody got no answer, and sent a change again. Now it is done twice."),
        harm_to_reader: None,
        counted: ["retry", "retries"],
        tally: "{share} done twice",
        fixes: &[
            ("idempotency_key", msg!("The leader finds the key in its log, and does not do the write again.")),
        ],
        search: None,
    };
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use serde_json::{Value as Json, json};

    use super::*;
    use crate::fixes::Trial;
    use crate::primitives::ids::{ClientId, NodeId};
    use crate::primitives::time::SimTime;
    use crate::promise::State;
    use crate::promise::tests::histories::*;
    use crate::run::{self, Run};

    const PROMISE: Promise = Promise::AtMostOnce;
    const PARTITION: PartitionId = PartitionId(0);

    fn watching(scenario: Scenario) -> HistoryBuilder {
        HistoryBuilder::new(scenario.with("/watch", json!([PROMISE])).expect("valid"))
    }

    /// A client adds to the balance, in the write with this number.
    fn adds(history: &mut HistoryBuilder, client: ClientId, number: u32, by: i64) -> OpId {
        let (op, write) = (OpId { client, number }, WriteId(number));
        let action = Action::Write {
            write,
            key: BALANCE,
            change: Change::Add(by),
        };
        history.push(None, Kind::Invoked { op, action });
        op
    }

    fn appended(history: &mut HistoryBuilder, node: NodeId, number: u32, epoch: u32, index: u32) {
        let (position, write) = (Position { epoch, index }, Some(WriteId(number)));
        history.push(
            None,
            Kind::Appended {
                node,
                partition: PARTITION,
                position,
                write,
            },
        );
    }

    /// Alice pays with #1, gets no answer, and pays again with #2.
    fn retried(scenario: Scenario) -> HistoryBuilder {
        let mut history = watching(scenario);
        let first = adds(history.at(10), ALICE, 1, -60);
        history.at(500).end_operation(first, Outcome::Unknown);
        adds(history.at(600), ALICE, 2, -60);
        history
    }

    #[test]
    fn both_tries_in_one_log_break_it_once_in_either_order() {
        for [early, late] in [[1, 2], [2, 1]] {
            let mut history = retried(one_leader(3));
            for node in [L, F1] {
                appended(&mut history, node, early, 1, 1);
                appended(&mut history, node, late, 1, 2);
            }
            assert_eq!(history.violation(PROMISE).evidence.len(), 5);
        }
    }

    #[test]
    fn after_a_failover_it_depends_on_the_log_of_the_new_leader() {
        for (index, state) in [(0, State::Kept), (1, State::Broken)] {
            let mut history = retried(one_leader(3));
            appended(&mut history, L, 1, 1, 1);
            let last = Position { epoch: 1, index };
            history.push(
                None,
                Kind::Promoted {
                    node: F1,
                    partition: PARTITION,
                    epoch: 2,
                    last,
                },
            );
            appended(&mut history, F1, 2, 2, index + 2);
            assert_eq!(history.verdict(PROMISE).state, state);
        }
    }

    #[test]
    fn a_try_that_was_written_over_does_not_count() {
        let mut history = retried(one_leader(3));
        appended(&mut history, L, 1, 1, 1);
        adds(&mut history, BOB, 3, 5);
        appended(&mut history, L, 3, 1, 1);
        appended(&mut history, L, 2, 1, 2);
        assert_eq!(history.verdict(PROMISE).state, State::Kept);
    }

    #[test]
    fn only_the_same_change_by_the_same_client_without_an_answer_is_a_retry() {
        let version = crate::primitives::ids::Version::Log(Position { epoch: 1, index: 1 });
        for (outcome, client, by) in [
            (Outcome::Written { version }, ALICE, -60),
            (Outcome::Refused, ALICE, -60),
            (Outcome::Unknown, BOB, -60),
            (Outcome::Unknown, ALICE, -50),
        ] {
            let mut history = watching(one_leader(3));
            let first = adds(&mut history, ALICE, 1, -60);
            history.end_operation(first, outcome);
            adds(&mut history, client, 2, by);
            assert_eq!(history.verdict(PROMISE).state, State::Unknown);
        }
        assert_eq!(
            retried(leaderless(1, 1)).verdict(PROMISE).state,
            State::Unknown
        );
    }

    /// Payment n adds 10 to the power of n, so each digit of the sum says how often a payment was done.
    fn payments(has_keys: bool, seed: u64) -> Box<dyn Run> {
        let steps = (0..8).flat_map(|payment| {
            let mut step = json!({ "wait_ms": 150, "add": { "sum": 10u64.pow(payment) } });
            if has_keys {
                step["idempotency_key"] = json!(format!("payment {payment}"));
            }
            let mut again = step.clone();
            again["when"] = json!({ "unanswered": true });
            again["wait_ms"] = json!(500);
            [step, again]
        });
        let document = json!({ "version": 1, "title": "Payments", "watch": [PROMISE],
            "protocol": { "kind": "single_leader", "nodes": 3, "ack": { "mode": "quorum" },
                "heartbeat_ms": 80, "failure_timeout_ms": 350, "resend_ms": 200 },
            "network": { "replication_lag_ms": 60, "jitter": 4, "client_ms": 10, "loss_percent": 6, "client_timeout_ms": 250 },
            "clients": [{ "name": "Alice", "does": steps.collect::<Vec<Json>>() }],
            "script": [{ "at_ms": 700, "crash": "leader" }, { "at_ms": 1500, "restart": "L" }],
            "limits": { "time_ms": 12000 } });
        let mut run = run::open(
            Arc::new(Scenario::from_document(document).expect("valid")),
            seed,
        );
        run.seek(SimTime(u64::MAX));
        run
    }

    #[test]
    fn in_real_runs_it_finds_each_payment_that_is_done_twice_and_none_with_keys() {
        let (mut twice_in_all, mut retries_with_keys) = (0, 0);
        for seed in 0..40 {
            let run = payments(false, seed);
            let sum = &Trial::of_run(run.as_ref()).truth[0].values[0];
            let twice = sum.matches('2').count() as u32;
            assert_eq!(run.verdict(PROMISE).violations, twice, "seed {seed}: {sum}");
            let own = run
                .violations()
                .iter()
                .filter(|violation| violation.promise == PROMISE);
            assert_sound(&Vec::from_iter(own.cloned()), run.records(), run.scenario());
            twice_in_all += twice;
            let keyed = payments(true, seed).verdict(PROMISE);
            assert_eq!(keyed.violations, 0, "seed {seed}");
            retries_with_keys += keyed.checked;
        }
        assert!(twice_in_all > 0 && retries_with_keys > 0);
    }
}
