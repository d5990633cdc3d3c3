//! Converts lenient JSON to strict JSON. The input may have comments, trailing commas, single quotes, or field names without quotes.
//!
//! The meaning of these is certain, so they are accepted. Everything else is refused with what to write instead, such as
//! "300ms is not allowed: a number alone, as 300". That is why no library is used: `jsonc-parser` only says "Expected comma".

use std::fmt;

/// How deep arrays and objects may be nested.
pub const DEPTH_MAX: usize = 32;
/// How many characters of a text an error shows.
const SHOWN_CHARS: usize = 30;

/// Why a text is not a JSON document, and where.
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
    /// The byte offset of the error in `text`.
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
pub fn too_deep_message() -> String {
    format!("nested too deep: at most {DEPTH_MAX} levels are allowed")
}

/// Rewrites a text as strict JSON. Everything stays on its line.
///
/// # Errors
/// The first mistake. If more text follows the document, the message ends with `trailing_text_hint`.
pub fn to_strict(text: &str, trailing_text_hint: &str) -> Result<String, SyntaxError> {
    let mut parser = Parser {
        text,
        offset: 0,
        json: String::with_capacity(text.len()),
    };
    parser.skip_space()?;
    if let Some(what) = parser.detect_other_format() {
        return Err(parser.error(what));
    }
    parser.value(DEPTH_MAX)?;
    parser.skip_space()?;
    if parser.peek().is_some() {
        let allowed = format!("nothing after the end of the object{trailing_text_hint}");
        return Err(parser.error(&allowed));
    }
    Ok(parser.json)
}

/// A recursive-descent parser that writes strict JSON as it reads.
struct Parser<'a> {
    text: &'a str,
    /// How many bytes of `text` have been read.
    offset: usize,
    /// What was read so far, as JSON.
    json: String,
}

impl<'a> Parser<'a> {
    fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    fn peek(&self) -> Option<char> {
        self.rest().chars().next()
    }

    /// Copies this many bytes to the output, and advances past them.
    fn copy(&mut self, bytes: usize) {
        self.json += &self.rest()[..bytes];
        self.offset += bytes;
    }

    /// The next word, number or single character.
    fn peek_word(&self) -> &'a str {
        let rest = self.rest();
        let is_word_char = |next: char| next.is_alphanumeric() || "_$-+.".contains(next);
        let end = rest.find(|next| !is_word_char(next)).unwrap_or(rest.len());
        let first_char_len = self.peek().map_or(0, char::len_utf8);
        &rest[..end.max(first_char_len)]
    }

    /// The error for the next word. `allowed` says what to write instead.
    fn error(&self, allowed: &str) -> SyntaxError {
        self.error_for(self.peek_word(), allowed)
    }

    /// The error for `word`, at the current position.
    fn error_for(&self, word: &str, allowed: &str) -> SyntaxError {
        let before = &self.text[..self.offset];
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
    fn detect_other_format(&self) -> Option<&'static str> {
        let rest = self.rest();
        let first_line = rest.lines().next().unwrap_or("").trim_end();
        let is_name = |name: &str| {
            name.chars()
                .all(|next| next.is_alphanumeric() || next == '_')
        };
        if rest.starts_with("```") {
            Some("a scenario without the lines of Markdown around it")
        } else if first_line == "---"
            || first_line
                .split_once(':')
                .is_some_and(|(name, _)| is_name(name))
        {
            Some("a JSON object, which begins with {. This looks like YAML")
        } else if first_line
            .split_once('=')
            .is_some_and(|(name, _)| is_name(name.trim()))
        {
            Some("a JSON object, which begins with {. This looks like TOML")
        } else {
            (!rest.starts_with(['{', '['])).then_some("a JSON object, which begins with {")
        }
    }

    /// Skips spaces and comments. Line breaks stay.
    fn skip_space(&mut self) -> Result<(), SyntaxError> {
        while let Some(next) = self.peek() {
            let comment_len = if self.rest().starts_with("//") {
                self.rest().find(['\n', '\r']).unwrap_or(self.rest().len())
            } else if self.rest().starts_with("/*") {
                let end = self.rest().find("*/");
                end.ok_or_else(|| self.error("a comment with its end, */"))? + 2
            } else if next.is_ascii_whitespace() {
                let is_other = |next: char| !next.is_ascii_whitespace();
                self.copy(self.rest().find(is_other).unwrap_or(self.rest().len()));
                continue;
            } else if next.is_whitespace() || next == '\u{feff}' {
                self.offset += next.len_utf8();
                self.json.push(' ');
                continue;
            } else {
                break;
            };
            let lines = self.rest()[..comment_len].matches('\n');
            self.json.extend(lines);
            self.offset += comment_len;
        }
        Ok(())
    }

    fn value(&mut self, depth_left: usize) -> Result<(), SyntaxError> {
        match self.peek() {
            Some('{' | '[') if depth_left == 0 => Err(SyntaxError {
                message: too_deep_message(),
                ..self.error("")
            }),
            Some('{') => self.entries('}', depth_left - 1),
            Some('[') => self.entries(']', depth_left - 1),
            Some('"' | '\'') => self.string(),
            Some('0'..='9' | '-' | '+' | '.') => self.number(),
            _ => match self.peek_word() {
                word @ ("true" | "false" | "null") => {
                    self.copy(word.len());
                    Ok(())
                }
                _ => Err(self.value_error()),
            },
        }
    }

    fn value_error(&self) -> SyntaxError {
        let word = self.peek_word();
        self.error(&match word {
            "" => "a value".to_owned(),
            "True" | "TRUE" | "yes" => "true".to_owned(),
            "False" | "FALSE" | "no" => "false".to_owned(),
            "None" | "NULL" | "nil" => "null".to_owned(),
            "NaN" | "Infinity" => "a number".to_owned(),
            _ if starts_with_curly_quote(word) => self.suggest_straight_quotes(),
            "#" => "a value. A comment begins with //".to_owned(),
            _ if word.starts_with(char::is_alphabetic) => {
                format!("a text in quotes, as \"{word}\"")
            }
            _ => "a value".to_owned(),
        })
    }

    /// What to write in place of quotes that a word processor made.
    fn suggest_straight_quotes(&self) -> String {
        let inside = self.rest().chars().skip(1);
        let inside = inside.take_while(|next| !"“”„‘’‚«»\"'\n".contains(*next));
        let inside: String = inside.take(SHOWN_CHARS).collect();
        format!("straight quotes, as \"{inside}\"")
    }

    /// Reads the entries of an object or a list, whose closing bracket is `end`.
    fn entries(&mut self, end: char, depth_left: usize) -> Result<(), SyntaxError> {
        self.copy(1);
        // The last comma's offset in the output, to remove it if no entry follows.
        let mut trailing_comma = None;
        loop {
            self.skip_space()?;
            if self.peek() == Some(end) {
                if let Some(trailing_comma) = trailing_comma {
                    self.json.remove(trailing_comma);
                }
                self.copy(1);
                return Ok(());
            }
            if end == '}' {
                self.field_name()?;
                self.skip_space()?;
                if self.peek() != Some(':') {
                    return Err(self.error("a colon between a name and its value"));
                }
                self.copy(1);
                self.skip_space()?;
            }
            self.value(depth_left)?;
            self.skip_space()?;
            match self.peek() {
                Some(',') => {
                    trailing_comma = Some(self.json.len());
                    self.copy(1);
                }
                Some(next) if next == end => trailing_comma = None,
                // What people type for a comma on other keyboards, or from habit.
                Some(';' | '，' | '、') => {
                    return Err(self.error(&format!("a comma in its place, or {end}")));
                }
                _ => return Err(self.error(&format!("a comma before it, or {end}"))),
            }
        }
    }

    fn field_name(&mut self) -> Result<(), SyntaxError> {
        let word = self.peek_word();
        match self.peek() {
            Some('"' | '\'') => self.string(),
            Some(first) if first.is_alphabetic() || "_$".contains(first) => {
                self.json.extend(["\"", word, "\""]);
                self.offset += word.len();
                Ok(())
            }
            _ if starts_with_curly_quote(word) => Err(self.error(&self.suggest_straight_quotes())),
            _ if word == "#" => Err(self.error("the name of a field. A comment begins with //")),
            Some('0'..='9') if self.json.ends_with(',') => {
                Err(self
                    .error("the name of a field, or }. A number has no comma: write 0.5 or 1500"))
            }
            _ => Err(self.error("the name of a field, or }")),
        }
    }

    /// Reads a string in single or double quotes.
    fn string(&mut self) -> Result<(), SyntaxError> {
        let start = self.offset;
        let quote = self.peek();
        self.offset += 1;
        self.json.push('"');
        while let Some(next) = self.peek() {
            self.offset += next.len_utf8();
            match next {
                _ if Some(next) == quote => {
                    self.json.push('"');
                    return Ok(());
                }
                '\\' if self.peek() == Some('\'') => {
                    self.offset += 1;
                    self.json.push('\'');
                }
                '\\' if !self.is_escape() => {
                    self.offset -= 1;
                    return Err(self.error("\\\\ for one backslash"));
                }
                '\\' => {
                    self.json.push('\\');
                    let escaped = self.peek().map_or(0, char::len_utf8);
                    self.copy(escaped);
                }
                '"' => self.json += "\\\"",
                '\n' => {
                    self.offset = start;
                    break;
                }
                _ if next < ' ' && next != '\r' => {
                    self.offset -= 1;
                    let (word, allowed) = match next {
                        '\t' => ("a tab in a text", "write \\t".to_owned()),
                        _ => (
                            "a control character",
                            format!("write \\u{:04x}", u32::from(next)),
                        ),
                    };
                    return Err(self.error_for(word, &allowed));
                }
                _ => self.json.push(next),
            }
        }
        Err(self.error("a text with its closing quote on the same line"))
    }

    /// Whether the backslash just read begins a JSON escape, such as a line break.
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
        let word = self.peek_word();
        let literal = word.strip_prefix('+').unwrap_or(word);
        let number_len = literal.find(|next: char| !"0123456789.-".contains(next));
        let number = &literal[..number_len.unwrap_or(literal.len())];
        let has_digits = literal.ends_with(|next: char| next.is_ascii_digit());
        let is_decimal = literal.chars().all(|next| "0123456789.eE+-".contains(next));
        if !has_digits || !is_decimal || literal.starts_with('.') {
            let without_underscores = literal.replace('_', "");
            return Err(self.error(&match number {
                _ if without_underscores.len() < literal.len()
                    && without_underscores.bytes().all(|b| b.is_ascii_digit()) =>
                {
                    without_underscores
                }
                "" | "-" | "." => "a number".to_owned(),
                "0" if literal.starts_with("0x") => "a decimal number".to_owned(),
                _ if number.starts_with('.') => format!("0{number}"),
                _ if number.ends_with('.') => format!("{number}0"),
                _ if ["ms", "%"].contains(&&literal[number.len()..]) => {
                    format!("a number alone, as {number}")
                }
                _ if number.len() < literal.len() => {
                    "a number alone. Times are in milliseconds: 2 s is 2000".to_owned()
                }
                _ => "a number, as 7 or 0.5".to_owned(),
            }));
        }
        // JSON allows no leading zeros.
        let sign = if literal.starts_with('-') { "-" } else { "" };
        let digits = &literal[sign.len()..];
        let without_zeros = digits.trim_start_matches('0');
        let zero = if without_zeros.starts_with(|next: char| next.is_ascii_digit()) {
            ""
        } else {
            "0"
        };
        if zero.len() + without_zeros.len() < digits.len() {
            return Err(self.error(&format!("write {sign}{zero}{without_zeros}")));
        }
        self.json += literal;
        self.offset += word.len();
        Ok(())
    }
}

fn starts_with_curly_quote(word: &str) -> bool {
    word.starts_with(['“', '”', '„', '‘', '’', '‚', '«', '»'])
}
