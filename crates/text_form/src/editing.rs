//! Syntax highlighting and completion. Both work on a text that has errors.

use std::ops::Range;

use replication::promise::Promise;

use crate::diagnostic::Span;
use crate::parse::{self, ClientAction, Expected, Line, Statement, print_key, print_name};

/// How a part of the text is highlighted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenKind {
    /// A keyword.
    Keyword,
    /// The free text after `say`, `title`, `story` or `set`.
    Prose,
    /// A comment.
    Comment,
}

/// Returns the byte ranges to highlight, in order. No range is empty.
pub fn tokens(text: &str) -> Vec<(Range<usize>, TokenKind)> {
    let mut spans = Vec::new();
    for parsed in parse::lines_within_limit(text).map(parse::parse_line) {
        let keywords = parsed.keywords.into_iter();
        spans.extend(keywords.map(|span| (span.range(), TokenKind::Keyword)));
        spans.extend(parsed.prose.map(|span| (span.range(), TokenKind::Prose)));
        spans.extend(
            parsed
                .comment
                .map(|span| (span.range(), TokenKind::Comment)),
        );
    }
    spans.retain(|(range, _)| !range.is_empty());
    spans
}

/// Returns the start of the word that ends at the byte `offset`, and all words that the grammar accepts there.
pub fn completions(text: &str, offset: usize) -> (usize, Vec<String>) {
    let line = parse::lines_within_limit(text).find(|line| offset <= line.span.end);
    let Some((line, typed)) =
        line.and_then(|line| Some((line, text.get(line.span.start..offset)?)))
    else {
        return (offset, Vec::new());
    };
    // The line is parsed without the unfinished word, to learn what may stand there.
    let prefix = typed.trim_end_matches(|c: char| c.is_alphanumeric() || matches!(c, '_' | '-'));
    let end = line.span.start + prefix.len();
    let parsed = parse::parse_line(Line {
        text: prefix,
        span: Span { end, ..line.span },
        ..line
    });
    if parsed.comment.is_some() {
        return (end, Vec::new());
    }
    let names = collect_names(text);
    let mut completions: Vec<String> = Vec::new();
    for expected in &parsed.expected_next {
        let candidates = match expected {
            Expected::Keyword(keyword) => vec![(*keyword).to_owned()],
            // At the start of a line, clients are offered first.
            Expected::Name if prefix.trim().is_empty() => {
                [&names.clients[..], &names.replicas].concat()
            }
            Expected::Name => [&names.replicas[..], &names.clients].concat(),
            Expected::Key => names.keys.clone(),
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
fn collect_names(text: &str) -> Names {
    let (mut replicas, mut clients, mut keys) = (Vec::new(), Vec::new(), Vec::new());
    for statement in parse::valid_statements(text) {
        match statement.value {
            Statement::System(line) => {
                let names = line.replicas.value.iter();
                replicas.extend(names.map(|name| print_name(&name.value)))
            }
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
