//! Finds the values in a text of EDN or JSON, without building them.
//!
//! It only needs the brackets and quotes of a value to be whole. So a field that does not count may have anything that Clojure
//! prints, and passing it takes no memory.

use text::confusables::is_blank;

use super::{ParseError, count, error_at};
use crate::json::quoted;

/// How many tags or other marks may stand before a value.
const MARKS_MAX: u32 = 32;

/// The two notations.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notation {
    Edn,
    Json,
}

/// The kinds of bytes: those that end a word, and of these the ones that matter inside brackets.
const ENDS_WORD: u8 = 1;
const NESTS: u8 = 2;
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

/// A place in a text.
#[derive(Clone)]
pub struct Scanner<'a> {
    text: &'a str,
    /// The byte, from 0.
    pub at: usize,
    notation: Notation,
}

/// What would be allowed at the place where a scanner has stopped.
pub type Expected = &'static str;

impl<'a> Scanner<'a> {
    pub fn new(text: &'a str, notation: Notation) -> Self {
        Scanner {
            text,
            at: 0,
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
        self.text.as_bytes().get(self.at).copied()
    }

    /// The error for this place.
    pub fn error_at(&self, allowed: Expected) -> ParseError {
        let before = &self.text[..self.at];
        let begin = before.rfind('\n').map_or(0, |at| at + 1);
        let character = count(&self.text[begin..], self.at - begin) + 1;
        let value = match self.text[self.at..].lines().next().unwrap_or("") {
            "" => "its end".to_owned(),
            rest => quoted(rest),
        };
        let field = format!("the line, at character {character}");
        error_at(newlines(before) + 1, &field, value, allowed)
    }

    /// Skips spaces, commas, comments, and values after `#_`.
    #[inline]
    pub fn space(&mut self) -> Result<(), Expected> {
        self.space_within(0)
    }

    /// The next value, without its tags.
    #[inline]
    pub fn value(&mut self) -> Result<&'a str, Expected> {
        self.space()?;
        let begin = self.at;
        // Most values are plain words and strings, with nothing before them.
        match self.peek() {
            Some(b':' | b'0'..=b'9' | b'a'..=b'z') => self.word(),
            Some(b'"') => self.string()?,
            _ => return self.value_within(0),
        }
        Ok(&self.text[begin..self.at])
    }

    /// Reads a map, and gives each name and value to `take`. Returns the whole map; `None` if the next value is no map.
    pub fn fields(
        &mut self,
        mut take: impl FnMut(&'a str, &'a str),
    ) -> Result<Option<&'a str>, Expected> {
        self.marks(0)?;
        let begin = self.at;
        if self.peek() != Some(b'{') {
            return Ok(None);
        }
        self.at += 1;
        loop {
            self.space()?;
            match self.peek() {
                Some(b'}') => {
                    self.at += 1;
                    return Ok(Some(&self.text[begin..self.at]));
                }
                None => return Err("a value, or }"),
                Some(_) => {}
            }
            let name = self.value()?;
            // Clojure prints a keyword with a blank in it as two words. The second is no name.
            if name.starts_with([':', '"']) {
                take(name, self.value()?);
            }
        }
    }

    #[inline]
    fn space_within(&mut self, marks: u32) -> Result<(), Expected> {
        loop {
            match self.peek() {
                Some(0..=b' ' | b',') => self.at += 1,
                Some(b':') if self.notation == Notation::Json => self.at += 1,
                Some(b';') => self.skip_line(),
                Some(b'#') if self.text[self.at..].starts_with("#_") => self.discard(marks)?,
                Some(b'#' | b'/')
                    if self.notation == Notation::Json
                        && super::is_comment(&self.text[self.at..]) =>
                {
                    self.skip_line()
                }
                Some(0xc2..) => match self.blank() {
                    Some(length) => self.at += length,
                    None => return Ok(()),
                },
                _ => return Ok(()),
            }
        }
    }

    #[cold]
    fn discard(&mut self, marks: u32) -> Result<(), Expected> {
        self.at += 2;
        self.value_within(marks + 1).map(drop)
    }

    /// The length of the next character, if it is a blank.
    fn blank(&self) -> Option<usize> {
        let next = self.text[self.at..].chars().next();
        next.filter(|next| is_blank(*next)).map(char::len_utf8)
    }

    fn skip_line(&mut self) {
        let rest = &self.text[self.at..];
        self.at += rest.find('\n').unwrap_or(rest.len());
    }

    /// Skips what stands before a value: space, tags such as that of a record, and metadata.
    #[inline]
    fn marks(&mut self, marks: u32) -> Result<(), Expected> {
        if marks > MARKS_MAX {
            return Err("tags and #_ at most 32 deep");
        }
        loop {
            self.space_within(marks)?;
            match self.text.as_bytes()[self.at..] {
                [b'#', b'{' | b'#' | b'\'' | b'<', ..] => return Ok(()),
                [b'#', ..] => self.word(),
                [b'^', ..] => {
                    self.at += 1;
                    self.value_within(marks + 1)?;
                }
                [b'@' | b'\'' | b'`' | b'~', b'(' | b'[' | b'{' | b'#', ..] => self.at += 1,
                _ => return Ok(()),
            }
        }
    }

    fn value_within(&mut self, marks: u32) -> Result<&'a str, Expected> {
        self.marks(marks)?;
        let begin = self.at;
        match self.text.as_bytes()[begin..] {
            [] | [b')' | b']' | b'}', ..] => return Err("a value"),
            [b'"', ..] => self.string()?,
            [b'(' | b'[' | b'{', ..] | [b'#', b'{', ..] => self.nested()?,
            [b'#', b'<', ..] => self.unreadable(),
            [b'\\', ..] => {
                self.escape();
                self.word();
            }
            _ => self.word(),
        }
        Ok(&self.text[begin..self.at])
    }

    #[inline]
    fn word(&mut self) {
        loop {
            self.skip_until(ENDS_WORD);
            if self.peek().is_none_or(|next| next < 0xc2) || self.blank().is_some() {
                return;
            }
            self.at += 1;
        }
    }

    #[inline]
    fn skip_until(&mut self, kind: u8) {
        let rest = &self.text.as_bytes()[self.at..];
        let found = rest
            .iter()
            .position(|byte| KINDS[usize::from(*byte)] & kind != 0);
        self.at += found.unwrap_or(rest.len());
    }

    /// Skips a backslash and the character after it.
    fn escape(&mut self) {
        self.at += 1;
        self.at += self.text[self.at..]
            .chars()
            .next()
            .map_or(0, char::len_utf8);
    }

    #[inline]
    fn string(&mut self) -> Result<(), Expected> {
        self.at += 1;
        loop {
            let rest = &self.text.as_bytes()[self.at..];
            let found = rest.iter().position(|byte| matches!(byte, b'"' | b'\\'));
            self.at += found.unwrap_or(rest.len());
            match self.peek() {
                None => return Err("a text, and its end"),
                Some(b'\\') => self.escape(),
                Some(_) => {
                    self.at += 1;
                    return Ok(());
                }
            }
        }
    }

    /// Skips an object as old versions of Clojure print it: `#<Exception …>`.
    fn unreadable(&mut self) {
        let mut depth = 0;
        let end = self.text.as_bytes()[self.at..].iter().position(|byte| {
            depth += i32::from(*byte == b'<') - i32::from(*byte == b'>');
            *byte == b'>' && depth == 0
        });
        self.at = end.map_or(self.text.len(), |end| self.at + end + 1);
    }

    fn nested(&mut self) -> Result<(), Expected> {
        let mut depth = 0_usize;
        loop {
            self.skip_until(NESTS);
            match self.text.as_bytes()[self.at..] {
                [] => return Err("a value, or a closing bracket"),
                [b'"', ..] => self.string()?,
                [b'\\', ..] => self.escape(),
                [b';', ..] => self.skip_line(),
                [b'#', b'<', ..] => self.unreadable(),
                [b'#', ..] => self.at += 1,
                [b'(' | b'[' | b'{', ..] => (self.at, depth) = (self.at + 1, depth + 1),
                _ => {
                    (self.at, depth) = (self.at + 1, depth - 1);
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
