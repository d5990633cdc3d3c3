//! What the page decides without a browser: what each control changes, and which run is the current one.
//!
//! It has no side effects: a scenario, a run or a time goes in, and a changed scenario or plain data comes out. The
//! page draws the controls and passes on what visitors do with them.

#![forbid(unsafe_code)]

pub mod edit;
pub mod fix_list;
pub mod history_report;
pub mod knobs;
pub mod links;
pub mod puzzles;
pub mod scenario_changes;
pub mod searches;
pub mod settings_tab;
pub mod slider_map;
pub mod storage;
pub mod store;
pub mod survey;
#[cfg(test)]
mod tests;
pub mod texts;
pub mod worker_api;
pub mod writing;
