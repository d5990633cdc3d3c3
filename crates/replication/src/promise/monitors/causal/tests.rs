use serde_json::json;
use test_support::{exceeds, try_all};

use crate::primitives::ids::{Change, Held, KeyId, OpId, Position, Version, WriteId};
use crate::promise::group_len;
use crate::promise::monitors::causal::Causal;
use crate::promise::tests::brute_force::{
    ALL_VERSIONS, Expected, VersionKind, all_done, all_seen, happened_before, random_history,
};
use crate::promise::tests::histories::*;
use crate::promise::{Monitor, Promise, State, Watch};
use crate::scenario::{Handover, Scenario};
use crate::trace::{Action, Kind, Outcome, Record, Seq};

const PROMISE: Promise = Promise::Causal;
const LIKES: KeyId = KeyId(2);

#[test]
fn who_saw_the_answer_and_then_reads_without_the_question_breaks_it() {
    let mut history = HistoryBuilder::new(one_leader(3));
    let question = history.at(10).writes(ALICE, PHOTO);
    history.appends(L, F2, question, Some(700));
    history.at(20).gets_ack(question);
    history.at(100).read(BOB, PHOTO, L, question.held());
    let answer = history.at(200).wrote(BOB, BALANCE);
    history.at(300).read(CAROL, BALANCE, F1, answer.held());
    history.at(380).read(CAROL, PHOTO, F2, Held::default());
    let violation = history.violation(PROMISE);
    assert_eq!(
        violation.title,
        "Carol saw a change, but not what came before it"
    );
    assert_eq!(
        violation.sentence,
        "Bob saw photo = 10 (#1), from L, and then wrote balance = 20 (#2); Carol saw #2 at 300 ms. 80 ms later F2 \
         answered Carol’s read of photo with nothing: #1 was on its way to F2, and would arrive 320 ms later."
    );
    for smaller in [
        Promise::ReadYourWrites,
        Promise::MonotonicReads,
        Promise::ConsistentPrefix,
    ] {
        assert_eq!(history.verdict(smaller).violations, 0);
    }
}

#[test]
fn the_chain_is_as_long_as_it_has_to_be() {
    let mut history = HistoryBuilder::new(one_leader(3));
    history.at(10).wrote(ALICE, PHOTO);
    let second = history.at(20).wrote(ALICE, LIKES);
    history.at(30).read(BOB, LIKES, L, second.held());
    let third = history.at(40).wrote(BOB, BALANCE);
    history.at(50).read(CAROL, BALANCE, L, third.held());
    history.at(60).read(CAROL, PHOTO, F1, Held::default());
    assert_eq!(
        history.violation(PROMISE).sentence,
        "Alice wrote photo = 10 (#1), heard “done” and then wrote likes = 20 (#2); Bob saw #2 and then wrote \
         balance = 30 (#3); Carol saw #3 at 50 ms. 10 ms later F1 answered Carol’s read of photo with nothing: #1 had \
         not been sent to F1 yet."
    );
}

#[test]
fn its_smallest_cases_are_an_own_write_and_what_was_seen() {
    let mut history = HistoryBuilder::new(one_leader(3));
    history.at(10).wrote(ALICE, BALANCE);
    history.at(20).read(ALICE, BALANCE, F1, Held::default());
    let violation = history.violation(PROMISE);
    assert_eq!(violation.title, "Alice’s own write was missing");
    assert_eq!(
        violation.sentence,
        "Alice wrote balance = 10 (#1) and heard “done” at 10 ms. 10 ms later F1 answered Alice’s read of balance \
         with nothing: #1 had not been sent to F1 yet."
    );
    let mut history = HistoryBuilder::new(one_leader(3));
    let write = history.at(10).wrote(ALICE, BALANCE);
    history.at(20).read(BOB, BALANCE, L, write.held());
    history.at(30).read(BOB, BALANCE, F1, Held::default());
    let violation = history.violation(PROMISE);
    assert_eq!(violation.title, "Bob saw an older value than before");
    assert!(
        violation
            .sentence
            .starts_with("Bob saw balance = 10 (#1), from L, at 20 ms. 10 ms later F1 answered")
    );
}

#[test]
fn the_question_or_something_newer_keeps_it_and_so_does_having_seen_no_answer() {
    let mut history = HistoryBuilder::new(one_leader(3));
    let question = history.at(10).wrote(ALICE, PHOTO);
    history.at(20).read(BOB, PHOTO, L, question.held());
    let answer = history.at(30).wrote(BOB, BALANCE);
    history.at(40).read(CAROL, PHOTO, F1, Held::default());
    assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    history.at(50).read(CAROL, BALANCE, F1, answer.held());
    history.at(60).read(CAROL, PHOTO, F1, question.held());
    let newer = history.at(70).wrote(ALICE, PHOTO);
    history.at(80).read(CAROL, PHOTO, F1, newer.held());
    let verdict = history.verdict(PROMISE);
    assert_eq!((verdict.state, verdict.checked), (State::Kept, 2));
}

#[test]
fn who_knows_of_a_correction_and_reads_what_it_corrects_is_led_back_whatever_the_clocks_say() {
    let stamped = |write: Written, at_us| {
        write.held_as(Version::Stamp {
            at_us,
            coordinator: L,
            counter: 0,
        })
    };
    for saw_it_first in [true, false] {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let title = history.at(10).writes(ALICE, PHOTO);
        let title = stamped(title, 2_000);
        if saw_it_first {
            history.at(20).read(BOB, PHOTO, F1, title);
        }
        let correction = history.at(30).writes(BOB, PHOTO);
        let version = stamped(correction, 1_000).version.unwrap();
        history
            .at(40)
            .end_operation(correction.op, Outcome::Written { version });
        let answer = history.at(50).writes(BOB, BALANCE);
        let answer = stamped(answer, 1_100);
        history.at(60).read(CAROL, BALANCE, F1, answer);
        history.at(70).read(BOB, PHOTO, F1, title);
        history.at(80).read(CAROL, PHOTO, F2, title);
        // If neither writer knew of the other's write, the two may come in any order.
        if !saw_it_first {
            assert_eq!(history.verdict(PROMISE).state, State::Kept);
            continue;
        }
        let watch = history.watched();
        let all = watch.violations().iter();
        let violations = all.filter(|violation| violation.promise == PROMISE);
        let told: Vec<[&str; 2]> = violations
            .map(|violation| [&violation.title[..], &violation.sentence])
            .collect();
        assert_eq!(
            told,
            [
                [
                    "Bob read “photo”, and got an old value",
                    "Bob saw photo = 10 (#1), from B, and then wrote photo = 20 (#2); Bob heard “done” at 40 ms. 30 ms \
                     later B answered Bob’s read of photo with 10 (#1), which counts as newer than #2."
                ],
                [
                    "Carol read “photo”, and got an old value",
                    "Bob saw photo = 10 (#1), from B, and then wrote photo = 20 (#2); Bob heard “done” and then wrote \
                     balance = 30 (#3); Carol saw #3 at 60 ms. 20 ms later C answered Carol’s read of photo with 10 (#1), \
                     which counts as newer than #2."
                ],
            ]
        );
    }
}

#[test]
fn what_one_view_shows_is_not_later_than_itself() {
    let mut history = HistoryBuilder::new(one_leader(3));
    history.at(10).wrote(ALICE, PHOTO);
    let answer = history.at(20).wrote(ALICE, BALANCE);
    let view = history.at(30).reads(CAROL, &[BALANCE, PHOTO]);
    history.saw(view, BALANCE, F1, answer.held());
    history.saw(view, PHOTO, F2, Held::default());
    history.end_operation(view, Outcome::Answered);
    assert_eq!(
        history.verdict(Promise::ConsistentPrefix).state,
        State::Broken
    );
    assert_eq!(history.verdict(PROMISE).state, State::Unknown);
    history.at(40).read(CAROL, PHOTO, F2, Held::default());
    assert_eq!(history.verdict(PROMISE).violations, 1);
}

#[test]
fn a_write_of_unknown_outcome_comes_before_nothing_until_it_is_seen() {
    for seen in [false, true] {
        let mut history = HistoryBuilder::new(one_leader(3));
        let question = history.at(10).writes(ALICE, PHOTO);
        history.at(20).end_operation(question.op, Outcome::Unknown);
        if seen {
            history.at(25).read(ALICE, PHOTO, L, question.held());
        }
        let answer = history.at(30).wrote(ALICE, BALANCE);
        history.at(40).read(CAROL, BALANCE, L, answer.held());
        history.at(50).read(CAROL, PHOTO, F2, Held::default());
        let state = history.verdict(PROMISE).state;
        assert_eq!(state, if seen { State::Broken } else { State::Unknown });
    }
}

#[test]
fn writes_of_sessions_that_knew_nothing_of_each_other_may_come_in_any_order() {
    let mut history = HistoryBuilder::new(one_leader(3));
    history.at(10).wrote(ALICE, PHOTO);
    let other = history.at(20).wrote(BOB, BALANCE);
    history.at(30).read(CAROL, BALANCE, F1, other.held());
    history.at(40).read(CAROL, PHOTO, F1, Held::default());
    assert_eq!(history.verdict(PROMISE).state, State::Unknown);
}

#[test]
fn of_siblings_one_must_cover_it() {
    for has_it in [true, false] {
        let mut history = HistoryBuilder::new(leaderless(1, 1));
        let [question, other] = [ALICE, BOB].map(|client| history.at(10).writes(client, PHOTO));
        let version = question.dotted(&[]);
        history.end_operation(question.op, Outcome::Written { version });
        let answer = history.at(20).writes(ALICE, BALANCE);
        let newer = history.at(30).writes(CAROL, PHOTO);
        let newer = newer.held_as(newer.dotted(&[question][..usize::from(has_it)]));
        let other = other.held_as(other.dotted(&[]));
        history
            .at(40)
            .read(BOB, BALANCE, L, answer.held_as(answer.dotted(&[])));
        history
            .at(50)
            .read_siblings(BOB, PHOTO, F1, &[other, newer]);
        if has_it {
            let verdict = history.verdict(PROMISE);
            assert_eq!((verdict.state, verdict.checked), (State::Kept, 1));
            continue;
        }
        assert_eq!(
            history.violation(PROMISE).sentence,
            "Alice wrote photo = 10 (#1), heard “done” and then wrote balance = 30 (#3); Bob saw #3 at 40 ms. 10 ms \
             later Bob saw photo = 20 (#2) and 40 (#4), without #1. W + R = 1 + 1 is not more than N = 3, so a read can miss a write."
        );
    }
}

#[test]
fn it_agrees_with_its_definition() {
    for versions in ALL_VERSIONS {
        let scenario = one_leader(3);
        let (mut tested, mut broken, mut kept, mut led_back) = (0, 0, 0, 0);
        try_all(35_000, |case, random| {
            let mut trace = random_history(random, versions);
            // Most histories are shortened, and every fifth is whole.
            if case % 5 != 0 {
                shorten(&mut trace);
            }
            let judged = judged(&trace, &scenario);
            assert_eq!(judged, by_definition(&trace), "{versions:?}: {trace:#?}");
            tested += judged.checked as usize;
            broken += judged.broken.len();
            kept += usize::from(judged.checked > 0 && judged.broken.is_empty());
            if case % 5 != 0 {
                return;
            }
            let mut watch = Watch::new(&scenario);
            watch.observe(&trace, &scenario);
            let mut found = watch.violations().to_vec();
            for smaller in [Promise::ReadYourWrites, Promise::MonotonicReads] {
                let mut of = found.iter().filter(|found| found.promise == smaller);
                assert!(
                    of.all(|found| judged.broken.contains(&found.at)),
                    "{smaller:?}, {versions:?}: {trace:#?}"
                );
            }
            found.retain(|violation| violation.promise == PROMISE);
            let mut led = found.iter();
            led_back += usize::from(led.any(|found| found.sentence.contains("counts as newer")));
            assert_eq!(found.len(), judged.broken.len());
            assert_sound(&found, &trace, &scenario);
        });
        assert!(
            exceeds(broken, 10_000) && exceeds(tested - broken, 20_000) && exceeds(kept, 3_000),
            "{versions:?} {tested} {broken} {kept}"
        );
        // Version vectors contain what happened before what.
        let is_right = match versions {
            VersionKind::Ordered => exceeds(led_back, 300),
            _ => led_back <= 300,
        };
        assert!(is_right, "{versions:?} {led_back}");
    }
}

#[test]
fn a_hand_over_counts_like_a_write_that_its_receiver_reads() {
    // A random history numbers the operations of all clients together.
    let names = ["Alice", "Bob", "Carol"];
    let client = |client: usize| {
        let does = (0..70usize).map(|step| match step.checked_sub(2 - step % 2) {
            Some(earlier) => json!({
                "read": ["balance", "photo", "likes"],
                "after": { "client": names[(client + 1 + step % 2) % 3], "step": earlier }
            }),
            None => json!({ "read": ["balance", "photo", "likes"] }),
        });
        json!({ "name": names[client], "does": Vec::from_iter(does) })
    };
    let plain = one_leader(3);
    let scenario = plain.with("/clients", json!([0, 1, 2].map(client)));
    let scenario = scenario.expect("valid");
    let handovers = scenario.handovers();
    let mut by_hand_over = 0;
    try_all(600, |case, random| {
        let versions = ALL_VERSIONS[case as usize % 3];
        let trace = random_history(random, versions);
        let (spelled, origins) = spelled_out(&trace, &handovers);
        let defined = by_definition(&spelled).broken.into_iter();
        let defined = Vec::from_iter(defined.filter_map(|seq| origins[seq.index()]));
        let broken = judged(&trace, &scenario).broken;
        assert_eq!(broken, defined, "{versions:?}: {trace:#?}");
        if broken != judged(&trace, &plain).broken {
            by_hand_over += 1;
            let mut watch = Watch::new(&scenario);
            watch.observe(&trace, &scenario);
            let mut found = watch.violations().to_vec();
            found.retain(|it| [PROMISE, Promise::ConsistentPrefix].contains(&it.promise));
            found.retain(|it| {
                ["took over", "taken over"]
                    .iter()
                    .any(|words| it.sentence.contains(words))
            });
            assert_sound(&found, &trace, &scenario);
        }
    });
    assert!(exceeds(by_hand_over, 20), "{by_hand_over}");
}

/// The trace with a write and a read of another key for each hand-over, and the record that each record was before.
fn spelled_out(trace: &[Record], handovers: &[Handover]) -> (Vec<Record>, Vec<Option<Seq>>) {
    let (key, number) = (KeyId(3), |op: OpId, more: u32| OpId {
        number: op.number + more,
        ..op
    });
    let version = Version::Log(Position::default());
    let (mut all, mut left): (Vec<(Kind, Option<Seq>)>, Vec<OpId>) = (Vec::new(), Vec::new());
    for record in trace {
        if let Kind::Invoked { op, .. } = record.kind
            && let Some(handover) = handovers
                .iter()
                .find(|it| it.to == op && left.contains(&it.from))
        {
            let (op, keys) = (number(op, 100), [key].into_iter().collect());
            let held = Held {
                write: Some(WriteId(100 + handover.from.number)),
                version: Some(version),
                ..Held::default()
            };
            let action = Action::Read { keys };
            all.push((Kind::Invoked { op, action }, None));
            all.push((
                Kind::Saw {
                    op,
                    key,
                    from: L,
                    held,
                },
                None,
            ));
        }
        all.push((record.kind, Some(record.seq)));
        if let Kind::Ended {
            op,
            outcome: Outcome::Written { .. } | Outcome::Answered,
        } = record.kind
        {
            left.push(op);
            let (write, change) = (WriteId(100 + op.number), Change::Add(1));
            let (op, action) = (number(op, 200), Action::Write { write, key, change });
            all.push((Kind::Invoked { op, action }, None));
        }
    }
    let records = (0..).zip(all).map(|(seq, (kind, origin))| {
        (
            Record {
                seq: Seq(seq),
                kind,
                ..trace[0]
            },
            origin,
        )
    });
    records.unzip()
}

/// What the monitor finds.
fn judged(trace: &[Record], scenario: &Scenario) -> Expected {
    let mut monitor = Causal::new(scenario);
    let mut found = Vec::new();
    let mut rest = trace;
    while !rest.is_empty() {
        let (what, others) = rest.split_at(group_len(rest));
        monitor.observe(what, &mut found);
        rest = others;
    }
    Expected {
        checked: monitor.times_tested(),
        broken: found.iter().map(|finding| finding.shown.last).collect(),
    }
}

/// Keeps only the first records. Siblings stay together.
fn shorten(trace: &mut Vec<Record>) {
    let mut length = trace.len().min(30);
    while length < trace.len() && is_one_answer(&trace[length - 1], &trace[length]) {
        length += 1;
    }
    trace.truncate(length);
}

/// "A session that saw a write later reads a state without one that happened before it", or without that
/// write itself.
fn by_definition(trace: &[Record]) -> Expected {
    let (all, done) = (all_seen(trace), all_done(trace));
    let invoked = trace.iter().filter_map(|record| match record.kind {
        Kind::Invoked {
            action: Action::Write { write, .. },
            ..
        } => Some((write, happened_before(write, trace, &all, &done))),
        _ => None,
    });
    let before: Vec<_> = invoked.collect();
    let mut judged = Expected::default();
    for read in &all {
        let client = read.op.client;
        let own = done
            .iter()
            .filter(|done| done.client == client && done.ended < read.read)
            .map(|done| (done.write, done.key, done.version));
        let seen = || {
            all.iter()
                .filter(|seen| seen.op.client == client && seen.last_index < read.read)
                .flat_map(|seen| seen.held.iter().map(move |held| (seen.key, held)))
                .filter_map(|(key, held)| Some((held.write?, key, held.version?)))
        };
        let mut known: Vec<_> = own.chain(seen()).collect();
        for (write, ..) in known.clone() {
            let of_write = before.iter().filter(|(of, _)| *of == write);
            known.extend(of_write.flat_map(|(_, before)| before));
        }
        known.retain(|(_, key, _)| *key == read.key);
        judged.checked += u32::from(!known.is_empty());
        // Everything that the session itself was shown must still be there, including merged writes.
        let lacks_known = known.iter().any(|(_, _, version)| !read.covers(*version));
        let lacks_seen = seen().any(|(_, key, version)| key == read.key && !read.includes(version));
        // Without version vectors, the value must also not be one that happened before what the session
        // knows.
        let is_earlier = |of: WriteId| {
            let mut of_write = before.iter().filter(|(write, _)| *write == of);
            of_write.any(|(_, before)| {
                read.held.iter().all(|held| {
                    let is_shown = |(write, _, version): &(WriteId, KeyId, Version)| {
                        held.write == Some(*write) && !matches!(version, Version::Dotted { .. })
                    };
                    before.iter().any(is_shown)
                })
            })
        };
        let is_led_back = known.iter().any(|(write, ..)| is_earlier(*write));
        if lacks_known || lacks_seen || is_led_back {
            judged.broken.push(Seq(read.last_index as u32));
        }
    }
    judged
}
