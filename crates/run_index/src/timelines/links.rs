//! Which links are cut over time, and the sides into which that splits the network.

use replication::primitives::ids::{ClientId, NodeId, Place, Places};
use replication::trace::{Kind, Record};

use super::Timeline;
use crate::moment::Moment;

/// The links that are cut.
#[derive(Clone, Default, PartialEq)]
pub struct Cuts {
    /// Each has its sender and its receiver.
    links: Vec<(Place, Place)>,
    /// The copies and people on each side of a split, but for the side with the most copies. Empty if nothing is split off.
    pub minorities: Vec<Places>,
}

impl Cuts {
    /// Whether the link between two places is cut in any direction.
    pub fn separates(&self, one: Place, other: Place) -> bool {
        self.links.contains(&(one, other)) || self.links.contains(&(other, one))
    }

    /// Whether no link is cut.
    pub fn is_empty(&self) -> bool {
        self.links.is_empty()
    }

    /// The index of the minority that a place is in.
    pub fn minority_of(&self, place: Place) -> Option<usize> {
        self.minorities.iter().position(|side| side.contains(place))
    }
}

/// Takes in the next record, and returns whether it is about links.
pub(super) fn take(timeline: &mut Timeline<Cuts>, moment: &Moment<'_>, record: &Record) -> bool {
    let (Kind::Cut { from, to, .. } | Kind::Healed { from, to }) = record.kind else {
        return false;
    };
    let mut cuts = timeline.last().clone();
    for (one, other) in from
        .iter()
        .flat_map(|one| to.iter().map(move |other| (one, other)))
    {
        let both = [(one, other), (other, one)];
        let directions = match record.kind {
            Kind::Cut {
                both_ways: false, ..
            } => &both[..1],
            _ => &both[..],
        };
        cuts.links.retain(|link| !directions.contains(link));
        if matches!(record.kind, Kind::Cut { .. }) && one != other {
            cuts.links.extend(directions);
        }
    }
    cuts.minorities = minorities(moment, &cuts);
    timeline.set(record.at.0, cuts);
    true
}

/// The connected groups of copies but the largest, each with the people who reach no other group.
fn minorities(moment: &Moment<'_>, cuts: &Cuts) -> Vec<Places> {
    let mut sides: Vec<Places> = Vec::new();
    for node in moment.structure.replicas() {
        let mut side = Places::default();
        side.insert(Place::Node(node));
        sides.retain(|other| {
            let is_linked = other
                .iter()
                .any(|copy| !cuts.separates(copy, Place::Node(node)));
            side.nodes |= if is_linked { other.nodes } else { 0 };
            !is_linked
        });
        sides.push(side);
    }
    let proxy = moment
        .structure
        .proxy()
        .filter(|_| !moment.run.scenario().clients_coordinate());
    let reaches = |person: Place, copy: NodeId| match proxy.map(Place::Node) {
        Some(proxy) => !cuts.separates(person, proxy) && !cuts.separates(proxy, Place::Node(copy)),
        None => !cuts.separates(person, Place::Node(copy)),
    };
    let mut alone = Places::default();
    for person in
        (0..moment.run.scenario().clients.len() as u8).map(|id| Place::Client(ClientId(id)))
    {
        let reached = moment
            .structure
            .replicas()
            .filter(|copy| reaches(person, *copy));
        let reached = reached.fold(0, |bits, copy| bits | copy.bit());
        match sides.iter_mut().find(|side| reached & !side.nodes == 0) {
            _ if reached == 0 => alone.insert(person),
            Some(side) => side.insert(person),
            None => {}
        }
    }
    let largest = (0..sides.len()).max_by_key(|index| sides[*index].nodes.count_ones());
    sides.remove(largest.expect("there is a copy"));
    sides.extend((alone.clients != 0).then_some(alone));
    sides
}
