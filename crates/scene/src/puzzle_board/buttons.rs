//! The moves that are no arrival of a message. Each is a button that names who acts.

use narration::Wording;
use replication::explore::game::Move;
use replication::primitives::ids::{ClientId, NodeId, Place};
use replication::scenario::{ClientOperation, Does};
use text::tr;

use super::card::PieceCard;
use super::room::{Room, Spot};
use super::{Piece, Table, labels};

/// A button that has no place yet.
pub struct MoveButton {
    class: &'static str,
    card: PieceCard,
    aria: String,
    spots: Vec<Spot>,
}

impl MoveButton {
    /// The button of a move, unless that is an arrival.
    pub fn of(does: Move, table: &Table<'_>, room: &Room) -> Option<MoveButton> {
        let name = |node| table.moment.place_name(Place::Node(node));
        let of_node = |node: NodeId, words: String| {
            let card = PieceCard::of(&words, "", table.stage);
            Some(MoveButton {
                class: "fault",
                spots: room.beside(table.stage.layout.body(Place::Node(node))?, card.rect),
                card,
                aria: words,
            })
        };
        match does {
            Move::Step { client, step, .. } => Self::of_step(does, (client, step), table, room),
            Move::Crash(node) => of_node(
                node,
                tr!(context: "button of a puzzle", "Crash {copy}", copy = name(node)),
            ),
            Move::Restart(node) => of_node(
                node,
                tr!(context: "button of a puzzle", "Restart {copy}", copy = name(node)),
            ),
            Move::Stand(node) => of_node(
                node,
                tr!(context: "button of a puzzle", "Elect {copy}", copy = name(node)),
            ),
            Move::Apply(node, _) => of_node(
                node,
                tr!(context: "button of a puzzle", "Apply at {copy}", copy = name(node)),
            ),
            Move::Cut(seq) => {
                let flight = table.flight(seq)?;
                let message = labels::label(table, &flight).words;
                let [from, to] = [flight.from, flight.to].map(|it| table.moment.place_name(it));
                let card = PieceCard::of(
                    tr!(context: "button that loses a message", "Cut"),
                    &tr!(context: "below the button “Cut”", "lose “{message}”"),
                    table.stage,
                );
                Some(MoveButton {
                    class: "fault",
                    spots: room.beside(room.of(Move::Deliver(seq))?, card.rect),
                    card,
                    aria: tr!("Cut, and lose “{message}” from {from} to {to}"),
                })
            }
            _ => None,
        }
    }

    /// A step stands beside its person. If there is a choice of replicas, it stands on the wire to its replica.
    fn of_step(
        does: Move,
        (client, step): (ClientId, usize),
        table: &Table<'_>,
        room: &Room,
    ) -> Option<MoveButton> {
        let (moment, layout) = (&table.moment, &table.stage.layout);
        let plan = moment.run.scenario().clients.get(usize::from(client.0))?;
        let (Does::Steps(steps), Move::Step { asks, .. }) = (&plan.does, does) else {
            return None;
        };
        let position = table.game.position_after(table.played);
        let copies = table.names(position.receivers(does).map(Place::Node));
        let who = text::language::name(&plan.name);
        let (words, below, aria) = match steps.get(step)?.act.deed {
            ClientOperation::Write(key, change) => {
                let value = moment.change_label(key, change);
                (
                    tr!(context: "button of a puzzle", "{who}: Write {value}"),
                    tr!(context: "where a write goes", "to {copies}"),
                    tr!("{who}: Write {value} to {copies}"),
                )
            }
            ClientOperation::Read(_) => (
                tr!(context: "button of a puzzle", "{who}: Read"),
                tr!(context: "whom a read asks", "from {copies}"),
                tr!("{who}: Read from {copies}"),
            ),
        };
        let below = if copies.is_empty() { "" } else { &below };
        let card = PieceCard::of(&words, below, table.stage);
        let seat = layout.people.get(usize::from(client.0))?;
        let chosen = asks.iter().next().map(Place::Node);
        let spots = match chosen.and_then(|it| layout.route(Place::Client(client), it)) {
            Some(wire) => room.along(&wire, card.rect),
            None => {
                let usual = (seat.buttons.h > 0.0).then(|| Spot::usual(seat.buttons.centre()));
                Vec::from_iter(usual.into_iter().chain(room.beside(seat.body, card.rect)))
            }
        };
        Some(MoveButton {
            class: "request",
            aria: if copies.is_empty() { words } else { aria },
            card,
            spots,
        })
    }

    /// Its piece, at the best of its spots.
    pub fn placed(self, does: Move, room: &mut Room) -> Piece {
        Piece {
            does,
            is_free: true,
            rect: room.place(does, self.card.rect, &self.spots),
            comes_from: None,
            class: self.class.to_owned(),
            shapes: self.card.shapes(None),
            aria: self.aria,
        }
    }
}
