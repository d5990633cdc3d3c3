//! Questions about a run at its cursor, such as who leads and who has a write.

pub(crate) mod beats;
pub(crate) mod behind;
pub mod clocks;
pub(crate) mod copies;
pub(crate) mod discards;
pub(crate) mod exchange;
pub(crate) mod focus;
pub(crate) mod handovers;
pub(crate) mod harm;
pub mod index;
pub(crate) mod leaders;
pub(crate) mod moment;
pub(crate) mod past;
pub(crate) mod role_names;
pub(crate) mod round;
pub(crate) mod trace_index;
pub mod trip;
pub(crate) mod truth;
pub(crate) mod unshown;
pub(crate) mod values;
pub(crate) mod vectors;
pub(crate) mod waits;
