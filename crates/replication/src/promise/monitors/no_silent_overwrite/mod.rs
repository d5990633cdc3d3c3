//! No silent overwrite: if neither writer knew of the other's write, no write is dropped silently.
//!
//! The promise is broken if two acknowledged writes to a key meet at a replica, one is dropped for the other,
//! the writer of the other one had not seen it, and one of these is true:
//! - *They overlapped*: they were in progress at the same time at different leaders or coordinators. With
//!   several leaders, a write is in progress until the other leader has it, and the replicas report such
//!   conflicts themselves. In a leaderless system, a write ends when it is acknowledged.
//! - *An update was lost*: they were in progress at the same time at one coordinator, and the other one is an `add`,
//!   `insert` or `remove`. Its client computed it from a value that lacks the dropped write, so ordering them does not help.
//! - *A clock reversed them*: the dropped write began after the other one had been acknowledged.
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

use std::sync::Arc;

use smallvec::SmallVec;
use text::msg;

use crate::primitives::ids::{ClientId, KeyId, NodeId, OpId, Vector, Version, WriteId};
use crate::primitives::in_place::clone_in_place;
use crate::promise::declaration::{Declaration, Declared, GlossaryEntry};
use crate::promise::read_value;
use crate::promise::sessions::Sessions;
use crate::promise::{Case, Monitor, RecordFilter, Violation};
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
    has_contests: bool,
    /// Whether a write ends when it is acknowledged. If not, the replicas report every conflict.
    over_when_told: bool,
    keys: usize,
    sessions: Sessions,
    updates: Arc<Updates>,
    /// By client and key: the dots that the client knows.
    known: Vec<Vector>,
    /// By write, from #1.
    writes: Vec<Option<Written>>,
    /// By write, from #1, if versions have one order: the sessions that know of it, and since which record.
    seen: Vec<SmallVec<(ClientId, Seq), 2>>,
    /// By node and key: the write on the disk, or all siblings.
    disks: Vec<SmallVec<(WriteId, Seq), 1>>,
    /// By key: the dots that the writers of acknowledged writes had seen.
    replaced: Vec<Vector>,
    /// Meetings of writes that are not both acknowledged yet.
    waiting: Vec<Meeting>,
    checked: u32,
}

clone_in_place!(NoSilentOverwrite: has_contests, over_when_told, keys, sessions, updates, known,
    writes, seen, disks, replaced, waiting, checked);

/// A write.
#[derive(Clone, Copy, Debug)]
struct Written {
    client: ClientId,
    key: KeyId,
    invoked: Seq,
    /// The dots that its session knew when it made the write.
    knew: Vector,
    version: Option<Version>,
    /// When its client heard "done".
    told: Option<Seq>,
    /// Whether its client has given up. Then nobody will hear "done".
    given_up: bool,
    is_update: bool,
    is_checked: bool,
    is_dropped: bool,
}

/// Two writes have met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Meeting {
    /// The write that is dropped. If both are kept, the one that came.
    one: WriteId,
    other: WriteId,
    how: Collision,
}

/// How two writes met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Collision {
    /// Both were kept or merged.
    Kept,
    /// A replica reported a conflict and dropped one.
    Conflict(Seq),
    /// One write was there when the other arrived.
    Stored { there: Seq, came: Seq },
}

/// A write that was dropped.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Finding {
    dropped: WriteId,
    by: WriteId,
    how: Collision,
    /// Whether it began after the other write had been acknowledged.
    reversed: bool,
    /// Whether its writer had seen the other write.
    had_seen: bool,
    at: Seq,
    /// For each write, first the dropped one: invocation, acknowledgement to the client, and version.
    both: [(Seq, Seq, Version); 2],
    key: KeyId,
}

impl NoSilentOverwrite {
    /// A monitor that has seen nothing yet.
    pub fn new(scenario: &Scenario) -> Self {
        let structure = &scenario.structure;
        let (clients, keys) = (scenario.clients.len(), usize::from(structure.keys));
        let nodes = usize::from(structure.nodes) + 1;
        let has_contests = structure.kind != ProtocolKind::SingleLeader;
        let rooms = |rooms: usize| if has_contests { rooms } else { 0 };
        NoSilentOverwrite {
            has_contests,
            over_when_told: structure.kind == ProtocolKind::Leaderless
                || structure.conflicts == Conflicts::Siblings,
            keys,
            sessions: Sessions::new(clients),
            updates: Arc::new(Updates::of(scenario)),
            known: vec![Vector::default(); rooms(clients * keys)],
            writes: Vec::new(),
            seen: Vec::new(),
            disks: vec![SmallVec::new(); rooms(nodes * keys)],
            replaced: vec![Vector::default(); rooms(keys)],
            waiting: Vec::new(),
            checked: 0,
        }
    }

    fn written(&self, write: WriteId) -> Option<&Written> {
        self.writes.get(write.0 as usize - 1)?.as_ref()
    }

    fn written_mut(&mut self, write: WriteId) -> Option<&mut Written> {
        self.writes.get_mut(write.0 as usize - 1)?.as_mut()
    }

    fn invoke(&mut self, write: WriteId, op: OpId, key: KeyId, invoked: Seq) {
        let client = op.client;
        let knew = self.known[usize::from(client.0) * self.keys + usize::from(key.0)];
        let number = write.0 as usize;
        if self.writes.len() < number {
            self.writes.resize(number, None);
            self.seen.resize(number, SmallVec::new());
        }
        self.writes[number - 1] = Some(Written {
            client,
            key,
            invoked,
            knew,
            version: None,
            told: None,
            given_up: false,
            is_update: self.updates.contains(op),
            is_checked: false,
            is_dropped: false,
        });
    }

    /// A session sees a write, or hears "done" for it.
    fn learn(&mut self, client: ClientId, key: KeyId, write: WriteId, version: Version, at: Seq) {
        if let Version::Dotted { dot, seen } = version {
            let known = &mut self.known[usize::from(client.0) * self.keys + usize::from(key.0)];
            known.join(&seen);
            known.cover(dot);
            return;
        }
        if let Some(written) = self.written_mut(write) {
            written.version = Some(version);
        }
        if let Some(seen) = self.seen.get_mut(write.0 as usize - 1)
            && !seen.iter().any(|(session, _)| *session == client)
        {
            seen.push((client, at));
        }
    }

    /// A client hears "done", or gives up.
    fn end(&mut self, write: WriteId, done: Option<Version>, at: Seq, found: &mut Vec<Finding>) {
        let Some(written) = self.written_mut(write) else {
            return;
        };
        match done {
            Some(version) => {
                written.version = Some(version);
                written.told = Some(at);
                let (key, knew) = (written.key, written.knew);
                self.replaced[usize::from(key.0)].join(&knew);
            }
            None => written.given_up = true,
        }
        let concerns = |meeting: &Meeting| meeting.one == write || meeting.other == write;
        let mut tested = false;
        let mut place = 0;
        while let Some(meeting) = self.waiting.get(place).copied() {
            if !concerns(&meeting) || done.is_some() && !self.are_told(meeting) {
                place += 1;
                continue;
            }
            self.waiting.remove(place);
            tested |= done.is_some() && self.judge(meeting, at, found);
        }
        self.checked += u32::from(tested);
    }

    /// A version reaches a disk, or finds a newer one there. It meets the versions that it replaces, or the
    /// one that is newer.
    fn store(&mut self, node: NodeId, key: KeyId, record: &Record) -> SmallVec<Meeting, 1> {
        let mut met = SmallVec::new();
        let Kind::Stored {
            version,
            write,
            newest,
            ..
        } = record.kind
        else {
            return met;
        };
        if let Some(written) = self.written_mut(write) {
            written.version = Some(version);
        }
        let at = usize::from(node.0) * self.keys + usize::from(key.0);
        let mut disk = std::mem::take(&mut self.disks[at]);
        let came = record.seq;
        disk.retain(|&(other, there)| {
            let Some(held) = self.written(other).and_then(|written| written.version) else {
                return false;
            };
            let how = Collision::Stored { there, came };
            if newest && version.supersedes(&held) {
                let (one, other) = (other, write);
                met.push(Meeting { one, other, how });
                return false;
            }
            if !newest && held.supersedes(&version) {
                let one = write;
                met.push(Meeting { one, other, how });
            }
            // If the new version replaces a newer one anyway, it comes from an older copy.
            !newest || !held.covers(&version)
        });
        if newest {
            disk.push((write, came));
        }
        self.disks[at] = disk;
        met
    }

    /// Two writes have met now.
    fn meet(&mut self, meeting: Meeting, at: Seq, found: &mut Vec<Finding>) -> bool {
        let given_up = |write| {
            let written = self.written(write);
            written.is_none_or(|written| written.given_up)
        };
        if given_up(meeting.one) || given_up(meeting.other) {
            return false;
        }
        if self.are_told(meeting) {
            return self.judge(meeting, at, found);
        }
        // One meeting of each kind is enough.
        let same = |other: &Meeting| {
            let kinds = (
                std::mem::discriminant(&other.how),
                std::mem::discriminant(&meeting.how),
            );
            (other.one, other.other) == (meeting.one, meeting.other) && kinds.0 == kinds.1
        };
        if !self.waiting.iter().any(same) {
            self.waiting.push(meeting);
        }
        false
    }

    fn are_told(&self, meeting: Meeting) -> bool {
        [meeting.one, meeting.other].into_iter().all(|write| {
            let written = self.written(write);
            written.is_some_and(|written| written.told.is_some())
        })
    }

    /// Judges two writes that have met, if both are acknowledged. Returns whether this is the first such test
    /// of the write.
    fn judge(&mut self, meeting: Meeting, at: Seq, found: &mut Vec<Finding>) -> bool {
        let Meeting { one, other, how } = meeting;
        if how == Collision::Kept {
            // Each of the two may be the later one at some replica, so the higher number stands for both.
            return self.check(one.max(other));
        }
        let facts = |write| {
            let written = self.written(write)?;
            Some((*written, written.told?, written.version?))
        };
        let (Some((dropped, dropped_told, lower)), Some((by, by_told, higher))) =
            (facts(one), facts(other))
        else {
            return false;
        };
        let reversed = !is_dotted(lower) && dropped.invoked > by_told;
        let overlapped = match how {
            Collision::Conflict(_) => true,
            _ => {
                // A coordinator that keeps siblings does not order them.
                let apart = is_dotted(lower) || taken_by(lower) != taken_by(higher);
                let at_once = dropped.invoked < by_told && by.invoked < dropped_told;
                self.over_when_told && (apart || by.is_update) && at_once
            }
        };
        if dropped.is_dropped
            || !reversed && !overlapped
            || self.had_seen(&by, one, &dropped)
            || self.was_replaced(one, &dropped)
        {
            return false;
        }
        found.push(Finding {
            dropped: one,
            by: other,
            how,
            reversed,
            had_seen: self.had_seen(&dropped, other, &by),
            at,
            both: [
                (dropped.invoked, dropped_told, lower),
                (by.invoked, by_told, higher),
            ],
            key: dropped.key,
        });
        if let Some(written) = self.written_mut(one) {
            written.is_dropped = true;
        }
        self.check(one)
    }

    /// Whether the writer of one write had seen the other, or a later write that supersedes it.
    fn had_seen(&self, one: &Written, write: WriteId, other: &Written) -> bool {
        let Some(version) = other.version else {
            return false;
        };
        if let Version::Dotted { dot, .. } = version {
            // "Done" may have returned a sibling that had replaced it.
            let replaced_it = |known: &Written| {
                matches!(known.version, Some(Version::Dotted { dot: its, seen })
                    if known.key == one.key && one.knew.covers(its) && seen.covers(dot))
            };
            return one.knew.covers(dot) || self.writes.iter().flatten().any(replaced_it);
        }
        // A higher number means that the write began later.
        let later = self.writes.iter().enumerate().skip(write.0 as usize - 1);
        let mut later =
            later.take_while(|(_, later)| later.is_none_or(|later| later.invoked < one.invoked));
        later.any(|(place, later)| {
            let supersedes = later.is_some_and(|later| {
                let its = later.version.filter(|_| later.key == other.key);
                its.is_some_and(|its| its.covers(&version))
            });
            supersedes && self.knew_of(place, one)
        })
    }

    /// Whether a writer knew of the write at this index.
    fn knew_of(&self, place: usize, one: &Written) -> bool {
        let mut seen = self.seen[place].iter();
        seen.any(|(session, at)| *session == one.client && *at < one.invoked)
    }

    /// Whether an acknowledged write has replaced this one, and its writer had seen it.
    fn was_replaced(&self, write: WriteId, written: &Written) -> bool {
        let Some(version) = written.version else {
            return false;
        };
        if let Version::Dotted { dot, .. } = version {
            return self.replaced[usize::from(written.key.0)].covers(dot);
        }
        let place = write.0 as usize - 1;
        let mut later = self.writes[place..].iter().flatten();
        !self.seen[place].is_empty()
            && later.any(|later| {
                let its = later.version.filter(|_| later.told.is_some());
                its.is_some_and(|its| its.supersedes(&version))
                    && later.key == written.key
                    && self.knew_of(place, later)
            })
    }

    /// Marks a write as tested. Returns whether this was its first test.
    fn check(&mut self, write: WriteId) -> bool {
        let Some(written) = self.written_mut(write) else {
            return false;
        };
        !std::mem::replace(&mut written.is_checked, true)
    }
}

fn is_dotted(version: Version) -> bool {
    matches!(version, Version::Dotted { .. })
}

/// The leader or coordinator that took a write.
fn taken_by(version: Version) -> Option<NodeId> {
    match version {
        Version::Log(_) => None,
        Version::Stamp { coordinator, .. } => Some(coordinator),
        Version::Revision { node, .. } => Some(node),
        Version::Dotted { dot, .. } => Some(dot.node),
    }
}

impl Monitor for NoSilentOverwrite {
    type Finding = Finding;
    const HEARS: RecordFilter = RecordFilter::CLIENTS
        .and(RecordFilter::DISKS)
        .and(RecordFilter::CONFLICTS);

    fn observe(&mut self, what: &[Record], found: &mut Vec<Finding>) {
        if self.is_idle() {
            return;
        }
        let record = &what[0];
        let at = record.seq;
        match record.kind {
            Kind::Invoked { op, action } => {
                self.sessions.begin(op, action, at);
                if let Action::Write { write, key, .. } = action {
                    self.invoke(write, op, key, at);
                }
            }
            Kind::Saw { op, key, .. } if self.sessions.open(op).is_some() => {
                for held in read_value::held(what) {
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
                let done = match outcome {
                    Outcome::Written { version } => Some(version),
                    _ => None,
                };
                self.end(write, done, at, found);
                if let Some(version) = done {
                    self.learn(op.client, key, write, version, at);
                }
            }
            Kind::Stored { node, key, .. } => {
                let mut tested = false;
                for meeting in self.store(node, key, record) {
                    tested |= self.meet(meeting, at, found);
                }
                self.checked += u32::from(tested);
            }
            Kind::Conflict {
                there, came, kept, ..
            } => {
                let (one, other, how) = match kept {
                    // Its writer hears that the write was refused.
                    Kept::Refused => {
                        self.checked += u32::from(self.check(came));
                        return;
                    }
                    Kept::There => (came, there, Collision::Conflict(at)),
                    Kept::Came => (there, came, Collision::Conflict(at)),
                    Kept::Both | Kept::Merged => (came, there, Collision::Kept),
                };
                let tested = self.meet(Meeting { one, other, how }, at, found);
                self.checked += u32::from(tested);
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
                for record in &what[1..] {
                    if let Kind::Stored { node, key, .. } = record.kind {
                        self.store(node, key, record);
                    }
                }
            }
            _ => {}
        }
    }

    fn is_idle(&self) -> bool {
        !self.has_contests
    }

    fn checked(&self) -> u32 {
        self.checked
    }

    fn writes(finding: &Finding) -> Vec<WriteId> {
        vec![finding.dropped]
    }

    fn explain(&self, finding: &Finding, case: &Case<'_>) -> Violation {
        explain::explain(finding, case)
    }
}

#[rustfmt::skip]
impl Declared for NoSilentOverwrite {
    const PROMISE: Declaration = Declaration {
        title: msg!("Conflicting writes survive"),
        meaning: msg!("No change is dropped without a message."),
        term: GlossaryEntry {
            id: "no-silent-overwrite", name: msg!(context: "term", "conflicting writes survive"), also: &[],
            means: msg!("If neither writer knew of the other’s write, no write is dropped silently: both are kept, or merged, or a client is told."),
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
