//! The space-time diagram: a lane for each place, time to the right, messages slanted between lanes.
//!
//! An [`Axis`] says which part of the run is visible and where each moment is. Everything that can be pointed at is a
//! [`PointerTarget`]. It can be found under a pointer and described in words, and [`light`] says what belongs to it.

use replication::primitives::late::Late;
use replication::promise::AnyViolation;
use replication::run::Run;

use crate::picture::geometry::Point;
use crate::query::focus::Focus;
use crate::query::index::SceneIndex;
use crate::query::moment::Moment;

mod axis;
mod bands;
mod brackets;
mod drawn;
mod labels;
mod light;
mod lines;
mod parts;
mod plan;
mod things;
pub mod why;

pub use axis::{Axis, Fold, Window, around_cursor, busy, run_us};
pub use drawn::{evidence, joined};
pub use light::{Light, light};
pub use lines::{LINES_MAX, NUMBER_SIZE};
pub use parts::{Band, Bracket, Break, Diagram, EventDot, FaultInterval, Lane, Reign, Slant};
pub use plan::NAME_SIZE;
pub use things::{DiagramItem, PointerTarget, THINGS_MAX, all_told, told};

type Labels = fn(&Moment<'_>, &plan::Plan<'_>, &Diagram) -> Vec<(Point, String)>;

static LABELS: Late<Labels> = Late::new();

/// Call this when all code is loaded. Until then, the diagram has no labels.
pub fn arrive() {
    LABELS.set(labels::labels);
}

/// The diagram of an axis. It shows everything that is known of the run, even after the cursor.
pub fn space_time(
    run: &dyn Run,
    index: &SceneIndex,
    (width, height): (f64, f64),
    axis: &Axis,
    focus: Option<&AnyViolation>,
) -> Diagram {
    let now = Moment::of(run, index);
    let focus = Focus::on(run, focus);
    let plan = plan::Plan::of(&now, width, height, axis);
    let mut diagram = Diagram {
        width,
        height,
        plot: plan.plot,
        lanes: plan.lanes.clone(),
        ticks: plan.ticks(),
        breaks: plan.breaks(),
        lines: lines::lines(&now, &plan, &focus),
        dots: lines::dots(&now, &plan, &focus),
        bands: bands::bands(&now, &plan),
        reigns: bands::reigns(&now, &plan),
        brackets: brackets::brackets(run, &plan),
        labels: Vec::new(),
        cursor_x: plan.x(now.now_us),
        now_us: now.now_us,
    };
    if let Some(labels) = LABELS.get(arrive) {
        diagram.labels = labels(&now, &plan, &diagram);
    }
    diagram
}
