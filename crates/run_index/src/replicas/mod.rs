//! What the replicas have at the cursor, and who leads.

mod agreement;
pub(crate) mod behind;
pub(crate) mod contents;
pub(crate) mod copies;
pub(crate) mod failover;
pub(crate) mod freshness;
pub(crate) mod health;
pub(crate) mod leaders;
pub(crate) mod leadership;
pub(crate) mod unshown;
pub(crate) mod vectors;
