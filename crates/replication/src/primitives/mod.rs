//! The foundation of all other modules: names and numbers, time, random draws, and delays.

mod chacha;
pub mod delay;
mod estimate;
pub mod ids;
pub(crate) mod in_place;
pub mod jitter;
pub(crate) mod lookahead;
pub mod names;
#[cfg_attr(not(feature = "internals"), doc(hidden))]
pub mod ordered;
pub(crate) mod promise_id;
pub mod rng;
pub(crate) mod shared;
pub mod time;

pub use crate::compat::primitives::*;
