//! The messages that can still bring a write to a disk.
//!
//! A message counts from its sending until it is dropped, finds its receiver down, or the receiver is done with it.

use crate::facts::wiped;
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
    /// When the whole system is restored, which makes all messages void.
    void_at: Vec<SimTime>,
    /// The script's crashes: from when on, which nodes they may hit, as bits, and whether the node's messages are dropped.
    crashes: Vec<(SimTime, u16, bool)>,
}

/// A message with writes.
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
    /// The entries of a log from an index up to a position.
    Entries(PartitionId, u32, Position),
    Write(WriteId),
    /// A version that the sender of a batch held. The record of a batch names only its last write.
    Held(KeyId, Version),
}

/// Whether a write can leave its last disk while a message carries it. If not, the monitor needs no messages.
pub(crate) fn needs_messages(scenario: &Scenario) -> bool {
    let is_volatile = |settings: &Settings| {
        settings.flush_us.is_some() && !scenario.script.is_empty()
            || settings.sloppy && settings.hint_expires_us < scenario.limits.time.0
    };
    is_volatile(&scenario.settings)
        || scenario.script.iter().any(|entry| match &entry.does {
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
            let nodes = match entry.does {
                Intervention::Restore { node: None, .. } => {
                    in_flight.void_at.push(entry.at);
                    continue;
                }
                Intervention::Crash {
                    node: Target::Node(node),
                    ..
                } => node.bit(),
                Intervention::Crash { .. } | Intervention::Restore { .. } => u16::MAX,
                _ => continue,
            };
            in_flight.crashes.push((
                entry.at,
                nodes,
                scenario.entry_has(entry.entry, "drops_messages"),
            ));
        }
        in_flight
    }

    /// Takes the next record, after the disks have taken it.
    pub fn take(&mut self, record: &Record, disks: &Disks) {
        match record.kind {
            Kind::Sent { .. } => self.send(record, disks),
            Kind::Delivered | Kind::Undelivered | Kind::Dropped => {
                let place = self
                    .on_wire
                    .partition_point(|carrier| Some(carrier.sent) < record.cause);
                while self
                    .on_wire
                    .get(place)
                    .is_some_and(|carrier| Some(carrier.sent) == record.cause)
                {
                    let mut carrier = self.on_wire.remove(place);
                    if matches!(record.kind, Kind::Delivered) {
                        carrier.delivered = Some(record.seq);
                        self.delivered.push(carrier);
                    }
                }
            }
            Kind::Crashed { node, .. } if self.drops_messages(node, record.at) => self
                .on_wire
                .retain(|carrier| carrier.from != Place::Node(node)),
            Kind::Restored { .. } if self.void_at.contains(&record.at) => self.on_wire.clear(),
            _ => {}
        }
        self.delivered
            .retain(|carrier| !carrier.ends_with(record, disks));
    }

    /// The messages that carry a write, which has left its last disk with this record.
    pub fn carrying(&self, acked: &Acked, gone: &Kind, disks: &Disks) -> Vec<Carrier> {
        let carries = |carrier: &&Carrier| match (carrier.payload, acked.version, disks) {
            (
                Payload::Entries(partition, first, last),
                Version::Log(position),
                Disks::Logs(logs),
            ) => {
                // A later epoch may use an index again.
                partition == logs.partition_of(acked)
                    && (position == last
                        || (first..last.index).contains(&position.index)
                            && position.epoch <= last.epoch)
            }
            (Payload::Write(write), ..) => write == acked.write,
            (Payload::Held(key, version), ..) => {
                wiped(gone).map(Place::Node) == Some(carrier.from)
                    && (key, version) == (acked.key, acked.version)
            }
            _ => false,
        };
        self.all().filter(carries).copied().collect()
    }

    /// Brings a carrier up to date. Returns whether it still counts.
    pub fn refresh(&self, carrier: &mut Carrier) -> bool {
        let now = self.all().find(|now| now.sent == carrier.sent);
        now.inspect(|now| carrier.delivered = now.delivered)
            .is_some()
    }

    /// Whether a crash is certain to drop the node's messages. Then the crash is the loss, not the records that follow it.
    fn drops_messages(&self, node: NodeId, now: SimTime) -> bool {
        let possible = self
            .crashes
            .iter()
            .filter(|(at, nodes, _)| *at <= now && nodes & node.bit() != 0);
        possible.map(|(.., drops)| *drops).min() == Some(true)
    }

    fn all(&self) -> impl Iterator<Item = &Carrier> {
        self.delivered.iter().chain(&self.on_wire)
    }

    fn send(&mut self, record: &Record, disks: &Disks) {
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
    fn ends_with(&self, record: &Record, disks: &Disks) -> bool {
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
