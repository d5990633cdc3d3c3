//! The picture of a moment as plain data: groups of shapes, from the bottom up.
//!
//! Everything has its position, so a renderer only draws and measures nothing.

use std::rc::Rc;

use replication::primitives::ids::{ClientId, NodeId, Place};

use crate::shapes::geometry::{Curve, Rect};
use crate::shapes::shape::Shape;
use crate::stage::layout::Layout;

/// The stage at a moment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Stage {
    /// Its width.
    pub width: f64,
    /// Its height.
    pub height: f64,
    /// Half the height of a chip.
    pub chip_radius: f64,
    /// The backgrounds of regions, and the outlines of an in-sync set.
    pub grounds: Vec<Shape>,
    /// Lines between things.
    pub wires: Vec<Wire>,
    /// Replicas by number, followed by the failover managers or by the proxy, if that is drawn.
    pub nodes: Vec<Actor>,
    /// Clients, by number.
    pub people: Vec<Actor>,
    /// What no wire may cross out: the names of regions, the bars of W and R, cuts, and what is said of wires.
    pub signs: Vec<Shape>,
    /// The positions of everything, for messages and buttons.
    pub(crate) layout: Rc<Layout>,
    /// Whether it has [verdicts](run_index::DisplayOptions::verdicts), so that its messages may have them too.
    pub(crate) has_verdicts: bool,
}

/// A node or a client, with everything that belongs to it.
#[derive(Clone, Debug, PartialEq)]
pub struct Actor {
    /// Who it is.
    pub place: Place,
    /// Its name.
    pub name: String,
    /// The classes of its group, such as `node crowned` or `person bad`.
    pub class: String,
    /// The rectangle of its cylinder, box or circle.
    pub rect: Rect,
    /// Whether it runs.
    pub up: bool,
    /// Whether it is a person who has done nothing yet.
    pub is_idle: bool,
    /// Its shapes, from the bottom up.
    pub shapes: Vec<Shape>,
    /// What a screen reader says.
    pub aria: String,
}

/// A line between two places.
#[derive(Clone, Debug, PartialEq)]
pub struct Wire {
    /// One end.
    pub from: Place,
    /// The other end.
    pub to: Place,
    /// The link that it stands for. If the proxy is not drawn, a person's wire is a link of the proxy.
    pub link: (Place, Place),
    /// Its path.
    pub curve: Curve,
    /// Whether it is there even if no message is on its way.
    pub stands: bool,
    /// Whether it is cut in any direction.
    pub is_cut: bool,
    /// Its line.
    pub line: Shape,
}

/// Shapes that belong together.
#[derive(Clone, Debug, PartialEq)]
pub struct Group<'a> {
    /// Its classes in style sheets.
    pub class: &'a str,
    /// What a screen reader says; empty if it says nothing.
    pub aria: &'a str,
    /// Its shapes, from the bottom up.
    pub shapes: Vec<Shape>,
}

impl Stage {
    /// The stage's key for a place, which is the same in every frame: `n0`, `c1`.
    pub fn key(place: Place) -> String {
        match place {
            Place::Node(NodeId(number)) => format!("n{number}"),
            Place::Client(ClientId(number)) => format!("c{number}"),
        }
    }

    /// Whether everything has the same position as on the other stage, so that messages keep their paths.
    pub fn stands_like(&self, other: &Stage) -> bool {
        self.layout == other.layout && (self.width, self.height) == (other.width, other.height)
    }

    /// The nodes, followed by the people.
    pub fn actors(&self) -> impl Iterator<Item = &Actor> {
        self.nodes.iter().chain(&self.people)
    }

    /// Everything that does not move, from the bottom up.
    pub fn groups(&self) -> Vec<Group<'_>> {
        let group = |class, aria, shapes| Group {
            class,
            aria,
            shapes,
        };
        let lines = self.wires.iter().map(|wire| wire.line.clone());
        let mut all = vec![
            group("grounds", "", self.grounds.clone()),
            group("wires", "", lines.collect()),
        ];
        for actor in self.actors() {
            all.push(group(&actor.class, &actor.aria, actor.shapes.clone()));
        }
        all.push(group("signs", "", self.signs.clone()));
        all.retain(|group| !group.shapes.is_empty());
        all
    }
}

impl Wire {
    /// Whether it stays for longer than one message takes.
    pub(super) fn lasts(&self) -> bool {
        let is_used = ["write", "read"]
            .iter()
            .any(|it| self.line.class.contains(it));
        self.stands || self.is_cut || is_used || matches!(self.to, Place::Client(_))
    }

    /// Its key, which is the same in every frame: `n0-n1`.
    pub fn key(&self) -> String {
        format!("{}-{}", Stage::key(self.from), Stage::key(self.to))
    }
}
