//! Which acknowledged writes a value misses, and which ones are lost.

use replication::primitives::ids::{Held, KeyId, WriteId, covers};
use replication::promise::Promise;
use replication::trace::Record;

use crate::query::moment::Moment;

impl<'a> Moment<'a> {
    /// How many writes to a key that were acknowledged within so many records are newer than all of these values.
    pub fn missed(&self, key: KeyId, values: &[Held], happened: usize) -> usize {
        let acked = self.index.acked_back(key, happened);
        let is_missed = |version| {
            !values
                .iter()
                .any(|held| covers(held.version, Some(version)))
        };
        acked.take_while(|acked| is_missed(acked.version)).count()
    }

    /// The acknowledged writes that are lost so far, each with the record of its loss. The newest comes first.
    pub fn losses(&self) -> impl Iterator<Item = (&'a Record, WriteId)> {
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
