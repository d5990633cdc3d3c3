//! The simulated world: replicas, clients, the network between them, and the queue that orders all events.

#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub mod backups;
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub mod client;
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub mod queue;
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub mod quiescence;
pub mod world;

pub use crate::compat::engine::*;
