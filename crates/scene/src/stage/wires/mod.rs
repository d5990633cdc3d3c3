//! Draws the wires: the lines between nodes and clients. Their CSS classes say whether they carry a write or a read, or are cut
//! or slow.
//!
//! `topology` and `selection` decide which wires there are. This file routes and styles them, and the others annotate them.
//! A *link* is the simulated connection that a wire shows. A *permanent* wire is drawn even if no message is on it.

pub(super) mod arrows;
pub(super) mod cuts;
pub(super) mod lost_writes;
mod selection;
mod topology;
pub(super) mod two_reads;

use replication::primitives::ids::Place;
use replication::run::LinkView;

use super::context::Context;
use super::pen::classes;
use super::picture::Wire;
use crate::appearance::Appearance;
use crate::shapes::shape::Shape;
use selection::{Connection, Highlight};

/// The wires at the cursor.
pub(super) fn draw(context: &Context<'_>) -> Vec<Wire> {
    let faulty_links = context.moment.run.links();
    let connections = selection::select(context, &faulty_links).into_iter();
    connections
        .filter_map(|connection| route(context, &faulty_links, connection))
        .collect()
}

/// Gives a connection its curve and its classes. `None` if an end is not drawn.
fn route(context: &Context<'_>, faulty_links: &[LinkView], connection: Connection) -> Option<Wire> {
    let Context { moment, layout, .. } = context;
    let Connection {
        ends: (from, to),
        highlight,
        is_permanent,
    } = connection;
    let curve = layout.route(from, to)?;
    // A client's wire stands for the link from the replica to a hidden proxy, unless clients coordinate their own requests.
    let link = match (hidden_proxy(context), to) {
        (Some(proxy), Place::Client(_)) if !moment.run.scenario().clients_coordinate() => {
            (from, proxy)
        }
        _ => (from, to),
    };
    let is_cut = |faulty: &&LinkView| faulty.cut && connects(faulty, link);
    let cut_directions = faulty_links.iter().filter(is_cut).count();
    let is_up = |end: Place| match end {
        Place::Node(node) => moment.nodes()[usize::from(node.0)].up,
        Place::Client(_) => true,
    };
    let is_quiet = highlight == Highlight::Plain && (moment.is_leaderless() || context.is_idle(to));
    let crosses_regions = moment.structure.region_of(from) != moment.structure.region_of(to);
    let is_cable = is_permanent && crosses_regions && matches!(to, Place::Node(_));
    let write = context.quorums.write.and_then(|request| request.write());
    // Each CSS class with its condition. `Highlight` is ordered, and `WrongRead` comes after `Read`.
    let states = [
        (is_quiet, "quiet"),
        (is_cable, "cable"),
        (highlight == Highlight::Write, "write"),
        (highlight == Highlight::Write, moment.hue_class(write)),
        (highlight >= Highlight::Read, "read"),
        (highlight == Highlight::WrongRead, "bad"),
        (!is_up(from) || !is_up(to), "dead"),
        (extra_delay_us(faulty_links, link) > 0, "slow"),
        (cut_directions > 0, "is-cut"),
    ];
    // A wire that is cut in both directions has a gap in its middle.
    let svg_path = if cut_directions == 2 {
        let (before, after) = curve.split_with_gap(1.2 * layout.sizes.chip_r);
        before.path() + &after.path()
    } else {
        curve.path()
    };
    Some(Wire {
        from,
        to,
        link,
        curve,
        is_permanent,
        is_cut: cut_directions > 0,
        line: Shape::path(classes("wire", &states), svg_path),
    })
}

/// The proxy of a leaderless system, if it is not drawn. Then wires go straight from the people to the replicas.
fn hidden_proxy(context: &Context<'_>) -> Option<Place> {
    let proxy = context.moment.structure.proxy().map(Place::Node);
    proxy.filter(|proxy| context.layout.body(*proxy).is_none())
}

/// How much longer than usual a message takes between two ends, in the slower direction.
fn extra_delay_us(faulty_links: &[LinkView], ends: (Place, Place)) -> u64 {
    let directions = faulty_links.iter().filter(|link| connects(link, ends));
    directions.map(|link| link.slow_us).max().unwrap_or(0)
}

/// Whether a link has these ends, in either direction.
fn connects(link: &LinkView, (a, b): (Place, Place)) -> bool {
    (link.from, link.to) == (a, b) || (link.from, link.to) == (b, a)
}
