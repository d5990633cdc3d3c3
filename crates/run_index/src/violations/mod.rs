//! Violations of promises (consistency guarantees): which ones are relevant to a run, and who is involved in them.

pub(crate) mod participants;
pub(crate) mod reads;
pub(crate) mod relevance;
