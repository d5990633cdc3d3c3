//! The grammar of a line. `docs/reference/text-form.md` has an example of each rule.
//!
//! A line is either prose (a keyword such as `say`, and then free text), or tokens that one of the rules must consume.

mod events;
mod operations;
mod setup;
pub(super) mod terms;

use std::cell::RefCell;

use serde_json::Value as Json;
use winnow::Parser;
use winnow::combinator::{opt, terminated};
use winnow::error::EmptyError;

use super::combinators::{
    Expected, Input, ParseResult, ParseState, fail, keyword_length, longest_keyword, lookahead,
    spanned, starts_with_any, starts_with_keyword,
};
use super::keywords::*;
use super::lexer::{self, Kind, Line, Token};
use super::{ParsedLine, Setting, Spanned, Statement};
use crate::diagnostic::{Diagnostic, Span};

/// Builds a statement from the untokenized text after its keyword.
type ProseRule = fn(Spanned<String>) -> Result<Statement, Diagnostic>;

const PROSE_RULES: [(Keyword, ProseRule); 4] = [
    (&["say"], |text| Ok(Statement::Say(text))),
    (&["title"], |text| Ok(Statement::Title(text))),
    (&["story"], |text| Ok(Statement::Story(text))),
    (&["set"], set_field),
];

/// Parses one line.
pub(crate) fn parse_line(line: Line<'_>) -> ParsedLine {
    let mut tokens = significant_tokens(line);
    let state = RefCell::new(ParseState::default());
    let mut input = Input {
        input: &tokens,
        state: &state,
    };
    // A line that begins with a keyword such as "title" is prose, unless that word is a key: "title = 1 reaches Oslo".
    let is_delivery = lookahead(&tokens, |input| {
        terminated(events::delivery, end).parse_next(input)
    })
    .is_some();
    if !is_delivery && let Ok(rule) = longest_keyword(&mut input, PROSE_RULES) {
        let text = text_after(line, tokens[0].span);
        let span = tokens[0].span.to(text.span);
        return ParsedLine {
            prose: Some(text.span),
            statement: rule(text).map(|value| Some(Spanned { value, span })),
            keywords: vec![tokens[0].span],
            comment: None,
            expected_next: Vec::new(),
        };
    }
    let comment = tokens.pop_if(|token| token.kind == Kind::Comment);
    // Reset the state, which has recorded the prose keywords as expected. An empty line keeps it, so that completion offers them.
    if !tokens.is_empty() {
        state.take();
    }
    let parsed = spanned(statement).parse_next(&mut Input {
        input: &tokens,
        state: &state,
    });
    let mut state = state.take();
    state.keywords.sort_by_key(|span| span.start);
    state.keywords.dedup();
    // Words such as "meanwhile" get an error of their own if they begin the line, or if the line fails.
    let meanwhile_index =
        (0..tokens.len()).find(|index| starts_with_keyword(&tokens[*index..], MEANWHILE));
    ParsedLine {
        statement: match (parsed, meanwhile_index) {
            _ if tokens.is_empty() => Ok(None),
            (_, Some(index @ 0)) | (Err(EmptyError), Some(index)) => Err(tokens[index].span.error(
                "each line follows the one before it. For two writes that know nothing of each other, end the first with “reaching nobody”",
            )),
            (Ok(statement), _) => Ok(Some(statement)),
            (Err(EmptyError), None) => Err(state.error(&tokens)),
        },
        expected_next: if state.tokens_left == 0 {
            state.expected
        } else {
            Vec::new()
        },
        keywords: state.keywords,
        prose: None,
        comment: comment.map(|token| token.span),
    }
}

/// The tokens of a line without leading list markers ("1.", "-") and filler words ("then", "First,").
fn significant_tokens(line: Line<'_>) -> Vec<Token<'_>> {
    // Given the tokens after an apparent marker or filler: was that word the subject of the line, as in "Next writes x = 1"?
    let was_subject = |rest: &[Token<'_>]| {
        let is_verb = terms::is_reserved(rest) || starts_with_keyword(rest, &SETS[..1]);
        let is_end_or_equals = rest
            .first()
            .is_none_or(|token| token.kind == Kind::Punctuation('='));
        // Some fillers ("and then") and settings ("read repair") begin with a reserved word too.
        is_end_or_equals
            || (is_verb
                && !starts_with_keyword(rest, FILLERS)
                && lookahead(rest, setup::settings).is_none())
    };
    let marker_length = lexer::list_marker(line.text, line.list_letter).len();
    let mut tokens = lexer::tokens(Line {
        text: &line.text[marker_length..],
        span: Span {
            start: line.span.start + marker_length,
            ..line.span
        },
        ..line
    });
    if marker_length > 0 && was_subject(&tokens) {
        tokens = lexer::tokens(line);
    }
    loop {
        let is_comma = |index: usize| starts_with_comma(&tokens[index..]);
        let ordinal = keyword_length(&tokens, ORDINALS).filter(|length| is_comma(*length));
        match keyword_length(&tokens, FILLERS).or(ordinal) {
            Some(length) if !was_subject(&tokens[length..]) => {
                tokens.drain(..length + usize::from(is_comma(length)));
            }
            _ => return tokens,
        }
    }
}

fn starts_with_comma(tokens: &[Token<'_>]) -> bool {
    matches!(tokens, [first, ..] if first.kind == Kind::Punctuation(','))
}

/// The rest of a line after its keyword, without surrounding spaces and quotation marks.
fn text_after(line: Line<'_>, keyword: Span) -> Spanned<String> {
    let rest = line.text[keyword.end - line.span.start..].trim_start_matches(lexer::is_space);
    let start = line.span.end - rest.len();
    let rest = rest.trim_end_matches(lexer::is_space);
    let span = Span {
        start,
        end: start + rest.len(),
        ..line.span
    };
    Spanned {
        value: lexer::unquoted(rest).to_owned(),
        span,
    }
}

/// Parses `/protocol/fencing = true`. A value that is not valid JSON is taken as a string.
fn set_field(Spanned { value: text, span }: Spanned<String>) -> Result<Statement, Diagnostic> {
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
    let setting = Setting::Field(pointer.trim().to_owned(), value);
    Ok(Statement::Settings(vec![Spanned {
        value: setting,
        span,
    }]))
}

type Rule = fn(&mut Input<'_>) -> ParseResult<Statement>;

/// The rules for lines that begin with a keyword.
const KEYWORD_RULES: [Rule; 9] = [
    events::cut_or_heal,
    events::wait,
    setup::system,
    setup::settings,
    setup::start,
    setup::region,
    setup::puzzle,
    setup::expect,
    setup::version,
];
/// The rules for lines about a message or a write. They also apply if a key looks like a command: "start = 1 is lost".
const DELIVERY_RULES: [Rule; 2] = [events::message, events::delivery];
/// The rules for lines that begin with the name of a client or a node.
const SUBJECT_RULES: [Rule; 4] = [
    operations::operation,
    events::node_event,
    events::cut_off,
    setup::in_region,
];

/// Tries all rules. If none matches, the state of the group of rules that the author more likely meant is kept for
/// the error.
fn statement(input: &mut Input<'_>) -> ParseResult<Statement> {
    let tokens = input.input;
    let mut first_match = |rules: &[Rule]| {
        let mut matched_keywords = Vec::new();
        for rule in rules {
            let found = opt(terminated(*rule, end)).parse_next(input);
            let keywords = &mut input.state.borrow_mut().keywords;
            match found {
                Ok(Some(statement)) => return Ok(statement),
                _ => matched_keywords.append(keywords),
            }
        }
        input.state.borrow_mut().keywords = matched_keywords;
        Err(input.state.borrow().clone())
    };
    let keyword_state = match first_match(&KEYWORD_RULES) {
        Ok(statement) => return Ok(statement),
        Err(state) => state,
    };
    // A replica may be called "Leader", but nobody is called "expect".
    let is_command = starts_with_keyword(
        tokens,
        &["expect", "start", "cut", "partition", "heal", "wait"],
    );
    let has_verb = (0..tokens.len()).any(|index| starts_with_any(&tokens[index..], VERBS));
    let found = if is_command {
        first_match(&DELIVERY_RULES)
    } else {
        first_match(&[&DELIVERY_RULES[..], &SUBJECT_RULES].concat())
    };
    if found.is_err()
        && !keyword_state.keywords.is_empty()
        && (is_command || !has_verb || keyword_state.keywords.len() > 1)
    {
        input.state.replace(keyword_state);
    }
    found.map_err(|_| EmptyError)
}

/// Matches the end of the line, which filler words may precede.
fn end(input: &mut Input<'_>) -> ParseResult<()> {
    let before = input.input;
    let comma_length = usize::from(starts_with_comma(before));
    let rest = terms::after_fillers(&before[comma_length..]);
    if before.is_empty() || rest.is_empty() && before.len() > comma_length {
        input.input = rest;
        Ok(())
    } else {
        fail(input, Expected::End)
    }
}
