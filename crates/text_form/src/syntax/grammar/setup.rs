//! The lines that hold for the whole figure: its system, first values and verdicts.

use replication::promise::PromiseId;
use winnow::Parser;
use winnow::combinator::{alt, opt, peek, preceded, repeat, separated, separated_pair, terminated};
use winnow::error::EmptyError;

use super::terms::{comma, key, name, name_until, names, number, value};
use crate::syntax::input::{
    Expected, Found, Input, at, begins, choice, keyword, length_of, mark, miss, phrase, skip,
    token, tried,
};
use crate::syntax::lexer::{Kind, Token};
use crate::syntax::words::*;
use crate::syntax::{Setting, Spanned, Statement, System, Verdict, Word};

pub(super) fn version(input: &mut Input<'_>) -> Found<Statement> {
    preceded(keyword(&["version"]), at(number))
        .map(Statement::Version)
        .parse_next(input)
}

pub(super) fn system(input: &mut Input<'_>) -> Found<Statement> {
    // "raft A, B, C" names the system by its setting.
    let raft = match begins(input.input, &["raft"])
        && tried(input.input, |input| {
            (settings, super::end).parse_next(input)
        })
        .is_none()
    {
        true => Some(at(setting).parse_next(input)?),
        false => None,
    };
    let system = match raft {
        Some(_) => System::OneLeader,
        None => choice(input, SYSTEMS.iter().copied())?,
    };
    // In "leaderless N = 3", the setting also says how many there are.
    let by_n = tried(input.input, |input| {
        preceded((keyword(&["n"]), opt(mark('='))), counted).parse_next(input)
    });
    let copies = match by_n {
        Some(word) => Spanned {
            span: word.span,
            it: vec![word],
        },
        None => at(|input: &mut Input<'_>| {
            let mut copies = declared(input)?;
            if system == System::OneLeader {
                copies.extend(opt(followers).parse_next(input)?.unwrap_or_default());
            }
            Ok(copies)
        })
        .parse_next(input)?,
    };
    let mut settings: Vec<_> = repeat(0.., preceded(opt(joint), at(setting))).parse_next(input)?;
    settings.splice(..0, raft);
    Ok(Statement::System(system, copies, settings))
}

/// "followers Lima, Pune", or "with 2 followers".
fn followers(input: &mut Input<'_>) -> Found<Vec<Word>> {
    (opt(comma), opt(keyword(&["with"]))).parse_next(input)?;
    if is_setting(input.input) {
        return Err(EmptyError);
    }
    let counted = terminated(counted, keyword(FOLLOWERS)).map(|count| vec![count]);
    alt((preceded(keyword(FOLLOWERS), declared), counted)).parse_next(input)
}

fn counted(input: &mut Input<'_>) -> Found<Word> {
    at(number.map(|count| count.to_string())).parse_next(input)
}

/// The names of replicas, or their number.
fn declared(input: &mut Input<'_>) -> Found<Vec<Word>> {
    let counted = terminated(
        counted,
        opt(keyword(&["copies", "copy", "replicas", "nodes", "servers"])),
    );
    // After a comma, "R1" and "Repair" are names, and "r 1" a setting.
    let one = |input: &mut Input<'_>| match is_setting(input.input)
        && input.first().and_then(joined).is_none()
        && !begins(input.input, &["repair", "fencing"])
    {
        true => miss(input, Expected::Name),
        // In "leader Node 1 followers …", but not in "leader L, Follower 1".
        false => name_until(input, |rest| is_setting(rest) || begins(rest, FOLLOWERS)),
    };
    let next = |input: &mut Input<'_>| match skip(input, &["->", "→"]) || comma(input).is_ok() {
        true if !begins(input.input, &["followers", "backups"]) => Ok(()),
        _ => Err(EmptyError),
    };
    alt((counted.map(|count| vec![count]), separated(1.., one, next))).parse_next(input)
}

fn joint(input: &mut Input<'_>) -> Found<()> {
    alt(((opt(comma), keyword(&["with"])).void(), comma)).parse_next(input)
}

pub(super) fn settings(input: &mut Input<'_>) -> Found<Statement> {
    repeat(1.., terminated(at(setting), opt(joint)))
        .map(Statement::Settings)
        .parse_next(input)
}

fn setting(input: &mut Input<'_>) -> Found<Setting> {
    let switch = |input: &mut Input<'_>| {
        choice(
            input,
            SWITCHES.iter().map(|it| (it.word, Setting::Switch(it))),
        )
    };
    let counted = (
        |input: &mut Input<'_>| choice(input, NUMBERS.iter().copied()),
        preceded(opt(mark('=')), number),
    );
    let counted = alt((counted, |input: &mut Input<'_>| {
        token(input, Expected::End, joined)
    }));
    alt((
        switch,
        counted.map(|(pointer, number): (&str, u64)| {
            Setting::Field(pointer.to_owned(), number.into())
        }),
        preceded(keyword(WAITING_FOR), declared).map(Setting::WaitingFor),
        preceded((keyword(PRESET), opt(mark('='))), preset).map(Setting::Preset),
    ))
    .parse_next(input)
}

/// "w2", written as one word.
fn joined(token: &Token<'_>) -> Option<(&'static str, u64)> {
    let (letter, number) = token
        .text
        .split_at_checked(1)
        .filter(|_| token.kind == Kind::Word)?;
    let (_, pointer) = NUMBERS[..2]
        .iter()
        .find(|(word, _)| letter.eq_ignore_ascii_case(word[0]))?;
    Some((pointer, number.parse().ok()?))
}

fn preset(input: &mut Input<'_>) -> Found<Word> {
    peek(name).parse_next(input)?;
    key(input)
}

fn is_setting(tokens: &[Token<'_>]) -> bool {
    tried(tokens, setting).is_some()
}

pub(super) fn start(input: &mut Input<'_>) -> Found<Statement> {
    let values = repeat(
        1..,
        terminated(separated_pair(key, mark('='), at(value)), opt(comma)),
    );
    // A key may be called "with".
    let word = if super::terms::is_keyed(input.get(1..).unwrap_or_default()) {
        &START[..2]
    } else {
        START
    };
    preceded(keyword(word), values)
        .map(Statement::Start)
        .parse_next(input)
}

/// "region Europe has Oslo, Bergen", or with a colon.
pub(super) fn region(input: &mut Input<'_>) -> Found<Statement> {
    phrase(input, REGION)?;
    let colon = input
        .iter()
        .position(|it| it.kind == Kind::Word && it.text.ends_with(':'));
    let region = match colon {
        Some(last) => {
            let (own, rest) = input.input.split_at(last + 1);
            let region = name(&mut Input {
                input: own,
                ..*input
            })?;
            input.input = rest;
            Some(region)
                .filter(|it| it.span.end == own[last].span.end)
                .ok_or(EmptyError)?
        }
        None => terminated(name, keyword(&["has", "with"])).parse_next(input)?,
    };
    Ok(Statement::Region(region, names(input)?))
}

/// "Alice is in Europe".
pub(super) fn in_region(input: &mut Input<'_>) -> Found<Statement> {
    let (members, (), region) = (names, keyword(&["is in", "are in"]), name).parse_next(input)?;
    Ok(Statement::Region(region, members))
}

/// "puzzle break linearizable with 1 crash, 1 election".
pub(super) fn puzzle(input: &mut Input<'_>) -> Found<Statement> {
    const FAULTS: [(Keyword, &str); 3] = [
        (&["crashes", "crash"], "/puzzle/crashes"),
        (&["cuts", "cut"], "/puzzle/cuts"),
        (&["elections", "election"], "/puzzle/elections"),
    ];
    let field = |pointer: &str, value| Setting::Field(pointer.to_owned(), value);
    let goal =
        preceded(keyword(PUZZLE), promise).map(|it| field("/puzzle/break", it.name().into()));
    let mut all = vec![at(goal).parse_next(input)?];
    let fault = (number, |input: &mut Input<'_>| choice(input, FAULTS));
    let fault = at(fault.map(|(count, pointer)| field(pointer, count.into())));
    all.extend(repeat::<_, _, Vec<_>, _, _>(0.., preceded(joint, fault)).parse_next(input)?);
    Ok(Statement::Settings(all))
}

/// "expect broken causal, convergence", "expect causal is broken", "expect broken causal, kept convergence".
pub(super) fn expect(input: &mut Input<'_>) -> Found<Statement> {
    let verdict = |input: &mut Input<'_>| choice(input, [(BROKEN, true), (KEPT, false)]).ok();
    phrase(input, &["expect"])?;
    let mut all = Vec::new();
    loop {
        let before = verdict(input);
        let promises: Vec<_> = separated(1.., at(promise), comma).parse_next(input)?;
        let is_broken = match before {
            Some(is_broken) => is_broken,
            None if skip(input, &["is", "are", "to be"]) => verdict(input).ok_or(EmptyError)?,
            None => verdict(input).unwrap_or(false),
        };
        all.extend(promises.into_iter().map(|Spanned { it: promise, span }| {
            let it = Verdict { promise, is_broken };
            Spanned { it, span }
        }));
        if !skip(input, &["but"]) && comma(input).is_err() {
            return Ok(Statement::Expect(all));
        }
    }
}

fn promise(input: &mut Input<'_>) -> Found<PromiseId> {
    let quoted = input.first().filter(|it| it.kind == Kind::Quoted);
    let whole = quoted.map(|it| Token {
        kind: Kind::Word,
        ..*it
    });
    let tokens = if whole.is_some() {
        whole.as_slice()
    } else {
        input.input
    };
    let fitting = PromiseId::all().filter_map(|it| Some((length_of(tokens, &names_of(it))?, it)));
    let Some((length, promise)) = fitting.max_by_key(|(length, _)| *length) else {
        return miss(input, Expected::Promise);
    };
    let (taken, rest) = input.input.split_at(length);
    input
        .state
        .borrow_mut()
        .keywords
        .extend(taken.iter().map(|it| it.span));
    input.input = rest;
    Ok(promise)
}
