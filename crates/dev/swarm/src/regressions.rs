//! Judges the scenarios in `regressions/`, which once failed. They are files because a new option changes what a seed draws.

use std::sync::Arc;

use replication::scenario::Scenario;

#[test]
fn scenarios_that_once_failed_pass() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/regressions");
    let mut wrong = Vec::new();
    for path in test_support::files(folder) {
        let scenario = Scenario::from_bytes(&std::fs::read(&path).expect("a file"));
        let scenario = Arc::new(scenario.unwrap_or_else(|error| panic!("{path:?}: {error}")));
        let outcomes = crate::judge::judge(&scenario, scenario.seed);
        wrong.extend(outcomes.wrong.iter().map(|it| format!("{path:?}: {it}")));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
