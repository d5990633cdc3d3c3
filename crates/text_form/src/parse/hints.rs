//! Better error messages for common mistakes: a fault with a duration, unsupported arithmetic, and "Alice retries".
//!
//! Only a line that has failed gets here, so the words of these rules are not reserved.

use super::combinators::{starts_with_any, starts_with_keyword};
use super::keywords::{self, Keyword, canonical};
use super::lexer::{self, Kind, Line, Token, lines};
use super::{ClientAction, Fault, Statement, parse_line, print_key, print_name, statements};
use crate::diagnostic::Diagnostic;

/// Replaces an error by a hint, if its line is of a known kind.
pub(crate) fn with_hint(text: &str, error: Diagnostic) -> Diagnostic {
    let hint = lines(text).nth(error.line - 1).and_then(|line| {
        let mut tokens = lexer::tokens(line);
        tokens.retain(|token| token.kind != Kind::Comment);
        // The hints about operations need a line that fails to parse, or one like "Alice retries gets done", which parses with
        // the client "Alice retries". In any other line that parses, their words are names or prose.
        let may_be_operation = match parse_line(line).statement {
            Ok(parsed) => parsed.is_some_and(|parsed| matches!(parsed.value, Statement::Gets(..))),
            Err(_) => true,
        };
        let operation_hint =
            || arithmetic_hint(&tokens, &error).or_else(|| retry_hint(text, line, &tokens));
        fault_duration_hint(text, line, &tokens).or_else(|| {
            if may_be_operation {
                operation_hint()
            } else {
                None
            }
        })
    });
    hint.unwrap_or(error)
}

fn parse_statement(text: &str) -> Option<Statement> {
    Some(statements(text).ok()?.pop()?.value)
}

/// The index of the first token with which one of these keywords begins.
fn find_keyword(tokens: &[Token<'_>], keywords: &[Keyword]) -> Option<usize> {
    (0..tokens.len()).find(|index| starts_with_any(&tokens[*index..], keywords))
}

/// An error for a line that gives a fault a duration, as in “B crashes for 2 s”. It names the lines that end the fault.
fn fault_duration_hint(text: &str, line: Line<'_>, tokens: &[Token<'_>]) -> Option<Diagnostic> {
    let for_span = tokens
        .iter()
        .rfind(|token| token.text.eq_ignore_ascii_case("for"))?
        .span;
    let ending = match parse_statement(&text[line.span.start..for_span.start])? {
        Statement::Cut(_) => "heal".to_owned(),
        Statement::Fault(nodes, fault) => {
            let verb = match fault {
                Fault::Crash | Fault::LoseDisk => keywords::RESTARTS,
                Fault::Pause => keywords::RESUMES,
                Fault::StopApplying => keywords::APPLIES_AGAIN,
                _ => return None,
            };
            let names = Vec::from_iter(nodes.value.iter().map(|node| print_name(&node.value)));
            format!("{} {}", names.join(", "), canonical(verb))
        }
        _ => return None,
    };
    // Reuse the duration after "for", if "wait" accepts it.
    let wait = format!("wait{}", &text[for_span.end..line.span.end]);
    let wait = match parse_statement(&wait) {
        Some(Statement::Wait(Some(duration))) => &wait[..duration.span.end],
        _ => "wait",
    };
    Some(for_span.to(line.span).error(format!(
        "a fault lasts until a later line ends it. Remove this, and write “{ending}” where it ends. “{wait}” before that lets time pass"
    )))
}

/// An error for "Clerk multiplies x by 1.01" or "Ann writes x = x / 2". It names what can be computed.
fn arithmetic_hint(tokens: &[Token<'_>], error: &Diagnostic) -> Option<Diagnostic> {
    use keywords::{ADDS, ARITHMETIC, DECREMENTS, INCREMENTS, REMOVES, SETS, TIMES_OUT, WRITES};
    let write_verb_index = find_keyword(
        tokens,
        &[WRITES, SETS, ADDS, REMOVES, INCREMENTS, DECREMENTS],
    );
    let verb_index = find_keyword(tokens, keywords::VERBS);
    let (_, token) = tokens.iter().enumerate().skip(1).find(|(index, token)| {
        let rest = &tokens[*index..];
        let is_arithmetic_word =
            starts_with_keyword(rest, ARITHMETIC) && !starts_with_keyword(rest, TIMES_OUT);
        let is_fraction = token.text.contains(['/', '÷', '%'])
            || token.text.contains('.') && token.text.parse::<f64>().is_ok();
        let is_at_error = rest
            .iter()
            .take(2)
            .any(|token| token.span.start == error.span.start);
        let is_mistake = if write_verb_index.is_some_and(|verb| verb < *index) {
            // After the verb, such a word is a key or a value, unless the line fails at it or directly after it.
            (is_arithmetic_word || is_fraction) && is_at_error
        } else {
            // Before the verb, "twice" is left to `retry_hint`.
            let is_before_verb = verb_index.is_none_or(|verb| verb > *index);
            is_before_verb
                && (is_arithmetic_word && token.text != "twice" || token.text.ends_with('%'))
        };
        token.kind == Kind::Word && is_mistake
    })?;
    Some(token.span.error(
        "the text form computes only with whole numbers, and has no division, fractions or percentages. A replica can only \
         add and subtract, as in “adds 10 to x”. To multiply, the client computes the value: “reads x”, and then “writes x = x * 2”",
    ))
}

/// An error for "Alice retries via Lima". It proposes a replacement: her last action, with the clauses of this line ("via Lima").
fn retry_hint(text: &str, line: Line<'_>, tokens: &[Token<'_>]) -> Option<Diagnostic> {
    let verb_index = find_keyword(tokens, keywords::VERBS);
    // "retries" counts if no verb precedes it. "again" counts only in a line without a verb.
    let retry_index = match find_keyword(tokens, &[keywords::RETRIES]) {
        None if verb_index.is_none() => find_keyword(tokens, &[keywords::AGAIN])?,
        found => found.filter(|index| verb_index.is_none_or(|verb| verb > *index))?,
    };
    let subject = text[line.span.start..tokens[retry_index].span.start].to_lowercase();
    let is_subject =
        |name: &str| format!(" {subject}").contains(&format!(" {} ", name.to_lowercase()));
    let (mut last_by_subject, mut last_by_others) = (None, None);
    for statement in lines(text)
        .take(line.span.line - 1)
        .filter_map(|line| parse_line(line).statement.ok()?)
    {
        match statement.value {
            Statement::Operation(operation) if is_subject(&operation.client.value) => {
                last_by_subject = Some(operation)
            }
            Statement::Operation(operation) => last_by_others = Some(operation),
            // Replicas resend by themselves.
            Statement::System(system)
                if system
                    .replicas
                    .value
                    .iter()
                    .any(|name| is_subject(&name.value)) =>
            {
                return None;
            }
            _ => {}
        }
    }
    let earlier = last_by_subject.or(last_by_others)?;
    let mut new = format!(
        "{} {}",
        print_name(&earlier.client.value),
        &text[earlier.action_span.range()]
    );
    // The clauses are the longest end of this line that parses after the repeated action.
    let end = tokens[tokens.len() - 1].span;
    let (clauses, repeated) = (retry_index + 1..=tokens.len()).find_map(|index| {
        let clauses = tokens
            .get(index)
            .map_or("", |token| &text[token.span.start..end.end]);
        match parse_statement(&format!("{new} {clauses}"))? {
            Statement::Operation(operation) if operation.action_span.end == new.len() => {
                Some((clauses, operation))
            }
            _ => None,
        }
    })?;
    if let (Some(id), None) = (&earlier.id, &repeated.id) {
        new += &format!(" {} {}", canonical(keywords::WITH_ID), print_key(&id.value));
    }
    if let (Some(level), None) = (&earlier.level, &repeated.level) {
        new += &format!(" {}", &text[level.span.range()]);
    }
    if !clauses.is_empty() {
        new += &format!(" {clauses}");
    }
    // With a result, the request finds a new leader, and the line is false if the retry fails too.
    if repeated.expected_reply.is_none() && matches!(earlier.action, ClientAction::Change { .. }) {
        new += " gets done";
    }
    let span = tokens[0].span.to(end);
    Some(
        span.error(format!("for a retry, write the operation again: “{new}”"))
            .with_correction(span, new),
    )
}
