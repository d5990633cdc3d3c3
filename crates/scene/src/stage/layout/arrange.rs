//! Divides the stage among people and nodes, at one level of sizes.
//!
//! Each node gets a cell of the stage. All cylinders then get the size that fits into the smallest cell.

use super::seats::{self, Edge};
use super::{Cast, LINE_MAX, Layout, Seat, Sizes, Stand, is_low, is_phone};
use crate::shapes::geometry::{Point, Rect};

/// The most keys for which a cylinder gets taller.
const ROWS_MAX: usize = 3;

/// The layout at these sizes, and whether everything fits. If it `is_wide`, the people stand at the side.
pub(super) fn at(cast: Cast, metrics: Sizes, stage: Rect, is_wide: bool) -> (Layout, bool) {
    let mut plan = Plan::new(cast, metrics, stage, is_wide);
    let area = plan.below_bars();
    if cast.regions > 1 {
        plan.in_regions(area);
    } else if cast.is_leaderless {
        plan.in_rows(area);
    } else {
        plan.around_leader();
    }
    plan.settle();
    (plan.layout, plan.fits)
}

/// A layout that is being made. Until it is settled, the body of each node is the room for that body.
pub(super) struct Plan {
    pub layout: Layout,
    /// The size of a cylinder, as far as the cells so far allow.
    pub size: Point,
    /// The smallest cylinder whose value can be read.
    pub least: Point,
    is_wide: bool,
    pub fits: bool,
}

impl Plan {
    /// A plan in which nothing has its place yet.
    pub fn new(cast: Cast, metrics: Sizes, stage: Rect, is_wide: bool) -> Plan {
        let m = &metrics;
        let rows = cast.keys.clamp(1, ROWS_MAX) as f64;
        let (w, least_w) = if cast.is_wordy {
            (164.0, if cast.replicas > LINE_MAX { 5.2 } else { 6.0 })
        } else if (cast.is_leaderless || is_phone(stage.w)) && cast.replicas > LINE_MAX {
            (112.0, 2.62)
        } else {
            (112.0, 3.5)
        };
        // On a low stage the people have to be small, but the copies need not be.
        let scale = m.scale.max(0.066 * m.small);
        let is_crowd = cast.replicas > LINE_MAX && m.is_tight;
        let least_h = match m.is_compact {
            true => (1.45 * rows).max(2.5),
            false if is_crowd => 1.3 * rows + 0.8,
            false => 1.3 * rows + 1.2,
        } * m.small;
        Plan {
            layout: Layout {
                cast,
                sizes: metrics,
                stage,
                nodes: vec![Stand::default(); cast.replicas + cast.extras],
                people: vec![Seat::default(); cast.clients],
                ..Layout::default()
            },
            size: Point::new(w * scale, ((68.0 + 16.0 * rows) * scale).max(least_h)),
            least: Point::new(
                (least_w * m.small).max(0.45 * w * m.scale),
                least_h.max(if is_crowd { 0.0 } else { 46.0 * m.scale }),
            ),
            is_wide,
            fits: true,
        }
    }

    /// Takes the room for the bars of W and R, and returns the rest of the stage.
    fn below_bars(&mut self) -> Rect {
        let Layout {
            cast,
            sizes: m,
            stage,
            ..
        } = self.layout;
        if !cast.has_quorum_bars {
            return stage;
        }
        // On a low stage, they are in the corner beside the people, if those leave room.
        let is_flat = is_low(stage) && m.is_tight;
        let is_in_corner = (is_flat || cast.fills_corners && stage.w >= 2.0 * stage.h)
            && cast.regions <= 1
            && cast.clients <= 2
            && stage.w >= 52.0 * m.small;
        let w = (stage.w - 1.6 * m.gap).min(if is_in_corner { 25.5 } else { 62.0 } * m.small);
        let lines = if is_flat { 2.7 } else { 3.2 } + f64::from(w < m.bars_beside_w());
        self.layout.bars = Rect::new(0.5 * (stage.w - w), 0.4 * m.gap, w, lines * m.line + m.gap);
        if is_in_corner {
            self.layout.bars.x = stage.w - w - 0.8 * m.gap;
            return stage;
        }
        let y = self.layout.bars.bottom();
        Rect {
            y,
            h: stage.h - y,
            ..stage
        }
    }

    /// Without a leader: the people, the proxy if it is drawn, and the copies with their marks, from top to bottom.
    fn in_rows(&mut self, area: Rect) {
        let (cast, m) = (self.layout.cast, self.layout.sizes);
        let widest = (170.0 * cast.replicas as f64).max(400.0 * cast.clients.max(2) as f64)
            * m.scale.max(1.0);
        let widest = if cast.fills_corners && self.layout.bars.overlaps(area) {
            area.w
        } else {
            widest
        };
        let mut area = Rect::around(area.centre(), area.w.min(widest), area.h).grown(-0.8 * m.gap);
        let (mut rest, bars) = (area, self.layout.bars);
        if bars.overlaps(area) {
            rest.w = bars.x - area.x;
        }
        self.seat(&mut rest, Edge::Top, &Vec::from_iter(0..cast.clients));
        (area.y, area.h) = (rest.y, rest.h);

        let columns = self.columns(area.w, cast.replicas);
        let rows = cast.replicas.div_ceil(columns) as f64;
        let lines = if m.is_compact {
            3.0
        } else if m.is_tight {
            4.5
        } else {
            6.0
        };
        let wires_h = lines * (1.0 + 0.4 * cast.extras as f64) * m.line;
        let body_h = self
            .size
            .y
            .min(0.75 * area.w / columns as f64)
            .max(self.least.y + 1.0);
        let h = (rows * (m.gap + body_h + m.name_h() + self.marks_h())).min(area.h - wires_h);
        area.h -= h;
        self.grid(
            Rect {
                y: area.bottom(),
                h,
                ..area
            },
            &Vec::from_iter(0..cast.replicas),
            false,
        );
        let proxy = Rect::around(area.centre().moved(0.0, 0.2 * m.line), area.w, 2.5 * m.line);
        self.grid(
            proxy,
            &Vec::from_iter(cast.replicas..cast.replicas + cast.extras),
            false,
        );
    }

    /// How many of so many copies fit into a row of this width.
    pub fn columns(&self, w: f64, count: usize) -> usize {
        ((w * (1.0 - 2.0 * self.row_air()) / self.least.x) as usize)
            .min(count)
            .max(1)
    }

    /// The share of its cell that a copy in a row leaves free on each side. A crowd on a phone has none to spare.
    fn row_air(&self) -> f64 {
        match self.layout.cast.replicas - usize::from(self.layout.is_top_down) {
            12.. if is_phone(self.layout.stage.w) => 0.0,
            10.. if is_phone(self.layout.stage.w) => 0.03,
            _ => 0.05,
        }
    }

    /// The height of a copy's two marks. Where height is scarce, they are side by side.
    fn marks_h(&self) -> f64 {
        let Layout {
            cast,
            sizes: m,
            stage,
            ..
        } = self.layout;
        let is_scarce = m.is_tight && (is_low(stage) || cast.regions > 1 || cast.replicas <= 5);
        m.line * if is_scarce { 1.0 } else { 2.0 }
    }

    /// The people, then the leader, then the other copies.
    fn around_leader(&mut self) {
        let (cast, m, stage) = (self.layout.cast, self.layout.sizes, self.layout.stage);
        let nodes: Vec<usize> = (0..cast.replicas + cast.extras).collect();
        let people: Vec<usize> = (0..cast.clients).collect();
        let is_wide = self.is_wide;
        let mut area = stage.grown(-0.8 * m.gap);
        let is_plain = !cast.is_chain && cast.extras == 0 && cast.clients <= 2;
        if is_plain
            && is_low(stage)
            && m.is_tight
            && cast.replicas > LINE_MAX
            && !self.holds_a_column(area, cast.replicas - 1)
        {
            return self.above_a_row(area);
        }
        if is_wide {
            area = area.inset((0.06 * (stage.w - 800.0)).max(0.0), 0.0);
            self.seat(&mut area, Edge::Left, &people);
        } else {
            let (upper, lower) =
                people.split_at(cast.clients.div_ceil(if is_low(stage) { 1 } else { 2 }));
            self.seat(&mut area, Edge::Top, upper);
            self.seat(&mut area, Edge::Bottom, lower);
        }
        let (copies, managers) = nodes.split_at(cast.replicas);
        let (first, copies) = copies.split_at(1);
        if cast.is_chain {
            // The chain is a row, with the manager below it.
            let h = 3.0 * m.line;
            area.h -= h;
            self.grid(
                Rect {
                    y: area.bottom(),
                    h,
                    ..area
                },
                managers,
                false,
            );
            return self.grid(area, &nodes[..cast.replicas], false);
        }
        // Not `clamp`: see `docs/adr/0004-the-size-of-the-page.md`.
        let between = |w: f64, least: f64, most: f64| w.max(least * m.small).min(most * m.small);
        // The copies are at the far end, with room for their notes.
        let notes_w = if is_wide {
            between(
                0.1 * stage.w,
                if cast.compares_logs { 12.0 } else { 6.0 },
                12.0,
            )
        } else {
            5.5 * m.small
        };
        let role_w = cast
            .role_name_widths
            .filter(|_| is_wide)
            .map_or(0.0, |[_, follower]| (follower + 0.4) * m.name + 1.2 * m.gap);
        let is_one_column = copies.len() <= LINE_MAX || self.holds_a_column(area, copies.len());
        let columns = if is_one_column { 1.0 } else { 2.0 };
        let far_w =
            (columns * (self.size.x + notes_w.max(self.name_w()).max(role_w))).min(0.56 * area.w);
        let far = Rect::new(area.right() - far_w, area.y, far_w, area.h);
        self.grid(far, copies, true);
        area.w -= far_w;
        let first_w = self.size.x.max(10.8 * m.small);
        let wires = if is_wide { 2.0 } else { 1.0 };
        let spare = area.w - first_w;
        self.fits &= spare >= wires * if is_wide { 110.0 } else { 50.0 } * m.scale;
        self.fits &= m.is_tight || !is_wide || spare >= 0.3 * stage.w;
        let x = area.x
            + if is_wide || is_low(stage) {
                0.42 * spare
            } else {
                0.0
            };
        let mut middle = Rect::new(x, area.y, first_w, area.h);
        if !managers.is_empty() {
            let h = (managers.len() as f64 * 3.4 * m.line).min(0.45 * area.h);
            middle.h -= h;
            self.grid(Rect::new(x, middle.bottom(), first_w, h), managers, false);
        }
        self.grid(middle, first, false);
    }

    /// Whether so many copies fit one above the other.
    fn holds_a_column(&self, area: Rect, count: usize) -> bool {
        self.room(area.cell(1, count, 0), 0, true).h >= self.least.y
    }

    /// A crowd of followers on a low stage: one row, with the leader and the people above it.
    fn above_a_row(&mut self, area: Rect) {
        let cast = self.layout.cast;
        let mut upper = Rect {
            h: 0.5 * area.h,
            ..area
        };
        for (client, edge) in (0..cast.clients).zip([Edge::Left, Edge::Right]) {
            self.seat(&mut upper, edge, &[client]);
        }
        self.grid(upper, &[0], false);
        let h = 0.32 * area.h;
        let row = Rect {
            y: area.bottom() - h,
            h,
            ..area
        };
        self.grid(row, &Vec::from_iter(1..cast.replicas), false);
    }

    /// Regions around the middle of the stage, clockwise. Each has its people on the outside.
    fn in_regions(&mut self, stage: Rect) {
        let (cast, m) = (self.layout.cast, self.layout.sizes);
        let is_wide = self.is_wide;
        let (columns, rows) = (2, cast.regions.div_ceil(2));
        let air = Point::new(
            if is_wide { 0.02 * stage.w } else { 0.4 * m.gap },
            0.5 * m.gap,
        );
        for region in 0..cast.regions {
            let (column, row) = match region {
                0 => (0, 0),
                _ if region <= rows => (1, region - 1),
                _ => (0, 2 * rows - region),
            };
            let mut cell = stage.cell(columns, rows, row * columns + column);
            // The third of three has the whole lower half, which leaves longer wires.
            let is_whole = (cast.regions, region) == (3, 2);
            if is_whole {
                (cell.x, cell.w) = (0.0, stage.w);
            }
            let ground = cell.inset(air.x, air.y);
            self.layout.grounds.push(ground);
            let mut area = ground.grown(-0.5 * m.gap);
            area.y += m.line;
            area.h -= m.line;
            let its = |regions: &[u8]| -> Vec<usize> {
                let all = 0..regions.len();
                all.filter(|i| usize::from(regions[*i]) == region).collect()
            };
            let people = its(&cast.region_by_client[..cast.clients]);
            let nodes = its(&cast.region_by_node[..cast.replicas + cast.extras]);
            let is_roomy = area.w > 540.0 && !cast.is_a_pair();
            let is_beside =
                is_wide && (is_roomy || area.w > 1.9 * area.h) || (is_whole && people.len() == 1);
            let edge = match (is_beside, column, row) {
                (true, 0, _) => Edge::Left,
                (true, ..) => Edge::Right,
                (false, _, 0) => Edge::Top,
                (false, ..) => Edge::Bottom,
            };
            self.seat(&mut area, edge, &people);
            if is_beside && is_wide && !m.is_compact {
                area = area.inset(0.1 * area.w, 0.0);
            }
            // Without slots above it, a leader would stand right below its people.
            if cast.has_many_leaders
                && is_wide
                && edge == Edge::Top
                && !people.is_empty()
                && cast.regions > 2
            {
                (area.y, area.h) = (area.y + m.line, area.h - m.line);
            }
            let has_leader =
                cast.has_many_leaders || nodes.first().is_some_and(|node| self.wait_h(*node) > 0.0);
            let is_tall = has_leader && area.h > 19.0 * m.small;
            if is_tall && nodes.len() > 4 && !is_wide {
                // So many followers don't fit into a row.
                let (w, h) = (0.68 * area.w, 0.33 * area.h);
                self.grid(
                    Rect {
                        w: 0.62 * area.w,
                        h,
                        ..area
                    },
                    &nodes[..1],
                    false,
                );
                let column = Rect::new(area.right() - w, area.y + h, w, area.h - h);
                self.grid(column, &nodes[1..], true);
            } else if is_tall && cast.is_a_pair() && cast.is_wordy && !is_wide {
                // Side by side, they would leave no room for a message. Their conflicts need the room below.
                area.h *= 0.8;
                self.grid(area.cell(1, 2, region), &nodes, false);
            } else if is_tall && nodes.len() > 1 {
                area.h *= 0.5;
                self.grid(area, &nodes[..1], false);
                area.y += area.h;
                self.grid(area, &nodes[1..], false);
            } else {
                self.grid(area, &nodes, false);
            }
        }
    }

    pub fn seat(&mut self, area: &mut Rect, edge: Edge, people: &[usize]) {
        let Layout {
            sizes: metrics,
            cast,
            ..
        } = &self.layout;
        let seats = if self.layout.is_top_down && people.len() > 1 {
            seats::below_screens(
                metrics,
                area,
                people.len(),
                cast.fills_corners && people.len() == 2,
            )
        } else {
            seats::along(metrics, area, edge, people.len(), cast)
        };
        self.fits &= seats.is_some();
        for (client, seat) in people.iter().zip(seats.unwrap_or_default()) {
            self.layout.people[*client] = seat;
        }
    }

    /// The height of what a node waits for, if it leads at the start.
    fn wait_h(&self, node: usize) -> f64 {
        let Layout {
            sizes: metrics,
            cast,
            ..
        } = &self.layout;
        let region = cast.region_by_node[node];
        match cast.has_many_leaders {
            // Each of many leaders waits for itself. That is left out where it would be in the way of wires from above.
            true if metrics.is_compact || !self.is_wide || cast.regions > 2 || cast.is_a_pair() => {
                0.0
            }
            true if !cast.region_by_node[..node].contains(&region) => metrics.line + metrics.slot,
            false if node == 0 && !cast.is_leaderless && !cast.is_chain => {
                metrics.line + 1.2 * metrics.slot
            }
            _ => 0.0,
        }
    }

    /// The room that the names of replicas need beside their bodies. The usual names need none of their own.
    fn name_w(&self) -> f64 {
        let Layout {
            sizes: metrics,
            cast,
            ..
        } = &self.layout;
        match cast.replica_name_chars {
            0..=3 => 0.0,
            chars => 0.66 * metrics.name * chars.min(14) as f64 + 1.2 * metrics.gap,
        }
    }

    /// The room for a node's body in its cell.
    fn room(&self, cell: Rect, node: usize, is_beside: bool) -> Rect {
        let m = &self.layout.sizes;
        if is_beside {
            let w = cell.w
                - (0.4 * cell.w)
                    .min(5.0 * m.small)
                    .max(self.name_w().min(0.55 * cell.w));
            return Rect { w, ..cell }.inset(0.0, 0.6 * m.gap);
        }
        if self.layout.cast.is_leaderless && node < self.layout.cast.replicas {
            let h = cell.h - m.gap - m.name_h() - self.marks_h();
            return Rect {
                y: cell.y + m.gap,
                h,
                ..cell
            }
            .inset(self.row_air() * cell.w, 0.0);
        }
        let (above, below) = if node < self.layout.cast.replicas {
            (self.wait_h(node) + 2.0 * m.gap, m.name_h() + m.line)
        } else {
            (0.0, m.line)
        };
        let air = match self.layout.cast.is_chain {
            // Writes travel between the neighbours.
            true => 0.2 * cell.w,
            false if self.layout.is_top_down => self.row_air() * cell.w,
            false => (0.115 * cell.w).min(1.2 * m.gap),
        };
        let cell = cell.inset(air, 0.0);
        Rect::new(cell.x, cell.y + above, cell.w, cell.h - above - below)
    }

    /// Gives these nodes equal cells of an area. One line of them is best, because no wire has to pass a copy.
    pub fn grid(&mut self, area: Rect, nodes: &[usize], is_beside: bool) {
        let (Some(first), count) = (nodes.first(), nodes.len()) else {
            return;
        };
        let mut best = (f64::MIN, 1);
        for columns in 1..=count {
            let rows = count.div_ceil(columns);
            let room = self.room(area.cell(columns, rows, 0), *first, is_beside);
            let ease = (room.w / self.least.x).min(room.h / self.least.y);
            let is_line = columns == 1 || (rows == 1 && !is_beside);
            let score = ease
                + if is_line && (ease >= 1.0 || *first >= self.layout.cast.replicas) {
                    9.0
                } else {
                    0.0
                };
            if score > best.0 {
                best = (score, columns);
            }
        }
        self.fits &= best.0 > 9.0 || self.layout.sizes.is_tight;
        for (i, node) in nodes.iter().enumerate() {
            let cell = area.cell(best.1, count.div_ceil(best.1), i);
            let body = self.room(cell, *node, is_beside);
            if *node < self.layout.cast.replicas {
                self.size = Point::new(self.size.x.min(body.w), self.size.y.min(body.h));
            }
            self.fits &= body.h >= self.layout.sizes.line;
            self.layout.nodes[*node] = Stand {
                body,
                notes: cell,
                is_beside,
                ..Stand::default()
            };
        }
    }

    /// Puts each body into its room, with its notes next to it.
    pub fn settle(&mut self) {
        let (cast, m) = (self.layout.cast, self.layout.sizes);
        self.fits &= self.size.x >= self.least.x && self.size.y >= self.least.y;
        let flattest = if cast.is_wordy {
            3.2
        } else if cast.is_leaderless {
            2.1
        } else {
            1.7
        };
        let w = self.size.x.min(flattest * self.size.y).max(self.least.x);
        let h = self.size.y.min(0.85 * w).max(self.least.y);
        for node in 0..self.layout.nodes.len() {
            let (wait_h, marks_h) = (self.wait_h(node), self.marks_h());
            let stand = &mut self.layout.nodes[node];
            let (room, cell) = (stand.body, stand.notes);
            let mut body = if node < cast.replicas {
                Rect::around(room.centre(), w, h)
            } else {
                let (w, h) = (room.w.min(7.0 * m.name), room.h.min(2.6 * m.name));
                Rect::around(room.centre(), w, h)
            };
            if stand.is_beside {
                body.x = room.x;
                let x = body.right() + 1.2 * m.gap;
                stand.notes = Rect::new(x, cell.y, cell.right() - x, cell.h);
            } else {
                // The body is level with its neighbours, as far as the room above and below it allows.
                let level = cell.centre().y - 0.5 * body.h;
                body.y = if self.layout.is_top_down {
                    room.y
                } else {
                    level.min(room.bottom() - body.h).max(room.y)
                };
                stand.notes =
                    Rect::new(cell.x, body.bottom(), cell.w, cell.bottom() - body.bottom());
                stand.wait = Rect::new(cell.x, body.y - 2.0 * m.gap - wait_h, cell.w, wait_h);
            }
            if cast.is_leaderless && node < cast.replicas {
                stand.marks = Rect::new(body.x, body.bottom() + m.name_h(), body.w, marks_h);
            }
            stand.body = body;
        }
    }
}
