//! Finds glossary terms in a translated text, by their translated names.

use super::spelling::fold_letter;
use super::{TERMS, Term, is_inside_word};

/// The names of all terms in one language. They are looked up once for a text, rather than at each position.
pub(super) struct TermNames(Vec<Name>);

struct Name {
    /// The first letter in lowercase, which rules out most names quickly.
    initial: Option<char>,
    translated: &'static str,
    term: &'static Term,
}

impl TermNames {
    pub fn in_current_language() -> Self {
        let name = |term: &'static Term| {
            let translated = term.translated_name();
            let initial = translated.chars().next().map(lowercase);
            Name {
                initial,
                translated,
                term,
            }
        };
        Self(TERMS.iter().map(name).collect())
    }

    /// The longest name at the start of `text`: the length of the match in bytes, and the term.
    pub fn longest_at(&self, text: &str) -> Option<(usize, &'static Term)> {
        let initial = lowercase(text.chars().next()?);
        let names = self.0.iter().filter(|name| name.initial == Some(initial));
        let found =
            names.filter_map(|name| Some((match_length(text, name.translated)?, name.term)));
        found.max_by_key(|(length, _)| *length)
    }
}

/// The length in bytes of `name` at the start of `text`. Each word may be a plural, but a single letter must match exactly.
fn match_length(text: &str, name: &str) -> Option<usize> {
    if name.len() == 1 {
        return (text.starts_with(name) && !is_inside_word(text, 1)).then_some(1);
    }
    let mut rest = text;
    for word in name.split(' ') {
        rest = strip_word(rest.strip_prefix(' ').unwrap_or(rest), word)?;
    }
    Some(text.len() - rest.len()).filter(|length| *length > 0)
}

/// The rest of `text`, if it begins with the whole `word` or with its plural in “s” or “es”.
fn strip_word<'a>(text: &'a str, word: &str) -> Option<&'a str> {
    let mut endings: &[&str] = &["", "s", "es"];
    let mut letters = text.chars();
    for wanted in word.chars().map(lowercase) {
        let written = lowercase(letters.next()?);
        if written != wanted {
            if written != fold_letter(wanted) {
                return None;
            }
            // The text lacks an accent of the word. That is right only in a plural in “es”, as in Spanish “región” and “regiones”.
            // Otherwise it is another word: “replica” is not “réplica”.
            endings = &["es"];
        }
    }
    let after_stem = letters.as_str();
    let mut rests = endings
        .iter()
        .filter_map(|ending| after_stem.strip_prefix(*ending));
    rests.find(|rest| !is_inside_word(text, text.len() - rest.len()))
}

fn lowercase(letter: char) -> char {
    letter.to_lowercase().next().unwrap_or(letter)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use crate::glossary::tests::met;
    use text::catalogue::Catalogue;

    /// Switches to a language in which the terms have these names.
    fn speak(names: &serde_json::Value) {
        let file = json!({ "version": 2, "texts": {}, "contexts": { "term": names } });
        let catalogue = Catalogue::parse(file.to_string().as_bytes()).unwrap();
        text::language::set_translations(Box::leak(Box::new(catalogue)));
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
