//! The columns of a row: those of a table, and the fields of a line of JSON.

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
    /// The record's place in the run, from 0.
    number,
    /// When it happened, in milliseconds of the run.
    ms,
    /// The number of the record that made it happen. For a message that arrives, this is its sending.
    cause,
    /// What kind of record it is.
    kind,
    /// The sentence that the page shows, if there is one. It is for people, and its words can change.
    says,
    /// The client at which it happens.
    client,
    /// The replica at which it happens.
    node,
    /// Another replica that it is about.
    other_node,
    /// The number of the record with which the client's operation began.
    operation,
    /// What the operation does: read, set, add, insert, remove or call.
    does,
    /// The kind of message.
    message,
    /// Where a message comes from, or one side of the links.
    from,
    /// Where a message goes, or the other side of the links.
    to,
    /// The key, or a list of keys that are read together.
    key,
    /// The value that is written or shown: a number, a text, or a list of a set's items.
    value,
    /// The number of the write.
    write,
    /// The number of another write, which the replica had before.
    other_write,
    /// The value's version, in the order that the protocol itself uses.
    version,
    /// Which log, from 1, if there are several.
    partition,
    /// The leader's epoch.
    epoch,
    /// The log entry, or the last one if it is about several.
    entry,
    /// How many entries or updates the message carries.
    entries,
    /// How it came out, in a few words.
    result,
    /// When the message is due. A message that will be lost has none.
    due_ms,
    /// A duration: of the message, of a link's slowdown, of a clock's lead or of a replica's lag.
    by_ms,
    /// The time of a backup, or the time since which nothing has changed.
    since_ms,
}
