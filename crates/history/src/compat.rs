//! Items of released versions, for the programs that use them. Our own code uses the new names, and the crate `text`.
//!
//! They are not re-exports of `text`, because `cargo xtask semver` can't follow those into another crate.

pub use crate::ParseError as Trouble;

/// Whether a text has characters that are written from right to left, or that turn others round.
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub fn turns(text: &str) -> bool {
    text::bidi::has_rtl(text)
}

/// A sentence about two of these names that look alike, if there are such.
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub fn alike(what: &str, names: &[String]) -> Option<String> {
    text::confusables::alike(what, names)
}

/// The text, without its middle if it is longer than this.
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub fn cut(text: &str, chars: usize) -> String {
    text::phrase::cut(text, chars)
}

/// A kind of file that is no text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub struct NoText {
    /// What it is, as "a ZIP file".
    pub kind: &'static str,
    /// Whether it is packed: there may be a text in it.
    pub is_packed: bool,
}

/// The kind of a file that is no text; `None` if it may be a text.
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub fn no_text(bytes: &[u8]) -> Option<NoText> {
    let text::file_kind::NoText { kind, is_packed } = text::file_kind::no_text(bytes)?;
    Some(NoText { kind, is_packed })
}
