//! The web app's state and logic, without browser APIs: what each control changes, and which run is open.
//!
//! Nothing here has side effects: a scenario, a run or a time goes in, and a changed scenario or plain data comes out.
//! The crate `web` draws the controls, and passes on what users do with them.

#![forbid(unsafe_code)]

mod bidi;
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
