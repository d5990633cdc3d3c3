//! The finished stage as plain data: groups of shapes in painting order.
//!
//! Everything has its position, so a renderer need not measure anything. The *stage* is the picture of nodes and clients
//! (*people*) at one moment. A `Place` is a node or a client.

use std::rc::Rc;

use replication::primitives::ids::{ClientId, NodeId, Place};

use crate::shapes::geometry::{Curve, Rect};
use crate::shapes::shape::Shape;
use crate::stage::layout::Layout;

/// The stage at a moment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Stage {
    /// The width in pixels.
    pub width: f64,
    /// The height in pixels.
    pub height: f64,
    /// Half the height of a chip, which is the shape of a message in flight.
    pub chip_radius: f64,
    /// The backgrounds of regions, and the outlines of an in-sync set.
    pub backgrounds: Vec<Shape>,
    /// The lines between nodes and clients.
    pub wires: Vec<Wire>,
    /// Replicas by number, followed by the failover managers or by the proxy, if that is drawn.
    pub nodes: Vec<Actor>,
    /// Clients, by number.
    pub clients: Vec<Actor>,
    /// The top layer, above the wires: the names of regions, the bars of the write and read quorums, cuts, and the labels of wires.
    pub signs: Vec<Shape>,
    /// The positions of everything, for messages and buttons.
    pub(crate) layout: Rc<Layout>,
    /// Whether stale values and lost writes are marked. The messages on this stage then get such marks too.
    pub(crate) has_verdicts: bool,
}

/// A node or a client, with everything that belongs to it.
#[derive(Clone, Debug, PartialEq)]
pub struct Actor {
    /// The node or the client.
    pub place: Place,
    /// The display name.
    pub name: String,
    /// The CSS classes of its group, such as `node crowned` or `person bad`.
    pub class: String,
    /// The rectangle of its cylinder, box or circle.
    pub rect: Rect,
    /// Whether it is running, and has not crashed.
    pub is_up: bool,
    /// Whether it is a person who has done nothing yet.
    pub is_idle: bool,
    /// The shapes, in painting order.
    pub shapes: Vec<Shape>,
    /// What a screen reader says.
    pub aria: String,
}

/// The line that represents a network link.
#[derive(Clone, Debug, PartialEq)]
pub struct Wire {
    /// One end.
    pub from: Place,
    /// The other end.
    pub to: Place,
    /// The ends of the simulated link. They differ from `from` and `to` if a person's wire stands in for that of a hidden proxy.
    pub link: (Place, Place),
    /// The route from `from` to `to`.
    pub curve: Curve,
    /// Whether the wire is drawn even if no message is in flight.
    pub is_permanent: bool,
    /// Whether the link is cut in any direction.
    pub is_cut: bool,
    /// The shape to draw.
    pub line: Shape,
}

/// Shapes that belong together.
#[derive(Clone, Debug, PartialEq)]
pub struct Group<'a> {
    /// The CSS classes.
    pub class: &'a str,
    /// What a screen reader says; empty if it says nothing.
    pub aria: &'a str,
    /// The shapes, in painting order.
    pub shapes: Vec<Shape>,
}

impl Stage {
    /// The key of a node or a client, which is the same in every frame: `n0`, `c1`.
    pub fn key(place: Place) -> String {
        match place {
            Place::Node(NodeId(number)) => format!("n{number}"),
            Place::Client(ClientId(number)) => format!("c{number}"),
        }
    }

    /// Whether everything has the same position as on the other stage, so that messages keep their paths.
    pub fn has_same_layout(&self, other: &Stage) -> bool {
        self.layout == other.layout && (self.width, self.height) == (other.width, other.height)
    }

    /// The nodes, followed by the people.
    pub fn actors(&self) -> impl Iterator<Item = &Actor> {
        self.nodes.iter().chain(&self.clients)
    }

    /// Everything that does not move, in painting order.
    pub fn groups(&self) -> Vec<Group<'_>> {
        let group = |class, aria, shapes| Group {
            class,
            aria,
            shapes,
        };
        let lines = self.wires.iter().map(|wire| wire.line.clone());
        let mut groups = vec![
            group("grounds", "", self.backgrounds.clone()),
            group("wires", "", lines.collect()),
        ];
        for actor in self.actors() {
            groups.push(group(&actor.class, &actor.aria, actor.shapes.clone()));
        }
        groups.push(group("signs", "", self.signs.clone()));
        groups.retain(|group| !group.shapes.is_empty());
        groups
    }
}

impl Wire {
    /// Whether the wire stays for longer than one message takes.
    pub(super) fn is_long_lived(&self) -> bool {
        // The CSS classes `write` and `read` mark the path of a request.
        let is_highlighted = self.line.class.contains("write") || self.line.class.contains("read");
        self.is_permanent || self.is_cut || is_highlighted || matches!(self.to, Place::Client(_))
    }

    /// The wire's key, which is the same in every frame: `n0-n1`.
    pub fn key(&self) -> String {
        format!("{}-{}", Stage::key(self.from), Stage::key(self.to))
    }
}
