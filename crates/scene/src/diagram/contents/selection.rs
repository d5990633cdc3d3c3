//! Chooses the messages and the operations that a space-time diagram draws.
//!
//! The *trace* is the list of a run's event records, and a `Seq` is the index of one. A message is identified by the record that
//! sent it. The *evidence* of a violation (a broken consistency guarantee) is the trace records that prove it.

use replication::primitives::ids::OpId;
use replication::primitives::ordered::sort_by_key;
use replication::promise::Promise;
use replication::trace::{MessageKind, Seq};
use run_index::{Delivery, Moment, featured_promises};

use super::LINES_MAX;
use crate::diagram::axis::Window;
use crate::diagram::evidence::Evidence;
use crate::diagram::view::DiagramView;

/// How many messages from before the window are considered, because they may still be in flight.
const EARLIER_MESSAGES_MAX: usize = 200;

/// Returns the messages in a view that are worth drawing. `None` if there are too many to draw.
pub(super) fn messages(
    moment: &Moment<'_>,
    view: DiagramView,
    evidence: Option<&Evidence<'_>>,
) -> Option<Vec<Seq>> {
    // The significant messages are all but constant chatter, such as heartbeats.
    let (all, window) = (moment.index.messages.significant(), view.window);
    let start = all.partition_point(|seq| moment.time_of(*seq) < window.from_us);
    let end = all.partition_point(|seq| moment.time_of(*seq) < window.to_us);
    if end - start > LINES_MAX {
        return None;
    }
    // The messages that should have brought a missing write to a replica.
    let carriers = evidence.map(Evidence::carriers).unwrap_or_default();
    // If vector clocks are shown, each message advances one, so none may be left out.
    let keeps_all = view.has_all_messages || moment.run.scenario().shows_clocks();
    // The many messages of an election would bury the operations. They are drawn if the run is about who leads, or has no
    // operations.
    let promise = evidence
        .map(|evidence| evidence.violation.promise)
        .or_else(|| featured_promises(moment.run.scenario()).next());
    let is_about_election =
        promise == Some(Promise::OneLeaderAtATime) || operations(moment, window).is_empty();

    let (mut chosen, mut lost_attempts) = (Vec::new(), Vec::new());
    for &seq in &all[start.saturating_sub(EARLIER_MESSAGES_MAX)..end] {
        let Some((sending, message)) = moment.message(seq) else {
            continue;
        };
        let (delivery, ends_us) = moment.delivery(sending, &message);
        let (op, write) = (message.carries.op, moment.carried_write(&message));
        let attempt = (message.from, message.to, message.kind, op, write);
        let is_lost = delivery != Delivery::Arrives;
        // Of several lost attempts to send the same thing, only the first is drawn.
        let is_lost_again = is_lost && lost_attempts.contains(&attempt);
        lost_attempts.extend(is_lost.then_some(attempt));
        let is_noise = match message.kind {
            // Nobody waits for the acknowledgement of a write whose client has its answer.
            MessageKind::Ack
            | MessageKind::Replicated
            | MessageKind::Stored
            | MessageKind::Repaired => {
                let request = write.and_then(|write| moment.request_of(write));
                request.is_none_or(|request| request.end.is_some_and(|end| end.at_us < ends_us))
            }
            // A client asks who leads, and is told.
            MessageKind::Ask | MessageKind::Told => true,
            // `Inspect` asks a replica how far its log is.
            MessageKind::Inspect if is_lost => true,
            MessageKind::VoteRequest
            | MessageKind::Vote
            | MessageKind::Inspect
            | MessageKind::Inspected => {
                // An intervention has dropped or delayed the message on purpose.
                !is_about_election && !moment.index.messages.has_intervention(seq)
            }
            // A message that arrives after the evidence has ended plays no part in the violation.
            _ => view.is_evidence && ends_us > window.to_us,
        };
        let is_required = keeps_all || carriers.iter().any(|(carrier, _)| *carrier == seq);
        if ends_us > window.from_us && (is_required || (!is_lost_again && !is_noise)) {
            chosen.push(seq);
        }
    }
    chosen.drain(..chosen.len().saturating_sub(LINES_MAX));
    Some(chosen)
}

/// Returns the operations that overlap a window, in the order of their starts. Empty if there are too many to draw.
pub(super) fn operations(moment: &Moment<'_>, window: Window) -> Vec<OpId> {
    let records = moment.run.records();
    let record_count = records.partition_point(|record| record.at.0 < window.to_us);
    let mut started: Vec<(Seq, OpId)> = Vec::new();
    for client in moment.clients() {
        let requests = moment.index.requests.newest_first(client.id, record_count);
        for request in requests.take(LINES_MAX + 1) {
            if request.end.is_none_or(|end| end.at_us > window.from_us) {
                started.push((request.invoked, request.op));
            }
        }
    }
    if started.len() > LINES_MAX {
        return Vec::new();
    }
    sort_by_key(&mut started, |(seq, _)| (seq.0.into(), 0));
    started.into_iter().map(|(_, op)| op).collect()
}

/// Returns the operation that a message names, or else the one that made the write that it carries.
pub(super) fn op_of_message(moment: &Moment<'_>, seq: Seq) -> Option<OpId> {
    let (_, message) = moment.message(seq)?;
    let op_of_write = || Some(moment.index.writes.get(moment.carried_write(&message)?)?.op);
    message.carries.op.or_else(op_of_write)
}
