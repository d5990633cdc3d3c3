//! Who leads at the cursor.

use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::{EntryView, LogView, NodeView, Role};
use replication::trace::Kind;

use crate::moment::Moment;

/// The log of the leader or, if there is none, that of the last one.
#[derive(Clone, Copy)]
pub struct LeaderLog<'a> {
    pub node: NodeId,
    pub log: &'a LogView,
    /// Whether its owner leads now.
    pub leads: bool,
}

impl Moment<'_> {
    /// Whether the managers keep a lock for the leader.
    pub fn has_leader_lock(&self) -> bool {
        self.options().leader_lock && self.structure.managers > 0
    }

    /// The leader. If several running replicas believe that they lead, it is the one with the highest epoch.
    pub fn leader(&self, partition: PartitionId) -> Option<(NodeId, &LogView)> {
        let leads = |node: &&NodeView| {
            node.up
                && self
                    .log_of(node, partition)
                    .is_some_and(|log| log.role == Role::Leader)
        };
        let epoch = |node: &&NodeView| self.log_of(node, partition).map_or(0, |log| log.epoch);
        let leader = self.replicas().filter(leads).max_by_key(epoch)?;
        self.log_of(leader, partition).map(|log| (leader.id, log))
    }

    /// The members of the in-sync set as bits, as its leader knows them. At first, all replicas are members.
    pub fn in_sync_members(&self) -> u16 {
        let set = self.last_state_change(|kind| matches!(kind, Kind::InSync { .. }));
        match set.map(|record| record.kind) {
            Some(Kind::InSync { members, .. }) => members,
            _ => (1 << self.structure.nodes) - 1,
        }
    }

    /// The members of a chain from its head to its tail, after so many records. `None` if there is no chain.
    pub fn chain(&self, happened: usize) -> Option<Vec<NodeId>> {
        if !self.run.scenario().is_chain() {
            return None;
        }
        let mut chain: Vec<NodeId> = self.structure.replicas().collect();
        let turns = self.index.events.state_changes().iter();
        for seq in turns.take_while(|seq| seq.index() < happened) {
            if let Kind::InSync { members, .. } = self.record(*seq)?.kind {
                let is_member = |node: &NodeId| members & node.bit() != 0;
                chain.retain(is_member);
                let all = self.structure.replicas().filter(is_member);
                let joined: Vec<NodeId> = all.filter(|node| !chain.contains(node)).collect();
                chain.extend(joined);
            }
        }
        Some(chain)
    }

    pub fn is_leader(&self, node: NodeId) -> bool {
        if self.is_multi_leader() {
            let view = self.nodes().get(usize::from(node.0));
            return view.is_some_and(|view| view.role == Role::Leader);
        }
        self.partitions().any(|partition| {
            self.leader(partition)
                .is_some_and(|(leader, _)| leader == node)
        })
    }

    /// Whether it believes that it leads, although there is a leader with a higher epoch.
    pub fn is_deposed(&self, node: &NodeView) -> bool {
        node.up
            && node.logs.iter().any(|log| {
                let leader = self.leader(log.partition);
                log.role == Role::Leader && leader.is_some_and(|(leader, _)| leader != node.id)
            })
    }

    /// The log with which the others are compared.
    pub fn last_leader_log(&self, partition: PartitionId) -> Option<LeaderLog<'_>> {
        if let Some((node, log)) = self.leader(partition) {
            return Some(LeaderLog {
                node,
                log,
                leads: true,
            });
        }
        let turns = self.index.events.state_changes();
        let before = turns.partition_point(|seq| seq.index() < self.happened);
        let last = turns[..before].iter().rev().find_map(|seq| {
            let Kind::Promoted {
                node, partition: p, ..
            } = self.record(*seq)?.kind
            else {
                return None;
            };
            (p == partition).then_some(node)
        })?;
        let log = self.log(last, partition)?;
        Some(LeaderLog {
            node: last,
            log,
            leads: false,
        })
    }

    pub fn log(&self, node: NodeId, partition: PartitionId) -> Option<&LogView> {
        self.log_of(self.nodes().get(usize::from(node.0))?, partition)
    }

    pub fn log_of<'b>(&self, node: &'b NodeView, partition: PartitionId) -> Option<&'b LogView> {
        node.logs.get(usize::from(partition.0))
    }
}

/// The entry at an index, if it is in the visible part of the log.
pub fn entry_at(log: &LogView, index: u32) -> Option<&EntryView> {
    let first = log.tail.first()?.position.index;
    log.tail.get(index.checked_sub(first)? as usize)
}
