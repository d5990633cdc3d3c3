//! Compares monotonic writes and writes follow reads with simple, slow versions of their definitions, on many
//! small random histories. No replica would behave like these histories: disks gain and lose anything they
//! can, sometimes several things at one moment.

use serde_json::json;
use test_support::{Random, exceeds, try_all};

use crate::primitives::ids::{
    Change, ClientId, Dot, Held, KeyId, KeySet, NodeId, OpId, Value, Version, WriteId,
};
use crate::primitives::time::SimTime;
use crate::promise::group_len;
use crate::promise::monitors::monotonic_writes::MonotonicWrites;
use crate::promise::monitors::write_order::{Anomaly, Finding};
use crate::promise::monitors::writes_follow_reads::WritesFollowReads;
use crate::promise::tests::brute_force::RandomVersions;
use crate::promise::tests::histories::*;
use crate::promise::{Monitor, Promise, Watch};
use crate::scenario::Scenario;
use crate::trace::{Action, Kind, Outcome, Record, Seq};

const HISTORIES: u64 = 27_000;
const CLIENTS: u8 = 3;
const KEYS: u8 = 3;

/// The kind of versions in a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Versions {
    /// Positions in two logs.
    Log,
    /// Timestamps, in one order. Each key is on two of three replicas.
    Stamps,
    /// Version vectors, with siblings. Each key is on two of three replicas.
    Dotted,
    /// Version vectors, with each value merged from all writes.
    Merged,
}

/// How often a promise was tested. Also each pair of a write and a replica that broke it, and when. There is
/// no replica if the store's own order puts the write in the wrong place.
#[derive(Debug, Default, PartialEq, Eq)]
struct Judged {
    checked: u32,
    broken: Vec<(SimTime, WriteId, Option<NodeId>)>,
}

#[test]
fn entries_of_logs_arrive_as_defined() {
    assert_agreement(Versions::Log);
}

#[test]
fn stamped_versions_arrive_as_defined() {
    assert_agreement(Versions::Stamps);
}

#[test]
fn siblings_arrive_as_defined() {
    assert_agreement(Versions::Dotted);
}

#[test]
fn merged_writes_arrive_as_defined() {
    assert_agreement(Versions::Merged);
}

fn assert_agreement(versions: Versions) {
    let scenario = scenario_of(versions);
    let mut tested = [0; 2];
    let mut broken = [0; 2];
    try_all(HISTORIES, |case, random| {
        let trace = random_history(random, versions, &scenario);
        let found = [
            judged_by(MonotonicWrites::new(&scenario), &trace),
            judged_by(WritesFollowReads::new(&scenario), &trace),
        ];
        let defined = [
            by_definition(&trace, versions, &scenario, own_before),
            by_definition(&trace, versions, &scenario, seen_before),
        ];
        assert_eq!(found, defined, "{versions:?}: {trace:#?}");
        for (number, judged) in defined.iter().enumerate() {
            tested[number] += judged.checked as usize;
            broken[number] += judged.broken.len();
        }
        if case % 4 == 0 {
            let mut watch = Watch::new(&scenario);
            watch.observe(&trace, &scenario);
            let mut violations = watch.violations().to_vec();
            violations.retain(|violation| {
                [Promise::MonotonicWrites, Promise::WritesFollowReads].contains(&violation.promise)
            });
            let count = defined[0].broken.len() + defined[1].broken.len();
            assert_eq!(violations.len(), count);
            assert_sound(&violations, &trace, &scenario);
        }
    });
    // The histories must break and keep each promise often enough, or the test shows nothing.
    for number in 0..2 {
        assert!(
            exceeds(broken[number], 2_000) && exceeds(tested[number] - broken[number], 4_000),
            "{versions:?} {tested:?} {broken:?}"
        );
    }
}

fn scenario_of(versions: Versions) -> Scenario {
    let changed = match versions {
        Versions::Log => return one_leader(3),
        Versions::Stamps | Versions::Dotted => leaderless(1, 1).with("/protocol/copies", json!(2)),
        Versions::Merged => many_leaders().with("/protocol/conflicts", json!("merge")),
    };
    changed.unwrap_or_else(|error| panic!("{error}"))
}

/// What a monitor finds.
fn judged_by<M: Monitor<Finding = Finding>>(mut monitor: M, trace: &[Record]) -> Judged {
    let mut judged = Judged::default();
    let mut found = Vec::new();
    let mut place = 0;
    while place < trace.len() {
        let what = &trace[place..place + group_len(&trace[place..])];
        place += what.len();
        monitor.observe(what, &mut found);
        let now = what[0].at;
        if trace.get(place).is_none_or(|next| next.at != now) {
            monitor.settle(&mut found);
            let pairs = found.drain(..).map(|one| match one.anomaly {
                Anomaly::MissingDependency { node, .. } => (now, one.write, Some(node)),
                Anomaly::Misordered { .. } => (now, one.write, None),
            });
            judged.broken.extend(pairs);
        }
    }
    judged.checked = monitor.times_tested();
    judged.broken.sort();
    judged
}

/// A write that must come before another one.
#[derive(Clone, Copy)]
struct Before {
    write: WriteId,
    key: KeyId,
    version: Version,
    /// Whether a read showed it.
    seen: bool,
}

/// "The session's earlier writes": those that had been acknowledged to it, or that it had seen.
fn own_before(later: WriteId, trace: &[Record]) -> Vec<Before> {
    let (made, by) = invoked(later, trace);
    let mut all = Vec::new();
    for (place, record) in trace[..made].iter().enumerate() {
        match record.kind {
            Kind::Ended {
                op,
                outcome: Outcome::Written { version },
            } if op.client == by.client => {
                let write = trace[..place].iter().find_map(|record| match record.kind {
                    Kind::Invoked {
                        op: of,
                        action: Action::Write { write, key, .. },
                    } if of == op => Some((write, key)),
                    _ => None,
                });
                let (write, key) = write.unwrap();
                let seen = false;
                all.push(Before {
                    write,
                    key,
                    version,
                    seen,
                });
            }
            _ => {}
        }
    }
    let seen = seen_before(later, trace).into_iter();
    let own = seen.filter(|before| invoked(before.write, trace).1.client == by.client);
    all.extend(own.map(|before| Before {
        seen: false,
        ..before
    }));
    all
}

/// "What its session had read before making it."
fn seen_before(later: WriteId, trace: &[Record]) -> Vec<Before> {
    let (made, by) = invoked(later, trace);
    let seen = trace[..made].iter().filter_map(|record| match record.kind {
        Kind::Saw { op, key, held, .. } if op.client == by.client => Some(Before {
            write: held.write?,
            key,
            version: held.version?,
            seen: true,
        }),
        _ => None,
    });
    seen.collect()
}

fn invoked(write: WriteId, trace: &[Record]) -> (usize, OpId) {
    let found = trace
        .iter()
        .enumerate()
        .find_map(|(place, record)| match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { write: of, .. },
            } if of == write => Some((place, op)),
            _ => None,
        });
    found.unwrap()
}

/// What is on a disk.
type Disk = Vec<(WriteId, KeyId, Version)>;

/// The write whose version shows for the first time, if the store's order puts it before a write that has to come
/// first.
fn misplaced(
    place: usize,
    versions: Versions,
    trace: &[Record],
    before: fn(WriteId, &[Record]) -> Vec<Before>,
) -> Option<WriteId> {
    let (write, version) = shown(place, trace)?;
    let is_shown = |place| shown(place, trace).is_some_and(|(other, _)| other == write);
    if versions == Versions::Merged || (0..place).any(is_shown) {
        return None;
    }
    let Kind::Invoked {
        action: Action::Write { key, .. },
        ..
    } = trace[invoked(write, trace).0].kind
    else {
        unreachable!()
    };
    let mut before = before(write, trace).into_iter();
    let is_misplaced = before.any(|one| one.key == key && one.version.supersedes(&version));
    is_misplaced.then_some(write)
}

/// The write whose version a record shows.
fn shown(place: usize, trace: &[Record]) -> Option<(WriteId, Version)> {
    match trace[place].kind {
        Kind::Persisted {
            position,
            write: Some(write),
            ..
        } => Some((write, Version::Log(position))),
        Kind::Stored { write, version, .. } => Some((write, version)),
        Kind::Saw { held, .. } => held.write.zip(held.version),
        Kind::Ended {
            op,
            outcome: Outcome::Written { version },
        } => trace[..place].iter().find_map(|record| match record.kind {
            Kind::Invoked {
                op: of,
                action: Action::Write { write, .. },
            } if of == op => Some((write, version)),
            _ => None,
        }),
        _ => None,
    }
}

/// "A replica holds a write but not one that comes before it, nor something that supersedes it (only keys
/// that the replica stores)." This is judged at the end of each moment, and each pair of a write and a
/// replica counts once. "Or the store's own order puts a write before one that has to come first": this
/// counts once, and the write's replicas then do not count.
fn by_definition(
    trace: &[Record],
    versions: Versions,
    scenario: &Scenario,
    before: fn(WriteId, &[Record]) -> Vec<Before>,
) -> Judged {
    let nodes = usize::from(scenario.structure.nodes);
    let mut disks: Vec<Disk> = vec![Vec::new(); nodes];
    let mut judged = Judged::default();
    let mut tested: Vec<(WriteId, NodeId)> = Vec::new();
    let mut restored = None;
    for (place, record) in trace.iter().enumerate() {
        if let Kind::Restored { .. } = record.kind {
            restored = Some((record.at, false));
        }
        let misplaced = misplaced(place, versions, trace, before);
        judged
            .broken
            .extend(misplaced.map(|write| (record.at, write, None)));
        let arrived = happen(record, &mut disks, versions, trace).filter(|(node, write)| {
            !tested.contains(&(*write, *node))
                && before(*write, trace)
                    .iter()
                    .any(|before| stores(*node, before.key, scenario))
        });
        if arrived.is_some() || misplaced.is_some() {
            tested.extend(arrived.map(|(node, write)| (write, node)));
            // The whole content of a copy arrives at once, so it counts as one test.
            match &mut restored {
                Some((at, counted)) if *at == record.at => {
                    judged.checked += u32::from(!*counted);
                    *counted = true;
                }
                _ => judged.checked += 1,
            }
        }
        if trace
            .get(place + 1)
            .is_some_and(|next| next.at == record.at)
        {
            continue;
        }
        for (node, disk) in disks.iter().enumerate() {
            let node = NodeId(node as u8);
            for (later, ..) in disk {
                let is_known = |(_, write, of): &(SimTime, WriteId, Option<NodeId>)| {
                    write == later && of.is_none_or(|of| of == node)
                };
                let mut before = before(*later, trace).into_iter();
                let lacks = |before: Before| {
                    stores(node, before.key, scenario) && !holds(disk, before, trace, versions)
                };
                if !judged.broken.iter().any(is_known) && before.any(lacks) {
                    judged.broken.push((record.at, *later, Some(node)));
                }
            }
        }
    }
    judged.broken.sort();
    judged
}

fn stores(node: NodeId, key: KeyId, scenario: &Scenario) -> bool {
    scenario.structure.copies_of(key).any(|copy| copy == node)
}

/// Whether a disk holds a write, or one that supersedes it.
fn holds(disk: &Disk, before: Before, trace: &[Record], versions: Versions) -> bool {
    let here = |write: WriteId| disk.iter().any(|(held, ..)| *held == write);
    match (versions, before.version) {
        // Merged writes do not supersede each other. If a session read a merged value, every write in it must
        // be there.
        (Versions::Merged, Version::Dotted { seen, .. }) if before.seen => {
            let mut stored = trace.iter().filter_map(|record| match record.kind {
                Kind::Stored {
                    key,
                    version: Version::Dotted { dot, .. },
                    write,
                    ..
                } if key == before.key => Some((dot, write)),
                _ => None,
            });
            // The session may have seen a write that is stored nowhere. Then no disk holds them all.
            let dots = (0..3).flat_map(|node| {
                let node = NodeId(node);
                (1..=seen.0[usize::from(node.0)]).map(move |counter| Dot { node, counter })
            });
            let known: Vec<(Dot, WriteId)> = stored.by_ref().collect();
            dots.into_iter().all(|dot| {
                let mut of_dot = known.iter().filter(|(other, _)| *other == dot);
                of_dot.any(|(_, write)| here(*write))
            })
        }
        (Versions::Merged, _) => here(before.write),
        _ => disk
            .iter()
            .any(|(_, key, version)| *key == before.key && version.covers(&before.version)),
    }
}

/// Applies a record to the disks. If it brings a write to one, returns the replica and the write.
fn happen(
    record: &Record,
    disks: &mut [Disk],
    versions: Versions,
    trace: &[Record],
) -> Option<(NodeId, WriteId)> {
    match record.kind {
        Kind::Persisted {
            node,
            position,
            write: Some(write),
            ..
        } => {
            let disk = &mut disks[usize::from(node.0)];
            if !disk.iter().any(|(held, ..)| *held == write) {
                let key = match trace[invoked(write, trace).0].kind {
                    Kind::Invoked {
                        action: Action::Write { key, .. },
                        ..
                    } => key,
                    _ => unreachable!(),
                };
                disk.push((write, key, Version::Log(position)));
            }
            Some((node, write))
        }
        Kind::Discarded {
            node,
            write: Some(write),
            ..
        } => {
            disks[usize::from(node.0)].retain(|(held, ..)| *held != write);
            None
        }
        Kind::Stored {
            node,
            key,
            version,
            write,
            newest: true,
        } => {
            let disk = &mut disks[usize::from(node.0)];
            disk.retain(|(held, of, other)| {
                let replaced = *of == key && (version.covers(other) || other.covers(&version));
                *held != write && (versions == Versions::Merged || !replaced)
            });
            disk.push((write, key, version));
            Some((node, write))
        }
        Kind::Crashed {
            node,
            disk_lost: true,
        }
        | Kind::Restored { node, .. } => {
            disks[usize::from(node.0)].clear();
            None
        }
        _ => None,
    }
}

/// A client of a random history, and what it is doing.
#[derive(Clone, Copy)]
enum Doing {
    Nothing,
    Writing(OpId, Version),
    Reading(OpId, KeySet),
}

fn random_history(random: &mut Random, versions: Versions, scenario: &Scenario) -> Vec<Record> {
    let mut history = HistoryBuilder {
        versions,
        nodes: u32::from(scenario.structure.nodes),
        scenario,
        trace: Vec::new(),
        now: 0,
        writes: Vec::new(),
        doing: [Doing::Nothing; CLIENTS as usize],
        operations: 0,
        disks: vec![Vec::new(); usize::from(scenario.structure.nodes)],
    };
    for _ in 0..random.between(15, 60) {
        if random.percent(75) {
            history.now += 1;
        }
        if random.percent(55) {
            history.client(random);
        } else {
            history.disk(random);
        }
    }
    history.trace
}

/// A random history that is being built.
struct HistoryBuilder<'a> {
    versions: Versions,
    nodes: u32,
    scenario: &'a Scenario,
    trace: Vec<Record>,
    now: u64,
    writes: Vec<(KeyId, Version)>,
    doing: [Doing; CLIENTS as usize],
    operations: u32,
    disks: Vec<Disk>,
}

impl HistoryBuilder<'_> {
    fn push(&mut self, kind: Kind) {
        let seq = Seq(self.trace.len() as u32);
        self.trace.push(Record {
            seq,
            at: SimTime(self.now * 1_000),
            cause: None,
            kind,
        });
        happen(
            &self.trace[self.trace.len() - 1],
            &mut self.disks,
            self.versions,
            &self.trace,
        );
    }

    /// A client continues its operation, or begins a new one.
    fn client(&mut self, random: &mut Random) {
        let client = random.below(u32::from(CLIENTS)) as usize;
        match self.doing[client] {
            Doing::Nothing => {
                let op = OpId {
                    client: ClientId(client as u8),
                    number: self.operations,
                };
                self.operations += 1;
                if random.percent(60) {
                    let key = KeyId(random.below(u32::from(KEYS)) as u8);
                    let version = self.version(key, random);
                    if self.writes.iter().any(|(_, other)| *other == version) {
                        return;
                    }
                    self.writes.push((key, version));
                    self.doing[client] = Doing::Writing(op, version);
                    let write = WriteId(self.writes.len() as u32);
                    let change = Change::Set(Value::Number(i64::from(write.0)));
                    self.push(Kind::Invoked {
                        op,
                        action: Action::Write { write, key, change },
                    });
                } else {
                    let keys = KeySet(1 + random.below((1 << KEYS) - 1));
                    self.doing[client] = Doing::Reading(op, keys);
                    self.push(Kind::Invoked {
                        op,
                        action: Action::Read { keys },
                    });
                }
            }
            Doing::Writing(op, version) => {
                self.doing[client] = Doing::Nothing;
                let outcome = match random.below(10) {
                    0..3 => Outcome::Unknown,
                    _ => Outcome::Written { version },
                };
                self.push(Kind::Ended { op, outcome });
            }
            Doing::Reading(op, left) if left.is_empty() || random.percent(5) => {
                self.doing[client] = Doing::Nothing;
                self.push(Kind::Ended {
                    op,
                    outcome: Outcome::Answered,
                });
            }
            Doing::Reading(op, left) => {
                let key = left.iter().next().unwrap();
                let rest = left.iter().filter(|other| *other != key).collect();
                self.doing[client] = Doing::Reading(op, rest);
                let held: Vec<Held> = match self.versions {
                    Versions::Log | Versions::Stamps => vec![random.held(key, &self.writes)],
                    Versions::Dotted => random.siblings(key, &self.writes),
                    Versions::Merged => vec![random.merged(key, &self.writes)],
                };
                for held in held {
                    let from = NodeId(0);
                    self.push(Kind::Saw {
                        op,
                        key,
                        from,
                        held,
                    });
                }
            }
        }
    }

    fn version(&self, key: KeyId, random: &mut Random) -> Version {
        match self.versions {
            Versions::Log => random.position(),
            Versions::Stamps => Version::Stamp {
                at_us: i64::from(random.below(60)),
                coordinator: NodeId(3),
                counter: 0,
            },
            Versions::Dotted | Versions::Merged => random.dotted(key, &self.writes),
        }
    }

    /// A disk gains or loses something.
    fn disk(&mut self, random: &mut Random) {
        let node = NodeId(random.below(self.nodes) as u8);
        match random.below(20) {
            0 => {
                let disk_lost = random.percent(70);
                self.push(Kind::Crashed { node, disk_lost });
            }
            1..3 => {
                // The copy gets its own moment, because all records of that moment belong to the copy.
                self.now += 1;
                let as_of = SimTime(0);
                self.push(Kind::Restored { node, as_of });
                for number in 0..self.writes.len() {
                    if random.percent(60) {
                        self.arrive(node, number, true, random);
                    }
                }
                self.now += 1;
            }
            3..6 if self.versions == Versions::Log => {
                // Discards one entry, or all from there on, at a moment of its own.
                self.now += 1;
                let all = random.percent(50);
                let held = self.disks[usize::from(node.0)].clone();
                let chosen = random.below(1 + held.len() as u32) as usize;
                for (write, key, version) in held.into_iter().skip(chosen) {
                    let Version::Log(position) = version else {
                        continue;
                    };
                    let partition = self.scenario.partition_of(key);
                    self.push(Kind::Discarded {
                        node,
                        partition,
                        position,
                        write: Some(write),
                    });
                    if !all {
                        break;
                    }
                }
                self.now += 1;
            }
            _ if !self.writes.is_empty() => {
                let number = random.below(self.writes.len() as u32) as usize;
                self.arrive(node, number, false, random);
            }
            _ => {}
        }
    }

    /// A write reaches a disk, if the disk can take it.
    fn arrive(&mut self, node: NodeId, number: usize, on_copy: bool, random: &mut Random) {
        let ((key, version), write) = (self.writes[number], WriteId(number as u32 + 1));
        let disk = &self.disks[usize::from(node.0)];
        let mut of_key = disk.iter().filter(|(_, of, _)| *of == key);
        let mut newest = true;
        match (self.versions, version) {
            (Versions::Log, Version::Log(position)) => {
                let partition = self.scenario.partition_of(key);
                return self.push(Kind::Persisted {
                    node,
                    partition,
                    position,
                    write: Some(write),
                });
            }
            // A disk can go back to an older version, but not while it gets a copy.
            (Versions::Stamps, _) => {
                let is_old = of_key.any(|(_, _, held)| held.covers(&version));
                if is_old && (on_copy || random.percent(85)) {
                    newest = false;
                } else if is_old {
                    self.now += 1;
                }
            }
            (Versions::Dotted, _) => newest = !of_key.any(|(_, _, held)| held.covers(&version)),
            // The writes of each node must arrive in their order.
            (_, Version::Dotted { dot, .. }) => {
                let has = |wanted: u16| {
                    disk.iter().any(|(_, of, held)| {
                        *of == key
                            && matches!(held, Version::Dotted { dot: other, .. }
                                if other.node == dot.node && other.counter == wanted)
                    })
                };
                if has(dot.counter) || !(1..dot.counter).all(has) {
                    return;
                }
            }
            _ => {}
        }
        if stores(node, key, self.scenario) && (newest || !on_copy) {
            self.push(Kind::Stored {
                node,
                key,
                version,
                write,
                newest,
            });
        }
    }
}
