//! The scene as SVG text, still or moving.

pub mod film;
pub mod frames;
pub mod pair;
pub mod shots;
pub mod still;
pub mod svg;
pub mod wrap;
