//! What the page decides without a browser: what each control changes, how time runs, and which run is the current one.
//!
//! It has no side effects: a scenario, a run or a time goes in, and a changed scenario or plain data comes out. The
//! page draws the controls and passes on what visitors do with them.

#![forbid(unsafe_code)]

pub mod address;
pub mod commands;
pub mod doubts;
pub mod drafts;
#[cfg(test)]
mod each_promise;
pub mod editing;
pub mod edits;
pub mod exercise;
pub mod explore;
pub mod files;
pub mod fixes;
pub mod help;
pub mod host;
pub mod isolated;
pub mod judged;
pub mod knobs;
pub mod lamps;
pub mod limits;
pub mod marks;
pub mod offers;
pub mod often;
pub mod one_click;
pub mod outside;
pub mod plan;
pub mod playback;
pub mod playground;
pub mod presets;
#[cfg(test)]
mod read_in_time;
pub mod reel;
pub mod requests;
pub mod reshape;
pub mod runs;
#[cfg(test)]
mod shipped;
pub mod store;
#[cfg(test)]
mod stories;
pub mod stretch;
pub mod telling;
pub mod violations;
pub mod watched;
pub mod words;
