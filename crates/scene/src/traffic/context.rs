//! The inputs that every part of a live-traffic picture is drawn from.
//!
//! *Live traffic* is a space-time diagram that scrolls left as time passes, with a row for each client and replica.
//! A *violation* is a wrong read or a lost write. A *band* is a bar on a replica's row while a key is stale there, or has a write
//! that reads don't see yet. A `Lookup` is one replica's part of a read.

use replication::primitives::ids::{KeyId, NodeId};
use replication::trace::Seq;
use run_index::timelines::{KeyHistory, KeyState, Timelines};
use run_index::{Lookup, Moment};

use super::layout::Layout;
use super::scope::{QUESTION, Scope};
use super::violations::DrawnViolation;
use crate::shapes::geometry::Point;

pub(super) struct Context<'a> {
    /// The run at the playback position.
    pub moment: &'a Moment<'a>,
    pub timelines: &'a Timelines,
    /// The clients and keys that are drawn.
    pub scope: Scope,
    pub layout: &'a Layout,
    /// The violations that are drawn, the oldest first.
    pub violations: &'a [DrawnViolation],
    /// The one violation that is drawn with a callout, and with the lines and messages that explain it.
    pub labelled_violation: Option<&'a DrawnViolation>,
    /// The messages that explain `labelled_violation`.
    pub evidence_messages: Vec<Seq>,
}

impl<'a> Context<'a> {
    pub fn is_labelled(&self, drawn: &DrawnViolation) -> bool {
        self.labelled_violation == Some(drawn)
    }

    /// Returns the history of a key on a replica, or `None` if the replica does not store the key.
    pub fn key_history(&self, node: NodeId, key: KeyId) -> Option<&'a KeyHistory> {
        self.timelines.replicas.history(node).keys[usize::from(key.0)].as_ref()
    }

    /// Returns the y at which a message or a lookup of a key touches a replica's row. If the row has a band at that time, each
    /// key has its own y. Otherwise all keys use the row's line, which is the y of the first key, `QUESTION`.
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
