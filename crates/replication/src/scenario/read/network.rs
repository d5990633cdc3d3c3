//! Reads the field `network`: delays, losses, the parts of the replication lag, and the distances between regions.
//!
//! `fields::X.get(document)` reads a setting, or its default. `given`, `input` and `raw_value` are `None` if it is left out.

use serde_json::Value as Json;

use super::places;
use crate::primitives::delay::Delay;
use crate::primitives::jitter::Episodes;
use crate::scenario::error::ReadResult;
use crate::scenario::fields::{self, objects};
use crate::scenario::limits;
use crate::scenario::{LagParts, LagSpikes, NetworkSettings};

/// The cap on the default jitter (p99 / median) between clients and replicas. Replicas may lag a lot although the links to their
/// clients are no worse than usual.
const CLIENT_JITTER_MAX: f64 = 2.0;

/// The default delay of a message between replicas, in milliseconds.
pub const PEER_MS: u32 = fields::PEER_MS.default_value as u32;

/// The one-way delay between regions whose names are not in [`KNOWN`].
const DEFAULT_DISTANCE_US: u64 = 40_000;

/// The one-way delay between regions with well-known names, in microseconds: half the round trip.
pub(crate) const KNOWN: [(&str, &str, u64); 5] = [
    ("us-east", "eu-west", 40_000),
    ("us-east", "us-west", 43_500),
    ("us-east", "ap-northeast", 72_500),
    ("eu-west", "ap-northeast", 106_000),
    ("london", "frankfurt", 6_000),
];

/// Reads the network, whose fields must already have been validated one by one.
pub(crate) fn read(document: &Json, regions: &[String]) -> ReadResult<NetworkSettings> {
    let lag_ms = fields::REPLICATION_LAG_MS.get(document);
    let jitter = fields::JITTER.get(document);
    let peer_ms = fields::PEER_MS.get(document);
    let client_jitter = fields::CLIENT_JITTER.given(document);
    let jittered = |median_ms| Delay::LogNormal {
        median_ms,
        p99_over_p50: jitter,
    };
    let [unsent, on_the_wire, unapplied] = split_lag_ms(document, lag_ms, peer_ms)?;
    Ok(NetworkSettings {
        replication: jittered(lag_ms),
        lag: LagParts {
            is_known: fields::LAG_SPLIT.raw_value(document).is_some() || lags_at_leader(document),
            unsent: jittered(unsent),
            on_the_wire: jittered(on_the_wire),
            unapplied: jittered(unapplied),
            writes_per_s: fields::STREAM_WRITES_PER_S.given(document),
            spikes: lag_spikes(document, lag_ms, peer_ms)?,
        },
        peer: jittered(peer_ms),
        client: Delay::LogNormal {
            median_ms: fields::CLIENT_MS.get(document),
            p99_over_p50: client_jitter.unwrap_or(jitter.min(CLIENT_JITTER_MAX)),
        },
        // The legs of a leaderless request: write, acknowledgement, read and response.
        w: jittered(lag_ms),
        a: jittered(peer_ms),
        r: jittered(peer_ms),
        s: jittered(peer_ms),
        loss_ppm: fields::LOSS_PERCENT.get(document),
        duplicate_ppm: fields::DUPLICATE_PERCENT.get(document),
        reorder_ppm: fields::REORDER_PERCENT.get(document),
        reorder_us: fields::REORDER_MS.get(document),
        distances_us: distances(document, regions)?,
        wan_us: 0,
    })
}

/// Splits the lag into `[unsent, on the wire, unapplied]`, by the shares in `lag_split`. If that gives the wire no share, the wire
/// takes `peer_ms`, like any other message. Without `lag_split`, the rest is split evenly between the two ends.
fn split_lag_ms(document: &Json, lag_ms: f64, peer_ms: f64) -> ReadResult<[f64; 3]> {
    let on_the_wire = peer_ms.min(lag_ms);
    let Some(input) = fields::LAG_SPLIT.input(document) else {
        if lags_at_leader(document) {
            return Ok([lag_ms - on_the_wire, on_the_wire, 0.0]);
        }
        let half = (lag_ms - on_the_wire) / 2.0;
        return Ok([half, on_the_wire, half]);
    };
    let shares = [
        fields::LAG_UNSENT.get(document),
        fields::LAG_ON_WIRE.get(document),
        fields::LAG_UNAPPLIED.get(document),
    ];
    let total: f64 = shares.iter().sum();
    if total <= 0.0 {
        return Err(input.refuse("at least one share above 0"));
    }
    if fields::LAG_ON_WIRE.raw_value(document).is_none() {
        let [unsent, _, unapplied] = shares.map(|share| (lag_ms - on_the_wire) * share / total);
        return Ok([unsent, on_the_wire, unapplied]);
    }
    Ok(shares.map(|share| lag_ms * share / total))
}

/// Whether all lag is unsent writes at the leader. That holds for Kafka with `acks=1`: its followers have nothing to apply, so a
/// lagging write is one that they have not fetched yet.
fn lags_at_leader(document: &Json) -> bool {
    fields::ACK_LEADER_ALONE.raw_value(document) == Some(&Json::Bool(true))
        && fields::ACK_MODE.chosen(document) == Some("in_sync")
}

/// Reads `lag_spikes`. The lag during a spike is split like a usual lag of that length.
fn lag_spikes(document: &Json, lag_ms: f64, peer_ms: f64) -> ReadResult<Option<LagSpikes>> {
    let Some(to_ms) = fields::SPIKES_TO_MS.given(document) else {
        return Ok(None);
    };
    let to_us = (to_ms * 1000.0 + 0.5) as u64;
    // A spike lasts at least as long as its peak lag, because the lag can't grow faster than time passes.
    let lasts_us = fields::SPIKES_FOR_MS.get(document).max(to_us).max(1);
    let every_us = fields::SPIKES_EVERY_MS.given(document);
    let every_us = every_us.unwrap_or(10 * lasts_us).max(lasts_us);
    let usual = split_lag_ms(document, lag_ms, peer_ms)?;
    let peak = split_lag_ms(document, to_ms.max(lag_ms), peer_ms)?;
    let extra_us = |part: usize| ((peak[part] - usual[part]) * 1000.0 + 0.5) as u64;
    let [unsent_us, on_the_wire_us, unapplied_us] = std::array::from_fn(extra_us);
    Ok(Some(LagSpikes {
        unsent_us,
        on_the_wire_us,
        unapplied_us,
        episodes: Episodes { lasts_us, every_us },
        together: fields::SPIKES_TOGETHER.get(document),
    }))
}

impl NetworkSettings {
    /// How much delays vary between clients and replicas, as the 99th percentile over the median.
    pub(crate) fn client_jitter(&self) -> f64 {
        match self.client {
            Delay::LogNormal { p99_over_p50, .. } => p99_over_p50,
            _ => 1.0,
        }
    }
}

/// Returns the one-way delays between regions as a row-major matrix, with 0 within a region. An entry of `distances` takes
/// precedence, then `distance_ms`, then the value that is known for the names.
fn distances(document: &Json, regions: &[String]) -> ReadResult<Vec<u64>> {
    let uniform_us = fields::DISTANCE_MS.get(document);
    let count = regions.len().max(1);
    let mut matrix = vec![0; count * count];
    for from in 0..regions.len() {
        for to in (0..regions.len()).filter(|to| *to != from) {
            matrix[from * count + to] =
                uniform_us.unwrap_or_else(|| known_distance_us(&regions[from], &regions[to]));
        }
    }
    let Some(input) = fields::DISTANCES.input(document) else {
        return Ok(matrix);
    };
    let max_pairs = count * (count - 1) / 2;
    let mut seen_pairs = Vec::new();
    for input in input.list(0..=max_pairs, "pairs of regions")? {
        let pair = input.object(objects::DISTANCE)?;
        let between = pair.field("between");
        let names = between.list(2..=2, "regions")?;
        let a = usize::from(places::region(&names[0], regions)?.0);
        let b = usize::from(places::region(&names[1], regions)?.0);
        if a == b {
            return Err(between.refuse("two different regions"));
        }
        let pair_index = a.min(b) * count + a.max(b);
        if seen_pairs.contains(&pair_index) {
            return Err(between.refuse("it is in the list already; each pair once"));
        }
        seen_pairs.push(pair_index);
        let us = pair.field("ms").fractional_ms_as_us(limits::LAG_MS)?;
        matrix[a * count + b] = us;
        matrix[b * count + a] = us;
    }
    Ok(matrix)
}

fn known_distance_us(from: &str, to: &str) -> u64 {
    let is_match =
        |(a, b, _): &&(&str, &str, u64)| (*a == from && *b == to) || (*a == to && *b == from);
    KNOWN
        .iter()
        .find(is_match)
        .map_or(DEFAULT_DISTANCE_US, |(_, _, us)| *us)
}
