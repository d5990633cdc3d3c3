//! What decides a run, drawn as an object beside the copy or the person that it belongs to.
//!
//! Every mechanism is a [`Note`], made of the same few [`Piece`]s. Each module here reads one subject from the run,
//! and `drawing` finds room for the notes.

mod applications;
pub(super) mod chain;
mod conflicts;
mod drawing;
mod groups;
pub(crate) mod health;
mod icons;
mod past;
pub(crate) mod queues;
mod sessions;
mod storage;
pub(crate) mod timers;
mod vectors;

use replication::primitives::ids::WriteId;

use super::Context;
use super::picture::{Actor, Wire};
use super::signs::Signs;
use crate::picture::tone::Tone;
use crate::query::handovers::Handed;
use crate::query::moment::Moment;
use icons::Icon;

pub(super) use applications::{draw_handovers, handovers};
pub(super) use groups::outline_in_sync_set;

/// A stage has one note for so many square pixels. More would hide the copies on a phone.
const AREA_PER_NOTE: f64 = 45_000.0;

/// The places for notes that vectors leave free. So a phone has only one or two of them.
const KEPT_FROM_VECTORS: usize = 2;

/// One mechanism at one copy or person.
pub(crate) struct Note {
    /// What it is about: its class in style sheets and tests.
    subject: &'static str,
    tone: Tone,
    /// What stands before its words.
    pieces: Vec<Piece>,
    /// Its words. The first wording for which there is room is taken.
    wordings: Vec<String>,
    /// More lines, below the words.
    rows: Vec<Vec<Piece>>,
    /// Forms that are tried before its words, the fullest first. Each is a list of lines.
    forms: Vec<Vec<Vec<Piece>>>,
    /// The phrase after its owner's name, for screen readers: "its clock is 200 ms ahead". It is empty if other
    /// words say the same.
    pub said: String,
    /// Whether it would give away the answer to an exam's question.
    is_verdict: bool,
}

/// A part of a line of a note.
#[derive(Clone)]
enum Piece {
    Icon(Icon),
    Words(String),
    /// A value in the colour of its write.
    Value(String, Option<WriteId>, Fate),
    /// A timer, with the share of its time that is left.
    Ring(f64),
    /// An amount, as a multiple of its limit.
    Bar(f64),
    /// One place of several, and whether it is filled.
    Ballot(bool),
}

/// What has become of a value.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    /// It is there: filled.
    Kept,
    /// It is not there yet: outlined.
    Awaited,
    /// It is gone: struck out.
    Lost,
}

impl Piece {
    /// The value of a write.
    fn of(now: &Moment<'_>, write: WriteId, fate: Fate) -> Piece {
        Piece::Value(now.written(write), Some(write), fate)
    }
}

impl Note {
    fn new(subject: &'static str, tone: Tone, wordings: &[&str]) -> Note {
        Note {
            subject,
            tone,
            pieces: Vec::new(),
            wordings: wordings.iter().map(|&words| words.to_owned()).collect(),
            rows: Vec::new(),
            forms: Vec::new(),
            said: String::new(),
            is_verdict: false,
        }
    }

    fn with(mut self, piece: Piece) -> Note {
        self.pieces.push(piece);
        self
    }

    fn icon(self, icon: Icon) -> Note {
        self.with(Piece::Icon(icon))
    }

    fn said(self, said: impl Into<String>) -> Note {
        let said = said.into();
        Note { said, ..self }
    }

    fn verdict(self) -> Note {
        Note {
            is_verdict: true,
            ..self
        }
    }
}

/// Adds the notes to the nodes and the people. If room is short, everybody's most urgent note comes first.
pub(super) fn draw(
    context: &Context<'_>,
    [nodes, people]: [&mut [Actor]; 2],
    wires: &[Wire],
    handovers: &[Handed],
    signs: &mut Signs<'_>,
) {
    let now = context.now;
    let of_nodes = now.nodes().iter().take(nodes.len()).map(|node| {
        let conflict = conflicts::note(now, node);
        // The note of a conflict has the vectors already.
        let vector = vectors::note(now, node).filter(|_| conflict.is_none());
        let first = [
            vectors::held_back(now, node),
            chain::note(now, node),
            conflict,
        ];
        let mut notes: Vec<Note> = first.into_iter().flatten().collect();
        notes.extend(storage::notes(now, node));
        notes.extend(queues::notes(now, node));
        notes.extend(health::notes(now, node));
        notes.extend(timers::of_node(now, node));
        notes.extend(groups::notes(now, node));
        notes.extend(sessions::of_node(context, node));
        notes.extend(vector);
        notes
    });
    let of_people = now.clients().iter().map(|client| {
        let mut notes = applications::of_client(now, client.id, handovers);
        notes.extend(sessions::of_client(now, client));
        notes.extend(timers::of_client(context, client.id));
        notes
    });
    let mut notes: Vec<Vec<Note>> = of_nodes.chain(of_people).collect();
    let mut actors: Vec<&mut Actor> = nodes.iter_mut().chain(people).collect();
    for (actor, notes) in actors.iter_mut().zip(&mut notes) {
        notes.retain(|note| !(context.is_exam && note.is_verdict));
        for note in notes.iter().filter(|note| !note.said.is_empty()) {
            actor.aria += &format!(", {}", note.said);
        }
    }
    let ranks = notes.iter().map(Vec::len).max().unwrap_or(0);
    if ranks == 0 {
        return;
    }
    let mut room = drawing::Room::of(context.layout, &actors, wires, signs);
    let stage = context.layout.stage;
    let mut left = (stage.w * stage.h / AREA_PER_NOTE) as usize + 1;
    // Vectors are there all the time, so they take only the room that is left.
    let turns = [false, true]
        .into_iter()
        .flat_map(|is_vector| (0..ranks).map(move |rank| (is_vector, rank)));
    for (is_vector, rank) in turns {
        let kept = if is_vector { KEPT_FROM_VECTORS } else { 0 };
        for (owner, notes) in notes.iter().enumerate() {
            if let Some(note) = notes
                .get(rank)
                .filter(|note| left > kept && (note.subject == "vector") == is_vector)
            {
                let shapes = room.place(owner, note);
                left -= usize::from(!shapes.is_empty());
                actors[owner].shapes.extend(shapes);
            }
        }
    }
}
