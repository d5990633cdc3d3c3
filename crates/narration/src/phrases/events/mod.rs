//! Describes a trace record in one sentence: for stepping through a run, for screen readers, and for the event log.
//!
//! [`describe`] dispatches on the kind of record to the submodules.
//! A *record* is one event in the trace of a run, and a `Seq` is its position there. The *cursor* is the playback position, and
//! *stops* are the notable records, at which stepping through the run halts.

use replication::primitives::ids::NodeId;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Seq};
use run_index::{Moment, is_skipped_by_stepping};
use text::language::sentences;
use text::tr;

use crate::index::NarrationIndex;
use crate::phrases::settings_changes::describe_settings_change;
use crate::quantity::{duration, timestamp};

mod applications;
mod clients;
mod faults;
mod leaders;
mod logs;
mod messages;
mod requests;
mod vectors;
mod versions;

pub(crate) use clients::request_name;

pub use leaders::has_stepped_down;
pub use messages::describe_message;
pub(crate) use messages::message_kind_name;

/// Describes record `seq` in one sentence. `None` if a later record's sentence covers it.
pub fn describe_event(run: &dyn Run, index: &NarrationIndex, seq: Seq) -> Option<String> {
    describe(&Moment::new(run, index), seq)
}

/// Like [`describe_event`], for a text log that has no picture beside it. It also says where a request goes, why it is
/// rejected, and who leads at the start.
pub fn describe_for_log(run: &dyn Run, index: &NarrationIndex, seq: Seq) -> Option<String> {
    let moment = Moment::new(run, index);
    describe(&moment, seq).or_else(|| requests::describe(&moment, moment.record(seq)?))
}

/// Describes the most important event after record `since`, up to the cursor; of equally important ones, the newest.
/// Without `since`, only the last event counts. Also returns the last record considered, to pass as the next `since`.
/// `None` if nothing is new.
pub fn describe_main_event(
    run: &dyn Run,
    index: &NarrationIndex,
    since: Option<Seq>,
) -> Option<(Seq, String)> {
    let moment = Moment::new(run, index);
    let stops = index.events.stops();
    let past = &stops[..stops.partition_point(|seq| seq.index() < moment.happened)];
    let last = *past.last()?;
    let since = since.unwrap_or(Seq(last.0.saturating_sub(1)));
    let new = &past[past.partition_point(|seq| *seq <= since)..];
    let most_important = new
        .iter()
        .max_by_key(|seq| moment.record(**seq).map(|record| importance(&record.kind)))?;
    Some((last, describe(&moment, *most_important)?))
}

/// From 2, for results that clients get and major changes to the cluster, down to 0, for the routine of the protocol.
fn importance(kind: &Kind) -> u8 {
    match kind {
        Kind::Acknowledged { .. }
        | Kind::Saw { .. }
        | Kind::Ended { .. }
        | Kind::Promoted { .. }
        | Kind::FellBack { .. }
        | Kind::InSync { .. }
        | Kind::Discarded { .. }
        | Kind::Conflict { .. }
        | Kind::Crashed { .. }
        | Kind::Restarted { .. }
        | Kind::Paused { .. }
        | Kind::Resumed { .. }
        | Kind::Cut { .. }
        | Kind::Healed { .. }
        | Kind::Restored { .. }
        | Kind::Ordered { .. }
        | Kind::Changed { .. } => 2,
        Kind::Invoked { .. }
        | Kind::BackInSync { .. }
        | Kind::LeaseLost { .. }
        | Kind::SteppedDown { .. }
        | Kind::HintKept { .. }
        | Kind::HintGone { .. }
        | Kind::TombstoneGone { .. }
        | Kind::Slowed { .. }
        | Kind::Skewed { .. }
        | Kind::Dropped
        | Kind::Delayed { .. } => 1,
        _ => 0,
    }
}

/// Says that a crash has lost what the disk had not flushed.
pub(crate) fn describe_unflushed_loss(
    moment: &Moment<'_>,
    node: NodeId,
    flushed_at: SimTime,
) -> String {
    tr!(
        "{who} last flushed its disk at {time}: what came after that is gone there.",
        who = moment.names.node(node),
        time = timestamp(flushed_at.0)
    )
}

/// Like [`describe_event`], for a caller that already has a [`Moment`].
pub fn describe(moment: &Moment<'_>, seq: Seq) -> Option<String> {
    let record = moment.record(seq)?;
    if let Some(sentence) = vectors::describe(moment, record) {
        return Some(sentence);
    }
    // Stepping skips the delivery of a request for a vote, but a refusal of that vote is worth a sentence.
    if is_skipped_by_stepping(record, moment.run.records()) && !moment.refuses_vote(record) {
        return None;
    }
    let kind = &record.kind;
    match kind {
        // With a cause, this is a crash that lost unflushed data. Without one, it is a restored backup.
        Kind::Restored { node, as_of } if record.cause.is_some() => {
            Some(describe_unflushed_loss(moment, *node, *as_of))
        }
        Kind::Sent { .. } | Kind::Appended { .. } => None,
        Kind::Invoked { op, action } => Some(sentences(&[
            clients::describe(moment, kind)?,
            applications::describe(moment, *op, *action),
        ])),
        Kind::Saw { .. } | Kind::Ended { .. } | Kind::Evicted { .. } | Kind::LetBack { .. } => {
            clients::describe(moment, kind)
        }
        Kind::Delivered
        | Kind::Lost { .. }
        | Kind::Undelivered
        | Kind::Dropped
        | Kind::Delayed { .. } => messages::describe(moment, record),
        Kind::Persisted { .. }
        | Kind::Applied { .. }
        | Kind::Committed { .. }
        | Kind::Trimmed { .. }
        | Kind::Installed { .. }
        | Kind::Stopped { .. }
        | Kind::Evaluated { .. }
        | Kind::Recognised { .. } => logs::describe(moment, record),
        Kind::Suspected { .. }
        | Kind::Promoted { .. }
        | Kind::SteppedDown { .. }
        | Kind::Serving { .. }
        | Kind::LeaseLost { .. }
        | Kind::LeaseRegained { .. }
        | Kind::FellBack { .. }
        | Kind::BackInSync { .. }
        | Kind::Standby { .. }
        | Kind::Discarded { .. }
        | Kind::InSync { .. } => leaders::describe(moment, record),
        Kind::Stored { .. }
        | Kind::Served { .. }
        | Kind::Acknowledged { .. }
        | Kind::Doubted { .. }
        | Kind::HintKept { .. }
        | Kind::HintGone { .. }
        | Kind::TombstoneGone { .. }
        | Kind::Conflict { .. } => versions::describe(moment, kind),
        Kind::Crashed { .. }
        | Kind::Restarted { .. }
        | Kind::Paused { .. }
        | Kind::Resumed { .. }
        | Kind::Skewed { .. }
        | Kind::Cut { .. }
        | Kind::Healed { .. }
        | Kind::Slowed { .. }
        | Kind::BackedUp { .. }
        | Kind::Restored { .. }
        | Kind::NothingToRestore { .. }
        | Kind::Ordered { .. } => faults::describe(moment, kind),
        Kind::Changed { script } => Some(describe_settings_change(moment, *script)),
        Kind::Rested { since } => {
            let quiet = duration(record.at.since_us(*since));
            Some(tr!("Nothing has changed for {quiet}."))
        }
    }
}
