//! Encodes playing live traffic (the playground's continuous workload) for the worker that draws it, `web/js/page/chips.js`.
//!
//! An update has the header of a [`paint_plan`](crate::paint_plan), no trajectories, and this JSON:
//!
//! | Field | Meaning |
//! |---|---|
//! | `styles` | The computed CSS of each new kind of shape. The worker appends them to those that it has |
//! | `ground` | A shape that covers the whole picture |
//! | `pictures` | For each picture, its index in the last update, or else its two layers: the scrolling one and the fixed one |
//! | `sprites` | The shapes of each kind of *chip*, which is a message between the icons |
//! | `steps` | Short stretches of time, in which everything moves in straight lines |
//!
//! A shape is `[[kind, geometry], style]`. In a layer, it may instead be an index into that layer of the picture that was sent before.
//! A step is `[from_us, until_us, picture, [scroll, scroll], chips]`, and a chip is `[sprite, [x, x], [y, y]]`. Each pair has the
//! values at the step's start and at its end.

use std::rc::Rc;

use replication::primitives::time::SimTime;
use scene::shapes::geometry::Rect;
use scene::traffic::{Chip, Picture};
use scene::{Form, Shape};
use serde_json::{Value, json};

use crate::clock::Pace;
use crate::paint_plan::{PlanUpdate, header, shape_to_json};
use crate::shape_diff::predecessors;
use crate::traffic_pictures::TimedPicture;

/// The longest step, in wall time. A chip follows its arc in straight pieces of this length.
const STEP_MS: f64 = 40.0;

/// Returns the computed CSS of a shape.
pub type ReadStyle<'a> = &'a dyn Fn(&Shape) -> Value;

/// Mirrors what the worker has, so that nothing is sent twice.
#[derive(Default)]
pub struct TrafficPlan {
    /// A shape for each of the worker's styles.
    styled: Vec<Shape>,
    unsent_styles: Vec<Value>,
    /// The pictures of the last update.
    pictures: Vec<Rc<Picture>>,
    /// The last picture whose layers were sent.
    newest: Option<Rc<Picture>>,
}

impl TrafficPlan {
    /// The update that plays `pictures` from `now` on, at `pace`.
    pub fn update(
        &mut self,
        pictures: &[TimedPicture],
        now: SimTime,
        pace: Pace,
        read_style: ReadStyle<'_>,
    ) -> PlanUpdate {
        let previous = std::mem::take(&mut self.pictures);
        let (mut encoded, mut sprites, mut steps) = (Vec::new(), Vec::new(), Vec::new());
        let step_us = ((STEP_MS * pace.us_per_ms) as u64).max(1);
        for (index, TimedPicture { from, picture }) in pictures.iter().enumerate() {
            encoded.push(
                match previous.iter().position(|old| Rc::ptr_eq(old, picture)) {
                    Some(known) => known.into(),
                    None => self.encode_layers(picture, read_style),
                },
            );
            self.pictures.push(Rc::clone(picture));
            let (mut start, end) = (
                now.max(*from),
                picture.expires_at.min(pace.until.after_us(1)),
            );
            while start < end {
                let next = start.after_us(step_us).min(end);
                let ends = [start, SimTime(next.0 - 1)];
                steps.push(encode_step(picture, index, ends, &mut sprites));
                start = next;
            }
        }
        let mut encode = |shape| self.encode_shape(shape, read_style);
        let sprites = sprites.into_iter();
        let sprites = Value::from_iter(
            sprites.map(|shapes| Value::from_iter(shapes.iter().map(&mut encode))),
        );
        let everything = Form::Rect(Rect::new(0.0, 0.0, 1e5, 1e5), 0.0);
        let ground = self.encode_shape(&Shape::new("picture-ground", everything), read_style);
        let styles = std::mem::take(&mut self.unsent_styles);
        let definitions = Value::from_iter([
            ("styles", styles.into()),
            ("ground", ground),
            ("pictures", encoded.into()),
            ("sprites", sprites),
            ("steps", steps.into()),
        ]);
        PlanUpdate {
            definitions: definitions.to_string(),
            buffer: header(now.0, pace),
        }
    }

    fn encode_layers(&mut self, picture: &Rc<Picture>, read_style: ReadStyle<'_>) -> Value {
        let before = self.newest.replace(Rc::clone(picture));
        let old_layers = before.as_deref().map(layers).unwrap_or_default();
        let encode_layer = |(old, new): (&Vec<&Shape>, Vec<&Shape>)| {
            let encode = |(shape, predecessor): (&&Shape, Option<usize>)| match predecessor {
                Some(index) if old[index] == *shape => index.into(),
                _ => self.encode_shape(shape, read_style),
            };
            Value::from_iter(new.iter().zip(predecessors(old, &new)).map(encode))
        };
        old_layers
            .iter()
            .zip(layers(picture))
            .map(encode_layer)
            .collect()
    }

    fn encode_shape(&mut self, shape: &Shape, read_style: ReadStyle<'_>) -> Value {
        // Style sheets select by class, and treat text differently from all other kinds.
        let is_text = |shape: &Shape| matches!(shape.form, Form::Text(..));
        let has_style =
            |other: &Shape| other.class == shape.class && is_text(other) == is_text(shape);
        let style = self.styled.iter().position(has_style).unwrap_or_else(|| {
            self.unsent_styles.push(read_style(shape));
            self.styled.push(shape.clone());
            self.styled.len() - 1
        });
        Value::from_iter([shape_to_json(shape), style.into()])
    }
}

/// The shapes that scroll, and those that don't.
fn layers(picture: &Picture) -> [Vec<&Shape>; 2] {
    let scrolling = picture.scrolling.iter().map(|mark| &mark.shape);
    let fixed = picture.fixed.iter().map(|mark| &mark.shape);
    [scrolling.collect(), fixed.chain(&picture.arcs).collect()]
}

/// Encodes the step between two times, and adds the shapes of its chips to `sprites` unless they are there.
fn encode_step<'a>(
    picture: &'a Picture,
    picture_index: usize,
    [from, until]: [SimTime; 2],
    sprites: &mut Vec<&'a [Shape]>,
) -> Value {
    let later_chips = picture.chips(until);
    let encode_chip = |chip: Chip<'a>| {
        let later = later_chips
            .iter()
            .find(|other| other.message == chip.message);
        let to = later.map_or(chip.at, |later| later.at);
        let known = sprites.iter().position(|shapes| *shapes == chip.shapes);
        let sprite = known.unwrap_or_else(|| {
            sprites.push(chip.shapes);
            sprites.len() - 1
        });
        json!([sprite, [chip.at.x, to.x], [chip.at.y, to.y]])
    };
    Value::from_iter([
        from.0.into(),
        until.0.into(),
        picture_index.into(),
        Value::from_iter([from, until].map(|at| picture.scroll_offset(at))),
        picture.chips(from).into_iter().map(encode_chip).collect(),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::traffic_pictures::TrafficPictures;
    use crate::traffic_pictures::tests::{START, pace, traffic, view};

    #[test]
    fn the_steps_stay_within_their_pictures_and_nothing_is_sent_twice() {
        let (mut pictures, mut plan) = (TrafficPictures::default(), TrafficPlan::default());
        let pace = pace(START, 1000);
        let ahead = pictures.update(&mut traffic(), view(), pace);
        let mut update = || -> Value {
            let update = plan.update(ahead, START, pace, &|shape| json!(shape.class));
            serde_json::from_str(&update.definitions).unwrap()
        };
        let first = update();
        let steps = first["steps"].as_array().unwrap();
        assert_eq!(steps[0][0], START.0);
        for step in steps {
            let [from_us, until_us, index] = [0, 1, 2].map(|field| step[field].as_u64().unwrap());
            let timed = &ahead[index as usize];
            assert!(timed.from.0 <= from_us && until_us < timed.picture.expires_at.0);
            assert!(until_us - from_us <= 40_000 && until_us <= pace.until.0);
        }
        let known_shapes = |picture: usize| {
            let scrolling = first["pictures"][picture][0].as_array().unwrap();
            let known = scrolling.iter().filter(|shape| shape.is_number());
            known.count() as f64 / scrolling.len() as f64
        };
        assert!(known_shapes(0) == 0.0 && known_shapes(1) > 0.8);
        let second = update();
        assert_eq!(second["pictures"], Value::from_iter(0..ahead.len()));
        assert_eq!(
            (&second["styles"], &second["steps"]),
            (&json!([]), &first["steps"])
        );
    }
}
