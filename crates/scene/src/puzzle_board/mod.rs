//! A puzzle's position: the stage, with a piece to tap for each move, and a sentence about the last move.
//!
//! Each piece is a card with its words inside. Messages wait on their wires. What people and replicas can do is a button.

mod buttons;
mod card;
mod happened;
mod labels;
mod people;
mod room;
mod spread;

use std::rc::Rc;

use narration::Wording;
use replication::explore::game::{Game, Move};
use replication::primitives::ids::Place;
use replication::trace::{Kind, Record, Seq};
use run_index::{DisplayOptions, Moment, first_violation_index};
use text::tr;

use crate::index::SceneIndex;
use crate::shapes::geometry::{Point, Rect};
use crate::shapes::shape::Shape;
use crate::shapes::tone::Hue;
use crate::stage::layout::{Cast, Layout};
use crate::stage::messages::{ChipShape, Flight, flights_of};
use crate::stage::{Actor, Stage, stage_with};
use buttons::MoveButton;
use card::PieceCard;
use room::Room;

/// The most messages that are shown passing after one move.
const PASSING_MAX: usize = 3;

/// A position, drawn.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct PuzzleBoard {
    /// The stage. A person has wires only to the replicas of their last operation.
    pub stage: Stage,
    /// The lines from people to the other replicas that their next step goes to, or can go to.
    pub guides: Vec<Shape>,
    /// The buttons, and then the messages that wait.
    pub pieces: Vec<Piece>,
    /// The messages that the last move has made arrive, in order. Each ends at its receiver.
    pub passing: Vec<Piece>,
    /// What the last move did, in a sentence or two. Empty at the start.
    pub happened: String,
}

/// A message or a button.
#[derive(Clone, Debug, PartialEq)]
pub struct Piece {
    /// Its move. It is also its key in every position.
    pub does: Move,
    /// Whether that move is possible. A message may wait behind another one, or for a replica that is down.
    pub is_free: bool,
    /// Its card, which has all its words and reacts to taps.
    pub rect: Rect,
    /// Where it comes from, if it has just been sent.
    pub comes_from: Option<Point>,
    /// Its classes in style sheets.
    pub class: String,
    /// Its shapes, around its own middle.
    pub shapes: Vec<Shape>,
    /// What a screen reader says.
    pub aria: String,
}

/// What every part of a board is drawn from.
struct Table<'a> {
    game: &'a Game,
    /// After how many moves.
    played: usize,
    moment: Moment<'a>,
    index: &'a SceneIndex,
    stage: &'a Stage,
}

/// Draws the position after `played` moves. Pieces of the board `before` it stay where they are, if they cover nothing.
pub fn board(
    game: &Game,
    played: usize,
    size: (f64, f64),
    before: Option<&PuzzleBoard>,
) -> PuzzleBoard {
    let position = game.position_after(played);
    let run = position.run.as_ref();
    let mut index = SceneIndex::new();
    index.update(run);
    let fresh = || {
        spread::spread(Layout::of(
            Cast::of(run.scenario(), DisplayOptions::BOARD),
            size.0,
            size.1,
        ))
    };
    let layout = before.map_or_else(|| Rc::new(fresh()), |it| Rc::clone(&it.stage.layout));
    index.offer(&layout, size);
    let broken = first_violation_index(run, game.puzzle().promise).filter(|_| position.is_won);
    let violation = broken.map(|number| &run.violations()[number]);
    // Any other violation than the one that wins would look like a win.
    let shows = DisplayOptions::BOARD.with_verdicts(violation.is_some());
    let mut stage = stage_with(run, &index, size, violation, shows);

    let mut waiting = flights_of(run, &index, &position.waiting, &stage, None);
    // A message that can't be tapped is worth its room only if it has a value.
    waiting.retain(|it| !it.text.is_empty() || position.moves.contains(&Move::Deliver(it.seq)));
    let guides = people::rewire(&mut stage, position, &Moment::new(run, &index), &waiting);
    let table = Table {
        game,
        played,
        moment: Moment::new(run, &index),
        index: &index,
        stage: &stage,
    };
    let old = before.map_or(&[][..], |board| &board.pieces);
    let (pieces, passing) = (table.pieces(&waiting, &guides, old), table.passing(old));
    PuzzleBoard {
        happened: happened::sentences(&table, old),
        stage,
        guides: Vec::from_iter(
            guides
                .iter()
                .map(|(class, it)| Shape::path(*class, it.path())),
        ),
        pieces,
        passing,
    }
}

/// What the search knows of a puzzle, with values as the board shows them.
pub fn finding(game: &Game) -> String {
    let (run, index) = (game.position_after(0).run.as_ref(), SceneIndex::new());
    let start = Moment::new(run, &index);
    game.sentence(&|key, value| start.value_label(key, value))
}

impl Table<'_> {
    /// The records of the last move.
    fn news(&self) -> &[Record] {
        let before = self.game.position_after(self.played.saturating_sub(1));
        &self.moment.run.records()[before.run.happened()..self.moment.happened]
    }

    /// The message that a record sent, if it is drawn.
    fn flight(&self, sent: Seq) -> Option<Flight> {
        flights_of(self.moment.run, self.index, &[sent], self.stage, None).pop()
    }

    /// The buttons and the messages. The messages choose their places first, since they have to be on their wires.
    fn pieces(&self, waiting: &[Flight], guides: &[people::Guide], old: &[Piece]) -> Vec<Piece> {
        let moves = &self.game.position_after(self.played).moves;
        let mut room = Room::on(self.stage, guides.iter().map(|(_, curve)| *curve));
        let is_waiting = |does| waiting.iter().any(|it| Move::Deliver(it.seq) == does);
        for piece in old {
            if moves.contains(&piece.does) || is_waiting(piece.does) {
                room.keep(piece.does, piece.rect);
            }
        }
        let mut messages = Vec::new();
        for flight in waiting {
            let does = Move::Deliver(flight.seq);
            let is_free = moves.contains(&does);
            let wire = self.stage.layout.route(flight.from, flight.to);
            let wire = wire.unwrap_or(flight.curve);
            let (card, piece) = self.message(flight, is_free || moves.is_empty());
            let rect = room.place(does, card.rect, &room.along(&wire, card.rect));
            let is_new = old.iter().all(|it| it.does != does);
            messages.push(Piece {
                is_free,
                rect,
                comes_from: is_new.then_some(wire.from),
                shapes: card.shapes(Some(room::heading(&wire, rect.centre()))),
                ..piece
            });
        }
        let mut pieces = Vec::new();
        for does in moves {
            let button = MoveButton::of(*does, self, &room);
            pieces.extend(button.map(|it| it.placed(*does, &mut room)));
        }
        pieces.extend(messages);
        pieces
    }

    /// The messages that have arrived with the last move.
    fn passing(&self, old: &[Piece]) -> Vec<Piece> {
        let arrived = self.news().iter().filter(|it| it.kind == Kind::Delivered);
        let flights = arrived.filter_map(|record| self.flight(record.cause?));
        let passing = flights.take(PASSING_MAX).map(|flight| {
            let (card, piece) = self.message(&flight, true);
            let was = old.iter().find(|it| it.does == piece.does);
            Piece {
                rect: Rect::around(flight.curve.to, card.rect.w, card.rect.h),
                comes_from: Some(was.map_or(flight.curve.from, |it| it.rect.centre())),
                shapes: card.shapes(None),
                ..piece
            }
        });
        passing.collect()
    }

    /// The card of a message, and its piece without a place. The card says where it goes, or why it can't go yet.
    fn message(&self, flight: &Flight, is_free: bool) -> (PieceCard, Piece) {
        let label = labels::label(self, flight);
        let (from, to) = (
            self.moment.place_name(flight.from),
            self.moment.place_name(flight.to),
        );
        let is_down = |it: &&Actor| it.place == flight.to && !it.up;
        let below = match (is_free, self.stage.nodes.iter().find(is_down)) {
            (true, _) => format!("{} → {}", card::short(from), card::short(to)),
            (false, Some(_)) => tr!("{copy} is down", copy = card::short(to)),
            (false, None) => {
                tr!(context: "a message waits behind another one", "next in line").to_owned()
            }
        };
        let class = match flight.shape {
            _ if !label.tone.is_empty() => label.tone.to_owned(),
            _ if !flight.text.is_empty() => {
                format!("valued {}", flight.hue.map_or("v-none", Hue::class))
            }
            ChipShape::AckCheck | ChipShape::Done => "t-ok".to_owned(),
            _ => "t-ink".to_owned(),
        };
        let card = PieceCard::of(&label.words, &below, self.stage);
        let piece = Piece {
            does: Move::Deliver(flight.seq),
            is_free: false,
            rect: card.rect,
            comes_from: None,
            class,
            shapes: Vec::new(),
            aria: tr!(
                "Deliver “{message}” from {from} to {to}",
                message = label.words
            ),
        };
        (card, piece)
    }

    /// The names of some places, as in a sentence: "A, B and C".
    fn names(&self, places: impl Iterator<Item = Place>) -> String {
        let mut names: Vec<&str> = Vec::new();
        for name in places.map(|it| self.moment.place_name(it)) {
            if !names.contains(&name) {
                names.push(name);
            }
        }
        text::language::listed(&names)
    }
}
