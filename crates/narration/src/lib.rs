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
pub mod ending;
mod fixes;
pub mod glossary;
mod index;
mod key_moments;
pub mod news;
pub mod phrases;
mod promise_status;
pub mod quantity;
mod reading_time;
mod recent_violation;
pub mod retold;
pub mod role_names;
mod scenario_change;
mod sentence;
pub mod stale_read;
mod state;
pub mod story_language;
pub mod story_lines;
mod true_value;
mod vectors;
mod wording;

pub use captions::{
    Caption, CaptionTime, caption, caption_time, diagram_caption, figure_caption, harm_headline,
    state_caption,
};
pub use compare::{Course, OutcomeRow, RunSummary, course, outcome_rows};
pub use discards::{DiscardedWrite, discarded_writes};
pub use fixes::{BeforeAfter, FixRow, fix_price, fix_rows};
pub use index::NarrationIndex;
pub use key_moments::{beats, beats_of_both};
pub use phrases::events::{event_words, foremost_event, log_words};
pub use phrases::promises::{plain_words, unsure_promises};
pub use phrases::root_cause::{RootCauseWords, failure_cause_words, root_cause_words};
pub use phrases::settings::{
    ack_when_words, ack_words, leader_reads_words, quorum_words, reads_words,
};
pub use phrases::settings_changes::with_amount;
pub use promise_status::{PromiseRow, promise_rows, verdict_words};
pub use reading_time::reading_ms;
pub use recent_violation::headline_violation;
pub use role_names::stage_names;
pub use scenario_change::{describe_change, is_named, protocol_words};
pub use story_lines::{all_lines, is_narrated, timed_lines, timed_step_lines};
pub use true_value::true_values;
pub use vectors::VectorWording;
pub use wording::Wording;
