//! Runs the scenarios that the swarm found. Each file in `tests/regressions/` is the scenario of a seed as it
//! was drawn then. It lists the verdicts that it must give, and each run must reach its end. If its name says
//! so, it must not be linearizable. `cargo xtask swarm --document N` prints the scenario of a seed, to add it
//! here.

use std::sync::Arc;

use replication::primitives::ids::KeyId;
use replication::primitives::time::SimTime;
use replication::promise::State;
use replication::promise::monitors::linearizable::{Judgement, linearizable};
use replication::run::{self, End};
use replication::scenario::Scenario;

#[test]
fn every_seed_that_was_kept_gives_its_verdicts() {
    let folder = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../replication/tests/regressions"
    );
    let mut files = 0;
    for path in test_support::files(folder) {
        let name = path.display();
        let scenario = Scenario::from_bytes(&std::fs::read(&path).expect("readable"))
            .unwrap_or_else(|error| panic!("{name}: {error}"));
        let expect = scenario.expect.clone();
        let seed = scenario.seed;
        let mut run = run::open(Arc::new(scenario), seed);
        run.seek(SimTime(u64::MAX));
        let end = run.ended().map(|(end, _)| end);
        assert!(
            matches!(end, Some(End::Time | End::Quiet)),
            "{name} ends with {end:?}"
        );
        if path.to_string_lossy().contains("not-linearizable") {
            let mut keys = (0..run.scenario().structure.keys).map(KeyId);
            let broken =
                keys.any(|key| matches!(linearizable(run.records(), key), Judgement::No(_)));
            assert!(broken, "{name} is linearizable");
        }
        for (promises, state) in [(expect.broken, State::Broken), (expect.kept, State::Kept)] {
            for promise in promises {
                let verdict = run.verdict(promise).state;
                let as_stated =
                    verdict == state || state == State::Kept && verdict == State::AtRisk;
                assert!(as_stated, "{name}: {} is {verdict:?}", promise.name());
            }
        }
        files += 1;
    }
    assert!(files >= 10, "kept seeds are missing");
}
