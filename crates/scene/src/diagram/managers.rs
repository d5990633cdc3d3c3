//! The one lane of all failover managers.

use replication::primitives::ids::{NodeId, Place};
use text::tr;

use crate::query::moment::Moment;

/// Whether a place is one of several managers that share a lane. Vector clocks count for each, so then they don't.
pub(super) fn shares_lane(now: &Moment<'_>, place: Place) -> bool {
    matches!(place, Place::Node(node) if now.structure.is_manager(node))
        && now.structure.managers > 1
        && !now.run.scenario().shows_clocks()
}

/// The place on whose lane a place is drawn.
pub(super) fn lane_of(now: &Moment<'_>, place: Place) -> Place {
    if shares_lane(now, place) {
        Place::Node(NodeId(now.structure.nodes))
    } else {
        place
    }
}

/// The name of a place's lane.
pub(super) fn lane_name<'a>(now: &Moment<'a>, place: Place) -> &'a str {
    if shares_lane(now, place) {
        tr!(context: "a lane of a diagram", "managers")
    } else {
        now.place(place)
    }
}
