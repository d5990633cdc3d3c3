//! The streams by which replicas forward writes, and where messages in them wait.
//!
//! Replication lag can arise in three places, and they matter differently:
//! - *unsent*, at the sender: if the sender crashes, these writes are lost with it;
//! - *on the wire*: these writes arrive, whatever happens to the sender;
//! - *unapplied*, at the receiver: these writes are on a disk there, but reads don't show them yet.
//!
//! A log is sent in order. So if the acknowledgement rule counts a follower, "done" waits for earlier writes that are
//! unsent or on the wire. There is one exception: where the scenario does not say where the lag is, the usual lag lets
//! no backlog grow at the sender, because clients wait. Then what would be unsent lies in applying.

use crate::faults::Faults;
use crate::primitives::delay::Delay;
use crate::primitives::ids::{NodeId, PartitionId, Place};
use crate::primitives::jitter::LINK_CHANGES_US;
use crate::primitives::ordered::Ordered;
use crate::primitives::rng::{DrawAddress, Rng};
use crate::primitives::time::SimTime;
use crate::scenario::{Ack, LagPlaces, LagSpikes, Settings, Structure};

/// Identifies a stream: its sender, its receiver, and the partition of its log.
pub(crate) type StreamId = (NodeId, NodeId, PartitionId);

/// All streams that have carried something.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Streams {
    /// By the stream's id as one number, which is quicker to find.
    by_id: Ordered<u32, Stream>,
}

/// One stream. No message in it overtakes another.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Stream {
    /// When the last message leaves the sender.
    leaves: SimTime,
    /// When the stream can take the next message.
    free: SimTime,
    /// When the last message arrives.
    arrives: SimTime,
}

impl Streams {
    /// When a message that is ready to be sent leaves, after waiting for at least `wait_us`. It takes up
    /// the stream for `takes_us`.
    pub(crate) fn leave(
        &mut self,
        id: StreamId,
        now: SimTime,
        wait_us: u64,
        takes_us: u64,
    ) -> SimTime {
        let stream = self.stream(id);
        let leaves = now.after_us(wait_us).max(stream.leaves).max(stream.free);
        (stream.leaves, stream.free) = (leaves, leaves.after_us(takes_us));
        leaves
    }

    /// When a message arrives that would by itself arrive at `at`: not before those that were sent earlier.
    pub(crate) fn arrive(&mut self, id: StreamId, at: SimTime) -> SimTime {
        let stream = self.stream(id);
        stream.arrives = at.max(stream.arrives.after_us(1));
        stream.arrives
    }

    /// A message of the stream was held up: what is sent from now on arrives after `last`.
    pub(crate) fn held_up(&mut self, id: StreamId, last: SimTime) {
        let stream = self.stream(id);
        stream.arrives = stream.arrives.max(last);
    }

    fn stream(&mut self, id: StreamId) -> &mut Stream {
        debug_assert!(id.0 != id.1, "no replica streams to itself");
        self.by_id.or_insert(packed(id), Stream::default())
    }

    fn known(&self, id: StreamId) -> Stream {
        self.by_id.get(packed(id)).copied().unwrap_or_default()
    }
}

fn packed((from, to, partition): StreamId) -> u32 {
    u32::from_be_bytes([0, from.0, to.0, partition.0])
}

/// What a replica can ask the world about its own streams. It does not reveal the true time.
#[derive(Clone, Copy, Debug)]
pub struct Waits<'a> {
    now: SimTime,
    streams: &'a Streams,
    faults: &'a Faults,
}

impl<'a> Waits<'a> {
    /// The waits at this moment.
    pub fn new(now: SimTime, streams: &'a Streams, faults: &'a Faults) -> Self {
        Waits {
            now,
            streams,
            faults,
        }
    }

    /// How long a message that is sent now waits before it leaves, in microseconds.
    pub fn unsent_us(
        self,
        id: StreamId,
        structure: &Structure,
        settings: &Settings,
        rng: &mut Rng,
    ) -> u64 {
        let wait_us = unsent_us(id, self.now, structure, settings, rng);
        wait_us.max(self.streams.known(id).free.since_us(self.now))
    }

    /// How long a message that leaves now is on the wire, unless it is lost, in microseconds.
    pub(crate) fn on_the_wire_us(
        self,
        id: StreamId,
        structure: &Structure,
        settings: &Settings,
        rng: &mut Rng,
    ) -> u64 {
        let (from, to) = (Place::Node(id.0), Place::Node(id.1));
        let network = &settings.network;
        let link = DrawAddress::link(from, to, PartitionId(0));
        let way_us = rng.delay_us(&network.lag.on_the_wire, link, self.now, LINK_CHANGES_US);
        let (here, there) = (structure.region_of(from), structure.region_of(to));
        let far_us = network.distance_us(here, there, structure.regions);
        let late_us = late_on_the_wire_us(id, self.now, &network.lag, rng);
        let alone_us = way_us + late_us + far_us + self.faults.slow_us(from, to);
        // It does not overtake earlier messages.
        alone_us.max(self.streams.known(id).arrives.since_us(self.now))
    }

    /// How long a write that is on the receiver's disk now waits before reads show it, in microseconds.
    pub fn unapplied_us(
        self,
        id: StreamId,
        structure: &Structure,
        settings: &Settings,
        rng: &mut Rng,
    ) -> u64 {
        held_us(End::Receiver, id, self.now, structure, settings, rng)
    }
}

/// How long a message waits at the sender, apart from other messages in its stream, in microseconds.
pub fn unsent_us(
    id: StreamId,
    now: SimTime,
    structure: &Structure,
    settings: &Settings,
    rng: &mut Rng,
) -> u64 {
    held_us(End::Sender, id, now, structure, settings, rng)
}

/// How much longer than usual a message that leaves now is on the wire, in microseconds.
pub(crate) fn late_on_the_wire_us(
    id: StreamId,
    now: SimTime,
    lag: &LagPlaces,
    rng: &mut Rng,
) -> u64 {
    in_spike_us(id, now, lag, rng, |spikes| spikes.on_the_wire_us)
}

/// How long a message waits now at one end of its stream.
fn held_us(
    end: End,
    id: StreamId,
    now: SimTime,
    structure: &Structure,
    settings: &Settings,
    rng: &mut Rng,
) -> u64 {
    let lag = &settings.network.lag;
    let [usual, spike] = rest_of(id, structure, settings).map(|rest| rest.parts_at(end));
    let link = DrawAddress::link(Place::Node(id.0), Place::Node(id.1), id.2);
    let mut usual_us = |waits: bool, place: &Delay| {
        if waits {
            rng.delay_us(place, link, now, LINK_CHANGES_US)
        } else {
            0
        }
    };
    let usual_us = usual_us(usual[0], &lag.unsent) + usual_us(usual[1], &lag.unapplied);
    let most_us = |spikes: LagSpikes| {
        u64::from(spike[0]) * spikes.unsent_us + u64::from(spike[1]) * spikes.unapplied_us
    };
    usual_us + in_spike_us(id, now, lag, rng, most_us)
}

/// How much longer than usual a message waits now. `most_us` is how much that can be in a spike.
///
/// Nothing waits beyond the end of a spike. So the lag grows as time passes, and all that has waited goes on together.
fn in_spike_us(
    (from, to, partition): StreamId,
    now: SimTime,
    lag: &LagPlaces,
    rng: &mut Rng,
    most_us: impl FnOnce(LagSpikes) -> u64,
) -> u64 {
    let Some(spikes) = lag.spikes else { return 0 };
    let place = if spikes.together {
        DrawAddress::spikes(from, from, PartitionId(0))
    } else {
        DrawAddress::spikes(from, to, partition)
    };
    let left_us = rng.left_us(place, now, spikes.spells);
    most_us(spikes).min(left_us)
}

/// An end of a stream.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Sender,
    Receiver,
}

/// Where a stream's lag lies, apart from the time on the wire.
#[derive(Clone, Copy)]
enum Rest {
    /// As the settings split it.
    Split,
    /// All of it at the sender.
    Unsent,
    /// All of it at the receiver.
    Unapplied,
}

impl Rest {
    /// Whether the unsent part of the lag, and the unapplied part, lie at this end.
    fn parts_at(self, end: End) -> [bool; 2] {
        match self {
            Rest::Split => [end == End::Sender, end == End::Receiver],
            Rest::Unsent => [end == End::Sender; 2],
            Rest::Unapplied => [end == End::Receiver; 2],
        }
    }
}

/// Where the usual lag lies, and what is added to it in a spike.
fn rest_of((_, to, _): StreamId, structure: &Structure, settings: &Settings) -> [Rest; 2] {
    if !structure.has_one_log() {
        // With many leaders, a leader shows a write as soon as it has it.
        let region = structure.region_of(Place::Node(to));
        return if structure.leader_of(region) == to {
            [Rest::Unsent; 2]
        } else {
            [Rest::Split; 2]
        };
    }
    let is_waited_for = match settings.ack {
        Ack::Async => false,
        Ack::Standbys { list, .. } => list.iter().any(|node| node == to),
        Ack::SemiSync { .. } | Ack::Sync | Ack::Quorum | Ack::InSync { .. } => true,
    };
    if is_waited_for && !settings.network.lag.is_known {
        [Rest::Unapplied, Rest::Split]
    } else {
        [Rest::Split; 2]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STREAM: StreamId = (NodeId(0), NodeId(1), PartitionId(0));

    #[test]
    fn a_stream_keeps_its_order_and_its_pace() {
        let mut streams = Streams::default();
        let mut leave = |now, wait_us, takes_us| {
            let leaves = streams.leave(STREAM, SimTime(now), wait_us, takes_us);
            leaves.0
        };
        assert_eq!(leave(0, 500, 1_000), 500);
        // The next one has to wait until the stream is free again.
        assert_eq!(leave(10, 0, 3_000), 1_500);
        assert_eq!(leave(20, 0, 1_000), 4_500);
        assert_eq!(leave(9_000, 0, 1_000), 9_000);
    }

    #[test]
    fn nothing_overtakes() {
        let mut streams = Streams::default();
        assert_eq!(streams.arrive(STREAM, SimTime(70)), SimTime(70));
        assert_eq!(streams.arrive(STREAM, SimTime(30)), SimTime(71));
        streams.held_up(STREAM, SimTime(500));
        assert_eq!(streams.arrive(STREAM, SimTime(90)), SimTime(501));
    }
}
