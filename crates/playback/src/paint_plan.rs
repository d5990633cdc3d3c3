//! Encodes moving messages for the worker that draws them on a canvas, `web/js/page/chips.js`.
//!
//! A *chip* is the badge that represents a message on its way, and a [`Flight`] describes its appearance, curve and
//! timing. The worker caches two things, which it receives once and which are then referred to by index:
//!
//! - a *style*: the computed CSS of each shape of a chip;
//! - a *sprite*: the shapes of a chip, and the index of their style. Chips that look the same share one. The JSON
//!   key for sprites is `looks`.
//!
//! At each render tick, the worker also gets a flat `f64` buffer: a header, and then one trajectory for each chip.
//! Times in `_us` are simulated time, and *progress* is the fraction of a curve that has been covered.
//!
//! | Header | Field | Meaning |
//! |---|---|---|
//! | 0 | `since_ms` | The wall time at which the cursor was at `now_us` |
//! | 1 | `now_us` | The cursor |
//! | 2 | `us_per_ms` | The playback speed |
//! | 3 | `stop_us` | Where the cursor stops unless another buffer arrives |
//!
//! | Trajectory | Field | Meaning |
//! |---|---|---|
//! | 0 | `sprite` | The sprite's index |
//! | 1–6 | `from`, `bend`, `to` | The x and y of the start, control point and end of a quadratic Bézier curve |
//! | 7–9 | `start_progress`, `from_us`, `until_us` | The current or next stretch of uninterrupted movement |
//! | 10 | `flight_us` | How long the whole curve takes without interruptions |
//! | 11 | `sent_us` | When the chip appears |
//! | 12, 13 | `trail_length`, `half_height` | The size of the streak behind it: a fraction of the curve, and pixels |
//! | 14 | `hide_us` | When the chip disappears, or infinity if not before `stop_us` |

use scene::{Flight, Form, Shape};
use serde_json::{Value, json};

use crate::clock::Pace;

/// The number of values in the buffer's header.
const HEADER_LEN: usize = 4;
/// The number of values in each trajectory.
const TRAJECTORY_LEN: usize = 15;
/// The sprite cache should be cleared once it is larger than this.
const SPRITES_MAX: usize = 1000;

/// Mirrors the worker's caches, and collects the next [`PlanUpdate`].
#[derive(Default)]
pub struct PaintPlan {
    /// The cached sprites, by index.
    sprites: Vec<SpriteKey>,
    /// The CSS classes of each cached style, by index.
    style_keys: Vec<String>,
    /// How often the sprite cache has been cleared.
    generation: u32,
    unsent_styles: Vec<Value>,
    unsent_sprites: Vec<Value>,
    unsent_trajectories: Vec<f64>,
}

/// What a sprite was made from.
struct SpriteKey {
    flight: Flight,
    radius: f64,
}

/// Refers to a cached sprite, until the cache is cleared.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SpriteId {
    generation: u32,
    index: usize,
}

/// What the worker is sent at a render tick.
pub struct PlanUpdate {
    /// The new styles and sprites as JSON, which is faster to post than objects. Empty if there are none.
    pub definitions: String,
    /// The header and the trajectories, laid out as the [module's documentation](self) says.
    pub buffer: Vec<f64>,
}

impl PaintPlan {
    /// Finds or creates the sprite of a flight, for chips of this radius. `read_styles` is called only
    /// if the style is not cached, and the result is `None` only if that call fails.
    pub fn sprite_for(
        &mut self,
        flight: &Flight,
        radius: f64,
        read_styles: impl FnOnce() -> Option<Value>,
    ) -> Option<SpriteId> {
        let generation = self.generation;
        let is_match = |key: &SpriteKey| key.radius == radius && flight.looks_like(&key.flight);
        // The newest sprites are needed most often, so search from the end.
        if let Some(index) = self.sprites.iter().rposition(is_match) {
            return Some(SpriteId { generation, index });
        }
        let shapes = flight.shapes(radius);
        let style_key = shapes
            .iter()
            .fold(flight.class(), |key, shape| key + " " + &shape.class);
        let style_index = match self.style_keys.iter().position(|key| *key == style_key) {
            Some(index) => index,
            None => {
                self.unsent_styles.push(read_styles()?);
                self.style_keys.push(style_key);
                self.style_keys.len() - 1
            }
        };
        let geometry: Vec<Value> = shapes.iter().map(shape_to_json).collect();
        self.unsent_sprites.push(json!([style_index, geometry]));
        let index = self.sprites.len();
        let flight = flight.clone();
        self.sprites.push(SpriteKey { flight, radius });
        Some(SpriteId { generation, index })
    }

    /// Whether a sprite is still cached.
    pub fn is_valid(&self, sprite: SpriteId) -> bool {
        sprite.generation == self.generation
    }

    /// Adds a chip's movement from `now_us` on to the next update. Later chips are drawn above earlier ones.
    /// `hide_us` is when the message is delivered or lost, if that is known.
    pub fn push_trajectory(
        &mut self,
        sprite: SpriteId,
        flight: &Flight,
        now_us: u64,
        hide_us: Option<u64>,
    ) {
        let Flight { curve, trip, .. } = flight;
        let movement = trip.leg_at(now_us);
        let start_progress = movement.start_progress;
        let trail_length = flight.trail_share();
        let trajectory: [f64; TRAJECTORY_LEN] = [
            sprite.index as f64,
            curve.from.x,
            curve.from.y,
            curve.control.x,
            curve.control.y,
            curve.to.x,
            curve.to.y,
            start_progress,
            movement.from_us as f64,
            movement.until_us as f64,
            trip.flight_us as f64,
            trip.sent_us as f64,
            trail_length,
            flight.half_height,
            hide_us.map_or(f64::INFINITY, |hide_us| hide_us as f64),
        ];
        self.unsent_trajectories.extend(trajectory);
    }

    /// Takes everything that was added since the last call, for a cursor that advances from `now_us` at `pace`.
    pub fn take_update(&mut self, now_us: u64, pace: Pace) -> PlanUpdate {
        let mut buffer = header(now_us, pace);
        buffer.append(&mut self.unsent_trajectories);
        let styles = std::mem::take(&mut self.unsent_styles);
        let sprites = std::mem::take(&mut self.unsent_sprites);
        let definitions = if sprites.is_empty() {
            String::new()
        } else {
            json!({ "styles": styles, "looks": sprites }).to_string()
        };
        PlanUpdate {
            definitions,
            buffer,
        }
    }

    /// Whether it is time to call [`PaintPlan::clear_sprites`].
    pub fn has_too_many_sprites(&self) -> bool {
        self.sprites.len() > SPRITES_MAX
    }

    /// Clears the sprite cache, which grows with every new text on a chip. Styles are few, so they stay.
    /// Returns how many styles the worker must keep.
    pub fn clear_sprites(&mut self) -> usize {
        self.sprites.clear();
        self.unsent_sprites.clear();
        self.generation += 1;
        self.style_keys.len()
    }

    /// Clears both caches, for when the colour scheme has changed. Returns how many styles the worker must keep: none.
    pub fn clear_styles_and_sprites(&mut self) -> usize {
        self.style_keys.clear();
        self.unsent_styles.clear();
        self.clear_sprites()
    }
}

/// A buffer that has only its header.
pub(crate) fn header(now_us: u64, pace: Pace) -> Vec<f64> {
    let stop_us = pace.until.0.max(now_us);
    let header: [f64; HEADER_LEN] = [pace.since_ms, now_us as f64, pace.us_per_ms, stop_us as f64];
    header.into()
}

/// Encodes a shape's geometry as `[kind, data]`. A circle becomes a fully rounded rectangle.
pub(crate) fn shape_to_json(shape: &Shape) -> Value {
    match &shape.form {
        Form::Rect(rect, radius) => json!(["rect", [rect.x, rect.y, rect.w, rect.h, radius]]),
        Form::Circle(centre, radius) => {
            let left = centre.x - radius;
            let top = centre.y - radius;
            let diameter = 2.0 * radius;
            json!(["rect", [left, top, diameter, diameter, radius]])
        }
        Form::Path(path) => json!(["path", path]),
        Form::Text(at, anchor, size, text) => {
            json!(["text", [text, size, at.y, at.x, anchor.name()]])
        }
    }
}

/// Formats a length for SVG, rounded to two decimals. Rust's own float formatting would enlarge the WebAssembly.
pub fn svg_number(length: f64) -> String {
    let hundredths = (length * 100.0).round() as i64;
    let sign = if hundredths < 0 { "-" } else { "" };
    let hundredths = hundredths.unsigned_abs();
    match hundredths % 100 {
        0 => format!("{sign}{}", hundredths / 100),
        fraction => format!("{sign}{}.{fraction:02}", hundredths / 100),
    }
}

#[cfg(test)]
mod tests {
    use replication::primitives::time::SimTime;
    use replication::run;
    use scene::SceneIndex;
    use test_support::shipped;

    use super::*;

    const RADIUS: f64 = 12.0;

    /// Three or more messages that are in flight at the same moment of a story.
    fn flights() -> Vec<Flight> {
        let scenario = shipped::one("dynamo-stale-read");
        let mut run = run::open(scenario.clone(), scenario.seed);
        let mut index = SceneIndex::new();
        for at_us in (0..1_000_000).step_by(1000) {
            run.seek(SimTime(at_us));
            index.update(run.as_ref());
            let stage = scene::stage(run.as_ref(), &index, 800.0, 600.0, None);
            let flights = scene::flights(run.as_ref(), &index, &stage, None);
            if flights.len() > 2 {
                return flights;
            }
        }
        panic!("nobody sends three messages at once");
    }

    fn sprite(plan: &mut PaintPlan, flight: &Flight) -> SpriteId {
        plan.sprite_for(flight, RADIUS, || Some(json!(["style"])))
            .unwrap()
    }

    #[test]
    fn a_sprite_is_sent_once_until_the_cache_is_cleared() {
        let flights = flights();
        let mut plan = PaintPlan::default();
        let pace = Pace::paused(SimTime(5));
        let first = sprite(&mut plan, &flights[0]);
        let json = plan.take_update(5, pace).definitions;
        let definitions: Value = serde_json::from_str(&json).unwrap();
        assert_eq!(definitions["styles"], json!([["style"]]));
        assert_eq!(definitions["looks"].as_array().unwrap().len(), 1);
        assert_eq!(sprite(&mut plan, &flights[0]), first);
        assert_eq!(plan.take_update(5, pace).definitions, "");
        assert_eq!(plan.clear_sprites(), 1);
        assert!(!plan.is_valid(first));
        let again = plan.sprite_for(&flights[0], RADIUS, || panic!("the style is cached"));
        assert!(plan.is_valid(again.unwrap()));
        assert_eq!(plan.clear_styles_and_sprites(), 0);
    }

    #[test]
    fn an_update_has_a_header_and_only_the_trajectories_since_the_last_one() {
        let flights = flights();
        let mut plan = PaintPlan::default();
        let pace = Pace {
            since_ms: 7.0,
            us_per_ms: 100.0,
            until: SimTime(900),
        };
        for flight in &flights {
            let sprite = sprite(&mut plan, flight);
            plan.push_trajectory(sprite, flight, 5, None);
        }
        let buffer = plan.take_update(5, pace).buffer;
        assert_eq!(buffer[..HEADER_LEN], [7.0, 5.0, 100.0, 900.0]);
        assert_eq!(buffer.len(), HEADER_LEN + flights.len() * TRAJECTORY_LEN);
        assert_eq!(buffer[HEADER_LEN + TRAJECTORY_LEN - 1], f64::INFINITY);
        assert_eq!(plan.take_update(5, pace).buffer.len(), HEADER_LEN);
    }

    #[test]
    fn the_text_baseline_equals_that_of_the_svg_and_is_a_multiple_of_half_a_pixel() {
        let mut flight = flights().remove(0);
        flight.text = "7".to_owned();
        for tenths in 90..200 {
            flight.text_size = f64::from(tenths) / 10.0;
            let text = flight.shapes(RADIUS).pop().unwrap();
            let (_, attributes, _) = text.element();
            let (_, written) = attributes.iter().find(|(name, _)| *name == "y").unwrap();
            let baseline = shape_to_json(&text)[1][2].as_f64().unwrap();
            assert_eq!(written.parse(), Ok(baseline));
            assert_eq!(baseline % 0.5, 0.0);
        }
    }

    #[test]
    fn lengths_are_rounded_to_two_decimals() {
        let written = [0.0, -0.004, 1.0, 1.5, -12.345, 0.07].map(svg_number);
        assert_eq!(written, ["0", "0", "1", "1.50", "-12.35", "0.07"]);
    }
}
