//! What the quorum rule says about an exercise: a read is sure to find a write only if W + R > N.
//!
//! With W + R = N, a read misses a write so seldom that thousands of runs may not show it.
//! W and R are the numbers of replicas that a write and a read wait for, and N is the number that store a key. An exercise's goal
//! lists *promises* (consistency guarantees) to keep, and may limit the number of stale reads.

use crate::primitives::ids::KeyId;
use crate::promise::Promise;
use crate::scenario::{
    ClientOperation, ClientWorkload, Coordinator, Goal, Intervention, ProtocolKind, QuorumScope,
    ReadPolicy, Scenario,
};

/// A write and a read whose quorums need not share a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Gap {
    pub w: u8,
    pub r: u8,
    /// The promise of the goal that this can break; `None` for its limit of stale reads.
    pub promise: Option<Promise>,
}

/// What a client does with one key.
#[derive(Default)]
struct KeyAccess {
    /// The lowest W of its writes, and the lowest R of its reads.
    w: Option<u8>,
    r: Option<u8>,
    reads_after_writing: bool,
    reads_twice: bool,
}

/// Why the quorums can't reach the goal; `None` if the rule does not say that. It applies only to exercises that ask
/// for W or R. Others may rely on something else, such as a repair that has enough time.
pub(super) fn gap(scenario: &Scenario, goal: &Goal) -> Option<Gap> {
    // The settings that the exercise is about: those to minimise, and those of its answer or, without one, of its controls.
    let answer = goal.answer.iter().map(|(pointer, _)| pointer);
    let knobs = goal.answer.is_empty().then_some(&scenario.knobs);
    let mut pointers = (goal.least.iter().chain(answer)).chain(knobs.into_iter().flatten());
    if !has_fixed_quorums(scenario)
        || !pointers.any(|pointer| pointer.ends_with("/w") || pointer.ends_with("/r"))
    {
        return None;
    }
    let structure = &scenario.structure;
    // A sticky client keeps one coordinator, on whose own replica it may always find what it has written and read.
    let is_sticky = structure.coordinator == Coordinator::Node
        && match scenario.settings.reads {
            ReadPolicy::Sticky => true,
            ReadPolicy::Nearest => structure.regions > 1,
            _ => false,
        };
    // What the goal forbids: breaking a promise (`Some`), or any stale read (`None`).
    let no_stale_reads = (goal.stale_reads == Some(0)).then_some(None);
    let harms = goal.keep.iter().copied().map(Some).chain(no_stale_reads);
    for key in (0..structure.keys).map(KeyId) {
        let clients = 0..scenario.clients.len();
        let accesses = Vec::from_iter(clients.map(|client| key_access(scenario, client, key)));
        for (writer, access) in accesses.iter().enumerate() {
            let Some(w) = access.w else { continue };
            for (reader, access) in accesses.iter().enumerate() {
                let Some(r) = access.r.filter(|r| w + r <= structure.copies) else {
                    continue;
                };
                let misses_own = reader == writer && access.reads_after_writing && !is_sticky;
                // A second read can miss a write that the first one saw.
                let goes_back =
                    access.reads_twice && !is_sticky && (reader != writer || misses_own);
                let can_break = |promise: &Option<Promise>| match promise {
                    None | Some(Promise::Linearizable) => misses_own || reader != writer,
                    Some(Promise::ReadYourWrites) => misses_own,
                    Some(Promise::MonotonicReads) => goes_back,
                    Some(Promise::Causal) => misses_own || goes_back,
                    Some(_) => false,
                };
                if let Some(promise) = harms.clone().find(can_break) {
                    return Some(Gap { w, r, promise });
                }
            }
        }
    }
    None
}

/// Whether the rule proves the goal: no read can miss a write that was acknowledged, and nothing else is asked for.
pub(super) fn proves(scenario: &Scenario, goal: &Goal) -> bool {
    let (structure, settings) = (&scenario.structure, &scenario.settings);
    let overlaps = |key| {
        let all = || (0..scenario.clients.len()).map(|client| key_access(scenario, client, key));
        let w = all().filter_map(|access| access.w).min();
        let r = all().filter_map(|access| access.r).min();
        w.zip(r).is_none_or(|(w, r)| w + r > structure.copies)
    };
    has_fixed_quorums(scenario)
        && goal.keep.is_empty()
        && scenario.script.is_empty()
        && !scenario
            .client_ids()
            .any(|client| scenario.pins_routes(client))
        && !settings.sloppy
        && settings.tombstone_expires_us.is_none()
        && (0..structure.keys).map(KeyId).all(overlaps)
}

/// Whether requests wait for W or R of any copies, with the same numbers from start to end.
fn has_fixed_quorums(scenario: &Scenario) -> bool {
    let first = &scenario.settings;
    let later = scenario
        .script
        .iter()
        .filter_map(|entry| match &entry.intervention {
            Intervention::Set(settings) => Some(settings.as_ref()),
            _ => None,
        });
    scenario.structure.kind == ProtocolKind::Leaderless
        && [first].into_iter().chain(later).all(|other| {
            (other.write_quorum, other.read_quorum, other.w, other.r)
                == (QuorumScope::All, QuorumScope::All, first.w, first.r)
        })
}

fn key_access(scenario: &Scenario, client: usize, key: KeyId) -> KeyAccess {
    let (settings, mut access) = (&scenario.settings, KeyAccess::default());
    let mut record = |operation: ClientOperation, own_quorum: Option<u8>| {
        let lowest = |so_far: Option<u8>, default_quorum| {
            let quorum = own_quorum.unwrap_or(default_quorum);
            Some(quorum.min(so_far.unwrap_or(u8::MAX)))
        };
        match operation {
            ClientOperation::Write(written, _) if written == key => {
                access.w = lowest(access.w, settings.w)
            }
            ClientOperation::Read(keys) if keys.contains(key) => {
                access.reads_after_writing |= access.w.is_some();
                access.reads_twice |= access.r.is_some();
                access.r = lowest(access.r, settings.r);
            }
            _ => {}
        }
    };
    match &scenario.clients[client].workload {
        ClientWorkload::Steps(steps) => steps
            .iter()
            .for_each(|step| record(step.act.operation, step.act.quorum)),
        ClientWorkload::Random { keys, .. } if keys.contains(&key) => {
            let rates = settings.rates[client];
            let (writes, reads) = (rates.writes_per_s > 0.0, rates.reads_per_s > 0.0);
            return KeyAccess {
                w: writes.then_some(settings.w),
                r: reads.then_some(settings.r),
                reads_after_writing: writes && reads,
                reads_twice: reads,
            };
        }
        ClientWorkload::Random { .. } => {}
    }
    for entry in &scenario.script {
        if let Intervention::Do { client: who, act } = entry.intervention
            && usize::from(who.0) == client
        {
            record(act.operation, act.quorum);
        }
    }
    access
}
