//! What decides a run, drawn as an object beside the copy or the person that it belongs to.
//!
//! Every mechanism is a [`Note`], made of the same few [`Piece`]s. Each module here reads one subject from the run,
//! and `drawing` draws the notes.
//!
//! Only one note is written out: the newest that matters. A few more appear in brief if they are objects that decide,
//! such as a timer, a queue or a token. A refusal is always drawn. Screen readers get all of them.

mod applications;
pub(super) mod chain;
mod conflicts;
mod drawing;
mod groups;
pub(crate) mod health;
pub(super) mod icons;
pub(crate) mod queues;
mod refusals;
mod sessions;
mod storage;
pub(crate) mod timers;
mod vectors;

use narration::Wording;
use replication::primitives::ids::{Place, WriteId};
use replication::primitives::ordered::sort_by_key;
use replication::run::Role;
use replication::scenario::ReadPolicy;
use replication::trace::Record;
use run_index::{Moment, Notes, SentHandover};
use text::tr;

use super::Context;
use super::picture::Actor;
use super::replicas::spoken::with_comma;
use super::signs::{Price, Signs, Urgency, Wish};
use crate::appearance::Appearance;
use crate::shapes::geometry::Rect;
use crate::shapes::shape::Shape;
use crate::shapes::tone::{Hue, Tone};
use icons::Icon;

pub(super) use applications::{draw_handovers, handovers};
pub(super) use groups::outline_in_sync_set;

/// A stage has one object for so many square pixels. More would hide the copies on a phone.
const AREA_PER_OBJECT: f64 = 50_000.0;

/// The most subjects whose objects are drawn at once.
const SUBJECTS_MAX: usize = 2;

/// The most pairs of places whose wires notes avoid although they are not there yet.
const LIKELY_MAX: usize = 25;

/// The subjects that the playground leaves out: timers, votes, refusals and logs. The steps of a failover have their own.
const LEFT_TO_STORIES: [&str; 10] = [
    "refusal",
    "timeout",
    "waiting",
    "unanswered",
    "step-down",
    "votes",
    "deposed",
    "restart",
    "discard",
    "lost-write",
];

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
    sort: Sort,
    /// When its subject last changed, in microseconds. It is 0 for what has always been so, or changes all the time.
    since_us: u64,
}

/// When a note is drawn.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Sort {
    /// Only if it is the one that is written out.
    Remark,
    /// An object that decides. While another note is written out, it is drawn in brief.
    Object,
    /// An object that comes and goes with each write. It never takes the words from another note, which would flicker.
    Passing,
    /// An event that nothing else shows at its copy. It is drawn after the others, however many they are.
    Always,
}

/// A part of a line of a note.
#[derive(Clone)]
enum Piece {
    Icon(Icon),
    Words(String),
    /// A value in the colour of its write.
    Value(String, Option<Hue>, Fate),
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
    fn of(moment: &Moment<'_>, write: WriteId, fate: Fate) -> Piece {
        Piece::Value(moment.result_label(write), Some(moment.hue(write)), fate)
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
            sort: Sort::Remark,
            since_us: 0,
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

    fn object(self) -> Note {
        Note {
            sort: Sort::Object,
            ..self
        }
    }

    fn always(self) -> Note {
        Note {
            sort: Sort::Always,
            ..self
        }
    }

    fn passing(self) -> Note {
        Note {
            sort: Sort::Passing,
            ..self
        }
    }

    /// Screen readers get its words as they are.
    fn read_out(self) -> Note {
        let said = self.wordings[0].clone();
        self.said(said)
    }

    fn since_us(self, since_us: u64) -> Note {
        Note { since_us, ..self }
    }

    fn since<'a>(self, record: impl Into<Option<&'a Record>>) -> Note {
        self.since_us(record.into().map_or(0, |record| record.at.0))
    }

    /// Its place in the order of notes, the lowest first: what explains the violation in focus, then the newest of
    /// what is not a mere detail. Of two that are equally new, the graver one is first.
    fn rank(&self, is_in_focus: bool) -> (u64, u64) {
        let gravity = match self.tone {
            Tone::Bad => 0,
            Tone::Warn => 1,
            Tone::Muted => 3,
            _ => 2,
        };
        let class = match gravity {
            _ if self.sort == Sort::Passing => 5,
            _ if self.sort == Sort::Always => 4,
            0 | 1 if is_in_focus => gravity,
            _ => gravity.max(2),
        };
        const GRAVITY_BITS: u32 = 2;
        let newest_first = (u64::MAX >> GRAVITY_BITS).saturating_sub(self.since_us);
        (class, newest_first << GRAVITY_BITS | gravity)
    }

    fn verdict(self) -> Note {
        Note {
            is_verdict: true,
            ..self
        }
    }
}

/// Adds the notes to the nodes and the people.
pub(super) fn draw(
    context: &Context<'_>,
    [nodes, people]: [&mut [Actor]; 2],

    handovers: &[SentHandover],
    signs: &mut Signs<'_>,
) {
    let moment = context.moment;
    let of_nodes = moment.nodes().iter().take(nodes.len()).map(|node| {
        let conflict = conflicts::note(moment, node);
        // The note of a conflict has the vectors already.
        let vector = vectors::note(moment, node).filter(|_| conflict.is_none());
        let first = [
            refusals::note(moment, node),
            vectors::held_back(moment, node),
            chain::note(moment, node),
            conflict,
        ];
        let mut notes: Vec<Note> = first.into_iter().flatten().collect();
        notes.extend(storage::notes(moment, node));
        notes.extend(queues::notes(moment, node));
        notes.extend(health::notes(moment, node));
        notes.extend(timers::of_node(moment, node));
        notes.extend(groups::notes(moment, node));
        notes.extend(sessions::of_node(context, node));
        notes.extend(vector);
        // Its name says that already.
        notes.retain(|note| {
            note.subject != "deposed"
                || node.id.0 > 0
                || !moment.display.role_names
                || context.layout.role_name_w(node.id).is_none()
        });
        if moment.display.notes != Notes::All {
            notes.retain(|note| node.up && is_shown(moment, note));
            notes.extend(groups::in_failover(context, node));
            notes.extend((!node.up).then(|| {
                Note::new(
                    "crash",
                    Tone::Bad,
                    &[tr!(context: "state of a copy", "crashed")],
                )
                .object()
            }));
        }
        notes
    });
    let of_people = moment.clients().iter().map(|client| {
        let mut notes = applications::of_client(moment, client.id, handovers);
        notes.extend(sessions::of_client(moment, client));
        notes.extend(timers::of_client(context, client.id));
        notes.retain(|note| is_shown(moment, note));
        notes
    });
    let notes: Vec<Vec<Note>> = of_nodes.chain(of_people).collect();
    let mut actors: Vec<&mut Actor> = nodes.iter_mut().chain(people).collect();
    let mut all = Vec::new();
    for (owner, (actor, notes)) in actors.iter_mut().zip(&notes).enumerate() {
        let is_in_focus = match actor.place {
            Place::Node(node) => context.focus.nodes.contains(&node),
            Place::Client(client) => context.focus.clients.contains(&client),
        };
        for note in notes
            .iter()
            .filter(|note| moment.display.verdicts || !note.is_verdict)
        {
            if !note.said.is_empty() {
                actor.aria = with_comma(&actor.aria, &note.said);
            }
            all.push((
                note.rank(is_in_focus && context.moment.display.verdicts),
                owner,
                note,
            ));
        }
    }
    if all.is_empty() {
        return;
    }
    sort_by_key(&mut all, |(rank, ..)| *rank);
    avoid_likely_wires(context, &actors, signs);
    let bodies: Vec<Rect> = actors.iter().map(|actor| actor.rect).collect();
    let parts: Vec<Vec<Rect>> = actors.iter().map(|actor| parts(actor)).collect();
    let stage = context.layout.stage;
    let objects_max = (stage.w * stage.h / AREA_PER_OBJECT) as usize;
    let (mut is_written, mut owners, mut subjects) = (false, Vec::new(), Vec::new());
    for (_, owner, note) in all {
        let is_object = matches!(note.sort, Sort::Object | Sort::Passing);
        // In a close row, a second note would stand below another copy.
        let is_crowded = context.layout.is_top_down && context.layout.cast.replicas > 4;
        let is_wanted = is_object
            && !(is_crowded && note.sort == Sort::Passing)
            && owners.len() < objects_max
            && !owners.contains(&owner)
            && (subjects.len() < SUBJECTS_MAX || subjects.contains(&note.subject));
        if is_written && !is_wanted && note.sort != Sort::Always {
            continue;
        }
        // In a column of people, the side of one's screen is just below the person above.
        let mut at = parts[owner].clone();
        if let Place::Client(client) = actors[owner].place
            && !context.layout.is_top_down
        {
            let screen = context.layout.people[usize::from(client.0)].screen;
            at.retain(|part| !screen.grown(1.0).holds(*part));
        }
        let rivals = [&parts[..owner], &parts[owner + 1..]].concat().concat();
        let wish = Wish {
            at: &at,
            towards: bodies[owner].centre(),
            rivals: &rivals,
            // What has always been there is not worth hiding a wire.
            urgency: match is_written {
                true if note.tone == Tone::Warn => Urgency::Raised,
                _ if is_object && note.since_us == 0 => Urgency::Usual,
                true => Urgency::Raised,
                false => Urgency::High,
            },
        };
        let shapes = drawing::place(note, !is_written, &wish, signs);
        if !shapes.is_empty() {
            // A person has too little room for two notes. The second one would seem to belong to a copy.
            owners.extend((is_written || owner >= context.layout.nodes.len()).then_some(owner));
            subjects
                .extend((is_object && !subjects.contains(&note.subject)).then_some(note.subject));
            is_written = true;
        }
        actors[owner].shapes.extend(shapes);
    }
}

/// What a note may point at: a body, and what is drawn next to it.
fn parts(actor: &Actor) -> Vec<Rect> {
    let all = actor.shapes.iter().filter_map(Shape::bounds);
    let mut parts = vec![actor.rect];
    for part in all {
        if !parts.iter().any(|known| known.holds(part)) {
            parts.push(part);
        }
    }
    parts
}

/// A note should not have to move when somebody reads from another copy, or when copies ask each other for votes.
fn avoid_likely_wires(context: &Context<'_>, actors: &[&mut Actor], signs: &mut Signs<'_>) {
    let (moment, layout) = (context.moment, context.layout);
    let (nodes, people) = actors.split_at(layout.nodes.len());
    let copies = &nodes[..layout.cast.replicas];
    let asks_any = !moment.is_leaderless() && moment.run.settings().reads != ReadPolicy::Leader;
    let may_vote = (moment.has_logs() && moment.has_fault())
        || moment.replicas().any(|it| it.role == Role::Candidate);
    for (askers, is_likely) in [(people, asks_any), (copies, may_vote)] {
        let is_likely = is_likely && askers.len() * copies.len() <= LIKELY_MAX;
        for (asker, copy) in askers
            .iter()
            .filter(|_| is_likely)
            .flat_map(|one| copies.iter().map(move |it| (one.place, it.place)))
        {
            if copy < asker
                && moment.structure.region_of(asker) == moment.structure.region_of(copy)
                && let Some(curve) = layout.route(asker, copy)
            {
                signs.avoid_way(curve, Price::Likely);
            }
        }
    }
}

fn is_shown(moment: &Moment<'_>, note: &Note) -> bool {
    match moment.display.notes {
        Notes::All => true,
        Notes::Essential => !LEFT_TO_STORIES.contains(&note.subject),
    }
}
