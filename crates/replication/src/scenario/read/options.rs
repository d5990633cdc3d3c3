//! Reads the [`Options`]. A [`Scenario`] has no field for them, so they are read from its document when a run needs
//! them.

use serde_json::Value as Json;

use super::reader::{At, Object, Read};
use crate::primitives::time::SimTime;
use crate::scenario::{Options, Scenario};

impl Scenario {
    /// The options after every `set` of the script up to `at`.
    pub fn options(&self, at: SimTime) -> Options {
        of(&self.in_force(at))
    }

    /// The options that a run starts with.
    pub(crate) fn first_options(&self) -> Options {
        of(&self.document)
    }
}

/// The options of a document that the reader has accepted before.
fn of(document: &Json) -> Options {
    let root = At::root(document).any_object("an object");
    root.and_then(|root| read(&root))
        .unwrap_or(Options::DEFAULT)
}

/// Reads the options from a document, or from those of its parts that decide the settings.
pub(crate) fn read(root: &Object<'_>) -> Read<Options> {
    let protocol = root.at("protocol").any_object("an object")?;
    let usual = Options::DEFAULT;
    Ok(Options {
        return_siblings: protocol
            .or("return_siblings", usual.return_siblings, |at| at.boolean())?,
    })
}
