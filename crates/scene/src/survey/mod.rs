//! Presents surveys as a scoreboard, sentences, a table and charts.
//!
//! A *survey* ([`replication::survey::Survey`]) has the statistics of many runs of one scenario under different seeds. A *design* is
//! one of the scenarios that are compared.

mod caveats;
mod cells;
mod charts;
mod comparison;
mod designs;
pub mod figures;
mod scale;
mod scoreboard;
mod summary;
mod table;
#[cfg(test)]
mod tests;
mod unsure;

use text::msg;

pub use caveats::{assumptions, warnings};
pub use cells::{Cell, share_cell};
pub use charts::{CurvePaths, DesignChart, IntervalBar, Plot, Reading, charts};
pub use comparison::compare_surveys;
pub use designs::{DESIGNS, describe_read_target, design_rows};
pub use scale::Tick;
pub use scoreboard::{SCORE_TITLES, Score, ScoreRow, Scoreboard, scoreboard};
pub use summary::summarize;
pub use table::{RowGroup, SurveyRow, shows_failures, table};
pub use unsure::{mark_unsure, unsure_promises};

/// The note beside a latency or an outage whose preset has not been compared with measurements of a real server.
pub const UNCHECKED: &str = msg!("not checked against a real server");
