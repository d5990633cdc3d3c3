//! Parses and writes the URL fragment that identifies a run. Any static host can serve such a URL, and nothing is sent to a server.
//!
//! `#double-transfer?set=/reads/policy:leader&seed=7&at=broken&view=figure` opens the story (scenario) of that name with one
//! setting changed, under another seed, at its first violation, as an embeddable figure. `docs/addresses.md` lists all parameters.
//! A *figure* is a run that is embedded in another page, and a *knob* is its control for one setting. The *playground* generates
//! scenarios from a mode and sliders. Its *live traffic* has a card for each *promise* (consistency guarantee). The *cursor* is
//! the playback position.

mod captions;
mod changes;
mod migration;
mod normalize;
mod notation;
mod packed;
mod parameters;
mod playground;
mod print;
mod run;
mod saved;
mod selection;
mod share;
mod spelling;
mod unused;

use std::fmt;

use ::playground::Playground;
use replication::primitives::time::SimTime;
use replication::promise::Promise;
use replication::scenario::limits::INTEGER_MAX;
pub use text::address::Theme;
use text::address::{
    Fragment, PLAYGROUND, SharedParams, param_error, percent_decode, percent_encode,
};
use text::suggestion::nearest;

use crate::store::{PanelTab, RunPicture};
pub use changes::Patch;
pub(crate) use changes::{between, patched};
pub use normalize::normalize;
pub(crate) use normalize::repetitions;
pub(crate) use packed::{pack, unpack};
use parameters::PLAYGROUND_PARAMETERS;
pub use print::still_for_print;
pub(crate) use run::document_with_seed;
pub use run::{
    OpenedLink, RunChange, address_of_run, address_of_whole_run, listed_key_moment, open,
    open_story,
};
pub use saved::{SavedStory, editor_fragment, needs_full_parser, open_saved};
pub use share::{FigureHeight, ShareTexts, share_texts};
pub use unused::inactive_parts;

/// The longest address that is read, in bytes: longer than any that the page writes.
pub const MAX: usize = 1 << 20;
/// The largest number of changes in an address.
const CHANGES_MAX: usize = 200;

/// A parsed URL fragment.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Address {
    /// Where the story comes from.
    pub story: StorySource,
    /// The parameters that set up the playground.
    pub playground: Vec<(&'static str, serde_json::Value)>,
    /// The changes to the story, in this order.
    pub changes: Vec<Patch>,
    /// The seed, if it is not the story's own.
    pub seed: Option<u64>,
    /// The parameter `beside`: the changes that make the second run from this one, if two runs are shown side by side.
    pub second_run_changes: Option<Vec<Patch>>,
    /// Where the cursor starts. `None` for the start of the run.
    pub at: Option<LinkedMoment>,
    /// How much of the page is shown.
    pub view: ViewMode,
    /// Which picture shows the run.
    pub picture: RunPicture,
    /// The open tab of the panel, if the panel is open.
    pub panel: Option<PanelTab>,
    /// The knobs that a figure shows in place of the story's own: JSON pointers to settings, or names of the playground's
    /// controls.
    pub knobs: Option<Vec<String>>,
    /// The promises that get a card in live traffic, if the link's author has chosen them.
    pub lanes: Option<Vec<Promise>>,
    /// The promise whose card is selected, if the URL names one.
    pub promise: Option<Promise>,
    /// The modes and menu values that a figure offers, separated by commas. `None` for all.
    pub choices: Option<String>,
    /// The author's captions for a figure, one on each line.
    pub captions: Option<String>,
    /// The moment that a figure shows when it is printed: a time, and any changes of the scenario.
    pub print: Option<String>,
    /// When a figure begins to play.
    pub play: PlayTrigger,
    /// Light or dark, whatever the user's system says.
    pub theme: Option<Theme>,
    /// The tag of the page's language, whatever the user and the story say.
    pub language: Option<String>,
    /// The parameter `made`, which identifies the run that the link's author saw.
    pub fingerprint: Option<RunFingerprint>,
    /// The parameter `often`: the compressed table of the page Compare, if the link leads there. See [`survey`](crate::survey).
    pub compared_designs: Option<String>,
    /// The moves so far in a puzzle: see [`puzzles`](crate::puzzles).
    pub moves: Option<String>,
}

/// Where a story comes from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StorySource {
    /// From the site, by the name of its file; without a name it is the opening story.
    Named(String),
    /// From a file in the folder of the site.
    File(String),
    /// From the address itself: the scenario's text.
    Text(String),
}

/// The moment at which a link opens its run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkedMoment {
    /// At this time.
    Time(SimTime),
    /// Where the first promise is broken, or at the start if none is.
    FirstViolation,
    /// At the moment that the story's picture in the gallery shows. If none is listed for this run: where the promise that the
    /// story is about is broken, or else at the run's end.
    Key,
}

impl LinkedMoment {
    /// Reads a value of `at` in any spelling that a URL may have, such as `5s`.
    pub fn parse(text: &str) -> Option<Self> {
        parse_moment(&normalize::normalize_value("at", text.trim())?).ok()
    }
}

/// How much of the page is shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ViewMode {
    /// The whole page.
    #[default]
    Page,
    /// The run, its player and a few knobs, for somebody else's page.
    Figure,
    /// Only the run, and large.
    Lecture,
}

/// When a figure begins to play.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PlayTrigger {
    /// When somebody presses Play.
    #[default]
    Click,
    /// When the figure scrolls into view.
    Visible,
}

/// Identifies the run that a link's author saw, so that the page can tell if the link gives another run today.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RunFingerprint {
    /// The simulator's version: [`replication::run::ENGINE`].
    pub engine: u32,
    /// The first 32 bits of the trace's fingerprint at the moment of the link.
    pub trace_hash: u32,
}

impl Default for StorySource {
    fn default() -> Self {
        StorySource::Named(String::new())
    }
}

impl Address {
    /// Parses the text after the `#`.
    ///
    /// # Errors
    /// If a parameter is invalid. The error names the parameter, its value and what is allowed.
    pub fn read(fragment: &str) -> Result<Self, String> {
        let (address, problems) = Address::read_valid_parts(&Fragment::parse(fragment));
        problems.into_iter().next().map_or(Ok(address), Err)
    }

    /// Parses all valid parameters, and returns an error message for each of the others.
    pub fn read_valid_parts(fragment: &Fragment) -> (Self, Vec<String>) {
        if fragment.as_str().len() > MAX {
            return (
                Address::default(),
                vec![format!("it is longer than {MAX} characters")],
            );
        }
        let (SharedParams { theme, language }, mut problems) = fragment.shared_params();
        let name = percent_decode(fragment.name()).unwrap_or_else(|why| {
            problems.push(why);
            String::new()
        });
        let mut address = Address {
            story: StorySource::Named(name),
            theme,
            language,
            ..Address::default()
        };
        for (name, value) in fragment.route_params() {
            problems.extend(
                address
                    .read_parameter(name, value)
                    .err()
                    .map(|why| param_error(name, value, &why)),
            );
        }
        problems.extend(repetitions(fragment));
        if address.picture == RunPicture::AllModes
            && matches!(&address.story, StorySource::Named(name) if name != PLAYGROUND)
        {
            address.picture = RunPicture::Stage;
            problems.push(param_error(
                "show",
                "modes",
                "only the playground has that table; allowed are stage, diagram",
            ));
        }
        (address, problems)
    }

    /// The address of a playground.
    pub fn from_playground(value: &Playground) -> Self {
        playground::write(value)
    }

    /// Whether the address describes a [`Playground`]. Otherwise it names a story, or patches the round of releases 1.0 and 1.1.
    fn sets_up_playground(&self) -> bool {
        let is_named = self.story == StorySource::Named(PLAYGROUND.to_owned());
        let is_diff =
            (!self.changes.is_empty() || self.fingerprint.is_some()) && !self.has_named_selection();
        !self.playground.is_empty() || is_named && !is_diff
    }

    /// The playground that the address describes.
    ///
    /// # Errors
    /// If a parameter is rejected.
    pub fn to_playground(&self) -> Result<Playground, String> {
        let mut problems = Vec::new();
        let value = playground::read(self, &mut problems);
        problems.pop().map_or(Ok(value), Err)
    }

    /// The address as it is written.
    pub fn fragment(&self) -> Fragment {
        Fragment::parse(&self.to_string())
    }

    /// Parses one parameter into its field.
    fn read_parameter(&mut self, name: &str, value: &str) -> Result<(), String> {
        let text = || percent_decode(value);
        match name {
            "src" => self.story = StorySource::File(check_local_path(text()?)?),
            "story" => self.story = StorySource::Text(packed::unpack(value)?),
            "set" => parse_change(&mut self.changes, value)?,
            "beside" => {
                let mut beside = self.second_run_changes.clone().unwrap_or_default();
                if !value.is_empty() {
                    parse_change(&mut beside, value)?;
                }
                self.second_run_changes = Some(beside);
            }
            "seed" => {
                let seed = value.parse().ok().filter(|seed| *seed <= INTEGER_MAX);
                let allowed = || format!("a whole number from 0 to {INTEGER_MAX} is allowed");
                self.seed = Some(seed.ok_or_else(allowed)?);
            }
            "at" => self.at = Some(parse_moment(value)?),
            "view" => self.view = one_of(value, &VIEWS)?,
            "show" => self.picture = one_of(value, &PICTURES)?,
            "panel" => self.panel = Some(one_of(value, &TABS)?),
            "play" => self.play = one_of(value, &PLAYS)?,
            "knobs" => {
                let pointers = text()?;
                let pointers = pointers.split(',').filter(|pointer| !pointer.is_empty());
                self.knobs = Some(pointers.map(str::to_owned).collect());
            }
            "lanes" => self.lanes = Some(selection::read_lanes(&text()?)?),
            "promise" => self.promise = Some(one_of(value, &selection::LANES)?),
            "choices" => self.choices = Some(text()?),
            "captions" => self.captions = Some(text()?),
            "print" => self.print = Some(text()?),
            "made" => self.fingerprint = parse_fingerprint(value),
            // The custom element `<replica-scope>` passes these on only if it can't use them.
            "width" | "height" => return Err("only the element has a size, and there a number of pixels or a CSS size is allowed, as 560, 80vh or auto".to_owned()),
            "often" => self.compared_designs = Some(value.to_owned()),
            "moves" => self.moves = Some(value.to_owned()),
            _ => {
                let is_playground = self.story == StorySource::Named(PLAYGROUND.to_owned());
                match PLAYGROUND_PARAMETERS.into_iter().find(|part| *part == name) {
  Some(_) if self.playground.len() == CHANGES_MAX => return Err(format!("at most {CHANGES_MAX} changes are allowed")),
  Some(known) if is_playground => self.playground.push((known, notation::read(&text()?)?)),
  Some(_) => return Err("only the playground has this parameter. For a story, use set, as set=/protocol/nodes:5".to_owned()),
  None => return Err(unknown_parameter(name, is_playground)),
 }
            }
        }
        Ok(())
    }
}

fn unknown_parameter(name: &str, is_playground: bool) -> String {
    let playground_only: &[&str] = if is_playground {
        &PLAYGROUND_PARAMETERS
    } else {
        &[]
    };
    let all = [playground_only, &COMMON_PARAMETERS].concat();
    match nearest(&text::phrase::shorten(name, 40), &all) {
        Some(meant) => format!("there is no such parameter; the nearest is {meant}"),
        None => format!("there is no such parameter; allowed are {}", all.join(", ")),
    }
}

const COMMON_PARAMETERS: [&str; 21] = [
    "src", "story", "set", "seed", "beside", "at", "view", "show", "panel", "knobs", "play",
    "theme", "lang", "made", "often", "moves", "choices", "captions", "print", "lanes", "promise",
];
const VIEWS: [(&str, ViewMode); 3] = [
    ("page", ViewMode::Page),
    ("figure", ViewMode::Figure),
    ("lecture", ViewMode::Lecture),
];
const PICTURES: [(&str, RunPicture); 3] = [
    ("stage", RunPicture::Stage),
    ("diagram", RunPicture::Diagram),
    ("modes", RunPicture::AllModes),
];
const MOMENTS: [(&str, LinkedMoment); 2] = [
    ("broken", LinkedMoment::FirstViolation),
    ("key", LinkedMoment::Key),
];
const TABS: [(&str, PanelTab); 4] = [
    ("settings", PanelTab::Settings),
    ("why", PanelTab::Why),
    ("fixes", PanelTab::Fixes),
    ("often", PanelTab::Often),
];
const PLAYS: [(&str, PlayTrigger); 2] = [
    ("click", PlayTrigger::Click),
    ("seen", PlayTrigger::Visible),
];

fn one_of<T: Copy>(value: &str, all: &[(&str, T)]) -> Result<T, String> {
    let found = all.iter().find(|(name, _)| *name == value);
    let names = || all.iter().map(|(name, _)| *name).collect::<Vec<_>>();
    let found = found.ok_or_else(|| format!("allowed are {}", names().join(", ")))?;
    Ok(found.1)
}

fn name_of<T: PartialEq>(value: &T, all: &[(&'static str, T)]) -> &'static str {
    let found = all.iter().find(|(_, each)| each == value);
    found.map_or("", |(name, _)| name)
}

/// Parses a change such as `/reads/policy:leader`, and appends it.
fn parse_change(changes: &mut Vec<Patch>, value: &str) -> Result<(), String> {
    if changes.len() == CHANGES_MAX {
        return Err(format!("at most {CHANGES_MAX} changes are allowed"));
    }
    let (pointer, value) = (value.split_once(':'))
        .ok_or("a place, a colon and a value are allowed, as /reads/policy:leader")?;
    changes.push((
        percent_decode(pointer)?,
        notation::read(&percent_decode(value)?)?,
    ));
    Ok(())
}

/// Parses a time in milliseconds, or the name of a moment.
fn parse_moment(value: &str) -> Result<LinkedMoment, String> {
    if let Ok(named) = one_of(value, &MOMENTS) {
        return Ok(named);
    }
    let (whole, part) = value.split_once('.').unwrap_or((value, ""));
    let is_short = whole.len() <= 10 && part.len() <= 3;
    let digits = format!("{whole}{part:0<3}");
    let is_number = !whole.is_empty() && digits.bytes().all(|digit| digit.is_ascii_digit());
    match digits.parse() {
        Ok(us) if is_short && is_number => Ok(LinkedMoment::Time(SimTime(us))),
        _ => Err("a time in milliseconds is allowed, or the word broken or key".to_owned()),
    }
}

/// Accepts only a path within the site's folder, and none on another host.
fn check_local_path(path: String) -> Result<String, String> {
    let is_elsewhere = path.starts_with('/') || path.contains([':', '\\']) || path.is_empty();
    let goes_up = path.split('/').any(|folder| folder == "..");
    if is_elsewhere || goes_up {
        Err("a file in the folder of this site is allowed, as my-story.json".to_owned())
    } else {
        Ok(path)
    }
}

/// `None` for an invalid value, which is no reason to refuse a link.
fn parse_fingerprint(value: &str) -> Option<RunFingerprint> {
    let (engine, seen) = value.split_once('.')?;
    Some(RunFingerprint {
        engine: engine.parse().ok()?,
        trace_hash: u32::from_str_radix(seen, 16).ok()?,
    })
}

impl fmt::Display for RunFingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{:08x}", self.engine, self.trace_hash)
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut parts: Vec<(&str, String)> = Vec::new();
        match &self.story {
            StorySource::Named(name) => f.write_str(&percent_encode(name))?,
            StorySource::File(path) => parts.push(("src", percent_encode(path))),
            StorySource::Text(text) => parts.push(("story", packed::pack(text))),
        }
        parts.extend(
            self.playground
                .iter()
                .map(|(name, value)| (*name, percent_encode(&notation::write(value)))),
        );
        parts.extend(
            self.changes
                .iter()
                .map(|change| ("set", format_change(change))),
        );
        if let Some(seed) = self.seed {
            parts.push(("seed", seed.to_string()));
        }
        match self.second_run_changes.as_deref() {
            Some([]) => parts.push(("beside", String::new())),
            changes => {
                let changes = changes.into_iter().flatten();
                parts.extend(changes.map(|change| ("beside", format_change(change))));
            }
        }
        match self.at {
            Some(LinkedMoment::Time(at)) => parts.push(("at", format_ms(at))),
            Some(named) => parts.push(("at", name_of(&named, &MOMENTS).to_owned())),
            None => {}
        }
        if self.view != ViewMode::default() {
            parts.push(("view", name_of(&self.view, &VIEWS).to_owned()));
        }
        if self.picture != RunPicture::default() {
            parts.push(("show", name_of(&self.picture, &PICTURES).to_owned()));
        }
        if let Some(tab) = &self.panel {
            parts.push(("panel", name_of(tab, &TABS).to_owned()));
        }
        if let Some(knobs) = &self.knobs {
            parts.push(("knobs", percent_encode(&knobs.join(","))));
        }
        if let Some(lanes) = &self.lanes {
            parts.push(("lanes", selection::write_lanes(lanes)));
        }
        if let Some(promise) = &self.promise {
            parts.push(("promise", name_of(promise, &selection::LANES).to_owned()));
        }
        if self.play != PlayTrigger::default() {
            parts.push(("play", name_of(&self.play, &PLAYS).to_owned()));
        }
        if let Some(theme) = &self.theme {
            parts.push(("theme", theme.name().to_owned()));
        }
        if let Some(tag) = &self.language {
            parts.push(("lang", tag.clone()));
        }
        if let Some(made) = self.fingerprint {
            parts.push(("made", made.to_string()));
        }
        if let Some(often) = &self.compared_designs {
            parts.push(("often", often.clone()));
        }
        if let Some(choices) = &self.choices {
            parts.push(("choices", percent_encode(choices)));
        }
        if let Some(print) = &self.print {
            parts.push(("print", percent_encode(print)));
        }
        if let Some(captions) = &self.captions {
            parts.push(("captions", percent_encode(captions)));
        }
        if let Some(moves) = &self.moves {
            parts.push(("moves", moves.clone()));
        }
        for (index, (name, value)) in parts.iter().enumerate() {
            let mark = if index == 0 { '?' } else { '&' };
            write!(f, "{mark}{name}={value}")?;
        }
        Ok(())
    }
}

fn format_change((pointer, value): &Patch) -> String {
    let pointer = percent_encode(pointer).replace(':', "%3A");
    format!("{pointer}:{}", percent_encode(&notation::write(value)))
}

fn format_ms(at: SimTime) -> String {
    let (ms, us) = (at.0 / 1000, at.0 % 1000);
    match us {
        0 => ms.to_string(),
        us => format!("{ms}.{us:03}").trim_end_matches('0').to_owned(),
    }
}

#[cfg(test)]
mod tests;
