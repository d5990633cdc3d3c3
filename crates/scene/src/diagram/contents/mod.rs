//! The contents of a space-time diagram: what happens, with times and texts but without positions.
//!
//! `selection` chooses the messages and operations, and `wording` gives them their texts and colours. `holdings`, `bands` and
//! `vectors` add what is shown along the lanes, and `build` puts it all together. A *lane* is the horizontal line of one `Place`:
//! a client or a node. The *evidence* of a violation (a broken consistency guarantee) is the trace records that prove it.

mod bands;
mod build;
mod holdings;
mod selection;
mod vectors;
mod wording;

use replication::primitives::ids::{OpId, Place};
use replication::trace::Seq;

use super::axis::Window;

pub(super) use bands::{Band, BandKind};
pub(super) use holdings::Holding;

/// The most messages that a diagram draws, and the most operations. More could not be told apart.
pub const LINES_MAX: usize = 400;
/// The most characters of a value.
pub(super) const VALUE_CHARS_MAX: usize = 32;
/// The CSS class of the bar of a read that was wrong, or of a write that was lost.
pub(super) const VICTIM_CLASS: &str = "suffers";

/// Everything in a diagram.
#[derive(Default)]
pub(super) struct Contents {
    pub window: Window,
    /// The clients and nodes that get a lane, in no order.
    pub places: Vec<Place>,
    pub transfers: Vec<Transfer>,
    pub bars: Vec<OperationBar>,
    /// What the replicas store: by replica, and then in order of time.
    pub holdings: Vec<Holding>,
    pub bands: Vec<Band>,
    /// In order of importance.
    pub remarks: Vec<Remark>,
    /// The index of the marked violation, and the remark that names its promise.
    pub violation: Option<(usize, Remark)>,
    pub late_write: Option<LateWrite>,
    /// Says what is left out, or that a striped lane has a write which reads don't show yet. May be empty.
    pub footnote: &'static str,
    /// Whether this is the small diagram beside the numbered steps that explain a violation. It needs few labels.
    pub is_sketch: bool,
}

/// How much the diagram of a violation includes.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Detail {
    /// All that happens during the evidence.
    All,
    /// The operations of the evidence, with their messages.
    Operations,
    /// Of those messages, only the ones that prove the violation.
    Evidence,
}

/// What an arrow stands for: a message, or a hand-over of work from one client to another.
pub(super) struct Transfer {
    /// The record that sent the message. For a hand-over, the record in which the receiver starts its operation.
    pub seq: Seq,
    pub from: Place,
    pub to: Place,
    pub during: Window,
    pub arrives: bool,
    /// The CSS class of the colour.
    pub colour: &'static str,
    pub text: String,
    /// Whether this is one of several replicas' answers to a read.
    pub is_replica_answer: bool,
}

/// A read or a write, as a bar on its client's lane.
pub(super) struct OperationBar {
    pub op: OpId,
    /// The operation's last record.
    pub seq: Seq,
    pub during: Window,
    /// The CSS classes.
    pub class: String,
    /// Alternative labels, the longest first. Usually the first two have a verb ("write x = 1"), and the last is a bare value.
    pub labels: [String; 4],
}

impl OperationBar {
    /// Whether the bar ends on a lane at a time.
    pub fn ends_at(&self, place: Place, at_us: u64) -> bool {
        Place::Client(self.op.client) == place && self.during.to_us == at_us
    }
}

/// A text about one point on a lane.
pub(super) struct Remark {
    pub place: Place,
    pub at_us: u64,
    pub text: String,
    /// The CSS classes.
    pub class: &'static str,
}

/// A write that reached a replica too late.
pub(super) struct LateWrite {
    pub place: Place,
    /// From when the replica needed the write to when it arrived.
    pub delay: Window,
    pub text: String,
}
