//! Resolves references to earlier writes, such as "x = 1" or "the delete", and lowers the lines about their delivery.
//!
//! A write is identified by the index of its event.
//! Its `change` is a pair of a kind and a value. The kind is "write" (null deletes the key), "add" (to a number), or "insert" or
//! "remove" (an item of a set).

use replication::primitives::ids::NodeId;
use serde_json::Value as Json;

use super::{Event, Operation, Program};
use crate::diagnostic::{Diagnostic, Span};
use crate::parse::{
    DeliveryOutcome, IdentList, Spanned, WriteKind, WriteReference, print_key, print_value,
};

impl Program {
    /// Lowers a line that says where a write arrives or is lost. Directly after its write, "x reaches Oslo" means
    /// the same as "reaching Oslo", so it is merged into that operation and gives no event.
    pub(super) fn lower_delivery(
        &mut self,
        reference: &WriteReference,
        outcome: DeliveryOutcome,
        named: Option<&IdentList>,
        span: Span,
    ) -> Result<Option<Event>, Diagnostic> {
        let write = self.resolve_write(reference, span)?;
        let replicas = match named {
            Some(named) => self.symbols.resolve_replicas(named)?,
            None => {
                let all = self.unnamed_replicas(write).into_iter();
                Spanned {
                    value: all.map(|value| Spanned { value, span }).collect(),
                    span,
                }
            }
        };
        let directly_follows_write = write + 1 == self.events.len();
        if let Event::Operation(Operation {
            reaching: reaching @ None,
            ..
        }) = &mut self.events[write].value
            && directly_follows_write
            && outcome == DeliveryOutcome::Arrives
        {
            *reaching = Some(replicas);
            return Ok(None);
        }
        for replica in &replicas.value {
            if let Some(earlier) = self.mention_of(write, replica.value) {
                let (line, name) = (earlier.span.line, self.symbols.replica_name(replica.value));
                return Err(replica.span.error(format!(
                    "line {line} says already whether this write reaches {name}"
                )));
            }
        }
        Ok(Some(Event::Delivery {
            write,
            outcome,
            replicas,
            applies_to_all: named.is_none(),
        }))
    }

    /// Returns the last write so far that matches a reference.
    fn resolve_write(&self, reference: &WriteReference, span: Span) -> Result<usize, Diagnostic> {
        let WriteReference {
            client,
            kind,
            key,
            value,
        } = reference;
        let key = key.as_ref().map(|key| self.symbols.resolve_key(key));
        let client = client
            .as_ref()
            .map(|name| self.symbols.resolve_client(name));
        let (key, client) = (key.transpose()?, client.transpose()?);
        let value = value.as_ref().map(|value| self.resolve_expression(value));
        let matches_reference = |operation: &Operation| {
            let change = operation.change.as_ref();
            let is_kind = change.is_some_and(|(field, value)| match (kind, *field) {
                (WriteKind::Any, _)
                | (WriteKind::Add, "insert")
                | (WriteKind::Remove, "remove") => true,
                (WriteKind::Delete, "write") => value.is_null(),
                // A subtraction is the addition of a negative number.
                (WriteKind::Add, "add") => value.as_i64() >= Some(0),
                (WriteKind::Remove, "add") => value.as_i64() < Some(0),
                _ => false,
            });
            is_kind && client.is_none_or(|client| operation.op.client == client)
        };
        let found = self.last_matching_write(
            self.events.len(),
            key.as_deref(),
            value.as_ref(),
            &matches_reference,
        );
        found.ok_or_else(|| span.error("no line above this one makes this write"))
    }

    /// The last write before an event that has this key and this value. In "x = 1", the value may also be what a write
    /// adds or removes.
    pub fn last_write_before(
        &self,
        event: usize,
        key: Option<&str>,
        value: Option<&Json>,
    ) -> Option<usize> {
        self.last_matching_write(event, key, value, &|_| true)
    }

    fn last_matching_write(
        &self,
        event: usize,
        key: Option<&str>,
        value: Option<&Json>,
        matches_reference: &dyn Fn(&Operation) -> bool,
    ) -> Option<usize> {
        let last_where = |matches_change: &dyn Fn(&str, &Json) -> bool| {
            (0..event).rfind(|event| {
                self.operation(*event).is_some_and(|operation| {
                    let change = operation.change.as_ref();
                    change.is_some_and(|(field, value)| matches_change(field, value))
                        && key.is_none_or(|key| operation.keys[0] == key)
                        && matches_reference(operation)
                })
            })
        };
        let Some(value) = value else {
            return last_where(&|_, _| true);
        };
        // Prefer a plain write of exactly this value. Otherwise take any kind of change with this value, ignoring letter case.
        let lowercase = |value: &Json| value.to_string().to_lowercase();
        last_where(&|field, written| field == "write" && value == written)
            .or_else(|| last_where(&|_, written| lowercase(value) == lowercase(written)))
    }

    /// Decides an ambiguous value: "x-1" is a formula if the key x holds numbers, and otherwise a string.
    /// The parser gives both readings in one object: `{ "text": "x-1", "saw": "x", "plus": -1 }`. `saw` is the formula's key.
    pub(super) fn resolve_expression(&self, value: &Json) -> Json {
        let Some(text) = value.get("text") else {
            return value.clone();
        };
        let operand_key = value["saw"]
            .as_str()
            .and_then(|key| super::symbols::find_name(&self.symbols.keys, key));
        let is_numeric = operand_key.is_some_and(|key| {
            let key = &self.symbols.keys[key];
            let mut changes = self
                .operations()
                .filter(|operation| operation.keys[0] == *key)
                .filter_map(|operation| operation.change.as_ref());
            self.document["start"][key].is_number()
                || changes.any(|(_, operand)| operand.is_number() || operand.is_object())
        });
        // A hyphen is common in strings, but a plus or times sign after the name of a key always means a formula.
        let has_operator = operand_key.is_some()
            && text
                .as_str()
                .is_some_and(|text| text.contains(['+', '*', '×']));
        let mut formula = value.clone();
        formula.as_object_mut().map(|fields| fields.remove("text"));
        if is_numeric || has_operator {
            formula
        } else {
            text.clone()
        }
    }

    /// Prints a reference to a write, such as "x = 1", for a new line before `event`. Returns `None` if that
    /// reference would resolve to another write.
    pub fn print_write_reference(&self, write: usize, event: usize) -> Option<String> {
        let operation = self.operation(write)?;
        let (key, (_, value)) = (&operation.keys[0], operation.change.as_ref()?);
        let is_unambiguous = self.last_write_before(event, Some(key), Some(value)) == Some(write);
        is_unambiguous.then(|| format!("{} = {}", print_key(key), print_value(value)))
    }

    /// The replicas for which no line says whether a write reaches them.
    pub fn unnamed_replicas(&self, write: usize) -> Vec<NodeId> {
        let all = (0..self.symbols.replicas.len() as u8).map(NodeId);
        Vec::from_iter(all.filter(|replica| self.mention_of(write, *replica).is_none()))
    }

    /// The first place in the text that says whether a write reaches a replica.
    fn mention_of(&self, write: usize, replica: NodeId) -> Option<&Spanned<NodeId>> {
        let deliveries = self.events.iter().filter_map(|event| match &event.value {
            Event::Delivery {
                write: delivered,
                replicas,
                ..
            } if *delivered == write => Some(replicas),
            _ => None,
        });
        let lists = self.reaching(write).into_iter().chain(deliveries);
        lists
            .flat_map(|list| &list.value)
            .find(|named| named.value == replica)
    }
}
