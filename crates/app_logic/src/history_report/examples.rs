//! The histories of the library's index, which an address can open.

/// A history like those that courses teach with.
pub struct Example {
    /// The name of its file, and its address after `#history=`.
    pub name: &'static str,
    /// What it shows.
    pub title: &'static str,
    /// The history.
    pub text: &'static str,
}

macro_rules! examples {
    ($($name:literal: $title:literal,)*) => {
        /// All examples.
        pub const EXAMPLES: &[Example] = &[$(Example {
            name: $name,
            title: $title,
            text: include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/../../histories/", $name, ".txt")),
        },)*];

        /// Their names alone, so that the first part of the page needs none of their texts.
        pub const EXAMPLE_NAMES: &[&str] = &[$($name,)*];
    };
}

include!(concat!(env!("OUT_DIR"), "/examples.rs"));

/// The text of the example with this name.
///
/// # Errors
/// If there is none.
pub fn example(name: &str) -> Result<&'static str, String> {
    let found = EXAMPLES.iter().find(|example| example.name == name);
    found
        .map(|example| example.text)
        .ok_or_else(|| "no example has this name. “Examples from courses” lists them.".to_owned())
}
