//! Opens a story that somebody has saved or published, perhaps with an earlier release.
//!
//! A story can name a *preset*, which is the settings of a real system. Presets have numbered *editions*, as in `mongodb@4`.
//! If the story names no edition and fails with the newest, older ones are tried.
//! A story's text states events and expected verdicts, and `Truth` says how much of that its run confirms: from `FalseEvent`,
//! over `FalseVerdict` (only an expected verdict is wrong), to `True`.

use replication::scenario::presets::{NEWEST_EDITION, without_edition};
use text::address::Page;
use text::language::in_english;
use text::tr;
use text_form::{Truth, best_edition, preset_of, preset_with_edition, with_edition};

use super::{Address, LinkedMoment, OpenedLink, StorySource, open_story};
use crate::writing;

const PRESET_POINTER: &str = "/preset";

/// A story that was opened.
pub struct SavedStory {
    /// The run, and what else the URL sets up.
    pub opened: OpenedLink,
    /// The story's text. If an older edition was chosen, the text names it.
    pub text: String,
    /// The chosen edition, as `mongodb@4`, if the newest one refuses the story.
    pub older_preset: Option<String>,
    /// A warning about what looks like a mistake in the text.
    pub warning: Option<String>,
    /// Whether the warning is due to a corrected preset: the story expects a verdict that an older edition gave.
    pub is_corrected: bool,
}

impl SavedStory {
    /// The notice that an older edition was chosen, if one was.
    pub fn edition_notice(&self) -> Option<String> {
        let preset = self.older_preset.as_ref()?;
        let newest = format!("{}@{NEWEST_EDITION}", without_edition(preset));
        Some(tr!(
            "This story runs with {preset}, an older edition of its preset. Its author can write {preset} to keep it, or {newest} for the corrected one."
        ))
    }
}

impl StorySource {
    /// Embeds a story's text in a link, and pins its preset to the newest edition.
    pub fn from_text(text: &str) -> Self {
        StorySource::Text(with_edition(text, NEWEST_EDITION).unwrap_or_else(|| text.to_owned()))
    }
}

/// Whether a story needs [`open_saved`], because it is in the text form or may name a preset. Any other story is plain JSON, which
/// much less code can open.
pub fn needs_full_parser(address: &Address, text: &str) -> bool {
    let mut changes = address
        .changes
        .iter()
        .chain(address.second_run_changes.iter().flatten());
    writing::is_text_form(text)
        || text.contains("preset")
        || changes.any(|(pointer, _)| pointer == PRESET_POINTER)
}

/// Opens the run of an address. A preset without an edition is the newest, unless only an older one accepts the story and makes
/// its events true.
///
/// # Errors
/// Why the newest edition refuses it, if all do.
pub fn open_saved(address: &Address, text: &str) -> Result<SavedStory, String> {
    let newest = PinnedStory::new(address, text, NEWEST_EDITION).open();
    let open_older = |edition| {
        let pinned = PinnedStory::new(address, text, edition);
        if pinned.older_preset.is_some() {
            pinned.open().ok()
        } else {
            None
        }
    };
    let has_false_verdict = matches!(newest, Ok((_, Truth::FalseVerdict)));
    let good_enough = Truth::FalseVerdict;
    let mut story = best_edition(text, newest, good_enough, open_older)?;
    story.is_corrected = has_false_verdict
        && (1..NEWEST_EDITION)
            .filter_map(open_older)
            .any(|(_, truth)| truth == Truth::True);
    Ok(story)
}

/// The URL fragment that opens a text in the editor (the page Write).
pub fn editor_fragment(text: &str) -> String {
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

/// An address and its story's text, in which each preset without an edition is pinned to a given one.
struct PinnedStory {
    address: Address,
    text: String,
    older_preset: Option<String>,
}

impl PinnedStory {
    fn new(address: &Address, text: &str, edition: u32) -> Self {
        let (mut address, mut text, mut older_preset) = (address.clone(), text.to_owned(), None);
        if edition != NEWEST_EDITION {
            if let Some(pinned) = with_edition(&text, edition)
                && let Some(name) = preset_of(&pinned)
            {
                (older_preset, text) = (Some(name), pinned);
            }
            let changes = address
                .changes
                .iter_mut()
                .chain(address.second_run_changes.iter_mut().flatten());
            for (_, name) in changes.filter(|(pointer, _)| pointer == PRESET_POINTER) {
                if let Some(pinned) = name
                    .as_str()
                    .and_then(|name| preset_with_edition(name, edition))
                {
                    (*name, older_preset) = (pinned.as_str().into(), Some(pinned));
                }
            }
        }
        PinnedStory {
            address,
            text,
            older_preset,
        }
    }

    /// Opens the story, and returns how much of what its text claims is true of its run.
    fn open(&self) -> Result<(SavedStory, Truth), String> {
        let (scenario, compiled) = writing::read_with_figure(&self.text)?;
        let mut opened = open_story(&self.address, scenario)?;
        if opened.at == Some(LinkedMoment::Key)
            && let Some(still) = writing::still_time(&self.text, &opened.scenario)
        {
            opened.at = Some(LinkedMoment::Time(still));
        }
        // Another edition may accept a change that this one rejects.
        let truth = if opened.problems.is_empty() {
            compiled
                .as_ref()
                .map_or(Truth::True, |compiled| compiled.truth)
        } else {
            Truth::FalseEvent
        };
        let story = SavedStory {
            opened,
            text: self.text.clone(),
            older_preset: self.older_preset.clone(),
            is_corrected: false,
            warning: in_english(|| writing::notice(&self.text, compiled.as_ref()?)),
        };
        Ok((story, truth))
    }
}
