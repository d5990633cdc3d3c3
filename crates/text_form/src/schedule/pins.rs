//! Decides which messages are held back or lost.
//!
//! A text speaks of writes ("x = 1 reaches Pune"), but a scenario can only fix the delivery of a single message. So each
//! message of a trial run is matched against the text. If a line is about it, it gets a [`Pin`], which becomes an entry
//! of the scenario's `deliveries`.
//! A message is *held back* if it stays in flight until a later line. An `event` or a `write` is an index into the events of
//! the text, and `starts` has the start times in ms of the events that are scheduled so far.

use replication::run::Run;
use replication::trace::{Kind, MessageKind};
use serde_json::{Value as Json, json};

use super::{Scheduler, SentMessage, TraceIndex, at_ms};
use crate::parse::DeliveryOutcome;
use crate::resolve::{Event, MessageId, ReplicaList, UNSCHEDULED_MS};

/// The delivery that the text prescribes for a message.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Pin {
    /// The message arrives when the event with this index starts.
    AtEvent(usize),
    /// No line delivers the message, so it stays in flight until the last event is over.
    AtEnd,
    Lost,
}

impl Pin {
    /// The pin for a message that arrives or is lost in `event`.
    pub fn new(outcome: DeliveryOutcome, event: usize) -> Pin {
        match outcome {
            DeliveryOutcome::Arrives => Pin::AtEvent(event),
            DeliveryOutcome::Lost | DeliveryOutcome::NeverReaches => Pin::Lost,
        }
    }
}

impl Scheduler<'_> {
    /// The delivery that the text prescribes for a message, or `None` if the message may arrive normally.
    pub(super) fn pin_for(&self, message: &SentMessage, trace: &TraceIndex<'_>) -> Option<Pin> {
        let Some((write, replica)) = message.replicated_write else {
            return self.loses_first_append(message).then_some(Pin::Lost);
        };
        // A hint (a write that another replica hands over later) is held back only by a line that names its receiver.
        let is_hint = message.id.kind == MessageKind::Hint;
        let mut events = self.program.events.iter().enumerate();
        let explicit = events.find_map(|(index, event)| match &event.value {
            Event::Delivery {
                write: other,
                outcome,
                replicas,
                applies_to_all,
            } if *other == write && !(is_hint && *applies_to_all) && replicas.contains(replica) => {
                Some(Pin::new(*outcome, index))
            }
            _ => None,
        });
        let pin = explicit.or_else(|| {
            let reaching = self.program.reaching(write)?;
            // No line names this replica. Then "writes x = 1 reaching Oslo" holds the write back from all replicas but Oslo,
            // unless a new leader has taken over since, because that brings all replicas up to date.
            let is_held_back = !is_hint
                && !reaching.contains(replica)
                && !trace.has_new_leader(at_ms(self.starts[write])..=message.at);
            is_held_back.then_some(Pin::AtEnd)
        })?;
        let is_applicable = if pin == Pin::Lost {
            // Only the first attempt is lost. The protocol may send the write again.
            let first = trace.first_carrier(write, replica);
            first.is_some_and(|first| first.id == message.id)
        } else {
            // A message can't arrive before it is sent.
            self.arrival_ms(pin).is_none_or(|ms| message.at < at_ms(ms))
        };
        is_applicable.then_some(pin)
    }

    /// Whether this message carries the first log entry of a new Raft leader, and must be lost. That entry decides later elections.
    /// So if the line after "takes over" says which replicas a write reaches, the entry must reach only those too.
    fn loses_first_append(&self, message: &SentMessage) -> bool {
        let started_count = self.starts.partition_point(|ms| at_ms(*ms) <= message.at);
        let takeover = (0..started_count)
            .rev()
            .find_map(|event| Some((event, self.raft_takeover(event)?)));
        let Some((event, script_index)) = takeover else {
            return false;
        };
        let replicas = match self.program.event(event + 1) {
            Some(Event::Operation(operation)) => operation.reaching.as_ref(),
            Some(Event::Delivery {
                outcome: DeliveryOutcome::Arrives,
                replicas,
                ..
            }) => Some(replicas),
            _ => None,
        };
        let MessageId { kind, from, to, .. } = &message.id;
        let is_named = |replicas: &ReplicaList| {
            let mut ids = replicas.ids();
            ids.any(|replica| self.program.symbols.replica_name(replica) == to)
        };
        // At most one event has started since the takeover.
        let is_just_after_takeover = started_count <= event + 2;
        is_just_after_takeover
            && *kind == MessageKind::Append
            && self.document["script"][script_index]["promote"] == **from
            && replicas.is_some_and(|replicas| !is_named(replicas))
    }

    /// Drops the messages of a crashing node that are still held back, unless a later line delivers one on that
    /// link.
    pub(super) fn drop_held_back(&mut self, node: &str, crash_ms: u64, run: &dyn Run) {
        let trace = TraceIndex::new(self.program, run);
        // Whether a line that is not scheduled yet delivers a message from `node` to `to`.
        let is_awaited = |to: &str| {
            let is_later =
                |pin: Pin| matches!(pin, Pin::AtEvent(event) if event >= self.starts.len());
            self.pins
                .iter()
                .any(|(id, pin)| id.from == node && id.to == to && is_later(*pin))
        };
        let is_dropped = |message: &SentMessage| {
            trace
                .delivery_record(message.seq)
                .is_some_and(|record| record.kind == Kind::Dropped)
        };
        let waiting = trace.messages.iter().filter(|message| {
            message.is_held_back() && message.at < at_ms(crash_ms) && !is_dropped(message)
        });
        let abandoned = waiting
            .map(|message| &message.id)
            .filter(|id| id.from == node && !is_awaited(&id.to));
        let drops = abandoned.map(|id| json!({ "at_ms": crash_ms, "drop": { "from": id.from, "to": id.to, "message": id.kind.name() } }));
        let drops: Vec<Json> = drops.collect();
        if let Some(script) = self.document["script"].as_array_mut() {
            script.extend(drops);
        }
    }

    /// The entry of the scenario's `deliveries` for a pinned message.
    pub(super) fn delivery_entry(&self, message: &MessageId, pin: Pin) -> Json {
        let mut entry = json!({ "message": message.kind.name(), "from": message.from, "to": message.to, "number": message.number });
        if pin == Pin::Lost {
            entry["lost"] = true.into();
        } else {
            entry["at_ms"] = self.arrival_ms(pin).unwrap_or(UNSCHEDULED_MS).into();
        }
        entry
    }

    /// When a pinned message arrives, in ms. `None` if it is lost, or if that moment is not scheduled yet.
    fn arrival_ms(&self, pin: Pin) -> Option<u64> {
        match pin {
            Pin::AtEvent(event) => self.starts.get(event).copied(),
            Pin::AtEnd => self.starts.get(self.program.events.len()).copied(),
            Pin::Lost => None,
        }
    }
}
