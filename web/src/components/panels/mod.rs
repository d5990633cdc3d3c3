//! What stands around the stage: the toolbar, the lamps and the offer of a fix.

pub mod lamps;
pub mod offer;
pub mod toolbar;
