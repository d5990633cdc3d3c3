//! Pictures of a run as plain data, without a screen.
//!
//! A run, its cursor and a size go in, and plain data comes out. The page draws it, the CLI writes it to a file, and tests
//! compare it. Keep a [`SceneIndex`] for each run, and update it after each `seek`.
//!
//! Each picture has a folder: the [`stage`](mod@stage) of a story or a payment, live [`traffic`], the space-time [`diagram`], the
//! [`timeline`], the [`puzzle_board`], and the [`charts`](mod@charts) of a run and of a [`survey`].
//! The first three and the board are made of [`shapes`].
//! [`export`] writes them as SVG. A *run* is one simulation of a scenario, and its *cursor* is the playback position, which
//! `seek` moves. The stage shows nodes and clients at the cursor.

#![forbid(unsafe_code)]

mod appearance;
pub mod charts;
pub mod diagram;
pub mod export;
mod index;
pub mod puzzle_board;
pub mod shapes;
pub mod stage;
pub mod survey;
pub mod timeline;
pub mod traffic;

pub use charts::{ChartData, charts, trilemma};
pub use diagram::why::{Walkthrough, walkthrough};
pub use diagram::{Diagram, space_time};
pub use export::svg::svg;
pub use index::{EarlierWait, SceneIndex};
pub use shapes::label::Face;
pub use shapes::shape::{Form, Shape};
pub use shapes::tone::{Hue, Tone};
pub use stage::backups::{BackupRow, BackupStrip, backup_strip};
pub use stage::messages::in_flight::{InFlightMessage, in_flight_messages};
pub use stage::messages::{
    ChipShape, Flight, LossMark, UpcomingMessages, chip_position, flights, flights_of, loss_marks,
    upcoming_messages,
};
pub use stage::text_alternative::text_alternative;
pub use stage::{Stage, stage};
pub use timeline::{change_count, length_us, markers, next_event, previous_event};
