//! `Row`: one trace record in exported form. Its fields are the columns of the CSV, and the fields of a line of JSON.

use replication::primitives::ids::Place;
use serde_json::Value as Json;

/// Makes [`Row`] and its list of columns from one list of names.
macro_rules! columns {
    ($(#[doc = $meaning:literal] $name:ident,)*) => {
        /// What one record says. A cell that does not apply is `null`.
        #[derive(Clone, Debug, Default, PartialEq)]
        pub struct Row {
            /// The replica or client at which it happens. If a message is lost, nobody notices, so there is no place.
            pub place: Option<Place>,
            $(#[doc = $meaning] pub $name: Json,)*
        }

        impl Row {
            /// The names of the columns, in order.
            pub const COLUMNS: &[&str] = &[$(stringify!($name)),*];

            /// Each name, with its meaning for `docs/reference/trace.md`.
            pub const MEANINGS: &[(&str, &str)] = &[$((stringify!($name), $meaning)),*];

            /// All cells, in the order of the columns.
            pub fn cells(&self) -> impl Iterator<Item = (&'static str, &Json)> {
                [$((stringify!($name), &self.$name)),*].into_iter()
            }
        }
    };
}

columns! {
    /// Zero-based record index.
    number,
    /// Simulated time in milliseconds.
    ms,
    /// Index of the causing record; for a delivery, the send.
    cause,
    /// Record kind.
    kind,
    /// Human-readable description, which may change between releases.
    says,
    /// Client where the event occurs.
    client,
    /// Replica where the event occurs.
    node,
    /// Other replica involved.
    other_node,
    /// Index of the operation's `invoked` record.
    operation,
    /// Operation type: read, set, add, insert, remove or call.
    does,
    /// Message kind.
    message,
    /// Sender, or one side of the affected links.
    from,
    /// Receiver, or the other side.
    to,
    /// Key, or list of keys read together.
    key,
    /// Number, string, or list of set elements.
    value,
    /// Write ID.
    write,
    /// ID of the write the replica held before.
    other_write,
    /// The value's version, in the protocol's own ordering.
    version,
    /// One-based partition, if there are several.
    partition,
    /// The leader's epoch.
    epoch,
    /// Log index; the last of a batch.
    entry,
    /// Number of entries or updates in the message.
    entries,
    /// Short description of the outcome.
    result,
    /// Scheduled delivery time; absent if the message will be lost.
    due_ms,
    /// Message delay, link slowdown, clock offset or replica lag.
    by_ms,
    /// Time of the backup, or of the last change.
    since_ms,
}
