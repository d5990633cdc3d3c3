//! The checkers, and what they share.

pub(crate) mod causal;
pub(crate) mod chosen;
pub(crate) mod graph;
pub(crate) mod linearizable;
pub(crate) mod lists;
pub(crate) mod parts;
pub(crate) mod possible;
pub(crate) mod sequential;
pub(crate) mod sessions;
pub(crate) mod touching;
pub(crate) mod transactions;
