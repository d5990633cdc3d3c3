//! The rules for faults, waits, `has`, and the delivery of writes and messages.

use replication::primitives::names::MessageKind;
use serde_json::Value as Json;
use winnow::Parser;
use winnow::combinator::{alt, delimited, opt, preceded};
use winnow::error::EmptyError;

use super::terms::{
    expression, fillers, key, list_of, name, name_until, names, starts_with_assignment, value,
};
use crate::parse::combinators::{
    Expected, Input, ParseResult, eat, expect_keyword, keyword, keyword_length, longest_keyword,
    punctuation, spanned, starts_with_keyword, token,
};
use crate::parse::keywords::*;
use crate::parse::lexer::Token;
use crate::parse::{Fate, Fault, Ident, IdentList, Spanned, Statement, WriteKind, WriteReference};

/// No figure has more messages of one kind.
const MESSAGES_MAX: u32 = 50_000;

pub(super) fn node_event(input: &mut Input<'_>) -> ParseResult<Statement> {
    let nodes = names(input)?;
    fillers(input);
    let plural = [(CRASH, Fault::Crash), (RESTART, Fault::Restart)];
    if let Some((_, fault)) = plural.into_iter().find(|(word, _)| eat(input, word)) {
        return Ok(Statement::Fault(nodes, fault));
    }
    let faults = [
        (CRASHES, Fault::Crash),
        (RESTARTS, Fault::Restart),
        (PAUSES, Fault::Pause),
        (RESUMES, Fault::Resume),
        (STOPS_APPLYING, Fault::StopApplying),
        (APPLIES_AGAIN, Fault::ApplyAgain),
        (TAKES_OVER, Fault::TakeOver),
        (LOSES_DISK, Fault::LoseDisk),
        (SLOW_CLOCK, Fault::SlowClock),
        (FAST_CLOCK, Fault::FastClock),
    ];
    if let Ok(fault) = longest_keyword(input, faults) {
        return Ok(Statement::Fault(nodes, fault));
    }
    if !eat(input, HAVE) {
        expect_keyword(input, HAS)?;
    }
    if !starts_with_assignment(input.input) && eat(input, &["no"]) {
        let key = key(input)?;
        let span = key.span;
        let nothing = Spanned {
            value: vec![Json::Null],
            span,
        };
        return Ok(Statement::Has(nodes, vec![(key, nothing)]));
    }
    Ok(Statement::Has(nodes, list_of(key_and_values, input)?))
}

/// "x = 1", or with siblings "x = 1, 2".
fn key_and_values(input: &mut Input<'_>) -> ParseResult<(Ident, Spanned<Vec<Json>>)> {
    let sibling = |input: &mut Input<'_>| {
        if starts_with_assignment(input.input) {
            Err(EmptyError)
        } else {
            value(input)
        }
    };
    let values = spanned(|input: &mut Input<'_>| list_of(sibling, input));
    let (key, (), values) = (key, punctuation('='), values).parse_next(input)?;
    Ok((key, values))
}

/// The lines that begin with "cut" or "heal".
pub(super) fn link(input: &mut Input<'_>) -> ParseResult<Statement> {
    if eat(
        input,
        &["the network heals", "the partition heals", "the link heals"],
    ) {
        return Ok(Statement::Heal(None, None));
    }
    if starts_with_keyword(input.input, &["the link between", "the connection between"]) {
        eat(input, LINK);
        let LinkEnds {
            one,
            other,
            is_one_way,
        } = ends(input)?;
        fillers(input);
        let fates: [(Keyword, bool); 4] = [
            (&["is cut", "is cut off"], true),
            (CRASHES, true),
            (&["is healed", "is restored"], false),
            (RESTARTS, false),
        ];
        return Ok(if longest_keyword(input, fates)? {
            Statement::Cut {
                one,
                other,
                is_one_way,
            }
        } else {
            Statement::Heal(Some(one), other)
        });
    }
    let is_cut = longest_keyword(input, [(CUT, true), (&["heal"], false)])?;
    if !is_cut
        && (eat(
            input,
            &["all", "everything", "the network", "the partition"],
        ) || input.is_empty() && name(input).is_err())
    {
        return Ok(Statement::Heal(None, None));
    }
    eat(input, LINK);
    let LinkEnds {
        one,
        other,
        is_one_way,
    } = ends(input)?;
    if is_cut {
        Ok(Statement::Cut {
            one,
            other,
            is_one_way,
        })
    } else if is_one_way {
        Err(EmptyError)
    } else {
        Ok(Statement::Heal(Some(one), other))
    }
}

/// The two ends of a link.
struct LinkEnds {
    one: IdentList,
    /// `None` means everybody else.
    other: Option<IdentList>,
    /// Whether only the direction from `one` to `other` is meant.
    is_one_way: bool,
}

fn ends(input: &mut Input<'_>) -> ParseResult<LinkEnds> {
    const TO: Keyword = &["to", "->", "→"];
    let singleton = |ident: Ident| Spanned {
        span: ident.span,
        value: vec![ident],
    };
    if eat(input, &["between"]) {
        let (one, (), other) = (name, keyword(AND), names).parse_next(input)?;
        return Ok(LinkEnds {
            one: singleton(one),
            other: Some(other),
            is_one_way: false,
        });
    }
    let is_directed = eat(input, &["from"]);
    let one = names(input)?;
    if is_directed || starts_with_keyword(input.input, TO) {
        let other = preceded(keyword(TO), names).parse_next(input)?;
        eat(input, ONE_WAY);
        return Ok(LinkEnds {
            one,
            other: Some(other),
            is_one_way: true,
        });
    }
    let other = opt(preceded(keyword(FROM), names)).parse_next(input)?;
    let is_one_way = opt((opt(punctuation(',')), keyword(ONE_WAY)))
        .parse_next(input)?
        .is_some();
    Ok(LinkEnds {
        one,
        other,
        is_one_way,
    })
}

/// "Oslo is cut off from Lima", "Oslo comes back online".
pub(super) fn cut_off(input: &mut Input<'_>) -> ParseResult<Statement> {
    let one = names(input)?;
    fillers(input);
    if eat(input, ONLINE) {
        return Ok(Statement::Heal(Some(one), None));
    }
    expect_keyword(input, CUT_OFF)?;
    let other = opt(preceded(keyword(FROM), names)).parse_next(input)?;
    Ok(Statement::Cut {
        one,
        other,
        is_one_way: false,
    })
}

pub(super) fn wait(input: &mut Input<'_>) -> ParseResult<Statement> {
    expect_keyword(input, &["wait"])?;
    let ms = if eat(input, &["for"]) {
        Some(spanned(duration).parse_next(input)?)
    } else {
        opt(spanned(duration)).parse_next(input)?
    };
    Ok(Statement::Wait(ms))
}

/// "5 seconds", "1.5s" or "500 ms", in whole ms.
fn duration(input: &mut Input<'_>) -> ParseResult<u64> {
    let (thousandths, suffix_ms) = token(input, Expected::Number, |token| {
        let unit = token
            .text
            .trim_start_matches(|character: char| character.is_ascii_digit() || character == '.');
        let number = &token.text[..token.text.len() - unit.len()];
        let (parse_str, decimals) = number.split_once('.').unwrap_or((number, ""));
        let digits = format!("{parse_str}{decimals:0<3}");
        let thousandths: u64 = digits
            .parse()
            .ok()
            .filter(|_| !number.is_empty() && decimals.len() <= 3)?;
        let mut units = UNITS.iter().filter(|(spellings, _)| {
            spellings
                .iter()
                .any(|spelling| spelling.eq_ignore_ascii_case(unit))
        });
        let suffix_ms = units.next().map(|(_, ms)| *ms);
        (unit.is_empty() || suffix_ms.is_some()).then_some((thousandths, suffix_ms))
    })?;
    let unit_ms = suffix_ms.map_or_else(|| longest_keyword(input, UNITS.iter().copied()), Ok)?;
    Ok(thousandths.saturating_mul(unit_ms).div_ceil(1000))
}

/// Where a write arrives, or is lost.
pub(super) fn delivery(input: &mut Input<'_>) -> ParseResult<Statement> {
    let which = alt((write_by_noun, write_by_key)).parse_next(input)?;
    let to = if eat(input, &["to"]) {
        Some(names(input)?)
    } else {
        None
    };
    fillers(input);
    let fates = [
        (REACHES, (Fate::Arrives, true)),
        (NEVER_REACHES, (Fate::NeverReaches, true)),
        (LOST_ON_THE_WAY, (Fate::Lost, true)),
        (IS_LOST, (Fate::Lost, false)),
    ];
    let (fate, has_list) = match to {
        Some(_) => longest_keyword(input, [(ARRIVES, (Fate::Arrives, false)), fates[3]])?,
        None => longest_keyword(input, fates)?,
    };
    let replicas = if has_list {
        Some(recipients(input)?)
    } else {
        to
    };
    Ok(Statement::Delivery {
        which,
        fate,
        replicas,
    })
}

/// "the delete", "Alice's write", "the write of x".
fn write_by_noun(input: &mut Input<'_>) -> ParseResult<WriteReference> {
    let is_noun = |rest: &[Token<'_>]| {
        WRITE_NOUNS
            .iter()
            .any(|(word, _)| starts_with_keyword(rest, word))
    };
    let client = if eat(input, &["the"]) {
        None
    } else {
        {
            let possessive = name_until(input, is_noun)?;
            let owner = possessive
                .value
                .strip_suffix(['s', 'S'])
                .and_then(|rest| rest.strip_suffix(['\'', '’']));
            Some(Spanned {
                value: owner.ok_or(EmptyError)?.to_owned(),
                span: possessive.span,
            })
        }
    };
    let kind: WriteKind = longest_keyword(input, WRITE_NOUNS.iter().copied())?;
    let which = if eat(input, &["of"]) || starts_with_assignment(input.input) {
        write_by_key(input)?
    } else {
        WriteReference::default()
    };
    Ok(WriteReference {
        client,
        kind,
        ..which
    })
}

/// "x", or "x = 1".
fn write_by_key(input: &mut Input<'_>) -> ParseResult<WriteReference> {
    let (key, value) =
        (key.map(Some), opt(preceded(punctuation('='), expression))).parse_next(input)?;
    Ok(WriteReference {
        key,
        value,
        ..WriteReference::default()
    })
}

pub(super) fn message(input: &mut Input<'_>) -> ParseResult<Statement> {
    expect_keyword(input, &["the"])?;
    let nth = |token: &Token<'_>| {
        let word = token.text.to_lowercase();
        let position = ["first", "second", "third"]
            .iter()
            .position(|ordinal| *ordinal == word);
        let digits = word.trim_end_matches(char::is_alphabetic).parse().ok();
        position
            .map(|index| index as u32 + 1)
            .or(digits.filter(|number| (1..=MESSAGES_MAX).contains(number)))
    };
    let number = token(input, Expected::Keyword("2nd"), nth).ok();
    let kind = longest_keyword(input, MessageKind::NAMED.map(|(name, kind)| ([name], kind)))?;
    let ((), from, (), to) = (keyword(FROM), name, keyword(&["to"]), name).parse_next(input)?;
    fillers(input);
    let fate = longest_keyword(input, [(ARRIVES, Fate::Arrives), (IS_LOST, Fate::Lost)])?;
    Ok(Statement::Message {
        number,
        kind,
        from,
        to,
        fate,
    })
}

pub(super) fn recipients(input: &mut Input<'_>) -> ParseResult<IdentList> {
    let only = |input: &mut Input<'_>| {
        token(input, Expected::Name, |token| {
            keyword_length(&[*token], &["only"])
        })
    };
    alt((
        spanned(keyword(NOBODY).value(Vec::new())),
        delimited(opt(only), names, opt(only)),
    ))
    .parse_next(input)
}
