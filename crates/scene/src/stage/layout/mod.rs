//! The layout of the stage, the picture of nodes and clients that wires connect: a rectangle in pixels for everything on it.
//!
//! A layout depends only on the scenario's [`LayoutSpec`] and the stage's size. So nothing moves during a run: a failover changes
//! only the leader's crown and the wires. [`Layout::new`] tries each level of [`Sizes`], the largest first, until everything
//! fits.

mod arrange;
mod clients;
mod footprints;
mod plan;
mod routes;
mod sizes;
mod spec;
mod top_down;

use std::cell::RefCell;

use replication::primitives::ids::Place;

use crate::shapes::geometry::{Curve, Rect};
use arrange::arrange;

pub(crate) use sizes::is_phone;
pub use sizes::{Sizes, TOUCH_TARGET};
pub use spec::LayoutSpec;

/// The smallest size that is laid out. A smaller stage shows only a part of that layout.
const WIDTH_MIN: f64 = 240.0;
const HEIGHT_MIN: f64 = 200.0;
/// The most replicas in one row or column. More count as a crowd.
const REPLICAS_IN_LINE_MAX: usize = 7;
/// The last level of sizes that is tried. It only bounds the loop: even the largest scenario fits the smallest stage earlier.
const LEVEL_MAX: usize = 30;

/// The positions and sizes of everything on the stage.
#[derive(Clone, Debug, Default)]
pub struct Layout {
    /// What is laid out.
    pub spec: LayoutSpec,
    /// The sizes of fonts, gaps and parts.
    pub sizes: Sizes,
    /// The whole stage.
    pub stage: Rect,
    /// The replicas, followed by the proxy or the failover managers.
    pub nodes: Vec<NodeLayout>,
    /// The clients.
    pub clients: Vec<ClientLayout>,
    /// The background of each region, if there are several.
    pub regions: Vec<Rect>,
    /// Leaderless only: the area for the bars of the write and read quorums, above everything else.
    pub quorum_bars: Rect,
    /// Whether the clients, the leader and its followers are stacked from top to bottom, as on a phone.
    pub is_top_down: bool,
    /// The results of [`Layout::route`] so far, for each pair of nodes or clients.
    route_cache: RefCell<Vec<Option<Curve>>>,
}

/// The rectangles of a node.
#[derive(Clone, Copy, Debug, Default)]
pub struct NodeLayout {
    /// The cylinder of a replica, or the box of a proxy or a manager.
    pub body: Rect,
    /// The area for the name and the log.
    pub notes: Rect,
    /// Whether `notes` is to the right of the body. Otherwise it is below.
    pub has_notes_beside: bool,
    /// The area for the slots that fill as replicas acknowledge a write. Empty unless the node leads at the start.
    pub ack_slots: Rect,
    /// Leaderless only: the area for the marks "stored" and "answered", below the name.
    pub quorum_marks: Rect,
}

/// The rectangles of a client.
#[derive(Clone, Copy, Debug, Default)]
pub struct ClientLayout {
    /// The square around the client's circle.
    pub body: Rect,
    /// The line for the name.
    pub name: Rect,
    /// The screen, which shows what the client has read.
    pub screen: Rect,
    /// The area for the two buttons.
    pub buttons: Rect,
    /// The area for the slots that fill as replicas acknowledge the client's write.
    pub ack_slots: Rect,
}

impl PartialEq for Layout {
    fn eq(&self, other: &Layout) -> bool {
        (self.spec, self.stage) == (other.spec, other.stage)
    }
}

impl Layout {
    /// Lays out `spec` on a stage of this size.
    pub fn new(spec: LayoutSpec, width: f64, height: f64) -> Layout {
        let stage = Rect::new(0.0, 0.0, width.max(WIDTH_MIN), height.max(HEIGHT_MIN));
        if let Some(layout) = top_down::layout(spec, stage) {
            return layout;
        }
        let is_wide = stage.w >= 1.25 * stage.h && !is_phone(stage.w);
        let mut level = first_level(&spec, stage);
        loop {
            let sizes = Sizes::at_level(level, stage.w);
            let plan = arrange(spec, sizes, stage, is_wide);
            if plan.fits || level == LEVEL_MAX {
                return plan.layout;
            }
            // Before the fonts shrink, a flat stage tries its clients in a row instead of a column.
            if is_wide && is_flat(stage) && sizes.is_compact && spec.regions <= 1 {
                let clients_at_side = false;
                let plan = arrange(spec, sizes, stage, clients_at_side);
                if plan.fits {
                    return plan.layout;
                }
            }
            level += 1;
        }
    }

    /// Returns the rectangle of a node's or a client's body, or `None` for a proxy that is not drawn.
    pub fn body(&self, place: Place) -> Option<Rect> {
        match place {
            Place::Node(node) => Some(self.nodes.get(usize::from(node.0))?.body),
            Place::Client(client) => Some(self.clients.get(usize::from(client.0))?.body),
        }
    }
}

/// Returns the first level of sizes to try. A higher level has smaller sizes.
fn first_level(spec: &LayoutSpec, stage: Rect) -> usize {
    let fills_desktop = spec.is_leader_pair() && stage.w > 900.0;
    if spec.regions <= 1 || is_phone(stage.w) {
        0
    } else if spec.is_leader_pair() && stage.h < 340.0 {
        4 // Leaves room for the notes on write conflicts between the two leaders.
    } else if fills_desktop {
        0
    } else {
        2 // A region has only a part of the stage, so the largest sizes would leave no room for its wires.
    }
}

/// Whether a stage is over twice as wide as it is high, like a figure in a course page.
fn is_flat(stage: Rect) -> bool {
    stage.w > 2.0 * stage.h
}
