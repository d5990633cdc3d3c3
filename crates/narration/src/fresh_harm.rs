//! The wrong read that is still the latest news. The stage and the caption both ask here, so a red screen always has its headline.

use replication::promise::Violation;
use replication::run::Run;
use replication::trace::{Action, Kind, Seq};
use run_index::{
    CAPTION_DELAY_MAX_US, Moment, Subject, first_relevant_violations, is_cluster_change,
};

use crate::index::NarrationIndex;
use crate::story_lines::lines;

/// The newest wrong read on a screen, while nothing else worth telling has happened since. That long, the screen is red, unless another violation is lit.
pub fn headline_violation<'a>(
    run: &'a dyn Run,
    index: &'a NarrationIndex,
) -> Option<&'a Violation> {
    // Otherwise each screen is red for its own read, and the headline stays.
    let moment = Some(Moment::new(run, index))
        .filter(|moment| moment.display.subject == Subject::Requests)?;
    let violation = &run.violations()[moment.visible_read_violation()?];
    let at = moment.record(violation.at)?.at;
    let is_since = |seq: Seq| seq.index() < moment.happened && run.records()[seq.index()].at > at;

    let has_turned = moment
        .last_state_change(|kind| is_cluster_change(kind) || matches!(kind, Kind::Conflict { .. }))
        .is_some_and(|turn| is_since(turn.seq));
    let has_broken = first_relevant_violations(run).any(|other| is_since(other.at));
    let has_written = moment.clients().iter().any(|client| {
        let ops = moment
            .index
            .requests
            .newest_first(client.id, moment.happened);
        ops.take_while(|facts| is_since(facts.invoked))
            .any(|facts| matches!(facts.action, Action::Write { .. }))
    });
    let has_spoken = lines(&moment, index).any(|line| {
        line.has_come(&moment)
            && (line.at > at.after_us(CAPTION_DELAY_MAX_US) || line.after == usize::MAX)
    });
    (!(has_turned || has_broken || has_written || has_spoken)).then_some(violation)
}
