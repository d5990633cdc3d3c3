//! Presents surveys as a scoreboard, sentences, a table and charts.
//!
//! A *survey* ([`replication::survey::Survey`]) has the statistics of many runs of one scenario under different seeds. A *design* is
//! one of the scenarios that are compared.

mod against;
mod caveats;
mod cells;
mod charts;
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

pub use against::against;
pub use caveats::{assumptions, warnings};
pub use cells::{Cell, share};
pub use charts::{CurvePaths, DesignChart, IntervalBar, Plot, Reading, charts};
pub use designs::{DESIGNS, designs, reads_go_to};
pub use scale::Tick;
pub use scoreboard::{SCORES, Score, ScoreRow, Scoreboard, scoreboard};
pub use summary::sentences;
pub use table::{RowGroup, SurveyRow, shows_failures, table};
pub use unsure::{mark_unsure, unsure_in};

/// The note beside a latency or an outage whose preset has not been compared with measurements of a real server.
pub const UNCHECKED: &str = msg!("not checked against a real server");
