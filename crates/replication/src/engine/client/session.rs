//! A client's session state: what it learns from the results of its reads and writes.
//!
//! The state has the values that the client expects, its session tokens (the latest log position that it has seen, by partition),
//! and its causal contexts (a version vector of what it has seen, by key). Later requests carry a token or a context.
//! A `Held` is a value with its version. *Siblings* are concurrent values of one key. A *dot* names a write by its node and that
//! node's counter.

use super::{Client, ClientCtx, ClientEffect};
use crate::primitives::ids::{Held, KeyId, OpId, PartitionId, Position, Value, Version};
use crate::protocol::ReadItems;
use crate::scenario::Token;
use crate::trace::{Action, Kind};

impl Client {
    /// Updates the session with what a read returned, and records it in the trace. Siblings of a key are adjacent in `items`.
    pub(super) fn observe_read(&mut self, op: OpId, items: &ReadItems, ctx: &mut ClientCtx<'_>) {
        let mut previous_key = None;
        for (key, from, held) in items.iter().copied() {
            let expected = &mut self.expected_values[usize::from(key.0)];
            if previous_key == Some(key) {
                self.siblings.push((key, held));
                *expected = expected.merged_with(held.value);
            } else {
                self.siblings.retain(|(sibling_key, _)| *sibling_key != key);
                self.last_read[usize::from(key.0)] = held;
                *expected = held.value;
            }
            previous_key = Some(key);
            if let Some(version) = held.version {
                self.observe_version(key, version, ctx);
            }
            ctx.effects.push(ClientEffect::Note(Kind::Saw {
                op,
                key,
                from,
                held,
            }));
        }
    }

    /// Updates the session with the acknowledgement of the pending write, and with the values that came with it.
    pub(super) fn observe_ack(&mut self, version: Version, returned: &[Held], ctx: &ClientCtx<'_>) {
        let Some(pending) = &self.pending else { return };
        debug_assert!(
            matches!(pending.action, Action::Write { .. }),
            "only a write is done"
        );
        let Action::Write { key, change, .. } = pending.action else {
            return;
        };
        // A retry with the same idempotency key is the same write, so the client counts it once.
        let idempotency_key = pending.act.idempotency_key;
        let is_retry = idempotency_key.is_some_and(|id| self.acknowledged_keys.contains(&id));
        if !is_retry {
            let expected = &mut self.expected_values[usize::from(key.0)];
            *expected = change.applied_to(*expected);
        }
        self.acknowledged_keys.extend(idempotency_key);
        if !self.would_cover_unseen_writes(key, version) {
            self.observe_version(key, version, ctx);
        }
        // The next write to the key builds on the returned values, and replaces them.
        for held in returned {
            let expected = &mut self.expected_values[usize::from(key.0)];
            *expected = expected.merged_with(held.value);
            if let Some(version) = held.version {
                self.observe_version(key, version, ctx);
            }
        }
        self.last_write_at = Some(ctx.now);
    }

    /// Whether adding the client's own write to its context would wrongly claim that it has seen earlier writes at the same node.
    /// A version vector has one counter for each node, so it can't skip them. The client must first get them with an acknowledgement
    /// or a read.
    fn would_cover_unseen_writes(&self, key: KeyId, version: Version) -> bool {
        let Version::Dotted { dot, .. } = version else {
            return false;
        };
        !self.contexts[usize::from(key.0)].covers_before(dot)
    }

    /// Adds a version that the client has written or read to its token or its context.
    fn observe_version(&mut self, key: KeyId, version: Version, ctx: &ClientCtx<'_>) {
        match version {
            Version::Log(position) => {
                let partition = ctx.scenario.partition_of(key);
                self.advance_token(partition, position, ctx.settings.token);
            }
            Version::Dotted { dot, seen } => {
                let context = &mut self.contexts[usize::from(key.0)];
                context.join(&seen);
                context.cover(dot);
            }
            Version::Stamp { .. } | Version::Revision { .. } => {}
        }
    }

    /// Moves a partition's token forward to `position`. A token never goes back.
    pub(super) fn advance_token(
        &mut self,
        partition: PartitionId,
        position: Position,
        kind: Token,
    ) {
        let token = &mut self.tokens[usize::from(partition.0)];
        let is_newer = match kind {
            // Compares the epoch first, then the index.
            Token::Entry => position > *token,
            Token::Position => position.index > token.index,
        };
        if is_newer {
            *token = position;
        }
    }

    /// What the last read of a key returned, with its siblings merged into one value.
    pub(super) fn last_read_value(&self, key: KeyId) -> Value {
        let first = self.last_read[usize::from(key.0)].value;
        let siblings = self.siblings.iter().filter(|(other, _)| *other == key);
        siblings.fold(first, |value, (_, held)| value.merged_with(held.value))
    }
}
