//! Tracks the messages that can still bring a write to a disk. While one does, a write that no disk has is not lost yet.
//!
//! A message counts from its sending until it is dropped, finds its receiver down, or the receiver is done with it.
//! A `Seq` is the number of a trace record. The *script* is the scenario's list of timed faults.

use crate::facts::wiped_node;
use crate::primitives::ids::{KeyId, NodeId, PartitionId, Place, Position, Version, WriteId};
use crate::primitives::time::SimTime;
use crate::promise::monitors::no_acked_write_lost::{Acked, Disks};
use crate::scenario::{Intervention, Scenario, Settings, Target};
use crate::trace::{Kind, MessageKind, Record, Seq};

/// The messages with writes that are on the wire, or on their way to their receiver's disk.
#[derive(Clone, Debug, Default)]
pub(super) struct InFlight {
    /// In the order of their sending.
    on_wire: Vec<Carrier>,
    delivered: Vec<Carrier>,
    /// The times at which the whole system is restored, which discards all messages.
    full_restores: Vec<SimTime>,
    crashes: Vec<ScriptedCrash>,
}

/// A crash or a restore of a node in the scenario's script.
#[derive(Clone, Copy, Debug)]
struct ScriptedCrash {
    /// The earliest time at which it can happen.
    at: SimTime,
    /// The nodes that it may hit, as bits.
    nodes: u16,
    /// Whether it drops the messages that the node has sent.
    drops_messages: bool,
}

/// A message that carries writes.
#[derive(Clone, Copy, Debug)]
pub(super) struct Carrier {
    pub sent: Seq,
    pub delivered: Option<Seq>,
    from: Place,
    pub to: NodeId,
    payload: Payload,
}

#[derive(Clone, Copy, Debug)]
enum Payload {
    /// The entries of a partition's log, from the first index up to the last position.
    Entries(PartitionId, u32, Position),
    Write(WriteId),
    /// A version that a batch may contain, because its sender held it. The trace names only the last write of a batch.
    Held(KeyId, Version),
}

/// Whether a write can leave its last disk while a message carries it. If not, the monitor needs no messages.
pub(crate) fn needs_messages(scenario: &Scenario) -> bool {
    // A crash can lose unflushed writes, and a write that is kept for another replica (a hint) can expire.
    let is_volatile = |settings: &Settings| {
        settings.flush_us.is_some() && !scenario.script.is_empty()
            || settings.sloppy && settings.hint_expires_us < scenario.limits.time.0
    };
    is_volatile(&scenario.settings)
        || scenario
            .script
            .iter()
            .any(|entry| match &entry.intervention {
                Intervention::Crash { lose_disk, .. } => *lose_disk,
                Intervention::Restore { .. } => true,
                Intervention::Set(settings) => is_volatile(settings),
                _ => false,
            })
}

impl InFlight {
    pub fn new(scenario: &Scenario) -> Self {
        let mut in_flight = InFlight::default();
        for entry in &scenario.script {
            let nodes = match entry.intervention {
                // A restore without a node restores the whole system.
                Intervention::Restore { node: None, .. } => {
                    in_flight.full_restores.push(entry.at);
                    continue;
                }
                Intervention::Crash {
                    node: Target::Node(node),
                    ..
                } => node.bit(),
                // Any node may be hit.
                Intervention::Crash { .. } | Intervention::Restore { .. } => u16::MAX,
                _ => continue,
            };
            in_flight.crashes.push(ScriptedCrash {
                at: entry.at,
                nodes,
                drops_messages: scenario.entry_has(entry.entry, "drops_messages"),
            });
        }
        in_flight
    }

    /// Processes the next record, after `disks` has processed it.
    pub fn observe(&mut self, record: &Record, disks: &Disks) {
        match record.kind {
            Kind::Sent { .. } => self.on_sent(record, disks),
            Kind::Delivered | Kind::Undelivered | Kind::Dropped => {
                // The record's cause is the message's `Sent` record. One message may have several carriers.
                let index = self
                    .on_wire
                    .partition_point(|carrier| Some(carrier.sent) < record.cause);
                while self
                    .on_wire
                    .get(index)
                    .is_some_and(|carrier| Some(carrier.sent) == record.cause)
                {
                    let mut carrier = self.on_wire.remove(index);
                    if matches!(record.kind, Kind::Delivered) {
                        carrier.delivered = Some(record.seq);
                        self.delivered.push(carrier);
                    }
                }
            }
            Kind::Crashed { node, .. } if self.drops_messages(node, record.at) => self
                .on_wire
                .retain(|carrier| carrier.from != Place::Node(node)),
            Kind::Restored { .. } if self.full_restores.contains(&record.at) => {
                self.on_wire.clear()
            }
            _ => {}
        }
        self.delivered
            .retain(|carrier| !carrier.is_finished_by(record, disks));
    }

    /// The messages that carry a write, which has left its last disk with the record `loss`.
    pub fn carrying(&self, acked: &Acked, loss: &Kind, disks: &Disks) -> Vec<Carrier> {
        let carries = |carrier: &&Carrier| match (carrier.payload, acked.version, disks) {
            (
                Payload::Entries(partition, first, last),
                Version::Log(position),
                Disks::Logs(logs),
            ) => {
                // A later leader may reuse an index for another entry, so the epochs (terms) are compared too.
                partition == logs.partition_of(acked)
                    && (position == last
                        || (first..last.index).contains(&position.index)
                            && position.epoch <= last.epoch)
            }
            (Payload::Write(write), ..) => write == acked.write,
            (Payload::Held(key, version), ..) => {
                wiped_node(loss).map(Place::Node) == Some(carrier.from)
                    && (key, version) == (acked.key, acked.version)
            }
            _ => false,
        };
        self.all().filter(carries).copied().collect()
    }

    /// Brings a carrier up to date. Returns whether it still counts.
    pub fn refresh(&self, carrier: &mut Carrier) -> bool {
        let current = self.all().find(|current| current.sent == carrier.sent);
        if let Some(current) = current {
            carrier.delivered = current.delivered;
        }
        current.is_some()
    }

    /// Whether a crash is certain to drop the node's messages. Then the crash is the loss, not the records that follow it.
    fn drops_messages(&self, node: NodeId, now: SimTime) -> bool {
        let possible = self
            .crashes
            .iter()
            .filter(|crash| crash.at <= now && crash.nodes & node.bit() != 0);
        possible.map(|crash| crash.drops_messages).min() == Some(true)
    }

    fn all(&self) -> impl Iterator<Item = &Carrier> {
        self.delivered.iter().chain(&self.on_wire)
    }

    fn on_sent(&mut self, record: &Record, disks: &Disks) {
        use MessageKind as M;
        let Kind::Sent {
            from,
            to: Place::Node(to),
            message,
            carries,
            arrives: Some(_),
            ..
        } = record.kind
        else {
            return;
        };
        let mut push = |payload| {
            self.on_wire.push(Carrier {
                sent: record.seq,
                delivered: None,
                from,
                to,
                payload,
            })
        };
        if let (M::Append | M::Snapshot | M::Inspected, Some(partition), Some(first), Some(last)) =
            (message, carries.partition, carries.from, carries.upto)
        {
            push(Payload::Entries(partition, first.index, last));
        }
        if let (M::Store | M::Hint | M::Handoff | M::Repair | M::Replicate, Some(write)) =
            (message, carries.write)
        {
            push(Payload::Write(write));
        }
        if let (M::Compare | M::Differ, 1..) | (M::Replicate, 2..) = (message, carries.entries)
            && let (Place::Node(from), Disks::Registers(registers)) = (from, disks)
        {
            let disks = &registers.disks;
            for key in disks
                .keys()
                .filter(|key| disks.copies(*key).any(|copy| copy == to))
            {
                for held in disks.held(from, key) {
                    push(Payload::Held(key, held.version));
                }
            }
        }
    }
}

impl Carrier {
    /// Whether a record shows that the receiver of this delivered message has stored all that it will.
    fn is_finished_by(&self, record: &Record, disks: &Disks) -> bool {
        use MessageKind as M;
        match (record.kind, self.payload, disks) {
            (Kind::Crashed { node, .. }, ..) => node == self.to,
            (Kind::Rested { .. }, ..) => true,
            // A follower appends entries at once or never, but it may answer before they are on its disk.
            (Kind::Sent { from, .. }, Payload::Entries(partition, _, last), Disks::Logs(logs)) => {
                from == Place::Node(self.to) && !logs.is_persisting(self.to, partition, last)
            }
            (
                Kind::Sent {
                    message: M::Stored | M::Hinted | M::HandedOff | M::Repaired | M::Replicated,
                    ..
                },
                ..,
            ) => record.cause == self.delivered,
            // Anti-entropy has no acknowledgements.
            (_, Payload::Held(key, version), Disks::Registers(registers)) => {
                registers.disks.holds(self.to, key, &version)
            }
            _ => false,
        }
    }
}
