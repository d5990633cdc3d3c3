//! What a line can say. `docs/reference/text-form.md` has an example of each.

use std::cell::RefCell;

use replication::primitives::names::MessageKind;
use replication::promise::PromiseId;
use serde_json::{Value as Json, json};
use winnow::Parser;
use winnow::combinator::{
    alt, delimited, opt, preceded, repeat, separated, separated_pair, terminated,
};
use winnow::error::EmptyError;

use super::input::{
    Expected, Found, Input, Notes, at, choice, keyword, length_of, mark, miss, phrase, token,
};
use super::lexer::{self, Kind, Line, Token};
use super::words::*;
use super::{
    ClientAction, Fate, Fault, Operation, Parsed, Reply, Setting, Spanned, Statement, System, Word,
    Words,
};
use crate::error::{Span, TextError};

/// Makes a statement of all that follows its keyword.
type Rest = fn(Word) -> Result<Statement, TextError>;

const PROSE: [(Keyword, Rest); 4] = [
    (&["say"], |text| Ok(Statement::Say(text))),
    (&["title"], |text| Ok(Statement::Title(text))),
    (&["story"], |text| Ok(Statement::Story(text))),
    (&["set"], field),
];

pub(super) fn line(line: Line<'_>) -> Parsed {
    let mut tokens = lexer::tokens(line);
    if tokens.len() > 1 && length_of(&tokens, THEN).is_some() {
        tokens.drain(..1 + usize::from(tokens[1].kind == Kind::Mark(',')));
    }
    let notes = RefCell::new(Notes::default());
    let mut input = Input {
        input: &tokens,
        state: &notes,
    };
    // A key may be called "title".
    let is_arrival = is_arrival(&tokens);
    if !is_arrival && let Ok(statement) = choice(&mut input, PROSE) {
        let text = rest_of(line, tokens[0].span);
        let span = tokens[0].span.to(text.span);
        return Parsed {
            prose: Some(text.span),
            statement: statement(text).map(|it| Some(Spanned { it, span })),
            keywords: vec![tokens[0].span],
            comment: None,
            next: Vec::new(),
        };
    }
    let comment = tokens.pop_if(|token| token.kind == Kind::Comment);
    if !tokens.is_empty() {
        notes.take();
    }
    let found = at(statement).parse_next(&mut Input {
        input: &tokens,
        state: &notes,
    });
    let mut notes = notes.take();
    notes.keywords.sort_by_key(|span| span.start);
    notes.keywords.dedup();
    Parsed {
        statement: match found {
            _ if tokens.is_empty() => Ok(None),
            _ if length_of(&tokens, MEANWHILE).is_some() => Err(tokens[0].span.error(
                "each line follows the one before it. For two writes that know nothing of each other, end the first with “reaching nobody”",
            )),
            Ok(statement) => Ok(Some(statement)),
            Err(EmptyError) => Err(notes.error(&tokens)),
        },
        next: if notes.left == 0 {
            notes.expected
        } else {
            Vec::new()
        },
        keywords: notes.keywords,
        prose: None,
        comment: comment.map(|token| token.span),
    }
}

fn is_arrival(tokens: &[Token<'_>]) -> bool {
    let state = RefCell::default();
    let mut input = Input {
        input: tokens,
        state: &state,
    };
    arrival(&mut input).is_ok() && input.is_empty()
}

fn rest_of(line: Line<'_>, keyword: Span) -> Word {
    let rest = line.text[keyword.end - line.span.start..].trim_start_matches(lexer::is_space);
    let start = line.span.end - rest.len();
    let rest = rest.trim_end_matches(lexer::is_space);
    let span = Span {
        start,
        end: start + rest.len(),
        ..line.span
    };
    Spanned {
        it: lexer::unquoted(rest).to_owned(),
        span,
    }
}

/// `/protocol/fencing = true`. A value that is no JSON is a text.
fn field(Spanned { it: text, span }: Word) -> Result<Statement, TextError> {
    let parts = text
        .split_once('=')
        .filter(|(pointer, _)| pointer.starts_with('/'));
    let (pointer, value) = parts.ok_or_else(|| {
        span.error("“set” takes a field of the scenario, as in “set /protocol/fencing = true”. For a first value, write “start x = 0”")
    })?;
    let value = value
        .split(" #")
        .next()
        .unwrap_or_default()
        .trim()
        .replace(['“', '”'], "\"");
    let value = serde_json::from_str(&value).unwrap_or(Json::String(value));
    let it = Setting::Field(pointer.trim().to_owned(), value);
    Ok(Statement::Settings(vec![Spanned { it, span }]))
}

fn statement(input: &mut Input<'_>) -> Found<Statement> {
    let tokens = input.input;
    let begins = |word: Keyword| length_of(tokens, word).is_some();
    let has_verb = (0..tokens.len()).any(|index| {
        VERBS
            .iter()
            .any(|verb| length_of(&tokens[index..], verb).is_some())
    });
    // A replica may be called "Leader".
    let begins_with_name = !begins(&["expect", "start", "cut", "partition", "heal", "wait"])
        && (has_verb || !SYSTEMS.iter().any(|(word, _)| begins(word)));
    let all: [fn(&mut Input<'_>) -> Found<Statement>; 10] = [
        operation,
        of_node,
        message,
        arrival,
        link,
        system,
        only_settings,
        start,
        expect,
        version,
    ];
    let mut all = all.into_iter().skip(if begins_with_name { 0 } else { 2 });
    all.find_map(|parser| opt(terminated(parser, end)).parse_next(input).ok()?)
        .ok_or(EmptyError)
}

fn end(input: &mut Input<'_>) -> Found<()> {
    if input.is_empty() {
        Ok(())
    } else {
        miss(input, Expected::End)
    }
}

fn version(input: &mut Input<'_>) -> Found<Statement> {
    preceded(keyword(&["version"]), at(number))
        .map(Statement::Version)
        .parse_next(input)
}

fn system(input: &mut Input<'_>) -> Found<Statement> {
    let system = choice(input, SYSTEMS.iter().copied())?;
    let copies = at(|input: &mut Input<'_>| {
        let mut copies = declared.parse_next(input)?;
        if system == System::OneLeader {
            let followers = preceded(
                (opt(comma), opt(keyword(&["with"])), keyword(FOLLOWERS)),
                declared,
            );
            copies.extend(opt(followers).parse_next(input)?.unwrap_or_default());
        }
        Ok(copies)
    })
    .parse_next(input)?;
    let settings = repeat(0.., preceded(opt(joint), at(setting))).parse_next(input)?;
    Ok(Statement::System(system, copies, settings))
}

/// The names of replicas, or their number.
fn declared(input: &mut Input<'_>) -> Found<Vec<Word>> {
    let counted = terminated(at(number), opt(keyword(&["copies", "replicas", "nodes"])));
    let counted = counted.map(|Spanned { it, span }| {
        vec![Spanned {
            it: it.to_string(),
            span,
        }]
    });
    // After a comma, "R1" is a name, and "r 1" a setting.
    let one = |input: &mut Input<'_>| match is_setting(input.input)
        && input.first().and_then(joined).is_none()
    {
        true => miss(input, Expected::Name),
        false => name_until(input, |rest| is_setting(rest) || begins_followers(rest)),
    };
    alt((counted, separated(1.., one, comma))).parse_next(input)
}

/// In "leader Node 1 followers …", but not in "leader L, Follower 1".
fn begins_followers(tokens: &[Token<'_>]) -> bool {
    length_of(tokens, FOLLOWERS).is_some()
}

fn joint(input: &mut Input<'_>) -> Found<()> {
    alt(((opt(comma), keyword(&["with"])).void(), comma)).parse_next(input)
}

fn only_settings(input: &mut Input<'_>) -> Found<Statement> {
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
        preceded(keyword(&["waiting for", "waits for"]), declared).map(Setting::WaitingFor),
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

fn is_setting(tokens: &[Token<'_>]) -> bool {
    setting(&mut Input {
        input: tokens,
        state: &RefCell::default(),
    })
    .is_ok()
}

fn start(input: &mut Input<'_>) -> Found<Statement> {
    let values = repeat(
        1..,
        terminated(separated_pair(key, mark('='), at(value)), opt(comma)),
    );
    preceded(keyword(&["start", "initially"]), values)
        .map(Statement::Start)
        .parse_next(input)
}

fn expect(input: &mut Input<'_>) -> Found<Statement> {
    let verdict = || {
        opt(alt((
            keyword(&["broken", "not"]).value(true),
            keyword(&["kept"]).value(false),
        )))
    };
    let promise =
        |input: &mut Input<'_>| choice(input, PromiseId::all().map(|it| ([it.name()], it)));
    let all = (
        keyword(&["expect"]),
        verdict(),
        separated(1.., at(promise), comma),
    );
    let ((), before, promises) = { all }.parse_next(input)?;
    let broken = match before {
        Some(broken) => broken,
        None => verdict().parse_next(input)?.unwrap_or(false),
    };
    Ok(Statement::Expect { broken, promises })
}

fn operation(input: &mut Input<'_>) -> Found<Statement> {
    if length_of(input.input, &["the write"]).is_some() {
        return Err(EmptyError);
    }
    let client = name(input)?;
    if let Some(reply) = opt(preceded(keyword(GETS), at(reply))).parse_next(input)? {
        return Ok(Statement::Gets(client, reply));
    }
    let asks = preceded(
        keyword(ASKS),
        (names, opt(preceded(keyword(&["for"]), keys))),
    );
    let asks = asks.map(|(from, keys)| (ClientAction::Read(keys.unwrap_or_default()), Some(from)));
    let (deed, from) = alt((deed.map(|deed| (deed, None)), asks)).parse_next(input)?;
    let is_read = matches!(deed, ClientAction::Read(_));
    let mut it = Operation {
        client,
        deed,
        from,
        via: None,
        reaching: None,
        id: None,
        after: None,
        gets: None,
    };
    while clause(input, &mut it.via, VIA, name)
        || is_read && clause(input, &mut it.from, FROM, names)
        || !is_read && clause(input, &mut it.reaching, REACHING, reached)
        || !is_read && clause(input, &mut it.id, WITH_ID, key)
        || clause(input, &mut it.after, AFTER, name)
        || clause(input, &mut it.gets, GETS, |input| {
            at(reply).parse_next(input)
        })
    {}
    Ok(Statement::Operation(Box::new(it)))
}

/// Reads a part of an operation, unless the line had it already.
fn clause<'a, T>(
    input: &mut Input<'a>,
    place: &mut Option<T>,
    word: Keyword,
    content: fn(&mut Input<'a>) -> Found<T>,
) -> bool {
    if place.is_some() {
        return false;
    }
    *place = opt(preceded((opt(comma), keyword(word)), content))
        .parse_next(input)
        .ok()
        .flatten();
    place.is_some()
}

fn deed(input: &mut Input<'_>) -> Found<ClientAction> {
    let to = || keyword(&["to", "into"]);
    let assignment = alt((
        separated_pair(key, mark('='), written),
        separated_pair(value, to(), key).map(|(value, key)| (key, value)),
    ));
    let adds = separated_pair(value, to(), key);
    let removes = separated_pair(value, keyword(&["from"]), key);
    alt((
        preceded(keyword(WRITES), assignment)
            .map(|(key, value)| ClientAction::Change("write", key, value)),
        preceded(keyword(READS), keys).map(ClientAction::Read),
        preceded(keyword(ADDS), adds).map(|(value, key)| {
            ClientAction::Change(if value.is_number() { "add" } else { "insert" }, key, value)
        }),
        preceded(keyword(REMOVES), removes).map(|(value, key)| match value.as_i64() {
            Some(number) => ClientAction::Change("add", key, number.saturating_neg().into()),
            None => ClientAction::Change("remove", key, value),
        }),
        preceded(keyword(DELETES), key).map(|key| ClientAction::Change("write", key, Json::Null)),
    ))
    .parse_next(input)
}

/// A value, or a formula with the last value that the client read of a key: "x + 1", "x * 2 - 3".
fn written(input: &mut Input<'_>) -> Found<Json> {
    const TIMES: &[&str] = &["*", "×"];
    const PLUS: &[&str] = &["+"];
    const MINUS: &[&str] = &["-", "−", "–"];
    let is_sign = |token: Option<&Token<'_>>, signs: &[&str]| {
        token.is_some_and(|it| it.kind == Kind::Word && signs.contains(&it.text))
    };
    if !is_sign(input.get(1), &[TIMES, PLUS, MINUS].concat()) {
        return value(input);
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

fn reply(input: &mut Input<'_>) -> Found<Reply> {
    let named = [
        (DONE, Reply::Done),
        (REFUSED, Reply::Refused),
        (NO_ANSWER, Reply::NoAnswer),
    ];
    choice(input, named).or_else(|_| listed(result, input).map(Reply::Values))
}

/// "0", or "x = 0".
fn result(input: &mut Input<'_>) -> Found<Json> {
    if input
        .get(1)
        .is_some_and(|token| token.kind == Kind::Mark('='))
    {
        (key, mark('=')).parse_next(input)?;
    }
    value(input)
}

fn of_node(input: &mut Input<'_>) -> Found<Statement> {
    let node = name(input)?;
    let faults = [
        (CRASHES, Fault::Crash),
        (RESTARTS, Fault::Restart),
        (PAUSES, Fault::Pause),
        (RESUMES, Fault::Resume),
        (TAKES_OVER, Fault::TakeOver),
        (LOSES_DISK, Fault::LoseDisk),
        (SLOW_CLOCK, Fault::SlowClock),
        (FAST_CLOCK, Fault::FastClock),
    ];
    if let Ok(fault) = choice(input, faults) {
        return Ok(Statement::Node(node, fault));
    }
    let ((), key, (), values) = (keyword(HAS), key, mark('='), at(values)).parse_next(input)?;
    Ok(Statement::Has {
        copy: node,
        key,
        values,
    })
}

fn link(input: &mut Input<'_>) -> Found<Statement> {
    let others = || opt(preceded(keyword(FROM), names));
    alt((
        (keyword(&["cut", "partition"]), names, others())
            .map(|((), one, other)| Statement::Cut(one, other)),
        (keyword(&["heal"]), keyword(&["all"])).value(Statement::Heal(None, None)),
        (keyword(&["heal"]), opt(names), others())
            .map(|((), one, other)| Statement::Heal(one, other)),
        (names, keyword(&["is cut off", "are cut off"]), others())
            .map(|(one, (), other)| Statement::Cut(one, other)),
        preceded(keyword(&["wait"]), opt(at(seconds))).map(Statement::Wait),
    ))
    .parse_next(input)
}

/// "5 seconds", or "5s".
fn seconds(input: &mut Input<'_>) -> Found<u64> {
    let joined = |input: &mut Input<'_>| {
        token(input, Expected::Number, |it| {
            it.text.strip_suffix(['s', 'S'])?.parse().ok()
        })
    };
    alt((
        terminated(number, keyword(&["seconds", "second", "s"])),
        joined,
    ))
    .parse_next(input)
}

fn arrival(input: &mut Input<'_>) -> Found<Statement> {
    let (key, value) = alt((
        keyword(&["the write"]).value((None, None)),
        (key.map(Some), opt(preceded(mark('='), written))),
    ))
    .parse_next(input)?;
    let fates = [
        (REACHES, Fate::Arrives),
        (NEVER_REACHES, Fate::Never),
        (LOST_ON_THE_WAY, Fate::Lost),
    ];
    let fate = choice(input, fates)?;
    Ok(Statement::Write {
        key,
        value,
        fate,
        copies: reached(input)?,
    })
}

fn message(input: &mut Input<'_>) -> Found<Statement> {
    phrase(input, &["the"])?;
    let nth = |token: &Token<'_>| {
        let word = token.text.to_lowercase();
        let spelled = ["first", "second", "third"]
            .iter()
            .position(|it| *it == word);
        let digits = word.trim_end_matches(char::is_alphabetic).parse().ok();
        spelled.map(|index| index as u32 + 1).or(digits)
    };
    let number = token(input, Expected::Keyword("2nd"), nth).ok();
    let kind = choice(input, MessageKind::NAMED.map(|(name, kind)| ([name], kind)))?;
    let ((), from, (), to) = (keyword(FROM), name, keyword(&["to"]), name).parse_next(input)?;
    let fate = choice(input, [(ARRIVES, Fate::Arrives), (IS_LOST, Fate::Lost)])?;
    Ok(Statement::Message {
        number,
        kind,
        from,
        to,
        fate,
    })
}

/// A comma, "and", or both.
fn comma(input: &mut Input<'_>) -> Found<()> {
    let and = |input: &mut Input<'_>| {
        token(input, Expected::Mark(','), |it| {
            length_of(&[*it], AND).map(drop)
        })
    };
    alt(((mark(','), opt(and)).void(), and)).parse_next(input)
}

fn reached(input: &mut Input<'_>) -> Found<Words> {
    let only =
        |input: &mut Input<'_>| token(input, Expected::Name, |it| length_of(&[*it], &["only"]));
    alt((
        at(keyword(NOBODY).value(Vec::new())),
        delimited(opt(only), names, opt(only)),
    ))
    .parse_next(input)
}

fn names(input: &mut Input<'_>) -> Found<Words> {
    at(separated(1.., name, comma)).parse_next(input)
}

fn name(input: &mut Input<'_>) -> Found<Word> {
    name_until(input, |_| false)
}

/// A name in quotation marks, or all words up to the next keyword.
fn name_until(input: &mut Input<'_>, ends: fn(&[Token<'_>]) -> bool) -> Found<Word> {
    let tokens = input.input;
    let is_part = |index: &usize| {
        let rest = &tokens[*index..];
        rest[0].kind == Kind::Word && !is_reserved(rest) && (*index == 0 || !ends(rest))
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
    Ok(Spanned {
        it: words.join(" "),
        span: tokens[0].span.to(tokens[length - 1].span),
    })
}

/// The most words of a name without quotation marks.
const NAME_WORDS: usize = 4;

fn is_reserved(tokens: &[Token<'_>]) -> bool {
    VERBS
        .iter()
        .chain(JOINTS)
        .any(|word| length_of(tokens, word).is_some())
}

/// A list of keys or values goes on, unless the next part of the line begins.
fn listed<'a, T>(one: fn(&mut Input<'a>) -> Found<T>, input: &mut Input<'a>) -> Found<Vec<T>> {
    let more = |input: &mut Input<'a>| match JOINTS
        .iter()
        .any(|word| length_of(input.input, word).is_some())
    {
        true => Err(EmptyError),
        false => one(input),
    };
    let mut all = vec![one(input)?];
    all.extend(repeat::<_, _, Vec<T>, _, _>(0.., preceded(comma, more)).parse_next(input)?);
    Ok(all)
}

fn keys(input: &mut Input<'_>) -> Found<Vec<Word>> {
    listed(key, input)
}

fn key(input: &mut Input<'_>) -> Found<Word> {
    token(input, Expected::Key, |token| {
        let (it, span) = (token.text.to_owned(), token.span);
        matches!(token.kind, Kind::Word | Kind::Quoted).then_some(Spanned { it, span })
    })
}

fn values(input: &mut Input<'_>) -> Found<Vec<Json>> {
    listed(value, input)
}

fn value(input: &mut Input<'_>) -> Found<Json> {
    let items = separated(0.., key.map(|item| Json::String(item.it)), comma);
    let plain = |input: &mut Input<'_>| token(input, Expected::Value, plain_value);
    alt((
        plain,
        delimited(mark('{'), items, mark('}')).map(Json::Array),
    ))
    .parse_next(input)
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

fn number(input: &mut Input<'_>) -> Found<u64> {
    token(input, Expected::Number, |token| {
        token.text.parse().ok().filter(|_| token.kind == Kind::Word)
    })
}

/// Whether all of a text, without quotation marks, is read as this name.
pub(super) fn is_name(text: &str) -> bool {
    whole(text, |input| Ok(name(input)?.it == text))
}

/// The same for a value.
pub(super) fn is_text(text: &str) -> bool {
    whole(text, |input| {
        Ok(!is_reserved(input.input) && reply(input)? == Reply::Values(vec![text.into()]))
    })
}

fn whole(text: &str, is_it: impl Fn(&mut Input<'_>) -> Found<bool>) -> bool {
    let tokens = lexer::tokens(Line {
        text,
        span: Span::default(),
    });
    is_it(&mut Input {
        input: &tokens,
        state: &RefCell::default(),
    })
    .unwrap_or(false)
}
