//! The languages in the language menu. `crates/dev/xtask` includes this file to build the same menu for the static pages.

/// The source language, as `(language tag, native name)`.
pub const SOURCE_LANGUAGE: (&str, &str) = ("en", "English");

/// The translations, each as `(language tag, native name)`.
pub const TRANSLATIONS: [(&str, &str); 2] = [("es", "Español"), ("zh", "中文")];

/// The menu's heading above the translations.
pub const TRANSLATIONS_HEADING: &str = text::msg!("Translated by a model");
