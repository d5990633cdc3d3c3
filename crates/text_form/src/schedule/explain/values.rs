//! Why a replica has another value than a line says.

use std::cmp::Ordering;

use replication::primitives::ids::{Held, NodeId, WriteId};
use replication::primitives::time::SimTime;
use replication::promise::explain::custody::Custody;
use replication::trace::{DetailKind, Kept, Kind, Outcome};
use serde_json::Value as Json;

use super::{Cause, ObstacleKind, WriteFate};
use crate::parse::System;
use crate::schedule::verify::Verifier;

/// A replica, and the moment at which it looks up a key.
type Lookup = (NodeId, SimTime);

impl Verifier<'_> {
    /// Why these lookups give the values in `held`, and not the expected ones. The values are from the first lookup.
    pub fn why_other_value(
        &self,
        event: usize,
        lookups: &[Lookup],
        key: &str,
        held: &[Held],
        expected: &[Json],
    ) -> Option<Cause> {
        let (replica, at) = *lookups.first()?;
        let cause = |write, fate| Some(Cause::Write(self.trace.write_of(write)?, replica, fate));
        let why_missing = |write| cause(write, self.why_write_missing(write, lookups)?);
        let missing = expected.iter().find(|value| {
            !held
                .iter()
                .any(|held| self.value_matches(held.value, value))
        });
        let wanted = missing.and_then(|value| {
            self.program
                .last_write_before(event, Some(key), Some(value))
        });
        let direction = |write| self.direction(write, key, held, expected);
        let wanted = wanted.filter(|write| {
            matches!(self.change(*write), Some(("write", _))) || direction(*write).is_gt()
        });
        let shown = held
            .last()
            .and_then(|held| self.trace.event_of(held.write?));
        let replacing = shown.filter(|write| {
            wanted < Some(*write) && matches!(self.change(*write), Some(("write", _)))
        });
        // A write that is replaced anyway is not missed because it is late.
        let of_wanted = wanted.and_then(why_missing).filter(|cause| {
            replacing.is_none()
                || expected.len() > 1
                || !matches!(cause, Cause::Write(_, _, WriteFate::NotArrived(..)))
        });
        let mut parts =
            (0..event).filter(|write| direction(*write).is_gt() && Some(*write) > replacing);
        if let Some(cause) = of_wanted
            .or_else(|| parts.find_map(why_missing))
            .or_else(|| self.why_sibling_remains(held, expected))
        {
            return Some(cause);
        }
        // Without a leader, the client computes a sum or a set itself.
        let is_computed = |write: &usize| match self.change(*write) {
            Some(("write", value)) => value.is_object(),
            _ => self.program.system == System::Leaderless,
        };
        if let (Some(write), [held]) = (shown.filter(is_computed), held) {
            return cause(write, WriteFate::Computed(held.value));
        }
        let is_surplus = |write: &usize| {
            direction(*write).is_lt()
                && Some(*write) > replacing
                && self
                    .trace
                    .reached_at(*write, replica)
                    .is_some_and(|reached| reached <= at)
                && why_missing(*write).is_none()
        };
        // An author is most likely to overlook a write that took effect without an answer.
        let surplus = (0..self.program.events.len()).filter(is_surplus);
        let surplus = surplus.max_by_key(|write| {
            let operation = self.program.operation(*write);
            operation.is_some_and(|operation| self.is_unanswered(operation.op))
        });
        if let Some(write) = surplus.or(replacing).filter(|_| held.len() == 1) {
            return cause(write, self.arrival(write, replica)?);
        }
        let has_value = self
            .program
            .last_write_before(event, Some(key), None)
            .is_some()
            || held.iter().any(|held| held.write.is_some());
        (!has_value).then(|| Cause::NeverWritten(self.key_id(key)))
    }

    /// When and how the write of an event has reached a replica.
    pub(super) fn arrival(&self, event: usize, replica: NodeId) -> Option<WriteFate> {
        let at = self.trace.reached_at(event, replica)?;
        let custody = Custody::of(self.schedule.run.scenario(), self.trace.records);
        Some(match custody.detour(self.trace.write_of(event)?, replica) {
            Some(detour) => WriteFate::Relayed(detour, at),
            None => WriteFate::Arrived(at),
        })
    }

    fn change(&self, event: usize) -> Option<&(&'static str, Json)> {
        self.program.operation(event)?.change.as_ref()
    }

    /// `Greater` if an event changes a number or a set in the direction from what is held to what is expected, and
    /// `Less` if it does the opposite.
    fn direction(&self, event: usize, key: &str, held: &[Held], expected: &[Json]) -> Ordering {
        let is_of_key = self
            .program
            .operation(event)
            .is_some_and(|operation| operation.keys[0] == key);
        let (Some((field, part)), [held], [first, ..], true) =
            (self.change(event), held, expected, is_of_key)
        else {
            return Ordering::Equal;
        };
        let actual = self.to_json(held.value);
        let number = |value: &Json| value.as_i64().unwrap_or(0);
        let has_part =
            |set: &Json| set == part || set.as_array().is_some_and(|items| items.contains(part));
        let inserted = expected.iter().any(has_part).cmp(&has_part(&actual));
        match *field {
            "add" if number(part) > 0 => number(first).cmp(&number(&actual)),
            "add" if number(part) < 0 => number(&actual).cmp(&number(first)),
            "insert" => inserted,
            "remove" => inserted.reverse(),
            _ => Ordering::Equal,
        }
    }

    /// Why a value stays beside a later one.
    fn why_sibling_remains(&self, held: &[Held], expected: &[Json]) -> Option<Cause> {
        let is_unwanted = |held: &&Held| {
            !expected
                .iter()
                .any(|value| self.value_matches(held.value, value))
        };
        let old = held
            .iter()
            .filter(is_unwanted)
            .filter_map(|held| held.write)
            .min()?;
        let new = held
            .iter()
            .filter_map(|held| held.write)
            .filter(|new| *new > old)
            .min()?;
        let writer = self.program.operation(self.trace.event_of(new)?)?.op;
        let has_read = self.trace.records.iter().any(|record| {
            matches!(record.kind, Kind::Saw { op, held, .. } if op.client == writer.client && op.number < writer.number && held.write == Some(old))
        });
        (!has_read).then_some(Cause::Sibling(old, new))
    }

    /// Why the replica of the first lookup does not show the write of an event.
    fn why_write_missing(&self, write: usize, lookups: &[Lookup]) -> Option<WriteFate> {
        let (replica, at) = lookups[0];
        let (operation, id) = (self.program.operation(write)?, self.trace.write_of(write)?);
        let has_reached = |(replica, at): &Lookup| {
            self.trace
                .reached_at(write, *replica)
                .is_some_and(|reached| reached <= *at)
        };
        if has_reached(&lookups[0]) {
            return match self.fate_after_arrival(id, replica, at)? {
                // A leader applies a write when it acknowledges it.
                WriteFate::Unapplied(_)
                    if self.is_unanswered(operation.op)
                        && matches!(
                            self.trace.last_role_change(replica, at),
                            Some(Kind::Promoted { .. })
                        ) =>
                {
                    Some(WriteFate::Unapplied(
                        self.why_no_answer(operation)
                            .filter(|cause| matches!(cause, Cause::Blocked(Some(_), _)))
                            .map(Box::new),
                    ))
                }
                fate => Some(fate),
            };
        }
        let duplicate = self
            .trace
            .until(at)
            .iter()
            .find_map(|record| match record.kind {
                Kind::Recognised {
                    node,
                    write,
                    earlier,
                    ..
                } if write == id => Some(WriteFate::Duplicate(node, earlier)),
                _ => None,
            });
        let is_refused = matches!(self.trace.end_of(operation.op), Some((Outcome::Refused, _)));
        let never_taken = duplicate
            .or(self
                .trace
                .unasked_leader(operation.op)
                .map(WriteFate::MissedLeader))
            .or(is_refused.then_some(WriteFate::Refused));
        if never_taken.is_some() {
            return never_taken;
        }
        let (mut replicas, mut obstacles) = (Vec::new(), Vec::new());
        for (replica, at) in lookups.iter().filter(|lookup| !has_reached(lookup)) {
            replicas.push(*replica);
            if let Some(message) = self.last_attempt(write, *replica, *at) {
                // A request may have arrived, and still wait.
                let obstacle = self.obstacle(message, *at)?;
                let is_news = !matches!(obstacle.kind, ObstacleKind::Late(_))
                    && !obstacles.contains(&obstacle);
                obstacles.extend(is_news.then_some(obstacle));
            }
        }
        replicas.sort();
        Some(WriteFate::NotArrived(replicas, obstacles))
    }

    /// What keeps a replica from showing a write that has reached it.
    fn fate_after_arrival(&self, id: WriteId, replica: NodeId, at: SimTime) -> Option<WriteFate> {
        let is_held_back = self.schedule.run.details().iter().any(|detail| {
            detail.at <= at && matches!(detail.kind, DetailKind::HeldBack { node, write, .. } if (node, write) == (replica, id))
        });
        let mut fate = is_held_back.then_some(WriteFate::HeldBack);
        // Where the write is in the log, whether the replica has it, and whether it ever stored it.
        let (mut logged, mut has_write, mut was_stored) = (None, false, false);
        for record in self.trace.until(at) {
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
            fate = match record.kind {
                Kind::Appended {
                    partition,
                    position,
                    ..
                } => {
                    (logged, has_write) = (Some((partition, position)), true);
                    Some(WriteFate::Unapplied(None))
                }
                Kind::Applied {
                    partition,
                    position,
                    ..
                } if has_write
                    && logged.is_some_and(|(of, entry)| of == partition && entry <= position) =>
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
                    if !was_stored && !matches!(fate, Some(WriteFate::LostConflict(_))) =>
                {
                    Some(WriteFate::Outdated(at))
                }
                Kind::Conflict { there, came, .. } => {
                    Some(WriteFate::LostConflict(if there == id {
                        came
                    } else {
                        there
                    }))
                }
                Kind::HintGone { home, .. } => Some(WriteFate::HintDropped(home, at)),
                Kind::Discarded { .. }
                | Kind::Crashed {
                    disk_lost: true, ..
                }
                | Kind::Restored { .. }
                    if has_write =>
                {
                    has_write = false;
                    Some(match record.kind {
                        Kind::Discarded { .. } => WriteFate::Discarded(at),
                        Kind::Crashed { .. } => WriteFate::DiskLost(at),
                        _ => WriteFate::Unflushed(at),
                    })
                }
                _ => continue,
            };
        }
        fate
    }
}
