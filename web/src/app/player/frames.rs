//! The frame loop of playback.
//!
//! Each update moves the cursor as far as the [`Clock`](playback::clock::Clock) says, and paints what moves, outside Yew's
//! virtual DOM. Yew renders the rest only at ticks, about seven times a second. Updates come with every animation frame, unless
//! a worker draws what moves: then they come only with the ticks and the changes of the stage.
//!
//! The *cursor* is the position of playback. The *stage* is the picture of replicas and clients, between which the messages fly.
//! A run is a *story* (a hand-written scenario) or the playground's, whose *live traffic* is a sequence of runs, called *rounds*.
//! *Pacing* maps simulated time to screen time, and a `Pace` is one stretch of it at a constant rate.

use std::any::Any;

use app_logic::edit::playground::next_round;
use app_logic::store::Intent;
use gloo_render::request_animation_frame;
use playback::speed::Speed;
use playback::stage_changes::next_stage_change;
use replication::primitives::time::SimTime;

use super::{NextPaint, Pace, Player};
use crate::platform;

/// How long each step stays on the screen if the user prefers reduced motion.
const REDUCED_MOTION_STEP_MS: u32 = 900;
/// How far ahead the pictures of a drag are computed. The next move usually replaces them before then.
const PREVIEW_PACE_MS: f64 = 100.0;

impl Player {
    /// Plays at a speed, up to an optional target. Without a speed, pauses.
    pub fn set_clock(&self, speed: Option<Speed>, target: Option<SimTime>) {
        let was_running = self.is_running();
        let (cursor, now_ms) = (self.run().now(), platform::now_ms());
        self.clock.borrow_mut().set(speed, target, cursor, now_ms);
        self.schedule_update();
        if self.is_running() {
            // A worker that animates the messages needs the new pace now, and not at the next tick.
            if self.next_paint.get() == NextPaint::Tick {
                self.paint(Some(self.pace()));
            }
        } else if was_running {
            // An update may have moved the cursor between the user's pause and this call.
            self.render_all();
        } else {
            // Without a pace, the picture stands still.
            self.paint(None);
        }
    }

    /// Schedules the next update if playback is running and visible, and cancels it otherwise.
    pub(super) fn schedule_update(&self) {
        let update: Option<Box<dyn Any>> = if !self.is_running() || !self.is_visible() {
            None
        } else if platform::prefers_reduced_motion() {
            let timer = self.timeout(REDUCED_MOTION_STEP_MS, Player::update_in_steps);
            Some(Box::new(timer))
        } else if self.next_paint.get() == NextPaint::Tick {
            let (cursor, next_stop) = (self.run().now(), self.next_stop_or_change());
            let clock = self.clock.borrow();
            let delay_ms = self.run().with_pacing(|pacing| {
                clock.ms_until_update(pacing, cursor, next_stop, platform::now_ms())
            });
            let timer = self.timeout(delay_ms, |player| player.update(platform::now_ms()));
            Some(Box::new(timer))
        } else {
            Some(self.animation_frame(Player::update))
        };
        self.pending_update.replace(update);
    }

    /// One pass of the loop: moves the cursor, paints, and schedules the render of a tick if one is due.
    fn update(&self, now_ms: f64) {
        let (run, cursor) = (self.run(), self.run().now());
        let to = run.with_pacing(|pacing| self.clock.borrow_mut().advance(pacing, cursor, now_ms));
        let Some(to) = to else { return };
        let has_stage_changed = self.next_stage_change().is_some_and(|at| at <= to);
        if !self.play_to(to) {
            return;
        }
        if has_stage_changed && !self.run().is_live_traffic() {
            // Yew renders a story's stage, so the messages must wait for that. This also schedules the next update.
            return self.render_stage_change();
        }
        self.paint(Some(self.pace()));
        self.schedule_render_if_due();
        if has_stage_changed {
            // Live traffic paints its whole picture. Only its cards and headline are left to Yew.
            self.increment_version();
            self.render_captions();
        }
        self.schedule_update();
    }

    /// The update for reduced motion, which jumps to the next event. Live traffic has too many, and jumps by a fixed time.
    fn update_in_steps(&self) {
        let (run, clock) = (self.run(), *self.clock.borrow());
        let to = if run.is_live_traffic() {
            let step_ms = f64::from(REDUCED_MOTION_STEP_MS);
            run.with_pacing(|pacing| clock.position_after(pacing, run.now(), step_ms))
        } else {
            let past_the_end = run.scenario.limits.time.after_us(1);
            run.next_event(run.now()).unwrap_or(past_the_end)
        };
        if self.play_to(clock.clamp_to_target(to)) {
            self.render_all();
            self.schedule_update();
        }
    }

    /// Moves the cursor to `to`, or to the first stop on the way. Returns whether playback continues.
    fn play_to(&self, to: SimTime) -> bool {
        let passed_stop = self.run().advance(to);
        if let Some(transition) = next_round(&self.state()) {
            self.apply(transition);
            return true;
        }
        let is_at_end = self.run().end_reason().is_some();
        let stop_reason = self.clock.borrow().stop_reason(to, passed_stop, is_at_end);
        if let Some(reason) = stop_reason {
            self.clock.borrow_mut().stop();
            self.render_all();
            self.dispatch(Intent::Stop(reason));
        }
        stop_reason.is_none()
    }

    /// Makes the state and the cursor agree with what the user sees. Call this before a pause or an edit.
    pub fn catch_up(&self) {
        self.finish_drag();
        self.catch_up_cursor();
    }

    /// Moves the cursor to where the worker has animated the picture by now.
    pub(super) fn catch_up_cursor(&self) {
        let (cursor, next_stop) = (self.run().now(), self.next_stop_or_change());
        let reached = self.run().with_pacing(|pacing| {
            let mut clock = self.clock.borrow_mut();
            clock.catch_up(pacing, cursor, next_stop, platform::now_ms())
        });
        if let Some(reached) = reached {
            self.run().seek(reached);
            self.increment_version();
        }
    }

    /// How the cursor moves from now on. `since_ms` counts from 1970, because a worker has another time origin than the page.
    pub(super) fn pace(&self) -> Pace {
        let (cursor, next_stop) = (self.run().now(), self.next_stop_or_change());
        let clock = self.clock.borrow();
        let mut pace = self
            .run()
            .with_pacing(|pacing| clock.pace(pacing, cursor, next_stop, platform::now_ms()));
        pace.since_ms = platform::to_unix_ms(pace.since_ms);
        pace
    }

    /// The next time at which playback stops by itself, the stage changes, or a preview needs more pictures.
    fn next_stop_or_change(&self) -> Option<SimTime> {
        let stop = self.run().next_stop(self.run().now()).map(|(at, _)| at);
        let preview_end = self.run().cached().is_preview().then(|| {
            let (clock, cursor) = (self.clock.borrow(), self.run().now());
            (self.run()).with_pacing(|pacing| clock.position_after(pacing, cursor, PREVIEW_PACE_MS))
        });
        [stop, self.next_stage_change(), preview_end]
            .into_iter()
            .flatten()
            .min()
    }

    fn next_stage_change(&self) -> Option<SimTime> {
        next_stage_change(&self.run(), &self.clock.borrow())
    }

    pub(super) fn is_running(&self) -> bool {
        self.clock.borrow().is_running()
    }

    /// Calls `action` in the next animation frame, with the frame's wall time.
    pub(super) fn animation_frame(&self, action: fn(&Player, f64)) -> Box<dyn Any> {
        let callback = self.callback(action);
        Box::new(request_animation_frame(move |now_ms| callback.emit(now_ms)))
    }
}
