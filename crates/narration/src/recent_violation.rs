//! Finds the read that violated a promise and is still the latest notable event.
//!
//! A *promise* is a consistency guarantee. On the *stage* (the picture of replicas and clients), each client has a *screen* with
//! its last result. The stage colours the reader's screen red, and the *headline* of the caption describes the read. Both use
//! this function, so they agree.

use replication::promise::Violation;
use replication::run::Run;
use replication::trace::{Action, Kind, Seq};
use run_index::{
    CAPTION_DELAY_MAX_US, Moment, Subject, first_relevant_violations, is_cluster_change,
};

use crate::index::NarrationIndex;
use crate::story_lines::lines;

/// Returns the newest violating read that a client's screen shows, unless something notable has happened since.
/// That screen is red as long as this returns it, unless another violation is highlighted.
pub fn headline_violation<'a>(
    run: &'a dyn Run,
    index: &'a NarrationIndex,
) -> Option<&'a Violation> {
    let moment = Moment::new(run, index);
    // The other subject is live traffic. There, each screen is red for its own read, and no read changes the headline.
    if moment.display.subject != Subject::Requests {
        return None;
    }
    let violation = &run.violations()[moment.visible_read_violation()?];
    let read_at = moment.record(violation.at)?.at;
    // Whether a trace record is later than the read, and has happened by the current playback time.
    let is_after_read =
        |seq: Seq| seq.index() < moment.happened && run.records()[seq.index()].at > read_at;
    let has_new_state = moment
        .last_state_change(|kind| is_cluster_change(kind) || matches!(kind, Kind::Conflict { .. }))
        .is_some_and(|change| is_after_read(change.seq));
    let has_new_violation = first_relevant_violations(run).any(|other| is_after_read(other.at));
    let has_new_write = moment.clients().iter().any(|client| {
        (moment
            .index
            .requests
            .newest_first(client.id, moment.happened))
        .take_while(|request| is_after_read(request.invoked))
        .any(|request| matches!(request.action, Action::Write { .. }))
    });
    // A line of the story's narration counts, unless it follows the read so closely that it describes that read.
    let has_new_line = lines(&moment, index).any(|line| {
        line.is_reached(&moment)
            && (line.at > read_at.after_us(CAPTION_DELAY_MAX_US) || line.is_closing())
    });
    let is_superseded = has_new_state || has_new_violation || has_new_write || has_new_line;
    (!is_superseded).then_some(violation)
}
