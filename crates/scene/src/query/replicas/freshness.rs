//! Which acknowledged writes a value misses, and which ones are lost.

use replication::primitives::ids::{Held, KeyId, WriteId, covers};
use replication::promise::Promise;
use replication::run::NodeView;
use replication::trace::{Outcome, Record};

use crate::picture::tone::Hue;
use crate::query::indexes::trace_index::Acked;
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

    /// Whether a copy is drawn as stale: it runs, and does not show a write to this key whose writer has heard "done".
    pub fn is_amber(&self, node: &NodeView, key: KeyId) -> bool {
        let mut done = self.marked_as_done(key, self.happened);
        node.up && done.any(|acked| !self.covers(node, key, Some(acked.version)))
    }

    /// The colour of a value that was read: amber if, within so many records, a writer has heard "done" for a newer one.
    pub fn hue_of_answer(&self, key: KeyId, held: Held, happened: usize) -> Option<Hue> {
        let is_newer = |acked: &Acked| {
            let version = Some(acked.version);
            covers(version, held.version) && !covers(held.version, version)
        };
        if self.marked_as_done(key, happened).any(is_newer) {
            return Some(Hue::STALE);
        }
        held.write.map(|write| self.hue(write))
    }

    /// The writes to a key whose writers have heard "done" within so many records. None unless stale values are amber.
    fn marked_as_done(&self, key: KeyId, happened: usize) -> impl Iterator<Item = &Acked> {
        let acked = self.index.acked_back(key, happened);
        let acked = acked.take_while(|_| self.shows.amber_stale && self.shows.verdicts);
        acked.filter(move |acked| {
            let write = self.index.write(acked.write);
            let ended = write.and_then(|write| self.index.op(write.op)?.ended);
            matches!(ended, Some((seq, Outcome::Written { .. })) if seq.index() < happened)
        })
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
