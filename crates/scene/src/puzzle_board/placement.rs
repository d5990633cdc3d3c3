//! Positions the pieces (cards to tap) on a puzzle's board: near their wire or owner, where they cover no other piece and no text.
//!
//! This is a greedy search. Each piece in turn gets a grid of candidate [`Spot`]s, and takes the one with the lowest cost. All
//! costs are in pixels of distance from the ideal position. The *stage* is the picture of nodes and clients, and a *wire* is a
//! line between two of them. A piece is identified by its `Move`.

use replication::explore::game::Move;

use super::card::{ARROW_LENGTH, CARD_SIDE_MIN};
use crate::shapes::geometry::{Curve, Point, Rect, length};
use crate::shapes::shape::Shape;
use crate::stage::Stage;

/// The space between a piece and the edges of the stage.
const MARGIN: f64 = 4.0;
/// The height of a leader's crown, which is a path and so has no bounds of its own.
const CROWN_HEIGHT: f64 = 14.0;
/// How far from its wire or its owner a piece may be.
const DISTANCE_MAX: f64 = 156.0;
/// The distance between neighbouring spots.
const GRID_STEP: f64 = 12.0;

/// The cost of covering one square pixel: of another piece, of the space around it, and of an obstacle.
const PIECE_OVERLAP_COST: f64 = 100.0;
const PIECE_MARGIN_COST: f64 = 0.1;
const OBSTACLE_OVERLAP_COST: f64 = 1.0;
/// The cost of lying on a wire that the piece does not belong to.
const WIRE_COST: f64 = 25.0;
/// The cost of hiding the end of another wire.
const WIRE_END_COST: f64 = 100.0;
/// The cost of leaving the position that the piece had on the previous board.
const MOVING_COST: f64 = 60.0;

/// A candidate position for the centre of a piece, with its cost before overlaps are counted.
#[derive(Clone, Copy)]
pub struct Spot {
    centre: Point,
    cost: f64,
}

impl Spot {
    /// Returns a spot that is cheaper than any from [`Placer::spots_beside`].
    pub fn preferred(centre: Point) -> Spot {
        let cost = -WIRE_COST;
        Spot { centre, cost }
    }
}

/// What is on a board so far, which the next piece has to avoid.
pub struct Placer {
    bounds: Rect,
    /// The bodies, crowns and texts of the stage.
    obstacles: Vec<Rect>,
    /// The midpoint of each route between two nodes, drawn or not. A message would wait there.
    route_midpoints: Vec<Point>,
    /// The wires that are drawn.
    wires: Vec<Curve>,
    /// The rectangle of each piece, by its move.
    pieces: Vec<(Move, Rect)>,
}

impl Placer {
    /// Starts with a stage and its `extra_wires`, without pieces.
    pub fn new(stage: &Stage, extra_wires: impl Iterator<Item = Curve>) -> Placer {
        let bodies = stage.actors().map(|actor| actor.rect);
        let has_crown = |class: &str| class.contains("crowned") || class.contains("deposed");
        let crowned = stage.nodes.iter().filter(|node| has_crown(&node.class));
        let crowns = crowned.map(|node| {
            let top = Point::new(node.rect.centre().x, node.rect.y);
            Rect::around(top, 2.0 * CROWN_HEIGHT, 2.0 * CROWN_HEIGHT)
        });
        let shapes = stage.actors().flat_map(|actor| &actor.shapes);
        let shapes = shapes.chain(&stage.signs).filter_map(Shape::bounds);
        let mut obstacles: Vec<Rect> = Vec::new();
        for rect in bodies.chain(crowns).chain(shapes) {
            let padded = rect.grown(3.0);
            if !obstacles.iter().any(|known| known.contains_rect(padded)) {
                obstacles.push(padded);
            }
        }
        let routes = stage.nodes.iter().enumerate().flat_map(|(index, to)| {
            let earlier = stage.nodes[..index].iter();
            earlier.filter_map(|from| stage.layout.route(from.place, to.place))
        });
        let wires = stage.wires.iter().map(|wire| wire.curve);
        Placer {
            bounds: Rect::new(0.0, 0.0, stage.width, stage.height).grown(-MARGIN),
            obstacles,
            route_midpoints: routes.map(|route| route.at(0.5)).collect(),
            wires: wires.chain(extra_wires).collect(),
            pieces: Vec::new(),
        }
    }

    /// Records the rectangle of the piece for a move.
    pub fn remember(&mut self, action: Move, rect: Rect) {
        self.pieces.push((action, rect));
    }

    /// Returns the rectangle of the piece for a move, if it has one.
    pub fn rect_of(&self, action: Move) -> Option<Rect> {
        let (_, rect) = self.pieces.iter().find(|(other, _)| *other == action)?;
        Some(*rect)
    }

    /// Puts a piece of the size of `card` at the cheapest of `spots` and its previous position. Returns its rectangle.
    pub fn place(&mut self, action: Move, card: Rect, spots: &[Spot]) -> Rect {
        let previous = self.rect_of(action).map(|rect| Spot {
            centre: rect.centre(),
            // Staying gets a bonus, which is the same as a cost for all other spots.
            cost: -MOVING_COST,
        });
        self.pieces.retain(|(other, _)| *other != action);
        let allowed_centres = self.bounds.inset(0.5 * card.w, 0.5 * card.h);
        let (mut best_cost, mut best) = (f64::INFINITY, card);
        for spot in previous.iter().chain(spots) {
            if spot.cost >= best_cost {
                continue;
            }
            let centre = allowed_centres.closest_point(spot.centre);
            let rect = Rect::around(centre, card.w, card.h);
            let piece_costs = self.pieces.iter().map(|(_, piece)| {
                PIECE_OVERLAP_COST * overlap_area(rect, *piece)
                    + PIECE_MARGIN_COST * overlap_area(rect.grown(ARROW_LENGTH), *piece)
            });
            let obstacle_cost =
                |obstacle: &Rect| OBSTACLE_OVERLAP_COST * overlap_area(rect, *obstacle);
            let overlap_costs = piece_costs.chain(self.obstacles.iter().map(obstacle_cost));
            let cost = spot.cost + centre.distance(spot.centre) + overlap_costs.sum::<f64>();
            if cost < best_cost {
                (best_cost, best) = (cost, rect);
            }
        }
        self.remember(action, best);
        best
    }

    /// Returns spots for a piece of the size of `card` on a wire and beside it. The middle of the wire is cheapest.
    pub fn spots_along(&self, wire: &Curve, card: Rect) -> Vec<Spot> {
        let is_other = |other: &&Curve| **other != *wire && other.reversed() != *wire;
        let other_wires = self.wires.iter().filter(is_other);
        let other_points = sample_points(other_wires.clone());
        let other_ends =
            Vec::from_iter(other_wires.flat_map(|other| [other.at(0.1), other.at(0.9)]));
        let mut spots = Vec::new();
        for sideways in grid_offsets(DISTANCE_MAX) {
            for forwards in grid_offsets(8.0 * GRID_STEP) {
                // `at` takes a fraction of the wire's length, so the grid covers it from 1/18 to 17/18.
                let on_wire = wire.at(0.5 + forwards / (18.0 * GRID_STEP));
                // The direction of the wire there. `sideways` is at a right angle to it.
                let (dx, dy) = heading(wire, on_wire);
                let centre = on_wire.moved(-dy * sideways, dx * sideways);
                let rect = Rect::around(centre, card.w, card.h);
                let is_close = |point: &Point| point.distance(centre) < 0.4 * CARD_SIDE_MIN;
                let cost = 1.5 * sideways.abs()
                    + 0.15 * forwards.abs()
                    + WIRE_COST * f64::from(other_points.iter().any(is_close))
                    + WIRE_END_COST * f64::from(other_ends.iter().any(|end| rect.contains(*end)));
                spots.push(Spot { centre, cost });
            }
        }
        spots
    }

    /// Returns spots for a piece of the size of `card` around its `owner`. Those where no message will wait are cheapest.
    pub fn spots_beside(&self, owner: Rect, card: Rect) -> Vec<Spot> {
        let wire_points = sample_points(self.wires.iter());
        let mut spots = Vec::new();
        for dy in grid_offsets(DISTANCE_MAX) {
            for dx in grid_offsets(DISTANCE_MAX) {
                let centre = owner.centre().moved(dx, dy);
                let rect = Rect::around(centre, card.w, card.h);
                let covered = wire_points.iter().filter(|point| rect.contains(**point));
                let is_close = |point: &Point| rect.grown(CARD_SIDE_MIN).contains(*point);
                let blocks_message = self.route_midpoints.iter().any(is_close);
                let wire_cost = WIRE_COST * (covered.count() as f64 + f64::from(blocks_message));
                let cost = rect.gap(owner).max(0.0) + 0.1 * length(dx, dy) + wire_cost;
                spots.push(Spot { centre, cost });
            }
        }
        spots
    }
}

/// Returns 0, and then the multiples of [`GRID_STEP`] on both sides, up to `max`.
fn grid_offsets(max: f64) -> impl Iterator<Item = f64> {
    let offsets = (1..=(max / GRID_STEP) as u8).map(|step| f64::from(step) * GRID_STEP);
    std::iter::once(0.0).chain(offsets.flat_map(|offset| [offset, -offset]))
}

fn sample_points<'a>(curves: impl Iterator<Item = &'a Curve>) -> Vec<Point> {
    let samples = |curve: &'a Curve| (1..10).map(|step| curve.at(f64::from(step) / 10.0));
    curves.flat_map(samples).collect()
}

fn overlap_area(a: Rect, b: Rect) -> f64 {
    let overlap = a.intersection(b);
    overlap.w.max(0.0) * overlap.h.max(0.0)
}

/// Returns the unit vector of the direction in which something at `from` moves on towards the end of a curve.
pub fn heading(curve: &Curve, from: Point) -> (f64, f64) {
    let share_left = (from.distance(curve.to) / curve.from.distance(curve.to).max(1.0)).min(1.0);
    let [here, ahead] = [0.98, 1.0].map(|t| curve.at(t - share_left * 0.98));
    let (dx, dy) = (ahead.x - here.x, ahead.y - here.y);
    let length = length(dx, dy).max(f64::EPSILON);
    (dx / length, dy / length)
}
