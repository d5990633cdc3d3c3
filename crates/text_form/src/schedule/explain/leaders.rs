//! Why a replica does not take over, and why a leader or coordinator refuses or acknowledges a request.
//!
//! Each `why_` method returns `None` if the trace shows no cause. An `event` is an index into the events of the text.
//! The *in-sync set* is the replicas that a leader waits for, as in Kafka. Only they may take over, unless `unclean` is set.

use replication::primitives::ids::{NodeId, Place};
use replication::primitives::time::SimTime;
use replication::scenario::{Ack, Promotion};
use replication::trace::{DetailKind, Kind, MessageKind, Record};

use crate::cause::{Cause, Obstacle};
use crate::parse::System;
use crate::schedule::SentMessage;
use crate::schedule::verify::Verifier;

impl Verifier<'_> {
    /// Why a replica does not take over in an event.
    pub fn why_not_promoted(&self, candidate: NodeId, event: usize) -> Option<Cause> {
        let (start, end) = (self.schedule.starts[event], self.schedule.ends[event]);
        if let Some(obstacle) = self.outage_obstacle(candidate, start) {
            // The candidate itself is down or paused. `None`: this is not about a quorum.
            return Some(Cause::Blocked(None, vec![obstacle]));
        }
        if let Some(Kind::Promoted { .. } | Kind::LeaseRegained { .. }) =
            self.trace.last_role_change(candidate, start)
        {
            return Some(Cause::LeadsAlready);
        }
        if let Ack::InSync { unclean: false, .. } = self.schedule.run.settings().ack
            && let Some(members) = self.in_sync_set(start)
            && !members.contains(&candidate)
        {
            return Some(Cause::OutOfSync(members));
        }
        let absent = self.absent_voters(start);
        if !absent.is_empty() {
            return Some(Cause::TooFewVoters(absent));
        }
        // Find the voters that refuse their vote, and the obstacles (a cut, a loss, …) that stop a request for a vote or the vote.
        let (mut refusing, mut obstacles) = (Vec::new(), Vec::<Obstacle>::new());
        let structure = &self.schedule.run.scenario().structure;
        for voter in structure.replicas() {
            let refuses = self.schedule.run.details().iter().any(|detail| {
                (start..=end).contains(&detail.at)
                    && matches!(detail.kind, DetailKind::VoteRefused { node, candidate: other, .. } if (node, other) == (voter, candidate))
            });
            let [at_voter, at_candidate] = [voter, candidate].map(Place::Node);
            let last_vote_message =
                self.messages_during(event)
                    .rfind(|message| match message.id.kind {
                        MessageKind::VoteRequest => {
                            message.from == at_candidate && message.to == at_voter
                        }
                        MessageKind::Vote => message.from == at_voter && message.to == at_candidate,
                        _ => false,
                    });
            if refuses {
                refusing.push(voter);
            } else {
                obstacles.extend(last_vote_message.and_then(|message| self.obstacle(message, end)));
            }
        }
        // The candidate can win without this many votes.
        let spare_votes = structure.replicas().count() - structure.majority();
        if obstacles.len() > spare_votes {
            Some(Cause::Blocked(None, obstacles))
        } else {
            (obstacles.len() + refusing.len() > spare_votes)
                .then_some(Cause::VotesRefused(refusing))
        }
    }

    /// Why `leader` takes over in an event, and not the candidate that the line names.
    pub fn why_other_leader(
        &self,
        candidate: NodeId,
        leader: NodeId,
        event: usize,
    ) -> Option<Cause> {
        let appoints = self.messages_during(event).any(|message| {
            message.id.kind == MessageKind::Appoint
                && [message.from, message.to] == [candidate, leader].map(Place::Node)
        });
        if appoints {
            return Some(Cause::Appointed);
        }
        self.why_not_promoted(candidate, event)
    }

    fn messages_during(&self, event: usize) -> impl DoubleEndedIterator<Item = &SentMessage> {
        let during = self.schedule.starts[event]..=self.schedule.ends[event];
        (self.trace.messages.iter()).filter(move |message| during.contains(&message.at))
    }

    /// The members of the in-sync set at a moment, if it has ever changed.
    fn in_sync_set(&self, at: SimTime) -> Option<Vec<NodeId>> {
        let mut records = self.trace.records_until(at).iter().rev();
        let members = records.find_map(|record| match record.kind {
            Kind::InSync { members, .. } => Some(members),
            _ => None,
        })?;
        let replicas = self.schedule.run.scenario().structure.replicas();
        Some(replicas.filter(|node| members & node.bit() != 0).collect())
    }

    /// The replicas that are down or paused, if the others are too few for an election.
    pub(super) fn absent_voters(&self, at: SimTime) -> Vec<NodeId> {
        let structure = &self.schedule.run.scenario().structure;
        let is_stopped = |node: &NodeId| self.trace.outage(*node, at).is_some();
        let stopped = Vec::from_iter(structure.replicas().filter(is_stopped));
        let has_majority = structure.replicas().count() - stopped.len() >= structure.majority();
        if structure.promotion != Promotion::Majority || has_majority {
            return Vec::new();
        }
        stopped
    }

    /// Why the operation that ends with this record was refused.
    pub fn why_refused(&self, ended: &Record) -> Option<Cause> {
        let SentMessage { from, at, id, .. } = self.trace.reply_message(ended)?;
        let Place::Node(server) = *from else {
            return None;
        };
        let cause = match (self.program.system, id.kind) {
            (System::OneLeader, MessageKind::NotLeader) => {
                match self.trace.last_role_change(server, *at) {
                    Some(Kind::LeaseLost { .. }) => Some(Cause::NoLease(server)),
                    Some(Kind::Promoted { .. } | Kind::LeaseRegained { .. }) => None,
                    _ => Some(Cause::NotLeader(server)),
                }
            }
            (System::OneLeader, MessageKind::Refused)
                if let Ack::InSync { min, .. } = self.schedule.run.settings().ack =>
            {
                let members = self
                    .in_sync_set(*at)
                    .filter(|members| members.len() < min.into());
                members.map(|members| Cause::TooFewInSync(members, min))
            }
            (System::Leaderless, MessageKind::Refused) => {
                // The replicas that the coordinator considers down. It forgets them when it crashes.
                let mut doubted = Vec::new();
                for record in self.trace.records_until(*at) {
                    match record.kind {
                        Kind::Doubted {
                            node,
                            of: replica,
                            gone: seems_down,
                        } if node == server => {
                            doubted.retain(|other| *other != replica);
                            if seems_down {
                                doubted.push(replica);
                            }
                        }
                        Kind::Crashed { node, .. } if node == server => doubted.clear(),
                        _ => {}
                    }
                }
                (!doubted.is_empty()).then_some(Cause::Doubted(server, doubted))
            }
            _ => None,
        };
        cause.or(Some(Cause::Refusal(*from, id.kind)))
    }

    /// Why the write of an event was acknowledged.
    pub fn why_acknowledged(&self, event: usize) -> Option<Cause> {
        let operation_id = self.program.operation(event)?.op;
        self.trace.records.iter().find_map(|record| match record.kind {
            Kind::Acknowledged { node, op, .. } if op == operation_id => {
                let replicas = self.schedule.run.scenario().structure.replicas();
                let holders = replicas.filter(|replica| self.trace.reached_at(event, *replica).is_some_and(|at| at <= record.at));
                let has_too_few_copies = matches!(self.schedule.run.settings().ack, Ack::SemiSync { k, .. } if holders.count() <= k.into());
                Some(if has_too_few_copies && self.trace.leader_state(node, record.at, 0).fallen_back {
                    Cause::FellBack(node)
                } else {
                    Cause::Acknowledged(record.at)
                })
            }
            _ => None,
        })
    }
}
