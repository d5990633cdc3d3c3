//! Whole pages.

use yew::prelude::*;

use crate::platform;

pub mod compare;
pub mod glossary;
pub mod history;
pub mod limits;
pub mod watch;

/// The address of an example of a history begins with this.
const EXAMPLE_ADDRESS: &str = "history=";

/// A page that the address can open beside the run. The run waits meanwhile.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Page {
    /// What the simulation leaves out.
    Limits,
    /// The judge of histories.
    History,
    /// What the words mean.
    Glossary,
}

impl Page {
    /// The page that the address asks for, if any.
    pub fn asked() -> Option<Self> {
        let address = platform::fragment();
        let mut pages = [Page::Limits, Page::History, Page::Glossary].into_iter();
        let is_example = address.starts_with(EXAMPLE_ADDRESS);
        pages.find(|page| address == page.name() || is_example && *page == Page::History)
    }

    /// Its heading.
    pub fn title(self) -> &'static str {
        match self {
            Page::Limits => "What this does not model",
            Page::History => "Judge a history",
            Page::Glossary => "What the words mean",
        }
    }

    /// The address of the page, which is also the id of its element.
    pub fn name(self) -> &'static str {
        match self {
            Page::Limits => "limits",
            Page::History => "history",
            Page::Glossary => "glossary",
        }
    }
}

/// The properties of a page beside the run.
#[derive(PartialEq, Properties)]
pub struct Back {
    /// The address that leads back to the run.
    pub back: String,
}
