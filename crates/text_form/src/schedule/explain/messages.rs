//! Why a message does not arrive, and why an operation gets no answer.
//!
//! Each `why_` method returns `None` if the trace shows no cause. A `write` is the index of its event in the text.
//! An *obstacle* is what stops one message: a cut, a loss, a delay, or a receiver that is down. `Cause::Blocked` lists obstacles,
//! after the quorum that they prevent, or `None` if no quorum is involved.

use replication::primitives::ids::{NodeId, Place};
use replication::primitives::time::SimTime;
use replication::protocol::write_wait::{LeaderState, awaited_followers};
use replication::scenario::{self, LeaderReads, QuorumScope};
use replication::trace::{Kind, MessageKind, Record};

use crate::cause::{Cause, Obstacle, ObstacleKind, Quorum};
use crate::parse::System;
use crate::resolve::Operation;
use crate::schedule::SentMessage;
use crate::schedule::verify::Verifier;

impl Verifier<'_> {
    /// What has kept a message from arriving by a moment. `None` if it has arrived.
    pub fn obstacle(&self, message: &SentMessage, deadline: SimTime) -> Option<Obstacle> {
        let SentMessage { from, to, .. } = *message;
        // An earlier write on the same link that is still in flight.
        let is_ahead = |other: &SentMessage| {
            other.seq < message.seq
                && other.replicated_write.is_some()
                && other.replicated_write != message.replicated_write
                && (other.from, other.to) == (from, to)
                && other.arrives > Some(deadline)
        };
        // Ignore a delivery after the deadline.
        // But a message that never arrives is explained by its loss, however late that is recorded.
        let outcome = self.trace.delivery_record(message.seq);
        let outcome = outcome.filter(|record| record.at <= deadline || message.arrives.is_none());
        let kind = match outcome.map(|record| record.kind) {
            Some(Kind::Delivered) => return None,
            Some(Kind::Undelivered) => ObstacleKind::Down,
            Some(Kind::Lost { cut: true }) => ObstacleKind::Cut,
            Some(_) => ObstacleKind::Lost(message.id.kind),
            None if let Place::Node(node) = to
                && let Some(kind) = self.trace.outage(node, deadline) =>
            {
                kind
            }
            None if self.program.system != System::Leaderless
                && message.replicated_write.is_some()
                && self.trace.messages.iter().any(is_ahead) =>
            {
                ObstacleKind::Queued
            }
            None => ObstacleKind::Late(message.id.kind),
        };
        Some(Obstacle { kind, from, to })
    }

    /// The obstacle for all messages to a replica that is down or paused.
    pub(super) fn outage_obstacle(&self, replica: NodeId, at: SimTime) -> Option<Obstacle> {
        let (kind, to) = (self.trace.outage(replica, at)?, Place::Node(replica));
        Some(Obstacle { kind, from: to, to })
    }

    /// Why a message has not arrived by a moment.
    pub fn why_undelivered(&self, message: &SentMessage, deadline: SimTime) -> Option<Cause> {
        Some(Cause::Blocked(
            None,
            vec![self.obstacle(message, deadline)?],
        ))
    }

    /// Why the write of an event has not reached a replica by a moment.
    pub fn why_not_arrived(
        &self,
        write: usize,
        replica: NodeId,
        deadline: SimTime,
    ) -> Option<Cause> {
        match self.last_attempt(write, replica, deadline) {
            Some(message) => self.why_undelivered(message, deadline),
            None => Some(Cause::Unsent),
        }
    }

    /// The last message that was sent to the replica with this write. If there is none, returns the client's request instead,
    /// provided that the request has not arrived either.
    pub(super) fn last_attempt(
        &self,
        write: usize,
        replica: NodeId,
        deadline: SimTime,
    ) -> Option<&SentMessage> {
        let id = self.trace.write_of(write)?;
        let mut carriers = self.trace.messages.iter().rev().filter(|message| {
            message.at <= deadline
                && message.carries.write == Some(id)
                && (message.id.kind.brings_data()
                    || matches!(message.id.kind, MessageKind::Write | MessageKind::Hint))
        });
        let direct = (carriers.clone()).find(|message| message.to == Place::Node(replica));
        direct.or_else(|| {
            carriers.next().filter(|message| {
                message.id.kind == MessageKind::Write && self.obstacle(message, deadline).is_some()
            })
        })
    }

    /// Why an operation gets no answer before its client gives up.
    pub fn why_no_answer(&self, operation: &Operation) -> Option<Cause> {
        let op = operation.op;
        let deadline = self
            .trace
            .end_of(op)
            .map_or(self.schedule.run.now(), |(_, end)| end.at);
        let mut messages = self.trace.messages_of(op);
        messages.retain(|message| message.at <= deadline);
        // The messages that name this operation, the latest first. The others are only caused by it.
        let mut own_messages = messages
            .iter()
            .rev()
            .filter(|message| message.carries.op == Some(op));
        let request = (own_messages.clone())
            .find(|message| matches!(message.id.kind, MessageKind::Write | MessageKind::Read));
        let Some((request, Place::Node(server))) = request.map(|request| (request, request.to))
        else {
            // No single server got the request: the client talks to the replicas itself.
            return self.why_no_quorum(operation, None, &messages, deadline);
        };
        if let Some(obstacle) = self.obstacle(request, deadline) {
            let lacks_leader = self.program.system == System::OneLeader
                && matches!(obstacle.kind, ObstacleKind::Down | ObstacleKind::Paused)
                && server == self.trace.leader_at(deadline);
            return Some(if lacks_leader {
                Cause::NoSuccessor(obstacle, self.absent_voters(request.at))
            } else {
                Cause::Blocked(None, vec![obstacle])
            });
        }
        if let Some(reply) =
            own_messages.find(|message| message.seq > request.seq && message.to == request.from)
        {
            return self.why_undelivered(reply, deadline);
        }
        let received = self.trace.delivery_record(request.seq)?;
        // The server has the request. Does it crash or step down before the deadline? In a chain, another replica answers.
        let interruption = self.trace.records[received.seq.index()..].iter().find(|record| {
            self.program.system != System::Chain
                && record.at <= deadline
                && matches!(record.kind, Kind::Crashed { node, .. } | Kind::SteppedDown { node, .. } if node == server)
        });
        let Some(&Record { kind, at, .. }) = interruption else {
            return self.why_no_quorum(operation, Some(server), &messages, deadline);
        };
        // If a fault had already kept the server from its quorum, report that fault instead of the interruption.
        let just_before = SimTime(at.0.saturating_sub(1));
        Some(
            match self.why_no_quorum(operation, Some(server), &messages, just_before) {
                Some(cause) if cause.is_from_faults() => cause,
                _ if matches!(kind, Kind::Crashed { .. }) => Cause::CrashedBeforeAnswer(server, at),
                _ => Cause::SteppedDownBeforeAnswer(server, at),
            },
        )
    }

    /// Why a leader sends no new write to a follower between two moments: an earlier one does not get through.
    fn backlog_obstacle(
        &self,
        leader: NodeId,
        follower: NodeId,
        start: SimTime,
        deadline: SimTime,
    ) -> Option<Obstacle> {
        let link = [leader, follower].map(Place::Node);
        let last = self.trace.messages.iter().rfind(|message| {
            message.at <= deadline
                && message.id.kind == MessageKind::Append
                && [message.from, message.to] == link
        })?;
        let obstacle = self.obstacle(last, deadline)?;
        match obstacle.kind {
            ObstacleKind::Late(_) | ObstacleKind::Queued => {
                last.replicated_write.map(|_| Obstacle {
                    kind: ObstacleKind::Queued,
                    ..obstacle
                })
            }
            _ => (last.at >= start).then_some(obstacle),
        }
    }

    /// The obstacles that leave an operation with too few replicas. `server` is its leader or coordinator, and
    /// `messages` are those that it has caused.
    fn why_no_quorum(
        &self,
        operation: &Operation,
        server: Option<NodeId>,
        messages: &[&SentMessage],
        deadline: SimTime,
    ) -> Option<Cause> {
        use MessageKind::{
            Ack, Alive, Append, Fetch, Fetched, Heartbeat, Hint, Hinted, Store, Stored,
        };
        let (scenario, is_write) = (self.schedule.run.scenario(), operation.change.is_some());
        let (settings, structure) = (self.schedule.run.settings(), &scenario.structure);
        let is_leaderless = self.program.system == System::Leaderless;
        // The obstacle of a request to a replica, or of its reply, unless a later message has made up for it.
        let obstacle_for = |replica: NodeId| {
            let peer = Place::Node(replica);
            let exchanged = messages.iter().filter(|message| match message.id.kind {
                _ if message.at > deadline => false,
                Store | Hint | Append if is_write => message.to == peer,
                Stored | Hinted | Ack if is_write => message.from == peer,
                Fetch | Heartbeat if !is_write => message.to == peer,
                Fetched | Alive if !is_write => message.from == peer,
                _ => false,
            });
            if exchanged.clone().next().is_none() {
                let start = messages.first()?.at;
                return match self.outage_obstacle(replica, start) {
                    None if is_write => self.backlog_obstacle(server?, replica, start, deadline),
                    obstacle => obstacle,
                };
            }
            if exchanged
                .clone()
                .any(|message| message.from == peer && self.obstacle(message, deadline).is_none())
            {
                return None;
            }
            exchanged.clone().find_map(|message| {
                let obstacle = self.obstacle(message, deadline)?;
                let is_resent = self.trace.messages.iter().any(|later| {
                    later.seq > message.seq
                        && later.at <= deadline
                        && (later.from, later.to, later.id.kind)
                            == (message.from, message.to, message.id.kind)
                        && (!is_leaderless || later.carries.op == message.carries.op)
                        && self.obstacle(later, deadline).is_none()
                });
                (!is_resent).then_some(obstacle)
            })
        };
        let mut among = Vec::from_iter(structure.replicas().filter(|node| Some(*node) != server));
        let quorum = match self.program.system {
            System::Leaderless => {
                let key = self.key_id(&operation.keys[0]);
                let is_asked = |node: &NodeId| match &operation.read_from[..] {
                    [] => {
                        structure.copies_of(key).any(|copy| copy == *node)
                            || messages.iter().any(|message| {
                                message.id.kind == Hint && message.to == Place::Node(*node)
                            })
                    }
                    named => named.contains(node),
                };
                among = structure.replicas().filter(is_asked).collect();
                let (scope, size) = match operation.quorum {
                    Some(size) => (QuorumScope::All, size),
                    None if is_write => (settings.write_quorum, settings.w),
                    None if operation.read_from.is_empty() => (settings.read_quorum, settings.r),
                    None => (QuorumScope::All, settings.r),
                };
                let coordinator =
                    server.or((scope != QuorumScope::OwnRegion).then_some(NodeId(0)))?;
                scenario::Quorum::new(scope, size, key, coordinator, structure)
            }
            System::OneLeader if is_write => {
                let all = (1 << structure.nodes) - 1;
                let leader = self.trace.leader_state(server?, deadline, all);
                let awaited = |connected| {
                    let state = LeaderState {
                        connected,
                        ..leader
                    };
                    let options = &scenario.settings_at(deadline).options;
                    awaited_followers(settings.ack, options, structure, state)
                };
                let needed;
                (needed, among) = awaited(leader.connected);
                // With too few connected standbys, the write waits for one to come back.
                if among.len() < needed.into() {
                    (_, among) = awaited(all);
                }
                scenario::Quorum::any(needed)
            }
            System::OneLeader if settings.leader_reads == LeaderReads::Confirmed => {
                scenario::Quorum::any(structure.nodes / 2)
            }
            // The write stops at the first link that it can't pass.
            System::Chain if is_write => {
                let last = messages
                    .iter()
                    .rfind(|message| message.id.kind == Append && message.at <= deadline)?;
                return self.why_undelivered(last, deadline);
            }
            _ => return None,
        };
        let (mut obstacles, mut available) = (Vec::new(), 0);
        for node in &among {
            match obstacle_for(*node) {
                Some(obstacle) => obstacles.push(obstacle),
                None => available |= node.bit(),
            }
        }
        // With regions, an obstacle is no cause if its region has its majority anyway.
        obstacles.retain(|obstacle| {
            let bit = |place| match place {
                Place::Node(node) => node.bit(),
                _ => 0,
            };
            quorum.have(available | bit(obstacle.from) | bit(obstacle.to)) > quorum.have(available)
        });
        let needed = quorum.need();
        let quorum = Quorum {
            is_write,
            needed,
            among,
        };
        (!obstacles.is_empty()).then_some(Cause::Blocked(Some(quorum), obstacles))
    }
}

impl Cause {
    /// Whether faults alone block a message, and no line that delays or drops it.
    pub(crate) fn is_from_faults(&self) -> bool {
        use ObstacleKind::{Cut, Down, Paused};
        match self {
            Cause::Blocked(_, obstacles) => obstacles
                .iter()
                .all(|obstacle| matches!(obstacle.kind, Down | Paused | Cut)),
            _ => matches!(self, Cause::NoSuccessor(..)),
        }
    }
}
