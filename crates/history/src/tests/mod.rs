//! Tests of the whole judge, and what all tests share.

pub(crate) mod definitions;
pub(crate) mod large;
pub(crate) mod orders;
pub(crate) mod proofs;
