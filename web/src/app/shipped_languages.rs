//! The languages that the bar offers. `crates/xtask` includes this file, for the pages that have no program.

/// The language in which everything is written: its tag and its own name.
pub const ORIGINAL: (&str, &str) = ("en", "English");

/// The other languages.
pub const TRANSLATED: [(&str, &str); 2] = [("es", "Español"), ("zh", "中文")];

/// The heading above those.
pub const TRANSLATED_BY: &str = text::msg!("Translated by a model");
