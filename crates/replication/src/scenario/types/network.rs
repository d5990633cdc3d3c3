//! The network model's parameters: delays, losses, distances between regions, and replication lag.

use super::Structure;
use crate::primitives::delay::Delay;
use crate::primitives::ids::{Place, RegionId};
use crate::primitives::jitter::Episodes;

/// The delays and faults of the network.
#[derive(Clone, Debug, PartialEq)]
pub struct NetworkSettings {
    /// Replication lag, with all its parts: from when a write is on a leader's disk until reads at the
    /// receiver show it.
    pub replication: Delay,
    /// How that lag is divided.
    pub lag: LagParts,
    /// Everything else between replicas.
    pub peer: Delay,
    /// Between clients and replicas.
    pub client: Delay,
    /// Leaderless: a write request, from the coordinator to a replica.
    pub w: Delay,
    /// Leaderless: a write's acknowledgement.
    pub a: Delay,
    /// Leaderless: a read request, from the coordinator to a replica.
    pub r: Delay,
    /// Leaderless: a read's response.
    pub s: Delay,
    /// How many of a million messages are lost.
    pub loss_ppm: u32,
    /// How many of a million messages arrive twice.
    pub duplicate_ppm: u32,
    /// How many of a million messages are held back, so that later ones overtake them. This never happens in the
    /// ordered stream of a log.
    pub reorder_ppm: u32,
    /// How long a held-back message is delayed.
    pub reorder_us: u64,
    /// The one-way delays between regions, as a row-major matrix `[from][to]`. They are added to every delay.
    pub distances_us: Vec<u64>,
    /// Leaderless: an extra delay for `w`, `a`, `r` and `s`, in microseconds. For each operation, one replica is drawn that is near
    /// and has no such delay, as in the WAN model of Bailis et al. (VLDB 2012).
    pub wan_us: u64,
}

impl NetworkSettings {
    /// One way between two regions, in microseconds.
    pub fn distance_us(&self, from: RegionId, to: RegionId, region_count: u8) -> u64 {
        let index = usize::from(from.0) * usize::from(region_count) + usize::from(to.0);
        self.distances_us.get(index).copied().unwrap_or(0)
    }

    /// How long a slow round trip to the farthest replica takes, in microseconds. Of 1,000 one-way trips, 999 take
    /// less than half of this.
    pub fn slow_round_trip_us(&self, from: Place, structure: &Structure) -> u64 {
        let here = structure.region_of(from);
        let distances = structure.replicas().map(|replica| {
            let there = structure.region_of(Place::Node(replica));
            self.distance_us(here, there, structure.regions)
                + self.distance_us(there, here, structure.regions)
        });
        2 * self.peer.p999_us() + distances.max().unwrap_or(0)
    }
}

/// How replication lag is divided among the sender, the wire and the receiver. A *stream* is the ordered channel from one replica
/// to another: see [`streams`](crate::protocol::streams).
#[derive(Clone, Debug, PartialEq)]
pub struct LagParts {
    /// Whether the scenario says how the lag is divided. Otherwise the shares are assumed.
    pub is_known: bool,
    /// Waiting at the sender.
    pub unsent: Delay,
    /// On the wire.
    pub on_the_wire: Delay,
    /// On the receiver's disk, waiting to be applied.
    pub unapplied: Delay,
    /// How many writes a second a stream can take. If there are more, they wait at the sender. `None`
    /// for any number.
    pub writes_per_s: Option<f64>,
    /// Times in which the lag is longer than usual.
    pub spikes: Option<LagSpikes>,
}

/// Times in which a stream is further behind than usual.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LagSpikes {
    /// How much longer a write waits at the sender, at most, in microseconds.
    pub unsent_us: u64,
    /// How much longer it is on the wire, at most, in microseconds.
    pub on_the_wire_us: u64,
    /// How much longer it waits at the receiver, at most, in microseconds.
    pub unapplied_us: u64,
    /// When they come, and how long they last.
    pub episodes: Episodes,
    /// Whether they come at the same times for all streams of a sender. Otherwise each stream has its own.
    pub together: bool,
}
