//! Records what a file has that is ignored: unknown fields, and operations that failed.
//!
//! The program can't know which unknown fields matter: `table` may be a part of the key, and `rc` may say that a write has
//! failed. The author of the file knows, so the report names these fields.

use super::form::Form;
use crate::json::quoted;

/// How many fields are named.
const NAMED_MAX: usize = 12;

/// The fields, columns and lines of a file that don't count.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unused {
    /// Names of fields or columns, in the order of the file.
    names: Vec<String>,
    /// How many operations were left out because they certainly did not happen.
    pub(crate) failed: usize,
    /// Whether an operation's answer is on another line than its invocation, as in Jepsen's files. Reports only cite the latter.
    pub(crate) has_answer_lines: bool,
    /// Facts about the file's format. They are kept here because [`History`](crate::History) can get no new field.
    pub(crate) form: Form,
}

impl Unused {
    /// How many operations were left out because they certainly did not happen.
    pub fn failed(&self) -> usize {
        self.failed
    }

    /// Adds a name, unless it is known or there are too many. One more than `NAMED_MAX` is kept, to know that there are more.
    pub(super) fn add(&mut self, name: &str) {
        if self.names.len() <= NAMED_MAX && self.names.iter().all(|known| known != name) {
            self.names.push(name.to_owned());
        }
    }

    /// Replaces the names with those of `other`.
    pub(super) fn take_names(&mut self, other: Unused) {
        self.names = other.names;
    }

    /// A sentence that names the ignored fields; `None` if there are none.
    pub(crate) fn sentence(&self) -> Option<String> {
        let names = self.names.iter().take(NAMED_MAX).map(|name| quoted(name));
        let names = names.collect::<Vec<_>>().join(", ");
        match self.names.len() {
            0 => None,
            1 => Some(format!("The field {names} was ignored.")),
            2..=NAMED_MAX => Some(format!("These fields were ignored: {names}.")),
            _ => Some(format!("These fields were ignored: {names}, and more.")),
        }
    }
}
