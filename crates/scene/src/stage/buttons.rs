//! The buttons on the stage: one click lets a person write or read, crashes or restarts a node, cuts or heals a wire.
//!
//! Buttons are no part of the picture, so a recording or a saved picture has none. Icons never cover a text. Some buttons are
//! *on demand*, and appear only when the visitor points, taps or tabs: all icons, and those of an idle person or of live traffic.
//! The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them. A *person* is a client. `aria` is
//! the text for screen readers.

use replication::primitives::ids::{ClientId, NodeId, Place};
use text::language::capitalised;
use text::tr;

use super::pen::{Pen, Style};
use super::picture::{Stage, Wire};
use crate::shapes::geometry::{Point, Rect, path};
use crate::shapes::label::{Face, TextAnchor, wrap_lines};
use crate::shapes::shape::{Form, Shape};
use crate::stage::layout::{Sizes, TOUCH_TARGET};

/// What a button does.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ButtonAction {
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
    /// Undoes a [`ButtonAction::Cut`].
    Heal(NodeId, Option<NodeId>),
}

/// A button on the stage.
#[derive(Clone, Debug, PartialEq)]
pub struct Button {
    /// The action.
    pub action: ButtonAction,
    /// The CSS classes.
    pub class: &'static str,
    /// The area that reacts to clicks and taps.
    pub rect: Rect,
    /// The shapes to draw.
    pub shapes: Vec<Shape>,
    /// What a screen reader says: "Crash F1".
    pub aria: String,
}

/// The radius of a button with an icon.
const ICON_R: f64 = 9.5;

/// The candidate positions of a button on a wire, as fractions of its length, the best first.
const WIRE_POSITIONS: [f64; 7] = [0.5, 0.62, 0.38, 0.74, 0.26, 0.84, 0.16];

impl Button {
    /// The buttons Write and Read of a person, side by side in an area.
    pub(crate) fn for_client(
        sizes: &Sizes,
        (client, name): (ClientId, &str),
        area: Rect,
        class: &'static str,
    ) -> [Button; 2] {
        let button = |column, action, label, aria| {
            // The area is a grid of two columns and one row.
            let rect = area.cell(2, 1, column).inset(0.25 * sizes.gap, 0.0);
            let mut pen = Pen::new(sizes);
            pen.rect("face", rect, 0.8 * sizes.gap);
            let style = Style(Face::Title, sizes.small_font, "t-ink");
            pen.text(style, rect.grown(4.0), TextAnchor::Middle, label);
            Button {
                action,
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
            button(
                0,
                ButtonAction::Write(client),
                write,
                tr!("Let {name} write"),
            ),
            button(1, ButtonAction::Read(client), read, tr!("Let {name} read")),
        ]
    }

    /// A round button with the icon of what it does.
    pub(crate) fn round(action: ButtonAction, centre: Point, aria: String) -> Button {
        // SVG paths in which each `M# #` gets the centre. The class `mends` marks a button that undoes a fault.
        const POWER: &str = "M# #m0-5v4.5m-2.8-2.7a4.3 4.3 0 1 0 5.6 0";
        const SCISSORS: &str =
            "M# #m-3.2-5l5 7.2a1.6 1.6 0 1 0 .1-.1M# #m3.2-5l-5 7.2a1.6 1.6 0 1 1-.1-.1";
        const PLUS: &str = "M# #m-4 0h8m-4-4v8";
        let (class, icon) = match action {
            ButtonAction::Restart(_) => ("button on-demand mends", POWER),
            ButtonAction::Cut(..) => ("button on-demand", SCISSORS),
            ButtonAction::Heal(..) => ("button on-demand mends", PLUS),
            _ => ("button on-demand", POWER),
        };
        Button {
            action,
            class,
            rect: Rect::around(centre, TOUCH_TARGET, TOUCH_TARGET),
            shapes: vec![
                Shape::new("face", Form::Circle(centre, ICON_R)),
                Shape::path(
                    "sign",
                    path(icon, &[centre.x, centre.y, centre.x, centre.y]),
                ),
            ],
            aria,
        }
    }
}

/// The action and the accessible name of the button that crashes or restarts a node.
pub(crate) fn crash_or_restart(node: NodeId, replica: &str, is_up: bool) -> (ButtonAction, String) {
    if is_up {
        (
            ButtonAction::Crash(node),
            capitalised(&tr!("crash {replica}")),
        )
    } else {
        (
            ButtonAction::Restart(node),
            capitalised(&tr!("restart {replica}")),
        )
    }
}

/// The action and the accessible name of the button that cuts a node off from everybody, or heals that.
pub(crate) fn cut_or_heal(node: NodeId, replica: &str, is_cut: bool) -> (ButtonAction, String) {
    if is_cut {
        (
            ButtonAction::Heal(node, None),
            tr!("Heal the links of {replica}"),
        )
    } else {
        (ButtonAction::Cut(node, None), tr!("Cut {replica} off"))
    }
}

impl Stage {
    /// The buttons, in the order in which the keyboard reaches them. A button that would cover another one is left
    /// out, because the menus offer the same.
    pub fn buttons(&self) -> Vec<Button> {
        let sizes = &self.layout.sizes;
        let mut buttons: Vec<Button> = Vec::new();
        // On a very crowded stage, buttons would cover the replicas.
        if sizes.line_h < 0.5 * TOUCH_TARGET {
            return buttons;
        }
        for (i, (person, areas)) in self.clients.iter().zip(&self.layout.clients).enumerate() {
            if areas.buttons.h == 0.0 {
                continue;
            }
            let class = if person.is_idle {
                "button of-idle"
            } else {
                "button"
            };
            let person = (ClientId(i as u8), &*person.name);
            buttons.extend(Button::for_client(sizes, person, areas.buttons, class));
        }
        let keep_visible = self.keep_visible();
        for (i, node) in self.nodes.iter().enumerate() {
            let action = crash_or_restart(NodeId(i as u8), &node.name, node.is_up);
            let corner = self.layout.nodes[i].crash_button_centre();
            let left = Point::new(node.rect.x - ICON_R, node.rect.centre().y);
            let candidates = [
                corner,
                corner.moved(6.0, -6.0),
                corner.moved(0.0, -8.0),
                left,
            ];
            self.add_icon(&mut buttons, &keep_visible, action, &candidates);
        }
        for wire in self.wires.iter().filter(|wire| wire.is_permanent) {
            if let Some(action) = self.wire_action(wire) {
                let candidates = WIRE_POSITIONS.map(|t| wire.curve.at(1.0 - t));
                self.add_icon(&mut buttons, &keep_visible, action, &candidates);
            }
        }
        buttons
    }

    /// The areas that no icon may cover: texts, tags, and the crosses on cut wires.
    fn keep_visible(&self) -> Vec<Rect> {
        let shapes = self.actors().flat_map(|actor| &actor.shapes);
        let is_text = |shape: &&Shape| {
            matches!(shape.form, Form::Text(..)) || shape.class.starts_with("tag-body")
        };
        let texts = shapes.chain(&self.signs).filter(is_text);
        let side = self.layout.sizes.chip_r;
        let cuts = self.wires.iter().filter(|wire| wire.is_cut);
        let crosses = cuts.map(|wire| Rect::around(wire.curve.at(0.5), side, side));
        texts.filter_map(Shape::bounds).chain(crosses).collect()
    }

    /// The action and the accessible name of a wire's button, if it has one.
    fn wire_action(&self, wire: &Wire) -> Option<(ButtonAction, String)> {
        let name = |node: NodeId| &self.nodes[usize::from(node.0)].name;
        let is_via_hidden_proxy = wire.link != (wire.from, wire.to);
        match (wire.from, wire.to) {
            (Place::Node(from), Place::Node(to)) => {
                let (replica, other) = (name(from), name(to));
                Some(if wire.is_cut {
                    let aria = tr!("Heal the link between {replica} and {other}");
                    (ButtonAction::Heal(from, Some(to)), aria)
                } else {
                    let aria = tr!("Cut {replica} from {other}");
                    (ButtonAction::Cut(from, Some(to)), aria)
                })
            }
            (Place::Node(node), Place::Client(ClientId(0))) if is_via_hidden_proxy => {
                Some(cut_or_heal(node, name(node), wire.is_cut))
            }
            _ => None,
        }
    }

    /// If people have no buttons: a hint on how to make them act, in the space of the last person's future screen.
    pub fn click_hint(&self) -> Vec<Shape> {
        let sizes = &self.layout.sizes;
        let mut pen = Pen::new(sizes);
        if let Some((person, areas)) = self.clients.last().zip(self.layout.clients.last())
            && person.is_idle
            && areas.buttons.h == 0.0
        {
            let (hint, screen) = (tr!("Tap a person to write or read"), areas.screen);
            let lines = wrap_lines(
                hint,
                Face::Plain,
                sizes.small_font,
                screen.w.min(10.0 * sizes.small_font),
            );
            let block = Rect::around(screen.centre(), screen.w, lines.len() as f64 * sizes.line_h);
            for (row, line) in lines.iter().enumerate() {
                let rect = block.cell(1, lines.len(), row);
                pen.note("t-muted", rect, TextAnchor::Middle, line);
            }
        }
        pen.shapes
    }

    /// Adds a round button at the first of the `candidates` that is free, if any is.
    fn add_icon(
        &self,
        buttons: &mut Vec<Button>,
        keep_visible: &[Rect],
        (press, aria): (ButtonAction, String),
        candidates: &[Point],
    ) {
        let is_on_wire = matches!(press, ButtonAction::Cut(..) | ButtonAction::Heal(..));
        let is_blocked = |centre: Point| {
            let rect = Rect::around(centre, TOUCH_TARGET, TOUCH_TARGET);
            let face = Rect::around(centre, 2.0 * ICON_R, 2.0 * ICON_R);
            buttons.iter().any(|other| other.rect.overlaps(rect))
                || keep_visible.iter().any(|area| area.overlaps(face))
                || (is_on_wire && self.actors().any(|actor| actor.rect.overlaps(rect)))
        };
        let stage = self.layout.stage.grown(-0.5 * TOUCH_TARGET);
        let mut centres = candidates.iter().map(|point| stage.closest_point(*point));
        if let Some(centre) = centres.find(|centre| !is_blocked(*centre)) {
            buttons.push(Button::round(press, centre, aria));
        }
    }
}
