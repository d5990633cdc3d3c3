//! The arrangements of the stage: which area the clients and the nodes get, for a leaderless cluster, one leader, or regions.
//!
//! [`Plan`] then positions them within those areas. A wire is the line on which messages travel, so the areas leave space between
//! them. Lengths are in pixels, and most are multiples of the current [`Sizes`]. The *stage* is the picture of nodes and clients.
//! A *flat* stage is over twice as wide as high. As the sizes shrink, they become first *tight* (rows may wrap) and then
//! *compact*. A replica is drawn as a *cylinder*, and a `Point` holds its width and height.

use super::clients::Edge;
use super::plan::{NotesSide, Plan, split_off_bottom};
use super::{LayoutSpec, REPLICAS_IN_LINE_MAX, Sizes, is_flat};
use crate::shapes::geometry::Rect;

/// Lays out the stage at these sizes. If it `is_wide`, the clients are at the side. [`Plan::fits`] says whether that worked.
pub(super) fn arrange(spec: LayoutSpec, sizes: Sizes, stage: Rect, is_wide: bool) -> Plan {
    let mut plan = Plan::new(spec, sizes, stage, is_wide);
    let area = plan.reserve_quorum_bars();
    if spec.regions > 1 {
        plan.arrange_regions(area);
    } else if spec.is_leaderless {
        plan.arrange_leaderless(area);
    } else {
        plan.arrange_single_leader();
    }
    plan.finish();
    plan
}

impl Plan {
    /// Reserves the area for the bars of the write and read quorums, and returns the rest of the stage.
    fn reserve_quorum_bars(&mut self) -> Rect {
        let (spec, sizes, stage) = (self.layout.spec, self.layout.sizes, self.layout.stage);
        if !spec.has_quorum_bars {
            return stage;
        }
        // On a flat stage, the bars are in the corner beside the clients, if those leave room.
        let lacks_height = is_flat(stage) && sizes.is_tight;
        let wants_corner = lacks_height || (spec.fills_corners && stage.w >= 2.0 * stage.h);
        let is_corner_free =
            spec.regions <= 1 && spec.clients <= 2 && stage.w >= 52.0 * sizes.small_font;
        let is_in_corner = wants_corner && is_corner_free;

        let w_max = if is_in_corner { 25.5 } else { 62.0 } * sizes.small_font;
        let w = (stage.w - 1.6 * sizes.gap).min(w_max);
        // The verdict is the text that says whether the quorums overlap. Above the bars, it needs one more line.
        let is_verdict_above = w < sizes.wide_quorum_bars_w();
        let bar_lines = if lacks_height { 2.7 } else { 3.2 };
        let text_lines = bar_lines + f64::from(is_verdict_above);
        let h = text_lines * sizes.line_h + sizes.gap;
        self.layout.quorum_bars = Rect::new(0.5 * (stage.w - w), 0.4 * sizes.gap, w, h);
        if is_in_corner {
            self.layout.quorum_bars.x = stage.w - w - 0.8 * sizes.gap;
            return stage;
        }
        let top = self.layout.quorum_bars.bottom();
        Rect::new(stage.x, top, stage.w, stage.h - top)
    }

    /// From top to bottom: the clients, the proxy if it is drawn, and the replicas.
    fn arrange_leaderless(&mut self, area: Rect) {
        let (spec, sizes, bars) = (self.layout.spec, self.layout.sizes, self.layout.quorum_bars);
        let w_max = if spec.fills_corners && bars.overlaps(area) {
            area.w
        } else {
            let design_w = (170.0 * spec.replicas as f64).max(400.0 * spec.clients.max(2) as f64);
            design_w * sizes.scale.max(1.0)
        };
        let mut area =
            Rect::around(area.centre(), area.w.min(w_max), area.h).grown(-0.8 * sizes.gap);

        // The clients stay left of bars that are in the corner. The replicas below get the full width again.
        let mut left_of_bars = area;
        if bars.overlaps(area) {
            left_of_bars.w = bars.x - area.x;
        }
        let clients = Vec::from_iter(0..spec.clients);
        self.place_clients(&mut left_of_bars, Edge::Top, &clients);
        (area.y, area.h) = (left_of_bars.y, left_of_bars.h);

        // The replicas get the height that they want, but leave some lines of text for the wires.
        let wire_lines = if sizes.is_compact {
            3.0
        } else if sizes.is_tight {
            4.5
        } else {
            6.0
        };
        // A proxy between the clients and the replicas (an extra node) needs longer wires.
        let wires_h = wire_lines * (1.0 + 0.4 * spec.extra_nodes as f64) * sizes.line_h;
        let columns = self.replicas_per_row(area.w, spec.replicas);
        let rows = spec.replicas.div_ceil(columns) as f64;
        let body_h = self.cylinder.y.min(0.75 * area.w / columns as f64);
        let body_h = body_h.max(self.cylinder_min.y + 1.0);
        let row_h = sizes.gap + body_h + sizes.name_h() + self.quorum_marks_h();
        let replicas_h = (rows * row_h).min(area.h - wires_h);
        let replica_area = split_off_bottom(&mut area, replicas_h);

        let nodes = Vec::from_iter(0..spec.replicas + spec.extra_nodes);
        let (replicas, proxy) = nodes.split_at(spec.replicas);
        self.place_nodes(replica_area, replicas, NotesSide::Below);
        let proxy_centre = area.centre().moved(0.0, 0.2 * sizes.line_h);
        let proxy_area = Rect::around(proxy_centre, area.w, 2.5 * sizes.line_h);
        self.place_nodes(proxy_area, proxy, NotesSide::Below);
    }

    /// The clients at the left, or else above and below. The replicas get the rest.
    fn arrange_single_leader(&mut self) {
        let (spec, sizes, stage) = (self.layout.spec, self.layout.sizes, self.layout.stage);
        let mut area = stage.grown(-0.8 * sizes.gap);
        let is_simple = !spec.is_chain && spec.extra_nodes == 0 && spec.clients <= 2;
        let is_flat_crowd =
            is_flat(stage) && sizes.is_tight && spec.replicas > REPLICAS_IN_LINE_MAX;
        if is_simple && is_flat_crowd && !self.fits_in_column(area, spec.replicas - 1) {
            return self.arrange_follower_row(area);
        }

        let clients = Vec::from_iter(0..spec.clients);
        if self.is_wide {
            let side_margin = (0.06 * (stage.w - 800.0)).max(0.0);
            area = area.inset(side_margin, 0.0);
            self.place_clients(&mut area, Edge::Left, &clients);
        } else {
            let rows = if is_flat(stage) { 1 } else { 2 };
            let (upper, lower) = clients.split_at(spec.clients.div_ceil(rows));
            self.place_clients(&mut area, Edge::Top, upper);
            self.place_clients(&mut area, Edge::Bottom, lower);
        }

        let nodes = Vec::from_iter(0..spec.replicas + spec.extra_nodes);
        let (replicas, managers) = nodes.split_at(spec.replicas);
        if spec.is_chain {
            // The chain is a row, with the manager below it.
            let manager_area = split_off_bottom(&mut area, 3.0 * sizes.line_h);
            self.place_nodes(manager_area, managers, NotesSide::Below);
            self.place_nodes(area, replicas, NotesSide::Below);
        } else {
            self.place_followers(&mut area, &replicas[1..]);
            self.place_leader(area, managers);
        }
    }

    /// Places the followers in one or two columns at the right of `area`, and removes their space from it.
    fn place_followers(&mut self, area: &mut Rect, followers: &[usize]) {
        let (spec, sizes) = (self.layout.spec, self.layout.sizes);
        let em = sizes.small_font;
        let notes_w = if self.is_wide {
            let w_min = if spec.compares_logs { 12.0 } else { 6.0 } * em;
            // `clamp` would add code to the page: see `docs/adr/0004-the-size-of-the-page.md`.
            (0.1 * self.layout.stage.w).max(w_min).min(12.0 * em)
        } else {
            5.5 * em
        };
        let role_w = match spec.role_name_widths {
            Some([_, follower_w]) if self.is_wide => {
                (follower_w + 0.4) * sizes.name_font + 1.2 * sizes.gap
            }
            _ => 0.0,
        };
        let column_w = self.cylinder.x + notes_w.max(self.replica_name_w()).max(role_w);
        let count = followers.len();
        let is_one_column = count <= REPLICAS_IN_LINE_MAX || self.fits_in_column(*area, count);
        let columns = if is_one_column { 1.0 } else { 2.0 };
        let w = (columns * column_w).min(0.56 * area.w);
        let x = area.right() - w;
        self.place_nodes(Rect { x, w, ..*area }, followers, NotesSide::Beside);
        area.w -= w;
    }

    /// Places the leader in the `area` between the clients and the followers, with the failover managers below it.
    fn place_leader(&mut self, area: Rect, managers: &[usize]) {
        let (sizes, stage, is_wide) = (self.layout.sizes, self.layout.stage, self.is_wide);
        let w = self.cylinder.x.max(10.8 * sizes.small_font);
        let wires_w = area.w - w;
        self.fits &= wires_w >= if is_wide { 220.0 } else { 50.0 } * sizes.scale;
        self.fits &= sizes.is_tight || !is_wide || wires_w >= 0.3 * stage.w;
        let mut column = Rect { w, ..area };
        if is_wide || is_flat(stage) {
            column.x += 0.42 * wires_w;
        }
        if !managers.is_empty() {
            let h = (managers.len() as f64 * 3.4 * sizes.line_h).min(0.45 * area.h);
            self.place_nodes(split_off_bottom(&mut column, h), managers, NotesSide::Below);
        }
        self.place_nodes(column, &[0], NotesSide::Below);
    }

    /// A crowd of followers on a flat stage: one row, with the leader and the clients above it.
    fn arrange_follower_row(&mut self, area: Rect) {
        let spec = self.layout.spec;
        let mut upper = Rect::new(area.x, area.y, area.w, 0.5 * area.h);
        for (client, edge) in (0..spec.clients).zip([Edge::Left, Edge::Right]) {
            self.place_clients(&mut upper, edge, &[client]);
        }
        self.place_nodes(upper, &[0], NotesSide::Below);
        let row_h = 0.32 * area.h;
        let row = Rect::new(area.x, area.bottom() - row_h, area.w, row_h);
        self.place_nodes(row, &Vec::from_iter(1..spec.replicas), NotesSide::Below);
    }

    /// Regions in two columns, clockwise around the middle of the stage. Each has its clients on the outside.
    fn arrange_regions(&mut self, stage: Rect) {
        let (spec, sizes, is_wide) = (self.layout.spec, self.layout.sizes, self.is_wide);
        let (columns, rows) = (2, spec.regions.div_ceil(2));
        let margin_x = if is_wide {
            0.02 * stage.w
        } else {
            0.4 * sizes.gap
        };
        for region in 0..spec.regions {
            let (column, row) = match region {
                0 => (0, 0),
                _ if region <= rows => (1, region - 1),
                _ => (0, 2 * rows - region),
            };
            let mut cell = stage.cell(columns, rows, row * columns + column);
            // The third of three has the whole lower half, which leaves longer wires.
            let is_full_width = (spec.regions, region) == (3, 2);
            if is_full_width {
                (cell.x, cell.w) = (0.0, stage.w);
            }
            let background = cell.inset(margin_x, 0.5 * sizes.gap);
            self.layout.regions.push(background);
            // The first line has the region's name.
            let mut area = background.grown(-0.5 * sizes.gap);
            (area.y, area.h) = (area.y + sizes.line_h, area.h - sizes.line_h);

            let members = |regions: &[u8]| -> Vec<usize> {
                let all = 0..regions.len();
                all.filter(|i| usize::from(regions[*i]) == region).collect()
            };
            let clients = members(&spec.region_by_client[..spec.clients]);
            let nodes = members(&spec.region_by_node[..spec.replicas + spec.extra_nodes]);
            let is_roomy = area.w > 540.0 && !spec.is_leader_pair();
            let has_clients_beside = is_wide && (is_roomy || area.w > 1.9 * area.h)
                || (is_full_width && clients.len() == 1);
            let edge = match (column, row) {
                (0, _) if has_clients_beside => Edge::Left,
                _ if has_clients_beside => Edge::Right,
                (_, 0) => Edge::Top,
                _ => Edge::Bottom,
            };
            self.place_clients(&mut area, edge, &clients);
            if has_clients_beside && is_wide && !sizes.is_compact {
                area = area.inset(0.1 * area.w, 0.0);
            }
            // Without slots above it, a leader would be right below its clients.
            let has_clients_above = edge == Edge::Top && !clients.is_empty();
            if spec.is_multi_leader && is_wide && has_clients_above && spec.regions > 2 {
                (area.y, area.h) = (area.y + sizes.line_h, area.h - sizes.line_h);
            }
            self.place_region_nodes(area, region, &nodes);
        }
    }

    /// Places the nodes of one region. If the first one leads and `area` is tall enough, it is above the others.
    fn place_region_nodes(&mut self, mut area: Rect, region: usize, nodes: &[usize]) {
        let (spec, is_wide) = (self.layout.spec, self.is_wide);
        let has_leader = spec.is_multi_leader
            || nodes
                .first()
                .is_some_and(|node| self.ack_slots_h(*node) > 0.0);
        let can_stack = has_leader && area.h > 19.0 * self.layout.sizes.small_font;
        if can_stack && nodes.len() > 4 && !is_wide {
            // So many followers don't fit into a row.
            let (column_w, leader_h) = (0.68 * area.w, 0.33 * area.h);
            let leader_area = Rect::new(area.x, area.y, 0.62 * area.w, leader_h);
            self.place_nodes(leader_area, &nodes[..1], NotesSide::Below);
            let (x, y) = (area.right() - column_w, area.y + leader_h);
            let column = Rect::new(x, y, column_w, area.h - leader_h);
            self.place_nodes(column, &nodes[1..], NotesSide::Beside);
        } else if can_stack && spec.is_leader_pair() && spec.has_long_values && !is_wide {
            // Side by side, the two leaders would leave no room for a message. Their conflicts need the space below.
            area.h *= 0.8;
            self.place_nodes(area.cell(1, 2, region), nodes, NotesSide::Below);
        } else if can_stack && nodes.len() > 1 {
            area.h *= 0.5;
            self.place_nodes(area, &nodes[..1], NotesSide::Below);
            area.y += area.h;
            self.place_nodes(area, &nodes[1..], NotesSide::Below);
        } else {
            self.place_nodes(area, nodes, NotesSide::Below);
        }
    }
}
