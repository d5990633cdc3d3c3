//! Describes sets of places (a place is a node or a client), network cuts between them, and clock skew.
//!
//! `Places` is two bit sets, `nodes` and `clients`. A *cut* separates two such sets, its *sides*.

use replication::primitives::ids::{ClientId, NodeId, Place, Places, RegionId};
use replication::run::LinkView;
use run_index::Moment;
use text::language::tr_name;
use text::{tr, trn};

use crate::quantity::{duration, listed};
use crate::wording::Wording;

const NOBODY: Places = Places {
    nodes: 0,
    clients: 0,
};

/// A clock's skew in words: "200 ms ahead", "200 ms behind".
pub fn describe_skew(by_us: i64) -> String {
    let by = duration(by_us.unsigned_abs());
    match by_us {
        0 => tr!(context: "a clock that is …", "right").to_owned(),
        1.. => tr!(context: "a clock that is …", "{by} ahead"),
        _ => tr!(context: "a clock that is …", "{by} behind"),
    }
}

/// A clock's skew with its sign: "+200 ms", "−200 ms".
pub fn signed_skew(by_us: i64) -> String {
    let sign = if by_us < 0 { '−' } else { '+' };
    format!("{sign}{}", duration(by_us.unsigned_abs()))
}

/// Names one side of a cut: "F1 and Bob", "us-east", "everybody else".
pub fn describe_side(moment: &Moment<'_>, side: Places, opposite: Places) -> String {
    let (text, _) = name_side(moment, side, opposite);
    text
}

/// Returns the text of [`describe_side`], and how many names it lists. "everybody else" lists none.
fn name_side(moment: &Moment<'_>, side: Places, opposite: Places) -> (String, usize) {
    let all = all_places(moment);
    // Clients that are not shown are not named either.
    let [side, opposite] = [side, opposite].map(|places| Places {
        clients: places.clients & all.clients,
        ..places
    });
    // The sides may overlap, as when a replica is cut off from its own region. Then name only what is not on the other side,
    // unless that leaves nobody.
    let exclusive = difference(side, opposite);
    let side = if exclusive == NOBODY { side } else { exclusive };
    if side == NOBODY {
        return (tr!("nobody").to_owned(), 1);
    }
    // A region's name stands for all its places, or for all its nodes.
    let mut unnamed = side;
    let mut names: Vec<String> = Vec::new();
    for (region, region_name) in moment.names.regions.iter().enumerate() {
        let whole_region = places_in_region(moment, RegionId(region as u8));
        let nodes_only = Places {
            clients: 0,
            ..whole_region
        };
        for group in [whole_region, nodes_only] {
            let is_all_unnamed = difference(group, unnamed) == NOBODY;
            if size(group) > 1 && is_all_unnamed {
                names.push(tr_name(region_name).to_owned());
                unnamed = difference(unnamed, group);
            }
        }
    }
    let is_everybody_else = side == difference(all, opposite) && size(side) > size(opposite);
    if is_everybody_else && unnamed != NOBODY {
        return (tr!("everybody else").to_owned(), 0);
    }
    // Up to four are listed. Of more, three are listed and the rest are counted.
    let total = unnamed.iter().count();
    let listed_count = if total > 4 { 3 } else { total };
    names.extend(
        unnamed
            .iter()
            .take(listed_count)
            .map(|place| moment.place_name(place).to_owned()),
    );
    if listed_count < total {
        let count = total - listed_count;
        names.push(trn!(context: "replicas or clients, at the end of a list", count, "{count} other", "{count} others"));
    }
    (listed(&names), names.len())
}

/// "A is cut off from everybody else", "east and west are cut off from each other".
pub(crate) fn describe_cut(moment: &Moment<'_>, from: Places, to: Places) -> String {
    // The smaller side comes first, because the other one may be "everybody else".
    let (smaller, larger) = if size(from) <= size(to) {
        (from, to)
    } else {
        (to, from)
    };
    let (one, smaller_count) = name_side(moment, smaller, larger);
    let (other, larger_count) = name_side(moment, larger, smaller);
    match (smaller_count.max(1), larger_count) {
        (1, 1) => tr!("{one} and {other} are cut off from each other"),
        (count, _) => trn!(
            count,
            "{one} is cut off from {other}",
            "{one} are cut off from {other}"
        ),
    }
}

/// Groups the cut links into cuts between sets of places. Each is `(from, to, is_cut_both_ways)`.
pub fn group_cuts(links: &[LinkView]) -> Vec<(Places, Places, bool)> {
    let cut_links = || links.iter().filter(|link| link.cut);
    let unreachable_from = |from: Place| -> Places {
        cut_links()
            .filter(|link| link.from == from)
            .map(|link| link.to)
            .collect()
    };
    let is_cut =
        |from: Place, to: Place| cut_links().any(|link| link.from == from && link.to == to);
    let mut groups: Vec<(Places, Places, bool)> = Vec::new();
    for link in cut_links() {
        let is_covered = groups.iter().any(|(from, to, both_ways)| {
            (from.contains(link.from) && to.contains(link.to))
                || (*both_ways && from.contains(link.to) && to.contains(link.from))
        });
        if is_covered {
            continue;
        }
        let to = unreachable_from(link.from);
        // All places that are cut off from the same others.
        let from: Places = cut_links()
            .map(|other| other.from)
            .filter(|sender| unreachable_from(*sender) == to)
            .collect();
        let both_ways = from.iter().all(|from| to.iter().all(|to| is_cut(to, from)));
        groups.push((from, to, both_ways));
    }
    groups
}

/// All nodes, and the clients that are shown.
pub fn all_places(moment: &Moment<'_>) -> Places {
    let nodes = (0..moment.real_nodes().len()).map(|i| Place::Node(NodeId(i as u8)));
    let clients = (0..moment.clients().len()).map(|i| Place::Client(ClientId(i as u8)));
    nodes.chain(clients).collect()
}

fn places_in_region(moment: &Moment<'_>, region: RegionId) -> Places {
    let all = all_places(moment);
    all.iter()
        .filter(|place| moment.structure.region_of(*place) == region)
        .collect()
}

fn difference(places: Places, removed: Places) -> Places {
    Places {
        nodes: places.nodes & !removed.nodes,
        clients: places.clients & !removed.clients,
    }
}

fn size(places: Places) -> u32 {
    places.nodes.count_ones() + places.clients.count_ones()
}
