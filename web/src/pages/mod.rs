//! Whole pages.

use text::tr;
use yew::prelude::*;

use crate::platform;

pub mod compare;
pub mod glossary;
pub mod history;
pub mod limits;
pub mod practice;
pub mod puzzle;
pub mod watch;
pub mod write;

/// The address of an example of a history begins with this.
pub const EXAMPLE_ADDRESS: &str = "history=";

/// A page that the address can open beside the run. The run waits meanwhile.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Page {
    /// What the simulation leaves out.
    Limits,
    /// The judge of histories.
    History,
    /// What the words mean.
    Glossary,
    /// Questions without end.
    Practice,
    /// A text, and its run.
    Write,
}

impl Page {
    /// The page that the address asks for, if any.
    pub fn asked() -> Option<Self> {
        let address = platform::fragment();
        // A link to the editor can bring a text along.
        let name = if address.starts_with("write?") {
            "write"
        } else if address.starts_with("practice?") {
            "practice"
        } else if address.starts_with("glossary?") {
            "glossary"
        } else if address.starts_with(EXAMPLE_ADDRESS) {
            "history"
        } else {
            &address
        };
        let mut pages = [
            Page::Limits,
            Page::History,
            Page::Glossary,
            Page::Practice,
            Page::Write,
        ]
        .into_iter();
        pages.find(|page| name == page.name())
    }

    /// Its heading.
    pub fn title(self) -> &'static str {
        match self {
            Page::Limits => "What this does not model",
            Page::History => "Judge a history",
            Page::Glossary => tr!("What the words mean"),
            Page::Practice => tr!(context: "page of the site", "Practice"),
            Page::Write => "Write your own",
        }
    }

    /// The address of the page, which is also the id of its element.
    pub fn name(self) -> &'static str {
        match self {
            Page::Limits => "limits",
            Page::History => "history",
            Page::Glossary => "glossary",
            Page::Practice => "practice",
            Page::Write => "write",
        }
    }
}

/// The properties of a page beside the run.
#[derive(PartialEq, Properties)]
pub struct Back {
    /// The address that leads back to the run.
    pub back: String,
}
