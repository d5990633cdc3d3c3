//! Names, keys, values, and lists of them.

use serde_json::{Value as Json, json};
use winnow::Parser;
use winnow::combinator::{alt, delimited, opt, preceded, repeat, separated};
use winnow::error::EmptyError;

use crate::error::Span;
use crate::syntax::input::{
    Expected, Found, Input, at, begins, length_of, mark, miss, token, tried,
};
use crate::syntax::lexer::{self, Kind, Line, Token};
use crate::syntax::words::*;
use crate::syntax::{Reply, Spanned, Word, Words};

/// The most words of a name without quotation marks.
const NAME_WORDS: usize = 4;

const TIMES: &[char] = &['*', '×'];
const PLUS: &[char] = &['+'];
const MINUS: &[char] = &['-', '−', '–'];

pub(super) fn after_fillers<'a>(mut tokens: &'a [Token<'a>]) -> &'a [Token<'a>] {
    while let Some(length) = length_of(tokens, FILLERS).or(length_of(tokens, &ORDINALS[..1])) {
        tokens = &tokens[length..];
    }
    tokens
}

pub(super) fn fillers(input: &mut Input<'_>) {
    input.input = after_fillers(input.input);
}

/// A comma, "and", or both.
pub(super) fn comma(input: &mut Input<'_>) -> Found<()> {
    let and = |input: &mut Input<'_>| {
        token(input, Expected::Mark(','), |it| {
            length_of(&[*it], AND).map(drop)
        })
    };
    alt(((mark(','), opt(and)).void(), and)).parse_next(input)
}

pub(super) fn names(input: &mut Input<'_>) -> Found<Words> {
    at(|input: &mut Input<'_>| listed(name, input)).parse_next(input)
}

pub(super) fn name(input: &mut Input<'_>) -> Found<Word> {
    name_until(input, |_| false)
}

/// A name in quotation marks, or all words up to the next keyword.
pub(super) fn name_until(input: &mut Input<'_>, ends: fn(&[Token<'_>]) -> bool) -> Found<Word> {
    let tokens = input.input;
    let is_part = |index: &usize| {
        let rest = &tokens[*index..];
        // "Dr No" and "Node First" are names.
        let is_proper = rest[0].text.starts_with(char::is_uppercase)
            && rest[0].text.contains(char::is_lowercase);
        let goes_on =
            || !ends(rest) && (is_proper || !AFTER_NAME.iter().any(|word| begins(rest, word)));
        rest[0].kind == Kind::Word && !is_reserved(rest) && (*index == 0 || goes_on())
    };
    let length = match tokens.first() {
        Some(token) if token.kind == Kind::Quoted => 1,
        _ => (0..tokens.len().min(NAME_WORDS))
            .take_while(is_part)
            .count(),
    };
    if length == 0 {
        return miss(input, Expected::Name);
    }
    input.input = &tokens[length..];
    let words: Vec<&str> = tokens[..length].iter().map(|token| token.text).collect();
    let mut it = words.join(" ");
    if tokens[0].kind == Kind::Word && it.len() > 1 && it.ends_with(':') {
        it.pop();
    }
    Ok(Spanned {
        it,
        span: tokens[0].span.to(tokens[length - 1].span),
    })
}

pub(super) fn is_reserved(tokens: &[Token<'_>]) -> bool {
    VERBS.iter().chain(JOINTS).any(|word| begins(tokens, word))
}

/// A list goes on, unless the next part of the line begins.
pub(super) fn listed<'a, T>(
    one: fn(&mut Input<'a>) -> Found<T>,
    input: &mut Input<'a>,
) -> Found<Vec<T>> {
    let more = |input: &mut Input<'a>| {
        let is_joint = JOINTS
            .iter()
            .chain([&ONE_WAY])
            .any(|word| begins(input.input, word));
        match is_joint || begins(after_fillers(input.input), GETS) {
            true => Err(EmptyError),
            false => one(input),
        }
    };
    let mut all = vec![one(input)?];
    all.extend(repeat::<_, _, Vec<T>, _, _>(0.., preceded(comma, more)).parse_next(input)?);
    Ok(all)
}

/// Whether "x =" is next.
pub(super) fn is_keyed(tokens: &[Token<'_>]) -> bool {
    tokens.get(1).is_some_and(|it| it.kind == Kind::Mark('='))
}

pub(super) fn key(input: &mut Input<'_>) -> Found<Word> {
    token(input, Expected::Key, |token| {
        let (it, span) = (token.text.to_owned(), token.span);
        matches!(token.kind, Kind::Word | Kind::Quoted).then_some(Spanned { it, span })
    })
}

pub(super) fn value(input: &mut Input<'_>) -> Found<Json> {
    let items = separated(0.., key.map(|item| Json::String(item.it)), comma);
    let plain = |input: &mut Input<'_>| token(input, Expected::Value, plain_value);
    alt((
        plain,
        delimited(mark('{'), items, mark('}')).map(Json::Array),
    ))
    .parse_next(input)
}

/// A value, or a formula with the last value that the client read of a key: "x + 1", "x * 2 - 3", "x+1".
pub(super) fn written(input: &mut Input<'_>) -> Found<Json> {
    let is_sign = |token: Option<&Token<'_>>, signs: &[char]| {
        token.is_some_and(|it| it.kind == Kind::Word && it.text.strip_prefix(signs) == Some(""))
    };
    if !is_sign(input.get(1), &[TIMES, PLUS, MINUS].concat()) {
        return joined_formula(input).map_or_else(|| value(input), Ok);
    }
    let mut formula = json!({ "saw": key(input)?.it });
    for (field, signs, factor) in [("times", TIMES, 1), ("plus", PLUS, 1), ("plus", MINUS, -1)] {
        if is_sign(input.first(), signs) && formula.get(field).is_none() {
            input.input = &input.input[1..];
            let number = token(input, Expected::Number, |it| plain_value(it)?.as_i64())?;
            formula[field] = number.saturating_mul(factor).into();
        }
    }
    Ok(formula)
}

/// A formula in which a sign touches a key or a number. Without any space, it may be a text too.
fn joined_formula(input: &mut Input<'_>) -> Option<Json> {
    let signs = &[TIMES, PLUS, MINUS].concat()[..];
    let (mut text, mut count) = (String::new(), 0);
    for token in input.iter().take_while(|it| it.kind == Kind::Word) {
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
            rest = term.trim_start_matches(|it: char| it.is_ascii_digit());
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
        _ if length_of(&[*token], NOTHING).is_some() => Some(Json::Null),
        (Kind::Word | Kind::Quoted, _) => Some(token.text.into()),
        _ => None,
    }
}

pub(super) fn number(input: &mut Input<'_>) -> Found<u64> {
    token(input, Expected::Number, |token| {
        token.text.parse().ok().filter(|_| token.kind == Kind::Word)
    })
}

/// Whether all of a text, without quotation marks, is read as this name.
pub(crate) fn is_name(text: &str) -> bool {
    whole(text, name).is_some_and(|name| name.it == text)
}

/// The same for a value.
pub(crate) fn is_text(text: &str) -> bool {
    let is_it =
        whole(text, |input| {
            let is_plain =
                !is_reserved(input.input) && tried(input.input, written) == Some(text.into());
            Ok(is_plain
                && super::operations::gets(input)?.reply.it == Reply::Values(vec![text.into()]))
        });
    is_it == Some(true)
}

fn whole<T>(text: &str, parser: impl FnOnce(&mut Input<'_>) -> Found<T>) -> Option<T> {
    let (span, letter) = (Span::default(), 'A');
    tried(&lexer::tokens(Line { text, span, letter }), parser)
}
