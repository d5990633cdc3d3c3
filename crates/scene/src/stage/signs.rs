//! What is written above everything else, each sign in a place where it covers nothing.

use super::pen::Pen;
use super::picture::Actor;
use crate::layout::Layout;
use crate::picture::geometry::{Point, Rect};
use crate::picture::shape::Shape;

/// The signs so far, and the room that is left.
pub(super) struct Signs<'a> {
    pub pen: Pen<'a>,
    stage: Rect,
    taken: Vec<Rect>,
}

impl<'a> Signs<'a> {
    /// No signs yet, on a stage with these nodes and people.
    pub fn among(layout: &'a Layout, actors: [&[Actor]; 2]) -> Self {
        let mut taken: Vec<Rect> = layout.people.iter().map(|seat| seat.buttons).collect();
        for actor in actors.into_iter().flatten() {
            taken.push(actor.rect);
            taken.extend(actor.shapes.iter().filter_map(Shape::bounds));
        }
        Signs {
            pen: Pen::new(&layout.metrics),
            stage: layout.stage,
            taken,
        }
    }

    /// Keeps later signs away from a place.
    pub fn reserve(&mut self, at: Rect) {
        self.taken.push(at);
    }

    /// Whether a place is on the stage, and nothing is there.
    pub fn is_free(&self, at: Rect) -> bool {
        self.stage.holds(at) && !self.taken.iter().any(|other| other.overlaps(at))
    }

    /// Takes a place if it is free.
    pub fn take(&mut self, at: Rect) -> bool {
        let is_free = self.is_free(at);
        if is_free {
            self.reserve(at);
        }
        is_free
    }

    /// Takes the free place that is nearest to this one, if there is one close by.
    pub fn take_near(&mut self, wish: Rect) -> Option<Rect> {
        const STEPS: i32 = 10;
        let Point { x, y } = wish.centre();
        for far in 0..=STEPS {
            for dx in -far..=far {
                let dy = far - dx.abs();
                for dy in [dy, -dy] {
                    let at = Point::new(
                        x + f64::from(dx) * 0.25 * wish.w,
                        y + f64::from(dy) * 0.5 * wish.h,
                    );
                    let at = Rect::around(at, wish.w, wish.h);
                    if self.take(at) {
                        return Some(at);
                    }
                }
            }
        }
        None
    }
}
