//! Builds a [`History`] from the lines that a format's reader has parsed, and validates them.
//!
//! Each reader turns an operation into the fields that a line of JSON would have, so all formats share these checks.
//! A *header* line has no operation, but `{"initial": {"x": 0}, "version_order": {"x": [1, 2]}}`: the first value of each key, and
//! the order in which the store installed its values.
//! `error_at(line, field, value, allowed)` builds an error that says what a field has, and what is allowed there.

use std::borrow::Cow;

use super::error::{NOTHING, ParseError, check_limit, error_at, shown};
use super::failures::{failure_warning, result_warning};
use super::numbering::{Names, ranks};
use super::record::{Record, SCALAR, list_as_text, parse_ok};
use super::{KEYS_MAX, LINES_MAX, SESSIONS_MAX, Unused, csv, time};
use crate::json::{Decimal, Fields, Json, Scalar};
use crate::warnings::rounded;
use crate::{Action, History, KeyId, Operation, SessionId, ValueId};

/// The content of the lines that were read so far.
#[derive(Default)]
pub(super) struct HistoryBuilder {
    pub(super) sessions: Names,
    pub(super) keys: Names,
    /// Each value as it occurs, with duplicates. The same goes for `times`.
    pub(super) values: Vec<Scalar>,
    times: Vec<Decimal>,
    /// Which forms of times (numbers, dates) occur, for a warning if they are mixed.
    forms: time::Forms,
    /// The warning about a number that looks rounded.
    pub(super) rounded: Option<String>,
    /// Each key that has an initial value, with the index of that value.
    pub(super) initial: Vec<(u32, usize)>,
    /// Each key that has a version order, with the indices of its values.
    pub(super) version_order: Vec<(u32, Vec<usize>)>,
    pub(super) operations: Vec<RawOperation>,
    pub(super) unanswered_reads: usize,
    /// The first line with a read that has a value, but no time of its answer.
    read_without_return: Option<usize>,
    /// Warnings for the user.
    pub(super) doubts: Vec<String>,
    /// The fields and operations that are ignored, and facts about the format.
    pub(super) unused: Unused,
    /// The warning about the first ignored field that seems to matter, such as `"status": "error"`.
    failure_warning: Option<String>,
    /// The error for the first value that is a list. Only a file with appends may have one.
    pub(super) first_list: Option<ParseError>,
}

/// An operation whose values and times are still indices into the lists of [`HistoryBuilder`].
pub(super) struct RawOperation {
    pub(super) line: u32,
    session: u32,
    pub(super) key: u32,
    pub(super) action: RawAction,
    invoke: usize,
    returns: Option<usize>,
}

/// Like `Action`, with indices into `HistoryBuilder::values`. `Swap` is a successful compare-and-swap, and `NoSwap` a failed one.
pub(super) enum RawAction {
    Write(usize),
    Read(usize),
    Swap(usize, usize),
    NoSwap(usize),
}

impl HistoryBuilder {
    /// Adds a line with an operation, a header, or both. A header is usually the first line, but may be any line.
    pub(super) fn add_line(
        &mut self,
        is_first: bool,
        line: usize,
        fields: Fields,
    ) -> Result<(), ParseError> {
        let is_header_field = |(name, json): &(Cow<'static, str>, Json)| {
            is_of_header(name) && matches!(json, Json::Object(_))
        };
        // An empty object is a header only in the first line.
        if is_header(&fields) && (is_first || !fields.is_empty()) {
            self.add_header(line, fields)
        } else if fields.iter().any(is_header_field) {
            // An operation may share its line with `initial` or `version_order`.
            let (header, fields) = fields.into_iter().partition(is_header_field);
            self.add_header(line, header)?;
            self.add_operation(line, csv::normalize_field_names(fields))
        } else {
            self.add_operation(line, csv::normalize_field_names(fields))
        }
    }

    /// Adds the `initial` values and `version_order`s of a header line.
    pub(super) fn add_header(&mut self, line: usize, fields: Fields) -> Result<(), ParseError> {
        for (name, json) in fields {
            let name = name.to_ascii_lowercase();
            let Json::Object(entries) = json else {
                let allowed = "an object of keys";
                return Err(error_at(line, &name, json.to_string(), allowed));
            };
            for (key, json) in entries {
                // `shown` puts an unusual name in quotes.
                let field = format!("{name}.{}", shown(&key));
                let key_id = self.keys.id(key.into_owned());
                check_limit(Some(line), "keys", self.keys.len(), KEYS_MAX, "keys")?;
                let is_given = match &*name {
                    "initial" => self.initial.iter().any(|(other, _)| *other == key_id),
                    _ => self.version_order.iter().any(|(other, _)| *other == key_id),
                };
                if is_given {
                    let allowed = "one for each key, and an earlier line has it. If these are two histories, judge each alone";
                    return Err(error_at(line, &field, json.to_string(), allowed));
                }
                match json {
                    Json::Scalar(value) if name == "initial" => {
                        let value = self.push_value(value);
                        self.initial.push((key_id, value));
                    }
                    list @ Json::List(_) if name == "initial" => {
                        let value = self.push_scalar_or_list(line, &field, list)?;
                        self.initial.push((key_id, value));
                    }
                    Json::List(items) => {
                        let mut order = Vec::new();
                        for item in items {
                            order.push(self.push_scalar(line, &field, item)?);
                        }
                        self.version_order.push((key_id, order));
                    }
                    other => {
                        let allowed = match &*name {
                            "initial" => SCALAR,
                            _ => "an array of values",
                        };
                        return Err(error_at(line, &field, other.to_string(), allowed));
                    }
                }
            }
        }
        Ok(())
    }

    pub(super) fn add_operation(&mut self, line: usize, fields: Fields) -> Result<(), ParseError> {
        if self.failure_warning.is_none() {
            self.failure_warning =
                failure_warning(line, &fields).or_else(|| result_warning(line, &fields));
        }
        for (name, _) in fields.iter().filter(|(name, _)| !csv::is_known_field(name)) {
            self.unused.add(name);
        }
        let count = self.operations.len() + 1;
        check_limit(Some(line), "the file", count, LINES_MAX, "operations")?;
        let mut record = Record { line, fields };
        let op = record.op()?;
        let session = self.sessions.id(record.name("session")?);
        let key = self.keys.id(record.name("key")?);
        let line_number = Some(record.line);
        check_limit(
            line_number,
            "session",
            self.sessions.len(),
            SESSIONS_MAX,
            "sessions",
        )?;
        check_limit(line_number, "key", self.keys.len(), KEYS_MAX, "keys")?;
        let invoke = record.time("invoke", "a number", &mut self.forms)?;
        let Some(invoke) = invoke else {
            return Err(record.error_at("invoke", "null".to_owned(), "a number"));
        };
        let allowed = "a number, or null where the outcome is unknown";
        let returns = record.time("return", allowed, &mut self.forms)?;
        if let Some(returns) = &returns
            && *returns < invoke
        {
            let allowed = format!("null, or a number that is at least invoke, {invoke}");
            return Err(record.error_at("return", returns.to_string(), &allowed));
        }
        // After an error, it is not known whether a write happened.
        let has_failed = op != "cas" && record.has_failed()?;
        let returns = if has_failed { None } else { returns };
        let is_known = returns.is_some();
        let action = match op {
            "write" => RawAction::Write(self.push_field(&mut record, "value")?),
            "append" => {
                let piece = record.take("value");
                let piece =
                    piece.ok_or_else(|| record.error_at("value", NOTHING.to_owned(), SCALAR))?;
                self.unused
                    .form
                    .appends
                    .push(u32::try_from(record.line).unwrap_or(u32::MAX));
                RawAction::Write(self.push_scalar(record.line, "value", piece)?)
            }
            "read" if is_known => RawAction::Read(self.push_field(&mut record, "value")?),
            "read" => {
                let value = record.fields.iter().find(|(name, _)| name == "value");
                let is_answer =
                    value.map(|(_, value)| !matches!(value, Json::Scalar(Scalar::Null)));
                if let Some(is_answer) = is_answer {
                    self.push_field(&mut record, "value")?;
                    if is_answer && !has_failed {
                        self.read_without_return.get_or_insert(record.line);
                    }
                }
                // A read without an answer says nothing.
                self.unanswered_reads += 1;
                return Ok(());
            }
            _ => {
                let from = self.push_field(&mut record, "from")?;
                let to = self.push_field(&mut record, "to")?;
                match record.take("ok") {
                    Some(ok) if is_known && parse_ok(&ok).is_some() => match parse_ok(&ok) {
                        Some(true) => RawAction::Swap(from, to),
                        _ => RawAction::NoSwap(from),
                    },
                    None | Some(Json::Scalar(Scalar::Bool(_) | Scalar::Null)) if !is_known => {
                        RawAction::Swap(from, to)
                    }
                    given => {
                        let value = given.map_or(NOTHING.to_owned(), |json| json.to_string());
                        let allowed = "true or false; where return is null also null or nothing";
                        return Err(record.error_at("ok", value, allowed));
                    }
                }
            }
        };
        let invoke = self.push_time(invoke);
        let returns = returns.map(|returns| self.push_time(returns));
        self.operations.push(RawOperation {
            line: u32::try_from(record.line).unwrap_or(u32::MAX),
            session,
            key,
            action,
            invoke,
            returns,
        });
        Ok(())
    }

    fn push_time(&mut self, time: Decimal) -> usize {
        self.times.push(time);
        self.times.len() - 1
    }

    pub(super) fn push_value(&mut self, value: Scalar) -> usize {
        self.values.push(value);
        self.values.len() - 1
    }

    fn push_field(&mut self, record: &mut Record, name: &str) -> Result<usize, ParseError> {
        match record.take(name) {
            Some(json) if name == "value" => self.push_scalar_or_list(record.line, name, json),
            Some(json) => self.push_scalar(record.line, name, json),
            None => Err(record.error_at(name, NOTHING.to_owned(), SCALAR)),
        }
    }

    fn push_scalar_or_list(
        &mut self,
        line: usize,
        field: &str,
        json: Json,
    ) -> Result<usize, ParseError> {
        if let Json::List(items) = &json
            && let Some(list) = list_as_text(items)
        {
            let refusal = || error_at(line, field, json.to_string(), SCALAR);
            self.first_list.get_or_insert_with(refusal);
            return Ok(self.push_value(list));
        }
        self.push_scalar(line, field, json)
    }

    fn push_scalar(&mut self, line: usize, field: &str, json: Json) -> Result<usize, ParseError> {
        match json {
            Json::Scalar(value) => Ok(self.push_value(value)),
            other => Err(error_at(line, field, other.to_string(), SCALAR)),
        }
    }

    /// The finished history, with values and times numbered in their order.
    pub(super) fn finish(mut self) -> Result<History, ParseError> {
        self.settle_appends()?;
        self.values.push(Scalar::Null);
        let (value_ids, distinct) = ranks(&self.values);
        let (moments, _) = ranks(&self.times);
        self.times = Vec::new();
        let mut take =
            |index: u32| std::mem::replace(&mut self.values[index as usize], Scalar::Null);
        let values = distinct.into_iter().map(&mut take).collect();
        self.values = Vec::new();
        let value = |index: usize| ValueId(value_ids[index]);
        let keys = self.keys.len();
        let mut history = History {
            sessions: self.sessions.into_names(),
            keys: self.keys.into_names(),
            initial: vec![value(value_ids.len() - 1); keys],
            version_order: vec![None; keys],
            values,
            operations: Vec::new(),
            unanswered_reads: self.unanswered_reads,
            doubts: self.doubts,
            unused: self.unused,
        };
        for (key, index) in self.initial {
            history.initial[key as usize] = value(index);
        }
        for (key, order) in self.version_order {
            let order = order.into_iter().map(value).collect();
            history.version_order[key as usize] = Some(order);
        }
        history.operations = self
            .operations
            .iter()
            .map(|raw| Operation {
                line: raw.line,
                session: SessionId(raw.session),
                key: KeyId(raw.key),
                action: match raw.action {
                    RawAction::Write(index) => Action::Write(value(index)),
                    RawAction::Read(index) => Action::Read(value(index)),
                    RawAction::Swap(from, to) => Action::Swap(value(from), value(to)),
                    RawAction::NoSwap(from) => Action::NoSwap(value(from)),
                },
                begins: moments[raw.invoke],
                ends: raw.returns.map(|returns| moments[returns]),
            })
            .collect();
        let operations = &mut history.operations;
        operations.sort_unstable_by_key(|op| (op.sort_key(), op.key));
        let rounded = self.rounded.or_else(|| self.forms.rounded());
        let rounded = rounded.or_else(|| rounded::rounded(operations));
        let rounded = rounded.or_else(|| {
            if self.forms.are_whole_seconds() {
                rounded::in_one_second(operations)
            } else {
                None
            }
        });
        let doubts = rounded.into_iter().chain(self.forms.mixed());
        let left_out = self.read_without_return.map(|line| {
            format!("The read in line {line} has a value but no return, so it does not count. If it got that answer, add the time.")
        });
        let doubts = doubts.chain(self.failure_warning).chain(left_out);
        let doubts = doubts.chain(unrelated_order_warning(&history));
        // These are about clocks and fields, and rows have neither.
        if !history.is_of_a_course() {
            history.doubts.splice(0..0, doubts);
        }
        Ok(history)
    }
}

fn is_header(fields: &Fields) -> bool {
    fields.iter().all(|(name, _)| is_of_header(name))
}

pub(super) fn is_of_header(name: &str) -> bool {
    name.eq_ignore_ascii_case("initial") || name.eq_ignore_ascii_case("version_order")
}

/// A sentence about a `version_order` that has none of the first values that were written.
fn unrelated_order_warning(history: &History) -> Option<String> {
    const TRIED: usize = 10;
    let mut missed = vec![0; history.keys.len()];
    for operation in &history.operations {
        let key = operation.key.0 as usize;
        if let Some(order) = &history.version_order[key]
            && let Action::Write(value) | Action::Swap(_, value) = operation.action
            && missed[key] < TRIED
        {
            // A single match settles it.
            missed[key] = if order.contains(&value) {
                usize::MAX
            } else {
                missed[key] + 1
            };
        }
    }
    let key = missed
        .iter()
        .position(|missed| (1..=TRIED).contains(missed))?;
    Some(format!(
        "The version_order of {} has no value that was written. A text such as \"2\" is not the number 2.",
        shown(&history.keys[key])
    ))
}
