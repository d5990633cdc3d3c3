//! The board of a puzzle, in which the player tries to break a consistency guarantee by choosing what happens next.
//!
//! A board is the stage (the picture of nodes and clients) with a *piece* to tap for each move, and a sentence about the last move.
//! A piece is a card with text: either a message that waits on its wire to be delivered, or a button for a client or a replica.
//! A *position* is the state of the game after some moves. A *wire* is the line between two nodes or clients.

mod buttons;
mod card;
mod client_wires;
mod labels;
mod last_move;
mod placement;
mod spread;

use std::rc::Rc;

use narration::Wording;
use replication::explore::game::{Game, GamePosition, Move};
use replication::primitives::ids::Place;
use replication::trace::{Kind, Record, Seq};
use run_index::{DisplayOptions, Moment, first_violation_index};
use text::tr;

use crate::index::SceneIndex;
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::shape::Shape;
use crate::shapes::tone::Hue;
use crate::stage::layout::{Layout, LayoutSpec};
use crate::stage::messages::{ChipShape, Flight, flights_of};
use crate::stage::{Actor, Stage, stage_with};
use buttons::MoveButton;
use card::{PieceCard, short_name};
use client_wires::Guide;
use placement::{Placer, heading};

/// The most messages whose delivery is shown after one move.
const DELIVERED_MAX: usize = 3;

/// The picture of one position of a puzzle.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PuzzleBoard {
    /// The stage. A client has wires only to the replicas of its last operation.
    pub stage: Stage,
    /// The lines from clients to the other replicas that their next request goes to, or can go to.
    pub guides: Vec<Shape>,
    /// The buttons, and then the waiting messages.
    pub pieces: Vec<Piece>,
    /// The messages that the last move delivered, in order. Each moves to its receiver.
    pub delivered: Vec<Piece>,
    /// What the last move did, in a sentence or two. Empty at the start.
    pub last_move_text: String,
}

/// A message or a button on the board.
#[derive(Clone, Debug, PartialEq)]
pub struct Piece {
    /// The move that a tap plays. It also identifies the piece from one position to the next.
    pub action: Move,
    /// Whether the move is possible. A message may wait behind another one, or for a replica that is down.
    pub is_playable: bool,
    /// The card, which contains all text and reacts to taps.
    pub rect: Rect,
    /// Where its animation starts, if it has just been sent or delivered.
    pub enters_from: Option<Point>,
    /// The CSS classes.
    pub class: String,
    /// The shapes, centred on the origin.
    pub shapes: Vec<Shape>,
    /// What a screen reader says.
    pub aria_label: String,
}

/// What every part of a board is drawn from.
struct Context<'a> {
    game: &'a Game,
    /// How many moves have been played.
    played: usize,
    /// The position after these moves.
    position: &'a GamePosition,
    moment: Moment<'a>,
    index: &'a SceneIndex,
    stage: &'a Stage,
}

/// Draws the position after `played` moves. Pieces of the `previous` board stay where they are, if they cover nothing.
pub fn board(
    game: &Game,
    played: usize,
    size: (f64, f64),
    previous: Option<&PuzzleBoard>,
) -> PuzzleBoard {
    let position = game.position_after(played);
    let run = position.run.as_ref();
    let mut index = SceneIndex::new();
    index.update(run);
    let layout = match previous {
        Some(board) => Rc::clone(&board.stage.layout),
        None => {
            let spec = LayoutSpec::new(run.scenario(), DisplayOptions::BOARD);
            Rc::new(spread::spread(Layout::new(spec, size.0, size.1)))
        }
    };
    index.cache_layout(&layout, size);
    // Only the winning violation is marked. Any other one would look like a win.
    let violation = match first_violation_index(run, game.puzzle().promise) {
        Some(first) if position.is_won => Some(&run.violations()[first]),
        _ => None,
    };
    // Verdicts are the marks on stale values and lost writes.
    let display = DisplayOptions::BOARD.with_verdicts(violation.is_some());
    let mut stage = stage_with(run, &index, size, violation, display);

    // A message that can't be tapped is worth its space only if it shows a value.
    let highlighted_violation = None;
    let mut waiting = flights_of(
        run,
        &index,
        &position.waiting,
        &stage,
        highlighted_violation,
    );
    waiting.retain(|flight| {
        !flight.text.is_empty() || position.moves.contains(&Move::Deliver(flight.seq))
    });
    let moment = Moment::new(run, &index);
    let guides = client_wires::rewire(&mut stage, position, &moment, &waiting);
    let context = Context {
        game,
        played,
        position,
        moment,
        index: &index,
        stage: &stage,
    };
    let old_pieces = previous.map_or(&[][..], |board| &board.pieces);
    PuzzleBoard {
        pieces: context.pieces(&waiting, &guides, old_pieces),
        delivered: context.delivered_pieces(old_pieces),
        last_move_text: last_move::describe(&context, old_pieces),
        guides: guides.iter().map(Guide::shape).collect(),
        stage,
    }
}

/// Returns what the solver knows about a puzzle's start, as a sentence with values as the board shows them.
pub fn solver_summary(game: &Game) -> String {
    let (run, index) = (game.position_after(0).run.as_ref(), SceneIndex::new());
    let start = Moment::new(run, &index);
    game.sentence(&|key, value| start.value_label(key, value))
}

impl Context<'_> {
    /// The trace records that the last move added.
    fn new_records(&self) -> &[Record] {
        let before = self.game.position_after(self.played.saturating_sub(1));
        &self.moment.run.records()[before.run.happened()..self.moment.happened]
    }

    /// Returns the message that a record sent, if it is drawn.
    fn flight(&self, sent: Seq) -> Option<Flight> {
        flights_of(self.moment.run, self.index, &[sent], self.stage, None).pop()
    }

    /// Returns the buttons and the waiting messages. The messages are placed first, since they have to be on their wires.
    fn pieces(&self, waiting: &[Flight], guides: &[Guide], old_pieces: &[Piece]) -> Vec<Piece> {
        let moves = &self.position.moves;
        let mut placer = Placer::new(self.stage, guides.iter().map(|guide| guide.curve));
        for piece in old_pieces {
            let is_this_piece = |flight: &Flight| Move::Deliver(flight.seq) == piece.action;
            if moves.contains(&piece.action) || waiting.iter().any(is_this_piece) {
                placer.remember(piece.action, piece.rect);
            }
        }
        let mut messages = Vec::new();
        for flight in waiting {
            let delivery = Move::Deliver(flight.seq);
            let is_playable = moves.contains(&delivery);
            let wire = self.stage.layout.route(flight.from, flight.to);
            let wire = wire.unwrap_or(flight.curve);
            let (card, piece) = self.message_piece(flight, is_playable || moves.is_empty());
            let rect = placer.place(delivery, card.rect, &placer.spots_along(&wire, card.rect));
            let is_new = old_pieces.iter().all(|old| old.action != delivery);
            messages.push(Piece {
                is_playable,
                rect,
                enters_from: is_new.then_some(wire.from),
                shapes: card.shapes(Some(heading(&wire, rect.centre()))),
                ..piece
            });
        }
        let mut pieces = Vec::new();
        for &action in moves {
            let button = MoveButton::new(action, self, &placer);
            pieces.extend(button.map(|button| button.place(action, &mut placer)));
        }
        pieces.extend(messages);
        pieces
    }

    /// Returns the messages that the last move delivered.
    fn delivered_pieces(&self, old_pieces: &[Piece]) -> Vec<Piece> {
        let deliveries = self
            .new_records()
            .iter()
            .filter(|record| record.kind == Kind::Delivered);
        let flights = deliveries.filter_map(|record| self.flight(record.cause?));
        let pieces = flights.take(DELIVERED_MAX).map(|flight| {
            let (card, piece) = self.message_piece(&flight, true);
            let old = old_pieces.iter().find(|old| old.action == piece.action);
            Piece {
                rect: Rect::around(flight.curve.to, card.rect.w, card.rect.h),
                enters_from: Some(old.map_or(flight.curve.from, |old| old.rect.centre())),
                shapes: card.shapes(None),
                ..piece
            }
        });
        pieces.collect()
    }

    /// Returns the card of a message, and its piece without a position. The card has its route, or else why it can't go yet.
    fn message_piece(&self, flight: &Flight, shows_route: bool) -> (PieceCard, Piece) {
        let label = labels::label(self, flight);
        let [from, to] = [flight.from, flight.to].map(|place| self.moment.place_name(place));
        let is_down_receiver = |node: &Actor| node.place == flight.to && !node.is_up;
        let subtitle = if shows_route {
            format!("{} → {}", short_name(from), short_name(to))
        } else if self.stage.nodes.iter().any(is_down_receiver) {
            tr!("{copy} is down", copy = short_name(to))
        } else {
            tr!(context: "a message waits behind another one", "next in line").to_owned()
        };
        let class = match flight.shape {
            _ if !label.class.is_empty() => label.class.to_owned(),
            _ if !flight.text.is_empty() => {
                format!("valued {}", flight.hue.map_or("v-none", Hue::class))
            }
            ChipShape::AckCheck | ChipShape::Done => "t-ok".to_owned(),
            _ => "t-ink".to_owned(),
        };
        let card = PieceCard::new(&label.text, &subtitle, self.stage);
        let piece = Piece {
            action: Move::Deliver(flight.seq),
            is_playable: false,
            rect: card.rect,
            enters_from: None,
            class,
            shapes: Vec::new(),
            aria_label: tr!(
                "Deliver “{message}” from {from} to {to}",
                message = label.text
            ),
        };
        (card, piece)
    }

    /// Lists the names of some places, each once: "A, B and C".
    fn list_names(&self, places: impl Iterator<Item = Place>) -> String {
        let mut names: Vec<&str> = Vec::new();
        for name in places.map(|place| self.moment.place_name(place)) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        text::language::listed(&names)
    }
}
