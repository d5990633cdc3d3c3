//! What is written on wires: where they are cut, how slow they are, and how far apart their ends are.

use narration::phrases::places::cuts;
use narration::quantity::duration;
use replication::primitives::ids::{Place, Places};
use replication::scenario::Topology;
use replication::trace::Kind;
use run_index::{Moment, Notes};
use text::tr;

use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::glyphs;
use crate::stage::Context;
use crate::stage::pen::slack;
use crate::stage::picture::Wire;
use crate::stage::signs::{Price, Signs, Urgency, Wish};

/// A smaller distance between two regions is not worth a label, in microseconds.
const FAR_US: u64 = 100;

/// Where along a wire its tag may stand.
const TAG_AT: [f64; 9] = [0.3, 0.35, 0.4, 0.45, 0.5, 0.55, 0.6, 0.65, 0.7];

/// The most distances that are written.
const DISTANCES_MAX: usize = 3;

/// Draws the cuts.
pub(in crate::stage) fn draw_crosses(context: &Context<'_>, wires: &[Wire], signs: &mut Signs<'_>) {
    let (moment, m) = (context.moment, signs.pen.sizes);
    for wire in wires.iter().filter(|wire| wire.is_cut) {
        let at = wire.curve.at(0.5);
        signs.pen.path("cut", glyphs::cross(at, 0.6 * m.chip_r));
        signs.reserve(Rect::around(at, 1.6 * m.chip_r, 1.6 * m.chip_r));
    }
    for (from, to, both) in cuts(&moment.run.links()) {
        if both && let Some(line) = frontier(context, from, to) {
            let ends = [line.x, line.y, line.right(), line.bottom()];
            signs.pen.path("frontier", path("M# #L# #", &ends));
            signs.avoid(line.grown(1.0), Price::Line);
        }
    }
}

/// Writes the tags. A tag for which there is no free place is left out.
pub(in crate::stage) fn draw_tags(context: &Context<'_>, wires: &[Wire], signs: &mut Signs<'_>) {
    let moment = context.moment;
    let links = moment.run.links();
    for (from, to, both) in cuts(&links) {
        let parts = |wire: &&Wire| {
            let (a, b) = wire.link;
            (from.contains(a) && to.contains(b)) || (from.contains(b) && to.contains(a))
        };
        let words = words(moment, from, to, both);
        _ = wires
            .iter()
            .filter(parts)
            .any(|wire| tag(signs, wire, "t-warn", &words));
    }
    let (structure, network) = (moment.structure, &moment.run.settings().network);
    let is_ring =
        moment.is_multi_leader() && structure.topology == Topology::Ring && structure.regions > 2;
    let mut told: Vec<(Place, Place)> = Vec::new();
    let mut distances = 0_u64;
    for wire in wires.iter().filter(|wire| !wire.is_cut) {
        let slow_us = super::slow_us(&links, wire.link);
        let (one, other) = (structure.region_of(wire.from), structure.region_of(wire.to));
        let far_us = network.distance_us(one, other, structure.regions);
        let pair = 1 << (8 * one.0.min(other.0) + one.0.max(other.0));
        let is_new = distances & pair == 0 && (distances.count_ones() as usize) < DISTANCES_MAX;
        let joins_nodes = matches!(wire.link, (Place::Node(_), Place::Node(_)));
        if slow_us > 0 {
            if !told.contains(&wire.link)
                && tag(signs, wire, "t-warn", &format!("+{}", duration(slow_us)))
            {
                told.push(wire.link);
            }
        } else if is_ring && one != other && wire.stands && distances == 0 {
            distances |= u64::from(tag(signs, wire, "t-muted", tr!("ring: one way round")));
        } else if !is_ring
            && one != other
            && far_us >= FAR_US
            && wire.stands
            && joins_nodes
            && is_new
        {
            // This is only the distance. A message may take longer, because its lag is added.
            if tag(
                signs,
                wire,
                "t-muted",
                &tr!("{time} apart", time = duration(far_us)),
            ) {
                distances |= pair;
            }
        }
    }
}

/// Writes a tag beside a wire. Returns whether there was room.
pub(in crate::stage) fn tag(signs: &mut Signs<'_>, wire: &Wire, tone: &str, text: &str) -> bool {
    let wish = Wish {
        at: &TAG_AT.map(|t| Rect::around(wire.curve.at(t), 0.0, 0.0)),
        towards: wire.curve.at(0.5),
        rivals: &[],
        // A distance is the least urgent thing on the stage.
        urgency: if tone == "t-muted" {
            Urgency::Low
        } else {
            Urgency::Usual
        },
    };
    let (w, h) = signs.pen.tag_size(text);
    // The time of a cut runs.
    let more = if wire.is_cut {
        slack(text, signs.pen.sizes.small)
    } else {
        0.0
    };
    let spot = signs.take(&wish, &[(w + more, h)]);
    if let Some(spot) = &spot {
        signs.pen.tether(tone, spot);
        signs.pen.tag(tone, spot.at, text);
    }
    spot.is_some()
}

/// "cut for 0.9 s".
fn words(moment: &Moment<'_>, these: Places, those: Places, both: bool) -> String {
    let meet = |one: Places, other: Places| one.iter().any(|place| other.contains(place));
    let began = moment.last_state_change(|kind| match kind {
        Kind::Cut { from, to, .. } => {
            (meet(*from, these) && meet(*to, those)) || (meet(*from, those) && meet(*to, these))
        }
        _ => false,
    });
    let ways = if both {
        tr!(context: "state of a link", "cut")
    } else {
        tr!(context: "state of a link", "cut one way")
    };
    match began
        .filter(|_| moment.display.notes == Notes::All)
        .map_or(0, |record| moment.now_us.saturating_sub(record.at.0))
    {
        0..1000 => ways.to_owned(),
        for_us => {
            tr!(context: "a state, and how long it has lasted", "{state} for {time}", state = ways, time = duration(for_us))
        }
    }
}

/// The line between two neighbouring regions that are cut off from each other.
fn frontier(context: &Context<'_>, these: Places, those: Places) -> Option<Rect> {
    let ground = |places: Places| {
        let regions = places
            .iter()
            .map(|place| context.moment.structure.region_of(place));
        let grounds =
            regions.filter_map(|region| context.layout.grounds.get(usize::from(region.0)));
        grounds.copied().reduce(Rect::joined)
    };
    let (one, other) = (ground(these)?, ground(those)?);
    let start = Point::new(one.x.max(other.x), one.y.max(other.y));
    let end = Point::new(
        one.right().min(other.right()),
        one.bottom().min(other.bottom()),
    );
    match (start.x > end.x, start.y > end.y) {
        (true, false) => Some(Rect::new(
            0.5 * (start.x + end.x),
            start.y,
            0.0,
            end.y - start.y,
        )),
        (false, true) => Some(Rect::new(
            start.x,
            0.5 * (start.y + end.y),
            end.x - start.x,
            0.0,
        )),
        _ => None,
    }
}
