//! A compact notation for JSON values in a URL, similar to Rison.
//!
//! `(at_ms:700,crash:leader)` is an object, and `!(1,2)` is a list. A bare word is JSON if it parses as such, and otherwise a string.
//! A string that would be ambiguous is put in single quotes, where `!` escapes a quote or itself. Plain JSON is accepted too.

use serde_json::{Map, Value as Json};

/// How deep lists and objects may be within each other. A scenario is never as deep.
const DEPTH: usize = 32;

/// Writes a value.
pub fn write(value: &Json) -> String {
    let mut text = String::new();
    write_value(value, &mut text);
    text
}

/// Parses a value. Anything that is not a list, an object or JSON is a string.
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
    let value = read_value(&mut rest, 0)?;
    match rest {
        "" => Ok(value),
        rest => Err(format!(
            "nothing may come after the value, but {rest:?} does"
        )),
    }
}

fn write_value(value: &Json, output: &mut String) {
    match value {
        Json::Object(fields) => {
            output.push('(');
            for (index, (name, value)) in fields.iter().enumerate() {
                if index > 0 {
                    output.push(',');
                }
                write_string(name, output);
                output.push(':');
                write_value(value, output);
            }
            output.push(')');
        }
        Json::Array(items) => {
            output.push_str("!(");
            for (index, item) in items.iter().enumerate() {
                if index > 0 {
                    output.push(',');
                }
                write_value(item, output);
            }
            output.push(')');
        }
        Json::String(string) => write_string(string, output),
        plain => output.push_str(&plain.to_string()),
    }
}

fn write_string(string: &str, output: &mut String) {
    let is_plain = !string.is_empty()
        && string.trim() == string
        && !string.contains(['(', ')', '!', '\'', ',', ':'])
        && serde_json::from_str::<Json>(string).is_err();
    if is_plain {
        return output.push_str(string);
    }
    output.push('\'');
    for character in string.chars() {
        if let '\'' | '!' = character {
            output.push('!');
        }
        output.push(character);
    }
    output.push('\'');
}

/// Parses a value at the start of `rest`, and advances `rest` past it.
fn read_value(rest: &mut &str, depth: usize) -> Result<Json, String> {
    if depth > DEPTH {
        return Err(format!("lists and objects may be {DEPTH} deep"));
    }
    if consume(rest, "!(") {
        let mut items = Vec::new();
        while !consume(rest, ")") {
            items.push(read_value(rest, depth + 1)?);
            expect_separator(rest)?;
        }
        return Ok(Json::Array(items));
    }
    if consume(rest, "(") {
        let mut fields = Map::new();
        while !consume(rest, ")") {
            let (name, _) = read_string(rest)?;
            if !consume(rest, ":") {
                return Err(format!("a colon must come after {name:?}"));
            }
            fields.insert(name, read_value(rest, depth + 1)?);
            expect_separator(rest)?;
        }
        return Ok(Json::Object(fields));
    }
    let (string, is_quoted) = read_string(rest)?;
    let json = (!is_quoted).then(|| serde_json::from_str(&string).ok());
    Ok(json.flatten().unwrap_or(Json::String(string)))
}

/// Consumes the comma after an item, unless the list or object ends there.
fn expect_separator(rest: &mut &str) -> Result<(), String> {
    if consume(rest, ",") || rest.starts_with(')') {
        Ok(())
    } else {
        Err("a closing parenthesis is missing".to_owned())
    }
}

/// Advances `rest` past `prefix`, and returns whether it was there.
fn consume(rest: &mut &str, prefix: &str) -> bool {
    let after = rest.strip_prefix(prefix);
    *rest = after.unwrap_or(rest);
    after.is_some()
}

/// Parses a string, and returns it with whether it was quoted.
fn read_string(rest: &mut &str) -> Result<(String, bool), String> {
    if !consume(rest, "'") {
        let end = rest.find(['(', ')', '!', '\'', ',', ':']);
        let (string, after) = rest.split_at(end.unwrap_or(rest.len()));
        *rest = after;
        return match string {
            "" => Err("a value is missing".to_owned()),
            string => Ok((string.to_owned(), false)),
        };
    }
    let mut string = String::new();
    let mut characters = rest.char_indices();
    while let Some((offset, character)) = characters.next() {
        match character {
            '\'' => {
                *rest = &rest[offset + 1..];
                return Ok((string, true));
            }
            '!' => string.extend(characters.next().map(|(_, escaped)| escaped)),
            plain => string.push(plain),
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
