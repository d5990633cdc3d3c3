//! How the player gets the cursor's position onto the screen.
//!
//! To *paint* is to move the messages, or live traffic's picture, outside Yew's virtual DOM. To *render* is to let Yew update
//! components: all of them after an action of the user, and during playback only those that are due at a tick.
//!
//! The *cursor* is the position of playback, and a *scrub* is a drag of it. *Ticks* come a few times a second, and a scheduler
//! renders them in batches. A `Pace` says how fast the cursor moves. The *stage* is the picture of the replicas and clients.
//! In a side-by-side comparison, a second player shows the second run.

use playback::simulation::Simulation;

use super::{Pace, Player};
use crate::platform;

/// Paints the moving parts of a picture at the run's cursor. The pace is `None` while paused.
pub type Paint = Box<dyn FnMut(&Simulation, Option<Pace>) -> NextPaint>;

/// When a picture must be painted again during playback.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NextPaint {
    /// In the next animation frame.
    Frame,
    /// At the next tick. Until then, a worker draws what moves.
    Tick,
}

/// A timer with this delay, set in an animation frame, fires after Yew and the browser have drawn that frame.
const AFTER_THIS_FRAME_MS: u32 = 0;

impl Player {
    /// Renders every component at the cursor, which ends a scrub.
    pub(super) fn render_all(&self) {
        self.pending_render.take();
        self.scrub_timer.take();
        self.render_now();
        self.repaint();
    }

    /// Asks Yew to render outside the schedule of ticks.
    pub(super) fn render_now(&self) {
        self.clock.borrow_mut().restart_tick(platform::now_ms());
        self.notify();
    }

    /// Paints after a change. Live traffic plays on at once. The messages of a story wait until Yew has rendered its stage.
    pub fn repaint(&self) {
        // The clock learns of a pause only at the next render.
        let is_playing = self.is_running() && self.state().playback.is_playing();
        if is_playing && self.run().is_live_traffic() && !platform::prefers_reduced_motion() {
            self.catch_up_cursor();
            self.paint(Some(self.pace()));
            self.schedule_update();
        } else {
            self.paint(None);
        }
    }

    /// Counts a tick if one is due. Once the scheduler's batch of ticks is full, the next frame renders it.
    pub(super) fn schedule_render_if_due(&self) {
        if !self.clock.borrow_mut().take_tick(platform::now_ms()) {
            return;
        }
        self.increment_version();
        self.scheduler.count_tick();
        let messages_in_flight = self.run().with_run(|run, _| run.in_flight().len());
        if self.scheduler.is_batch_full(messages_in_flight)
            && self.pending_render.borrow().is_none()
        {
            let render = self.animation_frame(|player, _| player.render_batch());
            self.pending_render.replace(Some(render));
        }
    }

    /// Renders the groups that are due, and tells the scheduler how long that takes.
    fn render_batch(&self) {
        let start_ms = platform::now_ms();
        let ticks = self.scheduler.take_batch();
        self.for_both_players(&|player| player.scheduler.render_ticks(ticks.clone()));
        let timer = self.timeout(AFTER_THIS_FRAME_MS, move |player| {
            let render_ms = platform::now_ms() - start_ms;
            player.scheduler.record_render_time(render_ms);
            player.pending_render.take();
        });
        self.pending_render.replace(Some(Box::new(timer)));
    }

    /// Renders the caption and the cards now, outside the schedule of ticks.
    pub(super) fn render_captions(&self) {
        self.for_both_players(&|player| player.scheduler.render_caption());
    }

    /// Renders a change of the stage as an extra tick. Messages move on only afterwards, so no effect precedes its cause.
    pub(super) fn render_stage_change(&self) {
        self.increment_version();
        self.scheduler.count_tick();
        self.clock.borrow_mut().restart_tick(platform::now_ms());
        let render = self.animation_frame(|player, _| {
            player.render_batch();
            player.render_captions();
        });
        self.pending_render.replace(Some(render));
        // Resuming is a request of its own, which a pause can cancel without cancelling the render.
        let update = self.animation_frame(|player, _| player.resume_after_this_frame());
        self.pending_update.replace(Some(update));
    }

    /// Lets the messages and the cursor move again, once the browser has drawn the current frame.
    fn resume_after_this_frame(&self) {
        let timer = self.timeout(AFTER_THIS_FRAME_MS, |player| {
            player.paint(Some(player.pace()));
            player.schedule_update();
        });
        self.pending_update.replace(Some(Box::new(timer)));
    }

    /// Sets the function that paints the moving parts of the picture.
    pub fn set_paint(&self, paint: Option<Paint>) {
        self.paint.replace(paint);
        self.paint(None);
    }

    /// Paints the moving parts of this run, and of the second run if there is one.
    pub(super) fn paint(&self, pace: Option<Pace>) {
        // The picture that needs the earliest paint decides.
        self.next_paint.set(NextPaint::Tick);
        self.for_both_players(&|player| {
            if let Some(paint) = player.paint.borrow_mut().as_mut() {
                let pace = match pace {
                    Some(pace) if player != self => Some(self.run().second_run_pace(pace)),
                    _ => pace,
                };
                let next = paint(&player.run(), pace);
                self.next_paint.set(self.next_paint.get().min(next));
            }
        });
    }

    /// Paints everything as SVG that stands still, until the next update.
    pub fn paint_still(&self) {
        self.paint(None);
    }

    /// Calls `read` while all messages are SVG elements. During playback they are on a canvas, where `read` can't find them.
    pub fn with_messages_in_svg<T>(&self, read: impl FnOnce() -> T) -> T {
        self.paint(None);
        let result = read();
        if self.is_running() {
            self.paint(Some(self.pace()));
            self.schedule_update();
        }
        result
    }
}
