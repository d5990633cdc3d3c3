//! How far operations and their messages have come.

pub mod clocks;
pub(crate) mod exchange;
pub(crate) mod handovers;
pub(crate) mod refusals;
pub mod trip;
pub(crate) mod waits;
