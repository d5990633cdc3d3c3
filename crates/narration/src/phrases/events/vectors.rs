//! Sentences for trace records in runs with vector clocks or version vectors: a stored write or a read with its vector,
//! and a write that a replica holds back until those that it depends on have arrived.
//! A *record* is one event in the trace of a simulated run. `tr!` translates and formats a text.
//! A `Saw` record is the result of a read. In a sentence, "#3" is the number of a write.

use replication::trace::{Kind, Record};
use run_index::Moment;
use text::language::sentences;
use text::tr;

use super::clients;
use crate::vectors::VectorWording;
use crate::wording::Wording;

/// Returns `None` if the record involves neither a vector nor a held-back write.
pub(super) fn describe(moment: &Moment<'_>, record: &Record) -> Option<String> {
    match record.kind {
        Kind::Stored { newest: true, .. } => {
            let (node, write, vector) = moment.stored_vector(record)?;
            let (name, value) = (moment.names.node(node), moment.result_label(write));
            // The sentence is built from the inside out, to "Oslo stored #3: " followed by the value and its vector.
            let value = tr!("{value} {vector}");
            let number = tr!("{number}: {value}", number = write.0);
            Some(tr!("{name} stored #{number}."))
        }
        Kind::Saw { held, .. } if moment.has_version_vectors() => {
            let vector = moment.version_vector_text(held.version?)?;
            let seen = clients::describe(moment, &record.kind)?;
            Some(sentences(&[seen, tr!("Its version is {vector}.")]))
        }
        Kind::Delivered => {
            let held = moment.held_back_by(record)?;
            let (name, write) = (
                moment.names.node(held.node),
                moment.write_number(held.write),
            );
            let awaited = held.awaited.map(|write| moment.write_number(write));
            let awaited = awaited.unwrap_or_else(|| tr!("an earlier write").to_owned());
            // A write that its leader has not accepted yet has no vector clock.
            Some(match held.clock {
                Some(write_clock) => tr!(
                    "{name} holds back {write}: it waits for {awaited}.",
                    write = format!("{write} {}", moment.vector_text(&write_clock))
                ),
                None => tr!(
                    "{name} does not take {write} yet: it waits for {awaited}, which the writer knows."
                ),
            })
        }
        _ => None,
    }
}
