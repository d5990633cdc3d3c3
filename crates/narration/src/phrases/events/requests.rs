//! Sentences that only the text log needs, because the web app's picture shows these things: where a request goes,
//! why it is rejected, and who leads at the start.
//! A *record* is one event in the trace of a simulated run. `tr!` translates and formats a text.

use replication::primitives::ids::Place;
use replication::trace::{Kind, MessageKind, Record};
use run_index::{Message, Moment};
use text::tr;

use super::{leaders, messages};
use crate::wording::Wording;

pub(super) fn describe(moment: &Moment<'_>, record: &Record) -> Option<String> {
    match record.kind {
        Kind::Sent { .. } => describe_request(moment, &Message::sent_in(record)?),
        Kind::Delivered => {
            // The cause of a delivery is the record that sent the message.
            let (_, message) = moment.message(record.cause?)?;
            describe_rejection(moment, &message)
        }
        // The initial leader.
        Kind::Promoted { .. } => leaders::describe(moment, record),
        _ => None,
    }
}

fn describe_request(moment: &Moment<'_>, message: &Message) -> Option<String> {
    let is_request = match message.kind {
        MessageKind::Write | MessageKind::Read | MessageKind::Store | MessageKind::Fetch => true,
        // Without an operation, the client only asks how far the replicas are behind.
        MessageKind::Ask => message.carries.op.is_some(),
        _ => false,
    };
    let from_client = matches!(message.from, Place::Client(_));
    (is_request && from_client).then(|| {
        let request = messages::describe_message(moment, message);
        let [from, to] = [message.from, message.to].map(|place| moment.place_name(place));
        tr!("{request} goes from {from} to {to}.")
    })
}

fn describe_rejection(moment: &Moment<'_>, message: &Message) -> Option<String> {
    let reason = match message.kind {
        MessageKind::NotLeader if moment.run.scenario().is_chain() => {
            tr!(context: "said of a replica", "is not at that end of the chain")
        }
        MessageKind::NotLeader if moment.has_logs() => {
            tr!(context: "said of a replica", "does not lead")
        }
        MessageKind::NotLeader => tr!(context: "said of a replica", "takes no requests now"),
        MessageKind::Refused if moment.is_multi_leader() => {
            tr!(context: "said of a replica", "refuses the request")
        }
        MessageKind::Refused => tr!(context: "said of a replica", "reaches too few copies"),
        _ => return None,
    };
    let [from, to] = [message.from, message.to].map(|place| moment.place_name(place));
    Some(tr!("{to} hears that {from} {does}.", does = reason))
}
