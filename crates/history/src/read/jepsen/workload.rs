//! Splits an operation of Jepsen into what it does to each key. Registers, locks and appends are judged, and other workloads
//! are refused.
//! An event has a function `f` and a `value`, as text in EDN or JSON. The shapes of the value:
//!
//! ```text
//! :write 1     :cas [old new]        one register
//! :write [k 1] :cas [k [old new]]    keyed: Jepsen's `independent` tests put the key first
//! :txn [[:r k nil] [:r j nil]]       a transaction: a list of steps [f key value]
//! ```
//!
//! `exactly` gives the items of a list if it has exactly as many as asked for. `term` strips the colon or the quotes from a word.

use super::events::{Event, Function, term, word};
use super::values::{exactly, is_nil, items};
use crate::read::error::{NOTHING, ParseError, WORKLOAD, error_at};
use crate::read::prefix;
use crate::read::scan::{Notation, Scanner};

/// What an operation does to one key.
#[derive(Clone, Copy)]
pub(super) struct Part<'a> {
    pub(super) function: Function,
    /// The two parts of the key: the key of an `independent` test, and the key within a transaction. Either may be "".
    pub(super) key: [&'a str; 2],
    /// `[value, ""]`, or `[old, new]` for a `cas`.
    pub(super) values: [&'a str; 2],
}

/// A callback for a part of an operation.
type OnPart<'a, 'b> = dyn FnMut(Part<'a>) -> Result<(), ParseError> + 'b;

/// Whether this event shows that each value is a pair of a key and a value, as Jepsen's `independent` writes them.
fn is_keyed(event: &Event, notation: Notation) -> bool {
    let pair = if event.key.is_empty() {
        exactly(event.value, notation)
    } else {
        None
    };
    let Some([_, value]) = pair else {
        // A `cas` may also be flat: `[key old new]`.
        let is_cas = Function::named(event.f) == Some(Function::Cas);
        return is_cas && exactly::<3>(event.value, notation).is_some();
    };
    match Function::named(event.f) {
        Some(Function::Cas) => exactly::<2>(value, notation).is_some(),
        Some(Function::Read | Function::Write | Function::Append) => {
            transaction(event, notation).is_none()
        }
        _ => false,
    }
}

/// Detects whether a history's values are pairs of a key and a value. A list of two items looks like such a pair, so the first
/// append decides, if there is one.
#[derive(Default)]
pub(super) struct KeyDetector {
    /// Whether any event so far looks keyed.
    by_any: bool,
    /// Whether the first append looks keyed.
    by_append: Option<bool>,
}

impl KeyDetector {
    pub(super) fn observe(&mut self, event: &Event, notation: Notation) {
        if Function::named(event.f) == Some(Function::Append) {
            self.by_append
                .get_or_insert_with(|| is_keyed(event, notation));
        }
        self.by_any = self.by_any || is_keyed(event, notation);
    }

    pub(super) fn has_keys(&self) -> bool {
        self.by_append.unwrap_or(self.by_any)
    }
}

/// Calls `on_part` with each of the parts of an operation. Only a transaction has several.
pub(super) fn parts<'a>(
    event: &Event<'a>,
    notation: Notation,
    is_keyed: bool,
    on_part: &mut OnPart<'a, '_>,
) -> Result<(), ParseError> {
    if let Some((key, steps)) = transaction(event, notation) {
        return parts_of_transaction(event, key, steps, notation, on_part);
    }
    let refuse =
        |allowed: &str| error_at(event.line as usize, "value", shown(event.value), allowed);
    let function = match Function::named(event.f) {
        Some(function) => function,
        None if is_nil(event.f) => {
            let allowed = "the name of the operation, such as :read";
            return Err(error_at(
                event.line as usize,
                "f",
                NOTHING.to_owned(),
                allowed,
            ));
        }
        None if term(event.f) == "txn" => {
            return Err(unsupported(
                event,
                &format!("has the transaction {}", shown(event.value)),
            ));
        }
        None => return Err(other_function(event, event.f)),
    };
    let mut part = Part {
        function,
        key: [event.key, ""],
        values: [event.value, ""],
    };
    if is_keyed && event.key.is_empty() {
        // Some tests write the key, the old value and the new one side by side.
        let flat = (function == Function::Cas).then(|| exactly(event.value, notation));
        if let Some([key, from, to]) = flat.flatten() {
            (part.key[0], part.values) = (key, [from, to]);
            return on_part(part);
        }
        match exactly(event.value, notation) {
            Some(pair) => [part.key[0], part.values[0]] = pair,
            None if function == Function::Read && items(event.value, notation).is_some() => {
                // The read returned a whole collection, which is another workload.
                return Err(collection(event));
            }
            None => return Err(refuse("a key and a value")),
        }
    }
    if function == Function::Cas {
        let both = exactly(part.values[0], notation);
        part.values = both.ok_or_else(|| refuse("two values: the old one and the new one"))?;
    }
    on_part(part)
}

/// The `independent` key and the steps of a transaction; `None` if the operation is none. Some tests call their transactions
/// `:read` and `:write`, and some don't call them anything.
fn transaction<'a>(event: &Event<'a>, notation: Notation) -> Option<(&'a str, Scanner<'a>)> {
    let steps = |value: &'a str| {
        let steps = items(value, notation)?;
        // Under the name `txn`, or none, any list of lists counts. Otherwise the first item must look like `[f key value]`.
        let is_txn = term(event.f) == "txn" || is_nil(event.f);
        let is_step = |step: &str| {
            let f = items(step, notation).and_then(|mut step| step.next());
            f.is_some_and(|f| {
                is_txn || (Function::named(f).is_some() && exactly::<3>(step, notation).is_some())
            })
        };
        let first = steps.clone().next();
        first.map_or(is_txn, is_step).then_some(steps)
    };
    // A quick exit: a value without a nested list has no steps. It can only be an empty `txn`.
    let inner = event.value.get(1..)?;
    if !inner.bytes().any(|byte| matches!(byte, b'[' | b'(')) && term(event.f) != "txn" {
        return None;
    }
    // The value is either the steps, with no key, or `[key steps]`.
    steps(event.value).map(|steps| ("", steps)).or_else(|| {
        let [key, value] = exactly(event.value, notation)?;
        Some((key, steps(value)?))
    })
}

fn parts_of_transaction<'a>(
    event: &Event<'a>,
    key: &'a str,
    steps: Scanner<'a>,
    notation: Notation,
    on_part: &mut OnPart<'a, '_>,
) -> Result<(), ParseError> {
    let mut before = None;
    for step in steps {
        let Some([f, inner, value]) = exactly(step, notation) else {
            return Err(unsupported(event, &format!("has the step {}", shown(step))));
        };
        let function = Function::named(f).filter(|function| {
            matches!(
                function,
                Function::Read | Function::Write | Function::Append
            )
        });
        let function = function.ok_or_else(|| other_function(event, f))?;
        match (before.replace(function), function) {
            (None, _) | (Some(Function::Read), Function::Read) => {}
            (Some(Function::Write | Function::Append), Function::Write | Function::Append) => {
                return Err(unsupported(event, "has a transaction with several writes"));
            }
            _ => {
                return Err(unsupported(
                    event,
                    "has a transaction that both reads and writes",
                ));
            }
        }
        on_part(Part {
            function,
            key: [key, inner],
            values: [value, ""],
        })?;
    }
    Ok(())
}

fn other_function(event: &Event, f: &str) -> ParseError {
    unsupported(event, &format!("has the operation :{}", shown(word(f))))
}

/// The error for an operation whose value is a list, a set or a map.
pub(super) fn collection(event: &Event) -> ParseError {
    unsupported(
        event,
        &format!("reads or writes the collection {}", shown(event.value)),
    )
}

fn unsupported(event: &Event, what: &str) -> ParseError {
    let allowed = "registers and locks: :read, :write, :append, :cas, :acquire, :release, and a :txn with one write or only reads";
    error_at(event.line as usize, WORKLOAD, format!("it {what}"), allowed)
}

/// The beginning of a value, for a message.
pub(super) fn shown(value: &str) -> String {
    match prefix(value, 40) {
        "" => "nil".to_owned(),
        whole if whole == value => whole.to_owned(),
        first => [first, "…"].concat(),
    }
}
