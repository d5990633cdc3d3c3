//! A replica under chain replication: its log, and what it does as the head, in the middle or as the tail.
//!
//! Each member persists an entry, applies it (which makes it visible to reads), and forwards it to its successor. The tail
//! acknowledges it to the client. A member is *ready* once it has caught up in the configuration that it joined.

use std::sync::Arc;

use super::config::{Config, FIRST_INCARNATION};
use super::disk::{self, Entry, Store, StoreChange};
use super::wire::{Body, Envelope, Outbox, Report};
use super::{ChainCtx, PARTITION, Timer};
use crate::primitives::ids::{
    Change, Held, KeyId, KeySet, NodeId, OpId, Position, Value, Version, WriteId,
};
use crate::primitives::shared::SharedVec;
use crate::protocol::{KnownLeader, ReadItems, Reply};
use crate::scenario::Structure;
use crate::trace::Kind;
use crate::view::{EntryView, LogView, Role};

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Member {
    id: NodeId,
    /// The incarnation number: the clock at the last restart. `None` between recovery and `start`.
    incarnation: Option<i64>,
    /// Whether this incarnation began with a disk that may have lost entries.
    is_suspect: bool,
    config: Arc<Config>,
    /// `None` until this member has caught up. Then the number of the configuration in which it joined.
    ready_since: Option<u32>,
    /// While catching up: how many entries must be applied.
    catches_up_to: Option<u32>,
    log: SharedVec<Entry>,
    /// How many entries are on disk.
    persisted: u32,
    /// How many entries are visible to reads. Only these are forwarded.
    applied: u32,
    /// How many entries the tail is known to have.
    committed: u32,
    /// The values after the applied entries, by key.
    pub visible_values: Vec<Held>,
    /// `None` until the successor has reported its log.
    link: Option<Link>,
    /// Reads that wait until this new tail has caught up.
    parked_reads: Vec<(OpId, KeySet)>,
    outbox: Outbox,
}

/// How much of this log the successor has.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Link {
    /// How many entries are known to match.
    matched: u32,
    /// How many entries match if all that was sent arrives.
    sent: u32,
    /// Whether the link is new in this configuration, so the successor may still be waiting for its first `Append`.
    is_new: bool,
}

impl Member {
    /// A member of the initial configuration.
    pub fn new(id: NodeId, structure: &Structure) -> Self {
        Member {
            id,
            incarnation: Some(FIRST_INCARNATION),
            is_suspect: false,
            config: Arc::new(Config::first(structure)),
            ready_since: Some(1),
            catches_up_to: None,
            log: SharedVec::default(),
            persisted: 0,
            applied: 0,
            committed: 0,
            visible_values: vec![Held::default(); usize::from(structure.keys)],
            link: Some(Link::default()),
            parked_reads: Vec::new(),
            outbox: Outbox::default(),
        }
    }

    /// A replica that has restarted. It is in no chain until the manager says so.
    pub fn recover(id: NodeId, structure: &Structure, disk: &Store) -> Self {
        let mut member = Member {
            incarnation: None,
            is_suspect: disk.is_suspect,
            ready_since: None,
            log: disk.log.clone(),
            persisted: disk.log.len() as u32,
            link: None,
            ..Member::new(id, structure)
        };
        member.make_visible(member.persisted);
        member
    }

    pub fn start(&mut self, ctx: ChainCtx<'_, '_>) {
        self.incarnation.get_or_insert(ctx.now.0);
        if self.is_head() {
            self.note_promoted(ctx);
        }
        self.send_heartbeat(ctx);
    }

    pub fn on_message(&mut self, from: NodeId, message: Envelope, ctx: ChainCtx<'_, '_>) {
        if message.config.number > self.config.number {
            self.adopt(Arc::clone(&message.config), ctx);
        }
        if message.config != self.config {
            return;
        }
        let is_from_predecessor = self.predecessor() == Some(from);
        let is_from_successor = self.successor() == Some(from);
        match message.body {
            Body::Append {
                previous,
                entries,
                committed,
            } if is_from_predecessor => self.append(previous, entries, committed, ctx),
            Body::Inspect if is_from_predecessor => {
                self.send(from, Body::Inspected(self.log.clone()), ctx);
            }
            Body::Inspected(log) if is_from_successor => self.on_successor_log(&log, ctx),
            Body::Ack(upto) if is_from_successor => self.count_ack(upto.index, ctx),
            _ => {}
        }
    }

    pub fn on_timer(&mut self, timer: Timer, ctx: ChainCtx<'_, '_>) {
        match timer {
            Timer::Heartbeat => self.send_heartbeat(ctx),
            Timer::Apply(upto) => self.apply(upto, ctx),
            Timer::Resend => match &mut self.link {
                Some(link) => {
                    link.sent = link.matched;
                    let restarts_timer = true;
                    self.forward(restarts_timer, ctx);
                }
                None => self.request_successor_log(ctx),
            },
            Timer::Silence(_) => {}
        }
    }

    pub fn on_persisted(&mut self, entries: &[Entry], ctx: ChainCtx<'_, '_>) {
        for entry in entries {
            // The entry may have been discarded in the meantime.
            if disk::entry(&self.log, self.persisted + 1) == Some(*entry) {
                self.persisted += 1;
                ctx.note(entry.persisted(self.id));
            }
        }
        // Entries from a predecessor become visible only after the simulated apply lag. The head has none.
        let predecessor = self.predecessor();
        match predecessor.map_or(0, |from| ctx.unapplied_us((from, self.id, PARTITION))) {
            0 => self.apply(self.persisted, ctx),
            delay_us => ctx.set_timer(Timer::Apply(self.persisted), delay_us),
        }
    }

    /// The answer to a client that asks who leads.
    pub fn head_and_tail_reply(&self, number: u32) -> Reply {
        match self.index() {
            Some(_) => self.config.head_and_tail_reply(number),
            None => Reply::Told {
                number,
                leaders: Default::default(),
                lags: Default::default(),
            },
        }
    }

    pub fn assert_invariants(&self) {
        debug_assert!(
            self.applied <= self.persisted && self.persisted <= self.length(),
            "it shows only what is on its disk"
        );
        debug_assert!(
            self.committed <= self.length(),
            "its log begins with the tail's"
        );
        debug_assert!(
            self.link
                .is_none_or(|link| link.matched <= link.sent && link.sent <= self.applied),
            "it passes on only what it shows"
        );
        debug_assert!(
            self.parked_reads.is_empty() || self.is_tail() && !self.is_ready(),
            "reads wait only at a tail that catches up"
        );
    }

    pub fn view(&self) -> LogView {
        let first = self.log.len().saturating_sub(LogView::TAIL);
        let view = |entry: &Entry| EntryView {
            position: entry.position,
            write: Some(entry.write),
        };
        LogView {
            partition: PARTITION,
            role: if self.is_head() {
                Role::Leader
            } else {
                Role::Follower
            },
            epoch: self.config.epoch,
            tail: self.log.range(first..self.log.len()).map(view).collect(),
            length: self.length(),
            persisted: self.persisted,
            applied: self.applied,
            committed: self.committed,
            fallen_back: false,
            serving: self.is_head(),
            trimmed: 0,
            stopped: false,
        }
    }
}

/// Writes and reads.
impl Member {
    pub fn write(
        &mut self,
        op: OpId,
        (write, key, change): (WriteId, KeyId, Change),
        ctx: ChainCtx<'_, '_>,
    ) {
        if !self.is_head() {
            let head = self.index().map(|_| self.config.head());
            return reply_not_leader(op, head.unwrap_or_default(), ctx);
        }
        let mut unapplied = self.log.range(self.applied as usize..self.log.len());
        let before: Value = match unapplied.rfind(|entry| entry.key == key) {
            Some(entry) => entry.value,
            None => self.visible_value(key, ctx).value,
        };
        drop(unapplied);
        let entry = Entry {
            position: Position {
                epoch: self.config.epoch,
                index: self.length() + 1,
            },
            at: ctx.now,
            op,
            write,
            key,
            value: change.applied_to(before),
        };
        self.extend(vec![entry], ctx);
    }

    /// If the read is not `for_the_tail`, any replica answers it from its applied state.
    pub fn read(&mut self, op: OpId, keys: KeySet, for_the_tail: bool, ctx: ChainCtx<'_, '_>) {
        if for_the_tail && !self.is_tail() {
            return reply_not_leader(op, KnownLeader::default(), ctx);
        }
        if for_the_tail && !self.is_ready() {
            return self.parked_reads.push((op, keys));
        }
        let node = self.id;
        let mut items = ReadItems::new();
        for key in keys.iter() {
            let held = self.visible_value(key, ctx);
            items.push((key, node, held));
            ctx.note(Kind::Served {
                node,
                op,
                key,
                held,
            });
        }
        let answer = Reply::Answer {
            op,
            partition: PARTITION,
            items,
            upto: disk::position(&self.log, self.applied),
        };
        ctx.reply(op.client, answer);
    }

    fn visible_value(&self, key: KeyId, ctx: ChainCtx<'_, '_>) -> Held {
        ctx.settings
            .options
            .or_first(key, self.visible_values[usize::from(key.0)])
    }
}

/// Membership.
impl Member {
    fn index(&self) -> Option<usize> {
        let index = self.config.index_of(self.id);
        index.filter(|index| Some(self.config.members[*index].incarnation) == self.incarnation)
    }

    fn since(&self) -> Option<u32> {
        Some(self.config.members[self.index()?].since)
    }

    fn predecessor(&self) -> Option<NodeId> {
        Some(self.config.members[self.index()?.checked_sub(1)?].node)
    }

    fn successor(&self) -> Option<NodeId> {
        Some(self.config.members.get(self.index()? + 1)?.node)
    }

    fn is_head(&self) -> bool {
        self.index() == Some(0)
    }

    fn is_tail(&self) -> bool {
        self.index() == Some(self.config.members.len() - 1)
    }

    /// Whether this is a member that has every acknowledged write.
    fn is_ready(&self) -> bool {
        self.ready_since.is_some() && self.ready_since == self.since()
    }

    fn adopt(&mut self, config: Arc<Config>, ctx: ChainCtx<'_, '_>) {
        let led_epoch = self.is_head().then_some(self.config.epoch);
        self.config = config;
        (self.link, self.catches_up_to) = (None, None);
        ctx.cancel_timer(Timer::Resend);
        if self.is_head() && led_epoch != Some(self.config.epoch) {
            if !self.is_ready() {
                // This head has restarted. The clients of the entries on its disk no longer wait.
                (self.ready_since, self.committed) = (self.since(), self.applied);
            }
            self.note_promoted(ctx);
        } else if led_epoch.is_some() && !self.is_head() {
            ctx.note(Kind::SteppedDown {
                node: self.id,
                partition: PARTITION,
                epoch: self.config.epoch,
            });
        }
        self.resume_role(ctx);
    }

    /// Called when the configuration has changed, or this member has caught up.
    fn resume_role(&mut self, ctx: ChainCtx<'_, '_>) {
        self.request_successor_log(ctx);
        self.commit(ctx);
        for (op, keys) in std::mem::take(&mut self.parked_reads) {
            self.read(op, keys, true, ctx);
        }
    }

    fn note_promoted(&self, ctx: ChainCtx<'_, '_>) {
        ctx.note(Kind::Promoted {
            node: self.id,
            partition: PARTITION,
            epoch: self.config.epoch,
            last: disk::position(&self.log, self.length()),
        });
    }

    fn send_heartbeat(&mut self, ctx: ChainCtx<'_, '_>) {
        if let (Some(manager), Some(incarnation)) = (ctx.structure.manager(), self.incarnation) {
            let report = Report {
                incarnation,
                ready_since: self.ready_since,
                last: disk::position(&self.log, self.length()),
                is_suspect: self.is_suspect,
            };
            self.send(manager, Body::Heartbeat(report), ctx);
        }
        ctx.set_timer(Timer::Heartbeat, ctx.settings.heartbeat_us);
    }

    fn send(&mut self, to: NodeId, body: Body, ctx: ChainCtx<'_, '_>) {
        ctx.send(to, self.outbox.wrap(&self.config, body));
    }
}

/// Receiving from the predecessor.
impl Member {
    fn length(&self) -> u32 {
        self.log.len() as u32
    }

    /// Makes this log match the predecessor's, unless an earlier message was lost.
    fn append(
        &mut self,
        previous: Option<Entry>,
        mut entries: Vec<Entry>,
        committed: u32,
        ctx: ChainCtx<'_, '_>,
    ) {
        let from = previous.map_or(0, |entry| entry.position.index);
        if disk::entry(&self.log, from) != previous {
            return;
        }
        let is_in_log =
            |entry: &&Entry| disk::entry(&self.log, entry.position.index) == Some(**entry);
        let known = entries.iter().take_while(is_in_log).count();
        let new = entries.split_off(known);
        self.truncate(from + known as u32, ctx);
        let is_nothing_new = new.is_empty();
        if !is_nothing_new {
            self.extend(new, ctx);
        }
        self.committed = self.committed.max(committed);
        if !self.is_ready() {
            self.catches_up_to.get_or_insert(self.log.len() as u32);
            self.apply(self.applied, ctx);
        }
        if is_nothing_new {
            self.acknowledge(ctx);
        }
    }

    fn extend(&mut self, entries: Vec<Entry>, ctx: ChainCtx<'_, '_>) {
        debug_assert!(
            entries
                .first()
                .is_some_and(|first| first.position.index == self.length() + 1),
            "a log has no gaps"
        );
        for entry in &entries {
            ctx.note(Kind::Appended {
                node: self.id,
                partition: PARTITION,
                position: entry.position,
                write: Some(entry.write),
            });
        }
        self.log.extend(&entries);
        ctx.persist(StoreChange::Append(entries));
    }

    /// Discards entries from an earlier configuration that the current one never got.
    fn truncate(&mut self, keep: u32, ctx: ChainCtx<'_, '_>) {
        if keep >= self.length() {
            return;
        }
        for entry in self.log.range(keep as usize..self.log.len()).rev() {
            ctx.note(Kind::Discarded {
                node: self.id,
                partition: PARTITION,
                position: entry.position,
                write: Some(entry.write),
            });
        }
        self.log.truncate(keep as usize);
        ctx.persist(StoreChange::Truncate(keep));
        (self.persisted, self.committed) = (self.persisted.min(keep), self.committed.min(keep));
        let applied = std::mem::take(&mut self.applied).min(keep);
        self.visible_values.fill(Held::default());
        self.make_visible(applied);
        self.link = None;
        self.request_successor_log(ctx);
    }

    fn make_visible(&mut self, upto: u32) {
        for entry in self.log.range(self.applied as usize..upto as usize) {
            self.visible_values[usize::from(entry.key.0)] = entry.held();
        }
        self.applied = upto;
    }

    /// Applies persisted entries, and forwards them. The tail acknowledges them instead.
    fn apply(&mut self, upto: u32, ctx: ChainCtx<'_, '_>) {
        let upto = upto.min(self.persisted);
        if upto > self.applied {
            self.make_visible(upto);
            ctx.note(Kind::Applied {
                node: self.id,
                partition: PARTITION,
                position: disk::position(&self.log, upto),
            });
            self.forward(false, ctx);
            self.commit(ctx);
        }
        if self
            .catches_up_to
            .is_some_and(|target| self.applied >= target)
        {
            (self.ready_since, self.catches_up_to) = (self.since(), None);
            let committed = self.committed;
            self.resume_role(ctx);
            if self.committed == committed {
                self.acknowledge(ctx);
            }
        }
    }

    /// On the tail: acknowledges all applied entries to their clients. So a new tail does that for the writes that were on their
    /// way to the old one.
    fn commit(&mut self, ctx: ChainCtx<'_, '_>) {
        if !self.is_tail() || !self.is_ready() || self.applied <= self.committed {
            return;
        }
        let (first, end) = (self.committed as usize, self.applied as usize);
        for &Entry {
            op,
            write,
            position,
            ..
        } in self.log.range(first..end)
        {
            let version = Version::Log(position);
            ctx.note(Kind::Acknowledged {
                node: self.id,
                op,
                write,
                partition: PARTITION,
                version,
                epoch: self.config.epoch,
            });
            ctx.reply(op.client, Reply::Done { op, version });
        }
        self.committed = self.applied;
        self.acknowledge(ctx);
    }

    fn acknowledge(&mut self, ctx: ChainCtx<'_, '_>) {
        if let Some(predecessor) = self.predecessor()
            && self.is_ready()
        {
            let upto = disk::position(&self.log, self.committed);
            self.send(predecessor, Body::Ack(upto), ctx);
        }
    }
}

/// Sending to the successor.
impl Member {
    fn request_successor_log(&mut self, ctx: ChainCtx<'_, '_>) {
        if let Some(successor) = self.successor()
            && self.is_ready()
        {
            self.send(successor, Body::Inspect, ctx);
            // No write gets past this member until the answer is there, so it soon asks again.
            let wait_us = ctx.settings.failure_timeout_us.min(ctx.settings.resend_us);
            ctx.set_timer(Timer::Resend, wait_us);
        }
    }

    fn on_successor_log(&mut self, theirs: &SharedVec<Entry>, ctx: ChainCtx<'_, '_>) {
        if self.link.is_some() || !self.is_ready() {
            return;
        }
        let pairs = self.log.range(0..self.applied as usize).zip(theirs.iter());
        let matched = pairs.take_while(|(mine, theirs)| mine == theirs).count() as u32;
        self.link = Some(Link {
            matched,
            sent: matched,
            is_new: true,
        });
        self.forward(true, ctx);
    }

    /// Sends the applied entries that are not sent yet. `restarts_timer` is set if no earlier message is expected to bring an
    /// answer.
    fn forward(&mut self, restarts_timer: bool, ctx: ChainCtx<'_, '_>) {
        let (Some(successor), Some(link)) = (self.successor(), &mut self.link) else {
            return;
        };
        let from = std::mem::replace(&mut link.sent, self.applied);
        if restarts_timer || (from <= self.committed && !link.is_new) {
            self.set_resend_timer(successor, ctx);
        }
        let entries = self.log.range(from as usize..self.applied as usize);
        let append = Body::Append {
            previous: disk::entry(&self.log, from),
            entries: entries.copied().collect(),
            committed: self.committed.min(self.applied),
        };
        self.send(successor, append, ctx);
    }

    fn set_resend_timer(&self, successor: NodeId, ctx: ChainCtx<'_, '_>) {
        let timeout_us = ctx.resend_timeout_us((self.id, successor, PARTITION));
        ctx.set_timer(Timer::Resend, timeout_us);
    }

    /// Records that the tail has the log up to here, so that these entries need no retransmission.
    fn count_ack(&mut self, upto: u32, ctx: ChainCtx<'_, '_>) {
        let (Some(successor), Some(link)) = (self.successor(), &mut self.link) else {
            return;
        };
        let upto = upto.min(link.sent);
        (link.matched, link.is_new) = (link.matched.max(upto), false);
        if link.matched == link.sent && upto.max(self.committed) >= link.sent {
            ctx.cancel_timer(Timer::Resend);
        } else if upto > self.committed {
            self.set_resend_timer(successor, ctx);
        }
        if upto > self.committed {
            self.committed = upto;
            self.acknowledge(ctx);
        }
    }
}

fn reply_not_leader(op: OpId, leader: KnownLeader, ctx: ChainCtx<'_, '_>) {
    let reply = Reply::NotLeader {
        op,
        partition: PARTITION,
        leader,
    };
    ctx.reply(op.client, reply);
}
