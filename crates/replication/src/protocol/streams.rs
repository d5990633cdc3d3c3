//! Replication streams: the ordered channels between replicas, and the model of their lag.
//!
//! Replication lag can arise in three places, and they matter differently:
//! - *unsent*, at the sender: if the sender crashes, these writes are lost with it;
//! - *on the wire*: these writes arrive, whatever happens to the sender;
//! - *unapplied*, at the receiver: these writes are on a disk there, but reads don't show them yet.
//!
//! A log is sent in order. So a write that needs a follower's acknowledgement also waits for the earlier writes that are unsent
//! or on the wire. Clients wait meanwhile, so no backlog grows at the sender, except in a *lag spike* (a period of unusual lag).
//! For such a follower, the unsent part of the lag therefore counts as unapplied, unless the scenario says where the lag is.

use crate::faults::Faults;
use crate::primitives::delay::Delay;
use crate::primitives::ids::{NodeId, PartitionId, Place};
use crate::primitives::jitter::LINK_INTERVAL_US;
use crate::primitives::ordered::SortedMap;
use crate::primitives::rng::{DrawAddress, Rng};
use crate::primitives::time::SimTime;
use crate::scenario::{Ack, LagParts, LagSpikes, Settings, Structure};

/// Identifies a stream: its sender, its receiver, and the partition of its log.
pub(crate) type StreamId = (NodeId, NodeId, PartitionId);

/// All streams that have carried something.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Streams {
    /// Keyed by the packed id, which is quicker to look up.
    by_id: SortedMap<u32, Stream>,
}

/// One stream. No message in it overtakes another.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
struct Stream {
    /// When the last message leaves the sender.
    last_departure: SimTime,
    /// When the stream can take the next message.
    free_at: SimTime,
    /// When the last message arrives.
    last_arrival: SimTime,
}

impl Streams {
    /// Reserves the stream for a message that waits for at least `wait_us` and occupies it for `takes_us`. Returns when the
    /// message leaves.
    pub(crate) fn reserve_departure(
        &mut self,
        id: StreamId,
        now: SimTime,
        wait_us: u64,
        takes_us: u64,
    ) -> SimTime {
        let stream = self.stream_mut(id);
        let leaves = now
            .after_us(wait_us)
            .max(stream.last_departure)
            .max(stream.free_at);
        (stream.last_departure, stream.free_at) = (leaves, leaves.after_us(takes_us));
        leaves
    }

    /// Returns when a message arrives: at `earliest`, but after those that were sent before it.
    pub(crate) fn reserve_arrival(&mut self, id: StreamId, earliest: SimTime) -> SimTime {
        let stream = self.stream_mut(id);
        stream.last_arrival = earliest.max(stream.last_arrival.after_us(1));
        stream.last_arrival
    }

    /// Holds the stream up for a delayed message: those sent later arrive after `delayed_until`.
    pub(crate) fn hold_until(&mut self, id: StreamId, delayed_until: SimTime) {
        let stream = self.stream_mut(id);
        stream.last_arrival = stream.last_arrival.max(delayed_until);
    }

    fn stream_mut(&mut self, id: StreamId) -> &mut Stream {
        let (sender, receiver, _) = id;
        debug_assert!(sender != receiver, "no replica streams to itself");
        self.by_id.or_insert(packed(id), Stream::default())
    }

    fn state_of(&self, id: StreamId) -> Stream {
        self.by_id.get(packed(id)).copied().unwrap_or_default()
    }
}

fn packed((from, to, partition): StreamId) -> u32 {
    u32::from_be_bytes([0, from.0, to.0, partition.0])
}

/// Lets a replica query the delays of its streams, without revealing true time.
#[derive(Clone, Copy, Debug)]
pub struct StreamDelays<'a> {
    now: SimTime,
    streams: &'a Streams,
    faults: &'a Faults,
}

impl<'a> StreamDelays<'a> {
    /// The delays at this moment.
    pub fn new(now: SimTime, streams: &'a Streams, faults: &'a Faults) -> Self {
        StreamDelays {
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
        wait_us.max(self.streams.state_of(id).free_at.since_us(self.now))
    }

    /// How long a message that leaves now is on the wire, unless it is lost, in microseconds.
    pub(crate) fn on_the_wire_us(
        self,
        id: StreamId,
        structure: &Structure,
        settings: &Settings,
        rng: &mut Rng,
    ) -> u64 {
        let (sender, receiver, _) = id;
        let (from, to) = (Place::Node(sender), Place::Node(receiver));
        let network = &settings.network;
        // The address selects the random draw. All partitions share the wire, so they all use that of partition 0.
        let link = DrawAddress::link(from, to, PartitionId(0));
        let base_us = rng.delay_us(&network.lag.on_the_wire, link, self.now, LINK_INTERVAL_US);
        let (from_region, to_region) = (structure.region_of(from), structure.region_of(to));
        let distance_us = network.distance_us(from_region, to_region, structure.regions);
        let spike_us = late_on_the_wire_us(id, self.now, &network.lag, rng);
        let unqueued_us = base_us + spike_us + distance_us + self.faults.slow_us(from, to);
        // A message does not overtake earlier ones.
        unqueued_us.max(self.streams.state_of(id).last_arrival.since_us(self.now))
    }

    /// How long a write that is on the receiver's disk now waits before reads show it, in microseconds.
    pub fn unapplied_us(
        self,
        id: StreamId,
        structure: &Structure,
        settings: &Settings,
        rng: &mut Rng,
    ) -> u64 {
        wait_at_end_us(End::Receiver, id, self.now, structure, settings, rng)
    }
}

/// How long a message waits at the sender, not counting the queue of its stream, in microseconds.
pub fn unsent_us(
    id: StreamId,
    now: SimTime,
    structure: &Structure,
    settings: &Settings,
    rng: &mut Rng,
) -> u64 {
    wait_at_end_us(End::Sender, id, now, structure, settings, rng)
}

/// How much longer than usual a message that leaves now is on the wire, in microseconds.
pub(crate) fn late_on_the_wire_us(
    id: StreamId,
    now: SimTime,
    lag: &LagParts,
    rng: &mut Rng,
) -> u64 {
    spike_delay_us(id, now, lag, rng, |spikes| spikes.on_the_wire_us)
}

/// How long a message waits now at one end of its stream.
fn wait_at_end_us(
    end: End,
    id: StreamId,
    now: SimTime,
    structure: &Structure,
    settings: &Settings,
    rng: &mut Rng,
) -> u64 {
    let lag = &settings.network.lag;
    let [
        [has_unsent, has_unapplied],
        [has_unsent_spike, has_unapplied_spike],
    ] = lag_placements(id, structure, settings).map(|placement| placement.parts_at(end));
    let (from, to, partition) = id;
    let link = DrawAddress::link(Place::Node(from), Place::Node(to), partition);
    let mut draw_us = |is_at_this_end: bool, delay: &Delay| {
        if is_at_this_end {
            rng.delay_us(delay, link, now, LINK_INTERVAL_US)
        } else {
            0
        }
    };
    let usual_us = draw_us(has_unsent, &lag.unsent) + draw_us(has_unapplied, &lag.unapplied);
    let max_us = |spikes: LagSpikes| {
        u64::from(has_unsent_spike) * spikes.unsent_us
            + u64::from(has_unapplied_spike) * spikes.unapplied_us
    };
    usual_us + spike_delay_us(id, now, lag, rng, max_us)
}

/// The extra delay that a lag spike causes now. `max_us` gives its upper limit.
///
/// Nothing waits beyond the end of a spike. So the lag grows as time passes, and the backlog is released at once.
fn spike_delay_us(
    (from, to, partition): StreamId,
    now: SimTime,
    lag: &LagParts,
    rng: &mut Rng,
    max_us: impl FnOnce(LagSpikes) -> u64,
) -> u64 {
    let Some(spikes) = lag.spikes else { return 0 };
    let address = if spikes.together {
        DrawAddress::spikes(from, from, PartitionId(0))
    } else {
        DrawAddress::spikes(from, to, partition)
    };
    let left_us = rng.episode_left_us(address, now, spikes.episodes);
    max_us(spikes).min(left_us)
}

/// An end of a stream.
#[derive(Clone, Copy, PartialEq, Eq)]
enum End {
    Sender,
    Receiver,
}

/// Where a stream's lag arises, apart from the time on the wire.
#[derive(Clone, Copy)]
enum LagPlacement {
    /// As the settings split it.
    Split,
    /// All of it at the sender.
    Unsent,
    /// All of it at the receiver.
    Unapplied,
}

impl LagPlacement {
    /// Whether the unsent part of the lag, and whether the unapplied part, arises at this end.
    fn parts_at(self, end: End) -> [bool; 2] {
        match self {
            LagPlacement::Split => [end == End::Sender, end == End::Receiver],
            LagPlacement::Unsent => [end == End::Sender; 2],
            LagPlacement::Unapplied => [end == End::Receiver; 2],
        }
    }
}

/// The placement of the usual lag, and that of the extra lag in a spike.
fn lag_placements(
    (_, to, _): StreamId,
    structure: &Structure,
    settings: &Settings,
) -> [LagPlacement; 2] {
    if !structure.has_one_log() {
        // With many leaders, a leader shows a write as soon as it has it.
        let region = structure.region_of(Place::Node(to));
        return if structure.leader_of(region) == to {
            [LagPlacement::Unsent; 2]
        } else {
            [LagPlacement::Split; 2]
        };
    }
    let is_waited_for = match settings.ack {
        Ack::Async => false,
        Ack::Standbys { list, .. } => list.iter().any(|node| node == to),
        Ack::SemiSync { .. } | Ack::Sync | Ack::Quorum | Ack::InSync { .. } => true,
    };
    if is_waited_for && !settings.network.lag.is_known {
        [LagPlacement::Unapplied, LagPlacement::Split]
    } else {
        [LagPlacement::Split; 2]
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
            let leaves = streams.reserve_departure(STREAM, SimTime(now), wait_us, takes_us);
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
        assert_eq!(streams.reserve_arrival(STREAM, SimTime(70)), SimTime(70));
        assert_eq!(streams.reserve_arrival(STREAM, SimTime(30)), SimTime(71));
        streams.hold_until(STREAM, SimTime(500));
        assert_eq!(streams.reserve_arrival(STREAM, SimTime(90)), SimTime(501));
    }
}
