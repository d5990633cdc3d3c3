//! The failover manager of a chain. It removes a replica that is silent, and adds one that is back at the tail.
//!
//! It removes the head only if the next member has caught up. So the head always has every write that was "done". If no
//! such member runs, the chain waits for the last one.
//!
//! That one may come back with a disk that has lost writes. Then the manager waits for every replica that may have more, and
//! the most up-to-date log leads, as in Kafka's unclean recovery (KIP-966).

use std::sync::Arc;

use super::config::{Config, Member};
use super::disk::StoreChange;
use super::wire::{Body, Envelope, Outbox, PARTITION, Report};
use super::{ChainCtx, Timer};
use crate::primitives::ids::{ClientId, NodeId, Place, Position};
use crate::trace::Kind;

/// The manager.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Manager {
    id: NodeId,
    config: Arc<Config>,
    /// The last chain that is on its disk. Only that one is told to others.
    announced: Arc<Config>,
    /// The replicas that it considers down, as bits.
    silent: u16,
    /// The members that are known to have caught up, as bits.
    ready: u16,
    /// [`Config::reserve`] of the next chain.
    reserve: u16,
    /// The life of the suspect head for which it compares the logs.
    recovers: Option<i64>,
    /// The ends of the logs, as replicas have reported them under the current chain.
    logs: Vec<(NodeId, Position)>,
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
            silent: 0,
            ready: if is_first { u16::MAX } else { 0 },
            recovers: None,
            logs: Vec::new(),
            outbox: Outbox::default(),
        }
    }

    pub fn start(&mut self, ctx: ChainCtx<'_, '_>) {
        // The first heartbeat still has to travel.
        let network = &ctx.settings.network;
        let way_us = network.slow_round_trip_us(Place::Node(self.id), ctx.structure);
        for node in ctx.structure.replicas() {
            let wait_us = ctx.settings.failure_timeout_us + way_us;
            ctx.set_timer(Timer::Silence(node), wait_us);
        }
    }

    pub fn on_message(&mut self, from: NodeId, message: Envelope, ctx: ChainCtx<'_, '_>) {
        let Body::Heartbeat(report) = message.body else {
            return;
        };
        let (life, theirs) = (report.life, message.config);
        if theirs.number >= self.config.number && theirs != self.config {
            // The manager has lost its disk. A new number settles which chain counts.
            (self.ready, self.reserve) = (0, theirs.reserve);
            self.change(theirs.members.clone(), &theirs, ctx);
        }
        let was_silent = self.silent & from.bit() != 0;
        let member = self.config.place_of(from).map(|at| self.config.members[at]);
        match member {
            // This heartbeat was overtaken by one of a later life.
            Some(member) if life < member.life && !was_silent => return,
            Some(member) if life == member.life => {
                if report.ready_since == Some(member.since) {
                    self.ready |= from.bit();
                }
                if theirs == self.config {
                    self.logs.retain(|(node, _)| *node != from);
                    self.logs.push((from, report.last));
                    if self.config.place_of(from) == Some(0) {
                        self.reserve = 0;
                    }
                }
                self.note_doubt(from, false, ctx);
            }
            Some(_) => {
                self.note_doubt(from, true, ctx);
                self.remove_the_silent(ctx);
                if report.is_suspect && self.config.place_of(from) == Some(0) {
                    self.recover(report, ctx)
                } else {
                    self.admit(from, life, ctx)
                }
            }
            None => self.admit(from, life, ctx),
        }
        ctx.set_timer(Timer::Silence(from), ctx.settings.failure_timeout_us);
        self.remove_the_silent(ctx);
        if theirs.number < self.announced.number {
            ctx.send(from, self.outbox.wrap(&self.announced, Body::Appoint));
        }
    }

    /// A replica's heartbeats have stopped, or its connection has closed.
    pub fn on_silence(&mut self, node: NodeId, ctx: ChainCtx<'_, '_>) {
        self.note_doubt(node, true, ctx);
        self.remove_the_silent(ctx);
    }

    /// A chain is on its disk. It tells the replicas and the clients.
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
            return;
        }
        for node in ctx.structure.replicas() {
            if self.silent & node.bit() == 0 {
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

    fn note_doubt(&mut self, of: NodeId, gone: bool, ctx: ChainCtx<'_, '_>) {
        if gone != (self.silent & of.bit() != 0) {
            self.silent ^= of.bit();
            let node = self.id;
            ctx.note(Kind::Doubted { node, of, gone });
        }
    }

    fn remove_the_silent(&mut self, ctx: ChainCtx<'_, '_>) {
        loop {
            let mut members = self.config.members.clone();
            let has_heir = (members.get(1)).is_some_and(|next| self.ready & next.node.bit() != 0);
            let is_silent = |member: &Member| self.silent & member.node.bit() != 0;
            let last_silent = members.iter().rposition(is_silent);
            let Some(place) = last_silent.filter(|place| *place > 0 || has_heir) else {
                return;
            };
            self.reserve |= members.remove(place).node.bit();
            self.change(members, &Arc::clone(&self.config), ctx);
        }
    }

    /// The head has restarted with a suspect disk, and no member is known to have caught up. It stays out until all logs are known.
    fn recover(&mut self, head: Report, ctx: ChainCtx<'_, '_>) {
        let mut members = self.config.members.clone();
        let node = members[0].node;
        if self.reserve != 0 {
            return;
        }
        if members.len() > 1 && self.recovers.replace(head.life) != Some(head.life) {
            // Under a new number, replicas ignore what the head sent before it crashed. So their next reports are final.
            return self.change(members, &Arc::clone(&self.config), ctx);
        }
        let mut best = (0, head.last);
        for (place, member) in members.iter().enumerate().skip(1) {
            match self.logs.iter().find(|(of, _)| *of == member.node) {
                Some((_, last)) if *last > best.1 => best = (place, *last),
                Some(_) => {}
                None => return,
            }
        }
        if best.0 > 0 {
            members[0] = members.remove(best.0);
            self.change(members, &Arc::clone(&self.config), ctx);
        }
        self.recovers = None;
        self.admit(node, head.life, ctx);
    }

    /// Adds a replica at the tail. A head that nobody could replace keeps its place.
    fn admit(&mut self, node: NodeId, life: i64, ctx: ChainCtx<'_, '_>) {
        self.note_doubt(node, false, ctx);
        self.ready &= !node.bit();
        self.reserve &= !node.bit();
        let since = self.config.number + 1;
        let member = Member { node, life, since };
        let mut members = self.config.members.clone();
        match self.config.place_of(node) {
            Some(place) => members[place] = member,
            None => members.push(member),
        }
        self.change(members, &Arc::clone(&self.config), ctx);
    }

    fn change(&mut self, members: Vec<Member>, before: &Config, ctx: ChainCtx<'_, '_>) {
        let nodes = members.iter().map(|member| member.node.bit());
        debug_assert!(
            nodes.fold(0, |all, bit| all | bit).count_ones() as usize == members.len(),
            "a replica has one place in a chain"
        );
        self.logs.clear();
        self.config = Arc::new(Config {
            number: before.number + 1,
            epoch: before.epoch + u32::from(members[0] != before.members[0]),
            members,
            reserve: self.reserve,
        });
        ctx.persist(StoreChange::Config(Arc::clone(&self.config)));
    }
}
