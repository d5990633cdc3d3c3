//! Turns the shapes of the crate `scene` into SVG elements and canvas pixels.
//!
//! - [`render_shapes`] renders static shapes with Yew.
//! - [`chips`] animates the messages of a hand-written scenario or the playground's single payment, outside Yew's virtual DOM.
//! - [`traffic`] animates live traffic (the playground's continuous workload), also outside the virtual DOM.
//! - [`worker_canvas`] is where both of them let a worker draw during playback.
//! - [`picture`] exports what is shown as standalone SVG.

pub mod chips;
pub mod picture;
mod shape;
pub mod traffic;
pub mod worker_canvas;

pub use playback::paint_plan::svg_number;
pub use shape::render_shapes;

const SVG_NAMESPACE: &str = "http://www.w3.org/2000/svg";
