//! The bars and panels around the stage: the top bar, the toolbar, the status lamps, the exercise, and the suggested fix.

pub mod activities;
pub mod exercise;
pub mod extras;
pub mod lamps;
pub mod offer;
pub mod places;
pub mod toolbar;
pub mod topbar;
pub mod traffic_offer;
