//! The history of each replica: whether it runs, which writes its reads return, and whether those are stale.
//!
//! A `Timeline` is a value that changes over simulated time. A version *covers* another if it equals or supersedes it.

use replication::facts::get_or_grow;
use replication::primitives::ids::{KeyId, NodeId, PartitionId, Version, WriteId, covers};
use replication::run::Role;
use replication::scenario::Visible;
use replication::trace::{Detail, DetailKind, Kind, Outcome, Record};

use super::timeline::Timeline;
use crate::moment::Moment;
use crate::replicas::contents::ReplicaContents;

/// The histories of all replicas.
#[derive(Default)]
pub struct ReplicaHistories {
    /// By [`NodeId`].
    replicas: Vec<ReplicaHistory>,
    /// The version that each write has got, by [`WriteId`].
    versions: Vec<Option<Version>>,
    /// The completed writes that no later completed write supersedes.
    completed: Vec<CompletedWrite>,
}

/// A write whose client has received its acknowledgement.
struct CompletedWrite {
    id: WriteId,
    key: KeyId,
    version: Version,
}

/// The history of one replica.
#[derive(Default)]
pub struct ReplicaHistory {
    /// Whether the replica runs.
    pub status: Timeline<ReplicaStatus>,
    /// By key. `None` for a key that this replica does not store.
    pub keys: Vec<Option<KeyHistory>>,
    /// Each event with its time in microseconds, in order.
    pub events: Vec<(u64, ReplicaEvent)>,
    contents: ReplicaContents,
    /// Only for a follower in a multi-leader system: the [`Kind::Stored`] records of the writes that reads don't see yet.
    /// They are added to `contents` when they become visible.
    invisible_stores: Option<Vec<Kind>>,
}

/// The history of one key on one replica.
#[derive(Default)]
pub struct KeyHistory {
    /// The writes whose values a read returns: one, or several siblings.
    pub visible: Timeline<Vec<WriteId>>,
    /// Whether those values are up to date.
    pub state: Timeline<KeyState>,
}

/// What reads of a key miss on a replica. While the replica is down, there are no reads, so they miss nothing.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct KeyState {
    /// Whether a read misses a write whose client has received its acknowledgement.
    pub is_stale: bool,
    /// A write that the replica has stored, but that reads don't see yet.
    pub unapplied: Option<WriteId>,
}

/// Whether a replica runs.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum ReplicaStatus {
    /// Running.
    #[default]
    Up,
    /// Paused, with its memory intact.
    Paused,
    /// Crashed.
    Down {
        /// Whether the crash also destroyed the disk.
        disk_lost: bool,
    },
}

/// A notable event on a replica.
#[derive(Clone, Copy, PartialEq)]
pub enum ReplicaEvent {
    /// The replica took over as the leader of this partition.
    Promoted(PartitionId),
    /// The replica restarted after a crash.
    Restarted,
    /// A semi-sync leader stopped waiting for its followers.
    FellBack,
}

impl ReplicaHistories {
    pub(super) fn new(moment: &Moment<'_>) -> Self {
        let empty_history = |node: NodeId| {
            let keys = (0..moment.structure.keys).map(KeyId);
            let stores_key = |key| moment.replicas_of(key).contains(&node);
            // Without a shared log, roles never change, so the role at the cursor holds for the whole run.
            let is_multi_leader_follower =
                !moment.has_logs() && moment.node(node).role == Role::Follower;
            ReplicaHistory {
                keys: keys
                    .map(|key| stores_key(key).then(KeyHistory::default))
                    .collect(),
                invisible_stores: is_multi_leader_follower.then(Vec::new),
                ..ReplicaHistory::default()
            }
        };
        ReplicaHistories {
            replicas: moment.structure.replicas().map(empty_history).collect(),
            ..ReplicaHistories::default()
        }
    }

    /// The history of a replica.
    pub fn history(&self, node: NodeId) -> &ReplicaHistory {
        &self.replicas[usize::from(node.0)]
    }

    /// Whether a node is a replica that is down, after the records so far.
    pub(super) fn is_down(&self, node: NodeId) -> bool {
        (self.replicas.get(usize::from(node.0))).is_some_and(ReplicaHistory::is_down)
    }

    /// Adds the next record of the trace. Returns whether it may have changed anything.
    pub(super) fn add(&mut self, moment: &Moment<'_>, record: &Record) -> bool {
        let at_us = record.at.0;
        // Find the one replica that the record is about. A completed write is the exception: it can make any replica stale.
        let node = match record.kind {
            Kind::Ended {
                op,
                outcome: Outcome::Written { version },
            } if let Some(id) = moment.write_of(op)
                && let Some(key) = moment.index.writes.key_of(id) =>
            {
                self.completed
                    .retain(|earlier| earlier.key != key || !version.covers(&earlier.version));
                self.completed.push(CompletedWrite { id, key, version });
                for node in moment.structure.replicas() {
                    self.update_keys(moment, node, at_us);
                }
                return true;
            }
            Kind::Stored {
                node,
                write,
                version,
                ..
            } if !moment.has_logs() => {
                *get_or_grow(&mut self.versions, write.0 as usize) = Some(version);
                node
            }
            Kind::Appended {
                node,
                position,
                write: Some(write),
                ..
            } => {
                *get_or_grow(&mut self.versions, write.0 as usize) = Some(Version::Log(position));
                node
            }
            Kind::Appended { node, .. }
            | Kind::Persisted { node, .. }
            | Kind::Applied { node, .. }
            | Kind::Discarded { node, .. }
            | Kind::TombstoneGone { node, .. }
            | Kind::Restored { node, .. }
            | Kind::Crashed { node, .. }
            | Kind::Restarted { node }
            | Kind::Paused { node }
            | Kind::Resumed { node }
            | Kind::Promoted { node, .. }
            | Kind::FellBack { node, .. } => node,
            _ => return false,
        };
        // Proxies and failover managers have no history.
        let Some(replica) = self.replicas.get_mut(usize::from(node.0)) else {
            return false;
        };
        replica.update_contents(moment, node, record.kind);
        replica.update_status(at_us, record.kind);
        self.update_keys(moment, node, at_us);
        true
    }

    /// Adds the next detail of the run. Returns whether it may have changed anything.
    pub(super) fn add_detail(&mut self, moment: &Moment<'_>, detail: &Detail) -> bool {
        let DetailKind::Shown {
            node, write: shown, ..
        } = detail.kind
        else {
            return false;
        };
        let replica = &mut self.replicas[usize::from(node.0)];
        let mut stores = replica.invisible_stores.iter().flatten();
        // The write becomes visible together with all that were stored before it.
        let index =
            stores.position(|kind| matches!(*kind, Kind::Stored { write, .. } if write == shown));
        replica.make_visible(moment, node, index.map_or(0, |index| index + 1));
        self.update_keys(moment, node, detail.at.0);
        true
    }

    /// Recomputes what reads of each key return on a replica, and records that from `at_us` on.
    fn update_keys(&mut self, moment: &Moment<'_>, node: NodeId, at_us: u64) {
        let replica = &mut self.replicas[usize::from(node.0)];
        let is_down = replica.is_down();
        let version_of = |write: &WriteId| self.versions.get(write.0 as usize).copied().flatten();
        for (key, history) in (0..).map(KeyId).zip(&mut replica.keys) {
            let Some(history) = history else { continue };
            let visible = replica.contents.visible_writes(moment, key);
            let is_covered = |completed: &CompletedWrite| {
                visible.iter().any(|write| {
                    *write == completed.id || covers(version_of(write), Some(completed.version))
                })
            };
            let is_stale = (self.completed.iter())
                .any(|completed| completed.key == key && !is_covered(completed));
            let mut stores = replica.invisible_stores.iter().flatten().rev();
            let newest_invisible = stores.find_map(|kind| match *kind {
                Kind::Stored {
                    key: stored_key,
                    write,
                    newest: true,
                    ..
                } if stored_key == key => Some(write),
                _ => None,
            });
            let newest = newest_invisible.or_else(|| replica.contents.writes(moment, key).pop());
            let state = KeyState {
                is_stale: is_stale && !is_down,
                unapplied: newest.filter(|write| !is_down && !visible.contains(write)),
            };
            history.state.set(at_us, state);
            history.visible.set(at_us, visible);
        }
    }
}

impl ReplicaHistory {
    fn is_down(&self) -> bool {
        matches!(self.status.last(), ReplicaStatus::Down { .. })
    }

    fn update_contents(&mut self, moment: &Moment<'_>, node: NodeId, kind: Kind) {
        if matches!(kind, Kind::Stored { .. })
            && !self.is_down()
            && let Some(stores) = &mut self.invisible_stores
        {
            return stores.push(kind);
        }
        if matches!(kind, Kind::Crashed { .. } | Kind::Restored { .. }) {
            self.make_visible(moment, node, usize::MAX);
        }
        self.contents.replay(moment, node, kind);
        // No record says how much of its log a replica applies when it restarts.
        if matches!(kind, Kind::Restarted { .. })
            && moment.run.settings().visible != Visible::OnCommit
        {
            self.contents.apply_persisted();
        }
    }

    /// Moves the oldest `count` of the invisible stores into the contents.
    fn make_visible(&mut self, moment: &Moment<'_>, node: NodeId, count: usize) {
        if let Some(stores) = &mut self.invisible_stores {
            for kind in stores.drain(..count.min(stores.len())) {
                self.contents.replay(moment, node, kind);
            }
        }
    }

    fn update_status(&mut self, at_us: u64, kind: Kind) {
        match kind {
            Kind::Crashed { disk_lost, .. } => {
                self.status.set(at_us, ReplicaStatus::Down { disk_lost })
            }
            Kind::Restarted { .. } => {
                self.status.set(at_us, ReplicaStatus::Up);
                self.events.push((at_us, ReplicaEvent::Restarted));
            }
            Kind::Paused { .. } => self.status.set(at_us, ReplicaStatus::Paused),
            Kind::Resumed { .. } => self.status.set(at_us, ReplicaStatus::Up),
            Kind::Promoted {
                epoch, partition, ..
            } if epoch > 1 => self.events.push((at_us, ReplicaEvent::Promoted(partition))),
            Kind::FellBack { .. } => self.events.push((at_us, ReplicaEvent::FellBack)),
            _ => {}
        }
    }
}
