//! Playback of a run, without browser APIs: the clock that moves the cursor, where it stops, and when components render.
//!
//! Three kinds of time appear here:
//! - *Simulated time* is the run's own. The *cursor* is the position of playback in it.
//! - *Screen time* is how long playback takes at 1×. [`scene::timeline::Pacing`] gives important moments more of it.
//! - *Wall time* is the browser's. Only [`clock::Clock`] turns it into movement of the cursor.

#![forbid(unsafe_code)]

pub mod anchor;
pub mod cached_run;
pub mod clock;
pub mod diagram_range;
pub mod edited_story;
pub mod episode;
pub mod lamps;
pub mod paint_plan;
pub mod render_scheduler;
pub mod shape_diff;
pub mod simulation;
pub mod speed;
pub mod stage_changes;
pub mod state;
pub mod timeline_marks;
pub mod traffic_pictures;
pub mod traffic_plan;
pub mod verdicts;
pub mod violations;
