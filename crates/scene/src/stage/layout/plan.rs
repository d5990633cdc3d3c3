//! [`Plan`]: a layout under construction, at one level of sizes.
//!
//! An arrangement (`arrange` or `top_down`) hands it areas of the stage for groups of clients and nodes. Each node gets one cell of
//! its area. [`Plan::finish`] then gives all replicas one cylinder size, which fits into the smallest cell.
//! The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them. A replica's *body* is a cylinder
//! with a row for each key. A *design* size is the size at scale 1, and `em` is the size of the smallest font. As the sizes
//! shrink, they become first *tight* (rows may wrap) and then *compact*.

use super::clients::{self, Edge};
use super::{
    ClientLayout, Layout, LayoutSpec, NodeLayout, REPLICAS_IN_LINE_MAX, Sizes, is_flat, is_phone,
};
use crate::shapes::geometry::{Point, Rect};

/// A cylinder gets taller for each key, up to this many.
const KEY_ROWS_MAX: usize = 3;
/// Added to the score of a grid with a single row or column, so that it beats the others: no wire has to pass a replica there.
const SINGLE_LINE_BONUS: f64 = 9.0;

/// A layout under construction. Until [`Plan::finish`], a node's `notes` is its whole cell, and its `body` is the area available
/// for the body.
pub(super) struct Plan {
    pub layout: Layout,
    /// The width and height of a cylinder, as far as the cells so far allow.
    pub cylinder: Point,
    /// The smallest cylinder whose value is legible.
    pub cylinder_min: Point,
    /// Whether the stage is wide enough for clients at its side.
    pub is_wide: bool,
    /// Whether everything so far has found room.
    pub fits: bool,
}

/// Where a node's name and log are, relative to its body.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum NotesSide {
    Below,
    Beside,
}

impl Plan {
    /// Returns a plan with nothing placed yet.
    pub fn new(spec: LayoutSpec, sizes: Sizes, stage: Rect, is_wide: bool) -> Plan {
        let em = sizes.small_font;
        let key_rows = spec.keys.clamp(1, KEY_ROWS_MAX) as f64;
        let is_crowd = spec.replicas > REPLICAS_IN_LINE_MAX;
        let is_tight_crowd = is_crowd && sizes.is_tight;

        let (design_w, min_w_em) = if spec.has_long_values {
            (164.0, if is_crowd { 5.2 } else { 6.0 })
        } else if is_crowd && (spec.is_leaderless || is_phone(stage.w)) {
            (112.0, 2.62)
        } else {
            (112.0, 3.5)
        };
        let design_h = 68.0 + 16.0 * key_rows;
        let text_h = if sizes.is_compact {
            (1.45 * key_rows).max(2.5) * em
        } else {
            (1.3 * key_rows + if is_tight_crowd { 0.8 } else { 1.2 }) * em
        };
        let min_w = (min_w_em * em).max(0.45 * design_w * sizes.scale);
        let min_h = text_h.max(if is_tight_crowd {
            0.0
        } else {
            46.0 * sizes.scale
        });
        // A stage with little height needs a small scale for the clients. The cylinders need not shrink that far.
        let scale = sizes.scale.max(0.066 * em);
        Plan {
            layout: Layout {
                spec,
                sizes,
                stage,
                nodes: vec![NodeLayout::default(); spec.replicas + spec.extra_nodes],
                clients: vec![ClientLayout::default(); spec.clients],
                ..Layout::default()
            },
            cylinder: Point::new(design_w * scale, (design_h * scale).max(text_h)),
            cylinder_min: Point::new(min_w, min_h),
            is_wide,
            fits: true,
        }
    }

    /// Places `clients` along an edge of `area`, and removes their space from it.
    pub fn place_clients(&mut self, area: &mut Rect, edge: Edge, clients: &[usize]) {
        let (spec, sizes, count) = (&self.layout.spec, &self.layout.sizes, clients.len());
        let placed = if self.layout.is_top_down && count > 1 {
            let has_buttons = spec.fills_corners && count == 2;
            clients::below_screens(sizes, area, count, has_buttons)
        } else {
            clients::along_edge(sizes, area, edge, count, spec)
        };
        self.fits &= placed.is_some();
        for (client, layout) in clients.iter().zip(placed.unwrap_or_default()) {
            self.layout.clients[*client] = layout;
        }
    }

    /// Divides `area` into a grid of equal cells, one for each of `nodes`.
    pub fn place_nodes(&mut self, area: Rect, nodes: &[usize], notes: NotesSide) {
        let (Some(&first), count) = (nodes.first(), nodes.len()) else {
            return;
        };
        let replicas = self.layout.spec.replicas;
        // Choose the number of columns that leaves the most room for a body.
        let (mut best_score, mut best_columns) = (f64::MIN, 1);
        for columns in 1..=count {
            let rows = count.div_ceil(columns);
            let available = self.body_area(area.cell(columns, rows, 0), first, notes);
            let size_ratio =
                (available.w / self.cylinder_min.x).min(available.h / self.cylinder_min.y);
            let is_single_line = columns == 1 || (rows == 1 && notes == NotesSide::Below);
            // Proxies and managers are boxes, which need no room for a value.
            let is_large_enough = size_ratio >= 1.0 || first >= replicas;
            let mut score = size_ratio;
            if is_single_line && is_large_enough {
                score += SINGLE_LINE_BONUS;
            }
            if score > best_score {
                (best_score, best_columns) = (score, columns);
            }
        }
        // Until the sizes are tight, only a grid that has earned the bonus will do.
        self.fits &= best_score > SINGLE_LINE_BONUS || self.layout.sizes.is_tight;
        for (index, &node) in nodes.iter().enumerate() {
            let cell = area.cell(best_columns, count.div_ceil(best_columns), index);
            let body = self.body_area(cell, node, notes);
            if node < replicas {
                self.cylinder =
                    Point::new(self.cylinder.x.min(body.w), self.cylinder.y.min(body.h));
            }
            self.fits &= body.h >= self.layout.sizes.line_h;
            self.layout.nodes[node] = NodeLayout {
                body,
                notes: cell,
                has_notes_beside: notes == NotesSide::Beside,
                ..NodeLayout::default()
            };
        }
    }

    /// Gives each node's body its final size and position, and puts its notes, slots and marks next to it.
    pub fn finish(&mut self) {
        let (spec, sizes, min) = (self.layout.spec, self.layout.sizes, self.cylinder_min);
        self.fits &= self.cylinder.x >= min.x && self.cylinder.y >= min.y;
        let aspect_max = if spec.has_long_values {
            3.2
        } else if spec.is_leaderless {
            2.1
        } else {
            1.7
        };
        let w = self.cylinder.x.min(aspect_max * self.cylinder.y).max(min.x);
        let h = self.cylinder.y.min(0.85 * w).max(min.y);
        for index in 0..self.layout.nodes.len() {
            let (slots_h, marks_h) = (self.ack_slots_h(index), self.quorum_marks_h());
            let node = &mut self.layout.nodes[index];
            let (available, cell) = (node.body, node.notes);
            let mut body = if index < spec.replicas {
                Rect::around(available.centre(), w, h)
            } else {
                let box_w = available.w.min(7.0 * sizes.name_font);
                Rect::around(
                    available.centre(),
                    box_w,
                    available.h.min(2.6 * sizes.name_font),
                )
            };
            if node.has_notes_beside {
                body.x = available.x;
                let x = body.right() + 1.2 * sizes.gap;
                node.notes = Rect::new(x, cell.y, cell.right() - x, cell.h);
            } else {
                // The body lines up with its neighbours, as far as the space above and below it allows.
                let aligned_y = cell.centre().y - 0.5 * body.h;
                body.y = if self.layout.is_top_down {
                    available.y
                } else {
                    aligned_y.min(available.bottom() - body.h).max(available.y)
                };
                node.notes =
                    Rect::new(cell.x, body.bottom(), cell.w, cell.bottom() - body.bottom());
                node.ack_slots =
                    Rect::new(cell.x, body.y - 2.0 * sizes.gap - slots_h, cell.w, slots_h);
            }
            if spec.is_leaderless && index < spec.replicas {
                node.quorum_marks =
                    Rect::new(body.x, body.bottom() + sizes.name_h(), body.w, marks_h);
            }
            node.body = body;
        }
    }

    /// Returns how many of `count` replicas fit into a row of this width.
    pub fn replicas_per_row(&self, width: f64, count: usize) -> usize {
        let usable_w = width * (1.0 - 2.0 * self.row_margin_share());
        ((usable_w / self.cylinder_min.x) as usize)
            .min(count)
            .max(1)
    }

    /// Whether `count` replicas fit into one column of `area`.
    pub fn fits_in_column(&self, area: Rect, count: usize) -> bool {
        self.body_area(area.cell(1, count, 0), 0, NotesSide::Beside)
            .h
            >= self.cylinder_min.y
    }

    /// The height of a replica's two quorum marks. Where height is scarce, they are side by side.
    pub fn quorum_marks_h(&self) -> f64 {
        let (spec, sizes) = (&self.layout.spec, &self.layout.sizes);
        let is_scarce = sizes.is_tight
            && (is_flat(self.layout.stage) || spec.regions > 1 || spec.replicas <= 5);
        sizes.line_h * if is_scarce { 1.0 } else { 2.0 }
    }

    /// The height of the acknowledgement slots above a node. It is 0 unless the node leads at the start.
    pub fn ack_slots_h(&self, node: usize) -> f64 {
        let (spec, sizes) = (&self.layout.spec, &self.layout.sizes);
        let leads_region = !spec.region_by_node[..node].contains(&spec.region_by_node[node]);
        // Each of several leaders waits only for itself. Its slot is left out where it would be in the way of wires from above.
        let has_room =
            !sizes.is_compact && self.is_wide && spec.regions <= 2 && !spec.is_leader_pair();
        if spec.is_multi_leader && leads_region && has_room {
            sizes.line_h + sizes.slot_diameter
        } else if node == 0 && !spec.is_multi_leader && !spec.is_leaderless && !spec.is_chain {
            sizes.line_h + 1.2 * sizes.slot_diameter
        } else {
            0.0
        }
    }

    /// The width that the replicas' names need beside their bodies. The usual short names need no extra space.
    pub fn replica_name_w(&self) -> f64 {
        let sizes = &self.layout.sizes;
        match self.layout.spec.replica_name_chars {
            0..=3 => 0.0,
            chars => 0.66 * sizes.name_font * chars.min(14) as f64 + 1.2 * sizes.gap,
        }
    }

    /// The share of its cell that a replica in a row leaves free on each side. A crowd on a phone has none to spare.
    fn row_margin_share(&self) -> f64 {
        match self.layout.spec.replicas - usize::from(self.layout.is_top_down) {
            12.. if is_phone(self.layout.stage.w) => 0.0,
            10.. if is_phone(self.layout.stage.w) => 0.03,
            _ => 0.05,
        }
    }

    /// Returns the part of a node's cell that is available for its body.
    fn body_area(&self, cell: Rect, node: usize, notes: NotesSide) -> Rect {
        let (spec, sizes) = (&self.layout.spec, &self.layout.sizes);
        if notes == NotesSide::Beside {
            let name_w = self.replica_name_w().min(0.55 * cell.w);
            let w = cell.w - (0.4 * cell.w).min(5.0 * sizes.small_font).max(name_w);
            return Rect { w, ..cell }.inset(0.0, 0.6 * sizes.gap);
        }
        if spec.is_leaderless && node < spec.replicas {
            let y = cell.y + sizes.gap;
            let h = cell.h - sizes.gap - sizes.name_h() - self.quorum_marks_h();
            return Rect { y, h, ..cell }.inset(self.row_margin_share() * cell.w, 0.0);
        }
        let (above, below) = if node < spec.replicas {
            (
                self.ack_slots_h(node) + 2.0 * sizes.gap,
                sizes.name_h() + sizes.line_h,
            )
        } else {
            (0.0, sizes.line_h)
        };
        let margin = if spec.is_chain {
            0.2 * cell.w // Writes travel between the neighbours.
        } else if self.layout.is_top_down {
            self.row_margin_share() * cell.w
        } else {
            (0.115 * cell.w).min(1.2 * sizes.gap)
        };
        let cell = cell.inset(margin, 0.0);
        Rect::new(cell.x, cell.y + above, cell.w, cell.h - above - below)
    }
}

/// Removes a strip of height `h` from the bottom of `area`, and returns it.
pub(super) fn split_off_bottom(area: &mut Rect, h: f64) -> Rect {
    area.h -= h;
    Rect::new(area.x, area.bottom(), area.w, h)
}
