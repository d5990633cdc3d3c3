//! Opens a story that somebody has saved or published, perhaps with an earlier release.

use replication::scenario::presets::{NEWEST_EDITION, Preset, without_edition};
use text::address::Page;
use text::language::in_english;
use text::tr;
use text_form::{edition_of, editions, preset_of, with_edition};

use super::{Address, LinkedMoment, Opened, StorySource, open_story};
use crate::editing::presets::holds;
use crate::writing;

/// The edition of an address that records none: that of 1.1.0, the last release that made such addresses.
const UNRECORDED_EDITION: u32 = 5;
const PRESET: &str = "/preset";

/// A story that was opened.
pub struct SavedStory {
    /// Its runs.
    pub opened: Opened,
    /// The text that they come from. If an older edition was chosen, it names that.
    pub text: String,
    /// That edition, as `mongodb@4`.
    pub older_preset: Option<String>,
    /// What looks like a mistake in the text.
    pub question: Option<String>,
}

impl SavedStory {
    /// Says that an older edition was chosen, if one was.
    pub fn edition_notice(&self) -> Option<String> {
        let preset = self.older_preset.as_ref()?;
        Some(tr!(
            "This story runs with {preset}, an older edition of its preset. The preset has been corrected since."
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

/// Opens the run of an address, with the first edition in which all of its story is true. If there is none, an `expect` need
/// not be met.
///
/// # Errors
/// Why the first edition refuses it, if all do.
pub fn open_saved(address: &Address, text: &str) -> Result<SavedStory, String> {
    let first = InEdition::of(address, text, UNRECORDED_EDITION);
    let others = editions().filter(|edition| *edition != UNRECORDED_EDITION);
    let mut best = first.open();
    for edition in others {
        if matches!(best, Ok((_, true))) {
            break;
        }
        let other = InEdition::of(address, text, edition);
        if other.older_preset != first.older_preset
            && let Ok((story, is_true)) = other.open()
            && (is_true || best.is_err())
        {
            best = Ok((story, is_true));
        }
    }
    best.map(|(story, _)| story)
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
    let both = [edition, without_edition(edition)].map(Preset::named);
    !matches!(both, [Ok(then), Ok(today)] if holds(&today, &then.fields()))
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

    /// The story, and whether each `expect` line of it is met.
    fn open(&self) -> Result<(SavedStory, bool), String> {
        let (scenario, figure) = writing::read_with_figure(&self.text)?;
        let mut opened = open_story(&self.address, scenario)?;
        if self.address.at == Some(LinkedMoment::Key)
            && let Some(still) = writing::still_of(&self.text, &opened.scenario)
        {
            opened.at = Some(LinkedMoment::Time(still));
        }
        let story = SavedStory {
            opened,
            text: self.text.clone(),
            older_preset: self.older_preset.clone(),
            question: in_english(|| writing::question(&self.text)),
        };
        Ok((story, figure.is_none_or(|figure| figure.unmet.is_none())))
    }
}
