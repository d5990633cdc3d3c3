//! Formats vector clocks and version vectors in textbook notation: "[Sx 2, Sy 1]".
//!
//! Each entry is a replica's name and the number of its writes that are covered. A *dot* identifies one write by the node that
//! took it and its number there. A dotted version is a dot, and the vector that its writer had `seen`.

use replication::primitives::ids::{Dot, NodeId, Vector, Version, WriteId};
use replication::trace::{DetailKind, Kind, Record};
use run_index::Moment;
use text::tr;

/// Vectors as text, with the replica names of a [`Moment`].
pub trait VectorWording {
    /// "[Sx 2, Sy 1]".
    fn vector_text(&self, vector: &Vector) -> String;

    /// Formats a dotted version vector; `None` for other versions. If the version does not replace all earlier writes of its
    /// own node, the text says so: "[Sx 3 (saw 1)]".
    fn version_vector_text(&self, version: Version) -> Option<String>;

    /// For a `Stored` record: the node, the write, and its vector clock or else its version vector.
    fn stored_vector(&self, record: &Record) -> Option<(NodeId, WriteId, String)>;
}

impl VectorWording for Moment<'_> {
    fn vector_text(&self, vector: &Vector) -> String {
        format_vector(self, vector, None)
    }

    fn version_vector_text(&self, version: Version) -> Option<String> {
        let Version::Dotted { dot, seen } = version else {
            return None;
        };
        Some(format_vector(self, &seen, Some(dot)))
    }

    fn stored_vector(&self, record: &Record) -> Option<(NodeId, WriteId, String)> {
        let Kind::Stored {
            node,
            write,
            version,
            ..
        } = record.kind
        else {
            return None;
        };
        // Details are extra facts that are attached to a trace record. `Clocked` has the vector clock of a write.
        let clock = self
            .details_of(record)
            .find_map(|detail| match detail.kind {
                DetailKind::Clocked {
                    write: clocked,
                    stamp,
                    ..
                } if clocked == write => Some(self.vector_text(&stamp)),
                _ => None,
            });
        let vector = match clock {
            Some(clock) => clock,
            None if self.has_version_vectors() => self.version_vector_text(version)?,
            None => return None,
        };
        Some((node, write, vector))
    }
}

/// Formats the non-zero entries of `seen`. A newer `dot` replaces the count of its node, and a gap between them is named.
fn format_vector(moment: &Moment<'_>, seen: &Vector, dot: Option<Dot>) -> String {
    let entries = (0..).map(NodeId).zip(seen.0).filter_map(|(node, count)| {
        let newer_dot = dot.filter(|dot| dot.node == node && dot.counter > count);
        let name = || moment.names.node(node);
        match newer_dot {
            Some(Dot { counter, .. }) if counter > count + 1 => {
                Some(tr!("{replica} {counter} (saw {count})", replica = name()))
            }
            Some(Dot { counter, .. }) => Some(format!("{} {counter}", name())),
            None => (count > 0).then(|| format!("{} {count}", name())),
        }
    });
    format!("[{}]", entries.collect::<Vec<String>>().join(", "))
}
