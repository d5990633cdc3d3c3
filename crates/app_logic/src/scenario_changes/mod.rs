//! What helps the visitor to change a run.

pub mod commands;
pub mod lints;
pub mod one_click;
pub mod presets;
pub mod requests;
pub(crate) mod reshape;
