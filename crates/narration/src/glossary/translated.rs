//! Finds the terms in a translated text, by the names that the catalogue gives them.

use super::spelling::plain;
use super::{TERMS, Term, is_inside_word};

/// The names of the terms in one language. They are looked up once for a text, and not at each of its letters.
pub struct TermNames(Vec<Name>);

struct Name {
    /// Its first letter, as a small one. That rules out most names quickly.
    initial: Option<char>,
    shown: &'static str,
    term: &'static Term,
}

impl TermNames {
    /// Those of the language in use.
    pub fn in_use() -> Self {
        let name = |term: &'static Term| {
            let shown = term.shown_name();
            let initial = shown.chars().next().map(small);
            Name {
                initial,
                shown,
                term,
            }
        };
        Self(TERMS.iter().map(name).collect())
    }

    /// The term with the longest name at the start of a text, and how many bytes it takes there.
    pub fn longest_at(&self, text: &str) -> Option<(usize, &'static Term)> {
        let initial = small(text.chars().next()?);
        let names = self.0.iter().filter(|name| name.initial == Some(initial));
        let found = names.filter_map(|name| Some((name_length(text, name.shown)?, name.term)));
        found.max_by_key(|(length, _)| *length)
    }
}

/// The length of a name at the start of a text. Each word may be a plural, but a single letter must be as it is.
fn name_length(text: &str, name: &str) -> Option<usize> {
    if name.len() == 1 {
        return (text.starts_with(name) && !is_inside_word(text, 1)).then_some(1);
    }
    let mut rest = text;
    for word in name.split(' ') {
        rest = after_word(rest.strip_prefix(' ').unwrap_or(rest), word)?;
    }
    Some(text.len() - rest.len()).filter(|length| *length > 0)
}

/// The rest of a text that begins with a whole word, or with its plural in “s” or “es”.
fn after_word<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    let mut endings: &[&str] = &["", "s", "es"];
    let mut letters = text.chars();
    for wanted in word.chars().map(small) {
        let written = small(letters.next()?);
        if written != wanted {
            if written != plain(wanted) {
                return None;
            }
            // “Región” loses its accent in “regiones”. But “replica” is another word than “réplica”.
            endings = &["es"];
        }
    }
    let after_stem = letters.as_str();
    let mut rests = endings
        .iter()
        .filter_map(|ending| after_stem.strip_prefix(*ending));
    rests.find(|rest| !is_inside_word(text, text.len() - rest.len()))
}

fn small(letter: char) -> char {
    letter.to_lowercase().next().unwrap_or(letter)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::glossary::tests::met;
    use text::catalogue::Catalogue;

    fn speak(names: &serde_json::Value) {
        let file = json!({ "version": 2, "texts": {}, "contexts": { "term": names } });
        let catalogue = Catalogue::read(file.to_string().as_bytes()).unwrap();
        text::language::speak(Box::leak(Box::new(catalogue)));
    }

    #[test]
    fn a_spanish_name_is_found_with_a_capital_and_in_the_plural() {
        speak(&json!({
            "epoch": "época",
            "leader": "líder",
            "leader election": "elección de líder",
            "replica": "réplica",
            "vector clock": "reloj vectorial",
        }));
        for (written, id) in [
            ("Época", "epoch"),
            ("réplicas", "replica"),
            ("líderes", "leader"),
            ("elecciones de líder", "leader-election"),
            ("relojes vectoriales", "vector-clock"),
        ] {
            assert_eq!(met(&format!("¿{written}?")), [(written, id)]);
        }
        assert_eq!(met("No replica el liderazgo multilíder: Res, n"), []);
    }

    #[test]
    fn a_chinese_name_is_found_without_spaces() {
        speak(&json!({
            "leader": "主节点",
            "node": "节点",
            "replication": "复制",
            "replication lag": "复制延迟",
        }));
        assert_eq!(
            met("旧主节点L的W和F1复制延迟，主节点"),
            [
                ("主节点", "leader"),
                ("W", "w"),
                ("复制延迟", "replication-lag")
            ]
        );
    }
}
