//! Values in an address: JSON without what addresses can't hold.
//!
//! `(at_ms:700,crash:leader)` is an object and `!(1,2)` a list. What reads as JSON is that, and anything else is text. Text
//! that would be read as something else stands in single quotes, in which `!` comes before a quote and before itself.
//! JSON itself is read, too.

use serde_json::{Map, Value as Json};

/// How deep lists and objects may be within each other. A scenario is never as deep.
const DEPTH: usize = 32;

/// Writes a value.
pub fn write(value: &Json) -> String {
    let mut text = String::new();
    put(value, &mut text);
    text
}

/// Reads a value; what is no list, no object and no JSON is text.
///
/// # Errors
/// If a list, an object or a quoted text does not end as it should.
pub fn read(text: &str) -> Result<Json, String> {
    if let Ok(json) = serde_json::from_str(text) {
        return Ok(json);
    }
    if !text.starts_with(['(', '!', '\'']) {
        return Ok(Json::String(text.to_owned()));
    }
    let mut rest = text;
    let value = value(&mut rest, 0)?;
    match rest {
        "" => Ok(value),
        rest => Err(format!(
            "nothing may come after the value, but {rest:?} does"
        )),
    }
}

fn put(value: &Json, text: &mut String) {
    match value {
        Json::Object(fields) => {
            text.push('(');
            for (place, (name, value)) in fields.iter().enumerate() {
                if place > 0 {
                    text.push(',');
                }
                put_text(name, text);
                text.push(':');
                put(value, text);
            }
            text.push(')');
        }
        Json::Array(items) => {
            text.push_str("!(");
            for (place, item) in items.iter().enumerate() {
                if place > 0 {
                    text.push(',');
                }
                put(item, text);
            }
            text.push(')');
        }
        Json::String(words) => put_text(words, text),
        plain => text.push_str(&plain.to_string()),
    }
}

fn put_text(words: &str, text: &mut String) {
    let is_plain = !words.is_empty()
        && words.trim() == words
        && !words.contains(['(', ')', '!', '\'', ',', ':'])
        && serde_json::from_str::<Json>(words).is_err();
    if is_plain {
        return text.push_str(words);
    }
    text.push('\'');
    for character in words.chars() {
        if let '\'' | '!' = character {
            text.push('!');
        }
        text.push(character);
    }
    text.push('\'');
}

fn value(rest: &mut &str, depth: usize) -> Result<Json, String> {
    if depth > DEPTH {
        return Err(format!("lists and objects may be {DEPTH} deep"));
    }
    if take(rest, "!(") {
        let mut items = Vec::new();
        while !take(rest, ")") {
            items.push(value(rest, depth + 1)?);
            between(rest)?;
        }
        return Ok(Json::Array(items));
    }
    if take(rest, "(") {
        let mut fields = Map::new();
        while !take(rest, ")") {
            let (name, _) = words(rest)?;
            if !take(rest, ":") {
                return Err(format!("a colon must come after {name:?}"));
            }
            fields.insert(name, value(rest, depth + 1)?);
            between(rest)?;
        }
        return Ok(Json::Object(fields));
    }
    let (words, is_quoted) = words(rest)?;
    let json = (!is_quoted).then(|| serde_json::from_str(&words).ok());
    Ok(json.flatten().unwrap_or(Json::String(words)))
}

/// After an item comes a comma or the end.
fn between(rest: &mut &str) -> Result<(), String> {
    if take(rest, ",") || rest.starts_with(')') {
        Ok(())
    } else {
        Err("a closing parenthesis is missing".to_owned())
    }
}

fn take(rest: &mut &str, mark: &str) -> bool {
    let after = rest.strip_prefix(mark);
    *rest = after.unwrap_or(rest);
    after.is_some()
}

/// A text, and whether it was quoted.
fn words(rest: &mut &str) -> Result<(String, bool), String> {
    if !take(rest, "'") {
        let end = rest.find(['(', ')', '!', '\'', ',', ':']);
        let (words, after) = rest.split_at(end.unwrap_or(rest.len()));
        *rest = after;
        return match words {
            "" => Err("a value is missing".to_owned()),
            words => Ok((words.to_owned(), false)),
        };
    }
    let mut words = String::new();
    let mut characters = rest.char_indices();
    while let Some((place, character)) = characters.next() {
        match character {
            '\'' => {
                *rest = &rest[place + 1..];
                return Ok((words, true));
            }
            '!' => words.extend(characters.next().map(|(_, escaped)| escaped)),
            plain => words.push(plain),
        }
    }
    Err("a closing quote is missing".to_owned())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn values_are_written_so_that_people_can_read_them() {
        for (value, text) in [
            (json!("leader"), "leader"),
            (json!(320), "320"),
            (json!(true), "true"),
            (json!("true"), "'true'"),
            (json!("7"), "'7'"),
            (json!(""), "''"),
            (json!("it's!"), "'it!'s!!'"),
            (json!("My own story"), "My own story"),
            (json!([]), "!()"),
            (
                json!([{"at_ms": 700, "crash": "leader"}]),
                "!((at_ms:700,crash:leader))",
            ),
            (json!({"a:b": [1, null], "": {}}), "('a:b':!(1,null),'':())"),
        ] {
            assert_eq!(write(&value), text);
            assert_eq!(read(text), Ok(value));
        }
    }

    #[test]
    fn json_is_read_too() {
        assert_eq!(read(r#"{"a": [1]}"#), Ok(json!({"a": [1]})));
    }

    #[test]
    fn what_does_not_end_is_refused() {
        for text in ["(a:1", "(a", "(a:)", "!(1", "!(1)2", "'a", "!", "(", "!(,)"] {
            assert!(read(text).is_err(), "{text}");
        }
        assert!(read(&"!(".repeat(100_000)).is_err());
    }
}
