//! Read your writes: a session sees its own acknowledged writes.
//!
//! A read breaks it if it returns nothing that equals or supersedes the session's latest write to that key.
//! Only writes that were acknowledged before the read began count: a write of unknown outcome promises
//! nothing. Another client's value is fine if the protocol orders it after the session's own. Of siblings,
//! one is enough. A value that the session has itself overwritten is never fine, whatever the protocol's order. That is
//! any value that it had written or read before its latest write.
//!
//! The monitor keeps each session's latest acknowledged write to each key, which it updates on `Ended`, and the record at
//! which the session first wrote or read each value. On `Saw` it reports a violation if no returned version equals or
//! supersedes that write, or if the session knew the returned value before it began that write.
//!
//! A *session* is a client, and *siblings* are concurrent values of a key.
//! In the trace, `Invoked` and `Ended` enclose a client's operation, and each value that a read returns is a `Saw` record. A `Seq` is
//! the number of a record.

use text::{msg, tr};

use crate::primitives::ids::{ClientId, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::primitives::ordered::SortedMap;
use crate::promise::declaration::SearchRequest::{Read, Write};
use crate::promise::declaration::{
    Declaration, Declared, GlossaryEntry, SearchNeeds, SystemClass, WRONG_ANSWER,
};
use crate::promise::explain::missing::MissingWrite;
use crate::promise::explain::stale_read::StaleRead;
use crate::promise::explain::{sorted_unique, words};
use crate::promise::read_value::{self, SawRange};
use crate::promise::sessions::{Retry, Sessions};
use crate::promise::{Context, Monitor, Promise, RecordFilter, Violation};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

/// Each session's latest acknowledged write to each key, and since when it knows each write.
#[derive(Debug)]
pub(crate) struct ReadYourWrites {
    keys: usize,
    sessions: Sessions,
    /// By client and key: the session's latest acknowledged write.
    latest_own: Vec<Option<OwnWrite>>,
    /// The writes that each session has made or read. Not used with version vectors, where a later write may keep or merge an earlier
    /// value instead of overwriting it.
    known: SortedMap<(WriteId, ClientId), FirstKnown>,
    times_tested: u32,
}

clone_in_place!(ReadYourWrites: keys, sessions, latest_own, known, times_tested);

/// A session's own acknowledged write.
#[derive(Clone, Copy, Debug)]
struct OwnWrite {
    write: WriteId,
    version: Version,
    /// Set if the acknowledged request was a retry of `write`.
    retry: Option<Retry>,
    invoked: Seq,
    ended: Seq,
}

/// The first operation in which a session wrote or read a value.
#[derive(Clone, Copy, Debug)]
struct FirstKnown {
    invoked: Seq,
    /// The record from which the session knows the value.
    since: Seq,
}

/// A read that missed the session's own write.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    own: OwnWrite,
    /// The invocation of the read.
    read: Seq,
    shown: SawRange,
    /// What the session had overwritten, if the read shows that and the protocol counts it as newer.
    overwritten: Option<FirstKnown>,
}

impl ReadYourWrites {
    pub fn new(scenario: &Scenario) -> Self {
        let (clients, keys) = (scenario.clients.len(), usize::from(scenario.structure.keys));
        ReadYourWrites {
            keys,
            sessions: Sessions::new(clients),
            latest_own: vec![None; clients * keys],
            known: SortedMap::default(),
            times_tested: 0,
        }
    }

    /// Notes that a session knows a write as of `now`. Returns the operation in which it first knew it.
    fn learn(
        &mut self,
        client: ClientId,
        write: WriteId,
        version: Version,
        now: FirstKnown,
    ) -> FirstKnown {
        if matches!(version, Version::Dotted { .. }) {
            return now;
        }
        self.known.get((write, client)).copied().unwrap_or_else(|| {
            self.known.insert((write, client), now);
            now
        })
    }
}

impl Monitor for ReadYourWrites {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS;

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        let record = &records[0];
        match record.kind {
            Kind::Invoked { op, action } => self.sessions.begin(op, action, record.seq),
            // A leader has recognised this write as a retry of `earlier`.
            Kind::Recognised { op, earlier, .. } => {
                self.sessions.recognise(op, earlier, record.seq)
            }
            Kind::Ended { op, outcome } => {
                let Some(open) = self.sessions.end(op) else {
                    return;
                };
                if let (Action::Write { write, key, .. }, Outcome::Written { version }) =
                    (open.action, outcome)
                {
                    let own = OwnWrite {
                        write: open.retry.map_or(write, |retry| retry.original),
                        version,
                        retry: open.retry,
                        invoked: open.invoked,
                        ended: record.seq,
                    };
                    let latest = &mut self.latest_own
                        [usize::from(op.client.0) * self.keys + usize::from(key.0)];
                    // A retry has the version of its original, so it may be older than the session's latest write.
                    if own.retry.is_none()
                        || latest.is_none_or(|latest| !latest.version.covers(&version))
                    {
                        *latest = Some(own);
                    }
                    if own.retry.is_none() {
                        self.learn(
                            op.client,
                            write,
                            version,
                            FirstKnown {
                                invoked: own.invoked,
                                since: own.ended,
                            },
                        );
                    }
                }
            }
            // Sessions are sequential: while a read is open, none of its session's writes is acknowledged.
            Kind::Saw { op, key, held, .. } => {
                let Some(open) = self.sessions.open(op) else {
                    return;
                };
                let now = FirstKnown {
                    invoked: open.invoked,
                    since: record.seq,
                };
                let known = held
                    .write
                    .zip(held.version)
                    .map(|(write, version)| self.learn(op.client, write, version, now));
                let Some(own) =
                    self.latest_own[usize::from(op.client.0) * self.keys + usize::from(key.0)]
                else {
                    return;
                };
                self.times_tested += 1;
                let is_covered = read_value::covers(records, own.version);
                // The protocol counts the value as new enough, but the session knew it before it made its own write.
                let overwritten = known
                    .filter(|known| is_covered && own.retry.is_none() && known.since < own.invoked);
                if !is_covered || overwritten.is_some() {
                    findings.push(Finding {
                        overwritten,
                        own,
                        read: now.invoked,
                        shown: SawRange::new(records),
                    });
                }
            }
            _ => {}
        }
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn writes(finding: &Finding) -> Vec<WriteId> {
        vec![finding.own.write]
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        let Finding {
            own,
            read,
            shown,
            overwritten,
        } = *finding;
        let mut evidence = vec![own.invoked, own.ended, read];
        evidence.extend(own.retry.map(|retry| retry.recognised));
        evidence.extend(
            overwritten
                .iter()
                .flat_map(|earlier| [earlier.invoked, earlier.since]),
        );
        let mut title = String::new();
        let mut sentence = String::new();
        if let Some(Record {
            kind: Kind::Saw { op, key, .. },
            ..
        }) = ctx.record(shown.last)
        {
            let client = ctx.names().client(op.client);
            let acked_at = ctx.time_of(own.ended);
            let answer = StaleRead::new(
                ctx,
                shown,
                MissingWrite {
                    write: own.write,
                    key: *key,
                    version: own.version,
                },
            );
            evidence.extend(answer.evidence());
            title = tr!("{client}’s own write was missing");
            sentence = tr!(
                "{client} wrote {write}{sent_again} and heard “done” at {time}. {duration} later {clause}.",
                write = ctx.describe_write(own.write, own.invoked),
                sent_again = Retry::clause(own.retry),
                time = words::time(acked_at),
                duration = words::duration(answer.time(ctx).since_us(acked_at)),
                clause = answer.describe(ctx)
            );
        }
        Violation::new(
            Promise::ReadYourWrites,
            shown.last,
            sorted_unique(evidence),
            title,
            sentence,
        )
    }
}

#[rustfmt::skip]
impl Declared for ReadYourWrites {
    const PROMISE: Declaration = Declaration {
        title: msg!("Read your writes"),
        meaning: msg!("You see your own writes, or newer ones."),
        term: GlossaryEntry {
            id: "read-your-writes", name: msg!(context: "term", "read your writes"), aliases: &["read-your-writes"],
            definition: msg!("After a client has heard “done” for a write, its own reads return that write or something newer. Other clients may still see the old value."),
        },
        tested_by: "A read of a key that the client has written, after it heard “done”.",
        details: &[
            "A write whose outcome is unknown promises nothing.",
            "Another client’s value is fine if the store orders it after the client’s own. Of siblings, one is enough.",
            "A value that the client has itself overwritten, after it wrote or read it, breaks it, even if a wrong clock makes the store order that value last. Terry’s formal definition files this case under monotonic writes or writes follow reads.",
        ],
        source: Some("Terry et al., “Session guarantees for weakly consistent replicated data” (1994)"),
        story: "double-transfer",
        harm: WRONG_ANSWER,
        harm_to_reader: Some(msg!("{who} had changed “{key}”, and had heard “done”. Then {copy} answered with the old value: {value}.")),
        counted: ["read", "reads"],
        tally: "{share} broke it",
        fixes: &[
            ("leader_reads", msg!("The leader has every write that it said “done” to, so a client finds its own write there.")),
            ("one_read", msg!("The leader has every write that it said “done” to. Other reads may go to any copy, so the leader gets little more work.")),
            ("confirmed_reads", msg!("A replaced leader can’t answer, even if it still thinks that it leads: no majority confirms it.")),
            ("session_token", msg!("The session remembers its last write. Only a copy that has this write may answer.")),
            ("leader_after_write", msg!("After a write, the client reads from the leader for a while. This is enough if the copies lag less than that.")),
            ("longer_window", msg!("The client has to stay with the leader for longer than any copy lags.")),
            ("sticky", msg!("One copy never goes back in time. But the write may not have reached it yet.")),
            ("lag_budget", msg!("Nobody reads from copies that say they are far behind. But the newest writes may still be missing.")),
            ("smaller_budget", msg!("With a smaller budget, only very new writes can be missing.")),
            ("backlog_first", msg!("A new leader answers only once it shows all that it has.")),
            ("followers_confirm", msg!("A follower answers only once it shows all that the leader has committed.")),
            ("clean_election", msg!("Only a replica that has every acknowledged write can lead. Until one is back, nobody leads.")),
            ("majority_promotion", msg!("The next leader has everything that a majority had, so a failover loses less.")),
            ("quorum", msg!("A majority has the write before “done”. But a read may go to another copy, or to one that has the write on its disk and does not show it yet.")),
            ("semi_sync", msg!("One follower has the write before “done”. But a read may go to another one.")),
            ("sync", msg!("Every follower has the write on its disk before “done”. But it may not show it yet.")),
            ("sync_applied", msg!("Every follower shows the write before “done”, so any copy can answer.")),
            ("remote_apply", msg!("A write waits until the copies show it. It is not enough that they have it on disk.")),
            ("fencing", msg!("The old leader stops by itself. So it takes no writes that the new leader would throw away.")),
            ("quorum_and_fencing", msg!("A majority has every write that was “done”, and the old leader stops by itself.")),
            ("logical_rows", msg!("A follower with a newer version can apply rows too, so it does not stop.")),
            ("working_backups", msg!("A restore brings back what the last backup had.")),
            ("more_backups", msg!("The newer the last backup is, the less is missing after a restore.")),
            ("point_in_time", msg!("With the log, you can restore any moment, and not only the moments of the backups.")),
            ("home_reads", msg!("The same leader takes all writes and answers all reads of a key.")),
            ("higher_r", msg!("With W + R > N, every read asks at least one copy that has the write.")),
            ("higher_w", msg!("With W + R > N, every read asks at least one copy that has the write.")),
            ("each_region", msg!("A majority in each region has the write before “done”. So a later read finds it in any region.")),
            ("majorities", msg!("Two majorities of the same copies always share at least one copy.")),
            ("strict_quorum", msg!("Reads don’t ask a node that only stands in for a copy. W + R > N helps only if writes go to the key’s own copies.")),
            ("write_back", msg!("A read makes sure that W copies have what it found. This helps later reads.")),
            ("repair_contacted", msg!("A read gives what it found to the copies that answered. This helps later reads.")),
            ("anti_entropy", msg!("Copies compare their data and get what is missing, even if nobody reads it. But this takes time.")),
            ("longer_hints", msg!("A copy that was away gets the writes that it missed, if it is back in time and the node with the hints still works.")),
            ("idempotency_key", msg!("Reads don’t get fresher. But a write that is sent twice is done only once, and perhaps that is all you need.")),
            ("flush_at_once", msg!("A write is on disk before “done”. So a crash does not lose it.")),
            ("tombstones_stay", msg!("The replicas remember that a value was deleted. So an old copy of it can’t come back.")),
            ("certified_reads", msg!("All leaders agree on one order of writes. A node answers only once it shows every write that was “done” before the read.")),
        ],
        // After a failover, the first read may only say that the write is lost. The next one returns old data.
        search: Some(SearchNeeds { system: SystemClass::Any, clients: [&[Write(1), Read, Read], &[]] }),
    };
}

#[cfg(test)]
mod tests {
    use crate::primitives::ids::Held;
    use crate::primitives::time::SimTime;
    use crate::promise::tests::histories::*;
    use crate::promise::{Promise, State};
    use crate::trace::{Carries, Kind, MessageKind, Outcome};

    const PROMISE: Promise = Promise::ReadYourWrites;

    #[test]
    fn a_read_that_misses_an_acknowledged_own_write_breaks_it_from_its_answer_on() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let first = history.at(100).wrote(ALICE, BALANCE);
        let second = history.at(1_400).writes(ALICE, BALANCE);
        history.at(1_420).appended(L, second);
        history.appends(L, F2, second, Some(2_000));
        history.at(1_446).gets_ack(second);
        let read = history.at(1_600).reads(ALICE, &[BALANCE]);
        history.at(1_702).served(F2, read, BALANCE, first.held());
        let before = history.trace.len();
        history.at(1_730).saw(read, BALANCE, F2, first.held());

        let violation = history.violation(PROMISE);
        assert_eq!(violation.title, "Alice’s own write was missing");
        assert_eq!(
            violation.sentence,
            "Alice wrote balance = 20 (#2) and heard “done” at 1.446 s. 256 ms later F2 answered Alice’s \
             read of balance with 10 (#1): #2 was on its way to F2, and would arrive 298 ms later."
        );
        let watch = history.watched();
        assert_eq!(watch.verdict(PROMISE, before).state, State::Unknown);
        assert_eq!(watch.verdict(PROMISE, before + 1).state, State::Broken);
    }

    #[test]
    fn a_lost_message_is_told_as_the_cause() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let write = history.at(100).writes(ALICE, BALANCE);
        history.appended(L, write);
        history.appends(L, F1, write, None);
        history.at(120).gets_ack(write);
        history.at(300).read(ALICE, BALANCE, F1, Held::default());
        let sentence = history.violation(PROMISE).sentence;
        assert_eq!(
            sentence,
            "Alice wrote balance = 10 (#1) and heard “done” at 120 ms. 180 ms later F1 answered Alice’s \
             read of balance with nothing: #1 had not reached F1, because the message was lost."
        );
    }

    #[test]
    fn what_was_never_sent_and_what_is_not_shown_yet_are_told_apart() {
        let cause = |reaches: fn(&mut HistoryBuilder, Written)| {
            let mut history = HistoryBuilder::new(one_leader(3));
            let write = history.at(100).writes(ALICE, BALANCE);
            history.appended(L, write);
            history.persisted(L, write);
            reaches(&mut history, write);
            history.acknowledged(L, write, 1);
            history.at(200).gets_ack(write);
            history.at(300).read(ALICE, BALANCE, F1, Held::default());
            let sentence = history.violation(PROMISE).sentence;
            sentence.rsplit(": ").next().unwrap().to_owned()
        };
        assert_eq!(cause(|_, _| {}), "#1 had not been sent to F1 yet.");
        let in_memory = |history: &mut HistoryBuilder, write| {
            history.appends(L, F1, write, Some(150));
            history.at(150).appended(F1, write);
        };
        assert_eq!(
            cause(in_memory),
            "#1 had reached F1, but was not on its disk yet."
        );
        let on_disk = |history: &mut HistoryBuilder, write| {
            history.appends(L, F1, write, Some(150));
            history.at(150).appended(F1, write);
            // The leader sends it again, because it does not know yet. That changes nothing.
            history.appends(L, F1, write, Some(400));
            history.at(160).persisted(F1, write);
        };
        assert_eq!(cause(on_disk), "F1 had stored #1, but did not show it yet.");
        let down = |history: &mut HistoryBuilder, write| {
            let sent = history.appends(L, F1, write, Some(150));
            history.at(140).crashed(F1);
            history.at(150).push(Some(sent), Kind::Undelivered);
            history.at(180).restarted(F1);
        };
        assert_eq!(cause(down), "#1 had arrived while F1 was down.");
        let forgotten = |history: &mut HistoryBuilder, write| {
            history.appends(L, F1, write, Some(150));
            history.at(150).appended(F1, write);
            history.at(155).crashed(F1);
            history.at(180).restarted(F1);
        };
        assert_eq!(
            cause(forgotten),
            "F1 had crashed at 155 ms, before #1 was on its disk."
        );
        let left_behind = |history: &mut HistoryBuilder, write| {
            history.appends(L, F1, write, None);
            history.at(180).promoted(F1, 2, 0);
        };
        assert_eq!(
            cause(left_behind),
            "F1 had become leader of epoch 2 at 180 ms without #1."
        );
    }

    #[test]
    fn a_read_of_several_copies_names_each() {
        let mut history = HistoryBuilder::new(leaderless(1, 2));
        let (a, b, proxy) = (L, F1, crate::primitives::ids::NodeId(3));
        let write = history.at(100).writes(ALICE, BALANCE);
        history.stores(a, write, Some(500));
        history.stores(b, write, None);
        history.at(120).end_operation(
            write.op,
            Outcome::Written {
                version: write.stamp(),
            },
        );
        let read = history.at(200).reads(ALICE, &[BALANCE]);
        let carries = Carries {
            op: Some(read),
            ..Carries::default()
        };
        let responses = [a, b, F2].map(|node| {
            let (op, key, held) = (read, BALANCE, Held::default());
            let fetch = history
                .at(205)
                .sends(proxy, node, MessageKind::Fetch, carries, Some(210));
            let delivered = history.at(210).push(Some(fetch), Kind::Delivered);
            history.push(
                Some(delivered),
                Kind::Served {
                    node,
                    op,
                    key,
                    held,
                },
            );
            history.responds(delivered, node, proxy, carries, 220)
        });
        for response in &responses[..2] {
            history.at(220).push(Some(*response), Kind::Delivered);
        }
        let answer = history.sends(proxy, proxy, MessageKind::Answer, carries, Some(240));
        let delivered = history.at(240).push(Some(answer), Kind::Delivered);
        // C's response comes too late to count.
        let (op, key, from, held) = (read, BALANCE, a, Held::default());
        history.push(
            Some(delivered),
            Kind::Saw {
                op,
                key,
                from,
                held,
            },
        );
        assert_eq!(
            history.violation(PROMISE).sentence,
            "Alice wrote balance = 10 (#1) and heard “done” at 120 ms. 120 ms later Alice saw balance = nothing, \
             the newest that A and B had: #1 was on its way to A, and would arrive 290 ms after A answered; #1 had not \
             reached B, because the message was lost. W + R = 1 + 2 is not more than N = 3, so a read can miss a write."
        );
    }

    #[test]
    fn its_own_value_or_a_later_one_keeps_it() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let own = history.at(100).wrote(ALICE, BALANCE);
        history.at(200).read(ALICE, BALANCE, F1, own.held());
        let other = history.at(300).wrote(BOB, BALANCE);
        history.at(400).read(ALICE, BALANCE, F1, other.held());
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 2));
    }

    #[test]
    fn another_clients_value_that_the_protocol_orders_before_breaks_it() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let other = history.at(100).wrote(BOB, BALANCE);
        history.at(200).wrote(ALICE, BALANCE);
        history.at(300).read(ALICE, BALANCE, F1, other.held());
        assert_eq!(
            history.violation(PROMISE).title,
            "Alice’s own write was missing"
        );
    }

    #[test]
    fn a_write_of_unknown_outcome_promises_nothing() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let write = history.at(100).writes(ALICE, BALANCE);
        history.at(200).end_operation(write.op, Outcome::Unknown);
        history.at(300).read(ALICE, BALANCE, F1, Held::default());
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    }

    #[test]
    fn of_siblings_one_must_equal_or_supersede() {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let [own, other, third] =
            [ALICE, BOB, CAROL].map(|client| history.at(100).writes(client, BALANCE));
        let [own_version, other_version] = [own.dotted(&[]), other.dotted(&[])];
        let later = third.held_as(third.dotted(&[own, other]));
        let (own_held, other_held) = (own.held_as(own_version), other.held_as(other_version));
        let version = own_version;
        history
            .at(200)
            .end_operation(own.op, Outcome::Written { version });
        history
            .at(300)
            .read_siblings(ALICE, BALANCE, L, &[other_held, own_held]);
        history.at(400).read_siblings(ALICE, BALANCE, L, &[later]);
        let verdict = history.verdict(PROMISE);
        assert_eq!((verdict.state, verdict.checked), (State::Kept, 2));
        let fourth = history.at(450).writes(BOB, BALANCE);
        let fourth = fourth.held_as(fourth.dotted(&[other]));
        history
            .at(500)
            .read_siblings(ALICE, BALANCE, F1, &[other_held, fourth]);
        let violation = history.violation(PROMISE);
        assert_eq!(
            violation.at.index(),
            history.trace.len() - 2,
            "the last sibling"
        );
        assert_eq!(
            violation.sentence,
            "Alice wrote balance = 10 (#1) and heard “done” at 200 ms. 300 ms later Alice saw balance = 20 (#2) and \
             40 (#4), without #1. W + R = 1 + 1 is not more than N = 3, so a read can miss a write."
        );
    }

    #[test]
    fn a_write_that_is_sent_again_is_no_later_than_it_was() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let first = history.at(100).wrote(ALICE, BALANCE);
        let second = history.at(200).wrote(ALICE, BALANCE);
        history.at(300).wrote_again(first);
        history.at(400).read(ALICE, BALANCE, F1, second.held());
        assert_eq!(history.verdict(PROMISE).state, State::Kept);
        history.at(500).read(ALICE, BALANCE, F1, first.held());
        let sentence = history.violation(PROMISE).sentence;
        assert!(
            sentence.starts_with("Alice wrote balance = 20 (#2) and"),
            "{sentence}"
        );
    }

    #[test]
    fn a_write_of_unknown_outcome_that_is_sent_again_and_done_must_be_seen() {
        let mut history = HistoryBuilder::new(one_leader(3));
        let first = history.at(100).writes(ALICE, BALANCE);
        history.at(200).end_operation(first.op, Outcome::Unknown);
        history.at(250).read(ALICE, BALANCE, F1, Held::default());
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
        history.at(300).wrote_again(first);
        history.at(400).read(ALICE, BALANCE, F1, Held::default());
        let violation = history.violation(PROMISE);
        let start = "Alice wrote balance = 20 (#2), which is #1 sent again, and heard “done” at 300 ms. 100 ms later";
        assert!(violation.sentence.starts_with(start), "{violation:?}");
    }

    #[test]
    fn cuts_pauses_lost_disks_and_hints_are_told_as_causes() {
        let cause = |befalls: fn(&mut HistoryBuilder, Written)| {
            let mut history = HistoryBuilder::new(leaderless(1, 1));
            let write = history.at(100).writes(ALICE, BALANCE);
            befalls(&mut history, write);
            let version = write.stamp();
            history
                .at(200)
                .end_operation(write.op, Outcome::Written { version });
            let read = history.at(300).reads(ALICE, &[BALANCE]);
            history.served(L, read, BALANCE, Held::default());
            history.saw(read, BALANCE, L, Held::default());
            let sentence = history.violation(PROMISE).sentence;
            let (sentence, _guard) = sentence.split_once(" W + R").unwrap();
            sentence.rsplit(": ").next().unwrap().to_owned()
        };
        assert_eq!(
            cause(|history, write| {
                let sent = history.stores(L, write, None);
                history.at(110).push(Some(sent), Kind::Lost { cut: true });
            }),
            "#1 had been sent to A over a link that was cut."
        );
        assert_eq!(
            cause(|history, write| {
                let sent = history.stores(L, write, Some(140));
                history.at(110).push(Some(sent), Kind::Dropped);
            }),
            "#1 had been dropped on its way to A at 110 ms."
        );
        assert_eq!(
            cause(|history, write| {
                let sent = history.stores(L, write, Some(140));
                let ends = SimTime(1000 * 430);
                history.at(110).push(Some(sent), Kind::Delayed { ends });
            }),
            "#1 had been delayed on its way to A, and was due 130 ms later."
        );
        // Delayed, but it arrived.
        assert_eq!(
            cause(|history, write| {
                let sent = history.stores(L, write, Some(140));
                let ends = SimTime(1000 * 290);
                history.at(110).push(Some(sent), Kind::Delayed { ends });
            }),
            "#1 had reached A, but was not on its disk yet."
        );
        // A later message may overtake the delayed one.
        assert_eq!(
            cause(|history, write| {
                let sent = history.stores(L, write, Some(140));
                let ends = SimTime(1000 * 430);
                history.at(110).push(Some(sent), Kind::Delayed { ends });
                history.at(120).stores(L, write, Some(350));
            }),
            "#1 was on its way to A, and would arrive 50 ms later."
        );
        assert_eq!(
            cause(|history, write| {
                let sent = history.stores(L, write, Some(140));
                let ends = SimTime(1000 * 180);
                history.at(110).push(Some(sent), Kind::Delayed { ends });
                history.at(170).push(None, Kind::Paused { node: L });
                history.at(300).push(None, Kind::Resumed { node: L });
            }),
            "#1 had arrived after A was paused at 170 ms, and A had not come to it yet."
        );
        assert_eq!(
            cause(|history, write| {
                history.at(110).stored(L, write);
                history.at(150).lost_its_disk(L);
            }),
            "A had lost its disk at 150 ms, and #1 with it."
        );
        assert_eq!(
            cause(|history, write| {
                history.stores(L, write, Some(140));
                history.at(150).lost_its_disk(L);
            }),
            "A had crashed at 150 ms, before #1 was on its disk."
        );
        assert_eq!(
            cause(|history, write| {
                let carries = Carries {
                    write: Some(crate::primitives::ids::WriteId(write.write.0 + 1)),
                    entries: 2,
                    ..Carries::default()
                };
                history
                    .at(130)
                    .sends(F1, L, MessageKind::Handoff, carries, Some(140));
            }),
            "#1 may have been among what was sent to A at 130 ms."
        );
        assert_eq!(
            cause(|history, write| {
                history.at(110).stored(L, write);
                history.at(150).crashed(L);
                history.restored(L, 90);
            }),
            "A’s disk had been replaced at 150 ms by older data, of 90 ms, without #1."
        );
        assert_eq!(
            cause(|history, write| {
                let (node, home, key, write) = (F1, L, write.key, write.write);
                history.at(110).push(
                    None,
                    Kind::HintKept {
                        node,
                        home,
                        key,
                        write,
                    },
                );
            }),
            "B kept #1 for A, which seemed to be down."
        );
        assert_eq!(
            cause(|history, write| {
                let (node, home, key, write) = (F1, L, write.key, write.write);
                let expired = true;
                history.at(130).push(
                    None,
                    Kind::HintGone {
                        node,
                        home,
                        key,
                        write,
                        expired,
                    },
                );
            }),
            "B had kept #1 for A only until 130 ms."
        );
        assert_eq!(
            cause(|history, write| {
                history.stores(L, write, Some(150));
                history.at(140).push(None, Kind::Paused { node: L });
                history.at(300).push(None, Kind::Resumed { node: L });
                history.at(200);
            }),
            "#1 had arrived after A was paused at 140 ms, and A had not come to it yet."
        );
    }

    #[test]
    fn other_sessions_and_other_keys_are_promised_nothing() {
        let mut history = HistoryBuilder::new(one_leader(3));
        history.at(100).wrote(ALICE, BALANCE);
        history.at(200).read(BOB, BALANCE, F1, Held::default());
        history.at(300).read(ALICE, PHOTO, F1, Held::default());
        assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    }
}
