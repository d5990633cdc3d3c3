//! Reads a history in the notation of university courses: a row for each session. `W(x)a` writes `a` to the key `x`.
//!
//! ```text
//! P1: W(x)a
//! P2: R(x)NIL R(x)a
//! ```
//!
//! Each operation may be drawn as a *bar*, as in `|--Wx1--|`. Then the screen columns of its two *edges* are its times.
//! A line has several operations, so they are numbered in the order of reading.

use unicode_width::UnicodeWidthStr;
use winnow::Parser;
use winnow::combinator::{opt, peek};

use super::builder::{HistoryBuilder, RawAction};
use super::error::{NOTHING, ParseError, check_limit, error_at};
use super::record::parse_ok;
use super::{csv, is_comment, prefix};
use crate::json::{self, Json, Scalar, quoted};
use grammar::{Call, Verb, is_space};

mod grammar;
#[cfg(test)]
mod tests;

/// The version of the notation, which a first line may name.
const VERSION: &str = "1";
/// The most characters of a line.
const LINE_MAX: usize = 100_000;
/// The most operations. Longer histories are written by programs, which have other formats.
const OPERATIONS_MAX: usize = 10_000;
/// How many lines at the start show whether a text is in this notation.
const HEAD_LINES: usize = 20;
/// The distance between tab stops.
const TAB: usize = 8;

const EXPECTED_OPERATION: &str = "an operation, such as W(x)1, R(x)1, append(x, a) or cas(x, 1, 2)";

/// An operation in its row.
struct Placed<'a> {
    session: &'a str,
    call: Call<'a>,
    text: &'a str,
    line: usize,
    column: usize,
    /// The columns of the left and the right edge of its bar, if it has one. The right edge may be missing.
    bar: Option<(usize, Option<usize>)>,
}

/// The lines that are not blank and no comments, each with its number.
fn content_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let lines = (1..).zip(text.split('\n').map(|line| line.trim_end_matches(is_space)));
    lines.filter(|(_, line)| !line.is_empty() && !is_comment(line.trim_start_matches(is_space)))
}

/// Whether one of the first lines begins like a row.
pub(super) fn is_rows(text: &str) -> bool {
    let head = || {
        content_lines(prefix(text, LINE_MAX))
            .take(HEAD_LINES)
            .map(|(_, line)| line)
    };
    // After a session's name, a row has a word with a bracket, the start of a bar, or an operation.
    let is_row = |mut line: &str| {
        grammar::session(&mut line).is_ok_and(|_| {
            let mut bar = (
                grammar::gap,
                grammar::edge,
                grammar::line.verify(|line: &str| line.contains('-')),
            );
            let is_bracket = line
                .split_whitespace()
                .next()
                .is_some_and(|first| first.contains('('));
            let mut call = (
                grammar::gap,
                opt(grammar::edge),
                grammar::line,
                grammar::call,
            );
            is_bracket || bar.parse_peek(line).is_ok() || call.parse_peek(line).is_ok()
        })
    };
    let is_json = head()
        .next()
        .is_some_and(|first| first.trim_start().starts_with(['{', '[']));
    !is_json && head().any(is_row) && !csv::has_header(text)
}

/// The texts of the operations, in the order of their numbers.
pub(super) fn entries(text: &str) -> Vec<&str> {
    let all = parse(text, &mut HistoryBuilder::default()).unwrap_or_default();
    all.iter().map(|placed| placed.text).collect()
}

/// Reads the rows into the builder.
pub(super) fn read(text: &str, builder: &mut HistoryBuilder) -> Result<(), ParseError> {
    let all = parse(text, builder)?;
    let has_times = all.first().is_none_or(|first| first.bar.is_some());
    if let Some(mismatch) = all.iter().find(|placed| placed.bar.is_some() != has_times) {
        return Err(mismatch.error("bars around all operations, or around none"));
    }
    builder.unused.form.is_untimed = !has_times;
    // For each session, how many operations it has so far.
    let mut counts = Vec::new();
    for (number, mut placed) in (1..).zip(all) {
        let session = builder.sessions.id(placed.session.to_owned()) as usize;
        counts.resize(counts.len().max(session + 1), 0);
        counts[session] += 1;
        // Without bars, times only have to keep the session's operations in order and apart.
        let start = 3 * counts[session];
        let (invoke, returns) = placed.bar.unwrap_or((start, Some(start + 2)));
        let time = |time: usize| json::parse(&time.to_string()).ok();
        let text = |text: &str| Json::Scalar(Scalar::Text(text.to_owned()));
        // An open call has `?` as its answer.
        let returns = if placed.call.is_open { None } else { returns };
        // The builder takes the fields that a line of JSON would have. Without a return, the outcome is unknown.
        let mut fields = placed
            .fields(returns.is_some())
            .map_err(|allowed| placed.error(allowed))?;
        fields.extend([
            ("session", text(placed.session)),
            ("key", text(placed.call.key)),
        ]);
        for (name, moment) in [("invoke", Some(invoke)), ("return", returns)] {
            fields.push((
                name,
                moment.and_then(time).unwrap_or(Json::Scalar(Scalar::Null)),
            ));
        }
        let fields = fields.into_iter().map(|(name, json)| (name.into(), json));
        // Reports quote the operation as it is written.
        builder
            .unused
            .form
            .written
            .push((placed.line, format!("{}: {}", placed.session, placed.text)));
        builder
            .add_operation(number, fields.collect())
            .map_err(|error| ParseError {
                line: Some(placed.line),
                field: format!("column {}, {}", placed.column, error.field),
                ..error
            })?;
    }
    // If a 0 is read that nobody wrote, it becomes the initial value.
    begin_with_zero(builder);
    Ok(())
}

/// Reads the initial values into the builder, and returns the operations.
fn parse<'a>(text: &'a str, builder: &mut HistoryBuilder) -> Result<Vec<Placed<'a>>, ParseError> {
    let mut all = Vec::new();
    // Of each row with bars, the text before its last edge.
    let mut drawn = Vec::new();
    for (number, line) in content_lines(text) {
        check_limit(
            Some(number),
            "the line",
            line.chars().count(),
            LINE_MAX,
            "characters",
        )?;
        if let Ok((_, version)) = grammar::version.parse_peek(line) {
            if version != VERSION {
                return Err(error_at(number, "version", quoted(version), VERSION));
            }
        } else if let Ok((_, assignments)) = grammar::initial.parse_peek(line) {
            let each = assignments.iter().flat_map(|(keys, value)| {
                keys.iter()
                    .map(|key| ((*key).to_owned().into(), value.clone()))
            });
            builder.add_header(
                number,
                vec![("initial".into(), Json::Object(each.collect()))],
            )?;
        } else {
            Row::new(number, line).read(&mut all)?;
            check_limit(
                Some(number),
                "the file",
                all.len(),
                OPERATIONS_MAX,
                "operations",
            )?;
            drawn.extend(line.rfind('|').map(|last| &line[..last]));
        }
    }
    let differ_in =
        |count: fn(&str) -> usize| drawn.array_windows().any(|[a, b]| count(a) != count(b));
    if differ_in(|row| row.width().saturating_sub(row.chars().count())) {
        builder.doubts.push(
            "Wide characters move some bars. Here each takes two columns, as in a terminal. If your editor shows it otherwise, use narrow ones.".to_owned()
        );
    }
    if differ_in(|row| row.matches('\t').count()) {
        builder.doubts.push(format!(
            "Tabs move some bars. Here a tab goes on to the next multiple of {TAB} columns. If your editor shows it otherwise, use spaces."
        ));
    }
    Ok(all)
}

/// A line while it is read.
struct Row<'a> {
    number: usize,
    rest: &'a str,
    /// What was left when the columns were last counted.
    counted: &'a str,
    /// How many characters were before that, and how many columns they take.
    characters: usize,
    width: usize,
}

impl<'a> Row<'a> {
    fn new(number: usize, line: &'a str) -> Self {
        Row {
            number,
            rest: line,
            counted: line,
            characters: 0,
            width: 0,
        }
    }

    fn read(mut self, all: &mut Vec<Placed<'a>>) -> Result<(), ParseError> {
        let name = self.accept(grammar::session);
        let mut session = name.ok_or_else(|| {
            self.error("a row such as P1: W(x)1 R(x)1, or first values such as x = 0")
        })?;
        // The end of a bar may be the beginning of the next one.
        let mut shared = None;
        loop {
            self.accept(grammar::gap);
            if self.accept(grammar::end).is_some() {
                return Ok(());
            }
            if let Some(next) = self.accept(grammar::next_session) {
                (session, shared) = (next, None);
                continue;
            }
            let begins = self.edge().or(shared);
            self.accept(grammar::line);
            let column = self.column();
            let (call, text) = self
                .accept(grammar::call.with_taken())
                .ok_or_else(|| self.error(EXPECTED_OPERATION))?;
            let bar = begins
                .map(|begins| self.bar_end().map(|ends| (begins, ends)))
                .transpose()?;
            shared = if self.rest.starts_with(is_space) {
                None
            } else {
                bar.and_then(|(_, ends)| ends)
            };
            all.push(Placed {
                session,
                call,
                text,
                line: self.number,
                column,
                bar,
            });
        }
    }

    /// Where a bar ends; `None` if it goes on to the end of the row.
    fn bar_end(&mut self) -> Result<Option<usize>, ParseError> {
        self.accept(grammar::line);
        let ends = self.edge();
        if ends.is_some() || self.accept(peek((grammar::gap, grammar::end))).is_some() {
            Ok(ends)
        } else {
            Err(self.error("a | at the end of the bar"))
        }
    }

    /// Takes the edge of a bar, and returns how far to the right it is.
    fn edge(&mut self) -> Option<usize> {
        self.column();
        self.accept(grammar::edge).map(|_| self.width)
    }

    fn accept<T>(
        &mut self,
        parser: impl Parser<&'a str, T, winnow::error::ContextError>,
    ) -> Option<T> {
        opt(parser).parse_next(&mut self.rest).ok().flatten()
    }

    /// The number of the next character, from 1.
    fn column(&mut self) -> usize {
        let passed = &self.counted[..self.counted.len() - self.rest.len()];
        self.characters += passed.chars().count();
        for (index, piece) in passed.split('\t').enumerate() {
            if index > 0 {
                self.width += TAB - self.width % TAB;
            }
            self.width += piece.width();
        }
        self.counted = self.rest;
        self.characters + 1
    }

    fn error(&mut self, allowed: &str) -> ParseError {
        self.rest = self.rest.trim_start_matches(is_space);
        let found = self
            .rest
            .split(is_space)
            .next()
            .filter(|word| !word.is_empty());
        let column = format!("column {}", self.column());
        error_at(
            self.number,
            &column,
            found.map_or(NOTHING.to_owned(), quoted),
            allowed,
        )
    }
}

impl Placed<'_> {
    fn error(&self, allowed: &str) -> ParseError {
        error_at(
            self.line,
            &format!("column {}", self.column),
            quoted(self.text),
            allowed,
        )
    }

    /// The fields that say what the operation did, or what is allowed instead.
    fn fields(&mut self, is_known: bool) -> Result<Vec<(&'static str, Json)>, &'static str> {
        let (op, names, allowed): (_, &[_], _) = match self.call.verb {
            Verb::Read if !is_known && self.call.values.is_empty() => ("read", &[], ""),
            Verb::Read => (
                "read",
                &["value"],
                "a read with the one value that it returned, such as R(x)1 or R(x)NIL",
            ),
            Verb::Write => ("write", &["value"], "a write with one value, such as W(x)1"),
            Verb::Append => (
                "append",
                &["value"],
                "an append with one value, such as append(x, a)",
            ),
            Verb::Cas => (
                "cas",
                &["from", "to"],
                "the old value, the new one and the answer, such as cas(x, 1, 2)->ok or ->fail",
            ),
        };
        let mut values = std::mem::take(&mut self.call.values).into_iter();
        let mut fields: Vec<_> = names.iter().copied().zip(values.by_ref()).collect();
        let is_ok = match values.next() {
            None => Some(true),
            Some(_) if self.call.verb == Verb::Read => None,
            Some(Json::Scalar(Scalar::Text(word))) if word.eq_ignore_ascii_case("error") => {
                Some(false)
            }
            Some(Json::Scalar(Scalar::Number(_))) if self.call.verb != Verb::Cas => None,
            Some(answer) => parse_ok(&answer),
        };
        if fields.len() != names.len() || values.len() != 0 {
            return Err(allowed);
        }
        let is_ok = is_ok.ok_or(allowed)?;
        fields.extend(
            [
                ("op", Scalar::Text(op.to_owned())),
                ("ok", Scalar::Bool(is_ok)),
            ]
            .map(|(name, scalar)| (name, Json::Scalar(scalar))),
        );
        Ok(fields)
    }
}

/// Most courses let a key begin with 0 and do not say so. Here a key does if somebody finds a 0 that nobody wrote, and nobody
/// finds NIL.
fn begin_with_zero(builder: &mut HistoryBuilder) {
    let Ok(Json::Scalar(zero)) = json::parse("0") else {
        return;
    };
    // For each key, whether 0 was found, and whether anything speaks against it.
    let mut keys = vec![(false, false); builder.keys.len()];
    for (key, _) in &builder.initial {
        keys[*key as usize].1 = true;
    }
    for operation in &builder.operations {
        let (found, wrote) = match operation.action {
            RawAction::Read(found) => (Some(found), None),
            RawAction::Write(wrote) => (None, Some(wrote)),
            RawAction::Swap(found, wrote) => (Some(found), Some(wrote)),
            RawAction::NoSwap(_) => (None, None),
        };
        let is = |index: Option<usize>, value: &Scalar| {
            index.is_some_and(|index| builder.values[index] == *value)
        };
        let (is_found, is_ruled_out) = &mut keys[operation.key as usize];
        *is_found |= is(found, &zero);
        *is_ruled_out |= is(wrote, &zero) || is(found, &Scalar::Null);
    }
    let zero = builder.push_value(zero);
    for (key, _) in (0..)
        .zip(keys)
        .filter(|&(_, (is_found, is_ruled_out))| is_found && !is_ruled_out)
    {
        builder.initial.push((key, zero));
        builder.unused.form.begins_with_zero = true;
    }
}
