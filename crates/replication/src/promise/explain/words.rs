//! Words for the sentences of violations.
//!
//! What is the same in every language is returned as something that can be displayed, not as a `String`: a run may have
//! ten thousand sentences.

use std::fmt::{Display, from_fn};

use text::language::name;
use text::tr;

use crate::primitives::ids::{Change, Function, Held, KeyId, NodeId, Value, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::Case;
use crate::scenario::Names;
use crate::trace::{Kind, Record, Seq};

/// A time in a violation's sentence: "256 ms", "1.446 s".
pub fn span(us: u64) -> impl std::fmt::Display {
    text::time::moment(us)
}

/// "A", "A and B", "A, B and C".
pub fn listed<T: AsRef<str>>(items: &[T]) -> String {
    text::language::listed(items)
}

/// A moment of the run, as the span from its start.
pub(crate) fn moment(at: SimTime) -> impl Display {
    span(at.0)
}

/// The number on a write's chip.
pub(crate) fn chip(write: WriteId) -> impl Display {
    from_fn(move |f| write!(f, "#{}", write.0))
}

/// A write: "balance = 40 (#2)", "balance + 5 (#3)".
pub(crate) fn write(names: &Names, write: WriteId, key: KeyId, change: Change) -> String {
    let (key, number) = (names.key(key), chip(write));
    let set = |value: &dyn Display| tr!("{key} = {value} ({number})");
    let plus = |value: &dyn Display| tr!("{key} + {value} ({number})");
    let minus = |value: &dyn Display| tr!("{key} − {value} ({number})");
    match change {
        Change::Set(new) => set(&value(names, new)),
        Change::Add(by) if by < 0 => minus(&by.unsigned_abs()),
        Change::Add(by) => plus(&by),
        Change::Insert(item) => plus(&name(&names.items[usize::from(item.0)])),
        Change::Remove(item) => minus(&name(&names.items[usize::from(item.0)])),
        Change::Call(function) => set(&call(function)),
    }
}

/// What a read showed: "100 (#1)", or "nothing".
pub(crate) fn shown(names: &Names, held: Held) -> String {
    let value = value(names, held.value);
    match held.write {
        Some(write) if held.value != Value::Absent => {
            tr!("{value} ({number})", number = chip(write))
        }
        _ => value.to_string(),
    }
}

/// What a read showed of a key, and which replica had answered: "balance = 20 (#2), from F1".
pub(crate) fn shown_from(names: &Names, key: KeyId, held: Held, from: NodeId) -> String {
    tr!(
        "{key} = {value}, from {replica}",
        key = names.key(key),
        value = shown(names, held),
        replica = names.node(from)
    )
}

/// A replaced disk, without a full stop: "A’s disk had been replaced at 5.000 s by older data, of 2.000 s".
/// Or a crash that lost what the disk had not flushed: "A had crashed at 5.000 s, and had last flushed its
/// disk at 4.000 s".
pub(crate) fn restored(case: &Case<'_>, restored: Seq) -> String {
    let record = case.record(restored).copied();
    let names = case.names();
    match record {
        Some(Record {
            at,
            kind: Kind::Restored { node, as_of },
            cause: Some(_),
            ..
        }) => {
            tr!(
                "{replica} had crashed at {time}, and had last flushed its disk at {flush_time}",
                replica = names.node(node),
                time = moment(at),
                flush_time = moment(as_of)
            )
        }
        Some(Record {
            at,
            kind: Kind::Restored { node, as_of },
            ..
        }) => {
            let node = names.node(node);
            tr!(
                "{node}’s disk had been replaced at {time} by older data, of {data_time}",
                time = moment(at),
                data_time = moment(as_of)
            )
        }
        _ => String::new(),
    }
}

/// What a read returned for a key, including siblings: "100 (#1)", "100 (#1) and 200 (#2)".
pub(crate) fn all_shown(names: &Names, held: impl Iterator<Item = Held>) -> String {
    let all: Vec<String> = held.map(|held| shown(names, held)).collect();
    listed(&all)
}

/// A clause, and words that go on with it after a space.
pub(crate) fn continued(start: &str, rest: &str) -> String {
    tr!(context: "two parts of one clause", "{start} {rest}")
}

/// A clause, and words that begin with their own punctuation.
pub(crate) fn appended(clause: &str, rest: &str) -> String {
    tr!("{clause}{rest}")
}

/// Two clauses with a semicolon between them.
pub(crate) fn semicolon(first: &str, second: &str) -> String {
    tr!("{first}; {second}")
}

/// A clause and its cause.
pub(crate) fn with_cause(clause: &str, cause: &str) -> String {
    tr!("{clause}: {cause}")
}

/// The cause as the end of a sentence, with a colon before it. Empty if there is none.
pub(crate) fn cause_at_end(cause: Option<String>) -> String {
    cause.map_or_else(String::new, |cause| tr!(": {cause}"))
}

/// A clause as a sentence.
pub(crate) fn full_stop(clause: &str) -> String {
    tr!("{clause}.")
}

/// A clause with a comma at its end, which closes an insertion.
pub(crate) fn with_comma(clause: &str) -> String {
    tr!("{clause},")
}

/// A sentence that says when something happened.
pub(crate) fn happened_at(clause: &str, at: SimTime) -> String {
    tr!(context: "what happened, and when", "{clause} at {time}.", time = moment(at))
}

/// A sentence about the wrong clock that stamped a write.
pub(crate) fn wrong_clock(replica: &str, write: WriteId, by_us: i64) -> String {
    let duration = span(by_us.unsigned_abs());
    let behind_or_ahead = if by_us < 0 {
        tr!(context: "how wrong a clock is", "{duration} behind")
    } else {
        tr!(context: "how wrong a clock is", "{duration} ahead")
    };
    tr!(
        "The clock of {replica}, which stamped {write}, was {behind_or_ahead}.",
        write = chip(write)
    )
}

/// A function, as it is written in SQL.
pub fn call(function: Function) -> &'static str {
    match function {
        Function::Now => "NOW()",
        Function::Rand => "RAND()",
        Function::Uuid => "UUID()",
        Function::NextId => tr!("the next id"),
    }
}

/// The value in words, like [`Names::value`].
fn value(names: &Names, value: Value) -> impl Display {
    from_fn(move |f| match value {
        Value::Number(number) => write!(f, "{number}"),
        Value::Text(_) => f.write_str(&tr!("“{text}”", text = names.value(value))),
        other => f.write_str(&names.value(other)),
    })
}
