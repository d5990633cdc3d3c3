//! Reads the field `network`: what delays and loses messages, and how far regions are apart.

use serde_json::Value as Json;

use super::places;
use super::reader::Read;
use crate::primitives::delay::Delay;
use crate::primitives::jitter::Spells;
use crate::scenario::fields::{self, objects};
use crate::scenario::limits;
use crate::scenario::{LagPlaces, LagSpikes, NetworkSettings};

/// The highest default jitter between clients and replicas: the 99th percentile of a delay over its median. Replicas
/// may be far behind although the way to their clients is no worse than usual.
const CLIENT_JITTER_MAX: f64 = 2.0;

/// The delay of a message between replicas, unless the scenario says it, in milliseconds.
pub const PEER_MS: u32 = fields::PEER_MS.usual as u32;

/// One way between regions whose names are unknown, in microseconds.
const DISTANCE_US: u64 = 40_000;

/// One way between regions with well-known names, in microseconds: half the round trip.
pub(crate) const KNOWN: [(&str, &str, u64); 5] = [
    ("us-east", "eu-west", 40_000),
    ("us-east", "us-west", 43_500),
    ("us-east", "ap-northeast", 72_500),
    ("eu-west", "ap-northeast", 106_000),
    ("london", "frankfurt", 6_000),
];

/// Reads the network. Each of its fields has been checked by itself.
pub(crate) fn read(document: &Json, regions: &[String]) -> Read<NetworkSettings> {
    let lag_ms = fields::REPLICATION_LAG_MS.get(document);
    let jitter = fields::JITTER.get(document);
    let peer_ms = fields::PEER_MS.get(document);
    let client_jitter = fields::CLIENT_JITTER.given(document);
    let jittered = |median_ms| Delay::LogNormal {
        median_ms,
        p99_over_p50: jitter,
    };
    let [unsent, on_the_wire, unapplied] = lag_places(document, lag_ms, peer_ms)?;
    Ok(NetworkSettings {
        replication: jittered(lag_ms),
        lag: LagPlaces {
            is_known: fields::LAG_SPLIT.written(document).is_some() || lags_at_leader(document),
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

/// How much of the lag is unsent, on the wire, and unapplied, in milliseconds. Unless the wire has a share, it takes as long
/// as for any other message. If only the whole lag is given, the rest is split in half.
fn lag_places(document: &Json, lag_ms: f64, peer_ms: f64) -> Read<[f64; 3]> {
    let on_the_wire = peer_ms.min(lag_ms);
    let Some(at) = fields::LAG_SPLIT.place(document) else {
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
    let all: f64 = shares.iter().sum();
    if all <= 0.0 {
        return Err(at.refuse("at least one share above 0"));
    }
    if fields::LAG_ON_WIRE.written(document).is_none() {
        let [unsent, _, unapplied] = shares.map(|share| (lag_ms - on_the_wire) * share / all);
        return Ok([unsent, on_the_wire, unapplied]);
    }
    Ok(shares.map(|share| lag_ms * share / all))
}

/// Kafka's followers have nothing to apply. So with `acks=1`, a lagging write has not been fetched yet.
fn lags_at_leader(document: &Json) -> bool {
    fields::ACK_LEADER_ALONE.written(document) == Some(&Json::Bool(true))
        && fields::ACK_MODE.chosen(document) == Some("in_sync")
}

/// The times in which the lag is higher than usual. Then it is divided like a usual lag of that length.
fn lag_spikes(document: &Json, lag_ms: f64, peer_ms: f64) -> Read<Option<LagSpikes>> {
    let Some(to_ms) = fields::SPIKES_TO_MS.given(document) else {
        return Ok(None);
    };
    let to_us = (to_ms * 1000.0 + 0.5) as u64;
    // The lag can't grow faster than time passes.
    let lasts_us = fields::SPIKES_FOR_MS.get(document).max(to_us).max(1);
    let every_us = fields::SPIKES_EVERY_MS.given(document);
    let every_us = every_us.unwrap_or(10 * lasts_us).max(lasts_us);
    let usual = lag_places(document, lag_ms, peer_ms)?;
    let high = lag_places(document, to_ms.max(lag_ms), peer_ms)?;
    let more_us = |place: usize| ((high[place] - usual[place]) * 1000.0 + 0.5) as u64;
    Ok(Some(LagSpikes {
        unsent_us: more_us(0),
        on_the_wire_us: more_us(1),
        unapplied_us: more_us(2),
        spells: Spells { lasts_us, every_us },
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

/// One way between regions, row by row, and 0 within a region. A distance given for the pair counts first, then one
/// given for any pair, then one that is known for their names.
fn distances(document: &Json, regions: &[String]) -> Read<Vec<u64>> {
    let any_two = fields::DISTANCE_MS.get(document);
    let count = regions.len().max(1);
    let mut rows = vec![0; count * count];
    for from in 0..regions.len() {
        for to in (0..regions.len()).filter(|to| *to != from) {
            rows[from * count + to] =
                any_two.unwrap_or_else(|| known(&regions[from], &regions[to]));
        }
    }
    let Some(at) = fields::DISTANCES.place(document) else {
        return Ok(rows);
    };
    let pairs = count * (count - 1) / 2;
    let mut written = Vec::new();
    for at in at.list(0..=pairs, "pairs of regions")? {
        let pair = at.object(objects::DISTANCE)?;
        let between = pair.at("between");
        let two = between.list(2..=2, "regions")?;
        let one = usize::from(places::region(&two[0], regions)?.0);
        let other = usize::from(places::region(&two[1], regions)?.0);
        if one == other {
            return Err(between.refuse("two different regions"));
        }
        let place = one.min(other) * count + one.max(other);
        if written.contains(&place) {
            return Err(between.refuse("it is in the list already; each pair once"));
        }
        written.push(place);
        let us = pair.at("ms").fractional_ms_as_us(limits::LAG_MS)?;
        rows[one * count + other] = us;
        rows[other * count + one] = us;
    }
    Ok(rows)
}

fn known(one: &str, other: &str) -> u64 {
    let same =
        |(a, b, _): &&(&str, &str, u64)| (*a == one && *b == other) || (*a == other && *b == one);
    KNOWN
        .iter()
        .find(same)
        .map_or(DISTANCE_US, |(_, _, us)| *us)
}
