//! Lines, and the tokens of a line, as people type them and as word processors change them.

use winnow::combinator::{alt, preceded, repeat};
use winnow::error::EmptyError;
use winnow::token::{any, one_of, take_till, take_while};
use winnow::{LocatingSlice, Parser};

use crate::error::Span;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Line<'a> {
    pub text: &'a str,
    pub span: Span,
    /// The capital letter that a lettered list has at this line. Any other one is an initial, as in "J. Doe".
    pub letter: char,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    Word,
    Quoted,
    /// A quotation mark that nothing closes, and the rest of the line.
    Unclosed,
    Mark(char),
    Comment,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Token<'a> {
    pub kind: Kind,
    /// Without its quotation marks.
    pub text: &'a str,
    pub span: Span,
}

const DOUBLE: [char; 6] = ['"', '“', '”', '„', '«', '»'];
const SINGLE: [char; 4] = ['\'', '‘', '’', '‚'];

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
        if list_mark(text, letter)
            .trim_start_matches(is_space)
            .starts_with(letter)
        {
            next_letter = char::from(letter as u8 + 1).min('Z');
        }
        Some(Line { text, span, letter })
    })
}

/// The beginning of a line, if that is the mark of a list: "-", "1.", "(a)", "iv)", "Step 2:", or several of those.
pub(super) fn list_mark(text: &str, letter: char) -> &str {
    let mut rest = text;
    while let Some(after) = after_mark(rest.trim_start_matches(is_space), letter, rest == text) {
        rest = after;
    }
    &text[..text.len() - rest.len()]
}

fn after_mark(text: &str, letter: char, is_first: bool) -> Option<&str> {
    const BULLETS: [char; 13] = [
        '-', '–', '—', '*', '+', '>', '•', '◦', '‣', '▪', '·', '●', '○',
    ];
    if let Some(rest) = text.strip_prefix(BULLETS) {
        return rest
            .starts_with(|it: char| is_space(it) || it.is_alphabetic())
            .then_some(rest);
    }
    let is_step = text
        .get(..5)
        .is_some_and(|it| it.eq_ignore_ascii_case("step "));
    let text = &text[if is_step { 5 } else { 0 }..];
    let inner = text.trim_start_matches(['(', '[', '（']);
    let rest = inner.trim_start_matches(|it: char| it.is_ascii_alphanumeric());
    let label = &inner[..inner.len() - rest.len()];
    // In "1.2 Alice", the number has two parts.
    let is_number = label.starts_with(|it: char| it.is_ascii_digit());
    let rest = match rest
        .strip_prefix('.')
        .filter(|it| is_number && it.starts_with(|it: char| it.is_ascii_digit()))
    {
        Some(part) => part.trim_start_matches(|it: char| it.is_ascii_digit()),
        None => rest,
    };
    let is_roman = label.len() <= 5 && label.chars().all(|it| "ivxIVX".contains(it));
    let has_digit = label.contains(|it: char| it.is_ascii_digit());
    let mut after = rest.chars();
    let is_mark = match after.next()? {
        ')' | ']' | '）' => has_digit || label.len() == 1 || is_roman,
        '.' | '．' | '、' => {
            is_number
                || is_roman
                || label.len() == 1
                    && label.starts_with(|it: char| it.is_lowercase() || it == letter)
        }
        ':' => has_digit && label.len() <= 3,
        gap => {
            is_space(gap)
                && is_first
                && is_number
                && label.ends_with(|it: char| it.is_ascii_digit())
        }
    };
    let after = if rest.starts_with(is_space) {
        rest
    } else {
        after.as_str()
    };
    let is_apart = after.starts_with(|it: char| is_space(it) || is_number && it.is_uppercase());
    (is_mark && is_apart && !label.is_empty()).then_some(after)
}

/// Whether the first line that is no comment begins with a word, and is not a field of JSON without its braces.
pub(crate) fn begins_with_a_word(text: &str) -> bool {
    let mut all = lines(text).map(|line| {
        let mark = list_mark(line.text, line.letter);
        line.text[mark.len()..].trim_start_matches(is_space)
    });
    let first =
        all.find(|line| !(line.is_empty() || line.starts_with('#') || line.starts_with("//")));
    first.is_some_and(|line| line.starts_with(char::is_alphabetic) && !line.ends_with('{'))
}

pub(super) fn is_space(character: char) -> bool {
    character.is_whitespace() || matches!(character, '\u{feff}' | '\u{200b}' | '\u{2060}')
}

/// The sign that a character stands for. Keyboards for Chinese and Japanese have signs of their own.
fn mark(character: char) -> Option<char> {
    match character {
        ',' | '，' | '、' | ';' => Some(','),
        '=' | '＝' => Some('='),
        '{' | '[' => Some('{'),
        '}' | ']' => Some('}'),
        _ => None,
    }
}

pub(crate) fn is_quoted(text: &str) -> bool {
    text.starts_with(DOUBLE) || text.starts_with(SINGLE)
}

/// The text between quotation marks, if they stand around all of it.
pub(super) fn unquoted(text: &str) -> &str {
    let inner = text
        .strip_prefix(DOUBLE)
        .and_then(|rest| rest.strip_suffix(DOUBLE));
    inner
        .filter(|inner| !inner.contains(DOUBLE))
        .unwrap_or(text)
}

type Text<'a> = LocatingSlice<&'a str>;

pub(super) fn tokens(line: Line<'_>) -> Vec<Token<'_>> {
    let located = token.with_span().map(|((kind, text), range)| {
        let (start, end) = (line.span.start + range.start, line.span.start + range.end);
        let span = Span {
            start,
            end,
            ..line.span
        };
        Token { kind, text, span }
    });
    let mut all = repeat(0.., preceded(take_while(0.., is_space), located));
    let mut all: Vec<Token<'_>> = all
        .parse_next(&mut Text::new(line.text))
        .unwrap_or_default();
    // A line may end like a sentence.
    if let Some(at) = all.iter().rposition(|token| token.kind != Kind::Comment)
        && all[at].kind == Kind::Word
        && let Some(word) = all[at].text.strip_suffix(['.', '。'])
    {
        all[at].span.end -= all[at].text.len() - word.len();
        all[at].text = word;
        if word.is_empty() {
            all.remove(at);
        }
    }
    all
}

fn token<'a>(input: &mut Text<'a>) -> Result<(Kind, &'a str), EmptyError> {
    let rest = || take_while(0.., |_: char| true);
    let quoted = |open: &'static [char], close: &'static [char]| {
        (one_of(open), take_till(0.., close), any).map(|(_, text, _)| (Kind::Quoted, text))
    };
    let ends_word = |it: char| is_space(it) || mark(it).is_some() || DOUBLE.contains(&it);
    alt((
        (alt(("#", "//")), rest())
            .take()
            .map(|text| (Kind::Comment, text)),
        quoted(&['«'], &['»']),
        quoted(&DOUBLE, &DOUBLE),
        quoted(&SINGLE, &SINGLE),
        (one_of(DOUBLE), rest())
            .take()
            .map(|text| (Kind::Unclosed, text)),
        any.verify_map(mark).map(Kind::Mark).with_taken(),
        take_till(1.., ends_word).map(|text| (Kind::Word, text)),
    ))
    .parse_next(input)
}
