//! Finds the latest *collision*: a write has reached a replica that had another write to the same key, and the replica
//! had to choose between them or combine them.
//!
//! `Kept::There` means that the stored write has won, and `Kept::Came` the incoming one.

use replication::primitives::ids::{KeyId, NodeId, WriteId};
use replication::trace::{Kept, Kind, Record};
use run_index::Moment;

/// Two writes to one key at one replica.
pub(super) struct Collision {
    pub at_us: u64,
    pub node: NodeId,
    pub key: KeyId,
    /// The write that the replica already had.
    pub stored: WriteId,
    pub incoming: WriteId,
    /// Which of them the replica has kept.
    pub kept: Kept,
    /// Whether neither writer had seen the other's write.
    pub is_concurrent: bool,
}

impl Collision {
    /// The latest collision since the newest write began, at the replica where those two writes met first.
    pub fn latest(moment: &Moment<'_>) -> Option<Collision> {
        let newest_first = || {
            moment
                .records_since_write()
                .filter_map(|record| Collision::of(moment, record))
        };
        // Prefer a conflict of concurrent writes. Its loser may still reach other replicas later, and those collisions say less.
        let latest = newest_first()
            .find(|collision| collision.is_concurrent)
            .or_else(|| newest_first().next())?;
        // The same two writes collide at other replicas too. Take the earliest, so that the note on it stays at one replica.
        let is_same = |other: &Collision| {
            let both_orders = [
                (other.stored, other.incoming),
                (other.incoming, other.stored),
            ];
            both_orders.contains(&(latest.stored, latest.incoming))
                && other.is_concurrent == latest.is_concurrent
        };
        newest_first().filter(is_same).last()
    }

    /// The two writes, with the winner first. If none has lost, the stored one is first.
    pub fn winner_first(&self) -> [WriteId; 2] {
        match self.kept {
            Kept::Came => [self.incoming, self.stored],
            _ => [self.stored, self.incoming],
        }
    }

    fn of(moment: &Moment<'_>, record: &Record) -> Option<Collision> {
        let at_us = record.at.0;
        match record.kind {
            Kind::Conflict {
                node,
                key,
                there: stored,
                came: incoming,
                kept,
            } => Some(Collision {
                at_us,
                node,
                key,
                stored,
                incoming,
                kept,
                is_concurrent: true,
            }),
            // The replica already had a newer version: the write has come late, or its writer's clock was behind.
            Kind::Stored {
                node,
                key,
                write: incoming,
                newest: false,
                ..
            } => {
                let replica = &moment.nodes()[usize::from(node.0)];
                let stored = replica.held.get(usize::from(key.0))?.write?;
                (stored != incoming).then_some(Collision {
                    at_us,
                    node,
                    key,
                    stored,
                    incoming,
                    kept: Kept::There,
                    is_concurrent: overlap_in_time(moment, stored, incoming),
                })
            }
            _ => None,
        }
    }
}

/// Whether each of two writes began before the other one had ended.
fn overlap_in_time(moment: &Moment<'_>, a: WriteId, b: WriteId) -> bool {
    let (requests, writes) = (&moment.index.requests, &moment.index.writes);
    let request = |write| requests.get(writes.get(write)?.op);
    request(a).zip(request(b)).is_some_and(|(a, b)| {
        b.end.is_none_or(|end| a.invoked < end.seq) && a.end.is_none_or(|end| b.invoked < end.seq)
    })
}
