//! The room that a node or a person takes with all that is written at it, as far as the cast says.
//!
//! Wires and messages keep clear of it. They can't ask what is written at the moment, because they must not move.

use replication::primitives::ids::{ClientId, NodeId, Place};

use super::{Layout, Seat, Stand};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::TextAnchor;

impl Stand {
    /// The middle of the button that crashes the node.
    pub(crate) fn switch(&self) -> Point {
        Point::new(self.body.right() - 4.0, self.body.y + 2.0)
    }
}

impl Seat {
    /// The end of its line at which the name stands: the one next to the circle.
    pub(crate) fn name_anchor(&self) -> TextAnchor {
        if self.name.x >= self.body.right() {
            TextAnchor::Start
        } else if self.name.right() <= self.body.x {
            TextAnchor::End
        } else {
            TextAnchor::Middle
        }
    }
}

impl Layout {
    /// Everybody who is drawn.
    pub(crate) fn places(&self) -> impl Iterator<Item = Place> {
        let nodes = (0..self.nodes.len() as u8).map(|node| Place::Node(NodeId(node)));
        nodes.chain((0..self.people.len() as u8).map(|client| Place::Client(ClientId(client))))
    }

    /// Half the width and half the height of a message with a usual value.
    pub(crate) fn usual_chip(&self) -> Point {
        let letters = if self.cast.is_wordy { 3.6 } else { 1.7 };
        Point::new(letters * self.sizes.small, self.sizes.chip_r)
    }

    /// The body of somebody who is drawn, its label, its slots, its cells or its screen, and its marks or its buttons.
    /// What it lacks is empty.
    pub(crate) fn parts(&self, place: Place) -> [Rect; 5] {
        let (m, none) = (&self.sizes, Rect::default());
        match place {
            Place::Node(node) => {
                let Stand {
                    body,
                    wait,
                    notes,
                    is_beside,
                    marks,
                } = self.nodes[usize::from(node.0)];
                let w = wait.w.min(10.4 * m.small);
                let wait = Rect::around(wait.centre(), w, wait.h);
                let (label, h) = (self.label(place), self.cast.cell_rows as f64 * m.line);
                let cells = match is_beside {
                    _ if label.h == 0.0 || h == 0.0 => none,
                    true => Rect {
                        w: 5.0 * m.small,
                        ..label
                    }
                    .inset(0.0, -0.5 * h),
                    false => Rect::around(
                        label.centre().moved(0.0, 0.5 * (label.h + h)),
                        6.4 * m.small,
                        h,
                    ),
                };
                [body, label, wait, cells.within(notes), marks]
            }
            Place::Client(client) => {
                let seat = self.people[usize::from(client.0)];
                let mut wait = if self.cast.is_leaderless {
                    seat.wait
                } else {
                    none
                };
                let slots_w = 2.4 * m.small * self.cast.replicas as f64;
                let w = wait.w.min(slots_w.max(6.5 * m.small));
                wait.x = (seat.body.centre().x - 0.5 * w)
                    .min(wait.right() - w)
                    .max(wait.x);
                [
                    seat.body,
                    self.label(place),
                    Rect { w, ..wait },
                    seat.screen,
                    seat.buttons,
                ]
            }
        }
    }

    /// The width of a copy's role as its name, if there is room for that. The followers have it all, or none does.
    pub(crate) fn role_name_w(&self, node: NodeId) -> Option<f64> {
        let (m, [leader, follower]) = (&self.sizes, self.cast.role_name_widths?);
        let (width, stands) = match node.0 {
            0 => (leader, &self.nodes[..1]),
            _ => (follower, &self.nodes[1..self.cast.replicas]),
        };
        let w = (width + 0.3) * m.name;
        stands.iter().all(|stand| w <= stand.notes.w).then_some(w)
    }

    /// The name of somebody who is drawn.
    pub(super) fn label(&self, place: Place) -> Rect {
        let (m, cast) = (&self.sizes, &self.cast);
        let name_w = |chars: usize| (0.68 * chars as f64 + 0.3) * m.name;
        let (room, w, h, is_beside) = match place {
            Place::Node(node) if usize::from(node.0) >= cast.replicas => return Rect::default(),
            Place::Node(node) => {
                let (stand, w) = (
                    self.nodes[usize::from(node.0)],
                    self.role_name_w(node)
                        .unwrap_or(name_w(cast.replica_name_chars)),
                );
                (stand.notes, w, m.name_h(), stand.is_beside)
            }
            Place::Client(client) => {
                let seat = self.people[usize::from(client.0)];
                let w = name_w(cast.name_chars).min(seat.name.w);
                let x = match seat.name_anchor() {
                    TextAnchor::Start => seat.name.x,
                    TextAnchor::Middle => seat.name.centre().x - 0.5 * w,
                    TextAnchor::End => seat.name.right() - w,
                };
                let line = Rect::around(seat.name.centre(), w, seat.name.h.min(m.name_h()));
                return Rect { x, ..line };
            }
        };
        let at = Rect::around(room.centre(), w.min(room.w), h.min(room.h));
        if is_beside {
            Rect { x: room.x, ..at }
        } else {
            Rect { y: room.y, ..at }
        }
    }
}
