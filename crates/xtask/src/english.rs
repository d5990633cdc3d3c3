//! Checks the sentences that people read on the page, on the command line and in the docs. It checks only the part of
//! plain English that a program can see. CONTRIBUTING.md has the whole rule.

use std::fs;
use std::path::Path;

use proc_macro2::{Delimiter, TokenStream, TokenTree};
use serde_json::Value as Json;

use crate::order::without_tests;
use crate::project::Project;

/// The folders and files whose texts are checked. In Rust, these are the texts between quotation marks, and in JSON
/// all values.
const READ: [&str; 15] = [
    "crates/cli/src",
    "crates/controls/src",
    "crates/exports/src",
    "crates/history/src",
    "crates/questions/src",
    "crates/replication",
    "crates/scene/src",
    "web/src",
    "web/stories",
    "scenarios",
    "puzzles",
    "docs",
    "README.md",
    "CHANGELOG.md",
    "ARCHITECTURE.md",
];

/// Words that most readers misunderstand or don't know, each with what to write instead.
const WORDS: [(&str, &str); 12] = [
    ("hang on", "depend on"),
    ("hangs on", "depends on"),
    ("hung on", "depended on"),
    ("came of it", "what followed, or the result"),
    ("comes of it", "what follows, or the result"),
    ("for so long", "for this long"),
    ("taken for dead", "considered down"),
    ("taken for gone", "considered down"),
    ("told “done”", "heard “done”, or acknowledged"),
    (" lacks ", "misses, or does not have"),
    (" lacked ", "missed, or did not have"),
    ("the how many-th", "which, or the nth"),
];

/// Checks all texts, and returns how many there are.
///
/// # Errors
/// One line for each strange sentence.
pub fn check(project: &Project) -> Result<String, String> {
    let mut texts = Vec::new();
    for place in READ {
        gather(&project.root().join(place), &mut texts)?;
    }
    let strange = texts.iter().flat_map(|(file, text)| {
        let name = file.strip_prefix(project.root()).unwrap_or(file).display();
        let found =
            sentences(text).filter_map(move |sentence| Some((sentence, strange(sentence)?)));
        found.map(move |(sentence, why)| format!("{name}: “{sentence}”: {why}"))
    });
    let strange: Vec<String> = strange.collect();
    if strange.is_empty() {
        Ok(format!("{} texts", texts.len()))
    } else {
        Err(strange.join("\n"))
    }
}

/// Why a sentence is strange, if it is.
fn strange(sentence: &str) -> Option<String> {
    let is_statement = sentence.ends_with(['.', ';', ':']);
    if is_statement && (sentence.starts_with("Who ") || sentence.starts_with("Whoever ")) {
        return Some("name who acts: “Anyone who …”, “A client that …”".to_owned());
    }
    if sentence.starts_with("Where ") && sentence.contains(", ") && !sentence.ends_with('?') {
        return Some("a condition begins with “if” or “when”".to_owned());
    }
    let (word, instead) = WORDS
        .into_iter()
        .find(|(word, _)| sentence.contains(word))?;
    Some(format!("instead of “{}” write: {instead}", word.trim()))
}

/// The sentences of a text. Colons and semicolons also end one.
fn sentences(text: &str) -> impl Iterator<Item = &str> {
    let ends = |(at, sign): (usize, char)| {
        let next = text[at + sign.len_utf8()..].chars().next();
        (matches!(sign, '.' | '!' | '?' | ';' | ':') && next.is_none_or(char::is_whitespace))
            .then_some(at + sign.len_utf8())
    };
    let ends = text.char_indices().filter_map(ends);
    let mut from = 0;
    let pieces = ends.chain([text.len()]).map(move |end| {
        let piece = &text[from..end];
        from = end;
        piece.trim()
    });
    pieces.filter(|piece| piece.contains(' '))
}

type Texts = Vec<(std::path::PathBuf, String)>;

/// Reads a file, or all files of a folder except its tests.
fn gather(path: &Path, texts: &mut Texts) -> Result<(), String> {
    let fail = |error| format!("{}: {error}", path.display());
    if path.is_dir() {
        let is_test = ["tests", "examples"]
            .iter()
            .any(|name| path.ends_with(name));
        let inside = if is_test {
            None
        } else {
            Some(fs::read_dir(path).map_err(fail)?)
        };
        for entry in inside.into_iter().flatten() {
            gather(&entry.map_err(fail)?.path(), texts)?;
        }
        return Ok(());
    }
    let read = || fs::read_to_string(path).map_err(fail);
    let mut add = |text: &str| {
        texts.push((
            path.to_owned(),
            text.split_whitespace().collect::<Vec<_>>().join(" "),
        ))
    };
    match path.extension().and_then(|ending| ending.to_str()) {
        Some("rs") if !path.ends_with("tests.rs") && !path.ends_with("testing.rs") => {
            let tokens: TokenStream = read()?
                .parse()
                .map_err(|error| format!("{}: {error}", path.display()))?;
            quoted(tokens, &mut add);
        }
        Some("json") => {
            let json = serde_json::from_str(&read()?);
            values(
                &json.map_err(|error| format!("{}: {error}", path.display()))?,
                &mut add,
            );
        }
        Some("md") => read()?.split("\n\n").for_each(add),
        _ => {}
    }
    Ok(())
}

/// The texts between quotation marks in a program, without its tests and comments.
fn quoted(tokens: TokenStream, add: &mut impl FnMut(&str)) {
    let mut is_attribute = false;
    for token in without_tests(tokens) {
        match &token {
            TokenTree::Group(group)
                if !(is_attribute && group.delimiter() == Delimiter::Bracket) =>
            {
                quoted(group.stream(), add);
            }
            TokenTree::Literal(literal) => {
                let written = literal.to_string();
                let inside = written
                    .strip_prefix('"')
                    .and_then(|rest| rest.strip_suffix('"'));
                inside
                    .iter()
                    .for_each(|text| add(&text.replace("\\\n", "").replace('\\', "")));
            }
            _ => {}
        }
        is_attribute = matches!(&token, TokenTree::Punct(sign) if sign.as_char() == '#' || (is_attribute && sign.as_char() == '!'));
    }
}

fn values(json: &Json, add: &mut impl FnMut(&str)) {
    match json {
        Json::String(text) => add(text),
        Json::Array(items) => items.iter().for_each(|item| values(item, add)),
        Json::Object(fields) => fields.values().for_each(|value| values(value, add)),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strange_sentences_are_found_and_their_plain_forms_are_not() {
        for (now, plain) in [
            (
                "Who sees that pays again.",
                "Anyone who sees that will pay again.",
            ),
            (
                "It hung on which copy answered her.",
                "It depended on which copy answered.",
            ),
            (
                "Where two leaders took a write, one is dropped.",
                "If two leaders took a write, one is dropped.",
            ),
            (
                "Alice was told “done” by the leader.",
                "Alice heard “done” from the leader.",
            ),
        ] {
            assert!(
                sentences(now).any(|sentence| strange(sentence).is_some()),
                "{now}"
            );
            assert!(
                sentences(plain).all(|sentence| strange(sentence).is_none()),
                "{plain}"
            );
        }
    }

    #[test]
    fn questions_and_labels_may_begin_with_who_and_where() {
        for text in [
            "Who leads?",
            "Who sent what to whom, and when",
            "Where do writes enter?",
        ] {
            assert!(
                sentences(text).all(|sentence| strange(sentence).is_none()),
                "{text}"
            );
        }
    }

    #[test]
    fn of_a_program_only_what_it_says_is_read() {
        let program = "/// Who sees it.\nconst A: &str = \"One \\\n  thing. Two.\";\n#[cfg(test)]\nmod tests { const B: &str = \"no\"; }";
        let mut texts = Vec::new();
        quoted(program.parse().unwrap(), &mut |text| {
            texts.push(text.to_owned())
        });
        assert_eq!(texts, ["One   thing. Two."]);
        let text = "One thing. Two: and three? Yes v1.2 it is";
        let found: Vec<&str> = sentences(text).collect();
        assert_eq!(found, ["One thing.", "and three?", "Yes v1.2 it is"]);
    }
}
