//! Histories as large as those from a real test of a store.

use std::assert_matches;

use test_support::Random;

use crate::check::linearizable;
use crate::tests::definitions::{Store, by_coarse_clock, stored};
use crate::tests::orders::replay;
use crate::{Budget, Consistency, History, Report, Steps, Verdict, judge};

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

/// 200 sessions take turns on 50 keys. One read in twenty misses the last write, if its session can't know of that.
fn pool(operations: u32, values: u32) -> History {
    let mut random = Random::of(1);
    let mut table = String::from("session,op,key,value,invoke,return\n");
    // By key, when it was written last, and before that.
    let mut written = [[0; 2]; 50];
    for at in 1..=operations {
        let key = random.below(50) as usize;
        let [last, before] = written[key];
        let (op, source) = if last == 0 || random.percent(50) {
            written[key] = [at, last];
            ("write", at)
        } else if before != 0 && at - last < 200 && random.percent(5) {
            ("read", before)
        } else {
            ("read", last)
        };
        let (begins, ends) = (10 * at + random.below(20), 10 * at + 20 + random.below(20));
        table += &format!(
            "s{},{op},k{key},{},{begins},{ends}\n",
            at % 200,
            source % values
        );
    }
    crate::read(table.as_bytes()).unwrap()
}

#[test]
fn stale_reads_among_many_sessions_need_few_steps() {
    for values in [u32::MAX, 101] {
        let history = pool(5_000, values);
        let report = judge(&history, Budget { steps: 5_000_000 });
        assert_matches!(report.linearizable, Verdict::No(_));
        let order = report.on(Consistency::Sequential).order().unwrap();
        replay(&history, Consistency::Sequential, order);
        assert_eq!(report.causal, Verdict::Yes);
    }
}

#[test]
fn a_long_history_that_is_not_sequential_gets_its_causal_verdicts_if_all_values_differ() {
    let mut table = String::from("session,op,key,value,invoke,return\n");
    for at in 0..2_500 {
        table += &format!("s{},write,x,{at},{at},{at}\n", at % 20);
    }
    // Each of the two misses the other's write.
    table += "s0,write,y,1,3000,3001\ns1,write,z,1,3000,3001\ns0,read,z,,3002,3003\ns1,read,y,,3002,3003\n";
    let report = judge(
        &crate::read(table.as_bytes()).unwrap(),
        Budget { steps: 200_000 },
    );
    assert_eq!(
        report.sequential,
        Verdict::No(vec![2_502, 2_503, 2_504, 2_505])
    );
    assert_eq!(
        [report.causal, report.causal_convergent],
        [Verdict::Yes, Verdict::Yes]
    );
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
