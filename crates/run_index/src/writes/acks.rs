//! The newest acknowledged writes to each key, at every moment of a run.
//!
//! Methods that take `happened` answer for the moment after that many records of the trace.
//! A key's *frontier* is its acknowledged writes that no other acknowledged write supersedes ("covers"). Writes *merge* if they
//! add to a counter or edit a set, in a multi-leader system that combines concurrent changes.

use replication::facts::{Frontier, Versioned, get_or_grow};
use replication::primitives::ids::{
    Change, ItemId, ItemSet, KeyId, NodeId, Value, Version, WriteId,
};
use replication::scenario::{Conflicts, ProtocolKind, Scenario};
use replication::trace::{Kind, Record, Seq};

use super::index::{WriteIndex, WriteInfo, initial_value};

/// The acknowledged writes of a run, as far as it has been simulated.
#[derive(Clone, Debug, Default)]
pub struct AckIndex {
    /// By key.
    keys: Vec<KeyAcks>,
}

#[derive(Clone, Debug, Default)]
struct KeyAcks {
    /// The key's frontier over time: a snapshot for each acknowledgement that changed it.
    frontiers: Vec<AckFrontier>,
    /// For a merged set: the inserts that no acknowledged remove has covered.
    live_inserts: Vec<(ItemId, Version)>,
}

/// The acknowledged writes to a key that no other acknowledged write supersedes.
#[derive(Clone, Debug, PartialEq)]
pub struct AckFrontier {
    /// The record from which it holds.
    pub seq: Seq,
    /// Usually one. With version vectors, there may be several.
    pub acked: Frontier<AckedWrite>,
    /// What the key should hold, if its writes merge.
    pub merged: Option<Value>,
}

/// An acknowledged write.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct AckedWrite {
    /// The record of the acknowledgement.
    pub seq: Seq,
    /// The time of that record.
    pub at_us: u64,
    /// The version that the write got.
    pub version: Version,
    /// The write.
    pub write: WriteId,
    /// The node that acknowledged it.
    pub by: NodeId,
}

impl Versioned for AckedWrite {
    fn version(&self) -> &Version {
        &self.version
    }
}

impl AckIndex {
    /// The frontier of a key. `None` before its first acknowledgement.
    pub(crate) fn frontier(&self, key: KeyId, happened: usize) -> Option<&AckFrontier> {
        self.frontiers(key, happened).last()
    }

    /// The last write of a key's frontier.
    pub fn newest(&self, key: KeyId, happened: usize) -> Option<&AckedWrite> {
        self.frontier(key, happened)?.acked.last()
    }

    /// The writes that have been in a key's frontier, the newest first.
    pub fn newest_first(&self, key: KeyId, happened: usize) -> impl Iterator<Item = &AckedWrite> {
        let frontiers = self.frontiers(key, happened).iter().rev();
        // From each snapshot, take the write whose acknowledgement made it.
        frontiers.filter_map(|frontier| {
            frontier
                .acked
                .iter()
                .find(|acked| acked.seq == frontier.seq)
        })
    }

    /// The last acknowledged write to any key.
    pub fn newest_of_any_key(&self, happened: usize) -> Option<&AckedWrite> {
        (0..self.keys.len())
            .filter_map(|key| self.newest(KeyId(key as u8), happened))
            .max_by_key(|acked| acked.seq)
    }

    /// Whether a node's acknowledgement of a write has been in a frontier.
    pub(crate) fn was_acknowledged_by(&self, write: WriteId, node: NodeId) -> bool {
        let frontiers = self.keys.iter().flat_map(|key| &key.frontiers);
        frontiers
            .flat_map(|frontier| frontier.acked.iter())
            .any(|acked| (acked.write, acked.by) == (write, node))
    }

    /// Indexes the next record of the trace.
    pub(crate) fn add(&mut self, record: &Record, scenario: &Scenario, writes: &WriteIndex) {
        let Kind::Acknowledged {
            node,
            write,
            version,
            ..
        } = record.kind
        else {
            return;
        };
        let Some(&WriteInfo { key, change, .. }) = writes.get(write) else {
            return;
        };
        let acks = get_or_grow(&mut self.keys, key.0.into());
        let structure = &scenario.structure;
        let merged = if structure.kind == ProtocolKind::MultiLeader
            && structure.conflicts == Conflicts::Merge
        {
            acks.merge(initial_value(scenario, key), change, version)
        } else {
            None
        };
        let (seq, at_us) = (record.seq, record.at.0);
        let mut acked =
            (acks.frontiers.last()).map_or_else(Frontier::default, |last| last.acked.clone());
        let has_advanced = acked.insert(AckedWrite {
            seq,
            at_us,
            version,
            write,
            by: node,
        });
        if has_advanced || merged.is_some() {
            acks.frontiers.push(AckFrontier { seq, acked, merged });
        }
    }

    fn frontiers(&self, key: KeyId, happened: usize) -> &[AckFrontier] {
        let Some(KeyAcks { frontiers, .. }) = self.keys.get(usize::from(key.0)) else {
            return &[];
        };
        &frontiers[..frontiers.partition_point(|frontier| frontier.seq.index() < happened)]
    }
}

impl KeyAcks {
    /// Merges one more write into a counter or a set, and returns the result. `None` for a plain value.
    fn merge(&mut self, initial: Value, change: Change, version: Version) -> Option<Value> {
        let before = self.frontiers.last().and_then(|frontier| frontier.merged);
        let after = change.applied_to(before.unwrap_or(initial));
        match change {
            Change::Add(_) => return Some(after),
            Change::Insert(item) => self.live_inserts.push((item, version)),
            // A remove takes out only the inserts that it had seen.
            Change::Remove(item) => {
                (self.live_inserts)
                    .retain(|(other, inserted)| *other != item || !version.covers(inserted));
            }
            Change::Set(_) | Change::Call(_) => return None,
        }
        // The set has the live inserts, and the initial items that are still there. Any remove takes out an initial item, since
        // every client has seen those. An `ItemSet` is a bit set, so `&` is the intersection.
        let initial_items = ItemSet(initial.items().0 & after.items().0);
        let items =
            (self.live_inserts.iter()).fold(initial_items, |set, (item, _)| set.with(*item));
        Some(Value::Set(items))
    }
}
