//! The context's transport controls: play, pause, seek and step.
//!
//! Playing and pausing only dispatch an intent. The hook `use_clock` then starts or stops the player's clock.
//! The *cursor* is the position of playback. A run is a *story* (a hand-written scenario), or one that the *playground* generates.

use app_logic::edit::playground::Click;
use app_logic::store::{Intent, StopReason};
use playback::speed::Speed;
use replication::primitives::time::SimTime;

use super::AppContext;

impl AppContext {
    /// Plays at the user's request. A story that has ended starts again.
    pub fn play(&self) {
        if self.store().is_playground() {
            return self.click(Click::Resume);
        }
        self.rewind_if_ended();
        let until = None;
        self.dispatch(Intent::Play(until));
    }

    /// Plays without a request of the user. They may be reading further down, so the page does not scroll.
    pub fn autoplay(&self) {
        self.rewind_if_ended();
        self.dispatch(Intent::Autoplay);
    }

    /// Like [`Self::autoplay`], but a story waits at its opening sentence and at each later one, and then auto-resumes.
    pub fn autoplay_with_narration(&self) {
        if self.store().is_playground() {
            return self.autoplay();
        }
        self.dispatch(Intent::SetAutoResume(true));
        self.dispatch(Intent::Stop(StopReason::Narration));
    }

    fn rewind_if_ended(&self) {
        if self.run().end_reason().is_some() {
            self.player.seek(self.start_time());
        }
    }

    /// Pauses where the user sees the messages, which a worker may have animated ahead of the cursor.
    pub fn pause(&self) {
        self.player.catch_up();
        self.dispatch(Intent::Pause);
    }

    /// Plays if paused, and pauses otherwise.
    pub fn toggle_playback(&self) {
        if self.store().can_pause() {
            self.pause();
        } else {
            self.play();
        }
    }

    /// Sets the speed of playback.
    pub fn set_speed(&self, speed: Speed) {
        self.player.catch_up();
        self.dispatch(Intent::SetSpeed(speed));
    }

    /// Moves the cursor without pausing. Clears what referred to its previous position: a highlighted violation, the reason for
    /// a stop, and a change of settings that keeps an event on the screen.
    pub fn seek(&self, to: SimTime) {
        let state = self.store();
        let has_stopped = state.playback.stop_reason().is_some();
        if state.highlighted.is_some() || has_stopped || state.is_adjusting() {
            self.dispatch(Intent::Highlight(None));
        }
        self.player.seek(to);
    }

    /// Pauses at a time.
    pub fn pause_at(&self, at: SimTime) {
        self.pause();
        self.seek(at);
    }

    /// Pauses at the start.
    pub fn restart(&self) {
        self.pause_at(self.start_time());
    }

    /// Where the visible part of the run begins. The playground's runs have a warm-up before that.
    pub fn start_time(&self) -> SimTime {
        playground::playback_start(&self.store().scenario)
    }

    /// Pauses at the next event.
    pub fn step(&self) {
        self.pause();
        if let Some(to) = self.run().next_step_time() {
            self.seek(to);
        }
    }

    /// Pauses at the previous event.
    pub fn step_back(&self) {
        self.pause();
        self.seek(self.run().previous_event());
    }
}
