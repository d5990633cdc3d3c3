//! A history of Jepsen, as Jepsen and the tools around it write it.
//!
//! The file has its events in the order of time, so their places in the file serve as times.

use std::collections::BTreeMap;

use super::bytes::NO_TEXT;
use super::census::Census;
use super::scan::Notation;
use super::{File, NOTHING, ParseError, SESSIONS_MAX, WORKLOAD, error_at, limit};
use crate::json::{self, Fields, Json, Scalar};
use events::{Event, TYPES, Take, term, word};
use workload::{Function, Keyed, Part, shown};

pub use events::{JepsenFormat, first_object, form};

mod events;
mod values;
mod workload;

/// The name of the only key, if the history names none.
const ONLY_KEY: &str = "register";

/// Reads the operations of a history into a file.
pub fn read(text: &str, form: JepsenFormat, file: &mut File) -> Result<(), ParseError> {
    if form == JepsenFormat::Messages {
        return read(&events::messages(text), JepsenFormat::Lines, file);
    }
    let source = Source { text, form };
    source.count()?;
    let mut events = Vec::new();
    source.of_clients(&mut |event, _| {
        events.push(*event);
        Ok(())
    })?;
    if events.is_empty() && form == JepsenFormat::Lines {
        return Err(ParseError {
            line: None,
            field: "the file".to_owned(),
            value: "a log of Jepsen without operations".to_owned(),
            allowed: "a log with them, or history.edn from the same folder".to_owned(),
        });
    }
    let are_counted = share_a_line(
        events
            .iter()
            .filter(|event| term(event.kind) == "invoke")
            .map(|it| it.line),
    );
    file.doubts
        .extend(are_counted.then(|| super::COUNTED.to_owned()));
    file.doubts.extend(put_in_order(&mut events));
    if form == JepsenFormat::Lines && text.matches("jepsen.core: Running test").nth(1).is_some() {
        let doubt = "This log has several tests, which count as one history. Judge each alone.";
        file.doubts.push(doubt.to_owned());
    }
    let notation = source.notation();
    let mut keyed = Keyed::default();
    events.iter().for_each(|it| keyed.hear(it, notation));
    let is_keyed = keyed.is_so();
    file.unused.has_answer_lines = true;
    for (begun, ended) in operations(&events)? {
        let invocation = &events[begun];
        let end = ended.map(|ended| &events[ended]);
        let kind = end.map(|end| term(end.kind));
        if kind == Some("fail") {
            file.unused.failed += 1;
            continue;
        }
        let ended = ended.filter(|_| kind == Some("ok"));
        let mut event = *invocation;
        if let Some(end) = end.filter(|_| event.key.is_empty()) {
            event.key = end.key;
        }
        // A written value is known from the start. A read value is known only at the end.
        let writes = matches!(Function::named(event.f), Some(it) if it != Function::Read);
        match ended {
            Some(ended) if !writes => event.value = events[ended].value,
            None if Function::named(event.f) == Some(Function::Read)
                && values::is_nil(event.value)
                && is_keyed =>
            {
                file.unanswered_reads += 1;
                continue;
            }
            _ => {}
        }
        let line = if are_counted { event.entry } else { event.line };
        workload::parts(&event, notation, is_keyed, &mut |part| {
            if values::items(part.values[0], notation).is_some() {
                file.first_list
                    .get_or_insert_with(|| workload::collection(&event));
            }
            file.operation(line as usize, fields(&event, part, notation, begun, ended)?)
        })?;
    }
    Ok(())
}

/// The entries of a history, if its proofs name those and not lines.
pub fn entries(text: &str, form: JepsenFormat) -> Option<Vec<&str>> {
    let JepsenFormat::Maps(notation) = form else {
        return None;
    };
    let (mut entries, mut invoked) = (Vec::new(), Vec::new());
    let read = events::of_maps(text, notation, &mut |event, whole| {
        entries.push(whole);
        invoked
            .extend((is_of_client(event)? && term(event.kind) == "invoke").then_some(event.line));
        Ok(())
    });
    (read.is_ok() && share_a_line(invoked.into_iter())).then_some(entries)
}

fn share_a_line(lines: impl Iterator<Item = u32>) -> bool {
    !lines.is_sorted_by(|one, next| one < next)
}

/// A text with events.
struct Source<'a> {
    text: &'a str,
    form: JepsenFormat,
}

impl<'a> Source<'a> {
    fn notation(&self) -> Notation {
        match self.form {
            JepsenFormat::Maps(notation) => notation,
            JepsenFormat::Lines | JepsenFormat::Messages => Notation::Edn,
        }
    }

    /// Gives `take` each event of a client.
    fn of_clients(&self, take: &mut Take<'a, '_>) -> Result<(), ParseError> {
        let take: &mut Take<'a, '_> = &mut |event, whole| {
            if is_of_client(event)? {
                take(event, whole)
            } else {
                Ok(())
            }
        };
        match self.form {
            JepsenFormat::Maps(notation) => events::of_maps(self.text, notation, take),
            JepsenFormat::Lines | JepsenFormat::Messages => events::of_lines(self.text, take),
        }
    }

    /// Refuses a history that exceeds a limit, or whose workload is not judged.
    fn count(&self) -> Result<(), ParseError> {
        let (mut census, notation) = (Census::default(), self.notation());
        let (mut open, mut last, mut keyed) = (0_usize, 0, Keyed::default());
        self.of_clients(&mut |event, _| {
            let (line, kind) = (event.line as usize, term(event.kind));
            last = line;
            if kind != "fail" && (kind != "invoke" || term(event.f) == "append") {
                keyed.hear(event, notation);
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
            let parts = workload::parts(event, notation, keyed.is_so(), &mut |part| {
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
        limit(Some(last), "session", open, SESSIONS_MAX, "sessions")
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

/// For each operation, the places of the events with which it begins and ends. They are in the order of the file.
fn operations(events: &[Event]) -> Result<Vec<(usize, Option<usize>)>, ParseError> {
    let mut operations = Vec::new();
    let mut open: BTreeMap<&str, usize> = BTreeMap::new();
    for (at, event) in events.iter().enumerate() {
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
            operations.push((at, None));
        } else {
            let begun = open.remove(event.process);
            let begun = begun.ok_or_else(|| refuse("a process that has begun something"))?;
            operations[begun].1 = Some(at);
        }
    }
    operations.sort_by_key(|(begun, _)| events[*begun].entry);
    Ok(operations)
}

/// Puts the events in the order in which they happened, in case somebody has sorted the lines. Returns a sentence about
/// that. Two histories in one file have some numbers twice, and stay as they are.
fn put_in_order(events: &mut [Event]) -> Option<String> {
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
    let (mut first, mut last, mut back) = (u64::MAX, 0_u64, 0);
    for number in &numbers {
        back = back.max(last.saturating_sub(*number));
        (first, last) = (first.min(*number), last.max(*number));
    }
    if back == 0 || field == "time" && back < (last - first) / 100 {
        return None;
    }
    numbers.sort_unstable();
    if numbers.windows(2).any(|two| two[0] == two[1]) {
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
    let moment = |at: Option<usize>| {
        let moment = at.and_then(|at| json::parse(&at.to_string()).ok());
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
