//! The inputs that every part of a live-traffic picture is drawn from.

use replication::primitives::ids::{KeyId, NodeId};
use replication::trace::Seq;
use run_index::timelines::{KeyHistory, KeyState, Timelines};
use run_index::{Lookup, Moment};

use super::layout::Layout;
use super::scope::{QUESTION, Scope};
use super::violations::DrawnViolation;
use crate::shapes::geometry::Point;

pub(super) struct Context<'a> {
    /// The run at its cursor.
    pub moment: &'a Moment<'a>,
    pub timelines: &'a Timelines,
    pub scope: Scope,
    pub layout: &'a Layout,
    /// The violations that are drawn, the oldest first.
    pub violations: &'a [DrawnViolation],
    /// The one violation that is drawn with a callout and all its evidence.
    pub labelled_violation: Option<&'a DrawnViolation>,
    /// The messages among that evidence.
    pub evidence_messages: Vec<Seq>,
}

impl<'a> Context<'a> {
    pub fn is_labelled(&self, harm: &DrawnViolation) -> bool {
        self.labelled_violation == Some(harm)
    }

    /// Returns the history of a key on a replica, or `None` if the replica does not store the key.
    pub fn key_history(&self, node: NodeId, key: KeyId) -> Option<&'a KeyHistory> {
        self.timelines.replicas.history(node).keys[usize::from(key.0)].as_ref()
    }

    /// Returns the y at which a message or a lookup of a key touches a replica's row. That is the row's own line, where the first
    /// key is, unless the row may have a band then (for a stale or withheld value). Then each key uses the y of its own band.
    pub fn contact_y(&self, node: NodeId, key: KeyId, at_us: u64) -> f64 {
        let at_us = at_us.min(self.moment.now_us);
        let mut histories = self.timelines.replicas.history(node).keys.iter().flatten();
        let has_band = histories.any(|history| *history.state.at(at_us) != KeyState::default());
        (self.layout).key_y(node, if has_band { key } else { QUESTION })
    }

    /// Returns the position of a replica's lookup in the scrolling layer.
    pub fn lookup_point(&self, lookup: Lookup) -> Point {
        let y = self.contact_y(lookup.node, lookup.key, lookup.at_us);
        Point::new(self.layout.x(lookup.at_us), y)
    }
}
