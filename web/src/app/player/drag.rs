//! How the page follows a dragged slider.
//!
//! Only the latest move is kept. It is applied at most once in a frame, and only to the slider and the picture. The rest of the
//! page renders when the slider rests, or when the user does something else. So no component has to know about drags.

use std::any::Any;

use app_logic::edit::{EditError, Transition};
use app_logic::store::{Intent, PageState, SliderId};
use gloo_timers::callback::Timeout;
use playback::render_scheduler::{SLIDER_REST_MS_MAX, slider_rest_ms};
use replication::primitives::time::SimTime;

use super::Player;
use crate::platform;

/// The root element has this attribute once the page has been behind the slider for a while. The style sheets then dim
/// what is outdated.
const BEHIND_ATTRIBUTE: &str = "data-behind-slider";

/// A timer with this delay fires when the frame of a move is drawn, and after the events that have waited for that.
const AFTER_MOVE_MS: u32 = 4;

/// Computes the transition for a move.
pub type MoveEdit = Box<dyn FnOnce(&PageState) -> Result<Transition, EditError>>;

/// A drag, from a move until the slider rests.
pub(super) struct Drag {
    start_ms: f64,
    /// The move that waits for the next frame, with its slider.
    latest: Option<(Option<SliderId>, MoveEdit)>,
    /// The request for that frame, if this one has had its move.
    next_frame: Option<Box<dyn Any>>,
    rest_timer: Option<Timeout>,
}

impl Player {
    /// Applies a move of a slider, or with `None` its release. It replaces a move of the same slider that still waits.
    pub fn drag(&self, slider: Option<SliderId>, edit: MoveEdit) {
        let is_another_waiting =
            |drag: &Drag| (drag.latest.as_ref()).is_some_and(|(waiting, _)| *waiting != slider);
        if self.drag.borrow().as_ref().is_some_and(is_another_waiting) {
            self.apply_latest_move();
        }
        let mut current = self.drag.borrow_mut();
        let drag = current.get_or_insert_with(|| Drag {
            start_ms: platform::now_ms(),
            latest: None,
            next_frame: None,
            rest_timer: None,
        });
        drag.latest = Some((slider, edit));
        let is_due = drag.next_frame.is_none();
        drop(current);
        if is_due {
            self.apply_latest_move();
        }
    }

    /// Whether a slider is being dragged. Work in the background should wait: the page renders when the drag is over.
    pub fn is_dragging(&self) -> bool {
        self.drag.borrow().is_some()
    }

    fn apply_latest_move(&self) -> Option<()> {
        let mut current = self.drag.borrow_mut();
        let drag = current.as_mut()?;
        drag.next_frame = None;
        let (_, edit) = drag.latest.take()?;
        let start_ms = platform::now_ms();
        drag.next_frame = Some(self.animation_frame(|player, _| _ = player.apply_latest_move()));
        let previous = self.state();
        drag.rest_timer = Some(self.timeout(AFTER_MOVE_MS, move |player| {
            // Freeing the previous run takes time, too. So it lives until the frame is drawn.
            let _ = &previous;
            player.wait_for_rest(platform::now_ms() - start_ms);
        }));
        if start_ms - drag.start_ms > f64::from(SLIDER_REST_MS_MAX) {
            platform::set_root_flag(BEHIND_ATTRIBUTE, true);
        }
        drop(current);
        self.for_both_players(&|player| player.scheduler.set_dragging(true));
        // A cursor at 0 stays there, so that a change right after Play still applies to the whole run.
        if self.run().now() > SimTime::ZERO {
            self.catch_up_cursor();
        }
        match edit(&self.state()) {
            Ok(transition) => self.apply(transition),
            Err(EditError(message)) => self.dispatch(Intent::ShowError(message)),
        }
        Some(())
    }

    fn wait_for_rest(&self, move_ms: f64) {
        if let Some(drag) = self.drag.borrow_mut().as_mut() {
            drag.rest_timer = Some(self.timeout(slider_rest_ms(move_ms), Player::finish_drag));
        }
    }

    /// Applies the move that still waits, and lets the whole page follow.
    pub fn finish_drag(&self) {
        self.apply_latest_move();
        if !self.is_dragging() {
            return;
        }
        self.forget_drag();
        self.catch_up_cursor();
        let run = self.run();
        if run.cached().is_preview() {
            let at = run.now();
            run.cached_mut().reopen();
            run.simulate_to_end();
            run.seek(at);
            self.repaint();
        }
        self.notify();
    }

    /// Ends the drag without rendering, because another run is about to open.
    pub(super) fn forget_drag(&self) {
        if self.drag.take().is_some() {
            self.for_both_players(&|player| player.scheduler.set_dragging(false));
            platform::set_root_flag(BEHIND_ATTRIBUTE, false);
        }
    }
}
