//! The texts and colours in a space-time diagram: of the bars of operations, the arrows of messages, and the remarks on lanes.
//!
//! A *lane* is the horizontal line of one `Place`: a client or a node. Each bar has four alternative labels, the longest first,
//! such as "write x = 1", "write 1", "1" and "1". The middle two name the key too if the diagram has several.

use narration::Wording;
use replication::primitives::ids::{Change, KeyId, KeySet, OpId, Place, Value, WriteId};
use replication::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};
use run_index::{Delivery, Message, Moment, Request};
use text::language::joined;
use text::phrase::shorten;
use text::tr;

use super::holdings::WrittenValues;
use super::{LINES_MAX, OperationBar, Remark, Transfer, VALUE_CHARS_MAX};
use crate::appearance::Appearance;
use crate::diagram::axis::Window;
use crate::diagram::lanes::lane_of;

/// The values that a read or one of its messages returns.
#[derive(Default)]
struct ValueList {
    text: String,
    /// The newest write among the values, which gives the list its colour.
    newest_write: Option<WriteId>,
}

/// Returns the bar of a request. `diagram_keys` are all keys in the diagram: if there are several, values name their keys.
pub(super) fn operation_bar(
    moment: &Moment<'_>,
    request: &Request,
    diagram_keys: KeySet,
) -> OperationBar {
    let (kind_class, write, labels) = match request.action {
        Action::Write { write, key, change } => {
            let labels = write_labels(moment, write, key, change, diagram_keys);
            ("writes", Some(write), labels)
        }
        Action::Read { keys } => {
            let values = ValueList::of_results(moment, request, keys);
            let labels = read_labels(moment, keys, values.text, diagram_keys);
            ("reads", values.newest_write, labels)
        }
    };
    let has_failed = failure_text(request).is_some();
    let kind_class = if has_failed { "fails" } else { kind_class };
    let end_us = request.end.map_or(u64::MAX, |end| end.at_us);
    OperationBar {
        op: request.op,
        seq: request.end.map_or(request.invoked, |end| end.seq),
        during: Window::new(request.start_us, end_us),
        class: format!("{} {}", kind_class, moment.hue_class(write)),
        labels,
    }
}

fn write_labels(
    moment: &Moment<'_>,
    write: WriteId,
    key: KeyId,
    change: Change,
    diagram_keys: KeySet,
) -> [String; 4] {
    let value = shorten(&moment.request_label(write), VALUE_CHARS_MAX);
    let assignment = moment.assignment_text(key, &value);
    let short = moment.with_key_if_several(key, &value, diagram_keys);
    match change {
        Change::Set(Value::Absent) => labels_without_value(
            tr!(context: "what a client does, in a diagram", "delete {key}", key = moment.names.key(key)),
            tr!(context: "what a client does, in a diagram", "delete"),
        ),
        Change::Set(_) | Change::Call(_) => [
            tr!(context: "what a client does, in a diagram", "write {value}", value = assignment),
            tr!(context: "what a client does, in a diagram", "write {value}", value = short),
            short,
            value,
        ],
        // A change such as "cart + milk" needs no verb.
        _ => [assignment.clone(), assignment, short, value],
    }
}

/// `values` is what the read has returned, and is empty if it has returned nothing.
fn read_labels(
    moment: &Moment<'_>,
    read_keys: KeySet,
    values: String,
    diagram_keys: KeySet,
) -> [String; 4] {
    let names = Vec::from_iter(read_keys.iter().map(|key| moment.names.key(key)));
    if values.is_empty() {
        return labels_without_value(
            tr!(context: "what a client does, in a diagram", "read {keys}", keys = comma_list(&names)),
            tr!(context: "what a client does, in a diagram", "read"),
        );
    }
    // The values of several keys have their names already.
    let (assignment, short) = match read_keys.iter().next() {
        Some(key) if names.len() == 1 => (
            moment.assignment_text(key, &values),
            moment.with_key_if_several(key, &values, diagram_keys),
        ),
        _ => (values.clone(), values.clone()),
    };
    [
        tr!(context: "what a client does, in a diagram", "read: {value}", value = assignment),
        tr!(context: "what a client does, in a diagram", "read: {value}", value = short),
        short,
        values,
    ]
}

fn labels_without_value(full: String, verb: &str) -> [String; 4] {
    [full.clone(), full.clone(), full, verb.to_owned()]
}

pub(super) fn comma_list(names: &[&str]) -> String {
    joined(names, &|most, next| tr!(context: "list", "{most}, {next}"))
}

/// Returns the remark at the end of a request's bar, if the request has failed.
pub(super) fn failure_remark(request: &Request) -> Option<Remark> {
    Some(Remark {
        place: Place::Client(request.op.client),
        at_us: request.end?.at_us,
        text: failure_text(request)?.to_owned(),
        class: "f-title t-warn",
    })
}

fn failure_text(request: &Request) -> Option<&'static str> {
    match request.end?.outcome {
        Outcome::Unknown => Some(tr!(context: "a request", "no answer")),
        Outcome::Refused | Outcome::PositionLost => Some(tr!(context: "a request", "refused")),
        _ => None,
    }
}

/// Returns the arrow of the message that record `seq` sent, unless it stays within one lane.
pub(super) fn message(moment: &Moment<'_>, seq: Seq) -> Option<Transfer> {
    let (sending, message) = moment.message(seq)?;
    let (from, to) = (lane_of(moment, message.from), lane_of(moment, message.to));
    if from == to {
        return None;
    }
    let (colour, text) = if let MessageKind::Answer | MessageKind::Fetched = message.kind {
        let values = ValueList::of_answer(moment, sending, &message).unwrap_or_default();
        (moment.hue_class(values.newest_write), values.text)
    } else {
        let (colour, text) = colour_and_text(moment, &message);
        (colour, text.to_owned())
    };
    let (delivery, ends_us) = moment.delivery(sending, &message);
    Some(Transfer {
        seq,
        from,
        to,
        during: Window::new(sending.at.0, ends_us),
        arrives: delivery == Delivery::Arrives,
        colour,
        text,
        is_replica_answer: message.kind == MessageKind::Fetched,
    })
}

/// Returns the CSS class of a message's colour, and its text, which may be empty.
fn colour_and_text(moment: &Moment<'_>, message: &Message) -> (&'static str, &'static str) {
    let write = moment.carried_write(message);
    let write_colour = write.map_or("m-other", |_| moment.hue_class(write));
    match message.kind {
        MessageKind::Read | MessageKind::Fetch => ("m-asks", ""),
        MessageKind::Done => ("m-done", tr!(context: "a message in a diagram", "done")),
        MessageKind::Ack if message.carries.upto.is_none() => ("m-other", ""),
        MessageKind::Ack
        | MessageKind::Stored
        | MessageKind::Hinted
        | MessageKind::HandedOff
        | MessageKind::Repaired
        | MessageKind::Replicated => ("m-other", tr!(context: "a message in a diagram", "ok")),
        MessageKind::VoteRequest => ("m-leads", tr!(context: "a message in a diagram", "vote?")),
        MessageKind::Vote => ("m-leads", tr!(context: "a message in a diagram", "vote")),
        MessageKind::Appoint if moment.run.scenario().is_chain() => (
            "m-leads",
            tr!(context: "a message in a diagram", "new chain"),
        ),
        MessageKind::Appoint => (
            "m-leads",
            tr!(context: "a message in a diagram", "you lead"),
        ),
        MessageKind::Inspect | MessageKind::Inspected => ("m-leads", ""),
        MessageKind::Append if message.carries_no_op() => {
            ("m-leads", tr!(context: "a message in a diagram", "I lead"))
        }
        MessageKind::Ask => (
            "m-other",
            tr!(context: "a message in a diagram", "who leads?"),
        ),
        MessageKind::NotLeader => (
            "m-other",
            tr!(context: "a message in a diagram", "not the leader"),
        ),
        MessageKind::TooStale | MessageKind::PositionLost | MessageKind::Refused => {
            ("m-other", tr!(context: "a request", "refused"))
        }
        MessageKind::Compare => ("m-other", tr!(context: "a message in a diagram", "compare")),
        MessageKind::Repair | MessageKind::Differ => (
            write_colour,
            tr!(context: "a message in a diagram", "repair"),
        ),
        MessageKind::Hint | MessageKind::Handoff => (
            write_colour,
            tr!(context: "a write that is kept for another replica", "hint"),
        ),
        MessageKind::Snapshot => (
            write_colour,
            tr!(context: "a message in a diagram", "snapshot"),
        ),
        _ => (write_colour, ""),
    }
}

impl ValueList {
    /// Lists values, each given with its key and its write. They name their keys if there are several `keys`. Siblings are
    /// separated by "|".
    fn new(
        moment: &Moment<'_>,
        values: Vec<(KeyId, Value, Option<WriteId>)>,
        keys: KeySet,
    ) -> Self {
        let (mut list, mut previous_key) = (ValueList::default(), None);
        for (key, value, write) in values {
            let value = shorten(&moment.value_label(key, value), VALUE_CHARS_MAX);
            list.text += &match previous_key.replace(key) {
                Some(previous) if previous == key => format!(" | {value}"),
                Some(_) => format!(", {}", moment.with_key_if_several(key, &value, keys)),
                None => moment.with_key_if_several(key, &value, keys),
            };
            list.newest_write = list.newest_write.max(write);
        }
        list
    }

    /// Lists what a read has returned. Empty unless it has ended.
    fn of_results(moment: &Moment<'_>, read: &Request, keys: KeySet) -> Self {
        if read.end.is_none() {
            return ValueList::default();
        }
        let values = (read.results.iter()).map(|result| (result.key, result.value, result.write));
        ValueList::new(moment, values.collect(), keys)
    }

    /// Lists the values in an answer to a read.
    fn of_answer(moment: &Moment<'_>, sending: &Record, message: &Message) -> Option<Self> {
        let read_op = message.carries.op?;
        let read = moment.index.requests.get(read_op);
        let keys = match read.map(|read| read.action) {
            Some(Action::Read { keys }) => keys,
            _ => KeySet::default(),
        };
        // A coordinator passes on what others have looked up.
        if moment.is_leaderless() && message.kind == MessageKind::Answer {
            return Some(ValueList::of_results(moment, read?, keys));
        }
        // Any other sender has looked the values up in the step in which it sends them.
        let before = &moment.run.records()[..sending.seq.index()];
        let is_earlier_step =
            |record: &Record| record.at != sending.at || record.cause != sending.cause;
        let step_start = (before.iter().rposition(is_earlier_step)).map_or(0, |index| index + 1);
        let values = (before[step_start..].iter()).filter_map(|record| {
            let Kind::Served {
                node,
                op,
                key,
                held,
            } = record.kind
            else {
                return None;
            };
            let is_in_message = op == read_op
                && Place::Node(node) == message.from
                && message.carries.key.is_none_or(|carried| carried == key);
            is_in_message.then_some((key, held.value, held.write))
        });
        Some(ValueList::new(moment, values.collect(), keys))
    }
}

/// Returns the hand-over from another client that an operation has waited for, if any.
pub(super) fn handover(moment: &Moment<'_>, op: OpId) -> Option<Transfer> {
    let handover = moment.handover_for(op)?;
    let seq = moment.index.requests.get(op)?.invoked;
    Some(Transfer {
        seq,
        from: Place::Client(handover.plan.from.client),
        to: Place::Client(op.client),
        during: Window::new(handover.sent_us, moment.time_of(seq)),
        arrives: true,
        colour: "m-other",
        text: tr!(context: "a client passes its work to another", "hands over").to_owned(),
        is_replica_answer: false,
    })
}

/// Returns remarks on what replicas do that their lanes don't show: they drop writes, keep them for others, or stop.
pub(super) fn replica_remarks(
    moment: &Moment<'_>,
    window: Window,
    values: &WrittenValues,
) -> Vec<Remark> {
    let records = moment.run.records();
    let first = records.partition_point(|record| record.at.0 < window.from_us);
    let in_window = (records[first..].iter()).take_while(|record| record.at.0 <= window.to_us);
    let value = |write| shorten(&values.label(moment, write), VALUE_CHARS_MAX);
    let drops = |write| tr!(context: "what a replica does, in a diagram", "drops {write}", write = value(write));
    let remark = |record: &Record| {
        let (node, text) = match record.kind {
            Kind::HintGone {
                node,
                write,
                expired: true,
                ..
            } => (node, drops(write)),
            Kind::Stored {
                node,
                write,
                newest: false,
                ..
            } if !moment.is_mergeable(write) && !moment.has_version_vectors() => {
                (node, drops(write))
            }
            Kind::HintKept {
                node, home, write, ..
            } => (
                node,
                tr!(context: "what a replica does, in a diagram", "keeps {write} for {who}", write = value(write), who = moment.names.node(home)),
            ),
            Kind::Crashed {
                node,
                disk_lost: true,
            } => (node, tr!("disk lost").to_owned()),
            Kind::Restored { node, .. } => (
                node,
                tr!(context: "a replica, from a backup", "restored").to_owned(),
            ),
            Kind::LeaseLost { node, .. } => (node, tr!("lease ends").to_owned()),
            Kind::Stopped { node, .. } => (
                node,
                tr!(context: "what a replica does, in a diagram", "stops").to_owned(),
            ),
            _ => return None,
        };
        Some(Remark {
            place: Place::Node(node),
            at_us: record.at.0,
            text,
            class: "f-plain",
        })
    };
    in_window.filter_map(remark).take(LINES_MAX).collect()
}
