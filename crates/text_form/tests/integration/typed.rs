//! The text form as people type it.

use replication::trace::fingerprint;

use crate::{known, played, scenario};

fn run(text: &str) -> String {
    assert!(text_form::is_text_form(text), "{text}");
    fingerprint(played(&scenario(text), 1).records())
}

#[test]
#[ignore = "slow"]
fn letter_case_spaces_quotation_marks_and_line_ends_make_no_difference() {
    let ways: [fn(&str) -> String; 10] = [
        str::to_uppercase,
        str::to_lowercase,
        |text| text.replace(' ', "\t"),
        |text| text.replace(' ', "\u{a0}"),
        |text| text.replace(" \"", " “").replace('"', "”"),
        |text| text.replace('\n', "\r\n\r\n"),
        |text| text.replace('\n', "\r"),
        |text| format!("\u{feff}# A comment\n  {}", text.replace('\n', ".  \n    ")),
        |text| text.replace(" = ", "=").replace(", ", "，"),
        |text| text.replace(", ", " and ").replace(" gets", ", and gets"),
    ];
    for (name, text) in known() {
        let plain = run(&text);
        for (number, way) in ways.iter().enumerate() {
            assert_eq!(run(&way(&text)), plain, "{name}, way {number}");
        }
    }
}

#[test]
fn other_words_say_the_same() {
    let plain = "leaderless Oslo, Lima, Buenos Aires w 2 r 1\nAlice writes x = 1 reaching Oslo, Lima\nBob reads x from Buenos Aires gets nothing";
    for (old, new) in [
        (" w 2 r 1", ", W=2, R=1"),
        (" w 2 r 1", " w2 r1"),
        (" w 2 r 1", "\nw 2"),
        ("leaderless", "Leaderless:"),
        ("\nBob", "\nThen, Bob"),
        (
            "reads x from Buenos Aires gets",
            "asks Buenos Aires\nBob gets x =",
        ),
        ("x = 1", "1 to X"),
        (
            " reaching Oslo, Lima",
            "\nThe write reaches only Oslo and Lima",
        ),
        (
            "reads x from Buenos Aires gets nothing",
            "asks 'buenos aires' for x -> NIL # stale",
        ),
    ] {
        assert_eq!(run(&plain.replace(old, new)), run(plain), "{new}");
    }
}

#[test]
fn a_replica_may_be_named_after_its_role() {
    let text = "leader Leader followers Follower 1, Follower 2\nUser 1234 writes x = 1 reaching Follower 1\nLeader crashes\nFollower 1 takes over\nUser 1234 reads x from Follower 2 gets 1";
    assert_eq!(
        scenario(text).names.nodes[..3],
        ["Leader", "Follower 1", "Follower 2"]
    );
}

#[test]
fn a_name_may_have_a_word_that_means_something_elsewhere() {
    let text = "leaderless Node First, replica set 2, Repair\nDr No writes x = 1 reaching Node First, replica set 2";
    let names = scenario(text).names;
    assert_eq!(names.nodes[..3], ["Node First", "replica set 2", "Repair"]);
    assert_eq!(names.clients, ["Dr No"]);
}

#[test]
fn a_read_in_a_chain_goes_where_its_line_says() {
    scenario(
        "chain A, B, C\nstart x = 5\nAnn adds 1 to x reaching nobody\nBob reads x from A gets 6\nBob reads x gets 5",
    );
}

#[test]
fn a_wrong_clock_or_a_lost_disk_loses_the_later_write() {
    for fault in ["Oslo has a fast clock", "Lima has a slow clock"] {
        scenario(&format!(
            "leaders Oslo, Lima\n{fault}\nAnn writes x = 1 at Oslo\nBob writes x = 2 at Lima\nOslo has x = 1"
        ));
    }
    scenario(
        "leaderless 1 copies\nAnn writes x = 1\nA loses its disk\nA restarts\nA has x = nothing",
    );
}

#[test]
fn the_run_ends_although_a_paused_leader_has_a_write_to_send() {
    scenario(
        "leaders Oslo, Lima\ncut Oslo from Lima\nAnn writes x = 1\nOslo pauses\nwait\nheal\nOslo resumes\nwait\nLima has x = 1",
    );
}

#[test]
fn a_key_may_be_called_title() {
    let text = "leaders A, B\nAnn writes title = C reaching nobody\nB has title = nothing\ntitle = C reaches B\nB has title = C";
    assert_eq!(scenario(text).title, "A figure");
}

#[test]
fn a_deleted_value_comes_back_after_its_tombstone_is_gone() {
    let text = "leaderless A, B, C\nset /protocol/tombstone_expires_ms = 1000\nAnn writes x = 1\nC is cut off\nAnn deletes x\nheal\nBob reads x from A, C gets nothing\nwait 5s\nBob reads x from A, C gets 1";
    scenario(text);
    scenario(
        &text
            .replace("C is cut off", "partition C | Ann")
            .replace("wait 5s", "wait"),
    );
}

#[test]
fn a_name_that_nobody_can_see_is_spelled_out() {
    let names = scenario("leader A\nAnn writes \u{200d} = 1").names;
    assert_eq!(names.keys, ["U+200D"]);
}

#[test]
fn json_is_not_taken_for_the_text_form() {
    for text in [
        "",
        " \n",
        "{}",
        "// A story\n{ \"version\": 1 }",
        "/* A story */ {}",
        "[1]",
        "\"version\": 1",
        "const story = {\n}",
    ] {
        assert!(!text_form::is_text_form(text), "{text}");
    }
}
