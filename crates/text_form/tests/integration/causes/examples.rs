//! Drafts with a false line or an unanswered operation, and what their authors are told.

use std::fmt::Write;

use expect_test::expect_file;
use text_form::{read_playable, suggest};

use super::oracle;
use crate::error_of;
use crate::lint::asked;

const STALE: &str = "leader Oslo followers Lima; start x = 0; Alice writes x = 1; Bob reads x from Lima; Bob reads x from Oslo; expect broken monotonic reads";
const UNANSWERED: &str = "leader Oslo followers Lima, Pune  sync; start x = 100; Alice adds 10 to x gets no answer; the done from Oslo to Alice is lost; Oslo crashes; Lima takes over; Alice adds 10 to x via Lima";

#[test]
fn each_cause_is_true_and_has_its_words() {
    let mut all = String::new();
    for lines in [
        "leader Oslo followers Lima; start x = 100; Alice adds 10 to x with id p; Alice adds 10 to x with id p; Bob reads x from Oslo gets 120",
        "leader A followers B; start x = 100; Ann adds 50 to x gets no answer; the done from A to Ann is lost; Ann adds 50 to x gets done; Bob reads x from A gets 150",
        "leaderless X, Y, Z  w 2  r 2; Y crashes; Z crashes; Alice writes k = 1 gets done",
        "leaderless X, Y, Z  r 2; Y crashes; Z pauses; Alice reads k gets 1",
        "leaderless X, Y, Z  w 1; Ann writes k = 1 reaching X; Bob reads k from Y, Z gets 1",
        "leaderless X, Y, Z; start k = 100; Ann adds 10 to k; Bob adds 10 to k; X has k = 120",
        "leaderless X, Y, Z  preset cassandra-quorum; Y and Z crash; Ann writes k = 0; wait 60 seconds; Ann writes k = 1 gets done",
        // The replica that is down is not needed.
        "leader A followers B, C  majority; C crashes; Ann writes x = 1 gets done; the done from A to Ann is lost",
        "leader A followers B, C  waiting for C; B crashes; cut C to A; Ann writes x = 1 gets done",
        "leader A followers B, C  majority confirmed reads; cut A from B, C; Ann reads x gets nothing",
        "leader A followers B  sync; Ann writes x = 1 reaching nobody gets done; A crashes",
        "leader A followers B  sync; Ann writes x = 1 reaching nobody; Ann writes x = 2 gets done; wait 3 seconds",
        "leader A followers B, C  raft; cut A from B, C; Ann writes x = 1 via A gets done; B takes over; heal; wait",
        "chain A, B, C; Ann writes x = 1 reaching B gets done; A crashes; wait",
        "leader A followers B, C  majority; Ann writes x = 1 reaching nobody gets done; B takes over",
        "leaderless A, B  w 1; Ann writes x = 1 reaching A; Bob writes x = 2; x = 1 reaches B; B has x = 1",
        "leaders A, B  lww; Ann writes x = 1 at A reaching nobody; Bob writes x = 2 at B; A has x = 1",
        "leader A followers B; set /protocol/flush_ms = 5000; Ann writes x = 1; B crashes; cut B; B restarts; B has x = 1",
        "leader A followers B  preset kafka; set /protocol/ack/min = 2; B crashes; wait; Ann writes x = 1 gets done",
        "leader A followers B  preset kafka; Ann reads x; cut A from B; wait 40 seconds; B takes over",
        "leaderless A, B, C  w 2  r 2; Ann writes x = 1; Ann reads x; expect broken read your writes",
        "chain A, B, C; C crashes; Ann writes x = 1 gets done",
        "leader A followers B; Ann writes x = 1 via B; A has x = 1",
        // The write arrives between the lookup and the answer.
        "leader A followers B; Ann writes x = 1 reaching nobody; Bob reads x from B gets 1; x reaches B; the answer from B to Bob arrives",
        "leader A followers B, C  raft; Ann writes x = 1; cut B from A, C; B takes over",
        "leader A followers B, C  majority fencing; cut A from B, C; wait; Ann writes x = 1 via A gets done",
        "leader A followers B  preset mysql-after-sync; set /network/client_timeout_ms = 30000; B crashes; Ann writes x = 1 gets no answer",
        &format!("{UNANSWERED}; Bob reads x from Lima gets 120"),
        STALE,
        "leaderless A, B, C  w 1  r 1; Ann writes x = 1 reaching A; A crashes; expect broken durability",
        "leader A followers B, C; Ann writes x = 1 reaching B; A loses its disk; expect broken durability",
        "leaderless A, B, C, D, E  n 3  w 2  r 2  sloppy; start x = 0; cut Ann from A, B, C; Ann writes x = 1 reaching D, E; Bob reads x from A, B gets 0",
        "leaderless A, B, C  w 1  r 2; set /protocol/repair = \"background\"; start x = 0; Ann writes x = 1 reaching A; Bob reads x from A, B; B has x = 0",
        "leaderless A, B  w 1; set /protocol/anti_entropy_ms = 200; start x = 0; B crashes; Ann writes x = 1; B restarts; wait 2 seconds; B has x = 0",
        "leader A followers B; Ann writes x = 1; Ann reads x; expect broken read your writes",
        "leader A followers B; Ann writes x = 1; A crashes; B takes over; expect broken durability",
        "leader A followers B; start x = 0; Ann writes x = 1 reaching nobody; Bob reads x from B; Bob reads x from A; expect broken monotonic reads",
    ] {
        let text = lines.replace("; ", "\n");
        let figure = read_playable(&text).expect(lines);
        let error = figure.unmet.as_ref().expect(lines);
        let kind = oracle::check(&text, &figure, error).unwrap_or_default();
        writeln!(all, "{lines}\n  {kind}\n  {error}\n").unwrap();
    }
    expect_file!["examples.txt"].assert_eq(&all);
}

#[test]
fn a_broken_promise_gets_the_explanation_of_its_violation() {
    let lines = "leader A followers B; Ann writes x = 1 reaching nobody; Ann reads x from B";
    let run = crate::played(&crate::of_lines(lines), 1);
    let sentence = &run.violations()[0].sentence;
    assert_eq!(
        error_of(&format!("{lines}; expect kept read_your_writes")) + ".",
        format!("line 4: “Read your writes” is broken in line 3: {sentence}")
    );
}

#[test]
fn a_kept_promise_gets_edits_that_break_it() {
    assert_eq!(
        suggest(&STALE.replace("; ", "\n")).unwrap().edits,
        [
            "add “reaching nobody” to line 3",
            "add “Bob reads x from Lima” after line 5"
        ]
    );
}

#[test]
fn an_operation_that_is_never_answered_gets_a_warning_unless_the_text_arranges_that() {
    let warned = |lines: &str| {
        Vec::from_iter(
            asked(&lines.replace("; ", "\n"))
                .iter()
                .map(|warning| warning.line),
        )
    };
    assert_eq!(
        warned(&format!(
            "{UNANSWERED}; uncommitted reads; Bob reads x from Lima gets 120"
        )),
        [7]
    );
    assert_eq!(
        warned(&format!(
            "{UNANSWERED} reaching Pune; Bob reads x from Lima"
        )),
        [7]
    );
    assert_eq!(
        warned("leader A; A crashes; Ann writes x = 1 reaching nobody"),
        [3]
    );
    for arranged in [
        "; the done from A to Ann is lost",
        "; the ack from B to A is lost",
        "; the write is lost",
        " reaching nobody; A crashes",
    ] {
        assert_eq!(
            warned(&format!(
                "leader A followers B  sync; Ann writes x = 1{arranged}"
            )),
            [0; 0],
            "{arranged}"
        );
    }
}

#[test]
fn no_suggestion_leaves_an_operation_unanswered() {
    let draft = format!("{UNANSWERED}; Bob reads x from Lima gets 120").replace("; ", "\n");
    let suggestion = suggest(&draft).unwrap();
    assert_eq!(asked(&suggestion.text), [], "{suggestion}");
}
