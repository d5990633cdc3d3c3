//! A language changes words, and never a run or a document.

use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use replication::{fixes, run, trace};
use test_support::shipped;
use text::language::{Translations, in_english, set_translations, tr_name};

use super::visitor::load;
use crate::knobs::{self, Knob, KnobContext};
use crate::store::{Frontend, PageState};

/// Has another text for each text, also for each name of a story.
struct Marking;

impl Translations for Marking {
    fn find(&self, _: &str, template: &str, _: Option<u64>) -> Option<&str> {
        Some(format!("«{template}»").leak())
    }
}

/// What must not depend on the language, and the titles of the violations, which do.
fn facts_and_words(story: &Scenario) -> (Vec<String>, Vec<String>) {
    let story = Arc::new(Scenario::from_document(story.document.clone()).unwrap());
    let mut run = run::open(story.clone(), story.seed);
    let mut facts = Vec::new();
    for knob in knobs::featured_knobs(&KnobContext::at_cursor(&story, run.as_ref())) {
        match knob {
            Knob::Slider(it) => facts.extend(it.stops.iter().map(|it| format!("{:?}", it.change))),
            Knob::List(it) => facts.extend(it.entries.iter().map(|it| format!("{:?}", it.change))),
            _ => {}
        }
    }
    run.seek(SimTime(u64::MAX));
    facts.push(trace::fingerprint(run.records()));
    let violations = run.violations();
    facts.extend(
        violations
            .iter()
            .map(|it| format!("{:?}", (it.promise, it.at, &it.evidence))),
    );
    if let Some(first) = violations.first() {
        let fixed = fixes::candidates(&story, first.promise).into_iter();
        let fixed = fixed.filter_map(|fix| fix.applied_to(&story).ok());
        facts.extend(fixed.map(|it| it.to_text()));
    }
    (
        facts,
        violations.iter().map(|it| it.title.clone()).collect(),
    )
}

#[test]
fn each_story_has_the_same_run_verdicts_and_changes_in_another_language() {
    set_translations(&Marking);
    for (name, story) in shipped::all() {
        narration::story_language::open(&story);
        let (english, marked) = (
            in_english(|| facts_and_words(&story)),
            facts_and_words(&story),
        );
        assert_eq!(english.0, marked.0, "{name}");
        assert!(marked.1.iter().all(|title| title.contains('«')), "{name}");
    }
}

#[test]
fn the_reducer_neither_selects_the_names_of_a_run_nor_simulates_it() {
    set_translations(&Marking);
    let (displayed, next) = (
        shipped::one("double-transfer"),
        shipped::one("vanishing-comment"),
    );
    let (displayed_key, next_key) = (displayed.names.keys[0].clone(), next.names.keys[0].clone());
    narration::story_language::open(&displayed);
    let state = load(
        &PageState::open_in(Frontend::Page, displayed, 1, "".into()),
        next,
        "",
    );
    assert_eq!(tr_name(&displayed_key), format!("«{displayed_key}»"));
    assert_eq!(tr_name(&next_key), next_key);
    assert!(state.run.with_run(|run, _| run.violations().is_empty()));
    state.run.simulate_to_end();
    assert!(state.run.with_run(|run, _| !run.violations().is_empty()));
}
