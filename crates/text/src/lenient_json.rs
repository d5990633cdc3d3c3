//! JSON as people type it: with comments, trailing commas, single quotes, or field names without quotes.
//!
//! The meaning of these is certain, so they are accepted. Everything else is refused with what to write instead, such as
//! "300ms is not allowed: a number alone, as 300". That is why this is no library: `jsonc-parser` only says "Expected comma".

use std::fmt;

/// How deep arrays and objects may be nested.
pub const DEPTH_MAX: usize = 32;
/// How many characters of a text an error shows.
const SHOWN_CHARS: usize = 30;

/// Why a text is no JSON document, and where.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    /// From 1.
    pub line: usize,
    /// In characters, from 1.
    pub column: usize,
    /// What is there, and what is allowed.
    pub message: String,
    /// Whether the text is JSON, but has a field twice or is nested too deep.
    pub is_about_content: bool,
}

impl SyntaxError {
    /// The byte of `text` that it is about.
    pub fn offset_in(&self, text: &str) -> usize {
        let above = text.split_inclusive('\n').take(self.line.saturating_sub(1));
        let start: usize = above.map(str::len).sum();
        let line = text[start..].lines().next().unwrap_or_default();
        start
            + line
                .chars()
                .take(self.column.saturating_sub(1))
                .map(char::len_utf8)
                .sum::<usize>()
    }
}

impl fmt::Display for SyntaxError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "line {}, column {}: {}",
            self.line, self.column, self.message
        )
    }
}

/// The message for a document that is nested deeper than [`DEPTH_MAX`].
pub fn too_deep() -> String {
    format!("nested too deep: at most {DEPTH_MAX} levels are allowed")
}

/// Rewrites a text as strict JSON. Everything stays on its line.
///
/// # Errors
/// The first mistake. If more text follows the document, the message ends with `trailing_text_hint`.
pub fn to_strict(text: &str, trailing_text_hint: &str) -> Result<String, SyntaxError> {
    let mut typed = Typed {
        text,
        at: 0,
        json: String::with_capacity(text.len()),
    };
    typed.space()?;
    if let Some(what) = typed.other_format() {
        return Err(typed.refuse(what));
    }
    typed.value(DEPTH_MAX)?;
    typed.space()?;
    if typed.peek().is_some() {
        let allowed = format!("nothing after the end of the object{trailing_text_hint}");
        return Err(typed.refuse(&allowed));
    }
    Ok(typed.json)
}

struct Typed<'a> {
    text: &'a str,
    at: usize,
    /// What was read so far, as JSON.
    json: String,
}

impl<'a> Typed<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    /// Copies this many bytes to the JSON, and goes on after them.
    fn keep(&mut self, bytes: usize) {
        self.json += &self.rest()[..bytes];
        self.at += bytes;
    }

    /// The word, the number or the single character at this place.
    fn word(&self) -> &'a str {
        let rest = self.rest();
        let is_part = |next: char| next.is_alphanumeric() || "_$-+.".contains(next);
        let end = rest.find(|next| !is_part(next)).unwrap_or(rest.len());
        let sign = self.peek().map_or(0, char::len_utf8);
        &rest[..end.max(sign)]
    }

    fn refuse(&self, allowed: &str) -> SyntaxError {
        self.refuse_word(self.word(), allowed)
    }

    /// The error for this word, which begins here.
    fn refuse_word(&self, word: &str, allowed: &str) -> SyntaxError {
        let before = &self.text[..self.at];
        let line = before.matches('\n').count() + 1;
        let column = before.rsplit('\n').next().unwrap_or("").chars().count() + 1;
        let message = match word.char_indices().nth(SHOWN_CHARS) {
            _ if word.is_empty() => {
                format!("the file ends in the middle of the document. Allowed: {allowed}")
            }
            Some((end, _)) => format!("not JSON ({}… is not allowed: {allowed})", &word[..end]),
            None => format!("not JSON ({word} is not allowed: {allowed})"),
        };
        SyntaxError {
            line,
            column,
            message,
            is_about_content: false,
        }
    }

    /// What is allowed instead, if the file is clearly not JSON from its first character on.
    fn other_format(&self) -> Option<&'static str> {
        let rest = self.rest();
        let first = rest.lines().next().unwrap_or("").trim_end();
        let is_name = |name: &str| {
            name.chars()
                .all(|next| next.is_alphanumeric() || next == '_')
        };
        if rest.starts_with("```") {
            Some("a scenario without the lines of Markdown around it")
        } else if first == "---" || first.split_once(':').is_some_and(|(name, _)| is_name(name)) {
            Some("a JSON object, which begins with {. This looks like YAML")
        } else if first
            .split_once('=')
            .is_some_and(|(name, _)| is_name(name.trim()))
        {
            Some("a JSON object, which begins with {. This looks like TOML")
        } else {
            (!rest.starts_with(['{', '['])).then_some("a JSON object, which begins with {")
        }
    }

    /// Skips spaces and comments. Line breaks stay.
    fn space(&mut self) -> Result<(), SyntaxError> {
        while let Some(next) = self.peek() {
            let comment = if self.rest().starts_with("//") {
                self.rest().find(['\n', '\r']).unwrap_or(self.rest().len())
            } else if self.rest().starts_with("/*") {
                let end = self.rest().find("*/");
                end.ok_or_else(|| self.refuse("a comment with its end, */"))? + 2
            } else if next.is_ascii_whitespace() {
                let is_other = |next: char| !next.is_ascii_whitespace();
                self.keep(self.rest().find(is_other).unwrap_or(self.rest().len()));
                continue;
            } else if next.is_whitespace() || next == '\u{feff}' {
                self.at += next.len_utf8();
                self.json.push(' ');
                continue;
            } else {
                break;
            };
            let lines = self.rest()[..comment].matches('\n');
            self.json.extend(lines);
            self.at += comment;
        }
        Ok(())
    }

    fn value(&mut self, levels: usize) -> Result<(), SyntaxError> {
        match self.peek() {
            Some('{' | '[') if levels == 0 => Err(SyntaxError {
                message: too_deep(),
                ..self.refuse("")
            }),
            Some('{') => self.entries('}', levels - 1),
            Some('[') => self.entries(']', levels - 1),
            Some('"' | '\'') => self.string(),
            Some('0'..='9' | '-' | '+' | '.') => self.number(),
            _ => match self.word() {
                word @ ("true" | "false" | "null") => {
                    self.keep(word.len());
                    Ok(())
                }
                _ => Err(self.no_value()),
            },
        }
    }

    fn no_value(&self) -> SyntaxError {
        let word = self.word();
        self.refuse(&match word {
            "" => "a value".to_owned(),
            "True" | "TRUE" | "yes" => "true".to_owned(),
            "False" | "FALSE" | "no" => "false".to_owned(),
            "None" | "NULL" | "nil" => "null".to_owned(),
            "NaN" | "Infinity" => "a number".to_owned(),
            _ if is_word_processors(word) => self.straight(),
            "#" => "a value. A comment begins with //".to_owned(),
            _ if word.starts_with(char::is_alphabetic) => {
                format!("a text in quotes, as \"{word}\"")
            }
            _ => "a value".to_owned(),
        })
    }

    /// What to write in place of quotes that a word processor made.
    fn straight(&self) -> String {
        let inside = self.rest().chars().skip(1);
        let inside = inside.take_while(|next| !"“”„‘’‚«»\"'\n".contains(*next));
        let inside: String = inside.take(SHOWN_CHARS).collect();
        format!("straight quotes, as \"{inside}\"")
    }

    /// Reads the entries of an object or a list.
    fn entries(&mut self, end: char, levels: usize) -> Result<(), SyntaxError> {
        self.keep(1);
        // The place of the last comma, in case nothing follows it.
        let mut comma = None;
        loop {
            self.space()?;
            if self.peek() == Some(end) {
                if let Some(comma) = comma {
                    self.json.remove(comma);
                }
                self.keep(1);
                return Ok(());
            }
            if end == '}' {
                self.name()?;
                self.space()?;
                if self.peek() != Some(':') {
                    return Err(self.refuse("a colon between a name and its value"));
                }
                self.keep(1);
                self.space()?;
            }
            self.value(levels)?;
            self.space()?;
            match self.peek() {
                Some(',') => {
                    comma = Some(self.json.len());
                    self.keep(1);
                }
                Some(next) if next == end => comma = None,
                // What people type for a comma on other keyboards, or from habit.
                Some(';' | '，' | '、') => {
                    return Err(self.refuse(&format!("a comma in its place, or {end}")));
                }
                _ => return Err(self.refuse(&format!("a comma before it, or {end}"))),
            }
        }
    }

    fn name(&mut self) -> Result<(), SyntaxError> {
        let word = self.word();
        match self.peek() {
            Some('"' | '\'') => self.string(),
            Some(first) if first.is_alphabetic() || "_$".contains(first) => {
                self.json.extend(["\"", word, "\""]);
                self.at += word.len();
                Ok(())
            }
            _ if is_word_processors(word) => Err(self.refuse(&self.straight())),
            _ if word == "#" => Err(self.refuse("the name of a field. A comment begins with //")),
            Some('0'..='9') if self.json.ends_with(',') => {
                Err(self
                    .refuse("the name of a field, or }. A number has no comma: write 0.5 or 1500"))
            }
            _ => Err(self.refuse("the name of a field, or }")),
        }
    }

    /// A text in straight quotes, of either kind.
    fn string(&mut self) -> Result<(), SyntaxError> {
        let begin = self.at;
        let quote = self.peek();
        self.at += 1;
        self.json.push('"');
        while let Some(next) = self.peek() {
            self.at += next.len_utf8();
            match next {
                _ if Some(next) == quote => {
                    self.json.push('"');
                    return Ok(());
                }
                '\\' if self.peek() == Some('\'') => {
                    self.at += 1;
                    self.json.push('\'');
                }
                '\\' if !self.is_escape() => {
                    self.at -= 1;
                    return Err(self.refuse("\\\\ for one backslash"));
                }
                '\\' => {
                    self.json.push('\\');
                    let escaped = self.peek().map_or(0, char::len_utf8);
                    self.keep(escaped);
                }
                '"' => self.json += "\\\"",
                '\n' => {
                    self.at = begin;
                    break;
                }
                _ if next < ' ' && next != '\r' => {
                    self.at -= 1;
                    let (word, allowed) = match next {
                        '\t' => ("a tab in a text", "write \\t".to_owned()),
                        _ => (
                            "a control character",
                            format!("write \\u{:04x}", u32::from(next)),
                        ),
                    };
                    return Err(self.refuse_word(word, &allowed));
                }
                _ => self.json.push(next),
            }
        }
        Err(self.refuse("a text with its closing quote on the same line"))
    }

    /// Whether the backslash before this place begins a JSON escape, such as a line break.
    fn is_escape(&self) -> bool {
        match self.peek() {
            Some('u') => {
                let code = self.rest().get(1..5).unwrap_or_default();
                code.len() == 4 && code.bytes().all(|digit| digit.is_ascii_hexdigit())
            }
            // At the end of a line or of the file, the quote is missing.
            next => next.is_none_or(|next| "\"\\/bfnrt\n".contains(next)),
        }
    }

    /// Reads a number. A plus before it is dropped.
    fn number(&mut self) -> Result<(), SyntaxError> {
        let word = self.word();
        let plain = word.strip_prefix('+').unwrap_or(word);
        let digits = plain.find(|next: char| !"0123456789.-".contains(next));
        let number = &plain[..digits.unwrap_or(plain.len())];
        let has_digits = plain.ends_with(|next: char| next.is_ascii_digit());
        let is_decimal = plain.chars().all(|next| "0123456789.eE+-".contains(next));
        if !has_digits || !is_decimal || plain.starts_with('.') {
            let joined = plain.replace('_', "");
            return Err(self.refuse(&match number {
                _ if joined.len() < plain.len() && joined.bytes().all(|b| b.is_ascii_digit()) => {
                    joined
                }
                "" | "-" | "." => "a number".to_owned(),
                "0" if plain.starts_with("0x") => "a decimal number".to_owned(),
                _ if number.starts_with('.') => format!("0{number}"),
                _ if number.ends_with('.') => format!("{number}0"),
                _ if ["ms", "%"].contains(&&plain[number.len()..]) => {
                    format!("a number alone, as {number}")
                }
                _ if number.len() < plain.len() => {
                    "a number alone. Times are in milliseconds: 2 s is 2000".to_owned()
                }
                _ => "a number, as 7 or 0.5".to_owned(),
            }));
        }
        let sign = if plain.starts_with('-') { "-" } else { "" };
        let digits = &plain[sign.len()..];
        let without_zeros = digits.trim_start_matches('0');
        let zero = if without_zeros.starts_with(|next: char| next.is_ascii_digit()) {
            ""
        } else {
            "0"
        };
        if zero.len() + without_zeros.len() < digits.len() {
            return Err(self.refuse(&format!("write {sign}{zero}{without_zeros}")));
        }
        self.json += plain;
        self.at += word.len();
        Ok(())
    }
}

/// Whether a word begins with a quote that a word processor made.
fn is_word_processors(word: &str) -> bool {
    word.starts_with(['“', '”', '„', '‘', '’', '‚', '«', '»'])
}
