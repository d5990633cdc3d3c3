//! What a script or a person does to the world: one function for each kind of intervention.

use std::sync::Arc;

use super::{Event, EventKind, Node, Step, World, index};
use crate::engine::client::Client;
use crate::faults;
use crate::primitives::ids::{ClientId, NodeId, Place, Places};
use crate::primitives::rng::DrawAddress;
use crate::primitives::time::SimTime;
use crate::protocol::{Disk, Replica, drawn_part_us};
use crate::scenario::{Intervention, Target, Targets};
use crate::trace::{Kind, Sink};
use crate::view::Role;

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    pub(super) fn intervene(&mut self, entry: u16, does: &Intervention) {
        match does {
            Intervention::Crash {
                node,
                lose_disk,
                within_us: 0,
            } => self.crash_target(entry, *node, *lose_disk),
            Intervention::Crash {
                node,
                lose_disk,
                within_us,
            } => {
                let draw = self.world.rng.draw(DrawAddress::scripted(entry));
                let at = self.world.now.after_us(drawn_part_us(draw, *within_us));
                let (node, lose_disk) = (*node, *lose_disk);
                let what = EventKind::Crash {
                    entry,
                    node,
                    lose_disk,
                };
                self.world.queue.push(at, Event { cause: None, what });
            }
            Intervention::Restart(target) => {
                if let Some(node) = self.start_target(*target) {
                    self.restart(node);
                }
            }
            Intervention::Pause(target) => {
                if let Some(node) = self.stop_target(*target) {
                    self.pause(node);
                }
            }
            Intervention::Resume(target) => {
                if let Some(node) = self.start_target(*target) {
                    self.resume(node);
                }
            }
            Intervention::Skew { node, by_us } => {
                let node = match node {
                    Target::Node(node) => Some(*node),
                    Target::Leader => self.world.leader(),
                };
                if let Some(node) = node {
                    self.world.nodes[index(node)].skew_us = *by_us;
                    let by_us = *by_us;
                    self.record(Kind::Skewed { node, by_us });
                }
            }
            Intervention::Cut { from, to, one_way } => {
                let (from, to) = self.link(Some(*from), *to);
                self.world.faults.cut(from, to);
                if !one_way {
                    self.world.faults.cut(to, from);
                }
                let both_ways = !one_way;
                self.record(Kind::Cut {
                    from,
                    to,
                    both_ways,
                });
                self.begin_gossip();
                if self.world.scenario.entry_has(entry, "drops_messages") {
                    let crosses = |sender, receiver| from.contains(sender) && to.contains(receiver);
                    self.drop_all(&|way| {
                        crosses(way.from, way.to) || both_ways && crosses(way.to, way.from)
                    });
                }
                if self.world.scenario.entry_has(entry, "tells_clients") {
                    self.tell_of_links(true);
                }
            }
            Intervention::Heal { from, to } => {
                let (from, to) = self.link(*from, *to);
                self.gossip_after_healing(from, to);
                self.world.faults.heal(from, to);
                self.world.faults.heal(to, from);
                self.tell_of_links(false);
                self.world.mind_rest();
                self.record(Kind::Healed { from, to });
            }
            Intervention::Slow { from, to, by_us } => {
                let (from, to) = self.link(Some(*from), *to);
                let by_us = *by_us;
                self.world.faults.slow(from, to, by_us);
                self.world.faults.slow(to, from, by_us);
                self.world.mind_rest();
                self.record(Kind::Slowed { from, to, by_us });
            }
            Intervention::Drop(which) => self.drop_message(which),
            Intervention::Delay { which, by_us } => self.delay_message(which, *by_us),
            Intervention::Restore { node, as_of } => self.restore(*node, *as_of),
            Intervention::Promote { node, forced } => {
                let (to, forced) = (*node, *forced || self.world.settings.options.forces_promote);
                self.cause = Some(self.record(Kind::Ordered { node: to, forced }));
                let ordered = self.world.nodes[index(to)].replica.as_ref();
                let logs = ordered.map(|replica| replica.view(&self.world.settings).logs);
                for i in 0..self.world.nodes.len() {
                    if !self.world.nodes[i].paused {
                        self.replica(NodeId(i as u8), |replica, ctx| {
                            for log in logs.iter().flatten() {
                                if forced && log.role != Role::Leader {
                                    replica.on_seen_following(to, log.partition);
                                }
                            }
                            replica.on_order(to, forced, ctx);
                        });
                    }
                }
            }
            Intervention::Set(settings) => {
                self.world.settings = Arc::new(settings.as_ref().clone());
                self.world.mind_rest();
                self.cause = Some(self.record(Kind::Changed { script: entry }));
                self.plan_backup();
                for i in 0..self.world.nodes.len() {
                    self.replica(NodeId(i as u8), |replica, ctx| replica.on_settings(ctx));
                }
                for i in 0..self.world.clients.len() {
                    self.client(ClientId(i as u8), Client::on_settings);
                }
            }
            Intervention::Do { client, act } => {
                self.client(*client, |client, ctx| client.on_scripted(*act, ctx))
            }
        }
    }

    /// Tells each client which of its links are cut or, with `of_cuts` off, which work.
    fn tell_of_links(&mut self, of_cuts: bool) {
        let (structure, faults) = (&self.world.scenario.structure, &self.world.faults);
        for (id, client) in (0..).zip(&mut self.world.clients) {
            for node in structure.replicas() {
                match faults.is_cut(Place::Client(ClientId(id)), Place::Node(node)) {
                    true if of_cuts => client.on_cut(node, structure),
                    false if !of_cuts => client.on_heal(node),
                    _ => {}
                }
            }
        }
    }

    pub(super) fn crash_target(&mut self, entry: u16, target: Target, lose_disk: bool) {
        let Some(node) = self.stop_target(target) else {
            return;
        };
        self.crash(node, lose_disk);
        if self.world.scenario.entry_has(entry, "drops_messages") {
            self.drop_all(&|way| way.from == Place::Node(node));
        }
        if self.world.scenario.entry_has(entry, "tells_clients") {
            for client in &mut self.world.clients {
                client.on_crash(node, &self.world.scenario.structure);
            }
        }
    }

    /// The replica that a crash or a pause hits.
    fn stop_target(&mut self, target: Target) -> Option<NodeId> {
        match target {
            Target::Node(node) => Some(node),
            Target::Leader => {
                let leader = self.world.leader();
                self.world.stopped_leader = leader.or(self.world.stopped_leader);
                leader
            }
        }
    }

    /// The replica that is restarted or resumed.
    fn start_target(&self, target: Target) -> Option<NodeId> {
        match target {
            Target::Node(node) => Some(node),
            Target::Leader => self.world.stopped_leader,
        }
    }

    /// The two sides of a link. If the second is not named, it is everybody else. If neither is named, both are
    /// everybody.
    fn link(&self, from: Option<Targets>, to: Option<Targets>) -> (Places, Places) {
        let world = &self.world;
        let all = faults::everywhere(world.real_nodes(), world.clients.len());
        let from = from.map_or(all, |from| self.places(from));
        let to = match to {
            Some(to) => self.places(to),
            None if from == all => all,
            None => faults::others(all, from),
        };
        (from, to)
    }

    /// The named places, with "leader" replaced by the current leader.
    pub(super) fn places(&self, targets: Targets) -> Places {
        let mut places = targets.places;
        if let Some(leader) = self.world.leader().filter(|_| targets.leader) {
            places.insert(Place::Node(leader));
        }
        places
    }

    pub(super) fn crash(&mut self, node: NodeId, disk_lost: bool) {
        let machine = &mut self.world.nodes[index(node)];
        if machine.replica.take().is_none() {
            return;
        }
        machine.life += 1;
        machine.timers.clear();
        machine.disk_free = SimTime::ZERO;
        machine.paused = false;
        let waiting = std::mem::take(&mut machine.waiting);
        self.record_persisted_meanwhile(node, &waiting);
        if disk_lost {
            let empty = R::Disk::replacement(&self.world.scenario.structure);
            self.world.nodes[index(node)].disk = empty;
        }
        let crashed = self.record(Kind::Crashed { node, disk_lost });
        self.tell_of_process(node, false, crashed);
        self.begin_gossip();
        let is_replica = node.0 < self.world.scenario.structure.nodes;
        if !disk_lost && is_replica && !self.world.settings.options.crash_keeps_cache {
            self.lose_cache(node, crashed);
        }
        for event in waiting {
            match event.what {
                EventKind::Deliver { .. } => {
                    self.world.in_flight -= 1;
                    self.cause = event.cause;
                    self.record(Kind::Undelivered);
                }
                EventKind::Leave { .. } => self.world.in_flight -= 1,
                _ => {}
            }
        }
        self.cause = None;
    }

    /// If a paused replica crashes, records what its disk had persisted meanwhile. The replica finds that when it
    /// restarts.
    fn record_persisted_meanwhile(&mut self, node: NodeId, waiting: &[Event<R>]) {
        let told = self.cause;
        for event in waiting {
            let EventKind::PersistedMeanwhile { change, .. } = &event.what else {
                continue;
            };
            let mut alone = R::Disk::empty(&self.world.scenario.structure);
            alone.apply(change);
            let held = self.world.nodes[index(node)].disk.contents(node);
            self.cause = event.cause;
            for kind in alone.contents(node) {
                if held.contains(&kind) {
                    self.record(kind);
                }
            }
        }
        self.cause = told;
    }

    pub(super) fn restart(&mut self, node: NodeId) {
        let (structure, settings) = (&self.world.scenario.structure, &self.world.settings);
        let machine = &mut self.world.nodes[index(node)];
        if machine.replica.is_none() {
            debug_assert!(
                machine.timers.is_empty() && machine.waiting.is_empty() && !machine.paused,
                "only the disk survives a crash"
            );
            machine.replica = Some(R::recover(node, structure, settings, &machine.disk));
            let restarted = self.record(Kind::Restarted { node });
            self.cause = Some(restarted);
            self.tell_of_process(node, true, restarted);
            for client in &mut self.world.clients {
                client.on_restart(node);
            }
            self.replica(node, |replica, ctx| replica.on_start(ctx));
            if self.world.settings.options.gossip_us > 0 {
                // A node that starts counts only those that it hears from.
                self.end_gossip(node, u16::MAX);
            }
        }
    }

    fn pause(&mut self, node: NodeId) {
        let machine = &mut self.world.nodes[index(node)];
        if machine.replica.is_some() && !machine.paused {
            machine.paused = true;
            self.record(Kind::Paused { node });
            self.begin_gossip();
        }
    }

    fn resume(&mut self, node: NodeId) {
        let machine = &mut self.world.nodes[index(node)];
        if !machine.paused {
            return;
        }
        machine.paused = false;
        let waiting = std::mem::take(&mut machine.waiting);
        self.record(Kind::Resumed { node });
        self.begin_gossip();
        for event in waiting {
            self.cause = event.cause;
            if let EventKind::Timer { timer, .. } = event.what {
                // The timer is late, so it goes off now.
                let now = self.world.now;
                if let Some(armed) = self.world.nodes[index(node)].timers.get_mut(timer) {
                    armed.queued = now;
                    armed.at = armed.at.map(|at| at.min(now));
                }
            }
            self.dispatch(event.what);
        }
    }
}

impl<R: Replica> World<R> {
    /// Updates the settling time, which depends on the settings and on slow links.
    fn mind_rest(&mut self) {
        let (structure, slow_us) = (&self.scenario.structure, self.faults.slowest_us());
        self.quiescence
            .configure(&self.settings, structure, slow_us);
    }

    /// The leader of the first partition. If several running replicas believe that they lead, it is the one with the
    /// highest epoch.
    pub(super) fn leader(&self) -> Option<NodeId> {
        let leads = |node: &Node<R>| {
            let view = node.replica.as_ref()?.view(&self.settings);
            let log = view.logs.first()?;
            (log.role == Role::Leader).then_some((log.epoch, view.id))
        };
        self.nodes
            .iter()
            .filter_map(leads)
            .max()
            .map(|(_, node)| node)
    }
}
