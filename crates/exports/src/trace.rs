//! Exports a run's trace as JSON Lines.

use replication::run::Run;
use replication::trace::fingerprint;
use serde_json::json;

use crate::rows::rows;

/// The version of the format. It changes if a field is removed or gets another meaning.
const VERSION: u32 = 1;

/// A line that names the format and the run, then a line for each record.
pub(crate) fn trace(run: &dyn Run) -> String {
    let first = json!({
        "replicascope": "trace",
        "version": VERSION,
        "title": run.scenario().title,
        "seed": run.seed(),
        "fingerprint": fingerprint(run.records()),
    });
    let mut text = format!("{first}\n");
    for row in rows(run) {
        // A row is a JSON object of its cells that are not null, in the order of the columns. There is always at least one.
        let cells = row.cells().filter(|(_, cell)| !cell.is_null());
        for (index, (name, cell)) in cells.enumerate() {
            text.push(if index == 0 { '{' } else { ',' });
            text += &format!("\"{name}\":{cell}");
        }
        text += "}\n";
    }
    text
}
