//! Exports a simulation run as text for other programs: JSON Lines, CSV, Jepsen histories, ShiViz, or a readable log.
//!
//! There is no I/O here: a run goes in, and text comes out. `docs/exports.md` describes each format for its users.
//!
//! To read the code, begin with [`row`], which lists the columns of a row. Then read [`rows`], which fills a row from
//! each kind of trace record. `trace`, `csv` and `shiviz` write these rows. `edn` writes the clients' operations. `log` is
//! for people.

#![forbid(unsafe_code)]

mod csv;
mod edn;
pub mod kinds;
mod log;
pub mod row;
pub mod rows;
mod shiviz;
mod trace;

pub use log::{LOG_LINES_MAX, TextLog, log};
use replication::history::{History, history};
use replication::primitives::ids::KeyId;
use replication::run::Run;
use replication::scenario::Names;

/// A text format for a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// All records, as JSON Lines.
    Trace,
    /// All records, as a table for a spreadsheet.
    Csv,
    /// What clients did and saw, as `replicascope history` reads it.
    History,
    /// What clients did and saw, as Jepsen writes it.
    Edn,
    /// What each replica and client did, with vector clocks, as ShiViz reads it.
    Shiviz,
}

impl Format {
    /// All formats.
    pub const ALL: [Format; 5] = [
        Format::Trace,
        Format::Csv,
        Format::History,
        Format::Edn,
        Format::Shiviz,
    ];

    /// The format's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Format::Trace => "trace",
            Format::Csv => "csv",
            Format::History => "history",
            Format::Edn => "edn",
            Format::Shiviz => "shiviz",
        }
    }

    /// The file extension, without a dot.
    pub fn extension(self) -> &'static str {
        match self {
            Format::Trace | Format::History => "jsonl",
            Format::Csv => "csv",
            Format::Edn => "edn",
            Format::Shiviz => "log",
        }
    }

    /// The format of this name.
    pub fn from_name(name: &str) -> Option<Format> {
        Format::ALL.into_iter().find(|format| format.name() == name)
    }
}

/// A run as text, and what the text leaves out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Export {
    /// The text.
    pub text: String,
    /// The keys that a history can't include, because they are not registers.
    pub left_out: Vec<KeyId>,
}

impl Export {
    /// Returns a warning for each key that is left out.
    pub fn warnings(&self, names: &Names) -> Vec<String> {
        let warning = |key: &KeyId| {
            format!(
                "{:?} is left out: a history can't tell of values that stand side by side, nor of one write that made several",
                names.key(*key)
            )
        };
        self.left_out.iter().map(warning).collect()
    }
}

/// Writes all records that a run has so far. The run's limit of records also limits the length of the text.
pub fn export(run: &dyn Run, format: Format) -> Export {
    let (scenario, records) = (run.scenario(), run.records());
    let complete = |text| (text, Vec::new());
    let from_history = |history: History| (history.text, history.left_out);
    let (text, left_out) = match format {
        Format::Trace => complete(trace::trace(run)),
        Format::Csv => complete(csv::csv(run)),
        Format::History => from_history(history(scenario, records)),
        Format::Edn => from_history(edn::edn(scenario, records)),
        Format::Shiviz => complete(shiviz::shiviz(run)),
    };
    Export { text, left_out }
}
