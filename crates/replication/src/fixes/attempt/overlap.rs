//! What the quorum rule says about an exercise: a read is sure to find a write only if W + R > N.
//!
//! With W + R = N, a read misses a write so seldom that thousands of runs may not show it.

use crate::primitives::ids::KeyId;
use crate::promise::Promise;
use crate::scenario::{
    ClientOperation, Coordinator, Does, Goal, Intervention, ProtocolKind, QuorumScope, ReadPolicy,
    Scenario,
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
struct Uses {
    /// The lowest W of its writes, and the lowest R of its reads.
    w: Option<u8>,
    r: Option<u8>,
    reads_after_writing: bool,
    reads_twice: bool,
}

/// Why the quorums can't reach the goal; `None` if the rule does not say that. It applies only to exercises that ask
/// for W or R. Others may rely on something else, such as a repair that has enough time.
pub(super) fn gap(scenario: &Scenario, goal: &Goal) -> Option<Gap> {
    let answered = goal.answer.iter().map(|(pointer, _)| pointer);
    let knobs = scenario.knobs.iter().filter(|_| goal.answer.is_empty());
    let mut asked = goal.least.iter().chain(answered).chain(knobs);
    if !counts_copies(scenario)
        || !asked.any(|pointer| pointer.ends_with("/w") || pointer.ends_with("/r"))
    {
        return None;
    }
    let structure = &scenario.structure;
    // Such a client may always find its writes, and what it saw, on the copy that coordinates its requests.
    let stays = structure.coordinator == Coordinator::Node
        && match scenario.settings.reads {
            ReadPolicy::Sticky => true,
            ReadPolicy::Nearest => structure.regions > 1,
            _ => false,
        };
    let no_stale_reads = (goal.stale_reads == Some(0)).then_some(None);
    let wanted = goal.keep.iter().copied().map(Some).chain(no_stale_reads);
    for key in (0..structure.keys).map(KeyId) {
        let clients = 0..scenario.clients.len();
        let all: Vec<Uses> = clients.map(|client| uses(scenario, client, key)).collect();
        for (writer, w) in all
            .iter()
            .enumerate()
            .filter_map(|(at, uses)| Some((at, uses.w?)))
        {
            for (reader, uses) in all.iter().enumerate() {
                let Some(r) = uses.r.filter(|r| w + r <= structure.copies) else {
                    continue;
                };
                let misses_own = reader == writer && uses.reads_after_writing && !stays;
                let goes_back = uses.reads_twice && !stays && (reader != writer || misses_own);
                let can_break = |promise: &Option<Promise>| match promise {
                    None | Some(Promise::Linearizable) => misses_own || reader != writer,
                    Some(Promise::ReadYourWrites) => misses_own,
                    Some(Promise::MonotonicReads) => goes_back,
                    Some(Promise::Causal) => misses_own || goes_back,
                    Some(_) => false,
                };
                if let Some(promise) = wanted.clone().find(can_break) {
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
        let all = || (0..scenario.clients.len()).map(|client| uses(scenario, client, key));
        let w = all().filter_map(|uses| uses.w).min();
        let r = all().filter_map(|uses| uses.r).min();
        w.zip(r).is_none_or(|(w, r)| w + r > structure.copies)
    };
    counts_copies(scenario)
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
fn counts_copies(scenario: &Scenario) -> bool {
    let first = &scenario.settings;
    let later = scenario
        .script
        .iter()
        .filter_map(|entry| match &entry.does {
            Intervention::Set(settings) => Some(settings.as_ref()),
            _ => None,
        });
    scenario.structure.kind == ProtocolKind::Leaderless
        && [first].into_iter().chain(later).all(|of| {
            (of.write_quorum, of.read_quorum, of.w, of.r)
                == (QuorumScope::All, QuorumScope::All, first.w, first.r)
        })
}

fn uses(scenario: &Scenario, client: usize, key: KeyId) -> Uses {
    let (settings, mut uses) = (&scenario.settings, Uses::default());
    let mut does = |operation: ClientOperation, own: Option<u8>| {
        let lowest =
            |so_far: Option<u8>, usual| Some(own.unwrap_or(usual).min(so_far.unwrap_or(u8::MAX)));
        match operation {
            ClientOperation::Write(written, _) if written == key => {
                uses.w = lowest(uses.w, settings.w)
            }
            ClientOperation::Read(keys) if keys.contains(key) => {
                uses.reads_after_writing |= uses.w.is_some();
                uses.reads_twice |= uses.r.is_some();
                uses.r = lowest(uses.r, settings.r);
            }
            _ => {}
        }
    };
    match &scenario.clients[client].does {
        Does::Steps(steps) => steps
            .iter()
            .for_each(|step| does(step.act.deed, step.act.quorum)),
        Does::Random { keys, .. } if keys.contains(&key) => {
            let rates = settings.rates[client];
            let (writes, reads) = (rates.writes_per_s > 0.0, rates.reads_per_s > 0.0);
            return Uses {
                w: writes.then_some(settings.w),
                r: reads.then_some(settings.r),
                reads_after_writing: writes && reads,
                reads_twice: reads,
            };
        }
        Does::Random { .. } => {}
    }
    for entry in &scenario.script {
        if let Intervention::Do { client: who, act } = entry.does
            && usize::from(who.0) == client
        {
            does(act.deed, act.quorum);
        }
    }
    uses
}
