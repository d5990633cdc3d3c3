//! Messages whose arrival time or loss is fixed by the scenario's `deliveries`, instead of drawn at random.

use crate::primitives::ids::Place;
use crate::primitives::names::MessageKind;
use crate::primitives::time::SimTime;

/// A message, and when it arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delivery {
    /// The sender.
    pub from: Place,
    /// The receiver.
    pub to: Place,
    /// The kind of message.
    pub message: MessageKind,
    /// Which of the messages of this kind from this sender to this receiver is meant, from 1.
    pub number: u32,
    /// When it arrives, or `None` if it is lost. If it is only sent after this time, it arrives at once.
    pub arrives: Option<SimTime>,
}
