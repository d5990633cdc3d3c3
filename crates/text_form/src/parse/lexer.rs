//! Splits the source into lines, and a line into tokens.
//!
//! Texts are pasted from slides and word processors, so list markers, curly quotation marks and full-width
//! punctuation are accepted.

use winnow::combinator::{alt, preceded, repeat};
use winnow::error::EmptyError;
use winnow::token::{any, one_of, take_till, take_while};
use winnow::{LocatingSlice, Parser};

use crate::diagnostic::Span;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Line<'a> {
    pub text: &'a str,
    pub span: Span,
    /// The letter that a list "A.", "B.", … would have next, at this line. Any other capital before a full stop is not a list
    /// marker but an initial, as in "J. Doe".
    pub list_letter: char,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Word,
    Quoted,
    /// A quotation mark that nothing closes, and the rest of the line.
    Unclosed,
    Punctuation(char),
    Comment,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Token<'a> {
    pub kind: Kind,
    /// The text without quotation marks.
    pub text: &'a str,
    pub span: Span,
}

const DOUBLE_QUOTES: [char; 6] = ['"', '“', '”', '„', '«', '»'];
const SINGLE_QUOTES: [char; 4] = ['\'', '‘', '’', '‚'];

/// The lines of a text, which may end with LF, CRLF or CR.
pub(crate) fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    let (mut next_start, mut next_letter) = (Some(0), 'A');
    (1..).map_while(move |line| {
        let start = next_start?;
        let length = text[start..].find(['\n', '\r']);
        let end = length.map_or(text.len(), |length| start + length);
        let ending_length = if text[end..].starts_with("\r\n") {
            2
        } else {
            1
        };
        next_start = length.map(|_| end + ending_length);
        let span = Span { line, start, end };
        let text = &text[start..end];
        let list_letter = next_letter;
        if list_marker(text, list_letter)
            .trim_start_matches(is_space)
            .starts_with(list_letter)
        {
            next_letter = char::from(list_letter as u8 + 1).min('Z');
        }
        Some(Line {
            text,
            span,
            list_letter,
        })
    })
}

/// The list markers with which a line begins, if any: "-", "1.", "(a)", "iv)" or "Step 2:".
pub(super) fn list_marker(text: &str, list_letter: char) -> &str {
    let mut rest = text;
    while let Some(after) =
        strip_list_marker(rest.trim_start_matches(is_space), list_letter, rest == text)
    {
        rest = after;
    }
    &text[..text.len() - rest.len()]
}

/// The rest of `text` if it begins with a list marker. A bare number is a marker only at the start of a line.
fn strip_list_marker(text: &str, list_letter: char, is_line_start: bool) -> Option<&str> {
    const BULLETS: [char; 13] = [
        '-', '–', '—', '*', '+', '>', '•', '◦', '‣', '▪', '·', '●', '○',
    ];
    if let Some(rest) = text.strip_prefix(BULLETS) {
        let is_separated = rest.starts_with(|c: char| is_space(c) || c.is_alphabetic());
        return is_separated.then_some(rest);
    }
    // Any other marker is a label such as "2", "b" or "iv", and then a terminator. "Step " and brackets may precede it.
    let text = match text.split_at_checked("step ".len()) {
        Some((prefix, rest)) if prefix.eq_ignore_ascii_case("step ") => rest,
        _ => text,
    };
    let text = text.trim_start_matches(['(', '[', '（']);
    let mut rest = text.trim_start_matches(|c: char| c.is_ascii_alphanumeric());
    let label = &text[..text.len() - rest.len()];
    let (is_number, has_digit) = (label.starts_with(is_digit), label.contains(is_digit));
    // In "1.2 Alice", the number has two parts.
    if is_number
        && let Some(second_part) = rest.strip_prefix('.')
        && second_part.starts_with(is_digit)
    {
        rest = second_part.trim_start_matches(is_digit);
    }
    let is_roman = label.len() <= 5 && label.chars().all(|c| "ivxIVX".contains(c));
    let is_list_letter =
        label.len() == 1 && label.starts_with(|c: char| c.is_lowercase() || c == list_letter);
    let terminator = rest.chars().next()?;
    let is_marker = match terminator {
        // "2)", "(b)", "iv)"
        ')' | ']' | '）' => has_digit || label.len() == 1 || is_roman,
        // "2.", "iv.", "b."
        '.' | '．' | '、' => is_number || is_roman || is_list_letter,
        // "2:", "t1:"
        ':' => has_digit && label.len() <= 3,
        // A bare number, as in "2 Alice writes".
        _ => is_space(terminator) && is_line_start && is_number && label.ends_with(is_digit),
    };
    if !is_space(terminator) {
        rest = &rest[terminator.len_utf8()..];
    }
    let is_separated = rest.starts_with(|c: char| is_space(c) || is_number && c.is_uppercase());
    (is_marker && is_separated && !label.is_empty()).then_some(rest)
}

/// Whether the first line that is neither blank nor a comment begins with a letter, and does not end with "{" as a piece of JSON
/// would.
pub(crate) fn begins_with_a_word(text: &str) -> bool {
    let mut contents = lines(text).map(|line| {
        let marker = list_marker(line.text, line.list_letter);
        line.text[marker.len()..].trim_start_matches(is_space)
    });
    let first =
        contents.find(|line| !(line.is_empty() || line.starts_with('#') || line.starts_with("//")));
    first.is_some_and(|line| line.starts_with(char::is_alphabetic) && !line.ends_with('{'))
}

pub(crate) fn is_digit(character: char) -> bool {
    character.is_ascii_digit()
}

pub(super) fn is_space(character: char) -> bool {
    character.is_whitespace() || matches!(character, '\u{feff}' | '\u{200b}' | '\u{2060}')
}

/// The ASCII punctuation that a character stands for. Chinese and Japanese keyboards have their own forms.
fn punctuation(character: char) -> Option<char> {
    match character {
        ',' | '，' | '、' | ';' => Some(','),
        '=' | '＝' => Some('='),
        '{' | '[' => Some('{'),
        '}' | ']' => Some('}'),
        _ => None,
    }
}

pub(crate) fn is_quoted(text: &str) -> bool {
    text.starts_with(DOUBLE_QUOTES) || text.starts_with(SINGLE_QUOTES)
}

/// The text between quotation marks, if they stand around all of it.
pub(super) fn unquoted(text: &str) -> &str {
    let inner = text
        .strip_prefix(DOUBLE_QUOTES)
        .and_then(|rest| rest.strip_suffix(DOUBLE_QUOTES));
    inner
        .filter(|inner| !inner.contains(DOUBLE_QUOTES))
        .unwrap_or(text)
}

type Text<'a> = LocatingSlice<&'a str>;

/// Splits a line into tokens.
pub(super) fn tokens(line: Line<'_>) -> Vec<Token<'_>> {
    let spanned_token = token.with_span().map(|((kind, text), range)| {
        let (start, end) = (line.span.start + range.start, line.span.start + range.end);
        let span = Span {
            start,
            end,
            ..line.span
        };
        Token { kind, text, span }
    });
    let mut tokens = repeat(0.., preceded(take_while(0.., is_space), spanned_token));
    let mut tokens: Vec<Token<'_>> = tokens
        .parse_next(&mut Text::new(line.text))
        .unwrap_or_default();
    // A line may end with a full stop, which is not part of its last word.
    if let Some(last) = tokens.iter().rposition(|token| token.kind != Kind::Comment)
        && tokens[last].kind == Kind::Word
        && let Some(word) = tokens[last].text.strip_suffix(['.', '。'])
    {
        tokens[last].span.end -= tokens[last].text.len() - word.len();
        tokens[last].text = word;
        if word.is_empty() {
            tokens.remove(last);
        }
    }
    tokens
}

fn token<'a>(input: &mut Text<'a>) -> Result<(Kind, &'a str), EmptyError> {
    let rest = || take_while(0.., |_: char| true);
    let quoted = |open: &'static [char], close: &'static [char]| {
        (one_of(open), take_till(0.., close), any).map(|(_, text, _)| (Kind::Quoted, text))
    };
    let ends_word = |character: char| {
        is_space(character)
            || punctuation(character).is_some()
            || DOUBLE_QUOTES.contains(&character)
    };
    alt((
        (alt(("#", "//")), rest())
            .take()
            .map(|text| (Kind::Comment, text)),
        quoted(&['«'], &['»']),
        quoted(&DOUBLE_QUOTES, &DOUBLE_QUOTES),
        quoted(&SINGLE_QUOTES, &SINGLE_QUOTES),
        (one_of(DOUBLE_QUOTES), rest())
            .take()
            .map(|text| (Kind::Unclosed, text)),
        any.verify_map(punctuation)
            .map(Kind::Punctuation)
            .with_taken(),
        take_till(1.., ends_word).map(|text| (Kind::Word, text)),
    ))
    .parse_next(input)
}
