//! The few lines that prove a violation, and their picture.

pub(crate) mod evidence;
pub(crate) mod minimize;
pub(crate) mod picture;
