//! The engine plays the runs that evidence names. Reading a text fails unless the real protocol gives what its lines say.

use std::collections::BTreeSet;
use std::sync::Arc;

use questions::{Question, QuestionKind, Witness};
use replication::primitives::time::SimTime;
use replication::{run, warning};

use crate::{SEEDS, VERSIONS};

const GUARANTEES: [&str; 4] = [
    "read_your_writes",
    "monotonic_reads",
    "monotonic_writes",
    "writes_follow_reads",
];

#[test]
#[ignore = "slow"]
fn the_engine_confirms_the_runs() {
    let mut played = BTreeSet::new();
    for question in test_support::sweep(0..SEEDS)
        .flat_map(|seed| VERSIONS.map(|version| (version, seed)))
        .flat_map(|(version, seed)| {
            QuestionKind::USUAL.map(|kind| Question::new(version, kind, seed))
        })
    {
        for choice in question.choices {
            let Some(Witness::Run(text)) = choice.evidence.proof else {
                continue;
            };
            if !played.insert(text.clone()) {
                continue;
            }
            let figure = text_form::read(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
            let warnings = warning::for_scenario(&figure.scenario, 1..2, u32::MAX);
            assert!(warnings.is_empty(), "{}\n{text}", warnings[0]);
            if question.kind == QuestionKind::Promise {
                let mut run = run::open(Arc::new(figure.scenario), 1);
                run.seek(SimTime(u64::MAX));
                let broken = run.violations().iter().map(|it| it.promise.name());
                let broken = BTreeSet::from_iter(broken.filter(|it| GUARANTEES.contains(it)));
                assert_eq!(Vec::from_iter(broken), [GUARANTEES[question.key]], "{text}");
            }
        }
    }
    assert!(!played.is_empty());
}
