//! The footprint of a node or a client on the stage: the rectangles that its body, name and other parts can cover.
//!
//! Wires and messages keep clear of footprints. They must not move during a run, so a footprint is an estimate from the scenario,
//! and does not depend on what is drawn at the moment. The *stage* is the picture of nodes and clients, and a *wire* is a line
//! between two of them. A node's `notes` is the area for its name and log. *Slots* are boxes that fill as replicas acknowledge a
//! write. `em` is the size of the smallest font, and node 0 is the initial leader.

use replication::primitives::ids::{ClientId, NodeId, Place};

use super::{ClientLayout, Layout, NodeLayout};
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::label::TextAnchor;

impl NodeLayout {
    /// The centre of the button that crashes the node.
    pub(crate) fn crash_button_centre(&self) -> Point {
        Point::new(self.body.right() - 4.0, self.body.y + 2.0)
    }
}

impl ClientLayout {
    /// Returns the alignment that puts the name next to the client's circle.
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
    /// All nodes and clients that are drawn.
    pub(super) fn places(&self) -> impl Iterator<Item = Place> {
        let nodes = (0..self.nodes.len() as u8).map(|node| Place::Node(NodeId(node)));
        nodes.chain((0..self.clients.len() as u8).map(|client| Place::Client(ClientId(client))))
    }

    /// Half the width and half the height of a chip, the badge of a message in flight, with a typical value on it.
    pub(crate) fn chip_half_size(&self) -> Point {
        let half_w_em = if self.spec.has_long_values { 3.6 } else { 1.7 };
        Point::new(half_w_em * self.sizes.small_font, self.sizes.chip_r)
    }

    /// Returns the rectangles of a node or a client that is drawn: first its body, then its name, then its other parts. A part that
    /// it lacks has no height.
    pub(crate) fn footprint(&self, place: Place) -> [Rect; 5] {
        let (em, name) = (self.sizes.small_font, self.name_rect(place));
        match place {
            Place::Node(node) => {
                let node = self.nodes[usize::from(node.0)];
                let slots_w = node.ack_slots.w.min(10.4 * em);
                let slots = Rect::around(node.ack_slots.centre(), slots_w, node.ack_slots.h);
                let log_h = self.spec.log_rows as f64 * self.sizes.line_h;
                // The area for the rows of log entries: around a name that is beside the body, or else below the name.
                let log = if name.h == 0.0 || log_h == 0.0 {
                    Rect::default()
                } else if node.has_notes_beside {
                    Rect::new(name.x, name.y, 5.0 * em, name.h).inset(0.0, -0.5 * log_h)
                } else {
                    let below_name = name.centre().moved(0.0, 0.5 * (name.h + log_h));
                    Rect::around(below_name, 6.4 * em, log_h)
                };
                [
                    node.body,
                    name,
                    slots,
                    log.intersection(node.notes),
                    node.quorum_marks,
                ]
            }
            Place::Client(client) => {
                let client = self.clients[usize::from(client.0)];
                let area = if self.spec.is_leaderless {
                    client.ack_slots
                } else {
                    Rect::default()
                };
                // There is a slot for each replica. They are centred on the client's circle, as far as their area allows.
                let w = area
                    .w
                    .min((2.4 * em * self.spec.replicas as f64).max(6.5 * em));
                let centred_x = client.body.centre().x - 0.5 * w;
                let x = centred_x.min(area.right() - w).max(area.x);
                let slots = Rect { x, w, ..area };
                [client.body, name, slots, client.screen, client.buttons]
            }
        }
    }

    /// Returns the width of a replica's role name, such as "Follower 2", or `None` if it has none or there is no room for it.
    /// Either all followers have room, or none has.
    pub(crate) fn role_name_w(&self, node: NodeId) -> Option<f64> {
        let [leader_w, follower_w] = self.spec.role_name_widths?;
        let (w_em, same_role) = match node.0 {
            0 => (leader_w, &self.nodes[..1]),
            _ => (follower_w, &self.nodes[1..self.spec.replicas]),
        };
        let w = (w_em + 0.3) * self.sizes.name_font;
        same_role.iter().all(|node| w <= node.notes.w).then_some(w)
    }

    /// Returns the rectangle of the name of a client or a replica. It is empty for a proxy or a manager.
    pub(super) fn name_rect(&self, place: Place) -> Rect {
        let (sizes, spec) = (&self.sizes, &self.spec);
        // An average character is taken to be 0.68 times as wide as the font size.
        let estimate_w = |chars: usize| (0.68 * chars as f64 + 0.3) * sizes.name_font;
        match place {
            Place::Node(id) if usize::from(id.0) >= spec.replicas => Rect::default(),
            Place::Node(id) => {
                let node = self.nodes[usize::from(id.0)];
                let w = self
                    .role_name_w(id)
                    .unwrap_or(estimate_w(spec.replica_name_chars));
                let area = node.notes;
                let name = Rect::around(area.centre(), w.min(area.w), sizes.name_h().min(area.h));
                if node.has_notes_beside {
                    Rect { x: area.x, ..name }
                } else {
                    Rect { y: area.y, ..name }
                }
            }
            Place::Client(id) => {
                let client = self.clients[usize::from(id.0)];
                let area = client.name;
                let w = estimate_w(spec.client_name_chars).min(area.w);
                let x = match client.name_anchor() {
                    TextAnchor::Start => area.x,
                    TextAnchor::Middle => area.centre().x - 0.5 * w,
                    TextAnchor::End => area.right() - w,
                };
                let name = Rect::around(area.centre(), w, area.h.min(sizes.name_h()));
                Rect { x, ..name }
            }
        }
    }
}
