//! In a catalogue of version 1, an entry also stands for each of its sentences.

use super::file::CatalogueEntry;

/// What may follow the mark at the end of a sentence.
const CLOSING: [char; 4] = ['”', '」', ')', '）'];

/// The texts that the entries stand for, besides their own.
pub(super) fn implied(entries: &[CatalogueEntry]) -> Vec<CatalogueEntry> {
    let mut implied = Vec::new();
    for entry in entries {
        let (english, translation) = (split(&entry.english), split(&entry.forms[0]));
        if english.len() > 1 && english.len() == translation.len() {
            implied.extend(english.into_iter().zip(translation));
        }
    }
    let entry = |(english, translation): (&str, &str)| CatalogueEntry {
        context: String::new(),
        english: english.to_owned(),
        forms: vec![translation.to_owned()],
    };
    implied.into_iter().map(entry).collect()
}

/// Where each sentence of a text begins, in bytes.
fn starts(text: &str) -> Vec<usize> {
    let mut starts = vec![0];
    let mut is_quoted = false;
    for (at, next) in text.char_indices() {
        let before = &text[..at];
        if !next.is_whitespace() && !CLOSING.contains(&next) && !is_quoted {
            let words = before.trim_end();
            let is_apart = words.len() < before.len() && !next.is_lowercase();
            // A question in quotation marks is a value or a name, and the sentence goes on.
            let has_stop = words.ends_with(['.', '?', '!']) || words.ends_with(".)");
            if is_apart && has_stop || is_closed(words) || before.ends_with('\n') {
                starts.push(at);
            }
        }
        is_quoted = next == '“' || is_quoted && next != '”';
    }
    starts
}

/// The sentences of a text, without the spaces between them.
fn split(text: &str) -> Vec<&str> {
    let starts = starts(text);
    let ends = starts.iter().copied().skip(1).chain([text.len()]);
    let sentences = starts.iter().zip(ends);
    sentences
        .map(|(start, end)| text[*start..end].trim())
        .collect()
}

/// Whether a text ends with a mark that no space follows.
fn is_closed(text: &str) -> bool {
    let text = text.strip_suffix('）').unwrap_or(text);
    text.ends_with(['。', '！', '？'])
}
