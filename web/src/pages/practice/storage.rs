//! Keeps a student's practice progress in the browser's local storage.

use std::cell::RefCell;

use questions::PracticeProgress;

use crate::platform;

const STORAGE_KEY: &str = "replicascope.practice";

thread_local! {
    /// Outlives the page's component even if the browser stores nothing, so that a student can watch a run and come back.
    static LAST_SAVED: RefCell<Option<PracticeProgress>> = const { RefCell::new(None) };
}

fn stored() -> Option<PracticeProgress> {
    PracticeProgress::read(&platform::load(STORAGE_KEY)?)
}

/// Takes the progress that this tab saved last, or else reads the stored one.
pub fn take() -> Option<PracticeProgress> {
    LAST_SAVED.take().or_else(stored)
}

/// Saves the progress, and returns it merged with what other tabs have scored meanwhile.
pub fn save(progress: PracticeProgress) -> PracticeProgress {
    let progress = match stored() {
        Some(stored) => progress.merged_with(&stored),
        None => progress,
    };
    platform::store(STORAGE_KEY, &progress.text());
    LAST_SAVED.set(Some(progress.clone()));
    progress
}

/// Whether the storage lacks some answers of the current series of questions.
pub fn is_unsaved(progress: &PracticeProgress) -> bool {
    let series = progress.address().series;
    let answered_in = |progress: &PracticeProgress| {
        let (_right, answered) = progress.score(series);
        answered
    };
    stored().as_ref().map_or(0, answered_in) < answered_in(progress)
}
