//! Finds the moment at which a run has become quiescent: an operation is over, or nothing happens any more.
//!
//! A `SimTime` is in microseconds, and `at_ms` makes one from milliseconds. A *held-back* message is one that the text delays
//! until a later line. Until that line has a time, the message arrives at the placeholder `UNSCHEDULED_MS`.

use replication::primitives::ids::ClientId;
use replication::primitives::time::SimTime;
use replication::run::Run;
use replication::trace::{Kind, Record};

use super::{LINE_MS, at_ms};
use crate::resolve::UNSCHEDULED_MS;

/// An event has ended when nothing is recorded or in flight for this long. Held-back messages do not count.
const QUIET_MS: u64 = 10;

/// When the last operation of the selected clients ends, or 0 if none has ended. If one of them still waits for an answer,
/// this first advances the run to `latest`.
pub(super) fn last_end_ms(
    run: &mut dyn Run,
    latest: SimTime,
    is_selected: impl Fn(ClientId) -> bool,
) -> u64 {
    let is_busy = run
        .clients()
        .iter()
        .any(|client| is_selected(client.id) && client.pending_op.is_some());
    if is_busy {
        run.seek(latest.max(run.now()));
    }
    let mut records = run.records().iter();
    let last = records
        .rfind(|record| matches!(record.kind, Kind::Ended { op, .. } if is_selected(op.client)));
    last.map_or(0, |record| record.at.0 / 1000)
}

/// The first moment from `from_ms` on after which nothing happens for [`QUIET_MS`], but at most [`LINE_MS`] later.
pub(super) fn quiet_ms(records: &[Record], from_ms: u64) -> u64 {
    let mut until = at_ms(from_ms);
    for record in records
        .iter()
        .skip_while(|record| record.at < at_ms(from_ms))
    {
        if record.at > until.after_us(QUIET_MS * 1000) {
            break;
        }
        let busy_until = match record.kind {
            Kind::Sent {
                arrives: Some(at), ..
            } if at < at_ms(UNSCHEDULED_MS) => at,
            // A message that is lost counts for half of its flight.
            Kind::Sent {
                arrives: None,
                flight_us,
                ..
            } => record.at.after_us(flight_us / 2),
            _ => record.at,
        };
        until = until.max(busy_until);
    }
    until.0.div_ceil(1000).min(from_ms + LINE_MS)
}

/// When a replica, a role or an operation last changed.
pub(super) fn last_change_ms(records: &[Record]) -> u64 {
    let is_change = |record: &&Record| {
        matches!(
            record.kind,
            Kind::Ended { .. }
                | Kind::Applied { .. }
                | Kind::Stored { .. }
                | Kind::Promoted { .. }
                | Kind::TombstoneGone { .. }
                | Kind::HintGone { .. }
                | Kind::LeaseLost { .. }
                | Kind::SteppedDown { .. }
                | Kind::Standby { .. }
                | Kind::InSync { .. }
                | Kind::FellBack { .. }
        )
    };
    records
        .iter()
        .rfind(is_change)
        .map_or(0, |record| record.at.0 / 1000)
}
