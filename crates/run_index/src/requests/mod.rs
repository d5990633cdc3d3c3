//! The clients' requests: when they start and end, and how far each has come.

pub(crate) mod ack_quorum;
pub(crate) mod handovers;
pub(crate) mod index;
pub(crate) mod progress;
