//! The app's top-level pages. `watch` is the root component, and shows the others.

use text::address::Page;
use text::tr;

mod back;
pub mod compare;
pub mod glossary;
pub mod history;
pub mod limits;
pub mod practice;
pub mod puzzle;
pub mod watch;
pub mod write;

/// The heading of a page.
pub fn heading(page: Page) -> &'static str {
    match page {
        Page::Limits => "What this does not model",
        Page::History => "Judge a history",
        Page::Glossary => tr!("What the words mean"),
        Page::Practice => tr!(context: "page of the site", "Practice"),
        Page::Write => "Write your own",
    }
}
