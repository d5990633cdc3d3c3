//! Warns about a write whose result overflows an `i64`. The engine saturates such results, because nothing in a run may fail.
//!
//! A write can overflow by an `add`, or by a *formula*, which computes the value from what the client has last read of a source
//! key.

use std::sync::Arc;

use super::lints::{Origin, acts};
use super::{Warning, WarningKind};
use crate::primitives::ids::{Change, Value};
use crate::run;
use crate::scenario::{ClientOperation, Scenario};
use crate::trace::{Action, Kind};

/// The first write whose result overflows in the run with this seed, within `events_max` events.
pub(super) fn first_overflow(scenario: &Scenario, seed: u64, events_max: u32) -> Option<Warning> {
    if !may_overflow(scenario) {
        return None;
    }
    let mut run = run::open(Arc::new(scenario.clone()), seed);
    // Simulates up to this many events.
    run.look_ahead(events_max);
    let keys = &scenario.names.keys;
    let initial_value = |key: &String| scenario.document["start"][key].as_i64().unwrap_or(0);
    // By key, the result of all writes so far.
    let mut totals = Vec::from_iter(keys.iter().map(initial_value));
    // By client and key.
    let mut last_read = vec![vec![Value::Absent; keys.len()]; scenario.clients.len()];
    for record in run.records() {
        match record.kind {
            Kind::Saw { op, key, held, .. } => {
                last_read[usize::from(op.client.0)][usize::from(key.0)] = held.value;
            }
            Kind::Invoked {
                op,
                action: Action::Write { key, change, .. },
            } => {
                let (client, total) = (usize::from(op.client.0), &mut totals[usize::from(key.0)]);
                let formula_overflows = scenario.formula(op).is_some_and(|formula| {
                    formula.overflows(last_read[client][usize::from(formula.source.0)])
                });
                // `None` is an overflow. A value that is no number counts as 0.
                let result = match change {
                    _ if formula_overflows => None,
                    Change::Add(by) => total.checked_add(by),
                    Change::Set(Value::Number(number)) => Some(number),
                    _ => Some(0),
                };
                if let Some(result) = result {
                    *total = result;
                    continue;
                }
                // The warning points to the step that made the write, or to the client if the write is none of its steps.
                let step = op.number as usize;
                let pointer = if step < scenario.steps_of(op.client).len() {
                    Origin::Step { client, step }.to_string()
                } else {
                    format!("/clients/{client}")
                };
                let message = format!(
                    "The result of a write to {:?} overflows: a number is from {} to {}. The run goes on with the nearest of these.",
                    scenario.names.key(key),
                    i64::MIN,
                    i64::MAX
                );
                return Some(Warning::new(WarningKind::Overflow, pointer, message));
            }
            _ => {}
        }
    }
    None
}

/// Whether an overflow is possible. Without a formula or a huge `add`, no run has enough operations for one. So most scenarios
/// need no run for this warning.
fn may_overflow(scenario: &Scenario) -> bool {
    let is_huge_add = |operation| matches!(operation, ClientOperation::Write(_, Change::Add(by)) if i32::try_from(by).is_err());
    scenario.step_ops().any(|op| scenario.formula(op).is_some())
        || acts(scenario).any(|(_, act)| is_huge_add(act.operation))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_write_that_overflows_is_named() {
        for (times, add, step) in [
            (9999, 0, Some(1)),
            (-9999, 0, Some(1)),
            (1024, 1023, None),
            (1024, 1024, Some(2)),
        ] {
            let does = json!([{ "read": ["x"] }, { "write": { "x": { "saw": "x", "times": times } } }, { "add": { "x": add } }]);
            let document = json!({
                "version": 1, "title": "Sum", "protocol": { "kind": "single_leader" },
                "start": { "x": (1_u64 << 53) - 1 }, "clients": [{ "name": "Alice", "does": does }],
            });
            let warning = first_overflow(&Scenario::from_document(document).unwrap(), 1, u32::MAX);
            let pointer = step.map(|step| format!("/clients/0/does/{step}"));
            assert_eq!(
                warning.map(|warning| warning.pointer),
                pointer,
                "{times}, {add}"
            );
        }
    }
}
