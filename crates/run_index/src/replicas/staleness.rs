//! Which acknowledged writes a value misses, and which ones are lost.
//!
//! A write is *completed* once its client has received the acknowledgement. Methods that take `happened` answer for the moment
//! after that many records, and the others for the cursor (the playback position).
//! A version *covers* another if it equals or supersedes it. A `Held` is a value with its version.

use replication::primitives::ids::{Held, KeyId, WriteId, covers};
use replication::promise::Promise;
use replication::run::NodeView;
use replication::trace::{Outcome, Record};

use crate::moment::Moment;
use crate::writes::acks::AckedWrite;

impl<'a> Moment<'a> {
    /// How many acknowledged writes to a key are newer than all of `values`.
    pub fn missed_write_count(&self, key: KeyId, values: &[Held], happened: usize) -> usize {
        let is_covered = |version| (values.iter()).any(|held| covers(held.version, Some(version)));
        let newest_first = self.index.acks.newest_first(key, happened);
        newest_first
            .take_while(|acked| !is_covered(acked.version))
            .count()
    }

    /// Whether the picture marks a replica as stale: the display options ask for such marks, and the replica runs and misses a
    /// completed write to the key.
    pub fn is_replica_marked_stale(&self, node: &NodeView, key: KeyId) -> bool {
        let mut completed = self.completed_writes(key, self.happened);
        self.marks_stale_values()
            && node.up
            && completed.any(|acked| !self.covers(node, key, Some(acked.version)))
    }

    /// Whether the picture marks a value that was read as stale: the display options ask for such marks, and a completed write is
    /// newer than the value.
    pub fn is_marked_stale(&self, key: KeyId, held: Held, happened: usize) -> bool {
        let is_newer = |acked: &AckedWrite| {
            let version = Some(acked.version);
            covers(version, held.version) && !covers(held.version, version)
        };
        self.marks_stale_values() && self.completed_writes(key, happened).any(is_newer)
    }

    /// The acknowledged writes that are lost, each with the record of its loss, the newest first.
    pub fn lost_writes(&self) -> impl Iterator<Item = (&'a Record, WriteId)> {
        let violations = self.run.violations();
        let past_count =
            violations.partition_point(|violation| violation.at.index() < self.happened);
        let losses = violations[..past_count].iter().rev().filter(|violation| {
            matches!(
                violation.promise,
                Promise::NoAckedWriteLost | Promise::NoSilentOverwrite
            )
        });
        losses.filter_map(|loss| Some((self.record(loss.at)?, *loss.writes.first()?)))
    }

    fn marks_stale_values(&self) -> bool {
        self.display.marks_stale && self.display.verdicts
    }

    fn completed_writes(&self, key: KeyId, happened: usize) -> impl Iterator<Item = &AckedWrite> {
        let newest_first = self.index.acks.newest_first(key, happened);
        newest_first.filter(move |acked| {
            let end =
                (self.request_of(acked.write)).and_then(|request| request.end_within(happened));
            end.is_some_and(|end| matches!(end.outcome, Outcome::Written { .. }))
        })
    }
}
