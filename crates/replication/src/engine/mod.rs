//! The simulated world: replicas, clients, the network between them, and the queue that orders all events.

#[doc(hidden)]
pub mod backups;
#[doc(hidden)]
pub mod client;
#[doc(hidden)]
pub mod queue;
#[doc(hidden)]
pub mod quiescence;
pub mod world;
