//! The part of its wire that a message travels, so that it covers no text, no cut and no other message.

use replication::primitives::ids::{NodeId, Place};
use replication::trace::Record;
use run_index::{Message, Moment, Trip};

use crate::shapes::geometry::{Curve, Point, Rect};
use crate::stage::layout::Layout;

/// The largest part of a wire that a chip leaves out at each end, and where wires fan out, in hundredths.
const TRIMMED_MAX: (u8, u8) = (45, 30);

/// How far a second lane is from its wire at most, as a multiple of half the height of a chip.
const ASIDE_MAX: f64 = 3.0;

/// Among how many earlier messages a message looks for those that it meets.
const EARLIER_MAX: usize = 40;

/// The way of a chip that has twice the width and height of `half`. Its lane is from [`lane`].
pub(super) fn way(layout: &Layout, message: &Message, half: Point, lane: f64) -> Option<Curve> {
    let (from, to) = layout.ends(message)?;
    let wire = layout.route(from, to)?;
    let aside = aside(layout, wire, half.x);
    let way = wire.moved(lane * aside.x, lane * aside.y);
    let chip = |at: Point| Rect::around(at, 2.0 * half.x, 2.0 * half.y);
    let trimmed = |way: Curve, near: Place, far: Place| {
        let (parts, others) = (layout.parts(near), beside(layout, near, far));
        let is_blocked = |step: &u8| {
            let t = 0.01 * f64::from(*step);
            let at = chip(way.at(t));
            let is_near = |other: &Curve| at.grown(-3.0).overlaps(chip(other.at(t)));
            parts.iter().any(|part| part.h > 0.0 && part.overlaps(at))
                || (*step < TRIMMED_MAX.1 && others.iter().flatten().any(is_near))
        };
        let last = (0..TRIMMED_MAX.0).rev().find(is_blocked);
        last.map_or(0.0, |step| 0.01 * f64::from(step + 1))
    };
    let (mut first, mut last) = (
        trimmed(way, from, to),
        1.0 - trimmed(way.reversed(), to, from),
    );
    if message.lost {
        // It goes half of its way, and that ends before the cross in the middle of the wire.
        let cross = Rect::around(wire.at(0.5), 1.4 * half.y, 1.4 * half.y);
        let mut stop = 0.5;
        while stop > 0.1 && chip(way.at(stop)).overlaps(cross) {
            stop -= 0.01;
        }
        first = first.min(stop - 0.05);
        last = 2.0 * stop - first;
    }
    // Near the edge of the stage, a chip rides beside the middle of its wire, so that it is seen whole.
    let whole = layout.stage.inset(half.x + 1.0, half.y + 1.0);
    Some(way.between(first, last).within(whole))
}

/// From a wire to its second lane, for a chip that is twice `half_w` wide.
fn aside(layout: &Layout, wire: Curve, half_w: f64) -> Point {
    let r = layout.sizes.chip_r;
    // Between the few steep wires of a phone, two values have room side by side.
    let (other_w, most) = if layout.is_top_down && layout.cast.replicas <= 3 {
        (0.7 * layout.usual_chip().x, 2.2 * ASIDE_MAX)
    } else {
        (r, ASIDE_MAX)
    };
    let length = wire.from.distance(wire.to).max(1.0);
    let (dx, dy) = (
        (wire.to.x - wire.from.x) / length,
        (wire.to.y - wire.from.y) / length,
    );
    let apart = (half_w + other_w) * dy.abs() + 1.9 * r * dx.abs();
    if apart <= most * r {
        Point::new(apart * dy * dx.signum(), -apart * dx.abs())
    } else {
        // A long chip on a steep wire would be too far from it. So it stays behind.
        Point::new(0.0, -1.9 * r * dy.signum())
    }
}

/// If the same message goes from `hub` to many copies, the wires to the neighbours of `copy`.
fn beside(layout: &Layout, hub: Place, copy: Place) -> [Option<Curve>; 2] {
    let cast = &layout.cast;
    let fans = cast.is_leaderless || (matches!(hub, Place::Node(_)) && !cast.is_chain);
    let (Place::Node(NodeId(number)), true) = (copy, fans && layout.rank(hub) < layout.rank(copy))
    else {
        return [None; 2];
    };
    let region = |node: u8| cast.region_by_node[..cast.replicas].get(usize::from(node));
    [number.wrapping_sub(1), number + 1].map(|other| {
        let place = Place::Node(NodeId(other));
        let is_like = place != hub && region(other).is_some() && region(other) == region(number);
        is_like.then(|| layout.route(hub, place))?
    })
}

/// 0 for a message that rides on its wire. One that will meet an earlier one rides beside the wire: 1 or -1. The lanes
/// of the earlier ones are followed `depth` times.
pub(super) fn lane(
    moment: &Moment<'_>,
    layout: &Layout,
    own: (&Record, &Message),
    depth: u8,
) -> f64 {
    let (record, message) = own;
    let Some((from, to)) = layout.ends(message).filter(|_| depth > 0) else {
        return 0.0;
    };
    let sent = moment.index.messages.significant();
    let earlier = sent[..sent.partition_point(|seq| *seq < record.seq)].iter();
    let mut taken = Vec::new();
    for (before, other) in earlier
        .rev()
        .take(EARLIER_MAX)
        .filter_map(|seq| moment.message(*seq))
    {
        let ends = layout.ends(&other);
        if ends != Some((from, to)) && ends != Some((to, from)) {
            continue;
        }
        if meets(moment, layout, own, (before, &other)) && taken.len() < 3 {
            taken.push(lane(moment, layout, (before, &other), depth - 1));
        }
    }
    let free = [0.0, 1.0, -1.0].into_iter().find(|it| !taken.contains(it));
    free.unwrap_or(0.0)
}

/// Whether a message comes close to an earlier one between the same two places.
fn meets(
    moment: &Moment<'_>,
    layout: &Layout,
    (record, message): (&Record, &Message),
    (before, other): (&Record, &Message),
) -> bool {
    let ends = layout.ends(message);
    let wire = ends.and_then(|(from, to)| layout.route(from, to));
    let length = wire.map_or(1.0, |wire| wire.from.distance(wire.to));
    // Messages leave out the ends of their wire.
    let chip_w = layout.usual_chip().x * if layout.cast.is_wordy { 3.0 } else { 2.0 };
    let near = chip_w / (length - chip_w).max(1.0);
    let trip = Trip::of(moment, before, other);
    let [own_us, its_us] = [message, other].map(|it| it.flight_us.max(1) as f64);
    // How much of its way the other one has covered, and by how much it leads when one of the two arrives.
    let ahead = trip.share(record.at.0 as f64);
    let both_us = own_us.min((1.0 - ahead) * its_us);
    let lead = ahead + both_us / its_us - both_us / own_us;
    let is_held = (trip.holds.iter()).any(|(from_us, _)| *from_us <= record.at.0);
    trip.ends_us > record.at.0 && (layout.ends(other) != ends || is_held || ahead.min(lead) < near)
}
