//! Exports each replica's and client's events with vector clocks, for the ShiViz visualiser.
//!
//! ShiViz reads the first line as the regular expression for an event, and the second as the one that separates runs.
//! The second is empty here, because there is only one run.

use replication::primitives::ids::Place;
use replication::run::Run;
use replication::scenario::Names;
use run_index::VectorClocks;
use serde_json::json;

use crate::row::Row;
use crate::rows::rows;

/// The regular expression with which ShiViz reads an event. Names have no tabs: see [`text::escape::line`].
const EVENT: &str = r"^(?<host>[^\t]*)\t(?<clock>{.*})\t(?<ms>[^\t]*)\t(?<event>.*)$";

/// The two lines that ShiViz expects first, then a line for each event.
pub(crate) fn shiviz(run: &dyn Run) -> String {
    let names = &run.scenario().names;
    let hosts = host_names(names);
    let json_hosts: Vec<String> = hosts.iter().map(|host| json!(host).to_string()).collect();
    let mut clocks = VectorClocks::new(hosts.len());
    let mut text = format!("{EVENT}\n\n");
    for (record, row) in run.records().iter().zip(rows(run)) {
        // The index in `hosts` of the replica or client where it happens. A record without one, such as a lost message, gets no
        // line.
        let host = row.place.map(|place| match place {
            Place::Node(node) => usize::from(node.0),
            Place::Client(client) => names.nodes.len() + usize::from(client.0),
        });
        let clock = clocks.add(record, host);
        let Some(host) = host else { continue };
        text += &format!("{}\t", hosts[host]);
        // The clock is a JSON object such as `{"Alice":2}`. It is never empty, since it counts this event.
        let nonzero = json_hosts
            .iter()
            .zip(clock)
            .filter(|(_, count)| **count > 0);
        for (index, (host, count)) in nonzero.enumerate() {
            text.push(if index == 0 { '{' } else { ',' });
            text += &format!("{host}:{count}");
        }
        text += &format!(
            "}}\t{}\t{}\n",
            row.ms,
            text::escape::line(&describe_row(&row))
        );
    }
    text
}

/// The names of all replicas and then of all clients. ShiViz needs different names, so a repeated one gets a number.
fn host_names(names: &Names) -> Vec<String> {
    let mut hosts: Vec<String> = Vec::new();
    for name in names.nodes.iter().chain(&names.clients) {
        let name = text::escape::line(name).into_owned();
        let numbered = (2..).map(|number| format!("{name} ({number})"));
        let mut candidates = std::iter::once(name.clone()).chain(numbered);
        hosts.extend(candidates.find(|name| !hosts.contains(name)));
    }
    hosts
}

/// What happened, in a sentence. If the row has none, the record's kind and its most important cells.
fn describe_row(row: &Row) -> String {
    if let Some(sentence) = row.says.as_str() {
        return sentence.to_owned();
    }
    const SUMMARY_COLUMNS: [&str; 7] = ["message", "from", "to", "key", "write", "value", "result"];
    let cells = row
        .cells()
        .filter(|(name, _)| SUMMARY_COLUMNS.contains(name));
    let cells = cells.filter(|(_, cell)| !cell.is_null());
    let details: Vec<String> = cells
        .map(|(name, cell)| match cell.as_str() {
            Some(text) => format!("{name} {text}"),
            None => format!("{name} {cell}"),
        })
        .collect();
    let kind = row.kind.as_str().unwrap_or_default();
    if details.is_empty() {
        kind.to_owned()
    } else {
        format!("{kind}: {}", details.join(", "))
    }
}
