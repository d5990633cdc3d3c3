//! A history as courses write it: a row for each session.
//!
//! ```text
//! P1: W(x)a
//! P2: R(x)NIL R(x)a
//! ```
//!
//! Each operation may be a bar, as in `|--Wx1--|`. Then its columns on a screen are its times.
//! A line has several operations, so they are numbered in the order of reading.

use unicode_width::UnicodeWidthStr;
use winnow::Parser;
use winnow::combinator::{opt, peek};

use super::{File, NOTHING, ParseError, RawAction, csv, error_at, is_comment, limit, start};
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

const OPERATION: &str = "an operation, such as W(x)1, R(x)1, append(x, a) or cas(x, 1, 2)";

/// An operation in its row.
struct Placed<'a> {
    session: &'a str,
    call: Call<'a>,
    text: &'a str,
    line: usize,
    column: usize,
    /// The columns of its bar's edges. A bar may have no end.
    bar: Option<(usize, Option<usize>)>,
}

/// The lines that are not blank and no comments, each with its number.
fn filled(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let lines = (1..).zip(text.split('\n').map(|line| line.trim_end_matches(is_space)));
    lines.filter(|(_, line)| !line.is_empty() && !is_comment(line.trim_start_matches(is_space)))
}

/// Whether one of the first lines begins like a row.
pub(super) fn is_rows(text: &str) -> bool {
    let head = || {
        filled(start(text, LINE_MAX))
            .take(HEAD_LINES)
            .map(|(_, line)| line)
    };
    let is_row = |mut line: &str| {
        grammar::session(&mut line).is_ok_and(|_| {
            let is_bar = (
                grammar::gap,
                grammar::edge,
                grammar::line.verify(|line: &str| line.contains('-')),
            );
            let is_bracket = line
                .split_whitespace()
                .next()
                .is_some_and(|first| first.contains('('));
            let is_call = (
                grammar::gap,
                opt(grammar::edge),
                grammar::line,
                grammar::call,
            );
            is_bracket || { is_bar }.parse_peek(line).is_ok() || { is_call }
                .parse_peek(line)
                .is_ok()
        })
    };
    let is_json = head()
        .next()
        .is_some_and(|first| first.trim_start().starts_with(['{', '[']));
    !is_json && head().any(is_row) && !csv::has_header(text)
}

/// The texts of the operations, in the order of their numbers.
pub(super) fn entries(text: &str) -> Vec<&str> {
    let all = parse(text, &mut File::default()).unwrap_or_default();
    all.iter().map(|placed| placed.text).collect()
}

/// Reads the rows into a file.
pub(super) fn read(text: &str, file: &mut File) -> Result<(), ParseError> {
    let all = parse(text, file)?;
    let has_times = all.first().is_none_or(|first| first.bar.is_some());
    if let Some(odd) = all.iter().find(|one| one.bar.is_some() != has_times) {
        return Err(odd.error("bars around all operations, or around none"));
    }
    file.unused.form.is_untimed = !has_times;
    // By session, how many operations it has so far.
    let mut counts = Vec::new();
    for (number, mut placed) in (1..).zip(all) {
        let session = file.sessions.place(placed.session.to_owned()) as usize;
        counts.resize(counts.len().max(session + 1), 0);
        counts[session] += 1;
        let own = 3 * counts[session];
        let (invoke, returns) = placed.bar.unwrap_or((own, Some(own + 2)));
        let time = |time: usize| json::parse(&time.to_string()).ok();
        let text = |text: &str| Json::Scalar(Scalar::Text(text.to_owned()));
        let returns = returns.filter(|_| !placed.call.is_open);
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
        file.unused
            .form
            .written
            .push((placed.line, format!("{}: {}", placed.session, placed.text)));
        file.operation(number, fields.collect())
            .map_err(|error| ParseError {
                line: Some(placed.line),
                field: format!("column {}, {}", placed.column, error.field),
                ..error
            })?;
    }
    begin_with_zero(file);
    Ok(())
}

/// Reads the initial values into the file, and returns the operations.
fn parse<'a>(text: &'a str, file: &mut File) -> Result<Vec<Placed<'a>>, ParseError> {
    let mut all = Vec::new();
    // Of each row with bars, what stands before its last edge.
    let mut drawn = Vec::new();
    for (number, line) in filled(text) {
        limit(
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
            file.header(
                number,
                vec![("initial".into(), Json::Object(each.collect()))],
            )?;
        } else {
            Row::of(number, line).read(&mut all)?;
            limit(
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
        |count: fn(&str) -> usize| drawn.windows(2).any(|two| count(two[0]) != count(two[1]));
    if differ_in(|row| row.width().saturating_sub(row.chars().count())) {
        file.doubts.push(
            "Wide characters move some bars. Here each takes two columns, as in a terminal. If your editor shows it otherwise, use narrow ones.".to_owned()
        );
    }
    if differ_in(|row| row.matches('\t').count()) {
        file.doubts.push(format!(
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
    fn of(number: usize, line: &'a str) -> Self {
        Row {
            number,
            rest: line,
            counted: line,
            characters: 0,
            width: 0,
        }
    }

    fn read(mut self, all: &mut Vec<Placed<'a>>) -> Result<(), ParseError> {
        let name = self.take(grammar::session);
        let mut session = name.ok_or_else(|| {
            self.error("a row such as P1: W(x)1 R(x)1, or first values such as x = 0")
        })?;
        // The end of a bar may be the beginning of the next one.
        let mut shared = None;
        loop {
            self.take(grammar::gap);
            if self.take(grammar::end).is_some() {
                return Ok(());
            }
            if let Some(next) = self.take(grammar::next_session) {
                (session, shared) = (next, None);
                continue;
            }
            let begins = self.edge().or(shared);
            self.take(grammar::line);
            let column = self.column();
            let (call, text) = self
                .take(grammar::call.with_taken())
                .ok_or_else(|| self.error(OPERATION))?;
            let bar = begins
                .map(|begins| self.bar_end().map(|ends| (begins, ends)))
                .transpose()?;
            shared = bar
                .and_then(|(_, ends)| ends)
                .filter(|_| !self.rest.starts_with(is_space));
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
        self.take(grammar::line);
        let ends = self.edge();
        if ends.is_some() || self.take(peek((grammar::gap, grammar::end))).is_some() {
            Ok(ends)
        } else {
            Err(self.error("a | at the end of the bar"))
        }
    }

    /// Takes the edge of a bar, and returns how far to the right it is.
    fn edge(&mut self) -> Option<usize> {
        self.column();
        self.take(grammar::edge).map(|_| self.width)
    }

    fn take<T>(
        &mut self,
        parser: impl Parser<&'a str, T, winnow::error::ContextError>,
    ) -> Option<T> {
        opt(parser).parse_next(&mut self.rest).ok().flatten()
    }

    /// The number of the next character, from 1.
    fn column(&mut self) -> usize {
        let passed = &self.counted[..self.counted.len() - self.rest.len()];
        self.characters += passed.chars().count();
        for (place, piece) in passed.split('\t').enumerate() {
            if place > 0 {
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

    /// The fields that say what it did, or what is allowed instead.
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
            Some(answer) => super::yes_or_no(&answer),
        };
        let is_ok = is_ok
            .filter(|_| fields.len() == names.len() && values.len() == 0)
            .ok_or(allowed)?;
        fields.extend(
            [
                ("op", Scalar::Text(op.to_owned())),
                ("ok", Scalar::Bool(is_ok)),
            ]
            .map(|(name, it)| (name, Json::Scalar(it))),
        );
        Ok(fields)
    }
}

/// Most courses let a key begin with 0 and do not say so. It does here if somebody finds a 0 that nobody wrote, and nobody
/// finds NIL.
fn begin_with_zero(file: &mut File) {
    let Ok(Json::Scalar(zero)) = json::parse("0") else {
        return;
    };
    // By key, whether 0 was found, and whether anything speaks against it.
    let mut keys = vec![(false, false); file.keys.len()];
    for (key, _) in &file.initial {
        keys[*key as usize].1 = true;
    }
    for operation in &file.operations {
        let (found, wrote) = match operation.action {
            RawAction::Read(found) => (Some(found), None),
            RawAction::Write(wrote) => (None, Some(wrote)),
            RawAction::Swap(found, wrote) => (Some(found), Some(wrote)),
            RawAction::NoSwap(_) => (None, None),
        };
        let is = |place: Option<usize>, value: &Scalar| {
            place.is_some_and(|it| file.values[it] == *value)
        };
        let (is_found, is_other) = &mut keys[operation.key as usize];
        *is_found |= is(found, &zero);
        *is_other |= is(wrote, &zero) || is(found, &Scalar::Null);
    }
    let zero = file.value(zero);
    for (key, _) in (0..).zip(keys).filter(|(_, it)| *it == (true, false)) {
        file.initial.push((key, zero));
        file.unused.form.begins_with_zero = true;
    }
}
