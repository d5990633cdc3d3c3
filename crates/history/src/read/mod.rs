//! Reads a history. All checks of the input are here.

mod appends;
mod bytes;
mod census;
mod csv;
mod form;
mod jepsen;
mod objects;
mod porcupine;
mod rows;
mod scan;
mod time;
mod unused;

use std::borrow::Cow;
use std::fmt::{self, Write as _};

use text::confusables::is_blank;
use text::file::Unreadable;
use text::file_kind::NoText;
use text::number::grouped;

use crate::json::{self, Decimal, Fields, Json, Scalar, quoted};
use crate::warnings::rounded;
use crate::{Action, History, KeyId, Operation, SessionId, ValueId};
use bytes::{mend, not_utf_8, two_encodings};

pub use unused::Unused;

/// The largest size of a file, in bytes.
pub const FILE_BYTES_MAX: usize = 256_000_000;
/// The largest number of operations.
pub const LINES_MAX: usize = 2_000_000;
/// The largest number of sessions.
pub(crate) const SESSIONS_MAX: usize = 10_000;
/// The largest number of keys, those of the first line included.
pub const KEYS_MAX: usize = 10_000;

/// Why a file is not a history. It prints as one line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// The line, from 1; `None` if it is about the whole file.
    pub line: Option<usize>,
    /// The field, or what else it is about.
    pub field: String,
    /// What is there.
    pub value: String,
    /// What may be there.
    pub allowed: String,
}

/// The value if a field is missing.
const NOTHING: &str = "nothing";
/// The value if a table lacks a column.
const NO_COLUMN: &str = "no column";
/// The value if the file is for the simulation.
const SCENARIO: &str = "a scenario";
/// The field if Jepsen has tested something that is not judged.
const WORKLOAD: &str = "the workload";
/// The warning if the numbers of lines would not tell operations apart.
const COUNTED: &str =
    "Several entries share a line. So each line number here is the number of an entry.";
/// A scenario is smaller than this, in bytes.
const SCENARIO_BYTES_MAX: usize = 4 << 20;

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let line = self.line.map(|line| format!("line {line}: "));
        let (field, value, allowed) = (&self.field, &self.value, &self.allowed);
        let what = match value.as_str() {
            NOTHING => format!("{field} is missing: {allowed}"),
            NO_COLUMN => format!("the column {field} is missing. {allowed}"),
            SCENARIO => format!("the file is {SCENARIO}, and not {allowed}"),
            value if field == WORKLOAD => {
                format!("this workload is not supported: {value}. Replicascope judges {allowed}")
            }
            value => format!("{field}: {value} is not allowed: {allowed}"),
        };
        // The message stays on one line, even if a column name has line breaks.
        for character in line.iter().chain([&what]).flat_map(|text| text.chars()) {
            if text::escape::hides(character) {
                write!(f, "{}", character.escape_default())?
            } else {
                f.write_char(character)?
            }
        }
        Ok(())
    }
}

impl std::error::Error for ParseError {}

/// Reads the bytes of a file: JSON Lines, a history or a log of Jepsen, a table with a header, or rows as courses write them.
///
/// # Errors
/// One that names the line, the field, its value and what is allowed.
pub fn read(bytes: &[u8]) -> Result<History, ParseError> {
    read_bytes(Cow::Borrowed(bytes))
}

/// The same as [`read()`], with less memory for a large file: it never needs a second copy.
///
/// # Errors
/// As [`read()`].
pub fn read_owned(bytes: Vec<u8>) -> Result<History, ParseError> {
    read_bytes(Cow::Owned(bytes))
}

fn read_bytes(bytes: Cow<'_, [u8]>) -> Result<History, ParseError> {
    if bytes.len() > FILE_BYTES_MAX {
        let most = format!("{} MB", FILE_BYTES_MAX / 1_000_000);
        return Err(ParseError {
            line: None,
            field: "the file".to_owned(),
            value: format!("more than {most}"),
            allowed: format!("at most {most}"),
        });
    }
    let mut bytes = text::file::printed(bytes).map_err(|why| {
        let Unreadable::Kind(NoText { kind, is_packed }) = why else {
            return bytes::not_utf_8(b"", 0);
        };
        let allowed = if is_packed {
            "a text. Unpack it first"
        } else {
            "a text. Open it in the program that made it, and save the operations as CSV"
        };
        ParseError {
            line: None,
            field: "the file".to_owned(),
            value: kind.to_owned(),
            allowed: allowed.to_owned(),
        }
    })?;
    read_text(&mut bytes).map_err(|error| {
        if bytes.len() < SCENARIO_BYTES_MAX && is_scenario(&bytes) {
            ParseError {
                line: None,
                field: "the file".to_owned(),
                value: SCENARIO.to_owned(),
                allowed:
                    "a history. `replicascope run` runs a scenario, and so does “Write” on the page"
                        .to_owned(),
            }
        } else {
            porcupine::refusal(&bytes).unwrap_or(error)
        }
    })
}

/// Whether a file that is not a history looks like a scenario.
fn is_scenario(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    let has = |name: &str| text.contains(name);
    text.trim_start().starts_with('{')
        && has("\"protocol\"")
        && has("\"clients\"")
        && !has("\"invoke\"")
}

fn read_text(bytes: &mut Cow<'_, [u8]>) -> Result<History, ParseError> {
    let (text, wrong) = match std::str::from_utf8(bytes) {
        Ok(text) => (text, None),
        Err(error) => {
            let wrong = not_utf_8(bytes, error.valid_up_to());
            mend(bytes.to_mut());
            let text = std::str::from_utf8(bytes).expect("what was not UTF-8 is replaced");
            (text, Some(wrong))
        }
    };
    let form = jepsen::form(text);
    // Of Jepsen's files, most parts don't count, so they may have any bytes. But lines in UTF-16 may be operations.
    if let (Some(wrong), None) = (wrong, form) {
        return Err(wrong);
    }
    if let Some(at) = text.find('\0')
        && (form.is_none() || text[at..].contains(":\0"))
    {
        return Err(two_encodings(bytes, at));
    }
    let mut file = File::default();
    let Some(form) = form else {
        return read_lines(text, file);
    };
    jepsen::read(text, form, &mut file)?;
    file.history()
}

/// The first bytes of a text, at most so many.
fn start(text: &str, bytes: usize) -> &str {
    &text[..text.floor_char_boundary(bytes)]
}

/// Reads rows, a table or JSON objects.
fn read_lines(text: &str, mut file: File) -> Result<History, ParseError> {
    if rows::is_rows(text) {
        rows::read(text, &mut file)?;
        return file.history();
    }
    if csv::is_csv(text) {
        return table(text, file);
    }
    if let Some(line) = yaml(text) {
        let allowed =
            "one JSON object a line, Jepsen’s history.edn or a table. This looks like YAML";
        return Err(error_at(1, "the line", quoted(line), allowed));
    }
    objects::count(text)?;
    if objects::is_spread(text) {
        let objects = objects::objects(text).map_err(|(line, at)| {
            error_at(
                line,
                "the line",
                quoted(&text[at..]),
                "one JSON object after the other",
            )
        })?;
        if let Some(error) = cut_off(text) {
            return Err(error);
        }
        limit(None, "the file", objects.len(), LINES_MAX, "objects")?;
        let are_counted = share_a_line(&objects);
        if are_counted {
            file.doubts.push(COUNTED.to_owned());
        }
        for (place, (line, text)) in objects.into_iter().enumerate() {
            let entry = place + 1;
            let number = if are_counted { entry } else { line };
            let read =
                fields(number, text).and_then(|fields| file.line(place == 0, number, fields));
            read.map_err(|error| {
                if are_counted {
                    ParseError {
                        line: Some(line),
                        field: format!("entry {entry}, {}", error.field),
                        ..error
                    }
                } else {
                    error
                }
            })?;
        }
        return file.history();
    }
    let mut is_first = true;
    for (place, text) in text.split('\n').enumerate() {
        let line = place + 1;
        let text = text.trim_matches(is_blank);
        if text.is_empty() || is_comment(text) {
            continue;
        }
        file.line(is_first, line, fields(line, text)?)?;
        is_first = false;
    }
    file.history()
}

/// The lines of a text that a [report](crate::Report) can name, from the first on. If several entries of an array share a
/// line, its number does not tell which of them is meant. Then these are the entries. For rows as courses write them, they
/// are the operations.
pub fn lines(text: &str) -> Vec<&str> {
    if let Some(form) = jepsen::form(text) {
        return jepsen::entries(text, form).unwrap_or_else(|| text.lines().collect());
    }
    if rows::is_rows(text) {
        return rows::entries(text);
    }
    let objects = objects::is_spread(text)
        .then(|| objects::objects(text).ok())
        .flatten();
    match objects.filter(|objects| share_a_line(objects)) {
        Some(objects) => objects.into_iter().map(|(_, entry)| entry).collect(),
        None => text.lines().collect(),
    }
}

fn share_a_line(objects: &[(usize, &str)]) -> bool {
    objects.windows(2).any(|two| two[0].0 == two[1].0)
}

/// The error for an array that has lost its end, and perhaps some entries.
fn cut_off(text: &str) -> Option<ParseError> {
    let ends = |text: &str| {
        text.trim_end_matches(|next| is_blank(next) || ";,".contains(next))
            .ends_with(']')
    };
    let is_cut_off = text.trim_start().starts_with('[') && !ends(text);
    is_cut_off.then(|| ParseError {
        line: None,
        field: "the file".to_owned(),
        value: "an array without its end".to_owned(),
        allowed: "a whole file, and this one may have been cut off. If it is whole, add ]"
            .to_owned(),
    })
}

/// Whether a line is a comment.
fn is_comment(line: &str) -> bool {
    line.starts_with("//") || line.starts_with('#')
}

/// The first line of a text in YAML; `None` if it is not in YAML.
fn yaml(text: &str) -> Option<&str> {
    let first = start(text.trim_start(), 1000).lines().next()?;
    let is_name = |name: &str| {
        name.chars()
            .all(|next| next.is_alphanumeric() || next == '_')
    };
    let entry = first.strip_prefix("- ").unwrap_or(first).split_once(':');
    (first == "---" || entry.is_some_and(|(name, _)| is_name(name))).then_some(first)
}

/// Reads a table.
fn table(text: &str, mut file: File) -> Result<History, ParseError> {
    let table = csv::table(text, |line, fields| file.operation(line, fields))?;
    file.doubts = table.doubts;
    file.rounded = table.rounded;
    file.unused.take_names(table.unused);
    file.history()
}

/// The fields of the object on a line.
fn fields(line: usize, text: &str) -> Result<Fields, ParseError> {
    let allowed = "one JSON object a line";
    match json::parse(text) {
        Ok(Json::Object(fields)) => Ok(fields),
        Ok(other) => Err(error_at(line, "the line", other.to_string(), allowed)),
        Err(malformed) => {
            let rest = text.get(malformed.at..).unwrap_or("");
            let value = if rest.is_empty() {
                "its end".to_owned()
            } else {
                quoted(rest)
            };
            let field = format!("the line, at character {}", count(text, malformed.at) + 1);
            Err(error_at(line, &field, value, malformed.allowed))
        }
    }
}

fn count(text: &str, bytes: usize) -> usize {
    text.get(..bytes).unwrap_or(text).chars().count()
}

fn is_header(fields: &Fields) -> bool {
    fields.iter().all(|(name, _)| is_of_header(name))
}

fn is_of_header(name: &str) -> bool {
    name.eq_ignore_ascii_case("initial") || name.eq_ignore_ascii_case("version_order")
}

/// The content of the lines that were read so far.
#[derive(Default)]
struct File {
    sessions: Names,
    keys: Names,
    values: Vec<Scalar>,
    times: Vec<Decimal>,
    forms: time::Forms,
    /// A sentence about a number that looks rounded.
    rounded: Option<String>,
    initial: Vec<(u32, usize)>,
    version_order: Vec<(u32, Vec<usize>)>,
    operations: Vec<Raw>,
    unanswered_reads: usize,
    /// The first line with a read that has a value, but no time of its answer.
    without_return: Option<usize>,
    doubts: Vec<String>,
    unused: Unused,
    /// A sentence about a field that may say that an operation has failed, or what it read, but does not count.
    failure: Option<String>,
    /// The error for the first value that is a list. Only a file with appends may have one.
    first_list: Option<ParseError>,
}

/// An operation whose values and times are still places in the lists of [`File`].
struct Raw {
    line: u32,
    session: u32,
    key: u32,
    action: RawAction,
    invoke: usize,
    returns: Option<usize>,
}

enum RawAction {
    Write(usize),
    Read(usize),
    Swap(usize, usize),
    NoSwap(usize),
}

impl File {
    /// Reads a line. It may have initial values and version orders instead of an operation. Mostly that is the first
    /// line, but they mean the same further down.
    fn line(&mut self, is_first: bool, line: usize, fields: Fields) -> Result<(), ParseError> {
        let is_shared = |(name, json): &(Cow<'static, str>, Json)| {
            is_of_header(name) && matches!(json, Json::Object(_))
        };
        match is_header(&fields) && (is_first || !fields.is_empty()) {
            true => self.header(line, fields),
            // An operation may share its line with them.
            false if fields.iter().any(is_shared) => {
                let (header, fields) = fields.into_iter().partition(is_shared);
                self.header(line, header)?;
                self.operation(line, csv::named(fields))
            }
            false => self.operation(line, csv::named(fields)),
        }
    }

    /// Reads a line that is not an operation.
    fn header(&mut self, line: usize, fields: Fields) -> Result<(), ParseError> {
        for (name, json) in fields {
            let name = name.to_ascii_lowercase();
            let Json::Object(entries) = json else {
                let allowed = "an object of keys";
                return Err(error_at(line, &name, json.to_string(), allowed));
            };
            for (key, json) in entries {
                let field = format!("{name}.{}", shown(&key));
                let place = self.keys.place(key.into_owned());
                limit(Some(line), "keys", self.keys.len(), KEYS_MAX, "keys")?;
                let is_given = match &*name {
                    "initial" => self.initial.iter().any(|(other, _)| *other == place),
                    _ => self.version_order.iter().any(|(other, _)| *other == place),
                };
                if is_given {
                    let allowed = "one for each key, and an earlier line has it. If these are two histories, judge each alone";
                    return Err(error_at(line, &field, json.to_string(), allowed));
                }
                match json {
                    Json::Scalar(value) if name == "initial" => {
                        let value = self.value(value);
                        self.initial.push((place, value));
                    }
                    list @ Json::List(_) if name == "initial" => {
                        let value = self.scalar_or_list(line, &field, list)?;
                        self.initial.push((place, value));
                    }
                    Json::List(items) => {
                        let mut order = Vec::new();
                        for item in items {
                            order.push(self.scalar(line, &field, item)?);
                        }
                        self.version_order.push((place, order));
                    }
                    other => {
                        let allowed = match &*name {
                            "initial" => "a string, a number, true, false or null",
                            _ => "an array of values",
                        };
                        return Err(error_at(line, &field, other.to_string(), allowed));
                    }
                }
            }
        }
        Ok(())
    }

    fn operation(&mut self, line: usize, fields: Fields) -> Result<(), ParseError> {
        if self.failure.is_none() {
            self.failure = failure(line, &fields).or_else(|| other_value(line, &fields));
        }
        for (name, _) in fields.iter().filter(|(name, _)| !csv::counts(name)) {
            self.unused.add(name);
        }
        let count = self.operations.len() + 1;
        limit(Some(line), "the file", count, LINES_MAX, "operations")?;
        let mut line = Line { line, fields };
        let op = line.op()?;
        let session = self.sessions.place(line.name("session")?);
        let key = self.keys.place(line.name("key")?);
        let number = Some(line.line);
        limit(
            number,
            "session",
            self.sessions.len(),
            SESSIONS_MAX,
            "sessions",
        )?;
        limit(number, "key", self.keys.len(), KEYS_MAX, "keys")?;
        let invoke = line.time("invoke", "a number", &mut self.forms)?;
        let Some(invoke) = invoke else {
            return Err(line.error_at("invoke", "null".to_owned(), "a number"));
        };
        let allowed = "a number, or null where the outcome is unknown";
        let returns = line.time("return", allowed, &mut self.forms)?;
        if let Some(returns) = &returns
            && *returns < invoke
        {
            let allowed = format!("null, or a number that is at least invoke, {invoke}");
            return Err(line.error_at("return", returns.to_string(), &allowed));
        }
        // After an error, it is not known whether a write happened.
        let has_failed = op != "cas" && line.has_failed()?;
        let returns = returns.filter(|_| !has_failed);
        let is_known = returns.is_some();
        let action = match op {
            "write" => RawAction::Write(self.field(&mut line, "value")?),
            "append" => {
                let piece = line.take("value");
                let piece =
                    piece.ok_or_else(|| line.error_at("value", NOTHING.to_owned(), SCALAR))?;
                self.unused
                    .form
                    .appends
                    .push(u32::try_from(line.line).unwrap_or(u32::MAX));
                RawAction::Write(self.scalar(line.line, "value", piece)?)
            }
            "read" if is_known => RawAction::Read(self.field(&mut line, "value")?),
            "read" => {
                let value = line.fields.iter().find(|(name, _)| name == "value");
                let is_answer =
                    value.map(|(_, value)| !matches!(value, Json::Scalar(Scalar::Null)));
                if let Some(is_answer) = is_answer {
                    self.field(&mut line, "value")?;
                    if is_answer && !has_failed {
                        self.without_return.get_or_insert(line.line);
                    }
                }
                // A read without an answer says nothing.
                self.unanswered_reads += 1;
                return Ok(());
            }
            _ => {
                let from = self.field(&mut line, "from")?;
                let to = self.field(&mut line, "to")?;
                match line.take("ok") {
                    Some(ok) if is_known && yes_or_no(&ok).is_some() => match yes_or_no(&ok) {
                        Some(true) => RawAction::Swap(from, to),
                        _ => RawAction::NoSwap(from),
                    },
                    None | Some(Json::Scalar(Scalar::Bool(_) | Scalar::Null)) if !is_known => {
                        RawAction::Swap(from, to)
                    }
                    given => {
                        let value = given.map_or(NOTHING.to_owned(), |json| json.to_string());
                        let allowed = "true or false; where return is null also null or nothing";
                        return Err(line.error_at("ok", value, allowed));
                    }
                }
            }
        };
        let invoke = self.moment(invoke);
        let returns = returns.map(|returns| self.moment(returns));
        self.operations.push(Raw {
            line: u32::try_from(line.line).unwrap_or(u32::MAX),
            session,
            key,
            action,
            invoke,
            returns,
        });
        Ok(())
    }

    fn moment(&mut self, time: Decimal) -> usize {
        self.times.push(time);
        self.times.len() - 1
    }

    fn value(&mut self, value: Scalar) -> usize {
        self.values.push(value);
        self.values.len() - 1
    }

    fn field(&mut self, line: &mut Line, name: &str) -> Result<usize, ParseError> {
        match line.take(name) {
            Some(json) if name == "value" => self.scalar_or_list(line.line, name, json),
            Some(json) => self.scalar(line.line, name, json),
            None => Err(line.error_at(name, NOTHING.to_owned(), SCALAR)),
        }
    }

    fn scalar_or_list(
        &mut self,
        line: usize,
        field: &str,
        json: Json,
    ) -> Result<usize, ParseError> {
        if let Json::List(items) = &json
            && let Some(list) = appends::list(items)
        {
            let refusal = || error_at(line, field, json.to_string(), SCALAR);
            self.first_list.get_or_insert_with(refusal);
            return Ok(self.value(list));
        }
        self.scalar(line, field, json)
    }

    fn scalar(&mut self, line: usize, field: &str, json: Json) -> Result<usize, ParseError> {
        match json {
            Json::Scalar(value) => Ok(self.value(value)),
            other => Err(error_at(line, field, other.to_string(), SCALAR)),
        }
    }

    /// The finished history, with values and times numbered in their order.
    fn history(mut self) -> Result<History, ParseError> {
        self.settle_appends()?;
        self.values.push(Scalar::Null);
        let (value_ids, different) = numbered(&self.values);
        let (moments, _) = numbered(&self.times);
        self.times = Vec::new();
        let mut take =
            |place: u32| std::mem::replace(&mut self.values[place as usize], Scalar::Null);
        let values = different.into_iter().map(&mut take).collect();
        self.values = Vec::new();
        let value = |place: usize| ValueId(value_ids[place]);
        let keys = self.keys.names.len();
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
        for (key, place) in self.initial {
            history.initial[key as usize] = value(place);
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
                    RawAction::Write(place) => Action::Write(value(place)),
                    RawAction::Read(place) => Action::Read(value(place)),
                    RawAction::Swap(from, to) => Action::Swap(value(from), value(to)),
                    RawAction::NoSwap(from) => Action::NoSwap(value(from)),
                },
                begins: moments[raw.invoke],
                ends: raw.returns.map(|returns| moments[returns]),
            })
            .collect();
        let operations = &mut history.operations;
        operations.sort_unstable_by_key(|one| (one.order(), one.key));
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
        let left_out = self.without_return.map(|line| {
            format!("The read in line {line} has a value but no return, so it does not count. If it got that answer, add the time.")
        });
        let doubts = doubts.chain(self.failure).chain(left_out);
        let doubts = doubts.chain(foreign_order(&history));
        // These are about clocks and fields, and rows have neither.
        if !history.is_of_a_course() {
            history.doubts.splice(0..0, doubts);
        }
        Ok(history)
    }
}

/// Whether this is a name for a write.
fn is_write(op: &str) -> bool {
    ["write", "w", "put", "set"].contains(&&*op.trim().to_lowercase())
}

/// A sentence about a `version_order` that has none of the first values that were written.
fn foreign_order(history: &History) -> Option<String> {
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

/// Names of fields that people use to say that an operation has failed.
const FAILURES: [&str; 15] = [
    "success",
    "status",
    "outcome",
    "error",
    "err",
    "exception",
    "failed",
    "failure",
    "state",
    "result",
    "type",
    "code",
    "status_code",
    "http_status",
    "http_code",
];
/// Those with other meanings too. They report a failure only with one of the words in [`FAILED`].
const AMBIGUOUS_FIELDS: [&str; 4] = ["state", "result", "type", "code"];
const FAILED: [&str; 8] = [
    "fail", "failed", "failure", "error", "timeout", "aborted", "info", "unknown",
];
/// The status codes of HTTP that say so. Only fields with "status" or "code" in their names have them.
const HTTP_FAILED: std::ops::Range<u64> = 400..600;
/// The words with which one of the [`FAILURES`] says that the operation has succeeded.
const SUCCEEDED: [&str; 12] = [
    "", "-", "0", "false", "no", "none", "null", "nil", "ok", "success", "done", "true",
];

/// A sentence about a field that may say that an operation has failed, if there is no `ok`.
fn failure(line: usize, fields: &Fields) -> Option<String> {
    let (name, value) = fields.iter().find(|(name, value)| {
        let is_it = FAILURES.iter().any(|one| name.eq_ignore_ascii_case(one));
        is_it
            && match value {
                Json::Scalar(Scalar::Text(text)) => {
                    let text = text.trim().to_lowercase();
                    if AMBIGUOUS_FIELDS
                        .iter()
                        .any(|one| name.eq_ignore_ascii_case(one))
                    {
                        FAILED.contains(&&*text)
                    } else {
                        !SUCCEEDED.contains(&&*text)
                    }
                }
                Json::Scalar(number @ Scalar::Number(_)) => {
                    let name = name.to_lowercase();
                    let code = number.to_string().parse();
                    (name.contains("status") || name.contains("code"))
                        && code.is_ok_and(|code| HTTP_FAILED.contains(&code))
                }
                Json::Scalar(Scalar::Bool(is_true)) => {
                    // `failed` and `error` say it with true, `success` and `outcome` with false.
                    let is_manifold = AMBIGUOUS_FIELDS
                        .iter()
                        .any(|one| name.eq_ignore_ascii_case(one));
                    *is_true == name.starts_with(['f', 'e', 'F', 'E']) && !is_manifold
                }
                Json::Object(_) => true,
                _ => false,
            }
    })?;
    let has_ok = fields.iter().any(|(name, _)| name == "ok");
    (!has_ok).then(|| {
        format!("Line {line}: {name} is {value}, which does not count. If the operation has failed, say so in a field with the name ok.")
    })
}

/// A sentence about a `result` beside a `value` that is null. The result may be what was read.
fn other_value(line: usize, fields: &Fields) -> Option<String> {
    let given = |name: &str| {
        let (_, json) = fields.iter().find(|(other, _)| other == name)?;
        Some(json)
    };
    let is_null = matches!(given("value")?, Json::Scalar(Scalar::Null));
    let result = given("result").filter(|json| matches!(json, Json::Scalar(Scalar::Number(_))))?;
    is_null
        .then(|| format!("Line {line}: value is null, and result is {result}. Only value counts."))
}

/// The meaning of an `ok`. Databases write 1 and 0, or t and f, for true and false.
fn yes_or_no(ok: &Json) -> Option<bool> {
    match ok {
        Json::Scalar(Scalar::Bool(ok)) => Some(*ok),
        Json::Scalar(Scalar::Null) => None,
        Json::Scalar(other) => match other.to_string().to_lowercase().trim_matches('"') {
            "1" | "true" | "t" | "yes" | "ok" | "success" => Some(true),
            "0" | "false" | "f" | "no" | "fail" | "failed" => Some(false),
            _ => None,
        },
        _ => None,
    }
}

const SCALAR: &str = "a string, a number, true, false or null";

/// A line that should be an operation.
struct Line {
    line: usize,
    fields: Fields,
}

impl Line {
    fn error_at(&self, field: &str, value: String, allowed: &str) -> ParseError {
        error_at(self.line, field, value, allowed)
    }

    fn take(&mut self, name: &str) -> Option<Json> {
        let place = self.fields.iter().position(|(other, _)| other == name)?;
        // The name stays, so that the field does not count as missing.
        let taken = Json::Scalar(Scalar::Null);
        Some(std::mem::replace(&mut self.fields[place].1, taken))
    }

    /// Whether a read or a write says that it has failed.
    fn has_failed(&mut self) -> Result<bool, ParseError> {
        match self.take("ok") {
            None | Some(Json::Scalar(Scalar::Null)) => Ok(false),
            Some(ok) => match yes_or_no(&ok) {
                Some(ok) => Ok(!ok),
                None => Err(self.error_at("ok", ok.to_string(), "true or false")),
            },
        }
    }

    /// The name of a field with a list of objects.
    fn list(&self) -> Option<String> {
        let is_list = |json: &Json| matches!(json, Json::List(parts) if matches!(parts.first(), Some(Json::Object(_))));
        let (name, _) = self.fields.iter().find(|(_, json)| is_list(json))?;
        Some(shown(name))
    }

    /// The kind of operation. It may have one of the names that stores use.
    fn op(&mut self) -> Result<&'static str, ParseError> {
        const OPS: &str = "\"write\", \"read\", \"cas\" or \"append\"";
        let op = self.text("op").map_err(|error| ParseError {
            allowed: match (error.value.as_str(), self.list()) {
                (NOTHING, Some(list)) => {
                    format!("{OPS}. If {list} is the list of operations, keep that list alone")
                }
                (NOTHING, None) => {
                    format!("{OPS}. If this is no operation but a total, for example, delete it")
                }
                _ => OPS.to_owned(),
            },
            ..error
        })?;
        match op.trim().to_lowercase().as_str() {
            _ if is_write(&op) => Ok("write"),
            "read" | "r" | "get" => Ok("read"),
            "cas" => Ok("cas"),
            "append" => Ok("append"),
            "op" | "operation" => {
                let allowed = format!("{OPS}. If this line repeats the header, delete it");
                Err(self.error_at("op", quoted(&op), &allowed))
            }
            _ => Err(self.error_at("op", quoted(&op), OPS)),
        }
    }

    fn text(&mut self, name: &str) -> Result<String, ParseError> {
        match self.take(name) {
            Some(Json::Scalar(Scalar::Text(text))) => Ok(text),
            given => {
                let value = given.map_or(NOTHING.to_owned(), |json| json.to_string());
                Err(self.error_at(name, value, "a string"))
            }
        }
    }

    /// A name. A number is allowed, too.
    fn name(&mut self, field: &str) -> Result<String, ParseError> {
        match self.take(field) {
            Some(Json::Scalar(Scalar::Text(text))) => Ok(text),
            Some(Json::Scalar(number @ Scalar::Number(_))) => Ok(number.to_string()),
            given => {
                let value = given.map_or(NOTHING.to_owned(), |json| json.to_string());
                Err(self.error_at(field, value, "a string or a number"))
            }
        }
    }

    fn time(
        &mut self,
        name: &str,
        allowed: &str,
        forms: &mut time::Forms,
    ) -> Result<Option<Decimal>, ParseError> {
        match self.take(name) {
            Some(Json::Scalar(Scalar::Number(time))) => {
                forms.number(self.line, &time);
                Ok(Some(time))
            }
            Some(Json::Scalar(Scalar::Null)) => Ok(None),
            given => {
                if let Some(Json::Scalar(Scalar::Text(text))) = &given
                    && let Some(date) = time::date(text)
                {
                    forms.date(self.line, &date);
                    return Ok(Some(date.ns));
                }
                let is_text = matches!(given, Some(Json::Scalar(Scalar::Text(_))));
                let value = given.map_or(NOTHING.to_owned(), |json| json.to_string());
                let date = if is_text {
                    ", or a date such as 2026-05-01T12:00:00Z"
                } else {
                    ""
                };
                Err(self.error_at(name, value, &[allowed, date].concat()))
            }
        }
    }
}

/// Names, numbered in the order in which they first appeared. The list is sorted, to find them quickly.
#[derive(Default)]
struct Names {
    names: Vec<(String, u32)>,
}

impl Names {
    fn place(&mut self, name: String) -> u32 {
        match self.names.binary_search_by(|(other, _)| other.cmp(&name)) {
            Ok(found) => self.names[found].1,
            Err(missing) => {
                let place = u32::try_from(self.names.len()).unwrap_or(u32::MAX);
                self.names.insert(missing, (name, place));
                place
            }
        }
    }

    fn len(&self) -> usize {
        self.names.len()
    }

    fn into_names(mut self) -> Vec<String> {
        self.names.sort_unstable_by_key(|(_, place)| *place);
        self.names.into_iter().map(|(name, _)| name).collect()
    }
}

/// For each item, its number in the order of all different items. For each number, the place of an item that has it.
fn numbered<T: Ord>(items: &[T]) -> (Vec<u32>, Vec<u32>) {
    let places = 0..u32::try_from(items.len()).unwrap_or(u32::MAX);
    let mut sorted: Vec<u32> = places.collect();
    // Times are nearly in order, which makes this sort fast.
    sorted.sort_by(|one, other| items[*one as usize].cmp(&items[*other as usize]));
    let mut numbers = vec![0; items.len()];
    let mut different: Vec<u32> = Vec::new();
    for place in sorted {
        let item = &items[place as usize];
        if different
            .last()
            .is_none_or(|last| items[*last as usize] != *item)
        {
            different.push(place);
        }
        numbers[place as usize] = different.len() as u32 - 1;
    }
    (numbers, different)
}

fn shown(name: &str) -> String {
    let is_plain = |b: u8| b.is_ascii_alphanumeric() || matches!(b, b'_' | b'-');
    if !name.is_empty() && name.len() <= 40 && name.bytes().all(is_plain) {
        name.to_owned()
    } else {
        quoted(name)
    }
}

#[inline]
fn limit(
    line: Option<usize>,
    field: &str,
    count: usize,
    max: usize,
    unit: &str,
) -> Result<(), ParseError> {
    if count <= max {
        return Ok(());
    }
    Err(ParseError {
        line,
        field: field.to_owned(),
        value: format!("{} {unit}", grouped(count as u64)),
        allowed: format!("at most {} {unit}", grouped(max as u64)),
    })
}

fn error_at(line: usize, field: &str, value: String, allowed: &str) -> ParseError {
    ParseError {
        line: Some(line),
        field: field.to_owned(),
        value,
        allowed: allowed.to_owned(),
    }
}

#[cfg(test)]
mod tests;
