//! One plain sentence for a record: for stepping, the live region and the event log.

use replication::run::Run;
use replication::trace::{Kind, Seq};
use run_index::{Moment, is_skipped_by_stepping};
use text::language::sentences;
use text::tr;

use crate::index::NarrationIndex;
use crate::phrases::settings::changed;
use crate::quantity::duration;

mod applications;
mod clients;
mod copies;
mod faults;
mod leaders;
mod logs;
mod messages;
mod requests;
mod vectors;

pub(crate) use clients::request;

pub use leaders::has_stepped_down;
pub use messages::{describe_message, kind_words};

/// What happened, in one sentence. `None` if the sentence of a later record covers it.
pub fn event_words(run: &dyn Run, index: &NarrationIndex, seq: Seq) -> Option<String> {
    words(&Moment::new(run, index), seq)
}

/// The same for a log, which has no picture beside it. So it also tells who asks whom, why a request is turned away,
/// and who leads at the start.
pub fn log_words(run: &dyn Run, index: &NarrationIndex, seq: Seq) -> Option<String> {
    let moment = Moment::new(run, index);
    words(&moment, seq).or_else(|| requests::words(&moment, moment.record(seq)?))
}

/// The most important event since a record, in a sentence, for people who can't be told everything. Of several, it is
/// the newest one. Without `since`, only the last record counts. The result also has the last record that it covers.
/// `None` if nothing is new.
pub fn foremost_event(
    run: &dyn Run,
    index: &NarrationIndex,
    since: Option<Seq>,
) -> Option<(Seq, String)> {
    let moment = Moment::new(run, index);
    let loud = index.events.stops();
    let so_far = &loud[..loud.partition_point(|seq| seq.index() < moment.happened)];
    let last = *so_far.last()?;
    let from = since.unwrap_or(Seq(last.0.saturating_sub(1)));
    let fresh = &so_far[so_far.partition_point(|seq| *seq <= from)..];
    let weight = |seq: &&Seq| moment.record(**seq).map(|record| weight(&record.kind));
    let foremost = fresh.iter().max_by_key(weight)?;
    Some((last, words(&moment, *foremost)?))
}

/// How important an event is for the story. What people do and hear is important, and so is what happens to machines.
fn weight(kind: &Kind) -> u8 {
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

/// What a crash left on a disk that had not flushed its cache.
pub(crate) fn unflushed(
    moment: &Moment<'_>,
    node: replication::primitives::ids::NodeId,
    as_of: replication::primitives::time::SimTime,
) -> String {
    tr!(
        "{who} last flushed its disk at {time}: what came after that is gone there.",
        who = moment.names.node(node),
        time = crate::quantity::timestamp(as_of.0)
    )
}

pub fn words(moment: &Moment<'_>, seq: Seq) -> Option<String> {
    let record = moment.record(seq)?;
    if let Some(words) = vectors::words(moment, record) {
        return Some(words);
    }
    if is_skipped_by_stepping(record, moment.run.records()) && !moment.refuses_vote(record) {
        return None;
    }
    let kind = &record.kind;
    match kind {
        Kind::Restored { node, as_of } if record.cause.is_some() => {
            Some(unflushed(moment, *node, *as_of))
        }
        Kind::Sent { .. } | Kind::Appended { .. } => None,
        Kind::Invoked { op, action } => Some(sentences(&[
            clients::words(moment, kind)?,
            applications::words(moment, *op, *action),
        ])),
        Kind::Saw { .. } | Kind::Ended { .. } | Kind::Evicted { .. } | Kind::LetBack { .. } => {
            clients::words(moment, kind)
        }
        Kind::Delivered
        | Kind::Lost { .. }
        | Kind::Undelivered
        | Kind::Dropped
        | Kind::Delayed { .. } => messages::words(moment, record),
        Kind::Persisted { .. }
        | Kind::Applied { .. }
        | Kind::Committed { .. }
        | Kind::Trimmed { .. }
        | Kind::Installed { .. }
        | Kind::Stopped { .. }
        | Kind::Evaluated { .. }
        | Kind::Recognised { .. } => logs::words(moment, record),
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
        | Kind::InSync { .. } => leaders::words(moment, record),
        Kind::Stored { .. }
        | Kind::Served { .. }
        | Kind::Acknowledged { .. }
        | Kind::Doubted { .. }
        | Kind::HintKept { .. }
        | Kind::HintGone { .. }
        | Kind::TombstoneGone { .. }
        | Kind::Conflict { .. } => copies::words(moment, kind),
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
        | Kind::Ordered { .. } => faults::words(moment, kind),
        Kind::Changed { script } => Some(changed(moment, *script)),
        Kind::Rested { since } => {
            let quiet = duration(record.at.since_us(*since));
            Some(tr!("Nothing has changed for {quiet}."))
        }
    }
}
