//! Monotonic reads: a session never sees a key go back.
//!
//! A read breaks it if it returns nothing that equals or supersedes what the session already saw of that key.
//! What the session wrote itself does not count here: see `read_your_writes.rs`.
//!
//! A session may have seen several siblings. Each of them must still be there later, or something that
//! supersedes it. A merged value must later still contain everything that was merged.
//!
//! For each session and key, the monitor keeps the frontier of the versions seen: those that no other seen version includes.
//! On `Saw` it reports a violation if some version of the frontier is included in none that the read returned. Then it adds
//! the returned versions that are new, and removes those that they include.
//!
//! A *session* is a client, and *siblings* are concurrent values of a key. `Saw` is the trace record of a value that a read returned,
//! and a `Seq` is a record's number. A version *includes* another if a client that sees it misses nothing of the other.

use smallvec::SmallVec;
use text::{msg, tr};

use crate::primitives::ids::{Held, Value, Version};
use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::SearchRequest::{Read, Write};
use crate::promise::declaration::{
    Declaration, Declared, GlossaryEntry, SearchNeeds, SystemClass, WRONG_ANSWER,
};
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::StaleRead;
use crate::promise::explain::{sorted_unique, words};
use crate::promise::read_value::{self, SawRange};
use crate::promise::sessions::Sessions;
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Kind, Record, Seq};

/// The newest versions that each session has seen of each key.
#[derive(Debug)]
pub(crate) struct MonotonicReads {
    keys: usize,
    sessions: Sessions,
    /// By client and key: what the session saw.
    seen: Vec<EarlierReads>,
    times_tested: u32,
}

clone_in_place!(MonotonicReads: keys, sessions, seen, times_tested);

/// What a session saw of a key: the versions that no other seen version supersedes, each with the record in
/// which the session saw it.
pub(crate) type SeenVersions = SmallVec<(Version, Seq), 1>;

/// The reads of one key by one session.
#[derive(Clone, Debug, Default)]
struct EarlierReads {
    versions: SeenVersions,
    has_read: bool,
    /// Whether a read has returned a value. A key's initial value counts, although it has no version.
    has_seen_a_value: bool,
}

/// A read that misses something that an earlier read showed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    /// The record in which the session saw the version that the read misses.
    earlier: Seq,
    /// The invocation of the read.
    read: Seq,
    shown: SawRange,
}

impl MonotonicReads {
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, keys) = (scenario.clients.len(), usize::from(scenario.structure.keys));
        MonotonicReads {
            keys,
            sessions: Sessions::new(clients),
            seen: vec![EarlierReads::default(); clients * keys],
            times_tested: 0,
        }
    }
}

/// Adds what a read shows to what the session saw. If the read misses something, returns the record in which
/// the session saw that.
pub(crate) fn check_and_update(seen: &mut SeenVersions, saw_records: &[Record]) -> Option<Seq> {
    let returned = || {
        saw_records
            .iter()
            .filter_map(|record| Some((read_value::held_in(record)?.version?, record.seq)))
    };
    let is_returned =
        |version: &Version| returned().any(|(current, _)| read_value::includes(&current, version));
    let missed = seen.iter().find(|(version, _)| !is_returned(version));
    let missed = missed.map(|(_, saw)| *saw);
    // Most reads show a version that was seen before, and change nothing.
    for (version, saw) in returned() {
        if !seen
            .iter()
            .any(|(known, _)| read_value::includes(known, &version))
        {
            seen.retain(|(known, _)| !read_value::includes(&version, known));
            seen.push((version, saw));
        }
    }
    missed
}

impl Monitor for MonotonicReads {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS;

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let record = &records[0];
        match record.kind {
            Kind::Invoked { op, action } => self.sessions.begin(op, action, record.seq),
            Kind::Ended { op, .. } => {
                self.sessions.end(op);
            }
            Kind::Saw { op, key, .. } => {
                let seen =
                    &mut self.seen[usize::from(op.client.0) * self.keys + usize::from(key.0)];
                let mut shown = records.iter().filter_map(read_value::held_in);
                seen.has_seen_a_value |= shown.any(|held| held.value != Value::Absent);
                let had_read_before = std::mem::replace(&mut seen.has_read, true);
                let missed = check_and_update(&mut seen.versions, records);
                // A repeated read tests the promise once the key has shown a value. A read that misses a deletion counts too,
                // even if no read has shown a value.
                let is_test = (had_read_before && seen.has_seen_a_value) || missed.is_some();
                if is_test && let Some(open) = self.sessions.open(op) {
                    self.times_tested += 1;
                    findings.extend(missed.map(|earlier| Finding {
                        earlier,
                        read: open.invoked,
                        shown: SawRange::new(records),
                    }));
                }
            }
            _ => {}
        }
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let Finding {
            earlier,
            read,
            shown,
        } = *finding;
        let mut evidence = vec![earlier, read];
        evidence.extend(shown.seqs());
        let mut title = String::new();
        let mut sentence = String::new();
        // This always holds: a session can only miss a version that it saw.
        if let Some(earlier_record) = ctx.record(earlier)
            && let Kind::Saw {
                op,
                key,
                from,
                held,
            } = earlier_record.kind
            && let Held {
                version: Some(version),
                write: Some(write),
                ..
            } = held
        {
            let names = ctx.names();
            let client = names.client(op.client);
            let missing = MissingWrite {
                write,
                key,
                version,
            };
            let answer = StaleRead::new(ctx, shown, missing);
            evidence.extend(answer.evidence());
            title = tr!("{client} saw an older value than before");
            sentence = tr!(
                "{client} saw {key} = {value}, from {replica}, at {time}. {duration} later {clause}.",
                key = names.key(key),
                value = words::held_value(names, held),
                replica = names.node(from),
                time = words::time(earlier_record.at),
                duration = words::duration(answer.time(ctx).since_us(earlier_record.at)),
                clause = answer.describe(ctx)
            );
        }
        Violation::new(
            Promise::MonotonicReads,
            shown.last,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }
}

#[rustfmt::skip]
impl Declared for MonotonicReads {
    const PROMISE: Declaration = Declaration {
        title: msg!("Monotonic reads"),
        meaning: msg!("You never see an older value than before."),
        term: GlossaryEntry {
            id: "monotonic-reads", name: msg!(context: "term", "monotonic reads"), aliases: &[],
            definition: msg!("After a reader has seen a value, the same reader never sees an older one."),
        },
        tested_by: "A read of a key that the client has read before, unless all these reads return nothing.",
        details: &[
            "What the client wrote itself does not count here.",
            "If the client has seen siblings, each of them must still be there later, or something newer. A merged value must still contain everything that was merged.",
        ],
        source: Some("Terry et al., “Session guarantees for weakly consistent replicated data” (1994)"),
        story: "vanishing-comment",
        harm: WRONG_ANSWER,
        harm_to_reader: Some(msg!("{who} had already seen {newer} in “{key}”. Then {copy} answered with the old value: {value}.")),
        counted: ["read", "reads"],
        tally: "{share} broke it",
        fixes: &[
            ("leader_reads", msg!("A leader’s data only goes forward in time, until another leader takes its place.")),
            ("one_read", msg!("The leader has every write that it said “done” to. Other reads may go to any copy, so the leader gets little more work.")),
            ("confirmed_reads", msg!("A replaced leader can’t answer with old data: no majority confirms it.")),
            ("session_token", msg!("The session remembers what it has seen. Only a copy that has this may answer.")),
            ("sticky", msg!("A copy applies its log in order. A client that always reads from the same copy never goes back in time, as long as this copy works.")),
            ("leader_after_write", msg!("This helps only after a client’s own write. A client that only reads still goes from copy to copy.")),
            ("lag_budget", msg!("The copies that are left differ by less than the budget. But they may still differ.")),
            ("smaller_budget", msg!("The copies that are left differ by less.")),
            ("backlog_first", msg!("A new leader answers only once it shows all that it has.")),
            ("followers_confirm", msg!("A follower answers only once it shows all that the leader has committed.")),
            ("clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")),
            ("majority_promotion", msg!("The next leader has everything that a majority had.")),
            ("quorum", msg!("A majority has the write before “done”. But two copies may still show different data.")),
            ("sync_applied", msg!("Every copy shows a write before “done”. But before that, one copy may show it and another may not.")),
            ("visible_on_ack", msg!("The leader does not show a write before its client hears “done”. But a follower may show it sooner, and a failover can still lose it.")),
            ("visible_on_commit", msg!("A majority has everything that is shown, so the next leader has it too.")),
            ("fencing", msg!("The old leader stops by itself, so it does not answer beside the new one.")),
            ("quorum_and_fencing", msg!("A majority has everything that is shown, and only one leader answers.")),
            ("linearizable_leader", msg!("A majority has everything that is shown, and a leader may answer only if a majority confirms it.")),
            ("logical_rows", msg!("A follower with a newer version can apply rows too, so it does not fall behind.")),
            ("point_in_time", msg!("With the log, you can restore any moment, and not only the moments of the backups.")),
            ("home_reads", msg!("The same leader takes all writes and answers all reads of a key.")),
            ("siblings", msg!("A value that somebody has seen is never dropped for another one.")),
            ("higher_r", msg!("With W + R > N, a read finds every write that was “done”. But it may see a write that is not “done” yet, and the next read may not.")),
            ("higher_w", msg!("With W + R > N, a read finds every write that was “done”. But it may see a write that is not “done” yet, and the next read may not.")),
            ("each_region", msg!("A read in any region finds every write that was “done”. But it may see a write that is not “done” yet, and the next read may not.")),
            ("majorities", msg!("With W + R > N, a read finds every write that was “done”. But it may see a write that is not “done” yet, and the next read may not.")),
            ("repair_contacted", msg!("A read first gives what it found to the copies that answered. But the next read may ask others.")),
            ("write_back", msg!("Before a read answers, W copies have what it returns. With W + R > N, the next read finds it too.")),
            ("majorities_and_write_back", msg!("Before a read answers, a majority has what it returns. The next read asks at least one of these copies.")),
            ("strict_quorum", msg!("W + R > N helps only if writes and reads go to the key’s own copies.")),
            ("anti_entropy", msg!("Copies compare their data and get what is missing, even if nobody reads it. But this takes time.")),
            ("longer_hints", msg!("A copy that was away gets the writes that it missed, if it is back in time and the node with the hints still works.")),
            ("tombstones_stay", msg!("The replicas remember that a value was deleted. So an old copy of it can’t come back.")),
            ("certified_reads", msg!("A node answers only once it shows every write that was “done” before the read. So the next read can’t show less.")),
        ],
        search: Some(SearchNeeds { system: SystemClass::Any, clients: [&[Write(1)], &[Read, Read]] }),
    };
}

#[cfg(test)]
mod tests {
    use crate::primitives::ids::{Held, Value};
    use crate::promise::tests::histories::*;
    use crate::promise::{Promise, State};
    use crate::trace::{Action, Kind, Seq};

    const PROMISE: Promise = Promise::MonotonicReads;

    #[test]
    fn an_older_value_after_a_newer_one_breaks_it() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let first = history.at(10).wrote(ALICE, BALANCE);
        let second = history.at(20).writes(ALICE, BALANCE);
        history.appends(L, F2, second, Some(900));
        history.gets_ack(second);
        history.at(300).read(BOB, BALANCE, F1, second.held());
        history.at(500).read(BOB, BALANCE, F2, first.held());
        let violation = history.violation(PROMISE);
        assert_eq!(violation.title, "Bob saw an older value than before");
        assert_eq!(
            violation.sentence,
            "Bob saw balance = 20 (#2), from F1, at 300 ms. 200 ms later F2 answered Bob’s read of balance with \
             10 (#1): #2 was on its way to F2, and would arrive 400 ms later."
        );
        let invoked = history.trace.iter().position(|record| {
            matches!(record.kind, Kind::Invoked { action: Action::Write { write, .. }, .. } if write == second.write)
        });
        let invoked = Seq(invoked.unwrap() as u32);
        assert!(violation.evidence.contains(&invoked), "who wrote it");
    }

    #[test]
    fn nothing_after_something_breaks_it_each_time() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let write = history.at(10).wrote(ALICE, BALANCE);
        history.at(20).read(BOB, BALANCE, L, write.held());
        history.at(30).read(BOB, BALANCE, F1, Held::default());
        // The newest version that Bob ever saw counts, not the last one.
        history.at(40).read(BOB, BALANCE, F1, Held::default());
        let watch = history.watched();
        assert_sound(watch.violations(), &history.trace, &history.scenario);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.checked, verdict.violations), (2, 2));
    }

    #[test]
    fn the_same_and_then_a_newer_value_keep_it() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let first = history.at(10).wrote(ALICE, BALANCE);
        let second = history.at(20).wrote(ALICE, BALANCE);
        history.at(30).read(BOB, BALANCE, F1, Held::default());
        history.at(40).read(BOB, BALANCE, F2, first.held());
        history.at(50).read(BOB, BALANCE, F1, first.held());
        history.at(60).read(BOB, BALANCE, L, second.held());
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 3));
    }

    #[test]
    fn two_reads_test_it_unless_both_return_nothing() {
        for (value, state) in [
            (Value::Absent, State::Unknown),
            (Value::Number(0), State::Kept),
        ] {
            let mut history = HistoryBuilder::new(one_leader(3));
            let start = Held {
                value,
                ..Held::default()
            };
            history.at(10).read(BOB, BALANCE, F1, start);
            assert_eq!(history.verdict(PROMISE).state, State::Unknown);
            history.at(20).read(BOB, BALANCE, F2, start);
            assert_eq!(history.verdict(PROMISE).state, state);
        }
    }

    #[test]
    fn a_sibling_may_vanish_only_where_a_later_version_covers_it() {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let [a, b, c] = [ALICE, BOB, CAROL].map(|client| history.at(10).writes(client, BALANCE));
        let (one, other) = (a.held_as(a.dotted(&[])), b.held_as(b.dotted(&[])));
        let of_both = c.held_as(c.dotted(&[a, b]));
        history.at(20).read_siblings(BOB, BALANCE, L, &[one, other]);
        history.at(30).read_siblings(BOB, BALANCE, L, &[other, one]);
        history.at(40).read_siblings(BOB, BALANCE, L, &[of_both]);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 2));
        // Carol first sees both, then only one: she went back.
        history
            .at(50)
            .read_siblings(CAROL, BALANCE, L, &[one, other]);
        history.at(60).read_siblings(CAROL, BALANCE, F1, &[other]);
        assert_eq!(
            history.violation(PROMISE).sentence,
            "Carol saw balance = 10 (#1), from A, at 50 ms. 10 ms later Carol saw balance = 20 (#2), without #1."
        );
    }

    #[test]
    fn a_merged_value_must_keep_all_that_was_merged() {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let [a, b] = [ALICE, BOB].map(|client| history.at(10).writes(client, BALANCE));
        let both = b.held_as(b.dotted(&[a, b]));
        let second = b.held_as(b.dotted(&[b]));
        history.at(20).read(CAROL, BALANCE, L, second);
        history.at(30).read(CAROL, BALANCE, L, both);
        assert_eq!(history.verdict(PROMISE).violations, 0);
        history.at(40).read(CAROL, BALANCE, F1, second);
        assert!(
            history
                .violation(PROMISE)
                .sentence
                .ends_with(" of balance with 20 (#2), without all that was merged into #2."),
        );
    }

    #[test]
    fn what_another_session_saw_and_what_one_wrote_do_not_count() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let write = history.at(10).wrote(ALICE, BALANCE);
        history.at(20).read(BOB, BALANCE, L, write.held());
        history.at(30).read(ALICE, BALANCE, F1, Held::default());
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
        assert_eq!(
            history.verdict(Promise::ReadYourWrites).state,
            State::Broken
        );
    }
}
