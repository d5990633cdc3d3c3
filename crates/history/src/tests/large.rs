//! Histories as large as those from a real test of a store.

use std::assert_matches;

use crate::check::linearizable;
use crate::tests::definitions::{Store, by_coarse_clock, stored};
use crate::{Budget, History, Report, Steps, Verdict, judge};

fn history(values: u32, unknown_percent: u32, swap_percent: u32, stale: u32) -> History {
    let store = Store {
        operations: 10_000,
        sessions: 20,
        keys: 1,
        values,
        unknown_percent,
        swap_percent,
        stale,
    };
    stored(7, store)
}

fn judged(history: &History) -> Report {
    judge(history, Budget::default())
}

#[test]
fn ten_thousand_operations_with_different_values_are_decided() {
    let report = judged(&history(0, 0, 0, 0));
    for (name, verdict) in report.verdicts() {
        assert_eq!(*verdict, Verdict::Yes, "{name}");
    }
    let report = judged(&history(0, 0, 0, 20));
    let Verdict::No(lines) = report.linearizable else {
        panic!("{:?}", report.linearizable);
    };
    assert!(lines.len() <= 6, "{lines:?}");
}

#[test]
fn repeated_values_swaps_and_unknown_outcomes_are_decided_too() {
    let judged = |history: History| {
        linearizable::judge(&history, &mut Steps::new(Budget::default().steps)).verdict
    };
    assert_eq!(judged(history(5, 10, 20, 0)), Verdict::Yes);
    let stale = judged(history(50, 10, 20, 500));
    assert_matches!(stale, Verdict::No(_));
}

#[test]
#[ignore = "slow"]
fn histories_by_coarse_clocks_are_decided_too() {
    for units in [10, 50, 1000] {
        let coarse = |history| by_coarse_clock(history, units);
        let judged = |history: History| {
            linearizable::judge(&history, &mut Steps::new(Budget::default().steps)).verdict
        };
        assert_eq!(judged(coarse(history(0, 10, 0, 0))), Verdict::Yes);
        let stale = judged(coarse(history(0, 10, 0, 20)));
        assert_matches!(stale, Verdict::No(_));
    }
}

#[test]
fn proofs_without_time_are_short_if_all_values_differ() {
    let mut broken = 0;
    for seed in 0..12 {
        let store = Store {
            operations: 400,
            sessions: 5,
            keys: 1 + seed as u32 % 3,
            values: 0,
            unknown_percent: 3,
            swap_percent: [30, 60][seed as usize % 2],
            stale: 300,
        };
        let report = judged(&stored(seed, store));
        for verdict in [
            &report.sequential,
            &report.causal,
            &report.causal_convergent,
        ] {
            if let Verdict::No(lines) = verdict {
                broken += 1;
                assert!(lines.len() <= 10, "seed {seed}: {lines:?}");
            }
        }
    }
    assert!(broken > 10, "{broken}");
}

/// The search for a short proof runs out of steps here, and must end then.
#[test]
#[ignore = "200,000 operations"]
fn weekly_one_very_old_read_after_many_operations_is_found() {
    let mut table = String::from("session,op,key,value,invoke,return\n");
    let mut newest = [0; 7];
    for at in 0..200_000 {
        let (session, key) = (at % 10, at % 7);
        let op = if at < 7 || at % 3 == 0 {
            newest[key] = at + 1;
            "write"
        } else {
            "read"
        };
        let (value, begins, ends) = (newest[key], 2 * at, 2 * at + 1);
        table += &format!("s{session},{op},k{key},{value},{begins},{ends}\n");
    }
    table += "s0,read,k0,1,9000000,9000001\n";
    let report = judged(&crate::read(table.as_bytes()).unwrap());
    for verdict in [
        &report.linearizable,
        &report.sequential,
        &report.causal,
        &report.causal_convergent,
    ] {
        let is_short = matches!(verdict, Verdict::No(lines) if lines.len() <= 10);
        assert!(is_short, "{}", verdict.word());
    }
}

/// The vectors of pasts would be too large for so many sessions.
#[test]
fn a_value_that_nobody_wrote_is_found_among_thousands_of_sessions() {
    let mut table = String::from("session,op,key,value,invoke,return\n");
    for at in 0..9_000 {
        table += &format!("s{at},write,x,{},{},{}\n", at % 5, 2 * at, 2 * at + 1);
    }
    for (value, lines) in [("7", vec![9_002]), ("", vec![2, 9_002])] {
        let table = format!("{table}s0,read,x,{value},20000,20001\n");
        let report = judged(&crate::read(table.as_bytes()).unwrap());
        let no = Verdict::No(lines);
        assert_eq!([&report.sequential, &report.causal], [&no, &no]);
    }
}
