//! The grammar rules for faults, waits, `has`, and the delivery of writes and messages.
//!
//! Each rule has examples of what it parses. Upper-case constants such as `CRASHES` are keywords: lists of synonyms.
//! `eat` consumes an optional keyword and says whether it was there. `fillers` skips words such as "then".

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
use crate::parse::lexer::{Token, is_digit};
use crate::parse::{
    DeliveryOutcome, Fault, Ident, IdentList, Link, Spanned, Statement, WriteKind, WriteReference,
};

/// The largest ordinal in a line such as "the 2nd ack … is lost". No run has more messages of one kind.
const MESSAGES_MAX: u32 = 50_000;

/// "Oslo crashes", "Oslo, Lima have x = 1" or "Oslo has no x".
pub(super) fn node_event(input: &mut Input<'_>) -> ParseResult<Statement> {
    let nodes = names(input)?;
    fillers(input);
    let plural_faults = [(CRASH, Fault::Crash), (RESTART, Fault::Restart)];
    if let Some((_, fault)) = plural_faults.into_iter().find(|(verb, _)| eat(input, verb)) {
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

/// "x = 1", or "x = 1, 2" for siblings: concurrent values that a replica keeps side by side.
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

/// "cut Oslo from Lima", "heal", or "the link between Oslo and Lima is cut".
pub(super) fn cut_or_heal(input: &mut Input<'_>) -> ParseResult<Statement> {
    const ALL_HEALS: Keyword = &["the network heals", "the partition heals", "the link heals"];
    const ALL_LINKS: Keyword = &["all", "everything", "the network", "the partition"];
    if eat(input, ALL_HEALS) {
        return Ok(Statement::Heal(None, None));
    }
    if starts_with_keyword(input.input, &["the link between", "the connection between"]) {
        let link = link(input)?;
        fillers(input);
        // Each verb, and whether it cuts the link. A link can also "fail" and "come back", like a node.
        let verbs: [(Keyword, bool); 4] = [
            (&["is cut", "is cut off"], true),
            (CRASHES, true),
            (&["is healed", "is restored"], false),
            (RESTARTS, false),
        ];
        let is_cut = longest_keyword(input, verbs)?;
        return Ok(if is_cut {
            Statement::Cut(link)
        } else {
            Statement::Heal(Some(link.from), link.to)
        });
    }
    let is_cut = longest_keyword(input, [(CUT, true), (&["heal"], false)])?;
    // "heal all", or a bare "heal". At the end of the line `name` always fails. It is called only because its failure records
    // that a name may follow, which the editor's completion then offers.
    if !is_cut && (eat(input, ALL_LINKS) || (input.is_empty() && name(input).is_err())) {
        return Ok(Statement::Heal(None, None));
    }
    let link = link(input)?;
    if is_cut {
        Ok(Statement::Cut(link))
    } else if link.is_one_way {
        // A heal has no direction.
        Err(EmptyError)
    } else {
        Ok(Statement::Heal(Some(link.from), link.to))
    }
}

/// "the link between A and B", "from A to B", "A from B, one way", or just "A".
fn link(input: &mut Input<'_>) -> ParseResult<Link> {
    const TO: Keyword = &["to", "->", "→"];
    eat(input, LINK);
    let (from, to, is_one_way);
    if eat(input, &["between"]) {
        let (first, (), others) = (name, keyword(AND), names).parse_next(input)?;
        from = Spanned {
            span: first.span,
            value: vec![first],
        };
        (to, is_one_way) = (Some(others), false);
    } else {
        let is_directed = eat(input, &["from"]);
        from = names(input)?;
        if is_directed || starts_with_keyword(input.input, TO) {
            to = Some(preceded(keyword(TO), names).parse_next(input)?);
            eat(input, ONE_WAY);
            is_one_way = true;
        } else {
            to = opt(preceded(keyword(FROM), names)).parse_next(input)?;
            let one_way = (opt(punctuation(',')), keyword(ONE_WAY));
            is_one_way = opt(one_way).parse_next(input)?.is_some();
        }
    }
    Ok(Link {
        from,
        to,
        is_one_way,
    })
}

/// "Oslo is cut off from Lima", "Oslo comes back online".
pub(super) fn cut_off(input: &mut Input<'_>) -> ParseResult<Statement> {
    let from = names(input)?;
    fillers(input);
    if eat(input, ONLINE) {
        return Ok(Statement::Heal(Some(from), None));
    }
    expect_keyword(input, CUT_OFF)?;
    let to = opt(preceded(keyword(FROM), names)).parse_next(input)?;
    Ok(Statement::Cut(Link {
        from,
        to,
        is_one_way: false,
    }))
}

/// "wait", or "wait for 5 seconds".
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
        let unit = token.text.trim_start_matches(|c| is_digit(c) || c == '.');
        let number = &token.text[..token.text.len() - unit.len()];
        let (parse_str, decimals) = number.split_once('.').unwrap_or((number, ""));
        if number.is_empty() || decimals.len() > 3 {
            return None;
        }
        let thousandths: u64 = format!("{parse_str}{decimals:0<3}").parse().ok()?;
        let is_unit = |spelling: &&str| spelling.eq_ignore_ascii_case(unit);
        let mut units = UNITS
            .iter()
            .filter(|(spellings, _)| spellings.iter().any(is_unit));
        let suffix_ms = units.next().map(|(_, ms)| *ms);
        (unit.is_empty() || suffix_ms.is_some()).then_some((thousandths, suffix_ms))
    })?;
    let unit_ms = suffix_ms.map_or_else(|| longest_keyword(input, UNITS.iter().copied()), Ok)?;
    Ok(thousandths.saturating_mul(unit_ms).div_ceil(1000))
}

/// Where a write arrives or is lost: "x = 1 reaches Pune", or "the write to Pune is lost".
pub(super) fn delivery(input: &mut Input<'_>) -> ParseResult<Statement> {
    let write = alt((write_by_noun, write_by_key)).parse_next(input)?;
    let mut replicas = eat(input, &["to"]).then(|| names(input)).transpose()?;
    fillers(input);
    // The flag says whether a list of replicas follows the verb.
    let is_lost = (IS_LOST, (DeliveryOutcome::Lost, false));
    let verbs = [
        (REACHES, (DeliveryOutcome::Arrives, true)),
        (NEVER_REACHES, (DeliveryOutcome::NeverReaches, true)),
        (LOST_ON_THE_WAY, (DeliveryOutcome::Lost, true)),
        is_lost,
    ];
    let (outcome, has_list) = match replicas {
        Some(_) => longest_keyword(
            input,
            [(ARRIVES, (DeliveryOutcome::Arrives, false)), is_lost],
        )?,
        None => longest_keyword(input, verbs)?,
    };
    if has_list {
        replicas = Some(recipients(input)?);
    }
    Ok(Statement::Delivery {
        write,
        outcome,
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
        let possessive = name_until(input, is_noun)?;
        let owner = possessive
            .value
            .strip_suffix(['s', 'S'])
            .and_then(|rest| rest.strip_suffix(['\'', '’']));
        Some(Spanned {
            value: owner.ok_or(EmptyError)?.to_owned(),
            span: possessive.span,
        })
    };
    let kind: WriteKind = longest_keyword(input, WRITE_NOUNS.iter().copied())?;
    let reference = if eat(input, &["of"]) || starts_with_assignment(input.input) {
        write_by_key(input)?
    } else {
        WriteReference::default()
    };
    Ok(WriteReference {
        client,
        kind,
        ..reference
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

/// "the 2nd ack from Lima to Oslo is lost".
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
    let outcome = longest_keyword(
        input,
        [
            (ARRIVES, DeliveryOutcome::Arrives),
            (IS_LOST, DeliveryOutcome::Lost),
        ],
    )?;
    Ok(Statement::Message {
        number,
        kind,
        from,
        to,
        outcome,
    })
}

/// "Oslo, Lima", "only Oslo" or "nobody".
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
