//! Up to version 1.2.0, stories called their replicas L, F1 and F2. A translation of such a sentence also stands for today's.

use super::file::CatalogueEntry;
use crate::language::STORY;

/// The entry under today's English, if it is a story's sentence with such a name. Version 1 has no contexts.
pub(super) fn entry(old: &CatalogueEntry) -> Option<CatalogueEntry> {
    if !["", STORY].contains(&&*old.context) || !old.english.ends_with('.') {
        return None;
    }
    let mut english = String::new();
    for piece in old
        .english
        .split_inclusive(|it: char| !it.is_alphanumeric())
    {
        let word = piece.trim_end_matches(|it: char| !it.is_alphanumeric());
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
