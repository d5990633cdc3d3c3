//! In a catalogue of version 1, an entry also stands for texts that are like it: each of its sentences, the same with
//! another first letter or full stop, a noun after a count, and a clause after what it goes on from.

use super::file::CatalogueEntry;
use crate::language::{capital, in_english, uncapitalised};

/// What may follow the mark at the end of a sentence.
const CLOSING: [char; 4] = ['”', '」', ')', '）'];

/// The texts that the entries stand for, besides their own.
pub(super) fn implied(entries: &[CatalogueEntry]) -> Vec<CatalogueEntry> {
    let own = entries
        .iter()
        .filter_map(|it| Some((&*it.english, &**it.forms.first()?)));
    let mut texts = Vec::from_iter(own.filter(|(_, translation)| !translation.is_empty()));
    for (english, translation) in texts.clone() {
        let (english, translation) = (split(english), split(translation));
        if english.len() > 1 && english.len() == translation.len() {
            texts.extend(english.into_iter().zip(translation));
        }
    }
    let stop = texts.iter().find(|(english, _)| *english == "{1}.");
    let stop = stop.map_or(".", |(_, it)| it.trim_start_matches("{1}"));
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
        let other_end = match english.strip_suffix('.') {
            Some(open) => [open, translation.trim_end_matches(stop)].map(str::to_owned),
            None => [format!("{english}."), format!("{translation}{stop}")],
        };
        for [english, translation] in [[english, translation], [&other_end[0], &other_end[1]]] {
            // Another language may be in use while this one is read.
            in_english(|| {
                add(capital(english), capital(translation));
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
