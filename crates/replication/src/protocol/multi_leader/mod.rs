//! Many leaders: each region has one. It takes the region's writes, says "done" once they are on its own disk, and
//! sends them on.
//!
//! Guarantees: replicas converge once every update has reached all of them, unless the last to arrive wins. That is all. An acknowledged write is
//! only on one disk, and writes that two leaders take at the same time are in conflict.
//!
//! Each leader numbers the updates that it takes, and every replica takes them in that order. So a count for each
//! leader says what a replica has. Updates travel in only one way: a replica sends its peers what they lack, in the
//! order in which it got the updates itself.
//! - *all to all*: a leader sends its own updates to each other leader;
//! - *ring*: it sends everything to the next one;
//! - *star*: the first leader sends everything to each, and each to the first;
//! - a leader sends everything to the followers of its region.
//!
//! After a restart, a replica and its peers ask each other what they have, and only the new answers count. A leader
//! gets its own lost updates back in the same way. Until then it takes no write: it waits until its peers have
//! answered and it has all of its own updates that they have, or until two `resend_ms` have passed. In each life it
//! begins a new stream and counts from 1, so a number that is lost is never given again.
//!
//! There is no promotion inside a region. While its leader is down, its clients go to other regions: see
//! [`routing`](crate::protocol::routing).
//!
//! With causal delivery, an update may have to wait before it is taken: see `causal.rs`.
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
use crate::protocol::multi_leader::disk::{DiskChange, PendingAnswer, Store};
use crate::protocol::multi_leader::peers::{Peer, peers_of};
use crate::protocol::multi_leader::state::KeyState;
use crate::protocol::multi_leader::wire::{
    Batch, Body, Counts, Envelope, Incarnation, Payload, Update,
};
use crate::protocol::single_leader::total_order::OneOrder;
use crate::protocol::single_leader::{self, SingleLeader};
use crate::protocol::{Ctx, Disk, Items, KnownLeader, Replica, Reply, Request, Terms};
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
    /// The leader of its region.
    leader: NodeId,
    /// Its incarnation number. It grows with each restart, so peers can tell new updates from those that it lost.
    life: i64,
    /// What is on its disk. A leader's reads show that.
    store: Store,
    /// What it has taken, by stream. Some of these updates may still be on their way to the disk.
    taken: Counts,
    /// The updates that are on their way to the disk, in order.
    persisting: VecDeque<Arc<Update>>,
    /// What a follower's reads show, by key, and how many entries of its log that includes. Unused by a leader.
    shown: Vec<KeyState>,
    shown_upto: u32,
    peers: Vec<Peer>,
    /// The last question that it asked.
    asked: i64,
    /// Whether it has restarted, and does not know yet which of its own updates it has lost.
    rejoining: bool,
    last_stamp: (LocalTime, u32),
    /// Only if conflicting writes are refused. Then this does all the work.
    certified: Option<Box<Certified>>,
    causal: Option<Box<CausalDelivery>>,
    details: Vec<DetailKind>,
}

/// What it sets timers for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Timer {
    /// A peer has not acknowledged what it was sent, or not answered.
    Resend(NodeId),
    /// A follower shows its log up to this index.
    Show(u32),
    /// A leader that has started again has waited for its peers for long enough.
    Rejoin,
    /// A timer of the log that orders all writes.
    Log(single_leader::Timer),
    /// No member has given this operation a place in the order in time. With causal delivery: it has waited for too long.
    Certify(OpId),
    /// If members relay messages: the next keepalives are due.
    Keepalive,
}

/// Tells a client that its write is done.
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
            life: Incarnation::FIRST,
            taken: Counts::default(),
            persisting: VecDeque::new(),
            shown: if id == leader {
                Vec::new()
            } else {
                store.keys.clone()
            },
            shown_upto: 0,
            store,
            peers: peers_of(id, structure),
            asked: Incarnation::FIRST,
            rejoining: false,
            last_stamp: (LocalTime(i64::MIN), 0),
            causal: None,
            details: Vec::new(),
            certified: structure.has_one_log().then(|| {
                let order = OneOrder::new(id, structure);
                Box::new(Certified::new(id, order))
            }),
        }
    }

    fn recover(id: NodeId, structure: &Structure, settings: &Settings, disk: &Store) -> Self {
        let new = MultiLeader::new(id, structure);
        if let Some(logs) = &disk.order {
            let order = OneOrder::recover(id, structure, settings, logs);
            let certified = Some(Box::new(Certified::new(id, order)));
            return MultiLeader { certified, ..new };
        }
        MultiLeader {
            store: disk.clone(),
            taken: disk.counts.clone(),
            shown: if new.leads() {
                Vec::new()
            } else {
                disk.keys.clone()
            },
            shown_upto: disk.log.len() as u32,
            peers: new.peers.into_iter().map(Peer::forgotten).collect(),
            rejoining: true,
            ..new
        }
    }

    fn on_start(&mut self, ctx: &mut Ctx<'_, Self>) {
        if let Some(certified) = &mut self.certified {
            return certified.on_start(ctx);
        }
        if ctx.settings.options.causal_delivery {
            self.causal = Some(Box::new(CausalDelivery::of(&self.store.log)));
        }
        if !self.rejoining {
            return;
        }
        // The clock covers a lost disk, and the disk covers a clock that was set back.
        self.life = ctx.now.0.max(self.store.life.saturating_add(1));
        self.asked = self.life;
        ctx.persist(DiskChange::Life(self.life));
        ctx.set_timer(Timer::Rejoin, 2 * ctx.settings.resend_us);
        for peer in 0..self.peers.len() {
            self.ask(peer, ctx);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Envelope, ctx: &mut Ctx<'_, Self>) {
        if let Some(certified) = &mut self.certified {
            return certified.on_message(from, message, ctx);
        }
        let Some(peer) = self.peers.iter().position(|peer| peer.id == from) else {
            return;
        };
        let is_new = self.peers[peer].observe_incarnation(message.life);
        match message.body {
            Body::Replicate { updates, question } => {
                self.peers[peer].record_sent(&updates);
                self.take_updates(from, message.topic, updates, question, ctx);
            }
            Body::Replicated {
                counts, answers, ..
            } if !is_new => {
                self.on_peer_counts(peer, &counts, answers, ctx);
            }
            Body::Replicated { .. }
            | Body::Log(_)
            | Body::Certify(_)
            | Body::Certified(..)
            | Body::Keepalive
            | Body::Relayed { .. } => {}
        }
        if is_new {
            self.ask(peer, ctx);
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
                    certified.take(op, Some((write, key, change)), KeySet::default(), ctx);
                } else if self.may_lack_own_updates() {
                    self.reply_not_leader(op, partition, None, ctx);
                } else {
                    let past = past.to_vec();
                    self.write_in_turn(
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
                Some(certified) => certified.take(op, None, keys, ctx),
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
            Timer::Show(upto) => self.show(upto),
            Timer::Rejoin => self.rejoining = false,
            Timer::Certify(op) => self.causal.iter_mut().for_each(|causal| causal.give_up(op)),
            Timer::Log(_) | Timer::Keepalive => {}
        }
    }

    fn applying(timer: Timer) -> Option<(PartitionId, u32)> {
        match timer {
            Timer::Log(timer) => SingleLeader::applying(timer),
            Timer::Show(upto) => Some((PartitionId(0), upto)),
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
        let (updates, then) = match change {
            DiskChange::Log(change) => {
                if let Some(certified) = &mut self.certified {
                    certified.on_persisted(change, ctx);
                }
                return;
            }
            DiskChange::Life(life) => return self.store.life = life,
            DiskChange::Updates { updates, then } => (updates, then),
        };
        for update in &updates {
            let oldest = self.persisting.pop_front();
            debug_assert!(
                oldest.is_some_and(|oldest| oldest.write == update.write),
                "updates reach the disk in the order in which it took them"
            );
            self.on_update_persisted(update, ctx);
        }
        match (then, updates.last()) {
            (PendingAnswer::Acknowledge(op), Some(update)) => self.acknowledge(op, update, ctx),
            (
                PendingAnswer::Answer {
                    to,
                    topic,
                    question,
                },
                last,
            ) => {
                self.answer(to, topic, question, last.map(|update| update.write), ctx);
            }
            (PendingAnswer::Acknowledge(_), None) => {}
        }
        for peer in 0..self.peers.len() {
            self.replicate_to(peer, ctx);
        }
        self.take_parked(ctx);
    }

    fn take_details(&mut self) -> Vec<DetailKind> {
        std::mem::take(&mut self.details)
    }

    fn assert_invariants(&self) {
        if let Some(certified) = &self.certified {
            return certified.assert_invariants();
        }
        let length = self.store.log.len() as u32;
        debug_assert!(
            self.shown_upto <= length,
            "it shows only what is on its disk"
        );
        self.peers
            .iter()
            .for_each(|peer| peer.assert_invariants(length));
    }

    fn view(&self, settings: &Settings) -> NodeView {
        if let Some(certified) = &self.certified {
            return certified.view(self.leads());
        }
        let keys = self.keys();
        let held =
            |(id, key): (u8, &KeyState)| key.held_over(settings.options.first_value(KeyId(id)))[0];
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

    /// What reads show, by key.
    fn keys(&self) -> &[KeyState] {
        if self.leads() {
            &self.store.keys
        } else {
            &self.shown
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
        let is_back = |peer: &Peer| {
            let mut own = peer.has_of(self.id);
            peer.pending_nonce().is_none()
                && own.all(|(stream, count)| self.taken.get(stream) >= count)
        };
        self.rejoining = self.rejoining && !self.peers.iter().all(is_back);
        self.rejoining
    }

    fn write(
        &mut self,
        op: OpId,
        write: WriteId,
        key: KeyId,
        edit: Edit,
        terms: &Terms,
        ctx: &mut Ctx<'_, Self>,
    ) {
        debug_assert!(
            self.leads() && !self.rejoining,
            "only a leader that has rejoined takes writes"
        );
        let conflicts = ctx.structure.conflicts;
        // Updates on their way to the disk count too. Otherwise one of two quick additions would be lost.
        let mut before = self.store.keys[usize::from(key.0)].clone();
        let on_its_way = self.persisting.iter().filter(|update| update.key == key);
        on_its_way.for_each(|update| {
            before.take(update, conflicts);
        });
        let held = ctx.settings.options.or_first(key, before.first());
        // Siblings: what the client has seen. Otherwise a leader edits what it has.
        let seen = match conflicts {
            Conflicts::Siblings => terms.context(),
            _ => before.taken,
        };
        let me = usize::from(self.id.0);
        // Others may have seen writes that it has lost.
        let last = before.taken.0[me]
            .max(before.seen.0[me])
            .max(terms.context().0[me]);
        let dot = Dot {
            node: self.id,
            counter: last.saturating_add(1),
        };
        let clock = self.causal.as_ref().map(|causal| causal.clock);
        let payload = match (conflicts, edit) {
            (Conflicts::Merge, Edit::Add(by)) => Payload::Add(by),
            (Conflicts::Merge, Edit::Insert(item)) => Payload::Insert(item),
            (Conflicts::Merge, Edit::Remove(item)) => Payload::Remove(item),
            (Conflicts::Siblings, _) => {
                // The write builds on every sibling that it replaces.
                let version = Some(Version::Dotted { dot, seen });
                let siblings = before.held().into_iter();
                let replaced = siblings.filter(|sibling| covers(version, sibling.version));
                let value = replaced.fold(held.value, |all, one| all.merged_with(one.value));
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
                self.stamp(match (clock, held.version) {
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
            // The version has what its writer had seen of the key.
            (Some(clock), Version::Dotted { .. }) => (dot, clock),
            (Some(clock), _) => (causal::tick(self.id, &clock), clock),
        };
        let stream = Incarnation {
            origin: self.id,
            life: self.life,
        };
        let update = Arc::new(Update {
            stream,
            number: self.taken.get(stream) + 1,
            key,
            dot,
            seen,
            version,
            payload,
            op,
            write,
        });
        self.taken.take(&update);
        self.causal
            .iter_mut()
            .for_each(|causal| causal.count(&update));
        self.persist(
            Batch::from_iter([update]),
            PendingAnswer::Acknowledge(op),
            ctx,
        );
    }

    fn stamp(&mut self, now: LocalTime) -> Version {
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
        let mut items = Items::new();
        for key in keys.iter() {
            let first = ctx.settings.options.first_value(key);
            for held in self.keys()[usize::from(key.0)].held_over(first) {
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

/// How updates arrive, get to the disk, and are sent on.
impl MultiLeader {
    /// Takes each update that is the next one of its stream. Ignores updates that it already has, or that come after
    /// a gap.
    fn take_updates(
        &mut self,
        from: NodeId,
        topic: Topic,
        updates: Batch,
        question: Option<i64>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let passes = defect::is(ctx.structure, Defect::GapPassed);
        let next: Batch = match self.causal {
            Some(_) => self.take_or_hold_back(from, topic, updates),
            None => updates
                .into_iter()
                .filter(|update| self.taken.take(update) || passes && self.taken.jump_to(update))
                .collect(),
        };
        if next.is_empty() {
            self.answer(from, topic, question, None, ctx);
        } else {
            let then = PendingAnswer::Answer {
                to: from,
                topic,
                question,
            };
            self.persist(next, then, ctx);
            self.take_held_back(ctx);
        }
    }

    fn persist(&mut self, updates: Batch, then: PendingAnswer, ctx: &mut Ctx<'_, Self>) {
        self.persisting.extend(updates.iter().cloned());
        ctx.persist(DiskChange::Updates { updates, then });
    }

    /// An update is on its disk.
    fn on_update_persisted(&mut self, update: &Arc<Update>, ctx: &mut Ctx<'_, Self>) {
        let (node, key, write) = (self.id, update.key, update.write);
        let shown = |store: &Store| store.keys[usize::from(key.0)].winner().cloned();
        let before = shown(&self.store);
        debug_assert!(
            update.number == self.store.counts.get(update.stream) + 1
                || defect::is(ctx.structure, Defect::GapPassed),
            "a disk has each leader's updates once, and without gaps"
        );
        let taken = self.store.take(update);
        if let Some(causal) = &mut self.causal {
            self.details.push(causal.keep(node, update));
        }
        ctx.note(Kind::Stored {
            node,
            key,
            version: update.version,
            write,
            newest: taken.newest,
        });
        // A deletion removes the value that had won, and one that had lost takes its place.
        if let Some(back) = shown(&self.store)
            && update.version.revision_hash().is_some()
            && !taken.newest
            && before.is_some_and(|before| before.write != back.write)
        {
            ctx.note(Kind::Stored {
                node,
                key,
                version: back.version,
                write: back.write,
                newest: true,
            });
        }
        if !self.leads() {
            let waits_us = ctx.unapplied_us((self.leader, node, PartitionId(0)));
            ctx.set_timer(Timer::Show(self.store.log.len() as u32), waits_us);
            return;
        }
        // Only leaders report conflicts, since their followers come to the same result.
        for (there, kept) in taken.conflicts {
            ctx.note(Kind::Conflict {
                node,
                key,
                there,
                came: write,
                kept,
            });
        }
    }

    /// A follower shows its log up to this index.
    fn show(&mut self, upto: u32) {
        for place in self.shown_upto..upto {
            let update = &self.store.log[place as usize];
            self.shown[usize::from(update.key.0)].take(update, self.store.conflicts);
            let (node, write) = (self.id, update.write);
            self.details.push(DetailKind::Shown { node, write });
        }
        self.shown_upto = self.shown_upto.max(upto);
    }

    fn answer(
        &self,
        to: NodeId,
        topic: Topic,
        answers: Option<i64>,
        write: Option<WriteId>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let counts = self.store.counts.clone();
        let body = Body::Replicated {
            counts,
            answers,
            write,
        };
        self.send(to, topic, body, ctx);
    }

    /// A peer has said what it has.
    fn on_peer_counts(
        &mut self,
        peer: usize,
        counts: &Counts,
        answers: Option<i64>,
        ctx: &mut Ctx<'_, Self>,
    ) {
        let known = &mut self.peers[peer];
        if !answers.is_some_and(|question| known.finish_resync(question, counts)) {
            known.record_ack(counts);
        }
        let progress = known.settle(self.id, &self.store.log);
        self.replicate_to(peer, ctx);
        let known = &self.peers[peer];
        if known.pending_nonce().is_some() {
            return;
        }
        if known.in_flight == 0 {
            ctx.cancel_timer(Timer::Resend(known.id));
        } else if progress {
            self.set_resend_timer(known.id, ctx);
        }
    }

    /// Sets the timer after which unacknowledged updates are sent again. The wait begins when the last of them has
    /// left.
    fn set_resend_timer(&self, peer: NodeId, ctx: &mut Ctx<'_, Self>) {
        let patience_us = ctx.patience_us((self.id, peer, PartitionId(0)));
        ctx.set_timer(Timer::Resend(peer), patience_us);
    }

    /// Sends a peer the updates that it lacks and has not been sent yet.
    fn replicate_to(&mut self, peer: usize, ctx: &mut Ctx<'_, Self>) {
        loop {
            let known = &mut self.peers[peer];
            let idle = known.in_flight == 0;
            let mut updates = known.batch(self.id, &self.store.log);
            let (to, attempt) = (known.id, known.attempt);
            let Some(first) = updates.first().map(|update| update.op) else {
                return;
            };
            if idle {
                self.set_resend_timer(to, ctx);
            }
            if defect::is(ctx.structure, Defect::PassedOnLate) && attempt.is_multiple_of(2) {
                updates.retain(|update| update.stream.origin == self.id);
            }
            let topic = Topic {
                attempt,
                ..Topic::of(first)
            };
            let body = Body::Replicate {
                updates,
                question: None,
            };
            self.send(to, topic, body, ctx);
        }
    }

    /// Asks a peer what it has. The message also tells the peer of this replica's new life.
    fn ask(&mut self, peer: usize, ctx: &mut Ctx<'_, Self>) {
        self.asked = self.asked.wrapping_add(1);
        self.peers[peer].begin_resync(self.asked);
        self.repeat_question(peer, self.asked, ctx);
    }

    fn repeat_question(&mut self, peer: usize, question: i64, ctx: &mut Ctx<'_, Self>) {
        let (to, attempt) = (self.peers[peer].id, self.peers[peer].attempt);
        self.set_resend_timer(to, ctx);
        let topic = Topic {
            attempt,
            ..Topic::counted(question as u32, PartitionId(0))
        };
        let body = Body::Replicate {
            updates: Batch::new(),
            question: Some(question),
        };
        self.send(to, topic, body, ctx);
    }

    fn retransmit(&mut self, peer: usize, ctx: &mut Ctx<'_, Self>) {
        let known = &mut self.peers[peer];
        if let Some(question) = known.pending_nonce() {
            known.attempt += 1;
            self.repeat_question(peer, question, ctx);
        } else if known.in_flight > 0 {
            known.attempt += 1;
            known.start_over();
            self.replicate_to(peer, ctx);
        }
    }

    fn send(&self, to: NodeId, topic: Topic, body: Body, ctx: &mut Ctx<'_, Self>) {
        let life = self.life;
        ctx.send(to, Envelope { life, topic, body });
    }
}
