//! Words for sets of places, for clocks and for links.

use replication::primitives::ids::{ClientId, NodeId, Place, Places, RegionId};
use replication::run::LinkView;
use run_index::Moment;
use text::language::name;
use text::{tr, trn};

use crate::quantity::{duration, listed};
use crate::wording::Wording;

/// "200 ms ahead", "200 ms behind".
pub fn ahead(by_us: i64) -> String {
    let by = duration(by_us.unsigned_abs());
    match by_us {
        0 => tr!(context: "a clock that is …", "right").to_owned(),
        1.. => tr!(context: "a clock that is …", "{by} ahead"),
        _ => tr!(context: "a clock that is …", "{by} behind"),
    }
}

/// "+200 ms", "−200 ms".
pub fn skew(by_us: i64) -> String {
    let sign = if by_us < 0 { '−' } else { '+' };
    format!("{sign}{}", duration(by_us.unsigned_abs()))
}

/// Some places in words: "F1 and Bob", "us-east", "everybody else". `those` are on the other side of a cut.
pub fn places(moment: &Moment<'_>, these: Places, those: Places) -> String {
    side(moment, these, those).0
}

/// The words of [`places`], and how many names they list. "everybody else" lists none.
fn side(moment: &Moment<'_>, these: Places, those: Places) -> (String, usize) {
    let all = everywhere(moment);
    // People who are not shown are not named either.
    let [these, those] = [these, those].map(|side| Places {
        clients: side.clients & all.clients,
        ..side
    });
    // One side may be a part of the other, as a replica is of its region.
    let mine = Some(minus(these, those))
        .filter(|rest| *rest != Places::default())
        .unwrap_or(these);
    if mine == Places::default() {
        return (tr!("nobody").to_owned(), 1);
    }
    let mut left = mine;
    let mut names: Vec<String> = Vec::new();
    for region in 0..moment.names.regions.len() {
        let its = of_region(moment, RegionId(region as u8));
        let nodes_only = Places { clients: 0, ..its };
        for group in [its, nodes_only] {
            if size(group) > 1 && minus(group, left) == Places::default() {
                names.push(name(&moment.names.regions[region]).to_owned());
                left = minus(left, group);
            }
        }
    }
    // The larger side is everybody who is not on the smaller one.
    let is_rest = mine == minus(all, those) && size(mine) > size(those);
    if is_rest && left != Places::default() {
        return (tr!("everybody else").to_owned(), 0);
    }
    let singles: Vec<Place> = left.iter().collect();
    let shown = if singles.len() > 4 { 3 } else { singles.len() };
    names.extend(
        singles[..shown]
            .iter()
            .map(|place| moment.place_name(*place).to_owned()),
    );
    if shown < singles.len() {
        let count = singles.len() - shown;
        names.push(trn!(context: "replicas or clients, at the end of a list", count, "{count} other", "{count} others"));
    }
    (listed(&names), names.len())
}

/// "A is cut off from everybody else", "east and west are cut off from each other".
pub fn cut_off(moment: &Moment<'_>, from: Places, to: Places) -> String {
    // The smaller side comes first, because the other one may be "everybody else".
    let (these, those) = if size(from) <= size(to) {
        (from, to)
    } else {
        (to, from)
    };
    let ((one, ones), (other, others)) = (side(moment, these, those), side(moment, those, these));
    match (ones.max(1), others) {
        (1, 1) => tr!("{one} and {other} are cut off from each other"),
        (count, _) => trn!(
            count,
            "{one} is cut off from {other}",
            "{one} are cut off from {other}"
        ),
    }
}

/// The cuts at the cursor: from which places, to which places, and whether in both directions.
pub fn cuts(links: &[LinkView]) -> Vec<(Places, Places, bool)> {
    let cut_from = |from: Place| -> Places {
        let cut = links.iter().filter(|link| link.cut && link.from == from);
        cut.map(|link| link.to).collect()
    };
    let is_cut = |from: Place, to: Place| {
        links
            .iter()
            .any(|link| link.cut && link.from == from && link.to == to)
    };
    let mut found: Vec<(Places, Places, bool)> = Vec::new();
    for link in links.iter().filter(|link| link.cut) {
        let to = cut_from(link.from);
        let known = found.iter().any(|(from, known, both)| {
            (from.contains(link.from) && known.contains(link.to))
                || (*both && from.contains(link.to) && known.contains(link.from))
        });
        if known {
            continue;
        }
        // All places that are cut off from the same others.
        let alike = links
            .iter()
            .filter(|other| other.cut && cut_from(other.from) == to);
        let from: Places = alike.map(|other| other.from).collect();
        let both = from.iter().all(|from| to.iter().all(|to| is_cut(to, from)));
        found.push((from, to, both));
    }
    found
}

/// All nodes, and the people who are shown.
pub fn everywhere(moment: &Moment<'_>) -> Places {
    let nodes = (0..moment.real_nodes().len()).map(|i| Place::Node(NodeId(i as u8)));
    let clients = (0..moment.clients().len()).map(|i| Place::Client(ClientId(i as u8)));
    nodes.chain(clients).collect()
}

fn of_region(moment: &Moment<'_>, region: RegionId) -> Places {
    let all = everywhere(moment);
    all.iter()
        .filter(|place| moment.structure.region_of(*place) == region)
        .collect()
}

fn minus(these: Places, those: Places) -> Places {
    Places {
        nodes: these.nodes & !those.nodes,
        clients: these.clients & !those.clients,
    }
}

fn size(places: Places) -> u32 {
    places.nodes.count_ones() + places.clients.count_ones()
}
