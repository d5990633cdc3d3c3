//! The role of each copy at the cursor. Crowns, names and the sentence about a missing leader all come from it.

use replication::primitives::ids::{NodeId, PartitionId};
use replication::run::Run;

use crate::index::RunIndex;
use crate::moment::Moment;

/// Who leads at the cursor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Leadership {
    /// The role of each copy.
    pub roles: Vec<CopyRole>,
    /// Whether a leader is missing.
    pub vacancy: Option<Vacancy>,
}

/// What a copy is at the cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CopyRole {
    /// It leads every partition, or its region.
    Leader,
    /// It leads this partition, but not all of them.
    PartitionLeader(PartitionId),
    /// It believes that it leads, but there is a newer leader.
    Deposed,
    /// It was the last leader, and has crashed. Nobody leads.
    CrashedLeader,
    /// It follows, or there are no leaders.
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
    /// That at a run's cursor.
    pub fn at(run: &dyn Run, index: &RunIndex) -> Self {
        let moment = Moment::new(run, index);
        let roles = moment.structure.replicas().map(|node| moment.role(node));
        Leadership {
            roles: roles.collect(),
            vacancy: moment.vacancy(),
        }
    }
}

impl Moment<'_> {
    pub fn role(&self, node: NodeId) -> CopyRole {
        let view = &self.nodes()[usize::from(node.0)];
        let leads = |partition: &PartitionId| {
            if self.is_multi_leader() {
                view.up && self.is_leader(node)
            } else {
                self.leader(*partition)
                    .is_some_and(|(leader, _)| leader == node)
            }
        };
        let was_last = || {
            self.last_leader_log(PartitionId(0))
                .is_some_and(|last| last.node == node)
        };
        match self.partitions().find(leads) {
            Some(_) if self.partitions().all(|partition| leads(&partition)) => CopyRole::Leader,
            Some(partition) => CopyRole::PartitionLeader(partition),
            None if self.is_deposed(view) => CopyRole::Deposed,
            None if !view.up && self.vacancy() == Some(Vacancy::Total) && was_last() => {
                CopyRole::CrashedLeader
            }
            None => CopyRole::Follower,
        }
    }

    pub fn vacancy(&self) -> Option<Vacancy> {
        let is_vacant = |partition| self.has_logs() && self.leader(partition).is_none();
        if self.partitions().all(is_vacant) {
            Some(Vacancy::Total)
        } else {
            self.partitions().any(is_vacant).then_some(Vacancy::Partial)
        }
    }
}
