//! Writes follow reads: a write takes effect after what its session had read before it.
//!
//! There are two ways to break it:
//!
//! - A replica holds a write on its disk, but misses a write that its session had read before, and has nothing newer
//!   instead, as when a forum shows a reply without its question. The two writes may be to different keys, if the replica stores
//!   both.
//! - The store's own order puts a write to a key before one that its session had read before. For example, a
//!   correction counts as older than what it corrects.
//!
//! Only what the session itself had read counts, not what happened before that. Its own writes count too, once
//! it had read them. None of these writes needs to be acknowledged.
//!
//! On `Saw`, the monitor adds the writes that the read returned to the session's dependency list in `WriteOrder`. A write
//! depends on the list as it is when the write is `Invoked`. `WriteOrder` follows the disks, and reports at the end of a
//! moment if a replica holds a write without one of its dependencies, or if a dependency on the same key supersedes the
//! write.
//!
//! The promise is tested when a write reaches a replica, if its session had read a write to a key that the replica
//! stores. Each pair of a write and a replica counts once. It breaks the promise at most once: when the write arrives,
//! or later, when the replica loses what the session had read. A write that the store's order puts too early breaks
//! the promise once, when its version first shows, and not again at the replicas that it reaches. If a read returned
//! siblings, the session has read each of them. If it returned a merged value, the session has read all writes in it.
//!
//! A *session* is a client, and *siblings* are concurrent values of a key. `Saw` is the trace record of a value that a read returned,
//! and a *moment* is all records with one time.

use text::{msg, tr};

use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::{Declaration, Declared, EFFECT_BEFORE_CAUSE, GlossaryEntry};
use crate::promise::explain::{sorted_unique, words};
use crate::promise::monitors::write_order::{Anomaly, Dependency, Finding, WriteOrder};
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation, read_value};
use crate::scenario::Scenario;
use crate::trace::{Kind, Record};

/// What each session has read, as the dependencies of its later writes, and what each replica holds.
#[derive(Debug)]
pub(crate) struct WritesFollowReads {
    write_order: WriteOrder,
}

clone_in_place!(WritesFollowReads: write_order);

impl WritesFollowReads {
    pub fn new(scenario: &Scenario) -> Self {
        WritesFollowReads {
            write_order: WriteOrder::new(scenario),
        }
    }
}

impl Monitor for WritesFollowReads {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS.union(RecordFilter::DISKS);

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        debug_assert!(
            findings.is_empty(),
            "what is found is found at the end of a moment"
        );
        self.write_order.observe(records);
        if let Kind::Saw { op, key, .. } = records[0].kind {
            for (write, version, seq) in read_value::writes(records) {
                let dependency = Dependency {
                    write,
                    key,
                    version,
                    learnt_at: seq,
                    invoked: None,
                    retry: None,
                };
                self.write_order.add_dependency(op.client, dependency);
            }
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
            && let Some(saw) = ctx.record(earlier.learnt_at)
            && let Some(held) = read_value::held_in(saw)
        {
            let names = ctx.names();
            let name = names.client(client);
            evidence.extend([earlier.learnt_at, invoked]);
            title = match finding.anomaly {
                Anomaly::MissingDependency { node, .. } => {
                    let replica = names.node(node);
                    tr!("{replica} has {name}’s change, but not what {name} had read before")
                }
                Anomaly::Misordered { .. } => {
                    tr!("{name}’s change counts as older than what {name} had read before")
                }
            };
            sentence = tr!(
                "{name} read {key} = {value} at {time}, and at {later_time} wrote {write}. {next_sentences}",
                key = names.key(earlier.key),
                value = words::held_value(names, held),
                time = words::time(saw.at),
                later_time = words::time(ctx.time_of(invoked)),
                write = ctx.describe_write(finding.write, invoked),
                next_sentences =
                    self.write_order
                        .describe_finding(ctx, finding, earlier, &mut evidence)
            );
        }
        Violation::new(
            Promise::WritesFollowReads,
            finding.at,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }
}

#[rustfmt::skip]
impl Declared for WritesFollowReads {
    const PROMISE: Declaration = Declaration {
        title: msg!("Writes follow reads"),
        meaning: msg!("A change always comes after what its writer had read."),
        term: GlossaryEntry {
            id: "writes-follow-reads", name: msg!(context: "term", "writes follow reads"), aliases: &[],
            definition: msg!("No replica has a write without what its writer had read before it."),
        },
        tested_by: "A write reaches a replica, and its client had read a write to a key that this replica stores.",
        details: &[
            "It can break in two ways. Either a replica holds a write without an earlier one, or the store’s own order has the two the wrong way round, for example because of a slow clock.",
            "A hint that a replica keeps for another does not count as its own.",
            "Only what the client itself had read counts, not what happened before that.",
        ],
        source: Some("Terry et al., “Session guarantees for weakly consistent replicated data” (1994)"),
        story: "the-answer-overtakes",
        harm: msg!("A copy has a change, but not what its writer had seen before."),
        harm_to_reader: Some(EFFECT_BEFORE_CAUSE),
        counted: ["arrival", "arrivals"],
        tally: "{share} out of order",
        fixes: &[
            ("one_partition", msg!("One log has one order, so on every copy an answer comes after its question.")),
            ("together", msg!("One partition has one log. In it, an answer comes after its question.")),
            ("quorum", msg!("A majority has every write that was “done”. No failover loses the question if the next leader comes from that majority.")),
            ("quorum_and_fencing", msg!("A majority has everything that was read, and only one leader answers.")),
            ("visible_on_commit", msg!("Nobody can read a write, or answer it, while a failover could still lose it.")),
            ("visible_on_ack", msg!("At the leader, nobody can read a write, or answer it, before its client hears “done”. But a follower may show it sooner.")),
            ("session_token", msg!("A token changes what a session reads. But this promise is about the order on each copy, and that comes from the log.")),
            ("causal_delivery", msg!("On every copy, a write waits for all that its writer had seen.")),
            ("all_to_all", msg!("Each leader sends its writes itself. But an answer can still be faster than a question that another leader took.")),
            ("home_region", msg!("All writes of a key go through the same leader. But another key may have another leader.")),
            ("higher_w", msg!("More copies have a write before its client hears “done”.")),
            ("write_back", msg!("W copies have what a read returns before anybody can answer to it. But the other copies may still miss it.")),
            ("majorities_and_write_back", msg!("A majority has what a read returns before anybody can answer to it.")),
            ("anti_entropy", msg!("Copies compare their data and get what is missing. Until then, it is missing.")),
        ],
        search: None,
    };
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::primitives::ids::{Dot, Held, Value, Vector, Version};
    use crate::promise::tests::histories::*;
    use crate::promise::{Promise, State};
    use crate::trace::{Kind, Outcome};

    const PROMISE: Promise = Promise::WritesFollowReads;

    /// Alice asks a question. Bob reads it at the leader, and answers. Both writes are on the leader's disk.
    fn question_and_answer() -> (HistoryBuilder, Written, Written) {
        let mut history = HistoryBuilder::new(one_leader(3));
        let question = history.at(100).writes(ALICE, PHOTO);
        history.at(110).persisted(L, question);
        history.appends(L, F1, question, None);
        history.at(120).gets_ack(question);
        history.at(150).read(BOB, PHOTO, L, question.held());
        let answer = history.at(200).writes(BOB, BALANCE);
        history.at(210).persisted(L, answer);
        (history, question, answer)
    }

    #[test]
    fn an_answer_without_its_question_breaks_it() {
        let (mut history, _, answer) = question_and_answer();
        history.at(240).persisted(F1, answer);
        let violation = history.violation(PROMISE);
        assert_eq!(
            violation.title,
            "F1 has Bob’s change, but not what Bob had read before"
        );
        assert_eq!(
            violation.sentence,
            "Bob read photo = 10 (#1) at 150 ms, and at 200 ms wrote balance = 20 (#2). F1 had #2 on its disk at \
             240 ms, without #1: #1 had not reached F1, because the message was lost."
        );
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.violations, verdict.checked), (1, 2));
    }

    #[test]
    fn an_answer_after_its_question_or_something_newer_keeps_it() {
        let (mut history, question, answer) = question_and_answer();
        history.at(230).persisted(F1, question);
        history.at(240).persisted(F1, answer);
        let newer = history.at(250).writes(CAROL, PHOTO);
        history.at(260).persisted(F2, newer);
        history.at(270).persisted(F2, answer);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 3));
    }

    #[test]
    fn a_correction_that_counts_as_older_than_what_it_corrects_breaks_it() {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let stamp = |at_us| Version::Stamp {
            at_us,
            coordinator: L,
            counter: 0,
        };
        let title = history.at(100).writes(ALICE, PHOTO);
        let held = title.held_as(stamp(110_000));
        history.at(150).read(BOB, PHOTO, L, held);
        let correction = history.at(200).writes(BOB, PHOTO);
        let version = stamp(9_000);
        history
            .at(220)
            .end_operation(correction.op, Outcome::Written { version });
        let violation = history.violation(PROMISE);
        assert_eq!(
            violation.title,
            "Bob’s change counts as older than what Bob had read before"
        );
        assert_eq!(
            violation.sentence,
            "Bob read photo = 10 (#1) at 150 ms, and at 200 ms wrote photo = 20 (#2). But #2 got the earlier timestamp, \
             so the store counts it as older than #1."
        );
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.violations, verdict.checked), (1, 1));
    }

    #[test]
    fn what_was_read_after_the_write_was_made_does_not_count() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let question = history.at(100).wrote(ALICE, PHOTO);
        let answer = history.at(200).writes(BOB, BALANCE);
        history.at(210).end_operation(answer.op, Outcome::Unknown);
        history.at(220).read(BOB, PHOTO, L, question.held());
        history.at(230).read(CAROL, PHOTO, L, question.held());
        history.at(240).persisted(F1, answer);
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    }

    #[test]
    fn a_question_that_is_discarded_breaks_it_at_that_moment() {
        let (mut history, question, answer) = question_and_answer();
        history.at(230).persisted(F1, question);
        history.at(240).persisted(F1, answer);
        history.at(300).discarded(F1, question);
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence
                .ends_with("F1 had both on its disk, and at 300 ms it discarded #1 and kept #2."),
            "{sentence}"
        );
    }

    #[test]
    fn a_restored_disk_is_judged_as_a_whole() {
        let (mut history, question, answer) = question_and_answer();
        history.at(230).persisted(F1, question);
        history.at(240).persisted(F1, answer);
        // The order in which the records list the copy's content does not matter.
        history.at(300).restored(F1, 250);
        history.persisted(F1, answer);
        history.persisted(F1, question);
        assert_eq!(history.verdict(PROMISE).violations, 0);
        history.at(400).restored(F1, 250);
        history.persisted(F1, answer);
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence.ends_with(
                "F1 had #2 on its disk at 400 ms, without #1: F1’s disk had been replaced at 400 ms by older data, of \
                 250 ms, without #1."
            ),
            "{sentence}"
        );
    }

    #[test]
    fn each_sibling_that_was_read_must_be_there() {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let [one, other] = [ALICE, CAROL].map(|client| history.at(100).writes(client, PHOTO));
        let [one_version, other_version] = [one.dotted(&[]), other.dotted(&[])];
        let held = [one.held_as(one_version), other.held_as(other_version)];
        history.at(150).read_siblings(BOB, PHOTO, L, &held);
        let answer = history.at(200).writes(BOB, BALANCE);
        for (node, both) in [(F1, true), (F2, false)] {
            let stored = [
                (one, one_version),
                (other, other_version),
                (answer, answer.dotted(&[])),
            ];
            for (written, version) in stored
                .into_iter()
                .filter(|(candidate, _)| both || candidate.write != other.write)
            {
                let (key, write, newest) = (written.key, written.write, true);
                history.at(240).push(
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
        }
        let violation = history.violation(PROMISE);
        assert_eq!(
            violation.title,
            "C has Bob’s change, but not what Bob had read before"
        );
    }

    #[test]
    fn of_a_merged_value_all_that_was_merged_must_be_there() {
        let scenario = many_leaders().with("/protocol/conflicts", json!("merge"));
        let mut history = HistoryBuilder::new(scenario.unwrap_or_else(|error| panic!("{error}")));
        let [one, other] = [ALICE, CAROL].map(|client| history.at(100).writes(client, PHOTO));
        let dot = |node, counter| Dot { node, counter };
        let mut seen = Vector::default();
        seen.cover(dot(L, 1));
        seen.cover(dot(F1, 1));
        let held = Held {
            version: Some(Version::Dotted {
                dot: dot(F1, 1),
                seen,
            }),
            value: Value::Number(30),
            write: Some(other.write),
        };
        history.at(150).read(BOB, PHOTO, L, held);
        let answer = history.at(200).writes(BOB, BALANCE);
        let seen = Vector::default();
        for (written, dot) in [(other, dot(F1, 1)), (answer, dot(F1, 1)), (one, dot(L, 1))] {
            let (node, key, write, newest) = (F1, written.key, written.write, true);
            let version = Version::Dotted { dot, seen };
            let at = if written.write == one.write { 260 } else { 240 };
            history.at(at).push(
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
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence.ends_with("without all that was merged into #2."),
            "{sentence}"
        );
    }
}
