//! Messages: who sent them, how they travel, and what becomes of them.

pub(crate) mod index;
pub(crate) mod message;
pub(crate) mod refusals;
pub(crate) mod trip;
