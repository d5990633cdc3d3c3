//! Text utilities that the other crates share: translation, formatting, escaping, and parsing of files and URLs.
//! It does not depend on the core.
//!
//! Numbers are printed from integers, so that they read the same on every machine and the page needs no code for floats.

#![forbid(unsafe_code)]

// The macros expand to `::text::…`, also within this crate.
extern crate self as text;

pub mod address;
pub mod bidi;
pub mod catalogue;
pub mod confusables;
pub mod escape;
pub mod file;
pub mod file_kind;
pub mod language;
pub mod lenient_json;
pub mod number;
pub mod phrase;
pub mod suggestion;
pub mod time;

pub use language::tr;
pub use text_macros::{msg, tr, trn};
