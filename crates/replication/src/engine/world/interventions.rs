//! Applies interventions, which a script or a person orders: crashes, pauses, cut or slow links, promotions and new settings.
//!
//! A `Step` is the handling of one event: the world, the sink for the trace, and `cause`, the record that causes what happens next.
//! `entry` is always an index into the scenario's script.

use std::sync::Arc;

use super::{Event, EventKind, Machine, Step, World, index};
use crate::engine::client::Client;
use crate::faults;
use crate::primitives::ids::{ClientId, NodeId, Place, Places};
use crate::primitives::rng::DrawAddress;
use crate::primitives::time::SimTime;
use crate::protocol::{Disk, Replica, drawn_part_us};
use crate::scenario::{Intervention, Settings, Target, Targets};
use crate::trace::{Kind, Sink};
use crate::view::Role;

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Applies an intervention. `entry` is its number in the script.
    pub(super) fn intervene(&mut self, entry: u16, intervention: &Intervention) {
        match intervention {
            Intervention::Crash {
                node,
                lose_disk,
                within_us: 0,
            } => self.crash_target(entry, *node, *lose_disk),
            // The crash comes at a random time within `within_us`.
            Intervention::Crash {
                node,
                lose_disk,
                within_us,
            } => {
                let draw = self.world.rng.draw(DrawAddress::scripted(entry));
                let at = self.world.now.after_us(drawn_part_us(draw, *within_us));
                let (node, lose_disk) = (*node, *lose_disk);
                let kind = EventKind::Crash {
                    entry,
                    node,
                    lose_disk,
                };
                self.world.queue.push(at, Event { cause: None, kind });
            }
            // As the target of a restart or a resume, "leader" means the leader that the script last stopped.
            Intervention::Restart(target) => {
                if let Some(node) = self.resolve_start_target(*target) {
                    self.restart(node);
                }
            }
            Intervention::Pause(target) => {
                if let Some(node) = self.resolve_stop_target(*target) {
                    self.pause(node);
                }
            }
            Intervention::Resume(target) => {
                if let Some(node) = self.resolve_start_target(*target) {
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
            Intervention::Cut { from, to, one_way } => self.cut_links(entry, *from, *to, *one_way),
            Intervention::Heal { from, to } => {
                let (from, to) = self.resolve_sides(*from, *to);
                self.gossip_after_healing(from, to);
                self.world.faults.heal(from, to);
                self.world.faults.heal(to, from);
                let report_cuts = false;
                self.notify_clients_of_links(report_cuts);
                self.world.update_settle_time();
                self.record(Kind::Healed { from, to });
            }
            Intervention::Slow { from, to, by_us } => {
                let (from, to) = self.resolve_sides(Some(*from), *to);
                let by_us = *by_us;
                self.world.faults.slow(from, to, by_us);
                self.world.faults.slow(to, from, by_us);
                self.world.update_settle_time();
                self.record(Kind::Slowed { from, to, by_us });
            }
            Intervention::Drop(which) => self.drop_message(which),
            Intervention::Delay { which, by_us } => self.delay_message(which, *by_us),
            Intervention::Restore { node, as_of } => self.restore(*node, *as_of),
            Intervention::Promote { node, forced } => self.promote(*node, *forced),
            Intervention::Set(settings) => self.change_settings(entry, settings),
            Intervention::Do { client, act } => {
                self.run_client(*client, |client, ctx| client.on_scripted(*act, ctx))
            }
        }
    }

    fn cut_links(&mut self, entry: u16, from: Targets, to: Option<Targets>, one_way: bool) {
        let (from, to) = self.resolve_sides(Some(from), to);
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
        self.schedule_gossip();
        if self.world.scenario.entry_has(entry, "drops_messages") {
            let crosses = |sender, receiver| from.contains(sender) && to.contains(receiver);
            self.drop_messages_where(&|envelope| {
                crosses(envelope.from, envelope.to)
                    || both_ways && crosses(envelope.to, envelope.from)
            });
        }
        if self.world.scenario.entry_has(entry, "tells_clients") {
            let report_cuts = true;
            self.notify_clients_of_links(report_cuts);
        }
    }

    /// Orders all replicas that are not paused to make `candidate` the leader: at once if `forced`, else when it has caught up.
    fn promote(&mut self, candidate: NodeId, forced: bool) {
        let forced = forced || self.world.settings.options.forces_promote;
        self.cause = Some(self.record(Kind::Ordered {
            node: candidate,
            forced,
        }));
        let replica = self.world.nodes[index(candidate)].replica.as_ref();
        let candidate_logs = replica.map(|replica| replica.view(&self.world.settings).logs);
        for i in 0..self.world.nodes.len() {
            if !self.world.nodes[i].paused {
                self.run_replica(NodeId(i as u8), |replica, ctx| {
                    // Before a forced order, the replica learns which partitions the candidate does not lead.
                    for log in candidate_logs.iter().flatten() {
                        if forced && log.role != Role::Leader {
                            replica.on_seen_following(candidate, log.partition);
                        }
                    }
                    replica.on_order(candidate, forced, ctx);
                });
            }
        }
    }

    fn change_settings(&mut self, entry: u16, settings: &Settings) {
        self.world.settings = Arc::new(settings.clone());
        self.world.update_settle_time();
        self.cause = Some(self.record(Kind::Changed { script: entry }));
        self.schedule_backup();
        for i in 0..self.world.nodes.len() {
            self.run_replica(NodeId(i as u8), |replica, ctx| replica.on_settings(ctx));
        }
        for i in 0..self.world.clients.len() {
            self.run_client(ClientId(i as u8), Client::on_settings);
        }
    }

    /// Notifies each client of its links that are cut or, without `report_cuts`, of those that work.
    fn notify_clients_of_links(&mut self, report_cuts: bool) {
        let (structure, faults) = (&self.world.scenario.structure, &self.world.faults);
        for (id, client) in (0..).zip(&mut self.world.clients) {
            for node in structure.replicas() {
                let is_cut = faults.is_cut(Place::Client(ClientId(id)), Place::Node(node));
                if is_cut && report_cuts {
                    client.on_cut(node, structure);
                } else if !is_cut && !report_cuts {
                    client.on_heal(node);
                }
            }
        }
    }

    pub(super) fn crash_target(&mut self, entry: u16, target: Target, lose_disk: bool) {
        let Some(node) = self.resolve_stop_target(target) else {
            return;
        };
        self.crash(node, lose_disk);
        if self.world.scenario.entry_has(entry, "drops_messages") {
            self.drop_messages_where(&|envelope| envelope.from == Place::Node(node));
        }
        if self.world.scenario.entry_has(entry, "tells_clients") {
            for client in &mut self.world.clients {
                client.on_crash(node, &self.world.scenario.structure);
            }
        }
    }

    /// The replica that a crash or a pause hits. If the target is "leader", remembers it for a later restart or resume.
    fn resolve_stop_target(&mut self, target: Target) -> Option<NodeId> {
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
    fn resolve_start_target(&self, target: Target) -> Option<NodeId> {
        match target {
            Target::Node(node) => Some(node),
            Target::Leader => self.world.stopped_leader,
        }
    }

    /// The two sides of a link fault. If `to` is not given, it is everybody else. If neither is given, both are everybody.
    fn resolve_sides(&self, from: Option<Targets>, to: Option<Targets>) -> (Places, Places) {
        let world = &self.world;
        let all = faults::all_places(world.real_node_count(), world.clients.len());
        let from = from.map_or(all, |from| self.resolve_places(from));
        let to = match to {
            Some(to) => self.resolve_places(to),
            None if from == all => all,
            None => faults::others(all, from),
        };
        (from, to)
    }

    /// The named places, with "leader" replaced by the current leader.
    pub(super) fn resolve_places(&self, targets: Targets) -> Places {
        let mut places = targets.places;
        if targets.leader
            && let Some(leader) = self.world.leader()
        {
            places.insert(Place::Node(leader));
        }
        places
    }

    pub(super) fn crash(&mut self, node: NodeId, disk_lost: bool) {
        let machine = &mut self.world.nodes[index(node)];
        if machine.replica.take().is_none() {
            return;
        }
        machine.incarnation += 1;
        machine.timers.clear();
        machine.disk_idle_at = SimTime::ZERO;
        machine.paused = false;
        let deferred = std::mem::take(&mut machine.deferred);
        self.record_persisted_meanwhile(node, &deferred);
        if disk_lost {
            let empty = R::Disk::replacement(&self.world.scenario.structure);
            self.world.nodes[index(node)].disk = empty;
        }
        let crashed = self.record(Kind::Crashed { node, disk_lost });
        self.announce_process_state(node, false, crashed);
        self.schedule_gossip();
        let is_replica = node.0 < self.world.scenario.structure.nodes;
        if !disk_lost && is_replica && !self.world.settings.options.crash_keeps_cache {
            self.lose_disk_cache(node, crashed);
        }
        for event in deferred {
            match event.kind {
                EventKind::Deliver { .. } => {
                    self.world.in_flight_count -= 1;
                    self.cause = event.cause;
                    self.record(Kind::Undelivered);
                }
                EventKind::Depart { .. } => self.world.in_flight_count -= 1,
                _ => {}
            }
        }
        self.cause = None;
    }

    /// If a paused replica crashes, records what its disk had persisted meanwhile. The replica finds that when it
    /// restarts.
    fn record_persisted_meanwhile(&mut self, node: NodeId, deferred: &[Event<R>]) {
        let outer_cause = self.cause;
        for event in deferred {
            let EventKind::PersistedMeanwhile { change, .. } = &event.kind else {
                continue;
            };
            let mut scratch_disk = R::Disk::empty(&self.world.scenario.structure);
            scratch_disk.apply(change);
            let disk_contents = self.world.nodes[index(node)].disk.contents(node);
            self.cause = event.cause;
            for kind in scratch_disk.contents(node) {
                if disk_contents.contains(&kind) {
                    self.record(kind);
                }
            }
        }
        self.cause = outer_cause;
    }

    pub(super) fn restart(&mut self, node: NodeId) {
        let (structure, settings) = (&self.world.scenario.structure, &self.world.settings);
        let machine = &mut self.world.nodes[index(node)];
        if machine.replica.is_none() {
            debug_assert!(
                machine.timers.is_empty() && machine.deferred.is_empty() && !machine.paused,
                "only the disk survives a crash"
            );
            machine.replica = Some(R::recover(node, structure, settings, &machine.disk));
            let restarted = self.record(Kind::Restarted { node });
            self.cause = Some(restarted);
            self.announce_process_state(node, true, restarted);
            for client in &mut self.world.clients {
                client.on_restart(node);
            }
            self.run_replica(node, |replica, ctx| replica.on_start(ctx));
            if self.world.settings.options.gossip_us > 0 {
                // A node that starts counts only those that it hears from.
                self.deliver_gossip(node, u16::MAX);
            }
        }
    }

    fn pause(&mut self, node: NodeId) {
        let machine = &mut self.world.nodes[index(node)];
        if machine.replica.is_some() && !machine.paused {
            machine.paused = true;
            self.record(Kind::Paused { node });
            self.schedule_gossip();
        }
    }

    fn resume(&mut self, node: NodeId) {
        let machine = &mut self.world.nodes[index(node)];
        if !machine.paused {
            return;
        }
        machine.paused = false;
        let deferred = std::mem::take(&mut machine.deferred);
        self.record(Kind::Resumed { node });
        self.schedule_gossip();
        for event in deferred {
            self.cause = event.cause;
            if let EventKind::Timer { timer, .. } = event.kind {
                // The timer is late, so it goes off now.
                let now = self.world.now;
                if let Some(state) = self.world.nodes[index(node)].timers.get_mut(timer) {
                    state.queued_for = now;
                    state.fires_at = state.fires_at.map(|at| at.min(now));
                }
            }
            self.dispatch(event.kind);
        }
    }
}

impl<R: Replica> World<R> {
    /// Updates the settling time, which depends on the settings and on slow links.
    fn update_settle_time(&mut self) {
        let (structure, slow_us) = (&self.scenario.structure, self.faults.slowest_us());
        self.quiescence
            .configure(&self.settings, structure, slow_us);
    }

    /// The leader of the first partition. If several running replicas believe that they lead, it is the one with the
    /// highest epoch.
    pub(super) fn leader(&self) -> Option<NodeId> {
        let epoch_if_leader = |node: &Machine<R>| {
            let view = node.replica.as_ref()?.view(&self.settings);
            let log = view.logs.first()?;
            (log.role == Role::Leader).then_some((log.epoch, view.id))
        };
        self.nodes
            .iter()
            .filter_map(epoch_if_leader)
            .max()
            .map(|(_, node)| node)
    }
}
