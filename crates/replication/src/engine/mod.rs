//! The simulated world: replicas, clients, the network between them, and the queue that orders all events.

pub mod backups;
pub mod client;
pub mod queue;
pub mod quiescence;
pub mod world;

pub use crate::compat::engine::*;
