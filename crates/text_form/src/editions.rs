//! Finds and pins the edition of the preset that a story (a scenario in the text form or in JSON) names.
//!
//! A preset holds the settings of a real system, and an edition is a numbered version of the presets. The edition is
//! recorded in the story's own text, as `mongodb@5`. So it goes wherever the text goes.
//! A story makes claims about its run, such as what a read returns. `Truth` says how many of them hold: `FalseEvent` (an event
//! does not happen), then `FalseVerdict` (all events happen, but an `expect` is not met), then `True`.

use replication::fixes::RealSystem;
use replication::scenario::presets::{NEWEST_EDITION, Preset};

use crate::parse::{self, Setting};
use crate::{Truth, resolve};

/// How many mentions of a preset's name are tried, to find the one that sets it.
const MENTIONS_MAX: usize = 200;

/// The first edition with presets by name.
const FIRST_IN_JSON: u32 = 2;
/// The first edition with the text form.
const FIRST_IN_TEXT_FORM: u32 = 3;
/// The first edition in which the text form has the keyword `preset`.
const FIRST_WITH_KEYWORD: u32 = 4;
/// The last edition in which plain PostgreSQL and MySQL came with a failover tool.
const LAST_WITH_FAILOVER_TOOL: u32 = 9;

/// Opens a story that names no edition, in the edition that makes most of the story true. `T` is the opened story.
///
/// `newest` is the result of opening it in the newest edition. `open` opens it in a given edition, and returns `None` if that
/// fails. The editions are tried from the newest to the oldest, until a result reaches the `sufficient` truth.
///
/// Nobody can have written a text for an edition that is older than its syntax. Such an edition would only hide why a line
/// is false, so it is tried only if no other one opens the text.
///
/// # Errors
/// The error of `newest`, if no edition opens the story.
pub fn best_edition<T, E>(
    text: &str,
    newest: Result<(T, Truth), E>,
    sufficient: Truth,
    open: impl Fn(u32) -> Option<(T, Truth)>,
) -> Result<T, E> {
    let mut best = newest;
    // If the preset has no automatic failover and an `expect` is not met, the story may expect the effect of a failover. Then
    // it was written for an edition in which the preset had a failover tool.
    let lacks_failover = || Some(Preset::named(&preset_of(text)?).ok()?.lacks_failover());
    if matches!(best, Ok((_, Truth::FalseVerdict)))
        && lacks_failover() == Some(true)
        && let Some((story, Truth::True)) = open(LAST_WITH_FAILOVER_TOOL)
    {
        return Ok(story);
    }
    for edition in (FIRST_IN_JSON..=NEWEST_EDITION).rev() {
        let best_truth = best.as_ref().ok().map(|(_, truth)| *truth);
        let is_sufficient = best_truth.is_some_and(|truth| truth >= sufficient);
        let predates_syntax = || edition < first_edition_with_syntax(text);
        if is_sufficient || (best.is_ok() && predates_syntax()) {
            break;
        }
        if let Some(better) = open(edition).filter(|(_, truth)| Some(*truth) > best_truth) {
            best = Ok(better);
        }
    }
    best.map(|(story, _)| story)
}

/// The edition of the first release that could read the way in which a text names its preset.
fn first_edition_with_syntax(text: &str) -> u32 {
    let Ok(statements) = parse::statements(text) else {
        return FIRST_IN_JSON;
    };
    if resolve::settings::all(&statements)
        .any(|setting| matches!(setting.value, Setting::Preset(_)))
    {
        FIRST_WITH_KEYWORD
    } else {
        FIRST_IN_TEXT_FORM
    }
}

/// The preset that a text names last, if it names one.
pub fn preset_of(text: &str) -> Option<String> {
    let in_text_form = || resolve::settings::preset_name(&parse::statements(text).ok()?);
    let in_json = RealSystem::preset_in(text.as_bytes());
    in_json.or_else(in_text_form)
}

/// Returns a name such as `mongodb@5`. `None` if `preset` has an edition already, or does not exist in this one.
pub fn preset_with_edition(preset: &str, edition: u32) -> Option<String> {
    Some(format!("{preset}@{edition}")).filter(|name| Preset::named(name).is_ok())
}

/// Returns the text with `@edition` after the name of its preset. `None` as for [`preset_with_edition`], and if it names no preset.
pub fn with_edition(text: &str, edition: u32) -> Option<String> {
    let lowercase = text.to_ascii_lowercase();
    if !lowercase.contains("preset") {
        return None;
    }
    let preset = preset_of(text)?;
    let pinned_name = preset_with_edition(&preset, edition)?;
    // The name may also stand in a title or a comment. Parsing the result tells which mention counts.
    lowercase
        .match_indices(&preset)
        .take(MENTIONS_MAX)
        .find_map(|(start, _)| {
            let (before, after) = text.split_at(start + preset.len());
            Some(format!("{before}@{edition}{after}"))
                .filter(|text| preset_of(text).as_ref() == Some(&pinned_name))
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_name_that_sets_the_preset_gets_the_edition() {
        for pinned in [
            "title Über preset mongodb\nleader A followers B, C  Preset = MongoDB@4. # mongodb",
            "leader A followers B\nset /preset = \"mysql@4\"",
            "// \"preset\": \"etcd\"\n{ title: 'etcd', preset: 'etcd@4', }",
        ] {
            assert_eq!(
                with_edition(&pinned.replace("@4", ""), 4).as_deref(),
                Some(pinned)
            );
            assert_eq!(with_edition(pinned, 5), None);
        }
        assert_eq!(with_edition("leaders A, B  preset couchdb", 2), None);
        assert_eq!(with_edition("title No preset\nleaders A, B", 4), None);
    }
}
