use serde_json::{Value as Json, json};
use trials::shipped;

use super::*;
use crate::next_run::untold;

fn open() -> PageState {
    let scenario = shipped::one("double-transfer");
    let seed = scenario.seed;
    PageState::open(scenario, seed, "".into())
}

fn replace(seed: u64, goes_on: bool) -> Intent {
    Intent::Replace {
        new: NewRun {
            scenario: shipped::one("double-transfer"),
            seed,
            name: format!("seed {seed}"),
        },
        previous_cursor: SimTime(5),
        forked_at: SimTime(3),
        notice: Some("New.".to_owned()).into(),
        goes_on,
    }
}

#[test]
fn whatever_the_visitor_does_gives_the_store_another_revision() {
    let store = open();
    assert_eq!(store.after(Intent::Accept).revision, store.revision + 1);
    let played = store.after(Intent::Play(None));
    assert_eq!(
        played.playback,
        Playback::Playing {
            since: played.revision,
            until: None
        }
    );
}

#[test]
fn only_the_visitor_asks_to_see_the_stage() {
    let store = open();
    for asked in [Intent::Play(None), Intent::Focus(Some(0))] {
        assert_eq!(store.after(asked).asked_to_see, 1);
    }
    let store = store.after(Intent::PlayOn);
    assert!(store.playback.is_playing());
    assert_eq!(store.after(Intent::Light(0)).asked_to_see, 0);
}

#[test]
fn a_run_that_takes_the_place_of_another_can_be_gone_back_from() {
    let before = open();
    let store = before.after(replace(8, false));
    assert_eq!((store.seed, store.branches.count()), (8, 2));
    assert_eq!(store.notice.as_deref(), Some("New."));
    let parent = store.branches.parent().unwrap();
    assert_eq!((parent.seed, parent.cursor), (before.seed, SimTime(5)));
    let back = store.after(Intent::GoTo(parent.id, SimTime(9)));
    assert_eq!(back.seed, before.seed);
    assert!(Arc::ptr_eq(&back.scenario, &before.scenario));
    assert_eq!(
        back.notice.as_deref(),
        Some("Back in “the story as it was”.")
    );
}

#[test]
fn time_goes_on_running_only_in_a_run_that_goes_on_from_the_same_moment() {
    let playing = open().after(Intent::Play(None));
    assert!(playing.after(replace(8, true)).playback.is_playing());
    assert!(!playing.after(replace(8, false)).playback.is_playing());
    assert!(!open().after(replace(8, true)).playback.is_playing());
}

#[test]
fn whoever_pauses_at_a_sentence_stays_there() {
    let told = open().after(Intent::Stop(Stopped::Told));
    assert_eq!(told.after(Intent::Pause).playback.stopped(), None);
    let broken = open().after(Intent::Stop(Stopped::Violation));
    assert_eq!(
        broken.after(Intent::Pause).playback.stopped(),
        broken.playback.stopped()
    );
}

#[test]
fn a_refusal_and_a_lit_violation_end_with_the_run_that_they_are_about() {
    let store = open().after(Intent::Refuse("No.".to_owned()));
    let store = store.after(Intent::Focus(Some(1))).after(replace(8, true));
    assert_eq!((store.refused.clone(), store.focus), (None, None));
}

#[test]
fn time_waits_while_something_is_open_and_playing_closes_it() {
    let store = open().after(Intent::Play(None));
    assert!(
        store
            .after(Intent::Show(Open::Nothing))
            .playback
            .is_playing()
    );
    let store = store.after(Intent::Show(Open::Keys));
    assert!(!store.playback.is_playing());
    assert_eq!(store.after(Intent::Play(None)).open, Open::Nothing);
}

#[test]
fn when_no_more_runs_can_be_kept_the_visitor_is_told_which_one_was_forgotten() {
    let runs = 1..=Branches::MAX as u64;
    let store = runs.fold(open(), |store, seed| store.after(replace(seed, false)));
    let notice = store.notice.as_deref();
    let words = "50 runs are kept: to make room, “seed 1” was forgotten.";
    assert_eq!(notice, Some(words));
}

#[test]
fn the_diagram_does_not_stop_time_and_stays_until_another_story_opens() {
    let store = open().after(Intent::Play(None));
    let store = store.after(Intent::Picture(RunPicture::Diagram));
    assert!(store.playback.is_playing());
    let store = store.after(replace(8, false));
    assert_eq!(store.picture, RunPicture::Diagram);
    let store = store.after(Intent::Load(shipped::one("split-brain"), "".into()));
    assert_eq!(store.picture, RunPicture::Stage);
}

#[test]
fn another_story_has_no_branches_to_go_back_to() {
    let store = open()
        .after(replace(8, false))
        .after(Intent::Compare(Some(Beside::Nothing)));
    let other = shipped::one("split-brain");
    let store = store.after(Intent::Load(other.clone(), "".into()));
    assert_eq!((store.seed, store.branches.count()), (other.seed, 1));
    assert!(store.beside.is_none());
}

#[test]
fn a_story_keeps_its_own_text_until_somebody_changes_it() {
    let scenario = shipped::one("double-transfer");
    // With a line more than a program would write.
    let written = scenario.to_text() + "\n\n";
    let store = PageState::open(scenario.clone(), 1, written.as_str().into());
    assert_eq!(store.text(), written);
    // An address has it on one line.
    let address = scenario.document.to_string();
    let linked = PageState::open(scenario.clone(), 1, address.as_str().into());
    assert_eq!(linked.text(), scenario.to_text());
    let open = |scenario| PageState::open(Arc::new(scenario), 1, written.as_str().into());
    let own = open(scenario.with("/title", json!("Another")).unwrap());
    assert_eq!(own.text(), own.scenario.to_text());
    // Whoever turns a knob and copies the text has the whole story.
    let changed = untold(&scenario)
        .unwrap()
        .with("/reads/policy", json!("leader"));
    let copy: Json = serde_json::from_str(&open(changed.unwrap()).text()).unwrap();
    assert_eq!(copy["narration"], scenario.document["narration"]);
    assert_eq!(
        (&copy["story"], &copy["expect"]),
        (&scenario.document["story"], &json!({}))
    );
}
