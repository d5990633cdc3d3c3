//! Checks that the monitors and the judge of histories give the same verdict on every shipped scenario, under
//! its own seed and under others. The swarm checks the same for random scenarios.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::run;
use replication::scenario::Scenario;

use super::{Compared, Difference, Together, compare};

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
    let folder = format!("{}/../../scenarios", env!("CARGO_MANIFEST_DIR"));
    let files = trials::files(folder);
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
