//! What is true of a run at a moment: who leads, which replica has which write, and how far each request has come.
//!
//! It makes no sentence and no shape. Every picture and every caption asks here, so they agree.
//!
//! Keep a [`RunIndex`] for each run, and call [`RunIndex::update`] after each `seek`. Then [`Moment`] answers questions
//! about the cursor. Its methods are spread over the folders, by topic. [`timelines`] has the same facts as functions of time.

#![forbid(unsafe_code)]

mod display;
mod events;
mod film;
mod index;
mod messages;
mod moment;
mod past;
mod replicas;
mod requests;
pub mod timelines;
mod violations;
mod writes;

pub use display::{
    DisplayOptions, Logs, Notes, Subject, Values, draws_proxy, has_default_names,
    visible_client_count,
};
pub use events::{EventIndex, is_skipped_by_stepping};
pub use film::{ROUND_START, film_start};
pub use index::RunIndex;
pub use messages::index::MessageIndex;
pub use messages::message::{Message, is_chatter};
pub use messages::refusals::Refusal;
pub use messages::trip::{Delivery, Trip, TripEnd};
pub use moment::{LastOp, Moment};
pub use past::{CAPTION_DELAY_MAX_US, is_cluster_change};
pub use replicas::behind::Lag;
pub use replicas::contents::CopyWrites;
pub use replicas::failover::{
    BEAT_US, FailoverOutcome, FailoverPhase, FailoverStep, WRITER, is_of_election,
};
pub use replicas::health::{is_cut, lease_over, notices_crash};
pub use replicas::leaders::entry_at;
pub use replicas::leadership::{CopyRole, Leadership, Vacancy};
pub use requests::clocks::Clocks;
pub use requests::exchange::RequestProgress;
pub use requests::handovers::SentHandover;
pub use requests::index::{Lookup, ReadResult, Request, RequestEnd, RequestIndex};
pub use requests::waits::{AckSlot, Acks};
pub use violations::focus::{Participants, stale_answers};
pub use violations::harm::{READ_PROMISES, visible_read_violation};
pub use violations::subjects::{
    declared_promises, featured_promises, featured_violation, first_relevant_violations,
    first_violation_index, first_violations, is_relevant,
};
pub use writes::acks::{AckIndex, Acked};
pub use writes::index::{Appended, WriteFacts, WriteIndex};
