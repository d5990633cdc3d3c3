//! The input of the stage's drawing code: the run at the cursor, the layout, and the requests and the violation to highlight.
//!
//! The *stage* is the picture of nodes and clients. The *cursor* is the playback position in a simulated run. A *violation* is a
//! broken consistency guarantee, and its *victim* is the wrong read or the lost write. Each client has a *screen*, which shows
//! one request. *Verdicts* are the marks on stale values and lost writes, which an exam hides.

pub(super) mod quorums;
pub(super) mod replica_changes;

use narration::headline_violation;
use replication::primitives::ids::Place;
use replication::promise::Violation;
use run_index::{FailoverStep, Moment, Participants, RequestProgress};

use super::layout::Layout;
use crate::index::{EarlierWait, SceneIndex};
use quorums::Quorums;
use replica_changes::ReplicaChanges;

/// What every part of the stage is drawn from.
pub(super) struct Context<'a> {
    /// The run at the cursor.
    pub moment: &'a Moment<'a>,
    pub layout: &'a Layout,
    /// The nodes, clients and operations of the violation that the visitor has selected. Empty if there is none.
    pub focus: Participants,
    /// The violation whose victim has a red screen: the selected one, or else the one that has just happened.
    pub violation: Option<&'a Violation>,
    /// How long a write took before the visitor changed a setting.
    pub earlier_wait: Option<&'a EarlierWait>,
    /// The request on each client's screen, by client number.
    pub last_requests: Vec<Option<RequestProgress>>,
    /// In a leaderless system: the write and the read whose quorums are highlighted.
    pub quorums: Quorums,
    /// The replicas that have changed since they answered a highlighted request.
    pub changes: ReplicaChanges,
    /// The step of a failover that is under way.
    pub failover: Option<FailoverStep>,
}

impl<'a> Context<'a> {
    pub fn new(
        moment: &'a Moment<'a>,
        index: &'a SceneIndex,
        layout: &'a Layout,
        selected: Option<&'a Violation>,
    ) -> Self {
        let run = moment.run;
        let focus = Participants::new(run, selected);
        let violation = selected.or_else(|| headline_violation(run, index));
        // Without verdicts, only a violation that the visitor has selected decides which quorums are shown.
        let quorum_violation = if moment.display.verdicts {
            violation
        } else {
            selected
        };
        let mut context = Context {
            moment,
            layout,
            last_requests: last_requests(moment, selected, &focus),
            focus,
            violation,
            earlier_wait: index.earlier_wait.as_ref(),
            quorums: Quorums::select(moment, &Participants::new(run, quorum_violation)),
            changes: ReplicaChanges::default(),
            failover: FailoverStep::at_cursor(run),
        };
        context.changes = ReplicaChanges::find(&context);
        // A request loses its highlighted quorum once its replicas have changed.
        let Context {
            quorums, changes, ..
        } = &mut context;
        quorums.write.take_if(|write| changes.is_outdated(write));
        quorums.read.take_if(|read| changes.is_outdated(read));
        context
    }

    /// Whether `place` is a person who has done nothing yet, and is drawn as idle.
    pub fn is_idle(&self, place: Place) -> bool {
        matches!(place, Place::Client(client) if self.last_requests[usize::from(client.0)].is_none())
            && self.moment.display.idle_clients
    }

    /// The highlighted violation, if `request` is its victim: the lost write or the wrong read.
    pub fn violation_of(&self, request: &RequestProgress) -> Option<&'a Violation> {
        let (moment, violation) = (self.moment, self.violation?);
        if !moment.display.verdicts {
            return None;
        }
        let is_victim = match request.write() {
            Some(write) => self.focus.lost_write == Some(write),
            None => moment.wrong_read(violation) == Some(request.op),
        };
        (is_victim && violation.at.index() < moment.happened).then_some(violation)
    }
}

/// Each client's last request. But the victim's client shows the victim, while the cursor is at the selected violation or the
/// display options pin it.
fn last_requests(
    moment: &Moment<'_>,
    selected: Option<&Violation>,
    focus: &Participants,
) -> Vec<Option<RequestProgress>> {
    let is_at_cursor = selected
        .and_then(|violation| moment.record(violation.at))
        .is_some_and(|record| record.at == moment.run.now());
    let shows_victim = (is_at_cursor || moment.display.pins_violation) && moment.display.verdicts;
    let lost_write = focus
        .lost_write
        .and_then(|write| moment.index.writes.get(write));
    let victim = focus.wrong_read.or(lost_write.map(|write| write.op));
    let requests = moment.clients().iter().map(|client| {
        let invoked = match victim {
            Some(op) if shows_victim && op.client == client.id => {
                moment.index.requests.get(op)?.invoked
            }
            _ => moment.last_op(client.id)?.invoked,
        };
        let preferred_key = None;
        RequestProgress::new(moment, invoked, preferred_key)
    });
    requests.collect()
}
