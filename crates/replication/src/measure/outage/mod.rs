//! Finds the times when the system accepts no writes, even if nobody wants to write.
//!
//! A write is **accepted** at a moment if a client that knows where to write would get it acknowledged,
//! provided that nothing else changes. A write that would be refused, or that would have to wait for a
//! repair, is not accepted. An **outage** is a time in which all clients of some region can't write some key:
//!
//! - *one leader*: they don't reach the leader of the key's partition, or there is none. Or the leader is
//!   paused, has no valid lease, is still applying old log entries, or reaches too few followers for its acknowledgement rule.
//!   Semi-sync needs no followers if its timeout is shorter than that of clients, or once it has fallen back to async;
//! - *many leaders*: they reach no region's leader. If all leaders agree on one order of writes, the nearest
//!   leader that they reach must also reach a majority;
//! - *no leader*: no coordinator that they ask reaches the copies that a write waits for or, with a sloppy
//!   quorum, enough replicas. If clients ask only the nearest coordinator, a quorum in another region does not help them.
//!
//! A client may have other problems, which are not outages. It may not know yet who leads, or it alone may
//! be cut off. A link may be slow, or lose some messages. A replica that is back may have to catch up
//! before it can acknowledge. [`Metrics::writers_waited_ms`](super::Metrics::writers_waited_ms) includes
//! all of this, but only if somebody wrote.

#[doc(hidden)]
pub mod failure;
#[doc(hidden)]
pub mod obstacle;

use crate::faults::Faults;
use crate::primitives::ids::{ClientId, KeyId, NodeId, PartitionId, Place, RegionId};
use crate::primitives::time::SimTime;
use crate::protocol::routing;
use crate::protocol::single_leader::skip_after_us;
use crate::scenario::{
    Ack, AckWhen, Backlog, Intervention, MemberWait, Options, Promotion, ProtocolKind, Quorum,
    Scenario, Settings, Structure,
};
use crate::trace::{Kind, Record};

/// The options that are assumed if the scenario is not known.
static DEFAULT_OPTIONS: Options = Options::DEFAULT;

/// A time in which, from some region, writes to some key would not have been accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// When it began.
    pub since: SimTime,
    /// When it ended; `None` if it goes on.
    pub until: Option<SimTime>,
}

impl Outage {
    /// How long it lasted before `now`, in microseconds.
    pub fn duration_us(&self, now: SimTime) -> u64 {
        let end = self.until.map_or(now, |until| until.min(now));
        end.0.saturating_sub(self.since.0)
    }
}

/// Finds the outages of a run. Tracks the state of replicas and links through its records, which may come piece by piece.
#[derive(Clone, Debug, Default)]
pub struct Outages {
    all: Vec<Outage>,
    leaders: Vec<Leadership>,
    /// How many partitions have ever had a leader.
    partitions: u8,
    /// The replicas that are down, as bits.
    down: u16,
    /// The replicas that are paused, as bits.
    paused: u16,
    /// The replicas that have stopped at an entry that they can't apply, as bits.
    stopped: u16,
    /// The replicas that a manager has removed from its chain, as bits.
    removed_from_chain: u16,
    /// The replicas that the setting `not_applying` has stopped, as bits.
    stalled: u16,
    /// In a replication group: the members that have restarted, and that the group has not admitted again, as bits.
    offline: u16,
    links: Faults,
    /// Pairs of members whose link is cut, but whose messages another member relays.
    detours: Vec<(NodeId, NodeId)>,
    /// The entry of the script that last changed the settings.
    last_settings_entry: Option<u16>,
}

/// A replica's leadership of a partition.
#[derive(Clone, Copy, Debug)]
struct Leadership {
    node: NodeId,
    partition: PartitionId,
    epoch: u32,
    /// Whether its lease allows it to acknowledge writes.
    is_serving: bool,
    /// Whether the leader acknowledges writes without waiting for its in-sync set.
    acks_alone: bool,
    /// Semi-sync: whether the leader has timed out waiting for followers, and fallen back to async.
    fallen_back: bool,
    /// The followers that the leader considers down, or that are outside its in-sync set, as bits.
    disconnected: u16,
}

impl Outages {
    /// Processes the next records. Without a scenario, the acknowledgement rule, the quorums and the clients are
    /// unknown. Then there is an outage only if a partition has no leader.
    pub fn observe(&mut self, records: &[Record], scenario: Option<&Scenario>) {
        for record in records {
            if self.apply_record(record, scenario) {
                self.update_outages(record.at, self.accepts_writes(scenario));
            }
        }
    }

    /// All known outages, in order.
    pub fn all(&self) -> &[Outage] {
        &self.all
    }

    /// The outages that had begun before a moment.
    pub fn before(&self, now: SimTime) -> &[Outage] {
        let begun = self.all.partition_point(|outage| outage.since < now);
        &self.all[..begun]
    }

    /// The longest outage until a moment. If several are equally long, the first.
    pub fn longest(&self, now: SimTime) -> Option<Outage> {
        // `max_by_key` returns the last of equals, so the list is reversed.
        let before = self.before(now).iter().rev();
        before.max_by_key(|outage| outage.duration_us(now)).copied()
    }

    /// The sum of all outages until a moment, in microseconds.
    pub fn total_us(&self, now: SimTime) -> u64 {
        let before = self.before(now).iter();
        before.map(|outage| outage.duration_us(now)).sum()
    }

    /// Begins or ends an outage at this time, if necessary.
    fn update_outages(&mut self, at: SimTime, accepts_writes: bool) {
        match self.all.last_mut() {
            Some(ongoing) if ongoing.until.is_none() => {
                if accepts_writes {
                    ongoing.until = Some(at);
                    // If it ends at the moment when it began, it was not an outage.
                    if ongoing.since == at {
                        self.all.pop();
                    }
                }
            }
            _ if accepts_writes => {}
            // The last outage ended at this very moment, so it continues.
            Some(last) if last.until == Some(at) => last.until = None,
            _ => self.all.push(Outage {
                since: at,
                until: None,
            }),
        }
    }

    /// Updates the state of replicas and links. Returns whether the record may have begun or ended an outage.
    fn apply_record(&mut self, record: &Record, scenario: Option<&Scenario>) -> bool {
        match record.kind {
            Kind::Promoted {
                node,
                partition,
                epoch,
                ..
            } => {
                let settings = scenario.map(|scenario| self.settings(scenario));
                let fencing = settings.and_then(|settings| settings.fencing);
                let counts_standbys =
                    settings.is_some_and(|settings| matches!(settings.ack, Ack::Standbys { .. }));
                let is_first = record.at == SimTime::ZERO;
                let options = settings.map_or(&DEFAULT_OPTIONS, |settings| &settings.options);
                let must_wait = fencing.is_some() || options.backlog == Backlog::AppliedFirst;
                self.partitions = self.partitions.max(partition.0 + 1);
                self.remove_leader(node, Some(partition));
                self.leaders.push(Leadership {
                    node,
                    partition,
                    epoch,
                    // The first leader has no predecessor whose lease it would have to wait for.
                    is_serving: !must_wait || is_first,
                    acks_alone: options.ack_leader_alone,
                    fallen_back: false,
                    // A later leader counts a standby only after it has answered.
                    disconnected: if counts_standbys && !is_first {
                        u16::MAX
                    } else {
                        0
                    },
                });
                self.stopped &= !node.bit();
                self.offline &= !node.bit();
            }
            Kind::SteppedDown {
                node, partition, ..
            } => self.remove_leader(node, Some(partition)),
            Kind::Serving {
                node, partition, ..
            }
            | Kind::LeaseRegained { node, partition } => {
                self.update_leader(node, partition, |leader| leader.is_serving = true);
            }
            Kind::LeaseLost { node, partition } => {
                self.update_leader(node, partition, |leader| leader.is_serving = false);
            }
            Kind::FellBack { node, partition } => {
                self.update_leader(node, partition, |leader| leader.fallen_back = true);
            }
            Kind::BackInSync { node, partition } => {
                self.update_leader(node, partition, |leader| leader.fallen_back = false);
            }
            Kind::Standby {
                node,
                partition,
                of,
                connected,
            } => {
                if connected {
                    if !self.are_linked(Place::Node(node), Place::Node(of))
                        && scenario
                            .is_some_and(|scenario| scenario.settings.options.relay_after_us > 0)
                    {
                        self.detours.push((node, of));
                    }
                    self.offline &= !of.bit();
                    self.update_leader(node, partition, |leader| leader.disconnected &= !of.bit());
                } else {
                    self.update_leader(node, partition, |leader| leader.disconnected |= of.bit());
                }
            }
            Kind::InSync { node, members, .. }
                if scenario.is_some_and(|scenario| scenario.structure.is_manager(node)) =>
            {
                self.removed_from_chain = !members;
            }
            Kind::InSync {
                node,
                partition,
                members,
            } => self.update_leader(node, partition, |leader| leader.disconnected = !members),
            Kind::Stopped { node, .. }
                if scenario
                    .is_some_and(|scenario| scenario.has_stopped_applying(node, record.at)) =>
            {
                self.stalled |= node.bit()
            }
            Kind::Stopped { node, .. } => self.stopped |= node.bit(),
            Kind::Crashed { node, .. } => {
                self.down |= node.bit();
                self.paused &= !node.bit();
                self.stopped &= !node.bit();
                self.remove_leader(node, None);
            }
            Kind::Restarted { node } => {
                self.down &= !node.bit();
                if scenario.is_some_and(|scenario| self.keeps_offline(scenario)) {
                    self.offline |= node.bit();
                }
            }
            Kind::Paused { node } => self.paused |= node.bit(),
            Kind::Resumed { node } => self.paused &= !node.bit(),
            Kind::Cut { .. } | Kind::Healed { .. } => {
                self.links.follow_cuts(&record.kind);
                self.detours.retain(|(a, b)| {
                    let (a, b) = (Place::Node(*a), Place::Node(*b));
                    self.links.is_cut(a, b) || self.links.is_cut(b, a)
                });
            }
            Kind::Changed { script } => {
                self.last_settings_entry = Some(script);
                if let Some(scenario) = scenario
                    && !matches!(self.settings(scenario).ack, Ack::SemiSync { .. })
                {
                    let leaders = self.leaders.iter_mut();
                    leaders.for_each(|leader| leader.fallen_back = false);
                }
                let options = scenario.map_or(&DEFAULT_OPTIONS, |scenario| {
                    &self.settings(scenario).options
                });
                self.stalled &= options.not_applying;
                for leader in &mut self.leaders {
                    leader.acks_alone = options.ack_leader_alone;
                }
            }
            _ => return false,
        }
        true
    }

    /// Ends the node's leadership of one partition, or of all.
    fn remove_leader(&mut self, node: NodeId, only: Option<PartitionId>) {
        self.leaders.retain(|leader| {
            leader.node != node || only.is_some_and(|partition| leader.partition != partition)
        });
    }

    fn update_leader(
        &mut self,
        node: NodeId,
        partition: PartitionId,
        change: impl FnOnce(&mut Leadership),
    ) {
        let mut leaders = self.leaders.iter_mut();
        if let Some(leader) =
            leaders.find(|leader| (leader.node, leader.partition) == (node, partition))
        {
            change(leader);
        }
    }

    /// Whether a replica that restarts now is offline until its group admits it.
    fn keeps_offline(&self, scenario: &Scenario) -> bool {
        self.settings(scenario).options.rejoin_needs_majority
            && scenario.structure.promotion == Promotion::Majority
    }

    /// The current settings.
    fn settings<'a>(&self, scenario: &'a Scenario) -> &'a Settings {
        let changed = self.last_settings_entry.and_then(|entry| {
            let mut script = scenario.script.iter();
            match &script
                .find(|scripted| scripted.entry == entry)?
                .intervention
            {
                Intervention::Set(settings) => Some(settings.as_ref()),
                _ => None,
            }
        });
        changed.unwrap_or(&scenario.settings)
    }

    /// Whether each key can be written from each region now.
    fn accepts_writes(&self, scenario: Option<&Scenario>) -> bool {
        let Some(scenario) = scenario else {
            return self.all_partitions_have_leader(|leader| self.is_running(leader.node));
        };
        let (structure, settings) = (&scenario.structure, self.settings(scenario));
        let mut keys = (0..structure.keys.max(1)).map(KeyId);
        match structure.kind {
            ProtocolKind::SingleLeader => self.all_partitions_have_leader(|leader| {
                self.can_collect_acks(leader, structure, settings)
                    && self.can_write_in_each_region(structure, |_, unreachable| {
                        unreachable & leader.node.bit() == 0
                    })
            }),
            ProtocolKind::MultiLeader => keys.all(|key| {
                self.can_write_in_each_region(structure, |region, unreachable| {
                    let leader =
                        routing::regional_leader(key, region, unreachable, structure, settings);
                    unreachable & leader.bit() == 0
                        && (!structure.has_one_log()
                            || self.can_order_write(leader, structure, settings))
                })
            }),
            ProtocolKind::Leaderless => keys.all(|key| {
                self.can_write_in_each_region(structure, |region, unreachable| {
                    if settings.options.clients_coordinate {
                        let is_reached = |node: NodeId| unreachable & node.bit() == 0;
                        return has_write_quorum(
                            key,
                            structure.leader_of(region),
                            is_reached,
                            structure,
                            settings,
                        );
                    }
                    let asked = routing::coordinators(region, unreachable, structure, settings);
                    let mut asked = asked
                        .into_iter()
                        .filter(|node| unreachable & node.bit() == 0);
                    asked.any(|coordinator| {
                        let is_reached = |node: NodeId| {
                            self.is_running(node)
                                && (node == coordinator
                                    || self.are_linked(Place::Node(coordinator), Place::Node(node)))
                        };
                        has_write_quorum(key, coordinator, is_reached, structure, settings)
                    })
                })
            }),
        }
    }

    /// Whether at least one client of each region can write. `can_write` decides that for one client, from its region and the nodes
    /// that it can't reach (as bits).
    fn can_write_in_each_region(
        &self,
        structure: &Structure,
        can_write: impl Fn(RegionId, u16) -> bool,
    ) -> bool {
        let unreachable = |client: Option<Place>| {
            let nodes = structure.replicas().chain(structure.helper_nodes());
            let unreachable = nodes.filter(|node| {
                let is_linked = |client| self.are_linked(client, Place::Node(*node));
                !self.is_running(*node) || !client.is_none_or(is_linked)
            });
            unreachable.fold(0, |bits, node| bits | node.bit())
        };
        let regions = &structure.region_by_client;
        if regions.is_empty() {
            let mut regions = (0..structure.regions).map(RegionId);
            return regions.all(|region| can_write(region, unreachable(None)));
        }
        regions.iter().all(|region| {
            let clients = (0..).map(ClientId).zip(regions);
            let mut clients = clients.filter(|(_, client_region)| *client_region == region);
            clients.any(|(client, _)| can_write(*region, unreachable(Some(Place::Client(client)))))
        })
    }

    /// Systems with many leaders that agree on one order: whether a write at this node can get a position in
    /// that order.
    fn can_order_write(&self, node: NodeId, structure: &Structure, settings: &Settings) -> bool {
        self.all_partitions_have_leader(|leader| {
            let reaches_leader = leader.node == node || self.reaches(node, leader.node, structure);
            // A member that relays also waits until it hears from each of the others.
            let mut members = structure
                .replicas()
                .filter(|member| leader.disconnected & member.bit() == 0);
            let hears_all = settings.options.relay_after_us == 0
                || members.all(|member| member == node || self.reaches(node, member, structure));
            reaches_leader
                && hears_all
                && self.is_running(leader.node)
                && self.can_collect_acks(leader, structure, settings)
        })
    }

    /// Whether each partition has a leader that may serve and for which `accepts` is true. If several
    /// replicas believe that they lead, the one of the highest epoch counts.
    fn all_partitions_have_leader(&self, accepts: impl Fn(&Leadership) -> bool) -> bool {
        (0..self.partitions).map(PartitionId).all(|partition| {
            let leaders = self.leaders.iter();
            let leaders = leaders.filter(|leader| leader.partition == partition);
            let newest = leaders.max_by_key(|leader| leader.epoch);
            newest.is_some_and(|leader| leader.is_serving && accepts(leader))
        })
    }

    /// Whether a leader can get the acknowledgements that a write needs, before its client gives up.
    fn can_collect_acks(
        &self,
        leader: &Leadership,
        structure: &Structure,
        settings: &Settings,
    ) -> bool {
        let can_ack = |node: &NodeId| {
            self.is_running(*node)
                && self.offline & node.bit() == 0
                && self.reaches(leader.node, *node, structure)
                && (settings.ack_when != AckWhen::Applied
                    || (self.stopped | self.stalled) & node.bit() == 0)
        };
        let others = || structure.replicas().filter(|node| *node != leader.node);
        let members = || others().filter(|node| leader.disconnected & node.bit() == 0);
        let followers = others().filter(can_ack).count();
        match settings.ack {
            Ack::Async => true,
            Ack::SemiSync { k, timeout_us } => {
                leader.fallen_back
                    || followers >= usize::from(k)
                    || timeout_us < settings.client_timeout_us
            }
            Ack::Sync => {
                others().all(|node| can_ack(&node) || self.removed_from_chain & node.bit() != 0)
            }
            Ack::Quorum => {
                let skips_silent = match settings.options.waits_for_members {
                    MemberWait::Majority => true,
                    MemberWait::Briefly => skip_after_us(settings) < settings.client_timeout_us,
                    MemberWait::UntilExpelled => false,
                };
                followers + 1 >= structure.majority()
                    && (skips_silent || members().all(|node| can_ack(&node)))
            }
            Ack::Standbys { count, first, list } => {
                let standbys = list.iter().filter(|node| *node != leader.node);
                let asked = standbys.filter(|node| !first || leader.disconnected & node.bit() == 0);
                let limit = if first { count.into() } else { usize::MAX };
                asked.take(limit).filter(can_ack).count() >= usize::from(count)
            }
            Ack::InSync { min, .. } => {
                leader.acks_alone
                    || members().count() + 1 >= min.into() && members().all(|node| can_ack(&node))
            }
        }
    }

    /// Whether two replicas are linked, or use a detour that works.
    fn reaches(&self, a: NodeId, b: NodeId, structure: &Structure) -> bool {
        let are_linked = |a, b| self.are_linked(Place::Node(a), Place::Node(b));
        let relays = |via| self.is_running(via) && are_linked(a, via) && are_linked(via, b);
        are_linked(a, b)
            || (self.detours.contains(&(a, b)) || self.detours.contains(&(b, a)))
                && structure.replicas().any(relays)
    }

    fn is_running(&self, node: NodeId) -> bool {
        (self.down | self.paused) & node.bit() == 0
    }

    fn are_linked(&self, a: Place, b: Place) -> bool {
        !self.links.is_cut(a, b) && !self.links.is_cut(b, a)
    }
}

/// Leaderless: whether a coordinator reaches the copies that a write of the key waits for. Only its region matters.
fn has_write_quorum(
    key: KeyId,
    coordinator: NodeId,
    is_reached: impl Fn(NodeId) -> bool,
    structure: &Structure,
    settings: &Settings,
) -> bool {
    let may_store =
        |node: NodeId| settings.sloppy || structure.copies_of(key).any(|copy| copy == node);
    let reached = structure
        .replicas()
        .filter(|node| may_store(*node) && is_reached(*node));
    let reached = reached.fold(0, |bits, node| bits | node.bit());
    Quorum::new(
        settings.write_quorum,
        settings.w,
        key,
        coordinator,
        structure,
    )
    .is_met(reached)
}

#[cfg(test)]
mod tests;
