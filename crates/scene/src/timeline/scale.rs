//! Where moments are on the strip.
//!
//! The axis is screen time, but it stretches wherever a bar would be too short for its label.

use replication::primitives::ordered::sort_by_key;
use replication::primitives::time::SimTime;

use super::Pacing;

/// How often the search for the widest scale halves its interval.
const HALVINGS: u32 = 16;

/// Two places of the cursor, in microseconds, and how many pixels must be between them at least.
pub(super) type LeastWidth = (u64, u64, f64);

/// A piecewise linear function from screen time to pixels.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scale {
    /// Its corners, in order: milliseconds of screen time, and pixels.
    pub(super) corners: Vec<(f64, f64)>,
}

/// A span of a run, and the widths that its parts ask for.
pub(super) struct ScaleDemands {
    /// The places of the cursor that the demands name, in order: in microseconds, and in milliseconds of screen time.
    moments: Vec<(u64, f64)>,
    widths: Vec<LeastWidth>,
}

impl ScaleDemands {
    /// The demands within a span. One of them must name both its ends.
    pub fn new(pacing: &Pacing, widths: Vec<LeastWidth>) -> Self {
        let ends = widths.iter().flat_map(|(from, until, _)| [*from, *until]);
        let mut ends: Vec<u64> = ends.collect();
        sort_by_key(&mut ends, |us| (0, *us));
        ends.dedup();
        let on_screen = |us| (us, pacing.screen_ms(SimTime(us)));
        let moments = ends.into_iter().map(on_screen).collect();
        ScaleDemands { moments, widths }
    }

    /// The least width of the span, in pixels.
    pub fn width(&self) -> f64 {
        self.width_at(0.0)
    }

    fn width_at(&self, px_per_ms: f64) -> f64 {
        self.places(px_per_ms).pop().unwrap_or_default()
    }

    /// Where each moment is, if a millisecond gets at least this many pixels.
    fn places(&self, px_per_ms: f64) -> Vec<f64> {
        let mut places = vec![0.0; self.moments.len()];
        for next in 1..places.len() {
            let ((_, last_ms), (us, ms)) = (self.moments[next - 1], self.moments[next]);
            let mut x = places[next - 1] + (ms - last_ms) * px_per_ms;
            for (from_us, _, width) in self.widths.iter().filter(|it| it.1 == us && it.0 < us) {
                let from = self.moments.partition_point(|(us, _)| us < from_us);
                x = f64::max(x, places[from] + width);
            }
            places[next] = x;
        }
        places
    }

    /// The scale that puts the span between `left` and `right`. The rest of the run is squeezed into what is left of
    /// `width` on both sides.
    pub fn scale(
        &self,
        (left, right): (f64, f64),
        width: f64,
        [start_ms, end_ms]: [f64; 2],
    ) -> Scale {
        let room = right - left;
        let length_ms = self.moments[self.moments.len() - 1].1 - self.moments[0].1;
        let (mut fits, mut too_much) = (0.0, room / length_ms);
        for _ in 0..HALVINGS {
            let middle = f64::midpoint(fits, too_much);
            if self.width_at(middle) <= room {
                fits = middle
            } else {
                too_much = middle
            }
        }
        let factor = room / self.width_at(fits).max(f64::MIN_POSITIVE);
        let places = self.places(fits).into_iter().map(|x| left + x * factor);
        let mut corners = vec![(start_ms, 0.0)];
        corners.extend(self.moments.iter().map(|(_, ms)| *ms).zip(places));
        corners.push((end_ms, width));
        Scale { corners }
    }
}

impl Scale {
    /// Where a place of the cursor is, in pixels. What comes before the strip is at its start.
    pub fn x(&self, pacing: &Pacing, cursor: SimTime) -> f64 {
        let start_ms = self.corners.first().map_or(0.0, |(ms, _)| *ms);
        self.between(pacing.screen_ms(cursor).max(start_ms), |corner| corner)
    }

    /// The place of the cursor at a pixel.
    pub fn moment(&self, pacing: &Pacing, x: f64) -> SimTime {
        pacing.moment(self.between(x.max(0.0), |(ms, x)| (x, ms)))
    }

    /// The value at a point, if `turn` gives each corner as a point and its value.
    fn between(&self, point: f64, turn: fn((f64, f64)) -> (f64, f64)) -> f64 {
        let next = self.corners.partition_point(|it| turn(*it).0 <= point);
        let corner = |number: usize| self.corners.get(number).copied().map(turn);
        match (corner(next.saturating_sub(1)), corner(next)) {
            (Some((from, low)), Some((until, high))) => {
                low + (high - low) * (point - from) / (until - from)
            }
            (last, _) => last.unwrap_or_default().1,
        }
    }
}
