//! Messages whose arrival the scenario decides.

use crate::primitives::ids::Place;
use crate::primitives::names::MessageKind;
use crate::primitives::time::SimTime;

/// A message, and when it arrives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delivery {
    /// Who sends it.
    pub from: Place,
    /// To whom.
    pub to: Place,
    /// Its kind.
    pub message: MessageKind,
    /// Its number among all messages of this kind that this sender has sent to this receiver, from 1.
    pub number: u32,
    /// When it arrives. If it is sent later, it takes no time. `None` if it is lost.
    pub arrives: Option<SimTime>,
}
