//! Explains a violation: the records that prove it, its cause, and its sentence.

pub(crate) mod answer;
pub(crate) mod cause;
pub(crate) mod diagnosis;
pub(crate) mod evidence;
mod guard;
mod obstacle;
#[doc(hidden)]
pub mod words;
