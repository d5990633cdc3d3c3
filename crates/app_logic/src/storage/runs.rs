//! The runs that the visitor has tried in each story, as the browser keeps them: one line of JSON for each story, the
//! newest first.

use std::rc::Rc;
use std::sync::Arc;

use crate::store::{Branch, Branches, NewRun, PageState};
use replication::primitives::time::SimTime;
use replication::scenario::Scenario;
use serde_json::{Value as Json, json};

use crate::edit::story::without_narration;
use crate::links::address::seeded;

/// How many bytes are kept. A run usually takes 2 to 5 kB.
const BYTES_MAX: usize = 400_000;

/// With the runs of the current story as they are now. If there is not enough room, the oldest ones are left out.
pub fn with_runs(kept: &str, store: &PageState) -> String {
    // The page calls this after each action, so it reads no JSON.
    let begin = format!(r#"{{"written":{},"runs":["#, json!(&*store.story_text));
    let mut all = match store.branches.count() {
        1 => String::new(),
        _ => line(&begin, store).unwrap_or_default(),
    };
    for story in kept.lines().filter(|story| !story.starts_with(&begin)) {
        if all.len() + story.len() < BYTES_MAX {
            all += &format!("{}{story}", if all.is_empty() { "" } else { "\n" });
        }
    }
    all
}

/// The runs of one story. Returns `None` if even the first and the current one take too much room.
fn line(begin: &str, store: &PageState) -> Option<String> {
    if begin.len() > BYTES_MAX {
        return None;
    }
    let mut runs: Vec<(u32, String)> = Vec::new();
    for run in store.branches.all() {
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
            seeded(&run.scenario, run.seed).to_string()
        };
        let written = format!(r#"{{"about":{about},"scenario":{document}}}"#);
        runs.push((run.id, written));
    }
    let bytes = |runs: &[(u32, String)]| runs.iter().map(|(_, run)| run.len()).sum::<usize>();
    while begin.len() + bytes(&runs) > BYTES_MAX {
        let mut others = runs.iter().skip(1);
        let oldest = others.position(|(id, _)| *id != store.branches.current().id)?;
        runs.remove(oldest + 1);
    }
    let runs: Vec<String> = runs.into_iter().map(|(_, run)| run).collect();
    Some(format!("{begin}{}]}}", runs.join(",")))
}

/// The runs that were kept of the current run's story, the current one among them, and the story's text.
pub fn recalled(kept: &str, store: &PageState) -> Option<(Branches, Rc<str>)> {
    let here = seeded(&store.scenario, store.seed);
    let place = |story: &Json| {
        let mut runs = story["runs"].as_array().into_iter().flatten();
        runs.position(|run| run["scenario"] == here)
    };
    let is_same = |story: &Json| story["written"] == *store.story_text;
    let stories = kept.lines().filter_map(read);
    let known = stories.filter(|story| is_same(story) || place(story).is_some());
    // A run of the visitor's own has an address without a story. Then its text is not known.
    let story = known.min_by_key(|story| (place(story).is_none(), !is_same(story)))?;
    let runs = story["runs"].as_array()?;
    let all: Option<Vec<Branch>> = runs.iter().map(branch).collect();
    let all = all?;
    let current = all.get(place(&story).unwrap_or_default())?.id;
    let mut branches = Branches::restored(all, current)?;
    if place(&story).is_none() {
        // A link led to another run of this story.
        let first = branches.current().clone();
        let seeds = (first.seed, store.seed);
        let name = narration::describe_change(&first.scenario, &store.scenario, seeds);
        let scenario = Arc::clone(&store.scenario);
        branches.add(
            NewRun::new(name, scenario, store.seed),
            first.cursor,
            SimTime::ZERO,
        );
    }
    Some((branches, story["written"].as_str()?.into()))
}

/// Hands the runs of an earlier wording of the current story over to it, since a release or an author may change captions.
///
/// Returns `None` if no kept story differs from the current one only in its words.
pub fn reworded(kept: &str, store: &PageState) -> Option<String> {
    let here = seeded(&store.scenario, store.seed);
    let wordless = |document: &Json| {
        let scenario = Scenario::from_document(document.clone()).ok()?;
        Some(without_narration(&scenario).ok()?.document)
    };
    let (line, mut story) = kept.lines().find_map(|line| {
        let story = read(line)?;
        let first = &story["runs"][0]["scenario"];
        let is_alike = first["title"] == here["title"] && wordless(first)? == wordless(&here)?;
        is_alike.then_some((line, story))
    })?;
    story["written"] = json!(&*store.story_text);
    story["runs"][0]["scenario"] = here;
    Some(kept.replacen(line, &story.to_string(), 1))
}

fn read(line: &str) -> Option<Json> {
    serde_json::from_str(line).ok()
}

fn branch(run: &Json) -> Option<Branch> {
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
mod tests {
    use test_support::shipped;

    use super::*;
    use crate::edit::story;
    use crate::store::Intent;

    fn open(name: &str) -> PageState {
        let scenario = shipped::one(name);
        let (seed, written) = (scenario.seed, scenario.to_text());
        PageState::open(scenario, seed, written.as_str().into())
    }

    /// The store after two changes. The last run has a name of its own.
    fn changed(name: &str) -> PageState {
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

    fn names(branches: &Branches) -> Vec<String> {
        branches.all().iter().map(|it| it.name.clone()).collect()
    }

    #[test]
    fn the_runs_of_a_story_come_back_with_their_names() {
        let before = changed("double-transfer");
        let other = changed("split-brain");
        let kept = with_runs(&with_runs("", &before), &other);
        // The story is opened again as it was, or by the address of one of its runs.
        let again = open("double-transfer");
        let (branches, written) = recalled(&kept, &again).unwrap();
        assert_eq!(names(&branches), names(&before.branches));
        assert_eq!((branches.current().id, &*written), (0, &*before.story_text));
        let run = Arc::new(before.scenario.with("/seed", json!(8)).unwrap());
        let again = PageState::open(run.clone(), 8, run.to_text().as_str().into());
        let (branches, written) = recalled(&kept, &again).unwrap();
        assert_eq!(branches.current().name, "mine");
        assert_eq!((branches.count(), &*written), (3, &*before.story_text));
    }

    #[test]
    fn a_link_to_another_run_of_the_story_takes_no_run_away() {
        let kept = with_runs("", &changed("double-transfer"));
        let story = open("double-transfer");
        let linked = Arc::new(story.scenario.with("/seed", json!(77)).unwrap());
        let linked = PageState::open(linked, 77, story.story_text.clone());
        let (branches, _) = recalled(&kept, &linked).unwrap();
        assert_eq!((branches.count(), branches.current().seed), (4, 77));
        assert_eq!(branches.current().name, "seed 77");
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
        assert_eq!(reworded(&kept, &other_lag), None);

        let today = edited("/narration/0/say", json!("New words."));
        let kept = reworded(&kept, &today).unwrap();
        let (branches, written) = recalled(&kept, &today).unwrap();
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
    fn runs_that_were_removed_and_other_stories_stay_away() {
        let store = changed("double-transfer");
        let kept = with_runs("", &store);
        assert!(recalled(&kept, &open("split-brain")).is_none());
        assert!(recalled("damaged\n{}", &store).is_none());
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
        let (branches, _) = recalled(&kept, &store).unwrap();
        assert!((10..50).contains(&branches.count()));
        assert_eq!(branches.first().name, "the story as it was");
        assert_eq!(branches.current().seed, 147);
        store.story_text = "x".repeat(BYTES_MAX).into();
        assert_eq!(with_runs("", &store), "");
    }
}
