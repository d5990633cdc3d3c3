//! Why a replica has a different value than a line asserts with `gets` or `has`.
//!
//! `held` are the values that the replica has for the key: several if they are siblings. A `write: usize` is the index of the
//! write's event in the text. Each `why_` method returns `None` if the trace shows no cause.
//! A *change* is a write of any kind: "write" overwrites, "add" adds to a number, and "insert" and "remove" edit a set.

use std::cmp::Ordering;

use replication::primitives::ids::{Held, NodeId, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::explain::custody::Custody;
use replication::trace::{DetailKind, Kept, Kind, Outcome};
use serde_json::Value as Json;

use crate::cause::{Cause, ObstacleKind, WriteStatus};
use crate::parse::System;
use crate::schedule::verify::Verifier;

/// A replica, and the moment at which it looks up a key.
type Lookup = (NodeId, SimTime);

impl Verifier<'_> {
    /// Why these lookups give the values in `held`, and not the expected ones. The values are from the first lookup.
    ///
    /// It tries four explanations in turn: a write is missing, the client has computed the value, there is a write too many,
    /// or the key was never written.
    pub fn why_other_value(
        &self,
        event: usize,
        lookups: &[Lookup],
        key: &str,
        held: &[Held],
        expected: &[Json],
    ) -> Option<Cause> {
        let (replica, at) = *lookups.first()?;
        let program = self.program;
        let cause_for =
            |write, status| Some(Cause::Write(self.trace.write_of(write)?, replica, status));
        let why_missing = |write| cause_for(write, self.why_write_missing(write, lookups)?);
        let direction = |write| self.direction(write, key, held, expected);
        let leads_to_expected = |write| direction(write).is_gt();
        let leads_away = |write| direction(write).is_lt();
        let is_overwrite = |write| matches!(program.change(write), Some(("write", _)));

        // The write that would give an expected value that the replica lacks.
        let missing_value = expected.iter().find(|value| !self.is_held(value, held));
        let expected_write = missing_value
            .and_then(|value| program.last_write_before(event, Some(key), Some(value)))
            .filter(|write| is_overwrite(*write) || leads_to_expected(*write));
        // The write that the replica shows. If it overwrites the expected one, the changes before it make no difference.
        // In these comparisons of event indices, `None` is earlier than every write.
        let shown_write = held
            .last()
            .and_then(|held| self.trace.event_of(held.write?));
        let overwrite =
            shown_write.filter(|write| expected_write < Some(*write) && is_overwrite(*write));
        let has_effect = |write: usize| Some(write) > overwrite;

        // A write may be missing. But if the expected write is overwritten anyway, its being late explains nothing.
        let is_late =
            |cause: &Cause| matches!(cause, Cause::Write(_, _, WriteStatus::NotArrived(..)));
        let is_overwritten = overwrite.is_some() && expected.len() <= 1;
        let mut helpful_changes =
            (0..event).filter(|write| leads_to_expected(*write) && has_effect(*write));
        if let Some(cause) = expected_write
            .and_then(why_missing)
            .filter(|cause| !(is_overwritten && is_late(cause)))
            .or_else(|| helpful_changes.find_map(why_missing))
            .or_else(|| self.why_sibling_remains(held, expected))
        {
            return Some(cause);
        }

        // The client may have computed the value. It does so for a formula (a JSON object), and in a leaderless system for every
        // change of a number or a set.
        let is_computed = |write: &usize| match program.change(*write) {
            Some(("write", value)) => value.is_object(),
            _ => program.system == System::Leaderless,
        };
        if let (Some(write), [held]) = (shown_write.filter(is_computed), held) {
            return cause_for(write, WriteStatus::Computed(held.value));
        }

        // There may be a write too many. An author is most likely to overlook one that took effect without an answer.
        let is_surplus = |write: &usize| {
            leads_away(*write)
                && has_effect(*write)
                && self.trace.has_reached(*write, replica, at)
                && why_missing(*write).is_none()
        };
        let surplus = (0..program.events.len()).filter(is_surplus);
        let surplus = surplus.max_by_key(|write| {
            let operation = program.operation(*write);
            operation.is_some_and(|operation| self.is_unanswered(operation.op))
        });
        if let Some(write) = surplus.or(overwrite)
            && held.len() == 1
        {
            return cause_for(write, self.arrival(write, replica)?);
        }

        let is_written = program.last_write_before(event, Some(key), None).is_some()
            || held.iter().any(|held| held.write.is_some());
        (!is_written).then(|| Cause::NeverWritten(self.key_id(key)))
    }

    /// When and how the write of an event has reached a replica.
    pub(super) fn arrival(&self, event: usize, replica: NodeId) -> Option<WriteStatus> {
        let at = self.trace.reached_at(event, replica)?;
        let custody = Custody::new(self.schedule.run.scenario(), self.trace.records);
        Some(match custody.detour(self.trace.write_of(event)?, replica) {
            Some(detour) => WriteStatus::Relayed(detour, at),
            None => WriteStatus::Arrived(at),
        })
    }

    /// `Greater` if an event changes a number or a set in the direction from what is held to what is expected, and
    /// `Less` if it does the opposite.
    fn direction(&self, event: usize, key: &str, held: &[Held], expected: &[Json]) -> Ordering {
        let operation = self.program.operation(event);
        if operation.is_none_or(|operation| operation.keys[0] != key) {
            return Ordering::Equal;
        }
        let (Some((field, operand)), [held], [target, ..]) =
            (self.program.change(event), held, expected)
        else {
            return Ordering::Equal;
        };
        let actual = self.to_json(held.value);
        let number = |value: &Json| value.as_i64().unwrap_or(0);
        let has_operand = |set: &Json| {
            set == operand || set.as_array().is_some_and(|items| items.contains(operand))
        };
        // The direction of an insertion: `Greater` if the item is expected but not held, `Less` if it is held but not expected.
        let inserted = expected.iter().any(has_operand).cmp(&has_operand(&actual));
        match *field {
            "add" if number(operand) > 0 => number(target).cmp(&number(&actual)),
            "add" if number(operand) < 0 => number(&actual).cmp(&number(target)),
            "insert" => inserted,
            "remove" => inserted.reverse(),
            _ => Ordering::Equal,
        }
    }

    /// Why a value stays beside a later one.
    fn why_sibling_remains(&self, held: &[Held], expected: &[Json]) -> Option<Cause> {
        let unexpected = held
            .iter()
            .filter(|held| !self.is_expected(held.value, expected));
        let old = unexpected.filter_map(|held| held.write).min()?;
        let writes = held.iter().filter_map(|held| held.write);
        let new = writes.filter(|new| *new > old).min()?;
        let writer = self.program.operation(self.trace.event_of(new)?)?.op;
        let has_read = self.trace.records.iter().any(|record| {
            matches!(record.kind, Kind::Saw { op, held, .. } if op.client == writer.client && op.number < writer.number && held.write == Some(old))
        });
        (!has_read).then_some(Cause::Sibling(old, new))
    }

    /// Why the replica of the first lookup does not show the write of an event.
    fn why_write_missing(&self, write: usize, lookups: &[Lookup]) -> Option<WriteStatus> {
        let (replica, at) = lookups[0];
        let (operation, id) = (self.program.operation(write)?, self.trace.write_of(write)?);
        let has_reached = |(replica, at): &Lookup| self.trace.has_reached(write, *replica, *at);
        if has_reached(&lookups[0]) {
            return match self.status_after_arrival(id, replica, at)? {
                // A leader applies a write when it acknowledges it.
                WriteStatus::Unapplied(_)
                    if self.is_unanswered(operation.op)
                        && matches!(
                            self.trace.last_role_change(replica, at),
                            Some(Kind::Promoted { .. })
                        ) =>
                {
                    Some(WriteStatus::Unapplied(
                        self.why_no_answer(operation)
                            .filter(|cause| matches!(cause, Cause::Blocked(Some(_), _)))
                            .map(Box::new),
                    ))
                }
                status => Some(status),
            };
        }
        let mut records = self.trace.records_until(at).iter();
        let duplicate = records.find_map(|record| match record.kind {
            Kind::Recognised {
                node,
                write,
                earlier,
                ..
            } if write == id => Some(WriteStatus::Duplicate(node, earlier)),
            _ => None,
        });
        let is_refused = matches!(self.trace.end_of(operation.op), Some((Outcome::Refused, _)));
        let unasked_leader = self.trace.unasked_leader(operation.op);
        let never_accepted = duplicate
            .or(unasked_leader.map(WriteStatus::MissedLeader))
            .or(is_refused.then_some(WriteStatus::Refused));
        if never_accepted.is_some() {
            return never_accepted;
        }
        let (mut replicas, mut obstacles) = (Vec::new(), Vec::new());
        for (replica, at) in lookups.iter().filter(|lookup| !has_reached(lookup)) {
            replicas.push(*replica);
            if let Some(message) = self.last_attempt(write, *replica, *at) {
                // A request may have arrived, and still wait.
                let obstacle = self.obstacle(message, *at)?;
                let is_worth_naming = !matches!(obstacle.kind, ObstacleKind::Late(_))
                    && !obstacles.contains(&obstacle);
                obstacles.extend(is_worth_naming.then_some(obstacle));
            }
        }
        replicas.sort();
        Some(WriteStatus::NotArrived(replicas, obstacles))
    }

    /// What keeps a replica from showing a write that has reached it.
    fn status_after_arrival(
        &self,
        id: WriteId,
        replica: NodeId,
        at: SimTime,
    ) -> Option<WriteStatus> {
        let is_held_back = self.schedule.run.details().iter().any(|detail| {
            detail.at <= at && matches!(detail.kind, DetailKind::HeldBack { node, write, .. } if (node, write) == (replica, id))
        });
        let mut status = is_held_back.then_some(WriteStatus::HeldBack);
        // Where the write is in the log, whether the replica has it, and whether it ever stored it.
        let (mut log_position, mut has_write, mut was_stored) = (None, false, false);
        for record in self.trace.records_until(at) {
            let (node, write) = match record.kind {
                Kind::Appended { node, write, .. }
                | Kind::Discarded { node, write, .. }
                | Kind::Persisted { node, write, .. } => (node, write),
                Kind::Stored { node, write, .. } | Kind::HintGone { node, write, .. } => {
                    (node, Some(write))
                }
                Kind::Conflict {
                    node,
                    there,
                    kept: Kept::Came,
                    ..
                } => (node, Some(there)),
                Kind::Conflict {
                    node,
                    came,
                    kept: Kept::There,
                    ..
                } => (node, Some(came)),
                Kind::Applied { node, .. }
                | Kind::Crashed { node, .. }
                | Kind::Restored { node, .. } => (node, Some(id)),
                _ => continue,
            };
            if (node, write) != (replica, Some(id)) {
                continue;
            }
            let at = record.at;
            status = match record.kind {
                Kind::Appended {
                    partition,
                    position,
                    ..
                } => {
                    (log_position, has_write) = (Some((partition, position)), true);
                    Some(WriteStatus::Unapplied(None))
                }
                Kind::Applied {
                    partition,
                    position,
                    ..
                } if has_write
                    && log_position
                        .is_some_and(|(log, entry)| log == partition && entry <= position) =>
                {
                    None
                }
                // After a restore, these records list what is left.
                Kind::Persisted { .. } if !has_write => {
                    has_write = true;
                    None
                }
                Kind::Stored { newest: true, .. } => {
                    (has_write, was_stored) = (true, true);
                    None
                }
                Kind::Stored { .. }
                    if !was_stored && !matches!(status, Some(WriteStatus::LostConflict(_))) =>
                {
                    Some(WriteStatus::Outdated(at))
                }
                Kind::Conflict { there, came, .. } => {
                    Some(WriteStatus::LostConflict(if there == id {
                        came
                    } else {
                        there
                    }))
                }
                Kind::HintGone { home, .. } => Some(WriteStatus::HintDropped(home, at)),
                Kind::Discarded { .. }
                | Kind::Crashed {
                    disk_lost: true, ..
                }
                | Kind::Restored { .. }
                    if has_write =>
                {
                    has_write = false;
                    Some(match record.kind {
                        Kind::Discarded { .. } => WriteStatus::Discarded(at),
                        Kind::Crashed { .. } => WriteStatus::DiskLost(at),
                        _ => WriteStatus::Unflushed(at),
                    })
                }
                _ => continue,
            };
        }
        status
    }
}
