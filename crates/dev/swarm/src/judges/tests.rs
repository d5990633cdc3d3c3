//! Checks that the monitors and the judge of histories give the same verdict on every shipped scenario, under
//! its own seed and under others. The swarm checks the same for random scenarios.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::Scenario;

use super::{Compared, Difference, Together, compare, is_sequential_with_reversed_views};

/// How many other seeds are tried for each scenario.
const SEEDS: u64 = 10;

/// The results of the comparisons.
#[derive(Debug, Default)]
struct Counts {
    broken: u32,
    kept: u32,
    open: u32,
    differences: Vec<(&'static str, u32)>,
    wrong: Vec<String>,
}

impl Counts {
    fn add(&mut self, name: &str, Compared { promise, together }: Compared) {
        match together {
            Together::BothBroken => self.broken += 1,
            Together::BothKept => self.kept += 1,
            Together::Open => self.open += 1,
            Together::Differ(differences) => {
                for difference in differences.into_iter().map(Difference::name) {
                    let mut known = self.differences.iter_mut();
                    match known.find(|(other, _)| *other == difference) {
                        Some((_, count)) => *count += 1,
                        None => self.differences.push((difference, 1)),
                    }
                }
            }
            Together::Wrong(how) => self
                .wrong
                .push(format!("{name}, {}: {how}", promise.name())),
        }
    }
}

#[test]
fn both_judges_agree_on_every_shipped_scenario() {
    let folder = format!("{}/../../../scenarios", env!("CARGO_MANIFEST_DIR"));
    let files = test_support::files(folder);
    let mut counts = Counts::default();
    for path in &files {
        let scenario = Scenario::from_bytes(&std::fs::read(path).expect("a file"));
        let scenario = Arc::new(scenario.unwrap_or_else(|error| panic!("{path:?}: {error}")));
        for seed in std::iter::once(scenario.seed).chain(0..SEEDS) {
            let mut run = run::open(Arc::clone(&scenario), seed);
            run.seek(SimTime(u64::MAX));
            let name = format!("{} under seed {seed}", path.display());
            for compared in compare(run.as_ref()) {
                counts.add(&name, compared);
            }
        }
    }
    println!("{} scenarios: {counts:#?}", files.len());
    assert!(counts.wrong.is_empty(), "{:#?}", counts.wrong);
    // Promises must be broken and kept often enough, or the test shows nothing.
    assert!(
        counts.broken > 300 && counts.kept > 1_000 && counts.open < 20,
        "{counts:#?}"
    );
}

#[test]
fn views_may_be_reversed_in_one_session_only() {
    let line = |(session, op, key, value, invoke, end): (
        &str,
        &str,
        &str,
        Option<u32>,
        u32,
        u32,
    )| {
        let line = serde_json::json!({
            "session": session, "op": op, "key": key, "value": value, "invoke": invoke * 1000, "return": end * 1000,
        });
        line.to_string()
    };
    // Ann's view needs c before a, and Bob's needs a before b.
    let is_sequential = |bob_reads_c: Option<u32>| {
        let lines = [
            ("Cyd", "write", "a", Some(1), 1, 99),
            ("Dan", "write", "c", Some(1), 1, 99),
            ("Ann", "write", "a", Some(2), 2, 3),
            ("Ann", "read", "a", Some(1), 4, 10),
            ("Ann", "read", "c", Some(1), 4, 10),
            ("Ann", "write", "b", Some(1), 11, 20),
            ("Bob", "write", "c", Some(2), 5, 6),
            ("Bob", "read", "a", Some(2), 7, 15),
            ("Bob", "read", "b", Some(1), 7, 15),
            ("Bob", "read", "c", bob_reads_c, 7, 15),
        ]
        .map(line);
        let header = r#"{"version_order":{"a":[1,2]}}"#;
        is_sequential_with_reversed_views(header, &lines.each_ref().map(String::as_str))
    };
    assert!(is_sequential(Some(2)));
    // No order lets Bob miss his own write.
    assert!(!is_sequential(None));
}
