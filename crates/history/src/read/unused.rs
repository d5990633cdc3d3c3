//! The fields of a file that don't count.
//!
//! No list of names can tell which of them matter: `table` may be a part of the key, and `rc` may say that a write has
//! failed. The author of the file can, so all of them are named beside the verdicts.

use crate::json::quoted;

/// How many fields are named.
const NAMED_MAX: usize = 12;

/// Names of fields or columns that don't count, in the order of the file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Unused(Vec<String>);

impl Unused {
    /// Adds a name, unless it is known or there are too many.
    pub(super) fn add(&mut self, name: &str) {
        if self.0.len() <= NAMED_MAX && self.0.iter().all(|known| known != name) {
            self.0.push(name.to_owned());
        }
    }

    /// A sentence that names them; `None` if there are none.
    pub(crate) fn said(&self) -> Option<String> {
        let names = self.0.iter().take(NAMED_MAX).map(|name| quoted(name));
        let names = names.collect::<Vec<_>>().join(", ");
        match self.0.len() {
            0 => None,
            1 => Some(format!("The field {names} was ignored.")),
            2..=NAMED_MAX => Some(format!("These fields were ignored: {names}.")),
            _ => Some(format!("These fields were ignored: {names}, and more.")),
        }
    }
}
