//! The search in the glossary. Case, hyphens, quotes, accents and plurals make no difference to it.

use text::language::is_translating;
use text::{tr, trn};

use super::spelling::{key, plain, stems};
use super::{TERMS, Term};

/// What a search finds.
#[derive(Debug, PartialEq, Eq)]
pub struct FoundTerms {
    /// The term that has exactly the word that was asked for.
    pub answer: Option<&'static Term>,
    /// The other terms that have it: first in their name, then in their other words, and last in their definition.
    pub others: Vec<&'static Term>,
}

impl Term {
    /// The term that has exactly this word as its name, as a synonym, or among the words that lead to it.
    pub fn called(word: &str) -> Option<&'static Term> {
        let word = key(word);
        let is_it = |own: &str| key(own) == word;
        TERMS.iter().find(|term| term.words().any(is_it))
    }
}

impl FoundTerms {
    /// Searches in English, and in the language in use. A query without words finds all terms, in the order of their shown names.
    pub fn of(query: &str) -> Self {
        let mut all = Vec::from_iter(TERMS);
        if is_translating() {
            all.sort_by_cached_key(|term| String::from_iter(term.shown_name().chars().map(plain)));
        }
        let asked = stems(query);
        if asked.is_empty() {
            let (answer, others) = (None, all);
            return FoundTerms { answer, others };
        }

        let is_shown_so = |term: &&Term| key(term.shown_name()) == asked.concat();
        let answer = Term::called(query).or_else(|| TERMS.iter().find(is_shown_so));
        // Without an answer, the visitor may not have typed the whole word yet. Chinese has no spaces between its words.
        let fits = |word: &str, asked: &str| {
            if asked.is_ascii() {
                word == asked || answer.is_none() && word.starts_with(asked)
            } else {
                word.contains(asked)
            }
        };
        let has = |text: &str| {
            let words = stems(text);
            let mut asked = asked.iter();
            asked.all(|asked| words.iter().any(|word| fits(word, asked)))
        };
        let ranked = |term: &'static Term| {
            let places = [
                has(term.name) || has(term.shown_name()),
                term.other_words().any(has),
                has(&format!("{} {}", term.name, term.means))
                    || is_translating()
                        && has(&format!("{} {}", term.shown_name(), tr(term.means))),
            ];
            Some((places.iter().position(|has| *has)?, term))
        };
        let others = all.into_iter().filter(|term| Some(*term) != answer);
        let found = Vec::from_iter(others.filter_map(ranked));
        let of_rank = |rank| found.iter().filter(move |(own, _)| *own == rank);
        let others = (0..3).flat_map(of_rank).map(|(_, term)| *term).collect();
        FoundTerms { answer, others }
    }

    /// How many terms were found, as a sentence.
    pub fn said(&self) -> String {
        match self.others.len() + usize::from(self.answer.is_some()) {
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
        let FoundTerms { answer, others } = FoundTerms::of(query);
        let others = others.iter().map(|term| term.id);
        (answer.map(|term| term.id), others.collect())
    }

    #[test]
    fn each_word_of_a_term_calls_that_term() {
        for term in TERMS {
            for word in term.words() {
                assert_eq!(Term::called(word), Some(term), "{word}");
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
        let place = |id| others.iter().position(|it| *it == id).expect(id);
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
        let said = |query| FoundTerms::of(query).said();
        assert!(said("zebra").starts_with("No entry"));
        assert_eq!(said("tombstones"), "One entry was found.");
        assert_eq!(said(" ?"), format!("{} entries were found.", TERMS.len()));
        assert_eq!(Term::called(""), None);
    }

    #[test]
    fn a_name_is_also_found_as_it_is_shown() {
        let texts = json!({ "leader": "líder", "replication lag": "复制延迟" });
        let file = json!({ "version": 1, "texts": texts }).to_string();
        text::language::speak(Box::leak(Box::new(
            Catalogue::read(file.as_bytes()).unwrap(),
        )));
        assert_eq!(ids("Lider").0, Some("leader"));
        assert_eq!(ids("leader").0, Some("leader"));
        assert_eq!(ids("复制延迟").0, Some("replication-lag"));
        assert_eq!(ids("延迟"), (None, vec!["replication-lag"]));
    }
}
