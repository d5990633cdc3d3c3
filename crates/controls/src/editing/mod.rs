//! What helps the visitor to change a run.

pub mod anchor;
pub mod best_fix;
