//! Reads a history of Jepsen, as Jepsen and the tools around it write it.
//!
//! Each operation has two events: its invocation, and its completion (`:ok`, `:fail` or `:info`). The file has them in the
//! order of time, so their positions serve as times.
//! An event is, for example, `{:process 0, :type :invoke, :f :write, :value 1}`. Here `kind` is its type, and `f` its function.
//! `term` strips the colon or the quotes from such a word. An *entry* is an event's map in the file. *Doubts* are warnings for
//! the user.

use std::collections::BTreeMap;

use super::SESSIONS_MAX;
use super::builder::HistoryBuilder;
use super::bytes::NO_TEXT;
use super::census::Census;
use super::error::{ENTRY_NUMBERS_WARNING, NOTHING, ParseError, WORKLOAD, check_limit, error_at};
use super::scan::Notation;
use crate::json::{self, Fields, Json, Scalar};
use events::{Event, Function, OnEvent, TYPES, term, word};
use workload::{KeyDetector, Part, shown};

pub use events::{JepsenFormat, detect_format, first_object};

mod events;
mod values;
mod workload;

/// The name of the only key, if the history names none.
const ONLY_KEY: &str = "register";

/// Reads the operations of a history into the builder.
pub fn read(
    text: &str,
    format: JepsenFormat,
    builder: &mut HistoryBuilder,
) -> Result<(), ParseError> {
    if format == JepsenFormat::Messages {
        return read(&events::messages(text), JepsenFormat::Lines, builder);
    }
    let source = Source { text, format };
    source.check_limits()?;
    let mut events = Vec::new();
    source.for_each_client_event(&mut |event, _| {
        events.push(*event);
        Ok(())
    })?;
    if events.is_empty() && format == JepsenFormat::Lines {
        return Err(ParseError {
            line: None,
            field: "the file".to_owned(),
            value: "a log of Jepsen without operations".to_owned(),
            allowed: "a log with them, or history.edn from the same folder".to_owned(),
        });
    }
    // If invocations share a line, operations are numbered by entry instead.
    let numbers_entries = share_a_line(
        events
            .iter()
            .filter(|event| term(event.kind) == "invoke")
            .map(|event| event.line),
    );
    builder
        .doubts
        .extend(numbers_entries.then(|| ENTRY_NUMBERS_WARNING.to_owned()));
    // Restores the order of time if the lines were sorted otherwise, and warns about that.
    builder.doubts.extend(sort_events(&mut events));
    if format == JepsenFormat::Lines && text.matches("jepsen.core: Running test").nth(1).is_some() {
        let doubt = "This log has several tests, which count as one history. Judge each alone.";
        builder.doubts.push(doubt.to_owned());
    }
    let notation = source.notation();
    // In a *keyed* history, each value is a pair `[key value]`.
    let mut key_detector = KeyDetector::default();
    events
        .iter()
        .for_each(|event| key_detector.observe(event, notation));
    let is_keyed = key_detector.has_keys();
    builder.unused.has_answer_lines = true;
    for (begun, ended) in pair_events(&events)? {
        let invocation = &events[begun];
        let end = ended.map(|ended| &events[ended]);
        let kind = end.map(|end| term(end.kind));
        if kind == Some("fail") {
            builder.unused.failed += 1;
            continue;
        }
        // After `:info`, the outcome is unknown.
        let ended = if kind == Some("ok") { ended } else { None };
        // Merges the two events into one, which has the key and the value.
        let mut event = *invocation;
        if let Some(end) = end
            && event.key.is_empty()
        {
            event.key = end.key;
        }
        // A written value is known from the start. A read value is known only at the end.
        let writes =
            matches!(Function::named(event.f), Some(function) if function != Function::Read);
        match ended {
            Some(ended) if !writes => event.value = events[ended].value,
            // An unanswered read that does not even name its key is only counted.
            None if Function::named(event.f) == Some(Function::Read)
                && values::is_nil(event.value)
                && is_keyed =>
            {
                builder.unanswered_reads += 1;
                continue;
            }
            _ => {}
        }
        let line = if numbers_entries {
            event.entry
        } else {
            event.line
        };
        // A transaction has a part for each of its steps. Any other operation has one part.
        workload::parts(&event, notation, is_keyed, &mut |part| {
            // A list as a value is an error unless the file has appends, which is only known at the end.
            if values::items(part.values[0], notation).is_some() {
                builder
                    .first_list
                    .get_or_insert_with(|| workload::collection(&event));
            }
            builder.add_operation(line as usize, fields(&event, part, notation, begun, ended)?)
        })?;
    }
    Ok(())
}

/// The text of each entry, if reports number the entries because several invocations share a line.
pub fn entries(text: &str, format: JepsenFormat) -> Option<Vec<&str>> {
    let JepsenFormat::Maps(notation) = format else {
        return None;
    };
    let (mut entries, mut invoked) = (Vec::new(), Vec::new());
    let read = events::for_each_map(text, notation, &mut |event, whole| {
        entries.push(whole);
        if is_of_client(event)? && term(event.kind) == "invoke" {
            invoked.push(event.line);
        }
        Ok(())
    });
    (read.is_ok() && share_a_line(invoked.into_iter())).then_some(entries)
}

/// Whether a number repeats among these ascending line numbers.
fn share_a_line(lines: impl Iterator<Item = u32>) -> bool {
    !lines.is_sorted_by(|a, b| a < b)
}

/// A text with events.
struct Source<'a> {
    text: &'a str,
    format: JepsenFormat,
}

impl<'a> Source<'a> {
    fn notation(&self) -> Notation {
        match self.format {
            JepsenFormat::Maps(notation) => notation,
            JepsenFormat::Lines | JepsenFormat::Messages => Notation::Edn,
        }
    }

    /// Calls `on_event` with each event of a client.
    fn for_each_client_event(&self, on_event: &mut OnEvent<'a, '_>) -> Result<(), ParseError> {
        let on_event: &mut OnEvent<'a, '_> = &mut |event, whole| {
            if is_of_client(event)? {
                on_event(event, whole)
            } else {
                Ok(())
            }
        };
        match self.format {
            JepsenFormat::Maps(notation) => events::for_each_map(self.text, notation, on_event),
            JepsenFormat::Lines | JepsenFormat::Messages => {
                events::for_each_in_log(self.text, on_event)
            }
        }
    }

    /// Refuses a history that exceeds a limit, or whose workload is not judged.
    fn check_limits(&self) -> Result<(), ParseError> {
        let (mut census, notation) = (Census::default(), self.notation());
        let (mut open, mut last, mut key_detector) = (0_usize, 0, KeyDetector::default());
        self.for_each_client_event(&mut |event, _| {
            let (line, kind) = (event.line as usize, term(event.kind));
            last = line;
            if kind != "fail" && (kind != "invoke" || term(event.f) == "append") {
                key_detector.observe(event, notation);
            }
            if kind == "invoke" {
                open += 1;
                // Some of those that are open may still fail, but each has a session of its own.
                return census.with_open(line, open.saturating_sub(SESSIONS_MAX));
            }
            open = open.saturating_sub(1);
            if kind == "fail" {
                return Ok(());
            }
            census.session(line, event.process)?;
            let parts = workload::parts(event, notation, key_detector.has_keys(), &mut |part| {
                census.operation(line)?;
                if kind == "ok" || part.key != ["", ""] {
                    census.key(line, &part.key)
                } else {
                    Ok(())
                }
            });
            match parts {
                Err(error)
                    if error.field == WORKLOAD
                        && (event.value.starts_with('[') || term(event.f) != "txn") =>
                {
                    Err(error)
                }
                // The end of an operation need not repeat its value.
                Err(error) if [WORKLOAD, "value", "f"].contains(&&*error.field) => {
                    census.operation(line)
                }
                counted => counted,
            }
        })?;
        census.with_open(last, open)?;
        let open = open.min(SESSIONS_MAX + 1);
        check_limit(Some(last), "session", open, SESSIONS_MAX, "sessions")
    }
}

/// Whether an event is a client's, and not one of the nemesis, which causes the faults.
fn is_of_client(event: &Event) -> Result<bool, ParseError> {
    let line = event.line as usize;
    let process = word(event.process);
    if process.is_empty() {
        return Err(error_at(
            line,
            "process",
            NOTHING.to_owned(),
            "the number of the client",
        ));
    }
    let is_number = process.bytes().all(|byte| byte.is_ascii_digit());
    if !is_number {
        let is_operation = Function::named(event.f).is_some() || term(event.f) == "txn";
        if !is_operation || process.to_ascii_lowercase().contains("nemesis") {
            return Ok(false);
        }
    }
    if !TYPES.contains(&term(event.kind)) {
        let kind = match event.kind {
            "" => NOTHING.to_owned(),
            kind => shown(kind),
        };
        return Err(error_at(line, "type", kind, ":invoke, :ok, :fail or :info"));
    }
    Ok(true)
}

/// For each operation, the indices of the events with which it begins and ends. They are in the order of the file.
fn pair_events(events: &[Event]) -> Result<Vec<(usize, Option<usize>)>, ParseError> {
    let mut operations = Vec::new();
    let mut open: BTreeMap<&str, usize> = BTreeMap::new();
    for (index, event) in events.iter().enumerate() {
        let refuse = |allowed| {
            error_at(
                event.line as usize,
                "process",
                shown(event.process),
                allowed,
            )
        };
        if term(event.kind) == "invoke" {
            if open.insert(event.process, operations.len()).is_some() {
                return Err(refuse("a process that has ended what it did before"));
            }
            operations.push((index, None));
        } else {
            let begun = open.remove(event.process);
            let begun = begun.ok_or_else(|| refuse("a process that has begun something"))?;
            operations[begun].1 = Some(index);
        }
    }
    operations.sort_by_key(|(begun, _)| events[*begun].entry);
    Ok(operations)
}

/// Puts the events in the order in which they happened, in case somebody has sorted the lines. Returns a sentence about
/// that. Two histories in one file have some numbers twice, and stay as they are.
fn sort_events(events: &mut [Event]) -> Option<String> {
    let number = |event: &Event, field: &str| {
        let number = if field == "index" {
            event.index
        } else {
            event.time
        };
        number.parse::<u64>().ok()
    };
    let (field, mut numbers) = ["index", "time"].into_iter().find_map(|field| {
        let numbers = events.iter().map(|event| number(event, field));
        Some((field, numbers.collect::<Option<Vec<u64>>>()?))
    })?;
    // Clients note the time a little before they write the line, so small steps back are normal.
    let (mut first, mut last, mut max_step_back) = (u64::MAX, 0_u64, 0);
    for number in &numbers {
        max_step_back = max_step_back.max(last.saturating_sub(*number));
        (first, last) = (first.min(*number), last.max(*number));
    }
    if max_step_back == 0 || field == "time" && max_step_back < (last - first) / 100 {
        return None;
    }
    numbers.sort_unstable();
    if numbers.array_windows().any(|[a, b]| a == b) {
        return None;
    }
    events.sort_by_cached_key(|event| number(event, field));
    Some(format!(
        "The lines are not in the order of :{field}, so they were judged in that order."
    ))
}

/// A part of an operation, with the fields that a line of JSON would have.
fn fields(
    event: &Event,
    part: Part,
    notation: Notation,
    begun: usize,
    ended: Option<usize>,
) -> Result<Fields, ParseError> {
    let mut texts = part.key.iter().chain(&part.values);
    if let Some(text) = texts.find(|text| text.as_bytes().contains(&NO_TEXT)) {
        let value = shown(&text.replace(char::from(NO_TEXT), "\u{fffd}"));
        return Err(error_at(
            event.line as usize,
            "value",
            value,
            "only UTF-8. Save the file as UTF-8",
        ));
    }
    let text = |text: &str| Json::Scalar(Scalar::Text(text.to_owned()));
    let scalar = |value| {
        values::scalar(value)
            .map(Json::Scalar)
            .ok_or_else(|| workload::collection(event))
    };
    let scalar_or_list = |value| match values::items(value, notation) {
        Some(items) => items.map(scalar).collect::<Result<_, _>>().map(Json::List),
        None => scalar(value),
    };
    let key = match part.key {
        ["", ""] => ONLY_KEY.to_owned(),
        [key, ""] | ["", key] => values::name(key, notation),
        [outer, inner] => values::name(&format!("[{outer} {inner}]"), notation),
    };
    let (free, [first, second]) = (Json::Scalar(Scalar::Null), part.values);
    let (op, mut fields) = match part.function {
        Function::Read if ended.is_none() => ("read", Vec::new()),
        Function::Read => ("read", vec![("value", scalar_or_list(first)?)]),
        Function::Write => ("write", vec![("value", scalar_or_list(first)?)]),
        Function::Append => ("append", vec![("value", scalar(first)?)]),
        Function::Cas => (
            "cas",
            vec![("from", scalar(first)?), ("to", scalar(second)?)],
        ),
        Function::Acquire => ("cas", vec![("from", free), ("to", text("held"))]),
        Function::Release => ("cas", vec![("from", text("held")), ("to", free)]),
    };
    let moment = |index: Option<usize>| {
        let moment = index.and_then(|index| json::parse(&index.to_string()).ok());
        moment.unwrap_or(Json::Scalar(Scalar::Null))
    };
    fields.extend([
        ("session", text(word(event.process))),
        ("key", text(&key)),
        ("op", text(op)),
        ("ok", Json::Scalar(Scalar::Bool(true))),
        ("invoke", moment(Some(begun))),
        ("return", moment(ended)),
    ]);
    Ok(fields
        .into_iter()
        .map(|(name, json)| (name.into(), json))
        .collect())
}
