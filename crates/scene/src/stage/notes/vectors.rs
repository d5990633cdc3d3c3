//! Vectors beside a copy: those of its values, or its own vector clock and the write that waits for it.

use replication::primitives::ids::{Held, KeyId, Place};
use replication::run::NodeView;
use text::language::joined;
use text::{tr, trn};

use super::icons::Icon;
use super::{Fate, Note, Piece};
use crate::picture::tone::Tone;
use crate::query::moment::Moment;
use crate::stage::replicas::spoken::with_comma;

/// The most siblings whose vectors are drawn.
const SIBLINGS_MAX: usize = 3;

/// Causal delivery: the oldest write that waits here, and what it waits for.
pub(super) fn held_back(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    let write = node
        .waiting
        .first()
        .filter(|_| now.has_many_leaders())?
        .write?;
    let held = now.held_back_at(node.id, write)?;
    let awaited = held.awaited?;
    let waits = match node.waiting.len() - 1 {
        0 => tr!(context: "between two writes", "waits for").to_owned(),
        more => {
            trn!(context: "between two writes", more, "and {more} more wait for", "and {more} more wait for")
        }
    };
    let first = Piece::of(now, write, Fate::Awaited);
    let stamp = held.stamp.map(|stamp| Piece::Words(now.vector(&stamp)));

    let reason = vec![Piece::Words(waits), Piece::of(now, awaited, Fate::Awaited)];
    let (write, awaited) = (now.number(write), now.number(awaited));
    let short = tr!("{write} waits for {awaited}");
    let head = [Piece::Icon(Icon::Lock), first];
    let note = Note {
        forms: vec![
            vec![head.iter().cloned().chain(stamp).collect(), reason.clone()],
            vec![head.into(), reason],
        ],
        ..Note::new("held-back", Tone::Warn, &[&short]).icon(Icon::Lock)
    };
    let came = now.recent().find(|it| {
        now.delivered(it).is_some_and(|(_, message)| {
            message.to == Place::Node(node.id) && message.carries.write == node.waiting[0].write
        })
    });
    Some(note.object().since(came).said(short))
}

/// The copy's vector clock, or else the version vectors of the key that was written last.
pub(super) fn note(now: &Moment<'_>, node: &NodeView) -> Option<Note> {
    if now.has_many_leaders() && now.options().causal_delivery {
        let clock = now.vector(&now.clock_of(node.id)?);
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
        .filter(|_| now.has_version_vectors())?;
    let line = |held: Held| Some((held.write?, now.version_vector(held.version?)?));
    let lines: Vec<_> = Moment::all_held(&node.held, &node.siblings, key)
        .filter_map(line)
        .collect();
    if lines.is_empty() || lines.len() > SIBLINGS_MAX {
        return None;
    }
    let said = lines
        .iter()
        .map(|(write, vector)| tr!(context: "a write and its version vector", "{write} is {vector}", write = now.number(*write)));
    let said = joined(&said.collect::<Vec<String>>(), &with_comma);
    let rows = lines.iter().map(|(write, vector)| {
        vec![
            Piece::of(now, *write, Fate::Kept),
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
