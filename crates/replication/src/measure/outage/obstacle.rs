//! Explains why a request fails or waits: which rule of the protocol stops it, given the replicas and links that work.
//!
//! [`super::failure`] replays a run's trace, and asks here about each open request. The answer is an [`Obstacle`].
//! The *in-sync set* is the replicas that have kept up with the leader. *Failover managers* are separate nodes that choose a leader.
//! With *certification*, many leaders agree on one order of writes, and refuse the later of two that conflict.

use super::{Leadership, Outages};
use crate::primitives::ids::{KeyId, NodeId, OpId, PartitionId, Place, WriteId};
use crate::primitives::time::SimTime;
use crate::protocol::single_leader::is_quorum;
use crate::protocol::write_wait::{LeaderState, awaited_followers};
use crate::scenario::{
    Ack, AckWhen, LeaderReads, Promotion, ProtocolKind, Quorum, ReadPolicy, Scenario, Settings,
    Visible, limits,
};
use crate::trace::{Action, Kind, MessageKind, Record};

/// A rule that stops a request, and the missing nodes that make it apply. Each set of nodes is a bit set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Obstacle {
    /// The rule.
    pub rule: Rule,
    /// Nodes that have crashed.
    pub down: u16,
    /// Nodes that are paused.
    pub paused: u16,
    /// Nodes that run, but are behind a cut link.
    pub cut_off: u16,
    /// Nodes that can be reached, but don't apply writes, or are outside the in-sync set.
    pub behind: u16,
}

/// Why a request fails or waits.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Rule {
    /// No rule stops it, so messages or replicas are slow, or messages are lost.
    #[default]
    Delay,
    /// The node that the client asks can't answer.
    Unreachable(NodeId),
    /// The client asks a replica that does not lead.
    NotLeader {
        /// The replica that was asked.
        asked: NodeId,
        /// The replica that leads.
        leader: NodeId,
    },
    /// No running replica leads.
    NoLeader(Vacancy),
    /// This leader has given up, because it can't renew its lock with the failover managers.
    LockLost(NodeId),
    /// This leader has given up, or has lost its lease, because it reaches no majority.
    MajorityLost(NodeId),
    /// This new leader waits for its predecessor's lease to expire, for old entries to be applied, or for its first commit.
    TakingOver(NodeId),
    /// This leader is handing over to another one.
    HandingOver(NodeId),
    /// The request needs this many answers, and too few replicas can give one. No timeout changes that.
    TooFew(Need, u8),
    /// The request waits for missing replicas until they time out.
    Awaited,
    /// Certification has refused the write, because the given write came first.
    Conflict(WriteId),
    /// A failover has lost the write that the read's session token names.
    PositionLost,
}

/// The replicas whose answers a request needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Need {
    /// Every replica.
    All,
    /// A majority of the replicas.
    Majority,
    /// Synchronous standbys.
    Standbys,
    /// Members of the in-sync set.
    InSync,
    /// Leaderless: as many replicas of the key as the consistency level (W or R) demands.
    Level,
}

/// Why no replica has taken over.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vacancy {
    /// The failover is not over yet.
    Failover,
    /// No replica runs.
    NoReplica,
    /// There is no failover tool.
    NoTool,
    /// No replica reaches a majority of the failover managers.
    NoManager,
    /// No replica reaches a majority of the replicas.
    NoMajority,
    /// Only a member of the in-sync set may lead, and none runs.
    NoneInSync,
    /// Every running follower lacks more entries than `promotion_lag_max`.
    TooFarBehind,
    /// Every replica has restarted, so the group has to be bootstrapped by hand.
    NoBootstrap,
}

/// A request that is under way.
#[derive(Clone, Copy)]
pub(super) struct Request {
    pub op: OpId,
    pub action: Action,
    pub began: SimTime,
    /// The node that the request was sent to. `None` while its client is looking for the leader.
    pub asked: Option<NodeId>,
    pub obstacle: Option<Obstacle>,
}

impl Request {
    pub fn new(op: OpId, action: Action, began: SimTime) -> Self {
        Request {
            op,
            action,
            began,
            asked: None,
            obstacle: None,
        }
    }

    /// Notes that certification has refused a write in favour of `winner`, if that write is this request.
    pub fn note_conflict(&mut self, refused: WriteId, winner: WriteId) {
        if matches!(self.action, Action::Write { write, .. } if write == refused) {
            self.obstacle = Some(Obstacle {
                rule: Rule::Conflict(winner),
                ..Obstacle::default()
            });
        }
    }

    fn is_write(&self) -> bool {
        matches!(self.action, Action::Write { .. })
    }

    fn key(&self) -> KeyId {
        match self.action {
            Action::Write { key, .. } => key,
            Action::Read { keys } => keys.iter().next().unwrap_or(KeyId(0)),
        }
    }
}

/// A rule that stops a request, and the missing nodes, as bits.
type Blocker = (Rule, u16);

/// The state of the replicas and links after some records.
pub(super) struct Cluster<'a> {
    pub scenario: &'a Scenario,
    state: Outages,
    /// By partition: the last known state of its newest leader so far.
    last_leaders: [Option<Leadership>; *limits::PARTITIONS.end() as usize],
    /// The replicas that have restarted since the last promotion, as bits.
    restarted: u16,
    /// The new leaders that have committed nothing yet, as bits.
    uncommitted: u16,
    /// By replica: the index of the last entry that it has persisted.
    log_lengths: [u32; *limits::NODES.end() as usize],
    /// The leader's log length when it last sent a heartbeat.
    heartbeat_log_length: u32,
}

impl<'a> Cluster<'a> {
    pub fn new(scenario: &'a Scenario) -> Self {
        Cluster {
            scenario,
            state: Outages::default(),
            last_leaders: [None; _],
            restarted: 0,
            uncommitted: 0,
            log_lengths: [0; _],
            heartbeat_log_length: 0,
        }
    }

    pub fn settings(&self) -> &'a Settings {
        self.state.settings(self.scenario)
    }

    /// Updates the state. Returns whether the record may have changed what stops a request.
    pub fn apply_record(&mut self, record: &Record) -> bool {
        match record.kind {
            Kind::Promoted {
                node, epoch: 2.., ..
            } => self.uncommitted |= node.bit(),
            Kind::Committed { node, .. } => self.uncommitted &= !node.bit(),
            Kind::Persisted { node, position, .. } => {
                self.log_lengths[usize::from(node.0)] = position.index
            }
            Kind::Sent {
                from: Place::Node(node),
                message: MessageKind::Heartbeat,
                ..
            } => {
                self.heartbeat_log_length = self.log_lengths[usize::from(node.0)];
            }
            _ => {}
        }
        if !self.state.apply_record(record, Some(self.scenario)) {
            return false;
        }
        match record.kind {
            Kind::Restarted { node } => self.restarted |= node.bit(),
            Kind::Promoted { .. } => self.restarted = 0,
            _ => {}
        }
        for leadership in &self.state.leaders {
            let last = &mut self.last_leaders[usize::from(leadership.partition.0)];
            if last.is_none_or(|last| last.epoch <= leadership.epoch) {
                *last = Some(*leadership);
            }
        }
        true
    }

    /// Notes what stops a request now, unless something has stopped it before.
    pub fn note_obstacle(&self, request: &mut Request) {
        if let (None, Some(asked)) = (request.obstacle, request.asked) {
            request.obstacle = self
                .find_blocker(request, asked)
                .map(|blocker| self.to_obstacle(blocker, asked));
        }
    }

    /// Notes why a node turns a request away.
    pub fn note_refusal(&self, request: &mut Request, node: NodeId, message: MessageKind) {
        if let Rule::Conflict(_) = request.obstacle.unwrap_or_default().rule {
            return;
        }
        let blocker = match message {
            MessageKind::PositionLost => Some((Rule::PositionLost, 0)),
            MessageKind::NotLeader => self.why_not_leading(request, node),
            MessageKind::Refused => self.find_blocker(request, node).or_else(|| {
                let has_one_leader = self.scenario.structure.kind == ProtocolKind::SingleLeader;
                has_one_leader.then_some((Rule::HandingOver(node), 0))
            }),
            _ => return,
        };
        let obstacle = blocker.map(|blocker| self.to_obstacle(blocker, node));
        request.obstacle = obstacle.or(request.obstacle);
    }

    /// Sorts the missing nodes by why they are missing.
    fn to_obstacle(&self, (rule, missing): Blocker, asked: NodeId) -> Obstacle {
        let running = missing & !(self.state.down | self.state.paused);
        let behind = match rule {
            Rule::TooFew(..) | Rule::Awaited => running & self.reached_from(Place::Node(asked)),
            _ => 0,
        };
        Obstacle {
            rule,
            down: missing & self.state.down,
            paused: missing & self.state.paused,
            cut_off: running & !behind,
            behind,
        }
    }

    /// What stops a request that was sent to `asked`, if anything does.
    fn find_blocker(&self, request: &Request, asked: NodeId) -> Option<Blocker> {
        let (structure, settings) = (&self.scenario.structure, self.settings());
        let client = Place::Client(request.op.client);
        let is_leaderless = structure.kind == ProtocolKind::Leaderless;
        if is_leaderless && settings.options.clients_coordinate {
            let coordinator = structure.leader_of(structure.region_of(client));
            return self.lacks_quorum(request, coordinator, self.reached_from(client));
        }
        let leadership = self.leadership_of(asked, request);
        if self.reached_from(client) & asked.bit() == 0 {
            let policy = self
                .scenario
                .own_read_policy(request.op)
                .unwrap_or(settings.reads);
            let is_for_leader = structure.kind == ProtocolKind::SingleLeader
                && (request.is_write() || policy == ReadPolicy::Leader);
            let stopped = asked.bit() & (self.state.down | self.state.paused);
            return Some(match self.leader(request) {
                None if is_for_leader => self.why_no_leader(request),
                Some(leader) if is_for_leader && leader != asked => {
                    (Rule::NotLeader { asked, leader }, stopped)
                }
                _ => (Rule::Unreachable(asked), stopped),
            });
        }
        let reached = self.reached_from(Place::Node(asked)) & self.replicas();
        let needs_majority = request.is_write() || settings.leader_reads == LeaderReads::Confirmed;
        match (structure.kind, leadership) {
            (ProtocolKind::Leaderless, _) => self.lacks_quorum(request, asked, reached),
            (ProtocolKind::MultiLeader, _) if structure.has_one_log() => {
                let silent = self.replicas() & !reached;
                let awaited = (needs_majority && silent != 0).then_some((Rule::Awaited, silent));
                self.lacks_majority(reached).or(awaited)
            }
            (ProtocolKind::MultiLeader, _) => None,
            (_, Some(leadership)) if !leadership.is_serving => Some(self.why_not_serving(asked)),
            (_, Some(leadership)) if request.is_write() => self.lacks_acks(leadership, reached),
            (_, Some(_))
                if settings.visible == Visible::OnCommit && self.uncommitted & asked.bit() != 0 =>
            {
                self.lacks_majority(reached)
                    .or(Some((Rule::TakingOver(asked), 0)))
            }
            (_, Some(_)) if needs_majority => self.lacks_majority(reached),
            (_, None) if request.is_write() => self.why_not_leading(request, asked),
            (_, None) if needs_majority && settings.options.followers_confirm => {
                let Some(leader) = self.leader(request) else {
                    return Some(self.why_no_leader(request));
                };
                let stalled = (self.state.stalled | self.state.stopped) & asked.bit();
                let missing = stalled | leader.bit() & !reached;
                (missing != 0).then_some((Rule::Awaited, missing))
            }
            _ => None,
        }
    }

    /// Why a replica says that it does not lead.
    fn why_not_leading(&self, request: &Request, asked: NodeId) -> Option<Blocker> {
        match self.leader(request) {
            _ if self.scenario.structure.kind != ProtocolKind::SingleLeader => None,
            Some(leader) if leader == asked => Some(self.why_not_serving(asked)),
            Some(leader) => Some((Rule::NotLeader { asked, leader }, 0)),
            None => Some(self.why_no_leader(request)),
        }
    }

    fn why_not_serving(&self, leader: NodeId) -> Blocker {
        self.why_isolated(leader)
            .unwrap_or((Rule::TakingOver(leader), 0))
    }

    /// Why a running replica can't go on leading.
    fn why_isolated(&self, leader: NodeId) -> Option<Blocker> {
        let reached = self.reached_from(Place::Node(leader));
        if self.settings().options.leader_lock && !self.has_manager_majority(reached) {
            return Some((Rule::LockLost(leader), self.managers() & !reached));
        }
        let (_, missing) = self.lacks_majority(reached)?;
        Some((Rule::MajorityLost(leader), missing))
    }

    fn why_no_leader(&self, request: &Request) -> Blocker {
        let (structure, settings) = (&self.scenario.structure, self.settings());
        let last = self.last_leaders[usize::from(self.partition(request).0)];
        let old_leader = last.map_or(NodeId(0), |leadership| leadership.node);
        let has_given_up =
            self.state.is_running(old_leader) && self.restarted & old_leader.bit() == 0;
        if has_given_up && let Some(blocker) = self.why_isolated(old_leader) {
            return blocker;
        }
        let stopped = self.state.down | self.state.paused;
        let running = self.replicas() & !stopped;
        let any_reaches = |is_enough: &dyn Fn(u16) -> bool| {
            let mut candidates = structure
                .replicas()
                .filter(|node| self.state.is_running(*node));
            candidates.any(|node| is_enough(self.reached_from(Place::Node(node))))
        };
        let is_elected = structure.promotion == Promotion::Majority && !self.scenario.is_chain();
        let in_sync = self.replicas() & !last.map_or(0, |leadership| leadership.disconnected);
        let needs_in_sync_leader = matches!(settings.ack, Ack::InSync { unclean: false, .. });
        let is_caught_up = |node: NodeId| {
            let lag = self
                .heartbeat_log_length
                .saturating_sub(self.log_lengths[usize::from(node.0)]);
            self.state.is_running(node)
                && settings
                    .options
                    .promotion_lag_max
                    .is_none_or(|max| lag <= max)
        };
        let (vacancy, missing) = if running == 0 {
            (Vacancy::NoReplica, self.replicas())
        } else if !is_elected && !settings.options.failover_tool {
            (Vacancy::NoTool, old_leader.bit())
        } else if !is_elected && !any_reaches(&|reached| self.has_manager_majority(reached)) {
            (Vacancy::NoManager, old_leader.bit() | self.managers())
        } else if is_elected && !any_reaches(&|reached| self.lacks_majority(reached).is_none()) {
            (Vacancy::NoMajority, self.replicas())
        } else if needs_in_sync_leader && in_sync & running == 0 {
            (Vacancy::NoneInSync, in_sync)
        } else if !is_elected
            && settings.options.witness
            && !any_reaches(&|reached| is_quorum(in_sync, reached, true))
        {
            (Vacancy::NoMajority, in_sync)
        } else if !structure.replicas().any(is_caught_up) {
            (Vacancy::TooFarBehind, old_leader.bit())
        } else if settings.options.needs_bootstrap && running & !self.restarted == 0 {
            (Vacancy::NoBootstrap, 0)
        } else {
            (Vacancy::Failover, old_leader.bit())
        };
        (Rule::NoLeader(vacancy), missing & stopped)
    }

    /// How a leader's acknowledgement rule holds up a write, if it does.
    fn lacks_acks(&self, leadership: &Leadership, reached: u16) -> Option<Blocker> {
        let (structure, settings, state) = (&self.scenario.structure, self.settings(), &self.state);
        let mut answering = reached & !state.offline;
        if settings.ack_when == AckWhen::Applied {
            answering &= !(state.stopped | state.stalled) | leadership.node.bit();
        }
        let lacks = |need, count: u8, among: u16, answering: u16| {
            let is_short = (among & answering).count_ones() < count.into();
            is_short.then_some((Rule::TooFew(need, count), among & !answering))
        };
        let all = self.replicas();
        if self.scenario.is_chain() {
            let silent = all & !state.removed_from_chain & !answering;
            return (silent != 0).then_some((Rule::Awaited, silent));
        }
        let too_few = match settings.ack {
            Ack::Async | Ack::SemiSync { .. } => None,
            Ack::Sync => lacks(Need::All, structure.nodes, all, answering),
            Ack::Quorum => self.lacks_majority(answering),
            Ack::Standbys { count, list, .. } => {
                let standbys = bits(list.iter()) & all & !leadership.node.bit();
                lacks(Need::Standbys, count, standbys, answering)
            }
            Ack::InSync { .. } if leadership.acks_alone => None,
            Ack::InSync { min, .. } => {
                lacks(Need::InSync, min, all, answering & !leadership.disconnected)
            }
        };
        too_few.or_else(|| {
            let leader = LeaderState {
                id: leadership.node,
                fallen_back: leadership.fallen_back,
                connected: all & !leadership.disconnected,
                in_sync: all & !leadership.disconnected,
            };
            let (count, awaited) =
                awaited_followers(settings.ack, &settings.options, structure, leader);
            let (_, missing) = lacks(Need::All, count, bits(awaited.into_iter()), answering)?;
            Some((Rule::Awaited, missing))
        })
    }

    fn lacks_majority(&self, reached: u16) -> Option<Blocker> {
        let majority = self.scenario.structure.majority() as u8;
        let is_short = (reached & self.replicas()).count_ones() < majority.into();
        is_short.then(|| {
            (
                Rule::TooFew(Need::Majority, majority),
                self.replicas() & !reached,
            )
        })
    }

    /// Leaderless: how a request is stopped by the replicas that its coordinator can't reach. Only the coordinator's region matters.
    fn lacks_quorum(
        &self,
        request: &Request,
        coordinator: NodeId,
        reached: u16,
    ) -> Option<Blocker> {
        let (structure, settings, key) = (&self.scenario.structure, self.settings(), request.key());
        let quorum = match self.scenario.own_quorum(request.op) {
            Some(size) => Quorum::any(size),
            None if request.is_write() => Quorum::new(
                settings.write_quorum,
                settings.w,
                key,
                coordinator,
                structure,
            ),
            None => Quorum::new(
                settings.read_quorum,
                settings.r,
                key,
                coordinator,
                structure,
            ),
        };
        let copies = bits(structure.copies_of(key));
        let eligible = if settings.sloppy {
            self.replicas()
        } else {
            copies
        };
        if quorum.is_met(eligible & reached) {
            // The coordinator may still wait for a replica that it takes for alive.
            let silent = copies & !reached;
            return (silent != 0).then_some((Rule::Awaited, silent));
        }
        Some((
            Rule::TooFew(Need::Level, quorum.need()),
            eligible & !reached,
        ))
    }

    fn partition(&self, request: &Request) -> PartitionId {
        self.scenario.structure.partition_of(request.key())
    }

    /// The running leader of the highest epoch.
    fn leader(&self, request: &Request) -> Option<NodeId> {
        let running = self.state.leaders.iter().filter(|leadership| {
            leadership.partition == self.partition(request)
                && self.state.is_running(leadership.node)
        });
        running
            .max_by_key(|leadership| leadership.epoch)
            .map(|leadership| leadership.node)
    }

    fn leadership_of(&self, node: NodeId, request: &Request) -> Option<&Leadership> {
        let mut leaders = self.state.leaders.iter();
        leaders.find(|leadership| {
            (leadership.node, leadership.partition) == (node, self.partition(request))
        })
    }

    /// The running nodes that a place has a link with, itself included.
    fn reached_from(&self, place: Place) -> u16 {
        let structure = &self.scenario.structure;
        let nodes = structure.replicas().chain(structure.helper_nodes());
        bits(nodes.filter(|node| {
            let other = Place::Node(*node);
            self.state.is_running(*node) && (other == place || self.state.are_linked(place, other))
        }))
    }

    fn has_manager_majority(&self, reached: u16) -> bool {
        2 * (reached & self.managers()).count_ones() > self.managers().count_ones()
    }

    fn replicas(&self) -> u16 {
        (1 << self.scenario.structure.nodes) - 1
    }

    fn managers(&self) -> u16 {
        bits(self.scenario.structure.managers())
    }
}

fn bits(nodes: impl Iterator<Item = NodeId>) -> u16 {
    nodes.fold(0, |bits, node| bits | node.bit())
}
