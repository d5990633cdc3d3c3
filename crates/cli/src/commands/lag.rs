//! Turns rows of `pg_stat_replication` into the lag of a scenario.

use replication::scenario::pg_stat_replication::{
    self, BYTES_MAX, EMPTY, SAMPLES_MIN, Standby, StandbyLag,
};
use serde_json::{Value as Json, json};
use text::file;
use text::time::duration;

use crate::arguments::LagArguments;
use crate::arguments::formats::ReportFormat;
use crate::output::{self, FAINT, TITLE, Text};
use crate::{Outcome, bytes_of, shown, warn_of};

/// The version of what `--format json` prints.
const VERSION: u32 = 1;

pub fn lag(arguments: &LagArguments) -> Result<Outcome, String> {
    let bytes = bytes_of(&arguments.file, BYTES_MAX)?;
    let file = shown(&arguments.file);
    let in_file = |why| format!("{file}: {why}");
    let text = decode(bytes).map_err(in_file)?;
    let (standbys, warnings) = pg_stat_replication::read_with_warnings(&text).map_err(in_file)?;
    warn_of(&file, warnings);
    let is_garbled = |it: &&Standby| it.name().contains(char::REPLACEMENT_CHARACTER);
    if let Some(standby) = standbys.iter().find(is_garbled) {
        let name = standby.name();
        output::complain(&format!(
            "{file}: the name {name} is not in UTF-8, so letters are lost"
        ));
    }
    let lags = standbys.iter().map(|it| (it, it.lag(arguments.rtt)));
    if arguments.output.format == ReportFormat::Json {
        let rows = pg_stat_replication::read(&text).map_err(in_file)?;
        let rows = Vec::from_iter(rows.iter().map(|row| in_json(row, row.lag(arguments.rtt))));
        let mut all = json!({ "version": VERSION, "standbys": rows });
        if standbys.len() < rows.len() {
            all["summary"] = lags.map(|(standby, lag)| in_json(standby, lag)).collect();
        }
        return Ok(Outcome::fine(crate::json(&all)));
    }
    let mut print = Text::default();
    for (standby, lag) in lags.clone() {
        print.styled(TITLE, &output::line(standby.name()));
        match lag {
            Some(lag) => describe(&mut print, lag),
            None => writeln!(print, " has an empty lag. {EMPTY}."),
        }
    }
    if lags
        .filter_map(|(_, lag)| lag)
        .any(|lag| lag.spread.is_none())
    {
        writeln!(
            print,
            "To measure jitter too, give at least {SAMPLES_MIN} different rows for each standby, as from psql's \\watch."
        );
    }
    Ok(Outcome::fine(print))
}

fn decode(bytes: Vec<u8>) -> Result<String, String> {
    if bytes.len() > BYTES_MAX {
        return Err(format!("the file is too long: at most {BYTES_MAX} bytes"));
    }
    // psql writes its own remarks in the encoding of the terminal.
    let printed =
        file::printed(bytes.into()).map_err(|why| why.said("the rows are plain text or CSV"))?;
    Ok(String::from_utf8_lossy(&printed).into_owned())
}

fn describe(print: &mut Text, lag: StandbyLag) {
    writeln!(print, " shows a write {} later", duration(lag.whole_us));
    if let Some(spread) = lag.spread {
        let (samples, min, max) = (
            spread.samples,
            duration(spread.min_us),
            duration(spread.max_us),
        );
        writeln!(print, "  median of {samples} samples, from {min} to {max}");
    }
    for (place, us) in lag.places() {
        writeln!(print, "  {place:15}  {}", duration(us));
    }
    match network(lag) {
        Ok(network) => writeln!(print, "  \"network\": {network}"),
        Err(why) => writeln!(print, "  {why}"),
    }
    if lag.spread.is_some_and(|spread| spread.has_spike()) {
        writeln!(
            print,
            "  This jitter does not cover the longest lag. To model it, add /network/lag_spikes."
        );
    }
    if let Some(assumption) = lag.assumption() {
        print.styled(FAINT, &format!("  {assumption}"));
        writeln!(print);
    }
}

/// The field `network` of a scenario.
fn network(lag: StandbyLag) -> Result<Json, String> {
    let field = |(pointer, value): (String, Json)| (pointer.replace("/network/", ""), value);
    Ok(lag.changes()?.into_iter().map(field).collect())
}

fn in_json(standby: &Standby, lag: Option<StandbyLag>) -> Json {
    let mut entry = json!({
        "name": standby.name(),
        "lag": lag.map(|lag| json!({
            "whole_us": lag.whole_us,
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
