use test_support::try_all;

use crate::tests::definitions::{Sort, random_history};
use crate::{Action, Budget, Consistency, History, Operation, judge, lines, picture, read};

/// What each operation did, in the order of reading.
fn meant(text: &str) -> String {
    let history = read(text.as_bytes()).unwrap_or_else(|error| panic!("{text}: {error}"));
    let mut bars = picture(&history, &[1, 2, 3, 4]).bars;
    bars.sort_by_key(|bar| bar.line);
    let words = bars
        .iter()
        .map(|bar| bar.words.clone() + if bar.to.is_some() { "" } else { "?" });
    Vec::from_iter(words).join("; ")
}

#[test]
fn the_usual_spellings_mean_the_same() {
    for text in [
        "P1: W(x)1 R(x)1",
        "P1:W(x)=1,R(x)->1",
        "P1\tw(x, 1)\tr(x) → 1\r\n",
        "Client 1: Write(x=1); Read(x) = 1.",
        "P1: W1(x)1 -> R1(x):1 # a comment",
        "P1: Wx1 Rx1",
        "P1: W(x,1) Rx=1",
        "P1: w[x=1] r[x=1]",
        "P1: W(x) 1 R(x) 1",
        "version 1\nP0:\nP1: --put(“x”, 1) ⇒ ok----get('x') => 1-->",
        "P1: W(x)1; P2: R(x,1)",
        "C1: |-Wx1-| |---Rx1---|",
        "C1: |-Wx1-|-Rx1-|",
        "C1: | W(x)1 |\nC2:     |—R(x)1—|",
    ] {
        assert_eq!(meant(text), "x = 1; reads x: 1", "{text}");
    }
    for (text, expected) in [
        (
            "P: R(x)NIL Rxnil R(x)⊥",
            "reads x: null; reads x: null; reads x: null",
        ),
        (
            "P: Wxa W(x)-2.5 W(x)'1' W(x)a",
            "x = \"a\"; x = -2.5; x = \"1\"; x = \"a\"",
        ),
        (
            "P: CAS(x,0,1) cas(x, 1→2)->fail cas(x,1,2)=true",
            "x: 0 → 1; x is not 1; x: 1 → 2",
        ),
        ("P: W(x,1)? R(x)? A(y)b", "x = 1?; y += \"b\""),
        ("P: |-Wx1-| |-Wx2---", "x = 1; x = 2?"),
    ] {
        assert_eq!(meant(text), expected);
    }
}

#[test]
fn an_error_names_the_line_and_the_column() {
    for (text, expected) in [
        (
            "P1: W(x)a\nP2: R(x)a Q(x)b",
            "line 2: column 11: \"Q(x)b\" is not allowed: an operation",
        ),
        (
            "P1: X(x)a",
            "line 1: column 5: \"X(x)a\" is not allowed: an operation",
        ),
        (
            "P1: W(x R(x)a",
            "line 1: column 5: \"W(x\" is not allowed: an operation",
        ),
        (
            "P1: W(x) R(x)a",
            "line 1: column 5: \"W(x)\" is not allowed: a write with one value",
        ),
        (
            "P1: W(x,1,2)",
            "line 1: column 5: \"W(x,1,2)\" is not allowed: a write with one value",
        ),
        (
            "P1: cas(x,1)",
            "line 1: column 5: \"cas(x,1)\" is not allowed: the old value",
        ),
        (
            "P1: |-Wx1-|\n\nP2: Rx1",
            "line 3: column 5: \"Rx1\" is not allowed: bars around all",
        ),
        (
            "P1: |-Wx1- Rx1-|",
            "line 1: column 12: \"Rx1-|\" is not allowed: a | at the end",
        ),
        (
            "P1: Wx1\n(a)",
            "line 2: column 1: \"(a)\" is not allowed: a row such as",
        ),
        (
            "version 2\nP1: Wx1",
            "line 1: version: \"2\" is not allowed: 1",
        ),
        (
            &"P1: Wx1\n".repeat(10_001),
            "line 10001: the file: 10,001 operations is not allowed",
        ),
        (
            &format!("P1: Wx1{}.", " ".repeat(100_000)),
            "line 1: the line: 100,008 characters",
        ),
    ] {
        let error = read(text.as_bytes()).unwrap_err().to_string();
        assert!(error.starts_with(expected), "{error}");
    }
}

#[test]
fn a_key_begins_as_the_file_says_or_with_a_zero_that_nobody_wrote() {
    for (text, expected) in [
        ("P: R(x)0 W(x)1", "yes"),
        ("P: R(x)NIL W(x)1", "yes"),
        ("P: R(x)0 W(x)0", "no"),
        ("P: R(x)NIL R(x)0", "no"),
        ("Initially, x = y = 5, z = a\nP: R(x)5 R(y)5 R(z)a", "yes"),
        ("x=5\nP: R(x)0", "no"),
    ] {
        let report = judge(&read(text.as_bytes()).unwrap(), Budget::default());
        assert_eq!(report.sequential.word(), expected, "{text}");
    }
    assert!(
        read(b"P: R(x)0")
            .unwrap()
            .summary()
            .ends_with("counts as the first value.")
    );
}

#[test]
fn notes_name_operations_as_the_file_does() {
    let text = "P1: W(x)a\nP2: R(x)a R(x)b";
    let report = judge(&read(text.as_bytes()).unwrap(), Budget::default());
    let note = report.on(Consistency::Sequential).note().unwrap();
    assert!(
        note.starts_with("Nobody wrote the value that “P2: R(x)b” returned."),
        "{note}"
    );
    assert_eq!(lines(text), ["W(x)a", "R(x)a", "R(x)b"]);
}

#[test]
fn tabs_that_move_only_some_bars_are_doubted() {
    let doubts = |text: &str| read(text.as_bytes()).unwrap().doubts().len();
    assert_eq!(
        [
            doubts("A:\t|-Wx1-|\nB:\t|-Rx1-|"),
            doubts("A:\t|-Wx1-|\nB:\t\t|-Rx1-|")
        ],
        [0, 1]
    );
}

/// Each operation on a row of its own. Each unit of time has 30 columns.
fn written(history: &History, has_times: bool) -> String {
    let row = |one: &Operation| {
        let key = one.key.0;
        let call = match one.action {
            Action::Write(value) => format!("W(k{key},{})", value.0),
            Action::Read(value) => format!("R(k{key}){}", value.0),
            Action::Swap(from, to) => format!("cas(k{key},{},{})", from.0, to.0),
            Action::NoSwap(from) => format!("cas(k{key},{},0)->no", from.0),
        } + if one.ends.is_some() { "" } else { "?" };
        let width = 30 * one.ends.map_or(1, |ends| ends - one.begins) as usize - 1;
        if has_times {
            format!(
                "P{}:{}|{call:-^width$}|\n",
                one.session.0,
                " ".repeat(30 * one.begins as usize)
            )
        } else {
            format!("P{}: {call}\n", one.session.0)
        }
    };
    String::from_iter(
        ["k0 = k1 = 0\n".to_owned()]
            .into_iter()
            .chain(history.operations.iter().map(row)),
    )
}

#[test]
fn rows_get_the_verdicts_of_their_history_and_without_bars_no_times_are_invented() {
    try_all(3_000, |case, random| {
        let mut history = random_history(random, Sort::of(case, (1, 8)));
        history
            .operations
            .retain(|one| one.ends != Some(one.begins));
        if history.operations.is_empty() {
            return;
        }
        let words = |history: &History| {
            let report = judge(history, Budget::default());
            Vec::from_iter(report.verdicts().map(|(_, verdict)| verdict.word()).take(4))
        };
        let mut expected = words(&history);
        for has_times in [true, false] {
            let text = written(&history, has_times);
            assert_eq!(words(&read(text.as_bytes()).unwrap()), expected, "{text}");
            expected[0] = if expected[1] == "no" { "no" } else { "unknown" };
        }
    });
}

#[test]
fn a_bar_is_where_a_terminal_shows_it() {
    // Each name is eight columns wide. The read begins one column after the second write has ended, or where that ends.
    for (name, doubts) in [("Benjamin", 0), ("欧阳小明", 1), ("김철수ab", 1)] {
        for (gap, is_stale) in [(16, true), (15, false)] {
            let text = format!("Ann:      |-Wx3-| |-Wx8-|\n{name}:{:gap$}|-Rx3-|", "");
            let history = read(text.as_bytes()).unwrap();
            let report = judge(&history, Budget::default());
            let verdict = report.on(Consistency::Linearizable).verdict();
            assert_eq!(verdict.word() == "no", is_stale, "{text}");
            assert_eq!(history.doubts().len(), doubts, "{text}");
        }
    }
}
