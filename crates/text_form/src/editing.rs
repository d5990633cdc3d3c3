//! Syntax highlighting and completion. Both work on a text that has errors.

use std::ops::Range;

use replication::promise::Promise;

use crate::BYTES_MAX;
use crate::diagnostic::Span;
use crate::parse::{self, ClientAction, Expected, Line, Statement, print_key, print_name};

/// How a part of the text is highlighted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenKind {
    /// A keyword.
    Keyword,
    /// A title, or what the figure says.
    Prose,
    /// A comment.
    Comment,
}

fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    parse::lines(text).take_while(|line| line.span.end <= BYTES_MAX)
}

/// The byte ranges to highlight, in order. None is empty.
pub fn tokens(text: &str) -> Vec<(Range<usize>, TokenKind)> {
    let of_line = |line| {
        let parsed = parse::parse_line(line);
        let keywords = parsed
            .keywords
            .into_iter()
            .map(|span| (span, TokenKind::Keyword));
        let prose = parsed.prose.map(|span| (span, TokenKind::Prose));
        keywords
            .chain(prose)
            .chain(parsed.comment.map(|span| (span, TokenKind::Comment)))
    };
    let all = lines(text)
        .flat_map(of_line)
        .map(|(span, kind)| (span.range(), kind));
    all.filter(|(range, _)| !range.is_empty()).collect()
}

/// Returns the start of the word that ends at the byte `offset`, and all words that the grammar accepts there.
pub fn completions(text: &str, offset: usize) -> (usize, Vec<String>) {
    let line = lines(text).find(|line| offset <= line.span.end);
    let Some((line, before)) =
        line.and_then(|line| Some((line, text.get(line.span.start..offset)?)))
    else {
        return (offset, Vec::new());
    };
    let before = before.trim_end_matches(|character: char| {
        character.is_alphanumeric() || matches!(character, '_' | '-')
    });
    let end = line.span.start + before.len();
    let parsed = parse::parse_line(Line {
        text: before,
        span: Span { end, ..line.span },
        ..line
    });
    let Names {
        replicas,
        clients,
        keys,
    } = names(text);
    let mut completions: Vec<String> = Vec::new();
    for expected in parsed.next.iter().filter(|_| parsed.comment.is_none()) {
        let candidates = match expected {
            Expected::Keyword(candidate) => vec![(*candidate).to_owned()],
            Expected::Name if before.trim().is_empty() => [&clients[..], &replicas].concat(),
            Expected::Name => [&replicas[..], &clients].concat(),
            Expected::Key => keys.clone(),
            Expected::Promise => Promise::all()
                .map(|promise| promise.name().to_owned())
                .collect(),
            _ => Vec::new(),
        };
        for candidate in candidates {
            if !completions.contains(&candidate) {
                completions.push(candidate);
            }
        }
    }
    (end, completions)
}

/// The names that completion offers, printed as source text.
struct Names {
    replicas: Vec<String>,
    clients: Vec<String>,
    keys: Vec<String>,
}

/// Collects the names from the lines that parse.
fn names(text: &str) -> Names {
    let (mut replicas, mut clients, mut keys) = (Vec::new(), Vec::new(), Vec::new());
    for statement in lines(text).filter_map(|line| parse::parse_line(line).statement.ok()?) {
        match statement.value {
            Statement::System {
                replicas: names, ..
            } => replicas.extend(names.value.iter().map(|name| print_name(&name.value))),
            Statement::Start(values) => {
                keys.extend(values.iter().map(|(key, _)| print_key(&key.value)))
            }
            Statement::Operation(operation) => {
                clients.push(print_name(&operation.client.value));
                match operation.action {
                    ClientAction::Change { key, .. } => keys.push(print_key(&key.value)),
                    ClientAction::Read(read) => {
                        keys.extend(read.iter().map(|key| print_key(&key.value)))
                    }
                }
            }
            _ => {}
        }
    }
    Names {
        replicas,
        clients,
        keys,
    }
}
