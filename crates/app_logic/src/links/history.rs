//! The link that opens the history checker with a history (a log of reads and writes): `history?v=1&text=…&primary=1`.

use text::address::{Fragment, HISTORY_EXAMPLE, Page, param_error};

use super::address::{pack, unpack};
use crate::history_report::{EXAMPLE_NAMES, example};

/// The parameters of such a link.
pub(super) const PARTS: [&str; 3] = ["v", "text", "primary"];
/// The version that is written, and the newest that is read.
const VERSION: &str = "1";

/// The checker's input.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LinkedHistory {
    /// The history.
    pub text: String,
    /// Whether the store has one primary.
    pub has_one_primary: bool,
}

impl LinkedHistory {
    /// The link's URL fragment. A built-in example is referred to by name, and any other history is packed into the link.
    pub fn fragment(&self) -> Fragment {
        let mut names = EXAMPLE_NAMES.iter();
        let fragment = match names.find(|name| example(name) == Ok(&self.text)) {
            Some(name) => Fragment::parse(&format!("{HISTORY_EXAMPLE}{name}")),
            None if self.text.trim().is_empty() => Fragment::parse(Page::History.name()),
            None => Fragment::parse(Page::History.name())
                .with_param("v", VERSION)
                .with_param("text", &pack(&self.text)),
        };
        // An empty value leaves the parameter out.
        fragment.with_param("primary", if self.has_one_primary { "1" } else { "" })
    }

    /// The history of a link, if it has one.
    ///
    /// # Errors
    /// If a parameter is invalid. The error names the parameter, its value and what is allowed.
    pub fn read(fragment: &Fragment) -> Result<Option<Self>, String> {
        if let Some(version) = fragment.param("v").filter(|version| *version != VERSION) {
            return Err(param_error("v", version, "this site has only version 1"));
        }
        let has_one_primary = match fragment.param("primary") {
            None | Some("0") => false,
            Some("1") => true,
            Some(other) => return Err(param_error("primary", other, "allowed are 0 and 1")),
        };
        let text = match (fragment.history_example(), fragment.param("text")) {
            (_, Some(packed)) => unpack(packed).map_err(|why| param_error("text", packed, &why))?,
            (Some(name), None) => example(name)?.to_owned(),
            (None, None) => return Ok(None),
        };
        Ok(Some(LinkedHistory {
            text,
            has_one_primary,
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_of_the_first_version_opens() {
        let link = Fragment::parse(include_str!("history-v1.txt").trim());
        let expected = LinkedHistory {
            text: "P1: W(x)a R(x)b".to_owned(),
            has_one_primary: true,
        };
        assert_eq!(LinkedHistory::read(&link), Ok(Some(expected)));
    }

    #[test]
    fn a_bad_part_is_named() {
        for part in ["v=2", "text=x", "primary=yes"] {
            let why =
                LinkedHistory::read(&Fragment::parse(&format!("history?{part}"))).unwrap_err();
            assert!(why.starts_with(part), "{why}");
        }
    }
}
