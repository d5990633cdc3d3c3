//! Label placement: finds free space on the stage for each *sign*, which is any label, tag or note.
//!
//! [`SignLayer`] keeps a list of obstacles: bodies, texts, wires, and the lanes of messages. For a new sign, it tries a grid
//! of positions around the sign's anchor, and takes the cheapest by distance and by what it would cover.
//! Placement is greedy, so callers place the most important signs first. A sign that finds no space is left out.
//! The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them. The *lane* of a wire is the strip
//! along it that its messages cover.

use super::pen::Pen;
use super::picture::{Actor, Wire};
use crate::shapes::geometry::{Curve, Point, Rect, path};
use crate::shapes::shape::Shape;
use crate::stage::layout::{Layout, TOUCH_TARGET};

/// What a sign would cover, the least harmful first.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Obstacle {
    Nothing,
    /// The edge of a region.
    Border,
    /// The lane of a wire that may appear with the next operation.
    LikelyLane,
    /// A wire that may appear with the next operation.
    LikelyWire,
    /// The space that messages need beside their wire.
    Lane,
    /// A wire or an outline.
    Line,
    /// A body, a text or a button. Nothing may cover it.
    Solid,
}

/// The cost of covering each [`Obstacle`] but `Solid`, in their order, as a distance in line heights.
const COVER_COSTS: [f64; 6] = [0.0, 2.0, 4.0, 7.0, 9.0, 30.0];

/// How much a sign is needed. The value is the worst obstacle that it may cover.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Priority {
    /// Left out if it could ever be in the way.
    Low = Obstacle::Border as isize,
    /// Left out if it would lie on a wire, or in the way of its messages.
    Normal = Obstacle::LikelyWire as isize,
    /// Left out only if it would lie on a wire.
    Raised = Obstacle::Lane as isize,
    /// Placed far away, or on a wire, rather than left out.
    High = Obstacle::Line as isize,
}

/// How far a sign may be from its anchor, in line heights.
const DISTANCE_MAX: f64 = 3.5;
const HIGH_PRIORITY_DISTANCE_MAX: f64 = 7.0;

/// Beyond this distance, in line heights, a sign gets a *tether*: a thin line to its anchor.
const UNTETHERED_DISTANCE_MAX: f64 = 0.6;

/// The minimum distance between a sign and anything else, in pixels.
const MARGIN: f64 = 1.5;

/// The limit on the number of rectangles that approximate a curve.
const CURVE_SEGMENTS_MAX: f64 = 24.0;

/// Where a sign should go.
pub(super) struct Target<'a> {
    /// What the sign belongs to. It is placed near one of these.
    pub anchors: &'a [Rect],
    /// Of equally near positions, the one that is best aligned with this point wins.
    pub towards: Point,
    /// What the sign should not seem to belong to.
    pub neighbours: &'a [Rect],
    pub priority: Priority,
}

/// The space that a sign has got.
pub(super) struct Placement {
    /// The index of the size that was chosen.
    pub variant: usize,
    pub rect: Rect,
    /// The SVG path of its tether, if it needs one.
    tether: Option<String>,
}

impl Placement {
    pub fn draw_tether(&self, pen: &mut Pen<'_>, tone: &str) {
        if let Some(tether) = &self.tether {
            pen.path(&format!("tether {tone}"), tether.clone());
        }
    }
}

/// The top layer of the stage: the signs so far, and the obstacles for the next one.
pub(super) struct SignLayer<'a> {
    /// Collects the shapes of this layer.
    pub pen: Pen<'a>,
    layout: &'a Layout,
    obstacles: Vec<(Rect, Obstacle)>,
    /// Curves that are not in `obstacles` yet. Most frames have no sign that would need them.
    pending_curves: Vec<(Curve, Obstacle)>,
}

impl<'a> SignLayer<'a> {
    /// An empty layer, in which the nodes and the people are solid obstacles.
    pub fn new(layout: &'a Layout, actors: [&[Actor]; 2]) -> Self {
        let mut signs = SignLayer {
            pen: Pen::new(&layout.sizes),
            layout,
            obstacles: Vec::new(),
            pending_curves: Vec::new(),
        };
        for actor in actors.into_iter().flatten() {
            signs.reserve(actor.rect);
            for bounds in actor.shapes.iter().filter_map(Shape::bounds) {
                signs.reserve(bounds);
            }
        }
        signs
    }

    /// Keeps signs away from the wires, and from what has no shape with bounds: leaders' crowns, buttons, the borders of regions,
    /// and the clients' screens, which appear with their first request.
    pub fn avoid_fixtures(&mut self, wires: &[Wire]) {
        let (layout, gap) = (self.layout, self.pen.sizes.gap);
        self.reserve(layout.quorum_bars);
        for person in &layout.clients {
            self.reserve(person.buttons);
            self.reserve(person.screen);
        }
        for node in &layout.nodes {
            let crown = Point::new(node.body.centre().x, node.body.y);
            self.reserve(Rect::around(crown, 3.6 * gap, 2.8 * gap));
            self.reserve(Rect::around(
                node.crash_button_centre(),
                0.8 * TOUCH_TARGET,
                0.8 * TOUCH_TARGET,
            ));
        }
        for region in &layout.regions {
            self.avoid_outline(*region, Obstacle::Border);
        }
        // Plain wires between replicas come and go with each message, and the signs would jump.
        for wire in wires.iter().filter(|wire| wire.is_long_lived()) {
            self.avoid_curve(wire.curve, Obstacle::Line);
        }
    }

    /// Adds a solid obstacle, which no later sign may cover.
    pub fn reserve(&mut self, rect: Rect) {
        self.avoid(rect, Obstacle::Solid);
    }

    /// Whether a rectangle covers no body, text or button.
    pub fn is_free(&self, rect: Rect) -> bool {
        let mut obstacles = self.obstacles.iter();
        !obstacles.any(|(other, kind)| *kind == Obstacle::Solid && other.overlaps(rect))
    }

    /// Whether a rectangle is free, and covers no pending curve either.
    pub fn is_free_and_off_wires(&self, rect: Rect) -> bool {
        let curves = self.pending_curves.iter();
        let mut segments =
            curves.flat_map(|(curve, _)| curve.segment_bounds(CURVE_SEGMENTS_MAX as u8));
        self.is_free(rect) && !segments.any(|segment| segment.overlaps(rect))
    }

    /// Adds an obstacle.
    pub fn avoid(&mut self, rect: Rect, kind: Obstacle) {
        self.obstacles.push((rect, kind));
    }

    /// Adds the four sides of a rectangle as obstacles.
    pub fn avoid_outline(&mut self, Rect { x, y, w, h }: Rect, kind: Obstacle) {
        for side in [
            Rect::new(x, y, w, 0.0),
            Rect::new(x, y + h, w, 0.0),
            Rect::new(x, y, 0.0, h),
            Rect::new(x + w, y, 0.0, h),
        ] {
            self.avoid(side.grown(1.0), kind);
        }
    }

    /// Adds a curve and the lane of its messages as obstacles.
    pub fn avoid_curve(&mut self, curve: Curve, kind: Obstacle) {
        self.pending_curves.push((curve, kind));
    }

    fn avoid_segments(&mut self, curve: Curve, kind: Obstacle) {
        let half_message = self.layout.chip_half_size();
        let lane_kind = match kind {
            Obstacle::Line => Obstacle::Lane,
            _ => Obstacle::LikelyLane,
        };
        let count =
            (curve.from.distance(curve.to) / half_message.y).min(CURVE_SEGMENTS_MAX) as u8 + 2;
        for segment in curve.segment_bounds(count) {
            self.avoid(segment.grown(1.0), kind);
            let mut lane = segment.inset(-half_message.x, -half_message.y);
            // Messages that meet pass above each other.
            let headroom = 1.6 * half_message.y;
            (lane.y, lane.h) = (lane.y - headroom, lane.h + headroom);
            self.avoid(lane, lane_kind);
        }
    }

    /// Finds and reserves space for a sign. `variants` are the widths and heights that it can have, the preferred one first.
    pub fn place(&mut self, target: &Target<'_>, variants: &[(f64, f64)]) -> Option<Placement> {
        for (curve, kind) in std::mem::take(&mut self.pending_curves) {
            self.avoid_segments(curve, kind);
        }
        let line_h = self.pen.sizes.line_h;
        let (mut best_cost, mut best) = (f64::MAX, None);
        for (variant, &(w, h)) in variants.iter().enumerate() {
            let mut preferred = variants[..variant].iter();
            if preferred.any(|&(other_w, other_h)| other_w <= w && other_h <= h) {
                continue;
            }
            // A preferred variant is worth some distance.
            let penalty = 2.0 * variant as f64 * line_h;
            if let Some((cost, rect)) = self.cheapest(target, (w, h), best_cost - penalty) {
                (best_cost, best) = (cost + penalty, Some((variant, rect)));
            }
        }
        let (variant, rect) = best?;
        self.reserve(rect.grown(MARGIN));
        let (from, to) = tether_ends(rect, target.anchors);
        let tether = (from.distance(to) > UNTETHERED_DISTANCE_MAX * line_h).then(|| {
            self.avoid(Rect::spanning(from, to).grown(1.0), Obstacle::Line);
            path("M# #L# #", &[from.x, from.y, to.x, to.y])
        });
        Some(Placement {
            variant,
            rect,
            tether,
        })
    }

    /// The cheapest position for a sign of this size, with its cost in pixels, if that is less than `best_cost`.
    fn cheapest(
        &self,
        target: &Target<'_>,
        (w, h): (f64, f64),
        mut best_cost: f64,
    ) -> Option<(f64, Rect)> {
        let (line_h, stage) = (self.pen.sizes.line_h, self.layout.stage.grown(-2.0));
        let reach = match target.priority {
            Priority::High => line_h * HIGH_PRIORITY_DISTANCE_MAX,
            _ => line_h * DISTANCE_MAX,
        };
        let hull = target.anchors.iter().copied().reduce(Rect::union)?;
        let area = hull.inset(-reach - w, -reach - h).intersection(stage);
        if best_cost <= 0.0 || area.w < w || area.h < h {
            return None;
        }
        let columns = GridAxis::new(area.x, area.w, w, 0.35 * line_h);
        let rows = GridAxis::new(area.y, area.h, h, 0.2 * line_h);
        // `covers[kind][row]` has a bit for each column in which the sign would cover an obstacle of that kind.
        let mut covers = [[0_u64; 64]; Obstacle::Solid as usize + 1];
        covers[Obstacle::Nothing as usize] = [columns.touching(area.x, area.w); 64];
        let mut solids = Vec::new();
        for (rect, kind) in self
            .obstacles
            .iter()
            .filter(|(rect, _)| rect.overlaps(area))
        {
            let touched_columns = columns.touching(rect.x, rect.w);
            for row in set_bits(rows.touching(rect.y, rect.h)) {
                covers[*kind as usize][row] |= touched_columns;
            }
            solids.extend((*kind == Obstacle::Solid).then_some(*rect));
        }
        let mut best = None;
        for kind in 0..=target.priority as usize {
            let mut cover_cost = line_h * COVER_COSTS[kind];
            // A sign that has to hide a wire should be small.
            if kind == Obstacle::Line as usize {
                cover_cost += w + h;
            }
            // The rows in the middle come first, so that most others need no test.
            let outwards = (0..rows.count).map(|i| match i % 2 {
                0 => rows.count / 2 + i / 2,
                _ => rows.count / 2 - 1 - i / 2,
            });
            for row in outwards {
                let y = rows.position(row);
                let vertical_gap = (hull.y - y - h).max(y - hull.bottom()).max(0.0);
                if cover_cost + vertical_gap >= best_cost {
                    continue;
                }
                let covers_worse = covers[kind + 1..]
                    .iter()
                    .fold(0, |mask, worse| mask | worse[row]);
                for column in set_bits(covers[kind][row] & !covers_worse) {
                    let rect = Rect::new(columns.position(column), y, w, h);
                    let dx = (rect.x + 0.5 * w - target.towards.x).abs();
                    let dy = (y + 0.5 * h - target.towards.y).abs();
                    let mut cost = cover_cost + 0.25 * dx.min(2.0 * dy) + 0.05 * (dx + dy);
                    if cost + vertical_gap.max(dx - 0.5 * w - hull.w) >= best_cost {
                        continue;
                    }
                    let anchor_gap = min_gap(rect, target.anchors);
                    cost += anchor_gap;
                    if anchor_gap > reach || cost >= best_cost {
                        continue;
                    }
                    let neighbour_gap = min_gap(rect, target.neighbours);
                    cost += 3.0 * (anchor_gap - neighbour_gap).max(0.0);
                    // A long sign between two neighbours has no tether, and seems to belong to both.
                    let is_untethered = anchor_gap <= UNTETHERED_DISTANCE_MAX * line_h;
                    if w > 6.0 * line_h && is_untethered && neighbour_gap < line_h {
                        cost += 3.0 * line_h;
                    }
                    // A tether should not run through a text or a body either. A minor sign is not worth that.
                    let (from, to) = tether_ends(rect, target.anchors);
                    let tether = Rect::spanning(from, to).grown(-0.5);
                    if cost < best_cost && solids.iter().any(|solid| solid.overlaps(tether)) {
                        if target.priority == Priority::Low {
                            continue;
                        }
                        cost += line_h * COVER_COSTS[Obstacle::LikelyWire as usize];
                    }
                    if cost < best_cost {
                        (best_cost, best) = (cost, Some((cost, rect)));
                    }
                }
            }
        }
        best
    }
}

/// The candidate positions of a sign along one axis. There are fewer than 64, so that a set of them is one `u64`.
struct GridAxis {
    first: f64,
    step: f64,
    count: usize,
    sign_length: f64,
}

impl GridAxis {
    /// Positions about `step` apart, from one end of the available length to the other. One of them is in the middle.
    fn new(first: f64, available: f64, sign_length: f64, step: f64) -> GridAxis {
        let steps = 2 * (((available - sign_length) / (2.0 * step)) as usize + 1).min(31);
        GridAxis {
            first,
            step: ((available - sign_length) / steps as f64).max(1e-6),
            count: steps + 1,
            sign_length,
        }
    }

    fn position(&self, index: usize) -> f64 {
        self.first + index as f64 * self.step
    }

    /// The set of positions at which the sign would touch an interval.
    fn touching(&self, start: f64, length: f64) -> u64 {
        let up_to = |limit: f64| {
            (1 << (((limit - self.first) / self.step + 1.0) as usize).min(self.count)) - 1
        };
        let [low, high]: [u64; 2] =
            [start - self.sign_length - MARGIN, start + length + MARGIN].map(up_to);
        high & !low
    }
}

/// The indices of the bits that are set.
fn set_bits(mut mask: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let lowest = (mask != 0).then_some(mask.trailing_zeros() as usize);
        mask &= mask.wrapping_sub(1);
        lowest
    })
}

fn min_gap(sign: Rect, others: &[Rect]) -> f64 {
    others
        .iter()
        .fold(f64::MAX, |min, other| min.min(sign.gap(*other)))
}

/// The ends of the shortest line from a sign to its nearest anchor.
fn tether_ends(sign: Rect, anchors: &[Rect]) -> (Point, Point) {
    let nearer = |a: Rect, b: Rect| if sign.gap(a) <= sign.gap(b) { a } else { b };
    let anchor = anchors.iter().copied().reduce(nearer).unwrap_or(sign);
    let from = sign.closest_point(anchor.centre());
    let to = anchor.closest_point(from);
    (sign.closest_point(to), to)
}
