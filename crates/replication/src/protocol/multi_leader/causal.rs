//! Causal delivery: a replica holds a write back until it has everything that the write depends on.
//!
//! Each replica has a vector clock: for each leader, how many of its writes the replica has. A leader stamps a write with
//! its clock, and other replicas hold the write back until their own clock has reached that stamp (Birman, Schiper and
//! Stephenson, 1991). The stamp is the update's `seen`. So each log has causes before their effects.
//!
//! A client sends along the writes that it has seen since its last write, and that write, as in COPS (Lloyd et al., 2011). The
//! leader parks the new write until it has those too.
//!
//! What is held back is only in memory, and is not acknowledged. After a crash, it is sent again.
//!
//! A *dot* is a leader's id and a counter, and identifies one write. A `Held` is a value with its version and its write.

use std::sync::Arc;

use super::disk::PendingReply;
use super::wire::{Batch, Update};
use super::{MultiLeader, Timer};
use crate::facts::get_or_grow;
use crate::primitives::ids::{Change, Dot, Held, KeyId, NodeId, OpId, Vector, Version, WriteId};
use crate::primitives::rng::Topic;
use crate::protocol::{Ctx, RequestOptions};
use crate::trace::DetailKind;

/// A replica's vector clock, and the writes that wait for it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct CausalDelivery {
    /// Counts the accepted updates. Some may still be on their way to the disk.
    pub clock: Vector,
    /// Counts the updates on disk.
    on_disk: Vector,
    /// The ids of the writes on disk, as a bit set.
    writes: Vec<u64>,
    /// Updates whose dependencies are missing, each with its sender and the topic that identifies its message.
    held_back: Vec<(Arc<Update>, NodeId, Topic)>,
    /// Clients' writes whose dependencies are not on disk yet.
    parked: Vec<ClientWrite>,
}

/// A write that a client asks for.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ClientWrite {
    pub op: OpId,
    pub write: WriteId,
    pub key: KeyId,
    pub change: Change,
    /// The client's options for this request.
    pub terms: RequestOptions,
    /// The values that the write depends on.
    pub past: Vec<(KeyId, Held)>,
}

/// The dot of the next update of `origin`, whose vector clock is `clock`.
pub(super) fn next_dot(origin: NodeId, clock: &Vector) -> Dot {
    Dot {
        node: origin,
        counter: clock.0[usize::from(origin.0)].saturating_add(1),
    }
}

/// The vector clock of an update, including the update's own dot.
fn stamp(update: &Update) -> Vector {
    let mut stamp = update.seen;
    stamp.cover(next_dot(update.stream.origin, &update.seen));
    stamp
}

/// A write's position in a bit set: the index of a word, and a mask.
fn bit_of(WriteId(write): WriteId) -> (usize, u64) {
    ((write / u64::BITS) as usize, 1 << (write % u64::BITS))
}

impl CausalDelivery {
    /// The state of a replica that starts with this log.
    pub fn from_log(log: &[Arc<Update>]) -> Self {
        let mut causal = CausalDelivery::default();
        log.iter().for_each(|update| causal.count_on_disk(update));
        causal.clock = causal.on_disk;
        causal
    }

    /// Advances the clock for an accepted update.
    pub fn count(&mut self, update: &Update) {
        self.clock.join(&stamp(update));
    }

    /// Records that an update is on the disk of `node`. Returns the detail for the trace.
    pub fn on_persisted(&mut self, node: NodeId, update: &Update) -> DetailKind {
        debug_assert!(
            self.on_disk.covers_all(&update.seen),
            "causes are on the disk before their effects"
        );
        self.count_on_disk(update);
        DetailKind::Clocked {
            node,
            write: update.write,
            stamp: stamp(update),
            clock: self.on_disk,
        }
    }

    /// Drops a parked write whose client no longer waits.
    pub fn give_up(&mut self, op: OpId) {
        self.parked.retain(|parked| parked.op != op);
    }

    /// The writes that wait here, oldest first.
    pub fn waiting(&self) -> impl Iterator<Item = (OpId, WriteId)> {
        let updates = self
            .held_back
            .iter()
            .map(|(update, ..)| (update.op, update.write));
        updates.chain(self.parked.iter().map(|parked| (parked.op, parked.write)))
    }

    fn count_on_disk(&mut self, update: &Update) {
        self.on_disk.join(&stamp(update));
        let (word, bit) = bit_of(update.write);
        *get_or_grow(&mut self.writes, word) |= bit;
    }

    fn has(&self, write: WriteId) -> bool {
        let (word, bit) = bit_of(write);
        self.writes.get(word).is_some_and(|bits| bits & bit != 0)
    }
}

impl MultiLeader {
    /// Executes a client's write, or parks it until its dependencies are on disk.
    pub(super) fn write_or_park(&mut self, request: ClientWrite, ctx: &mut Ctx<'_, Self>) {
        match (self.missing_dependency(&request.past), &mut self.causal) {
            (Some(awaited), Some(causal)) => {
                self.details.push(DetailKind::WriteParked {
                    node: self.id,
                    write: request.write,
                    awaited,
                });
                // Under causal delivery, this timer limits how long a write stays parked.
                ctx.set_timer(Timer::Certify(request.op), ctx.settings.client_timeout_us);
                causal.parked.push(request);
            }
            _ => self.write(&request, ctx),
        }
    }

    /// Executes the parked writes whose dependencies have arrived.
    pub(super) fn resume_parked_writes(&mut self, ctx: &mut Ctx<'_, Self>) {
        let parked = self
            .causal
            .as_mut()
            .map(|causal| std::mem::take(&mut causal.parked));
        for request in parked.unwrap_or_default() {
            if self.missing_dependency(&request.past).is_none() {
                ctx.cancel_timer(Timer::Certify(request.op));
                self.write_or_park(request, ctx);
            } else if let Some(causal) = &mut self.causal {
                causal.parked.push(request);
            }
        }
    }

    /// The first dependency in `past` that is not on disk.
    fn missing_dependency(&self, past: &[(KeyId, Held)]) -> Option<WriteId> {
        let causal = self.causal.as_ref()?;
        past.iter().find_map(|(key, held)| {
            // A version that covers its own dot is a merge of many writes, and all of them must have been applied.
            let has_merged_writes = match held.version {
                Some(Version::Dotted { dot, seen }) if seen.covers(dot) => self.store.keys
                    [usize::from(key.0)]
                .applied
                .covers_all(&seen),
                _ => true,
            };
            held.write
                .filter(|write| !causal.has(*write) || !has_merged_writes)
        })
    }

    /// Returns the updates that can be accepted now, and holds back the other new ones.
    pub(super) fn accept_or_hold_back(
        &mut self,
        from: NodeId,
        topic: Topic,
        updates: Batch,
    ) -> Batch {
        let Some(causal) = &mut self.causal else {
            return updates;
        };
        let mut accepted = Batch::new();
        for update in updates {
            if causal.clock.covers_all(&update.seen) && self.accepted.accept_next(&update) {
                causal.count(&update);
                accepted.push(update);
            } else if !self.accepted.has(&update)
                && !causal
                    .held_back
                    .iter()
                    .any(|(held, ..)| held.write == update.write)
            {
                self.details.push(DetailKind::HeldBack {
                    node: self.id,
                    write: update.write,
                    needs: update.seen,
                    stamp: stamp(&update),
                    clock: causal.clock,
                });
                causal.held_back.push((update, from, topic));
            }
        }
        accepted
    }

    /// Accepts the held-back updates whose dependencies have arrived.
    pub(super) fn accept_held_back(&mut self, ctx: &mut Ctx<'_, Self>) {
        while let Some(causal) = &mut self.causal {
            let accepted = &mut self.accepted;
            causal
                .held_back
                .retain(|(update, ..)| !accepted.has(update));
            let accept_if_ready = |(update, ..): &(Arc<Update>, NodeId, Topic)| {
                causal.clock.covers_all(&update.seen) && accepted.accept_next(update)
            };
            let Some(index) = causal.held_back.iter().position(accept_if_ready) else {
                return;
            };
            let (update, to, topic) = causal.held_back.remove(index);
            causal.count(&update);
            let reply = PendingReply::ToPeer {
                to,
                topic,
                nonce: None,
            };
            self.persist(Batch::from_iter([update]), reply, ctx);
        }
    }
}
