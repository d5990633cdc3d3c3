//! Sentences about a run: captions, the names of things, explanations and the glossary.
//!
//! It gets its facts from `run_index`, and knows no position, size or colour. The only hidden state is the thread's language,
//! with the translations of the story that was [opened](story_language) last.
//!
//! [`Wording`] and [`phrases`] name one thing, such as a value or an event. The other modules make sentences of those.
//!
//! Terms: the *cursor* is a run's current playback time, and a `Moment` is the state there. A *promise* is a consistency
//! guarantee, a *story* is a hand-written scenario, and the *stage* is the picture of the replicas and clients.

#![forbid(unsafe_code)]

pub mod activity;
mod captions;
pub mod compare;
mod discards;
pub mod edited_story;
pub mod ending;
mod expected_value;
pub mod fault_captions;
mod fixes;
pub mod glossary;
mod index;
mod key_moments;
pub mod phrases;
mod promise_status;
pub mod quantity;
mod reading_time;
mod recent_violation;
pub mod role_names;
mod scenario_change;
mod sentence;
pub mod stale_read;
mod state;
pub mod story_language;
pub mod story_lines;
mod vectors;
mod wording;

pub use captions::{
    Caption, CaptionTime, caption, caption_time, diagram_caption, figure_caption, state_caption,
    violation_headline,
};
pub use compare::{Divergence, OutcomeRow, RunSummary, find_divergence, outcome_rows};
pub use discards::{DiscardedWrite, discarded_writes};
pub use expected_value::describe_expected_values;
pub use fixes::{BeforeAfter, FixRow, describe_fix_cost, fix_rows};
pub use index::NarrationIndex;
pub use key_moments::{key_moments, merge_key_moments};
pub use phrases::events::{describe_event, describe_for_log, describe_main_event};
pub use phrases::promises::{explain_violation, unsure_promises};
pub use phrases::root_cause::{RootCauseText, explain_failure, explain_root_cause};
pub use phrases::settings::{
    explain_ack, explain_ack_when, explain_leader_reads, explain_quorums, explain_read_policy,
};
pub use phrases::settings_changes::with_amount;
pub use promise_status::{PromiseRow, promise_rows, summarize_promises};
pub use reading_time::reading_ms;
pub use recent_violation::headline_violation;
pub use role_names::stage_names;
pub use scenario_change::{describe_change, is_change_described, protocol_name};
pub use story_lines::{all_lines, is_narrated, timed_lines, timed_step_lines};
pub use vectors::VectorWording;
pub use wording::Wording;
