//! The router: decides which page or run a URL fragment opens, and whether that run plays at once.
//!
//! A fragment is `#route?parameters`, and an `Address` is a parsed one that names a run. A *story* is a hand-written scenario.
//! The *playground* is the first screen, which generates its own scenarios. The page Compare runs several replication setups
//! under many seeds.

use text::address::{Fragment, PLAYGROUND, Page, SHARED_PARAMS, SiteRoute, param_error};

use super::address::{Address, OpenedLink, StorySource, normalize, open, repetitions};
use super::history;

/// The story for a URL that has parameters, but names no story.
const DEFAULT_STORY: &str = "double-transfer";
/// The story whose clients and network the page Compare uses.
const COMPARED_STORY: &str = "everyone-reads-and-writes";
/// The value of the parameter `often` that fills the page Compare with four real systems.
pub const REAL_SYSTEMS: &str = "designs";

/// The result of routing a URL.
#[derive(Clone, Debug, PartialEq)]
pub struct Visit {
    /// What the browser's address should say from now on.
    pub fragment: Fragment,
    /// What opens.
    pub target: VisitTarget,
    /// Whether the run plays at once.
    pub plays: bool,
    /// An error for each bad parameter. The others apply.
    pub problems: Vec<String>,
}

/// What an address opens.
#[derive(Clone, Debug, PartialEq)]
pub enum VisitTarget {
    /// A page without a run. It parses its parameters itself.
    Page(Page),
    /// A run.
    Run(Box<Address>),
}

impl Visit {
    /// Routes a URL fragment.
    pub fn route(requested: &Fragment) -> Self {
        // The gallery's cards link with `?play`. That is removed, so a link that the user passes on waits for Play.
        let has_play = requested.route_params().eq([("play", "")]);
        let mut fragment = if has_play {
            // An empty value removes the parameter.
            requested.with_param("play", "")
        } else {
            requested.clone()
        };
        if fragment.route() == SiteRoute::Compare {
            fragment = fragment.with_name(COMPARED_STORY);
            if fragment.param("often").is_none() {
                fragment = fragment.with_param("often", REAL_SYSTEMS);
            }
        }
        let (target, problems) = match fragment.page() {
            Some(page) => (
                VisitTarget::Page(page),
                page_parameter_errors(page, &fragment),
            ),
            None => {
                let (run, problems) = read_run_address(&fragment);
                (VisitTarget::Run(Box::new(run)), problems)
            }
        };
        Visit {
            plays: has_play || is_opening(&fragment),
            fragment,
            target,
            problems,
        }
    }

    /// The address of the run. `None` if a page opens instead.
    pub fn address(&self) -> Option<Address> {
        match &self.target {
            VisitTarget::Page(_) => None,
            VisitTarget::Run(run) => Some(Address::clone(run)),
        }
    }

    /// Whether the URL has a parameter `story` or `src` that can't be read.
    pub fn has_unreadable_story(&self) -> bool {
        matches!(&self.target, VisitTarget::Run(run) if has_unreadable_story(&self.fragment, run))
    }
}

/// Opens the playground of a whole URL or of its fragment, as the page does. For the CLI.
///
/// # Errors
/// If it names something else, or if a parameter is rejected.
pub fn open_playground(url: &str) -> Result<(Address, OpenedLink), String> {
    let (site, hash) = url.split_once('#').unwrap_or((url, ""));
    let (_, query) = site.split_once('?').unwrap_or_default();
    let (_, fragment) = normalize(query, &Fragment::from_hash(hash));
    let visit = Visit::route(&fragment);
    let playground = StorySource::Named(PLAYGROUND.to_owned());
    let Some(address) = visit
        .address()
        .filter(|address| address.story == playground)
    else {
        return Err("only a URL of the playground is allowed, as #playground?mode=sync. For a story, give its name or its file".to_owned());
    };
    if let Some(problem) = visit.problems.into_iter().next() {
        return Err(problem);
    }
    let opened = open(&address, playground::OPENING)?;
    Ok((address, opened))
}

/// Whether a URL asks for the playground in its initial state, and has no mistake to report.
pub fn is_opening(fragment: &Fragment) -> bool {
    let (_, problems) = fragment.shared_params();
    fragment.route() == SiteRoute::Playground
        && !fragment.has_route_params()
        && problems.is_empty()
        && repetitions(fragment).next().is_none()
}

/// Whether `story` or `src` is given, but could not be read, so that `run` still has a story by name.
fn has_unreadable_story(fragment: &Fragment, run: &Address) -> bool {
    fragment.name().is_empty()
        && fragment.param("story").or(fragment.param("src")).is_some()
        && matches!(run.story, StorySource::Named(_))
}

/// Parses the address of a run, and fills in the default story. Also returns an error for each parameter that was skipped.
pub fn read_run_address(fragment: &Fragment) -> (Address, Vec<String>) {
    let (mut run, problems) = Address::read_valid_parts(fragment);
    if has_unreadable_story(fragment, &run) {
        run = Address::default();
    }
    if run.story == StorySource::default() {
        let name = if fragment.is_empty() {
            PLAYGROUND
        } else {
            DEFAULT_STORY
        };
        run.story = StorySource::Named(name.to_owned());
    }
    (run, problems)
}

/// An error for each parameter that a page would otherwise ignore.
fn page_parameter_errors(page: Page, fragment: &Fragment) -> Vec<String> {
    let (_, mut problems) = fragment.shared_params();
    problems.extend(repetitions(fragment));
    let known_parameters: &[&str] = match page {
        Page::Limits => &[],
        Page::History => &history::PARTS,
        Page::Glossary => &["q", "view"],
        // These refuse what they don't know while they read it.
        Page::Practice | Page::Write => return problems,
    };
    let allowed = format!(
        "this page has only these parts: {}",
        [known_parameters, &SHARED_PARAMS].concat().join(", ")
    );
    let unknown = fragment
        .route_params()
        .filter(|(name, _)| !known_parameters.contains(name));
    problems.extend(unknown.map(|(name, value)| param_error(name, value, &allowed)));
    problems
}

#[cfg(test)]
mod tests;
