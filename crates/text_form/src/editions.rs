//! The edition of the preset that a story names, in the text form or in JSON.
//!
//! An edition is recorded in the story's own text, as `mongodb@5`. So it goes wherever the text goes.

use replication::fixes::RealSystem;
use replication::scenario::presets::{NEWEST_EDITION, Preset};

use crate::{plot, syntax};

/// How many mentions of a preset's name are tried, to find the one that sets it.
const MENTIONS_MAX: usize = 200;

/// All editions, the newest first. The first release had no presets by name.
pub fn editions() -> impl Iterator<Item = u32> {
    (2..=NEWEST_EDITION).rev()
}

/// The preset that a text names last, if it names one. Its scenario has only the settings.
pub fn preset_of(text: &str) -> Option<String> {
    let in_text_form = || plot::settings::preset_name(&syntax::statements(text).ok()?);
    RealSystem::preset_in(text.as_bytes()).or_else(in_text_form)
}

/// The name of a preset with this edition. `None` if it has an edition already, or if there is no such one.
pub fn edition_of(preset: &str, edition: u32) -> Option<String> {
    Some(format!("{preset}@{edition}")).filter(|name| Preset::named(name).is_ok())
}

/// The text with this edition after the name of its preset, and otherwise as it is. `None` as for [`edition_of`], and if it
/// names no preset.
pub fn with_edition(text: &str, edition: u32) -> Option<String> {
    let lower = Some(text.to_ascii_lowercase()).filter(|lower| lower.contains("preset"))?;
    let bare = preset_of(text)?;
    let wanted = edition_of(&bare, edition)?;
    // The name may also stand in a title or a comment. The readers know best which mention counts.
    lower
        .match_indices(&bare)
        .take(MENTIONS_MAX)
        .find_map(|(start, _)| {
            let (before, after) = text.split_at(start + bare.len());
            Some(format!("{before}@{edition}{after}"))
                .filter(|text| preset_of(text).as_ref() == Some(&wanted))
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
