//! The space-time diagram: a horizontal lane for each client and node, time to the right, and an arrow for each message.
//!
//! A [`DiagramView`] says which part of a run is drawn. `contents` collects what happens in it, `layout` gives lanes and times
//! their positions, and `draw` makes the shapes and places the labels. Everything that can be pointed at is a [`PointerTarget`].
//! [`describe_item`] describes one, and [`related_records`] finds the records to highlight with it.

use replication::run::Run;
use run_index::Moment;

use crate::index::SceneIndex;

mod arrow;
mod axis;
mod contents;
mod draw;
mod evidence;
mod highlight;
mod items;
mod lanes;
mod layout;
mod parts;
mod spacing;
mod view;
pub mod why;

use contents::{Contents, Detail};
use layout::Layout;

pub use arrow::{Arrow, merge_arrows};
pub use axis::{Axis, Window};
pub use contents::LINES_MAX;
pub use highlight::related_records;
pub use items::{TARGETS_MAX, describe_item, describe_items};
pub use parts::{Diagram, DiagramItem, DiagramText, Lane, PointerTarget};
pub use view::{DiagramView, run_us};

/// The smallest width and height, in pixels. A page knows its size only after it has drawn once.
const SIZE_MIN: f64 = 120.0;

/// Draws the diagram of a view, at a size in pixels. It shows all that is simulated, even after the playback position.
/// If an `axis` is given, it decides the horizontal position of each time.
pub fn space_time(
    run: &dyn Run,
    index: &SceneIndex,
    (width, height): (f64, f64),
    view: DiagramView,
    axis: Option<&Axis>,
) -> Diagram {
    let moment = Moment::new(run, index);
    let (width, height) = (width.max(SIZE_MIN), height.max(SIZE_MIN));
    let linear_axis = view.is_true_time.then(|| Axis::linear(view.window));
    let axis = axis.cloned().or(linear_axis);
    let lay_out = |detail| {
        let contents = Contents::new(&moment, view, width, detail);
        let layout = Layout::new(&moment, &contents, (width, height), axis.clone());
        (layout, contents)
    };
    // The diagram of a violation takes the highest level of detail that is not crowded. Any other diagram has all details.
    let is_legible = |(layout, _): &(Layout, Contents)| !view.is_evidence || !layout.is_crowded;
    let attempts = [Detail::All, Detail::Operations].into_iter();
    let (layout, contents) =
        (attempts.map(lay_out).find(is_legible)).unwrap_or_else(|| lay_out(Detail::Evidence));
    draw::draw(&moment, &contents, layout)
}
