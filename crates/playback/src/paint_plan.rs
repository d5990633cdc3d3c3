//! Data for the worker that draws moving messages on a canvas, which is `web/js/page/chips.js`.
//!
//! The worker gets the look of each message once, and at each turn the movements of all messages. Looks and styles
//! have numbers, in the order in which the worker got them.

use scene::{Flight, Form, Shape};
use serde_json::{Value, json};

use crate::clock::Pace;

/// After this many looks, the worker forgets them all and starts again.
const LOOKS_MAX: usize = 1000;

/// Everything that the worker knows, and what to send it next.
#[derive(Default)]
pub struct PaintPlan {
    /// An example message for each known look, and the radius of the chips there.
    looks: Vec<(Flight, f64)>,
    /// The classes whose styles the worker knows.
    styles: Vec<String>,
    /// For each new set of classes, the style of each part.
    new_styles: Vec<Value>,
    /// For each new look, the number of its styles, and its parts.
    new_looks: Vec<Value>,
    /// How often all looks were forgotten.
    era: u32,
    /// The movement of each message that was added since the last turn.
    legs: Vec<f64>,
}

/// The number of a look, and the era in which this number is valid.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Look {
    era: u32,
    number: usize,
}

impl PaintPlan {
    /// Whether the worker still has a look.
    pub fn knows(&self, look: Look) -> bool {
        look.era == self.era
    }

    /// The look of a message. If its styles are not known yet, `ask` reads them from the style sheets.
    pub fn look(
        &mut self,
        flight: &Flight,
        radius: f64,
        ask: impl FnOnce() -> Option<Value>,
    ) -> Option<Look> {
        let is_it = |(other, of): &(Flight, f64)| *of == radius && flight.looks_like(other);
        let era = self.era;
        // The newest looks are needed most often.
        if let Some(number) = self.looks.iter().rposition(is_it) {
            return Some(Look { era, number });
        }
        let shapes = flight.shapes(radius);
        let classes = shapes
            .iter()
            .fold(flight.class(), |all, shape| all + " " + &shape.class);
        let style = match self.styles.iter().position(|of| *of == classes) {
            Some(style) => style,
            None => {
                self.new_styles.push(ask()?);
                self.styles.push(classes);
                self.styles.len() - 1
            }
        };
        let told: Vec<Value> = shapes.iter().map(shape_to_json).collect();
        self.new_looks.push(json!([style, told]));
        let number = self.looks.len();
        self.looks.push((flight.clone(), radius));
        Some(Look { era, number })
    }

    /// Adds a message, with its movement at a moment. It is drawn above the messages that were added before, and
    /// disappears at `over_us`.
    pub fn put(&mut self, look: Look, flight: &Flight, now_us: u64, over_us: Option<u64>) {
        let (curve, trip) = (&flight.curve, &flight.trip);
        let leg = trip.leg(now_us);
        self.legs.push(look.number as f64);
        for point in [curve.from, curve.bend, curve.to] {
            self.legs.extend([point.x, point.y]);
        }
        self.legs.push(leg.share);
        let times_us = [leg.from_us, leg.until_us, trip.flight_us, trip.sent_us];
        self.legs.extend(times_us.map(|time_us| time_us as f64));
        let over_us = over_us.map_or(f64::INFINITY, |over_us| over_us as f64);
        self.legs
            .extend([flight.trail_share(), flight.half_height, over_us]);
    }

    /// Returns two things: the new looks and styles since the last turn, or an empty text; and the movements of all
    /// added messages, starting at a moment and with a pace.
    pub fn take(&mut self, now_us: u64, pace: Pace) -> (String, Vec<f64>) {
        let until_us = pace.until.0.max(now_us);
        let mut moves = vec![
            pace.since_ms,
            now_us as f64,
            pace.us_per_ms,
            until_us as f64,
        ];
        moves.append(&mut self.legs);
        let styles = std::mem::take(&mut self.new_styles);
        let looks = std::mem::take(&mut self.new_looks);
        let news = match looks.is_empty() {
            true => String::new(),
            false => json!({ "styles": styles, "looks": looks }).to_string(),
        };
        (news, moves)
    }

    /// Whether there are so many looks that they should be forgotten.
    pub fn is_full(&self) -> bool {
        self.looks.len() > LOOKS_MAX
    }

    /// Forgets all looks, but not the styles. There are many looks, because messages have different texts, but few
    /// styles. Returns how many styles the worker must keep.
    pub fn forget_looks(&mut self) -> usize {
        let kept = self.styles.len();
        self.looks.clear();
        self.new_looks.clear();
        self.new_styles.truncate(kept);
        self.era += 1;
        kept
    }

    /// Forgets the styles too, after the colours of the page have changed.
    pub fn forget_all(&mut self) -> usize {
        self.styles.clear();
        self.forget_looks()
    }
}

/// A shape in the worker's format, which only has the geometry. A rectangle has its corner, its size and the radius of
/// its corners. A path has its `d`. A text has its words, its size and its baseline, and is centred.
fn shape_to_json(shape: &Shape) -> Value {
    match &shape.form {
        Form::Rect(at, radius) => json!(["rect", [at.x, at.y, at.w, at.h, radius]]),
        Form::Circle(at, radius) => {
            let (x, y, across) = (at.x - radius, at.y - radius, 2.0 * radius);
            json!(["rect", [x, y, across, across, radius]])
        }
        Form::Path(d) | Form::Line(d, _) => json!(["path", d]),
        Form::Text(at, _, size, words) => {
            json!(["text", [words, size, at.y]])
        }
    }
}

/// A length for SVG, to a hundredth of a pixel. This avoids the large code that prints any float.
pub fn number(length: f64) -> String {
    let hundredths = (length * 100.0).round() as i64;
    let sign = if hundredths < 0 { "-" } else { "" };
    let hundredths = hundredths.unsigned_abs();
    match hundredths % 100 {
        0 => format!("{sign}{}", hundredths / 100),
        rest => format!("{sign}{}.{rest:02}", hundredths / 100),
    }
}

#[cfg(test)]
mod tests {
    use replication::primitives::time::SimTime;
    use replication::run;
    use scene::SceneIndex;
    use trials::shipped;

    use super::*;

    const RADIUS: f64 = 12.0;
    /// How many numbers describe the movement of a message, and how many come before the first
    /// message.
    const LEG: usize = 15;
    const HEAD: usize = 4;

    /// The messages on the wire at some moment of a story.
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

    fn look(plan: &mut PaintPlan, flight: &Flight) -> Look {
        plan.look(flight, RADIUS, || Some(json!(["style"])))
            .unwrap()
    }

    #[test]
    fn the_worker_hears_of_a_look_once_until_it_is_forgotten() {
        let flights = flights();
        let mut plan = PaintPlan::default();
        let pace = Pace::at_rest(SimTime(5));
        let first = look(&mut plan, &flights[0]);
        let (news, _) = plan.take(5, pace);
        let told: Value = serde_json::from_str(&news).unwrap();
        assert_eq!(told["styles"], json!([["style"]]));
        assert_eq!(told["looks"].as_array().unwrap().len(), 1);
        assert_eq!(look(&mut plan, &flights[0]), first);
        assert_eq!(plan.take(5, pace).0, "");
        assert_eq!(plan.forget_looks(), 1);
        assert!(!plan.knows(first));
        let again = plan.look(&flights[0], RADIUS, || panic!("its style is known"));
        assert!(plan.knows(again.unwrap()));
        assert_eq!(plan.forget_all(), 0);
    }

    #[test]
    fn a_turn_tells_how_each_message_goes_on_and_nothing_of_the_turn_before() {
        let flights = flights();
        let mut plan = PaintPlan::default();
        let pace = Pace {
            since_ms: 7.0,
            us_per_ms: 100.0,
            until: SimTime(900),
        };
        for flight in &flights {
            let look = look(&mut plan, flight);
            plan.put(look, flight, 5, None);
        }
        let (_, moves) = plan.take(5, pace);
        assert_eq!(moves[..HEAD], [7.0, 5.0, 100.0, 900.0]);
        assert_eq!(moves.len(), HEAD + flights.len() * LEG);
        assert_eq!(moves[HEAD + LEG - 1], f64::INFINITY);
        assert_eq!(plan.take(5, pace).1.len(), HEAD);
    }

    #[test]
    fn the_worker_gets_the_baseline_of_the_element_in_half_pixels() {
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
    fn lengths_are_written_to_a_hundredth() {
        let written = [0.0, -0.004, 1.0, 1.5, -12.345, 0.07].map(number);
        assert_eq!(written, ["0", "0", "1", "1.50", "-12.35", "0.07"]);
    }
}
