//! What each copy shows over time, whether that is stale, and what happens to the copy.

use replication::facts::grown;
use replication::primitives::ids::{KeyId, NodeId, PartitionId, Version, WriteId, covers};
use replication::run::Role;
use replication::scenario::Visible;
use replication::trace::{Detail, DetailKind, Kind, Outcome, Record};

use super::Timeline;
use crate::moment::Moment;
use crate::replicas::contents::CopyWrites;

/// The histories of all copies.
#[derive(Default)]
pub struct Copies {
    copies: Vec<CopyHistory>,
    /// By write.
    versions: Vec<Option<Version>>,
    /// The writes whose writers have heard "done", but for those that a later one of them replaces.
    done: Vec<(KeyId, WriteId, Version)>,
}

/// The history of one copy.
#[derive(Default)]
pub struct CopyHistory {
    pub status: Timeline<Status>,
    /// By key. `None` for a key that this copy does not store.
    pub keys: Vec<Option<KeyHistory>>,
    pub events: Vec<(u64, Event)>,
    contents: CopyWrites,
    /// For a follower of many leaders: the records of what it has stored, and does not show yet.
    unshown: Option<Vec<Kind>>,
}

/// The history of one key on one copy.
#[derive(Default)]
pub struct KeyHistory {
    /// The writes whose values a read returns: one, or several siblings.
    pub shown: Timeline<Vec<WriteId>>,
    pub state: Timeline<KeyState>,
}

/// How a key stands on a copy. On a copy that is down, nothing is stale or withheld, because nobody can read it.
#[derive(Clone, Copy, Default, PartialEq)]
pub struct KeyState {
    /// Whether a read misses a write whose writer has heard "done".
    pub is_stale: bool,
    /// A write that the copy has, and that reads don't show yet.
    pub withheld: Option<WriteId>,
}

/// Whether a copy runs.
#[derive(Clone, Copy, Default, PartialEq)]
pub enum Status {
    #[default]
    Up,
    Paused,
    Down {
        disk_lost: bool,
    },
}

/// What is marked on a copy's row.
#[derive(Clone, Copy, PartialEq)]
pub enum Event {
    Promoted(PartitionId),
    Restarted,
    /// Semi-sync has stopped waiting for followers.
    FellBack,
}

impl Copies {
    pub(super) fn new(moment: &Moment<'_>) -> Self {
        let copy = |id: NodeId| {
            let key = |key| {
                moment
                    .replicas_of(KeyId(key))
                    .contains(&id)
                    .then(KeyHistory::default)
            };
            // Without one log, the roles never change.
            let shows_late =
                !moment.has_logs() && moment.nodes()[usize::from(id.0)].role == Role::Follower;
            CopyHistory {
                keys: (0..moment.structure.keys).map(key).collect(),
                unshown: shows_late.then(Vec::new),
                ..CopyHistory::default()
            }
        };
        Copies {
            copies: moment.structure.replicas().map(copy).collect(),
            ..Copies::default()
        }
    }

    /// The history of a copy.
    pub fn of(&self, node: NodeId) -> &CopyHistory {
        &self.copies[usize::from(node.0)]
    }

    /// Whether a node is down after the records so far.
    pub(super) fn is_down(&self, node: NodeId) -> bool {
        let copy = self.copies.get(usize::from(node.0));
        copy.is_some_and(|copy| matches!(copy.status.last(), Status::Down { .. }))
    }

    /// Takes in the next record, and returns whether it may have changed anything.
    pub(super) fn take(&mut self, moment: &Moment<'_>, record: &Record) -> bool {
        let at_us = record.at.0;
        let node = match record.kind {
            Kind::Ended {
                op,
                outcome: Outcome::Written { version },
            } if let Some(write) = moment.write_of(op)
                && let Some(facts) = moment.index.writes.get(write) =>
            {
                self.done.retain(|(key, _, earlier)| {
                    *key != facts.key || !covers(Some(version), Some(*earlier))
                });
                self.done.push((facts.key, write, version));
                for node in moment.structure.replicas() {
                    self.note_keys(moment, node, at_us);
                }
                return true;
            }
            Kind::Stored {
                node,
                write,
                version,
                ..
            } if !moment.has_logs() => {
                *grown(&mut self.versions, write.0 as usize) = Some(version);
                node
            }
            Kind::Appended {
                node,
                position,
                write: Some(write),
                ..
            } => {
                *grown(&mut self.versions, write.0 as usize) = Some(Version::Log(position));
                node
            }
            Kind::Appended { node, .. }
            | Kind::Persisted { node, .. }
            | Kind::Applied { node, .. }
            | Kind::Discarded { node, .. }
            | Kind::TombstoneGone { node, .. }
            | Kind::Restored { node, .. }
            | Kind::Crashed { node, .. }
            | Kind::Restarted { node }
            | Kind::Paused { node }
            | Kind::Resumed { node }
            | Kind::Promoted { node, .. }
            | Kind::FellBack { node, .. } => node,
            _ => return false,
        };
        // Proxies and failover managers have no row.
        let Some(copy) = self.copies.get_mut(usize::from(node.0)) else {
            return false;
        };
        copy.take_contents(moment, node, record.kind);
        copy.take_status(at_us, record.kind);
        self.note_keys(moment, node, at_us);
        true
    }

    /// The same for a detail.
    pub(super) fn take_detail(&mut self, moment: &Moment<'_>, detail: &Detail) -> bool {
        let DetailKind::Shown { node, write, .. } = detail.kind else {
            return false;
        };
        let copy = &mut self.copies[usize::from(node.0)];
        let mut unshown = copy.unshown.iter().flatten();
        let last =
            unshown.position(|kind| matches!(kind, Kind::Stored { write: of, .. } if *of == write));
        copy.show(moment, node, last.map_or(0, |last| last + 1));
        self.note_keys(moment, node, detail.at.0);
        true
    }

    /// Notes what a copy shows from a moment on.
    fn note_keys(&mut self, moment: &Moment<'_>, node: NodeId, at_us: u64) {
        let is_down = self.is_down(node);
        let copy = &mut self.copies[usize::from(node.0)];
        for (key, history) in (0..).map(KeyId).zip(&mut copy.keys) {
            let Some(history) = history else { continue };
            let shown = copy.contents.shown(moment, key);
            let version = |write: &WriteId| self.versions.get(write.0 as usize).copied().flatten();
            let is_stale = self.done.iter().any(|(of, done, its_version)| {
                let has =
                    |write: &WriteId| write == done || covers(version(write), Some(*its_version));
                *of == key && !shown.iter().any(has)
            });
            let unshown = copy
                .unshown
                .iter()
                .flatten()
                .rev()
                .find_map(|kind| match *kind {
                    Kind::Stored {
                        key: of,
                        write,
                        newest: true,
                        ..
                    } if of == key => Some(write),
                    _ => None,
                });
            let newest = unshown.or_else(|| copy.contents.writes(moment, key).pop());
            let state = KeyState {
                is_stale: is_stale && !is_down,
                withheld: newest.filter(|write| !is_down && !shown.contains(write)),
            };
            history.state.set(at_us, state);
            history.shown.set(at_us, shown);
        }
    }
}

impl CopyHistory {
    fn take_contents(&mut self, moment: &Moment<'_>, node: NodeId, kind: Kind) {
        let is_up = !matches!(self.status.last(), Status::Down { .. });
        if let (Kind::Stored { .. }, Some(unshown), true) = (kind, &mut self.unshown, is_up) {
            return unshown.push(kind);
        }
        if matches!(kind, Kind::Crashed { .. } | Kind::Restored { .. }) {
            self.show(moment, node, usize::MAX);
        }
        self.contents.take(moment, node, kind);
        // No record says what a copy shows of its disk when it restarts.
        if matches!(kind, Kind::Restarted { .. })
            && moment.run.settings().visible != Visible::OnCommit
        {
            self.contents.show_disk();
        }
    }

    /// A follower of many leaders shows the oldest `count` of the writes that it has withheld.
    fn show(&mut self, moment: &Moment<'_>, node: NodeId, count: usize) {
        if let Some(unshown) = &mut self.unshown {
            for kind in unshown.drain(..count.min(unshown.len())) {
                self.contents.take(moment, node, kind);
            }
        }
    }

    fn take_status(&mut self, at_us: u64, kind: Kind) {
        let (status, event) = match kind {
            Kind::Crashed { disk_lost, .. } => (Some(Status::Down { disk_lost }), None),
            Kind::Restarted { .. } => (Some(Status::Up), Some(Event::Restarted)),
            Kind::Paused { .. } => (Some(Status::Paused), None),
            Kind::Resumed { .. } => (Some(Status::Up), None),
            Kind::Promoted {
                epoch: 2..,
                partition,
                ..
            } => (None, Some(Event::Promoted(partition))),
            Kind::FellBack { .. } => (None, Some(Event::FellBack)),
            _ => (None, None),
        };
        if let Some(status) = status {
            self.status.set(at_us, status);
        }
        self.events.extend(event.map(|event| (at_us, event)));
    }
}
