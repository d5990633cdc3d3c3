//! The curve between two places, which their wire and their messages follow.

use replication::primitives::ids::{NodeId, Place};
use run_index::Message;

use super::{Layout, is_phone};
use crate::shapes::geometry::{Curve, Point, Rect, length};

/// At how many points a curve is checked for things in its way.
const SAMPLES: u8 = 40;

/// How many numbers there are for nodes, and how many for all places.
const NODES_MAX: usize = 16;
const PLACES_MAX: usize = 28;

/// What a pixel of a wire costs where it runs through a text or a body, and where only its messages would touch one.
const THROUGH: f64 = 12.0;
const PAST: f64 = 0.7;

/// From this width on, a column of followers is so far away that their wires pass below the leader's slots.
const FAN_W: f64 = 1000.0;

impl Layout {
    /// The curve from one place to another. The way back is the same curve. `None` if one of them is not drawn.
    pub fn route(&self, from: Place, to: Place) -> Option<Curve> {
        if self.rank(from) > self.rank(to) {
            return self.route(to, from).map(Curve::reversed);
        }
        let number = self.rank(from) * PLACES_MAX + self.rank(to);
        self.routes
            .borrow_mut()
            .resize(PLACES_MAX * PLACES_MAX, None);
        let known = *self.routes.borrow().get(number)?;
        let route = known.or_else(|| self.clearest(from, to));
        self.routes.borrow_mut()[number] = route;
        route
    }

    /// Wires fan out from the place with the lower rank: from clients, from the proxy, and from the first leader.
    pub(crate) fn rank(&self, place: Place) -> usize {
        match place {
            Place::Client(client) => usize::from(client.0),
            Place::Node(node) => {
                let node = usize::from(node.0) + NODES_MAX - self.cast.replicas;
                PLACES_MAX - NODES_MAX + node % NODES_MAX
            }
        }
    }

    /// The places between which a message is drawn. A proxy that is not drawn is replaced by the client that it works
    /// for. `None` if nothing is left of the message's way.
    pub(crate) fn ends(&self, message: &Message) -> Option<(Place, Place)> {
        let drawn = |place: Place| match self.body(place) {
            Some(_) => Some(place),
            None => Some(Place::Client(message.carries.op?.client)),
        };
        let (from, to) = (drawn(message.from)?, drawn(message.to)?);
        (from != to).then_some((from, to))
    }

    /// The plainest of some curves that keeps clear of everything else, or else the one that passes least.
    fn clearest(&self, from: Place, to: Place) -> Option<Curve> {
        let (start, end) = (self.body(from)?, self.body(to)?);
        let (a, b) = (start.centre(), end.centre());
        let (dx, dy) = (b.x - a.x, b.y - a.y);
        let part = |(x, y): (f64, f64)| a.moved(x * dx, y * dy);
        let middle = part((0.5, 0.5));
        let is_beside = match to {
            Place::Node(node) => self.nodes[usize::from(node.0)].is_beside,
            Place::Client(_) => false,
        };
        let is_of_fan = self.is_of_fan(from, to);
        let fan = match is_beside {
            true if self.is_top_down => middle,
            false if self.is_top_down && self.is_trunk(from) => part((0.85, 0.55)),
            // On a phone, the leader's wires leave room for those of the people above and below it.
            true if self.is_trunk(from) => {
                part((0.5, if self.cast.replicas > 4 { 0.27 } else { 0.45 }))
            }
            // Many wires leave at a flat angle, so that they all pass below the slots.
            true if is_of_fan => part((0.75, 0.87)),
            true if dx == 0.0 => middle,
            true => Point::new(middle.x.min(end.x - 0.5 * end.w), b.y),
            false => middle,
        };
        #[rustfmt::skip]
        let bends = [
            (0.5, 0.5), (0.5, 0.75), (0.5, 0.25), (0.25, 0.75), (0.75, 0.25), (0.0, 1.0), (0.0, 0.5), (1.0, 0.5),
            (0.25, 1.0), (0.5, 0.0), (1.0, 0.0), (0.0, 0.8), (1.0, 0.2),
        ];
        let step = 70.0 * self.sizes.scale / length(dx, dy).max(1.0);
        let asides = [1.0, -1.0, 2.0, -2.0, 3.2, -3.2, 4.6, -4.6].into_iter();
        let detours = asides.flat_map(|by: f64| {
            [0.5, 0.9, 0.1].map(|t| part((t, t)).moved(-dy * step * by, dx * step * by))
        });
        // From the top, wide arcs lead around the leader.
        let arcs = [0.5, 0.7, 0.85, 1.0]
            .into_iter()
            .filter(|_| self.is_top_down)
            .flat_map(|out| {
                let x = self.stage.w
                    * if b.x < self.stage.centre().x {
                        0.5 - out
                    } else {
                        0.5 + out
                    };
                [0.45, 0.3, 0.15].map(|down| Point::new(x, a.y + down * dy))
            });
        let (obstacles, chip) = (self.obstacles(from, to), self.usual_chip());
        let mut best = (f64::MAX, None);
        for (tried, bend) in [fan]
            .into_iter()
            .chain(arcs)
            .chain(bends.map(part))
            .chain(detours)
            .enumerate()
        {
            let handicap = if tried == 0 { 0.0 } else { 20.0 + tried as f64 };
            if handicap >= best.0 || is_of_fan && best.1.is_some() {
                break;
            }
            if start.contains(bend) || end.contains(bend) {
                continue;
            }
            let whole = Curve {
                from: self.edge(from, start, bend),
                bend,
                to: self.edge(to, end, bend),
            };
            // A wire that meets the name of one of its ends stops there.
            let [first, last] = [(from, whole), (to, whole.reversed())].map(|(place, curve)| {
                let label = self.label(place).grown(2.0);
                let mut parts = (0..SAMPLES)
                    .rev()
                    .map(|i| 0.48 * f64::from(i) / f64::from(SAMPLES));
                let inside = parts.find(|t| label.contains(curve.at(*t)));
                inside.map_or(0.0, |t| t + 0.48 / f64::from(SAMPLES))
            });
            let curve = whole.between(first, 1.0 - last);
            let way = a.distance(bend) + bend.distance(b);
            let cost = handicap
                + if matches!(from, Place::Client(_)) {
                    1.5
                } else {
                    0.2
                } * first
                    * way
                + 0.2 * last * way
                + 0.1 * (way - length(dx, dy));
            // Between neighbours in a row, a wire arches until a message has room on it.
            let is_cramped = dy == 0.0
                && !self.cast.is_chain
                && !self
                    .grounds
                    .iter()
                    .any(|it| it.contains(a) != it.contains(b))
                && end.gap(start) < 1.5 * chip.x;
            let is_flat = (curve.at(0.5).y - a.y).abs() < 0.5 * start.h + chip.y;
            let cost = cost + if is_cramped && is_flat { 200.0 } else { 0.0 };
            let cost = cost + self.cost(curve, &obstacles, best.0 - cost);
            if cost < best.0 {
                best = (cost, Some(curve));
            }
        }
        best.1
    }

    /// How much a curve passes. It stops counting at `enough`.
    pub(super) fn cost(&self, curve: Curve, obstacles: &[(Rect, Rect)], enough: f64) -> f64 {
        let hull = Rect::spanning(curve.from, curve.to).joined(Rect::around(curve.bend, 0.0, 0.0));
        let near: Vec<_> = obstacles
            .iter()
            .filter(|(_, around)| around.overlaps(hull))
            .collect();
        let (mut cost, mut before) = (0.0, curve.from);
        for i in 1..=SAMPLES {
            let at = curve.at(f64::from(i) / f64::from(SAMPLES));
            let mut price = if self.stage.contains(at) {
                0.0
            } else {
                THROUGH
            };
            for (obstacle, _) in near.iter().filter(|(_, around)| around.contains(at)) {
                price = price.max(if obstacle.contains(at) { THROUGH } else { PAST });
            }
            cost += price * at.distance(before);
            before = at;
            if cost >= enough {
                break;
            }
        }
        cost
    }

    /// Whether a wire is one of many from the leader to a line of followers. They all have one shape, or they would cross.
    fn is_of_fan(&self, from: Place, to: Place) -> bool {
        let [first, _, _, .., last] = &self.nodes[1..self.cast.replicas] else {
            return false;
        };
        let is_line = if self.is_top_down {
            first.body.y == last.body.y
        } else {
            self.stage.w >= FAN_W
                && self.nodes[1..self.cast.replicas]
                    .iter()
                    .all(|stand| stand.body.x == first.body.x)
        };
        is_line
            && self.only_leader() == Some(from)
            && matches!(to, Place::Node(node) if usize::from(node.0) < self.cast.replicas)
    }

    /// Whether a place is the only leader on a phone.
    fn is_trunk(&self, place: Place) -> bool {
        self.only_leader() == Some(place) && is_phone(self.stage.w)
    }

    /// The first leader, if the wires of all followers fan out from it.
    fn only_leader(&self) -> Option<Place> {
        let has_one = !self.cast.is_leaderless && !self.cast.is_chain && self.grounds.is_empty();
        has_one.then_some(Place::Node(NodeId(0)))
    }

    /// What a wire between two places should not pass, each with the room in which a message would touch it.
    fn obstacles(&self, from: Place, to: Place) -> Vec<(Rect, Rect)> {
        let (m, chip) = (&self.sizes, self.usual_chip());
        let mut all = Vec::new();
        for place in self.places() {
            // Messages begin and end clear of what belongs to their own ends.
            let is_end = place == from || place == to;
            let [body, label, others @ ..] = self.parts(place);
            let own = [body, label].into_iter().filter(|_| !is_end);
            for part in own.chain(others).filter(|part| part.h > 0.0) {
                let around = if is_end {
                    part
                } else {
                    part.inset(-0.7 * chip.x, -0.8 * chip.y)
                };
                all.push((part.grown(2.0), around.grown(2.0)));
            }
        }
        for ground in &self.grounds {
            let name = Rect::new(ground.x, ground.y, 8.0 * m.small, m.line + m.gap);
            all.push((name, name));
        }
        all.push((self.bars, self.bars));
        // A person's wire crosses the leader's wires only if it has to. Beside a column on a phone, one to a
        // follower always has to.
        let is_avoidable =
            |leader: &Place| (*leader == to) == (is_phone(self.stage.w) && !self.is_top_down);
        if let (Place::Client(_), Some(leader)) = (from, self.only_leader().filter(is_avoidable)) {
            // The wider a wire counts, the longer the way round that is worth it.
            let width = if self.is_top_down { 8.0 } else { 2.0 };
            let outermost = [1, self.cast.replicas - 1].map(|node| Place::Node(NodeId(node as u8)));
            let is_inner = to != leader && !outermost.contains(&to);
            let others = outermost
                .into_iter()
                .filter(|other| *other != to && !is_inner);
            for trunk in others.filter_map(|other| self.route(leader, other)) {
                all.extend(
                    trunk
                        .pieces(SAMPLES)
                        .map(|it| (it.grown(width), it.grown(width + 2.0))),
                );
            }
        }
        all
    }

    /// Where the line from the centre of a body to a point leaves that body.
    pub(super) fn edge(&self, place: Place, body: Rect, towards: Point) -> Point {
        let centre = body.centre();
        let (dx, dy) = (towards.x - centre.x, towards.y - centre.y);
        let body = body.grown(0.3 * self.sizes.gap);
        // In a close row, a wire that ended at a corner would seem to lead to the neighbour.
        if self.is_top_down
            && towards.y < body.y
            && self.is_of_fan(Place::Node(NodeId(0)), place)
            && !self.is_trunk(place)
        {
            return Point::new(centre.x, body.y);
        }
        let part = match place {
            Place::Client(_) => body.w / length(dx, dy),
            Place::Node(_) => (body.w / dx.abs()).min(body.h / dy.abs()),
        };
        centre.moved(0.5 * part * dx, 0.5 * part * dy)
    }
}
