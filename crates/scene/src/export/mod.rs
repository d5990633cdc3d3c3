//! The scene as SVG text, still or moving.

pub mod film;
pub mod still;
pub mod svg;
