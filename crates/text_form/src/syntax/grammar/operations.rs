//! What a client does, and what it gets.

use serde_json::Value as Json;
use winnow::Parser;
use winnow::combinator::{alt, opt, preceded, separated_pair, terminated};
use winnow::error::EmptyError;

use super::events::reached;
use super::terms::{comma, fillers, is_keyed, key, listed, name, names, number, value, written};
use crate::syntax::input::{Found, Input, at, begins, choice, keyword, mark, phrase, skip, tried};
use crate::syntax::words::*;
use crate::syntax::{ClientAction, Gets, Operation, Reply, Spanned, Statement, Word, Words};

pub(super) fn operation(input: &mut Input<'_>) -> Found<Statement> {
    if begins(
        input.input,
        &["the write", "the delete", "the add", "the remove"],
    ) {
        return Err(EmptyError);
    }
    let client = name(input)?;
    // "no read repair" has no client.
    if tried(input.input, super::setup::settings).is_some_and(|_| input.len() == 2) {
        return Err(EmptyError);
    }
    fillers(input);
    if let Some(gets) = opt(result).parse_next(input)? {
        return Ok(Statement::Gets(client, gets));
    }
    let asks = preceded(
        keyword(ASKS),
        (names, opt(preceded(keyword(&["for"]), keys))),
    );
    let asks = asks.map(|(from, keys)| {
        (
            ClientAction::Read(keys.unwrap_or_default()),
            Some(from),
            None,
        )
    });
    let (action, from, gets) = alt((
        change.map(|change| (change, None, None)),
        read.map(|(keys, gets)| (ClientAction::Read(keys), None, gets)),
        asks,
    ))
    .parse_next(input)?;
    let is_read = matches!(action, ClientAction::Read(_));
    let mut it = Operation {
        client,
        action,
        from,
        gets,
        via: None,
        reaching: None,
        id: None,
        after: None,
    };
    while !is_read && clause(input, &mut it.reaching, to_several)
        || clause(input, &mut it.via, |input| {
            preceded(keyword(VIA), name).parse_next(input)
        })
        || is_read
            && clause(input, &mut it.from, |input| {
                preceded(keyword(FROM), names).parse_next(input)
            })
        || !is_read
            && clause(input, &mut it.reaching, |input| {
                preceded(keyword(REACHING), reached).parse_next(input)
            })
        || !is_read
            && clause(input, &mut it.id, |input| {
                preceded(keyword(WITH_ID), key).parse_next(input)
            })
        || clause(input, &mut it.after, |input| {
            preceded(keyword(AFTER), name).parse_next(input)
        })
        || clause(input, &mut it.gets, result)
    {}
    Ok(Statement::Operation(Box::new(it)))
}

/// Reads a part of an operation, unless the line had it already.
fn clause<'a, T>(
    input: &mut Input<'a>,
    place: &mut Option<T>,
    part: fn(&mut Input<'a>) -> Found<T>,
) -> bool {
    if place.is_some() {
        return false;
    }
    let part = |input: &mut Input<'a>| {
        fillers(input);
        opt(comma).parse_next(input)?;
        fillers(input);
        part(input)
    };
    *place = opt(part).parse_next(input).ok().flatten();
    place.is_some()
}

/// "to Oslo, Lima" says which copies a write reaches. With one name, "to" is "via".
fn to_several(input: &mut Input<'_>) -> Found<Words> {
    let several = |input: &mut Input<'_>| preceded(keyword(&["to"]), names).parse_next(input);
    tried(input.input, several)
        .filter(|names| names.it.len() > 1)
        .ok_or(EmptyError)?;
    several(input)
}

/// "reads x, y", or with the result: "reads x = 0, y = 1".
fn read(input: &mut Input<'_>) -> Found<(Vec<Word>, Option<Gets>)> {
    phrase(input, READS)?;
    if !is_keyed(input.input) {
        return Ok((keys(input)?, None));
    }
    let gets = gets(input)?;
    Ok((gets.keys.iter().flatten().cloned().collect(), Some(gets)))
}

fn keys(input: &mut Input<'_>) -> Found<Vec<Word>> {
    listed(key, input)
}

fn change(input: &mut Input<'_>) -> Found<ClientAction> {
    let to = || keyword(&["to", "into"]);
    let write = |(key, value)| ClientAction::Change("write", key, value);
    let assignment = || separated_pair(key, mark('='), written);
    // In "sets 1 to x", the number is no key.
    let key_first = separated_pair(key, to(), written)
        .verify(|(key, value): &(Word, Json)| key.it.parse::<i64>().is_err() || value.is_number());
    let value_first = separated_pair(written, to(), key).map(|(value, key)| (key, value));
    let adds = separated_pair(value, to(), key);
    let removes = separated_pair(value, keyword(&["from"]), key);
    alt((
        preceded(keyword(WRITES), assignment()).map(write),
        preceded(keyword(SETS), alt((assignment(), key_first))).map(write),
        preceded(keyword(WRITES), value_first).map(write),
        preceded(keyword(ADDS), adds).map(|(value, key)| {
            ClientAction::Change(if value.is_number() { "add" } else { "insert" }, key, value)
        }),
        preceded(keyword(REMOVES), removes).map(|(value, key)| match value.as_i64() {
            Some(number) => ClientAction::Change("add", key, number.saturating_neg().into()),
            None => ClientAction::Change("remove", key, value),
        }),
        preceded(keyword(DELETES), key).map(|key| write((key, Json::Null))),
        count,
    ))
    .parse_next(input)
}

/// "increments x", "decrements x by 5".
fn count(input: &mut Input<'_>) -> Found<ClientAction> {
    let sign = choice(input, [(INCREMENTS, 1), (DECREMENTS, -1)])?;
    let key = key(input)?;
    let by = if skip(input, &["by"]) {
        number(input)?
    } else {
        1
    };
    let by = i64::try_from(by).unwrap_or(i64::MAX);
    Ok(ClientAction::Change("add", key, (sign * by).into()))
}

/// "gets 0", "times out", "is refused".
fn result(input: &mut Input<'_>) -> Found<Gets> {
    for (word, it) in [
        (TIMES_OUT, Reply::NoAnswer),
        (&["is refused"], Reply::Refused),
    ] {
        if begins(input.input, word) {
            let reply = at(keyword(word).value(it)).parse_next(input)?;
            return Ok(Gets {
                reply,
                keys: Vec::new(),
            });
        }
    }
    preceded(keyword(GETS), gets).parse_next(input)
}

/// "done", "0, 1", or "x = 0, y = 1".
pub(super) fn gets(input: &mut Input<'_>) -> Found<Gets> {
    let mut keys = Vec::new();
    let reply = at(|input: &mut Input<'_>| {
        let named = [
            (DONE, Reply::Done),
            (REFUSED, Reply::Refused),
            (NO_ANSWER, Reply::NoAnswer),
        ];
        if !is_keyed(input.input)
            && let Ok(reply) = choice(input, named)
        {
            return Ok(reply);
        }
        let values;
        (keys, values) = listed(keyed_value, input)?.into_iter().unzip();
        Ok(Reply::Values(values))
    });
    let reply: Spanned<Reply> = { reply }.parse_next(input)?;
    Ok(Gets { reply, keys })
}

fn keyed_value(input: &mut Input<'_>) -> Found<(Option<Word>, Json)> {
    let key = is_keyed(input.input).then(|| terminated(key, mark('=')).parse_next(input));
    Ok((key.transpose()?, value(input)?))
}
