//! Finds the texts of a catalogue from which an English sentence was made.
//!
//! What stands in a placeholder is a text of the catalogue again, or else a name or a value. Of all ways to read a
//! sentence, the cheapest counts: it leaves the fewest English words, and needs the fewest texts.

use std::collections::BTreeMap;

use super::catalogue::Catalogue;
use super::pattern::Pattern;
use super::sentences;

/// How many gaps are tried for one sentence. After that, it stays English.
const STEPS_MAX: u32 = 100_000;
/// How deep texts may stand in each other.
const DEPTH_MAX: u32 = 24;
/// How many words a name or a value has at most, if only a space parts it from a text.
const NAME_WORDS_MAX: usize = 3;
/// The cost of a word that stays English.
const LEFT: usize = 10_000;
/// The cost of a word with a capital letter that is no name of the story. It may be the first word of a text.
const UNKNOWN_NAME: usize = 200;
/// The cost of a text of the catalogue.
const TEXT: usize = 10;
/// The cost of two texts with only a space between them.
const SIDE_BY_SIDE: usize = 30;
/// The cost of a punctuation mark in a placeholder. More likely, it ends the text that has the placeholder.
const CLAUSE: usize = 15;

const UNITS: [&str; 2] = ["s", "ms"];

/// One way to read a part of a sentence.
#[derive(Clone)]
struct Reading {
    text: String,
    cost: usize,
    /// Whether it is from the catalogue, and not a name or a value.
    is_known: bool,
}

pub(super) struct Search<'a> {
    catalogue: &'a Catalogue,
    /// The patterns whose words are all in the sentence.
    patterns: Vec<&'a Pattern>,
    /// The best reading of each part that was tried.
    tried: BTreeMap<&'a str, Option<Reading>>,
    steps: u32,
    depth: u32,
    /// Whether the whole text has several sentences. Then only a text with several can be its own.
    is_several: bool,
}

impl<'a> Search<'a> {
    /// The translation of a sentence, or of several that are one text of the catalogue.
    pub fn translate(catalogue: &'a Catalogue, text: &'a str) -> Option<String> {
        // The first letter of a text may have another case in the sentence.
        let has = |words: &String| text.contains(words.get(1..).unwrap_or(words));
        if let Some(name) = catalogue.names.get(text) {
            return Some(name.clone());
        }
        let is_several = sentences::starts(text).len() > 1;
        let patterns = catalogue.patterns.iter();
        let mut search = Search {
            catalogue,
            patterns: patterns.filter(|it| it.words.iter().all(has)).collect(),
            tried: BTreeMap::new(),
            steps: 0,
            depth: 0,
            is_several,
        };
        let best = search.best(text).filter(|_| search.steps <= STEPS_MAX)?;
        // A few words may be names in small letters. More of them show that this is another sentence.
        (3 * (best.cost / LEFT) <= text.split(' ').count() + 1).then_some(best.text)
    }

    fn best(&mut self, text: &'a str) -> Option<Reading> {
        if let Some(known) = self.tried.get(text) {
            return known.clone();
        }
        // No text stands in itself.
        self.tried.insert(text, None);
        let mut best = self.plain(text);
        if best.is_none() && self.depth < DEPTH_MAX {
            self.depth += 1;
            for place in 0..self.patterns.len() {
                let pattern = self.patterns[place];
                let (first, last) = (&pattern.words[0], &pattern.words[pattern.words.len() - 1]);
                let Some(head) = text.get(..first.len()).filter(|_| text.ends_with(last)) else {
                    continue;
                };
                let is_several = self.is_several && self.depth == 1;
                if head.eq_ignore_ascii_case(first) && pattern.is_several == is_several {
                    let mut found = None;
                    self.fill(pattern, text, first.len(), &mut Vec::new(), &mut found);
                    if let Some(mut found) = found {
                        if head != first {
                            found.text = cased_like(text, &found.text);
                        }
                        keep_cheaper(&mut best, found);
                    }
                }
            }
            self.depth -= 1;
        }
        self.tried.insert(text, best.clone());
        best
    }

    /// A text without placeholders, whatever the case of its first letter is.
    fn plain(&self, text: &str) -> Option<Reading> {
        let plain = &self.catalogue.plain;
        let other_case = || {
            let other = if text.starts_with(char::is_uppercase) {
                "a"
            } else {
                "A"
            };
            Some(cased_like(text, plain.get(&cased_like(other, text))?))
        };
        Some(Reading {
            text: plain.get(text).cloned().or_else(other_case)?,
            cost: TEXT,
            is_known: true,
        })
    }

    /// Tries each end of the gap that begins at `from`, and goes on with the next gap.
    fn fill(
        &mut self,
        pattern: &Pattern,
        text: &'a str,
        from: usize,
        gaps: &mut Vec<Reading>,
        best: &mut Option<Reading>,
    ) {
        let Some(after) = pattern.words.get(gaps.len() + 1) else {
            if let Some(reading) = filled(pattern, gaps) {
                keep_cheaper(best, reading);
            }
            return;
        };
        if is_in_a_word(text, from) {
            return;
        }
        let is_last = gaps.len() + 2 == pattern.words.len();
        let last_end = text.len().saturating_sub(after.len());
        let first_end = if is_last { last_end.max(from) } else { from };
        // Of two gaps side by side, the first one gets as much as it can.
        for end in (first_end..=last_end).rev() {
            let fits = text.get(end..).is_some_and(|rest| rest.starts_with(after));
            let is_cut = || is_in_a_word(text, end) || after == " " && is_unit(text, end);
            if !fits || is_cut() || self.steps > STEPS_MAX {
                continue;
            }
            let is_long = |part: &str| part.matches(' ').nth(NAME_WORDS_MAX - 1).is_some();
            if pattern.is_side_by_side() && !is_last && is_long(&text[..end]) {
                continue;
            }
            if pattern.is_side_by_side()
                && gaps.iter().any(|it| it.is_known)
                && is_long(&text[from..])
            {
                return;
            }
            self.steps += 1;
            let is_quoted = text[..from].ends_with('“') && text[end..].starts_with('”');
            // A gap right after another one holds a clause, or nothing.
            let is_suffix = !gaps.is_empty() && pattern.words[gaps.len()].is_empty() && from < end;
            let is_clause = |gap: &Reading| gap.is_known && text[from..end].trim().contains(' ');
            let gap = self.gap(&text[from..end], is_quoted, pattern.weight);
            if let Some(gap) = gap.filter(|gap| !is_suffix || is_clause(gap)) {
                gaps.push(gap);
                self.fill(pattern, text, end + after.len(), gaps, best);
                gaps.pop();
            }
        }
    }

    /// What stands in a placeholder of a text that has so many words.
    fn gap(&mut self, text: &'a str, is_quoted: bool, weight: usize) -> Option<Reading> {
        let words = text.trim();
        let around = |words: &str, cost: usize, is_known: bool| Reading {
            text: text.replacen(text.trim(), words, 1),
            cost: cost + usize::from(text != text.trim()),
            is_known,
        };
        if let Some(name) = self.catalogue.names.get(words) {
            return Some(around(name, 0, name != words));
        }
        if is_quoted && !text.contains(['“', '”']) {
            let known = self.plain(words);
            return Some(around(
                known.as_ref().map_or(words, |it| &it.text),
                0,
                known.is_some(),
            ));
        }
        if self.is_several && sentences::starts(words).len() > 1 {
            return None;
        }
        let count = |mark: u8| words.bytes().filter(|byte| *byte == mark).count();
        let is_whole = words.matches('“').count() == words.matches('”').count()
            && count(b'(') == count(b')')
            && !words.ends_with([',', ':', ';']);
        if !is_whole {
            return self.plain(words).map(|it| around(&it.text, it.cost, true));
        }
        let has_letters = words.bytes().any(|byte| byte.is_ascii_alphabetic());
        let known = has_letters.then(|| self.best(words)).flatten();
        // The more words a text has of its own, the less likely is a long one in its placeholder.
        let marks = count(b',') + count(b':') + count(b';') + 3 * usize::from(words.ends_with('.'));
        let length = count(b' ').min(12) * weight.min(3) + marks * CLAUSE * weight.min(1);
        let left = english_words(words);
        let is_capital =
            |word: &&str| word.starts_with(char::is_uppercase) && word.contains(char::is_lowercase);
        let unknown = UNKNOWN_NAME * words.split(' ').filter(is_capital).count();
        let is_name = left <= weight.min(2) && !words.starts_with([',', ':', ';']);
        match known {
            Some(known) if !is_name || known.cost < (left + 1) * LEFT => {
                Some(around(&known.text, known.cost + length, true))
            }
            _ => is_name.then(|| {
                around(
                    words,
                    left * LEFT + unknown + length + 4 * marks * CLAUSE,
                    false,
                )
            }),
        }
    }
}

/// A pattern with its gaps, unless they have too many English words for it.
fn filled(pattern: &Pattern, gaps: &[Reading]) -> Option<Reading> {
    let known = gaps.iter().filter(|gap| gap.is_known).count();
    let kept = gaps.iter().filter(|gap| !gap.is_known);
    let left: usize = kept.map(|gap| gap.cost / LEFT).sum();
    let is_joined = pattern.weight > 0 || known > 0;
    let texts: Vec<String> = gaps.iter().map(|gap| gap.text.clone()).collect();
    (is_joined && left <= pattern.weight).then(|| Reading {
        text: pattern.filled(&texts),
        cost: gaps.iter().map(|gap| gap.cost).sum::<usize>()
            + if pattern.is_side_by_side() {
                SIDE_BY_SIDE
            } else {
                TEXT
            },
        is_known: true,
    })
}

fn keep_cheaper(best: &mut Option<Reading>, other: Reading) {
    if best.as_ref().is_none_or(|best| other.cost < best.cost) {
        *best = Some(other);
    }
}

/// How many words of a text are in small letters, and are neither units nor in quotation marks.
fn english_words(text: &str) -> usize {
    let unquoted = text.split(['“', '”']).step_by(2);
    let words = unquoted.flat_map(|text| text.split([' ', '(', ')', ',', '.', ':', ';']));
    let is_english = |word: &&str| word.starts_with(|it: char| it.is_ascii_lowercase());
    let words = words.filter(is_english);
    words.filter(|word| !UNITS.contains(word)).count()
}

fn is_in_a_word(text: &str, at: usize) -> bool {
    text[..at].ends_with(char::is_alphanumeric) && text[at..].starts_with(char::is_alphanumeric)
}

/// Whether the unit of a number follows.
fn is_unit(text: &str, at: usize) -> bool {
    let next = text[at..].split(|it: char| !it.is_alphanumeric()).nth(1);
    next.is_some_and(|word| UNITS.contains(&word))
}

/// `text` with its first letter in the case of the first letter of `model`.
fn cased_like(model: &str, text: &str) -> String {
    let mut rest = text.chars();
    let Some(first) = rest.next() else {
        return String::new();
    };
    match model.starts_with(char::is_uppercase) {
        true => first.to_uppercase().chain(rest).collect(),
        false => first.to_lowercase().chain(rest).collect(),
    }
}
