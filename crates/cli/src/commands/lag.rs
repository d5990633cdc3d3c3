//! Turns rows of `pg_stat_replication` into the lag of a scenario.

use replication::scenario::pg_stat_replication::{self, BYTES_MAX, EMPTY, Standby, StandbyLag};
use serde_json::{Value as Json, json};
use text::file::{self, Unreadable};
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
    let (standbys, warnings) = standbys_in(bytes).map_err(|why| format!("{file}: {why}"))?;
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
        let standbys: Vec<Json> = lags.map(|(it, lag)| in_json(it, lag)).collect();
        let all = json!({ "version": VERSION, "standbys": standbys });
        return Ok(Outcome::fine(crate::json(&all)));
    }
    let mut print = Text::default();
    for (standby, lag) in lags {
        print.styled(TITLE, &output::line(standby.name()));
        match lag {
            Some(lag) => describe(&mut print, lag),
            None => writeln!(print, " has an empty lag. {EMPTY}."),
        }
    }
    Ok(Outcome::fine(print))
}

fn standbys_in(bytes: Vec<u8>) -> Result<(Vec<Standby>, Vec<String>), String> {
    if bytes.len() > BYTES_MAX {
        return Err(format!("the file is too long: at most {BYTES_MAX} bytes"));
    }
    // psql writes its own remarks in the encoding of the terminal.
    let printed = file::printed(bytes.into())
        .map_err(|kind| Unreadable::Kind(kind).said("the rows are plain text or CSV"))?;
    pg_stat_replication::read_with_warnings(&String::from_utf8_lossy(&printed))
}

fn describe(print: &mut Text, lag: StandbyLag) {
    writeln!(print, " shows a write {} later", duration(lag.whole_us));
    for (place, us) in lag.places() {
        writeln!(print, "  {place:15}  {}", duration(us));
    }
    match network(lag) {
        Ok(network) => writeln!(print, "  \"network\": {network}"),
        Err(why) => writeln!(print, "  {why}"),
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
    json!({
        "name": standby.name(),
        "lag": lag.map(|lag| json!({
            "whole_us": lag.whole_us,
            "unsent_us": lag.unsent_us,
            "on_wire_us": lag.on_wire_us,
            "unapplied_us": lag.unapplied_us,
            "round_trip_us": lag.round_trip_us,
        })),
        "network": lag.and_then(|lag| network(lag).ok()),
    })
}
