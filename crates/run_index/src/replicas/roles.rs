//! The role of each replica at the cursor (the playback position), and whether a leader is missing.
//!
//! Everything that names or marks a leader gets the role here, so that it all agrees.
//! A *partition* is a share of the keys, with a leader of its own.

use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::Run;

use crate::index::RunIndex;
use crate::moment::Moment;

/// Who leads at the cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leadership {
    /// The role of each replica, by ID.
    pub roles: Vec<ReplicaRole>,
    /// `None` unless a leader is missing.
    pub vacancy: Option<Vacancy>,
}

/// A replica's role at the cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaRole {
    /// Leads every partition or, in a multi-leader system, its region.
    Leader,
    /// Leads this partition, but not all of them.
    PartitionLeader(PartitionId),
    /// Believes that it leads, but there is a newer leader.
    Deposed,
    /// Was the last leader, and has crashed. Nobody leads.
    CrashedLeader,
    /// Follows a leader, or is part of a leaderless system.
    Follower,
}

/// Where writes need a leader, and have none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Vacancy {
    /// In every partition.
    Total,
    /// In some partitions.
    Partial,
}

impl Leadership {
    /// The roles at the cursor of `run`.
    pub fn at_cursor(run: &dyn Run, index: &RunIndex) -> Self {
        let moment = Moment::new(run, index);
        let roles = moment.structure.replicas().map(|node| moment.role(node));
        Leadership {
            roles: roles.collect(),
            vacancy: moment.vacancy(),
        }
    }
}

impl Moment<'_> {
    /// A replica's role.
    pub fn role(&self, node: NodeId) -> ReplicaRole {
        let view = self.node(node);
        let leads = |partition: &PartitionId| {
            if self.is_multi_leader() {
                view.up && self.is_leader(node)
            } else {
                self.leader(*partition)
                    .is_some_and(|(leader, _)| leader == node)
            }
        };
        let was_last_leader = || {
            self.last_leader_log(PartitionId(0))
                .is_some_and(|last| last.node == node)
        };
        match self.partitions().find(leads) {
            Some(_) if self.partitions().all(|partition| leads(&partition)) => ReplicaRole::Leader,
            Some(partition) => ReplicaRole::PartitionLeader(partition),
            None if self.is_deposed(view) => ReplicaRole::Deposed,
            None if !view.up && self.vacancy() == Some(Vacancy::Total) && was_last_leader() => {
                ReplicaRole::CrashedLeader
            }
            None => ReplicaRole::Follower,
        }
    }

    /// Where a leader is missing, if anywhere.
    pub fn vacancy(&self) -> Option<Vacancy> {
        let is_vacant = |partition| self.has_logs() && self.leader(partition).is_none();
        if self.partitions().all(is_vacant) {
            Some(Vacancy::Total)
        } else {
            self.partitions().any(is_vacant).then_some(Vacancy::Partial)
        }
    }
}
