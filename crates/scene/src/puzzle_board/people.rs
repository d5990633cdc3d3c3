//! The wires of people. In a run, everybody has one to the leader. On a board, they go only to the replicas in use.

use replication::explore::game::{GamePosition, Move};
use replication::primitives::ids::{ClientId, Place};
use run_index::{Message, Moment};

use crate::shapes::geometry::Curve;
use crate::stage::Stage;
use crate::stage::layout::Layout;
use crate::stage::messages::Flight;

/// The classes and the path of a line that the stage lacks.
pub type Guide = (&'static str, Curve);

/// The classes of a wire that is in use, and of one that the player can choose.
const SOLID: &str = "wire";
const DOTTED: &str = "wire guide";

/// Takes the wires from the stage that no person uses. Returns the lines that it lacks: solid where a person's requests
/// go, and dotted where the player can choose to send them.
pub fn rewire(
    stage: &mut Stage,
    position: &GamePosition,
    moment: &Moment<'_>,
    waiting: &[Flight],
) -> Vec<Guide> {
    let layout = &stage.layout;
    let mut used = Vec::from_iter(waiting.iter().map(|it| (it.from, it.to, SOLID)));
    for person in moment.clients() {
        let asked = last_asked(moment, layout, person.id).into_iter();
        used.extend(asked.map(|to| (Place::Client(person.id), to, SOLID)));
    }
    for does in &position.moves {
        let Move::Step { client, asks, .. } = *does else {
            continue;
        };
        let is_choice = asks.iter().next().is_some();
        let class = if is_choice { DOTTED } else { SOLID };
        let proxy = moment.structure.proxy().map(Place::Node);
        let proxy = proxy.filter(|it| layout.body(*it).is_some());
        let receivers = position.receivers(*does);
        let receivers = receivers.map(|it| proxy.unwrap_or(Place::Node(it)));
        used.extend(receivers.map(|to| (Place::Client(client), to, class)));
    }
    let ends = |a: Place, b: Place| (a.min(b), a.max(b));
    stage.wires.retain(|wire| {
        let is_used = |&(a, b, class): &(Place, Place, &str)| {
            class == SOLID && ends(a, b) == (wire.from, wire.to)
        };
        matches!(wire.to, Place::Node(_)) || used.iter().any(is_used)
    });
    let mut drawn = Vec::from_iter(stage.wires.iter().map(|it| (it.from, it.to)));
    let mut guides = Vec::new();
    for (from, to, class) in used {
        if !drawn.contains(&ends(from, to)) {
            drawn.push(ends(from, to));
            guides.extend(layout.route(from, to).map(|curve| (class, curve)));
        }
    }
    guides
}

/// Where a person has sent their last operation.
pub fn last_asked(moment: &Moment<'_>, layout: &Layout, client: ClientId) -> Vec<Place> {
    let Some(last) = moment.last_op(client) else {
        return Vec::new();
    };
    let since = &moment.run.records()[last.invoked.index()..moment.happened];
    let sent = since.iter().filter_map(Message::of);
    let ends = sent.filter_map(|message| layout.ends(&message));
    let own = ends.filter(|(from, _)| *from == Place::Client(client));
    own.map(|(_, to)| to).collect()
}
