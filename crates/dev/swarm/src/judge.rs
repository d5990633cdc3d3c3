//! Compares what theory says about a run with what happened.

use std::sync::Arc;

use replication::primitives::ids::{
    Change, ClientId, Held, KeyId, NodeId, Place, Value, Version, WriteId,
};
use replication::primitives::time::SimTime;
use replication::promise::monitors::linearizable::{Judgement, linearizable};
use replication::promise::{Promise, State, Violation};
use replication::run::{self, Role, Run};
use replication::scenario::{
    Ack, AckWhen, Backlog, ClientOperation, ClientWorkload, Conflicts, Intervention, LeaderReads,
    Options, Promotion, ProtocolKind, QuorumScope, ReadPolicy, Repair, ReplacedLeader, Scenario,
    Settings, Step, Stream, Token, Versions, Visible, Winner,
};
use replication::trace::{Action, Kind, Outcome, fingerprint, first_divergence};

use crate::judges::{self, Compared, Together};

/// The results of a seed.
pub struct SeedResults {
    /// Guarantees that the run broke, and other mistakes.
    pub wrong: Vec<String>,
    /// What theory does not guarantee, and the run broke.
    pub denied: Vec<&'static str>,
    /// The guarantees that were checked.
    pub held_to: Vec<&'static str>,
    /// What occurred, and how often.
    pub counts: Vec<(String, u64)>,
}

impl SeedResults {
    /// The result of a run that panicked.
    pub fn panicked() -> Self {
        SeedResults {
            wrong: vec!["panicked".to_owned()],
            denied: Vec::new(),
            held_to: Vec::new(),
            counts: Vec::new(),
        }
    }
}

/// Runs a scenario twice and judges it.
pub fn judge(scenario: &Arc<Scenario>, seed: u64) -> SeedResults {
    let run = crate::locks::run_until_drained(scenario, seed);
    let scenario = run.scenario();
    let mut again = run::open(Arc::clone(scenario), seed);
    // The second run goes back and forth, not straight to the end.
    for ms in [1500, 400, 2900, 2899] {
        again.seek(SimTime(ms * 1000));
    }
    again.seek(SimTime(u64::MAX));
    let mut wrong = Vec::new();
    if fingerprint(run.records()) != fingerprint(again.records()) {
        let at = first_divergence(run.records(), again.records());
        wrong.push(format!("two runs of it part at record {at:?}"));
    }
    let facts = Facts::of(scenario);
    let mut outcomes = SeedResults {
        wrong,
        denied: Vec::new(),
        held_to: Vec::new(),
        counts: counts(scenario, run.as_ref()),
    };
    guarantees(&facts, run.as_ref(), &mut outcomes);
    implications(&facts, run.as_ref(), &mut outcomes);
    denials(&facts, run.as_ref(), &mut outcomes);
    convergence(&facts, run.as_ref(), &mut outcomes);
    crate::variants::judge(run.as_ref(), facts.disks_lost, &mut outcomes);
    crate::raft::judge(run.as_ref(), &mut outcomes);
    crate::surveys::judge(scenario, seed, &mut outcomes);
    crate::guarantees::judge(scenario, seed, &mut outcomes);
    one_verdict(run.as_ref(), &mut outcomes);
    outcomes
}

/// The facts about a scenario that decide what theory guarantees. They must hold at its start and after every
/// change.
struct Facts<'a> {
    scenario: &'a Scenario,
    settings: Vec<&'a Settings>,
    /// The first settings, with each policy that a client or a read has for itself.
    routed: Vec<Settings>,
    disks_lost: bool,
    skewed: bool,
    crashes: bool,
}

impl<'a> Facts<'a> {
    fn of(scenario: &'a Scenario) -> Self {
        let clients = (0..scenario.clients.len() as u8).map(ClientId);
        let policies = clients.flat_map(|client| scenario.own_read_policies(client));
        let routed = policies.map(|reads| Settings {
            reads,
            ..scenario.settings.clone()
        });
        let mut facts = Facts {
            routed: routed.collect(),
            scenario,
            settings: vec![&scenario.settings],
            disks_lost: false,
            skewed: false,
            crashes: false,
        };
        for entry in &scenario.script {
            match &entry.intervention {
                Intervention::Set(settings) => {
                    facts.settings.push(settings);
                }
                Intervention::Crash { lose_disk, .. } => {
                    facts.crashes = true;
                    facts.disks_lost |= lose_disk;
                }
                Intervention::Restore { .. } => facts.disks_lost = true,
                Intervention::Skew { .. } => facts.skewed = true,
                _ => {}
            }
        }
        // A crash loses everything that was not flushed.
        facts.disks_lost |= facts.crashes && !facts.always(|s| s.flush_us.is_none());
        // A new leader that throws its backlog away loses a part of its disk.
        facts.disks_lost |= facts.ever(|o| o.backlog == Backlog::Discarded);
        facts
    }

    fn ever(&self, holds: impl Fn(&Options) -> bool) -> bool {
        self.settings
            .iter()
            .any(|settings| holds(&settings.options))
    }

    /// Whether a new leader gets an answer to its second heartbeat before it would step down. Followers answer the first
    /// only if they have its epoch on disk already.
    fn leaders_can_stay(&self) -> bool {
        let (structure, last) = (
            &self.scenario.structure,
            self.settings[self.settings.len() - 1],
        );
        let round_trip_us = last
            .network
            .slow_round_trip_us(Place::Node(NodeId(0)), structure);
        !self.ever(|o| o.steps_down || o.leader_lock && structure.managers > 0)
            || 2 * last.heartbeat_us + round_trip_us < last.failure_timeout_us
    }

    /// Whether a leader shows all that its predecessors have committed, before it answers a read.
    fn leaders_are_fresh(&self) -> bool {
        !self.ever(|o| o.backlog == Backlog::ServedStale)
    }

    fn always(&self, holds: impl Fn(&Settings) -> bool) -> bool {
        self.settings.iter().copied().chain(&self.routed).all(holds)
    }

    fn kind(&self, kind: ProtocolKind) -> bool {
        self.scenario.structure.kind == kind
    }

    /// Whether a majority acknowledges each write and elects each leader, reads show only committed writes,
    /// and no disk is lost.
    fn safe_log(&self) -> bool {
        self.kind(ProtocolKind::SingleLeader)
            && self.scenario.structure.promotion == Promotion::Majority
            && !self.disks_lost
            && self.always(|s| s.ack == Ack::Quorum && s.visible == Visible::OnCommit && applies(s))
    }

    /// Whether each copy keeps the write that reached it last.
    fn by_arrival(&self) -> bool {
        let options = &self.scenario.settings.options;
        options.winner == Winner::LastToArrive || options.last_to_arrive
    }

    /// Whether many leaders refuse conflicting writes, and no disk is lost.
    fn certified(&self) -> bool {
        self.scenario.structure.conflicts == Conflicts::Refuse && !self.disks_lost
    }

    /// Whether all members of an in-sync set have each write on disk, only members may lead, and no disk is
    /// lost.
    fn in_sync(&self) -> bool {
        self.kind(ProtocolKind::SingleLeader)
            && !self.disks_lost
            && !self.ever(|o| o.ack_leader_alone)
            && self.always(|s| {
                matches!(s.ack, Ack::InSync { unclean: false, .. })
                    && s.ack_when != AckWhen::Received
                    && applies(s)
            })
    }

    /// Whether W and R always overlap.
    fn overlap(&self) -> bool {
        let structure = &self.scenario.structure;
        if self.always(|s| (s.write_quorum, s.read_quorum) != (QuorumScope::All, QuorumScope::All))
        {
            // A request that sets its own number may use copies in any region.
            let asks = |step: &Step| step.act.quorum.is_none();
            let mut plans = self.scenario.clients.iter();
            return self.always(|s| s.quorums_overlap(structure))
                && plans.all(
                    |plan| !matches!(&plan.workload, ClientWorkload::Steps(steps) if !steps.iter().all(asks)),
                );
        }
        let copies = structure.copies;
        let (mut w_min, mut r_min) = (u8::MAX, u8::MAX);
        for settings in &self.settings {
            (w_min, r_min) = (w_min.min(settings.w), r_min.min(settings.r));
        }
        for plan in &self.scenario.clients {
            if let ClientWorkload::Steps(steps) = &plan.workload {
                for step in steps {
                    match (step.act.operation, step.act.quorum) {
                        (ClientOperation::Write(..), Some(w)) => w_min = w_min.min(w),
                        (ClientOperation::Read(..), Some(r)) => r_min = r_min.min(r),
                        _ => {}
                    }
                }
            }
        }
        w_min + r_min > copies
    }

    fn register(&self) -> bool {
        self.kind(ProtocolKind::Leaderless)
            && self.scenario.structure.versions == Versions::Timestamps
            && !self.disks_lost
            && !self.skewed
            && !self.by_arrival()
            && self.overlap()
            && self.always(|s| !s.sloppy && s.tombstone_expires_us.is_none())
    }

    /// Whether every replica computes the same values from the stream.
    fn deterministic(&self) -> bool {
        self.writes_one_value() && self.always(applies)
    }

    /// Whether each write has the same value on every replica.
    fn writes_one_value(&self) -> bool {
        let calls = self
            .scenario
            .clients
            .iter()
            .any(|plan| match &plan.workload {
                ClientWorkload::Steps(steps) => steps.iter().any(|step| {
                    matches!(
                        step.act.operation,
                        ClientOperation::Write(_, Change::Call(_))
                    )
                }),
                ClientWorkload::Random { .. } => false,
            });
        !calls || self.always(|s| s.stream != Stream::Statement)
    }
}

/// Whether every replica can apply the stream.
fn applies(settings: &Settings) -> bool {
    settings.stream != Stream::WriteAheadLog || settings.upgraded == 0
}

/// Whether clients have session tokens that a deposed leader can't satisfy by mistake.
fn names_entries(settings: &Settings) -> bool {
    matches!(settings.reads, ReadPolicy::SessionToken { .. }) && settings.token == Token::Entry
}

pub fn broken(run: &dyn Run, promise: Promise) -> bool {
    run.verdict(promise).state == State::Broken
}

pub fn not_linearizable(run: &dyn Run) -> Option<KeyId> {
    let keys = (0..run.scenario().structure.keys).map(KeyId);
    keys.into_iter()
        .find(|key| matches!(linearizable(run.records(), *key), Judgement::No(_)))
}

fn guarantees(facts: &Facts<'_>, run: &dyn Run, outcomes: &mut SeedResults) {
    let mut must = |what: &'static str, kept: bool| {
        outcomes.held_to.push(what);
        if !kept {
            outcomes.wrong.push(format!("broken: {what}"));
        }
    };
    let leader_reads = |how: LeaderReads| {
        facts.leaders_are_fresh()
            && facts.always(|s| s.reads == ReadPolicy::Leader && s.leader_reads == how)
    };
    if facts.safe_log() {
        must(
            "quorum, majority and on_commit lose no acknowledged write",
            !broken(run, Promise::NoAckedWriteLost),
        );
        if facts.always(names_entries) {
            must(
                "a session token keeps read your writes through failovers",
                !broken(run, Promise::ReadYourWrites),
            );
            must(
                "a session token keeps monotonic reads through failovers",
                !broken(run, Promise::MonotonicReads),
            );
        }
        if leader_reads(LeaderReads::Confirmed) && facts.writes_one_value() {
            must(
                "confirmed leader reads are linearizable",
                not_linearizable(run).is_none(),
            );
        }
        let all_confirm = !facts.ever(|o| !o.followers_confirm)
            && facts.always(|s| s.leader_reads == LeaderReads::Confirmed);
        if all_confirm && facts.writes_one_value() {
            must(
                "reads at any replica are linearizable if followers confirm them",
                not_linearizable(run).is_none(),
            );
        }
        if leader_reads(LeaderReads::Lease) && facts.writes_one_value() && !facts.skewed {
            must(
                "leader reads under a lease are linearizable",
                not_linearizable(run).is_none(),
            );
        }
    }
    if facts.certified() {
        must(
            "certification loses no acknowledged write",
            !broken(run, Promise::NoAckedWriteLost),
        );
        if facts.always(|s| s.leader_reads == LeaderReads::Confirmed) {
            must(
                "reads that wait for certified writes are linearizable",
                not_linearizable(run).is_none(),
            );
        }
    }
    if facts.in_sync() {
        must(
            "an in-sync set loses no acknowledged write, if only members lead",
            !broken(run, Promise::NoAckedWriteLost),
        );
    }
    let fenced = facts.kind(ProtocolKind::SingleLeader)
        && facts.scenario.structure.promotion == Promotion::Majority
        && !facts.disks_lost
        && !facts.skewed
        && facts.always(|s| s.fencing.is_some());
    if fenced {
        must(
            "fencing leaves one leader at a time",
            !broken(run, Promise::OneLeaderAtATime),
        );
    }
    if facts.register() {
        if facts.always(|s| s.repair == Repair::WriteBack) {
            must(
                "W + R > N with write_back is linearizable",
                not_linearizable(run).is_none(),
            );
        }
        let r_overlaps = facts.settings.iter().all(|s| {
            s.read_quorum == QuorumScope::All && 2 * s.r > facts.scenario.structure.copies
        });
        if r_overlaps && facts.always(|s| s.repair == Repair::Contacted) {
            must(
                "W + R > N and 2R > N with contacted repair is linearizable",
                not_linearizable(run).is_none(),
            );
        }
    }
}

/// The monitors and the judge of histories must give the same verdict, unless their definitions differ.
fn one_verdict(run: &dyn Run, outcomes: &mut SeedResults) {
    for Compared { promise, together } in judges::compare(run) {
        let name = promise.name();
        let what = match together {
            Together::BothBroken => format!("both judges: {name} is broken"),
            Together::BothKept => format!("both judges: {name} is kept"),
            Together::Open => format!("judges: no history tells of {name}"),
            Together::Differ(differences) => {
                let each = differences
                    .into_iter()
                    .map(|difference| (format!("judges differ: {}", difference.name()), 1));
                outcomes.counts.extend(each);
                format!("judges differ in definition: {name}")
            }
            Together::Wrong(how) => {
                outcomes
                    .wrong
                    .push(format!("the judges disagree on {name}: {how}"));
                continue;
            }
        };
        outcomes.counts.push((what, 1));
    }
}

/// Checks what theory says about the promises: which ones follow from others, and which ones a configuration
/// guarantees.
fn implications(facts: &Facts<'_>, run: &dyn Run, outcomes: &mut SeedResults) {
    let mut must = |what: &'static str, kept: bool| {
        outcomes.held_to.push(what);
        if !kept {
            outcomes.wrong.push(format!("broken: {what}"));
        }
    };
    let structure = &facts.scenario.structure;
    let one_leader = facts.kind(ProtocolKind::SingleLeader);
    if broken(run, Promise::ReadYourWrites) || broken(run, Promise::MonotonicReads) {
        must(
            "what breaks read your writes or monotonic reads breaks causal",
            broken(run, Promise::Causal),
        );
    }
    let told = match structure.kind {
        ProtocolKind::SingleLeader => true,
        // Merge is missing here: a key that clients set as a whole is not merged, so writes to it can be
        // overwritten silently.
        ProtocolKind::MultiLeader => {
            matches!(structure.conflicts, Conflicts::Siblings | Conflicts::Refuse)
        }
        ProtocolKind::Leaderless => structure.versions == Versions::Dotted,
    };
    if told && !facts.disks_lost {
        must(
            "one log, or siblings, overwrite nothing in silence",
            !broken(run, Promise::NoSilentOverwrite),
        );
    }
    if facts.safe_log() && structure.partitions == 1 {
        let in_order = [Promise::MonotonicWrites, Promise::WritesFollowReads];
        let mut violations = run.violations().iter();
        must(
            "one log that loses nothing keeps a session's order on every replica, except for discarded writes",
            violations.all(|each| !in_order.contains(&each.promise) || is_thrown_away(run, each)),
        );
        must(
            "one log that loses nothing shows no effect without its cause",
            !broken(run, Promise::ConsistentPrefix),
        );
        let handovers = facts.scenario.handovers();
        if facts.always(names_entries) && handovers.iter().all(|it| it.carries_token) {
            must(
                "a session token on one log that loses nothing is causal",
                !broken(run, Promise::Causal),
            );
        }
    }
    let confirmed =
        |s: &Settings| s.reads == ReadPolicy::Leader && s.leader_reads == LeaderReads::Confirmed;
    if one_leader && facts.safe_log() && facts.leaders_are_fresh() && facts.always(confirmed) {
        must(
            "confirmed leader reads are within every budget",
            !broken(run, Promise::BoundedStaleness),
        );
    }
}

/// Whether the write that came too early is discarded later. The client may have read from the new leader, and then
/// written to the old one, which did not know yet that it was replaced.
fn is_thrown_away(run: &dyn Run, violation: &Violation) -> bool {
    let records = run.records();
    let Kind::Persisted { node, write, .. } = records[violation.at.index()].kind else {
        return false;
    };
    let mut later = records[violation.at.index()..].iter();
    later.any(|record| {
        matches!(record.kind, Kind::Discarded { node: at, write: gone, .. } if (at, gone) == (node, write))
    })
}

fn denials(facts: &Facts<'_>, run: &dyn Run, outcomes: &mut SeedResults) {
    let mut denied = |what: &'static str, happened: bool| {
        if happened {
            outcomes.denied.push(what);
        }
    };
    let one = facts.kind(ProtocolKind::SingleLeader);
    let structure = &facts.scenario.structure;
    let safe_disks = !facts.disks_lost;
    let majority = structure.promotion == Promotion::Majority;
    let is_async = facts.always(|s| s.ack == Ack::Async);
    let is_quorum = facts.always(|s| s.ack == Ack::Quorum && s.visible == Visible::OnCommit);
    let token = facts.always(names_entries);
    let lost = broken(run, Promise::NoAckedWriteLost);
    denied(
        "async failover loses an acknowledged write",
        one && safe_disks && is_async && lost,
    );
    denied(
        "reachable promotion loses a quorum-acknowledged write",
        one && safe_disks && !majority && is_quorum && lost,
    );
    let position_lost = run.records().iter().any(|record| {
        matches!(
            record.kind,
            Kind::Ended {
                outcome: Outcome::PositionLost,
                ..
            }
        )
    });
    denied(
        "a token through an asynchronous failover loses its position",
        one && is_async && token && position_lost,
    );
    denied(
        "a token through an asynchronous failover: one's own write is gone",
        one && is_async && token && safe_disks && broken(run, Promise::ReadYourWrites),
    );
    denied(
        "sticky reads go backwards when the replica dies",
        one && facts.crashes
            && safe_disks
            && facts.always(|s| s.reads == ReadPolicy::Sticky)
            && broken(run, Promise::MonotonicReads),
    );
    denied(
        "fencing off splits the brain",
        one && safe_disks
            && facts.always(|s| s.fencing.is_none())
            && broken(run, Promise::OneLeaderAtATime),
    );
    if facts.safe_log()
        && facts.always(|s| s.reads == ReadPolicy::Leader && s.leader_reads == LeaderReads::Local)
    {
        denied(
            "a local read at a deposed leader is stale",
            not_linearizable(run).is_some(),
        );
    }
    if facts.certified() && facts.always(|s| s.leader_reads == LeaderReads::Local) {
        denied(
            "a certified write is not shown everywhere at once",
            not_linearizable(run).is_some(),
        );
    }
    denied(
        "if the last to arrive wins, copies stay different",
        facts.by_arrival() && safe_disks && broken(run, Promise::Convergence),
    );
    let leaderless =
        facts.kind(ProtocolKind::Leaderless) && safe_disks && !facts.skewed && facts.overlap();
    let stamped = structure.versions == Versions::Timestamps;
    if leaderless && stamped && facts.always(|s| s.sloppy && s.repair == Repair::WriteBack) {
        denied(
            "a sloppy quorum reads stale in spite of W + R > N and write_back",
            not_linearizable(run).is_some(),
        );
    }
    if leaderless && stamped && facts.always(|s| s.sloppy) {
        denied(
            "a sloppy quorum breaks read your writes in spite of W + R > N",
            broken(run, Promise::ReadYourWrites),
        );
    }
    let all_one =
        facts.always(|s| s.w == structure.copies && s.r == 1 && s.repair == Repair::Contacted);
    if facts.register() && structure.copies > 1 && all_one {
        denied(
            "W = N, R = 1 with contacted repair is not linearizable",
            not_linearizable(run).is_some(),
        );
    }
    if facts.register() && facts.always(|s| s.repair == Repair::Off) {
        denied(
            "W + R > N without repair is not linearizable",
            not_linearizable(run).is_some(),
        );
    }
    let forgets = facts.always(|s| !s.sloppy && s.tombstone_expires_us.is_some());
    if leaderless && stamped && forgets {
        denied("a deleted value returns once its tombstones are gone", lost);
    }
    if facts.skewed {
        denied(
            "skewed last write wins drops the later write",
            later_write_dropped(run),
        );
    }
}

/// Whether a write has the lower timestamp, although it began after another had been acknowledged.
fn later_write_dropped(run: &dyn Run) -> bool {
    let mut done: Vec<(KeyId, Version)> = Vec::new();
    let mut begun: Vec<(replication::primitives::ids::OpId, KeyId, usize)> = Vec::new();
    for record in run.records() {
        match record.kind {
            Kind::Invoked {
                op,
                action: Action::Write { key, .. },
            } => begun.push((op, key, done.len())),
            Kind::Ended {
                op,
                outcome:
                    Outcome::Written {
                        version: version @ Version::Stamp { .. },
                    },
            } => {
                let Some((_, key, before)) = begun.iter().find(|(other, ..)| *other == op) else {
                    continue;
                };
                let dropped = done[..*before]
                    .iter()
                    .any(|(other, earlier)| other == key && earlier.supersedes(&version));
                if dropped {
                    return true;
                }
                done.push((*key, version));
            }
            _ => {}
        }
    }
    false
}

fn convergence(facts: &Facts<'_>, run: &dyn Run, outcomes: &mut SeedResults) {
    let structure = &facts.scenario.structure;
    let nodes = run.nodes();
    let forgets = !facts.always(|s| s.tombstone_expires_us.is_none());
    let holds = |node: NodeId, key: KeyId| -> Vec<(Option<WriteId>, Held)> {
        let node = &nodes[usize::from(node.0)];
        let first = node.held[usize::from(key.0)];
        let rest = node
            .siblings
            .iter()
            .filter(|(other, _)| *other == key)
            .map(|(_, held)| *held);
        let mut all: Vec<_> = std::iter::once(first)
            .chain(rest)
            // It makes no difference whether a replica forgot a deletion or never got it.
            .filter(|held| !forgets || held.value != Value::Absent)
            .map(|held| (held.write, held))
            .collect();
        all.sort_by_key(|(write, _)| *write);
        all
    };
    let mut apart = None;
    for key in (0..structure.keys).map(KeyId) {
        let copies: Vec<NodeId> = match structure.kind {
            ProtocolKind::Leaderless => structure.copies_of(key).collect(),
            _ => structure.replicas().collect(),
        };
        let first = holds(copies[0], key);
        if copies.iter().any(|copy| holds(*copy, key) != first) {
            apart.get_or_insert(key);
        }
    }
    // Under some options, a leader that has failed is never replaced.
    let has_leaders = || {
        (0..usize::from(structure.partitions)).all(|partition| {
            let mut logs = nodes.iter().filter_map(|node| node.logs.get(partition));
            logs.any(|log| log.role == Role::Leader)
        })
    };
    let demanded = match structure.kind {
        // If a replaced leader continues, it has writes that the new leader misses.
        ProtocolKind::SingleLeader => {
            facts.deterministic()
                && facts.always(|s| s.replaced_leader == ReplacedLeader::Follows)
                && facts.leaders_can_stay()
                && (!facts.ever(|o| !o.failover_tool || o.promotion_lag_max.is_some())
                    || has_leaders())
        }
        ProtocolKind::MultiLeader => !facts.by_arrival(),
        ProtocolKind::Leaderless => facts.always(|s| s.anti_entropy_us.is_some()),
    };
    outcomes
        .held_to
        .extend(demanded.then_some("all converge once all is well"));
    let said = run.verdict(Promise::Convergence).state;
    if demanded && said == State::Broken {
        outcomes
            .wrong
            .push("broken: the monitor says that replicas differ at rest".to_owned());
    }
    outcomes.held_to.extend(
        (demanded && said == State::Kept).then_some("at rest all converge, says the monitor"),
    );
    match apart {
        Some(key) if demanded => outcomes.wrong.push(format!(
            "no convergence on {}",
            facts.scenario.names.key(key)
        )),
        Some(_) => outcomes
            .counts
            .push(("replicas differ in the end, where they may".to_owned(), 1)),
        None => outcomes
            .counts
            .push(("replicas are equal in the end".to_owned(), 1)),
    }
}

/// Counts what occurred: options, faults and their effects.
fn counts(scenario: &Scenario, run: &dyn Run) -> Vec<(String, u64)> {
    let mut counts: Vec<(String, u64)> = Vec::new();
    let mut count = |name: String| match counts.iter_mut().find(|(other, _)| *other == name) {
        Some((_, count)) => *count += 1,
        None => counts.push((name, 1)),
    };
    crate::report::settings_in(scenario).for_each(&mut count);
    let mut promoted = 0;
    for record in run.records() {
        let name = match record.kind {
            Kind::Crashed {
                disk_lost: true, ..
            } => "fault: crash with its disk",
            Kind::Crashed { .. } => "fault: crash",
            Kind::Paused { .. } => "fault: pause",
            Kind::Cut {
                both_ways: true, ..
            } => "fault: cut",
            Kind::Cut { .. } => "fault: cut one way",
            Kind::Slowed { .. } => "fault: slow",
            Kind::Skewed { .. } => "fault: skew",
            Kind::Restored { .. } if record.cause.is_some() => "a crash lost what was not flushed",
            Kind::Restored { .. } => "fault: restored from backup",
            Kind::Ordered { forced: true, .. } => "a forced change of leader",
            Kind::Ordered { .. } => "a planned change of leader",
            Kind::NothingToRestore { .. } => "nothing to restore",
            Kind::BackedUp { worked: false, .. } => "a backup that failed",
            Kind::Lost { cut: true } => "message into a cut",
            Kind::Lost { .. } => "message lost",
            Kind::Undelivered => "message to one who is down",
            Kind::Dropped => "fault: message dropped",
            Kind::Delayed { .. } => "fault: message held up",
            Kind::Promoted { .. } => {
                promoted += 1;
                continue;
            }
            Kind::Discarded { .. } => "truncation: entry discarded",
            Kind::FellBack { .. } => "fell back to async",
            Kind::BackInSync { .. } => "back in sync",
            Kind::Serving { .. } => "a successor waited for a lease",
            Kind::LeaseLost { .. } => "lease lost",
            Kind::LeaseRegained { .. } => "lease regained",
            Kind::Trimmed { .. } => "log trimmed",
            Kind::Installed { .. } => "snapshot installed",
            Kind::Standby {
                connected: false, ..
            } => "standby gone",
            Kind::InSync { .. } => "in-sync set changed",
            Kind::Stopped { .. } => "follower stopped at another version's log",
            Kind::Evaluated { .. } => "statement evaluated again",
            Kind::Doubted { gone: true, .. } => "replica doubted",
            Kind::HintKept { .. } => "hint kept",
            Kind::HintGone { expired: true, .. } => "hint expired",
            Kind::HintGone { .. } => "hint handed off",
            Kind::TombstoneGone { .. } => "tombstone dropped",
            Kind::Conflict { kept, .. } => {
                count(format!("conflict, kept: {kept:?}"));
                continue;
            }
            Kind::Evicted { .. } => "replica evicted",
            Kind::LetBack { .. } => "replica let back",
            Kind::Ended {
                outcome: Outcome::Unknown,
                ..
            } => "operation unknown",
            Kind::Ended {
                outcome: Outcome::Refused,
                ..
            } => "operation refused",
            Kind::Ended {
                outcome: Outcome::PositionLost,
                ..
            } => "operation: position lost",
            _ => continue,
        };
        count(name.to_owned());
    }
    if promoted > u32::from(scenario.structure.partitions) {
        count("failover".to_owned());
    }
    let is_begun = |op| {
        let mut records = run.records().iter();
        records.any(|record| matches!(record.kind, Kind::Invoked { op: begun, .. } if begun == op))
    };
    for handover in scenario.handovers() {
        let fate = if is_begun(handover.to) {
            "taken"
        } else {
            "skipped"
        };
        count(format!("hand-over {fate}"));
    }
    for promise in Promise::all() {
        if run.verdict(promise).state == State::Broken {
            count(format!("violation: {}", promise.name()));
        }
    }
    counts
}
