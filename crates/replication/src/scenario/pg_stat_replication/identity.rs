//! Tells which rows belong to one standby.
//!
//! Default names are equal, as `16/main` on Debian, and so are the addresses behind a proxy. But the view has one row for
//! each standby, so two rows in one round of `\watch` are two standbys.

use text::escape::quoted;

use super::Standby;
use super::spread::{SAMPLES_MIN, percentile};

/// PostgreSQL's default for `max_wal_senders`.
const STANDBYS_MAX: usize = 10;

/// What tells the rows of one standby from those of another.
#[derive(Clone, PartialEq)]
pub(super) struct StandbyIdentity {
    pub name: Option<String>,
    pub address_and_pid: [Option<String>; 2],
    /// Its index among the standbys whose other fields are equal.
    pub position: Option<usize>,
}

/// One row.
pub(super) struct Sample {
    pub identity: StandbyIdentity,
    pub round: usize,
    pub standby: Standby,
}

/// Gives different identities to the standbys that share one, if they have enough rows to be merged. Drops the rows of
/// incomplete rounds, since they could belong to any of these standbys.
pub(super) fn separate(samples: &mut Vec<Sample>, warnings: &mut Vec<String>) {
    let mut identities = Vec::new();
    for Sample { identity, .. } in &*samples {
        if identity.address_and_pid[1].is_none() && !identities.contains(identity) {
            identities.push(identity.clone());
        }
    }
    for identity in identities {
        let mut rows = Vec::from_iter(samples.iter_mut().filter(|row| row.identity == identity));
        if rows.len() < SAMPLES_MIN {
            continue;
        }
        let name = identity
            .name
            .as_ref()
            .map_or("walreceiver", |_| rows[0].standby.name())
            .to_owned();
        let has_address = identity.address_and_pid[0].is_some();
        let column = if has_address { "pid" } else { "client_addr" };
        let per_round = rows_per_round(&rows);
        let period = period_of(&rows).filter(|_| per_round.is_none_or(|count| count == 1));
        let Some(count) = period.or(per_round) else {
            if !has_address {
                warnings.push(format!("all rows of {} count as one standby. If several have that name, add {column} to the query", quoted(&name)));
            }
            continue;
        };
        let mut left_out = 0;
        for round in rows.chunk_by_mut(|one, next| period.is_some() || one.round == next.round) {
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

/// How many rows most rounds have. `None` if the text does not show its rounds.
fn rows_per_round(rows: &[&mut Sample]) -> Option<usize> {
    let rounds = rows.chunk_by(|one, next| one.round == next.round);
    let sizes = Vec::from_iter(rounds.map(<[_]>::len));
    let frequency = |size: &usize| sizes.iter().filter(|other| *other == size).count();
    (1..=STANDBYS_MAX.max(sizes.len()))
        .max_by_key(frequency)
        .filter(|size| frequency(size) > 1)
}

/// Without rounds: the number of standbys whose rows take turns, if one of them is clearly slower than another.
fn period_of(rows: &[&mut Sample]) -> Option<usize> {
    let gap = |period: usize| {
        let (mut slowest_us, mut fastest_us) = (0, u64::MAX);
        for first in 0..period {
            let own = rows[first..].iter().step_by(period);
            let mut lags_us =
                Vec::from_iter(own.map(|row| row.standby.lags_us.unwrap_or_default()[2]));
            slowest_us = slowest_us.max(percentile(&mut lags_us, 10));
            fastest_us = fastest_us.min(percentile(&mut lags_us, 90));
        }
        slowest_us / 2 > fastest_us
    };
    (2..=STANDBYS_MAX.min(2 * rows.len() / SAMPLES_MIN)).find(|period| gap(*period))
}
