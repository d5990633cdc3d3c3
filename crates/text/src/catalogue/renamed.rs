//! Keeps old translations of stories (example scenarios) working. Up to version 1.2.0, stories called their replicas L, F1 and F2.
//! A translation of such a sentence also serves for the one with "the leader", "Follower 1" and "Follower 2".

use super::file::CatalogueEntry;
use crate::language::STORY_CONTEXT;

/// Returns a copy of the entry with the current names in its English text, if it is a story's sentence with an old name.
/// The empty context counts too, because format version 1 has no contexts.
pub(super) fn with_current_names(old: &CatalogueEntry) -> Option<CatalogueEntry> {
    if !["", STORY_CONTEXT].contains(&&*old.context) || !old.english.ends_with('.') {
        return None;
    }
    let mut english = String::new();
    // Each piece is a word and the separator after it.
    for piece in old
        .english
        .split_inclusive(|character: char| !character.is_alphanumeric())
    {
        let word = piece.trim_end_matches(|character: char| !character.is_alphanumeric());
        english += match word {
            "L" if english.is_empty() || english.ends_with(". ") => "The leader",
            "L" => "the leader",
            "F1" => "Follower 1",
            "F2" => "Follower 2",
            _ => word,
        };
        english += &piece[word.len()..];
    }
    (english != old.english).then(|| CatalogueEntry {
        english,
        ..old.clone()
    })
}
