//! The primitive parsers from which the grammar is built. Each records in [`ParseState`] what it expected or matched.

use std::cell::RefCell;

use winnow::error::EmptyError;
use winnow::{Parser, Stateful};

use super::Spanned;
use super::keywords::Keyword;
use super::lexer::{Kind, Token};
use crate::diagnostic::Span;

/// The remaining tokens of a line (`input.input`), and the state that all parsers of the line share (`input.state`).
pub(super) type Input<'a> = Stateful<&'a [Token<'a>], &'a RefCell<ParseState>>;
pub(super) type ParseResult<T> = Result<T, EmptyError>;

/// What the grammar would accept at some position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Expected {
    Keyword(&'static str),
    Punctuation(char),
    Name,
    Key,
    Value,
    Number,
    Promise,
    End,
}

/// What parsing a line records besides its result. Backtracking does not undo it.
#[derive(Clone, Debug)]
pub(super) struct ParseState {
    /// How many tokens were left at the furthest position at which a parser failed.
    pub tokens_left: usize,
    /// What would have been accepted at that position.
    pub expected: Vec<Expected>,
    /// The tokens that were matched as keywords.
    pub keywords: Vec<Span>,
}

impl Default for ParseState {
    fn default() -> Self {
        ParseState {
            tokens_left: usize::MAX,
            expected: Vec::new(),
            keywords: Vec::new(),
        }
    }
}

/// Fails, and records what was expected unless another parser has already got further.
pub(super) fn fail<T>(input: &Input<'_>, expected: Expected) -> ParseResult<T> {
    let mut state = input.state.borrow_mut();
    if input.len() < state.tokens_left {
        state.tokens_left = input.len();
        state.expected.clear();
    }
    if input.len() == state.tokens_left && !state.expected.contains(&expected) {
        state.expected.push(expected);
    }
    Err(EmptyError)
}

/// Consumes the next token if `convert` accepts it.
pub(super) fn token<T>(
    input: &mut Input<'_>,
    expected: Expected,
    convert: impl FnOnce(&Token<'_>) -> Option<T>,
) -> ParseResult<T> {
    let Some(value) = input.first().and_then(convert) else {
        return fail(input, expected);
    };
    input.input = &input.input[1..];
    Ok(value)
}

pub(super) fn punctuation<'a>(punctuation: char) -> impl Parser<Input<'a>, (), EmptyError> {
    move |input: &mut Input<'a>| {
        token(input, Expected::Punctuation(punctuation), |token| {
            (token.kind == Kind::Punctuation(punctuation)).then_some(())
        })
    }
}

pub(super) fn keyword<'a>(spellings: Keyword) -> impl Parser<Input<'a>, (), EmptyError> {
    move |input: &mut Input<'a>| expect_keyword(input, spellings)
}

/// Consumes a keyword in any of its synonymous spellings, or fails. The first spelling is the one that errors name.
pub(super) fn expect_keyword(input: &mut Input<'_>, spellings: &[&'static str]) -> ParseResult<()> {
    let Some(length) = keyword_length(input.input, spellings) else {
        return fail(input, Expected::Keyword(spellings[0]));
    };
    consume_as_keyword(input, length);
    Ok(())
}

/// Consumes `length` tokens, and records them for highlighting.
pub(super) fn consume_as_keyword(input: &mut Input<'_>, length: usize) {
    let (taken, rest) = input.input.split_at(length);
    let spans = taken.iter().map(|token| token.span);
    input.state.borrow_mut().keywords.extend(spans);
    input.input = rest;
}

/// Consumes the longest of these keywords that comes next, and returns the value that is paired with it.
pub(super) fn longest_keyword<T, W: AsRef<[&'static str]>>(
    input: &mut Input<'_>,
    alternatives: impl IntoIterator<Item = (W, T)>,
) -> ParseResult<T> {
    let mut longest: Option<(W, T)> = None;
    let mut longest_length = 0;
    for (spellings, value) in alternatives {
        match keyword_length(input.input, spellings.as_ref()) {
            Some(length) if length > longest_length => {
                longest_length = length;
                longest = Some((spellings, value));
            }
            Some(_) => {}
            // This only records that the keyword would have been accepted. The loop goes on.
            None => drop(fail::<()>(input, Expected::Keyword(spellings.as_ref()[0]))),
        }
    }
    let (spellings, value) = longest.ok_or(EmptyError)?;
    expect_keyword(input, spellings.as_ref()).map(|()| value)
}

/// Consumes a keyword if it comes next. Its absence is not recorded, so errors and completion don't offer it.
pub(super) fn eat(input: &mut Input<'_>, spellings: Keyword) -> bool {
    starts_with_keyword(input.input, spellings) && expect_keyword(input, spellings).is_ok()
}

pub(super) fn starts_with_keyword(tokens: &[Token<'_>], spellings: Keyword) -> bool {
    keyword_length(tokens, spellings).is_some()
}

pub(super) fn starts_with_any(tokens: &[Token<'_>], keywords: &[Keyword]) -> bool {
    keywords
        .iter()
        .any(|keyword| starts_with_keyword(tokens, keyword))
}

/// Looks ahead: runs a parser without consuming tokens or recording anything.
pub(super) fn lookahead<T>(
    tokens: &[Token<'_>],
    parser: impl FnOnce(&mut Input<'_>) -> ParseResult<T>,
) -> Option<T> {
    let state = &RefCell::default();
    parser(&mut Input {
        input: tokens,
        state,
    })
    .ok()
}

/// How many tokens the longest matching spelling takes. Matching ignores letter case and a trailing colon or
/// exclamation mark, and treats hyphens and underscores as spaces.
pub(super) fn keyword_length(tokens: &[Token<'_>], spellings: &[&str]) -> Option<usize> {
    let normalize = |letter: u8| match letter {
        b'-' | b'_' => b' ',
        _ => letter.to_ascii_lowercase(),
    };
    let lengths = spellings.iter().filter_map(|spelling| {
        let mut rest = spelling.as_bytes();
        for (index, token) in tokens.iter().enumerate() {
            let word = token.text.trim_end_matches([':', '!']).as_bytes();
            let (prefix, after) = rest.split_at_checked(word.len())?;
            let mut pairs = word.iter().zip(prefix);
            if token.kind != Kind::Word || !pairs.all(|(a, b)| normalize(*a) == normalize(*b)) {
                return None;
            }
            match after.split_first() {
                None => return Some(index + 1),
                Some((gap, after)) if normalize(*gap) == b' ' => rest = after,
                Some(_) => return None,
            }
        }
        None
    });
    lengths.max()
}

/// Adds the span of the consumed tokens to a parser's result. It fails if the parser consumes none.
pub(super) fn spanned<'a, T>(
    mut parser: impl Parser<Input<'a>, T, EmptyError>,
) -> impl Parser<Input<'a>, Spanned<T>, EmptyError> {
    move |input: &mut Input<'a>| {
        let before = input.input;
        let value = parser.parse_next(input)?;
        let taken = &before[..before.len() - input.len()];
        let (first, last) = taken.first().zip(taken.last()).ok_or(EmptyError)?;
        let span = first.span.to(last.span);
        Ok(Spanned { value, span })
    }
}
