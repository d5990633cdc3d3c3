//! The failover manager of a chain. It removes a replica that is silent, and adds one that is back at the tail.
//!
//! It removes the head only if the next member has caught up, so the head always has every acknowledged write. If no such member
//! runs, the chain waits for the last one.
//!
//! That member may come back with a *suspect* disk, which may have lost writes. Then the manager waits for every replica that may
//! have more, and the most up-to-date log leads, as in Kafka's unclean recovery (KIP-966).
//!
//! An *incarnation* is one life of a replica: its number grows with each restart. `ctx.note` adds a record to the trace.

use std::sync::Arc;

use super::config::{Config, Member};
use super::disk::StoreChange;
use super::wire::{Body, Envelope, Outbox, Report};
use super::{ChainCtx, PARTITION, Timer};
use crate::primitives::ids::{ClientId, NodeId, Place, Position};
use crate::trace::Kind;

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Manager {
    id: NodeId,
    config: Arc<Config>,
    /// The last configuration on disk. Only that one is announced.
    announced: Arc<Config>,
    /// The replicas that are considered down, as a bitmask.
    down: u16,
    /// The members that are known to have caught up, as a bitmask.
    caught_up: u16,
    /// For the next configuration: the removed replicas that may have the last copy of a write, as a bitmask.
    reserve: u16,
    /// During an unclean recovery: the incarnation of the suspect head.
    recovering_head: Option<i64>,
    /// The ends of the logs, as replicas have reported them under the current configuration.
    log_ends: Vec<(NodeId, Position)>,
    outbox: Outbox,
}

impl Manager {
    /// `is_first` says that the system is new, so that all members have caught up.
    pub fn new(id: NodeId, config: Arc<Config>, is_first: bool) -> Self {
        Manager {
            id,
            announced: Arc::clone(&config),
            reserve: config.reserve,
            config,
            down: 0,
            caught_up: if is_first { u16::MAX } else { 0 },
            recovering_head: None,
            log_ends: Vec::new(),
            outbox: Outbox::default(),
        }
    }

    pub fn start(&mut self, ctx: ChainCtx<'_, '_>) {
        // The first timeout is a round trip longer, because the first heartbeat still has to travel.
        let network = &ctx.settings.network;
        let round_trip_us = network.slow_round_trip_us(Place::Node(self.id), ctx.structure);
        for node in ctx.structure.replicas() {
            let wait_us = ctx.settings.failure_timeout_us + round_trip_us;
            ctx.set_timer(Timer::Silence(node), wait_us);
        }
    }

    pub fn on_message(&mut self, from: NodeId, message: Envelope, ctx: ChainCtx<'_, '_>) {
        let Body::Heartbeat(report) = message.body else {
            return;
        };
        let (incarnation, sender_config) = (report.incarnation, message.config);
        if sender_config.number >= self.config.number && sender_config != self.config {
            // The sender has a configuration that this manager does not know, so the manager has lost its disk. It reissues the
            // sender's members under a new number, which supersedes both configurations.
            (self.caught_up, self.reserve) = (0, sender_config.reserve);
            self.reconfigure(sender_config.members.clone(), &sender_config, ctx);
        }
        let was_down = self.down & from.bit() != 0;
        let index = self.config.index_of(from);
        match index.map(|index| self.config.members[index]) {
            // This heartbeat was overtaken by one of a later incarnation.
            Some(member) if incarnation < member.incarnation && !was_down => return,
            // The usual case: a member that has not restarted.
            Some(member) if incarnation == member.incarnation => {
                if report.ready_since == Some(member.since) {
                    self.caught_up |= from.bit();
                }
                if sender_config == self.config {
                    self.log_ends.retain(|(node, _)| *node != from);
                    self.log_ends.push((from, report.last));
                    if self.is_head(from) {
                        // The head has every acknowledged write, so no removed replica is needed.
                        self.reserve = 0;
                    }
                }
                self.set_down(from, false, ctx);
            }
            // A member has restarted.
            Some(_) => {
                self.set_down(from, true, ctx);
                self.remove_down_members(ctx);
                if report.is_suspect && self.is_head(from) {
                    self.recover_uncleanly(report, ctx)
                } else {
                    self.admit(from, incarnation, ctx)
                }
            }
            None => self.admit(from, incarnation, ctx),
        }
        ctx.set_timer(Timer::Silence(from), ctx.settings.failure_timeout_us);
        self.remove_down_members(ctx);
        if sender_config.number < self.announced.number {
            ctx.send(from, self.outbox.wrap(&self.announced, Body::Appoint));
        }
    }

    /// Called when a replica's heartbeats have stopped, or its connection has closed.
    pub fn on_silence(&mut self, node: NodeId, ctx: ChainCtx<'_, '_>) {
        self.set_down(node, true, ctx);
        self.remove_down_members(ctx);
    }

    /// Announces a configuration to replicas and clients, once it is on disk.
    pub fn on_persisted(&mut self, config: Arc<Config>, ctx: ChainCtx<'_, '_>) {
        let members = config.members.iter();
        ctx.note(Kind::InSync {
            node: self.id,
            partition: PARTITION,
            members: members.fold(0, |bits, member| bits | member.node.bit()),
        });
        debug_assert!(
            config.number > self.announced.number,
            "each chain has a higher number than the last"
        );
        self.announced = config;
        if self.announced != self.config {
            // A newer configuration is already on its way to the disk.
            return;
        }
        for node in ctx.structure.replicas() {
            if self.down & node.bit() == 0 {
                ctx.send(node, self.outbox.wrap(&self.config, Body::Appoint));
            }
        }
        for client in 0..ctx.structure.region_by_client.len() as u8 {
            ctx.reply(
                ClientId(client),
                self.config.head_and_tail_reply(self.config.number),
            );
        }
    }

    fn is_head(&self, node: NodeId) -> bool {
        self.config.index_of(node) == Some(0)
    }

    fn set_down(&mut self, replica: NodeId, is_down: bool, ctx: ChainCtx<'_, '_>) {
        let was_down = self.down & replica.bit() != 0;
        if is_down != was_down {
            self.down ^= replica.bit();
            let node = self.id;
            ctx.note(Kind::Doubted {
                node,
                of: replica,
                gone: is_down,
            });
        }
    }

    fn remove_down_members(&mut self, ctx: ChainCtx<'_, '_>) {
        loop {
            let mut members = self.config.members.clone();
            let can_replace_head =
                (members.get(1)).is_some_and(|next| self.caught_up & next.node.bit() != 0);
            let is_down = |member: &Member| self.down & member.node.bit() != 0;
            let last_down = members.iter().rposition(is_down);
            let Some(index) = last_down.filter(|index| *index > 0 || can_replace_head) else {
                return;
            };
            self.reserve |= members.remove(index).node.bit();
            self.reconfigure(members, &Arc::clone(&self.config), ctx);
        }
    }

    /// Unclean recovery: the head has restarted with a suspect disk, and no member is known to have caught up. The head stays out
    /// until all logs are known.
    fn recover_uncleanly(&mut self, head: Report, ctx: ChainCtx<'_, '_>) {
        let mut members = self.config.members.clone();
        let node = members[0].node;
        if self.reserve != 0 {
            return;
        }
        if members.len() > 1
            && self.recovering_head.replace(head.incarnation) != Some(head.incarnation)
        {
            // Under a new number, replicas ignore what the head sent before it crashed. So their next reports are final.
            return self.reconfigure(members, &Arc::clone(&self.config), ctx);
        }
        let (mut best_index, mut best_last) = (0, head.last);
        for (index, member) in members.iter().enumerate().skip(1) {
            match self
                .log_ends
                .iter()
                .find(|(reporter, _)| *reporter == member.node)
            {
                Some((_, last)) if *last > best_last => (best_index, best_last) = (index, *last),
                Some(_) => {}
                None => return,
            }
        }
        if best_index > 0 {
            members[0] = members.remove(best_index);
            self.reconfigure(members, &Arc::clone(&self.config), ctx);
        }
        self.recovering_head = None;
        self.admit(node, head.incarnation, ctx);
    }

    /// Adds a replica at the tail. A head that nobody could replace keeps its place.
    fn admit(&mut self, node: NodeId, incarnation: i64, ctx: ChainCtx<'_, '_>) {
        self.set_down(node, false, ctx);
        self.caught_up &= !node.bit();
        self.reserve &= !node.bit();
        let since = self.config.number + 1;
        let member = Member {
            node,
            incarnation,
            since,
        };
        let mut members = self.config.members.clone();
        match self.config.index_of(node) {
            Some(index) => members[index] = member,
            None => members.push(member),
        }
        self.reconfigure(members, &Arc::clone(&self.config), ctx);
    }

    fn reconfigure(&mut self, members: Vec<Member>, before: &Config, ctx: ChainCtx<'_, '_>) {
        let nodes = members.iter().map(|member| member.node.bit());
        debug_assert!(
            nodes.fold(0, |all, bit| all | bit).count_ones() as usize == members.len(),
            "a replica has one place in a chain"
        );
        self.log_ends.clear();
        self.config = Arc::new(Config {
            number: before.number + 1,
            epoch: before.epoch + u32::from(members[0] != before.members[0]),
            members,
            reserve: self.reserve,
        });
        ctx.persist(StoreChange::Config(Arc::clone(&self.config)));
    }
}
