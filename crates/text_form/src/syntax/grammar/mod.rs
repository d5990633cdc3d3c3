//! What a line can say. `docs/reference/text-form.md` has an example of each.

mod events;
mod operations;
mod setup;
pub(super) mod terms;

use std::cell::RefCell;

use serde_json::Value as Json;
use winnow::Parser;
use winnow::combinator::{opt, terminated};
use winnow::error::EmptyError;

use super::input::{Expected, Found, Input, Notes, at, begins, choice, length_of, miss, tried};
use super::lexer::{self, Kind, Line, Token};
use super::words::*;
use super::{Parsed, Setting, Spanned, Statement, Word};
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
    let mut tokens = own_tokens(line);
    let notes = RefCell::new(Notes::default());
    let mut input = Input {
        input: &tokens,
        state: &notes,
    };
    // A key may be called "title".
    let is_arrival = tried(&tokens, |input| {
        terminated(events::arrival, end).parse_next(input)
    })
    .is_some();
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
    let meanwhile = (0..tokens.len()).find(|at| begins(&tokens[*at..], MEANWHILE));
    Parsed {
        statement: match (found, meanwhile) {
            _ if tokens.is_empty() => Ok(None),
            (_, Some(at @ 0)) | (Err(EmptyError), Some(at)) => Err(tokens[at].span.error(
                "each line follows the one before it. For two writes that know nothing of each other, end the first with “reaching nobody”",
            )),
            (Ok(statement), _) => Ok(Some(statement)),
            (Err(EmptyError), None) => Err(notes.error(&tokens)),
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

/// The tokens of a line, without the mark of a list and words such as "then" at its beginning.
fn own_tokens(line: Line<'_>) -> Vec<Token<'_>> {
    // What a verb follows is a name or a key, whatever it looks like.
    let is_subject = |rest: &[Token<'_>]| {
        let is_verb = terms::is_reserved(rest) || begins(rest, &SETS[..1]);
        rest.first().is_none_or(|it| it.kind == Kind::Mark('='))
            || is_verb && !begins(rest, FILLERS) && tried(rest, setup::settings).is_none()
    };
    let mark = lexer::list_mark(line.text, line.letter).len();
    let mut tokens = lexer::tokens(Line {
        text: &line.text[mark..],
        span: Span {
            start: line.span.start + mark,
            ..line.span
        },
        ..line
    });
    if mark > 0 && is_subject(&tokens) {
        tokens = lexer::tokens(line);
    }
    loop {
        let is_comma = |at: usize| tokens.get(at).is_some_and(|it| it.kind == Kind::Mark(','));
        let ordinal = length_of(&tokens, ORDINALS).filter(|length| is_comma(*length));
        match length_of(&tokens, FILLERS).or(ordinal) {
            Some(length) if !is_subject(&tokens[length..]) => {
                tokens.drain(..length + usize::from(is_comma(length)));
            }
            _ => return tokens,
        }
    }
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

type Rule = fn(&mut Input<'_>) -> Found<Statement>;

/// The lines that begin with a word of their own.
const OPENED: [Rule; 9] = [
    events::link,
    events::wait,
    setup::system,
    setup::settings,
    setup::start,
    setup::region,
    setup::puzzle,
    setup::expect,
    setup::version,
];
/// The lines that begin with a name or a key.
const NAMED: [Rule; 6] = [
    events::message,
    events::arrival,
    operations::operation,
    events::of_nodes,
    events::cut_off,
    setup::in_region,
];

fn statement(input: &mut Input<'_>) -> Found<Statement> {
    let tokens = input.input;
    let mut first = |rules: &[Rule]| {
        let mut coloured = Vec::new();
        for rule in rules {
            let found = opt(terminated(*rule, end)).parse_next(input);
            let keywords = &mut input.state.borrow_mut().keywords;
            match found {
                Ok(Some(statement)) => return Ok(statement),
                _ => coloured.append(keywords),
            }
        }
        input.state.borrow_mut().keywords = coloured;
        Err(input.state.borrow().clone())
    };
    let opened = match first(&OPENED) {
        Ok(statement) => return Ok(statement),
        Err(notes) => notes,
    };
    // A replica may be called "Leader", but nobody is called "expect".
    let is_command = begins(
        tokens,
        &["expect", "start", "cut", "partition", "heal", "wait"],
    );
    let has_verb = (0..tokens.len()).any(|at| VERBS.iter().any(|verb| begins(&tokens[at..], verb)));
    let found = first(&NAMED[..if is_command { 2 } else { NAMED.len() }]);
    if found.is_err()
        && !opened.keywords.is_empty()
        && (is_command || !has_verb || opened.keywords.len() > 1)
    {
        input.state.replace(opened);
    }
    found.map_err(|_| EmptyError)
}

fn end(input: &mut Input<'_>) -> Found<()> {
    let before = input.input;
    let after_comma = usize::from(before.first().is_some_and(|it| it.kind == Kind::Mark(',')));
    let rest = terms::after_fillers(&before[after_comma..]);
    if before.is_empty() || rest.is_empty() && before.len() > after_comma {
        input.input = rest;
        Ok(())
    } else {
        miss(input, Expected::End)
    }
}
