//! Builds changes of a scenario: script entries for faults and requests, presets of real systems, and changes of structure.

pub mod commands;
pub mod lints;
pub mod one_click;
pub mod presets;
pub mod requests;
pub(crate) mod reshape;
