//! The trace of a run: one [`Record`] for each event, with a link to the record that caused it.
//!
//! Monitors (which check the consistency guarantees), the UI and measurements read only records.

mod detail;

use std::hash::{Hash, Hasher};

use serde::Serialize;
use siphasher::sip::SipHasher13;

use crate::primitives::ids::{
    Change, ClientId, Held, KeyId, KeySet, NodeId, OpId, PartitionId, Place, Places, Position,
    Value, Version, WriteId,
};
pub use crate::primitives::names::MessageKind;
use crate::primitives::time::SimTime;
pub use detail::{Detail, DetailKind};

/// The index of a record in its trace, from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct Seq(pub u32);

impl Seq {
    /// The number as an index.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// One event of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct Record {
    /// The index in the trace.
    pub seq: Seq,
    /// When it happened, in true time.
    pub at: SimTime,
    /// The record that caused this one. A delivery is caused by its sending, and causes what the
    /// replica then does.
    pub cause: Option<Seq>,
    /// What happened.
    pub kind: Kind,
}

/// What an operation does.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Action {
    /// Changes one key.
    Write {
        /// The write's number.
        write: WriteId,
        /// The key.
        key: KeyId,
        /// How it changes the key. In leaderless systems this is always [`Change::Set`]: to add, a
        /// client writes the sum of what it last saw and its own number.
        change: Change,
    },
    /// Reads all its keys in one view.
    Read {
        /// The keys, at least one.
        keys: KeySet,
    },
}

/// How an operation ended, as its client sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Outcome {
    /// The write was acknowledged.
    Written {
        /// The version that the write got.
        version: Version,
    },
    /// The read returned all its values; the [`Kind::Saw`] records before this one hold them.
    Answered,
    /// The operation certainly had no effect.
    Refused,
    /// The read's session token names a write that the read must see. A failover has lost that write, so no replica can answer.
    PositionLost,
    /// The client got no answer in time. The operation may have taken effect, or may still.
    Unknown,
}

/// A summary of a message's payload: what the UI and the proofs of violations need to know.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub struct Carries {
    /// The operation that it serves.
    pub op: Option<OpId>,
    /// The lowest log index carried. Leaderless messages have none: see `write`.
    pub from: Option<Position>,
    /// The last log position carried or acknowledged.
    pub upto: Option<Position>,
    /// The last write carried, acknowledged or returned.
    pub write: Option<WriteId>,
    /// How many log entries or updates it carries.
    pub entries: u16,
    /// The partition of the log.
    pub partition: Option<PartitionId>,
    /// The key, if the message is about one.
    pub key: Option<KeyId>,
}

/// What can happen in a run. Anything else is a [`DetailKind`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Kind {
    // What clients do.
    /// A client begins an operation.
    Invoked {
        /// The operation.
        op: OpId,
        /// What it does.
        action: Action,
    },
    /// A value reaches the client. If it violates a promise, the violation exists from this moment.
    Saw {
        /// The read operation.
        op: OpId,
        /// The key.
        key: KeyId,
        /// The replica whose value it is.
        from: NodeId,
        /// The value that the client saw, with its version. If the client's driver retried a write, and the leader appended it
        /// to the log a second time, this is the version of the second entry.
        held: Held,
    },
    /// The operation is over for its client.
    Ended {
        /// The operation.
        op: OpId,
        /// How it ended.
        outcome: Outcome,
    },

    // What the network does.
    /// A message leaves.
    Sent {
        /// The sender.
        from: Place,
        /// The receiver.
        to: Place,
        /// The kind of message.
        message: MessageKind,
        /// What it carries.
        carries: Carries,
        /// When it will arrive, unless somebody delays or drops it; `None` if it will be lost on
        /// the way.
        arrives: Option<SimTime>,
        /// The time to the receiver, in microseconds. A lost message disappears after half of it.
        flight_us: u64,
    },
    /// A message arrives. Its cause is the sending.
    Delivered,
    /// A message is lost. Its cause is the sending.
    Lost {
        /// Whether the link was cut when it was sent.
        cut: bool,
    },
    /// A message reaches a replica that is down. Its cause is the sending.
    Undelivered,

    // What replicas do.
    /// An entry is in a leader's or follower's memory, and the replica has begun to write it to
    /// disk.
    Appended {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The position of the entry.
        position: Position,
        /// The write; `None` for a new leader's no-op.
        write: Option<WriteId>,
    },
    /// An entry is on a replica's disk. From now on the replica "has" the entry.
    Persisted {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The position of the entry.
        position: Position,
        /// The write; `None` for a no-op.
        write: Option<WriteId>,
    },
    /// Reads at this replica now show the log up to here.
    Applied {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The last entry that reads show.
        position: Position,
    },
    /// The leader counts everything up to here as held by a majority.
    Committed {
        /// The leader.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The last committed entry.
        position: Position,
    },
    /// A replica removes an entry from its log, because the leader of a higher epoch does not have
    /// it.
    Discarded {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The position that it had.
        position: Position,
        /// The write; `None` for a no-op.
        write: Option<WriteId>,
    },
    /// A leaderless replica has a version on its disk, or already had a newer one.
    Stored {
        /// The replica.
        node: NodeId,
        /// The key.
        key: KeyId,
        /// The version that the replica was asked to store.
        version: Version,
        /// The write.
        write: WriteId,
        /// Whether it replaced the old value; `false` if the replica already had something newer.
        newest: bool,
    },
    /// A replica looks up a key for a read.
    Served {
        /// The replica.
        node: NodeId,
        /// The read operation.
        op: OpId,
        /// The key.
        key: KeyId,
        /// The value that it holds at this moment.
        held: Held,
    },
    /// A leader or coordinator has all acknowledgements that its rule asks for, and tells the
    /// client "done".
    Acknowledged {
        /// The leader or coordinator.
        node: NodeId,
        /// The operation.
        op: OpId,
        /// The write.
        write: WriteId,
        /// The partition of the log.
        partition: PartitionId,
        /// The version of the write.
        version: Version,
        /// The epoch of the leader; 0 in systems without leaders.
        epoch: u32,
    },
    /// Semi-sync: the followers took too long. From now on the leader acknowledges writes alone.
    FellBack {
        /// The leader.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
    },
    /// Semi-sync: enough followers have caught up. The leader waits for them again.
    BackInSync {
        /// The leader.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
    },
    /// A replica has not heard from its leader for too long, and starts an election.
    Suspected {
        /// The replica that suspects its leader.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The epoch in which it wants to lead.
        epoch: u32,
    },
    /// A replica becomes leader.
    Promoted {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The new leader's epoch.
        epoch: u32,
        /// The last entry in its log.
        last: Position,
    },
    /// A leader hears of a higher epoch and stops leading.
    SteppedDown {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The higher epoch.
        epoch: u32,
    },

    /// A new leader has waited until its predecessor's lease has run out, or has applied its backlog. It
    /// may now acknowledge writes.
    Serving {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The new leader's epoch.
        epoch: u32,
    },
    /// No majority has replied to a leader for too long. It stops acknowledging writes and
    /// answering reads.
    LeaseLost {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
    },
    /// A majority replies again to a leader that had lost its lease.
    LeaseRegained {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
    },
    /// A replica deletes the beginning of its log. A follower that still needs it gets a snapshot.
    Trimmed {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The last entry that it deletes.
        position: Position,
    },
    /// A follower installs a snapshot. Up to `position`, its log is now the leader's, as its
    /// [`Kind::Appended`] records say.
    Installed {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The last entry that the snapshot covers.
        position: Position,
    },
    /// A leader considers a follower down, or connected again. This decides which standbys of a
    /// list count.
    Standby {
        /// The leader.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The follower.
        of: NodeId,
        /// Whether it is connected.
        connected: bool,
    },
    /// A follower stops, because it can't apply an entry in the format of another storage version, or because it is in
    /// `/protocol/not_applying`.
    Stopped {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The entry that it can't apply.
        position: Position,
    },
    /// A follower evaluates a statement itself, and gets this value.
    Evaluated {
        /// The replica.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The entry.
        position: Position,
        /// The key.
        key: KeyId,
        /// The result.
        value: Value,
    },
    /// A coordinator considers a replica down, or hears that it is back.
    Doubted {
        /// The coordinator.
        node: NodeId,
        /// The replica that it considers down or back.
        of: NodeId,
        /// Whether it considers the replica down.
        gone: bool,
    },
    /// A substitute has a hint on its disk: a version that it keeps for a replica that is away.
    HintKept {
        /// The substitute.
        node: NodeId,
        /// The replica that the hint is for.
        home: NodeId,
        /// The key.
        key: KeyId,
        /// The write.
        write: WriteId,
    },
    /// A substitute deletes a hint, because it was delivered or is too old.
    HintGone {
        /// The substitute.
        node: NodeId,
        /// The replica that the hint was for.
        home: NodeId,
        /// The key.
        key: KeyId,
        /// The write.
        write: WriteId,
        /// Whether the hint was too old.
        expired: bool,
    },
    /// Two writes meet at a replica, and neither writer had seen the other's write.
    Conflict {
        /// The replica.
        node: NodeId,
        /// The key.
        key: KeyId,
        /// The write that was already there.
        there: WriteId,
        /// The write that arrived.
        came: WriteId,
        /// What the replica does with them.
        kept: Kept,
    },

    // What clients know of replicas.
    /// A replica's lag exceeds the hard limit: this client no longer reads from it.
    Evicted {
        /// The client.
        client: ClientId,
        /// The replica.
        node: NodeId,
        /// The lag that the replica last reported, in microseconds.
        lag_us: u64,
    },
    /// The replica's lag is well below the limit again, and the client may read from it.
    LetBack {
        /// The client.
        client: ClientId,
        /// The replica.
        node: NodeId,
    },

    // What the script or the user does to the cluster.
    /// A replica crashes and loses its memory.
    Crashed {
        /// The replica.
        node: NodeId,
        /// Whether it also loses its disk.
        disk_lost: bool,
    },
    /// A replica is paused. It keeps its memory, and messages wait for it.
    Paused {
        /// The replica.
        node: NodeId,
    },
    /// A paused replica continues, first with the messages that waited.
    Resumed {
        /// The replica.
        node: NodeId,
    },
    /// From now on a replica's clock is off by this much.
    Skewed {
        /// The replica.
        node: NodeId,
        /// How far it is ahead of true time, in microseconds.
        by_us: i64,
    },
    /// From now on, no message that is sent from `from` to `to` arrives.
    Cut {
        /// The senders.
        from: Places,
        /// The receivers.
        to: Places,
        /// Whether the other direction is cut too.
        both_ways: bool,
    },
    /// Links between these places work again, in both directions and at their usual speed.
    Healed {
        /// The places on one side.
        from: Places,
        /// The places on the other side.
        to: Places,
    },
    /// From now on, messages between these places take longer, in both directions.
    Slowed {
        /// The places on one side.
        from: Places,
        /// The places on the other side.
        to: Places,
        /// How much longer, in microseconds; 0 restores the usual speed.
        by_us: u64,
    },
    /// The cluster takes a backup of all disks, or fails to.
    BackedUp {
        /// The backup's number, from 1.
        number: u16,
        /// Whether there is a copy. If not, nobody is told.
        worked: bool,
    },
    /// A replica's disk is replaced by a copy, and its old content is lost. The [`Kind::Persisted`]
    /// or [`Kind::Stored`] records that follow list the new content. After a crash there is no
    /// backup copy: the new content is what the disk had flushed.
    Restored {
        /// The replica.
        node: NodeId,
        /// The time of the copy.
        as_of: SimTime,
    },
    /// A restore was ordered, but there is no copy.
    NothingToRestore {
        /// The replica.
        node: NodeId,
    },
    /// A replica restarts from its disk.
    Restarted {
        /// The replica.
        node: NodeId,
    },
    /// A setting changes, as an entry of the script says.
    Changed {
        /// The index of that entry in the scenario's script, in order of time.
        script: u16,
    },
    /// The cluster has come to rest. No client waits, and no data is on the wire. Nothing has
    /// changed for so long that nothing will change unless somebody acts.
    Rested {
        /// The time of the last change.
        since: SimTime,
    },
    /// A leader finds a write with the same idempotency key in its log. It appends nothing, and
    /// will acknowledge the earlier write instead.
    Recognised {
        /// The leader.
        node: NodeId,
        /// The repeated operation.
        op: OpId,
        /// The repeated write, which never appears in a log.
        write: WriteId,
        /// The write that is already in the log.
        earlier: WriteId,
    },
    /// Somebody removes a message from the wire. The cause is the sending.
    Dropped,
    /// Somebody delays a message on the wire, or the message waits behind a delayed one of its
    /// stream. The cause is the sending.
    Delayed {
        /// The new time at which it will arrive or, if it will be lost, disappear.
        ends: SimTime,
    },
    /// A leader has a new in-sync set. It waits for every member, and only members may become
    /// leader.
    InSync {
        /// The leader.
        node: NodeId,
        /// The partition of the log.
        partition: PartitionId,
        /// The members, as bits.
        members: u16,
    },
    /// Somebody orders a replica to become leader.
    Ordered {
        /// The replica that is to lead.
        node: NodeId,
        /// Whether it must lead at once, even if it misses writes.
        forced: bool,
    },
    /// A leaderless replica deletes an old tombstone. It no longer knows that the key was deleted,
    /// so it would accept an older value as new.
    TombstoneGone {
        /// The replica.
        node: NodeId,
        /// The key.
        key: KeyId,
        /// The version of the deletion.
        version: Version,
        /// The write that deleted it.
        write: WriteId,
    },
}

impl Kind {
    /// The client that did or saw this, if a client did.
    pub fn client(&self) -> Option<ClientId> {
        match self {
            Kind::Invoked { op, .. } | Kind::Saw { op, .. } | Kind::Ended { op, .. } => {
                Some(op.client)
            }
            Kind::Evicted { client, .. } | Kind::LetBack { client, .. } => Some(*client),
            _ => None,
        }
    }
}

/// What a replica does with two conflicting writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[cfg_attr(test, derive(serde::Deserialize))]
pub enum Kept {
    /// Keeps the old write and drops the new one.
    There,
    /// Keeps the new write and drops the old one.
    Came,
    /// Keeps both as siblings.
    Both,
    /// Merges both into one value.
    Merged,
    /// Keeps the old write, refuses the new one, and tells the client.
    Refused,
}

/// A consumer of records, called as they happen.
pub trait Sink {
    /// Takes one record.
    fn record(&mut self, record: &Record);

    /// Takes one detail. The default implementation ignores it.
    fn detail(&mut self, _: &Detail) {}
}

/// Ignores all records: for replaying a part that is already known.
impl Sink for () {
    fn record(&mut self, _: &Record) {}
}

/// Keeps all records.
impl Sink for Vec<Record> {
    fn record(&mut self, record: &Record) {
        self.push(*record);
    }
}

/// A hash over every field of every record: equal runs have equal fingerprints.
pub fn fingerprint(records: &[Record]) -> String {
    let mut hasher = Portable(SipHasher13::new());
    records.iter().for_each(|record| record.hash(&mut hasher));
    format!("{:016x}", hasher.finish())
}

/// The first index at which two traces differ, or `None` if they are equal.
pub fn first_divergence(a: &[Record], b: &[Record]) -> Option<Seq> {
    let common = a.iter().zip(b).take_while(|(a, b)| a == b).count();
    (common < a.len().max(b.len())).then_some(Seq(common as u32))
}

/// A hasher that gives the same result on every machine. Derived code hashes an enum's tag as an
/// `isize`, which is shorter in wasm.
struct Portable<H>(H);

impl<H: Hasher> Hasher for Portable<H> {
    fn finish(&self) -> u64 {
        self.0.finish()
    }

    fn write(&mut self, bytes: &[u8]) {
        self.0.write(bytes);
    }

    fn write_u8(&mut self, value: u8) {
        self.write(&[value]);
    }

    fn write_u16(&mut self, value: u16) {
        self.write(&value.to_le_bytes());
    }

    fn write_u32(&mut self, value: u32) {
        self.write(&value.to_le_bytes());
    }

    fn write_u64(&mut self, value: u64) {
        self.write(&value.to_le_bytes());
    }

    fn write_i64(&mut self, value: i64) {
        self.write(&value.to_le_bytes());
    }

    fn write_isize(&mut self, value: isize) {
        self.write_i64(value as i64);
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }
}

#[cfg(test)]
mod tests;
