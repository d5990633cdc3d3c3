//! Supports catalogues of format version 1, in which one entry also translates similar texts.
//!
//! A *catalogue* has the translations for one language. An entry also *implies* a translation for:
//! - each of its sentences;
//! - its text with or without a capital letter, and with or without a full stop;
//! - its text after a placeholder, if it is a single word ("{} entries") or begins with punctuation.

use super::file::CatalogueEntry;
use crate::language::{capitalised, in_english, uncapitalised};

/// What may follow the mark at the end of a sentence.
const CLOSING_MARKS: [char; 4] = ['”', '」', ')', '）'];

/// Returns the entries that `entries` imply.
pub(super) fn implied_entries(entries: &[CatalogueEntry]) -> Vec<CatalogueEntry> {
    // Pairs of an English text and its translation.
    let mut texts: Vec<(&str, &str)> = (entries.iter())
        .filter_map(|entry| Some((entry.english.as_str(), entry.forms.first()?.as_str())))
        .filter(|(_, translation)| !translation.is_empty())
        .collect();
    for (english, translation) in texts.clone() {
        let (english, translation) = (split_sentences(english), split_sentences(translation));
        if english.len() > 1 && english.len() == translation.len() {
            texts.extend(english.into_iter().zip(translation));
        }
    }
    // The translation of "{1}." shows the language's full stop.
    let stop = (texts.iter())
        .find(|(english, _)| *english == "{1}.")
        .map_or(".", |(_, translation)| {
            translation.trim_start_matches("{1}")
        });
    let mut implied = Vec::new();
    let mut add = |english: String, translation: String| {
        implied.push(CatalogueEntry {
            context: String::new(),
            english,
            forms: vec![translation],
        });
    };
    for &(english, translation) in &texts {
        add(english.to_owned(), translation.to_owned());
    }
    for (english, translation) in texts {
        // The full stop is removed if there is one, and added otherwise.
        let (toggled_english, toggled_translation) = match english.strip_suffix('.') {
            Some(without_stop) => (
                without_stop.to_owned(),
                translation.trim_end_matches(stop).to_owned(),
            ),
            None => (format!("{english}."), format!("{translation}{stop}")),
        };
        for (english, translation) in [
            (english, translation),
            (&toggled_english, &toggled_translation),
        ] {
            // Another language may be active while this catalogue is read. `in_english` switches translation off for these
            // helpers.
            in_english(|| {
                add(capitalised(english), capitalised(translation));
                add(uncapitalised(english), uncapitalised(translation));
            });
        }
        if english.starts_with([',', ':', ';']) {
            add(format!("{{}}{english}"), format!("{{}}{translation}"));
        } else if !english.contains(' ') {
            add(format!("{{}} {english}"), format!("{{}} {translation}"));
        }
    }
    implied
}

/// Where each sentence of a text begins, in bytes.
fn sentence_starts(text: &str) -> Vec<usize> {
    let mut starts = vec![0];
    let mut is_quoted = false;
    for (offset, next) in text.char_indices() {
        let before = &text[..offset];
        if !next.is_whitespace() && !CLOSING_MARKS.contains(&next) && !is_quoted {
            let trimmed = before.trim_end();
            let may_begin_sentence = trimmed.len() < before.len() && !next.is_lowercase();
            // A stop before a closing quotation mark does not count: it ends a quoted value or name, and the sentence goes on.
            let has_stop = trimmed.ends_with(['.', '?', '!']) || trimmed.ends_with(".)");
            if (may_begin_sentence && has_stop)
                || ends_with_cjk_stop(trimmed)
                || before.ends_with('\n')
            {
                starts.push(offset);
            }
        }
        match next {
            '“' => is_quoted = true,
            '”' => is_quoted = false,
            _ => {}
        }
    }
    starts
}

/// The sentences of a text, without the spaces between them.
fn split_sentences(text: &str) -> Vec<&str> {
    let starts = sentence_starts(text);
    let ends = starts.iter().copied().skip(1).chain([text.len()]);
    let sentences = starts.iter().zip(ends);
    sentences
        .map(|(start, end)| text[*start..end].trim())
        .collect()
}

/// Whether a text ends with a Chinese full stop, question mark or exclamation mark, which no space follows.
fn ends_with_cjk_stop(text: &str) -> bool {
    let text = text.strip_suffix('）').unwrap_or(text);
    text.ends_with(['。', '！', '？'])
}
