//! `replicascope lag`: turns rows of PostgreSQL's `pg_stat_replication` into the network settings of a scenario.
//!
//! Each row is one sample of a *standby* (a follower). Several samples of one standby are combined, and their *spread* gives the
//! jitter.

use replication::scenario::pg_stat_replication::{
    self, BYTES_MAX, EMPTY, SAMPLES_MIN, Standby, StandbyLag,
};
use serde_json::{Value as Json, json};
use text::file;
use text::time::duration;

use crate::arguments::LagArguments;
use crate::arguments::formats::ReportFormat;
use crate::output::{self, FAINT, TITLE, Text};
use crate::{Outcome, display_name, read_bytes, warn};

/// The version of what `--format json` prints.
const VERSION: u32 = 1;

pub fn lag(arguments: &LagArguments) -> Result<Outcome, String> {
    let bytes = read_bytes(&arguments.file, BYTES_MAX)?;
    let file = display_name(&arguments.file);
    let in_file = |why| format!("{file}: {why}");
    let input = decode(bytes).map_err(in_file)?;
    let (standbys, warnings) = pg_stat_replication::read_with_warnings(&input).map_err(in_file)?;
    warn(&file, warnings);
    let is_garbled = |standby: &&Standby| standby.name().contains(char::REPLACEMENT_CHARACTER);
    if let Some(standby) = standbys.iter().find(is_garbled) {
        let name = standby.name();
        output::print_warning(&format!(
            "{file}: the name {name} is not in UTF-8, so letters are lost"
        ));
    }
    let lags = standbys
        .iter()
        .map(|standby| (standby, standby.lag(arguments.rtt)));
    if arguments.output.format == ReportFormat::Json {
        // The JSON lists each row. The combined standbys are its `summary`, if any has several rows.
        let rows = pg_stat_replication::read(&input).map_err(in_file)?;
        let rows = Vec::from_iter(
            rows.iter()
                .map(|row| standby_json(row, row.lag(arguments.rtt))),
        );
        let mut document = json!({ "version": VERSION, "standbys": rows });
        if standbys.len() < rows.len() {
            document["summary"] = lags
                .map(|(standby, lag)| standby_json(standby, lag))
                .collect();
        }
        return Ok(Outcome::ok(crate::json_line(&document)));
    }
    let mut text = Text::default();
    for (standby, lag) in lags.clone() {
        text.styled(TITLE, &output::escape_line(standby.name()));
        match lag {
            Some(lag) => describe(&mut text, lag),
            None => writeln!(text, " has an empty lag. {EMPTY}."),
        }
    }
    let mut known = lags.filter_map(|(_, lag)| lag);
    if known.any(|lag| lag.spread.is_none()) {
        writeln!(
            text,
            "To measure jitter too, give at least {SAMPLES_MIN} different rows for each standby, as from psql's \\watch."
        );
    }
    Ok(Outcome::ok(text))
}

fn decode(bytes: Vec<u8>) -> Result<String, String> {
    if bytes.len() > BYTES_MAX {
        return Err(format!("the file is too long: at most {BYTES_MAX} bytes"));
    }
    // psql writes its own remarks in the encoding of the terminal.
    let printed = file::decode_output(bytes.into())
        .map_err(|why| why.message("the rows are plain text or CSV"))?;
    Ok(String::from_utf8_lossy(&printed).into_owned())
}

fn describe(text: &mut Text, lag: StandbyLag) {
    writeln!(text, " shows a write {} later", duration(lag.total_us));
    if let Some(spread) = lag.spread {
        let (min, max) = (duration(spread.min_us), duration(spread.max_us));
        let samples = spread.samples;
        writeln!(text, "  median of {samples} samples, from {min} to {max}");
    }
    for (stage, us) in lag.parts() {
        writeln!(text, "  {stage:15}  {}", duration(us));
    }
    match network(lag) {
        Ok(network) => writeln!(text, "  \"network\": {network}"),
        Err(why) => writeln!(text, "  {why}"),
    }
    if lag.spread.is_some_and(|spread| spread.has_spike()) {
        writeln!(
            text,
            "  This jitter does not cover the longest lag. To model it, add /network/lag_spikes."
        );
    }
    if let Some(assumption) = lag.assumption() {
        text.styled(FAINT, &format!("  {assumption}"));
        writeln!(text);
    }
}

/// The field `network` of a scenario.
fn network(lag: StandbyLag) -> Result<Json, String> {
    let field = |(pointer, value): (String, Json)| (pointer.replace("/network/", ""), value);
    Ok(lag.changes()?.into_iter().map(field).collect())
}

fn standby_json(standby: &Standby, lag: Option<StandbyLag>) -> Json {
    let mut entry = json!({
        "name": standby.name(),
        "lag": lag.map(|lag| json!({
            "whole_us": lag.total_us,
            "unsent_us": lag.unsent_us,
            "on_wire_us": lag.on_wire_us,
            "unapplied_us": lag.unapplied_us,
            "round_trip_us": lag.round_trip_us,
        })),
        "network": lag.and_then(|lag| network(lag).ok()),
    });
    if let Some(spread) = lag.and_then(|lag| lag.spread) {
        entry["spread"] =
            json!({ "samples": spread.samples, "min_us": spread.min_us, "max_us": spread.max_us });
    }
    entry
}
