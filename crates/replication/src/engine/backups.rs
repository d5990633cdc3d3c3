//! Backups: copies of all disks. Nothing that happens to the replicas affects them.
//!
//! A job runs at an interval and keeps the newest few copies. If it fails, it still deletes the oldest copy, as a
//! rotation by age does, and nobody is told.

use std::sync::Arc;

use crate::primitives::ids::NodeId;
use crate::primitives::time::{LocalTime, SimTime};
use crate::protocol::Disk;
use crate::scenario::Backups as Settings;
use crate::view::BackupView;

/// The copies that are kept.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct BackupStore<D> {
    kept: Vec<Backup<D>>,
    job_count: u16,
}

/// One run of the backup job.
#[derive(Clone, Debug, PartialEq)]
struct Backup<D> {
    at: SimTime,
    /// By node; `None` if the job failed. Shared with the checkpoints of the run.
    disks: Option<Arc<[D]>>,
}

impl<D> Default for BackupStore<D> {
    fn default() -> Self {
        BackupStore {
            kept: Vec::new(),
            job_count: 0,
        }
    }
}

impl<D: Disk> BackupStore<D> {
    /// Runs the backup job. Returns the job's number, and whether it worked.
    pub fn back_up(
        &mut self,
        at: SimTime,
        disks: impl Iterator<Item = D>,
        settings: Settings,
    ) -> (u16, bool) {
        let disks = (!settings.failing).then(|| disks.collect());
        let worked = disks.is_some();
        self.kept.push(Backup { at, disks });
        let excess = self.kept.len().saturating_sub(usize::from(settings.keep));
        self.kept.drain(..excess);
        self.job_count = self.job_count.saturating_add(1);
        (self.job_count, worked)
    }

    /// Returns a replica's disk as of a time, and the time that the returned disk really shows.
    ///
    /// With point-in-time recovery, the newest copy is cut off at that time. Without it, the newest copy that was made by then is used.
    pub fn find(
        &self,
        node: NodeId,
        as_of: Option<SimTime>,
        point_in_time: bool,
    ) -> Option<(D, SimTime)> {
        let has_worked = |backup: &&Backup<D>| backup.disks.is_some();
        let mut copies = self.kept.iter().rev().filter(has_worked);
        let as_of = as_of.unwrap_or(SimTime(u64::MAX));
        let backup = if point_in_time {
            copies.next()
        } else {
            copies.find(|backup| backup.at <= as_of)
        }?;
        let disk = &backup.disks.as_ref()?[usize::from(node.0)];
        let is_too_new = point_in_time && as_of < backup.at;
        let cut_off_at = is_too_new.then_some(LocalTime(as_of.0 as i64));
        Some((disk.restored(cut_off_at), backup.at.min(as_of)))
    }

    /// The copies for display, oldest first.
    pub fn views(&self) -> Vec<BackupView> {
        let view = |backup: &Backup<D>| BackupView {
            at: backup.at,
            worked: backup.disks.is_some(),
        };
        self.kept.iter().map(view).collect()
    }
}
