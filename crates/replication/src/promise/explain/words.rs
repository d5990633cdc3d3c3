//! Words for the sentences of violations.
//!
//! These functions return something that can be displayed, not a `String`: a run may have ten thousand
//! sentences.

use std::fmt::{Display, from_fn};

use crate::primitives::ids::{Change, Function, Held, KeyId, Value, WriteId};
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
    text::phrase::listed(items)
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
pub(crate) fn write(names: &Names, write: WriteId, key: KeyId, change: Change) -> impl Display {
    from_fn(move |f| {
        f.write_str(names.key(key))?;
        match change {
            Change::Set(new) => write!(f, " = {}", value(names, new))?,
            Change::Add(by) if by < 0 => write!(f, " − {}", by.unsigned_abs())?,
            Change::Add(by) => write!(f, " + {by}")?,
            Change::Insert(item) => write!(f, " + {}", names.items[usize::from(item.0)])?,
            Change::Remove(item) => write!(f, " − {}", names.items[usize::from(item.0)])?,
            Change::Call(function) => write!(f, " = {}", call(function))?,
        }
        write!(f, " ({})", chip(write))
    })
}

/// What a read showed: "100 (#1)", or "nothing".
pub(crate) fn shown(names: &Names, held: Held) -> impl Display {
    from_fn(move |f| match held.write {
        Some(write) if held.value != Value::Absent => {
            write!(f, "{} ({})", value(names, held.value), chip(write))
        }
        _ => write!(f, "{}", value(names, held.value)),
    })
}

/// A replaced disk, without a full stop: "A’s disk had been replaced at 5.000 s by older data, of 2.000 s".
/// Or a crash that lost what the disk had not flushed: "A had crashed at 5.000 s, and had last flushed its
/// disk at 4.000 s".
pub(crate) fn restored(case: &Case<'_>, restored: Seq) -> impl Display {
    let record = case.record(restored).copied();
    let names = case.names();
    from_fn(move |f| match record {
        Some(Record {
            at,
            kind: Kind::Restored { node, as_of },
            cause: Some(_),
            ..
        }) => {
            write!(
                f,
                "{} had crashed at {}, and had last flushed its disk at {}",
                names.node(node),
                moment(at),
                moment(as_of)
            )
        }
        Some(Record {
            at,
            kind: Kind::Restored { node, as_of },
            ..
        }) => {
            let node = names.node(node);
            write!(
                f,
                "{node}’s disk had been replaced at {} by older data, of {}",
                moment(at),
                moment(as_of)
            )
        }
        _ => Ok(()),
    })
}

/// What a read returned for a key, including siblings: "100 (#1)", "100 (#1) and 200 (#2)".
pub(crate) fn all_shown(names: &Names, held: impl Iterator<Item = Held>) -> String {
    let all: Vec<String> = held.map(|held| shown(names, held).to_string()).collect();
    listed(&all)
}

/// A function, as it is written in SQL.
pub fn call(function: Function) -> &'static str {
    match function {
        Function::Now => "NOW()",
        Function::Rand => "RAND()",
        Function::Uuid => "UUID()",
        Function::NextId => "the next id",
    }
}

/// The value in words, like [`Names::value`].
fn value(names: &Names, value: Value) -> impl Display {
    from_fn(move |f| match value {
        Value::Number(number) => write!(f, "{number}"),
        Value::Text(_) => write!(f, "“{}”", names.value(value)),
        other => f.write_str(&names.value(other)),
    })
}
