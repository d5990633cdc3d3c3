//! Each message on the wire in words, for visitors who want to drop or delay one.

use replication::primitives::ids::Place;
use replication::run::Run;
use replication::trace::{MessageKind, Seq};
use text::tr;

use crate::phrases::events::what;
use crate::quantity::duration;
use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;
use crate::query::requests::trip::{Trip, TripEnd};
use crate::records::is_chatter;

/// A message on the wire.
#[derive(Clone, Debug, PartialEq)]
pub struct Underway {
    /// The record of its sending.
    pub seq: Seq,
    /// The sender.
    pub from: Place,
    /// The receiver.
    pub to: Place,
    /// Its kind.
    pub kind: MessageKind,
    /// Whether it is one of those that are exchanged all the time.
    pub chatter: bool,
    /// "The message with #3 from L to F2 is due in 120 ms."
    pub says: String,
}

/// The messages on the wire at the run's cursor, the oldest first. Messages that wait at a paused replica have
/// already arrived.
pub fn underway(run: &dyn Run, index: &SceneIndex) -> Vec<Underway> {
    let now = Moment::of(run, index);
    let asks = now.asks_for_lag();
    let underway = |seq: &Seq| {
        let (sending, message) = now.message(*seq)?;
        let trip = Trip::of(&now, sending, &message);
        let left_us = trip.ends_us.checked_sub(now.now_us).filter(|us| *us > 0)?;
        let (what, from, to) = (
            what(&now, &message),
            now.place(message.from),
            now.place(message.to),
        );
        let says = match trip.end {
            TripEnd::Lost => tr!("{what} from {from} to {to} is on the wire, and will be lost."),
            _ => tr!(
                "{what} from {from} to {to} is due in {time}.",
                time = duration(left_us)
            ),
        };
        Some(Underway {
            seq: *seq,
            from: message.from,
            to: message.to,
            kind: message.kind,
            chatter: is_chatter(message.kind, asks),
            says,
        })
    };
    now.in_flight().iter().filter_map(underway).collect()
}
