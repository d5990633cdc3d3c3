//! Wire routing: the curve between two places (nodes or clients) on the stage, which their wire and their messages follow.
//!
//! A route is a quadratic Bézier curve, so only its control point, the *bend*, has to be chosen. The search gives each of a list
//! of candidate bends a cost for the obstacles that its curve crosses, and takes the cheapest. The *stage* is the picture of
//! nodes and clients. A message is drawn as a small badge, its *chip*. In a *fan*, the wires from the leader spread out to a
//! straight line of followers. *Slots* are the boxes at the leader that fill as replicas acknowledge a write.

use replication::primitives::ids::{NodeId, Place};
use run_index::Message;

use super::{Layout, is_phone};
use crate::shapes::geometry::{Curve, Point, Rect, length};

/// At how many points a curve is checked for obstacles.
const SAMPLES: u8 = 40;
/// How many [ranks](Layout::rank) there are for nodes, and for all places.
const NODES_MAX: usize = 16;
const PLACES_MAX: usize = 28;
/// The cost of a pixel of wire that runs through an obstacle, and of one where only a message on it would touch the obstacle.
const CROSSING_COST: f64 = 12.0;
const GRAZING_COST: f64 = 0.7;
/// The cost of not taking the preferred bend.
const ALTERNATIVE_COST: f64 = 20.0;
/// The cost of a wire between close neighbours that has no room for a message.
const CRAMPED_COST: f64 = 200.0;
/// From this stage width on, a column of followers is so far away that their wires pass below the leader's slots.
const FAN_WIDTH_MIN: f64 = 1000.0;
/// Candidate bends, as shares of the horizontal and the vertical way from the start to the end.
#[rustfmt::skip]
const BENDS: [(f64, f64); 13] = [
    (0.5, 0.5), (0.5, 0.75), (0.5, 0.25), (0.25, 0.75), (0.75, 0.25), (0.0, 1.0), (0.0, 0.5), (1.0, 0.5),
    (0.25, 1.0), (0.5, 0.0), (1.0, 0.0), (0.0, 0.8), (1.0, 0.2),
];

/// A body, a text or another wire that a wire should not cross.
struct Obstacle {
    area: Rect,
    /// The larger area in which a message on the wire would touch it.
    surroundings: Rect,
}

impl Layout {
    /// Returns the curve from one place to another, or `None` if either is not drawn. The way back is the same curve, reversed.
    pub fn route(&self, from: Place, to: Place) -> Option<Curve> {
        if self.rank(from) > self.rank(to) {
            return self.route(to, from).map(Curve::reversed);
        }
        let index = self.rank(from) * PLACES_MAX + self.rank(to);
        let cache = &self.route_cache;
        cache.borrow_mut().resize(PLACES_MAX * PLACES_MAX, None);
        let cached = *cache.borrow().get(index)?;
        let route = cached.or_else(|| self.cheapest_route(from, to));
        cache.borrow_mut()[index] = route;
        route
    }

    /// Numbers the places: first the clients, then the proxy or the managers, then the replicas. Wires fan out from the lower rank.
    pub(crate) fn rank(&self, place: Place) -> usize {
        match place {
            Place::Client(client) => usize::from(client.0),
            Place::Node(node) => {
                // By ID, the replicas come first. This rotates the IDs so that they come last.
                let rank_among_nodes =
                    (usize::from(node.0) + NODES_MAX - self.spec.replicas) % NODES_MAX;
                let client_ranks = PLACES_MAX - NODES_MAX;
                client_ranks + rank_among_nodes
            }
        }
    }

    /// Returns the places between which a message is drawn. A proxy that is not drawn is replaced by the client that it works for.
    /// Returns `None` if both ends are then the same.
    pub(crate) fn endpoints(&self, message: &Message) -> Option<(Place, Place)> {
        let drawn = |place: Place| match self.body(place) {
            Some(_) => Some(place),
            None => Some(Place::Client(message.carries.op?.client)),
        };
        let (from, to) = (drawn(message.from)?, drawn(message.to)?);
        (from != to).then_some((from, to))
    }

    fn cheapest_route(&self, from: Place, to: Place) -> Option<Curve> {
        let (from_body, to_body) = (self.body(from)?, self.body(to)?);
        let (start, end) = (from_body.centre(), to_body.centre());
        let (dx, dy) = (end.x - start.x, end.y - start.y);
        let (obstacles, half_chip) = (self.obstacles(from, to), self.chip_half_size());
        let is_in_fan = self.is_in_fan(from, to);
        // Between close neighbours in a row, a wire has to arch until a message has room on it.
        let separates = |region: &Rect| region.contains(start) != region.contains(end);
        let must_arch = dy == 0.0
            && !self.spec.is_chain
            && !self.regions.iter().any(separates)
            && to_body.gap(from_body) < 1.5 * half_chip.x;

        let preferred = self.preferred_bend(from, to, start, to_body);
        let bends = std::iter::once(preferred).chain(self.alternative_bends(start, end));
        let (mut best_cost, mut best) = (f64::MAX, None);
        for (index, control) in bends.enumerate() {
            // Earlier candidates are simpler, so each one starts at a higher cost.
            let mut cost = match index {
                0 => 0.0,
                _ => ALTERNATIVE_COST + index as f64,
            };
            // A wire in a fan takes the first possible bend.
            if cost >= best_cost || (is_in_fan && best.is_some()) {
                break;
            }
            if from_body.contains(control) || to_body.contains(control) {
                continue;
            }
            let untrimmed = Curve {
                from: self.exit_point(from, from_body, control),
                control,
                to: self.exit_point(to, to_body, control),
            };
            // A wire that meets the name of one of its endpoints stops there.
            let start_trim = self.share_up_to_name(from, untrimmed);
            let end_trim = self.share_up_to_name(to, untrimmed.reversed());
            let curve = untrimmed.between(start_trim, 1.0 - end_trim);

            // Each pixel that is trimmed off has a cost, and so has each pixel of detour.
            let curve_length = start.distance(control) + control.distance(end);
            let starts_at_client = matches!(from, Place::Client(_));
            cost += if starts_at_client { 1.5 } else { 0.2 } * start_trim * curve_length;
            cost += 0.2 * end_trim * curve_length;
            cost += 0.1 * (curve_length - length(dx, dy));
            let arch_h = (curve.at(0.5).y - start.y).abs();
            if must_arch && arch_h < 0.5 * from_body.h + half_chip.y {
                cost += CRAMPED_COST;
            }
            cost += self.obstacle_cost(curve, &obstacles, best_cost - cost);
            if cost < best_cost {
                (best_cost, best) = (cost, Some(curve));
            }
        }
        best
    }

    /// Returns the bend that a wire from `start` to `to_body` takes if nothing is in its way.
    fn preferred_bend(&self, from: Place, to: Place, start: Point, to_body: Rect) -> Point {
        let end = to_body.centre();
        let (dx, dy) = (end.x - start.x, end.y - start.y);
        let along = |x_share: f64, y_share: f64| start.moved(x_share * dx, y_share * dy);
        let middle = along(0.5, 0.5);
        let has_notes_beside =
            matches!(to, Place::Node(node) if self.nodes[usize::from(node.0)].has_notes_beside);
        if self.is_top_down && !has_notes_beside && self.is_leader_on_phone(from) {
            along(0.85, 0.55)
        } else if self.is_top_down || !has_notes_beside {
            middle
        } else if self.is_leader_on_phone(from) {
            // The leader's wires leave room for those of the clients above and below it.
            along(0.5, if self.spec.replicas > 4 { 0.27 } else { 0.45 })
        } else if self.is_in_fan(from, to) {
            // The wires leave at a flat angle, so that they all pass below the slots.
            along(0.75, 0.87)
        } else if dx == 0.0 {
            middle
        } else {
            Point::new(middle.x.min(to_body.x - 0.5 * to_body.w), end.y)
        }
    }

    /// Returns the other candidate bends for a wire between two points, in order of preference.
    fn alternative_bends(&self, start: Point, end: Point) -> impl Iterator<Item = Point> {
        let (dx, dy) = (end.x - start.x, end.y - start.y);
        let along = move |(x_share, y_share): (f64, f64)| start.moved(x_share * dx, y_share * dy);
        // In a top-down layout, wide arcs lead around the leader.
        let arc_widths: &[f64] = if self.is_top_down {
            &[0.5, 0.7, 0.85, 1.0]
        } else {
            &[]
        };
        let side = if end.x < self.stage.centre().x {
            -1.0
        } else {
            1.0
        };
        let arcs = arc_widths.iter().flat_map(move |arc_width| {
            let x = self.stage.w * (0.5 + side * arc_width);
            [0.45, 0.3, 0.15].map(|y_share| Point::new(x, start.y + y_share * dy))
        });
        // Detours lead further and further to both sides of the straight line.
        let step = 70.0 * self.sizes.scale / length(dx, dy).max(1.0);
        let offsets = [1.0, -1.0, 2.0, -2.0, 3.2, -3.2, 4.6, -4.6].into_iter();
        let detours = offsets.flat_map(move |offset: f64| {
            [0.5, 0.9, 0.1].map(|t| along((t, t)).moved(-dy * step * offset, dx * step * offset))
        });
        arcs.chain(BENDS.map(along)).chain(detours)
    }

    /// Returns the share of a curve from `place` after which it has left that place's name. It is 0 if the curve misses the name.
    fn share_up_to_name(&self, place: Place, curve: Curve) -> f64 {
        const SHARE_MAX: f64 = 0.48;
        let name = self.name_rect(place).grown(2.0);
        let mut shares = (0..SAMPLES).map(|i| SHARE_MAX * f64::from(i) / f64::from(SAMPLES));
        let last_inside = shares.rfind(|t| name.contains(curve.at(*t)));
        last_inside.map_or(0.0, |t| t + SHARE_MAX / f64::from(SAMPLES))
    }

    /// Returns the cost of the obstacles along a curve, and of leaving the stage. It stops counting at `limit`.
    fn obstacle_cost(&self, curve: Curve, obstacles: &[Obstacle], limit: f64) -> f64 {
        let hull =
            Rect::spanning(curve.from, curve.to).union(Rect::around(curve.control, 0.0, 0.0));
        let is_near = |obstacle: &&Obstacle| obstacle.surroundings.overlaps(hull);
        let nearby: Vec<_> = obstacles.iter().filter(is_near).collect();
        let (mut cost, mut previous) = (0.0, curve.from);
        for i in 1..=SAMPLES {
            let point = curve.at(f64::from(i) / f64::from(SAMPLES));
            let mut cost_per_px = if self.stage.contains(point) {
                0.0
            } else {
                CROSSING_COST
            };
            for obstacle in &nearby {
                if obstacle.surroundings.contains(point) {
                    let crosses = obstacle.area.contains(point);
                    cost_per_px =
                        cost_per_px.max(if crosses { CROSSING_COST } else { GRAZING_COST });
                }
            }
            cost += cost_per_px * point.distance(previous);
            previous = point;
            if cost >= limit {
                break;
            }
        }
        cost
    }

    /// Whether a wire is one of many from the leader to a line of followers. They all have one shape, or they would cross.
    fn is_in_fan(&self, from: Place, to: Place) -> bool {
        let followers = &self.nodes[1..self.spec.replicas];
        let [first, _, _, .., last] = followers else {
            return false;
        };
        let is_line = if self.is_top_down {
            first.body.y == last.body.y
        } else {
            self.stage.w >= FAN_WIDTH_MIN
                && followers.iter().all(|node| node.body.x == first.body.x)
        };
        is_line
            && self.single_leader() == Some(from)
            && matches!(to, Place::Node(node) if usize::from(node.0) < self.spec.replicas)
    }

    fn is_leader_on_phone(&self, place: Place) -> bool {
        self.single_leader() == Some(place) && is_phone(self.stage.w)
    }

    /// The initial leader, if the wires of all followers fan out from it.
    fn single_leader(&self) -> Option<Place> {
        let has_one = !self.spec.is_leaderless && !self.spec.is_chain && self.regions.is_empty();
        has_one.then_some(Place::Node(NodeId(0)))
    }

    /// Returns what a wire between two places should not cross.
    fn obstacles(&self, from: Place, to: Place) -> Vec<Obstacle> {
        let (sizes, half_chip) = (&self.sizes, self.chip_half_size());
        let mut obstacles = Vec::new();
        let mut add = |area, surroundings| obstacles.push(Obstacle { area, surroundings });
        for place in self.places() {
            // A wire may touch the bodies and names of its own endpoints. Messages begin and end clear of their other parts.
            let is_endpoint = place == from || place == to;
            let footprint @ [_body, _name, other_parts @ ..] = &self.footprint(place);
            let parts: &[Rect] = if is_endpoint { other_parts } else { footprint };
            for &part in parts.iter().filter(|part| part.h > 0.0) {
                let padded = part.inset(-0.7 * half_chip.x, -0.8 * half_chip.y);
                let surroundings = if is_endpoint { part } else { padded };
                add(part.grown(2.0), surroundings.grown(2.0));
            }
        }
        for region in &self.regions {
            let name = Rect::new(
                region.x,
                region.y,
                8.0 * sizes.small_font,
                sizes.line_h + sizes.gap,
            );
            add(name, name);
        }
        add(self.quorum_bars, self.quorum_bars);
        // A client's wire crosses the leader's wires only if it has to. Beside a column on a phone, one to a follower always has to.
        let is_phone_column = is_phone(self.stage.w) && !self.is_top_down;
        if let Place::Client(_) = from
            && let Some(leader) = self.single_leader()
            && (to == leader) == is_phone_column
        {
            // The wider a wire counts, the longer the detour that is worth it.
            let width = if self.is_top_down { 8.0 } else { 2.0 };
            let outermost = [1, self.spec.replicas - 1].map(|node| Place::Node(NodeId(node as u8)));
            let is_to_inner_node = to != leader && !outermost.contains(&to);
            for follower in outermost {
                if follower != to
                    && !is_to_inner_node
                    && let Some(wire) = self.route(leader, follower)
                {
                    for piece in wire.segment_bounds(SAMPLES) {
                        add(piece.grown(width), piece.grown(width + 2.0));
                    }
                }
            }
        }
        obstacles
    }

    /// Returns where the line from the centre of a place's `body` to a point leaves that body.
    fn exit_point(&self, place: Place, body: Rect, towards: Point) -> Point {
        let centre = body.centre();
        let (dx, dy) = (towards.x - centre.x, towards.y - centre.y);
        let body = body.grown(0.3 * self.sizes.gap);
        // In a close row, a wire that ended at a corner would seem to lead to the neighbour.
        if self.is_top_down
            && towards.y < body.y
            && self.is_in_fan(Place::Node(NodeId(0)), place)
            && !self.is_leader_on_phone(place)
        {
            return Point::new(centre.x, body.y);
        }
        let scale = match place {
            Place::Client(_) => body.w / length(dx, dy),
            Place::Node(_) => (body.w / dx.abs()).min(body.h / dy.abs()),
        };
        centre.moved(0.5 * scale * dx, 0.5 * scale * dy)
    }
}
