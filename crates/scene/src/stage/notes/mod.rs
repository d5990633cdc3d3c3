//! Notes: small cards beside a node or a person that show a mechanism at work, such as a timer, a queue or a conflict.
//!
//! This file collects the notes and ranks them. `placement` then chooses which ones to show, and `drawing` draws them.
//! `note` defines the type, and each of the other modules reads one subject from the run. Screen readers get all notes.
//! A *person* is a client, and an `Actor` is a node or a person as it is drawn. *Verdicts* are the marks on stale values and lost
//! writes, which an exam hides. `signs` is the top layer of the stage, which finds free space for labels.

mod applications;
mod chain;
mod collision;
mod conflicts;
mod drawing;
mod groups;
pub(super) mod health;
mod icons;
mod note;
mod placement;
mod queues;
mod refusals;
mod sessions;
mod storage;
mod timers;
mod vectors;

use replication::primitives::ids::Place;
use replication::primitives::ordered::sort_by_key;
use replication::run::{ClientView, NodeView};
use run_index::{Moment, NoteFilter, SentHandover};
use text::tr;

use super::context::Context;
use super::picture::Actor;
use super::replicas::aria_text::join_with_comma;
use super::signs::SignLayer;
use crate::shapes::tone::Tone;
use note::Note;
use placement::Candidate;

pub(super) use applications::{draw_handovers, handovers};
pub(super) use groups::outline_in_sync_set;

/// The subjects that [`NoteFilter::Essential`] leaves out: timers, votes, refusals and logs. During a failover, the
/// votes are still shown, by `groups::in_failover`.
const INESSENTIAL_SUBJECTS: [&str; 10] = [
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

/// Adds the notes to the shapes and the descriptions of the nodes and the people.
pub(super) fn draw(
    context: &Context<'_>,
    [nodes, people]: [&mut [Actor]; 2],
    handovers: &[SentHandover],
    signs: &mut SignLayer<'_>,
) {
    let moment = context.moment;
    let drawn_nodes = moment.nodes().iter().take(nodes.len());
    let of_nodes = drawn_nodes.map(|node| of_node(context, node));
    let of_people = moment
        .clients()
        .iter()
        .map(|client| of_client(context, client, handovers));
    let mut notes_by_actor: Vec<Vec<Note>> = of_nodes.chain(of_people).collect();
    let mut actors: Vec<&mut Actor> = nodes.iter_mut().chain(people).collect();
    for (actor, notes) in actors.iter_mut().zip(&mut notes_by_actor) {
        notes.retain(|note| moment.display.verdicts || !note.is_verdict);
        for note in notes.iter().filter(|note| !note.aria.is_empty()) {
            actor.aria = join_with_comma(&actor.aria, &note.aria);
        }
    }
    let candidates = ranked(context, &actors, &notes_by_actor);
    if !candidates.is_empty() {
        placement::place(context, &mut actors, &candidates, signs);
    }
}

fn of_node(context: &Context<'_>, node: &NodeView) -> Vec<Note> {
    let moment = context.moment;
    let conflict = conflicts::note(moment, node);
    let has_conflict = conflict.is_some();
    let mut notes = Vec::from_iter(refusals::note(moment, node));
    notes.extend(vectors::held_back(moment, node));
    notes.extend(chain::note(moment, node));
    notes.extend(conflict);
    notes.extend(storage::notes(moment, node));
    notes.extend(queues::notes(moment, node));
    notes.extend(health::notes(moment, node));
    notes.extend(timers::of_node(moment, node));
    notes.extend(groups::notes(moment, node));
    notes.extend(sessions::of_node(context, node));
    // The note on a conflict already shows the version vectors.
    if !has_conflict {
        notes.extend(vectors::note(moment, node));
    }
    // If the first leader is labelled with its role, that label already says "Old leader".
    let is_first_leader = node.id.0 == 0;
    let shows_role = moment.display.role_names && context.layout.role_name_w(node.id).is_some();
    if is_first_leader && shows_role {
        notes.retain(|note| note.subject != "deposed");
    }
    if moment.display.notes != NoteFilter::All {
        notes.retain(|note| node.up && is_shown(moment, note));
        notes.extend(groups::in_failover(context, node));
        if !node.up {
            let crashed = tr!(context: "state of a copy", "crashed");
            notes.push(Note::new("crash", Tone::Bad, &[crashed]).indicator());
        }
    }
    notes
}

fn of_client(context: &Context<'_>, client: &ClientView, handovers: &[SentHandover]) -> Vec<Note> {
    let moment = context.moment;
    let mut notes = applications::of_client(moment, client.id, handovers);
    notes.extend(sessions::of_client(moment, client));
    notes.extend(timers::of_client(context, client.id));
    notes.retain(|note| is_shown(moment, note));
    notes
}

fn is_shown(moment: &Moment<'_>, note: &Note) -> bool {
    match moment.display.notes {
        NoteFilter::All => true,
        NoteFilter::Essential => !INESSENTIAL_SUBJECTS.contains(&note.subject),
    }
}

/// All notes in one list, the most important first.
fn ranked<'a>(
    context: &Context<'_>,
    actors: &[&mut Actor],
    notes_by_actor: &'a [Vec<Note>],
) -> Vec<Candidate<'a>> {
    let mut candidates = Vec::new();
    for (owner, notes) in notes_by_actor.iter().enumerate() {
        candidates.extend(notes.iter().map(|note| Candidate { owner, note }));
    }
    sort_by_key(&mut candidates, |candidate| {
        let is_in_violation = match actors[candidate.owner].place {
            Place::Node(node) => context.focus.nodes.contains(&node),
            Place::Client(client) => context.focus.clients.contains(&client),
        };
        candidate
            .note
            .rank(is_in_violation && context.moment.display.verdicts)
    });
    candidates
}
