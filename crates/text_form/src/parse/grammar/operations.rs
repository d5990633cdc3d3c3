//! The grammar rules for a client's reads and writes, and for the replies that it gets.
//!
//! An operation is a client, an action, and optional clauses such as "via Oslo". Upper-case constants such as `VIA` are
//! keywords. `eat` consumes an optional keyword, and `fillers` skips words such as "then".

use serde_json::Value as Json;
use winnow::Parser;
use winnow::combinator::{alt, opt, preceded, separated_pair, terminated};
use winnow::error::EmptyError;

use super::events::recipients;
use super::terms::{
    comma, expression, fillers, key, list_of, name, names, number, starts_with_assignment, value,
};
use crate::parse::combinators::{
    Input, ParseResult, eat, expect_keyword, keyword, longest_keyword, lookahead, punctuation,
    spanned, starts_with_keyword,
};
use crate::parse::keywords::*;
use crate::parse::{
    ClientAction, ExpectedReply, Ident, IdentList, Level, Operation, Reply, Spanned, Statement,
};

/// "Alice writes x = 1 reaching Oslo", "Bob reads x from Pune gets 0", or only the reply: "Bob gets 0".
pub(super) fn operation(input: &mut Input<'_>) -> ParseResult<Statement> {
    // These refer to an earlier write. They are not a client "the" and its verb.
    const WRITE_REFERENCES: Keyword = &["the write", "the delete", "the add", "the remove"];
    if starts_with_keyword(input.input, WRITE_REFERENCES) {
        return Err(EmptyError);
    }
    let client = name(input)?;
    // In "no read repair", the last two words are a setting, and "no" is not a client.
    if input.len() == 2 && lookahead(input.input, super::setup::settings).is_some() {
        return Err(EmptyError);
    }
    fillers(input);
    if let Some(expected_reply) = opt(reply_clause).parse_next(input)? {
        return Ok(Statement::Gets(client, expected_reply));
    }
    // "asks Oslo, Lima for x" is another way to write a read.
    let asks = preceded(
        keyword(ASKS),
        (names, opt(preceded(keyword(&["for"]), keys))),
    );
    let without_clauses = |action| Operation {
        client: client.clone(),
        action,
        action_span: client.span,
        level: None,
        via: None,
        read_from: None,
        reaching: None,
        id: None,
        after: None,
        expected_reply: None,
    };
    let Spanned {
        value: mut operation,
        span,
    } = spanned(alt((
        change.map(without_clauses),
        read.map(|(keys, expected_reply)| Operation {
            expected_reply,
            ..without_clauses(ClientAction::Read(keys))
        }),
        asks.map(|(from, keys)| Operation {
            read_from: Some(from),
            ..without_clauses(ClientAction::Read(keys.unwrap_or_default()))
        }),
    )))
    .parse_next(input)?;
    operation.action_span = span;
    while next_clause(input, &mut operation) {}
    Ok(Statement::Operation(Box::new(operation)))
}

/// Parses one more clause of an operation, and returns whether there was one. They may come in any order, each at most once.
fn next_clause(input: &mut Input<'_>, operation: &mut Operation) -> bool {
    let is_read = matches!(operation.action, ClientAction::Read(_));
    let level = if is_read {
        level::<true>
    } else {
        level::<false>
    };
    // The first clause that parses is stored in its field. With `None` as the prefix, the rule parses its own keyword.
    !is_read && clause(input, &mut operation.reaching, None, to_replica_list)
        || clause(input, &mut operation.via, Some(VIA), name)
        || is_read && clause(input, &mut operation.read_from, Some(FROM), names)
        || !is_read && clause(input, &mut operation.reaching, Some(REACHING), recipients)
        || !is_read && clause(input, &mut operation.id, Some(WITH_ID), key)
        || clause(input, &mut operation.level, None, level)
        || clause(input, &mut operation.after, Some(AFTER), name)
        || clause(input, &mut operation.expected_reply, None, reply_clause)
}

/// Parses an optional clause, `prefix` and then `body`, into `slot` unless that is filled. Returns whether it has parsed one.
fn clause<'a, T>(
    input: &mut Input<'a>,
    slot: &mut Option<T>,
    prefix: Option<Keyword>,
    body: fn(&mut Input<'a>) -> ParseResult<T>,
) -> bool {
    if slot.is_some() {
        return false;
    }
    let parser = |input: &mut Input<'a>| {
        fillers(input);
        opt(comma).parse_next(input)?;
        fillers(input);
        if let Some(prefix) = prefix {
            expect_keyword(input, prefix)?;
        }
        body(input)
    };
    *slot = opt(parser).parse_next(input).ok().flatten();
    slot.is_some()
}

/// The quorum size of one operation: "with w 1", "with r = all" or "with w2". Completion does not offer "with w" for a read,
/// or "with r" for a write. But both parse, so that a later phase can reject them with a precise error.
fn level<const IS_READ: bool>(input: &mut Input<'_>) -> ParseResult<Spanned<Level>> {
    let level = |input: &mut Input<'_>| {
        let compact = input.get(1).and_then(super::setup::compact_quorum);
        if let Some((pointer, size)) = compact
            && eat(input, &["with"])
        {
            // `key` only consumes the word "w2". The field is the last letter of the pointer, "/protocol/w" or "/protocol/r".
            key(input)?;
            return Ok(Level {
                field: &pointer[pointer.len() - 1..],
                size: size.into(),
            });
        }
        let [fitting, (other_keyword, other_field)] = if IS_READ {
            [(WITH_R, "r"), (WITH_W, "w")]
        } else {
            [(WITH_W, "w"), (WITH_R, "r")]
        };
        let field = if eat(input, other_keyword) {
            other_field
        } else {
            longest_keyword(input, [fitting])?
        };
        opt(punctuation('=')).parse_next(input)?;
        let size = match longest_keyword(input, QUORUMS.iter().copied()) {
            Ok(name) => name.into(),
            Err(EmptyError) => number(input)?.into(),
        };
        Ok(Level { field, size })
    };
    spanned(level).parse_next(input)
}

/// "to Oslo, Lima" is a synonym of "reaching Oslo, Lima". This fails for a single name, since "to Oslo" means "via Oslo".
fn to_replica_list(input: &mut Input<'_>) -> ParseResult<IdentList> {
    let several = |input: &mut Input<'_>| preceded(keyword(&["to"]), names).parse_next(input);
    lookahead(input.input, several)
        .filter(|names| names.value.len() > 1)
        .ok_or(EmptyError)?;
    several(input)
}

/// "reads x, y", or with the result: "reads x = 0, y = 1".
fn read(input: &mut Input<'_>) -> ParseResult<(Vec<Ident>, Option<ExpectedReply>)> {
    expect_keyword(input, READS)?;
    if !starts_with_assignment(input.input) {
        return Ok((keys(input)?, None));
    }
    let expected_reply = reply_body(input)?;
    Ok((
        expected_reply.keys.iter().flatten().cloned().collect(),
        Some(expected_reply),
    ))
}

fn keys(input: &mut Input<'_>) -> ParseResult<Vec<Ident>> {
    list_of(key, input)
}

/// "writes x = 1", "sets x to 1", "adds 5 to x", "removes tea from cart", "deletes x" or "increments x".
fn change(input: &mut Input<'_>) -> ParseResult<ClientAction> {
    let to = || keyword(&["to", "into"]);
    let write = |(key, value)| ClientAction::Change {
        field: "write",
        key,
        value,
    };
    let assignment = || separated_pair(key, punctuation('='), expression);
    // In "sets 1 to x", the number is no key.
    let key_first = separated_pair(key, to(), expression).verify(|(key, value): &(Ident, Json)| {
        key.value.parse::<i64>().is_err() || value.is_number()
    });
    let value_first = separated_pair(expression, to(), key).map(|(value, key)| (key, value));
    let addition = separated_pair(value, to(), key);
    let removal = separated_pair(value, keyword(&["from"]), key);
    alt((
        preceded(keyword(WRITES), assignment()).map(write),
        preceded(keyword(SETS), alt((assignment(), key_first))).map(write),
        preceded(keyword(WRITES), value_first).map(write),
        preceded(keyword(ADDS), addition).map(|(value, key)| ClientAction::Change {
            field: if value.is_number() { "add" } else { "insert" },
            key,
            value,
        }),
        preceded(keyword(REMOVES), removal).map(|(value, key)| match value.as_i64() {
            Some(number) => ClientAction::Change {
                field: "add",
                key,
                value: number.saturating_neg().into(),
            },
            None => ClientAction::Change {
                field: "remove",
                key,
                value,
            },
        }),
        preceded(keyword(DELETES), key).map(|key| write((key, Json::Null))),
        increment,
    ))
    .parse_next(input)
}

/// "increments x", "decrements x by 5".
fn increment(input: &mut Input<'_>) -> ParseResult<ClientAction> {
    let sign = longest_keyword(input, [(INCREMENTS, 1), (DECREMENTS, -1)])?;
    let key = key(input)?;
    let amount = if eat(input, &["by"]) {
        number(input)?
    } else {
        1
    };
    let amount = i64::try_from(amount).unwrap_or(i64::MAX);
    Ok(ClientAction::Change {
        field: "add",
        key,
        value: (sign * amount).into(),
    })
}

/// "gets 0", "times out", "is refused".
fn reply_clause(input: &mut Input<'_>) -> ParseResult<ExpectedReply> {
    for (verb, reply) in [
        (TIMES_OUT, Reply::NoAnswer),
        (&["is refused"], Reply::Refused),
    ] {
        if starts_with_keyword(input.input, verb) {
            let reply = spanned(keyword(verb).value(reply)).parse_next(input)?;
            return Ok(ExpectedReply {
                reply,
                keys: Vec::new(),
            });
        }
    }
    preceded(keyword(GETS), reply_body).parse_next(input)
}

/// "done", "0, 1", or "x = 0, y = 1".
pub(super) fn reply_body(input: &mut Input<'_>) -> ParseResult<ExpectedReply> {
    let mut keys = Vec::new();
    let reply = spanned(|input: &mut Input<'_>| {
        let named = [
            (DONE, Reply::Done),
            (REFUSED, Reply::Refused),
            (NO_ANSWER, Reply::NoAnswer),
        ];
        if !starts_with_assignment(input.input)
            && let Ok(reply) = longest_keyword(input, named)
        {
            return Ok(reply);
        }
        let values;
        (keys, values) = list_of(keyed_value, input)?.into_iter().unzip();
        Ok(Reply::Values(values))
    });
    let reply: Spanned<Reply> = { reply }.parse_next(input)?;
    Ok(ExpectedReply { reply, keys })
}

fn keyed_value(input: &mut Input<'_>) -> ParseResult<(Option<Ident>, Json)> {
    let key = starts_with_assignment(input.input)
        .then(|| terminated(key, punctuation('=')).parse_next(input));
    Ok((key.transpose()?, value(input)?))
}
