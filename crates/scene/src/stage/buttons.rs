//! The buttons on the stage: one click lets a person write or read, crashes or restarts a node, cuts or heals a wire.
//!
//! They are no part of the picture, so a recording or a saved picture has none. The page shows those with an icon, those
//! of an idle person and all of live traffic only when the visitor points, taps or tabs. Icons take the room that texts leave, and cover none.

use replication::primitives::ids::{ClientId, NodeId, Place};
use text::language::capital;
use text::tr;

use super::pen::{Pen, Style};
use super::picture::Stage;
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::{Face, TextAnchor, lines};
use crate::shapes::shape::{Form, Shape};
use crate::stage::layout::{Sizes, TARGET};

/// What a button does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Press {
    /// Lets a client write.
    Write(ClientId),
    /// Lets a client read.
    Read(ClientId),
    /// Crashes a node.
    Crash(NodeId),
    /// Restarts a node.
    Restart(NodeId),
    /// Cuts a node off from another one, or from everybody.
    Cut(NodeId, Option<NodeId>),
    /// Heals that.
    Heal(NodeId, Option<NodeId>),
}

/// A button on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct Button {
    /// What it does.
    pub press: Press,
    /// Its classes in style sheets.
    pub class: &'static str,
    /// Where it reacts to clicks and taps.
    pub rect: Rect,
    /// Its shapes.
    pub shapes: Vec<Shape>,
    /// What a screen reader says: "Crash F1".
    pub aria: String,
}

/// The radius of a button with an icon.
const ICON_R: f64 = 9.5;

/// Where along a wire its button is tried.
const ALONG: [f64; 7] = [0.5, 0.62, 0.38, 0.74, 0.26, 0.84, 0.16];

impl Button {
    /// The buttons Write and Read of a person, side by side in an area.
    pub(crate) fn of_person(
        sizes: &Sizes,
        (client, name): (ClientId, &str),
        area: Rect,
        class: &'static str,
    ) -> [Button; 2] {
        let button = |column, press, word, aria| {
            let rect = area.cell(2, 1, column).inset(0.25 * sizes.gap, 0.0);
            let mut pen = Pen::new(sizes);
            pen.rect("face", rect, 0.8 * sizes.gap);
            let style = Style(Face::Title, sizes.small, "t-ink");
            pen.text(style, rect.grown(4.0), TextAnchor::Middle, word);
            Button {
                press,
                class,
                rect,
                shapes: pen.shapes,
                aria,
            }
        };
        let [write, read] = [
            tr!(context: "button", "Write"),
            tr!(context: "button", "Read"),
        ];
        [
            button(0, Press::Write(client), write, tr!("Let {name} write")),
            button(1, Press::Read(client), read, tr!("Let {name} read")),
        ]
    }

    /// A round button with the icon of what it does.
    pub(crate) fn round(press: Press, at: Point, aria: String) -> Button {
        const POWER: &str = "M# #m0-5v4.5m-2.8-2.7a4.3 4.3 0 1 0 5.6 0";
        const SCISSORS: &str =
            "M# #m-3.2-5l5 7.2a1.6 1.6 0 1 0 .1-.1M# #m3.2-5l-5 7.2a1.6 1.6 0 1 1-.1-.1";
        const PLUS: &str = "M# #m-4 0h8m-4-4v8";
        let (class, icon) = match press {
            Press::Restart(_) => ("button on-demand mends", POWER),
            Press::Cut(..) => ("button on-demand", SCISSORS),
            Press::Heal(..) => ("button on-demand mends", PLUS),
            _ => ("button on-demand", POWER),
        };
        Button {
            press,
            class,
            rect: Rect::around(at, TARGET, TARGET),
            shapes: vec![
                Shape::new("face", Form::Circle(at, ICON_R)),
                Shape::path("sign", path(icon, &[at.x, at.y, at.x, at.y])),
            ],
            aria,
        }
    }
}

/// The button that crashes or restarts a node, with its name.
pub(crate) fn crash_or_restart(node: NodeId, replica: &str, is_up: bool) -> (Press, String) {
    if is_up {
        (Press::Crash(node), capital(&tr!("crash {replica}")))
    } else {
        (Press::Restart(node), capital(&tr!("restart {replica}")))
    }
}

/// The button that cuts a node off from everybody, or heals that, with its name.
pub(crate) fn cut_or_heal(node: NodeId, replica: &str, is_cut: bool) -> (Press, String) {
    if is_cut {
        (Press::Heal(node, None), tr!("Heal the links of {replica}"))
    } else {
        (Press::Cut(node, None), tr!("Cut {replica} off"))
    }
}

impl Stage {
    /// The buttons, in the order in which the keyboard reaches them. A button that would cover another one is left
    /// out, because the menus offer the same.
    pub fn buttons(&self) -> Vec<Button> {
        let m = &self.layout.sizes;
        let mut all: Vec<Button> = Vec::new();
        // On a very crowded stage they would cover the copies.
        if m.line < 0.5 * TARGET {
            return all;
        }
        for (i, (person, seat)) in self.people.iter().zip(&self.layout.people).enumerate() {
            if seat.buttons.h == 0.0 {
                continue;
            }
            let class = if person.is_idle {
                "button of-idle"
            } else {
                "button"
            };
            let person = (ClientId(i as u8), &*person.name);
            all.extend(Button::of_person(m, person, seat.buttons, class));
        }
        let shapes = self
            .actors()
            .flat_map(|actor| &actor.shapes)
            .chain(&self.signs);
        let is_text =
            |it: &&Shape| matches!(it.form, Form::Text(..)) || it.class.starts_with("tag-body");
        let mut texts: Vec<Rect> = shapes.filter(is_text).filter_map(Shape::bounds).collect();
        // The cross of a cut stays in sight too.
        let cuts = self.wires.iter().filter(|wire| wire.is_cut);
        texts.extend(cuts.map(|wire| Rect::around(wire.curve.at(0.5), m.chip_r, m.chip_r)));
        for (i, node) in self.nodes.iter().enumerate() {
            let (press, aria) = crash_or_restart(NodeId(i as u8), &node.name, node.up);
            let (corner, body) = (self.layout.nodes[i].switch(), node.rect);
            let left = Point::new(body.x - ICON_R, body.centre().y);
            let mut places = [
                corner,
                corner.moved(6.0, -6.0),
                corner.moved(0.0, -8.0),
                left,
            ]
            .into_iter();
            _ = places.any(|at| self.add_icon(&mut all, &texts, press, at, &aria));
        }
        let name = |node: NodeId| &self.nodes[usize::from(node.0)].name;
        for wire in self.wires.iter().filter(|wire| wire.stands) {
            let is_direct = wire.link == (wire.from, wire.to);
            let (node, other) = match (wire.from, wire.to) {
                (Place::Node(one), Place::Node(other)) => (one, Some(other)),
                (Place::Node(copy), Place::Client(ClientId(0))) if !is_direct => (copy, None),
                _ => continue,
            };
            let (press, aria) = match (wire.is_cut, other) {
                (false, Some(to)) => (
                    Press::Cut(node, other),
                    tr!(
                        "Cut {replica} from {other}",
                        replica = name(node),
                        other = name(to)
                    ),
                ),
                (true, Some(to)) => {
                    let aria = tr!(
                        "Heal the link between {replica} and {other}",
                        replica = name(node),
                        other = name(to)
                    );
                    (Press::Heal(node, other), aria)
                }
                (is_cut, None) => cut_or_heal(node, name(node), is_cut),
            };
            let mut places = ALONG.iter().map(|t| wire.curve.at(1.0 - t));
            _ = places.any(|at| self.add_icon(&mut all, &texts, press, at, &aria));
        }
        all
    }

    /// If people have no buttons: words that say how to make them act, where the last one has no screen yet.
    pub fn invitation(&self) -> Vec<Shape> {
        let m = &self.layout.sizes;
        let mut pen = Pen::new(m);
        if let Some((person, seat)) = self.people.last().zip(self.layout.people.last())
            && person.is_idle
            && seat.buttons.h == 0.0
        {
            let lines = lines(
                tr!("Tap a person to write or read"),
                Face::Plain,
                m.small,
                seat.screen.w.min(10.0 * m.small),
            );
            let all = Rect::around(
                seat.screen.centre(),
                seat.screen.w,
                lines.len() as f64 * m.line,
            );
            for (row, line) in lines.iter().enumerate() {
                pen.note(
                    "t-muted",
                    all.cell(1, lines.len(), row),
                    TextAnchor::Middle,
                    line,
                );
            }
        }
        pen.shapes
    }

    /// Adds a round button with an icon, if that place is free.
    fn add_icon(
        &self,
        all: &mut Vec<Button>,
        texts: &[Rect],
        press: Press,
        at: Point,
        aria: &str,
    ) -> bool {
        let stage = self.layout.stage.grown(-0.5 * TARGET);
        let at = Point::new(
            at.x.min(stage.right()).max(stage.x),
            at.y.min(stage.bottom()).max(stage.y),
        );
        let rect = Rect::around(at, TARGET, TARGET);
        let on_a_wire = matches!(press, Press::Cut(..) | Press::Heal(..));
        let face = Rect::around(at, 2.0 * ICON_R, 2.0 * ICON_R);
        if all.iter().any(|other| other.rect.overlaps(rect))
            || texts.iter().any(|text| text.overlaps(face))
            || (on_a_wire && self.actors().any(|actor| actor.rect.overlaps(rect)))
        {
            return false;
        }
        all.push(Button::round(press, at, aria.to_owned()));
        true
    }
}
