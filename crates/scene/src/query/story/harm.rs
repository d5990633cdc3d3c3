//! Who is harmed at the cursor. The stage and the caption both ask here, so a red screen always has its headline.

use replication::primitives::ids::OpId;
use replication::promise::{Promise, Violation};
use replication::run::Run;
use replication::trace::{Action, Kind, Seq};

use crate::options::Subject;
use crate::query::indexes::index::SceneIndex;
use crate::query::moment::Moment;
use crate::query::story::beats::{SAID_WITHIN_US, is_about, is_turn, lines, told_breaks};

/// The promises that have a picture of their own on a person's screen, the most telling first.
pub const PICTURED: [Promise; 3] = [
    Promise::ReadYourWrites,
    Promise::MonotonicReads,
    Promise::ConsistentPrefix,
];

/// The newest wrong read that somebody's screen shows, by its place among the run's violations. It stays there until that
/// person does something else.
pub fn harm_on_screen(run: &dyn Run, index: &SceneIndex) -> Option<usize> {
    Moment::of(run, index).harm_on_screen()
}

/// The same, as long as it is the last thing worth telling. So long its screen is red, unless another violation is lit.
pub fn fresh_harm<'a>(run: &'a dyn Run, index: &'a SceneIndex) -> Option<&'a Violation> {
    // Otherwise each screen is red for its own read, and the headline stays.
    let now = Some(Moment::of(run, index)).filter(|now| now.shows.subject == Subject::Requests)?;
    let violation = &run.violations()[now.harm_on_screen()?];
    let at = now.record(violation.at)?.at;
    let is_since = |seq: Seq| seq.index() < now.happened && run.records()[seq.index()].at > at;

    let has_turned = now
        .last_turn(|kind| is_turn(kind) || matches!(kind, Kind::Conflict { .. }))
        .is_some_and(|turn| is_since(turn.seq));
    let has_broken = told_breaks(run).any(|other| is_since(other.at));
    let has_written = now.clients().iter().any(|client| {
        let ops = now.index.ops_back(client.id, now.happened);
        ops.take_while(|facts| is_since(facts.invoked))
            .any(|facts| matches!(facts.action, Action::Write { .. }))
    });
    let has_spoken = lines(&now, index).any(|line| {
        line.has_come(&now) && (line.at > at.after_us(SAID_WITHIN_US) || line.after == usize::MAX)
    });
    (!(has_turned || has_broken || has_written || has_spoken)).then_some(violation)
}

impl Moment<'_> {
    /// The most telling violation that the read which began with this record has suffered, by its place among the run's.
    pub fn harm_of(&self, invoked: Seq) -> Option<usize> {
        let Kind::Invoked { op, .. } = self.record(invoked)?.kind else {
            return None;
        };
        let ended = self.index.op(op)?.ended;
        let all = self.run.violations();
        let first = all.partition_point(|violation| violation.at < invoked);
        let during = (first..).zip(&all[first..]).take_while(|(_, violation)| {
            violation.at.index() < self.happened && ended.is_none_or(|(end, _)| violation.at <= end)
        });
        during
            .filter(|(_, violation)| {
                self.wrong_read(violation) == Some(op) && is_about(self.run, violation.promise)
            })
            .min_by_key(|(_, violation)| {
                (!PICTURED.contains(&violation.promise), violation.promise)
            })
            .map(|(number, _)| number)
    }

    /// The read whose answer is this violation, if it is of that kind.
    pub fn wrong_read(&self, violation: &Violation) -> Option<OpId> {
        match self.record(violation.at)?.kind {
            Kind::Saw { op, .. } => Some(op),
            _ => None,
        }
    }

    fn harm_on_screen(&self) -> Option<usize> {
        let clients = self.clients().iter();
        clients
            .filter_map(|client| self.harm_of(self.last_op(client.id)?.invoked))
            .max()
    }
}
