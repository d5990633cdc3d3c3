//! Requests: when they start and end, and how far each has come.

pub(crate) mod clocks;
pub(crate) mod exchange;
pub(crate) mod handovers;
pub(crate) mod index;
pub(crate) mod waits;
