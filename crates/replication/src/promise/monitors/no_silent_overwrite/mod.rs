//! No silent overwrite: if neither writer knew of the other's write, no write is dropped silently.
//!
//! The promise is broken if two acknowledged writes to a key meet at a replica, the *loser* is dropped for the *winner*, the winner's
//! writer had not seen the loser, and one of these is true:
//! - *They overlapped*: they were in progress at the same time at different leaders or coordinators. With
//!   several leaders, a write is in progress until the other leader has it, and the replicas report such
//!   conflicts themselves. In a leaderless system, a write ends when it is acknowledged.
//! - *An update was lost*: they were in progress at the same time at one coordinator, and the winner is an `add`,
//!   `insert` or `remove`. Its client computed it from a value that lacks the loser, so ordering them does not help.
//! - *A clock reversed them*: the loser began after the winner had been acknowledged.
//!
//! *Acknowledged* means that the client heard "done": only then can it be harmed silently. *Seen* means that
//! the session had read the write, or a later one that supersedes it, or had heard "done" for it. With version vectors,
//! "done" also shows the earlier writes of the same leader or coordinator. If a single
//! leader or proxy has ordered two plain writes, the older one is overwritten, not dropped, unless the clock was
//! set back. A write is also not dropped if an acknowledged write whose writer had seen it had already
//! replaced it. Siblings and merged values drop no write. If a version claims to have seen another, the
//! monitor still checks whether its writer had.
//!
//! The monitor keeps each write's interval and version, what each session has seen, and the writes on each disk. Two writes
//! meet when one is there and the other arrives: in a `Conflict` record, or in a `Stored` record if one version supersedes
//! the other. A meeting waits until both writes are acknowledged, and is discarded if either ends in another way. Then the
//! monitor applies the rule above, and reports the dropped write.
//!
//! Each write is dropped at most once. A write tests the promise if it met another one that it did not know of, and
//! could have been dropped. With a single leader, or until two such writes meet, the promise stays unknown.
//!
//! A *session* is a client, and *siblings* are concurrent values of a key. With version vectors, a *dot* is the id of a write.
//! A `Seq` is the number of a trace record.

use std::mem;
use std::sync::Arc;

use smallvec::SmallVec;
use text::msg;

use crate::primitives::ids::{ClientId, KeyId, NodeId, OpId, Vector, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry};
use crate::promise::explain::missing::origin;
use crate::promise::read_value;
use crate::promise::sessions::Sessions;
use crate::promise::{Context, Monitor, RecordFilter, Violation};
use crate::scenario::{Conflicts, ProtocolKind, Scenario};
use crate::trace::{Action, Kept, Kind, Outcome, Record, Seq};
use updates::Updates;

mod explain;
#[cfg(test)]
mod tests;
pub(crate) mod updates;

/// All writes, what each session has seen, what each disk holds, and the meetings that are not checked yet.
#[derive(Debug)]
pub(crate) struct NoSilentOverwrite {
    /// Whether there can be conflicts: not with a single leader.
    can_conflict: bool,
    /// Whether a write ends when it is acknowledged. If not, the replicas report every conflict.
    write_ends_at_ack: bool,
    keys: usize,
    sessions: Sessions,
    updates: Arc<Updates>,
    /// By client and key, with version vectors: the dots (ids of writes) that the client knows.
    known_dots: Vec<Vector>,
    /// By write id, from 1.
    writes: Vec<Option<WriteState>>,
    /// By write id, from 1, if versions have one order: the sessions that know of it, and since which record.
    seen_by: Vec<SmallVec<(ClientId, Seq), 2>>,
    /// By node and key: the write on the disk, or all siblings.
    disks: Vec<SmallVec<(WriteId, Seq), 1>>,
    /// By key: the dots that the writers of acknowledged writes had seen.
    replaced_dots: Vec<Vector>,
    /// Meetings of writes that are not both acknowledged yet.
    waiting: Vec<Meeting>,
    times_tested: u32,
}

clone_in_place!(NoSilentOverwrite: can_conflict, write_ends_at_ack, keys, sessions, updates, known_dots,
    writes, seen_by, disks, replaced_dots, waiting, times_tested);

#[derive(Clone, Copy, Debug)]
struct WriteState {
    client: ClientId,
    key: KeyId,
    invoked: Seq,
    /// The dots that its session knew when it made the write.
    writer_dots: Vector,
    version: Option<Version>,
    /// The record in which the acknowledgement reached the client.
    acked: Option<Seq>,
    /// Whether the write has ended without an acknowledgement.
    given_up: bool,
    /// Whether the write is an `add`, `insert` or `remove`.
    is_update: bool,
    is_tested: bool,
    is_dropped: bool,
}

/// Two writes to a key that have met at a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Meeting {
    /// The write that is dropped. If both are kept, the one that arrived later.
    loser: WriteId,
    winner: WriteId,
    how: Collision,
}

/// How two writes met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Collision {
    /// Both were kept or merged.
    Kept,
    /// A replica reported a conflict and dropped one.
    Conflict(Seq),
    /// One write was on a disk when the other arrived. These are their `Stored` records.
    Stored { existing: Seq, incoming: Seq },
}

/// A write that was dropped.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    dropped: AckedWrite,
    kept: AckedWrite,
    how: Collision,
    /// Whether the dropped write began after the kept one had been acknowledged.
    reversed: bool,
    /// Whether the writer of the dropped write had seen the kept one.
    had_seen: bool,
    at: Seq,
    key: KeyId,
}

/// A write whose acknowledgement has reached its client.
#[derive(Clone, Copy, Debug)]
struct AckedWrite {
    write: WriteId,
    version: Version,
    invoked: Seq,
    acked: Seq,
}

impl NoSilentOverwrite {
    pub fn new(scenario: &Scenario) -> Self {
        let structure = &scenario.structure;
        let (clients, keys) = (scenario.clients.len(), usize::from(structure.keys));
        // One more for the proxy.
        let nodes = usize::from(structure.nodes) + 1;
        let can_conflict = structure.kind != ProtocolKind::SingleLeader;
        // With a single leader, the monitor has nothing to do, and needs no tables.
        let table_len = |len: usize| if can_conflict { len } else { 0 };
        NoSilentOverwrite {
            can_conflict,
            write_ends_at_ack: structure.kind == ProtocolKind::Leaderless
                || structure.conflicts == Conflicts::Siblings,
            keys,
            sessions: Sessions::new(clients),
            updates: Arc::new(Updates::new(scenario)),
            known_dots: vec![Vector::default(); table_len(clients * keys)],
            writes: Vec::new(),
            seen_by: Vec::new(),
            disks: vec![SmallVec::new(); table_len(nodes * keys)],
            replaced_dots: vec![Vector::default(); table_len(keys)],
            waiting: Vec::new(),
            times_tested: 0,
        }
    }

    fn state(&self, write: WriteId) -> Option<&WriteState> {
        self.writes.get(write.0 as usize - 1)?.as_ref()
    }

    fn state_mut(&mut self, write: WriteId) -> Option<&mut WriteState> {
        self.writes.get_mut(write.0 as usize - 1)?.as_mut()
    }

    fn on_invoked(&mut self, write: WriteId, op: OpId, key: KeyId, invoked: Seq) {
        let client = op.client;
        let writer_dots = self.known_dots[usize::from(client.0) * self.keys + usize::from(key.0)];
        let number = write.0 as usize;
        if self.writes.len() < number {
            self.writes.resize(number, None);
            self.seen_by.resize(number, SmallVec::new());
        }
        self.writes[number - 1] = Some(WriteState {
            client,
            key,
            invoked,
            writer_dots,
            version: None,
            acked: None,
            given_up: false,
            is_update: self.updates.contains(op),
            is_tested: false,
            is_dropped: false,
        });
    }

    /// Notes that a session sees a write, or gets its acknowledgement.
    fn learn(&mut self, client: ClientId, key: KeyId, write: WriteId, version: Version, at: Seq) {
        if let Version::Dotted { dot, seen } = version {
            let known =
                &mut self.known_dots[usize::from(client.0) * self.keys + usize::from(key.0)];
            known.join(&seen);
            known.cover(dot);
            return;
        }
        if let Some(state) = self.state_mut(write) {
            state.version = Some(version);
        }
        if let Some(seen) = self.seen_by.get_mut(write.0 as usize - 1)
            && !seen.iter().any(|(session, _)| *session == client)
        {
            seen.push((client, at));
        }
    }

    /// Ends a write, and checks or discards the meetings that waited for it. `acked_version` is `None` if it failed.
    fn on_ended(
        &mut self,
        write: WriteId,
        acked_version: Option<Version>,
        at: Seq,
        findings: &mut Vec<Finding>,
    ) {
        let Some(state) = self.state_mut(write) else {
            return;
        };
        match acked_version {
            Some(version) => {
                state.version = Some(version);
                state.acked = Some(at);
                let (key, writer_dots) = (state.key, state.writer_dots);
                self.replaced_dots[usize::from(key.0)].join(&writer_dots);
            }
            None => state.given_up = true,
        }
        let involves_write = |meeting: &Meeting| meeting.loser == write || meeting.winner == write;
        let mut tested = false;
        let mut index = 0;
        while let Some(meeting) = self.waiting.get(index).copied() {
            if !involves_write(&meeting) || acked_version.is_some() && !self.are_acked(meeting) {
                index += 1;
                continue;
            }
            self.waiting.remove(index);
            tested |= acked_version.is_some() && self.check_meeting(meeting, at, findings);
        }
        self.times_tested += u32::from(tested);
    }

    /// Applies a version that reaches a disk. Returns its meetings: with the versions that it replaces, or with a newer one.
    fn on_stored(&mut self, node: NodeId, key: KeyId, record: &Record) -> SmallVec<Meeting, 1> {
        let mut meetings = SmallVec::new();
        let Kind::Stored {
            version,
            write,
            newest,
            ..
        } = record.kind
        else {
            return meetings;
        };
        if let Some(state) = self.state_mut(write) {
            state.version = Some(version);
        }
        let slot = usize::from(node.0) * self.keys + usize::from(key.0);
        let mut disk = mem::take(&mut self.disks[slot]);
        let incoming = record.seq;
        disk.retain(|&(other, existing)| {
            let Some(held) = self.state(other).and_then(|state| state.version) else {
                return false;
            };
            let how = Collision::Stored { existing, incoming };
            if newest && version.supersedes(&held) {
                let (loser, winner) = (other, write);
                meetings.push(Meeting { loser, winner, how });
                return false;
            }
            if !newest && held.supersedes(&version) {
                let (loser, winner) = (write, other);
                meetings.push(Meeting { loser, winner, how });
            }
            // If the new version replaces a newer one anyway, it comes from an older copy.
            !newest || !held.covers(&version)
        });
        if newest {
            disk.push((write, incoming));
        }
        self.disks[slot] = disk;
        meetings
    }

    /// Checks a new meeting, or queues it until both writes are acknowledged. Returns whether it tested the promise.
    fn meet(&mut self, meeting: Meeting, at: Seq, findings: &mut Vec<Finding>) -> bool {
        let given_up = |write| {
            let state = self.state(write);
            state.is_none_or(|state| state.given_up)
        };
        if given_up(meeting.loser) || given_up(meeting.winner) {
            return false;
        }
        if self.are_acked(meeting) {
            return self.check_meeting(meeting, at, findings);
        }
        // One meeting of each kind is enough.
        let is_duplicate = |other: &Meeting| {
            (other.loser, other.winner) == (meeting.loser, meeting.winner)
                && mem::discriminant(&other.how) == mem::discriminant(&meeting.how)
        };
        if !self.waiting.iter().any(is_duplicate) {
            self.waiting.push(meeting);
        }
        false
    }

    fn are_acked(&self, meeting: Meeting) -> bool {
        [meeting.loser, meeting.winner].into_iter().all(|write| {
            let state = self.state(write);
            state.is_some_and(|state| state.acked.is_some())
        })
    }

    /// Checks a meeting of two acknowledged writes. Returns whether this is the first test of the losing write.
    fn check_meeting(&mut self, meeting: Meeting, at: Seq, findings: &mut Vec<Finding>) -> bool {
        let Meeting { loser, winner, how } = meeting;
        if how == Collision::Kept {
            // Each of the two may be the later one at some replica, so the higher number stands for both.
            return self.mark_tested(loser.max(winner));
        }
        let look_up = |write| {
            let state = self.state(write)?;
            let acked = AckedWrite {
                write,
                version: state.version?,
                invoked: state.invoked,
                acked: state.acked?,
            };
            Some((acked, *state))
        };
        let (Some((dropped, dropped_state)), Some((kept, kept_state))) =
            (look_up(loser), look_up(winner))
        else {
            return false;
        };
        let reversed = !is_dotted(dropped.version) && dropped.invoked > kept.acked;
        let overlapped = match how {
            Collision::Conflict(_) => true,
            _ => {
                // A coordinator that keeps siblings does not order them.
                let is_unordered =
                    is_dotted(dropped.version) || origin(dropped.version) != origin(kept.version);
                let is_concurrent = dropped.invoked < kept.acked && kept.invoked < dropped.acked;
                self.write_ends_at_ack && (is_unordered || kept_state.is_update) && is_concurrent
            }
        };
        if dropped_state.is_dropped
            || !reversed && !overlapped
            || self.had_seen(&kept_state, loser, &dropped_state)
            || self.was_replaced(loser, &dropped_state)
        {
            return false;
        }
        findings.push(Finding {
            dropped,
            kept,
            how,
            reversed,
            had_seen: self.had_seen(&dropped_state, winner, &kept_state),
            at,
            key: dropped_state.key,
        });
        if let Some(state) = self.state_mut(loser) {
            state.is_dropped = true;
        }
        self.mark_tested(loser)
    }

    /// Whether the client of `writer` had seen `write`, whose state is `other`, or a later write that supersedes it.
    fn had_seen(&self, writer: &WriteState, write: WriteId, other: &WriteState) -> bool {
        let Some(version) = other.version else {
            return false;
        };
        if let Version::Dotted { dot, .. } = version {
            // "Done" may have returned a sibling that had replaced it.
            let is_known_replacement = |known: &WriteState| {
                matches!(known.version, Some(Version::Dotted { dot: own_dot, seen })
                    if known.key == writer.key && writer.writer_dots.covers(own_dot) && seen.covers(dot))
            };
            return writer.writer_dots.covers(dot)
                || self.writes.iter().flatten().any(is_known_replacement);
        }
        // A higher number means that the write began later.
        let later = self.writes.iter().enumerate().skip(write.0 as usize - 1);
        let mut later =
            later.take_while(|(_, later)| later.is_none_or(|later| later.invoked < writer.invoked));
        later.any(|(index, later)| {
            let supersedes = later.is_some_and(|later| {
                later.key == other.key && later.version.is_some_and(|newer| newer.covers(&version))
            });
            supersedes && self.knew_of(index, writer)
        })
    }

    /// Whether the client of `writer` knew of the write at this index when it began its own.
    fn knew_of(&self, index: usize, writer: &WriteState) -> bool {
        let mut seen = self.seen_by[index].iter();
        seen.any(|(session, at)| *session == writer.client && *at < writer.invoked)
    }

    /// Whether an acknowledged write has replaced this one, and its writer had seen it.
    fn was_replaced(&self, write: WriteId, state: &WriteState) -> bool {
        let Some(version) = state.version else {
            return false;
        };
        if let Version::Dotted { dot, .. } = version {
            return self.replaced_dots[usize::from(state.key.0)].covers(dot);
        }
        let index = write.0 as usize - 1;
        let mut later = self.writes[index..].iter().flatten();
        !self.seen_by[index].is_empty()
            && later.any(|later| {
                later.acked.is_some()
                    && later
                        .version
                        .is_some_and(|newer| newer.supersedes(&version))
                    && later.key == state.key
                    && self.knew_of(index, later)
            })
    }

    /// Marks a write as tested. Returns whether this was its first test.
    fn mark_tested(&mut self, write: WriteId) -> bool {
        let Some(state) = self.state_mut(write) else {
            return false;
        };
        !mem::replace(&mut state.is_tested, true)
    }
}

fn is_dotted(version: Version) -> bool {
    matches!(version, Version::Dotted { .. })
}

impl Monitor for NoSilentOverwrite {
    type Finding = Finding;
    const FILTER: RecordFilter = RecordFilter::CLIENTS
        .union(RecordFilter::DISKS)
        .union(RecordFilter::CONFLICTS);

    fn observe(&mut self, records: &[Record], findings: &mut Vec<Finding>) {
        if self.is_idle() {
            return;
        }
        let record = &records[0];
        let at = record.seq;
        match record.kind {
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, at);
                if let Action::Write { write, key, .. } = action {
                    self.on_invoked(write, op, key, at);
                }
            }
            Kind::Saw { op, key, .. } if self.sessions.open(op).is_some() => {
                for held in read_value::held(records) {
                    if let (Some(write), Some(version)) = (held.write, held.version) {
                        self.learn(op.client, key, write, version, at);
                    }
                }
            }
            Kind::Ended { op, outcome } => {
                let Some(open) = self.sessions.end(op) else {
                    return;
                };
                let Action::Write { write, key, .. } = open.action else {
                    return;
                };
                let acked_version = match outcome {
                    Outcome::Written { version } => Some(version),
                    _ => None,
                };
                self.on_ended(write, acked_version, at, findings);
                if let Some(version) = acked_version {
                    self.learn(op.client, key, write, version, at);
                }
            }
            Kind::Stored { node, key, .. } => {
                let mut tested = false;
                for meeting in self.on_stored(node, key, record) {
                    tested |= self.meet(meeting, at, findings);
                }
                self.times_tested += u32::from(tested);
            }
            Kind::Conflict {
                there: existing,
                came: incoming,
                kept,
                ..
            } => {
                let (loser, winner, how) = match kept {
                    // Its writer hears that the write was refused.
                    Kept::Refused => {
                        self.times_tested += u32::from(self.mark_tested(incoming));
                        return;
                    }
                    Kept::There => (incoming, existing, Collision::Conflict(at)),
                    Kept::Came => (existing, incoming, Collision::Conflict(at)),
                    Kept::Both | Kept::Merged => (incoming, existing, Collision::Kept),
                };
                let tested = self.meet(Meeting { loser, winner, how }, at, findings);
                self.times_tested += u32::from(tested);
            }
            Kind::Crashed {
                node,
                disk_lost: true,
            }
            | Kind::Restored { node, .. } => {
                let first = usize::from(node.0) * self.keys;
                let disks = self.disks[first..first + self.keys].iter_mut();
                disks.for_each(SmallVec::clear);
                // Writes on a copy have met before, so they do not meet again.
                for record in &records[1..] {
                    if let Kind::Stored { node, key, .. } = record.kind {
                        self.on_stored(node, key, record);
                    }
                }
            }
            _ => {}
        }
    }

    fn is_idle(&self) -> bool {
        !self.can_conflict
    }

    fn times_tested(&self) -> u32 {
        self.times_tested
    }

    fn writes(finding: &Finding) -> Vec<WriteId> {
        vec![finding.dropped.write]
    }

    fn explain(&self, finding: &Finding, ctx: &Context<'_>) -> Violation {
        explain::explain(finding, ctx)
    }
}

#[rustfmt::skip]
impl Declared for NoSilentOverwrite {
    const PROMISE: Declaration = Declaration {
        title: msg!("Conflicting writes survive"),
        meaning: msg!("No change is dropped without a message."),
        term: GlossaryEntry {
            id: "no-silent-overwrite", name: msg!(context: "term", "conflicting writes survive"), aliases: &[],
            definition: msg!("If neither writer knew of the other’s write, no write is dropped silently: both are kept, or merged, or a client is told."),
        },
        tested_by: "A write meets another one that its writer did not know of.",
        details: &[
            "Both clients must have heard “done”. The writes overlapped at different leaders or coordinators, or a clock reversed their order.",
            "Without a leader, `add`, `insert` and `remove` read and then write. They drop an overlapping write even at one coordinator (a lost update).",
"Siblings and merged values drop no write. With a single leader, the promise is unknown.",
        ],
        source: Some("Kleppmann, “Designing Data-Intensive Applications” (2017), chapter 5"),
        story: "two-titles",
        harm: msg!("Two people changed the same thing. One change was dropped, and nobody was told."),
        harm_to_reader: None,
        counted: ["write", "writes"],
        tally: "{count} dropped, and nobody was told",
        fixes: &[
            ("home_region", msg!("The same leader takes all writes of a key and puts them in order, as long as it works.")),
            ("siblings", msg!("Both values stay, and every reader sees both.")),
            ("merge", msg!("Counters and sets keep all changes. For other values, the clock still decides.")),
            ("refuse", msg!("The first write stands. The client of the other one hears that it was refused, and can try again.")),
            ("highest_version", msg!("The value that was edited more often wins, whatever the clocks say. The other one is still dropped.")),
            ("dotted", msg!("Each write says which versions its writer had seen. If neither writer had seen the other’s write, both stay.")),
            ("majorities", msg!("A read finds both writes. But that does not put them in order.")),
            ("higher_w", msg!("More copies have a write before “done”. But that does not put two writes in order.")),
        ],
        search: None,
    };
}
