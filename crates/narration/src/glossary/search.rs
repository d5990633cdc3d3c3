//! Searches the glossary. Case, hyphens, quotes, accents and plurals make no difference.
//!
//! A *stem* is a word in lower case and in the singular. The *key* of a phrase is its stems, joined: "Read-Repairs" has the key
//! "readrepair".

use text::language::is_translating;
use text::{tr, trn};

use super::spelling::{fold_letter, key, stems};
use super::{TERMS, Term};

/// The result of a search.
#[derive(Debug, PartialEq, Eq)]
pub struct FoundTerms {
    /// The term that has exactly the query as its name or as an alias.
    pub exact_match: Option<&'static Term>,
    /// The other matches: first those in the name, then those in an alias, and last those in the definition.
    pub others: Vec<&'static Term>,
}

impl Term {
    /// Returns the term that has exactly this word as its name, as a synonym, or as a related word.
    pub fn find_by_word(word: &str) -> Option<&'static Term> {
        let wanted = key(word);
        TERMS
            .iter()
            .find(|term| term.all_words().any(|word| key(word) == wanted))
    }
}

impl FoundTerms {
    /// Searches in English and in the current language. A query without words finds all terms, sorted by translated name.
    pub fn search(query: &str) -> Self {
        let mut all = Vec::from_iter(TERMS);
        if is_translating() {
            all.sort_by_cached_key(|term| {
                String::from_iter(term.translated_name().chars().map(fold_letter))
            });
        }
        let query_stems = stems(query);
        if query_stems.is_empty() {
            return FoundTerms {
                exact_match: None,
                others: all,
            };
        }
        let has_translated_name =
            |term: &&Term| key(term.translated_name()) == query_stems.concat();
        let exact_match =
            Term::find_by_word(query).or_else(|| TERMS.iter().find(has_translated_name));
        let stem_matches = |stem: &str, wanted: &str| {
            if wanted.is_ascii() {
                // Without an exact match, the visitor may not have typed the whole word yet.
                stem == wanted || exact_match.is_none() && stem.starts_with(wanted)
            } else {
                // Chinese has no spaces between its words.
                stem.contains(wanted)
            }
        };
        let has_query = |text: &str| {
            let text_stems = stems(text);
            (query_stems.iter())
                .all(|wanted| text_stems.iter().any(|stem| stem_matches(stem, wanted)))
        };
        let entry_has_query =
            |name: &str, definition: &str| has_query(&format!("{} {}", name, definition));
        let (mut in_name, mut in_alias, mut in_definition) = (Vec::new(), Vec::new(), Vec::new());
        for term in all.into_iter().filter(|term| Some(*term) != exact_match) {
            if has_query(term.name) || has_query(term.translated_name()) {
                in_name.push(term);
            } else if term.aliases().any(has_query) {
                in_alias.push(term);
            } else if entry_has_query(term.name, term.definition)
                || (is_translating()
                    && entry_has_query(term.translated_name(), tr(term.definition)))
            {
                in_definition.push(term);
            }
        }
        FoundTerms {
            exact_match,
            others: [in_name, in_alias, in_definition].concat(),
        }
    }

    /// Says in a sentence how many terms were found.
    pub fn describe_count(&self) -> String {
        match self.others.len() + usize::from(self.exact_match.is_some()) {
            0 => tr!("No entry has this word. Try a shorter word, or another one.").to_owned(),
            count => trn!(count, "One entry was found.", "{count} entries were found."),
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use text::catalogue::Catalogue;

    fn ids(query: &str) -> (Option<&'static str>, Vec<&'static str>) {
        let FoundTerms {
            exact_match,
            others,
        } = FoundTerms::search(query);
        let others = others.iter().map(|term| term.id);
        (exact_match.map(|term| term.id), others.collect())
    }

    #[test]
    fn each_word_of_a_term_calls_that_term() {
        for term in TERMS {
            for word in term.all_words() {
                assert_eq!(Term::find_by_word(word), Some(term), "{word}");
            }
        }
    }

    #[test]
    fn a_word_is_answered_however_it_is_written() {
        for (query, id) in [
            ("W", "w"),
            ("r", "r"),
            (" N ", "n"),
            ("Read-Repairs", "read-repair"),
            ("monotonic read", "monotonic-reads"),
            ("replication topologies", "topology"),
            ("tradeoffs", "trade-off"),
            ("fail over", "failover"),
            ("Brewer's theorem", "cap"),
            ("says \"done\"", "acknowledged"),
            ("“quorum”", "quorum"),
            ("primary", "leader"),
            ("primary backup", "single-leader"),
            ("elections", "leader-election"),
            ("Raft term", "epoch"),
            ("lag budget", "bounded-staleness"),
        ] {
            let (answer, others) = ids(query);
            assert_eq!(answer, Some(id), "{query}");
            assert!(!others.contains(&id), "{query}");
        }
    }

    #[test]
    fn names_come_before_other_words_and_these_before_definitions() {
        let (answer, others) = ids("clock");
        assert_eq!(answer, None);
        let place = |id| others.iter().position(|other| *other == id).expect(id);
        assert!(place("vector-clock") < place("ntp") && place("ntp") < place("lease"));
        assert_eq!(ids("term").1[0], "epoch");
    }

    #[test]
    fn the_start_of_a_word_is_enough_unless_it_is_a_term_itself() {
        assert_eq!(ids("tombs"), (None, vec!["tombstone"]));
        let (_, others) = ids("W");
        assert!(others.contains(&"rowa") && !others.contains(&"witness"));
    }

    #[test]
    fn it_says_how_many_it_found_and_finds_all_without_a_word() {
        let said = |query| FoundTerms::search(query).describe_count();
        assert!(said("zebra").starts_with("No entry"));
        assert_eq!(said("tombstones"), "One entry was found.");
        assert_eq!(said(" ?"), format!("{} entries were found.", TERMS.len()));
        assert_eq!(Term::find_by_word(""), None);
    }

    #[test]
    fn a_name_is_also_found_as_it_is_shown() {
        let texts = json!({ "leader": "líder", "replication lag": "复制延迟" });
        let file = json!({ "version": 1, "texts": texts }).to_string();
        text::language::set_translations(Box::leak(Box::new(
            Catalogue::parse(file.as_bytes()).unwrap(),
        )));
        assert_eq!(ids("Lider").0, Some("leader"));
        assert_eq!(ids("leader").0, Some("leader"));
        assert_eq!(ids("复制延迟").0, Some("replication-lag"));
        assert_eq!(ids("延迟"), (None, vec!["replication-lag"]));
    }
}
