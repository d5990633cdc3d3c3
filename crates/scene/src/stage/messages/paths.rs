//! The path of a message on the stage: the part of its wire that it travels, so that it covers no text, cut or other message.
//!
//! A message is drawn as a small badge, its *chip*. A chip rides on its wire, or in a *lane* beside it if it meets another one.
//! A *share* is a fraction of a path's length, from 0 to 1, as `Curve::at` takes it.

use replication::primitives::ids::{NodeId, Place};
use replication::trace::Record;
use run_index::{Message, Moment, Trip};

use crate::shapes::geometry::{Curve, Point, Rect};
use crate::stage::layout::Layout;

/// How much of a wire a path may leave out at each end, in percent.
const TRIM_PERCENT_MAX: u8 = 45;
/// How much of a wire may be left out only to avoid the chips on neighbouring wires, which fan out from the same place.
const FAN_TRIM_PERCENT_MAX: u8 = 30;
/// The lanes, in order of preference: on the wire, and on either side of it.
const LANES: [f64; 3] = [0.0, 1.0, -1.0];
/// How far a lane is from its wire at most, as a multiple of half a chip's height.
const LANE_OFFSET_MAX: f64 = 3.0;
/// How many earlier messages are checked for a meeting.
const LOOK_BACK_MAX: usize = 40;

/// A message, and the record that sent it.
type Sent<'a> = (&'a Record, &'a Message);

/// Returns the path of a chip whose half width and half height are `half_size`, in a lane from [`choose_lane`].
pub(super) fn chip_path(
    layout: &Layout,
    message: &Message,
    half_size: Point,
    lane: f64,
) -> Option<Curve> {
    let (from, to) = layout.endpoints(message)?;
    let wire = layout.route(from, to)?;
    let offset = lane_offset(layout, wire, half_size.x);
    let path = wire.moved(lane * offset.x, lane * offset.y);
    let chip_at = |centre: Point| Rect::around(centre, 2.0 * half_size.x, 2.0 * half_size.y);
    // The share of a path from `source` to `target` in which the chip would cover a part of `source`, or a neighbour's chip.
    let blocked_share = |path: Curve, source: Place, target: Place| {
        let (parts, neighbours) = (
            layout.footprint(source),
            neighbour_wires(layout, source, target),
        );
        let is_blocked = |percent: &u8| {
            let t = 0.01 * f64::from(*percent);
            let chip = chip_at(path.at(t));
            let collides = |other: &Curve| chip.grown(-3.0).overlaps(chip_at(other.at(t)));
            parts.iter().any(|part| part.h > 0.0 && part.overlaps(chip))
                || (*percent < FAN_TRIM_PERCENT_MAX && neighbours.iter().flatten().any(collides))
        };
        let last_blocked = (0..TRIM_PERCENT_MAX).rfind(is_blocked);
        last_blocked.map_or(0.0, |percent| 0.01 * f64::from(percent + 1))
    };
    let mut start = blocked_share(path, from, to);
    let mut end = 1.0 - blocked_share(path.reversed(), to, from);
    if message.lost {
        // A lost message travels half of its path, and has to `stop` before the cross in the middle of the wire. So the path is
        // chosen to have `stop` as its midpoint.
        let cross = Rect::around(wire.at(0.5), 1.4 * half_size.y, 1.4 * half_size.y);
        let mut stop = 0.5;
        while stop > 0.1 && chip_at(path.at(stop)).overlaps(cross) {
            stop -= 0.01;
        }
        start = start.min(stop - 0.05);
        end = 2.0 * stop - start;
    }
    // Near the edge of the stage, a chip leaves its wire so that all of it is visible.
    let visible_area = layout.stage.inset(half_size.x + 1.0, half_size.y + 1.0);
    Some(path.between(start, end).clamped_to(visible_area))
}

/// Returns the vector from a wire to its lane 1, for a chip that is twice `half_w` wide.
fn lane_offset(layout: &Layout, wire: Curve, half_w: f64) -> Point {
    let radius = layout.sizes.chip_r;
    // Between the few steep wires of a phone, two values have room side by side.
    let (other_half_w, offset_max) = if layout.is_top_down && layout.spec.replicas <= 3 {
        (0.7 * layout.chip_half_size().x, 2.2 * LANE_OFFSET_MAX)
    } else {
        (radius, LANE_OFFSET_MAX)
    };
    let length = wire.from.distance(wire.to).max(1.0);
    let dx = (wire.to.x - wire.from.x) / length;
    let dy = (wire.to.y - wire.from.y) / length;
    // How far apart two chips must be to pass: their widths count beside a steep wire, and their heights beside a flat one.
    let distance = (half_w + other_half_w) * dy.abs() + 1.9 * radius * dx.abs();
    if distance <= offset_max * radius {
        Point::new(distance * dy * dx.signum(), -distance * dx.abs())
    } else {
        // A long chip beside a steep wire would be too far from it, so it trails behind instead.
        Point::new(0.0, -1.9 * radius * dy.signum())
    }
}

/// If wires fan out from `hub` to many replicas, returns those to the two neighbours of `target` in its region.
fn neighbour_wires(layout: &Layout, hub: Place, target: Place) -> [Option<Curve>; 2] {
    let spec = &layout.spec;
    let broadcasts = spec.is_leaderless || (matches!(hub, Place::Node(_)) && !spec.is_chain);
    let node = match target {
        Place::Node(NodeId(node)) if broadcasts && layout.rank(hub) < layout.rank(target) => node,
        _ => return [None; 2],
    };
    let region = |node: u8| spec.region_by_node[..spec.replicas].get(usize::from(node));
    [node.wrapping_sub(1), node + 1].map(|other| {
        let neighbour = Place::Node(NodeId(other));
        let is_peer = neighbour != hub && region(other).is_some() && region(other) == region(node);
        if is_peer {
            layout.route(hub, neighbour)
        } else {
            None
        }
    })
}

/// Returns the first of the [`LANES`] in which a message meets no earlier one. Their lanes are found by recursion, up to `depth`.
pub(super) fn choose_lane(moment: &Moment<'_>, layout: &Layout, sent: Sent<'_>, depth: u8) -> f64 {
    let (record, message) = sent;
    let (from, to) = match layout.endpoints(message) {
        Some(endpoints) if depth > 0 => endpoints,
        _ => return 0.0,
    };
    let all = moment.index.messages.significant();
    let earlier = &all[..all.partition_point(|seq| *seq < record.seq)];
    let recent = earlier.iter().rev().take(LOOK_BACK_MAX);
    let mut taken = Vec::new();
    for (other_record, other) in recent.filter_map(|seq| moment.message(*seq)) {
        let endpoints = layout.endpoints(&other);
        let shares_wire = endpoints == Some((from, to)) || endpoints == Some((to, from));
        let other = (other_record, &other);
        if shares_wire && meets(moment, layout, sent, other) && taken.len() < LANES.len() {
            taken.push(choose_lane(moment, layout, other, depth - 1));
        }
    }
    let free = LANES.into_iter().find(|lane| !taken.contains(lane));
    free.unwrap_or(0.0)
}

/// Whether a message comes close to an earlier one between the same two places.
fn meets(
    moment: &Moment<'_>,
    layout: &Layout,
    (record, message): Sent<'_>,
    (earlier_record, earlier): Sent<'_>,
) -> bool {
    let endpoints = layout.endpoints(message);
    let wire = endpoints.and_then(|(from, to)| layout.route(from, to));
    let length = wire.map_or(1.0, |wire| wire.from.distance(wire.to));
    // A chip's width as a share of its path, which leaves out the ends of the wire.
    let chip_w = layout.chip_half_size().x
        * if layout.spec.has_long_values {
            3.0
        } else {
            2.0
        };
    let chip_share = chip_w / (length - chip_w).max(1.0);
    let (sent_us, trip) = (record.at.0, Trip::new(moment, earlier_record, earlier));
    let [flight_us, earlier_flight_us] =
        [message, earlier].map(|sent| sent.flight_us.max(1) as f64);
    // The lead of the earlier message, as a share of the path: when this one is sent, and when the first of them arrives.
    let first_lead = trip.progress_at(sent_us as f64);
    let overlap_us = flight_us.min((1.0 - first_lead) * earlier_flight_us);
    let last_lead = first_lead + overlap_us / earlier_flight_us - overlap_us / flight_us;
    let is_oncoming = layout.endpoints(earlier) != endpoints;
    // A hold is a period in which the earlier message stands still.
    let is_held = trip.holds.iter().any(|(from_us, _)| *from_us <= sent_us);
    trip.ends_us > sent_us && (is_oncoming || is_held || first_lead.min(last_lead) < chip_share)
}
