//! The links of the top bar. `crates/dev/xtask` includes this file to build the same bar for the static pages.

use text::msg;

/// A link of the bar.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Link {
    /// The label, in English. Its translation has the context "page of the site".
    pub label: &'static str,
    /// A file of the site, or a URL fragment of the app.
    pub address: &'static str,
}

const fn link(label: &'static str, address: &'static str) -> Link {
    Link { label, address }
}

/// The playground. If the user has changed it in this tab, the bar links to that run instead.
pub const PLAYGROUND: Link = link(
    msg!(context: "page of the site", "Playground"),
    "#playground",
);
/// The gallery.
pub const STORIES: Link = link(msg!(context: "page of the site", "Stories"), "stories.html");
/// The lessons. On a phone, only this link is outside the menu.
pub const LEARN: Link = link(msg!(context: "page of the site", "Learn"), "learn.html");
/// The first puzzle that the user has not solved.
pub const PUZZLES: Link = link(msg!(context: "page of the site", "Puzzles"), "#puzzles");
/// Real systems under the same conditions.
pub const COMPARE: Link = link(msg!(context: "page of the site", "Compare"), "#compare");
/// The editor.
pub const WRITE: Link = link(msg!(context: "page of the site", "Write"), "#write");

/// The bar's main links, in order.
pub const PLACES: [Link; 6] = [PLAYGROUND, STORIES, LEARN, PUZZLES, COMPARE, WRITE];

/// The pages that are only in the menu.
pub const OTHERS: [Link; 5] = [
    link(msg!(context: "page of the site", "Practice"), "#practice"),
    link(
        msg!(context: "page of the site", "Judge a history"),
        "#history",
    ),
    link(msg!(context: "page of the site", "Words"), "#glossary"),
    link(
        msg!(context: "page of the site", "What is left out"),
        "#limits",
    ),
    link(msg!(context: "page of the site", "Manual"), "manual.html"),
];
