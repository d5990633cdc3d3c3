//! The grammar rules for declarations, which apply to the whole figure: its system, settings, initial values and verdicts.
//!
//! A *figure* is the scenario that a text describes. A *switch* is a setting without a value, such as `sync`. Any other
//! setting is identified by the JSON pointer of its field in the scenario, such as "/protocol/w".

use replication::promise::Promise;
use winnow::Parser;
use winnow::combinator::{alt, opt, peek, preceded, repeat, separated, separated_pair, terminated};
use winnow::error::EmptyError;

use super::terms::{comma, key, name, name_until, names, number, value};
use crate::parse::combinators::{
    Expected, Input, ParseResult, consume_as_keyword, eat, expect_keyword, fail, keyword,
    keyword_length, longest_keyword, lookahead, punctuation, spanned, starts_with_keyword, token,
};
use crate::parse::keywords::*;
use crate::parse::lexer::{Kind, Token};
use crate::parse::{Ident, Setting, Spanned, Statement, System, SystemLine, Verdict};

pub(super) fn version(input: &mut Input<'_>) -> ParseResult<Statement> {
    preceded(keyword(&["version"]), spanned(number))
        .map(Statement::Version)
        .parse_next(input)
}

/// "leader Oslo followers Lima, Pune  sync", or "leaderless 3 copies  w 2": the kind of system, its replicas and settings.
pub(super) fn system(input: &mut Input<'_>) -> ParseResult<Statement> {
    // "raft A, B, C" is short for one leader with the setting `raft`. A line of nothing but settings is not a system line.
    let only_settings = |input: &mut Input<'_>| (settings, super::end).parse_next(input);
    let raft = if starts_with_keyword(input.input, &["raft"])
        && lookahead(input.input, only_settings).is_none()
    {
        Some(spanned(setting).parse_next(input)?)
    } else {
        None
    };
    let system = match raft {
        Some(_) => System::OneLeader,
        None => longest_keyword(input, SYSTEMS.iter().copied())?,
    };
    // In "leaderless N = 3", the setting also gives the number of replicas.
    let count_from_n = lookahead(input.input, |input| {
        preceded((keyword(&["n"]), opt(punctuation('='))), replica_count).parse_next(input)
    });
    let replicas = match count_from_n {
        Some(count) => Spanned {
            span: count.span,
            value: vec![count],
        },
        None => spanned(|input: &mut Input<'_>| {
            let mut replicas = match system {
                System::Leaderless => replica_names::<true>(input)?,
                _ => replica_names::<false>(input)?,
            };
            if system == System::OneLeader {
                replicas.extend(opt(followers).parse_next(input)?.unwrap_or_default());
            }
            Ok(replicas)
        })
        .parse_next(input)?,
    };
    let mut settings: Vec<_> =
        repeat(0.., preceded(opt(setting_separator), spanned(setting))).parse_next(input)?;
    if let Some(raft) = raft {
        settings.insert(0, raft);
    }
    Ok(Statement::System(SystemLine {
        system,
        replicas,
        settings,
    }))
}

/// "followers Lima, Pune", or "with 2 followers".
fn followers(input: &mut Input<'_>) -> ParseResult<Vec<Ident>> {
    (opt(comma), opt(keyword(&["with"]))).parse_next(input)?;
    if is_setting::<false>(input.input) {
        return Err(EmptyError);
    }
    let counted = terminated(replica_count, keyword(FOLLOWERS)).map(|count| vec![count]);
    alt((
        preceded(keyword(FOLLOWERS), replica_names::<false>),
        counted,
    ))
    .parse_next(input)
}

/// A number in place of names, as an identifier. Name resolution expands it.
fn replica_count(input: &mut Input<'_>) -> ParseResult<Ident> {
    spanned(number.map(|count| count.to_string())).parse_next(input)
}

/// The names of replicas, or their number. `HAS_QUORUMS` is true for a leaderless system, which has the quorum sizes W and R.
fn replica_names<const HAS_QUORUMS: bool>(input: &mut Input<'_>) -> ParseResult<Vec<Ident>> {
    let counted = terminated(
        replica_count,
        opt(keyword(&["copies", "copy", "replicas", "nodes", "servers"])),
    );
    // A setting such as "r 1" ends the list. But "R1", "Repair" and "Fencing" count as names here, though they parse as settings.
    let replica_name = |input: &mut Input<'_>| {
        if is_setting::<HAS_QUORUMS>(input.input)
            && input.first().and_then(compact_quorum).is_none()
            && !starts_with_keyword(input.input, &["repair", "fencing"])
        {
            fail(input, Expected::Name)
        } else {
            // "followers" ends a name, as in "leader Node 1 followers …", but it may begin one: "leader L, Follower 1".
            name_until(input, |rest| {
                is_setting::<HAS_QUORUMS>(rest) || starts_with_keyword(rest, FOLLOWERS)
            })
        }
    };
    let separator = |input: &mut Input<'_>| {
        let has_separator = eat(input, &["->", "→"]) || comma(input).is_ok();
        let ends_list = starts_with_keyword(input.input, &["followers", "backups"]);
        (has_separator && !ends_list)
            .then_some(())
            .ok_or(EmptyError)
    };
    alt((
        counted.map(|count| vec![count]),
        separated(1.., replica_name, separator),
    ))
    .parse_next(input)
}

fn setting_separator(input: &mut Input<'_>) -> ParseResult<()> {
    alt(((opt(comma), keyword(&["with"])).void(), comma)).parse_next(input)
}

pub(super) fn settings(input: &mut Input<'_>) -> ParseResult<Statement> {
    repeat(1.., terminated(spanned(setting), opt(setting_separator)))
        .map(Statement::Settings)
        .parse_next(input)
}

fn setting(input: &mut Input<'_>) -> ParseResult<Setting> {
    let switch = |input: &mut Input<'_>| {
        let switches = SWITCHES.iter().map(|switch| (switch.spellings, switch));
        longest_keyword(input, switches).map(Setting::Switch)
    };
    let numeric = (
        |input: &mut Input<'_>| longest_keyword(input, NUMERIC_SETTINGS.iter().copied()),
        preceded(opt(punctuation('=')), number),
    );
    // A quorum size in one word, such as "w2". It has no `Expected` of its own, so errors and completion don't offer it.
    let compact = |input: &mut Input<'_>| token(input, Expected::End, compact_quorum);
    alt((
        switch,
        named_quorum,
        alt((numeric, compact)).map(|(pointer, number): (&str, u64)| {
            Setting::Field(pointer.to_owned(), number.into())
        }),
        preceded(keyword(WAITING_FOR), replica_names::<false>).map(Setting::WaitingFor),
        preceded((keyword(PRESET), opt(punctuation('='))), preset).map(Setting::Preset),
    ))
    .parse_next(input)
}

/// "w majority", or "r = all".
fn named_quorum(input: &mut Input<'_>) -> ParseResult<Setting> {
    let pointer = longest_keyword(input, QUORUM_SETTINGS.iter().copied())?;
    opt(punctuation('=')).parse_next(input)?;
    let name = longest_keyword(input, QUORUMS.iter().copied())?;
    Ok(Setting::Field(pointer.to_owned(), name.into()))
}

/// The JSON pointer and the number of a setting that is written as one word: "w2".
pub(super) fn compact_quorum(token: &Token<'_>) -> Option<(&'static str, u64)> {
    if token.kind != Kind::Word {
        return None;
    }
    let (letter, number) = token.text.split_at_checked(1)?;
    let (_, pointer) = QUORUM_SETTINGS
        .iter()
        .find(|(keyword, _)| letter.eq_ignore_ascii_case(canonical(keyword)))?;
    Some((pointer, number.parse().ok()?))
}

fn preset(input: &mut Input<'_>) -> ParseResult<Ident> {
    peek(name).parse_next(input)?;
    key(input)
}

/// Whether a setting comes next. In a system without W and R, "W majority" is a replica and the setting `majority`.
fn is_setting<const HAS_QUORUMS: bool>(tokens: &[Token<'_>]) -> bool {
    lookahead(tokens, setting).is_some()
        && (HAS_QUORUMS || lookahead(tokens, named_quorum).is_none())
}

/// "start x = 0, y = 1".
pub(super) fn start(input: &mut Input<'_>) -> ParseResult<Statement> {
    let values = repeat(
        1..,
        terminated(
            separated_pair(key, punctuation('='), spanned(value)),
            opt(comma),
        ),
    );
    // A key may be called "with".
    let spellings = if super::terms::starts_with_assignment(input.get(1..).unwrap_or_default()) {
        &START[..2]
    } else {
        START
    };
    preceded(keyword(spellings), values)
        .map(Statement::Start)
        .parse_next(input)
}

/// "region Europe has Oslo, Bergen", or with a colon.
pub(super) fn region(input: &mut Input<'_>) -> ParseResult<Statement> {
    expect_keyword(input, REGION)?;
    let colon = input
        .iter()
        .position(|token| token.kind == Kind::Word && token.text.ends_with(':'));
    let region = match colon {
        Some(last) => {
            let (name_tokens, rest) = input.input.split_at(last + 1);
            let region = name(&mut Input {
                input: name_tokens,
                ..*input
            })?;
            input.input = rest;
            Some(region)
                .filter(|region| region.span.end == name_tokens[last].span.end)
                .ok_or(EmptyError)?
        }
        None => terminated(name, keyword(&["has", "with"])).parse_next(input)?,
    };
    Ok(Statement::Region(region, names(input)?))
}

/// "Alice is in Europe".
pub(super) fn in_region(input: &mut Input<'_>) -> ParseResult<Statement> {
    let (members, (), region) = (names, keyword(&["is in", "are in"]), name).parse_next(input)?;
    Ok(Statement::Region(region, members))
}

/// "puzzle break linearizable with 1 crash, 1 election".
pub(super) fn puzzle(input: &mut Input<'_>) -> ParseResult<Statement> {
    const FAULTS: [(Keyword, &str); 3] = [
        (&["crashes", "crash"], "/puzzle/crashes"),
        (&["cuts", "cut"], "/puzzle/cuts"),
        (&["elections", "election"], "/puzzle/elections"),
    ];
    let field = |pointer: &str, value| Setting::Field(pointer.to_owned(), value);
    let goal = preceded(keyword(PUZZLE), promise)
        .map(|promise| field("/puzzle/break", promise.name().into()));
    let mut settings = vec![spanned(goal).parse_next(input)?];
    let fault = (number, |input: &mut Input<'_>| {
        longest_keyword(input, FAULTS)
    });
    let fault = spanned(fault.map(|(count, pointer)| field(pointer, count.into())));
    settings.extend(
        repeat::<_, _, Vec<_>, _, _>(0.., preceded(setting_separator, fault)).parse_next(input)?,
    );
    Ok(Statement::Settings(settings))
}

/// "expect broken causal, convergence", "expect causal is broken", "expect broken causal, kept convergence".
pub(super) fn expect(input: &mut Input<'_>) -> ParseResult<Statement> {
    let verdict =
        |input: &mut Input<'_>| longest_keyword(input, [(BROKEN, true), (KEPT, false)]).ok();
    expect_keyword(input, &["expect"])?;
    let mut verdicts = Vec::new();
    loop {
        let leading_verdict = verdict(input);
        let promises: Vec<_> = separated(1.., spanned(promise), comma).parse_next(input)?;
        let is_broken = match leading_verdict {
            Some(is_broken) => is_broken,
            None if eat(input, &["is", "are", "to be"]) => verdict(input).ok_or(EmptyError)?,
            None => verdict(input).unwrap_or(false),
        };
        for Spanned { value, span } in promises {
            let value = Verdict {
                promise: value,
                is_broken,
            };
            verdicts.push(Spanned { value, span });
        }
        if !eat(input, &["but"]) && comma(input).is_err() {
            return Ok(Statement::Expect(verdicts));
        }
    }
}

fn promise(input: &mut Input<'_>) -> ParseResult<Promise> {
    let quoted = input.first().filter(|token| token.kind == Kind::Quoted);
    let as_word = quoted.map(|token| Token {
        kind: Kind::Word,
        ..*token
    });
    let tokens = if as_word.is_some() {
        as_word.as_slice()
    } else {
        input.input
    };
    let matches = Promise::all().filter_map(|promise| {
        Some((
            keyword_length(tokens, &promise_spellings(promise))?,
            promise,
        ))
    });
    let Some((length, promise)) = matches.max_by_key(|(length, _)| *length) else {
        return fail(input, Expected::Promise);
    };
    consume_as_keyword(input, length);
    Ok(promise)
}
