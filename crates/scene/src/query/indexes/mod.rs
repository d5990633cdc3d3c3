//! Indexes of a run, which make the next picture cheap.

pub mod index;
pub(crate) mod trace_index;
