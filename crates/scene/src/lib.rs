//! What a moment of a run looks like: shapes, labels and sentences, without a screen.
//!
//! Pure: a run, its cursor and a size go in, and plain data comes out. The page draws it, a terminal prints it, and
//! tests compare it. Keep a [`SceneIndex`] for each run, and call [`SceneIndex::update`] after each `seek`. Then ask
//! for the [`stage`](stage::stage), the [`flights`] or sentences.
//!
//! While time runs, the page asks for the stage six to seven times a second, and more often for the
//! [`position`] of each message.
//!
//! To read it from the ground up, begin with the parts of a picture: `text`, `shape`, `layout`. Then read the
//! questions about a run: `records`, `trace_index`, `moment`, `leaders`, `copies`, `behind`. Everything else is made
//! from these two: the `stage`, the `messages` on it, and the sentences in `events`, `state` and `words`.

#![forbid(unsafe_code)]

mod backups;
mod beats;
mod behind;
pub mod branches;
pub mod charts;
pub mod compare;
mod copies;
mod discards;
pub mod events;
pub mod film;
mod fixes;
mod focus;
pub mod geometry;
pub mod glossary;
pub mod glyphs;
pub mod index;
mod layout;
mod leaders;
pub mod messages;
mod moment;
pub mod often;
mod pace;
mod places;
mod plain;
pub mod quantity;
mod records;
pub mod retold;
pub mod screens;
mod settings;
mod shape;
pub mod space_time;
pub mod stage;
mod state;
pub mod svg;
mod text;
pub mod timeline;
pub mod tone;
mod trace_index;
pub mod trip;
mod truth;
mod twin;
mod values;
mod wire;
pub mod words;

pub use backups::{BackupRow, BackupStrip, backup_strip};
pub use beats::{
    all_lines, beats, beats_of_both, first_breaks, is_about, is_told, told_breaks, told_lines,
};
pub use branches::{Branch, BranchRow, Branches, change_words, protocol_words};
pub use charts::{Tally, charts, trilemma};
pub use compare::{Course, Outcome, OutcomeRow, course, outcome_rows};
pub use discards::{DiscardedWrite, discarded_writes};
pub use events::{event_words, foremost_event, log_words};
pub use fixes::{FixRow, Pair, fix_rows, shown_fixes};
pub use focus::stale_answers;
pub use index::SceneIndex;
pub use messages::{ChipShape, Flight, Mark, Soon, flights, flights_of, marks, position, soon};
pub use pace::reading_ms;
pub use plain::plain_words;
pub use records::is_quiet;
pub use screens::{Screen, what_they_see};
pub use settings::{
    ack_when_words, ack_words, conflicts_words, leader_reads_words, quorum_words, reads_words,
    repair_words, stream_words, topology_words, versions_words, writes_words,
};
pub use shape::{Form, Shape, upright};
pub use space_time::{Diagram, space_time};
pub use stage::{Stage, draws_proxy, stage};
pub use svg::svg;
pub use text::{Face, lines};
pub use timeline::{length_us, markers, next_event, previous_event, turns_so_far};
pub use tone::{Hue, Tone};
pub use trip::Trip;
pub use twin::text_twin;
pub use wire::{Underway, underway};
pub use words::{Caption, PromiseRow, caption, promise_rows, state_caption, verdict_words};
