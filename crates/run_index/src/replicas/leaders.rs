//! Who leads each partition at the cursor (the playback position), and the logs of leaders and followers.
//!
//! A *partition* is a share of the keys, with a log and a leader of its own. An *epoch* is the term of one leader. The *in-sync
//! set* is the replicas that the leader waits for, as in Kafka.

use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::{EntryView, LogView, NodeView, Role};
use replication::trace::{Kind, Record};

use crate::moment::Moment;

/// The log of a partition's leader or, if it has none, of its last leader.
#[derive(Clone, Copy)]
pub struct LeaderLog<'a> {
    /// The replica that has the log.
    pub node: NodeId,
    /// The log.
    pub log: &'a LogView,
    /// Whether that replica still leads.
    pub leads: bool,
}

impl Moment<'_> {
    /// Whether the leader must hold a lock with the failover managers, the nodes that choose a new leader.
    pub fn has_leader_lock(&self) -> bool {
        self.options().leader_lock && self.structure.managers > 0
    }

    /// A partition's leader and its log. If several running replicas believe that they lead, the highest epoch wins.
    pub fn leader(&self, partition: PartitionId) -> Option<(NodeId, &LogView)> {
        (self.replicas().filter(|node| node.up))
            .filter_map(|node| Some((node.id, self.log_of(node, partition)?)))
            .filter(|(_, log)| log.role == Role::Leader)
            .max_by_key(|(_, log)| log.epoch)
    }

    /// The last change to a partition's in-sync set.
    pub fn last_in_sync_change(&self, partition: PartitionId) -> Option<&Record> {
        self.last_state_change(
            |kind| matches!(kind, Kind::InSync { partition: changed, .. } if *changed == partition),
        )
    }

    /// The members of a partition's in-sync set as a bit set, as its leader knows them. At first, all replicas are members.
    pub fn in_sync_members(&self, partition: PartitionId) -> u16 {
        let last_change = self.last_in_sync_change(partition);
        match last_change.map(|record| record.kind) {
            Some(Kind::InSync { members, .. }) => members,
            _ => (1 << self.structure.nodes) - 1,
        }
    }

    /// For chain replication: the members from head to tail, after `happened` records. `None` for other protocols.
    pub fn chain(&self, happened: usize) -> Option<Vec<NodeId>> {
        if !self.run.scenario().is_chain() {
            return None;
        }
        let mut chain: Vec<NodeId> = self.structure.replicas().collect();
        let changes = self.index.events.state_changes().iter();
        for seq in changes.take_while(|seq| seq.index() < happened) {
            // A chain records its members as the in-sync set.
            if let Kind::InSync { members, .. } = self.record(*seq)?.kind {
                let is_member = |node: &NodeId| members & node.bit() != 0;
                chain.retain(is_member);
                // New members join at the tail.
                let is_new = |node: &NodeId| is_member(node) && !chain.contains(node);
                let joined: Vec<NodeId> = self.structure.replicas().filter(is_new).collect();
                chain.extend(joined);
            }
        }
        Some(chain)
    }

    /// Whether a replica leads any partition, or is one of the leaders of a multi-leader system.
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

    /// Whether a running replica believes that it leads, although there is a leader with a higher epoch.
    pub fn is_deposed(&self, node: &NodeView) -> bool {
        node.up
            && node.logs.iter().any(|log| {
                let leader = self.leader(log.partition);
                log.role == Role::Leader && leader.is_some_and(|(leader, _)| leader != node.id)
            })
    }

    /// The log of a partition's leader or, if it has none, of the replica that was promoted last.
    pub fn last_leader_log(&self, partition: PartitionId) -> Option<LeaderLog<'_>> {
        if let Some((node, log)) = self.leader(partition) {
            return Some(LeaderLog {
                node,
                log,
                leads: true,
            });
        }
        let mut newest_first = self.state_changes().rev();
        let node = newest_first.find_map(|record| match record.kind {
            Kind::Promoted {
                node,
                partition: led,
                ..
            } if led == partition => Some(node),
            _ => None,
        })?;
        Some(LeaderLog {
            node,
            log: self.log(node, partition)?,
            leads: false,
        })
    }

    /// A replica's log of a partition, by the replica's ID.
    pub fn log(&self, node: NodeId, partition: PartitionId) -> Option<&LogView> {
        self.log_of(self.nodes().get(usize::from(node.0))?, partition)
    }

    /// A replica's log of a partition. `None` in a system without logs.
    pub fn log_of<'b>(&self, node: &'b NodeView, partition: PartitionId) -> Option<&'b LogView> {
        node.logs.get(usize::from(partition.0))
    }
}

/// The entry at a log index, if it is in the log's tail. A [`LogView`] has only those last entries.
pub fn entry_at(log: &LogView, index: u32) -> Option<&EntryView> {
    let first = log.tail.first()?.position.index;
    log.tail.get(index.checked_sub(first)? as usize)
}
