//! Vector clocks and version vectors, as courses write them: "[Sx 2, Sy 1]".

use replication::primitives::ids::{Dot, NodeId, Vector, Version, WriteId};
use replication::trace::{DetailKind, Kind, Record};
use run_index::Moment;
use text::tr;

/// Vectors as text, with the replica names of a [`Moment`].
pub trait VectorWording {
    /// "[Sx 2, Sy 1]".
    fn vector_text(&self, vector: &Vector) -> String;

    /// The same for a dotted version. If it does not replace all earlier writes of its own node, it says so:
    /// "[Sx 3 (saw 1)]".
    fn version_vector_text(&self, version: Version) -> Option<String>;

    /// The write that a record stores, with its vector clock or else its version vector.
    fn stored_vector(&self, record: &Record) -> Option<(NodeId, WriteId, String)>;
}

impl VectorWording for Moment<'_> {
    fn vector_text(&self, vector: &Vector) -> String {
        counters(self, vector, None)
    }

    fn version_vector_text(&self, version: Version) -> Option<String> {
        let Version::Dotted { dot, seen } = version else {
            return None;
        };
        Some(counters(self, &seen, Some(dot)))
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
        let stamp = self
            .details_of(record)
            .find_map(|detail| match detail.kind {
                DetailKind::Clocked {
                    write: of, stamp, ..
                } if of == write => Some(self.vector_text(&stamp)),
                _ => None,
            });
        let of_version = || {
            self.version_vector_text(version)
                .filter(|_| self.has_version_vectors())
        };
        Some((node, write, stamp.or_else(of_version)?))
    }
}

fn counters(moment: &Moment<'_>, seen: &Vector, dot: Option<Dot>) -> String {
    let each = (0..).map(NodeId).zip(seen.0).filter_map(|(node, count)| {
        let own = dot.filter(|dot| dot.node == node && dot.counter > count);
        let name = || moment.names.node(node);
        match own {
            Some(Dot { counter, .. }) if counter > count + 1 => {
                Some(tr!("{replica} {counter} (saw {count})", replica = name()))
            }
            Some(Dot { counter, .. }) => Some(format!("{} {counter}", name())),
            None => (count > 0).then(|| format!("{} {count}", name())),
        }
    });
    format!("[{}]", each.collect::<Vec<String>>().join(", "))
}
