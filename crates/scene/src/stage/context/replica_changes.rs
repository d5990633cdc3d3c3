//! Detects replicas that have changed or crashed since they answered a request.
//!
//! The stage highlights a request's wires and quorum, but draws each replica's *current* value. After a change, that would
//! suggest an answer that the replica never gave. So one of two things happens:
//!
//! - The request becomes *outdated*, and loses its highlights.
//! - The highlights stay, and a tag ("was 5") or a note at the replica says what has changed. This is done right after the
//!   request has ended, while its violation is selected, or if the read has repaired the replica itself.
//!
//! `context.focus` has the nodes, clients and operations of the selected violation (a broken consistency guarantee). `held` is
//! what a replica holds for a key: a value, its version, and the write that made it. A request *is past* once its end is no
//! longer the current event.

use replication::primitives::ids::{Held, KeyId, NodeId, OpId, Place, Places, WriteId};
use replication::scenario::Conflicts;
use replication::trace::{Kind, MessageKind, Record};
use run_index::{Moment, RequestProgress};

use super::Context;
use crate::stage::coloured_value::ColouredValue;

/// The outdated requests, and the replicas that need a "was" tag.
#[derive(Default)]
pub(in crate::stage) struct ReplicaChanges {
    outdated: Vec<OpId>,
    /// At most one for each replica.
    pub earlier_values: Vec<EarlierValue>,
}

/// The value that a replica had when it answered, and no longer has.
pub(in crate::stage) struct EarlierValue {
    pub node: NodeId,
    pub value: ColouredValue,
    /// Whether this value made a read wrong.
    pub caused_violation: bool,
}

/// One value that a replica has returned to a read.
struct Answer {
    node: NodeId,
    key: KeyId,
    held: Held,
}

impl ReplicaChanges {
    /// Compares each highlighted request with the current state of the replicas.
    pub fn find(context: &Context<'_>) -> ReplicaChanges {
        let (moment, quorums) = (context.moment, &context.quorums);
        let selected_read = context.focus.wrong_read.and_then(|op| {
            RequestProgress::new(moment, moment.index.requests.get(op)?.invoked, None)
        });
        let highlighted = [&quorums.read, &selected_read].into_iter();
        let (mut changes, mut checked) = (ReplicaChanges::default(), Vec::new());
        for request in highlighted.chain(&context.last_requests).flatten() {
            if request.write().is_none() && !checked.contains(&request.op) {
                checked.push(request.op);
                changes.check_read(context, request);
            }
        }
        if let Some(write) = quorums.write.filter(|write| write.outcome.is_some()) {
            changes.check_write(context, &write);
        }
        // An exam hides the verdicts: all marks that show what went wrong.
        if !moment.display.verdicts {
            changes.earlier_values.clear();
        }
        changes
    }

    /// Whether a request is no longer highlighted.
    pub fn is_outdated(&self, request: &RequestProgress) -> bool {
        self.outdated.contains(&request.op)
    }

    /// Whether a violation was caused by a replica's earlier value, and not by its current one.
    pub fn is_earlier_value_at_fault(&self, node: NodeId) -> bool {
        let mut values = self.earlier_values.iter();
        values.any(|earlier| earlier.node == node && earlier.caused_violation)
    }

    fn check_read(&mut self, context: &Context<'_>, read: &RequestProgress) {
        let moment = context.moment;
        let is_selected = context.focus.wrong_read == Some(read.op);
        let is_in_violation = |node| is_selected && context.focus.nodes.contains(&node);
        let mut answers = answers(moment, read);
        if moment.is_leaderless() {
            // Only the answers that counted for the quorum matter, and those that the violation names.
            answers.retain(|Answer { node, .. }| {
                read.responders.contains(Place::Node(*node)) || is_in_violation(*node)
            });
        }
        let (mut answered, mut changed) = (Places::default(), Places::default());
        // For each changed replica, the first answer that it would no longer give.
        let mut old_answers = Vec::new();
        for answer in &answers {
            let replica = Place::Node(answer.node);
            answered.insert(replica);
            if !changed.contains(replica)
                && !is_unchanged(moment, answer.node, answer.key, &answers)
            {
                changed.insert(replica);
                old_answers.push(answer);
            }
        }

        let only_repaired_by_read = old_answers
            .iter()
            .all(|old| was_repaired_by(moment, read, old.node));
        let would_mislead = !only_repaired_by_read || is_any_down(moment, answered);
        if !is_selected && read.is_past(moment) && would_mislead {
            self.outdated.push(read.op);
            return;
        }
        // A correct read needs no tag while it is under way, or while some replica still shows what it returned.
        let is_wrong = context.violation_of(read).is_some();
        let have_all_changed = changed == answered;
        if is_wrong || (read.outcome.is_some() && have_all_changed) {
            for &Answer { node, key, held } in old_answers {
                let caused_violation = is_wrong && (!is_selected || is_in_violation(node));
                let value = ColouredValue::of_answer(moment, key, held);
                self.add_earlier_value(node, value, caused_violation);
            }
        }
    }

    fn check_write(&mut self, context: &Context<'_>, request: &RequestProgress) {
        let moment = context.moment;
        let Some(write) = request.write() else { return };
        // The write's quorum stays on the stage for as long as it explains a wrong read.
        let explains_wrong_read = context.quorums.read.is_some_and(|read| {
            let is_current = context.focus.wrong_read == Some(read.op) || !read.is_past(moment);
            is_current && context.violation_of(&read).is_some()
        });
        let acked = request.responders;
        if !explains_wrong_read && request.is_past(moment) && is_any_down(moment, acked) {
            self.outdated.push(request.op);
            return;
        }
        for node in moment.replicas().map(|node| node.id) {
            if acked.contains(Place::Node(node)) && has_lost_write(moment, request, node, write) {
                if !explains_wrong_read {
                    self.outdated.push(request.op);
                    return;
                }
                let caused_violation = false;
                self.add_earlier_value(
                    node,
                    ColouredValue::of_write(moment, write),
                    caused_violation,
                );
            }
        }
    }

    fn add_earlier_value(&mut self, node: NodeId, value: ColouredValue, caused_violation: bool) {
        if self.earlier_values.iter().all(|known| known.node != node) {
            self.earlier_values.push(EarlierValue {
                node,
                value,
                caused_violation,
            });
        }
    }
}

/// Whether the last change of a replica is a read repair by `read`.
fn was_repaired_by(moment: &Moment<'_>, read: &RequestProgress, replica: NodeId) -> bool {
    let is_change = |record: &&Record| matches!(record.kind, Kind::Stored { node, newest: true, .. } if node == replica);
    let last_change = moment.records_since_write().find(is_change);
    let cause = last_change.and_then(|record| moment.triggering_message(record));
    cause.is_some_and(|(_, message)| {
        message.kind == MessageKind::Repair && message.carries.op == Some(read.op)
    })
}

fn is_any_down(moment: &Moment<'_>, replicas: Places) -> bool {
    let mut down = moment.replicas().filter(|node| !node.up);
    down.any(|node| replicas.contains(Place::Node(node.id)))
}

/// What the replicas have returned to a read. Of a replica that was asked again, only the last response counts.
fn answers(moment: &Moment<'_>, read: &RequestProgress) -> Vec<Answer> {
    let mut answers: Vec<Answer> = Vec::new();
    // The siblings of one response are consecutive records with the same node and key.
    let mut previous = None;
    for record in read.records(moment) {
        if let Kind::Served {
            node,
            op,
            key,
            held,
        } = record.kind
            && op == read.op
        {
            if previous != Some((node, key)) {
                answers.retain(|answer| (answer.node, answer.key) != (node, key));
            }
            answers.push(Answer { node, key, held });
            previous = Some((node, key));
        } else {
            previous = None;
        }
    }
    answers
}

/// Whether a node has exactly the values for a key that it has returned.
fn is_unchanged(moment: &Moment<'_>, node: NodeId, key: KeyId, answers: &[Answer]) -> bool {
    let view = &moment.nodes()[usize::from(node.0)];
    let mut returned = answers
        .iter()
        .filter(|answer| (answer.node, answer.key) == (node, key))
        .map(|answer| (answer.held.write, answer.held.value));
    // A node that is no replica of the key can only have a hint for it.
    if !moment.replicas_of(key).contains(&node) {
        let hint = view.hints.iter().rfind(|hint| hint.key == key);
        return returned.any(|(write, _)| write == hint.map(|hint| hint.write));
    }
    let mut stored_count = 0;
    let all_were_returned = moment.stored_values(view, key).all(|held| {
        stored_count += 1;
        returned
            .clone()
            .any(|pair| pair == (held.write, held.value))
    });
    all_were_returned && stored_count == returned.count()
}

/// Whether a replica that has acknowledged `write` during `request` has shown that write, and no longer does.
pub(in crate::stage) fn has_lost_write(
    moment: &Moment<'_>,
    request: &RequestProgress,
    replica: NodeId,
    write: WriteId,
) -> bool {
    let (view, writes) = (
        &moment.nodes()[usize::from(replica.0)],
        &moment.index.writes,
    );
    let Some(key) = writes.get(write).map(|write| write.key) else {
        return false;
    };
    if !moment.replicas_of(key).contains(&replica) {
        return view.hints.iter().all(|hint| hint.write != write);
    }
    let is_merged = moment.structure.conflicts == Conflicts::Merge
        && writes.was_stored(write, replica, moment.happened);
    let became_newest = |record: &Record| match record.kind {
        Kind::Stored {
            node,
            write: stored,
            newest,
            ..
        } => newest && (node, stored) == (replica, write),
        _ => false,
    };
    !is_merged
        && moment
            .stored_values(view, key)
            .all(|held| held.write != Some(write))
        && request.records(moment).iter().any(became_newest)
}
