//! The format in which the browser stores the runs that the user has tried in each story (the story's undo tree).
//!
//! The stored string has one line of JSON for each story, the newest first:
//! `{"written": SOURCE_TEXT, "runs": [{"about": …, "scenario": …}, …]}`.
//! A *story* is a hand-written scenario. Each run is a `Branch` of its tree, and `about` has the branch's ID, parent, name and
//! times.

use std::rc::Rc;
use std::sync::Arc;

use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

use crate::links::address::document_with_seed;
use crate::store::{Branch, Branches, NewRun, PageState};

/// How many bytes are stored. A run usually takes 2 to 5 kB.
const BYTES_MAX: usize = 400_000;

/// Returns `stored` with the open story's runs as they are now. If there is not enough space, the oldest ones are left out.
pub fn with_runs(stored: &str, state: &PageState) -> String {
    // The page calls this after each action, so it parses no JSON: it recognises the story's line by how it begins.
    let begin = format!(r#"{{"written":{},"runs":["#, json!(&*state.story_text));
    // A story with only its original run needs no line.
    let mut all = match state.branches.count() {
        1 => String::new(),
        _ => story_line(&begin, state).unwrap_or_default(),
    };
    for story in stored.lines().filter(|story| !story.starts_with(&begin)) {
        if all.len() + story.len() < BYTES_MAX {
            all += &format!("{}{story}", if all.is_empty() { "" } else { "\n" });
        }
    }
    all
}

/// The line for the open story. `None` if even its first and its current run take too much space.
fn story_line(begin: &str, state: &PageState) -> Option<String> {
    if begin.len() > BYTES_MAX {
        return None;
    }
    let mut runs: Vec<(u32, String)> = Vec::new();
    for run in state.branches.all() {
        let about = json!({
            "id": run.id,
            "parent": run.parent,
            "name": run.name,
            "cursor": run.cursor.0,
            "forked_at": run.forked_at.0,
        });
        // A long document is only copied if it has to be changed.
        let document = if run.seed == run.scenario.seed {
            run.scenario.document.to_string()
        } else {
            document_with_seed(&run.scenario, run.seed).to_string()
        };
        let run_json = format!(r#"{{"about":{about},"scenario":{document}}}"#);
        runs.push((run.id, run_json));
    }
    let bytes = |runs: &[(u32, String)]| runs.iter().map(|(_, run)| run.len()).sum::<usize>();
    // Drop the oldest runs until the line fits, but never the first or the current one.
    while begin.len() + bytes(&runs) > BYTES_MAX {
        let mut others = runs.iter().skip(1);
        let oldest = others.position(|(id, _)| *id != state.branches.current().id)?;
        runs.remove(oldest + 1);
    }
    let runs: Vec<String> = runs.into_iter().map(|(_, run)| run).collect();
    Some(format!("{begin}{}]}}", runs.join(",")))
}

/// The stored runs of the open run's story, including the open run, and the story's text.
pub fn restore(stored: &str, state: &PageState) -> Option<(Branches, Rc<str>)> {
    let open_document = document_with_seed(&state.scenario, state.seed);
    let open_run_index = |story: &Json| {
        let mut runs = story["runs"].as_array().into_iter().flatten();
        runs.position(|run| run["scenario"] == open_document)
    };
    let has_same_text = |story: &Json| story["written"] == *state.story_text;
    let stories = stored.lines().filter_map(parse_line);
    let matching = stories.filter(|story| has_same_text(story) || open_run_index(story).is_some());
    // Prefer a story that has the open run, and then one with the same text: the URL of a changed run may not name its story.
    let story =
        matching.min_by_key(|story| (open_run_index(story).is_none(), !has_same_text(story)))?;
    let runs = story["runs"].as_array()?;
    let all: Option<Vec<Branch>> = runs.iter().map(parse_branch).collect();
    let all = all?;
    let current = all.get(open_run_index(&story).unwrap_or_default())?.id;
    let mut branches = Branches::restored(all, current)?;
    if open_run_index(&story).is_none() {
        // The open run, which came from a link, is not among the stored ones. It becomes a new branch.
        let first = branches.current().clone();
        let seeds = (first.seed, state.seed);
        let name = narration::describe_change(&first.scenario, &state.scenario, seeds);
        let scenario = Arc::clone(&state.scenario);
        branches.add(
            NewRun::new(name, scenario, state.seed),
            first.cursor,
            SimTime::ZERO,
        );
    }
    Some((branches, story["written"].as_str()?.into()))
}

pub(super) fn parse_line(line: &str) -> Option<Json> {
    serde_json::from_str(line).ok()
}

fn parse_branch(run: &Json) -> Option<Branch> {
    let about = &run["about"];
    let number = |field: &str| about[field].as_u64();
    let id = |field: &str| number(field).and_then(|id| id.try_into().ok());
    let scenario = Scenario::from_document(run["scenario"].clone()).ok()?;
    Some(Branch {
        id: id("id")?,
        parent: id("parent"),
        name: about["name"].as_str()?.to_owned(),
        seed: scenario.seed,
        playground: None,
        scenario: Arc::new(scenario),
        cursor: SimTime(number("cursor")?),
        forked_at: SimTime(number("forked_at")?),
    })
}

#[cfg(test)]
pub(super) mod tests {
    use test_support::shipped;

    use super::*;
    use crate::edit::story;
    use crate::store::Intent;

    pub fn open(name: &str) -> PageState {
        let scenario = shipped::one(name);
        let (seed, written) = (scenario.seed, scenario.to_text());
        PageState::open(scenario, seed, written.as_str().into())
    }

    /// The store after two changes. The last run has a name of its own.
    pub fn changed(name: &str) -> PageState {
        let store = open(name);
        store.run.seek(SimTime(1000));
        let heal = story::intervene(&store, &[json!({ "heal": "all" })]);
        let store = heal.unwrap().apply(&store).state;
        store.run.seek(SimTime(2000));
        let store = story::reseed(&store, 8).apply(&store).state;
        store.after(Intent::RenameBranch(
            store.branches.current().id,
            "mine".to_owned(),
        ))
    }

    pub fn names(branches: &Branches) -> Vec<String> {
        branches
            .all()
            .iter()
            .map(|branch| branch.name.clone())
            .collect()
    }

    #[test]
    fn the_runs_of_a_story_come_back_with_their_names() {
        let before = changed("double-transfer");
        let other = changed("split-brain");
        let kept = with_runs(&with_runs("", &before), &other);
        // The story is opened again as it was, or by the address of one of its runs.
        let again = open("double-transfer");
        let (branches, written) = restore(&kept, &again).unwrap();
        assert_eq!(names(&branches), names(&before.branches));
        assert_eq!((branches.current().id, &*written), (0, &*before.story_text));
        let run = Arc::new(before.scenario.with("/seed", json!(8)).unwrap());
        let again = PageState::open(run.clone(), 8, run.to_text().as_str().into());
        let (branches, written) = restore(&kept, &again).unwrap();
        assert_eq!(branches.current().name, "mine");
        assert_eq!((branches.count(), &*written), (3, &*before.story_text));
    }

    #[test]
    fn a_link_to_another_run_of_the_story_takes_no_run_away() {
        let kept = with_runs("", &changed("double-transfer"));
        let story = open("double-transfer");
        let linked = Arc::new(story.scenario.with("/seed", json!(77)).unwrap());
        let linked = PageState::open(linked, 77, story.story_text.clone());
        let (branches, _) = restore(&kept, &linked).unwrap();
        assert_eq!((branches.count(), branches.current().seed), (4, 77));
        assert_eq!(branches.current().name, "seed 77");
    }

    #[test]
    fn runs_that_were_removed_and_other_stories_stay_away() {
        let store = changed("double-transfer");
        let kept = with_runs("", &store);
        assert!(restore(&kept, &open("split-brain")).is_none());
        assert!(restore("damaged\n{}", &store).is_none());
        let mut alone = store.after(Intent::RemoveBranch(0));
        alone = alone.after(Intent::RemoveBranch(1));
        assert_eq!(with_runs(&kept, &alone), "");
    }

    #[test]
    fn if_there_are_too_many_runs_the_oldest_are_left_out() {
        let mut store = open("double-transfer");
        // A story as long as it may be, in each of 50 runs.
        let long = store.scenario.with("/story", json!("ä".repeat(2000)));
        store = story::rewrite(&store, long.unwrap()).apply(&store).state;
        store.story_text = "x".repeat(BYTES_MAX / 2).into();
        for seed in 100..148 {
            store = story::reseed(&store, seed).apply(&store).state;
        }
        let kept = with_runs("", &store);
        assert!(kept.len() < BYTES_MAX + 1000, "{}", kept.len());
        let (branches, _) = restore(&kept, &store).unwrap();
        assert!((10..50).contains(&branches.count()));
        assert_eq!(branches.first().name, "the story as it was");
        assert_eq!(branches.current().seed, 147);
        store.story_text = "x".repeat(BYTES_MAX).into();
        assert_eq!(with_runs("", &store), "");
    }
}
