//! Drops or delays messages that are on the wire, as a script or a person orders.
//!
//! Such a message is an event in the queue. It is identified by that event's cause, which is its `Sent` record in the trace.
//! A *stream* is an ordered channel: there is one for each sender, receiver and partition.
//! The engine gives each record that it adds to the trace the cause in `self.cause`.

use super::{Envelope, Event, EventKind, Step};
use crate::primitives::ids::Place;
use crate::primitives::ordered::sort_by_key;
use crate::primitives::time::SimTime;
use crate::protocol::Replica;
use crate::protocol::streams::StreamId;
use crate::scenario::MessageSelector;
use crate::trace::{Kind, Seq, Sink};

impl Envelope {
    /// The message's stream, if it must arrive in order.
    pub(super) fn stream(&self) -> Option<StreamId> {
        match (self.from, self.to) {
            (Place::Node(from), Place::Node(to)) => Some((from, to, self.stream_partition?)),
            _ => None,
        }
    }
}

impl<R: Replica> Event<R> {
    /// The sender, receiver and kind, if the event is a message on the wire.
    fn envelope(&self) -> Option<Envelope> {
        match self.kind {
            EventKind::Deliver { envelope, .. } | EventKind::Lose { envelope, .. } => {
                Some(envelope)
            }
            _ => None,
        }
    }

    /// The stream of an ordered message that will arrive. `None` for all other events.
    fn delivery_stream(&self) -> Option<StreamId> {
        match self.kind {
            EventKind::Deliver { envelope, .. } => envelope.stream(),
            _ => None,
        }
    }
}

impl<R: Replica, S: Sink + ?Sized> Step<'_, R, S> {
    /// Drops the selected message at once.
    pub(super) fn drop_message(&mut self, selector: &MessageSelector) {
        if let Some(sent) = self.select_message(selector) {
            self.drop_sent(sent);
        }
    }

    /// Drops all matching messages at once.
    pub(super) fn drop_messages_where(&mut self, is_match: &dyn Fn(Envelope) -> bool) {
        for sent in self.find_messages(|event| event.envelope().is_some_and(is_match)) {
            self.drop_sent(sent);
        }
    }

    fn drop_sent(&mut self, sent: Seq) {
        if self.dequeue_message(sent).is_some() {
            self.world.in_flight_count -= 1;
            self.cause = Some(sent);
            self.record(Kind::Dropped);
            self.cause = None;
        }
    }

    /// Delays the selected message. Later ones in its stream wait for it.
    pub(super) fn delay_message(&mut self, selector: &MessageSelector, by_us: u64) {
        let Some(sent) = self.select_message(selector) else {
            return;
        };
        let Some((original_at, event)) = self.dequeue_message(sent) else {
            return;
        };
        let stream = event.delivery_stream();
        let mut delayed_until = original_at.after_us(by_us);
        self.requeue_delayed(delayed_until, event);
        let Some(stream) = stream else { return };
        let is_later =
            |event: &Event<R>| event.cause > Some(sent) && event.delivery_stream() == Some(stream);
        for later in self.find_messages(is_later) {
            let Some((arrives_at, event)) = self.dequeue_message(later) else {
                continue;
            };
            debug_assert!(
                arrives_at > original_at,
                "no message in a stream overtakes another"
            );
            // A stream arrives in order. If this message need not wait, no later one has to.
            if arrives_at > delayed_until {
                self.world.queue.push(arrives_at, event);
                break;
            }
            delayed_until = delayed_until.after_us(1);
            self.requeue_delayed(delayed_until, event);
        }
        self.world.streams.hold_until(stream, delayed_until);
    }

    /// The `Sent` record of the selected message, if it is on the wire.
    fn select_message(&self, selector: &MessageSelector) -> Option<Seq> {
        let (from, to) = (
            self.resolve_places(selector.from),
            self.resolve_places(selector.to),
        );
        let is_match = |envelope: Envelope| {
            from.contains(envelope.from)
                && to.contains(envelope.to)
                && selector.message.is_none_or(|kind| envelope.kind == kind)
        };
        let matches = self.find_messages(|event| event.envelope().is_some_and(is_match));
        // `number` counts from 1.
        matches.get(usize::from(selector.number) - 1).copied()
    }

    /// The `Sent` records of the matching messages, oldest first.
    fn find_messages(&self, is_match: impl Fn(&Event<R>) -> bool) -> Vec<Seq> {
        let events = self.world.queue.events().filter(|event| is_match(event));
        let mut sent: Vec<Seq> = events.filter_map(|event| event.cause).collect();
        // This sort takes a pair as its key, and only one half is needed.
        sort_by_key(&mut sent, |seq| (0, seq.0.into()));
        sent
    }

    fn dequeue_message(&mut self, sent: Seq) -> Option<(SimTime, Event<R>)> {
        let is_match = |event: &Event<R>| event.cause == Some(sent) && event.envelope().is_some();
        self.world.queue.extract(is_match).pop()
    }

    fn requeue_delayed(&mut self, at: SimTime, event: Event<R>) {
        if let Some(envelope) = event.envelope() {
            self.world.quiescence.mark_in_flight(envelope.kind, at);
        }
        self.cause = event.cause;
        self.record(Kind::Delayed { ends: at });
        self.cause = None;
        self.world.queue.push(at, event);
    }
}
