//! A text description of each message in flight, for visitors who want to drop or delay one.
//!
//! The *cursor* is the playback position in a simulated run. A `Trip` is the timing of a message, and how it ends. A `Seq` is the
//! index of a record in the run's trace.

use narration::Wording;
use narration::phrases::events::describe_message;
use narration::quantity::duration;
use replication::primitives::ids::Place;
use replication::run::Run;
use replication::trace::{MessageKind, Seq};
use run_index::{Moment, Trip, TripEnd, is_chatter};
use text::tr;

use crate::index::SceneIndex;

/// A message in flight, with its description.
#[derive(Clone, Debug, PartialEq)]
pub struct InFlightMessage {
    /// The record that sent the message.
    pub seq: Seq,
    /// The sender.
    pub from: Place,
    /// The receiver.
    pub to: Place,
    /// The kind of message.
    pub kind: MessageKind,
    /// Whether it is background traffic, such as a heartbeat.
    pub is_chatter: bool,
    /// A sentence such as "The message with #3 from L to F2 is due in 120 ms."
    pub description: String,
}

/// Describes the messages in flight at the run's cursor, the oldest first. Messages that wait at a paused replica have
/// already arrived.
pub fn in_flight_messages(run: &dyn Run, index: &SceneIndex) -> Vec<InFlightMessage> {
    let moment = Moment::new(run, index);
    let polls_lag = moment.polls_lag();
    let describe = |seq: &Seq| {
        let (record, message) = moment.message(*seq)?;
        let trip = Trip::new(&moment, record, &message);
        let remaining_us = trip
            .ends_us
            .checked_sub(moment.now_us)
            .filter(|us| *us > 0)?;
        let (what, from, to) = (
            describe_message(&moment, &message),
            moment.place_name(message.from),
            moment.place_name(message.to),
        );
        let description = match trip.end {
            TripEnd::Lost => tr!("{what} from {from} to {to} is on the wire, and will be lost."),
            _ => tr!(
                "{what} from {from} to {to} is due in {time}.",
                time = duration(remaining_us)
            ),
        };
        Some(InFlightMessage {
            seq: *seq,
            from: message.from,
            to: message.to,
            kind: message.kind,
            is_chatter: is_chatter(message.kind, polls_lag),
            description,
        })
    };
    moment.in_flight().iter().filter_map(describe).collect()
}
