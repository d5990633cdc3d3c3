//! The space-time diagram: a lane for each place, time to the right, and an arrow for each message.
//!
//! A [`DiagramView`] says which part of a run is drawn. `contents` collects what happens in it, `plan` gives lanes and
//! moments their positions, `labels` finds room for words, and `drawn` makes the shapes. Everything that can be pointed
//! at is a [`PointerTarget`]. It can be described in words, and [`light`] says what belongs to it.

use replication::run::Run;
use run_index::Moment;

use crate::index::SceneIndex;

mod axis;
mod bands;
mod contents;
mod drawn;
mod holdings;
mod labels;
mod light;
mod managers;
mod parts;
mod plan;
mod things;
mod vectors;
mod view;
pub mod why;

use contents::{DiagramContents, DiagramDetail};
use plan::Plan;

pub use axis::{Axis, Window};
pub use contents::LINES_MAX;
pub use drawn::joined;
pub use light::light;
pub use parts::{Diagram, DiagramText, Lane, Slant};
pub use things::{DiagramItem, PointerTarget, THINGS_MAX, describe_item, describe_items};
pub use view::{DiagramView, run_us};

/// The least width and height, in pixels. A page knows its size only after it has drawn once.
const SIZE_MIN: f64 = 120.0;

/// The diagram of a view, for a size in pixels. It shows everything that is known of the run, even after the cursor.
/// With `axis`, each moment stays where that has it.
pub fn space_time(
    run: &dyn Run,
    index: &SceneIndex,
    size: (f64, f64),
    view: DiagramView,
    axis: Option<&Axis>,
) -> Diagram {
    let moment = Moment::new(run, index);
    let size = (size.0.max(SIZE_MIN), size.1.max(SIZE_MIN));
    let even = view.is_true_time.then(|| Axis::even(view.window));
    let axis = axis.cloned().or(even);
    let planned = |detail| {
        let contents = DiagramContents::of(&moment, view, size.0, detail);
        (Plan::of(&moment, &contents, size, axis.clone()), contents)
    };
    // If a violation has more around it than can be read, the rest is left out.
    let fits = |(plan, _): &(Plan, DiagramContents)| !view.is_evidence || !plan.is_tight;
    let fuller = [DiagramDetail::All, DiagramDetail::Operations]
        .into_iter()
        .map(planned)
        .find(fits);
    let (plan, contents) = fuller.unwrap_or_else(|| planned(DiagramDetail::Evidence));
    drawn::draw(&moment, &contents, plan)
}
