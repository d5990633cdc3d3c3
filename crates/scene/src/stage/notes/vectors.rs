//! Notes with vectors: the version vectors of a replica's values or, with causal delivery, its vector clock and the write
//! that it holds back.
//!
//! A `Note` is a small card beside a node or a client. `Note::new` takes its subject (a CSS class), its colour, and its
//! *wordings*: alternative texts, the longest first. `aria` is its phrase for screen readers. Its `custom_layouts` are lists of
//! lines, and the first that fits is drawn. `held` is what a replica holds for a key: a value, its version, and the write that
//! made it. *Siblings* are concurrent values of one key that a replica keeps side by side.

use narration::{VectorWording, Wording};
use replication::primitives::ids::{Held, KeyId, Place};
use replication::run::NodeView;
use run_index::Moment;
use text::language::joined;
use text::{tr, trn};

use super::icons::Icon;
use super::note::{Element, Note, ValueState};
use crate::shapes::tone::Tone;
use crate::stage::replicas::aria_text::join_with_comma;

/// With more siblings, no vectors are drawn.
const SIBLINGS_MAX: usize = 3;

/// Causal delivery: the oldest write that waits at a replica, and the write that it waits for.
pub(super) fn held_back(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if !moment.is_multi_leader() {
        return None;
    }
    let blocked = node.waiting.first()?.write?;
    let reason = moment.held_back_at(node.id, blocked)?;
    let dependency = reason.awaited?;
    let waits_for = match node.waiting.len() - 1 {
        0 => tr!(context: "between two writes", "waits for").to_owned(),
        more => {
            trn!(context: "between two writes", more, "and {more} more wait for", "and {more} more wait for")
        }
    };
    let value = |write| Element::value(moment, write, ValueState::Pending);
    let first_line = vec![Element::Icon(Icon::Lock), value(blocked)];
    let second_line = vec![Element::Text(waits_for), value(dependency)];
    let mut with_vector = first_line.clone();
    with_vector.extend(
        reason
            .clock
            .map(|vector| Element::Text(moment.vector_text(&vector))),
    );

    let (write, awaited) = (
        moment.write_number(blocked),
        moment.write_number(dependency),
    );
    let text = tr!("{write} waits for {awaited}");
    let mut note = Note::new("held-back", Tone::Warn, &[&text]).icon(Icon::Lock);
    note.custom_layouts = vec![
        vec![with_vector, second_line.clone()],
        vec![first_line, second_line],
    ];
    let arrival = moment.recent_records().find(|record| {
        moment
            .delivered_message(record)
            .is_some_and(|(_, message)| {
                message.to == Place::Node(node.id) && message.carries.write == Some(blocked)
            })
    });
    Some(note.indicator().since(arrival).aria(text))
}

/// A replica's vector clock, or else the version vectors of the key that was written last.
pub(super) fn note(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if moment.is_multi_leader() && moment.options().causal_delivery {
        let clock = moment.vector_text(&moment.vector_clock(node.id)?);
        let long = tr!(context: "a vector clock", "has {clock}");
        let note = Note::new("vector", Tone::Muted, &[&long, &clock]);
        return Some(note.indicator().aria(tr!("its vector clock is {clock}")));
    }
    if !moment.has_version_vectors() {
        return None;
    }
    // Write IDs increase, so the highest is the newest.
    let keys = (0..).map(KeyId).zip(&node.held);
    let (key, _) = keys.max_by_key(|(_, held)| held.write)?;
    let with_vector = |held: Held| Some((held.write?, moment.version_vector_text(held.version?)?));
    let values = Moment::values_with_siblings(&node.held, &node.siblings, key);
    let siblings: Vec<_> = values.filter_map(with_vector).collect();
    if siblings.is_empty() || siblings.len() > SIBLINGS_MAX {
        return None;
    }
    // With little space, the vectors are drawn without their values, in the order in which the replica shows those.
    let (mut full_lines, mut bare_lines, mut phrases) = (Vec::new(), Vec::new(), Vec::new());
    for (write, vector) in siblings {
        let value = Element::value(moment, write, ValueState::Present);
        let write = moment.write_number(write);
        phrases.push(tr!(context: "a write and its version vector", "{write} is {vector}"));
        full_lines.push(vec![value, Element::Text(vector.clone())]);
        bare_lines.push(vec![Element::Text(vector)]);
    }
    let mut note = Note::new("vector", Tone::Muted, &[]);
    note.custom_layouts = vec![full_lines, bare_lines];
    Some(note.indicator().aria(joined(&phrases, &join_with_comma)))
}
