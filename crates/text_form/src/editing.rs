//! What an editor needs while the text may still be wrong: colours and completion.

use std::ops::Range;

use replication::promise::PromiseId;

use crate::BYTES_MAX;
use crate::error::Span;
use crate::syntax::{self, ClientAction, Expected, Line, Statement, spelled_key, spelled_name};

/// What a part of the text is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenKind {
    /// A word of the form.
    Keyword,
    /// A title, or what the figure says.
    Prose,
    /// A comment.
    Comment,
}

fn lines(text: &str) -> impl Iterator<Item = Line<'_>> {
    syntax::lines(text).take_while(|line| line.span.end <= BYTES_MAX)
}

/// The parts that have a colour, in order, in bytes. None is empty.
pub fn tokens(text: &str) -> Vec<(Range<usize>, TokenKind)> {
    let of_line = |line| {
        let parsed = syntax::parse(line);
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

/// Where the word before a byte of the text begins, and all that may stand there.
pub fn completions(text: &str, offset: usize) -> (usize, Vec<String>) {
    let line = lines(text).find(|line| offset <= line.span.end);
    let Some((line, before)) =
        line.and_then(|line| Some((line, text.get(line.span.start..offset)?)))
    else {
        return (offset, Vec::new());
    };
    let before =
        before.trim_end_matches(|it: char| it.is_alphanumeric() || matches!(it, '_' | '-'));
    let end = line.span.start + before.len();
    let parsed = syntax::parse(Line {
        text: before,
        span: Span { end, ..line.span },
        ..line
    });
    let (copies, clients, keys) = names(text);
    let mut all: Vec<String> = Vec::new();
    for expected in parsed.next.iter().filter(|_| parsed.comment.is_none()) {
        let words = match expected {
            Expected::Keyword(word) => vec![(*word).to_owned()],
            Expected::Name if before.trim().is_empty() => [&clients[..], &copies].concat(),
            Expected::Name => [&copies[..], &clients].concat(),
            Expected::Key => keys.clone(),
            Expected::Promise => PromiseId::all().map(|it| it.name().to_owned()).collect(),
            _ => Vec::new(),
        };
        for word in words {
            if !all.contains(&word) {
                all.push(word);
            }
        }
    }
    (end, all)
}

/// The replicas, the clients and the keys of the lines that can be read.
fn names(text: &str) -> (Vec<String>, Vec<String>, Vec<String>) {
    let (mut copies, mut clients, mut keys) = (Vec::new(), Vec::new(), Vec::new());
    for statement in lines(text).filter_map(|line| syntax::parse(line).statement.ok()?) {
        match statement.it {
            Statement::System(_, names, _) => {
                copies.extend(names.it.iter().map(|name| spelled_name(&name.it)))
            }
            Statement::Start(values) => {
                keys.extend(values.iter().map(|(key, _)| spelled_key(&key.it)))
            }
            Statement::Operation(operation) => {
                clients.push(spelled_name(&operation.client.it));
                match operation.action {
                    ClientAction::Change(_, key, _) => keys.push(spelled_key(&key.it)),
                    ClientAction::Read(read) => {
                        keys.extend(read.iter().map(|key| spelled_key(&key.it)))
                    }
                }
            }
            _ => {}
        }
    }
    (copies, clients, keys)
}
