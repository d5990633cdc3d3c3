//! Queries about a run (one simulation): who leads, which replica has which write, and how far each request has come.
//!
//! This crate returns only facts, and no text or shapes. All pictures and captions get their facts here, so they agree.
//!
//! A run has a *trace* of records, and a *cursor*: the playback position. The trace may reach beyond the cursor.
//! Keep a [`RunIndex`] for each run, and call [`RunIndex::update`] after each `seek`. Then [`Moment`] answers queries
//! about the cursor. [`timelines`] has the same facts as functions of time.

#![forbid(unsafe_code)]

mod display;
mod events;
mod film;
mod index;
mod messages;
mod moment;
mod recent;
mod replicas;
mod requests;
pub mod timelines;
mod vector_clocks;
mod violations;
mod writes;

pub use display::{
    DisplayOptions, LogVisibility, MessageFilter, NoteFilter, Subject, ValueFormat, draws_proxy,
    has_default_names, visible_client_count,
};
pub use events::{EventIndex, is_skipped_by_stepping};
pub use film::{ROUND_START, film_start};
pub use index::RunIndex;
pub use messages::index::MessageIndex;
pub use messages::message::{Message, is_chatter};
pub use messages::refusals::Refusal;
pub use messages::trip::{Delivery, Leg, Trip, TripEnd};
pub use moment::{LastOp, Moment};
pub use recent::{CAPTION_DELAY_MAX_US, is_cluster_change};
pub use replicas::causal::HeldBack;
pub use replicas::contents::ReplicaContents;
pub use replicas::durability::UnackedWrite;
pub use replicas::failover::{
    FailoverOutcome, FailoverPhase, FailoverStep, SLOW_MOTION_US, WRITER, is_election_message,
};
pub use replicas::health::{has_lost_lease, is_cut, notices_crash};
pub use replicas::lag::Lag;
pub use replicas::leaders::{LeaderLog, entry_at};
pub use replicas::roles::{Leadership, ReplicaRole, Vacancy};
pub use requests::ack_quorum::{AckQuorum, AckSlot};
pub use requests::handovers::SentHandover;
pub use requests::index::{Lookup, ReadResult, Request, RequestEnd, RequestIndex};
pub use requests::progress::RequestProgress;
pub use vector_clocks::VectorClocks;
pub use violations::participants::{Participants, stale_answers};
pub use violations::reads::{READ_PROMISES, visible_read_violation};
pub use violations::relevance::{
    declared_promises, featured_promises, featured_violation, first_relevant_violations,
    first_violation_index, first_violations, is_relevant,
};
pub use writes::acks::{AckFrontier, AckIndex, AckedWrite};
pub use writes::index::{FirstAppend, WriteIndex, WriteInfo};
