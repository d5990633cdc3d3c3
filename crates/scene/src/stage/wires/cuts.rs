//! Annotates wires: a cross where a link is cut, and tags for cuts, extra delays and the latency between regions.
//!
//! A *wire* is the line that shows a network link, and a *tag* is a small label beside it. A *cut* separates two *sides*, each a
//! set of nodes and clients. `signs` is the top layer of the stage, which finds free space for labels. A `tone` such as `t-warn`
//! is the CSS class of a colour.

use narration::phrases::places::group_cuts;
use narration::quantity::duration;
use replication::primitives::ids::{Place, Places};
use replication::scenario::Topology;
use replication::trace::Kind;
use run_index::{Moment, NoteFilter};
use text::tr;

use super::extra_delay_us;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::stage::context::Context;
use crate::stage::pen::duration_slack;
use crate::stage::picture::Wire;
use crate::stage::signs::{Obstacle, Priority, SignLayer, Target};

/// A lower latency between two regions is not worth a tag.
const TAGGED_LATENCY_MIN_US: u64 = 100;

/// The limit on latency tags.
const LATENCY_TAGS_MAX: u32 = 3;

/// The points of a wire that its tag may be near, as fractions of its length.
const TAG_ANCHORS: [f64; 9] = [0.3, 0.35, 0.4, 0.45, 0.5, 0.55, 0.6, 0.65, 0.7];

/// Draws a cross on each cut wire, and a line between regions that are cut off from each other.
pub(in crate::stage) fn draw_crosses(
    context: &Context<'_>,
    wires: &[Wire],
    signs: &mut SignLayer<'_>,
) {
    let radius = signs.pen.sizes.chip_r;
    for wire in wires.iter().filter(|wire| wire.is_cut) {
        let centre = wire.curve.at(0.5);
        signs.pen.path("cut", glyphs::cross(centre, 0.6 * radius));
        signs.reserve(Rect::around(centre, 1.6 * radius, 1.6 * radius));
    }
    for (from, to, is_two_way) in group_cuts(&context.moment.run.links()) {
        if is_two_way && let Some(line) = dividing_line(context, from, to) {
            let ends = [line.x, line.y, line.right(), line.bottom()];
            signs.pen.path("frontier", path("M# #L# #", &ends));
            signs.avoid(line.grown(1.0), Obstacle::Line);
        }
    }
}

/// Draws the tags for cuts, slow links and latencies. A tag that finds no space is left out.
pub(in crate::stage) fn draw_tags(
    context: &Context<'_>,
    wires: &[Wire],
    signs: &mut SignLayer<'_>,
) {
    let moment = context.moment;
    let links = moment.run.links();
    // Each cut gets one tag, at the first of its wires that has space.
    for (from, to, is_two_way) in group_cuts(&links) {
        let text = cut_text(moment, from, to, is_two_way);
        for wire in wires {
            let (a, b) = wire.link;
            let is_severed =
                (from.contains(a) && to.contains(b)) || (from.contains(b) && to.contains(a));
            if is_severed && draw_tag(signs, wire, "t-warn", &text) {
                break;
            }
        }
    }
    let (structure, network) = (moment.structure, &moment.run.settings().network);
    let is_ring =
        moment.is_multi_leader() && structure.topology == Topology::Ring && structure.regions > 2;
    let (mut tagged_slow_links, mut is_ring_tagged) = (Vec::new(), false);
    // A bit for each pair of regions whose latency has a tag: bit `8 * lower + higher`, by their IDs.
    let mut tagged_pairs = 0_u64;
    for wire in wires.iter().filter(|wire| !wire.is_cut) {
        let delay_us = extra_delay_us(&links, wire.link);
        let (from, to) = (structure.region_of(wire.from), structure.region_of(wire.to));
        let joins_regions = from != to && wire.is_permanent;
        if delay_us > 0 {
            let text = format!("+{}", duration(delay_us));
            if !tagged_slow_links.contains(&wire.link) && draw_tag(signs, wire, "t-warn", &text) {
                tagged_slow_links.push(wire.link);
            }
        } else if joins_regions && is_ring {
            if !is_ring_tagged {
                is_ring_tagged = draw_tag(signs, wire, "t-muted", tr!("ring: one way round"));
            }
        } else if joins_regions && matches!(wire.link, (Place::Node(_), Place::Node(_))) {
            // This is only the latency of the distance. A message may take longer, because replication lag is added to it.
            let latency_us = network.distance_us(from, to, structure.regions);
            let (lower, higher) = (from.0.min(to.0), from.0.max(to.0));
            let pair = 1 << (8 * lower + higher);
            if latency_us >= TAGGED_LATENCY_MIN_US
                && tagged_pairs & pair == 0
                && tagged_pairs.count_ones() < LATENCY_TAGS_MAX
            {
                let text = tr!("{time} apart", time = duration(latency_us));
                if draw_tag(signs, wire, "t-muted", &text) {
                    tagged_pairs |= pair;
                }
            }
        }
    }
}

/// Draws a tag beside a wire. Returns whether there was space.
pub(super) fn draw_tag(signs: &mut SignLayer<'_>, wire: &Wire, tone: &str, text: &str) -> bool {
    let target = Target {
        anchors: &TAG_ANCHORS.map(|t| Rect::around(wire.curve.at(t), 0.0, 0.0)),
        towards: wire.curve.at(0.5),
        neighbours: &[],
        // A muted tag, such as a latency, is the least important thing on the stage.
        priority: if tone == "t-muted" {
            Priority::Low
        } else {
            Priority::Normal
        },
    };
    let (mut w, h) = signs.pen.tag_size(text);
    // The text of a cut has its duration, which grows. Spare width keeps the tag from moving.
    if wire.is_cut {
        w += duration_slack(text, signs.pen.sizes.small_font);
    }
    let Some(placement) = signs.place(&target, &[(w, h)]) else {
        return false;
    };
    placement.draw_tether(&mut signs.pen, tone);
    signs.pen.tag(tone, placement.rect, text);
    true
}

/// The text for a cut between two sides: "cut for 0.9 s".
fn cut_text(moment: &Moment<'_>, side_a: Places, side_b: Places, is_two_way: bool) -> String {
    let intersect = |a: Places, b: Places| a.iter().any(|member| b.contains(member));
    let separates = |from, to| intersect(from, side_a) && intersect(to, side_b);
    let start = moment.last_state_change(|kind| match *kind {
        Kind::Cut { from, to, .. } => separates(from, to) || separates(to, from),
        _ => false,
    });
    let state = if is_two_way {
        tr!(context: "state of a link", "cut")
    } else {
        tr!(context: "state of a link", "cut one way")
    };
    let lasted_us = start.map_or(0, |record| moment.now_us.saturating_sub(record.at.0));
    if lasted_us < 1000 || moment.display.notes != NoteFilter::All {
        return state.to_owned();
    }
    tr!(context: "a state, and how long it has lasted", "{state} for {time}", time = duration(lasted_us))
}

/// The line between the regions of two sides, if these lie side by side or one above the other.
fn dividing_line(context: &Context<'_>, side_a: Places, side_b: Places) -> Option<Rect> {
    let (structure, regions) = (context.moment.structure, &context.layout.regions);
    let bounds = |side: Places| {
        let region = |member| regions.get(usize::from(structure.region_of(member).0));
        side.iter().filter_map(region).copied().reduce(Rect::union)
    };
    let (a, b) = (bounds(side_a)?, bounds(side_b)?);
    // The corners of the intersection. Along an axis with a gap, `start` lies beyond `end`.
    let start = Point::new(a.x.max(b.x), a.y.max(b.y));
    let end = Point::new(a.right().min(b.right()), a.bottom().min(b.bottom()));
    let (has_x_gap, has_y_gap) = (start.x > end.x, start.y > end.y);
    (has_x_gap != has_y_gap).then(|| {
        if has_x_gap {
            Rect::new(0.5 * (start.x + end.x), start.y, 0.0, end.y - start.y)
        } else {
            Rect::new(start.x, 0.5 * (start.y + end.y), end.x - start.x, 0.0)
        }
    })
}
