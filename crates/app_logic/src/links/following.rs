//! Decides when the browser's URL is updated to match the playground, and when that adds a history entry.
//!
//! The playground's *live traffic* is an endless stream of requests, played as a sequence of scenarios called *rounds*. It has a
//! *card* for each promise (consistency guarantee). An `Address` is a parsed URL.

use super::address::{Address, LinkedMoment, PlayTrigger, RunFingerprint};
use crate::store::{Generation, PageState, RunPicture};

/// How often the URL gets the current time while live traffic plays, in milliseconds. Safari allows 100 updates in 30 s, and a
/// click needs two.
pub const MOMENT_INTERVAL_MS: u32 = 1_000;

/// Remembers the state for which the URL was last read or written.
#[derive(Clone, Copy, Debug, Default)]
pub struct UrlFollower {
    /// [`PageState::edits`] at that time.
    edits: u32,
    /// Two counters when the URL was written: of opened runs, and of changes to the state. `None` while the URL is as somebody
    /// typed it.
    written: Option<(Generation, u32)>,
}

impl UrlFollower {
    /// For a state that a URL has just opened.
    pub fn opened(state: &PageState) -> Self {
        UrlFollower {
            edits: state.edits,
            written: None,
        }
    }

    /// For a state whose URL has just been written.
    pub fn written(state: &PageState) -> Self {
        UrlFollower {
            edits: state.edits,
            written: Some((state.generation, state.revision)),
        }
    }

    /// The `last` URL with the cursor's time, if only time has passed in live traffic. That saves building the round again.
    pub fn with_current_time(self, state: &PageState, last: &Address) -> Option<Address> {
        let is_same = self.written == Some((state.generation, state.revision));
        (is_same && state.is_traffic_running()).then(|| {
            state.run.with_run(|run, _| Address {
                at: Some(LinkedMoment::Time(
                    run.now().min(state.scenario.limits.time),
                )),
                fingerprint: Some(RunFingerprint::new(&run.records()[..run.happened()])),
                ..last.clone()
            })
        })
    }

    /// Whether the change from `old` to `new` gets a history entry. Back undoes the user's clicks, but not the end of a round.
    pub fn adds_entry(self, state: &PageState, old: &Address, new: &Address) -> bool {
        let shows_all_modes = |address: &Address| address.picture == RunPicture::AllModes;
        let is_edited = state.edits != self.edits;
        let has_other_card = new.promise.is_some() && old.promise != new.promise;
        let is_visible_edit = is_edited && (old.playground != new.playground || has_other_card);
        let has_undo_history = state.branches.count() > 1;
        let toggles_all_modes = shows_all_modes(old) != shows_all_modes(new);
        is_visible_edit || (has_undo_history && toggles_all_modes)
    }
}

/// Whether the URL should be updated for this state. It is not during a detour from which the user will come back: an example from
/// another round, or the replay of a violation after which the traffic resumes.
pub fn is_followed(state: &PageState) -> bool {
    let shows_example = state.own_round.is_some();
    let is_replaying = state.replay.is_some() && state.is_traffic_running();
    !shows_example && !is_replaying
}

/// The parameter `play` for the URL of a playground that is not embedded in another page: it autoplays if the run is playing now.
pub fn play_trigger(state: &PageState) -> PlayTrigger {
    if state.can_pause() {
        PlayTrigger::Visible
    } else {
        PlayTrigger::Click
    }
}
