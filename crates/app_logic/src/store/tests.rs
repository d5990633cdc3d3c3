use serde_json::{Value as Json, json};
use test_support::shipped;

use super::*;
use crate::edit::story::without_narration;
use crate::edit::{CursorTarget, Edit, Start, story};
use crate::tests::visitor::load;

fn open() -> PageState {
    let scenario = shipped::one("double-transfer");
    let seed = scenario.seed;
    PageState::open(scenario, seed, "".into())
}

/// The state with a run under another seed, which is paused at its start.
fn reseeded(state: &PageState, seed: u64) -> PageState {
    with_seed(state, seed, Start::Paused(CursorTarget::EpisodeStart))
}

/// The state with a run under another seed, which continues from the same time.
fn continued(state: &PageState, seed: u64) -> PageState {
    with_seed(state, seed, Start::Continue(SimTime(3)))
}

fn with_seed(state: &PageState, seed: u64, start: Start) -> PageState {
    let run = NewRun::new(
        format!("seed {seed}"),
        shipped::one("double-transfer"),
        seed,
    );
    let mut edit = Edit::new(NextRun::Child(run), start);
    edit.notice.details = "New.".to_owned();
    edit.apply(state).state
}

#[test]
fn every_intent_of_the_user_increments_the_revision() {
    let state = open();
    assert_eq!(
        state.after(Intent::DismissError).revision,
        state.revision + 1
    );
    let played = state.after(Intent::Play(None));
    assert_eq!(
        played.playback,
        Playback::Playing {
            revision: played.revision,
            until: None
        }
    );
}

#[test]
fn only_a_request_of_the_user_scrolls_to_the_stage() {
    let state = open();
    for asked in [Intent::Play(None), Intent::Highlight(Some(0))] {
        assert_eq!(state.after(asked).scroll_revision, 1);
    }
    let state = state.after(Intent::Autoplay);
    assert!(state.playback.is_playing());
    assert_eq!(state.after(Intent::HighlightHeld(0)).scroll_revision, 0);
}

#[test]
fn an_edit_can_be_undone() {
    let before = open();
    before.run.seek(SimTime(5));
    let state = reseeded(&before, 8);
    assert_eq!((state.seed, state.branches.count()), (8, 2));
    assert_eq!(state.notice.text().as_deref(), Some("New."));
    let parent = state.branches.parent().unwrap();
    assert_eq!((parent.seed, parent.cursor), (before.seed, SimTime(5)));
    let back = story::go_to_branch(&state, parent.id)
        .unwrap()
        .apply(&state)
        .state;
    assert_eq!(back.seed, before.seed);
    assert!(Arc::ptr_eq(&back.scenario, &before.scenario));
    assert_eq!(
        back.notice.text().as_deref(),
        Some("Back in “the story as it was”.")
    );
}

#[test]
fn only_a_continued_run_keeps_playing() {
    let playing = open().after(Intent::Play(None));
    assert!(continued(&playing, 8).playback.is_playing());
    assert!(!reseeded(&playing, 8).playback.is_playing());
    assert!(!continued(&open(), 8).playback.is_playing());
}

#[test]
fn a_pause_at_a_sentence_does_not_resume_by_itself() {
    let narrated = open().after(Intent::Stop(StopReason::Narration));
    assert_eq!(narrated.after(Intent::Pause).playback.stop_reason(), None);
    let violated = open().after(Intent::Stop(StopReason::Violation));
    assert_eq!(
        violated.after(Intent::Pause).playback.stop_reason(),
        violated.playback.stop_reason()
    );
}

#[test]
fn another_run_clears_the_error_and_the_highlight() {
    let state = open().after(Intent::ShowError("No.".to_owned()));
    let state = continued(&state.after(Intent::Highlight(Some(1))), 8);
    assert_eq!((state.error.clone(), state.highlighted), (None, None));
}

#[test]
fn an_overlay_pauses_and_playing_closes_it() {
    let state = open().after(Intent::Play(None));
    assert!(
        state
            .after(Intent::ShowOverlay(Overlay::None))
            .playback
            .is_playing()
    );
    let state = state.after(Intent::ShowOverlay(Overlay::Keys));
    assert!(!state.playback.is_playing());
    assert_eq!(state.after(Intent::Play(None)).overlay, Overlay::None);
}

#[test]
fn at_the_limit_an_edit_names_the_evicted_branch_and_still_scrolls_to_the_stage() {
    let runs = 1..=Branches::MAX as u64;
    let state = runs.fold(open(), |state, seed| reseeded(&state, seed));
    let notice = state.notice.text();
    let expected = "50 runs are kept: to make room, “seed 1” was forgotten.";
    assert_eq!(notice.as_deref(), Some(expected));
    assert_eq!(state.scroll_revision, state.revision);
}

#[test]
fn the_diagram_does_not_pause_and_stays_until_another_story_opens() {
    let state = open().after(Intent::Play(None));
    let state = state.after(Intent::ShowPicture(RunPicture::Diagram));
    assert!(state.playback.is_playing());
    let state = reseeded(&state, 8);
    assert_eq!(state.picture, RunPicture::Diagram);
    let state = load(&state, shipped::one("split-brain"), "");
    assert_eq!(state.picture, RunPicture::Stage);
}

#[test]
fn another_story_has_no_branches_to_go_back_to() {
    let state = reseeded(&open(), 8).after(Intent::Compare(Some(Comparison::Choosing)));
    let other = shipped::one("split-brain");
    let state = load(&state, other.clone(), "");
    assert_eq!((state.seed, state.branches.count()), (other.seed, 1));
    assert!(state.comparison.is_none());
}

#[test]
fn a_story_keeps_its_own_text_until_somebody_changes_it() {
    let scenario = shipped::one("double-transfer");
    // The extra blank line tells the source from generated JSON.
    let source = scenario.to_text() + "\n\n";
    let state = PageState::open(scenario.clone(), 1, source.as_str().into());
    assert_eq!(state.scenario_text(), source);
    // A URL has the source on one line.
    let one_line = scenario.document.to_string();
    let linked = PageState::open(scenario.clone(), 1, one_line.as_str().into());
    assert_eq!(linked.scenario_text(), scenario.to_text());
    let open = |scenario| PageState::open(Arc::new(scenario), 1, source.as_str().into());
    let own = open(scenario.with("/title", json!("Another")).unwrap());
    assert_eq!(own.scenario_text(), own.scenario.to_text());
    // After an edit, the text still has the narration.
    let changed = without_narration(&scenario)
        .unwrap()
        .with("/reads/policy", json!("leader"));
    let copy: Json = serde_json::from_str(&open(changed.unwrap()).scenario_text()).unwrap();
    assert_eq!(copy["narration"], scenario.document["narration"]);
    assert_eq!(
        (&copy["story"], &copy["expect"]),
        (&scenario.document["story"], &json!({}))
    );
}
