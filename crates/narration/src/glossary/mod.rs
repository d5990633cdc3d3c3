//! The glossary of replication terms: their definitions, the search, and finding the terms that a text uses.
//!
//! This file does the last of these, so that the page can link each term to its definition.

mod search;
mod spelling;
mod terms;
mod translated;

use text::language::is_translating;

pub use search::FoundTerms;
pub use terms::{TERMS, Term};

impl Term {
    /// Returns the term with this `id`.
    pub fn find(id: &str) -> Option<&'static Term> {
        TERMS.iter().find(|term| term.id == id)
    }

    /// The term's name in the current language.
    pub fn translated_name(&self) -> &'static str {
        text::language::tr_in("term", self.name)
    }

    /// The synonyms and the related words.
    pub fn aliases(&self) -> impl Iterator<Item = &'static str> {
        self.synonyms.iter().chain(self.related_words).copied()
    }

    fn all_words(&self) -> impl Iterator<Item = &'static str> {
        std::iter::once(self.name).chain(self.aliases())
    }
}

/// A piece of a text: a mention of a term, or the text between mentions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextPiece<'a> {
    /// The text as it is written.
    pub text: &'a str,
    /// The term that the piece mentions, if any.
    pub term: Option<&'static Term>,
}

/// Splits `text` into pieces, marking the first mention of each term that the preceding text `before` has not mentioned.
/// If several words begin at one position, the longest counts. In a translated text, terms are found by their translated names.
pub fn mark_new_terms<'a>(before: &str, text: &'a str) -> Vec<TextPiece<'a>> {
    let names = is_translating().then(translated::TermNames::in_current_language);
    let mut mentioned = Vec::new();
    // This call only fills `mentioned`.
    split_at_terms(before, names.as_ref(), &mut mentioned);
    split_at_terms(text, names.as_ref(), &mut mentioned)
}

/// Whether a letter is of a script without spaces between its words: Thai, Lao, Burmese, Khmer, Japanese or Chinese.
pub fn is_unspaced(letter: char) -> bool {
    matches!(letter, '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{3040}'..='\u{9fff}')
}

/// Marks the terms that are not yet in `mentioned`, and adds them there. `names` is `None` for English.
fn split_at_terms<'a>(
    text: &'a str,
    names: Option<&translated::TermNames>,
    mentioned: &mut Vec<&'static Term>,
) -> Vec<TextPiece<'a>> {
    let mut pieces = Vec::new();
    let mut push = |text: &'a str, term| {
        if !text.is_empty() {
            pieces.push(TextPiece { text, term });
        }
    };
    let (mut unmarked_start, mut offset) = (0, 0);
    while let Some(character) = text[offset..].chars().next() {
        let found = match names {
            _ if is_inside_word(text, offset) => None,
            Some(names) => names.longest_at(&text[offset..]),
            None => english_term_at(&text[offset..]),
        };
        let Some((length, term)) = found else {
            offset += character.len_utf8();
            continue;
        };
        if !mentioned.contains(&term) {
            mentioned.push(term);
            push(&text[unmarked_start..offset], None);
            push(&text[offset..offset + length], Some(term));
            unmarked_start = offset + length;
        }
        offset += length;
    }
    push(&text[unmarked_start..], None);
    pieces
}

/// The longest word for a term at the start of `text`: its length in bytes, and the term.
fn english_term_at(text: &str) -> Option<(usize, &'static Term)> {
    TERMS
        .iter()
        .flat_map(|term| term.all_words().map(move |word| (word, term)))
        .filter(|(word, _)| starts_with_word(text, word))
        .map(|(word, term)| (word.len(), term))
        .max_by_key(|(length, _)| *length)
}

/// Whether a text begins with a whole word. A single letter must be in the same case.
fn starts_with_word(text: &str, word: &str) -> bool {
    let Some(head) = text.get(..word.len()) else {
        return false;
    };
    let same = match word.len() {
        1 => head == word,
        _ => head.eq_ignore_ascii_case(word),
    };
    same && !text[word.len()..].starts_with(is_word_char)
}

fn is_inside_word(text: &str, offset: usize) -> bool {
    text[..offset].ends_with(is_word_char) && text[offset..].starts_with(is_word_char)
}

fn is_word_char(character: char) -> bool {
    !is_unspaced(character) && (character.is_alphanumeric() || character == '_')
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The marked pieces of a text, each with the ID of its term.
    pub(super) fn met(text: &str) -> Vec<(&str, &str)> {
        let pieces = mark_new_terms("", text);
        let whole: String = pieces.iter().map(|piece| piece.text).collect();
        assert_eq!(whole, text);
        let terms = pieces
            .iter()
            .filter_map(|piece| Some((piece.text, piece.term?.id)));
        terms.collect()
    }

    #[test]
    fn a_term_is_marked_where_it_is_first_met() {
        assert_eq!(
            met("A leader has followers; the Leader’s log is theirs."),
            [
                ("leader", "leader"),
                ("followers", "follower"),
                ("log", "log")
            ]
        );
    }

    #[test]
    fn a_term_that_was_met_before_is_not_marked_again() {
        let pieces = mark_new_terms("A leader leads.", "The leader has a log.");
        let terms = pieces
            .iter()
            .filter_map(|piece| Some((piece.text, piece.term?.id)));
        assert_eq!(terms.collect::<Vec<_>>(), [("log", "log")]);
    }

    #[test]
    fn the_longest_word_is_taken_and_no_part_of_one() {
        assert_eq!(
            met("Replication lag"),
            [("Replication lag", "replication-lag")]
        );
        assert_eq!(met("A flag is a catalog of seeders"), []);
        assert_eq!(
            met("W + R > N, or r of n"),
            [("W", "w"), ("R", "r"), ("N", "n")]
        );
        assert_eq!(met("the read quorum R overlaps"), [("read quorum R", "r")]);
        assert_eq!(met("heard “done” late"), [("heard “done”", "acknowledged")]);
    }

    #[test]
    fn a_related_word_leads_to_a_term_and_is_no_synonym() {
        for (word, id) in [
            ("snapshot isolation", "serializability"),
            ("write skew", "serializability"),
            ("ACID", "serializability"),
            ("MVCC", "serializability"),
            ("at least once", "exactly-once"),
            ("three-phase commit", "two-phase-commit"),
            ("clock drift", "ntp"),
            ("TrueTime", "ntp"),
            ("stuck connection pool", "writes-resume"),
            ("CRAQ", "chain"),
            ("read preference", "read-concern"),
            ("partition tolerance", "cap"),
            ("BFT", "byzantine"),
            ("PBFT", "byzantine"),
            ("weak consistency", "eventual"),
            ("Paxos", "consensus"),
            ("CRDT", "merge"),
            ("majority", "quorum"),
            ("RPO", "recovery-point"),
            ("shared-disk", "shared-nothing"),
        ] {
            assert_eq!(met(word), [(word, id)]);
            assert!(!Term::find(id).unwrap().synonyms.contains(&word), "{word}");
        }
    }

    #[test]
    fn a_synonym_leads_to_its_term() {
        for (word, id) in [
            ("2PC", "two-phase-commit"),
            ("primary-backup", "single-leader"),
            ("atomic broadcast", "atomic-broadcast"),
        ] {
            assert_eq!(met(word), [(word, id)]);
            assert!(Term::find(id).unwrap().synonyms.contains(&word), "{word}");
        }
    }

    #[test]
    fn a_majority_commits_only_an_entry_of_the_leaders_own_term() {
        for id in ["raft", "commit-index"] {
            assert!(
                Term::find(id).unwrap().definition.contains("own term"),
                "{id}"
            );
        }
    }

    #[test]
    fn terms_are_in_order_and_each_word_stands_for_one() {
        let order = |term: &Term| term.name.to_lowercase();
        assert!(TERMS.is_sorted_by_key(order), "by name");
        let mut words: Vec<String> = TERMS
            .iter()
            .flat_map(|term| term.all_words())
            .map(str::to_lowercase)
            .collect();
        words.sort_unstable();
        let all = words.len();
        words.dedup();
        assert_eq!(words.len(), all);
        let mut ids: Vec<&str> = TERMS.iter().map(|term| term.id).collect();
        ids.sort_unstable();
        ids.dedup();
        assert_eq!(ids.len(), TERMS.len());
    }

    #[test]
    fn each_means_something_and_is_found_by_its_address() {
        for term in TERMS {
            assert!(
                term.definition.ends_with(['.', ')']) && term.definition.len() < 340,
                "{}",
                term.id
            );
            assert_eq!(Term::find(term.id), Some(term));
        }
    }
}
