//! The one lane of all failover managers.

use narration::Wording;
use replication::primitives::ids::{NodeId, Place};
use run_index::Moment;
use text::tr;

/// Whether a place is one of several managers that share a lane. Vector clocks count for each, so then they don't.
pub(super) fn shares_lane(moment: &Moment<'_>, place: Place) -> bool {
    matches!(place, Place::Node(node) if moment.structure.is_manager(node))
        && moment.structure.managers > 1
        && !moment.run.scenario().shows_clocks()
}

/// The place on whose lane a place is drawn.
pub(super) fn lane_of(moment: &Moment<'_>, place: Place) -> Place {
    if shares_lane(moment, place) {
        Place::Node(NodeId(moment.structure.nodes))
    } else {
        place
    }
}

/// The name of a place's lane.
pub(super) fn lane_name<'a>(moment: &Moment<'a>, place: Place) -> &'a str {
    if shares_lane(moment, place) {
        tr!(context: "a lane of a diagram", "managers")
    } else {
        moment.place_name(place)
    }
}
