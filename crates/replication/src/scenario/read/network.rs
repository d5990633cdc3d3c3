//! Reads the field `network`: what delays and loses messages, and how far regions are apart.

use serde_json::Map;

use super::places;
use super::reader::{At, Object, Read};
use crate::primitives::delay::Delay;
use crate::primitives::jitter::Spells;
use crate::scenario::limits;
use crate::scenario::{LagPlaces, LagSpikes, NetworkSettings};

/// The highest default jitter between clients and replicas: the 99th percentile of a delay over its median. Replicas
/// may be far behind although the way to their clients is no worse than usual.
const CLIENT_JITTER_MAX: f64 = 2.0;

/// The delay of a message between replicas, unless the scenario says it, in milliseconds.
pub const PEER_MS: u32 = 5;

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

/// Reads the network, and how long a client waits for an answer, in microseconds.
pub(crate) fn read(root: &Object<'_>, regions: &[String]) -> Read<(NetworkSettings, u64)> {
    let empty = Map::new();
    let network = match root.optional("network") {
        Some(at) => at.object(&[
            "replication_lag_ms",
            "lag_split",
            "lag_spikes",
            "stream_writes_per_s",
            "jitter",
            "client_ms",
            "client_jitter",
            "peer_ms",
            "loss_percent",
            "duplicate_percent",
            "reorder_percent",
            "reorder_ms",
            "distance_ms",
            "distances",
            "client_timeout_ms",
        ])?,
        None => Object::empty("/network", &empty),
    };
    let lag = |at: At<'_>| at.number(limits::LAG_MS);
    let share = |at: At<'_>| at.percent_as_ppm();
    let replication_lag_ms = network.or("replication_lag_ms", 50.0, lag)?;
    let jitter = network.or("jitter", 2.0, |at| at.number(limits::JITTER))?;
    let client_ms = network.or("client_ms", 10.0, lag)?;
    let peer_ms = network.or("peer_ms", PEER_MS.into(), lag)?;
    let client_jitter = network.or("client_jitter", jitter.min(CLIENT_JITTER_MAX), |at| {
        at.number(limits::JITTER)
    })?;
    let jittered = |median_ms| Delay::LogNormal {
        median_ms,
        p99_over_p50: jitter,
    };
    let [unsent, on_the_wire, unapplied] = lag_places(&network, replication_lag_ms, peer_ms)?;
    let per_s = |at: At<'_>| at.number(limits::STREAM_PER_S);
    let settings = NetworkSettings {
        replication: jittered(replication_lag_ms),
        lag: LagPlaces {
            is_known: network.unless_null("lag_split").is_some(),
            unsent: jittered(unsent),
            on_the_wire: jittered(on_the_wire),
            unapplied: jittered(unapplied),
            writes_per_s: network
                .unless_null("stream_writes_per_s")
                .map(per_s)
                .transpose()?,
            spikes: lag_spikes(&network, replication_lag_ms, peer_ms)?,
        },
        peer: jittered(peer_ms),
        client: Delay::LogNormal {
            median_ms: client_ms,
            p99_over_p50: client_jitter,
        },
        w: jittered(replication_lag_ms),
        a: jittered(peer_ms),
        r: jittered(peer_ms),
        s: jittered(peer_ms),
        loss_ppm: network.or("loss_percent", 0, share)?,
        duplicate_ppm: network.or("duplicate_percent", 0, share)?,
        reorder_ppm: network.or("reorder_percent", 0, share)?,
        reorder_us: network.or("reorder_ms", 100_000, |at| {
            at.fractional_ms_as_us(limits::LAG_MS)
        })?,
        distances_us: distances(&network, regions)?,
        wan_us: 0,
    };
    let client_timeout_us = network.or("client_timeout_ms", 2_000_000, |at| {
        at.ms_as_us(limits::TIMEOUT_MS)
    })?;
    Ok((settings, client_timeout_us))
}

/// How much of the lag is unsent, on the wire, and unapplied, in milliseconds. Unless the wire has a share, it takes as long
/// as for any other message. If only the whole lag is given, the rest is split in half.
fn lag_places(network: &Object<'_>, lag_ms: f64, peer_ms: f64) -> Read<[f64; 3]> {
    const PLACES: [&str; 3] = ["unsent", "on_wire", "unapplied"];
    let on_the_wire = peer_ms.min(lag_ms);
    let Some(at) = network.unless_null("lag_split") else {
        let half = (lag_ms - on_the_wire) / 2.0;
        return Ok([half, on_the_wire, half]);
    };
    let split = at.object(&PLACES)?;
    let mut shares = [0.0; 3];
    for (name, share) in PLACES.into_iter().zip(&mut shares) {
        *share = split.or(name, 0.0, |at| at.number(limits::LAG_MS))?;
    }
    let all: f64 = shares.iter().sum();
    if all <= 0.0 {
        return Err(at.refuse("at least one share above 0"));
    }
    if split.unless_null("on_wire").is_none() {
        let [unsent, _, unapplied] = shares.map(|share| (lag_ms - on_the_wire) * share / all);
        return Ok([unsent, on_the_wire, unapplied]);
    }
    Ok(shares.map(|share| lag_ms * share / all))
}

/// The times in which the lag is higher than usual. Then it is divided like a usual lag of that length.
fn lag_spikes(network: &Object<'_>, lag_ms: f64, peer_ms: f64) -> Read<Option<LagSpikes>> {
    let Some(at) = network.unless_null("lag_spikes") else {
        return Ok(None);
    };
    let spikes = at.object(&["to_ms", "for_ms", "every_ms", "together"])?;
    let to_ms = spikes.at("to_ms").number(limits::LAG_MS)?;
    let to_us = (to_ms * 1000.0 + 0.5) as u64;
    let time = |at: At<'_>| at.ms_as_us(limits::TIMEOUT_MS);
    // The lag can't grow faster than time passes.
    let lasts_us = spikes.or("for_ms", to_us, time)?.max(to_us).max(1);
    let every_us = spikes.or("every_ms", 10 * lasts_us, time)?.max(lasts_us);
    let usual = lag_places(network, lag_ms, peer_ms)?;
    let high = lag_places(network, to_ms.max(lag_ms), peer_ms)?;
    let more_us = |place: usize| ((high[place] - usual[place]) * 1000.0 + 0.5) as u64;
    Ok(Some(LagSpikes {
        unsent_us: more_us(0),
        on_the_wire_us: more_us(1),
        unapplied_us: more_us(2),
        spells: Spells { lasts_us, every_us },
        together: spikes.or("together", false, |at| at.boolean())?,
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
fn distances(network: &Object<'_>, regions: &[String]) -> Read<Vec<u64>> {
    let distance = |at: &At<'_>| at.fractional_ms_as_us(limits::LAG_MS);
    let any_two = network.unless_null("distance_ms");
    let any_two = any_two.map(|at| distance(&at)).transpose()?;
    let count = regions.len().max(1);
    let mut rows = vec![0; count * count];
    for from in 0..regions.len() {
        for to in (0..regions.len()).filter(|to| *to != from) {
            rows[from * count + to] =
                any_two.unwrap_or_else(|| known(&regions[from], &regions[to]));
        }
    }
    let Some(at) = network.optional("distances") else {
        return Ok(rows);
    };
    let pairs = count * (count - 1) / 2;
    let mut written = Vec::new();
    for at in at.list(0..=pairs, "pairs of regions")? {
        let pair = at.object(&["between", "ms"])?;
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
        let us = distance(&pair.at("ms"))?;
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
