//! Messages whose arrival the scenario decides.

use crate::primitives::ids::Place;
use crate::primitives::names::MessageKind;
use crate::primitives::ordered::Ordered;
use crate::primitives::time::SimTime;
use crate::trace::{Kind, Record, Seq};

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

impl Delivery {
    /// Each message that these records send, with the entry of `deliveries` that names it and leaves its arrival as it is.
    /// The records are those of a run, from its start.
    pub fn of_each_sent(records: &[Record]) -> impl Iterator<Item = (Seq, Delivery)> {
        let mut counted: Ordered<(Place, Place, MessageKind), u32> = Ordered::default();
        records.iter().filter_map(move |record| {
            let Kind::Sent {
                from,
                to,
                message,
                arrives,
                ..
            } = record.kind
            else {
                return None;
            };
            let number = counted.or_insert((from, to, message), 0);
            *number += 1;
            Some((
                record.seq,
                Delivery {
                    from,
                    to,
                    message,
                    number: *number,
                    arrives,
                },
            ))
        })
    }
}
