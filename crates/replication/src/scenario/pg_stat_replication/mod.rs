//! Parses pasted rows of PostgreSQL's `pg_stat_replication`, and splits each standby's lag into unsent, on the wire and unapplied.
//!
//! PostgreSQL measures each lag at the primary, so each includes the way back. With the round trip time RTT:
//!
//! | | |
//! |---|---|
//! | the lag | `replay_lag` − RTT / 2 |
//! | unsent | `write_lag` − RTT |
//! | on the wire | RTT / 2 |
//! | unapplied | `replay_lag` − `flush_lag` |
//!
//! ```
//! use replication::scenario::pg_stat_replication;
//!
//! let standbys = pg_stat_replication::read("b | 00:00:00.25 | 00:00:00.25 | 00:00:00.55")?;
//! let lag = standbys[0].lag(Some(200_000)).expect("the row has lags");
//! assert_eq!([lag.unsent_us, lag.on_wire_us, lag.unapplied_us], [50_000, 100_000, 300_000]);
//! # Ok::<(), String>(())
//! ```

mod identity;
mod interval;
mod rows;
mod spread;
#[cfg(test)]
mod tests;

use serde_json::{Value as Json, json};
use text::time::duration;
use text::{msg, tr};

use super::fields;
use identity::{Sample, StandbyIdentity};
#[doc(hidden)]
pub use spread::{LagSpread, SAMPLES_MIN};

/// A query whose answer [`read`] takes.
pub const QUERY: &str = "SELECT application_name, client_addr, write_lag, flush_lag, replay_lag FROM pg_stat_replication";

/// The longest pasted text that is accepted.
pub const BYTES_MAX: usize = 100_000;

/// The explanation for a row whose lag columns are empty.
#[doc(hidden)]
pub const EMPTY: &str =
    msg!("PostgreSQL shows a lag only while there are writes, and only to members of pg_monitor");

/// If the caller gives no round trip time, it is assumed to be no longer than this. The rest of a longer `write_lag` then counts
/// as unsent: a backlog at the primary, which a crash loses.
const ASSUMED_ROUND_TRIP_US_MAX: u64 = 300_000;

/// The longest lag that a scenario can have.
const LAG_US_MAX: u64 = *super::limits::LAG_MS.end() as u64 * 1000;

/// The lag columns, in the order of the view.
const LAG_COLUMNS: [&str; 3] = ["write_lag", "flush_lag", "replay_lag"];

/// One row, or the median of many.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Standby {
    name: String,
    /// The values of [`LAG_COLUMNS`]. `None` if one of them is empty.
    lags_us: Option<[u64; 3]>,
    /// The measurements that `lags_us` is the median of. Empty for a single row.
    samples_us: Vec<[u64; 3]>,
}

/// The lag of one standby.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StandbyLag {
    /// The total lag: how much later the standby shows a write.
    pub total_us: u64,
    /// The part at the primary.
    pub unsent_us: u64,
    /// The part on the way.
    pub on_wire_us: u64,
    /// The part at the standby.
    pub unapplied_us: u64,
    /// The round trip time that these follow from.
    pub round_trip_us: u64,
    /// The round trip time that the caller gave, if any. `round_trip_us` is capped at `write_lag`, so it may be shorter.
    given_round_trip_us: Option<u64>,
    /// How the lag varies, if there are enough measurements.
    #[doc(hidden)]
    pub spread: Option<LagSpread>,
}

/// Reads what psql or another client shows: a table, expanded records, CSV, tabs or JSON, with or without a header.
/// psql may speak any language. Each round of `\watch` gives its rows again. A spreadsheet's row of totals is left out.
///
/// # Errors
/// If the text is too long, is no such table, or has no row with all three lags. The sentence says what is needed.
pub fn read(pasted: &str) -> Result<Vec<Standby>, String> {
    let rows = read_rows(pasted, &mut Vec::new())?;
    Ok(rows.into_iter().map(|sample| sample.standby).collect())
}

/// Like [`read`], with a warning for each row that is left out, and if the lags may be bytes or names are ambiguous. If a
/// standby has at least [`SAMPLES_MIN`] rows, their median replaces them.
///
/// # Errors
/// As [`read`].
#[doc(hidden)]
pub fn read_with_warnings(pasted: &str) -> Result<(Vec<Standby>, Vec<String>), String> {
    let mut warnings = Vec::new();
    let mut rows = read_rows(pasted, &mut warnings)?;
    identity::split_shared_identities(&mut rows, &mut warnings);
    Ok((identity::merge_by_standby(&rows), warnings))
}

fn read_rows(pasted: &str, warnings: &mut Vec<String>) -> Result<Vec<Sample>, String> {
    if pasted.len() > BYTES_MAX {
        return Err(format!("the text is too long: at most {BYTES_MAX} bytes"));
    }
    let rows = rows::parse(&text::file::normalize(pasted))?;
    let (mut samples, mut unit_warning) = (Vec::new(), None);
    let mut round = 0;
    for (row, number) in rows.iter().zip(1..) {
        // A round is one repetition of the query by `\watch`.
        if row.starts_round {
            round += 1;
        }
        // The first row has nothing above it to sum up.
        if number > 1
            && let Some(label) = row.summary_label()
        {
            let label = text::escape::quoted(label);
            warnings.push(format!("row {number} is left out, because {label} names a summary of other rows. If it is a standby, rename it"));
        } else {
            let (identity, standby) = Standby::from_row(row, number)?;
            samples.push(Sample {
                identity,
                round,
                standby,
            });
            unit_warning = unit_warning.or_else(|| bytes_warning(row, number));
        }
    }
    warnings.extend(unit_warning);
    if samples.is_empty() {
        return Err(format!("there is no row. Run this on the primary: {QUERY}"));
    }
    if samples
        .iter()
        .all(|sample| sample.standby.lags_us.is_none())
    {
        return Err(format!("each row has an empty lag. {EMPTY}"));
    }
    Ok(samples)
}

/// Warns if a lag looks like a byte count. Many monitoring queries give results of `pg_wal_lsn_diff` the names of the lag columns.
fn bytes_warning(row: &rows::StandbyRow, number: usize) -> Option<String> {
    let mut cells = LAG_COLUMNS
        .into_iter()
        .filter_map(|column| Some((column, row.cell(column)?)));
    let (column, cell) = cells.find(|(_, cell)| interval::may_be_a_count(cell))?;
    Some(format!(
        "row {number}, {column}: is {} a number of bytes, as from pg_wal_lsn_diff? It is read as {}. \
         Bytes don't tell a lag in time. To get the times, run: {QUERY}",
        text::phrase::shorten(cell, 40),
        duration(interval::parse_us(cell)?)
    ))
}

impl Standby {
    fn from_row(row: &rows::StandbyRow, number: usize) -> Result<(StandbyIdentity, Self), String> {
        let mut lags_us = Some([0; 3]);
        for (index, column) in LAG_COLUMNS.into_iter().enumerate() {
            let cell = row.cell(column);
            let cell =
                cell.ok_or_else(|| format!("row {number} has no column {column}. Run: {QUERY}"))?;
            if rows::is_null(cell) {
                lags_us = None;
                continue;
            }
            let us = interval::parse_us(cell).ok_or_else(|| {
                let cell = text::escape::quoted(&text::phrase::shorten(cell, 40));
                format!("row {number}, {column}: {cell} is not allowed: an interval, such as 00:00:00.000512")
            })?;
            lags_us.iter_mut().for_each(|lags_us| lags_us[index] = us);
        }
        // Beside a decimal point, a comma may mark thousands.
        let lags = String::from_iter(LAG_COLUMNS.iter().filter_map(|column| row.cell(column)));
        if lags.contains('.') && lags.contains(',') {
            return Err(format!(
                "row {number} has lags with a point and with a comma. Write a point before the decimals, and nothing after the thousands"
            ));
        }
        // Standbys that were not given a name are all called "walreceiver".
        let names = ["application_name", "client_addr"].map(|column| row.cell(column));
        let name = names
            .into_iter()
            .flatten()
            .find(|name| !rows::is_null(name) && *name != "walreceiver");
        let non_null = |column| row.cell(column).filter(|cell| !rows::is_null(cell));
        let identity = StandbyIdentity {
            name: name.map(str::to_owned),
            address: non_null("client_addr").map(str::to_owned),
            pid: non_null("pid").map(str::to_owned),
            position: None,
        };
        let name = name.map_or_else(
            || format!("standby {number}"),
            |name| text::phrase::shorten(name, 63),
        );
        let standby = Self {
            name,
            lags_us,
            samples_us: Vec::new(),
        };
        Ok((identity, standby))
    }

    /// Returns the `application_name`, or else the address or the row's number. This is the user's text.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Returns the lag, unless the row has none. The view does not show the round trip time, but `ping` does.
    pub fn lag(&self, given_round_trip_us: Option<u64>) -> Option<StandbyLag> {
        let [write_us, flush_us, replay_us] = self.lags_us?;
        let round_trip_us = write_us.min(given_round_trip_us.unwrap_or(ASSUMED_ROUND_TRIP_US_MAX));
        // The three are sampled at different moments, so a later step can seem to be the quicker one.
        let whole_us = |[write_us, _, replay_us]: [u64; 3]| {
            replay_us.max(write_us) - round_trip_us.min(write_us) / 2
        };
        Some(StandbyLag {
            total_us: whole_us([write_us, flush_us, replay_us]),
            unsent_us: write_us - round_trip_us,
            on_wire_us: round_trip_us / 2,
            unapplied_us: replay_us.saturating_sub(flush_us),
            round_trip_us,
            given_round_trip_us,
            spread: LagSpread::from_samples(
                self.samples_us.iter().copied().map(whole_us).collect(),
            ),
        })
    }
}

impl StandbyLag {
    /// Returns the three parts of the lag, each with its label.
    pub fn parts(&self) -> [(&'static str, u64); 3] {
        [
            (tr!("not sent yet"), self.unsent_us),
            (tr!("on the wire"), self.on_wire_us),
            (tr!("not applied yet"), self.unapplied_us),
        ]
    }

    /// A sentence about the round trip time, if it is not the one that was given.
    pub fn assumption(&self) -> Option<String> {
        let round_trip = duration(self.round_trip_us);
        match self.given_round_trip_us {
            None => Some(tr!(
                "This assumes a round trip of {round_trip}. If yours is shorter, more is unsent, and a crash loses that."
            )),
            Some(given_us) if given_us > self.round_trip_us => Some(tr!(
                "The round trip can’t be longer than write_lag, so it counts as {round_trip}."
            )),
            Some(_) => None,
        }
    }

    /// The settings that give a scenario this lag: JSON pointers into `/network`, and their values.
    ///
    /// # Errors
    /// If the lag is longer than a scenario allows.
    pub fn changes(&self) -> Result<Vec<(String, Json)>, String> {
        if self.total_us > LAG_US_MAX {
            return Err(tr!(
                "A scenario can have a lag of at most {}.",
                duration(LAG_US_MAX)
            ));
        }
        let ms = |us: u64| json!(us as f64 / 1000.0);
        // One share has to be above 0.
        let split = if self.parts().iter().all(|(_, us)| *us == 0) {
            json!({ "on_wire": 1 })
        } else {
            json!({
                "unsent": ms(self.unsent_us), "on_wire": ms(self.on_wire_us), "unapplied": ms(self.unapplied_us.min(LAG_US_MAX))
            })
        };
        let mut changes = vec![
            (
                fields::REPLICATION_LAG_MS.pointer.to_owned(),
                ms(self.total_us),
            ),
            (fields::LAG_SPLIT.pointer.to_owned(), split),
            (fields::PEER_MS.pointer.to_owned(), ms(self.on_wire_us)),
        ];
        changes.extend(
            self.spread
                .map(|spread| (fields::JITTER.pointer.to_owned(), json!(spread.jitter()))),
        );
        Ok(changes)
    }
}

/// Reads a round trip time in milliseconds, as `ping` shows it, into microseconds.
///
/// # Errors
/// If it is no such number. The text says what is allowed.
#[doc(hidden)]
pub fn round_trip_us(ms: &str) -> Result<u64, &'static str> {
    let ms = ms.trim().trim_end_matches("ms").trim_end();
    let us = interval::parse_scaled(ms, 1000).filter(|us| *us <= LAG_US_MAX);
    us.ok_or("0 to 60000 ms, decimals")
}
