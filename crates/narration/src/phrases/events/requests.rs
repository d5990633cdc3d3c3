//! Who asks whom, and why a request is turned away. On the page the picture shows this.

use replication::primitives::ids::Place;
use replication::trace::{Kind, MessageKind, Record};
use run_index::{Message, Moment};
use text::tr;

use super::{leaders, messages};
use crate::wording::Wording;

/// What only a reader without the picture has to be told.
pub(super) fn words(moment: &Moment<'_>, record: &Record) -> Option<String> {
    match record.kind {
        Kind::Sent { .. } => asked(moment, &Message::of(record)?),
        Kind::Delivered => turned_away(moment, &moment.message(record.cause?)?.1),
        // Says who leads at the start.
        Kind::Promoted { .. } => leaders::words(moment, record),
        _ => None,
    }
}

fn asked(moment: &Moment<'_>, message: &Message) -> Option<String> {
    let is_request = match message.kind {
        MessageKind::Write | MessageKind::Read | MessageKind::Store | MessageKind::Fetch => true,
        // Without an operation, the client only asks how far the replicas are behind.
        MessageKind::Ask => message.carries.op.is_some(),
        _ => false,
    };
    let from_client = matches!(message.from, Place::Client(_));
    (is_request && from_client).then(|| {
        let request = messages::describe_message(moment, message);
        let (from, to) = (
            moment.place_name(message.from),
            moment.place_name(message.to),
        );
        tr!("{request} goes from {from} to {to}.")
    })
}

fn turned_away(moment: &Moment<'_>, message: &Message) -> Option<String> {
    let does = match message.kind {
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
    let (from, to) = (
        moment.place_name(message.from),
        moment.place_name(message.to),
    );
    Some(tr!("{to} hears that {from} {does}."))
}
