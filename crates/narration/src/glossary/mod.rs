//! The terms of the field: what each means, where a text uses one, and which ones a search finds.

mod search;
mod spelling;
mod terms;
mod translated;

use text::language::is_translating;

pub use search::FoundTerms;
pub use terms::{TERMS, Term};

impl Term {
    /// The term with this address.
    pub fn find(id: &str) -> Option<&'static Term> {
        TERMS.iter().find(|term| term.id == id)
    }

    /// Its name in the language in use.
    pub fn shown_name(&self) -> &'static str {
        text::language::tr_in("term", self.name)
    }

    /// All words that lead to it, except its name.
    pub fn other_words(&self) -> impl Iterator<Item = &'static str> {
        self.synonyms.iter().chain(self.found_by).copied()
    }

    fn words(&self) -> impl Iterator<Item = &'static str> {
        std::iter::once(self.name).chain(self.other_words())
    }
}

/// A piece of a text: a word for a term, or the text between such words.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextPiece<'a> {
    /// The text as it is written.
    pub text: &'a str,
    /// The term that it is a word for, if any.
    pub term: Option<&'static Term>,
}

/// Splits a text into pieces. It marks only the first use of each term, and no term that the text `before` has
/// already used. If several words begin at one place, the longest counts. In another language than English, a term is
/// found by its translated name.
pub fn marked_after<'a>(before: &str, text: &'a str) -> Vec<TextPiece<'a>> {
    let names = is_translating().then(translated::TermNames::in_use);
    let mut met = Vec::new();
    mark(before, names.as_ref(), &mut met);
    mark(text, names.as_ref(), &mut met)
}

/// Whether a letter is of a script without spaces between its words: Thai, Lao, Burmese, Khmer, Japanese or Chinese.
pub fn is_unspaced(letter: char) -> bool {
    matches!(letter, '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}' | '\u{3040}'..='\u{9fff}')
}

fn mark<'a>(
    text: &'a str,
    names: Option<&translated::TermNames>,
    met: &mut Vec<&'static Term>,
) -> Vec<TextPiece<'a>> {
    let mut pieces = Vec::new();
    let (mut plain, mut at) = (0, 0);
    while at < text.len() {
        let found = match names {
            _ if is_inside_word(text, at) => None,
            Some(names) => names.longest_at(&text[at..]),
            None => word_at(&text[at..]),
        };
        match found {
            Some((length, term)) => {
                if !met.contains(&term) {
                    met.push(term);
                    pieces.push(TextPiece {
                        text: &text[plain..at],
                        term: None,
                    });
                    pieces.push(TextPiece {
                        text: &text[at..at + length],
                        term: Some(term),
                    });
                    plain = at + length;
                }
                at += length;
            }
            None => at += text[at..].chars().next().map_or(1, char::len_utf8),
        }
    }
    pieces.push(TextPiece {
        text: &text[plain..],
        term: None,
    });
    pieces.retain(|piece| !piece.text.is_empty());
    pieces
}

/// The term at the start of a text, by its longest word, and the length of that word in bytes.
fn word_at(text: &str) -> Option<(usize, &'static Term)> {
    let words = TERMS
        .iter()
        .flat_map(|term| term.words().map(move |word| (word, term)));
    let here = words.filter(|(word, _)| begins_with(text, word));
    here.map(|(word, term)| (word.len(), term))
        .max_by_key(|(length, _)| *length)
}

/// Whether a text begins with a whole word. A single letter must be in the same case.
fn begins_with(text: &str, word: &str) -> bool {
    let Some(head) = text.get(..word.len()) else {
        return false;
    };
    let same = match word.len() {
        1 => head == word,
        _ => head.eq_ignore_ascii_case(word),
    };
    same && !text[word.len()..].starts_with(is_of_word)
}

fn is_inside_word(text: &str, at: usize) -> bool {
    text[..at].ends_with(is_of_word) && text[at..].starts_with(is_of_word)
}

fn is_of_word(character: char) -> bool {
    !is_unspaced(character) && (character.is_alphanumeric() || character == '_')
}

#[cfg(test)]
mod tests {
    use super::*;

    pub(super) fn met(text: &str) -> Vec<(&str, &str)> {
        let pieces = marked_after("", text);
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
        let pieces = marked_after("A leader leads.", "The leader has a log.");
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
            assert!(Term::find(id).unwrap().means.contains("own term"), "{id}");
        }
    }

    #[test]
    fn terms_are_in_order_and_each_word_stands_for_one() {
        let order = |term: &Term| term.name.to_lowercase();
        assert!(TERMS.is_sorted_by_key(order), "by name");
        let mut words: Vec<String> = TERMS
            .iter()
            .flat_map(|term| term.words())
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
                term.means.ends_with(['.', ')']) && term.means.len() < 340,
                "{}",
                term.id
            );
            assert_eq!(Term::find(term.id), Some(term));
        }
    }
}
