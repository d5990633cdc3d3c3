//! Finds the times when the system accepts no writes, even if nobody wants to write.
//!
//! A write is **accepted** at a moment if a client that knows where to write would hear "done" for it,
//! provided that nothing else changes. A write that would be refused, or that would have to wait for a
//! repair, is not accepted. An **outage** is a time in which all clients of some region can't write some key:
//!
//! - *one leader*: they don't reach the leader of the key's partition, or there is none. Or the leader is
//!   paused, has no valid lease, applies its backlog first, or reaches too few followers for its acknowledgement rule. Semi-sync needs no
//!   followers if its timeout is shorter than that of clients, or once it has fallen back;
//! - *many leaders*: they reach no region's leader. If all leaders agree on one order of writes, the nearest
//!   leader that they reach must also reach a majority;
//! - *no leader*: no coordinator that they ask reaches the copies that a write waits for or, with a sloppy
//!   quorum, enough replicas. They may ask only the nearest: then a quorum in another region does not help them.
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

/// What is assumed of records whose scenario is not known.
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
    pub fn us_until(&self, now: SimTime) -> u64 {
        let end = self.until.map_or(now, |until| until.min(now));
        end.0.saturating_sub(self.since.0)
    }
}

/// Finds the outages of a run from its records. It can take them piece by piece.
#[derive(Clone, Debug, Default)]
pub struct Outages {
    all: Vec<Outage>,
    leaders: Vec<Lead>,
    /// How many partitions have ever had a leader.
    partitions: u8,
    /// As bits: the replicas that are down, those that are paused, and those that have stopped at an entry
    /// that they can't apply.
    down: u16,
    paused: u16,
    stopped: u16,
    /// The replicas that a manager has removed from its chain, as bits.
    unchained: u16,
    /// The replicas that have stopped applying until they are repaired, as bits.
    stalled: u16,
    /// The members that have restarted, and that their group has not admitted again, as bits.
    offline: u16,
    links: Faults,
    /// The members whose cut links have a detour: each with the member that it hears again.
    detours: Vec<(NodeId, NodeId)>,
    /// The entry of the script that last changed the settings.
    changed: Option<u16>,
}

/// A replica that leads a partition.
#[derive(Clone, Copy, Debug)]
struct Lead {
    node: NodeId,
    partition: PartitionId,
    epoch: u32,
    /// Whether its lease allows it to acknowledge writes.
    serves: bool,
    /// In-sync set: whether "done" does not wait for it.
    is_alone: bool,
    /// Semi-sync: whether the leader acknowledges writes alone.
    fallen_back: bool,
    /// The standbys that it considers down, or the replicas outside its in-sync set, as bits.
    disconnected: u16,
}

impl Outages {
    /// Takes the next records. Without a scenario, the acknowledgement rule, the quorums and the clients are
    /// unknown. Then there is an outage only if a partition has no leader.
    pub fn take(&mut self, records: &[Record], scenario: Option<&Scenario>) {
        for record in records {
            if self.follow(record, scenario) {
                self.mark(record.at, self.accepts(scenario));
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
        let before = self.before(now).iter().rev();
        before.max_by_key(|outage| outage.us_until(now)).copied()
    }

    /// The sum of all outages until a moment, in microseconds.
    pub fn total_us(&self, now: SimTime) -> u64 {
        let before = self.before(now).iter();
        before.map(|outage| outage.us_until(now)).sum()
    }

    fn mark(&mut self, at: SimTime, accepts: bool) {
        match (accepts, self.all.last_mut()) {
            (true, Some(last)) if last.until.is_none() => {
                last.until = Some(at);
                // If it ends at the moment when it began, it was not an outage.
                if last.since == at {
                    self.all.pop();
                }
            }
            (true, _) => {}
            (false, Some(last)) if last.until.is_none() => {}
            // The last outage did not really end.
            (false, Some(last)) if last.until == Some(at) => last.until = None,
            (false, _) => self.all.push(Outage {
                since: at,
                until: None,
            }),
        }
    }

    /// Returns whether this may have begun or ended an outage.
    fn follow(&mut self, record: &Record, scenario: Option<&Scenario>) -> bool {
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
                let waits = fencing.is_some() || options.backlog == Backlog::AppliedFirst;
                self.partitions = self.partitions.max(partition.0 + 1);
                self.resign(node, Some(partition));
                self.leaders.push(Lead {
                    node,
                    partition,
                    epoch,
                    // The first leader has no predecessor whose lease it would have to wait for.
                    serves: !waits || is_first,
                    is_alone: options.ack_leader_alone,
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
            } => self.resign(node, Some(partition)),
            Kind::Serving {
                node, partition, ..
            }
            | Kind::LeaseRegained { node, partition } => {
                self.update(node, partition, |lead| lead.serves = true);
            }
            Kind::LeaseLost { node, partition } => {
                self.update(node, partition, |lead| lead.serves = false);
            }
            Kind::FellBack { node, partition } => {
                self.update(node, partition, |lead| lead.fallen_back = true);
            }
            Kind::BackInSync { node, partition } => {
                self.update(node, partition, |lead| lead.fallen_back = false);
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
                    self.update(node, partition, |lead| lead.disconnected &= !of.bit());
                } else {
                    self.update(node, partition, |lead| lead.disconnected |= of.bit());
                }
            }
            Kind::InSync { node, members, .. }
                if scenario.is_some_and(|scenario| scenario.structure.is_manager(node)) =>
            {
                self.unchained = !members;
            }
            Kind::InSync {
                node,
                partition,
                members,
            } => self.update(node, partition, |lead| lead.disconnected = !members),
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
                self.resign(node, None);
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
                self.detours.retain(|(one, other)| {
                    let (one, other) = (Place::Node(*one), Place::Node(*other));
                    self.links.is_cut(one, other) || self.links.is_cut(other, one)
                });
            }
            Kind::Changed { script } => {
                self.changed = Some(script);
                if let Some(scenario) = scenario
                    && !matches!(self.settings(scenario).ack, Ack::SemiSync { .. })
                {
                    let leaders = self.leaders.iter_mut();
                    leaders.for_each(|lead| lead.fallen_back = false);
                }
                let options = scenario.map_or(&DEFAULT_OPTIONS, |scenario| {
                    &self.settings(scenario).options
                });
                self.stalled &= options.not_applying;
                for lead in &mut self.leaders {
                    lead.is_alone = options.ack_leader_alone;
                }
            }
            _ => return false,
        }
        true
    }

    fn resign(&mut self, node: NodeId, of: Option<PartitionId>) {
        self.leaders.retain(|lead| {
            lead.node != node || of.is_some_and(|partition| lead.partition != partition)
        });
    }

    fn update(&mut self, node: NodeId, partition: PartitionId, change: impl FnOnce(&mut Lead)) {
        let mut leaders = self.leaders.iter_mut();
        if let Some(lead) = leaders.find(|lead| (lead.node, lead.partition) == (node, partition)) {
            change(lead);
        }
    }

    /// Whether a replica that restarts now is offline until its group admits it.
    fn keeps_offline(&self, scenario: &Scenario) -> bool {
        self.settings(scenario).options.rejoin_needs_majority
            && scenario.structure.promotion == Promotion::Majority
    }

    /// The current settings.
    fn settings<'a>(&self, scenario: &'a Scenario) -> &'a Settings {
        let changed = self.changed.and_then(|entry| {
            let mut script = scenario.script.iter();
            match &script.find(|scripted| scripted.entry == entry)?.does {
                Intervention::Set(settings) => Some(settings.as_ref()),
                _ => None,
            }
        });
        changed.unwrap_or(&scenario.settings)
    }

    /// Whether each key can be written from each region now.
    fn accepts(&self, scenario: Option<&Scenario>) -> bool {
        let Some(scenario) = scenario else {
            return self.leads_all(|lead| self.runs(lead.node));
        };
        let (structure, settings) = (&scenario.structure, self.settings(scenario));
        let mut keys = (0..structure.keys.max(1)).map(KeyId);
        match structure.kind {
            ProtocolKind::SingleLeader => self.leads_all(|lead| {
                self.meets_its_rule(lead, structure, settings)
                    && self.in_each_region(structure, |_, silent| silent & lead.node.bit() == 0)
            }),
            ProtocolKind::MultiLeader => keys.all(|key| {
                self.in_each_region(structure, |region, silent| {
                    let leader = routing::regional_leader(key, region, silent, structure, settings);
                    silent & leader.bit() == 0
                        && (!structure.has_one_log() || self.has_order(leader, structure, settings))
                })
            }),
            ProtocolKind::Leaderless => keys.all(|key| {
                self.in_each_region(structure, |region, silent| {
                    if settings.options.clients_coordinate {
                        let is_reached = |node: NodeId| silent & node.bit() == 0;
                        return has_a_quorum(
                            key,
                            structure.leader_of(region),
                            is_reached,
                            structure,
                            settings,
                        );
                    }
                    let asked = routing::coordinators(region, silent, structure, settings);
                    let mut asked = asked.into_iter().filter(|node| silent & node.bit() == 0);
                    asked.any(|coordinator| {
                        let is_reached = |node: NodeId| {
                            self.runs(node)
                                && (node == coordinator
                                    || self.are_linked(Place::Node(coordinator), Place::Node(node)))
                        };
                        has_a_quorum(key, coordinator, is_reached, structure, settings)
                    })
                })
            }),
        }
    }

    /// Whether at least one client of each region can write. `can` says whether a client can. It gets the client's region
    /// and, as bits, the nodes that the client does not reach.
    fn in_each_region(&self, structure: &Structure, can: impl Fn(RegionId, u16) -> bool) -> bool {
        let silent = |client: Option<Place>| {
            let nodes = structure.replicas().chain(structure.extras());
            let silent = nodes.filter(|node| {
                let is_linked = |client| self.are_linked(client, Place::Node(*node));
                !self.runs(*node) || !client.is_none_or(is_linked)
            });
            silent.fold(0, |all, node| all | node.bit())
        };
        let regions = &structure.region_by_client;
        if regions.is_empty() {
            let mut regions = (0..structure.regions).map(RegionId);
            return regions.all(|region| can(region, silent(None)));
        }
        regions.iter().all(|region| {
            let clients = (0..).map(ClientId).zip(regions);
            let mut clients = clients.filter(|(_, other)| *other == region);
            clients.any(|(client, _)| can(*region, silent(Some(Place::Client(client)))))
        })
    }

    /// Systems with many leaders that agree on one order: whether a write at this node can get a position in
    /// that order.
    fn has_order(&self, node: NodeId, structure: &Structure, settings: &Settings) -> bool {
        self.leads_all(|lead| {
            let is_near = lead.node == node || self.reaches(node, lead.node, structure);
            // A member that relays also waits until it hears from each of the others.
            let mut members = structure
                .replicas()
                .filter(|it| lead.disconnected & it.bit() == 0);
            let hears_all = settings.options.relay_after_us == 0
                || members.all(|member| member == node || self.reaches(node, member, structure));
            is_near
                && hears_all
                && self.runs(lead.node)
                && self.meets_its_rule(lead, structure, settings)
        })
    }

    /// Whether each partition has a leader that may serve and for which `accepts` is true. If several
    /// replicas believe that they lead, the one of the highest epoch counts.
    fn leads_all(&self, accepts: impl Fn(&Lead) -> bool) -> bool {
        (0..self.partitions).map(PartitionId).all(|partition| {
            let leaders = self.leaders.iter();
            let leaders = leaders.filter(|lead| lead.partition == partition);
            let leader = leaders.max_by_key(|lead| lead.epoch);
            leader.is_some_and(|lead| lead.serves && accepts(lead))
        })
    }

    fn meets_its_rule(&self, lead: &Lead, structure: &Structure, settings: &Settings) -> bool {
        let answers = |node: &NodeId| {
            self.runs(*node)
                && self.offline & node.bit() == 0
                && self.reaches(lead.node, *node, structure)
                && (settings.ack_when != AckWhen::Applied
                    || (self.stopped | self.stalled) & node.bit() == 0)
        };
        let others = || structure.replicas().filter(|node| *node != lead.node);
        let members = || others().filter(|node| lead.disconnected & node.bit() == 0);
        let followers = others().filter(answers).count();
        match settings.ack {
            Ack::Async => true,
            Ack::SemiSync { k, timeout_us } => {
                lead.fallen_back
                    || followers >= usize::from(k)
                    || timeout_us < settings.client_timeout_us
            }
            Ack::Sync => others().all(|node| answers(&node) || self.unchained & node.bit() != 0),
            Ack::Quorum => {
                let skips_silent = match settings.options.waits_for_members {
                    MemberWait::Majority => true,
                    MemberWait::Briefly => skip_after_us(settings) < settings.client_timeout_us,
                    MemberWait::UntilExpelled => false,
                };
                followers + 1 >= structure.majority()
                    && (skips_silent || members().all(|node| answers(&node)))
            }
            Ack::Standbys { count, first, list } => {
                let standbys = list.iter().filter(|node| *node != lead.node);
                let asked = standbys.filter(|node| !first || lead.disconnected & node.bit() == 0);
                let most = if first { count.into() } else { usize::MAX };
                asked.take(most).filter(answers).count() >= usize::from(count)
            }
            Ack::InSync { min, .. } => {
                lead.is_alone
                    || members().count() + 1 >= min.into() && members().all(|node| answers(&node))
            }
        }
    }

    /// Whether two replicas are linked, or use a detour that works.
    fn reaches(&self, one: NodeId, other: NodeId, structure: &Structure) -> bool {
        let are_linked = |one, other| self.are_linked(Place::Node(one), Place::Node(other));
        let relays = |via| self.runs(via) && are_linked(one, via) && are_linked(via, other);
        are_linked(one, other)
            || (self.detours.contains(&(one, other)) || self.detours.contains(&(other, one)))
                && structure.replicas().any(relays)
    }

    fn runs(&self, node: NodeId) -> bool {
        (self.down | self.paused) & node.bit() == 0
    }

    fn are_linked(&self, one: Place, other: Place) -> bool {
        !self.links.is_cut(one, other) && !self.links.is_cut(other, one)
    }
}

/// No leader: whether a coordinator in the region of the node `at` reaches the copies that a write of the key waits for.
fn has_a_quorum(
    key: KeyId,
    at: NodeId,
    is_reached: impl Fn(NodeId) -> bool,
    structure: &Structure,
    settings: &Settings,
) -> bool {
    let may_keep = |node: NodeId| settings.sloppy || structure.copies_of(key).any(|of| of == node);
    let there = structure
        .replicas()
        .filter(|node| may_keep(*node) && is_reached(*node));
    let there = there.fold(0, |all, node| all | node.bit());
    Quorum::new(settings.write_quorum, settings.w, key, at, structure).is_met(there)
}

#[cfg(test)]
mod tests;
