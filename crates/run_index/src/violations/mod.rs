//! The violations of a run: which ones it is about, and who takes part in them.

pub(crate) mod focus;
pub(crate) mod harm;
pub(crate) mod subjects;
