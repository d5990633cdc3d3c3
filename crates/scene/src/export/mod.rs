//! Exports pictures of a run as SVG text, still or animated.
//!
//! A [`still::Still`] is a run that is paused for a picture. [`shots`] chooses the moments, [`frames`] draws each with a title and
//! a caption, and [`svg`](mod@svg) writes the markup.

pub mod film;
pub mod frames;
pub mod pair;
pub mod shots;
pub mod still;
pub mod svg;
pub mod wrap;
