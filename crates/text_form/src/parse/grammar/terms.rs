//! Names, keys, values, and lists of them.

use serde_json::{Value as Json, json};
use winnow::Parser;
use winnow::combinator::{alt, delimited, opt, preceded, repeat, separated};
use winnow::error::EmptyError;

use crate::diagnostic::Span;
use crate::parse::combinators::{
    Expected, Input, ParseResult, fail, keyword_length, lookahead, punctuation, spanned,
    starts_with_keyword, token,
};
use crate::parse::keywords::*;
use crate::parse::lexer::{self, Kind, Line, Token};
use crate::parse::{Ident, IdentList, Reply, Spanned};

/// The most words of a name without quotation marks.
const NAME_WORDS_MAX: usize = 4;

const TIMES: &[char] = &['*', '×'];
const PLUS: &[char] = &['+'];
const MINUS: &[char] = &['-', '−', '–'];

pub(super) fn after_fillers<'a>(mut tokens: &'a [Token<'a>]) -> &'a [Token<'a>] {
    while let Some(length) =
        keyword_length(tokens, FILLERS).or(keyword_length(tokens, &ORDINALS[..1]))
    {
        tokens = &tokens[length..];
    }
    tokens
}

pub(super) fn fillers(input: &mut Input<'_>) {
    input.input = after_fillers(input.input);
}

/// A comma, "and", or both.
pub(super) fn comma(input: &mut Input<'_>) -> ParseResult<()> {
    let and = |input: &mut Input<'_>| {
        token(input, Expected::Punctuation(','), |token| {
            keyword_length(&[*token], AND).map(drop)
        })
    };
    alt(((punctuation(','), opt(and)).void(), and)).parse_next(input)
}

pub(super) fn names(input: &mut Input<'_>) -> ParseResult<IdentList> {
    spanned(|input: &mut Input<'_>| list_of(name, input)).parse_next(input)
}

pub(super) fn name(input: &mut Input<'_>) -> ParseResult<Ident> {
    name_until(input, |_| false)
}

/// A name in quotation marks, or all words up to the next keyword.
pub(super) fn name_until(
    input: &mut Input<'_>,
    is_terminator: fn(&[Token<'_>]) -> bool,
) -> ParseResult<Ident> {
    let tokens = input.input;
    let is_part = |index: &usize| {
        let rest = &tokens[*index..];
        // "Dr No" and "Node First" are names.
        let is_capitalized = rest[0].text.starts_with(char::is_uppercase)
            && rest[0].text.contains(char::is_lowercase);
        let continues = || {
            !is_terminator(rest)
                && (is_capitalized
                    || !AFTER_NAME
                        .iter()
                        .any(|word| starts_with_keyword(rest, word)))
        };
        rest[0].kind == Kind::Word && !is_reserved(rest) && (*index == 0 || continues())
    };
    let length = match tokens.first() {
        Some(token) if token.kind == Kind::Quoted => 1,
        _ => (0..tokens.len().min(NAME_WORDS_MAX))
            .take_while(is_part)
            .count(),
    };
    if length == 0 {
        return fail(input, Expected::Name);
    }
    input.input = &tokens[length..];
    let words: Vec<&str> = tokens[..length].iter().map(|token| token.text).collect();
    let mut name = words.join(" ");
    if tokens[0].kind == Kind::Word && name.len() > 1 && name.ends_with(':') {
        name.pop();
    }
    Ok(Spanned {
        value: name,
        span: tokens[0].span.to(tokens[length - 1].span),
    })
}

pub(super) fn is_reserved(tokens: &[Token<'_>]) -> bool {
    VERBS
        .iter()
        .chain(CONNECTIVES)
        .any(|word| starts_with_keyword(tokens, word))
}

/// A list of at least one item. It ends at a comma after which the next clause of the line begins.
pub(super) fn list_of<'a, T>(
    item: fn(&mut Input<'a>) -> ParseResult<T>,
    input: &mut Input<'a>,
) -> ParseResult<Vec<T>> {
    let next_item = |input: &mut Input<'a>| {
        let is_connective = CONNECTIVES
            .iter()
            .chain([&ONE_WAY])
            .any(|word| starts_with_keyword(input.input, word));
        if is_connective || starts_with_keyword(after_fillers(input.input), GETS) {
            Err(EmptyError)
        } else {
            item(input)
        }
    };
    let mut items = vec![item(input)?];
    items.extend(repeat::<_, _, Vec<T>, _, _>(0.., preceded(comma, next_item)).parse_next(input)?);
    Ok(items)
}

/// Whether "x =" is next.
pub(super) fn starts_with_assignment(tokens: &[Token<'_>]) -> bool {
    tokens
        .get(1)
        .is_some_and(|token| token.kind == Kind::Punctuation('='))
}

pub(super) fn key(input: &mut Input<'_>) -> ParseResult<Ident> {
    token(input, Expected::Key, |token| {
        let (value, span) = (token.text.to_owned(), token.span);
        matches!(token.kind, Kind::Word | Kind::Quoted).then_some(Spanned { value, span })
    })
}

pub(super) fn value(input: &mut Input<'_>) -> ParseResult<Json> {
    let items = separated(0.., key.map(|item| Json::String(item.value)), comma);
    let plain = |input: &mut Input<'_>| token(input, Expected::Value, plain_value);
    alt((
        plain,
        delimited(punctuation('{'), items, punctuation('}')).map(Json::Array),
    ))
    .parse_next(input)
}

/// A value, or a formula with the last value that the client read of a key: "x + 1", "x * 2 - 3", "x+1".
pub(super) fn expression(input: &mut Input<'_>) -> ParseResult<Json> {
    let is_sign = |token: Option<&Token<'_>>, signs: &[char]| {
        token.is_some_and(|token| {
            token.kind == Kind::Word && token.text.strip_prefix(signs) == Some("")
        })
    };
    if !is_sign(input.get(1), &[TIMES, PLUS, MINUS].concat()) {
        return unspaced_formula(input).map_or_else(|| value(input), Ok);
    }
    let mut formula = json!({ "saw": key(input)?.value });
    for (field, signs, factor) in [("times", TIMES, 1), ("plus", PLUS, 1), ("plus", MINUS, -1)] {
        if is_sign(input.first(), signs) && formula.get(field).is_none() {
            input.input = &input.input[1..];
            let number = token(input, Expected::Number, |token| {
                plain_value(token)?.as_i64()
            })?;
            formula[field] = number.saturating_mul(factor).into();
        }
    }
    Ok(formula)
}

/// A formula in which an operator touches a key or a number. If it has no space at all, it may also be a string.
fn unspaced_formula(input: &mut Input<'_>) -> Option<Json> {
    let signs = &[TIMES, PLUS, MINUS].concat()[..];
    let (mut text, mut count) = (String::new(), 0);
    for token in input.iter().take_while(|token| token.kind == Kind::Word) {
        if count > 0 && !text.ends_with(signs) && !token.text.starts_with(signs) {
            break;
        }
        text += token.text;
        count += 1;
    }
    let (key, mut rest) = text.split_at(text.find(signs)?);
    let mut formula = json!({ "saw": key });
    for (field, signs, factor) in [("times", TIMES, 1), ("plus", PLUS, 1), ("plus", MINUS, -1)] {
        if let Some(term) = rest
            .strip_prefix(signs)
            .filter(|_| formula.get(field).is_none())
        {
            rest = term.trim_start_matches(|character: char| character.is_ascii_digit());
            let number: i64 = term[..term.len() - rest.len()].parse().ok()?;
            formula[field] = (number * factor).into();
        }
    }
    if !rest.is_empty() || !key.starts_with(char::is_alphabetic) {
        return None;
    }
    if count == 1 {
        formula["text"] = text.into();
    }
    input.input = &input.input[count..];
    Some(formula)
}

fn plain_value(token: &Token<'_>) -> Option<Json> {
    let number = token.text.replacen(['−', '–'], "-", 1).parse::<i64>();
    match (token.kind, number) {
        (Kind::Word, Ok(number)) => Some(number.into()),
        _ if keyword_length(&[*token], NOTHING).is_some() => Some(Json::Null),
        (Kind::Word | Kind::Quoted, _) => Some(token.text.into()),
        _ => None,
    }
}

pub(super) fn number(input: &mut Input<'_>) -> ParseResult<u64> {
    token(input, Expected::Number, |token| {
        token.text.parse().ok().filter(|_| token.kind == Kind::Word)
    })
}

/// Whether `text` parses as exactly this name without quotation marks.
pub(crate) fn is_name(text: &str) -> bool {
    parse_str(text, name).is_some_and(|name| name.value == text)
}

/// Whether `text` parses as exactly this string value without quotation marks.
pub(crate) fn is_text(text: &str) -> bool {
    let round_trips = parse_str(text, |input| {
        let is_plain =
            !is_reserved(input.input) && lookahead(input.input, expression) == Some(text.into());
        Ok(is_plain
            && super::operations::gets(input)?.reply.value == Reply::Values(vec![text.into()]))
    });
    round_trips == Some(true)
}

fn parse_str<T>(text: &str, parser: impl FnOnce(&mut Input<'_>) -> ParseResult<T>) -> Option<T> {
    let (span, letter) = (Span::default(), 'A');
    lookahead(&lexer::tokens(Line { text, span, letter }), parser)
}
