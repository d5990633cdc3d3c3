//! Backups: the job that makes them, and the restore from one.
//!
//! A `Step` is the handling of one event: the world, the sink for the trace, and `cause`, the record that causes what happens next.

use super::{EventKind, Step, index};
use crate::primitives::ids::NodeId;
use crate::primitives::time::SimTime;
use crate::protocol::{Disk, Replica};
use crate::scenario::Target;
use crate::trace::{Kind, Sink};

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Schedules the next run of the backup job, if backups are on.
    pub(super) fn schedule_backup(&mut self) {
        if let Some(backups) = self.world.settings.backups
            && !self.world.backup_queued
        {
            self.world.backup_queued = true;
            self.schedule_after(backups.every_us, EventKind::BackUp, None);
        }
    }

    pub(super) fn back_up(&mut self) {
        self.world.backup_queued = false;
        if let Some(settings) = self.world.settings.backups {
            let world = &mut *self.world;
            let disks = world.nodes.iter().map(|node| node.disk.clone());
            let (number, worked) = world.backups.back_up(world.now, disks, settings);
            self.cause = None;
            self.record(Kind::BackedUp { number, worked });
            self.schedule_backup();
        }
    }

    /// Replaces the target's disk by its backup, or all disks if there is no target, and restarts those replicas.
    pub(super) fn restore(&mut self, target: Option<Target>, as_of: Option<SimTime>) {
        let nodes: Vec<NodeId> = match target {
            Some(Target::Node(node)) => vec![node],
            // If nobody leads, "leader" means the one that the script last crashed or paused.
            Some(Target::Leader) => match self.world.leader().or(self.world.stopped_leader) {
                Some(leader) => vec![leader],
                None => return,
            },
            None => {
                // The whole system stops, and messages between its replicas are no longer delivered.
                self.world.generation += 1;
                (0..self.world.real_node_count() as u8)
                    .map(NodeId)
                    .collect()
            }
        };
        let settings = self.world.settings.backups;
        let point_in_time = settings.is_some_and(|backups| backups.point_in_time);
        let find = |node: &NodeId| (*node, self.world.backups.find(*node, as_of, point_in_time));
        let backups: Vec<_> = nodes.iter().map(find).collect();
        for &(node, ref backup) in &backups {
            let Some((ref disk, as_of)) = *backup else {
                self.record(Kind::NothingToRestore { node });
                continue;
            };
            // Without a copy from its last flush, the crash does not roll the old disk back.
            self.world.nodes[index(node)].flushed = None;
            let disk_lost = false;
            self.crash(node, disk_lost);
            self.record(Kind::Restored { node, as_of });
            // The trace then lists what the restored disk holds.
            for stored_item in disk.contents(node) {
                self.record(stored_item);
            }
            self.world.nodes[index(node)].disk = disk.clone();
        }
        for (node, backup) in backups {
            if backup.is_some() {
                self.restart(node);
                self.cause = None;
            }
        }
    }
}
