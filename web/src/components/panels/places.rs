//! Where the bar at the top leads. `crates/xtask` includes this file, for the pages that have no program.

/// A link of the bar.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Link {
    /// What it is called.
    pub label: &'static str,
    /// Its address: a file of the site, or what follows the address of the page with the program.
    pub address: &'static str,
}

const fn link(label: &'static str, address: &'static str) -> Link {
    Link { label, address }
}

/// If the visitor has changed the playground in this tab, the link leads to that run instead.
pub const PLAYGROUND: Link = link("Playground", "#playground");
/// The gallery. On a phone, only this link is outside the menu.
pub const STORIES: Link = link("Stories", "stories.html");
/// The lessons.
pub const LEARN: Link = link("Learn", "learn.html");
/// The first puzzle.
pub const PUZZLES: Link = link("Puzzles", "#puzzle-own-write");
/// Real systems under the same conditions.
pub const COMPARE: Link = link("Compare", "#compare");
/// The editor.
pub const WRITE: Link = link("Write", "#write");

/// The places, in their order.
pub const PLACES: [Link; 6] = [PLAYGROUND, STORIES, LEARN, PUZZLES, COMPARE, WRITE];

/// The pages that are only in the menu.
pub const OTHERS: [Link; 5] = [
    link("Practice", "#practice"),
    link("Judge a history", "#history"),
    link("Words", "#glossary"),
    link("What is left out", "#limits"),
    link("Manual", "manual.html"),
];
