//! What stands around the stage: the toolbar, the lamps and the offer of a fix.

pub mod activities;
pub mod exercise;
pub mod extras;
pub mod lamps;
pub mod offer;
pub mod places;
pub mod toolbar;
pub mod topbar;
pub mod traffic_offer;
