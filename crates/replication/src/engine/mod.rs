//! The simulated world: replicas, clients, the network between them, and the queue that orders all events.

#[doc(hidden)]
pub(crate) mod backups;
#[doc(hidden)]
pub mod client;
#[doc(hidden)]
pub(crate) mod queue;
#[doc(hidden)]
pub(crate) mod quiescence;
pub mod world;
