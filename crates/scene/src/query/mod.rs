//! Questions about a run at its cursor, such as who leads and who has a write.

pub mod indexes;
pub(crate) mod moment;
pub(crate) mod past;
pub(crate) mod replicas;
pub mod requests;
pub(crate) mod story;
