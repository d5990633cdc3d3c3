//! Three lists of the trace records that matter to a viewer. Each record is given by its `Seq`, its position in the trace.
//!
//! - *Stops* are the records at which the player halts when the viewer steps through the run.
//! - *State changes* change the cluster, as a crash or a new leader does.
//! - *Narration events* trigger the captions that a scenario's author has written, such as one for "a write is acknowledged".

use replication::run::Run;
use replication::scenario::NarrationEvent;
use replication::trace::{DetailKind, Kind, MessageKind, Outcome, Record, Seq};

use crate::messages::message::{Message, is_chatter};
use crate::requests::index::{Request, RequestIndex};

/// How many occurrences of one [`NarrationEvent`] are kept.
const OCCURRENCES_MAX: usize = 8;

/// The notable records of a run, as far as it has been simulated.
#[derive(Clone, Debug, Default)]
pub struct EventIndex {
    stops: Vec<Seq>,
    state_changes: Vec<Seq>,
    narration_events: Vec<(NarrationEvent, Seq)>,
    /// How many of the run's details have been read. A detail is an event that is logged beside the records.
    detail_count: usize,
}

impl EventIndex {
    /// The records at which stepping stops.
    pub fn stops(&self) -> &[Seq] {
        &self.stops
    }

    /// Changes to replicas and links, new leaders, new settings, conflicts, hints, and writes whose outcome is unknown.
    pub fn state_changes(&self) -> &[Seq] {
        &self.state_changes
    }

    /// The first few records in which an event of a narration happens.
    pub fn occurrences(&self, event: NarrationEvent) -> impl Iterator<Item = Seq> {
        let matching = (self.narration_events.iter()).filter(move |(other, _)| *other == event);
        matching.map(|(_, seq)| *seq)
    }

    /// Indexes the next record of the trace.
    pub(crate) fn add(&mut self, record: &Record, run: &dyn Run, requests: &RequestIndex) {
        let causes_wait = self.read_details(record, run);
        if causes_wait || !is_skipped_by_stepping(record, run.records()) {
            self.stops.push(record.seq);
        }
        if is_state_change(&record.kind, requests) {
            self.state_changes.push(record.seq);
        }
        // A restore that has a cause follows a crash, and comes from what the disk had flushed. No backup is involved.
        let is_internal_restore =
            matches!(record.kind, Kind::Restored { .. }) && record.cause.is_some();
        if !is_internal_restore
            && let Some(event) = narration_event(&record.kind)
            && self.occurrences(event).count() < OCCURRENCES_MAX
        {
            self.narration_events.push((event, record.seq));
        }
    }

    /// Reads the details up to a record. Returns whether they say that a write has to wait, or that a vote is refused.
    fn read_details(&mut self, record: &Record, run: &dyn Run) -> bool {
        let mut causes_wait = false;
        while let Some(detail) = run.details().get(self.detail_count)
            && detail.cause <= Some(record.seq)
        {
            self.detail_count += 1;
            causes_wait |= matches!(
                detail.kind,
                DetailKind::HeldBack { .. }
                    | DetailKind::WriteParked { .. }
                    | DetailKind::VoteRefused { .. }
            );
        }
        causes_wait
    }
}

/// Whether stepping skips a record of `trace`: heartbeats, the sending of messages, and whatever a later record reports anyway.
pub fn is_skipped_by_stepping(record: &Record, trace: &[Record]) -> bool {
    let message = || Message::sent_in(trace.get(record.cause?.index())?);
    match record.kind {
        // Other records report these: the message's delivery, the entry's persisting, and the values that the read saw.
        Kind::Sent { .. } | Kind::Appended { .. } => true,
        Kind::Ended { outcome, .. } => outcome == Outcome::Answered,
        // A delivery is a stop only if it is a reply that its receiver acts on, such as an ack or a vote. And if the next record is
        // the delivery's effect, stepping stops there instead.
        Kind::Delivered => {
            let is_counted_reply = message().is_some_and(|reply| match reply.kind {
                // `upto` is the last log position that is acknowledged. Log indexes start at 1.
                MessageKind::Ack => reply.carries.upto.is_some_and(|upto| upto.index > 0),
                MessageKind::Stored
                | MessageKind::Vote
                | MessageKind::Hinted
                | MessageKind::Inspected
                | MessageKind::TooStale => true,
                _ => false,
            });
            let next = trace.get(record.seq.index() + 1);
            let has_effect = next.is_some_and(|next| next.cause == Some(record.seq));
            !is_counted_reply || has_effect
        }
        Kind::Lost { .. } | Kind::Undelivered => {
            // Skip the loss of background traffic. A question that serves no operation is a poll for a replica's lag.
            message().is_some_and(|lost| {
                let is_lag_poll = lost.carries.op.is_none();
                is_chatter(lost.kind, is_lag_poll)
            })
        }
        // If a message is held up, those behind it in the same stream are held up at the same moment.
        Kind::Delayed { .. } => {
            let previous = (record.seq.index().checked_sub(1)).and_then(|index| trace.get(index));
            previous.is_some_and(|previous| {
                previous.at == record.at && matches!(previous.kind, Kind::Delayed { .. })
            })
        }
        // The first leader was there from the start.
        Kind::Promoted { epoch, .. } => epoch <= 1,
        _ => false,
    }
}

fn is_state_change(kind: &Kind, requests: &RequestIndex) -> bool {
    match *kind {
        Kind::Ended { op, outcome } => {
            outcome == Outcome::PositionLost
                || outcome == Outcome::Unknown && requests.get(op).is_some_and(Request::is_write)
        }
        Kind::Dropped
        | Kind::Delayed { .. }
        | Kind::Restored { .. }
        | Kind::Recognised { .. }
        | Kind::Promoted { .. }
        | Kind::SteppedDown { .. }
        | Kind::Crashed { .. }
        | Kind::Restarted { .. }
        | Kind::Changed { .. }
        | Kind::FellBack { .. }
        | Kind::BackInSync { .. }
        | Kind::Discarded { .. }
        | Kind::Serving { .. }
        | Kind::LeaseLost { .. }
        | Kind::LeaseRegained { .. }
        | Kind::Installed { .. }
        | Kind::Stopped { .. }
        | Kind::Standby { .. }
        | Kind::InSync { .. }
        | Kind::HintKept { .. }
        | Kind::HintGone { .. }
        | Kind::TombstoneGone { .. }
        | Kind::Ordered { .. }
        | Kind::Conflict { .. }
        | Kind::Evicted { .. }
        | Kind::LetBack { .. }
        | Kind::Paused { .. }
        | Kind::Resumed { .. }
        | Kind::Skewed { .. }
        | Kind::Cut { .. }
        | Kind::Healed { .. }
        | Kind::Slowed { .. }
        | Kind::BackedUp { .. }
        | Kind::NothingToRestore { .. } => true,
        _ => false,
    }
}

/// The narration event that a record stands for, if the record alone is enough to tell.
fn narration_event(kind: &Kind) -> Option<NarrationEvent> {
    match kind {
        Kind::Ended {
            outcome: Outcome::PositionLost,
            ..
        } => Some(NarrationEvent::PositionLost),
        // An acknowledgement counts when it reaches the client, who waits until then.
        Kind::Ended {
            outcome: Outcome::Written { .. },
            ..
        } => Some(NarrationEvent::Acknowledged),
        Kind::Conflict { .. } => Some(NarrationEvent::Conflict),
        Kind::HintKept { .. } => Some(NarrationEvent::Hinted),
        Kind::HintGone { expired: false, .. } => Some(NarrationEvent::HandedOff),
        Kind::LeaseLost { .. } => Some(NarrationEvent::LeaseLost),
        Kind::Restored { .. } => Some(NarrationEvent::Restored),
        Kind::Paused { .. } => Some(NarrationEvent::Paused),
        Kind::Resumed { .. } => Some(NarrationEvent::Resumed),
        Kind::Cut { .. } => Some(NarrationEvent::Cut),
        Kind::Healed { .. } => Some(NarrationEvent::Healed),
        Kind::Dropped => Some(NarrationEvent::Dropped),
        Kind::Delayed { .. } => Some(NarrationEvent::Delayed),
        Kind::Evicted { .. } => Some(NarrationEvent::Evicted),
        Kind::LetBack { .. } => Some(NarrationEvent::LetBack),
        Kind::Installed { .. } => Some(NarrationEvent::Snapshot),
        Kind::Stopped { .. } => Some(NarrationEvent::Stopped),
        Kind::Crashed { .. } => Some(NarrationEvent::Crashed),
        Kind::Restarted { .. } => Some(NarrationEvent::Restarted),
        Kind::Promoted { epoch, .. } if *epoch > 1 => Some(NarrationEvent::Promoted),
        Kind::FellBack { .. } => Some(NarrationEvent::FellBack),
        // The in-sync set, a bit set, has shrunk to one member.
        Kind::InSync { members, .. } if members.is_power_of_two() => Some(NarrationEvent::FellBack),
        Kind::Discarded { .. } => Some(NarrationEvent::Discarded),
        _ => None,
    }
}
