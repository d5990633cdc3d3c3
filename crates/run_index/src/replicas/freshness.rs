//! Which acknowledged writes a value misses, and which ones are lost.

use replication::primitives::ids::{Held, KeyId, WriteId, covers};
use replication::promise::Promise;
use replication::run::NodeView;
use replication::trace::{Outcome, Record};

use crate::moment::Moment;
use crate::writes::acks::Acked;

impl<'a> Moment<'a> {
    /// How many writes to a key that were acknowledged within so many records are newer than all of these values.
    pub fn missed_write_count(&self, key: KeyId, values: &[Held], happened: usize) -> usize {
        let acked = self.index.acks.newest_first(key, happened);
        let is_missed = |version| {
            !values
                .iter()
                .any(|held| covers(held.version, Some(version)))
        };
        acked.take_while(|acked| is_missed(acked.version)).count()
    }

    /// Whether a copy is drawn as stale: it runs, and does not show a write to this key whose writer has heard "done".
    pub fn is_replica_marked_stale(&self, node: &NodeView, key: KeyId) -> bool {
        let mut done = self.marked_as_done(key, self.happened);
        node.up && done.any(|acked| !self.covers(node, key, Some(acked.version)))
    }

    /// Whether a value that was read is marked as stale: within `happened` records, a writer has heard "done" for a newer one.
    pub fn is_marked_stale(&self, key: KeyId, held: Held, happened: usize) -> bool {
        self.marked_as_done(key, happened).any(|acked| {
            let version = Some(acked.version);
            covers(version, held.version) && !covers(held.version, version)
        })
    }

    /// The writes to a key whose writers have heard "done" within so many records. None unless stale values are amber.
    fn marked_as_done(&self, key: KeyId, happened: usize) -> impl Iterator<Item = &Acked> {
        let acked = self.index.acks.newest_first(key, happened);
        let acked = acked.take_while(|_| self.display.amber_stale && self.display.verdicts);
        acked.filter(move |acked| {
            let end = self
                .request_of(acked.write)
                .and_then(|request| request.end_within(happened));
            end.is_some_and(|end| matches!(end.outcome, Outcome::Written { .. }))
        })
    }

    /// The acknowledged writes that are lost so far, each with the record of its loss. The newest comes first.
    pub fn lost_writes(&self) -> impl Iterator<Item = (&'a Record, WriteId)> {
        let all = self.run.violations();
        let past = &all[..all.partition_point(|it| it.at.index() < self.happened)];
        let losses = past.iter().rev().filter(|violation| {
            matches!(
                violation.promise,
                Promise::NoAckedWriteLost | Promise::NoSilentOverwrite
            )
        });
        losses.filter_map(|it| Some((self.record(it.at)?, *it.writes.first()?)))
    }
}
