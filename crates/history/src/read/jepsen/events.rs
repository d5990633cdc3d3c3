//! Detects the format of a Jepsen history, and parses its events.
//!
//! Jepsen writes two events for each operation: one when it is invoked, and one when it ends. `history.edn` has a map for each,
//! and other tools save the same maps as JSON. `history.txt` has a line for each, and so has `jepsen.log`, among other lines.
//! In EDN, Clojure's data notation, an event is `{:process 0, :type :invoke, :f :write, :value 1}`. `f` names the *function*.

use text::confusables::is_blank;

use crate::json::{self, Json, Scalar, quoted};
use crate::read::error::{ParseError, error_at};
use crate::read::scan::{Notation, Scanner, newlines};
use crate::read::{csv, is_comment, prefix};

/// The ways in which an operation begins and ends.
pub(super) const TYPES: [&str; 4] = ["invoke", "ok", "fail", "info"];

/// The fields of an event that count.
const FIELDS: [&str; 7] = ["process", "type", "f", "key", "value", "index", "time"];
/// The names that [`Function::named`] knows, and the name of a transaction.
const FUNCTIONS: [&str; 11] = [
    "read", "r", "get", "write", "w", "put", "append", "cas", "acquire", "release", "txn",
];

/// How many bytes of a log may come before its first operation, unless it begins as Jepsen's logs do.
const PREAMBLE_MAX: usize = 1 << 20;

/// A format in which Jepsen or its tools write a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum JepsenFormat {
    /// Maps, in a list or not.
    Maps(Notation),
    /// Lines of a log.
    Lines,
    /// A log in which each line is the `message` of a JSON object.
    Messages,
}

/// The format of a text; `None` if it is not from Jepsen.
pub fn detect_format(text: &str) -> Option<JepsenFormat> {
    let head = prefix(text, PREAMBLE_MAX);
    let first = head.trim_start_matches(|next: char| is_blank(next) || "[({,".contains(next));
    // How EDN begins, after its brackets: with a keyword, a tagged record, a namespaced map or a comment.
    if [":", "#jepsen", "#:", ";"]
        .iter()
        .any(|marker| first.starts_with(marker))
    {
        let is_log = head.lines().next().and_then(split_log_line).is_some();
        return Some(if is_log {
            JepsenFormat::Lines
        } else {
            JepsenFormat::Maps(Notation::Edn)
        });
    }
    if let Some(object) = first_object(head) {
        return detect_json_format(object);
    }
    // A remark in a table or a comment may quote a log.
    let is_commented_json = || first.starts_with(['#', '/']) && head.contains("\"invoke\"");
    let is_other_format = csv::has_header(head) || is_commented_json();
    let has_event = || head.lines().any(|line| split_log_line(line).is_some());
    let is_log = || {
        ["jepsen.core", "jepsen.cli", "jepsen.util"]
            .iter()
            .any(|logger| head.contains(logger))
    };
    (!is_other_format && (is_log() || has_event())).then_some(JepsenFormat::Lines)
}

/// The text from its first object on, if only comments and opening brackets stand before that object.
pub fn first_object(text: &str) -> Option<&str> {
    let lines = text.split_inclusive('\n');
    let above = lines.take_while(|line| line.trim().is_empty() || is_comment(line.trim_start()));
    let text = &text[above.map(str::len).sum()..];
    let rest = text.trim_start_matches(|next: char| is_blank(next) || "[({,".contains(next));
    let opening = &text[..text.len() - rest.len()];
    Some(&text[opening.rfind('{')?..])
}

/// The format of a text that begins with a JSON object.
fn detect_json_format(text: &str) -> Option<JepsenFormat> {
    let (mut has_type, mut has_process, mut has_f, mut has_time) = (false, false, false, false);
    let (mut has_message, mut has_logger) = (false, false);
    let mut scanner = Scanner::new(prefix(text, PREAMBLE_MAX), Notation::Json);
    // What was found before an error is enough.
    let _ = scanner.fields(|name, value| match term(name) {
        "type" => has_type |= TYPES.contains(&term(value)),
        "process" => has_process = true,
        "f" => has_f = true,
        "message" => has_message = true,
        "logger_name" => has_logger = true,
        name => has_time |= csv::column(name) == Some("invoke"),
    });
    // Two of `type`, `process` and `f` are enough. Then the reader can say what is wrong with the third.
    let evidence = u8::from(has_type) + u8::from(has_process) + u8::from(has_f);
    if has_time {
        // A field with the time of the invocation belongs to Replicascope's own format.
        None
    } else if evidence >= 2 {
        Some(JepsenFormat::Maps(Notation::Json))
    } else {
        (has_message && has_logger).then_some(JepsenFormat::Messages)
    }
}

/// Converts a log of JSON objects to a plain log of their messages. Other lines than events become empty, so line numbers stay.
pub(super) fn messages(text: &str) -> String {
    let mut log = String::new();
    for line in text.lines() {
        let message = line.split_once("\"message\":").map_or("", |(_, rest)| rest);
        let message = Scanner::new(message, Notation::Json).next();
        // An event has a tab, here escaped, before a keyword such as `:invoke`.
        let is_event = |message: &&str| message.contains("\\t:");
        if let Some(Ok(Json::Scalar(Scalar::Text(message)))) =
            message.filter(is_event).map(json::parse)
        {
            log += message.lines().next().unwrap_or("");
        }
        log.push('\n');
    }
    log
}

/// A keyword without its colon, or a string without its quotes.
pub(super) fn word(value: &str) -> &str {
    let bare = value
        .strip_prefix('"')
        .and_then(|rest| rest.strip_suffix('"'));
    let bare = bare.unwrap_or(value);
    bare.strip_prefix(':').unwrap_or(bare)
}

/// Like [`word`], but in lower case if it names a field, a type or a function. Not for keys and values, whose case counts.
pub(super) fn term(value: &str) -> &str {
    let word = word(value);
    if !word.bytes().any(|byte| byte.is_ascii_uppercase()) {
        return word;
    }
    let mut terms = FIELDS.into_iter().chain(TYPES).chain(FUNCTIONS);
    terms
        .find(|term| term.eq_ignore_ascii_case(word))
        .unwrap_or(word)
}

/// What the operations of a register or a lock do.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Function {
    Read,
    Write,
    Append,
    Cas,
    Acquire,
    Release,
}

impl Function {
    pub(super) fn named(f: &str) -> Option<Self> {
        Some(match term(f) {
            "read" | "r" | "get" => Function::Read,
            "write" | "w" | "put" => Function::Write,
            "append" => Function::Append,
            "cas" => Function::Cas,
            "acquire" => Function::Acquire,
            "release" => Function::Release,
            _ => return None,
        })
    }
}

/// An event, with fields that are as the file has them, or empty if they are missing.
#[derive(Clone, Copy, Default)]
pub(super) struct Event<'a> {
    pub(super) line: u32,
    /// The number among the events, from 1.
    pub(super) entry: u32,
    pub(super) process: &'a str,
    pub(super) kind: &'a str,
    pub(super) f: &'a str,
    pub(super) key: &'a str,
    pub(super) value: &'a str,
    pub(super) index: &'a str,
    pub(super) time: &'a str,
}

/// A callback for an event and its whole text.
pub(super) type OnEvent<'a, 'b> = dyn FnMut(&Event<'a>, &'a str) -> Result<(), ParseError> + 'b;

/// Calls `on_event` with each event of a log.
pub(super) fn for_each_in_log<'a>(
    text: &'a str,
    on_event: &mut OnEvent<'a, '_>,
) -> Result<(), ParseError> {
    let (mut has_logger, mut is_analysis) = (false, false);
    for (whole, line) in text.split('\n').zip(1..) {
        let Some([process, kind, f, rest]) = split_log_line(whole) else {
            is_analysis |= has_logger && whole.contains("Analyzing");
            continue;
        };
        // Knossos repeats operations when it explains a failure. Those lines don't name a logger.
        let is_bare = whole.trim_start().as_ptr() == process.as_ptr();
        has_logger |= !is_bare;
        if is_analysis && is_bare {
            continue;
        }
        let value = match Scanner::new(rest, Notation::Edn).value() {
            Ok(value) => value,
            // Only the invocation says what such an operation was.
            Err(_) if matches!(term(kind), "info" | "fail") => "",
            // The test was stopped while it wrote its last line.
            Err(_) if whole.as_bytes().as_ptr_range().end == text.as_bytes().as_ptr_range().end => {
                break;
            }
            Err(_) => {
                let allowed = "a whole value of EDN";
                return Err(error_at(
                    line as usize,
                    "value",
                    quoted(rest.trim()),
                    allowed,
                ));
            }
        };
        let event = Event {
            line,
            entry: line,
            process,
            kind,
            f,
            value,
            ..Event::default()
        };
        on_event(&event, whole)?;
    }
    Ok(())
}

/// The process, the type, the name of the operation and the rest of a line in a log. Between them are tabs or spaces. Before
/// them may be when and by whom the line was written.
fn split_log_line(line: &str) -> Option<[&str; 4]> {
    let is_gap = |byte: &u8| matches!(byte, b' ' | b'\t');
    let bytes = line.as_bytes();
    let mut colons = line.match_indices(':').map(|(colon, _)| colon);
    colons.find_map(|colon| {
        let before = &bytes[..colon];
        before.last().filter(|last| is_gap(last))?;
        let (kind, rest) = first_word(&line[colon..]);
        let (f, rest) = first_word(rest.trim_ascii_start());
        // An operation with a wrong type is refused later. It must not pass as some other line of the log.
        let is_operation = || bytes[colon - 1] == b'\t' && Function::named(f).is_some();
        (TYPES.contains(&term(kind)) || is_operation()).then_some(())?;
        let before = before.trim_ascii_end();
        let begin = before.iter().rposition(is_gap).map_or(0, |gap| gap + 1);
        let process = &line[begin..before.len()];
        let is_process = process.bytes().all(|byte| byte.is_ascii_digit())
            || process.eq_ignore_ascii_case(":nemesis")
            || bytes[colon - 1] == b'\t';
        let is_name = f.starts_with([':', '"']) || f.eq_ignore_ascii_case("nil");
        (is_process && is_name && !process.is_empty()).then_some([process, kind, f, rest])
    })
}

fn first_word(text: &str) -> (&str, &str) {
    text.split_at(
        text.bytes()
            .position(|byte| byte <= b' ')
            .unwrap_or(text.len()),
    )
}

/// Calls `on_event` with each map of a file, whether they are in a list or not.
pub(super) fn for_each_map<'a>(
    text: &'a str,
    notation: Notation,
    on_event: &mut OnEvent<'a, '_>,
) -> Result<(), ParseError> {
    let mut scanner = Scanner::new(text, notation);
    let (mut is_in_list, mut line, mut counted, mut entry) = (false, 1, 0, 0);
    loop {
        scanner
            .skip_space()
            .map_err(|allowed| scanner.error_at(allowed))?;
        match (scanner.peek(), is_in_list) {
            (None, false) => return Ok(()),
            (None, true) => {
                return Err(scanner
                    .error_at("a map, or the end of the list. The file may have been cut off"));
            }
            (Some(b'[' | b'('), false) | (Some(b']' | b')'), true) => {
                scanner.offset += 1;
                is_in_list = !is_in_list;
                continue;
            }
            _ => {}
        }
        line += newlines(&text[counted..scanner.offset]) as u32;
        (counted, entry) = (scanner.offset, entry + 1);
        let mut event = Event {
            line,
            entry,
            ..Event::default()
        };
        let whole = scanner.fields(|name, value| {
            let field = match term(name) {
                "process" => &mut event.process,
                "type" => &mut event.kind,
                "f" => &mut event.f,
                "key" => &mut event.key,
                "value" => &mut event.value,
                "index" => &mut event.index,
                "time" => &mut event.time,
                _ => return,
            };
            // If a map has both `value` and `Value`, the one in small letters counts.
            if field.is_empty() || term(name) == word(name) {
                *field = value;
            }
        });
        let whole = whole.and_then(|whole| whole.ok_or("a map"));
        on_event(&event, whole.map_err(|allowed| scanner.error_at(allowed))?)?;
    }
}
