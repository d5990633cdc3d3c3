//! The curve between two places, which their wire and their messages follow.

use replication::primitives::ids::Place;

use super::Layout;
use crate::picture::geometry::{Curve, Point, Rect, length};
use crate::records::Message;

/// At how many points a curve is checked for things in its way.
const SAMPLES: u8 = 20;

/// How many numbers there are for nodes, and how many for all places.
const NODES_MAX: usize = 16;
const PLACES_MAX: usize = 28;

impl Layout {
    /// The curve from one place to another. The way back is the same curve. `None` if one of them is not drawn.
    pub fn route(&self, from: Place, to: Place) -> Option<Curve> {
        // Wires fan out from clients, from the proxy, and from the first leader.
        let rank = |place| match place {
            Place::Client(client) => usize::from(client.0),
            Place::Node(node) => {
                let node = usize::from(node.0) + NODES_MAX - self.cast.replicas;
                PLACES_MAX - NODES_MAX + node % NODES_MAX
            }
        };
        if rank(from) > rank(to) {
            return self.route(to, from).map(Curve::reversed);
        }
        let mut routes = self.routes.borrow_mut();
        routes.resize(PLACES_MAX * PLACES_MAX, None);
        let known = routes.get_mut(rank(from) * PLACES_MAX + rank(to))?;
        if known.is_none() {
            *known = self.clearest(from, to);
        }
        *known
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

    /// The first of a few curves that passes nothing else, or the one that passes least.
    fn clearest(&self, from: Place, to: Place) -> Option<Curve> {
        let (start, end) = (self.body(from)?, self.body(to)?);
        let (a, b) = (start.centre(), end.centre());
        let middle = Point::new(0.5 * (a.x + b.x), 0.5 * (a.y + b.y));
        let is_beside = match to {
            Place::Node(node) => self.nodes[usize::from(node.0)].is_beside,
            Place::Client(_) => false,
        };
        let (dx, dy) = (b.x - a.x, b.y - a.y);
        let fan = match is_beside {
            true => Point::new(middle.x.min(end.x - 0.5 * end.w), b.y),
            false
                if self.grounds.is_empty() && self.cast.is_leaderless && self.cast.extras == 0 =>
            {
                Point::new(b.x, middle.y)
            }
            false => middle,
        };
        let step = 70.0 * self.metrics.scale / length(dx, dy).max(1.0);
        let aside = |by: f64| middle.moved(-dy * step * by, dx * step * by);
        let bends = [
            fan,
            Point::new(a.x, b.y),
            middle,
            Point::new(a.x, middle.y),
            Point::new(b.x, a.y),
        ];
        let detours = [1.0, -1.0, 2.0, -2.0, 3.2, -3.2, 4.6, -4.6].map(aside);
        let obstacles = self.obstacles(start, end);
        let mut best = (usize::MAX, None);
        for bend in bends.into_iter().chain(detours) {
            if start.contains(bend) || end.contains(bend) {
                continue;
            }
            let curve = Curve {
                from: self.edge(from, start, bend),
                bend,
                to: self.edge(to, end, bend),
            };
            let is_hidden = |i: &u8| {
                let at = curve.at(f64::from(*i) / f64::from(SAMPLES));
                !self.stage.contains(at) || obstacles.iter().any(|rect| rect.contains(at))
            };
            let hidden = (1..SAMPLES).filter(is_hidden).count();
            if hidden < best.0 {
                best = (hidden, Some(curve));
            }
            if hidden == 0 {
                break;
            }
        }
        best.1
    }

    /// What a wire between these two bodies should not pass.
    fn obstacles(&self, start: Rect, end: Rect) -> Vec<Rect> {
        let m = &self.metrics;
        let mut all = Vec::new();
        for stand in &self.nodes {
            let body = stand.body;
            // The way from a person above a leader may pass its words, because a detour would be much longer.
            if stand.wait.h > 0.0 && (self.grounds.is_empty() || body != end) {
                let w = stand.wait.w.min(9.0 * m.small);
                all.push(Rect::around(stand.wait.centre(), w, stand.wait.h));
            }
            if body != start && body != end {
                let h = body.h + if stand.is_beside { 0.0 } else { m.name_h() };
                all.push(Rect { h, ..body }.grown(0.7 * m.chip_r));
            }
        }
        for seat in &self.people {
            all.extend([seat.screen, seat.buttons, seat.name]);
            if self.cast.is_leaderless && seat.wait.x >= seat.body.right() {
                all.push(seat.wait);
            }
            if seat.body != start {
                all.push(seat.body);
            }
        }
        all
    }

    /// Where the line from the centre of a body to a point leaves that body.
    fn edge(&self, place: Place, body: Rect, towards: Point) -> Point {
        let centre = body.centre();
        let (dx, dy) = (towards.x - centre.x, towards.y - centre.y);
        let body = body.grown(0.3 * self.metrics.gap);
        let part = match place {
            Place::Client(_) => body.w / length(dx, dy),
            Place::Node(_) => (body.w / dx.abs()).min(body.h / dy.abs()),
        };
        centre.moved(0.5 * part * dx, 0.5 * part * dy)
    }
}
