//! The clients' wires on a puzzle's board. On the usual stage, each client has one to the leader. Here they go only to the
//! replicas that the client has just asked, or can ask next.
//!
//! The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them. A `Flight` is a message that
//! waits on its wire. A `Place` is a node or a client.

use replication::explore::game::{GamePosition, Move};
use replication::primitives::ids::{ClientId, Place};
use run_index::{Message, Moment};

use crate::shapes::geometry::Curve;
use crate::shapes::shape::Shape;
use crate::stage::Stage;
use crate::stage::layout::Layout;
use crate::stage::messages::Flight;

/// The CSS classes of a wire that is in use, and of one that the player can choose.
const SOLID: &str = "wire";
const DOTTED: &str = "wire guide";

/// A wire that the board adds to the stage.
pub struct Guide {
    class: &'static str,
    pub curve: Curve,
}

impl Guide {
    pub fn shape(&self) -> Shape {
        Shape::path(self.class, self.curve.path())
    }
}

/// Removes the clients' unused wires from the stage, and returns the wires that it lacks: solid where a client's requests go, and
/// dotted where the player can choose to send them.
pub fn rewire(
    stage: &mut Stage,
    position: &GamePosition,
    moment: &Moment<'_>,
    waiting: &[Flight],
) -> Vec<Guide> {
    let layout = &stage.layout;
    let mut needed = Vec::from_iter(waiting.iter().map(|flight| (flight.from, flight.to, SOLID)));
    for client in moment.clients() {
        let receivers = last_receivers(moment, layout, client.id).into_iter();
        needed.extend(receivers.map(|to| (Place::Client(client.id), to, SOLID)));
    }
    let proxy = moment.structure.proxy().map(Place::Node);
    let drawn_proxy = proxy.filter(|proxy| layout.body(*proxy).is_some());
    for &action in &position.moves {
        if let Move::Step { client, asks, .. } = action {
            // `asks` names a replica only if the player can choose whom the client asks.
            let is_choice = asks.iter().next().is_some();
            let class = if is_choice { DOTTED } else { SOLID };
            for replica in position.receivers(action) {
                let to = drawn_proxy.unwrap_or(Place::Node(replica));
                needed.push((Place::Client(client), to, class));
            }
        }
    }
    // A wire has `from < to`, and nodes sort before clients. So if `to` is a node, both ends are.
    let sorted = |a: Place, b: Place| (a.min(b), a.max(b));
    stage.wires.retain(|wire| {
        let is_between_nodes = matches!(wire.to, Place::Node(_));
        let needs_wire = |&(from, to, class): &(Place, Place, &str)| {
            class == SOLID && sorted(from, to) == (wire.from, wire.to)
        };
        is_between_nodes || needed.iter().any(needs_wire)
    });
    let mut drawn = Vec::from_iter(stage.wires.iter().map(|wire| (wire.from, wire.to)));
    let mut guides = Vec::new();
    for (from, to, class) in needed {
        if !drawn.contains(&sorted(from, to)) {
            drawn.push(sorted(from, to));
            guides.extend(layout.route(from, to).map(|curve| Guide { class, curve }));
        }
    }
    guides
}

/// Returns the places to which a client has sent its last request.
pub fn last_receivers(moment: &Moment<'_>, layout: &Layout, client: ClientId) -> Vec<Place> {
    let Some(request) = moment.last_op(client) else {
        return Vec::new();
    };
    let records = &moment.run.records()[request.invoked.index()..moment.happened];
    let messages = records.iter().filter_map(Message::sent_in);
    let endpoints = messages.filter_map(|message| layout.endpoints(&message));
    let from_client = endpoints.filter(|(from, _)| *from == Place::Client(client));
    from_client.map(|(_, to)| to).collect()
}
