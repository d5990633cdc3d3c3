//! Renders a run of a user's protocol as text, one line for each event.
//!
//! Trace records don't include the content of messages. So the hosts log that separately, and this file merges the two.

use std::collections::BTreeMap;
use std::fmt::Debug;

use super::host::{Payload, op_label};
use crate::primitives::ids::{ClientId, KeyId, NodeId, OpId, Place, Places, Value, Version};
use crate::primitives::time::SimTime;
use crate::scenario::{Names, Scenario};
use crate::trace::{Action, Kind, MessageKind, Outcome, Record, Seq};

/// An event at a host that the trace does not show.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum HostedEvent<M> {
    /// A payload with its sequence number, which its `Sent` record has too.
    Sent(u32, Payload<M>),
    SentToItself(M),
    Timer(u32),
}

/// A host's event, and its position among the records.
pub(super) struct LoggedEvent<M> {
    /// The index of the record that follows the event.
    pub before_record: usize,
    pub at: SimTime,
    pub node: NodeId,
    pub event: HostedEvent<M>,
}

/// A legend, and one line for each event up to `until`.
pub(super) fn text<M: Debug>(
    scenario: &Scenario,
    records: &[Record],
    log: &[LoggedEvent<M>],
    until: SimTime,
) -> String {
    let mut transcript = RunTranscript {
        names: &scenario.names,
        payloads: BTreeMap::new(),
        messages: BTreeMap::new(),
    };
    let mut text = legend(scenario);
    let mut add_line = |at: SimTime, line: Option<String>| {
        text.extend(line.map(|line| format!("{:>9} ms  {line}\n", format_ms(at))));
    };
    let mut log = log.iter().peekable();
    for record in records.iter().take_while(|record| record.at <= until) {
        while let Some(logged) = log.next_if(|logged| logged.before_record <= record.seq.index()) {
            add_line(logged.at, transcript.add_event(logged));
        }
        add_line(record.at, transcript.add_record(record));
    }
    text
}

fn legend(scenario: &Scenario) -> String {
    let Scenario {
        names,
        clients,
        structure,
        ..
    } = scenario;
    let clients =
        (0..clients.len() as u8).map(|id| format!("c{id} is {}", names.client(ClientId(id))));
    let keys = (0..structure.keys).map(|id| format!("k{id} is {}", names.key(KeyId(id))));
    let all = Vec::from_iter(clients.chain(keys)).join(", ");
    format!(
        "{all}. c0#3 is an operation of c0, and k0=7@v2 is the value 7 with version number 2.\n"
    )
}

struct RunTranscript<'a> {
    names: &'a Names,
    /// By sender and sequence number.
    payloads: BTreeMap<(NodeId, u32), String>,
    /// By a message's `Sent` record: the receiver, and a description.
    messages: BTreeMap<Seq, (Place, String)>,
}

impl RunTranscript<'_> {
    /// Returns the line for an event, if it has one. A payload is only kept, for the line of its record.
    fn add_event<M: Debug>(&mut self, logged: &LoggedEvent<M>) -> Option<String> {
        let node = self.names.node(logged.node);
        match &logged.event {
            HostedEvent::Sent(number, payload) => {
                let payload = match payload {
                    Payload::Message(message) => format!("{message:?}"),
                    Payload::Reply(request, value) => format!("reply({request:?}, {value:?})"),
                };
                self.payloads.insert((logged.node, *number), payload);
                None
            }
            HostedEvent::SentToItself(message) => {
                Some(format!("{node} receives {message:?} from itself"))
            }
            HostedEvent::Timer(timer) => Some(format!("{node} handles timer {timer}")),
        }
    }

    /// Returns the line for a record, if it has one.
    fn add_record(&mut self, record: &Record) -> Option<String> {
        let names = self.names;
        // What became of a message at its receiver. All other records return early.
        let fate = match record.kind {
            // After a timeout, clients probe which nodes are up. The host answers that, not the protocol.
            Kind::Sent {
                message: MessageKind::Ask | MessageKind::Told,
                ..
            } => return None,
            Kind::Sent {
                from,
                to,
                message,
                carries,
                ..
            } => {
                // Between two nodes, the adapter puts the payload's sequence number into `carries.upto`.
                let logged_payload = match (from, to, carries.upto) {
                    (Place::Node(node), Place::Node(_), Some(upto)) => {
                        self.payloads.get(&(node, upto.index))
                    }
                    _ => None,
                };
                let payload = match (logged_payload, carries.op) {
                    (Some(logged_payload), _) => logged_payload.clone(),
                    (None, Some(op)) => format!("{}({})", message.name(), op_label(op)),
                    (None, None) => message.name().to_owned(),
                };
                let from = names.place(from);
                let description =
                    format!("{payload} from {from}, sent at {}", format_ms(record.at));
                self.messages.insert(record.seq, (to, description));
                return Some(format!("{from} sends {payload} to {}", names.place(to)));
            }
            Kind::Delivered => "receives",
            Kind::Undelivered => "is down, and misses",
            Kind::Lost { cut: true } => "is cut off, and misses",
            Kind::Lost { .. } | Kind::Dropped => "never gets",
            kind => return Some(describe(kind, names)),
        };
        // The cause of a delivery or a loss is the message's `Sent` record.
        let (to, description) = self.messages.get(&record.cause?)?;
        Some(format!("{} {fate} {description}", names.place(*to)))
    }
}

fn describe(kind: Kind, names: &Names) -> String {
    let client =
        |op: OpId, does: &str| format!("{} {does} ({})", names.client(op.client), op_label(op));
    let place_list =
        |places: Places| Vec::from_iter(places.iter().map(|place| names.place(place))).join(", ");
    let key_value = |key, value| format!("{} = {}", names.key(key), names.value(value));
    match kind {
        Kind::Invoked {
            op,
            action: Action::Write { key, change, .. },
        } => client(
            op,
            &format!(
                "writes {}",
                key_value(key, change.applied_to(Value::Absent))
            ),
        ),
        Kind::Invoked {
            op,
            action: Action::Read { keys },
        } => {
            let keys = Vec::from_iter(keys.iter().map(|key| names.key(key)));
            client(op, &format!("reads {}", keys.join(", ")))
        }
        Kind::Saw { op, key, held, .. } => {
            client(op, &format!("sees {}", key_value(key, held.value)))
        }
        Kind::Ended { op, outcome } => match outcome {
            Outcome::Written { .. } | Outcome::Answered => client(op, "succeeds"),
            Outcome::Unknown => client(op, "times out"),
            Outcome::Refused | Outcome::PositionLost => client(op, "fails"),
        },
        Kind::Stored {
            node,
            key,
            version: Version::Stamp { at_us: number, .. },
            ..
        } => {
            format!(
                "{} has v{number} of {} on disk",
                names.node(node),
                names.key(key)
            )
        }
        Kind::Crashed { node, disk_lost } => {
            let disk = if disk_lost {
                ", and loses its disk"
            } else {
                ""
            };
            format!("{} crashes{disk}", names.node(node))
        }
        Kind::Restarted { node } => format!("{} restarts", names.node(node)),
        Kind::Paused { node } => format!("{} pauses", names.node(node)),
        Kind::Resumed { node } => format!("{} resumes", names.node(node)),
        Kind::Cut {
            from,
            to,
            both_ways,
        } => {
            let arrow = if both_ways { "<->" } else { "->" };
            format!("cut {} {arrow} {}", place_list(from), place_list(to))
        }
        Kind::Healed { from, to } => format!("heal {} <-> {}", place_list(from), place_list(to)),
        other => format!("{other:?}"),
    }
}

fn format_ms(at: SimTime) -> String {
    format!("{}.{:03}", at.0 / 1_000, at.0 % 1_000)
}
