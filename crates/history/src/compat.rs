//! Names of released versions, for the programs that use them. Our own code uses the new names.

pub use text::bidi::has_rtl as turns;
pub use text::confusables::alike;
pub use text::file_kind::{NoText, no_text};
pub use text::phrase::cut;

pub use crate::ParseError as Trouble;
