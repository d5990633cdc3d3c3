//! The sentences about a run.

use expect_test::{Expect, expect};
use narration::{
    caption, describe_event, describe_expected_values, describe_for_log, describe_main_event,
    discarded_writes, explain_ack, explain_quorums, explain_read_policy, promise_rows,
    state_caption, summarize_promises,
};
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::{Ack, ProtocolKind, ReadPolicy, Scenario};
use replication::trace::{Detail, DetailKind, Seq};
use run_index::is_skipped_by_stepping;
use scene::timeline::MarkerKind;
use scene::{next_event, previous_event, text_alternative};

use crate::common::{
    CERTIFIED, FAILOVER, MANAGED, QUORUM, SLOPPY, STALE_READ, TWO_LEADERS, Watched, interactions,
    shipped,
};

fn check(actual: impl AsRef<str>, expect: Expect) {
    expect.assert_eq(actual.as_ref());
}

/// The sentences of the last `count` records at or before the cursor that have one, newest last, with their times in
/// microseconds.
fn recent_events(watched: &Watched, count: usize) -> Vec<(u64, String)> {
    let run = watched.run();
    let happened = run
        .records()
        .iter()
        .rev()
        .filter(|record| record.at <= run.now());
    let told = happened.filter_map(|record| {
        Some((
            record.at.0,
            describe_event(run, &watched.index, record.seq)?,
        ))
    });
    let mut told: Vec<_> = told.take(count).collect();
    told.reverse();
    told
}

#[test]
fn every_record_that_is_not_quiet_has_a_sentence() {
    for (name, scenario) in shipped().into_iter().chain(interactions()) {
        let watched = Watched::of(scenario).at_ms(9_000);
        let run = watched.run();
        for record in run.records() {
            let words = describe_event(run, &watched.index, record.seq);
            // A message whose write has to wait is told, and so is a refused vote, which only the details show.
            let waits = |detail: &Detail| {
                detail.cause == Some(record.seq)
                    && matches!(
                        detail.kind,
                        DetailKind::HeldBack { .. } | DetailKind::VoteRefused { .. }
                    )
            };
            let quiet =
                is_skipped_by_stepping(record, run.records()) && !run.details().iter().any(waits);
            assert_eq!(words.is_none(), quiet, "{name}: {record:?}");
            if let Some(words) = words {
                assert!(words.ends_with('.'), "{name}: {words}");
                assert!(!words.contains("  "), "{name}: {words}");
            }
        }
    }
}

#[test]
fn a_log_also_tells_who_asks_whom_who_leads_at_first_and_why_a_request_is_turned_away() {
    let log = |scenario| {
        let watched = Watched::of(scenario).at_ms(9_000);
        let run = watched.run();
        let mut lines = Vec::new();
        for record in run.records() {
            let line = describe_for_log(run, &watched.index, record.seq);
            if let Some(words) = describe_event(run, &watched.index, record.seq) {
                assert_eq!(line.as_ref(), Some(&words), "{record:?}");
            }
            lines.extend(line);
        }
        lines
    };
    let tells = |log: &[String], sentence: &str| {
        let found = log.iter().any(|line| line == sentence);
        assert!(found, "{sentence} is missing in {log:#?}");
    };
    let mut shipped = shipped().into_iter();
    let split = shipped.find(|(file, _)| file.contains("split-brain"));
    let split = log(split.expect("the story is shipped").1);
    tells(&split, "L becomes leader, in epoch 1.");
    assert!(split.iter().any(|line| line.ends_with(" does not lead.")));

    let too_few = br#"{
        "version": 1, "title": "Two of three", "script": [{ "at_ms": 0, "crash": "B" }],
        "protocol": { "kind": "leaderless", "nodes": 3, "w": 3 }, "network": { "client_timeout_ms": 300 },
        "clients": [{ "name": "Alice", "does": [{ "write": { "x": 1 } }, { "wait_ms": 800, "write": { "x": 2 } }] }]
    }"#;
    let too_few = log(Scenario::from_bytes(too_few).expect("a scenario"));
    tells(
        &too_few,
        "The request to write #2 goes from Alice to proxy.",
    );
    tells(&too_few, "Alice hears that proxy reaches too few copies.");
    tells(&too_few, "Alice’s write #2 was refused: nothing was done.");
}

#[test]
fn one_order_of_many_leaders_is_told_step_by_step() {
    let watched = Watched::new(CERTIFIED).at_ms(2500);
    let run = watched.run();
    let records = run.records().iter();
    let words = records.filter_map(|record| describe_for_log(run, &watched.index, record.seq));
    let mut lines: Vec<String> = words.collect();
    lines.push(String::new());
    lines.extend(text_alternative(run, &watched.index));
    check(
        lines.join("\n"),
        expect![[r#"
            Rome puts all writes in order from now on.
            Ann sets title to Blue (#1).
            The request to write #1 goes from Ann to Oslo.
            Bob sets title to Red (#2).
            The request to write #2 goes from Bob to Bonn.
            Rome persisted #1.
            Oslo persisted #1.
            Bonn 1 persisted #1.
            Bonn persisted #1.
            Rome hears that Oslo has everything up to #1.
            Rome knows that a majority has everything up to #1.
            Rome now shows everything up to #1.
            Rome hears that Bonn has everything up to #1.
            Oslo now shows everything up to #1.
            Oslo says “done” for #1.
            At Bonn, #1 and #2 of title are in conflict, as neither had seen the other: #1 came first, and #2 is refused.
            Bonn 1 now shows everything up to #1.
            Ann hears “done” for #1.
            Ann sets title to Cyan (#3).
            The request to write #3 goes from Ann to Oslo.
            Bob hears that Bonn refuses the request.
            Bob’s write #2 was refused: nothing was done.
            Rome persisted #3.
            Bonn now shows everything up to #1.
            Oslo persisted #3.
            Bonn 1 persisted #3.
            Bonn persisted #3.
            Rome hears that Oslo has everything up to #3.
            Rome knows that a majority has everything up to #3.
            Rome now shows everything up to #3.
            Rome hears that Bonn has everything up to #3.
            Oslo now shows everything up to #3.
            Oslo says “done” for #3.
            Bonn 1 now shows everything up to #3.
            Ann hears “done” for #3.
            Bonn now shows everything up to #3.
            Oslo is cut off from everybody else.
            Oslo can’t reach the node that puts writes in order, and asks to take over.
            The request for a vote from Oslo to Bonn was lost: the link is cut.
            The request for a vote from Oslo to Rome was lost: the link is cut.
            The request for a vote from Oslo to Bonn 1 was lost: the link is cut.
            Oslo can’t reach the node that puts writes in order, and asks to take over.
            The request for a vote from Oslo to Bonn was lost: the link is cut.
            The request for a vote from Oslo to Rome was lost: the link is cut.
            The request for a vote from Oslo to Bonn 1 was lost: the link is cut.

            At 2.500 s.
            Ann has written #3.
            Bob #2 was refused.
            Rome leads its region and shows title Cyan (#3).
            Oslo is caught up and shows title Cyan (#3).
            Bonn leads its region, is caught up and shows title Cyan (#3).
            Bonn 1 is caught up and shows title Cyan (#3).
            The value of title should be Cyan: #3, “done”, on 4 of 4 copies.
            Cut: everybody else from Oslo."#]],
    );
}

#[test]
fn what_was_thrown_away_is_listed_with_what_its_client_had_been_told() {
    let story = |name: &str| {
        let found = shipped().into_iter().find(|(file, _)| file.contains(name));
        Watched::of(found.expect("a shipped story").1)
    };
    let list = |watched: &Watched| {
        let writes = discarded_writes(watched.run(), &watched.index);
        writes
            .into_iter()
            .map(|write| write.description)
            .collect::<Vec<_>>()
            .join("\n")
    };
    assert_eq!(list(&story("leader-crash-async").at_ms(5_000)), "");
    check(
        list(&story("leader-crash-async").at_ms(10_000)),
        expect!["#2, order: L discarded it. Alice had heard “done”."],
    );
    check(
        list(&story("leader-crash-quorum").at_ms(10_000)),
        expect!["#2, order: L discarded it. Alice never heard whether it was done."],
    );
}

#[test]
fn what_is_sent_again_to_a_follower_that_has_stopped_is_not_why_it_lacks_it() {
    let found = shipped()
        .into_iter()
        .find(|(file, _)| file.contains("other-storage-version"));
    let watched = Watched::of(found.expect("a shipped story").1).at_ms(6_000);
    let violations = watched.run().violations();
    assert_eq!(violations.len(), 6);
    for violation in violations {
        let told = "F2 had stopped at 2.679 s";
        assert!(violation.sentence.contains(told), "{}", violation.sentence);
    }
}

#[test]
fn the_caption_agrees_with_the_notes_about_a_crash_and_a_lock() {
    let said = |preset: &str, fault: &str| {
        let watched = Watched::new(&format!(
            r#"{{ "version": 1, "title": "T", "preset": "{preset}", "script": [{fault}],
                "protocol": {{ "notice_crashes": true, "crash_timeout_ms": 5000 }},
                "network": {{ "client_timeout_ms": 9000 }},
                "clients": [
                    {{ "name": "Ann", "does": [{{ "wait_ms": 200, "write": {{ "x": 1 }} }}] }},
                    {{ "name": "Bob", "does": [{{ "wait_ms": 400, "write": {{ "x": 2 }} }}] }}
                ] }}"#
        ));
        let watched = watched.at_ms(3_000);
        state_caption(watched.run(), &watched.index, None).text
    };
    let crash = r#"{ "at_ms": 1000, "crash": "L" }"#;
    let unseen = format!(r#"{{ "at_ms": 900, "cut": "L" }}, {crash}"#);
    let slow = r#"{ "at_ms": 0, "pause": "F1" }, { "at_ms": 0, "pause": "F2" }"#;
    let all = [
        said("postgresql", crash),
        said("mongodb", crash),
        said("postgresql", &unseen),
        said("postgresql-on", slow),
    ];
    check(
        all.join("\n"),
        expect![[r#"
            The manager has noticed the crash.
            The followers have noticed the crash.
            The manager has not noticed yet, or is asking the other replicas which writes they have.
            The write of “x: 1” needs 2 copies. Follower 1 is paused: new messages wait."#]],
    );
}

#[test]
fn only_a_value_that_was_replaced_is_called_out_of_date() {
    let said = |lines: &str| {
        let text = format!("leaders Oslo, Lima; {lines}").replace("; ", "\n");
        let figure = text_form::read(&text).expect("true");
        let watched = Watched::of(figure.scenario).at_ms(figure.picture_at.0.div_ceil(1000));
        state_caption(watched.run(), &watched.index, None).text
    };
    let unsent = "Alice writes question = why via Oslo reaching nobody";
    let all = [
        format!(
            "{unsent}; Alice writes answer = because via Lima; Bob reads question, answer from Lima"
        ),
        format!("start question = who; {unsent}; Bob reads question from Lima"),
    ];
    check(
        all.map(|lines| said(&lines)).join("\n"),
        expect![[r#"
        Bob sees “because”, but misses a write to question.
        Bob sees “who”, which is out of date."#]],
    );
}

#[test]
fn a_write_without_an_answer_that_stands_is_told_beside_the_last_that_was_acknowledged() {
    let note = |name: &str, at_ms: u64| {
        let found = shipped().into_iter().find(|(file, _)| file.contains(name));
        let watched = Watched::of(found.expect("a shipped story").1).at_ms(at_ms);
        let truth = describe_expected_values(watched.run(), &watched.index).remove(0);
        let (_, truth) = truth.split_once(" should be ").expect("a true value");
        let said = state_caption(watched.run(), &watched.index, None).text;
        format!("{}\n{said}", truth.trim_end_matches('.'))
    };
    check(
        note("sync-one-dead-follower", 60_000),
        expect![[r#"
            12A: #1 is the last “done” write; #3 is not “done”, and is on 2 of 3 copies
        "#]],
    );
    // Once somebody has seen the write, nobody may be shown anything older.
    check(
        note("failed-but-there", 7_700),
        expect![[r#"
            paid: #2, never “done”, but seen, on 3 of 3 copies
            Its late answer to Shop’s next read makes the proxy repair B and C."#]],
    );
    check(
        note("the-lost-done", 1_500),
        expect![[r#"
            40: #3, “done”, on 3 of 3 copies, but Alice got no answer
            Bob’s has a name (an idempotency key) and counts once, but Alice’s counts twice."#]],
    );
    check(
        note("statement-diverges", 4_000),
        expect![[r#"
            1021331228: #1, “done”, on 3 of 3 copies, as 3 different values
            But each call gave a different number."#]],
    );
    // A replica with a newer write instead does not count as a copy of this one.
    check(
        note("trap-two-writes", 1_050),
        expect![[r#"
            Alice: #1, “done”, on 3 of 5 copies; 2 have a newer one
            But no copy refuses a booking, so Bob will get three, too."#]],
    );
}

/// No replica shows the number of a write that was sent again with its idempotency key.
#[test]
fn a_write_that_was_sent_again_names_the_one_that_the_replicas_have() {
    let found = shipped()
        .into_iter()
        .find(|(file, _)| file.contains("the-lost-done"));
    let mut watched = Watched::of(found.expect("a shipped story").1);
    let mut said = String::new();
    for ms in [1_500, 2_000] {
        watched.seek_ms(ms);
        let client = &text_alternative(watched.run(), &watched.index)[2];
        let truth = &describe_expected_values(watched.run(), &watched.index)[1];
        said += &format!("{client} {truth}\n");
    }
    check(
        said,
        expect![[r#"
            Bob waits for “done” for #4. The value of Bob’s account should be 40: #4, “done”, on 3 of 3 copies.
            Bob has written #6 (same as #4). The value of Bob’s account should be 40: #4, “done”, on 3 of 3 copies.
        "#]],
    );
}

#[test]
fn stepping_forth_and_back_comes_to_the_same_moments() {
    let watched = Watched::new(FAILOVER).at_ms(9_000);
    let (run, index) = (watched.run(), &watched.index);
    let mut forth = Vec::new();
    let mut at = SimTime::ZERO;
    while let Some(next) = next_event(run, index, at) {
        assert!(next > at);
        forth.push(next);
        at = next;
    }
    assert!(forth.len() > 20);
    let mut back = vec![at];
    while let Some(previous) =
        previous_event(run, index, at).filter(|previous| *previous > SimTime::ZERO)
    {
        assert!(previous < at);
        back.push(previous);
        at = previous;
    }
    back.reverse();
    assert_eq!(forth, back);
}

/// Two runs side by side have no narrator, but the moment that matters is told in the story's words.
#[test]
fn a_violation_has_the_words_that_its_story_has_for_it() {
    let said = |scenario: Scenario| {
        let mut watched = Watched::of(scenario).at_ms(4_000);
        let violation = watched.run().violations()[0].clone();
        let at = watched.run().records()[violation.at.index()].at;
        watched.seek_ms(at.0.div_ceil(1000));
        let caption = state_caption(watched.run(), &watched.index, Some(&violation));
        (caption.headline, violation.title)
    };
    let mut shipped = shipped().into_iter();
    let story = shipped.find(|(file, _)| file.contains("double-transfer"));
    let story = story.expect("the story is shipped").1;
    let untold = story.with("/narration", Vec::<u8>::new().into()).unwrap();
    let (headline, title) = said(story);
    assert_eq!(headline, "Her payment is missing.");
    assert_eq!(said(untold), (format!("{title}."), title));
}

#[test]
fn of_two_runs_each_names_its_harm_while_the_screen_is_red() {
    let mut shipped = shipped().into_iter();
    let story = shipped.find(|(file, _)| file.contains("double-transfer"));
    let mut watched = Watched::of(story.expect("the story is shipped").1);
    let mut said = |ms| {
        watched.seek_ms(ms);
        state_caption(watched.run(), &watched.index, None).headline
    };
    assert_eq!(said(1_100), "Alice puts $100 into her account.");
    assert_eq!(said(1_190), "Her payment is missing.");
    assert_eq!(said(1_300), "Her payment is missing.");
}

#[test]
fn there_is_always_a_caption() {
    let is_digit = |c: char| c.is_ascii_digit();
    for (name, scenario) in shipped() {
        let mut watched = Watched::of(scenario);
        for ms in (0..10_000).step_by(170) {
            watched.seek_ms(ms);
            let caption = caption(watched.run(), &watched.index, None);
            assert!(!caption.headline.is_empty(), "{name} at {ms} ms");
            // The caption may be one sentence about what is going on. Then that is the headline. The same is true for
            // a broken promise, because the card beside the stage says more.
            let state = state_caption(watched.run(), &watched.index, None);
            let is_state = caption == state;
            // "#1. 1 of 3 copies" reads as "#1.1".
            let runs_on = state.headline.trim_end_matches('.').ends_with(is_digit)
                && state.text.starts_with(is_digit);
            assert!(!runs_on, "{name} at {ms} ms: {state:?}");
            let mut broken = watched.run().violations().iter();
            let is_broken = broken.any(|violation| caption.headline.starts_with(&violation.title));
            assert!(
                is_state || is_broken || !caption.text.is_empty(),
                "{name} at {ms} ms"
            );
            assert_eq!(
                promise_rows(watched.run(), &watched.index).len(),
                watched.run().scenario().promises().count()
            );
        }
    }
}

#[test]
fn a_violation_that_is_lit_is_what_is_told_unless_a_line_tells_of_it() {
    let story = |name: &str| shipped().into_iter().find(|(file, _)| file.contains(name));
    let headlines = |name: &str| {
        let mut watched = Watched::of(story(name).expect("a shipped story").1).at_ms(20_000);
        let lit = watched.run().violations().to_vec();
        let at_ms = |at: Seq| watched.run().records()[at.index()].at.0 / 1_000 + 1;
        let moments: Vec<u64> = lit.iter().map(|violation| at_ms(violation.at)).collect();
        let mut said = Vec::new();
        for (violation, ms) in lit.iter().zip(moments) {
            watched.seek_ms(ms);
            let told = caption(watched.run(), &watched.index, Some(violation));
            said.push((violation.title.clone() + ".", told.headline));
        }
        said
    };
    // No narration mentions what breaks there. So each violation has its own title, even the second one of a promise.
    let untold = headlines("star-hub");
    assert!(untold.len() > 1);
    for (title, headline) in untold {
        assert_eq!(headline, title);
    }
    let told = headlines("double-transfer");
    assert!(told[0].1.starts_with("Her payment is missing"));
}

#[test]
fn an_authors_line_stands_until_the_next_one() {
    let told = r#"{
        "version": 1, "title": "Three writes",
        "protocol": { "kind": "single_leader", "nodes": 2, "ack": { "mode": "async" } },
        "network": { "replication_lag_ms": 200, "lag_split": { "on_wire": 1 } },
        "clients": [ { "name": "Alice", "does": [
            { "write": { "x": 1 } },
            { "wait_ms": 300, "write": { "x": 2 } },
            { "wait_ms": 3000, "write": { "x": 3 } }
        ] } ],
        "script": [ { "at_ms": 150, "crash": "F1" } ],
        "narration": [
            { "on": "start", "say": "Watch." },
            { "on": "acknowledged", "say": "Alice has her “done”." },
            { "on": "end", "say": "That was it." }
        ]
    }"#;
    let mut watched = Watched::new(told);
    let mut said = String::new();
    // Neither the crash of a follower nor a new write ends the caption about the “done”.
    for ms in [0, 100, 300, 500, 3000, 60_000] {
        watched.seek_ms(ms);
        said += &format!(
            "{ms}: {}\n",
            caption(watched.run(), &watched.index, None).headline
        );
    }
    check(
        said,
        expect![[r#"
            0: Watch.
            100: Alice has her “done”.
            300: Alice has her “done”.
            500: Alice has her “done”.
            3000: Alice has her “done”.
            60000: That was it.
        "#]],
    );
}

#[test]
fn without_narration_the_state_is_told() {
    let mut watched = Watched::new(STALE_READ);
    let mut said = String::new();
    for ms in [0, 10, 200, 990, 1100, 2000] {
        watched.seek_ms(ms);
        said += &format!(
            "{ms}: {}\n",
            caption(watched.run(), &watched.index, None).text
        );
    }
    check(
        said,
        expect![[r#"
            0: 
            10: 
            200: 
            990: 
            1100: 
            2000: Follower 2 answered before it got the write.
        "#]],
    );
}

#[test]
fn who_can_not_be_told_all_is_told_what_people_hear_and_what_befalls_machines() {
    let mut watched = Watched::new(FAILOVER).at_ms(2_030);
    let first =
        describe_main_event(watched.run(), &watched.index, None).expect("something happened");
    let mut said = Vec::new();
    let mut since = first.0;
    for ms in [2_050, 2_200, 2_400, 2_600, 2_600] {
        watched.seek_ms(ms);
        match describe_main_event(watched.run(), &watched.index, Some(since)) {
            Some((upto, words)) => {
                assert!(upto > since);
                since = upto;
                said.push(words);
            }
            None => said.push("–".to_owned()),
        }
    }
    check(
        said.join("\n"),
        expect![[r#"
            Alice hears “done” for #2.
            L crashes; its memory is gone.
            F2 becomes leader, in epoch 2.
            The acknowledgement from F1 to L did not arrive: L was down.
            –"#]],
    );
}

#[test]
fn a_failover_is_told_step_by_step() {
    let mut watched = Watched::new(FAILOVER);
    watched.seek_ms(9_000);
    let log = recent_events(&watched, 22);
    let lines: Vec<String> = log
        .into_iter()
        .map(|(us, words)| format!("{} {words}\n", narration::quantity::timestamp(us)))
        .collect();
    check(
        lines.concat(),
        expect![[r#"
            2.032 s L says “done” for #2.
            2.032 s L now shows everything up to #2.
            2.042 s Alice hears “done” for #2.
            2.100 s L crashes; its memory is gone.
            2.361 s F2 has not heard from its leader for too long, and asks for epoch 2.
            2.364 s The request for a vote from F2 to L did not arrive: L was down.
            2.375 s F2 becomes leader, in epoch 2.
            2.376 s F2 persisted its leader’s first entry.
            2.376 s F2 now shows everything up to entry 2 of the log.
            2.510 s The acknowledgement from F1 to L did not arrive: L was down.
            2.633 s The acknowledgement from F2 to L did not arrive: L was down.
            2.725 s The message with a new leader’s first entry from F2 to L did not arrive: L was down.
            3.016 s F1 persisted its leader’s first entry.
            3.017 s F1 now shows everything up to entry 2 of the log.
            3.023 s F2 knows that a majority has everything up to entry 2 of the log.
            4.988 s The message with #1 from F2 to L did not arrive: L was down.
            5.000 s L starts again from its disk.
            6.398 s L discards #2: its new leader does not have it.
            6.399 s L persisted its leader’s first entry.
            6.400 s L now shows everything up to entry 2 of the log.
            6.405 s F2 hears that L has everything up to entry 2 of the log.
            8.475 s Nothing has changed for 2.08 s.
        "#]],
    );
}

#[test]
fn the_stage_in_plain_lines() {
    let mut lines = Vec::new();
    for (json, ms) in [
        (STALE_READ, 1100),
        (FAILOVER, 2400),
        (FAILOVER, 3500),
        (QUORUM, 1260),
    ] {
        let watched = Watched::new(json).at_ms(ms);
        lines.extend(text_alternative(watched.run(), &watched.index));
        lines.push(String::new());
    }
    check(
        lines.join("\n"),
        expect![[r#"
            At 1.100 s.
            Alice has written #2.
            Bob has done nothing yet.
            L leads in epoch 1 and shows balance 40 (#2).
            F1 is 1 entry and 124 ms behind and shows balance 100 (#1).
            F2 is 1 entry and 124 ms behind and shows balance 100 (#1).
            The value of balance should be 40: #2, “done”, on 1 of 3 copies.
            On the wire: #2 to F1 and #2 to F2.

            At 2.400 s.
            Alice has written #2.
            L is down and would show order paid (#2).
            F1 is 1 entry and 25 ms behind and shows order open (#1).
            F2 leads in epoch 2 and shows order open (#1).
            The value of order should be paid: #2, “done”, on 1 of 3 copies, to be discarded.
            On the wire: #2 to F1 and #2 to F2.

            At 3.500 s.
            Alice has written #2.
            L is down and would show order paid (#2).
            F1 is caught up and shows order open (#1).
            F2 leads in epoch 2 and shows order open (#1).
            The value of order should be paid: #2, “done”, on 1 of 3 copies, to be discarded.

            At 1.260 s.
            Alice waits for “done” for #4.
            Bob reads photo.
            A shows photo 4 (#4).
            B shows photo 3 (#3).
            C shows photo 4 (#4).
            D shows photo 4 (#4).
            E shows photo 3 (#3).
            proxy coordinates, has 2 of 3 for #4 and has 0 of 2 for a read.
            The value of photo should be 3: #3, “done”, on 2 of 5 copies; 3 have a newer one.
            On the wire: #4 to B and #4 to E.
        "#]],
    );
}

#[test]
fn at_its_end_a_run_says_what_became_of_its_promises() {
    let end = |json: &str| summarize_promises(Watched::new(json).at_ms(20_000).run());
    check(
        end(FAILOVER),
        expect!["“Acknowledged writes survive” was broken."],
    );
    check(end(QUORUM), expect!["No promise was broken."]);
    let start = Watched::new(QUORUM);
    check(
        summarize_promises(start.run()),
        expect!["This run tested no promise."],
    );
}

#[test]
fn promises_and_true_values_at_the_end_of_a_failover() {
    let watched = Watched::new(FAILOVER).at_ms(9_000);
    let mut said = String::new();
    for row in promise_rows(watched.run(), &watched.index) {
        said += &format!("{} {}: {}\n", row.mark, row.title, row.note);
    }
    for line in describe_expected_values(watched.run(), &watched.index) {
        said += &format!("{line}\n");
    }
    check(
        said,
        expect![[r#"
            – Read your writes: not tested yet
            – Monotonic reads: not tested yet
            ✓ Monotonic writes: kept so far · 1 checked
            – Writes follow reads: not tested yet
            – Consistent prefix: not tested yet
            – Causal convergent: not tested yet
            – Linearizable: not tested yet
            – Bounded staleness: not tested yet
            ✗ Acknowledged writes survive: 1 of 2 writes lost
            – Conflicting writes survive: not tested yet
            ✓ One leader at a time: kept so far · 2 checked
            ✓ Convergence: kept so far · 1 checked
            The value of order should be paid: #2 was “done”, but it is lost: no disk has it.
        "#]],
    );
}

#[test]
fn the_scrubber_marks_what_turned() {
    let watched = Watched::new(FAILOVER).at_ms(9_000);
    assert_eq!(scene::length_us(watched.run()), 9_000_000);
    let markers = scene::markers(watched.run(), &watched.index);
    let kinds: Vec<MarkerKind> = markers.iter().map(|marker| marker.kind).collect();
    for kind in [
        MarkerKind::Crash,
        MarkerKind::Promotion,
        MarkerKind::Restart,
        MarkerKind::Violation(Promise::NoAckedWriteLost),
    ] {
        assert!(kinds.contains(&kind), "{kinds:?}");
    }
    assert!(markers.is_sorted_by_key(|marker| marker.at_us));
    let back = watched.at_ms(100);
    assert_eq!(
        scene::markers(back.run(), &back.index),
        markers,
        "wherever the cursor is"
    );
}

#[test]
fn what_would_stand_on_another_mark_is_counted_by_it() {
    let crowded = FAILOVER.replace(
        r#""script": ["#,
        r#""script": [ { "at_ms": 1000, "crash": "F2" }, { "at_ms": 1010, "restart": "F2" },
          { "at_ms": 1020, "crash": "F2" }, { "at_ms": 1030, "restart": "F2" }, { "at_ms": 1050, "crash": "F2" },"#,
    );
    // Markers are joined if they are less than a two-hundredth of the nine seconds apart.
    let watched = Watched::new(&crowded).at_ms(9_000);
    let markers = scene::markers(watched.run(), &watched.index);
    let of = |kind| {
        let its = markers.iter().filter(move |marker| marker.kind == kind);
        its.map(|marker| marker.description.as_str())
            .collect::<Vec<_>>()
    };
    assert_eq!(
        of(MarkerKind::Crash),
        [
            "1.000 s: F2 crashes; its memory is gone. (and 1 more)",
            "1.050 s: F2 crashes; its memory is gone.",
            "2.100 s: L crashes; its memory is gone."
        ]
    );
    assert_eq!(
        of(MarkerKind::Restart),
        [
            "1.010 s: F2 starts again from its disk. (and 1 more)",
            "5.000 s: L starts again from its disk."
        ]
    );
}

#[test]
fn settings_in_words() {
    let one_leader = Watched::new(STALE_READ);
    let leaderless = Watched::new(QUORUM);
    let structure = one_leader.run().scenario().structure.clone();
    let mut said = String::new();
    for ack in [
        Ack::Async,
        Ack::SemiSync {
            k: 1,
            timeout_us: 10_000_000,
        },
        Ack::Sync,
        Ack::Quorum,
    ] {
        said += &format!("{}\n", explain_ack(ack, &structure));
    }
    for policy in [ReadPolicy::Leader, ReadPolicy::Any, ReadPolicy::Sticky] {
        said += &format!(
            "{}\n",
            explain_read_policy(policy, ProtocolKind::SingleLeader)
        );
    }
    let structure = &leaderless.run().scenario().structure;
    for (w, r) in [(3, 2), (3, 3), (1, 1), (5, 1)] {
        let mut settings = leaderless.run().settings().clone();
        (settings.w, settings.r) = (w, r);
        said += &format!("{}\n", explain_quorums(&settings, structure));
    }
    check(
        said,
        expect![[r#"
            Only the leader has the write on its disk. That is fast, but if the leader fails before a follower has the write, an acknowledged write is lost.
            The leader and at least 1 follower have the write on their disks. If that takes longer than 10 s, the leader falls back to async until enough followers have caught up, as in MySQL. PostgreSQL does not fall back: it goes on waiting.
            The leader and both followers have the write on their disks. One dead follower stops all writes.
            A majority has the write on disk: 2 of 3 nodes, including the leader. Writes go on while one node is down. A leader elected by a majority has every acknowledged write, as long as no disk is lost.
            Every read goes to the leader. It returns the newest write that it may show, unless it was replaced and does not know that yet.
            Each read goes to a random replica, which may be the leader. Followers lag. So clients may miss their own writes, and may go back in time.
            Each client reads from one replica until that stops answering. The replica may be behind, so clients may miss their own writes. But they don’t go back in time, unless a failover discards what they saw.
            W + R = 5 ≤ N = 5: a read can miss the last acknowledged write, because all copies that answer may be old. W also decides how safe a write is: it survives the loss of W − 1 = 2 disks.
            W + R = 6 > N = 5: every read asks at least one copy that has the last acknowledged write. W also decides how safe a write is: it survives the loss of W − 1 = 2 disks.
            W + R = 2 ≤ N = 5: a read can miss the last acknowledged write, because all copies that answer may be old. But with W = 1, only one disk may have the write. If that disk fails, the write is lost.
            W + R = 6 > N = 5: every read asks at least one copy that has the last acknowledged write. W also decides how safe a write is: it survives the loss of W − 1 = 4 disks. One copy that is down stops all writes.
        "#]],
    );
}

#[test]
fn every_interaction_has_a_caption_all_the_way() {
    for (name, scenario) in interactions() {
        let mut watched = Watched::of(scenario);
        for ms in (0..6_000).step_by(90) {
            watched.seek_ms(ms);
            let caption = caption(watched.run(), &watched.index, None);
            let all = format!("{} {}", caption.headline, caption.text);
            assert!(caption.headline.ends_with('.'), "{name} at {ms} ms: {all}");
            assert!(!all.trim_end().contains("  "), "{name} at {ms} ms: {all}");
            for line in text_alternative(watched.run(), &watched.index) {
                assert!(
                    line.ends_with('.') && !line.contains("  "),
                    "{name}: {line}"
                );
            }
        }
    }
}

#[test]
fn what_is_going_on_is_told_first() {
    let mut said = String::new();
    for (json, times) in [
        (TWO_LEADERS, [900, 1450, 2300].as_slice()),
        (SLOPPY, &[300, 600, 1500]),
        (MANAGED, &[800, 1100, 2000, 2900]),
    ] {
        let mut watched = Watched::new(json);
        for ms in times {
            watched.seek_ms(*ms);
            said += &format!(
                "{ms}: {}\n",
                caption(watched.run(), &watched.index, None).text
            );
        }
    }
    check(
        said,
        expect![[r#"
            900: 
            1450: 
            2300: 
            300: 
            600: 
            1500: 
            800: 
            1100: 
            2000: Old leader does not know it yet, and believes that it still leads in epoch 1.
            2900: Nobody leads: New leader has been down for 100 ms. The manager has not noticed yet, or is asking the other replicas which writes they have.
        "#]],
    );
}

#[test]
fn the_stage_of_other_systems_in_plain_lines() {
    let mut lines = Vec::new();
    for (json, ms) in [
        (TWO_LEADERS, 1450),
        (TWO_LEADERS, 3200),
        (SLOPPY, 600),
        (MANAGED, 2900),
    ] {
        let watched = Watched::new(json).at_ms(ms);
        lines.extend(text_alternative(watched.run(), &watched.index));
        lines.push(String::new());
    }
    check(
        lines.join("\n"),
        expect![[r#"
            At 1.450 s.
            Alice has written #2.
            Bob has written #3.
            Virginia leads its region, is 1 write and 600 ms behind and shows title Blue (#2).
            Virginia 1 is 1 write and 600 ms behind and shows title Blue (#2).
            Tokyo leads its region, is 1 write and 639 ms behind and shows title Red (#3). Also, its clock is 20 ms ahead.
            Tokyo 1 is 1 write and 639 ms behind and shows title Red (#3).
            The value of title should be Blue and Red: #2 and #3, “done”, both kept, on 2 of 4 copies.
            On the wire: #2 to Tokyo.

            At 3.200 s.
            Alice saw Blue (#2) and Red (#3).
            Bob saw Blue (#2) and Red (#3).
            Virginia leads its region, is caught up and shows title Blue (#2) and Red (#3).
            Virginia 1 is caught up and shows title Blue (#2) and Red (#3).
            Tokyo leads its region, is caught up and shows title Blue (#2) and Red (#3). Also, its clock is 20 ms ahead.
            Tokyo 1 is caught up and shows title Blue (#2) and Red (#3).
            The value of title should be Blue and Red: #2 and #3, “done”, both kept, on 4 of 4 copies.

            At 600 ms.
            Ann has written #2.
            A shows cart eggs (#2).
            B shows cart eggs (#2).
            C is down and would show no cart.
            D holds no copy. Also, it keeps #1 and #2 for C.
            E holds no copy.
            proxy coordinates.
            The value of cart should be eggs: #2, “done”, on 2 of 3 copies.

            At 2.900 s.
            Alice reads issues and pulls, and carries the token (1,7).
            Bob reads issues and pulls, and carries the token (2,5).
            L shows issues 7 (#7) and pulls 5 (#5). Also, its log begins after entry 4.
            F1 shows issues 7 (#7) and pulls 5 (#5). Also, its clock is 200 ms behind.
            F2 is down and would show no issues and no pulls. Also, its disk is lost.
            F3 is paused and shows issues 4 (#4) and pulls 3 (#3).
            F4 shows issues 4 (#4) and pulls 3 (#3).
            manager watches the leader and holds nothing.
            The value of issues should be 7: #7, “done”, on 2 of 5 copies.
            The value of pulls should be 5: #5, “done”, on 2 of 5 copies, but Bob got no answer.
            Slow: F1 to F4 (+300 ms) and F4 to F1 (+300 ms).
            3 backups are kept, of 1.500 s, 2.000 s and 2.500 s.
        "#]],
    );
}

#[test]
fn what_happens_in_other_systems_is_told_step_by_step() {
    let mut lines = Vec::new();
    for (json, from_us, count) in [
        (TWO_LEADERS, 690_000, 40),
        (SLOPPY, 0, 40),
        (MANAGED, 890_000, 60),
    ] {
        let watched = Watched::new(json).at_ms(3_000);
        let log = recent_events(&watched, 400);
        let log = log.into_iter().filter(|(us, _)| *us >= from_us).take(count);
        lines.extend(
            log.map(|(us, words)| format!("{} {words}\n", narration::quantity::timestamp(us))),
        );
        lines.push("\n".to_owned());
    }
    check(
        lines.concat(),
        expect![[r#"
            700 ms Tokyo’s clock is 20 ms ahead from now on.
            800 ms Virginia and Tokyo are cut off from each other.
            811 ms Alice sets title to Blue (#2).
            822 ms Virginia stored #2: Blue [Virginia 2].
            822 ms Virginia says “done” for #2.
            832 ms Alice hears “done” for #2.
            850 ms Virginia 1 stored #2: Blue [Virginia 2].
            850 ms Bob sets title to Red (#3).
            861 ms Tokyo stored #3: Red [Virginia 1, Tokyo 1].
            861 ms Tokyo says “done” for #3.
            871 ms Bob hears “done” for #3.
            914 ms The message with #2 from Virginia to Tokyo was lost: the link is cut.
            927 ms Tokyo 1 stored #3: Red [Virginia 1, Tokyo 1].
            942 ms The message with #3 from Tokyo to Virginia was lost: the link is cut.
            1.214 s The message with #2 from Virginia to Tokyo was lost: the link is cut.
            1.243 s The message with #3 from Tokyo to Virginia was lost: the link is cut.
            1.400 s All links work again.
            1.608 s Tokyo stored #2: Blue [Virginia 2].
            1.608 s At Tokyo, #3 and #2 of title are in conflict, as neither had seen the other: both stay, side by side.
            1.626 s Virginia stored #3: Red [Virginia 1, Tokyo 1].
            1.626 s At Virginia, #2 and #3 of title are in conflict, as neither had seen the other: both stay, side by side.
            1.657 s Virginia 1 stored #3: Red [Virginia 1, Tokyo 1].
            1.672 s Tokyo 1 stored #2: Blue [Virginia 2].
            2.332 s Alice reads title.
            2.342 s Virginia looked up title: Blue (#2).
            2.342 s Virginia looked up title: Red (#3).
            2.352 s Alice sees title: Blue (#2), from Virginia. Its version is [Virginia 2].
            2.352 s Alice sees title: Red (#3), from Virginia. Its version is [Virginia 1, Tokyo 1].
            2.371 s Bob reads title.
            2.381 s Tokyo looked up title: Blue (#2).
            2.381 s Tokyo looked up title: Red (#3).
            2.391 s Bob sees title: Blue (#2), from Tokyo. Its version is [Virginia 2].
            2.391 s Bob sees title: Red (#3), from Tokyo. Its version is [Virginia 1, Tokyo 1].

            0 ms C crashes; its memory is gone.
            0 ms Ann sets cart to milk (#1).
            60 ms The message with #1 from proxy to C did not arrive: C was down.
            61 ms A stored #1.
            61 ms B stored #1.
            101 ms proxy hears that A has #1.
            101 ms proxy hears that B has #1.
            110 ms proxy considers C down.
            161 ms D keeps #1 for C, which seems to be down.
            201 ms proxy says “done” for #1.
            211 ms Ann hears “done” for #1.
            311 ms Ann sets cart to eggs (#2).
            372 ms A stored #2.
            372 ms B stored #2.
            372 ms D keeps #2 for C, which seems to be down.
            412 ms proxy hears that A has #2.
            412 ms proxy hears that B has #2.
            412 ms proxy says “done” for #2.
            422 ms Ann hears “done” for #2.
            900 ms C starts again from its disk.
            990 ms proxy hears that C is back.
            992 ms C stored #1.
            992 ms C stored #2.
            1.033 s D has handed #1 over to C.
            1.033 s D has handed #2 over to C.
            1.841 s Nothing has changed for 808 ms.

            900 ms us-east and us-west are cut off from each other.
            914 ms L persisted #5.
            914 ms L drops its log up to entry 2. A replica that needs these entries gets a snapshot.
            938 ms Alice reads issues and pulls.
            941 ms F1 persisted #5.
            942 ms F1 now shows everything up to #5.
            945 ms The message with #5 from L to F4 was lost: the link is cut.
            947 ms L says “done” for #5.
            947 ms L now shows everything up to #5.
            948 ms L looked up issues: 4 (#4).
            948 ms L looked up pulls: 5 (#5).
            954 ms The message with #5 from L to F2 was lost: the link is cut.
            955 ms The message with #5 from L to F3 was lost: the link is cut.
            958 ms Alice sees issues: 4 (#4), from L.
            958 ms Alice sees pulls: 5 (#5), from L.
            961 ms Alice sets issues to 6 (#6).
            972 ms L persisted #6.
            972 ms L drops its log up to entry 3. A replica that needs these entries gets a snapshot.
            974 ms The “done” for #5 from L to Bob was lost: the link is cut.
            1.000 s F1 persisted #6.
            1.000 s F3 is paused: new messages wait.
            1.000 s Backup 2 is made.
            1.001 s F1 now shows everything up to #6.
            1.004 s The message with #6 from L to F4 was lost: the link is cut.
            1.006 s L says “done” for #6.
            1.006 s L now shows everything up to #6.
            1.013 s The message with #6 from L to F2 was lost: the link is cut.
            1.014 s The message with #6 from L to F3 was lost: the link is cut.
            1.016 s Alice hears “done” for #6.
            1.181 s Alice sets issues to 7 (#7).
            1.192 s L persisted #7.
            1.192 s L drops its log up to entry 4. A replica that needs these entries gets a snapshot.
            1.219 s F1 persisted #7.
            1.220 s F1 now shows everything up to #7.
            1.223 s The message with #7 from L to F4 was lost: the link is cut.
            1.226 s L says “done” for #7.
            1.226 s L now shows everything up to #7.
            1.232 s The message with #7 from L to F2 was lost: the link is cut.
            1.234 s The message with #7 from L to F3 was lost: the link is cut.
            1.236 s Alice hears “done” for #7.
            1.249 s The manager has not heard from the leader for too long, and asks the other replicas which writes they have.
            1.258 s manager hears which writes F4 has.
            1.260 s manager hears which writes F2 has.
            1.273 s The question “Which writes do you have?” from manager to L was lost: the link is cut.
            1.274 s The question “Which writes do you have?” from manager to F1 was lost: the link is cut.
            1.376 s F2 becomes leader, in epoch 2.
            1.376 s F2 drops its log up to entry 2. A replica that needs these entries gets a snapshot.
            1.377 s F2 persisted its leader’s first entry.
            1.407 s The message with a new leader’s first entry from F2 to L was lost: the link is cut.
            1.419 s The message with a new leader’s first entry from F2 to F1 was lost: the link is cut.
            1.420 s F4 persisted its leader’s first entry.
            1.421 s F4 now shows everything up to entry 5 of the log.
            1.424 s F2 now shows everything up to entry 5 of the log.
            1.448 s Alice reads issues and pulls.
            1.474 s The request to read from Alice to F3 was lost: the link is cut.
            1.500 s Backup 3 is made.
            2.000 s Backup 4 is made.
            2.500 s Backup 5 is made.
            2.600 s All links work again.
            2.694 s L hears of epoch 2 and no longer leads.

        "#]],
    );
}

#[test]
fn backups_are_listed() {
    let watched = Watched::new(MANAGED).at_ms(2900);
    let strip = scene::backup_strip(watched.run(), &watched.index).expect("backups are made");
    let times: Vec<&str> = strip.rows.iter().map(|row| row.time.as_str()).collect();
    assert_eq!(times, ["1.500 s", "2.000 s", "2.500 s"]);
    assert_eq!(
        strip.summary,
        "3 backups are kept, of 1.500 s, 2.000 s and 2.500 s."
    );
    let watched = Watched::new(STALE_READ).at_ms(2900);
    assert_eq!(scene::backup_strip(watched.run(), &watched.index), None);
}

#[test]
fn a_copy_that_got_the_new_value_after_its_old_answer_is_said_to_have_it() {
    let file = include_str!("../../../../scenarios/quorum-overlap.json");
    let mut watched = Watched::new(&file.replace("\"seed\": 8", "\"seed\": 6")).at_ms(1_500);
    let first = watched.run().violations()[0].clone();
    let at = watched.run().records()[first.at.index()].at;
    watched.run.seek(at);
    watched.index.update(watched.run.as_ref());
    assert_eq!(
        narration::explain_violation(watched.run(), &watched.index, &first),
        "Bob had already seen 8 in “price”. Then B answered with the old value: 7. \
         Now B has 8."
    );
}
