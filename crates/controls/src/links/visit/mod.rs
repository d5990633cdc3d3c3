//! What the page does with an address: which page or run it opens, and whether that plays.

use text::address::{Fragment, PLAYGROUND, Page, SHARED_PARTS, SitePlace, refusal};

use super::address::{Address, StorySource};

/// The story that an address means if it has parts, but no name.
const UNNAMED: &str = "double-transfer";
/// The story in which the place “Compare” runs its designs.
const COMPARED_STORY: &str = "everyone-reads-and-writes";
/// The value of `often` that asks for four real systems.
pub const REAL_SYSTEMS: &str = "designs";

/// What an address asks the page to do.
#[derive(Clone, Debug, PartialEq)]
pub struct Visit {
    /// What the browser's address should say from now on.
    pub fragment: Fragment,
    /// What opens.
    pub target: VisitTarget,
    /// Whether the run plays at once.
    pub plays: bool,
    /// What is wrong with the address. Its place opens all the same.
    pub damage: Option<String>,
}

/// What an address opens.
#[derive(Clone, Debug, PartialEq)]
pub enum VisitTarget {
    /// A page, which reads its own parts.
    Page(Page),
    /// A run.
    Run(Box<Address>),
}

impl Visit {
    /// The visit to an address.
    pub fn of(asked: &Fragment) -> Self {
        // The gallery's cards have this part. It does not stay, so a link that the visitor passes on waits for Play.
        let has_play = asked.own_parts().eq([("play", "")]);
        let mut fragment = if has_play {
            asked.with("play", "")
        } else {
            asked.clone()
        };
        if fragment.place() == SitePlace::Compare {
            fragment = fragment.named(COMPARED_STORY);
            if fragment.part("often").is_none() {
                fragment = fragment.with("often", REAL_SYSTEMS);
            }
        }
        let (target, damage) = match fragment.page() {
            Some(page) => (VisitTarget::Page(page), check_page(page, &fragment).err()),
            None => {
                let (run, damage) = run_of(&fragment);
                (VisitTarget::Run(Box::new(run)), damage)
            }
        };
        Visit {
            plays: has_play || is_opening(&fragment),
            fragment,
            target,
            damage,
        }
    }
}

/// Whether an address asks for the playground as it begins, and has no mistake to report.
pub fn is_opening(fragment: &Fragment) -> bool {
    fragment.place() == SitePlace::Playground
        && !fragment.has_own_parts()
        && fragment.shared().is_ok()
}

/// The run of an address. If that is damaged, this is its story alone, and the error.
pub fn run_of(fragment: &Fragment) -> (Address, Option<String>) {
    let (mut run, damage) = match Address::read(fragment.as_str()) {
        Ok(run) => (run, None),
        Err(why) => (
            Address::read(fragment.name()).unwrap_or_default(),
            Some(why),
        ),
    };
    if run.story == StorySource::default() {
        let name = if fragment.is_empty() {
            PLAYGROUND
        } else {
            UNNAMED
        };
        run.story = StorySource::Named(name.to_owned());
    }
    (run, damage)
}

/// Refuses a part that a page would otherwise ignore.
fn check_page(page: Page, fragment: &Fragment) -> Result<(), String> {
    fragment.shared()?;
    let own: &[&str] = match page {
        Page::Limits | Page::History => &[],
        Page::Glossary => &["q", "view"],
        // These refuse what they don't know while they read it.
        Page::Practice | Page::Write => return Ok(()),
    };
    let Some((name, value)) = fragment.own_parts().find(|(name, _)| !own.contains(name)) else {
        return Ok(());
    };
    let parts = [own, &SHARED_PARTS].concat().join(", ");
    Err(refusal(
        name,
        value,
        &format!("this page has only these parts: {parts}"),
    ))
}

#[cfg(test)]
mod tests;
