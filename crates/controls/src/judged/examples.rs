//! The histories in the folder `histories`, which an address can open.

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
            text: include_str!(concat!("../../../../histories/", $name, ".txt")),
        },)*];
    };
}

examples! {
    "overlapping-writes": "Reads during a write",
    "new-then-old": "First the new value, then the old one",
    "either-order": "Two writes in either order",
    "readers-disagree": "Two readers disagree",
    "stale-read": "A stale read",
    "slow-read": "A slow read",
    "compare-and-set": "Compare-and-set",
    "appends": "Two appends",
    "appends-swapped": "Two appends change places",
    "one-order": "Sequential",
    "two-orders": "Causal, but not sequential",
    "effect-before-cause": "An effect before its cause",
}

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
