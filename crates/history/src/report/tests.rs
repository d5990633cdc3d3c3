use std::assert_matches;

use test_support::{exceeds, try_all};

use super::*;
use crate::tests::definitions::{Sort, by_coarse_clock, only, random_history};
use crate::{Operation, ValueId, read};

fn report_on(text: &str) -> Report {
    judge(&read(text.as_bytes()).unwrap(), Budget::default())
}

#[test]
fn whatever_is_linearizable_is_sequential_and_whatever_is_sequential_is_causal() {
    let mut counts = [0; 3];
    try_all(60_000, |case, random| {
        let history = random_history(random, Sort::of(case, (2, 9)));
        let history = by_coarse_clock(history, 1 + (case / 5 % 10) as u32);
        let report = judge(&history, Budget { steps: 10_000_000 });
        let all = [&report.linearizable, &report.sequential, &report.causal];
        let kept = all.iter().filter(|verdict| ***verdict == Verdict::Yes);
        let kept = kept.count();
        assert!(
            all[3 - kept..]
                .iter()
                .all(|verdict| **verdict == Verdict::Yes),
            "{report}{:#?}",
            history.operations
        );
        if report.sequential == Verdict::Yes {
            assert_eq!(report.causal_convergent, Verdict::Yes);
        }
        counts[kept.min(2)] += 1;
    });
    assert!(
        counts.iter().all(|count| exceeds(*count, 500)),
        "{counts:?}"
    );
}

#[test]
fn if_nothing_was_judged_everything_is_unknown_and_the_reason_is_said() {
    let read = r#"{"session":"A","op":"read","key":"x","invoke":0,"return":null}"#;
    let write = r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}"#;
    for (text, reason) in [
        ("", "The history has no operations."),
        (r#"{"initial":{"x":0}}"#, "The history has no operations."),
        (
            read,
            "The history has only reads of unknown outcome, and they say nothing.",
        ),
        (write, "Nothing tested this: "),
    ] {
        let report = report_on(text);
        for (name, verdict) in report.verdicts() {
            assert_eq!(*verdict, Verdict::Unknown, "{name} of {text}");
            assert!(report.is_untested(name), "{name} of {text}");
            let given = report.reason(name).unwrap();
            assert!(given.starts_with(reason), "{name}: {given}");
        }
        let all = report
            .to_json()
            .matches(r#"{"verdict":"unknown","reason":""#)
            .count();
        assert_eq!(all, 8);
    }
}

#[test]
fn a_value_that_only_looks_like_a_written_one_is_named() {
    for (written, returned, said) in [
        (
            r#""2""#,
            "2",
            r#"Nobody wrote 2, which line 2 returned. Line 1 wrote "2": "#,
        ),
        (
            r#""foo""#,
            r#""f\u200boo""#,
            r#"Nobody wrote "f\u{200b}oo", "#,
        ),
        ("true", r#""true""#, "Line 1 wrote true: "),
        (r#""A""#, r#""a ""#, r#"Line 1 wrote "A": "#),
        ("3", r#""NULL""#, "The initial value is null: "),
        ("3", "2", "Nobody wrote the value that line 2 returned."),
    ] {
        let report = report_on(&format!(
            r#"{{"session":"A","op":"write","key":"x","value":{written},"invoke":0,"return":1}}
{{"session":"B","op":"read","key":"x","value":{returned},"invoke":2,"return":3}}"#
        ));
        let note = report.on(Consistency::Linearizable).note().unwrap();
        assert!(note.contains(said), "{note}");
    }
}

#[test]
fn a_session_that_overlaps_with_itself_is_named_with_how_it_was_judged() {
    let report = report_on(
        r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":10}
{"session":"A","op":"read","key":"x","value":null,"invoke":2,"return":3}"#,
    );
    assert_eq!(report.linearizable, Verdict::Yes);
    assert_eq!(report.sequential, Verdict::No(vec![1, 2]));
    for name in ["sequential", "causal", "causal_convergent"] {
        let note = report.note(name).unwrap();
        assert!(note.contains("in the order of invoke"), "{note}");
        assert!(report.to_json().contains(&note));
    }
    assert_eq!(report.on(Consistency::Linearizable).note(), None);
    // If the proof has no overlap, there is no note.
    let report = report_on(
        r#"{"session":"A","op":"write","key":"x","value":1,"invoke":0,"return":1}
{"session":"A","op":"read","key":"x","value":null,"invoke":2,"return":4}
{"session":"A","op":"read","key":"y","value":null,"invoke":2,"return":3}"#,
    );
    assert_eq!(report.sequential, Verdict::No(vec![1, 2]));
    assert_eq!(report.on(Consistency::Sequential).note(), None);
}

/// The store's own order of writes says which of two values is the older one.
#[test]
fn what_breaks_a_session_guarantee_by_the_version_order_does_not_converge() {
    let report = report_on(
        r#"{"version_order":{"order":["open","paid"]}}
{"session":"Shop","op":"write","key":"order","value":"open","invoke":0,"return":9}
{"session":"Alice","op":"write","key":"order","value":"paid","invoke":2,"return":3}
{"session":"Alice","op":"read","key":"order","value":"open","invoke":4,"return":5}"#,
    );
    let no = Verdict::No(vec![3, 4]);
    assert_eq!(report.read_your_writes, no);
    assert_matches!(report.causal_convergent, Verdict::No(_));
    // Another order explains the history, and the note says so.
    assert_eq!(report.linearizable, Verdict::Yes);
    assert!(
        report
            .on(Consistency::Linearizable)
            .note()
            .unwrap()
            .contains("version_order")
    );
    // Bob knows about the payment only through another key.
    let report = report_on(
        r#"{"version_order":{"order":["open","paid"]}}
{"session":"Shop","op":"write","key":"order","value":"open","invoke":0,"return":9}
{"session":"Alice","op":"write","key":"order","value":"paid","invoke":2,"return":3}
{"session":"Alice","op":"write","key":"mail","value":"sent","invoke":4,"return":5}
{"session":"Bob","op":"read","key":"mail","value":"sent","invoke":6,"return":7}
{"session":"Bob","op":"read","key":"order","value":"open","invoke":8,"return":9}"#,
    );
    assert_eq!(report.causal_convergent, Verdict::No(vec![2, 3, 4, 5, 6]));
}

#[test]
fn no_random_history_with_an_order_converges_if_a_session_went_back() {
    let mut broken = 0;
    try_all(20_000, |case, random| {
        let mut history = random_history(random, Sort::of(case, (3, 9)));
        for key in 0..history.keys.len() {
            let of_key = history
                .operations
                .iter()
                .filter(|one| one.key.0 as usize == key);
            let mut order: Vec<ValueId> = of_key.filter_map(Operation::wrote).collect();
            if random.percent(50) && order.len() > 1 {
                let last = order.len() - 1;
                order.swap(last, random.below(last as u32) as usize);
            }
            history.version_order[key] = Some(order);
        }
        let report = judge(&history, Budget { steps: 10_000_000 });
        let went_back = [&report.read_your_writes, &report.monotonic_reads];
        if went_back
            .iter()
            .any(|verdict| matches!(verdict, Verdict::No(_)))
        {
            broken += 1;
            assert!(
                matches!(report.causal_convergent, Verdict::No(_)),
                "{report}"
            );
        }
        if let Verdict::No(lines) = &report.causal_convergent {
            let again = judge(&only(&history, lines), Budget { steps: 10_000_000 });
            assert!(
                matches!(again.causal_convergent, Verdict::No(_)),
                "{report}{again}"
            );
        }
    });
    assert!(exceeds(broken, 1_000), "{broken}");
}

#[test]
fn each_name_is_that_of_its_promise() {
    for promise in Consistency::ALL {
        let name = promise.name();
        assert_eq!(name.replace('_', ""), format!("{promise:?}").to_lowercase());
        assert_eq!(Consistency::named(name), Some(*promise));
    }
    assert_eq!(Consistency::ALL.len(), PROMISES.len());
    assert_eq!(Consistency::named("linearisable"), None);
}

#[test]
fn a_value_that_is_seen_before_any_write_of_it_may_be_the_first_one() {
    let hint = |text: &str, promise| {
        let report = report_on(text);
        assert_eq!(report.on(promise).verdict().word(), "no", "{text}");
        let note = report.on(promise).note().unwrap_or_default();
        note.contains("If it was there from the start, add a write of it")
    };
    let write = "1\t:invoke\t:write\t0\n1\t:ok\t:write\t0\n";
    for first in [":read\t0", ":cas\t[0 1]", ":cas\t[0 0]"] {
        let text = format!("0\t:invoke\t{first}\n0\t:ok\t{first}\n{write}");
        assert!(hint(&text, Consistency::Linearizable), "{text}");
    }
    assert!(hint("A: R(x)0 W(x)0", Consistency::Sequential));
    let circle = "A: |-Rx0-| |-Wx1-|\nB:                   |-Rx1-| |-Wx0-|";
    assert!(hint(circle, Consistency::Causal));
    // These values had been written, so another first value is not the likely cause.
    let stale = "A: |-Wx0-| |-Wx1-| |-Rx0-|";
    assert!(!hint(stale, Consistency::Linearizable));
    let untimed = "A: R(x)1 R(x)NIL\nB: W(y)1 W(y)2 W(x)1";
    assert!(!hint(untimed, Consistency::Sequential));
}
