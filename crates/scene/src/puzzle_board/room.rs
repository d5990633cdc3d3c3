//! Finds a place for each piece: near what it belongs to, where it covers no other piece and nothing that is written.

use replication::explore::game::Move;

use super::card::ARROW;
use crate::shapes::geometry::{Curve, Point, Rect, length};
use crate::shapes::shape::Shape;
use crate::stage::Stage;

/// The least width and height of what is tapped.
pub const FINGER: f64 = 42.0;
/// The room between a piece and the edges of the stage.
const MARGIN: f64 = 4.0;
/// The height of a crown, which has no bounds of its own.
const CROWN: f64 = 14.0;
/// How far from its wire or its owner a piece may be, and the distance between the places that are tried.
const REACH: f64 = 156.0;
const STEP: f64 = 12.0;

/// What is bad about a place is counted in pixels of distance. This is what a covered square pixel costs: of another piece,
/// of the room around that, and of the stage.
const PIECE_COST: f64 = 100.0;
const CLOSE_COST: f64 = 0.1;
const DRAWN_COST: f64 = 1.0;
/// What it costs to lie on a wire that the piece does not belong to, and to leave the place that it had.
const WIRE_COST: f64 = 25.0;
const MOVING_COST: f64 = 60.0;
/// What it costs to hide where another wire ends.
const END_COST: f64 = 100.0;

/// A place for the middle of a piece, and how far that is from the best one.
#[derive(Clone, Copy)]
pub struct Spot {
    at: Point,
    cost: f64,
}

impl Spot {
    /// A spot that is better than those beside a body.
    pub fn usual(at: Point) -> Spot {
        let cost = -WIRE_COST;
        Spot { at, cost }
    }
}

/// What is on a board so far.
pub struct Room {
    stage: Rect,
    drawn: Vec<Rect>,
    /// The middle of each wire between replicas that a message may take. It would wait there.
    middles: Vec<Point>,
    /// The wires that are drawn.
    wires: Vec<Curve>,
    pieces: Vec<(Move, Rect)>,
}

impl Room {
    /// A stage with some more wires, and without pieces.
    pub fn on(stage: &Stage, guides: impl Iterator<Item = Curve>) -> Room {
        let shapes = stage.actors().flat_map(|actor| &actor.shapes);
        let shapes = shapes.chain(&stage.signs).filter_map(Shape::bounds);
        let has_crown = |class: &str| class.contains("crowned") || class.contains("deposed");
        let crowned = stage.nodes.iter().filter(|it| has_crown(&it.class));
        let crowns = crowned.map(|it| {
            let top = Point::new(it.rect.centre().x, it.rect.y);
            Rect::around(top, 2.0 * CROWN, 2.0 * CROWN)
        });
        let bodies = stage.actors().map(|it| it.rect);
        let pairs = stage.nodes.iter().enumerate().flat_map(|(place, to)| {
            let others = stage.nodes[..place].iter();
            others.map(|from| (from.place, to.place))
        });
        let routes = pairs.filter_map(|(from, to)| stage.layout.route(from, to));
        let mut drawn: Vec<Rect> = Vec::new();
        for rect in bodies.chain(crowns).chain(shapes).map(|it| it.grown(3.0)) {
            if !drawn.iter().any(|it| it.holds(rect)) {
                drawn.push(rect);
            }
        }
        Room {
            stage: Rect::new(0.0, 0.0, stage.width, stage.height).grown(-MARGIN),
            drawn,
            middles: routes.map(|it| it.at(0.5)).collect(),
            wires: stage
                .wires
                .iter()
                .map(|it| it.curve)
                .chain(guides)
                .collect(),
            pieces: Vec::new(),
        }
    }

    /// Notes the place that a piece had.
    pub fn keep(&mut self, does: Move, rect: Rect) {
        self.pieces.push((does, rect));
    }

    /// The place of a piece that has one.
    pub fn of(&self, does: Move) -> Option<Rect> {
        Some(self.pieces.iter().find(|(it, _)| *it == does)?.1)
    }

    /// Gives a piece of this size the best of `spots`, or the place that it had.
    pub fn place(&mut self, does: Move, size: Rect, spots: &[Spot]) -> Rect {
        let kept = self.of(does).map(|it| Spot {
            at: it.centre(),
            cost: -MOVING_COST,
        });
        self.pieces.retain(|(it, _)| *it != does);
        let inside = self.stage.inset(0.5 * size.w, 0.5 * size.h);
        let mut best = (f64::INFINITY, size);
        for spot in kept.iter().chain(spots) {
            if spot.cost >= best.0 {
                continue;
            }
            let at = inside.closest(spot.at);
            let rect = Rect::around(at, size.w, size.h);
            let pieces = self.pieces.iter().map(|(_, it)| {
                PIECE_COST * shared(rect, *it) + CLOSE_COST * shared(rect.grown(ARROW), *it)
            });
            let drawn = self.drawn.iter().map(|it| DRAWN_COST * shared(rect, *it));
            let cost = spot.cost + at.distance(spot.at) + pieces.chain(drawn).sum::<f64>();
            if cost < best.0 {
                best = (cost, rect);
            }
        }
        self.keep(does, best.1);
        best.1
    }

    /// Spots for a piece of this size on a wire, best in its middle, and beside it.
    pub fn along(&self, wire: &Curve, size: Rect) -> Vec<Spot> {
        let is_other = |it: &&Curve| **it != *wire && it.reversed() != *wire;
        let others = points(self.wires.iter().filter(is_other));
        let ends = self.wires.iter().filter(is_other);
        let ends = Vec::from_iter(ends.flat_map(|it| [it.at(0.1), it.at(0.9)]));
        let mut spots = Vec::new();
        for aside in outwards(REACH) {
            for ahead in outwards(8.0 * STEP) {
                let on = wire.at(0.5 + ahead / (18.0 * STEP));
                let (dx, dy) = heading(wire, on);
                let at = on.moved(-dy * aside, dx * aside);
                let is_across = others.iter().any(|it| it.distance(at) < 0.4 * FINGER);
                let across = if is_across { WIRE_COST } else { 0.0 };
                let rect = Rect::around(at, size.w, size.h);
                let hiding = END_COST * f64::from(ends.iter().any(|it| rect.contains(*it)));
                let cost = 1.5 * aside.abs() + 0.15 * ahead.abs() + across + hiding;
                spots.push(Spot { at, cost });
            }
        }
        spots
    }

    /// Spots for a piece of this size beside a body, best where no message will want to be.
    pub fn beside(&self, body: Rect, size: Rect) -> Vec<Spot> {
        let wires = points(self.wires.iter());
        let mut spots = Vec::new();
        for dy in outwards(REACH) {
            for dx in outwards(REACH) {
                let at = body.centre().moved(dx, dy);
                let rect = Rect::around(at, size.w, size.h);
                let on_wires = wires.iter().filter(|it| rect.contains(**it)).count();
                let in_the_way = (self.middles.iter()).any(|it| rect.grown(FINGER).contains(*it));
                let wires = WIRE_COST * (on_wires as f64 + f64::from(in_the_way));
                let cost = rect.gap(body).max(0.0) + 0.1 * length(dx, dy) + wires;
                spots.push(Spot { at, cost });
            }
        }
        spots
    }
}

/// 0, and then steps to both sides, up to `most`.
fn outwards(most: f64) -> impl Iterator<Item = f64> {
    let steps = (1..=(most / STEP) as u8).map(|it| f64::from(it) * STEP);
    std::iter::once(0.0).chain(steps.flat_map(|it| [it, -it]))
}

/// Some points of each curve.
fn points<'a>(curves: impl Iterator<Item = &'a Curve>) -> Vec<Point> {
    let of = |curve: &'a Curve| (1..10).map(|step| curve.at(f64::from(step) / 10.0));
    curves.flat_map(of).collect()
}

/// The area that two rectangles share.
fn shared(one: Rect, other: Rect) -> f64 {
    let both = one.within(other);
    both.w.max(0.0) * both.h.max(0.0)
}

/// The direction in which something at this place goes on to the end of a curve. Its length is 1.
pub fn heading(curve: &Curve, from: Point) -> (f64, f64) {
    let left = (from.distance(curve.to) / curve.from.distance(curve.to).max(1.0)).min(1.0);
    let (here, ahead) = (curve.at(0.98 - left * 0.98), curve.at(1.0 - left * 0.98));
    let (dx, dy) = (ahead.x - here.x, ahead.y - here.y);
    let length = length(dx, dy).max(f64::EPSILON);
    (dx / length, dy / length)
}
