//! The foundation of all other modules: identifiers, time, random numbers, delay distributions and small collections.

mod chacha;
pub mod delay;
mod estimate;
pub mod ids;
pub(crate) mod in_place;
pub mod jitter;
pub(crate) mod lookahead;
pub mod names;
#[doc(hidden)]
pub mod ordered;
pub(crate) mod promise;
pub(crate) mod rng;
pub(crate) mod shared;
pub mod time;
