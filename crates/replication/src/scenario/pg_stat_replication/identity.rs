//! Groups the rows of `pg_stat_replication` by standby, and merges each group into its median.
//!
//! Names and addresses don't always tell standbys apart: default names are equal, as `16/main` on Debian, and so are addresses
//! behind a proxy. But each round (one repetition of the query by psql's `\watch`) has one row for each standby, so two rows in one
//! round are two standbys.

use text::escape::quoted;

use super::Standby;
use super::spread::{SAMPLES_MIN, percentile};

/// PostgreSQL's default for `max_wal_senders`.
const STANDBYS_MAX: usize = 10;

/// What tells the rows of one standby from those of another.
#[derive(Clone, PartialEq)]
pub(super) struct StandbyIdentity {
    pub name: Option<String>,
    pub address: Option<String>,
    pub pid: Option<String>,
    /// The index among the standbys whose other fields are equal. Set by [`split_shared_identities`].
    pub position: Option<usize>,
}

/// One parsed row.
pub(super) struct Sample {
    pub identity: StandbyIdentity,
    pub round: usize,
    pub standby: Standby,
}

/// Gives different identities to the standbys that share one, if they have enough rows to be merged.
///
/// If `count` standbys share an identity, their rows take turns, so a row's place in that cycle says whose it is. Drops the rows of
/// incomplete rounds, since they could belong to any of these standbys.
pub(super) fn split_shared_identities(samples: &mut Vec<Sample>, warnings: &mut Vec<String>) {
    // A `pid` is unique, so only identities without one can be shared.
    let mut identities = Vec::new();
    for Sample { identity, .. } in &*samples {
        if identity.pid.is_none() && !identities.contains(identity) {
            identities.push(identity.clone());
        }
    }
    for identity in identities {
        let mut rows = Vec::from_iter(samples.iter_mut().filter(|row| row.identity == identity));
        if rows.len() < SAMPLES_MIN {
            continue;
        }
        let name = match identity.name {
            Some(_) => rows[0].standby.name().to_owned(),
            // PostgreSQL's default name.
            None => "walreceiver".to_owned(),
        };
        let has_address = identity.address.is_some();
        // The column that would tell these standbys apart.
        let column = if has_address { "pid" } else { "client_addr" };
        let per_round = rows_per_round(&rows);
        // If the rounds do not show several standbys, a pattern in the lags may.
        let period = match per_round {
            None | Some(1) => alternation_period(&rows),
            Some(_) => None,
        };
        let Some(count) = period.or(per_round) else {
            if !has_address {
                warnings.push(format!("all rows of {} count as one standby. If several have that name, add {column} to the query", quoted(&name)));
            }
            continue;
        };
        let mut left_out = 0;
        // With a period, the rounds are ignored, and all rows are one chunk.
        for round in rows.chunk_by_mut(|a, b| period.is_some() || a.round == b.round) {
            if period.is_none() && round.len() != count {
                left_out += round.len();
                continue;
            }
            for (row, position) in round.iter_mut().zip((0..count).cycle()) {
                row.identity.position = Some(position);
                if count > 1 {
                    row.standby.name = format!("{name} #{}", position + 1);
                }
            }
        }
        // Only the rows of incomplete rounds still have the old identity.
        samples.retain(|row| row.identity != identity);
        let name = quoted(&name);
        if count > 1 {
            warnings.push(format!("the rows of {name} count as {count} standbys, by their order. To be sure which is which, add {column} to the query"));
        }
        if left_out > 0 {
            warnings.push(format!("{left_out} of the rows of {name} are left out, because their rounds have another number of standbys. To use them, add {column} to the query"));
        }
    }
}

/// Replaces the rows of each standby that has enough of them by their median.
pub(super) fn merge_by_standby(rows: &[Sample]) -> Vec<Standby> {
    let (mut standbys, mut merged) = (Vec::new(), Vec::new());
    for row in rows {
        let identity = &row.identity;
        if merged.contains(&identity) {
            continue;
        }
        let group = rows.iter().filter(|other| other.identity == *identity);
        if group.clone().count() < SAMPLES_MIN {
            standbys.push(row.standby.clone());
            continue;
        }
        merged.push(identity);
        let mut samples_us = Vec::from_iter(group.filter_map(|sample| sample.standby.lags_us));
        // The view repeats its last measurement until the next write.
        samples_us.dedup();
        // The columns are the write, flush and replay lag.
        let median_us = |column: usize| {
            let mut column_us = Vec::from_iter(samples_us.iter().map(|lags_us| lags_us[column]));
            percentile(&mut column_us, 50)
        };
        let name = match (&identity.name, &identity.pid, identity.position) {
            (None, None, None) => "any unnamed standby",
            _ => &row.standby.name,
        };
        standbys.push(Standby {
            name: name.to_owned(),
            lags_us: (!samples_us.is_empty()).then(|| std::array::from_fn(median_us)),
            samples_us,
        });
    }
    standbys
}

/// Returns the most common number of rows in a round. `None` if the text does not show its rounds.
fn rows_per_round(rows: &[&mut Sample]) -> Option<usize> {
    let rounds = rows.chunk_by(|a, b| a.round == b.round);
    let sizes = Vec::from_iter(rounds.map(<[_]>::len));
    let frequency = |size: &usize| sizes.iter().filter(|other| *other == size).count();
    (1..=STANDBYS_MAX.max(sizes.len()))
        .max_by_key(frequency)
        .filter(|size| frequency(size) > 1)
}

/// For text without rounds: returns how many standbys alternate in the rows, if one of them is clearly slower than another.
fn alternation_period(rows: &[&mut Sample]) -> Option<usize> {
    // Assumes `period` standbys. The gap is clear if one's 10th percentile is over twice another's 90th.
    let has_clear_gap = |period: usize| {
        let (mut slowest_us, mut fastest_us) = (0, u64::MAX);
        for first in 0..period {
            let standby_rows = rows[first..].iter().step_by(period);
            let lags_us = standby_rows.map(|row| row.standby.lags_us.unwrap_or_default());
            let mut lags_us = Vec::from_iter(lags_us.map(|[_, _, replay_us]| replay_us));
            slowest_us = slowest_us.max(percentile(&mut lags_us, 10));
            fastest_us = fastest_us.min(percentile(&mut lags_us, 90));
        }
        slowest_us / 2 > fastest_us
    };
    // Each standby needs at least half of `SAMPLES_MIN` rows.
    let max_period = STANDBYS_MAX.min(2 * rows.len() / SAMPLES_MIN);
    (2..=max_period).find(|period| has_clear_gap(*period))
}
