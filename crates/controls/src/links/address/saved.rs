//! Opens a story that somebody has saved or published, perhaps with an earlier release.

use std::sync::Arc;

use replication::run;
use replication::scenario::Scenario;
use replication::scenario::presets::{NEWEST_EDITION, Preset, without_edition};
use replication::trace::fingerprint;
use text::address::Page;
use text::language::in_english;
use text::tr;
use text_form::{Truth, best_edition, edition_of, preset_of, with_edition};

use super::{Address, LinkedMoment, Opened, Patch, StorySource, open_story};
use crate::editing::presets::holds;
use crate::store::Comparison;
use crate::writing;

/// The edition of an address that records none: that of 1.1.0, the last release that made such addresses.
const UNRECORDED_EDITION: u32 = 5;
const PRESET: &str = "/preset";
/// Longer runs take too long to compare before the page opens, so they count as different.
const COMPARED_EVENTS_MAX: u32 = 50_000;

/// A story that was opened.
pub struct SavedStory {
    /// Its runs.
    pub opened: Opened,
    /// The text that they come from. If an older edition was chosen, it names that.
    pub text: String,
    /// That edition, as `mongodb@4`, if the newest one gives another run.
    pub older_preset: Option<String>,
    /// What looks like a mistake in the text.
    pub question: Option<String>,
}

impl SavedStory {
    /// Says that an older edition was chosen, if one was.
    pub fn edition_notice(&self) -> Option<String> {
        let preset = self.older_preset.as_ref()?;
        let newest = format!("{}@{NEWEST_EDITION}", without_edition(preset));
        Some(tr!(
            "This story runs with {preset}, an older edition of its preset. Its author can write {preset} to keep it, or {newest} for the corrected one."
        ))
    }
}

impl StorySource {
    /// A text for a link, with the edition of its preset.
    pub fn of_text(text: &str) -> Self {
        StorySource::Text(with_edition(text, NEWEST_EDITION).unwrap_or_else(|| text.to_owned()))
    }
}

/// Whether only [`open_saved`] can open a story. Any other one is plain JSON, which needs much less code.
pub fn needs_open_saved(address: &Address, text: &str) -> bool {
    let mut changes = address
        .changes
        .iter()
        .chain(address.beside.iter().flatten());
    writing::is_text_form(text)
        || text.contains("preset")
        || changes.any(|(pointer, _)| pointer == PRESET)
}

/// Opens the run of an address, with the first edition in which all of its story is true. If there is none, it plays with
/// a notice.
///
/// # Errors
/// Why the first edition refuses it, if all do.
pub fn open_saved(address: &Address, text: &str) -> Result<SavedStory, String> {
    let first = InEdition::of(address, text, UNRECORDED_EDITION);
    let other = |edition| {
        let other = InEdition::of(address, text, edition);
        (other.older_preset != first.older_preset).then(|| other.open().ok())?
    };
    let mut story = best_edition(text, first.open(), Truth::True, other)?;
    if story.older_preset.is_some()
        && let Ok((newest, _)) = InEdition::of(address, text, NEWEST_EDITION).open()
        && fingerprints(&story.opened)
            .is_some_and(|older| Some(older) == fingerprints(&newest.opened))
    {
        // Exercises, puzzles and surveys also have other runs, which must stay as they were.
        let scenario = &story.opened.scenario;
        if scenario.goal.is_none() && !scenario.is_puzzle() && address.often.is_none() {
            return Ok(newest);
        }
        story.older_preset = None;
    }
    Ok(story)
}

/// The fingerprints of the one or two runs that an address shows.
fn fingerprints(opened: &Opened) -> Option<Vec<String>> {
    let beside = match &opened.beside {
        Some(Comparison::With(rival)) => Some(&rival.scenario),
        _ => None,
    };
    let of = |scenario: &Arc<Scenario>| {
        let mut run = run::open(Arc::clone(scenario), scenario.seed);
        run.look_ahead(COMPARED_EVENTS_MAX);
        run.ended().map(|_| fingerprint(run.records()))
    };
    [&opened.scenario]
        .into_iter()
        .chain(beside)
        .map(of)
        .collect()
}

/// The address at which Write shows a text.
pub fn in_editor(text: &str) -> String {
    let story = StorySource::Text(text.to_owned());
    format!(
        "{}{}",
        Page::Write.name(),
        Address {
            story,
            ..Address::default()
        }
    )
}

/// Whether a preset has been corrected since this edition of it. Most presets stay the same from one edition to the next.
fn is_outdated(edition: &str) -> bool {
    let [Ok(then), Ok(today)] = [edition, without_edition(edition)].map(Preset::named) else {
        return true;
    };
    let then = then.fields();
    // For `holds`, 2 of 3 copies are a majority. But a story may have other copies.
    let is_changed =
        |(pointer, value): &Patch| then.pointer(pointer).is_some_and(|old| old != value);
    !holds(&today, &then) || today.changes.iter().any(is_changed)
}

/// An address and its story, in which each bare name of a preset stands for one edition.
struct InEdition {
    address: Address,
    text: String,
    older_preset: Option<String>,
}

impl InEdition {
    fn of(address: &Address, text: &str, edition: u32) -> Self {
        let (mut address, mut text, mut older_preset) = (address.clone(), text.to_owned(), None);
        if edition != NEWEST_EDITION {
            if let Some(pinned) = with_edition(&text, edition)
                && let Some(name) = preset_of(&pinned)
                && is_outdated(&name)
            {
                (older_preset, text) = (Some(name), pinned);
            }
            let changes = address
                .changes
                .iter_mut()
                .chain(address.beside.iter_mut().flatten());
            for (_, name) in changes.filter(|(pointer, _)| pointer == PRESET) {
                if let Some(pinned) = name.as_str().and_then(|name| edition_of(name, edition))
                    && is_outdated(&pinned)
                {
                    (*name, older_preset) = (pinned.as_str().into(), Some(pinned));
                }
            }
        }
        InEdition {
            address,
            text,
            older_preset,
        }
    }

    fn open(&self) -> Result<(SavedStory, Truth), String> {
        let (scenario, figure) = writing::read_with_figure(&self.text)?;
        let mut opened = open_story(&self.address, scenario)?;
        if opened.at == Some(LinkedMoment::Key)
            && let Some(still) = writing::still_of(&self.text, &opened.scenario)
        {
            opened.at = Some(LinkedMoment::Time(still));
        }
        // Another edition may accept a change that this one rejects.
        let truth = if opened.problems.is_empty() {
            figure.as_ref().map_or(Truth::True, |figure| figure.truth)
        } else {
            Truth::FalseEvent
        };
        let story = SavedStory {
            opened,
            text: self.text.clone(),
            older_preset: self.older_preset.clone(),
            question: in_english(|| writing::notice(&self.text, figure.as_ref()?)),
        };
        Ok((story, truth))
    }
}
