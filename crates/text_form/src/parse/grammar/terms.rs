//! The grammar rules for names, keys, values, formulas, and lists of them.

use serde_json::{Value as Json, json};
use winnow::Parser;
use winnow::combinator::{alt, delimited, opt, preceded, repeat, separated};
use winnow::error::EmptyError;

use crate::diagnostic::Span;
use crate::parse::combinators::{
    Expected, Input, ParseResult, fail, keyword_length, lookahead, punctuation, spanned,
    starts_with_any, starts_with_keyword, token,
};
use crate::parse::keywords::*;
use crate::parse::lexer::{self, Kind, Line, Token, is_digit};
use crate::parse::{Ident, IdentList, Reply, Spanned};

/// The most words of a name without quotation marks.
const NAME_WORDS_MAX: usize = 4;

const TIMES: &[char] = &['*', '×'];
const PLUS: &[char] = &['+'];
const MINUS: &[char] = &['-', '−', '–'];
/// The terms that a formula may have, in order: the JSON field, the operator, and the sign of the number after it.
const TERMS: [(&str, &[char], i64); 3] =
    [("times", TIMES, 1), ("plus", PLUS, 1), ("plus", MINUS, -1)];

/// The tokens after any filler words, such as "then" and "first".
pub(super) fn after_fillers<'a>(mut tokens: &'a [Token<'a>]) -> &'a [Token<'a>] {
    while let Some(length) =
        keyword_length(tokens, FILLERS).or(keyword_length(tokens, &ORDINALS[..1]))
    {
        tokens = &tokens[length..];
    }
    tokens
}

/// Skips filler words.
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

/// A name in quotation marks, or all words up to the next keyword or to where `is_terminator` holds.
pub(super) fn name_until(
    input: &mut Input<'_>,
    is_terminator: fn(&[Token<'_>]) -> bool,
) -> ParseResult<Ident> {
    let tokens = input.input;
    let is_name_word = |index: &usize| {
        let rest = &tokens[*index..];
        // A keyword of `AFTER_NAME`, such as "no" or "first", ends the name unless it is capitalized: "Dr No", "Node First".
        let is_capitalized = rest[0].text.starts_with(char::is_uppercase)
            && rest[0].text.contains(char::is_lowercase);
        let ends_name =
            || is_terminator(rest) || !is_capitalized && starts_with_any(rest, AFTER_NAME);
        rest[0].kind == Kind::Word && !is_reserved(rest) && (*index == 0 || !ends_name())
    };
    let length = match tokens.first() {
        Some(token) if token.kind == Kind::Quoted => 1,
        _ => (0..tokens.len().min(NAME_WORDS_MAX))
            .take_while(is_name_word)
            .count(),
    };
    if length == 0 {
        return fail(input, Expected::Name);
    }
    input.input = &tokens[length..];
    let words: Vec<&str> = tokens[..length].iter().map(|token| token.text).collect();
    let mut name = words.join(" ");
    // The colon in "Alice: writes x = 1" is not a part of the name.
    if tokens[0].kind == Kind::Word && name.len() > 1 && name.ends_with(':') {
        name.pop();
    }
    Ok(Spanned {
        value: name,
        span: tokens[0].span.to(tokens[length - 1].span),
    })
}

/// Whether a word comes next that no unquoted name can contain.
pub(super) fn is_reserved(tokens: &[Token<'_>]) -> bool {
    starts_with_any(tokens, VERBS) || starts_with_any(tokens, CONNECTIVES)
}

/// A list of at least one item. It ends at a comma after which the next clause of the line begins.
pub(super) fn list_of<'a, T>(
    item: fn(&mut Input<'a>) -> ParseResult<T>,
    input: &mut Input<'a>,
) -> ParseResult<Vec<T>> {
    let next_item = |input: &mut Input<'a>| {
        let is_connective =
            starts_with_any(input.input, CONNECTIVES) || starts_with_keyword(input.input, ONE_WAY);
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

/// A number, a string, "nothing", or a set in braces.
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
/// With the fields of [`TERMS`], "x * 2 - 3" becomes `{ "saw": "x", "times": 2, "plus": -3 }`.
pub(super) fn expression(input: &mut Input<'_>) -> ParseResult<Json> {
    let is_operator = |token: Option<&Token<'_>>, operators: &[char]| {
        token.is_some_and(|token| {
            token.kind == Kind::Word && token.text.strip_prefix(operators) == Some("")
        })
    };
    if !is_operator(input.get(1), &[TIMES, PLUS, MINUS].concat()) {
        return unspaced_formula(input).map_or_else(|| value(input), Ok);
    }
    let mut formula = json!({ "saw": key(input)?.value });
    for (field, operators, sign) in TERMS {
        if is_operator(input.first(), operators) && formula.get(field).is_none() {
            input.input = &input.input[1..];
            let number = token(input, Expected::Number, |token| {
                plain_value(token)?.as_i64()
            })?;
            formula[field] = number.saturating_mul(sign).into();
        }
    }
    Ok(formula)
}

/// A formula in which an operator touches a key or a number. If it has no space at all, it may also be a string.
fn unspaced_formula(input: &mut Input<'_>) -> Option<Json> {
    let operators = &[TIMES, PLUS, MINUS].concat()[..];
    let (mut text, mut token_count) = (String::new(), 0);
    for token in input.iter().take_while(|token| token.kind == Kind::Word) {
        if token_count > 0 && !text.ends_with(operators) && !token.text.starts_with(operators) {
            break;
        }
        text += token.text;
        token_count += 1;
    }
    let (key, mut rest) = text.split_at(text.find(operators)?);
    let mut formula = json!({ "saw": key });
    for (field, operators, factor) in TERMS {
        if let Some(term) = rest.strip_prefix(operators)
            && formula.get(field).is_none()
        {
            rest = term.trim_start_matches(is_digit);
            let number: i64 = term[..term.len() - rest.len()].parse().ok()?;
            formula[field] = (number * factor).into();
        }
    }
    if !rest.is_empty() || !key.starts_with(char::is_alphabetic) {
        return None;
    }
    if token_count == 1 {
        formula["text"] = text.into();
    }
    input.input = &input.input[token_count..];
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
        (token.kind == Kind::Word).then(|| token.text.parse().ok())?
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
            && super::operations::reply_body(input)?.reply.value
                == Reply::Values(vec![text.into()]))
    });
    round_trips == Some(true)
}

fn parse_str<T>(text: &str, parser: impl FnOnce(&mut Input<'_>) -> ParseResult<T>) -> Option<T> {
    let (span, list_letter) = (Span::default(), 'A');
    lookahead(
        &lexer::tokens(Line {
            text,
            span,
            list_letter,
        }),
        parser,
    )
}
