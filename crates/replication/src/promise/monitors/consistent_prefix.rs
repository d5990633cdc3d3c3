//! Consistent prefix: if a view shows a write, it misses no write that happened before it.
//!
//! A view is one read of several keys. It breaks the promise if it shows a write B, but for another of its keys something older
//! than a write A that happened before B. A happened before B if B's session had got the acknowledgement of A, or had seen A,
//! before it made B. The relation is transitive. It comes from session order, reads-from and hand-overs, never from real time.
//!
//! `happens_before.rs` defines it exactly, also for writes whose outcome is unknown.
//!
//! The store's order may contradict what happened before. Suppose that B overwrites A, but a slow clock makes A count as newer. If a
//! view shows a write made after B and, beside it, A, the promise is broken too.
//!
//! With version vectors, a session may know several sibling writes of a key. A view misses one of them if
//! none of the siblings that it shows covers it. Of a value merged from several writes, only the write whose id it
//! carries counts as shown. So every reported violation is real, but some go unseen.
//!
//! The monitor keeps the dependencies of each write in `CausalPast`: for each key, the newest writes that its session knew of. It
//! also keeps what each open view has shown. On `Saw` it compares the new key with each key shown before, in both directions.
//! It reports a violation if a write shown for one key has a dependency on the other key that the view misses, or if the view
//! shows only a value that the writer knew to be overwritten.
//!
//! The view counts as tested when it shows a write together with a key that the write depends on. It breaks the
//! promise at most once.
//!
//! A *session* is a client. *Siblings* are concurrent values of a key. `Saw` is the trace record of a value that a read returned, a
//! `SawRange` spans those of one key, and a `Seq` is a record's number.

use text::{msg, tr};

use crate::primitives::ids::{Held, KeyId, WriteId, covers};
use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::SearchRequest::{ReadBoth, Write, WriteOther};
use crate::promise::declaration::{
    Declaration, Declared, EFFECT_BEFORE_CAUSE, GlossaryEntry, SearchNeeds, SystemClass,
    WRONG_ANSWER,
};
use crate::promise::explain::cause::RelativeTo;
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::StaleReplicas;
use crate::promise::explain::{sorted_unique, words};
use crate::promise::happens_before::{CausalPast, CausalStep, KnownWrite};
use crate::promise::read_value::{self, SawRange};
use crate::promise::sessions::Sessions;
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// The happens-before relation, and what each open read has shown so far.
#[derive(Debug)]
pub(crate) struct ConsistentPrefix {
    sessions: Sessions,
    past: CausalPast,
    /// By client: what its open read has shown so far.
    views: Vec<View>,
    times_tested: u32,
}

clone_in_place!(ConsistentPrefix: sessions, past, views, times_tested);

/// What a view (one read of several keys) has shown so far.
#[derive(Clone, Debug, Default)]
struct View {
    keys: Vec<ViewKey>,
    /// The values of these keys, one key after another.
    values: Vec<Held>,
    is_tested: bool,
    is_broken: bool,
}

/// A key in a view.
#[derive(Clone, Copy, Debug)]
struct ViewKey {
    key: KeyId,
    shown: SawRange,
    /// The index of its first value in `View::values`, and the number of its values.
    value_range: (usize, usize),
}

/// A view that shows a write, but not what happened before it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    /// The invocation of the read.
    invoked: Seq,
    at: Seq,
    /// The write whose dependency is missing.
    later: WriteId,
    /// The records that show `later`.
    later_shown: SawRange,
    /// The records of the other key, which is too old.
    stale_shown: SawRange,
    /// The write that the stale key misses. `None` if that key shows a value that was overwritten, but that the store counts as
    /// newer.
    earlier: Option<MissingWrite>,
    /// How the session of the later write knew of the earlier one.
    dependency: KnownWrite,
}

impl ConsistentPrefix {
    pub fn new(scenario: &Scenario) -> Self {
        ConsistentPrefix {
            sessions: Sessions::new(scenario.clients.len()),
            past: CausalPast::new(scenario),
            views: vec![View::default(); scenario.clients.len()],
            times_tested: 0,
        }
    }

    /// Adds a key to a view, and checks it against the keys that are already shown, in both directions.
    fn check_key(
        &mut self,
        client: usize,
        invoked: Seq,
        saw_records: &[Record],
        findings: &mut Vec<Finding>,
    ) {
        let Kind::Saw { key, .. } = saw_records[0].kind else {
            return;
        };
        let view = &mut self.views[client];
        let value_range = (view.values.len(), saw_records.len());
        view.values.extend(read_value::held(saw_records));
        let new_key = ViewKey {
            key,
            shown: SawRange::new(saw_records),
            value_range,
        };
        let mut is_tested = false;
        let mut first_finding = None;
        for other in &self.views[client].keys {
            for (later, stale) in [(new_key, *other), (*other, new_key)] {
                for write in self
                    .values_of(client, later)
                    .iter()
                    .filter_map(|held| held.write)
                {
                    let dependencies = self.past.dependency(write, stale.key);
                    is_tested |= dependencies.is_some();
                    if first_finding.is_none()
                        && let Some((dependency, earlier)) =
                            self.missed_dependency(client, stale, dependencies)
                    {
                        first_finding = Some(Finding {
                            invoked,
                            at: new_key.shown.last,
                            later: write,
                            later_shown: later.shown,
                            stale_shown: stale.shown,
                            earlier,
                            dependency,
                        });
                    }
                }
            }
        }
        let view = &mut self.views[client];
        view.keys.push(new_key);
        self.times_tested += u32::from(is_tested && !view.is_tested);
        view.is_tested |= is_tested;
        if let Some(finding) = first_finding
            && !view.is_broken
        {
            view.is_broken = true;
            findings.push(finding);
        }
    }

    /// The values that a view shows for a key.
    fn values_of(&self, client: usize, shown: ViewKey) -> &[Held] {
        let (start, count) = shown.value_range;
        &self.views[client].values[start..start + count]
    }

    /// The first of these dependencies that the view misses for a key. The [`MissingWrite`] is `None` if the view shows the
    /// dependency, but a later write that the store counts as older had replaced it.
    fn missed_dependency(
        &self,
        client: usize,
        stale: ViewKey,
        dependencies: Option<KnownWrite>,
    ) -> Option<(KnownWrite, Option<MissingWrite>)> {
        let shown = self.values_of(client, stale);
        let missed = self
            .past
            .first_uncovered(dependencies, stale.key, |version| {
                shown.iter().any(|held| covers(held.version, Some(version)))
            });
        if let Some((known, missing)) = missed {
            return Some((known, Some(missing)));
        }
        let overwritten = dependencies.filter(|known| {
            let is_shown = |held: &Held| held.write == Some(known.write);
            self.past.has_successor(*known) && shown.iter().all(is_shown)
        });
        overwritten.map(|known| (known, None))
    }

    /// How the session of the later write knew of a write that the stale key misses. Returns both writes, and
    /// the records that lead from one to the other, from the last to the first.
    fn causal_chain(
        &self,
        finding: &Finding,
        ctx: &Context<'_>,
    ) -> Option<(WriteId, MissingWrite, Vec<Seq>)> {
        let mut chain = Vec::new();
        let Some(earlier) = finding.earlier else {
            let Kind::Saw { key, .. } = ctx.kind(finding.stale_shown.last)? else {
                return None;
            };
            let (earlier, steps) = self.past.chain_to_successor(finding.dependency, key, ctx)?;
            chain.extend(self.past.invoked(finding.later));
            chain.extend(steps.iter().flat_map(CausalStep::evidence));
            // The first request counts, even if the write was sent again.
            chain.extend(self.past.invoked(earlier.write));
            return Some((finding.later, earlier, chain));
        };
        let is_missed = |version| {
            let mut stale = ctx.values(finding.stale_shown);
            !stale.any(|stale| covers(stale.version, Some(version)))
        };
        let (earlier, mut steps) = self
            .past
            .chain_to(finding.dependency, earlier, ctx, is_missed);
        let mut later = finding.later;
        // If the view also shows a write on the way, the explanation can start there and is shorter.
        let is_shown = |write| {
            let mut shown = ctx.values(finding.later_shown);
            shown.any(|shown| shown.write == Some(write))
        };
        let intermediate = &steps[..steps.len().saturating_sub(1)];
        if let Some(index) = intermediate.iter().rposition(|step| is_shown(step.write)) {
            later = steps[index].write;
            steps.drain(..=index);
        }
        chain.extend(self.past.invoked(later));
        for step in steps {
            chain.extend(step.evidence());
        }
        Some((later, earlier, chain))
    }
}

impl Monitor for ConsistentPrefix {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS;

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        if self.is_idle() {
            return;
        }
        let record = &records[0];
        match record.kind {
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, record.seq);
                let client = usize::from(op.client.0);
                self.past.begin(op, record.seq);
                match action {
                    Action::Write { write, .. } => self.past.add_write(client, write, record.seq),
                    Action::Read { .. } => self.views[client].clear(),
                }
            }
            Kind::Recognised { op, earlier, .. } => {
                self.sessions.recognise(op, earlier, record.seq)
            }
            Kind::Saw { op, key, .. } => {
                let client = usize::from(op.client.0);
                for (write, version, seq) in read_value::writes(records) {
                    self.past.learn(client, key, write, version, seq);
                }
                if let Some(open) = self.sessions.open(op) {
                    self.check_key(client, open.invoked, records, findings);
                }
            }
            Kind::Ended { op, outcome } => {
                if let (Some(open), Outcome::Written { version }) = (self.sessions.end(op), outcome)
                {
                    let client = usize::from(op.client.0);
                    self.past.on_acknowledged(client, open, version, record.seq);
                }
                self.past.end(op, outcome, record.seq);
            }
            _ => {}
        }
    }

    fn is_idle(&self) -> bool {
        // A read of one key can't break this promise.
        self.past.keys() < 2
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let Finding {
            invoked,
            at,
            later_shown,
            stale_shown,
            ..
        } = *finding;
        let chain = self.causal_chain(finding, ctx);
        let mut evidence = vec![invoked];
        evidence.extend(later_shown.seqs().chain(stale_shown.seqs()));
        let mut title = String::new();
        let mut sentence = String::new();
        if let Some((later, earlier, chain)) = chain
            && let (Some(saw), Some(stale_saw)) =
                (ctx.record(later_shown.last), ctx.record(stale_shown.last))
            && let Kind::Saw { op, key, from, .. } = saw.kind
            && let Kind::Saw {
                key: stale_key,
                from: stale_from,
                ..
            } = stale_saw.kind
        {
            let names = ctx.names();
            let client = names.client(op.client);
            let (key, stale_key) = (names.key(key), names.key(stale_key));
            title = tr!("{client} saw a new “{key}”, but not the “{stale_key}” before it");
            let replicas = finding
                .earlier
                .is_some()
                .then(|| StaleReplicas::behind_read(ctx, stale_shown, earlier));
            let causes = replicas
                .as_ref()
                .and_then(|replicas| replicas.describe_causes(ctx, earlier, RelativeTo::Answer));
            if let (Some(replicas), Some(_)) = (&replicas, &causes) {
                evidence.extend(replicas.evidence());
            }
            let cause = match &causes {
                Some(causes) => tr!("; {causes}"),
                None if finding.earlier.is_none() => tr!(
                    "; but the store counts {write} as newer than {other_write}",
                    write = words::write_label(finding.dependency.write),
                    other_write = words::write_label(earlier.write)
                ),
                None => String::new(),
            };
            sentence = tr!(
                "{client}’s view showed {key} = {value}, from {replica}, but {stale_key} = {stale_value}, from {other_replica}. {clause}{cause}.",
                value = words::held_values(names, ctx.values(later_shown)),
                replica = names.node(from),
                stale_value = words::held_values(names, ctx.values(stale_shown)),
                other_replica = names.node(stale_from),
                clause = describe_dependency(ctx, &chain, later, earlier.write)
            );
            evidence.extend(chain);
        }
        Violation::new(
            Promise::ConsistentPrefix,
            at,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }
}

impl View {
    fn clear(&mut self) {
        self.keys.clear();
        self.values.clear();
        self.is_tested = false;
        self.is_broken = false;
    }
}

/// How the later write's session knew of the earlier write, in words and without a full stop.
fn describe_dependency(
    ctx: &Context<'_>,
    chain: &[Seq],
    later: WriteId,
    earlier: WriteId,
) -> String {
    let record = |index: usize| ctx.record(*chain.get(index)?);
    let (Some(invoked), Some(learnt)) = (record(0), record(1)) else {
        return String::new();
    };
    let Kind::Invoked { op, .. } = invoked.kind else {
        return String::new();
    };
    let (later_write, write) = (words::write_label(later), words::write_label(earlier));
    let action = match learnt.kind {
        Kind::Saw {
            held: Held {
                write: Some(seen), ..
            },
            ..
        } if seen != earlier => tr!(
        context: "follows the name of a client",
        "had seen {other_write}, which came after {write}, before writing {later_write}",
        other_write = words::write_label(seen)
        ),
        Kind::Invoked { .. } => tr!(
        context: "follows the name of a client",
        "had taken over at {time} from somebody who knew of {write}, before writing {later_write}",
        time = words::time(learnt.at)
        ),
        Kind::Saw { .. } => {
            tr!(context: "follows the name of a client", "had seen {write} before writing {later_write}")
        }
        _ => {
            tr!(context: "follows the name of a client", "had heard “done” for {write} before writing {later_write}")
        }
    };
    words::continued(ctx.names().client(op.client), &action)
}

#[rustfmt::skip]
impl Declared for ConsistentPrefix {
    const PROMISE: Declaration = Declaration {
        title: msg!("Consistent prefix"),
        meaning: msg!("No read shows a change without the changes before it."),
        term: GlossaryEntry {
            id: "consistent-prefix", name: msg!(context: "term", "consistent prefix"), aliases: &[],
            definition: msg!("If a read shows a write, it also shows the writes that came before that one. So nobody sees a reply without its comment, even if the two are in different partitions with their own logs."),
        },
        tested_by: "One read of several keys shows a write together with a key that this write depends on.",
        details: &[
            "“Before” is as for `causal`: what the writer had written or seen. It is never real time.",
            "If a read shows a write and, beside it, a value that an earlier write had corrected, the promise is broken, even if the store counts that value as the newer one.",
        ],
        source: None,
        story: "answer-before-question",
        harm: WRONG_ANSWER,
        harm_to_reader: Some(EFFECT_BEFORE_CAUSE),
        counted: ["read", "reads"],
        tally: "{share} broke it",
        fixes: &[
            ("one_partition", msg!("One log has one order, and each copy shows the log from its start up to some point.")),
            ("together", msg!("One partition has one log, and each copy shows this log from its start up to some point.")),
            ("leader_reads", msg!("A leader shows each write as soon as it may be “done”. So the cause can be read before the effect begins.")),
            ("one_read", msg!("The leader has every write that it said “done” to. Other reads may go to any copy, so the leader gets little more work.")),
            ("session_token", msg!("A token knows only what the session itself has seen. It may still see an effect without its cause.")),
            ("sticky", msg!("A copy has a log for each partition, and each log lags separately.")),
            ("lag_budget", msg!("The less the copies lag, the less often an effect arrives long before its cause.")),
            ("sync_applied", msg!("Every copy shows a cause before its client hears “done”.")),
            ("remote_apply", msg!("A write waits until the copies show it. It is not enough that they have it on disk.")),
            ("quorum", msg!("A majority has the cause before its client hears “done”. But another copy may answer the read.")),
            ("linearizable_leader", msg!("A confirmed leader shows everything that was “done” before.")),
            ("home_region", msg!("The same leader takes all writes of a key. But two keys can have two leaders.")),
            ("home_reads", msg!("Each key is read where it is written.")),
            ("causal_delivery", msg!("A copy shows an effect only after its cause.")),
            ("all_to_all", msg!("Each leader sends its writes itself. But they still arrive at different times.")),
            ("higher_r", msg!("With W + R > N, a read finds every cause that was “done”.")),
            ("higher_w", msg!("With W + R > N, a read finds every cause that was “done”.")),
            ("each_region", msg!("A read in any region finds every cause that was “done”.")),
            ("majorities", msg!("With W + R > N, a read finds every cause that was “done”.")),
            ("majorities_and_write_back", msg!("A majority has what was read before anybody can answer to it.")),
            ("strict_quorum", msg!("W + R > N helps only if writes and reads go to the key’s own copies.")),
            ("anti_entropy", msg!("Copies compare their data and get what is missing, even if nobody reads it. But this takes time.")),
        ],
        search: Some(SearchNeeds { system: SystemClass::Any, clients: [&[Write(1), WriteOther(2)], &[ReadBoth]] }),
    };
}

#[cfg(test)]
mod tests {
    use crate::primitives::ids::{Held, KeyId, Version};
    use crate::promise::tests::histories::*;
    use crate::promise::{Promise, State};
    use crate::trace::Outcome;

    const PROMISE: Promise = Promise::ConsistentPrefix;

    /// Carol views two keys, the first from one replica and the second from another.
    fn view(history: &mut HistoryBuilder, first: (KeyId, Held), second: (KeyId, Held)) {
        let op = history.reads(CAROL, &[first.0, second.0]);
        for (from, (key, held)) in [(F1, first), (F2, second)] {
            history.served(from, op, key, held);
            history.saw(op, key, from, held);
        }
        history.end_operation(op, Outcome::Answered);
    }

    #[test]
    fn an_answer_without_its_question_breaks_it() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let question = history.at(10).writes(ALICE, PHOTO);
        history.appends(L, F2, question, Some(700));
        history.at(20).gets_ack(question);
        history.at(100).read(BOB, PHOTO, L, question.held());
        let answer = history.at(200).wrote(BOB, BALANCE);
        history.at(400);
        view(
            &mut history,
            (BALANCE, answer.held()),
            (PHOTO, Held::default()),
        );
        let violation = history.violation(PROMISE);
        assert_eq!(
            violation.title,
            "Carol saw a new “balance”, but not the “photo” before it"
        );
        assert_eq!(
            violation.sentence,
            "Carol’s view showed balance = 20 (#2), from F1, but photo = nothing, from F2. Bob had seen #1 before \
             writing #2; #1 was on its way to F2, and would arrive 300 ms after F2 answered."
        );
    }

    #[test]
    fn it_is_broken_whichever_key_arrives_first() {
        for answer_first in [true, false] {
            let mut history = HistoryBuilder::new(one_leader(3));
            history.at(10).wrote(ALICE, PHOTO);
            let answer = history.at(20).wrote(ALICE, BALANCE);
            history.at(30);
            let (one, other) = ((BALANCE, answer.held()), (PHOTO, Held::default()));
            let (one, other) = if answer_first {
                (one, other)
            } else {
                (other, one)
            };
            view(&mut history, one, other);
            let violation = history.violation(PROMISE);
            assert_eq!(
                violation.at.index(),
                history.trace.len() - 2,
                "the second value makes it"
            );
            assert!(
                violation
                    .sentence
                    .contains("Alice had heard “done” for #1 before writing #2")
            );
        }
    }

    #[test]
    fn a_correction_that_counts_as_older_than_what_it_corrects_is_missing_all_the_same() {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let stamp = |at_us| Version::Stamp {
            at_us,
            coordinator: L,
            counter: 0,
        };
        let mut writes = |at_ms, client, key, at_us| {
            let written = history.at(at_ms).writes(client, key);
            let version = stamp(at_us);
            history
                .at(at_ms + 10)
                .end_operation(written.op, Outcome::Written { version });
            written.held_as(version)
        };
        let title = writes(10, ALICE, PHOTO, 15_000);
        // The clock of the coordinator that takes the correction is behind.
        writes(100, ALICE, PHOTO, 5_000);
        let announced = writes(200, ALICE, BALANCE, 205_000);
        history.at(300);
        view(&mut history, (BALANCE, announced), (PHOTO, title));
        let violation = history.violation(PROMISE);
        assert_eq!(
            violation.title,
            "Carol saw a new “balance”, but not the “photo” before it"
        );
        assert_eq!(
            violation.sentence,
            "Carol’s view showed balance = 30 (#3), from B, but photo = 10 (#1), from C. Alice had heard “done” for \
             #2 before writing #3; but the store counts #1 as newer than #2."
        );
    }

    #[test]
    fn what_was_before_what_a_session_saw_is_before_what_it_writes() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let likes = KeyId(2);
        history.at(10).wrote(ALICE, PHOTO);
        let second = history.at(20).wrote(ALICE, likes);
        // Bob sees only the second write, but now he knows of the first one too.
        history.at(30).read(BOB, likes, L, second.held());
        let third = history.at(40).wrote(BOB, BALANCE);
        history.at(50);
        view(
            &mut history,
            (BALANCE, third.held()),
            (PHOTO, Held::default()),
        );
        let violation = history.violation(PROMISE);
        assert_eq!(
            violation.title,
            "Carol saw a new “balance”, but not the “photo” before it"
        );
        assert!(
            violation
                .sentence
                .contains("Bob had seen #2, which came after #1, before writing #3")
        );
    }

    #[test]
    fn both_or_neither_or_something_newer_keep_it() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let question = history.at(10).wrote(ALICE, PHOTO);
        let answer = history.at(20).wrote(ALICE, BALANCE);
        let newer = history.at(30).wrote(BOB, PHOTO);
        history.at(40);
        view(
            &mut history,
            (BALANCE, answer.held()),
            (PHOTO, question.held()),
        );
        view(
            &mut history,
            (BALANCE, answer.held()),
            (PHOTO, newer.held()),
        );
        view(
            &mut history,
            (BALANCE, Held::default()),
            (PHOTO, question.held()),
        );
        view(
            &mut history,
            (BALANCE, Held::default()),
            (PHOTO, Held::default()),
        );
        let verdict = history.verdict(PROMISE);
        // The last two views show no write that depends on another one.
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 2));
    }

    #[test]
    fn writes_of_sessions_that_knew_nothing_of_each_other_are_in_no_order() {
        let mut history = HistoryBuilder::new(one_leader(3));
        history.at(10).wrote(ALICE, PHOTO);
        let later = history.at(20).wrote(BOB, BALANCE);
        history.at(30);
        view(
            &mut history,
            (BALANCE, later.held()),
            (PHOTO, Held::default()),
        );
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    }

    #[test]
    fn a_key_with_siblings_lacks_what_none_of_them_covers() {
        for has_it in [true, false] {
            let mut history = HistoryBuilder::new(leaderless(1, 1));
            let [question, other] = [ALICE, BOB].map(|client| history.at(10).writes(client, PHOTO));
            let version = question.dotted(&[]);
            history.end_operation(question.op, Outcome::Written { version });
            let answer = history.at(20).writes(ALICE, BALANCE);
            let newer = history.at(30).writes(CAROL, PHOTO);
            let newer = newer.held_as(newer.dotted(&[question][..usize::from(has_it)]));
            let other = other.held_as(other.dotted(&[]));
            let view = history.at(40).reads(CAROL, &[BALANCE, PHOTO]);
            history.saw(view, BALANCE, L, answer.held_as(answer.dotted(&[])));
            for held in [other, newer] {
                history.saw(view, PHOTO, L, held);
            }
            history.end_operation(view, Outcome::Answered);
            if has_it {
                let verdict = history.verdict(PROMISE);
                assert_eq!((verdict.state, verdict.checked), (State::Kept, 1));
                continue;
            }
            assert_eq!(
                history.violation(PROMISE).sentence,
                "Carol’s view showed balance = 30 (#3), from A, but photo = 20 (#2) and 40 (#4), from A. Alice had \
                 heard “done” for #1 before writing #3. W + R = 1 + 1 is not more than N = 3, so a read can miss a write."
            );
        }
    }

    #[test]
    fn two_reads_are_not_one_view() {
        let mut history = HistoryBuilder::new(one_leader(3));
        history.at(10).wrote(ALICE, PHOTO);
        let answer = history.at(20).wrote(ALICE, BALANCE);
        history.at(30).read(CAROL, BALANCE, F1, answer.held());
        history.at(40).read(CAROL, PHOTO, F2, Held::default());
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    }

    #[test]
    fn a_write_of_unknown_outcome_comes_before_nothing_until_it_is_seen() {
        for seen in [false, true] {
            let mut history = HistoryBuilder::new(one_leader(3));
            let question = history.at(10).writes(ALICE, PHOTO);
            history.appended(L, question);
            history.at(20).end_operation(question.op, Outcome::Unknown);
            if seen {
                history.at(25).read(ALICE, PHOTO, L, question.held());
            }
            let answer = history.at(30).wrote(ALICE, BALANCE);
            history.at(40);
            view(
                &mut history,
                (BALANCE, answer.held()),
                (PHOTO, Held::default()),
            );
            let state = history.verdict(PROMISE).state;
            assert_eq!(state, if seen { State::Broken } else { State::Unknown });
        }
    }
}
