//! Causal delivery: a write waits at a replica until all that it depends on is there.
//!
//! Each replica has a vector clock: for each leader, how many of its writes the replica has. A leader stamps a write with
//! its clock, and other replicas hold the write back until their own clock has reached that stamp (Birman, Schiper and
//! Stephenson, 1991). The stamp is the update's `seen`. So each log has causes before their effects.
//!
//! A client sends along the writes that it has seen since its last write, and that write, as in COPS (Lloyd et al., 2011).
//! If it has seen them elsewhere, its leader takes the new write only once it has them too.
//!
//! What is held back is only in memory, and is not acknowledged. After a crash, it is sent again.

use std::sync::Arc;

use super::disk::PendingAnswer;
use super::wire::{Batch, Update};
use super::{MultiLeader, Timer};
use crate::facts::grown;
use crate::primitives::ids::{Change, Dot, Held, KeyId, NodeId, OpId, Vector, Version, WriteId};
use crate::primitives::rng::Topic;
use crate::protocol::{Ctx, Terms};
use crate::trace::DetailKind;

/// A replica's clock, and what waits for it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct CausalDelivery {
    /// Counts the updates that it has taken. Some may still be on their way to the disk.
    pub clock: Vector,
    /// Counts those on its disk.
    on_disk: Vector,
    /// The writes on its disk, as bits.
    writes: Vec<u64>,
    /// Updates that have come too early, each with its sender and the topic of its message.
    held_back: Vec<(Arc<Update>, NodeId, Topic)>,
    parked: Vec<ClientWrite>,
}

/// A write that a client asks for.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ClientWrite {
    pub op: OpId,
    pub write: WriteId,
    pub key: KeyId,
    pub change: Change,
    pub terms: Terms,
    /// The values that it depends on.
    pub past: Vec<(KeyId, Held)>,
}

/// An update's own place in the clock of its leader.
pub(super) fn tick(origin: NodeId, clock: &Vector) -> Dot {
    Dot {
        node: origin,
        counter: clock.0[usize::from(origin.0)].saturating_add(1),
    }
}

/// The vector clock of an update, with the update itself.
fn stamp(update: &Update) -> Vector {
    let mut stamp = update.seen;
    stamp.cover(tick(update.stream.origin, &update.seen));
    stamp
}

/// Where a set of writes keeps this one: the index of a word, and a bit in it.
fn bit_of(WriteId(write): WriteId) -> (usize, u64) {
    ((write / u64::BITS) as usize, 1 << (write % u64::BITS))
}

impl CausalDelivery {
    /// The state of a replica that starts with this log.
    pub fn of(log: &[Arc<Update>]) -> Self {
        let mut causal = CausalDelivery::default();
        log.iter().for_each(|update| causal.count_on_disk(update));
        causal.clock = causal.on_disk;
        causal
    }

    /// Counts an update that the replica takes.
    pub fn count(&mut self, update: &Update) {
        self.clock.join(&stamp(update));
    }

    /// An update is on the disk of `node`.
    pub fn keep(&mut self, node: NodeId, update: &Update) -> DetailKind {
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

    /// The client of this write no longer waits.
    pub fn give_up(&mut self, op: OpId) {
        self.parked.retain(|parked| parked.op != op);
    }

    /// The writes that wait here, oldest first.
    pub fn waiting(&self) -> impl Iterator<Item = (OpId, WriteId)> {
        let updates = self.held_back.iter().map(|(it, ..)| (it.op, it.write));
        updates.chain(self.parked.iter().map(|it| (it.op, it.write)))
    }

    fn count_on_disk(&mut self, update: &Update) {
        self.on_disk.join(&stamp(update));
        let (word, bit) = bit_of(update.write);
        *grown(&mut self.writes, word) |= bit;
    }

    fn has(&self, write: WriteId) -> bool {
        let (word, bit) = bit_of(write);
        self.writes.get(word).is_some_and(|bits| bits & bit != 0)
    }
}

impl MultiLeader {
    /// Takes a client's write, or lets it wait.
    pub(super) fn write_in_turn(&mut self, asked: ClientWrite, ctx: &mut Ctx<'_, Self>) {
        match (self.lacks(&asked.past), &mut self.causal) {
            (Some(awaited), Some(causal)) => {
                self.details.push(DetailKind::WriteParked {
                    node: self.id,
                    write: asked.write,
                    awaited,
                });
                ctx.set_timer(Timer::Certify(asked.op), ctx.settings.client_timeout_us);
                causal.parked.push(asked);
            }
            _ => self.write(
                asked.op,
                asked.write,
                asked.key,
                asked.change,
                &asked.terms,
                ctx,
            ),
        }
    }

    /// Takes the clients' writes that no longer have to wait.
    pub(super) fn take_parked(&mut self, ctx: &mut Ctx<'_, Self>) {
        let parked = self
            .causal
            .as_mut()
            .map(|it| std::mem::take(&mut it.parked));
        for asked in parked.unwrap_or_default() {
            if self.lacks(&asked.past).is_none() {
                ctx.cancel_timer(Timer::Certify(asked.op));
                self.write_in_turn(asked, ctx);
            } else if let Some(causal) = &mut self.causal {
                causal.parked.push(asked);
            }
        }
    }

    /// The write of the first of these values that is not on its disk.
    fn lacks(&self, past: &[(KeyId, Held)]) -> Option<WriteId> {
        let causal = self.causal.as_ref()?;
        past.iter().find_map(|(key, held)| {
            // A merged value is made of many writes.
            let has_parts = match held.version {
                Some(Version::Dotted { dot, seen }) if seen.covers(dot) => {
                    self.store.keys[usize::from(key.0)].taken.covers_all(&seen)
                }
                _ => true,
            };
            held.write.filter(|write| !causal.has(*write) || !has_parts)
        })
    }

    /// Of these updates, returns those that it takes now, and holds back the others that are new.
    pub(super) fn take_or_hold_back(
        &mut self,
        from: NodeId,
        topic: Topic,
        updates: Batch,
    ) -> Batch {
        let Some(causal) = &mut self.causal else {
            return updates;
        };
        let mut taken = Batch::new();
        for update in updates {
            if causal.clock.covers_all(&update.seen) && self.taken.take(&update) {
                causal.count(&update);
                taken.push(update);
            } else if !self.taken.has(&update)
                && !causal
                    .held_back
                    .iter()
                    .any(|(it, ..)| it.write == update.write)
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
        taken
    }

    /// Takes the updates that no longer have to wait.
    pub(super) fn take_held_back(&mut self, ctx: &mut Ctx<'_, Self>) {
        while let Some(causal) = &mut self.causal {
            let taken = &mut self.taken;
            causal.held_back.retain(|(update, ..)| !taken.has(update));
            let is_due = |(update, ..): &(Arc<Update>, NodeId, Topic)| {
                causal.clock.covers_all(&update.seen) && taken.take(update)
            };
            let Some(place) = causal.held_back.iter().position(is_due) else {
                return;
            };
            let (update, to, topic) = causal.held_back.remove(place);
            causal.count(&update);
            let then = PendingAnswer::Answer {
                to,
                topic,
                question: None,
            };
            self.persist(Batch::from_iter([update]), then, ctx);
        }
    }
}
