//! Which network links are cut over time, and the sides into which they split the cluster.
//!
//! `Places` is a set of nodes and clients, stored as two bit sets: `nodes` and `clients`.

use replication::primitives::ids::{ClientId, Place, Places};
use replication::trace::{Kind, Record};

use super::timeline::Timeline;
use crate::display::real_proxy;
use crate::moment::Moment;

/// The links that are cut at one time. A link connects two [`Place`]s, which are nodes or clients.
#[derive(Clone, Default, PartialEq)]
pub struct Cuts {
    /// The sender and receiver of each.
    links: Vec<(Place, Place)>,
    /// The replicas and clients on each side of a split, except the side with the most replicas. Empty without a split.
    minorities: Vec<Places>,
}

impl Cuts {
    /// Whether the link between `a` and `b` is cut in either direction.
    pub fn separates(&self, a: Place, b: Place) -> bool {
        self.links.contains(&(a, b)) || self.links.contains(&(b, a))
    }

    /// Whether no link is cut.
    pub fn is_empty(&self) -> bool {
        self.links.is_empty()
    }

    /// The index of the minority side that a node or client is on, if it is split off.
    pub fn minority_of(&self, place: Place) -> Option<usize> {
        self.minorities.iter().position(|side| side.contains(place))
    }
}

/// Adds the next record of the trace to the timeline. Returns whether it cuts or heals links.
pub(super) fn add(timeline: &mut Timeline<Cuts>, moment: &Moment<'_>, record: &Record) -> bool {
    let (from, to, both_ways) = match record.kind {
        Kind::Cut {
            from,
            to,
            both_ways,
        } => (from, to, both_ways),
        Kind::Healed { from, to } => (from, to, true),
        _ => return false,
    };
    let mut cuts = timeline.last().clone();
    for sender in from.iter() {
        for receiver in to.iter() {
            let both = [(sender, receiver), (receiver, sender)];
            let affected = if both_ways { &both[..] } else { &both[..1] };
            cuts.links.retain(|link| !affected.contains(link));
            if matches!(record.kind, Kind::Cut { .. }) && sender != receiver {
                cuts.links.extend(affected);
            }
        }
    }
    cuts.minorities = minorities(moment, &cuts);
    timeline.set(record.at.0, cuts);
    true
}

/// All connected components of replicas except the largest, each with the clients that reach no other component.
/// Clients that reach no replica form one more side.
fn minorities(moment: &Moment<'_>, cuts: &Cuts) -> Vec<Places> {
    let mut sides = connected_components(moment, cuts);
    let scenario = moment.run.scenario();
    let proxy = real_proxy(scenario).map(Place::Node);
    let reaches = |client: Place, replica: Place| match proxy {
        Some(proxy) => !cuts.separates(client, proxy) && !cuts.separates(proxy, replica),
        None => !cuts.separates(client, replica),
    };
    let mut isolated = Places::default();
    for client in (0..scenario.clients.len() as u8).map(|id| Place::Client(ClientId(id))) {
        let reached_bits = (moment.structure.replicas())
            .filter(|replica| reaches(client, Place::Node(*replica)))
            .fold(0, |bits, replica| bits | replica.bit());
        let has_all_reached = |side: &Places| side.nodes & reached_bits == reached_bits;
        if reached_bits == 0 {
            isolated.insert(client);
        } else if let Some(side) = sides.iter_mut().find(|side| has_all_reached(side)) {
            side.insert(client);
        }
    }
    let largest = (0..sides.len()).max_by_key(|index| sides[*index].nodes.count_ones());
    sides.remove(largest.expect("there is a copy"));
    if isolated.clients != 0 {
        sides.push(isolated);
    }
    sides
}

/// The groups of replicas that can reach each other, directly or through other replicas.
fn connected_components(moment: &Moment<'_>, cuts: &Cuts) -> Vec<Places> {
    let mut components: Vec<Places> = Vec::new();
    for replica in moment.structure.replicas().map(Place::Node) {
        let mut merged = Places::default();
        merged.insert(replica);
        // The replica's component absorbs each earlier one to which it has a link.
        let is_linked = |earlier: &mut Places| {
            earlier
                .iter()
                .any(|member| !cuts.separates(member, replica))
        };
        for earlier in components.extract_if(.., is_linked) {
            merged.nodes |= earlier.nodes;
        }
        components.push(merged);
    }
    components
}
