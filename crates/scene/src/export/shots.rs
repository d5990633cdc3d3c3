//! Chooses which moments of a run become pictures, and how long an animation shows each.
//!
//! An animation follows the page's playback ([`Pacing`]), and pauses at each *step*: a key moment of the story, such as a new
//! caption. `Pacing` converts between simulated time and *screen time*, the milliseconds of playback. A `Still` is a run that is
//! paused at its *cursor*.

use narration::{caption, key_moments, reading_ms};
use replication::primitives::time::SimTime;
use run_index::DisplayOptions;

use super::still::Still;
use crate::diagram::Window;
use crate::timeline::Pacing;

/// How many steps a series of pictures has at most.
pub const STEPS_MAX: usize = 99;
/// How many frames an animation has at most, besides its steps.
const FRAMES_MAX: f64 = 300.0;
/// The longest part of a run that an animation covers, in milliseconds of playback on the page.
const SPAN_MS_MAX: f64 = 90_000.0;
/// The limits of the time from one frame to the next. If that would take too many frames, the animation is faster than the page.
const FRAME_MS_MIN: f64 = 80.0;
const FRAME_MS_MAX: f64 = 140.0;
/// The limits of the pause at a step.
const PAUSE_MS_MIN: f64 = 1_000.0;
const PAUSE_MS_MAX: f64 = 6_000.0;
/// The shortest pause before an animation starts again.
const LAST_PAUSE_MS_MIN: u32 = 3_000;

/// A moment that becomes a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shot {
    /// The simulated time.
    pub at: SimTime,
    /// How long an animation shows the picture, in milliseconds.
    pub duration_ms: u32,
    /// Whether the animation pauses here. Other shots only show motion.
    pub is_step: bool,
}

/// Returns the longest span that an animation can show between two times. By default, `from` is the start of the run and `to`
/// is the cursor. If that is too long, the span keeps the end that is given, or else it leads up to `key_moment`.
pub fn longest_span(
    still: &Still,
    from: Option<SimTime>,
    to: Option<SimTime>,
    key_moment: SimTime,
) -> Window {
    let pacing = Pacing::new(still.run());
    // The simulated time that is `ms` of screen time after `at`.
    let shifted = |at, ms: f64| pacing.time_at((pacing.screen_ms(at) + ms).max(0.0));
    let last = to.unwrap_or(still.run().now());
    let from = from.unwrap_or_else(|| {
        // The span starts a full length before a given end. Otherwise `key_moment` is at four fifths of it, or later if the run
        // ends sooner.
        let lead_ms = if to.is_some() { 1.0 } else { 0.8 } * SPAN_MS_MAX;
        let earliest = shifted(last, -SPAN_MS_MAX);
        shifted(to.unwrap_or(key_moment), -lead_ms).min(earliest)
    });
    // A millisecond more, so that rounding takes nothing away from the end.
    Window::new(from.0, last.min(shifted(from, SPAN_MS_MAX + 1.0)).0)
}

/// Returns the times of the steps in a span, and its two ends.
pub fn steps(still: &Still, span: Window) -> Vec<SimTime> {
    let mut times = key_moments(still.run(), &still.index);
    times.retain(|at| span.from_us < at.0 && at.0 < span.to_us);
    times.insert(0, SimTime(span.from_us));
    times.push(SimTime(span.to_us));
    times
}

/// Returns a shot that pauses at a moment. If it `has_text`, the pause is long enough to read the caption.
pub fn pause(still: &mut Still, at: SimTime, has_text: bool) -> Shot {
    let mut duration_ms = 0.0;
    if has_text {
        still.seek(at);
        let caption = caption(still.run(), &still.index, still.violation());
        for text in [caption.headline, caption.text] {
            duration_ms += reading_ms(&text);
        }
    }
    Shot {
        at,
        duration_ms: duration_ms.clamp(PAUSE_MS_MIN, PAUSE_MS_MAX) as u32,
        is_step: true,
    }
}

/// Returns the shots of an animation. It has the pace of the page, and pauses at each step. A run with a constant speed never
/// pauses.
pub fn animation(still: &mut Still, span: Window, has_text: bool) -> Vec<Shot> {
    let pacing = Pacing::new(still.run());
    let screen_ms = |us| pacing.screen_ms(SimTime(us));
    let (start_ms, end_ms) = (screen_ms(span.from_us), screen_ms(span.to_us));
    let interval_ms = ((end_ms - start_ms) / FRAMES_MAX).max(FRAME_MS_MIN);
    // A GIF counts in hundredths of a second.
    let duration_ms = (interval_ms.min(FRAME_MS_MAX) / 10.0).round() as u32 * 10;
    let frame_at = |at_ms| Shot {
        at: pacing.time_at(at_ms),
        duration_ms,
        is_step: false,
    };
    if DisplayOptions::for_scenario(still.run().scenario()).constant_speed {
        let times_ms = (0..).map(|frame| start_ms + f64::from(frame) * interval_ms);
        let within = times_ms.take_while(|at_ms| *at_ms <= end_ms);
        return within.map(frame_at).collect();
    }
    let mut pauses = steps(still, span);
    // Keep the first steps and the last one.
    if pauses.len() > STEPS_MAX {
        pauses.drain(STEPS_MAX - 1..pauses.len() - 1);
    }
    let mut shots = Vec::new();
    // No frame comes before the first step. A frame that is within half an interval of a step is left out.
    let mut next_frame_ms = f64::MAX;
    for step in pauses {
        while next_frame_ms < screen_ms(step.0) - 0.5 * interval_ms {
            shots.push(frame_at(next_frame_ms));
            next_frame_ms += interval_ms;
        }
        shots.push(pause(still, step, has_text));
        next_frame_ms = screen_ms(step.0) + interval_ms;
    }
    if let Some(last) = shots.last_mut() {
        last.duration_ms = last.duration_ms.max(LAST_PAUSE_MS_MIN);
    }
    shots
}
