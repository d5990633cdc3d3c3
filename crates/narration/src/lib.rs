//! Sentences about a run: captions, the names of things, explanations and the glossary.
//!
//! It gets its facts from `run_index`, and knows no position, size or colour. The only hidden state is the thread's language,
//! with the translations of the story that was [opened](story_language::open) last.
//!
//! [`Wording`] and [`phrases`] name one thing, such as a value or an event. The other modules make sentences of those.

#![forbid(unsafe_code)]

pub mod activity;
pub mod beats;
pub mod branches;
pub mod captions;
pub mod compare;
pub mod discards;
pub mod ending;
pub mod fixes;
pub mod fresh_harm;
pub mod glossary;
pub mod index;
pub mod news;
pub mod phrases;
pub mod quantity;
pub mod reading_time;
pub mod retold;
pub mod role_names;
pub mod stale_read;
pub mod state;
pub mod story_language;
pub mod story_lines;
pub mod true_value;
pub mod vectors;
pub mod wording;

pub use beats::{beats, beats_of_both};
pub use branches::{describe_change, is_named, protocol_words};
pub use captions::{
    Caption, CaptionTime, PromiseRow, caption, caption_time, diagram_caption, figure_caption,
    harm_headline, promise_rows, state_caption, verdict_words,
};
pub use compare::{Course, OutcomeRow, RunSummary, course, outcome_rows};
pub use discards::{DiscardedWrite, discarded_writes};
pub use fixes::{BeforeAfter, FixRow, fix_rows, price as fix_price};
pub use fresh_harm::headline_violation;
pub use index::NarrationIndex;
pub use phrases::events::{event_words, foremost_event, log_words};
pub use phrases::promises::{plain_words, unsure_promises};
pub use phrases::root_cause::{RootCauseWords, failure_cause_words, root_cause_words};
pub use phrases::settings::{
    ack_when_words, ack_words, leader_reads_words, quorum_words, reads_words, with_amount,
};
pub use reading_time::reading_ms;
pub use role_names::stage_names;
pub use story_lines::{all_lines, is_narrated, timed_lines, timed_step_lines};
pub use true_value::true_values;
pub use vectors::VectorWording;
pub use wording::Wording;
