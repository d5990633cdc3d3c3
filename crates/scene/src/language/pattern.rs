//! A text of a catalogue that has placeholders, with its translation.

use super::sentences;

/// English words with gaps, and what they become.
#[derive(Debug)]
pub(super) struct Pattern {
    /// What stands before each gap, and after the last one.
    pub words: Vec<String>,
    /// How many English words that is. Without any, the pattern only joins texts, as `{1}: {2}` does.
    pub weight: usize,
    /// Whether it has several sentences.
    pub is_several: bool,
    /// What stands around the gaps of the translation.
    becomes: Vec<String>,
    /// For each gap of the translation, the English gap that fills it.
    order: Vec<usize>,
}

impl Pattern {
    /// # Errors
    /// The name of a placeholder that only the translation has.
    pub fn new<'t>(english: &str, translation: &'t str) -> Result<Self, &'t str> {
        let (words, names) = parts(english);
        let (becomes, used) = parts(translation);
        let place = |name: &'t str| names.iter().position(|each| *each == name).ok_or(name);
        let is_word = |word: &&str| word.contains(|it: char| it.is_ascii_alphabetic());
        let all = words.iter().flat_map(|words| words.split(' '));
        Ok(Pattern {
            weight: all.filter(is_word).count(),
            order: used.into_iter().map(place).collect::<Result<_, _>>()?,
            is_several: sentences::starts(english).len() > 1,
            words,
            becomes,
        })
    }

    /// Whether only a space stands between its gaps.
    pub fn is_side_by_side(&self) -> bool {
        self.words.iter().all(|words| words.trim().is_empty())
    }

    /// The translation, with these texts in the gaps. Braces in them stay as they are.
    pub fn filled(&self, gaps: &[String]) -> String {
        let mut text = self.becomes[0].clone();
        for (gap, words) in self.order.iter().zip(&self.becomes[1..]) {
            text += &gaps[*gap];
            text += words;
        }
        text
    }
}

/// What stands around the placeholders of a text, and their names.
pub(super) fn parts(text: &str) -> (Vec<String>, Vec<&str>) {
    let mut pieces = text.split('{');
    let mut words = vec![pieces.next().unwrap_or_default().to_owned()];
    let mut names = Vec::new();
    for piece in pieces {
        match (piece.split_once('}'), words.last_mut()) {
            (Some((name, after)), _) => {
                names.push(name);
                words.push(after.to_owned());
            }
            (None, Some(last)) => last.extend(["{", piece]),
            (None, None) => {}
        }
    }
    (words, names)
}
