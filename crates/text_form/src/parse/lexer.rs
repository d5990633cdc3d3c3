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
    /// The capital letter that a lettered list would have at this line. Any other letter is an initial, as in "J.
    /// Doe".
    pub letter: char,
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
    /// Without its quotation marks.
    pub text: &'a str,
    pub span: Span,
}

const DOUBLE_QUOTES: [char; 6] = ['"', '“', '”', '„', '«', '»'];
const SINGLE_QUOTES: [char; 4] = ['\'', '‘', '’', '‚'];

/// The lines of a text, whichever way they end.
pub(crate) fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    let (mut next, mut next_letter) = (Some(0), 'A');
    (1..).map_while(move |line| {
        let start = next?;
        let length = text[start..].find(['\n', '\r']);
        let end = length.map_or(text.len(), |length| start + length);
        next = length.map(|_| end + 1 + usize::from(text[end..].starts_with("\r\n")));
        let span = Span { line, start, end };
        let text = &text[start..end];
        let letter = next_letter;
        if list_marker(text, letter)
            .trim_start_matches(is_space)
            .starts_with(letter)
        {
            next_letter = char::from(letter as u8 + 1).min('Z');
        }
        Some(Line { text, span, letter })
    })
}

/// The list markers with which a line begins, if any: "-", "1.", "(a)", "iv)" or "Step 2:".
pub(super) fn list_marker(text: &str, letter: char) -> &str {
    let mut rest = text;
    while let Some(after) =
        strip_list_marker(rest.trim_start_matches(is_space), letter, rest == text)
    {
        rest = after;
    }
    &text[..text.len() - rest.len()]
}

/// The rest of `text` if it begins with a list marker. A bare number is a marker only at the start of a line.
fn strip_list_marker(text: &str, letter: char, is_first: bool) -> Option<&str> {
    const BULLETS: [char; 13] = [
        '-', '–', '—', '*', '+', '>', '•', '◦', '‣', '▪', '·', '●', '○',
    ];
    if let Some(rest) = text.strip_prefix(BULLETS) {
        return rest
            .starts_with(|character: char| is_space(character) || character.is_alphabetic())
            .then_some(rest);
    }
    let is_step = text
        .get(..5)
        .is_some_and(|prefix| prefix.eq_ignore_ascii_case("step "));
    let text = &text[if is_step { 5 } else { 0 }..];
    let inner = text.trim_start_matches(['(', '[', '（']);
    let rest = inner.trim_start_matches(|character: char| character.is_ascii_alphanumeric());
    let label = &inner[..inner.len() - rest.len()];
    // In "1.2 Alice", the number has two parts.
    let is_number = label.starts_with(|character: char| character.is_ascii_digit());
    let rest = match rest
        .strip_prefix('.')
        .filter(|part| is_number && part.starts_with(|character: char| character.is_ascii_digit()))
    {
        Some(part) => part.trim_start_matches(|character: char| character.is_ascii_digit()),
        None => rest,
    };
    let is_roman = label.len() <= 5 && label.chars().all(|character| "ivxIVX".contains(character));
    let has_digit = label.contains(|character: char| character.is_ascii_digit());
    let mut after = rest.chars();
    let is_marker = match after.next()? {
        ')' | ']' | '）' => has_digit || label.len() == 1 || is_roman,
        '.' | '．' | '、' => {
            is_number
                || is_roman
                || label.len() == 1
                    && label.starts_with(|character: char| {
                        character.is_lowercase() || character == letter
                    })
        }
        ':' => has_digit && label.len() <= 3,
        gap => {
            is_space(gap)
                && is_first
                && is_number
                && label.ends_with(|character: char| character.is_ascii_digit())
        }
    };
    let after = if rest.starts_with(is_space) {
        rest
    } else {
        after.as_str()
    };
    let is_separated = after.starts_with(|character: char| {
        is_space(character) || is_number && character.is_uppercase()
    });
    (is_marker && is_separated && !label.is_empty()).then_some(after)
}

/// Whether the first line that is no comment begins with a word, and is not a field of JSON without its braces.
pub(crate) fn begins_with_a_word(text: &str) -> bool {
    let mut contents = lines(text).map(|line| {
        let mark = list_marker(line.text, line.letter);
        line.text[mark.len()..].trim_start_matches(is_space)
    });
    let first =
        contents.find(|line| !(line.is_empty() || line.starts_with('#') || line.starts_with("//")));
    first.is_some_and(|line| line.starts_with(char::is_alphabetic) && !line.ends_with('{'))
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

pub(super) fn tokens(line: Line<'_>) -> Vec<Token<'_>> {
    let locate_error = token.with_span().map(|((kind, text), range)| {
        let (start, end) = (line.span.start + range.start, line.span.start + range.end);
        let span = Span {
            start,
            end,
            ..line.span
        };
        Token { kind, text, span }
    });
    let mut tokens = repeat(0.., preceded(take_while(0.., is_space), locate_error));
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
