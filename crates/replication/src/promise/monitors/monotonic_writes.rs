//! Monotonic writes: a session's writes take effect in the order in which it made them.
//!
//! There are two ways to break it:
//!
//! - A replica holds a write on its disk, but misses an earlier write of the same session, and has nothing
//!   newer instead. The two writes may be to different keys, if the replica stores both.
//! - The store's own order puts a write to a key before an earlier one of the same session. For example, a clock
//!   that is behind gives the later write the earlier timestamp. It does not matter which replica holds what.
//!
//! A write counts as earlier if its session had got its acknowledgement, or had seen it, before it made the
//! later one. A write of unknown outcome that nobody saw does not count. Nobody needs to know of the later
//! write: it is enough that a disk holds it.
//!
//! The monitor adds a session's own write to its dependency list in `WriteOrder` when the write is acknowledged (`Ended`), or
//! when the session `Saw` it while its outcome was in doubt. A write depends on the list as it is when the write is
//! `Invoked`. `WriteOrder` follows the disks, and reports at the end of a moment if a replica holds a write without one of
//! its dependencies, or if a dependency on the same key supersedes the write.
//!
//! The promise is tested when a write reaches a replica, if its session had made an earlier one to a key that the
//! replica stores. Each pair of a write and a replica counts once. It breaks the promise at most once: when the
//! write arrives, or later, when the replica loses the earlier one. A write that the store's order puts too early
//! breaks the promise once, when its version first shows, and not again at the replicas that it reaches. With
//! version vectors, a later write that had not seen the earlier one does not replace it: both stay. If a value is
//! made of all writes to its key, none replaces another.
//!
//! A *session* is a client. A *moment* is all trace records with one time. A write is *in doubt* if its outcome is unknown.

use text::{msg, tr};

use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::{Declaration, Declared, EFFECT_BEFORE_CAUSE, GlossaryEntry};
use crate::promise::explain::{sorted_unique, words};
use crate::promise::monitors::write_order::{Anomaly, Dependency, Finding, WriteOrder};
use crate::promise::sessions::Retry;
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation, read_value};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record};

/// Each session's own writes, as the dependencies of its later ones, and what each replica holds.
#[derive(Debug)]
pub(crate) struct MonotonicWrites {
    write_order: WriteOrder,
}

clone_in_place!(MonotonicWrites: write_order);

impl MonotonicWrites {
    pub fn new(scenario: &Scenario) -> Self {
        MonotonicWrites {
            write_order: WriteOrder::new(scenario),
        }
    }
}

impl Monitor for MonotonicWrites {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS.union(RecordFilter::DISKS);

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        debug_assert!(
            findings.is_empty(),
            "what is found is found at the end of a moment"
        );
        let ended_operation = self.write_order.observe(records);
        let record = &records[0];
        match record.kind {
            Kind::Ended {
                op,
                outcome: Outcome::Written { version },
            } => {
                if let Some(open) = ended_operation
                    && let Action::Write { write, key, .. } = open.action
                {
                    let dependency = Dependency {
                        write: open.retry.map_or(write, |retry| retry.original),
                        key,
                        version,
                        learnt_at: record.seq,
                        invoked: Some(open.invoked),
                        retry: open.retry,
                    };
                    self.write_order.add_dependency(op.client, dependency);
                }
            }
            Kind::Saw { op, key, .. } => {
                for (write, version, seq) in read_value::writes(records) {
                    if let Some(invoked) = self.write_order.own_write_in_doubt(op.client, write) {
                        let dependency = Dependency {
                            write,
                            key,
                            // If the value was merged from several writes, this takes the write's own version alone.
                            version: read_value::write_version(version, None),
                            learnt_at: seq,
                            invoked: Some(invoked),
                            retry: None,
                        };
                        self.write_order.add_dependency(op.client, dependency);
                    }
                }
            }
            _ => {}
        }
    }

    fn settle(&mut self, findings: &mut Vec<Finding>) {
        self.write_order.settle(findings);
    }

    fn times_tested(&self) -> u32 {
        self.write_order.times_tested
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let mut evidence = vec![finding.at];
        let mut title = String::new();
        let mut sentence = String::new();
        if let Some((client, invoked)) = self.write_order.writer(finding)
            && let Some(earlier) = self.write_order.violated_dependency(finding)
            && let Some(earlier_invoked) = earlier.invoked
        {
            let names = ctx.names();
            let name = names.client(client);
            evidence.extend([earlier_invoked, earlier.learnt_at, invoked]);
            evidence.extend(earlier.retry.map(|retry| retry.recognised));
            title = match finding.anomaly {
                Anomaly::MissingDependency { node, .. } => {
                    let replica = names.node(node);
                    tr!("{replica} has {name}’s later change, but not the earlier one")
                }
                Anomaly::Misordered { .. } => {
                    tr!("{name}’s later change counts as older than the earlier one")
                }
            };

            // The clause about a retry brings its own commas.
            let comma = match earlier.retry {
                Some(_) => Retry::clause(earlier.retry),
                None => tr!(context: "between two things that a client did", ",").to_owned(),
            };
            let heard_done = match ctx.kind(earlier.learnt_at) {
                Some(Kind::Saw { .. }) => {
                    tr!(context: "what a client did after its write", "saw it")
                }
                _ => tr!(context: "what a client did after its write", "heard “done”"),
            };
            sentence = tr!(
                "{name} wrote {write}{comma} {heard_done} at {time}, and at {later_time} wrote {later_write}. {next_sentences}",
                write = ctx.describe_write(earlier.write, earlier_invoked),
                time = words::time(ctx.time_of(earlier.learnt_at)),
                later_time = words::time(ctx.time_of(invoked)),
                later_write = ctx.describe_write(finding.write, invoked),
                next_sentences =
                    self.write_order
                        .describe_finding(ctx, finding, earlier, &mut evidence),
            );
        }
        Violation::new(
            Promise::MonotonicWrites,
            finding.at,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }
}

#[rustfmt::skip]
impl Declared for MonotonicWrites {
    const PROMISE: Declaration = Declaration {
        title: msg!("Monotonic writes"),
        meaning: msg!("No replica has your second write without your first."),
        term: GlossaryEntry {
            id: "monotonic-writes", name: msg!(context: "term", "monotonic writes"), aliases: &[],
            definition: msg!("The writes of one client take effect on every replica in the order in which the client made them."),
        },
        tested_by: "A write reaches a replica, and its client had made an earlier write to a key that this replica stores.",
        details: &[
            "It can break in two ways. Either a replica holds a write without an earlier one, or the store’s own order has the two the wrong way round, for example because of a slow clock.",
            "A hint that a replica keeps for another does not count as its own.",
            "A write counts as earlier if its client had heard “done” for it, or had seen it.",
        ],
        source: Some("Terry et al., “Session guarantees for weakly consistent replicated data” (1994)"),
        story: "still-on-the-list",
        harm: msg!("A copy has somebody’s later change, but not the earlier one."),
        harm_to_reader: Some(EFFECT_BEFORE_CAUSE),
        counted: ["arrival", "arrivals"],
        tally: "{share} out of order",
        fixes: &[
            ("one_partition", msg!("One log has one order, and each copy follows it.")),
            ("together", msg!("One partition has one log, and a log has one order.")),
            ("logical_rows", msg!("Each copy gets the finished rows from the leader.")),
            ("clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")),
            ("majority_promotion", msg!("The next leader has everything that a majority had.")),
            ("quorum", msg!("A majority has the earlier write before the later one begins. No failover loses it if the next leader comes from that majority.")),
            ("quorum_and_fencing", msg!("A majority has every write that was “done”, and only one leader says “done”.")),
            ("point_in_time", msg!("With the log, a restore gives the data exactly as it was at one moment.")),
            ("home_region", msg!("The same leader takes all writes of a key, in their order.")),
            ("causal_delivery", msg!("On every copy, a write waits for the earlier writes of its client.")),
            ("all_to_all", msg!("Each leader sends its writes itself, in its own order.")),
            ("higher_w", msg!("More copies have the earlier write before the later one begins.")),
            ("majorities", msg!("A majority has the earlier write before the later one begins. But the other copies may still miss it.")),
            ("strict_quorum", msg!("The key’s own copies have a write before the next one begins, and not only a node that stands in for them.")),
            ("anti_entropy", msg!("Copies compare their data and get what is missing. Until then, it is missing.")),
            ("write_back", msg!("This repairs the data that somebody reads. Other data stays as it is.")),
            ("dotted", msg!("A later write says which versions it had seen, and replaces only those.")),
        ],
        search: None,
    };
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::primitives::ids::{Held, NodeId, Version};
    use crate::promise::tests::histories::*;
    use crate::promise::{Promise, State};
    use crate::trace::{Kind, Outcome};

    const PROMISE: Promise = Promise::MonotonicWrites;

    /// Alice writes her photo, hears “done”, and then writes her balance. Both are on the leader's disk. The
    /// photo reaches F1 at `due_ms`.
    fn two_writes(due_ms: u64) -> (HistoryBuilder, Written, Written) {
        let mut history = HistoryBuilder::new(one_leader(3));
        let earlier = history.at(100).writes(ALICE, PHOTO);
        history.at(110).persisted(L, earlier);
        history.appends(L, F1, earlier, Some(due_ms));
        history.at(120).gets_ack(earlier);
        let later = history.at(200).writes(ALICE, BALANCE);
        history.at(210).persisted(L, later);
        (history, earlier, later)
    }

    fn stores(history: &mut HistoryBuilder, node: NodeId, written: Written, version: Version) {
        let (key, write, newest) = (written.key, written.write, true);
        history.push(
            None,
            Kind::Stored {
                node,
                key,
                version,
                write,
                newest,
            },
        );
    }

    #[test]
    fn a_later_write_that_arrives_first_breaks_it() {
        let (mut history, _, later) = two_writes(300);
        history.appends(L, F1, later, Some(230));
        history.at(230).appended(F1, later);
        let before = history.trace.len();
        history.at(240).persisted(F1, later);
        let violation = history.violation(PROMISE);
        assert_eq!(
            violation.title,
            "F1 has Alice’s later change, but not the earlier one"
        );
        assert_eq!(
            violation.sentence,
            "Alice wrote photo = 10 (#1), heard “done” at 120 ms, and at 200 ms wrote balance = 20 (#2). F1 had #2 \
             on its disk at 240 ms, without #1: #1 was on its way to F1, and would arrive 60 ms later."
        );
        let watch = history.watched();
        assert_eq!(watch.verdict(PROMISE, before).state, State::Kept);
        let verdict = watch.verdict(PROMISE, before + 1);
        assert_eq!((verdict.state, verdict.checked), (State::Broken, 2));
    }

    #[test]
    fn in_their_order_or_with_something_newer_they_keep_it() {
        let (mut history, earlier, later) = two_writes(225);
        history.at(230).persisted(F1, earlier);
        history.at(240).persisted(F1, later);
        let newer = history.at(250).writes(BOB, PHOTO);
        history.at(260).persisted(F2, newer);
        history.at(270).persisted(F2, later);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 3));
    }

    #[test]
    fn what_nobody_was_told_of_promises_nothing_until_its_session_has_seen_it() {
        for seen in [false, true] {
            let mut history = HistoryBuilder::new(one_leader(3));
            let earlier = history.at(100).writes(ALICE, PHOTO);
            history.at(150).end_operation(earlier.op, Outcome::Unknown);
            if seen {
                history.at(160).read(ALICE, PHOTO, L, earlier.held());
            }
            let later = history.at(200).writes(ALICE, BALANCE);
            history.at(240).persisted(F1, later);
            if seen {
                assert_eq!(
                    history.violation(PROMISE).sentence,
                    "Alice wrote photo = 10 (#1), saw it at 160 ms, and at 200 ms wrote balance = 20 (#2). F1 had #2 on \
                     its disk at 240 ms, without #1: #1 had not been sent to F1 yet."
                );
            } else {
                assert_eq!(history.verdict(PROMISE).state, State::Unknown);
            }
        }
    }

    #[test]
    fn an_earlier_write_that_a_failover_discards_breaks_it_at_that_moment() {
        let (mut history, earlier, later) = two_writes(225);
        history.at(230).persisted(F1, earlier);
        history.at(240).persisted(F1, later);
        history.at(300).discarded(F1, earlier);
        assert_eq!(
            history.violation(PROMISE).sentence,
            "Alice wrote photo = 10 (#1), heard “done” at 120 ms, and at 200 ms wrote balance = 20 (#2). F1 had both \
             on its disk, and at 300 ms it discarded #1 and kept #2."
        );
    }

    #[test]
    fn the_leader_that_lacked_what_is_discarded_is_named() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let earlier = history.at(100).writes(ALICE, BALANCE);
        history.at(110).persisted(L, earlier);
        history.at(120).gets_ack(earlier);
        let later = history.at(200).writes(ALICE, PHOTO);
        history.at(210).persisted(L, later);
        history.at(250).promoted(F2, 2, 0);
        history.at(300).discarded(L, earlier);
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence.ends_with(
                "L had both on its disk, and at 300 ms it discarded #1 and kept #2: F2 had become leader of epoch 2 at \
                 250 ms without #1."
            ),
            "{sentence}"
        );
    }

    #[test]
    fn what_superseded_it_may_be_discarded_as_well() {
        let (mut history, _, later) = two_writes(225);
        let newer = history.at(220).writes(BOB, PHOTO);
        history.at(230).persisted(F1, newer);
        history.at(240).persisted(F1, later);
        history.at(300).discarded(F1, newer);
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence.ends_with(
                "F1 had #2 on its disk, and #3, which supersedes #1; at 300 ms it discarded #3 and kept #2."
            ),
            "{sentence}"
        );
    }

    #[test]
    fn a_log_that_discards_both_at_once_keeps_it() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let earlier = history.at(100).wrote(ALICE, BALANCE);
        let later = history.at(200).writes(ALICE, BALANCE);
        history.at(220).persisted(F1, earlier);
        history.at(240).persisted(F1, later);
        history.at(300).discarded(F1, earlier);
        history.discarded(F1, later);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 1));
    }

    #[test]
    fn a_new_leader_that_lacks_the_earlier_write_takes_the_later_one() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let earlier = history.at(100).writes(ALICE, BALANCE);
        history.at(110).persisted(L, earlier);
        history.at(120).gets_ack(earlier);
        history.at(150).crashed(L);
        history.at(180).promoted(F1, 2, 0);
        let later = history.at(200).writes(ALICE, PHOTO);
        history.at(210).persisted(F1, later);
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence.ends_with(
                "F1 had #2 on its disk at 210 ms, without #1: F1 had become leader of epoch 2 at 180 ms without #1."
            ),
            "{sentence}"
        );
    }

    #[test]
    fn siblings_that_come_at_once_come_together() {
        for apart_ms in [0, 10] {
            let mut history = HistoryBuilder::new(leaderless(1, 1));
            let earlier = history.at(100).writes(ALICE, BALANCE);
            let version = earlier.dotted(&[]);
            history
                .at(120)
                .end_operation(earlier.op, Outcome::Written { version });
            // She had not seen the first write when she made the next one.
            let later = history.at(200).writes(ALICE, BALANCE);
            stores(history.at(220), F1, later, later.dotted(&[]));
            stores(history.at(220 + apart_ms), F1, earlier, version);
            let verdict = history.verdict(PROMISE);
            assert_eq!(verdict.violations, u32::from(apart_ms > 0));
            assert_eq!(verdict.checked, 1);
        }
    }

    #[test]
    fn only_keys_that_the_replica_stores_count_and_a_hint_is_no_copy() {
        let scenario = leaderless(1, 1).with("/protocol/copies", json!(2));
        let mut history = HistoryBuilder::new(scenario.unwrap_or_else(|error| panic!("{error}")));
        // The copies of the balance are on A and B, those of the photo on B and C.
        let earlier = history.at(100).writes(ALICE, PHOTO);
        let version = earlier.stamp();
        history
            .at(120)
            .end_operation(earlier.op, Outcome::Written { version });
        let later = history.at(200).writes(ALICE, BALANCE);
        history.at(220).stored(L, later);
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
        let (node, home, key, write) = (F1, F2, earlier.key, earlier.write);
        history.at(230).push(
            None,
            Kind::HintKept {
                node,
                home,
                key,
                write,
            },
        );
        history.at(240).stored(F1, later);
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence.ends_with(
                "B had #2 on its disk at 240 ms, without #1: #1 had not been sent to B yet."
            ),
            "{sentence}"
        );
    }

    /// A timestamp from a coordinator's clock.
    fn stamp(at_ms: i64, coordinator: NodeId) -> Version {
        Version::Stamp {
            at_us: at_ms * 1_000,
            coordinator,
            counter: 0,
        }
    }

    #[test]
    fn a_clock_that_is_behind_breaks_it_once_wherever_the_write_goes() {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let by_us = -200_000;
        history.at(50).push(None, Kind::Skewed { node: F1, by_us });
        let earlier = history.at(100).writes(ALICE, BALANCE);
        let version = stamp(110, L);
        stores(history.at(115), L, earlier, version);
        history
            .at(120)
            .end_operation(earlier.op, Outcome::Written { version });
        let later = history.at(200).writes(ALICE, BALANCE);
        let (key, write, version) = (later.key, later.write, stamp(10, F1));
        // The replica has the earlier write, which counts as newer. So it drops this one.
        let dropped = Kind::Stored {
            node: L,
            key,
            version,
            write,
            newest: false,
        };
        let at = history.at(220).push(None, dropped);
        // This replica has only the later write.
        stores(history.at(225), F2, later, version);
        history
            .at(230)
            .end_operation(later.op, Outcome::Written { version });
        let violation = history.violation(PROMISE);
        assert_eq!(violation.at, at);
        assert_eq!(
            violation.title,
            "Alice’s later change counts as older than the earlier one"
        );
        assert_eq!(
            violation.sentence,
            "Alice wrote balance = 10 (#1), heard “done” at 120 ms, and at 200 ms wrote balance = 20 (#2). But #2 got \
             the earlier timestamp, so the store counts it as older than #1. The clock of B, which stamped #2, was 200 ms \
             behind."
        );
        let watch = history.watched();
        assert_eq!(watch.verdict(PROMISE, at.index()).state, State::Unknown);
        assert_eq!(watch.verdict(PROMISE, at.index() + 1).violations, 1);
    }

    #[test]
    fn a_later_write_that_no_disk_kept_still_breaks_it_when_it_is_told_done() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let mut earlier = history.at(100).writes(ALICE, BALANCE);
        earlier.position.epoch = 2;
        history.at(110).promoted(F1, 2, 0);
        history.at(120).gets_ack(earlier);
        // The old leader does not know yet that there is a new one.
        let later = history.at(200).writes(ALICE, BALANCE);
        history.at(210).appended(L, later);
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
        history.at(220).gets_ack(later);
        assert_eq!(
            history.violation(PROMISE).sentence,
            "Alice wrote balance = 10 (#1), heard “done” at 120 ms, and at 200 ms wrote balance = 20 (#2). But #2 went \
             to a leader of an older epoch, so the store counts it as older than #1. F1 had become leader of epoch 2 at \
             110 ms."
        );
    }

    #[test]
    fn a_later_write_of_another_key_may_have_the_earlier_timestamp() {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let earlier = history.at(100).writes(ALICE, BALANCE);
        let version = stamp(110, L);
        stores(history.at(115), L, earlier, version);
        history
            .at(120)
            .end_operation(earlier.op, Outcome::Written { version });
        let later = history.at(200).writes(ALICE, PHOTO);
        stores(history.at(220), L, later, stamp(10, F1));
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 1));
    }

    #[test]
    fn of_what_is_merged_none_supersedes_another() {
        let scenario = many_leaders().with("/protocol/conflicts", json!("merge"));
        let mut history = HistoryBuilder::new(scenario.unwrap_or_else(|error| panic!("{error}")));
        let earlier = history.at(100).writes(ALICE, BALANCE);
        let version = earlier.dotted(&[]);
        history
            .at(120)
            .end_operation(earlier.op, Outcome::Written { version });
        // The later write had seen the first one, but contains nothing of it.
        let later = history.at(200).writes(ALICE, BALANCE);
        let later_version = Version::Dotted {
            dot: crate::primitives::ids::Dot {
                node: F1,
                counter: 1,
            },
            seen: match later.dotted(&[earlier]) {
                Version::Dotted { seen, .. } => seen,
                _ => unreachable!(),
            },
        };
        stores(history.at(220), F1, later, later_version);
        assert_eq!(
            history.violation(PROMISE).at.index(),
            history.trace.len() - 1
        );
    }

    #[test]
    fn a_lost_disk_holds_neither_and_each_pair_counts_once() {
        let (mut history, earlier, later) = two_writes(225);
        history.at(230).persisted(F1, earlier);
        history.at(240).persisted(F1, later);
        history.at(250).lost_its_disk(F1);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.violations, verdict.checked), (0, 2));
        history.at(260).restarted(F1);
        history.at(270).persisted(F1, later);
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence.ends_with(
                "F1 had #2 on its disk at 270 ms, without #1: F1 had lost its disk at 250 ms, and #1 with it."
            ),
            "{sentence}"
        );
        history.at(280).lost_its_disk(F1);
        history.at(290).persisted(F1, later);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.violations, verdict.checked), (1, 2));
    }

    #[test]
    fn other_sessions_are_promised_nothing() {
        let mut history = HistoryBuilder::new(one_leader(3));
        history.at(100).wrote(ALICE, PHOTO);
        history.at(150).read(BOB, PHOTO, F1, Held::default());
        let later = history.at(200).writes(BOB, BALANCE);
        history.at(240).persisted(F1, later);
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    }
}
