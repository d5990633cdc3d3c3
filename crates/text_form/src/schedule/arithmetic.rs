//! Finds formulas and increments that overflow, or that compute with something other than a number.
//!
//! A *formula* such as "y = x * 2 + 1" computes with the value of x that its client has last read. In JSON, it is
//! `{ "saw": "x", "times": 2, "plus": 1 }`. An `event` is an index into the events of the text.

use replication::primitives::ids::Value;
use replication::trace::Kind;

use super::verify::Verifier;
use crate::diagnostic::Diagnostic;
use crate::parse::print_value;
use crate::resolve::client_step;

impl Verifier<'_> {
    /// The first event whose result overflows. The simulator saturates, which is never what the author means.
    pub fn overflow(&self) -> Option<usize> {
        let (keys, document) = (&self.program.symbols.keys, &self.program.document);
        let initial = |key: &String| document["start"][key].as_i64().unwrap_or(0);
        // The value of each key, as if the writes took effect in the order of the text.
        let mut totals = Vec::from_iter(keys.iter().map(initial));
        for event in 0..self.program.events.len() {
            let Some((field, value)) = self.program.change(event) else {
                continue;
            };
            let key = &self.program.operation(event)?.keys[0];
            let total = &mut totals[keys.iter().position(|known| known == key)?];
            let number = value.as_i64().unwrap_or(0);
            let result = match self.operand(event) {
                // A formula: operand * times + plus.
                Some(Value::Number(seen)) => {
                    let product = seen.checked_mul(value["times"].as_i64().unwrap_or(1));
                    product.and_then(|product| {
                        product.checked_add(value["plus"].as_i64().unwrap_or(0))
                    })
                }
                _ if *field == "add" => total.checked_add(number),
                _ => Some(number),
            };
            match result {
                Some(result) => *total = result,
                None => return Some(event),
            }
        }
        None
    }

    /// A warning if this event computes with a string or a set.
    pub fn non_numeric_operand(&self, event: usize) -> Option<Diagnostic> {
        let seen = self
            .operand(event)
            .filter(|seen| matches!(seen, Value::Text(_) | Value::Set(_)))?;
        let seen = print_value(&self.to_json(seen));
        Some(self.program.events[event].span.error(format!(
            "this computes with {seen}, which is not a whole number, and so counts as 0"
        )))
    }

    /// What the client has last read of the key in its formula, if this event has one.
    fn operand(&self, event: usize) -> Option<Value> {
        let write_op = self.program.operation(event)?.op;
        let step = client_step(&self.program.document, write_op);
        // The step is like `{ "write": { "y": { "saw": "x", "plus": 1 } } }`.
        let formula = step["write"].as_object()?.values().next()?;
        let operand_key = self.key_id(formula["saw"].as_str()?);
        let mut records = self.trace.records.iter().rev();
        records.find_map(|record| match record.kind {
            // A `Saw` record is the result of a read. `op.number` counts the operations of one client.
            Kind::Saw { op, key, held, .. }
                if op.client == write_op.client
                    && op.number < write_op.number
                    && key == operand_key =>
            {
                Some(held.value)
            }
            _ => None,
        })
    }
}
