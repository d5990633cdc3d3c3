//! What a moment of a run looks like: shapes, labels and sentences, without a screen.
//!
//! A run, its cursor and a size go in, and plain data comes out. The page draws it, a terminal prints it, and
//! tests compare it. Keep a [`SceneIndex`] for each run, and call [`SceneIndex::update`] after each `seek`. Then ask
//! for the [`stage`](stage::stage), the [`flights`] or sentences.
//!
//! [`SceneOptions`] says what is drawn. The only hidden state is the thread's [`language`], with the translations of the
//! story that was opened last.
//!
//! While time runs, the page asks for the stage six to seven times a second, and more often for the
//! [`position`] of each message.
//!
//! Its folders are its layers. From the ground up: [`language`], [`picture`], `layout`, [`query`], [`phrases`], then what is drawn
//! ([`stage`](mod@stage), [`messages`], [`timeline`], [`diagram`]), and what is said about it ([`narration`]).

#![forbid(unsafe_code)]

pub mod board;
pub mod charts;
pub mod diagram;
pub mod export;
pub mod glossary;
pub mod language;
mod layout;
pub mod messages;
pub mod narration;
pub mod options;
pub mod phrases;
pub mod picture;
pub mod quantity;
pub mod query;
mod records;
pub mod stage;
pub mod survey;
pub mod timeline;

pub use charts::{ChartData, charts, trilemma};
pub use diagram::why::{Walkthrough, walkthrough};
pub use diagram::{Diagram, space_time};
pub use export::svg::svg;
pub use messages::underway::{Underway, underway};
pub use messages::{ChipShape, Flight, LossMark, Soon, flights, flights_of, marks, position, soon};
pub use narration::branches::{describe_change, is_named, protocol_words};
pub use narration::captions::{
    Caption, CaptionTime, PromiseRow, caption, caption_time, diagram_caption, figure_caption,
    harm_headline, promise_rows, state_caption, verdict_words,
};
pub use narration::compare::{Course, OutcomeRow, RunSummary, course, outcome_rows};
pub use narration::fixes::{BeforeAfter, FixRow, fix_rows, price as fix_price};
pub use narration::reading_time::reading_ms;
pub use narration::text_alternative::{text_alternative, true_values};
pub use options::SceneOptions;
pub use phrases::events::{event_words, foremost_event, log_words};
pub use phrases::promises::{plain_words, unsure_promises};
pub use phrases::root_cause::{RootCauseWords, failure_cause_words, root_cause_words};
pub use phrases::settings::{
    ack_when_words, ack_words, leader_reads_words, quorum_words, reads_words, with_amount,
};
pub use picture::label::Face;
pub use picture::shape::{Form, Shape};
pub use picture::tone::{Hue, Tone};
pub use query::indexes::index::{EarlierWait, SceneIndex};
pub use query::replicas::discards::{DiscardedWrite, discarded_writes};
pub use query::replicas::failover::{FailoverOutcome, FailoverPhase, FailoverStep};
pub use query::replicas::leadership::{CopyRole, Leadership, Vacancy};
pub use query::requests::trip::Trip;
pub use query::story::beats::{
    BEAT_US, all_lines, beats, beats_of_both, first_breaks, first_of, is_about, is_told,
    own_promises, own_violation, subjects_of, told_breaks, told_lines, told_steps,
};
pub use query::story::film::ROUND_START;
pub use query::story::focus::stale_answers;
pub use query::story::harm::{PICTURED, fresh_harm, harm_on_screen};
pub use query::story::role_names::stage_names;
pub use records::is_quiet;
pub use stage::backups::{BackupRow, BackupStrip, backup_strip};
pub use stage::{Stage, draws_proxy, stage};
pub use timeline::{length_us, markers, next_event, previous_event, turns_so_far};
