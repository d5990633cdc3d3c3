//! Warnings about texts that compile, but look like mistakes.

use std::fmt::Write;

use expect_test::expect_file;
use replication::warning;

use crate::{
    figures::{examples, shipped},
    known,
};

/// All that the editor shows about a text that runs.
pub fn asked(text: &str) -> Vec<text_form::Diagnostic> {
    let figure = text_form::read(text).unwrap_or_else(|error| panic!("{error}\n{text}"));
    let warnings = warning::for_scenario(&figure.scenario, 1..2, u32::MAX);
    let mut all = text_form::lint(text);
    all.extend(figure.warnings(&warnings));
    all
}

#[test]
fn each_question_points_at_its_words() {
    const LEADER: &str = "leader Oslo followers Lima, Pune; ";
    let cases = [
        (
            "",
            "leader Oslo followers Lima, Pune  sycn; Ann writes x = 1",
        ),
        (
            "",
            "leader Oslo followers Lima, Pune majorty; Ann writes x = 1",
        ),
        (
            "",
            "leader Oslo followers Lima, Pune, synk; Ann writes x = 1",
        ),
        (
            "",
            "leader Oslo followers Lima, Pune paxos; Ann writes x = 1",
        ),
        (
            "",
            "leader Oslo followers Lima, Pune  Paxos; Ann writes x = 1",
        ),
        ("", "leader Oslo folowers Lima, Pune; Ann writes x = 1"),
        ("", "leader L followers F1 F2; Ann writes x = 1"),
        ("", "leaders Oslo, Lima  version vector; Ann writes x = 1"),
        ("", "leaderless A B C; Ann writes x = 1"),
        ("", "leaderless three copies; Ann writes x = 1"),
        (
            "",
            "leaders Oslo, Lima; cut Oslo and Lima; Ann writes x = 1",
        ),
        (
            "",
            "leaderless A, B, C; B and C crash; Ann writes x = 1 gets no answer; B restarts; Bob reads x from A, B gets 1",
        ),
        (
            "",
            "leaderless X, Y, Z; start A = 1; cut Z from X, Y; Ann reads A; Ann writes B = 2",
        ),
        (
            "",
            "leaderless X, Y, Z; cut X and Y from Ann; Ann writes B = 2",
        ),
        (
            "",
            "leader A followers B  sync; B crashes; Ann writes x = 1",
        ),
        (LEADER, "Ann writes x = 1; Ann quietly reads x"),
        (LEADER, "First Ann writes x = 1; Ann reads x"),
        (LEADER, "Alice writes x = 1; Alice reads x; Alcie reads x"),
        (
            LEADER,
            "start price = 1; Ann writes prize = 2; Ann reads price",
        ),
        (LEADER, "Ann writes x = 1; Ann a reads x"),
        (
            LEADER,
            "puzzle break linearizable; Ann writes x = 1; Bob reads x after hearing from Ann",
        ),
        (
            LEADER,
            "Ann adds tea to cart; Ann adds jam to cart; Ann removes rice from cart",
        ),
        (LEADER, "Ann writes x to 1"),
        (LEADER, "Ann writes x = １２"),
        (LEADER, "Ann writes x to Oslo"),
        (LEADER, "Ann writes x = 123456789012345678901234567890"),
        (LEADER, "sync; async; start x = 0; start x = 1; Ann reads x"),
        (LEADER, "Ann writes x = 1; Ann reads x at Lima"),
        (
            LEADER,
            "Ann writes x = 1; Lima crashes; Ann reads x from Lima",
        ),
        (LEADER, "Oslo crashes; Lima takes over; Ann writes x = 1"),
        (LEADER, "Ann writes x = 1; Ann reads y"),
        (LEADER, "Ann writes x = 1; Ann adds tea to x"),
        (
            "",
            "leader Oslo followers Lima (sync), Pune (async); Ann writes x = 1",
        ),
        (
            "",
            "leaderless Oslo, Lima, Pune (w 3, r 1); Ann writes x = 1",
        ),
        (LEADER, "Ann & Bob write x/y = €5"),
        (LEADER, "start balance = $100; Ann removes 60 from balance"),
        (
            LEADER,
            "start x = 8; Ann reads x; Ann writes x = x/2; Ann writes x = x*1.1",
        ),
        (
            LEADER,
            "start x = 8; Ann writes y = x; Ann writes x = x-y; Ann writes x = z+1",
        ),
        (LEADER, "start x = 1.5; Ann reads x; Ann writes x = x + 1"),
        (LEADER, "Ann writes x = 1; Lima restarts"),
        (LEADER, "set /preset = postgresql; Ann writes x = 1; wait"),
    ];
    let mut all = String::new();
    for (head, lines) in cases {
        let text = format!("{head}{lines}").replace("; ", "\n");
        let asked = asked(&text);
        assert!(!asked.is_empty(), "{text}");
        writeln!(all, "{lines}").unwrap();
        for question in asked {
            writeln!(all, "  at [{}]\n  {question}", &text[question.span.clone()]).unwrap();
        }
        all.push('\n');
    }
    expect_file!["lint.txt"].assert_eq(&all);
}

#[test]
fn the_line_with_the_mistake_is_asked_about_although_a_later_one_fails() {
    for text in [
        "leader Olso\nAnn writes x = 1\nOslo crashes",
        "leader Oslo quickly\nAnn writes x = 1\nOslo crashes",
        "start x = Helo\nleader Oslo\nAnn reads x gets Hello",
    ] {
        assert_eq!(text_form::read(text).unwrap_err().line, 3, "{text}");
        let lines: Vec<usize> = text_form::lint(text).iter().map(|it| it.line).collect();
        assert_eq!(lines, [1], "{text}");
    }
}

#[test]
fn ordinary_names_and_the_shipped_figures_get_no_question() {
    let own = [
        "leader New York followers Node 1, Node 2, Rio de Janeiro, Hong Kong; Client A writes x = 1; Client B reads x",
        "leader Main server followers Hot standby, Cold standby; Reader writes key1 = v1; Reader 2 writes key2 = v2",
        "leader primary followers replica, backup; UserA writes x = 1; UserB writes y = 2; J. Doe reads x; M. Doe reads y",
        "leader Oslo followers Oslo standby; Oslo user writes x = 1 reaching Oslo standby",
        "leader eu-west.1 followers \"Lima (old)\"; O'Neil writes user:7 = a@b.org; O'Neil writes order = order-1; O'Neil writes x = \"$5\"",
        "leaderless SE, DK, NO  read repair; Ann writes x = 1",
        "leaderless se, no, db1-2, Dr No, No 1, Lease Holder, Nora; Ann writes x = 1",
        "leaderless R1, R2, W1, \"no\", F1-F4; Ann writes x = 1 reaching R1, R2, F1-F4",
        "leader N1-1 followers N1-2, N2-1; Ann writes x = 1",
        "leader Main followers Off site, Pune sync; Ann writes x = 1",
        "leaders 北京, 上海; 小明 writes 余额 = 1; 小红 reads 余额",
        "leader Oslo followers Lima, \"Pune sycn\"; Ann writes \"1\" = 1; \"Ann phone\" reads \"1\"; Tim reads \"1\"; \"Tom\" reads \"1\"",
    ];
    let shipped = known().into_iter().chain(examples()).map(|(_, text)| text);
    for text in shipped.chain(own.map(|it| it.replace("; ", "\n"))) {
        assert_eq!(asked(&text), [], "{text}");
    }
}

#[test]
fn the_lessons_get_no_warning_about_their_runs() {
    for text in shipped() {
        let figure = text_form::read(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        // This one is about a write that is never acknowledged, and its captions say so.
        let expected = usize::from(figure.scenario.title == "Only a majority can commit");
        assert_eq!(figure.warnings(&[]).len(), expected, "{text}");
    }
}

#[test]
fn a_name_that_looks_like_a_setting_runs_with_a_warning_at_its_place() {
    for line in [
        "leaderless A, B, C, [no] read repair",
        "leaderless a, b, c and [without] hinted handoff  n 2",
        "leaderless A, B, [C No] read repair",
        "leaderless A, B, C, [no-read-repair]",
        "leaderless A, B, C, [No hints]",
        "leaderless A, B, C, [disable] anti-entropy",
        "leaderless A, B, C, [repair]",
        "leaderless A, B, C, [w2], r2",
        "leaderless Oslo, Lima, [Pune W:3 R:1]",
        "leaderless [A-E]",
        "leader A followers B, [no] fencing",
        "leader A followers B, [not] sync",
        "leader A followers B, [fencing off]",
        "leader A followers [none]",
        "leader A followers [F1-F4]",
        "leader Oslo followers [Pune lag 200ms]",
        "leader Oslo followers [Pune 2 s behind]",
        "leaders Oslo, [Lima CRDT]",
        "leader A followers B, [Delayed 5 min]",
        "leader A followers B, C, [using] raft",
        "leader a followers b, c, [mode] sync",
        "leader A followers B, C, [fully] sync",
        "leader A followers B, C, [postgresql]",
        "leaderless A, B, C, [skip] read repair",
    ] {
        let text = line.replace(['[', ']'], "") + "\nAnn writes x = 1";
        let marked = line.find('[').unwrap()..line.find(']').unwrap() - 1;
        assert_eq!(
            text_form::lint(&text)
                .first()
                .map(|warning| warning.span.clone()),
            Some(marked),
            "{line}"
        );
        assert!(text_form::read(&text).is_ok(), "{line}");
    }
}

#[test]
fn the_summary_says_how_a_text_was_read() {
    let figure = text_form::read(
        "leaderless A, B, C D  lww, read repair  w 1\nAnn writes x = 1\nBob reads y from A, B",
    );
    assert_eq!(
        figure.unwrap().summary,
        "Leaderless, 3 copies: A, B, C D. Settings: N 3, W 1, R 2, last write wins, read repair. Clients: Ann, Bob. Keys: x, y."
    );
}
