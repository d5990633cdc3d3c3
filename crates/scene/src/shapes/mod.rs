//! What every picture is made of: points, shapes, labels and the meaning of colours.

pub mod geometry;
pub mod glyphs;
pub mod label;
pub(crate) mod shape;
pub mod tone;
