//! Vectors beside a copy: those of its values, or its own vector clock and the write that waits for it.

use narration::{VectorWording, Wording};
use replication::primitives::ids::{Held, KeyId, Place};
use replication::run::NodeView;
use run_index::Moment;
use text::language::joined;
use text::{tr, trn};

use super::icons::Icon;
use super::{Fate, Note, Piece};
use crate::shapes::tone::Tone;
use crate::stage::replicas::spoken::with_comma;

/// The most siblings whose vectors are drawn.
const SIBLINGS_MAX: usize = 3;

/// Causal delivery: the oldest write that waits here, and what it waits for.
pub(super) fn held_back(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let write = node
        .waiting
        .first()
        .filter(|_| moment.is_multi_leader())?
        .write?;
    let held = moment.held_back_at(node.id, write)?;
    let awaited = held.awaited?;
    let waits = match node.waiting.len() - 1 {
        0 => tr!(context: "between two writes", "waits for").to_owned(),
        more => {
            trn!(context: "between two writes", more, "and {more} more wait for", "and {more} more wait for")
        }
    };
    let first = Piece::of(moment, write, Fate::Awaited);
    let stamp = held
        .stamp
        .map(|stamp| Piece::Words(moment.vector_text(&stamp)));

    let reason = vec![
        Piece::Words(waits),
        Piece::of(moment, awaited, Fate::Awaited),
    ];
    let (write, awaited) = (moment.write_number(write), moment.write_number(awaited));
    let short = tr!("{write} waits for {awaited}");
    let head = [Piece::Icon(Icon::Lock), first];
    let note = Note {
        forms: vec![
            vec![head.iter().cloned().chain(stamp).collect(), reason.clone()],
            vec![head.into(), reason],
        ],
        ..Note::new("held-back", Tone::Warn, &[&short]).icon(Icon::Lock)
    };
    let came = moment.recent_records().find(|it| {
        moment.delivered(it).is_some_and(|(_, message)| {
            message.to == Place::Node(node.id) && message.carries.write == node.waiting[0].write
        })
    });
    Some(note.object().since(came).said(short))
}

/// The copy's vector clock, or else the version vectors of the key that was written last.
pub(super) fn note(moment: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if moment.is_multi_leader() && moment.options().causal_delivery {
        let clock = moment.vector_text(&moment.clock_of(node.id)?);
        let note = Note::new(
            "vector",
            Tone::Muted,
            &[&tr!(context: "a vector clock", "has {clock}"), &clock],
        );
        return Some(note.object().said(tr!("its vector clock is {clock}")));
    }
    let keys = (0..).map(KeyId).zip(&node.held);
    let (key, _) = keys
        .max_by_key(|(_, held)| held.write)
        .filter(|_| moment.has_version_vectors())?;
    let line = |held: Held| Some((held.write?, moment.version_vector_text(held.version?)?));
    let lines: Vec<_> = Moment::values_with_siblings(&node.held, &node.siblings, key)
        .filter_map(line)
        .collect();
    if lines.is_empty() || lines.len() > SIBLINGS_MAX {
        return None;
    }
    let said = lines
        .iter()
        .map(|(write, vector)| tr!(context: "a write and its version vector", "{write} is {vector}", write = moment.write_number(*write)));
    let said = joined(&said.collect::<Vec<String>>(), &with_comma);
    let rows = lines.iter().map(|(write, vector)| {
        vec![
            Piece::of(moment, *write, Fate::Kept),
            Piece::Words(vector.clone()),
        ]
    });
    // The vectors alone are in the order of the values on the copy.
    let bare = lines
        .iter()
        .map(|(_, vector)| vec![Piece::Words(vector.clone())]);
    let note = Note {
        forms: vec![rows.collect(), bare.collect()],
        ..Note::new("vector", Tone::Muted, &[])
    };
    Some(note.object().said(said))
}
