//! Moves the [stored runs](super::runs) of a story to its present revision, after an author or a release has changed the story.
//!
//! A stored story is an earlier revision of the open one if only their narration differs, or if a release shipped it as that story.

use miniz_oxide::{MZ_ADLER32_INIT, mz_adler32_oxide};
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

use super::runs::parse_line;
use crate::edit::story::without_narration;
use crate::links::address::{between, document_with_seed, patched};
use crate::store::PageState;

/// One [`revision_line`] for each released story that differs from today's in more than its narration. A test writes the file.
const RELEASED_REVISIONS: &str = include_str!("released_revisions.txt");

/// Returns `stored` with the runs of an earlier revision of the open story assigned to it. Each run's changes are applied to
/// the present revision, as those of a link are.
///
/// Returns `None` if no earlier revision is stored.
pub fn migrate(stored: &str, state: &PageState) -> Option<String> {
    // A link may have changed the open run, so prefer the story's source. The text form's compiler is not in this chunk.
    let present = Scenario::from_bytes(state.story_text.as_bytes())
        .or_else(|_| Scenario::from_document(document_with_seed(&state.scenario, state.seed)))
        .ok()?;
    let (line, mut story) = stored.lines().find_map(|line| {
        let story = parse_line(line)?;
        let original = &story["runs"][0]["scenario"];
        let is_earlier = RELEASED_REVISIONS.contains(&revision_line(original, &present.document))
            || is_reworded(original, &present);
        is_earlier.then_some((line, story))
    })?;
    story["written"] = json!(&*state.story_text);
    let (original, tried) = story["runs"].as_array_mut()?.split_first_mut()?;
    for run in tried {
        // A run whose changes don't fit the present revision stays as it is.
        if let Some(changes) = between(&original["scenario"], &run["scenario"])
            && let Ok(rebased) = patched(&present, &changes)
        {
            run["scenario"] = rebased.document;
        }
    }
    original["scenario"] = present.document;
    Some(stored.replacen(line, &story.to_string(), 1))
}

/// Whether the two have the same title, and differ at most in their narration.
fn is_reworded(earlier: &Json, present: &Scenario) -> bool {
    let bare = |scenario: &Scenario| Some(without_narration(scenario).ok()?.document);
    let bare_earlier = || bare(&Scenario::from_document(earlier.clone()).ok()?);
    earlier["title"] == present.document["title"]
        && bare_earlier().is_some_and(|earlier| Some(earlier) == bare(present))
}

/// The checksums of the two documents.
fn revision_line(earlier: &Json, present: &Json) -> String {
    let [earlier, present] = [earlier, present]
        .map(|document| mz_adler32_oxide(MZ_ADLER32_INIT, document.to_string().as_bytes()));
    format!("{earlier:08x} {present:08x}\n")
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::fs;
    use std::sync::Arc;

    use expect_test::expect_file;
    use test_support::shipped;

    use super::super::runs::tests::{changed, names, open};
    use super::super::runs::{restore, with_runs};
    use super::*;
    use crate::edit::common::Scope;
    use crate::edit::story;
    use crate::knobs::KnobChange;

    const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");

    /// The stories that a file of `crates/replication/tests/released` has, by name.
    fn released(file: &str) -> impl Iterator<Item = (String, Json)> {
        file.lines().filter_map(|line| {
            let story = parse_line(line)?;
            let name = story["name"].as_str()?.to_owned();
            Some((name, story["scenario"].clone()))
        })
    }

    fn open_scenario(scenario: Scenario) -> PageState {
        let (seed, written) = (scenario.seed, scenario.to_text());
        PageState::open(Arc::new(scenario), seed, written.as_str().into())
    }

    #[test]
    fn the_runs_of_a_story_outlast_a_change_of_its_captions() {
        let before = changed("double-transfer");
        let kept = with_runs(&with_runs("", &before), &changed("split-brain"));
        let edited = |pointer, value| {
            let story = shipped::one("double-transfer");
            let story = Arc::new(story.with(pointer, value).unwrap());
            let (seed, written) = (story.seed, story.to_text());
            PageState::open(story, seed, written.as_str().into())
        };
        let other_lag = edited("/network/replication_lag_ms", json!(7));
        assert_eq!(migrate(&kept, &other_lag), None);

        let today = edited("/narration/0/say", json!("New words."));
        let kept = migrate(&kept, &today).unwrap();
        let (branches, written) = restore(&kept, &today).unwrap();
        assert_eq!(names(&branches), names(&before.branches));
        assert_eq!(
            branches.current().scenario.document,
            today.scenario.document
        );
        assert_eq!(written, today.story_text);
        // The entry now belongs to the new text, so it goes when its runs are removed.
        assert_eq!(
            with_runs(&kept, &today),
            with_runs("", &changed("split-brain"))
        );
    }

    #[test]
    fn each_released_revision_of_a_story_is_listed() {
        let files = |folder: &str| test_support::files(format!("{ROOT}/{folder}"));
        let paths = ["scenarios", "figures"].into_iter().flat_map(files);
        let paths: BTreeMap<_, _> = paths
            .map(|path| (path.file_stem().unwrap().display().to_string(), path))
            .collect();
        let mut lines = BTreeSet::new();
        let releases = files("crates/replication/tests/released");
        for file in releases.iter().filter(|file| {
            file.extension()
                .is_some_and(|extension| extension == "jsonl")
        }) {
            for (name, earlier) in released(&fs::read_to_string(file).unwrap()) {
                let Some(path) = paths.get(&name) else {
                    continue;
                };
                let present = crate::writing::read(&fs::read_to_string(path).unwrap()).unwrap();
                if !is_reworded(&earlier, &present) {
                    lines.insert(revision_line(&earlier, &present.document));
                }
            }
        }
        expect_file!["released_revisions.txt"].assert_eq(&String::from_iter(lines));
    }

    #[test]
    fn an_attempt_at_an_exercise_outlasts_the_correction_of_its_story() {
        const NAME: &str = "exercise-crash";
        let release =
            include_str!("../../../replication/tests/released/scenarios-of-bf5733b5.jsonl");
        let (_, earlier) = released(release).find(|(name, _)| name == NAME).unwrap();
        let attempt = |state: &PageState| {
            let change = KnobChange::Set(vec![("/protocol/ack/mode".into(), json!("sync"))]);
            let edit = story::change_setting(state, &change, Scope::for_state(state));
            edit.unwrap().apply(state).state
        };
        let earlier = Scenario::from_document(earlier).unwrap();
        let before = attempt(&open_scenario(earlier.clone()));
        let (stored, today) = (with_runs("", &before), open(NAME));
        assert!(restore(&stored, &today).is_none());

        // The exercise is opened as it is, or by the URL of the attempt.
        let expected = attempt(&today).scenario.clone();
        let linked = PageState::open(expected.clone(), today.seed, today.story_text.clone());
        for opened in [&today, &linked] {
            let (branches, _) = restore(&migrate(&stored, opened).unwrap(), opened).unwrap();
            assert_eq!(names(&branches), names(&before.branches));
            assert_eq!(branches.all()[1].scenario.document, expected.document);
        }

        // A teacher's variation of the exercise keeps its own runs.
        let variation = earlier
            .with("/network/replication_lag_ms", json!(7))
            .unwrap();
        assert_eq!(
            migrate(&with_runs("", &attempt(&open_scenario(variation))), &today),
            None
        );
    }
}
