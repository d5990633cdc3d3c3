//! Text fragments for the sentences of violations: writes, values, times, and the punctuation that joins clauses.
//!
//! `tr!` translates and formats. Text that needs no translation is returned as `impl Display`, not as a `String`, because a
//! run may have ten thousand sentences.
//! A `Held` is a value with the write that made it. `Names` has the scenario's names for keys, clients and replicas.

use std::fmt::{Display, from_fn};

use text::language::tr_name;
use text::tr;

use crate::primitives::ids::{Change, Function, Held, KeyId, NodeId, Value, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::explain::context::{ClockSkew, Context};
use crate::scenario::Names;
use crate::trace::{Kind, Record, Seq};

/// A duration: "256 ms", "1.446 s".
pub(crate) fn duration(us: u64) -> impl Display {
    text::time::timestamp(us)
}

/// "A", "A and B", "A, B and C".
pub(crate) fn listed<T: AsRef<str>>(items: &[T]) -> String {
    text::language::listed(items)
}

/// A point in time, as the duration since the start of the run.
pub(crate) fn time(at: SimTime) -> impl Display {
    duration(at.0)
}

/// The number of a write: "#2".
pub(crate) fn write_label(write: WriteId) -> impl Display {
    from_fn(move |f| write!(f, "#{}", write.0))
}

/// A write: "balance = 40 (#2)", "balance + 5 (#3)".
pub(crate) fn write(names: &Names, write: WriteId, key: KeyId, change: Change) -> String {
    let (key, number) = (names.key(key), write_label(write));
    let set = |value: &dyn Display| tr!("{key} = {value} ({number})");
    let plus = |value: &dyn Display| tr!("{key} + {value} ({number})");
    let minus = |value: &dyn Display| tr!("{key} − {value} ({number})");
    match change {
        Change::Set(new) => set(&value(names, new)),
        Change::Add(amount) if amount < 0 => minus(&amount.unsigned_abs()),
        Change::Add(amount) => plus(&amount),
        Change::Insert(item) => plus(&tr_name(&names.items[usize::from(item.0)])),
        Change::Remove(item) => minus(&tr_name(&names.items[usize::from(item.0)])),
        Change::Call(function) => set(&call(function)),
    }
}

impl Context<'_> {
    /// Describes a write as [`write()`] does. If the trace lacks its invocation, only by its number.
    pub(crate) fn describe_write(&self, write: WriteId, invoked: Seq) -> String {
        match self.invoked_write(invoked) {
            Some((write, key, change)) => self::write(self.names(), write, key, change),
            None => write_label(write).to_string(),
        }
    }
}

/// What a read showed: "100 (#1)", or "nothing".
pub(crate) fn held_value(names: &Names, held: Held) -> String {
    let value = value(names, held.value);
    match held.write {
        Some(write) if held.value != Value::Absent => {
            tr!("{value} ({number})", number = write_label(write))
        }
        _ => value.to_string(),
    }
}

/// What a read showed of a key, and which replica had answered: "balance = 20 (#2), from F1".
pub(crate) fn value_from_replica(names: &Names, key: KeyId, held: Held, from: NodeId) -> String {
    tr!(
        "{key} = {value}, from {replica}",
        key = names.key(key),
        value = held_value(names, held),
        replica = names.node(from)
    )
}

/// A replaced disk, without a full stop: "A’s disk had been replaced at 5.000 s by older data, of 2.000 s".
/// Or a crash that lost what the disk had not flushed: "A had crashed at 5.000 s, and had last flushed its
/// disk at 4.000 s".
pub(crate) fn restored_disk(ctx: &Context<'_>, restored: Seq) -> String {
    let record = ctx.record(restored).copied();
    let names = ctx.names();
    // A `Restored` record has a cause only if a crash lost the unflushed writes.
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
                time = time(at),
                flush_time = time(as_of)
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
                time = time(at),
                data_time = time(as_of)
            )
        }
        _ => String::new(),
    }
}

/// What a read returned for a key, including siblings: "100 (#1)", "100 (#1) and 200 (#2)".
pub(crate) fn held_values(names: &Names, held: impl Iterator<Item = Held>) -> String {
    let values: Vec<String> = held.map(|held| held_value(names, held)).collect();
    listed(&values)
}

/// Joins two parts of a clause with a space.
pub(crate) fn continued(start: &str, rest: &str) -> String {
    tr!(context: "two parts of one clause", "{start} {rest}")
}

/// Appends text that begins with its own punctuation.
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

/// The cause with a colon before it, to end a sentence. Empty if there is none.
pub(crate) fn cause_at_end(cause: Option<String>) -> String {
    cause.map_or_else(String::new, |cause| tr!(": {cause}"))
}

/// Turns a clause into a sentence.
pub(crate) fn full_stop(clause: &str) -> String {
    tr!("{clause}.")
}

/// A clause with a comma at its end, which closes an insertion.
pub(crate) fn with_comma(clause: &str) -> String {
    tr!("{clause},")
}

/// A sentence that says when something happened.
pub(crate) fn happened_at(clause: &str, at: SimTime) -> String {
    tr!(context: "what happened, and when", "{clause} at {time}.", time = time(at))
}

/// A sentence about the wrong clock that stamped a write.
pub(crate) fn wrong_clock(names: &Names, write: WriteId, skew: ClockSkew) -> String {
    let (replica, by_us) = (names.node(skew.node), skew.by_us);
    let duration = self::duration(by_us.unsigned_abs());
    let behind_or_ahead = if by_us < 0 {
        tr!(context: "how wrong a clock is", "{duration} behind")
    } else {
        tr!(context: "how wrong a clock is", "{duration} ahead")
    };
    tr!(
        "The clock of {replica}, which stamped {write}, was {behind_or_ahead}.",
        write = write_label(write)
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

/// Formats a value, like [`Names::value`].
fn value(names: &Names, value: Value) -> impl Display {
    from_fn(move |f| match value {
        Value::Number(number) => write!(f, "{number}"),
        Value::Text(_) => f.write_str(&tr!("“{text}”", text = names.value(value))),
        other => f.write_str(&names.value(other)),
    })
}
