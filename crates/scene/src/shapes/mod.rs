//! What every picture is made of: geometry, symbols, labels, shapes, and colours that are named by their meaning.

pub mod geometry;
pub mod glyphs;
pub mod label;
pub(crate) mod shape;
pub mod tone;
