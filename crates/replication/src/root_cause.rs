//! Finds the faults that cause a violation or a failed request, by running the scenario again without them (counterfactual testing).
//!
//! A *promise* is a consistency guarantee, and a *violation* is one breach of it. A *failure* is a request that fails or stalls.
//!
//! A *rerun* keeps the seed, and leaves out some faults. It also leaves out those after the violation, which may cause another one.
//! A fault is a *culprit* if the harm does not recur without it:
//! - A violation recurs if the same promise breaks at any time after the original run's previous violation of it.
//! - If a client saw the violation, as with a wrong read, it must also have the same mechanism (such as lag or a failover), unless
//!   it is in the very same operation. Otherwise ordinary lag in other reads would make a failover look innocent.
//! - A failure recurs if the same operation fails or stalls, or one of the same kind that its client makes meanwhile.

use std::sync::Arc;

use serde_json::{Value as Json, json};

use crate::measure::outage::failure::{Failure, failures};
use crate::measure::outage::obstacle::Rule;
use crate::primitives::ids::OpId;
use crate::primitives::ordered::sort_by_key;
use crate::primitives::time::SimTime;
use crate::promise::{Causes, Promise, Violation};
use crate::run::{self, End, Run};
use crate::scenario::read::applications::pointer_of;
use crate::scenario::{Delivery, Intervention, Scenario};
use crate::trace::{Kind, Outcome, Record, Seq, first_divergence};

/// The most reruns for one violation.
pub const RUNS_MAX: u32 = 64;
/// No rerun begins if the reruns for one violation would then have more records than this.
pub const RECORDS_MAX: usize = 1_000_000;

/// A fault in a scenario, by its index in `script` or `deliveries`. Repairs and operations are not faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// A crash, pause, cut, slow link, wrong clock, dropped or delayed message, restore, promotion or change of settings.
    Script(u16),
    /// A message that is lost or held up.
    Delivery(u16),
}

impl Fault {
    /// The fault's JSON pointer in the scenario.
    pub fn pointer(self) -> String {
        match self {
            Fault::Script(entry) => format!("/script/{entry}"),
            Fault::Delivery(entry) => format!("/deliveries/{entry}"),
        }
    }
}

/// A fault that a violation depends on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Culprit {
    /// The fault.
    pub fault: Fault,
    /// When the fault takes effect, or would.
    pub at: SimTime,
    /// The trace record in which the fault takes effect. For a delivery, that is the `Sent` record. `None` if the fault was
    /// *preempted*: it had no effect because of another culprit, as with a crash of the leader while nobody leads.
    pub record: Option<Seq>,
    /// Whether it is one of several culprits of which any one is enough.
    pub is_redundant: bool,
}

/// How a violation depends on the faults before it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Dependence {
    /// No fault came before the violation.
    #[default]
    NoFaults,
    /// The violation recurs even if all faults are left out.
    Independent,
    /// The violation does not recur if any one of the culprits is left out. The redundant ones count as one.
    Each,
    /// All culprits are redundant: it recurs without any single fault, but not if all culprits are left out together.
    Together,
    /// No culprit was found, usually because the budget ran out.
    Unknown,
}

/// What the reruns have shown about one violation. The default names no fault.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RootCause {
    /// How the violation depends on the culprits.
    pub dependence: Dependence,
    /// In the order of the run. The redundant ones come last, and the preempted ones last of those.
    pub culprits: Vec<Culprit>,
    /// How many reruns this rests on.
    pub runs: u32,
    /// How many faults were not tested. These are the earliest.
    pub untested: usize,
}

/// A cache of the reruns of one run, shared by the analyses of its violations and failures. Each analysis gets the whole budget
/// (`RUNS_MAX` and `RECORDS_MAX`), so no result depends on an earlier one.
#[derive(Debug, Default)]
pub struct Reruns(Vec<Rerun>);

/// What is kept of a run without some faults.
#[derive(Debug)]
struct Rerun {
    without: Vec<Fault>,
    record_count: usize,
    /// The first record that differs from the original run, and what the rerun has there.
    divergence: Option<(Seq, Option<Kind>)>,
    violations: Vec<Signature>,
    failures: Vec<Failure>,
    /// If a limit other than time ended the rerun: when.
    cut_short_at: Option<SimTime>,
}

/// What identifies a violation across runs.
#[derive(Clone, Copy, Debug)]
struct Signature {
    promise: Promise,
    at: SimTime,
    /// The operation that went wrong, if its client noticed it.
    op: Option<OpId>,
    mechanisms: Causes,
}

impl Signature {
    fn new(run: &dyn Run, violation: &Violation) -> Self {
        let record = &run.records()[violation.at.index()];
        Signature {
            promise: violation.promise,
            at: record.at,
            op: match record.kind {
                Kind::Saw { op, .. } | Kind::Ended { op, .. } => Some(op),
                _ => None,
            },
            mechanisms: violation.causes,
        }
    }
}

impl Reruns {
    /// The root cause of a violation of `run`, which must be the same run in each call.
    pub fn root_cause(&mut self, run: &dyn Run, violation: &Violation) -> RootCause {
        let original = Signature::new(run, violation);
        let others = run
            .violations()
            .iter()
            .map(|other| Signature::new(run, other));
        let earlier =
            others.filter(|other| other.promise == original.promise && other.at < original.at);
        let previous_at = earlier.map(|other| other.at).max();
        let is_same = |other: &Signature| {
            let is_alike = original.op.is_none() || other.mechanisms.reproduce(original.mechanisms);
            let is_same_op = original.op.is_some() && other.op == original.op;
            let is_after_previous = previous_at.is_none_or(|at| other.at > at);
            other.promise == original.promise && (is_same_op || (is_alike && is_after_previous))
        };
        self.search(run, violation.at, &|rerun| {
            rerun.violations.iter().any(is_same)
        })
    }

    /// The root cause of a request of `run` that failed or stalled.
    pub fn failure_cause(&mut self, run: &dyn Run, original: &Failure) -> RootCause {
        let is_same = |other: &Failure| {
            // The original found no leader. If the rerun has no failover, a request that is pinned to the successor reaches a
            // follower and fails too, but that is another failure.
            if let (Rule::NoLeader(_), Rule::NotLeader { .. }) =
                (original.obstacle.rule, other.obstacle.rule)
            {
                return false;
            }
            let is_alike =
                (other.op.client, other.is_write()) == (original.op.client, original.is_write());
            other.op == original.op
                || is_alike && other.began < original.ended && original.began < other.ended
        };
        self.search(run, original.last, &|rerun| {
            rerun.failures.iter().any(is_same)
        })
    }

    /// Finds the faults without which the harm (a violation or a failure) does not recur. `harm` is its record.
    fn search(&mut self, run: &dyn Run, harm: Seq, recurs: &dyn Fn(&Rerun) -> bool) -> RootCause {
        let (earlier, later) = split_faults_at(run, harm);
        let mut search = Search {
            reruns: self,
            run,
            harm,
            recurs,
            later: Vec::from_iter(later.into_iter().map(|(_, fault)| fault)),
            used: Vec::new(),
        };
        // First leave out one fault at a time, the latest first. `others` are those without which the harm still happens.
        let (mut culprits, mut others, mut untested) = (Vec::new(), Vec::new(), 0);
        for (at, fault) in earlier.into_iter().rev() {
            let Some((rerun, recurs)) = search.rerun_without(&[fault]) else {
                untested += 1;
                continue;
            };
            let record = search.effect_record(fault, &search.reruns.0[rerun]);
            let culprit = Culprit {
                fault,
                at: record.map_or(at, |seq| run.records()[seq.index()].at),
                record,
                is_redundant: recurs,
            };
            match (record, fault) {
                (Some(_), _) if !recurs => culprits.push(culprit),
                // An entry of the script that does nothing in this run may strike in another one.
                (Some(_), _) | (None, Fault::Script(_)) => others.push(culprit),
                (None, Fault::Delivery(_)) => {}
            }
        }
        // Then leave out all of the others together: any one of them may be enough for the harm.
        let any_took_effect =
            |candidates: &[Culprit]| candidates.iter().any(|culprit| culprit.record.is_some());
        let may_need_others = untested == 0 && any_took_effect(&others);
        let needs_others = may_need_others
            .then(|| search.is_prevented(&others))
            .flatten();
        let mut redundant = match needs_others {
            Some(true) => search.minimise(others),
            _ => Vec::new(),
        };
        if redundant.len() < 2 || !any_took_effect(&redundant) {
            redundant.clear();
        }
        let dependence = if !culprits.is_empty() {
            Dependence::Each
        } else if !redundant.is_empty() {
            Dependence::Together
        } else if untested == 0 && !may_need_others {
            Dependence::NoFaults
        } else if needs_others == Some(false) {
            Dependence::Independent
        } else {
            Dependence::Unknown
        };
        culprits.extend(redundant.into_iter().map(|culprit| Culprit {
            is_redundant: true,
            ..culprit
        }));
        sort_by_key(&mut culprits, |culprit| {
            let order = culprit.record.map_or(u32::MAX, |seq| seq.0);
            (culprit.is_redundant.into(), order.into())
        });
        RootCause {
            dependence,
            culprits,
            runs: search.used.len() as u32,
            untested,
        }
    }
}

/// The search for one violation or failure.
struct Search<'a> {
    reruns: &'a mut Reruns,
    run: &'a dyn Run,
    /// The record of the harm.
    harm: Seq,
    /// Whether a rerun has the same harm.
    recurs: &'a dyn Fn(&Rerun) -> bool,
    /// The faults that each rerun leaves out.
    later: Vec<Fault>,
    /// The indexes of the reruns that count towards its budget.
    used: Vec<usize>,
}

impl Search<'_> {
    /// The index of the rerun without these faults, and whether the violation recurs in it. `None` if the budget is spent, or if
    /// the scenario is invalid without them.
    fn rerun_without(&mut self, faults: &[Fault]) -> Option<(usize, bool)> {
        let (without, reruns) = ([faults, &self.later].concat(), &mut self.reruns.0);
        let known = reruns.iter().position(|rerun| rerun.without == without);
        let index = known.unwrap_or(reruns.len());
        if !self.used.contains(&index) {
            let spent: usize = self
                .used
                .iter()
                .map(|used| reruns[*used].record_count)
                .sum();
            if self.used.len() == RUNS_MAX as usize
                || spent + self.run.records().len() > RECORDS_MAX
            {
                return None;
            }
            if known.is_none() {
                reruns.push(Rerun::new(self.run, without)?);
            }
            self.used.push(index);
        }
        let (rerun, at) = (&reruns[index], self.run.records()[self.harm.index()].at);
        let is_inconclusive = rerun.cut_short_at.is_some_and(|end| end < at);
        Some((index, (self.recurs)(rerun) || is_inconclusive))
    }

    /// Whether the harm does not recur without these. `None` if no rerun could be made.
    fn is_prevented(&mut self, culprits: &[Culprit]) -> Option<bool> {
        let faults = Vec::from_iter(culprits.iter().map(|culprit| culprit.fault));
        self.rerun_without(&faults).map(|(_, recurs)| !recurs)
    }

    /// Puts back each fault with which the violation still does not recur.
    fn minimise(&mut self, mut left_out: Vec<Culprit>) -> Vec<Culprit> {
        for index in (0..left_out.len()).rev() {
            let culprit = left_out.remove(index);
            if self.is_prevented(&left_out) != Some(true) {
                left_out.insert(index, culprit);
            }
        }
        left_out
    }

    /// The record in which a fault takes effect: there the rerun without it diverges. `None` if it has no effect before the harm.
    fn effect_record(&self, fault: Fault, rerun: &Rerun) -> Option<Seq> {
        let (first_difference, rerun_kind) = rerun.divergence?;
        let records = (self.run.records()).get(first_difference.index()..=self.harm.index())?;
        let Fault::Script(entry) = fault else {
            // A delivery may also make a message faster.
            let arrival = |kind| match kind {
                Kind::Sent { arrives, .. } => Some(arrives.unwrap_or(SimTime(u64::MAX))),
                _ => None,
            };
            return (arrival(records.first()?.kind)? > arrival(rerun_kind?)?)
                .then_some(first_difference);
        };
        let mut script = self.run.scenario().script.iter();
        let intervention = &script
            .find(|scripted| scripted.entry == entry)?
            .intervention;
        // Other records of that moment may come first. For example, a restore stops the replica.
        let moment = records.first()?.at;
        let is_effect = |record: &&Record| {
            matches!(
                (intervention, record.kind),
                (Intervention::Crash { .. }, Kind::Crashed { .. })
                    | (Intervention::Pause(_), Kind::Paused { .. })
                    | (Intervention::Skew { .. }, Kind::Skewed { .. })
                    | (Intervention::Cut { .. }, Kind::Cut { .. })
                    | (Intervention::Slow { .. }, Kind::Slowed { .. })
                    | (Intervention::Drop(_), Kind::Dropped)
                    | (Intervention::Delay { .. }, Kind::Delayed { .. })
                    | (Intervention::Restore { .. }, Kind::Restored { .. })
                    | (Intervention::Promote { .. }, Kind::Ordered { .. })
                    | (Intervention::Set(_), Kind::Changed { .. })
            )
        };
        let mut simultaneous = records.iter().take_while(|record| record.at == moment);
        simultaneous.find(is_effect).map(|record| record.seq)
    }
}

impl Rerun {
    fn new(original: &dyn Run, without: Vec<Fault>) -> Option<Rerun> {
        let run_to_end = |scenario| {
            let mut run = run::open(Arc::new(scenario), original.seed());
            run.seek(SimTime(u64::MAX));
            run
        };
        let run = run_to_end(leave_out(original.scenario(), &without)?);
        let redirected = redirect_to_new_leader(original, run.as_ref()).map(run_to_end);
        let (mut violations, mut spent) = (Vec::new(), 0);
        for run in redirected.iter().chain([&run]) {
            let signature = |violation| Signature::new(run.as_ref(), violation);
            violations.extend(run.violations().iter().map(signature));
            spent += run.records().len();
        }
        // The redirected run is the one in which clients find their leader.
        let served = redirected.as_ref().unwrap_or(&run);
        let failures = failures(served.scenario(), served.records(), served.now());
        let records = run.records();
        let divergence = first_divergence(original.records(), records);
        let is_limit = |(end, _): &(End, SimTime)| !matches!(end, End::Time | End::Quiet);
        Some(Rerun {
            without,
            record_count: spent,
            divergence: divergence
                .map(|seq| (seq, records.get(seq.index()).map(|record| record.kind))),
            violations,
            failures,
            cut_short_at: run.ended().filter(is_limit).map(|(_, at)| at),
        })
    }
}

/// If another replica leads in a rerun: its scenario, with each `via` that named the original leader pointing to the new one. `None`
/// if no request was refused for that reason. Without this, a fault would be blamed that only decides who wins an election.
fn redirect_to_new_leader(original: &dyn Run, rerun: &dyn Run) -> Option<Scenario> {
    let scenario = rerun.scenario();
    let leader_for = |run: &dyn Run, wanted: OpId| {
        let is_invocation =
            |record: &&Record| matches!(record.kind, Kind::Invoked { op, .. } if op == wanted);
        let earlier = run
            .records()
            .iter()
            .take_while(|record| !is_invocation(record));
        let promotions = earlier.filter_map(|record| match record.kind {
            Kind::Promoted { node, epoch, .. } => Some((epoch, node)),
            _ => None,
        });
        promotions.max().map(|(_, node)| node)
    };
    let moved = rerun.records().iter().filter_map(|record| {
        let Kind::Ended {
            op,
            outcome: Outcome::Refused,
        } = record.kind
        else {
            return None;
        };
        if op.number >= OpId::SCRIPTED {
            return None;
        }
        let via = scenario.route(op)?.via?;
        let leader = leader_for(rerun, op).filter(|leader| *leader != via)?;
        let is_moved = leader_for(original, op) == Some(via);
        is_moved.then(|| (pointer_of(op), scenario.names.node(leader)))
    });
    let mut document = None;
    for (step, leader) in moved {
        let document = document.get_or_insert_with(|| scenario.document.clone());
        document.pointer_mut(&step)?["via"] = leader.into();
    }
    Scenario::from_document(document?).ok()
}

/// Faults, and when they are due.
type FaultSchedule = Vec<(SimTime, Fault)>;

/// The faults up to a record, in order of time, and those after it.
fn split_faults_at(run: &dyn Run, harm: Seq) -> (FaultSchedule, FaultSchedule) {
    let (scenario, records) = (run.scenario(), run.records());
    let script = scenario
        .script
        .iter()
        .filter(|entry| is_fault(&entry.intervention));
    let mut faults = Vec::from_iter(script.map(|entry| (entry.at, Fault::Script(entry.entry))));
    if !scenario.deliveries.is_empty() {
        faults.extend(Delivery::of_each_sent(records).filter_map(|(seq, sent)| {
            let is_match = |delivery: &Delivery| {
                let arrives = delivery.arrives;
                *delivery == Delivery { arrives, ..sent }
            };
            let entry = scenario.deliveries.iter().position(is_match)?;
            Some((records[seq.index()].at, Fault::Delivery(entry as u16)))
        }));
    }
    sort_by_key(&mut faults, |(at, _)| (at.0, 0));
    let count = faults.partition_point(|(at, _)| *at <= records[harm.index()].at);
    let later = faults.split_off(count);
    (faults, later)
}

fn is_fault(intervention: &Intervention) -> bool {
    use Intervention::{Do, Heal, Restart, Resume, Skew, Slow};
    let is_harmless = matches!(
        intervention,
        Restart(_)
            | Resume(_)
            | Heal { .. }
            | Skew { by_us: 0, .. }
            | Slow { by_us: 0, .. }
            | Do { .. }
    );
    !is_harmless && *intervention != Intervention::NOTHING
}

/// The scenario without these faults. An entry of the script becomes a line of narration, because the other entries' random
/// draws depend on their indexes.
fn leave_out(scenario: &Scenario, faults: &[Fault]) -> Option<Scenario> {
    let mut document = scenario.document.clone();
    for scripted in &scenario.script {
        if faults.contains(&Fault::Script(scripted.entry)) {
            document["script"][usize::from(scripted.entry)] =
                json!({ "at_us": scripted.at.0, "say": "-" });
        }
    }
    if let Some(Json::Array(deliveries)) = document.get_mut("deliveries") {
        let mut entries = (0..).map(Fault::Delivery);
        deliveries.retain(|_| entries.next().is_some_and(|fault| !faults.contains(&fault)));
    }
    Scenario::from_document(document).ok()
}
