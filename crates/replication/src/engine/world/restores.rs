//! Backups: the job that makes them, and the restore from one.

use super::{Event, EventKind, Step, index};
use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::protocol::{Disk, Replica};
use crate::scenario::Target;
use crate::trace::{Kind, Sink};

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Schedules the next run of the backup job, if backups are on.
    pub(super) fn plan_backup(&mut self) {
        if let Some(backups) = self.world.settings.backups
            && !self.world.backup_queued
        {
            self.world.backup_queued = true;
            let at = self.world.now.after_us(backups.every_us);
            self.world.queue.push(
                at,
                Event {
                    cause: None,
                    what: EventKind::BackUp,
                },
            );
        }
    }

    pub(super) fn back_up(&mut self) {
        self.world.backup_queued = false;
        if let Some(settings) = self.world.settings.backups {
            let world = &mut *self.world;
            let disks = world.nodes.iter().map(|node| node.disk.clone());
            let (number, worked) = world.backups.take(world.now, disks, settings);
            self.cause = None;
            self.record(Kind::BackedUp { number, worked });
            self.plan_backup();
        }
    }

    /// Replaces one disk, or all of them, by the backup, and restarts the replicas on it.
    pub(super) fn restore(&mut self, target: Option<Target>, as_of: Option<SimTime>) {
        let node = match target {
            None => None,
            Some(Target::Node(node)) => Some(node),
            Some(Target::Leader) => self.world.leader().or(self.world.stopped_leader),
        };
        if node.is_none() && target.is_some() {
            return;
        }
        let nodes: Vec<NodeId> = match node {
            Some(node) => vec![node],
            None => {
                // The whole system stops, and messages between its replicas become void.
                self.world.era += 1;
                (0..self.world.real_nodes())
                    .map(|i| NodeId(i as u8))
                    .collect()
            }
        };
        let point_in_time = self
            .world
            .settings
            .backups
            .is_some_and(|backups| backups.point_in_time);
        let found = |node: &NodeId| (*node, self.world.backups.find(*node, as_of, point_in_time));
        let found: Vec<_> = nodes.iter().map(found).collect();
        for (node, found) in &found {
            match found {
                None => drop(self.record(Kind::NothingToRestore { node: *node })),
                Some((disk, as_of)) => {
                    let (node, as_of) = (*node, *as_of);
                    self.world.nodes[index(node)].flushed = None;
                    self.crash(node, false);
                    self.record(Kind::Restored { node, as_of });
                    for kind in disk.contents(node) {
                        self.record(kind);
                    }
                    self.world.nodes[index(node)].disk = disk.clone();
                }
            }
        }
        for (node, found) in found {
            if found.is_some() {
                self.restart(node);
                self.cause = None;
            }
        }
    }
}
