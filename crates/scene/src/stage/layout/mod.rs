//! The positions of everything on the stage. They depend only on the cast and the size.
//!
//! So nothing moves during a run: after a failover, only the crown and the wires do. The layout tries each level of
//! sizes, the largest first, and takes the first one at which everything fits.

mod arrange;
mod cast;
mod parts;
mod routes;
mod seats;
mod sizes;
mod top_down;

use std::cell::RefCell;

use replication::primitives::ids::Place;

use crate::shapes::geometry::{Curve, Rect};

pub use cast::Cast;
pub(crate) use sizes::is_phone;
pub use sizes::{Sizes, TARGET};

/// The smallest size that is laid out. A smaller stage shows only a part of this one.
const LEAST: (f64, f64) = (240.0, 200.0);

/// The most copies that stand in one line.
const LINE_MAX: usize = 7;

/// The last level that is tried. The largest cast fits on the smallest stage before it.
const LEVEL_MAX: usize = 30;

/// The positions and sizes of everything on the stage.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// Who is there.
    pub cast: Cast,
    /// How large things are.
    pub sizes: Sizes,
    /// The stage.
    pub stage: Rect,
    /// The replicas, followed by the proxy or the failover managers.
    pub nodes: Vec<Stand>,
    /// The clients.
    pub people: Vec<Seat>,
    /// The background of each region, if there are several.
    pub grounds: Vec<Rect>,
    /// Without a leader: the room for the bars of W and R, above everything else.
    pub bars: Rect,
    /// Whether the people, the leader and its followers stand from top to bottom.
    pub is_top_down: bool,
    /// The routes that were asked for so far, by the numbers of both ends.
    routes: RefCell<Vec<Option<Curve>>>,
}

/// Where a node is.
#[derive(Clone, Copy, Debug, Default)]
pub struct Stand {
    /// Its cylinder, or its box.
    pub body: Rect,
    /// The room for its name and its log.
    pub notes: Rect,
    /// Whether that room is to the right of the body. If not, it is below.
    pub is_beside: bool,
    /// The room for what it waits for. Only the first leaders have any.
    pub wait: Rect,
    /// Without a leader: the room for its two marks, below its name.
    pub marks: Rect,
}

/// Where a client is.
#[derive(Clone, Copy, Debug, Default)]
pub struct Seat {
    /// The square around its circle.
    pub body: Rect,
    /// The line of its name.
    pub name: Rect,
    /// Its screen.
    pub screen: Rect,
    /// Its two buttons.
    pub buttons: Rect,
    /// The room for the slots of its write.
    pub wait: Rect,
}

/// Whether a stage is as low as that of a figure in a course page.
fn is_low(stage: Rect) -> bool {
    stage.w > 2.0 * stage.h
}

impl PartialEq for Layout {
    fn eq(&self, other: &Layout) -> bool {
        (self.cast, self.stage) == (other.cast, other.stage)
    }
}

impl Layout {
    /// The layout of a cast on a stage.
    pub fn of(cast: Cast, width: f64, height: f64) -> Layout {
        let stage = Rect::new(0.0, 0.0, width.max(LEAST.0), height.max(LEAST.1));
        if let Some(layout) = top_down::layout(cast, stage) {
            return layout;
        }
        // Each region has only a part of the stage, and the largest sizes would leave no room for its wires.
        // Two leaders fill a desk. On a low stage, they leave room for their conflicts.
        let mut level = match (cast.regions > 1 && !is_phone(stage.w), cast.is_a_pair()) {
            (false, _) => 0,
            (true, true) if stage.h < 340.0 => 4,
            (true, true) if stage.w > 900.0 => 0,
            (true, _) => 2,
        };
        loop {
            let sizes = Sizes::at(level, stage.w);
            let is_wide = stage.w >= 1.25 * stage.h && !is_phone(stage.w);
            // Before the type shrinks, a crowd on a low stage tries a row in place of a column.
            let has_row = is_wide && is_low(stage) && sizes.is_compact && cast.regions <= 1;
            for has_column in [is_wide, false].into_iter().take(1 + usize::from(has_row)) {
                let (layout, fits) = arrange::at(cast, sizes, stage, has_column);
                if fits || level == LEVEL_MAX {
                    return layout;
                }
            }
            level += 1;
        }
    }

    /// The rectangle of a cylinder, a box or a circle; `None` for a proxy that is not drawn.
    pub fn body(&self, place: Place) -> Option<Rect> {
        match place {
            Place::Node(node) => Some(self.nodes.get(usize::from(node.0))?.body),
            Place::Client(client) => Some(self.people.get(usize::from(client.0))?.body),
        }
    }
}
