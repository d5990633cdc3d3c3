//! Finds the values in a text of EDN or JSON, without building them.
//!
//! The scanner only needs the brackets and quotes of a value to be whole. So a field that does not count may have anything that
//! Clojure prints, and passing it takes no memory.
//! EDN is Clojure's data notation. Commas are spaces, `;` begins a comment, `#_` discards the next value, and a *tag* such as
//! `#jepsen.Op` may stand before a value. A *word* is a value without quotes or brackets, such as `12` or `:read`.

use text::confusables::is_blank;

use super::error::{ParseError, error_at};
use super::{chars_before, is_comment};
use crate::json::quoted;

/// How many tags or other marks may stand before a value.
const MARKS_MAX: u32 = 32;

/// The two notations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notation {
    Edn,
    Json,
}

/// A flag in [`KINDS`]: the byte ends a word.
const ENDS_WORD: u8 = 1;
/// A flag in [`KINDS`]: the byte matters in the search for a closing bracket.
const NESTS: u8 = 2;
/// The flags of each byte. Bytes from 0xc2 on begin a multi-byte character, which may be a blank.
const KINDS: [u8; 256] = {
    let mut kinds = [0; 256];
    let mut byte = 0;
    while byte < 256 {
        kinds[byte] = match byte as u8 {
            b'(' | b')' | b'[' | b']' | b'{' | b'}' | b'"' | b';' => ENDS_WORD | NESTS,
            b'\\' | b'#' => NESTS,
            0..=b' ' | b',' | 0xc2.. => ENDS_WORD,
            _ => 0,
        };
        byte += 1;
    }
    kinds
};

/// A cursor in a text. The `depth` of its methods counts nested tags and `#_`, and is 0 at first.
#[derive(Clone)]
pub struct Scanner<'a> {
    text: &'a str,
    /// The byte offset.
    pub offset: usize,
    notation: Notation,
}

/// What would be allowed where a scanner has stopped.
pub type Expected = &'static str;

impl<'a> Scanner<'a> {
    pub fn new(text: &'a str, notation: Notation) -> Self {
        Scanner {
            text,
            offset: 0,
            notation,
        }
    }

    /// The values in a list or a map; `None` if this value is neither. In a map, names and values take turns.
    pub fn inside(value: &'a str, notation: Notation) -> Option<Self> {
        let inner = value.strip_prefix('#').unwrap_or(value);
        let inner = inner.strip_prefix(['[', '(', '{'])?;
        Some(Scanner::new(inner, notation))
    }

    pub fn peek(&self) -> Option<u8> {
        self.text.as_bytes().get(self.offset).copied()
    }

    /// The error for the current offset.
    pub fn error_at(&self, allowed: Expected) -> ParseError {
        let before = &self.text[..self.offset];
        let begin = before.rfind('\n').map_or(0, |offset| offset + 1);
        let character = chars_before(&self.text[begin..], self.offset - begin) + 1;
        let value = match self.text[self.offset..].lines().next().unwrap_or("") {
            "" => "its end".to_owned(),
            rest => quoted(rest),
        };
        let field = format!("the line, at character {character}");
        error_at(newlines(before) + 1, &field, value, allowed)
    }

    /// Skips spaces, commas, comments, and values after `#_`.
    #[inline]
    pub fn skip_space(&mut self) -> Result<(), Expected> {
        self.skip_space_at_depth(0)
    }

    /// The next value, without its tags.
    #[inline]
    pub fn value(&mut self) -> Result<&'a str, Expected> {
        self.skip_space()?;
        let begin = self.offset;
        // Most values are plain words and strings, with nothing before them.
        match self.peek() {
            Some(b':' | b'0'..=b'9' | b'a'..=b'z') => self.skip_word(),
            Some(b'"') => self.skip_string()?,
            _ => return self.value_at_depth(0),
        }
        Ok(&self.text[begin..self.offset])
    }

    /// Reads a map, and calls `on_field` with each name and value. Returns the whole map; `None` if the next value is no map.
    pub fn fields(
        &mut self,
        mut on_field: impl FnMut(&'a str, &'a str),
    ) -> Result<Option<&'a str>, Expected> {
        self.skip_marks(0)?;
        let begin = self.offset;
        if self.peek() != Some(b'{') {
            return Ok(None);
        }
        self.offset += 1;
        loop {
            self.skip_space()?;
            match self.peek() {
                Some(b'}') => {
                    self.offset += 1;
                    return Ok(Some(&self.text[begin..self.offset]));
                }
                None => return Err("a value, or }"),
                Some(_) => {}
            }
            let name = self.value()?;
            // Clojure prints a keyword with a blank in it as two words. So a word that is neither a keyword nor a string is
            // skipped.
            if name.starts_with([':', '"']) {
                on_field(name, self.value()?);
            }
        }
    }

    #[inline]
    fn skip_space_at_depth(&mut self, depth: u32) -> Result<(), Expected> {
        loop {
            match self.peek() {
                Some(0..=b' ' | b',') => self.offset += 1,
                Some(b':') if self.notation == Notation::Json => self.offset += 1,
                Some(b';') => self.skip_line(),
                Some(b'#') if self.text[self.offset..].starts_with("#_") => self.discard(depth)?,
                Some(b'#' | b'/')
                    if self.notation == Notation::Json && is_comment(&self.text[self.offset..]) =>
                {
                    self.skip_line()
                }
                Some(0xc2..) => match self.blank_len() {
                    Some(length) => self.offset += length,
                    None => return Ok(()),
                },
                _ => return Ok(()),
            }
        }
    }

    /// Skips `#_` and the value after it.
    #[cold]
    fn discard(&mut self, depth: u32) -> Result<(), Expected> {
        self.offset += 2;
        self.value_at_depth(depth + 1).map(drop)
    }

    /// The length of the next character, if it is a blank.
    fn blank_len(&self) -> Option<usize> {
        let next = self.text[self.offset..].chars().next();
        next.filter(|next| is_blank(*next)).map(char::len_utf8)
    }

    fn skip_line(&mut self) {
        let rest = &self.text[self.offset..];
        self.offset += rest.find('\n').unwrap_or(rest.len());
    }

    /// Skips what stands before a value: space, tags such as that of a record, and metadata.
    #[inline]
    fn skip_marks(&mut self, depth: u32) -> Result<(), Expected> {
        if depth > MARKS_MAX {
            return Err("tags and #_ at most 32 deep");
        }
        loop {
            self.skip_space_at_depth(depth)?;
            match self.text.as_bytes()[self.offset..] {
                [b'#', b'{' | b'#' | b'\'' | b'<', ..] => return Ok(()),
                [b'#', ..] => self.skip_word(),
                [b'^', ..] => {
                    self.offset += 1;
                    self.value_at_depth(depth + 1)?;
                }
                [b'@' | b'\'' | b'`' | b'~', b'(' | b'[' | b'{' | b'#', ..] => self.offset += 1,
                _ => return Ok(()),
            }
        }
    }

    fn value_at_depth(&mut self, depth: u32) -> Result<&'a str, Expected> {
        self.skip_marks(depth)?;
        let begin = self.offset;
        match self.text.as_bytes()[begin..] {
            [] | [b')' | b']' | b'}', ..] => return Err("a value"),
            [b'"', ..] => self.skip_string()?,
            [b'(' | b'[' | b'{', ..] | [b'#', b'{', ..] => self.skip_nested()?,
            [b'#', b'<', ..] => self.skip_unreadable(),
            [b'\\', ..] => {
                self.skip_escape();
                self.skip_word();
            }
            _ => self.skip_word(),
        }
        Ok(&self.text[begin..self.offset])
    }

    #[inline]
    fn skip_word(&mut self) {
        loop {
            self.skip_until(ENDS_WORD);
            if self.peek().is_none_or(|next| next < 0xc2) || self.blank_len().is_some() {
                return;
            }
            self.offset += 1;
        }
    }

    #[inline]
    fn skip_until(&mut self, kind: u8) {
        let rest = &self.text.as_bytes()[self.offset..];
        let found = rest
            .iter()
            .position(|byte| KINDS[usize::from(*byte)] & kind != 0);
        self.offset += found.unwrap_or(rest.len());
    }

    /// Skips a backslash and the character after it.
    fn skip_escape(&mut self) {
        self.offset += 1;
        self.offset += self.text[self.offset..]
            .chars()
            .next()
            .map_or(0, char::len_utf8);
    }

    #[inline]
    fn skip_string(&mut self) -> Result<(), Expected> {
        self.offset += 1;
        loop {
            let rest = &self.text.as_bytes()[self.offset..];
            let found = rest.iter().position(|byte| matches!(byte, b'"' | b'\\'));
            self.offset += found.unwrap_or(rest.len());
            match self.peek() {
                None => return Err("a text, and its end"),
                Some(b'\\') => self.skip_escape(),
                Some(_) => {
                    self.offset += 1;
                    return Ok(());
                }
            }
        }
    }

    /// Skips an object as old versions of Clojure print it: `#<Exception …>`.
    fn skip_unreadable(&mut self) {
        let mut depth = 0;
        let end = self.text.as_bytes()[self.offset..].iter().position(|byte| {
            depth += i32::from(*byte == b'<') - i32::from(*byte == b'>');
            *byte == b'>' && depth == 0
        });
        self.offset = end.map_or(self.text.len(), |end| self.offset + end + 1);
    }

    fn skip_nested(&mut self) -> Result<(), Expected> {
        let mut depth = 0_usize;
        loop {
            self.skip_until(NESTS);
            match self.text.as_bytes()[self.offset..] {
                [] => return Err("a value, or a closing bracket"),
                [b'"', ..] => self.skip_string()?,
                [b'\\', ..] => self.skip_escape(),
                [b';', ..] => self.skip_line(),
                [b'#', b'<', ..] => self.skip_unreadable(),
                [b'#', ..] => self.offset += 1,
                [b'(' | b'[' | b'{', ..] => (self.offset, depth) = (self.offset + 1, depth + 1),
                _ => {
                    (self.offset, depth) = (self.offset + 1, depth - 1);
                    if depth == 0 {
                        return Ok(());
                    }
                }
            }
        }
    }
}

/// The values up to the end of the list or the text.
impl<'a> Iterator for Scanner<'a> {
    type Item = &'a str;

    fn next(&mut self) -> Option<&'a str> {
        self.value().ok()
    }
}

/// How many lines end in a text.
pub fn newlines(text: &str) -> usize {
    // Small sums let the compiler count many bytes at once.
    let of_chunk = |chunk: &[u8]| {
        chunk
            .iter()
            .map(|byte| u8::from(*byte == b'\n'))
            .sum::<u8>()
    };
    text.as_bytes()
        .chunks(128)
        .map(|chunk| usize::from(of_chunk(chunk)))
        .sum()
}
