//! Multi-leader replication: each region has a leader, which acknowledges the region's writes once they are on its own disk, and
//! then replicates them as *updates*.
//!
//! Guarantees: only that replicas converge once every update has reached all of them, unless conflicts are resolved by the
//! order of arrival. An acknowledged write is on just one disk, and concurrent writes at two leaders conflict.
//!
//! The updates that a leader creates form its numbered *stream*, which every replica accepts in order. So one count for each
//! stream says what a replica has. A replica sends its peers what they lack, in the order in which it received it:
//! - *all to all*: a leader sends its own updates to each other leader;
//! - *ring*: it sends everything to the next one;
//! - *star*: the first leader sends everything to each, and each to the first;
//! - a leader sends everything to the followers of its region.
//!
//! After a restart, a replica and its peers resynchronise: they ask each other what they have, and only the new answers count. A
//! leader gets its own lost updates back in the same way. It accepts no write until its peers have answered and it has all of its
//! own updates that they have, or until two `resend_ms` have passed. Each *incarnation* (a life from start to crash) begins a new
//! stream and counts from 1, so a lost number is never reused.
//!
//! There is no promotion inside a region. While its leader is down, its clients go to other regions: see
//! [`routing`](crate::protocol::routing).
//!
//! With causal delivery, an update may have to wait before it is accepted: see `causal.rs`.
//!
//! If conflicting writes are refused, none of this is used: see `certified/`.

use std::collections::VecDeque;
use std::sync::Arc;

use smallvec::SmallVec;

use crate::primitives::ids::{
    Change as Edit, Dot, Held, KeyId, KeySet, NodeId, OpId, PartitionId, Place, Position, Version,
    WriteId, covers,
};
use crate::primitives::rng::Topic;
use crate::primitives::time::LocalTime;
use crate::protocol::defect::{self, Defect};
use crate::protocol::multi_leader::causal::{CausalDelivery, ClientWrite};
use crate::protocol::multi_leader::certified::Certified;
use crate::protocol::multi_leader::disk::{DiskChange, PendingReply, Store};
use crate::protocol::multi_leader::peers::{Peer, peers_of};
use crate::protocol::multi_leader::state::KeyState;
use crate::protocol::multi_leader::wire::{
    Batch, Body, Counts, Envelope, Incarnation, Payload, Update,
};
use crate::protocol::single_leader::total_order::TotalOrder;
use crate::protocol::single_leader::{self, SingleLeader};
use crate::protocol::{Ctx, Disk, KnownLeader, ReadItems, Replica, Reply, Request};
use crate::scenario::{Conflicts, Settings, Structure, Winner};
use crate::trace::{Action, DetailKind, Kind};
use crate::view::{NodeView, Role, Waiting};

mod causal;
mod certified;
#[doc(hidden)]
pub(crate) mod disk;
#[doc(hidden)]
pub(crate) mod peers;
#[doc(hidden)]
pub mod state;
#[cfg(test)]
mod tests;
mod versions;
#[doc(hidden)]
pub mod wire;

/// A replica of a system with many leaders: a region's leader, or a follower.
#[derive(Clone, Debug, PartialEq)]
pub struct MultiLeader {
    id: NodeId,
    /// The leader of this replica's region.
    leader: NodeId,
    /// Grows with each restart, so that peers can tell new updates from lost ones.
    incarnation: i64,
    /// A copy of the disk. A leader serves reads from it.
    store: Store,
    /// The accepted updates, by stream. Some may still be on their way to the disk.
    accepted: Counts,
    /// The updates that are on their way to the disk, in order.
    persisting: VecDeque<Arc<Update>>,
    /// A follower's visible state, by key, and how many entries of its log that includes. Unused by a leader.
    visible: Vec<KeyState>,
    applied: u32,
    peers: Vec<Peer>,
    /// The nonce of the last resync request.
    last_nonce: i64,
    /// Whether this replica has restarted, and does not know yet which of its own updates it has lost.
    rejoining: bool,
    /// The time and the counter of the last timestamp that this leader assigned.
    last_stamp: (LocalTime, u32),
    /// Set only if conflicting writes are refused. Then every event is delegated to it.
    certified: Option<Box<Certified>>,
    /// Set only with causal delivery.
    causal: Option<Box<CausalDelivery>>,
    /// Extra trace records, until `take_details` drains them.
    details: Vec<DetailKind>,
}

/// The timers of a [`MultiLeader`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A peer has not acknowledged what it was sent, or not answered.
    Resend(NodeId),
    /// A follower applies its log up to this index.
    Apply(u32),
    /// A restarted leader stops waiting for its peers.
    Rejoin,
    /// If conflicting writes are refused: a timer of the single-leader log that orders all writes.
    Log(single_leader::Timer),
    /// If conflicting writes are refused: the member that orders them has not answered in time. With causal delivery: a write has
    /// waited too long for its dependencies.
    Certify(OpId),
    /// If members relay messages: the next keepalives are due.
    Keepalive,
}

/// Acknowledges a write to its client.
fn acknowledge_write(
    node: NodeId,
    op: OpId,
    (write, version): (WriteId, Version),
    ctx: &mut Ctx<'_, MultiLeader>,
) {
    ctx.note(Kind::Acknowledged {
        node,
        op,
        write,
        partition: PartitionId(0),
        version,
        epoch: 0,
    });
    ctx.reply(op.client, Reply::Done { op, version });
}

impl Replica for MultiLeader {
    type Message = Envelope;
    type Timer = Timer;
    type Disk = Store;

    const IS_BUILT_IN: bool = true;

    fn new(id: NodeId, structure: &Structure) -> Self {
        let leader = structure.leader_of(structure.region_of(Place::Node(id)));
        let store = Store::empty(structure);
        MultiLeader {
            id,
            leader,
            incarnation: Incarnation::FIRST,
            accepted: Counts::default(),
            persisting: VecDeque::new(),
            visible: if id == leader {
                Vec::new()
            } else {
                store.keys.clone()
            },
            applied: 0,
            store,
            peers: peers_of(id, structure),
            last_nonce: Incarnation::FIRST,
            rejoining: false,
            last_stamp: (LocalTime(i64::MIN), 0),
            causal: None,
            details: Vec::new(),
            certified: structure.has_one_log().then(|| {
                let order = TotalOrder::new(id, structure);
                Box::new(Certified::new(id, order))
            }),
        }
    }

    fn recover(id: NodeId, structure: &Structure, settings: &Settings, disk: &Store) -> Self {
        let new = MultiLeader::new(id, structure);
        if let Some(logs) = &disk.order {
            let order = TotalOrder::recover(id, structure, settings, logs);
            let certified = Some(Box::new(Certified::new(id, order)));
            return MultiLeader { certified, ..new };
        }
        MultiLeader {
            store: disk.clone(),
            accepted: disk.counts.clone(),
            visible: if new.leads() {
                Vec::new()
            } else {
                disk.keys.clone()
            },
            applied: disk.log.len() as u32,
            peers: new.peers.into_iter().map(Peer::after_own_restart).collect(),
            rejoining: true,
            ..new
        }
    }

    fn on_start(&mut self, ctx: &mut Ctx<'_, Self>) {
        if let Some(certified) = &mut self.certified {
            return certified.on_start(ctx);
        }
        if ctx.settings.options.causal_delivery {
            self.causal = Some(Box::new(CausalDelivery::from_log(&self.store.log)));
        }
        if !self.rejoining {
            return;
        }
        // The clock makes the number grow even after a lost disk, and the disk even after the clock was set back.
        self.incarnation = ctx.now.0.max(self.store.incarnation.saturating_add(1));
        self.last_nonce = self.incarnation;
        ctx.persist(DiskChange::Incarnation(self.incarnation));
        ctx.set_timer(Timer::Rejoin, 2 * ctx.settings.resend_us);
        for peer in 0..self.peers.len() {
            self.begin_resync(peer, ctx);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Envelope, ctx: &mut Ctx<'_, Self>) {
        if let Some(certified) = &mut self.certified {
            return certified.on_message(from, message, ctx);
        }
        let Some(peer) = self.peers.iter().position(|peer| peer.id == from) else {
            return;
        };
        let has_restarted = self.peers[peer].observe_incarnation(message.incarnation);
        match message.body {
            Body::Replicate { updates, nonce } => {
                self.peers[peer].record_sent(&updates);
                self.accept_updates(from, message.topic, updates, nonce, ctx);
            }
            Body::Replicated { counts, nonce, .. } if !has_restarted => {
                self.on_peer_counts(peer, &counts, nonce, ctx);
            }
            Body::Replicated { .. }
            | Body::Log(_)
            | Body::Certify(_)
            | Body::Certified(..)
            | Body::Keepalive
            | Body::Relayed { .. } => {}
        }
        if has_restarted {
            self.begin_resync(peer, ctx);
        }
    }

    fn on_request(&mut self, request: Request, ctx: &mut Ctx<'_, Self>) {
        self.on_request_after(request, &[], ctx);
    }

    fn on_request_after(
        &mut self,
        request: Request,
        past: &[(KeyId, Held)],
        ctx: &mut Ctx<'_, Self>,
    ) {
        match request {
            Request::Do {
                op,
                partition,
                by_leader: true,
                ..
            } if !self.leads() => self.reply_not_leader(op, partition, Some(self.leader), ctx),
            Request::Do {
                op,
                action: Action::Write { write, key, change },
                partition,
                terms,
                ..
            } => {
                if !self.leads() {
                    self.reply_not_leader(op, partition, Some(self.leader), ctx);
                } else if let Some(certified) = &mut self.certified {
                    certified.on_request(op, Some((write, key, change)), KeySet::default(), ctx);
                } else if self.may_lack_own_updates() {
                    self.reply_not_leader(op, partition, None, ctx);
                } else {
                    let past = past.to_vec();
                    self.write_or_park(
                        ClientWrite {
                            op,
                            write,
                            key,
                            change,
                            terms,
                            past,
                        },
                        ctx,
                    );
                }
            }
            Request::Do {
                op,
                action: Action::Read { keys },
                partition,
                ..
            } => match &mut self.certified {
                Some(certified) => certified.on_request(op, None, keys, ctx),
                None => self.read(op, partition, keys, ctx),
            },
            Request::Ask { client, number } => ctx.reply(
                client,
                Reply::Told {
                    number,
                    leaders: SmallVec::new(),
                    lags: SmallVec::new(),
                },
            ),
        }
    }

    fn on_settings(&mut self, ctx: &mut Ctx<'_, Self>) {
        if let Some(certified) = &mut self.certified {
            certified.on_settings(ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Ctx<'_, Self>) {
        if let Some(certified) = &mut self.certified {
            return certified.on_timer(timer, ctx);
        }
        match timer {
            Timer::Resend(id) => {
                if let Some(peer) = self.peers.iter().position(|peer| peer.id == id) {
                    self.retransmit(peer, ctx);
                }
            }
            Timer::Apply(upto) => self.apply_up_to(upto),
            Timer::Rejoin => self.rejoining = false,
            Timer::Certify(op) => self.causal.iter_mut().for_each(|causal| causal.give_up(op)),
            Timer::Log(_) | Timer::Keepalive => {}
        }
    }

    fn applying(timer: Timer) -> Option<(PartitionId, u32)> {
        match timer {
            Timer::Log(timer) => SingleLeader::applying(timer),
            Timer::Apply(upto) => Some((PartitionId(0), upto)),
            _ => None,
        }
    }

    fn is_unfinished(timer: Timer) -> bool {
        match timer {
            Timer::Log(timer) => SingleLeader::is_unfinished(timer),
            Timer::Keepalive => false,
            _ => true,
        }
    }

    fn on_persisted(&mut self, change: DiskChange, ctx: &mut Ctx<'_, Self>) {
        let (updates, reply) = match change {
            DiskChange::Log(change) => {
                if let Some(certified) = &mut self.certified {
                    certified.on_persisted(change, ctx);
                }
                return;
            }
            DiskChange::Incarnation(incarnation) => return self.store.incarnation = incarnation,
            DiskChange::Updates { updates, reply } => (updates, reply),
        };
        for update in &updates {
            let oldest = self.persisting.pop_front();
            debug_assert!(
                oldest.is_some_and(|oldest| oldest.write == update.write),
                "updates reach the disk in the order in which it took them"
            );
            self.on_update_persisted(update, ctx);
        }
        match (reply, updates.last()) {
            (PendingReply::ToClient(op), Some(update)) => self.acknowledge(op, update, ctx),
            (PendingReply::ToPeer { to, topic, nonce }, last) => {
                self.acknowledge_to_peer(to, topic, nonce, last.map(|update| update.write), ctx);
            }
            (PendingReply::ToClient(_), None) => {}
        }
        for peer in 0..self.peers.len() {
            self.replicate_to(peer, ctx);
        }
        self.resume_parked_writes(ctx);
    }

    fn take_details(&mut self) -> Vec<DetailKind> {
        std::mem::take(&mut self.details)
    }

    fn assert_invariants(&self) {
        if let Some(certified) = &self.certified {
            return certified.assert_invariants();
        }
        let length = self.store.log.len() as u32;
        debug_assert!(self.applied <= length, "it shows only what is on its disk");
        self.peers
            .iter()
            .for_each(|peer| peer.assert_invariants(length));
    }

    fn view(&self, settings: &Settings) -> NodeView {
        if let Some(certified) = &self.certified {
            return certified.view(self.leads());
        }
        let keys = self.keys();
        let held = |(id, key): (u8, &KeyState)| {
            key.held_with_initial(settings.options.first_value(KeyId(id)))[0]
        };
        let siblings = |(i, key): (usize, &KeyState)| {
            let rest: Vec<Held> = key.held().into_iter().skip(1).collect();
            rest.into_iter().map(move |held| (KeyId(i as u8), held))
        };
        let waiting = self.causal.iter().flat_map(|causal| causal.waiting());
        let waiting = waiting.map(|(op, write)| Waiting {
            op,
            write: Some(write),
            have: 0,
            need: 1,
        });
        NodeView {
            id: self.id,
            up: true,
            paused: false,
            skew_us: 0,
            role: if self.leads() {
                Role::Leader
            } else {
                Role::Follower
            },
            logs: Vec::new(),
            held: (0..).zip(keys).map(held).collect(),
            siblings: keys.iter().enumerate().flat_map(siblings).collect(),
            hints: Vec::new(),
            waiting: waiting.collect(),
        }
    }
}

/// Writes and reads.
impl MultiLeader {
    fn leads(&self) -> bool {
        self.id == self.leader
    }

    /// The visible state, by key.
    fn keys(&self) -> &[KeyState] {
        if self.leads() {
            &self.store.keys
        } else {
            &self.visible
        }
    }

    fn reply_not_leader(
        &self,
        op: OpId,
        partition: PartitionId,
        leader: Option<NodeId>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let leader = KnownLeader {
            epoch: 0,
            node: leader,
        };
        ctx.reply(
            op.client,
            Reply::NotLeader {
                op,
                partition,
                leader,
            },
        );
    }

    /// Whether peers may have updates of its own that it has lost. A new write might then reuse the dot of a lost
    /// one.
    fn may_lack_own_updates(&mut self) -> bool {
        let is_resynced = |peer: &Peer| {
            let mut own_streams = peer.counts_from(self.id);
            peer.pending_nonce().is_none()
                && own_streams.all(|(stream, count)| self.accepted.get(stream) >= count)
        };
        self.rejoining = self.rejoining && !self.peers.iter().all(is_resynced);
        self.rejoining
    }

    fn write(&mut self, request: &ClientWrite, ctx: &mut Ctx<'_, Self>) {
        let (op, write, key, edit) = (request.op, request.write, request.key, request.change);
        let terms = &request.terms;
        debug_assert!(
            self.leads() && !self.rejoining,
            "only a leader that has rejoined takes writes"
        );
        let conflicts = ctx.structure.conflicts;
        // Updates on their way to the disk count too. Otherwise one of two quick additions would be lost.
        let mut before = self.store.keys[usize::from(key.0)].clone();
        let in_flight = self.persisting.iter().filter(|update| update.key == key);
        in_flight.for_each(|update| {
            before.apply(update, conflicts);
        });
        let held = ctx.settings.options.or_first(key, before.first());
        // Siblings: what the client has seen. Otherwise a leader edits what it has.
        let seen = match conflicts {
            Conflicts::Siblings => terms.context(),
            _ => before.applied,
        };
        let own_index = usize::from(self.id.0);
        // Others may have seen writes that this leader has lost.
        let last_counter = before.applied.0[own_index]
            .max(before.seen.0[own_index])
            .max(terms.context().0[own_index]);
        let dot = Dot {
            node: self.id,
            counter: last_counter.saturating_add(1),
        };
        let clock = self.causal.as_ref().map(|causal| causal.clock);
        let payload = match (conflicts, edit) {
            (Conflicts::Merge, Edit::Add(amount)) => Payload::Add(amount),
            (Conflicts::Merge, Edit::Insert(item)) => Payload::Insert(item),
            (Conflicts::Merge, Edit::Remove(item)) => Payload::Remove(item),
            (Conflicts::Siblings, _) => {
                // The write builds on every sibling that it replaces.
                let version = Some(Version::Dotted { dot, seen });
                let siblings = before.held().into_iter();
                let replaced = siblings.filter(|sibling| covers(version, sibling.version));
                let value = replaced.fold(held.value, |merged, sibling| {
                    merged.merged_with(sibling.value)
                });
                Payload::Put(edit.applied_to(value))
            }
            _ => Payload::Put(edit.applied_to(held.value)),
        };
        let winner = ctx.settings.options.winner;
        // A key that has a revision with a hash goes on with them, since no other revision would be higher.
        let is_hashed = held.version.and_then(Version::revision_hash).is_some();
        let version = match (conflicts, payload) {
            _ if winner == Winner::LastToArrive => versions::by_arrival(held, ctx.now, self.id),
            (_, Payload::Put(value)) if winner == Winner::Edit || is_hashed => {
                versions::hashed_revision(held, value, self.id)
            }
            (Conflicts::LastWriteWins, _) | (Conflicts::Merge, Payload::Put(_)) => {
                self.next_timestamp(match (clock, held.version) {
                    // As with a Lamport clock, a write is later than the one that it replaces, whatever the clocks say.
                    (Some(_), Some(Version::Stamp { at_us, .. })) => {
                        ctx.now.max(LocalTime(at_us.saturating_add(1)))
                    }
                    _ => ctx.now,
                })
            }
            // The count is one more than the leader's own, not than the client's, since the leader edits what it has.
            (Conflicts::HighestVersion | Conflicts::Refuse, _) => Version::Revision {
                count: match held.version {
                    Some(Version::Revision { count, .. }) => count + 1,
                    _ => 1,
                },
                node: self.id,
            },
            (Conflicts::Merge | Conflicts::Siblings, _) => Version::Dotted { dot, seen },
        };
        let (dot, seen) = match (clock, version) {
            (None, _) => (dot, seen),
            // A dotted version carries its own per-key context, so `seen` is free for the vector clock.
            (Some(clock), Version::Dotted { .. }) => (dot, clock),
            (Some(clock), _) => (causal::next_dot(self.id, &clock), clock),
        };
        let stream = Incarnation {
            origin: self.id,
            started_us: self.incarnation,
        };
        let update = Arc::new(Update {
            stream,
            number: self.accepted.get(stream) + 1,
            key,
            dot,
            seen,
            version,
            payload,
            op,
            write,
        });
        self.accepted.accept_next(&update);
        self.causal
            .iter_mut()
            .for_each(|causal| causal.count(&update));
        self.persist(Batch::from_iter([update]), PendingReply::ToClient(op), ctx);
    }

    fn next_timestamp(&mut self, now: LocalTime) -> Version {
        let (last, counter) = self.last_stamp;
        self.last_stamp = (now, if now > last { 0 } else { counter + 1 });
        Version::Stamp {
            at_us: now.0,
            coordinator: self.id,
            counter: self.last_stamp.1,
        }
    }

    fn acknowledge(&mut self, op: OpId, update: &Update, ctx: &mut Ctx<'_, Self>) {
        let node = self.id;
        acknowledge_write(node, op, (update.write, update.version), ctx);
        if ctx.structure.conflicts == Conflicts::Siblings
            && ctx.settings.options.return_siblings
            && !update.context().covers_before(update.dot)
        {
            let is_own = |held: &Held| matches!(held.version, Some(Version::Dotted { dot, .. }) if dot.node == node);
            let siblings = self.store.keys[usize::from(update.key.0)].held();
            let values = siblings.into_iter().filter(is_own).collect();
            self.details.push(DetailKind::Returned { node, op, values });
        }
    }

    fn read(&self, op: OpId, partition: PartitionId, keys: KeySet, ctx: &mut Ctx<'_, Self>) {
        let mut items = ReadItems::new();
        for key in keys.iter() {
            let first = ctx.settings.options.first_value(key);
            for held in self.keys()[usize::from(key.0)].held_with_initial(first) {
                items.push((key, self.id, held));
                ctx.note(Kind::Served {
                    node: self.id,
                    op,
                    key,
                    held,
                });
            }
        }
        let upto = Position::default();
        ctx.reply(
            op.client,
            Reply::Answer {
                op,
                partition,
                items,
                upto,
            },
        );
    }
}

/// Receiving, persisting and forwarding updates.
impl MultiLeader {
    /// Accepts each update that is the next one of its stream. Ignores duplicates, and updates that come after a gap.
    fn accept_updates(
        &mut self,
        from: NodeId,
        topic: Topic,
        updates: Batch,
        nonce: Option<i64>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let accepts_gaps = defect::is_active(ctx.structure, Defect::GapPassed);
        let accepted: Batch = match self.causal {
            Some(_) => self.accept_or_hold_back(from, topic, updates),
            None => updates
                .into_iter()
                .filter(|update| {
                    self.accepted.accept_next(update)
                        || accepts_gaps && self.accepted.jump_to(update)
                })
                .collect(),
        };
        if accepted.is_empty() {
            self.acknowledge_to_peer(from, topic, nonce, None, ctx);
        } else {
            let reply = PendingReply::ToPeer {
                to: from,
                topic,
                nonce,
            };
            self.persist(accepted, reply, ctx);
            self.accept_held_back(ctx);
        }
    }

    fn persist(&mut self, updates: Batch, reply: PendingReply, ctx: &mut Ctx<'_, Self>) {
        self.persisting.extend(updates.iter().cloned());
        ctx.persist(DiskChange::Updates { updates, reply });
    }

    fn on_update_persisted(&mut self, update: &Arc<Update>, ctx: &mut Ctx<'_, Self>) {
        let (node, key, write) = (self.id, update.key, update.write);
        let winner = |store: &Store| store.keys[usize::from(key.0)].winner().cloned();
        let before = winner(&self.store);
        debug_assert!(
            update.number == self.store.counts.get(update.stream) + 1
                || defect::is_active(ctx.structure, Defect::GapPassed),
            "a disk has each leader's updates once, and without gaps"
        );
        let effect = self.store.append(update);
        if let Some(causal) = &mut self.causal {
            self.details.push(causal.on_persisted(node, update));
        }
        ctx.note(Kind::Stored {
            node,
            key,
            version: update.version,
            write,
            newest: effect.is_current,
        });
        // If a deletion has removed the winning revision, one that had lost takes its place.
        if let Some(restored) = winner(&self.store)
            && update.version.revision_hash().is_some()
            && !effect.is_current
            && before.is_some_and(|before| before.write != restored.write)
        {
            ctx.note(Kind::Stored {
                node,
                key,
                version: restored.version,
                write: restored.write,
                newest: true,
            });
        }
        if !self.leads() {
            let delay_us = ctx.unapplied_us((self.leader, node, PartitionId(0)));
            ctx.set_timer(Timer::Apply(self.store.log.len() as u32), delay_us);
            return;
        }
        // Only leaders report conflicts, since their followers come to the same result.
        for (existing, kept) in effect.conflicts {
            ctx.note(Kind::Conflict {
                node,
                key,
                there: existing,
                came: write,
                kept,
            });
        }
    }

    /// Makes a follower's log visible up to this index.
    fn apply_up_to(&mut self, upto: u32) {
        for index in self.applied..upto {
            let update = &self.store.log[index as usize];
            self.visible[usize::from(update.key.0)].apply(update, self.store.conflicts);
            let (node, write) = (self.id, update.write);
            self.details.push(DetailKind::Shown { node, write });
        }
        self.applied = self.applied.max(upto);
    }

    fn acknowledge_to_peer(
        &self,
        to: NodeId,
        topic: Topic,
        nonce: Option<i64>,
        write: Option<WriteId>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let counts = self.store.counts.clone();
        let body = Body::Replicated {
            counts,
            nonce,
            write,
        };
        self.send(to, topic, body, ctx);
    }

    /// Handles a peer's acknowledgement, or its answer to a resync request.
    fn on_peer_counts(
        &mut self,
        peer: usize,
        counts: &Counts,
        nonce: Option<i64>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let state = &mut self.peers[peer];
        if !nonce.is_some_and(|nonce| state.finish_resync(nonce, counts)) {
            state.record_ack(counts);
        }
        let made_progress = state.recount_in_flight(self.id, &self.store.log);
        self.replicate_to(peer, ctx);
        let state = &self.peers[peer];
        if state.pending_nonce().is_some() {
            return;
        }
        if state.in_flight == 0 {
            ctx.cancel_timer(Timer::Resend(state.id));
        } else if made_progress {
            self.set_resend_timer(state.id, ctx);
        }
    }

    /// Sets the timer after which unacknowledged updates are sent again. The wait begins when the last of them has
    /// left.
    fn set_resend_timer(&self, peer: NodeId, ctx: &mut Ctx<'_, Self>) {
        let timeout_us = ctx.resend_timeout_us((self.id, peer, PartitionId(0)));
        ctx.set_timer(Timer::Resend(peer), timeout_us);
    }

    /// Sends a peer the updates that it lacks and has not been sent yet.
    fn replicate_to(&mut self, peer: usize, ctx: &mut Ctx<'_, Self>) {
        loop {
            let state = &mut self.peers[peer];
            let was_idle = state.in_flight == 0;
            let mut updates = state.next_batch(self.id, &self.store.log);
            let (to, attempt) = (state.id, state.attempt);
            let Some(first) = updates.first().map(|update| update.op) else {
                return;
            };
            if was_idle {
                self.set_resend_timer(to, ctx);
            }
            if defect::is_active(ctx.structure, Defect::PassedOnLate) && attempt.is_multiple_of(2) {
                updates.retain(|update| update.stream.origin == self.id);
            }
            let topic = Topic {
                attempt,
                ..Topic::for_op(first)
            };
            let body = Body::Replicate {
                updates,
                nonce: None,
            };
            self.send(to, topic, body, ctx);
        }
    }

    /// Asks a peer what it has. The message also tells the peer of this replica's new incarnation.
    fn begin_resync(&mut self, peer: usize, ctx: &mut Ctx<'_, Self>) {
        self.last_nonce = self.last_nonce.wrapping_add(1);
        self.peers[peer].begin_resync(self.last_nonce);
        self.send_resync_request(peer, self.last_nonce, ctx);
    }

    fn send_resync_request(&mut self, peer: usize, nonce: i64, ctx: &mut Ctx<'_, Self>) {
        let (to, attempt) = (self.peers[peer].id, self.peers[peer].attempt);
        self.set_resend_timer(to, ctx);
        let topic = Topic {
            attempt,
            ..Topic::counted(nonce as u32, PartitionId(0))
        };
        let body = Body::Replicate {
            updates: Batch::new(),
            nonce: Some(nonce),
        };
        self.send(to, topic, body, ctx);
    }

    fn retransmit(&mut self, peer: usize, ctx: &mut Ctx<'_, Self>) {
        let state = &mut self.peers[peer];
        if let Some(nonce) = state.pending_nonce() {
            state.attempt += 1;
            self.send_resync_request(peer, nonce, ctx);
        } else if state.in_flight > 0 {
            state.attempt += 1;
            state.rewind();
            self.replicate_to(peer, ctx);
        }
    }

    fn send(&self, to: NodeId, topic: Topic, body: Body, ctx: &mut Ctx<'_, Self>) {
        let incarnation = self.incarnation;
        ctx.send(
            to,
            Envelope {
                incarnation,
                topic,
                body,
            },
        );
    }
}
