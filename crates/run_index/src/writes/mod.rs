//! The values of writes, where they are stored, and which are acknowledged.

pub(crate) mod acks;
pub(crate) mod index;
