//! A message's trip from sender to receiver. The scenario's script or the user may hold it up on the way. In the end it arrives,
//! is lost half-way by the network, or is dropped by the script or the user.

use std::iter::once;

use replication::trace::Record;

use super::index::IncidentKind;
use crate::messages::message::Message;
use crate::moment::Moment;

/// The timing of a message in flight, in simulated microseconds.
#[derive(Clone, Debug, PartialEq)]
pub struct Trip {
    /// When the message was sent.
    pub sent_us: u64,
    /// How long the whole way takes if nobody holds the message up; at least 1.
    pub flight_us: u64,
    /// When the trip ends.
    pub ends_us: u64,
    /// How the trip ends.
    pub end: TripEnd,
    /// The start and end of each period in which the message is held up, in order.
    pub holds: Vec<(u64, u64)>,
}

/// A part of a trip in which the message moves without interruption.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Leg {
    /// The fraction of the way that the message has covered when the leg starts.
    pub start_progress: f64,
    /// When the leg starts.
    pub from_us: u64,
    /// When the leg ends.
    pub until_us: u64,
}

/// How a message's trip ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TripEnd {
    /// The message arrives.
    Arrives,
    /// The message is lost, half-way.
    Lost,
    /// Somebody drops the message.
    Dropped,
}

/// Whether a message reaches its receiver, and why not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// The message arrives.
    Arrives,
    /// The network loses the message, or somebody drops it.
    Lost,
    /// The message is sent over a link that is cut.
    LinkIsCut,
    /// The message reaches a node that is down.
    ReceiverIsDown,
}

impl Moment<'_> {
    /// Whether the message of the record `sent` is delivered, and the time in microseconds at which its trip ends.
    pub fn delivery(&self, sent: &Record, message: &Message) -> (Delivery, u64) {
        let trip = Trip::new(self, sent, message);
        let loss = self.index.messages.loss(sent.seq);
        let loss = loss.filter(|loss| loss.at_us <= trip.ends_us);
        let delivery = match (loss.map(|loss| loss.kind), trip.end) {
            (Some(IncidentKind::LinkIsCut), _) => Delivery::LinkIsCut,
            (Some(IncidentKind::ReceiverIsDown), _) => Delivery::ReceiverIsDown,
            (_, TripEnd::Arrives) => Delivery::Arrives,
            _ => Delivery::Lost,
        };
        (delivery, trip.ends_us)
    }
}

impl Trip {
    /// The trip of the message of the record `sent`, with the delays and drops that have been simulated so far.
    pub fn new(moment: &Moment<'_>, sent: &Record, message: &Message) -> Trip {
        let flight_us = message.flight_us.max(1);
        let (end, duration_us) = if message.lost {
            (TripEnd::Lost, flight_us / 2)
        } else {
            (TripEnd::Arrives, flight_us)
        };
        let mut trip = Trip {
            sent_us: sent.at.0,
            flight_us,
            ends_us: sent.at.0 + duration_us,
            end,
            holds: Vec::new(),
        };
        for incident in moment.index.messages.incidents(sent.seq) {
            match incident.kind {
                IncidentKind::Delayed { until_us } => {
                    // `until_us` is the new end of the trip. The message stands still for the extra time, after any earlier hold.
                    let delay_us = until_us.saturating_sub(trip.ends_us);
                    let last_hold_end_us = trip.holds.last().map_or(0, |(_, until)| *until);
                    let from_us = incident.at_us.max(last_hold_end_us);
                    trip.holds.push((from_us, from_us + delay_us));
                    trip.ends_us = until_us;
                }
                IncidentKind::Dropped => {
                    trip.ends_us = incident.at_us;
                    trip.end = TripEnd::Dropped;
                }
                IncidentKind::Lost | IncidentKind::LinkIsCut | IncidentKind::ReceiverIsDown => {}
            }
        }
        trip
    }

    /// The fraction of the way that the message has covered at a time, from 0 to 1.
    pub fn progress_at(&self, at_us: f64) -> f64 {
        let at_us = at_us.min(self.ends_us as f64);
        // How much of a hold lies before `at_us`.
        let elapsed_part =
            |&(from, until): &(u64, u64)| at_us.min(until as f64) - at_us.min(from as f64);
        let held_us: f64 = self.holds.iter().map(elapsed_part).sum();
        let moved_us = at_us - held_us - self.sent_us as f64;
        (moved_us / self.flight_us as f64).clamp(0.0, 1.0)
    }

    /// The leg at a time, or the next leg if the message is held up then.
    pub fn leg_at(&self, at_us: u64) -> Leg {
        // Legs are the gaps between the holds.
        let starts = once(self.sent_us).chain(self.holds.iter().map(|(_, until)| *until));
        let ends = (self.holds.iter().map(|(from, _)| *from)).chain(once(self.ends_us));
        let leg = (starts.zip(ends)).find(|(from, until)| from < until && at_us < *until);
        let (from_us, until_us) = leg.unwrap_or((self.ends_us, self.ends_us));
        Leg {
            start_progress: self.progress_at(from_us as f64),
            from_us,
            until_us,
        }
    }

    /// Whether the message is lost or dropped on the way.
    pub fn is_cut_short(&self) -> bool {
        self.end != TripEnd::Arrives
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_held_up_stands_still_and_then_goes_on() {
        let trip = Trip {
            sent_us: 1000,
            flight_us: 100,
            ends_us: 1160,
            end: TripEnd::Arrives,
            holds: vec![(1020, 1050), (1050, 1060), (1090, 1110)],
        };
        for (t_us, share) in [
            (0.0, 0.0),
            (1010.0, 0.1),
            (1020.0, 0.2),
            (1055.0, 0.2),
            (1060.0, 0.2),
            (1090.0, 0.5),
            (1100.0, 0.5),
            (1110.0, 0.5),
            (1159.0, 0.99),
            (1160.0, 1.0),
            (9999.0, 1.0),
        ] {
            assert!((trip.progress_at(t_us) - share).abs() < 1e-9, "{t_us}");
        }
        for t_us in 990..1200 {
            let leg = trip.leg_at(t_us);
            let on_leg = t_us.clamp(leg.from_us, leg.until_us) - leg.from_us;
            let share = leg.start_progress + on_leg as f64 / trip.flight_us as f64;
            assert!(
                (trip.progress_at(t_us as f64) - share).abs() < 1e-9,
                "{t_us}"
            );
        }
        let dropped = Trip {
            ends_us: 1030,
            end: TripEnd::Dropped,
            ..trip
        };
        assert_eq!(dropped.progress_at(2000.0), 0.2);
    }
}
