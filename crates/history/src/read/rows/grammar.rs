//! The `winnow` parsers for the notation of courses, as in `P1: W(x)a |--R(x)b--|`: names, values, operations and bars.
//!
//! A *bar* is drawn around an operation to show its duration. It has two *edges* and a *line* of dashes.
//! The notation is that of university courses: a row for each session, here `P1`, which writes `a` to the key `x` and then reads
//! `b`.

use winnow::ascii::{Caseless, digit0, digit1};
use winnow::combinator::{
    alt, delimited, eof, not, opt, peek, preceded, repeat, separated, terminated,
};
use winnow::token::{one_of, take_till, take_while};
use winnow::{Parser, Result};

use crate::json::{self, Json, Scalar};

/// What an operation does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verb {
    Read,
    Write,
    Append,
    Cas,
}

/// An operation as it is written, which may have too many values or too few.
pub(super) struct Call<'a> {
    pub(super) verb: Verb,
    pub(super) key: &'a str,
    /// The values inside the brackets and the one after them.
    pub(super) values: Vec<Json>,
    /// Whether a question mark stands for the answer.
    pub(super) is_open: bool,
}

/// The characters that lines are drawn with.
const DASHES: [char; 6] = ['-', '–', '—', '−', '─', '━'];
/// What begins and ends a bar.
const EDGES: [char; 4] = ['|', '├', '┤', '│'];

pub(super) fn is_space(c: char) -> bool {
    text::confusables::is_blank(c)
}

fn spaces<'a>(input: &mut &'a str) -> Result<&'a str> {
    take_while(0.., is_space).parse_next(input)
}

fn word<'a>(input: &mut &'a str) -> Result<&'a str> {
    take_while(1.., |c: char| c.is_alphanumeric() || "_′".contains(c)).parse_next(input)
}

/// What may stand between a key and a value, as in `w[x=1]` or `R(x) -> 1`.
fn arrow<'a>(input: &mut &'a str) -> Result<&'a str> {
    delimited(
        spaces,
        alt(("->", "=>", "→", "⇒", ":=", "=", ":", "←", "<-")),
        spaces,
    )
    .parse_next(input)
}

/// What may stand between two operations.
pub(super) fn gap<'a>(input: &mut &'a str) -> Result<&'a str> {
    take_while(0.., |c| {
        is_space(c) || DASHES.contains(&c) || ",;.>→".contains(c)
    })
    .parse_next(input)
}

/// The end of a line, perhaps with a comment.
pub(super) fn end<'a>(input: &mut &'a str) -> Result<&'a str> {
    alt((eof, "#", "//")).parse_next(input)
}

/// The name of a session at the start of its row. The name needs a colon, unless it is one word.
pub(super) fn session<'a>(input: &mut &'a str) -> Result<&'a str> {
    let name = take_while(1.., |c: char| c.is_alphanumeric() || " _-.′'’".contains(c));
    let with_colon = terminated(name.map(str::trim_end), (spaces, one_of([':', '：'])));
    let alone = terminated(word, one_of(is_space));
    preceded(spaces, alt((with_colon, alone))).parse_next(input)
}

/// The name of another session further on in a line.
/// It must be followed by a bar or an operation.
pub(super) fn next_session<'a>(input: &mut &'a str) -> Result<&'a str> {
    terminated(word, (':', peek((gap, alt((edge.void(), call.void())))))).parse_next(input)
}

pub(super) fn edge(input: &mut &str) -> Result<char> {
    one_of(EDGES).parse_next(input)
}

/// The line of a bar, on either side of its operation.
pub(super) fn line<'a>(input: &mut &'a str) -> Result<&'a str> {
    take_while(0.., |c| is_space(c) || DASHES.contains(&c)).parse_next(input)
}

fn quoted<'a>(input: &mut &'a str) -> Result<&'a str> {
    let between =
        |quotes: [char; 3]| delimited(one_of(quotes), take_till(0.., quotes), one_of(quotes));
    alt((between(['"', '“', '”']), between(['\'', '‘', '’']))).parse_next(input)
}

/// The value that a word stands for.
fn word_value(word: &str) -> Json {
    let lowercase = word.to_lowercase();
    match json::parse(&lowercase) {
        Ok(scalar @ Json::Scalar(_)) => scalar,
        _ if ["nil", "none", "⊥", "∅"].contains(&&*lowercase) => Json::Scalar(Scalar::Null),
        _ => Json::Scalar(Scalar::Text(word.to_owned())),
    }
}

fn scalar(input: &mut &str) -> Result<Json> {
    let number = (opt('-'), digit1, opt(('.', digit1)), not(word)).take();
    let text = quoted.map(|text| Json::Scalar(Scalar::Text(text.to_owned())));
    alt((text, alt((number, word, "⊥", "∅")).map(word_value))).parse_next(input)
}

fn value(input: &mut &str) -> Result<Json> {
    let between = take_while(1.., |c| is_space(c) || c == ',');
    let list = delimited(
        ('[', spaces),
        separated(0.., scalar, between),
        (spaces, ']'),
    );
    alt((list.map(Json::List), scalar)).parse_next(input)
}

fn verb(input: &mut &str) -> Result<Verb> {
    let name = take_while(1.., |c: char| c.is_ascii_alphabetic() || "_-&".contains(c));
    let mut verb =
        name.verify_map(
            |name: &str| match &*name.to_lowercase().replace(['_', '-'], "") {
                "r" | "rd" | "read" | "get" => Some(Verb::Read),
                "w" | "wr" | "write" | "put" | "set" => Some(Verb::Write),
                "a" | "app" | "append" => Some(Verb::Append),
                "cas" | "compareandset" | "compareandswap" => Some(Verb::Cas),
                _ => None,
            },
        );
    verb.parse_next(input)
}

/// The verb, the key and the values of `W(x)`, `W2(x, 1)` or `w[x=1]`.
fn with_brackets<'a>(input: &mut &'a str) -> Result<(Verb, &'a str, Vec<Json>)> {
    // A number after the verb, as in `W2` or `W₂`, is ignored.
    let index = (digit0, take_while(0.., '₀'..='₉'), spaces);
    let verb = terminated(verb, (index, one_of(['(', '[', '（']), spaces)).parse_next(input)?;
    let key = alt((quoted, word)).parse_next(input)?;
    let comma = || alt(((spaces, ',', spaces).take(), arrow));
    let values = opt(preceded(comma(), separated(1..=2, value, comma()))).parse_next(input)?;
    (spaces, one_of([')', ']', '）'])).parse_next(input)?;
    Ok((verb, key, values.unwrap_or_default()))
}

/// The verb and the key of `Wx`, with no values. The key is one letter.
fn without_brackets<'a>(input: &mut &'a str) -> Result<(Verb, &'a str, Vec<Json>)> {
    // A whole word that is a verb, such as `rd`, is not `r` with the key `d`.
    not((verb, not(word))).parse_next(input)?;
    let letters = (
        Caseless("r").value(Verb::Read),
        Caseless("w").value(Verb::Write),
        Caseless("a").value(Verb::Append),
    );
    let (verb, key) = (alt(letters), one_of(char::is_alphabetic).take()).parse_next(input)?;
    // What follows the key must look like a value: one character, no letter at its start, or `nil`. Otherwise every word that
    // begins with r, w or a would be an operation.
    let looks_like_value = |rest: &str| {
        rest.chars().nth(1).is_none()
            || !rest.starts_with(char::is_alphabetic)
            || rest.eq_ignore_ascii_case("nil")
    };
    peek(alt((word.verify(looks_like_value), arrow, "?", "⊥"))).parse_next(input)?;
    Ok((verb, key, Vec::new()))
}

pub(super) fn call<'a>(input: &mut &'a str) -> Result<Call<'a>> {
    let (verb, key, mut values) = alt((with_brackets, without_brackets)).parse_next(input)?;
    let is_open = opt((alt((arrow, spaces)), '?'))
        .parse_next(input)?
        .is_some();
    if !is_open {
        // After a space or an arrow, the next operation may begin.
        let c = alt((with_brackets.void(), (word, ':').void()));
        let has_all = values.len() > usize::from(verb == Verb::Cas);
        let apart = (
            alt((arrow, spaces)),
            not(c),
            not(without_brackets.verify(|_| has_all)),
        );
        values.extend(
            opt(alt((
                preceded(not(with_brackets), value),
                preceded(apart, value),
            )))
            .parse_next(input)?,
        );
    }
    Ok(Call {
        verb,
        key,
        values,
        is_open,
    })
}

/// The keys and the value of `x = y = 0`.
fn assignment<'a>(input: &mut &'a str) -> Result<(Vec<&'a str>, Json)> {
    let keys = repeat(1.., terminated(word, (spaces, '=', spaces)));
    (keys, value).parse_next(input)
}

/// A line such as `initially x = 0, y = 1`.
pub(super) fn initial<'a>(input: &mut &'a str) -> Result<Vec<(Vec<&'a str>, Json)>> {
    let title = alt((Caseless("initially"), Caseless("initial"), Caseless("init")));
    let title = opt((title, not(word), spaces, opt(one_of([':', ','])), spaces));
    delimited(
        (spaces, title),
        repeat(1.., terminated(assignment, gap)),
        end,
    )
    .parse_next(input)
}

/// The number of a line such as `version 1`.
pub(super) fn version<'a>(input: &mut &'a str) -> Result<&'a str> {
    delimited(
        (spaces, Caseless("version"), opt(':'), spaces),
        digit1,
        (spaces, end),
    )
    .parse_next(input)
}
