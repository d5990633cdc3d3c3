//! Which moments of a run become pictures, and for how long each is shown.

use narration::{beats, caption, reading_ms};
use replication::primitives::time::SimTime;
use run_index::DisplayOptions;

use super::still::Still;
use crate::diagram::Window;
use crate::timeline::Pacing;

/// How many steps a series of pictures has at most.
pub const STEPS_MAX: usize = 99;
/// How many frames a moving picture has at most, besides its steps.
const FRAMES_MAX: f64 = 300.0;
/// For how long the page may play the span of a moving picture, in milliseconds.
const SPAN_MS_MAX: f64 = 90_000.0;
/// The shortest and the longest time from one frame to the next, in milliseconds. If that would take too many frames, the
/// picture moves faster than the page.
const FRAME_MS: (f64, f64) = (80.0, 140.0);
/// The shortest and the longest rest at a step, in milliseconds.
const REST_MS: (f64, f64) = (1_000.0, 6_000.0);
/// The shortest rest before a moving picture starts again.
const LAST_MS: u32 = 3_000;

/// A moment that becomes a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Shot {
    /// The moment.
    pub at: SimTime,
    /// For how long a moving picture shows it, in milliseconds.
    pub ms: u32,
    /// Whether the story rests here. Other shots only show motion.
    pub is_step: bool,
}

/// The longest span that a moving picture can show between two moments. `from` is the start of the run unless it is given,
/// and `to` is the cursor. If all that is too long, the span keeps the end that is given, or else it leads up to `key`.
pub fn longest_span(
    still: &Still,
    from: Option<SimTime>,
    to: Option<SimTime>,
    key: SimTime,
) -> Window {
    let pacing = Pacing::of(still.run());
    let shifted = |at, ms: f64| pacing.moment((pacing.screen_ms(at) + ms).max(0.0));
    let last = to.unwrap_or(still.run().now());
    let from = from.unwrap_or_else(|| {
        let lead_ms = if to.is_some() { 1.0 } else { 0.8 } * SPAN_MS_MAX;
        let earliest = shifted(last, -SPAN_MS_MAX);
        shifted(to.unwrap_or(key), -lead_ms).min(earliest)
    });
    // A millisecond more, so that rounding takes nothing away from the end.
    Window::new(from.0, last.min(shifted(from, SPAN_MS_MAX + 1.0)).0)
}

/// The told steps in a span, with its two ends.
pub fn steps(still: &Still, span: Window) -> Vec<SimTime> {
    let mut all = beats(still.run(), &still.index);
    all.retain(|at| span.from_us < at.0 && at.0 < span.to_us);
    all.insert(0, SimTime(span.from_us));
    all.push(SimTime(span.to_us));
    all
}

/// A rest at a moment. With words, it is long enough to read them.
pub fn rest(still: &mut Still, at: SimTime, has_words: bool) -> Shot {
    let mut ms = 0.0;
    if has_words {
        still.seek(at);
        let said = caption(still.run(), &still.index, still.violation());
        for text in [said.headline, said.text] {
            ms += reading_ms(&text);
        }
    }
    Shot {
        at,
        ms: ms.clamp(REST_MS.0, REST_MS.1) as u32,
        is_step: true,
    }
}

/// The shots of a moving picture. It has the pace of the page, and rests at each told step. Live traffic never rests.
pub fn motion(still: &mut Still, span: Window, has_words: bool) -> Vec<Shot> {
    let pacing = Pacing::of(still.run());
    let screen_ms = |us| pacing.screen_ms(SimTime(us));
    let apart_ms = ((screen_ms(span.to_us) - screen_ms(span.from_us)) / FRAMES_MAX).max(FRAME_MS.0);
    // A GIF counts in hundredths of a second.
    let ms = (apart_ms.min(FRAME_MS.1) / 10.0).round() as u32 * 10;
    if DisplayOptions::of(still.run().scenario()).steady_clock {
        let times_ms = (0..).map(|frame| screen_ms(span.from_us) + f64::from(frame) * apart_ms);
        let shot = |at_ms| Shot {
            at: pacing.moment(at_ms),
            ms,
            is_step: false,
        };
        let within = times_ms.take_while(|at_ms| *at_ms <= screen_ms(span.to_us));
        return within.map(shot).collect();
    }
    let mut rests = steps(still, span);
    if rests.len() > STEPS_MAX {
        rests.drain(STEPS_MAX - 1..rests.len() - 1);
    }
    let mut shots = Vec::new();
    let mut next_ms = f64::MAX;
    for step in rests {
        while next_ms < screen_ms(step.0) - 0.5 * apart_ms {
            let (at, is_step) = (pacing.moment(next_ms), false);
            shots.push(Shot { at, ms, is_step });
            next_ms += apart_ms;
        }
        shots.push(rest(still, step, has_words));
        next_ms = screen_ms(step.0) + apart_ms;
    }
    if let Some(last) = shots.last_mut() {
        last.ms = last.ms.max(LAST_MS);
    }
    shots
}
