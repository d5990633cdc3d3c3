//! How a run is played: the clock that moves the cursor, its speed, where it stops, and when the page is drawn.
//!
//! How much time each moment gets on the screen is decided by [`scene::timeline::Pacing`].

#![forbid(unsafe_code)]

pub mod anchor;
pub mod cached_run;
pub mod clock;
pub mod diagram_range;
pub mod episode;
pub mod lamps;
pub mod marks;
pub mod own_promises;
pub mod paint_plan;
pub mod render_scheduler;
pub mod simulation;
pub mod speed;
pub mod stage_changes;
pub mod state;
pub mod stops;
pub mod verdicts;
pub mod violations;
