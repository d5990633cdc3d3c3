//! Tests of the core, through its public API. They are one program, because each program takes time to link.

mod any_bytes;
mod applications;
mod corrections;
mod cross_examination;
mod cures;
mod custom;
mod documentation;
mod exercises;
mod fixes;
mod groups;
mod idempotency;
mod incidents;
mod interactions;
mod mechanisms;
mod outages;
mod pins;
mod presets_page;
mod real_advice;
mod reference;
mod regressions;
mod relations;
mod reported;
mod statistics;
mod targets;
mod time_travel;
mod variants;
