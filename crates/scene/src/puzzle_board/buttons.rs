//! The buttons of a puzzle's board: one for each move other than a delivery, such as a client's next request or a crash.
//!
//! In a puzzle, the player chooses what happens next. A *piece* is a card that the player taps to make a move. A `Spot` is a
//! candidate position, and the `Placer` picks the best one. In the texts, a "copy" is a replica, and `aria` is for screen
//! readers.

use narration::Wording;
use replication::explore::game::Move;
use replication::primitives::ids::{NodeId, Place};
use replication::scenario::{ClientOperation, ClientWorkload};
use text::tr;

use super::card::PieceCard;
use super::placement::{Placer, Spot};
use super::{Context, Piece, labels};

/// A button that has candidate positions, but is not placed yet.
pub struct MoveButton {
    class: &'static str,
    card: PieceCard,
    aria: String,
    spots: Vec<Spot>,
}

impl MoveButton {
    /// Returns the button for a move, or `None` for a delivery.
    pub fn new(action: Move, context: &Context<'_>, placer: &Placer) -> Option<MoveButton> {
        let name = |node| context.moment.place_name(Place::Node(node));
        let beside_node = |node: NodeId, title: String| {
            let no_subtitle = "";
            let card = PieceCard::new(&title, no_subtitle, context.stage);
            let body = context.stage.layout.body(Place::Node(node))?;
            Some(MoveButton {
                class: "fault",
                spots: placer.spots_beside(body, card.rect),
                card,
                aria: title,
            })
        };
        match action {
            Move::Step { .. } => Self::for_request(action, context, placer),
            Move::Crash(node) => beside_node(
                node,
                tr!(context: "button of a puzzle", "Crash {copy}", copy = name(node)),
            ),
            Move::Restart(node) => beside_node(
                node,
                tr!(context: "button of a puzzle", "Restart {copy}", copy = name(node)),
            ),
            Move::Stand(node) => beside_node(
                node,
                tr!(context: "button of a puzzle", "Elect {copy}", copy = name(node)),
            ),
            Move::Apply(node, _) => beside_node(
                node,
                tr!(context: "button of a puzzle", "Apply at {copy}", copy = name(node)),
            ),
            // This move loses the message that record `seq` sent. Its button is beside the card that delivers that message.
            Move::Cut(seq) => {
                let flight = context.flight(seq)?;
                let message = labels::label(context, &flight).text;
                let [from, to] =
                    [flight.from, flight.to].map(|place| context.moment.place_name(place));
                let card = PieceCard::new(
                    tr!(context: "button that loses a message", "Cut"),
                    &tr!(context: "below the button “Cut”", "lose “{message}”"),
                    context.stage,
                );
                Some(MoveButton {
                    class: "fault",
                    spots: placer.spots_beside(placer.rect_of(Move::Deliver(seq))?, card.rect),
                    card,
                    aria: tr!("Cut, and lose “{message}” from {from} to {to}"),
                })
            }
            _ => None,
        }
    }

    /// The button for a client's next request is beside the client or, if there is a choice of replicas, on the wire to one.
    fn for_request(action: Move, context: &Context<'_>, placer: &Placer) -> Option<MoveButton> {
        // `step` is an index into the client's list of requests. `asks` has the chosen replica, and is empty if there is no
        // choice.
        let Move::Step { client, step, asks } = action else {
            return None;
        };
        let (moment, layout) = (&context.moment, &context.stage.layout);
        let plan = moment.run.scenario().clients.get(usize::from(client.0))?;
        let ClientWorkload::Steps(steps) = &plan.workload else {
            return None;
        };
        let copies = context.list_names(context.position.receivers(action).map(Place::Node));
        let who = text::language::tr_name(&plan.name);
        let (title, subtitle, aria) = match steps.get(step)?.act.operation {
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
        let subtitle = if copies.is_empty() { "" } else { &subtitle };
        let card = PieceCard::new(&title, subtitle, context.stage);
        let client_layout = layout.clients.get(usize::from(client.0))?;
        let spots = if let Some(replica) = asks.iter().next()
            && let Some(wire) = layout.route(Place::Client(client), Place::Node(replica))
        {
            placer.spots_along(&wire, card.rect)
        } else {
            let button_area = client_layout.buttons;
            let preferred = (button_area.h > 0.0).then(|| Spot::preferred(button_area.centre()));
            let others = placer.spots_beside(client_layout.body, card.rect);
            preferred.into_iter().chain(others).collect()
        };
        Some(MoveButton {
            class: "request",
            aria: if copies.is_empty() { title } else { aria },
            card,
            spots,
        })
    }

    /// Puts the button at the best of its spots, and returns it as a piece.
    pub fn place(self, action: Move, placer: &mut Placer) -> Piece {
        Piece {
            action,
            is_playable: true,
            rect: placer.place(action, self.card.rect, &self.spots),
            enters_from: None,
            class: self.class.to_owned(),
            // A button has no heading, and so no arrow.
            shapes: self.card.shapes(None),
            aria_label: self.aria,
        }
    }
}
