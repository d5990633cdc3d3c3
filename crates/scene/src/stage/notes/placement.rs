//! Chooses which of the ranked notes are shown, and finds space for each beside its owner.
//!
//! The first note that finds space is drawn in full. After it, a limited number of indicators are drawn in brief, and so is every
//! [`NoteKind::Always`]. A *note* is a small card beside its *owner*, a node or a person (client). An *indicator* is a note on
//! lasting state, such as a timer. The *stage* is the picture of nodes and clients, and a *wire* is a line between two of them.
//! `signs` is the top layer of the stage, which finds free space for labels.

use replication::primitives::ids::Place;
use replication::run::Role;
use replication::scenario::ReadPolicy;

use super::drawing;
use super::note::{Note, NoteKind};
use crate::shapes::geometry::Rect;
use crate::shapes::shape::Shape;
use crate::shapes::tone::Tone;
use crate::stage::context::Context;
use crate::stage::picture::Actor;
use crate::stage::signs::{Obstacle, Priority, SignLayer, Target};

/// A stage gets one indicator for so many square pixels. More would hide the replicas on a phone.
const AREA_PER_INDICATOR: f64 = 50_000.0;

/// The limit on different subjects whose indicators are drawn at once.
const SUBJECTS_MAX: usize = 2;

/// Notes avoid wires that may appear later only if there are at most so many pairs of ends.
const LIKELY_WIRES_MAX: usize = 25;

/// A note that may be shown.
pub(super) struct Candidate<'a> {
    /// The index of its node or person among the actors.
    pub owner: usize,
    pub note: &'a Note,
}

/// Adds the shapes of the chosen `candidates` to their owners. `actors` are the nodes, followed by the people.
pub(super) fn place(
    context: &Context<'_>,
    actors: &mut [&mut Actor],
    candidates: &[Candidate<'_>],
    signs: &mut SignLayer<'_>,
) {
    let layout = context.layout;
    avoid_likely_wires(context, actors, signs);
    let footprints: Vec<Vec<Rect>> = actors.iter().map(|actor| footprint(actor)).collect();
    let indicators_max = (layout.stage.w * layout.stage.h / AREA_PER_INDICATOR) as usize;
    // On a phone with many replicas in a row, a second note would stand below another replica than its owner.
    let is_crowded = layout.is_top_down && layout.spec.replicas > 4;
    // The owners that take no further indicator, and the subjects of the indicators so far.
    let (mut busy_owners, mut subjects) = (Vec::new(), Vec::new());
    // True until the first note has been drawn.
    let mut is_full = true;
    for &Candidate { owner, note } in candidates {
        let is_indicator = matches!(note.kind, NoteKind::Indicator | NoteKind::Transient);
        let is_within_limits = !(is_crowded && note.kind == NoteKind::Transient)
            && busy_owners.len() < indicators_max
            && !busy_owners.contains(&owner)
            && (subjects.len() < SUBJECTS_MAX || subjects.contains(&note.subject));
        let is_chosen =
            is_full || (is_indicator && is_within_limits) || note.kind == NoteKind::Always;
        if !is_chosen {
            continue;
        }
        let actor = &mut actors[owner];
        let mut anchors = footprints[owner].clone();
        // A note is not anchored to a person's screen. In a column of people, it would then seem to belong to the person above.
        if let Place::Client(client) = actor.place
            && !layout.is_top_down
        {
            let screen = layout.clients[usize::from(client.0)].screen;
            anchors.retain(|part| !screen.grown(1.0).contains_rect(*part));
        }
        let others = [&footprints[..owner], &footprints[owner + 1..]].concat();
        // A higher priority lets a note cover more. An indicator that has never changed is not worth covering a wire.
        let is_static = is_indicator && note.since_us == 0;
        let priority = if is_static && (is_full || note.tone != Tone::Warn) {
            Priority::Normal
        } else if is_full {
            Priority::High
        } else {
            Priority::Raised
        };
        let target = Target {
            anchors: &anchors,
            towards: actor.rect.centre(),
            neighbours: &others.concat(),
            priority,
        };
        let shapes = drawing::draw(note, is_full, &target, signs);
        if shapes.is_empty() {
            continue;
        }
        actor.shapes.extend(shapes);
        // A person has too little space for two notes. The second one would seem to belong to a replica.
        let is_person = owner >= layout.nodes.len();
        if !is_full || is_person {
            busy_owners.push(owner);
        }
        if is_indicator && !subjects.contains(&note.subject) {
            subjects.push(note.subject);
        }
        is_full = false;
    }
}

/// The rectangles that a note may point at: an actor's body, and what is drawn next to it.
fn footprint(actor: &Actor) -> Vec<Rect> {
    let mut parts = vec![actor.rect];
    for part in actor.shapes.iter().filter_map(Shape::bounds) {
        if !parts.iter().any(|known| known.contains_rect(part)) {
            parts.push(part);
        }
    }
    parts
}

/// Marks the wires that may appear later as obstacles, so that no note has to move when somebody reads from another replica, or
/// when replicas ask each other for votes.
fn avoid_likely_wires(context: &Context<'_>, actors: &[&mut Actor], signs: &mut SignLayer<'_>) {
    let (moment, layout) = (context.moment, context.layout);
    let (nodes, people) = actors.split_at(layout.nodes.len());
    let replicas = &nodes[..layout.spec.replicas];
    let reads_followers =
        !moment.is_leaderless() && moment.run.settings().reads != ReadPolicy::Leader;
    let may_vote = (moment.has_logs() && moment.has_fault())
        || moment.replicas().any(|node| node.role == Role::Candidate);
    for (senders, is_likely) in [(people, reads_followers), (replicas, may_vote)] {
        if !is_likely || senders.len() * replicas.len() > LIKELY_WIRES_MAX {
            continue;
        }
        for sender in senders {
            for replica in replicas {
                let (from, to) = (sender.place, replica.place);
                // Nodes sort before clients, so this takes each person's wires, and each pair of replicas once.
                if to < from
                    && moment.structure.region_of(from) == moment.structure.region_of(to)
                    && let Some(curve) = layout.route(from, to)
                {
                    signs.avoid_curve(curve, Obstacle::LikelyWire);
                }
            }
        }
    }
}
