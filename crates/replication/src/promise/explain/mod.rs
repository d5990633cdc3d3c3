//! Explains a violation: the records that prove it, its cause, and its sentence.

pub(crate) mod answer;
pub(crate) mod cause;
#[doc(hidden)]
pub mod custody;
pub(crate) mod diagnosis;
pub(crate) mod evidence;
mod guard;
pub(crate) mod holdings;
mod obstacle;
#[doc(hidden)]
pub mod words;
