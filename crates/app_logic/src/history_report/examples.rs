//! The built-in example histories, which a URL can open. `build.rs` lists them from `web/stories/index.json`.
//!
//! A *history* is a log of reads and writes, which the page checks against consistency guarantees.

/// A small history, like those in textbooks and courses.
pub struct Example {
    /// The file's name, which is also its URL after `#history=`.
    pub name: &'static str,
    /// What the example shows.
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

        /// Only the names, so that the page's initial download needs none of the texts.
        pub const EXAMPLE_NAMES: &[&str] = &[$($name,)*];
    };
}

// The generated file is one call of `examples!`.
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
