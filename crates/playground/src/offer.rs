//! Chooses the remedy that the **Try** button offers for an anomaly, in the playground and in stories (hand-written scenarios).
//!
//! The playground prefers a fix that is guaranteed to work, since any other might fail under the next seed. Otherwise the search for
//! fixes decides, with a small budget. The full search takes seconds, so the user has to ask for it.
//! A *fix* is a change of settings, and a *promise* is a consistency guarantee. The playground's workload is one *payment* (a
//! write and its reads), or continuous *live traffic*. A *round* is one scenario that it generates.

use std::sync::Arc;

use narration::fault_captions::lacks_leader;
use replication::fixes::{self, Fix, RealSystem};
use replication::guarantees::is_guaranteed;
use replication::primitives::ids::ClientId;
use replication::promise::Promise;
use replication::run::Run;
use replication::scenario::Scenario;
use replication::trace::Kind;
use run_index::READ_PROMISES;
use scene::SceneIndex;
use scene::traffic::reader_of;

use crate::live::LiveRates;
use crate::payment::Ending;
use crate::{Activity, Mode, Playground, Share, Situation, run_to_end};

/// The textbook's fixes, which live traffic offers first, in this order.
const TEXTBOOK_FIXES: [(Promise, &str); 6] = [
    (Promise::ReadYourWrites, "leader_reads"),
    (Promise::ReadYourWrites, "session_token"),
    (Promise::ReadYourWrites, "majorities"),
    (Promise::MonotonicReads, "sticky"),
    (Promise::MonotonicReads, "write_back"),
    (Promise::ConsistentPrefix, "one_partition"),
];

/// What has gone wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Harm {
    /// A promise is broken.
    Violation(Promise),
    /// A write is lost. For a payment, this includes being overwritten, or being only on replicas that are down.
    LostWrite,
}

/// What to try against a [`Harm`].
#[derive(Clone, Debug, PartialEq)]
pub enum Remedy {
    /// Other settings.
    Fix(Fix),
    /// Another mode.
    Mode(Mode),
}

/// The remedy for a harm in a run. A story has no `playground`. `None` if nothing helps, or if the run is too long to tell.
pub fn choose_remedy(
    playground: Option<&Playground>,
    run: &dyn Run,
    index: &SceneIndex,
    harm: Harm,
) -> Option<Remedy> {
    let traffic = playground.filter(|playground| playground.activity == Activity::Live);
    let Harm::Violation(promise) = harm else {
        // No read policy brings a lost write back, so only another mode can help.
        // For live traffic, the modes are judged by a single payment under the same fault.
        let payment = traffic.map(|traffic| traffic.payment_in(traffic.last_fault()));
        return safer_mode(payment.as_ref().or(playground)?).map(Remedy::Mode);
    };
    if let Some(traffic) = traffic {
        return fix_for_traffic(traffic, promise).map(Remedy::Fix);
    }
    // A run that has not ended yet is too long to search.
    run.ended()?;
    // The longer a run is, the fewer of them the search can afford.
    let cost_per_run = run.records().len() as u64;
    let run_search = || fixes::first_advice(run.scenario(), run.seed(), promise, cost_per_run);
    if playground.is_none() {
        return run_search().map(Remedy::Fix);
    }
    // While there is no leader, the cluster needs a repair, and not another setting.
    if lacks_leader(run, index) {
        return None;
    }
    let candidates = supported_fixes(run.scenario(), promise, fixes::candidates_in(run, promise));
    let fix = guaranteed_for_payment(run, promise, candidates).or_else(run_search);
    fix.map(Remedy::Fix)
}

/// If the round uses the preset of a real database, keeps only the fixes which that database supports.
fn supported_fixes(round: &Scenario, promise: Promise, mut candidates: Vec<Fix>) -> Vec<Fix> {
    let system = RealSystem::of(round).for_promise(promise);
    candidates.retain(|fix| system.name_if_lacking(fix).is_none());
    candidates
}

/// The first candidate that guarantees a promise to the last reader, while somebody still gets an answer.
fn guaranteed_for_payment(run: &dyn Run, promise: Promise, candidates: Vec<Fix>) -> Option<Fix> {
    let reader = last_reader(run)?;
    candidates.into_iter().find(|fix| {
        fix.applied_to(run.scenario()).is_ok_and(|fixed| {
            is_guaranteed(&fixed, promise, reader)
                && last_reader(run_to_end(Arc::new(fixed), run.seed()).as_ref()).is_some()
        })
    })
}

/// The first candidate that guarantees a promise while nothing fails. Under a fault, one round must show that it still helps.
fn fix_for_traffic(playground: &Playground, promise: Promise) -> Option<Fix> {
    let lane = READ_PROMISES.iter().position(|other| *other == promise)?;
    let round = playground.round_without_faults().scenario;
    let mut candidates = supported_fixes(&round, promise, fixes::candidates(&round, promise));
    let rank = |fix: &Fix| {
        let mut textbook = TEXTBOOK_FIXES.iter();
        textbook.position(|entry| *entry == (promise, &*fix.id))
    };
    candidates.sort_by_key(|fix| rank(fix).unwrap_or(usize::MAX));
    let helps_under_fault = |fixed: &Playground| {
        let runs = 1;
        let [before, after] = [playground, fixed]
            .map(|settings| LiveRates::measure(&settings.with_lasting_faults(), runs));
        let Share {
            part: wrong_reads,
            whole: reads,
        } = after.lanes[lane];
        let causes_failures = before.failed().part == 0 && after.failed().part > 0;
        wrong_reads == 0 && reads > 0 && !causes_failures
    };
    candidates.into_iter().find(|fix| {
        (fix.applied_to(&round))
            .is_ok_and(|fixed| is_guaranteed(&fixed, promise, reader_of(promise)))
            && playground.with_fix(fix).is_ok_and(|fixed| {
                fixed != *playground
                    && (!playground.has_lasting_fault() || helps_under_fault(&fixed))
            })
    })
}

/// The fastest mode that does no harm here, and is also guaranteed to survive the leader's crash. A mode of the same kind of
/// replication comes first.
fn safer_mode(playground: &Playground) -> Option<Mode> {
    let current = playground.setup.mode;
    let cost = |mode: Mode| {
        let other = playground.in_mode(mode);
        let result = other.result()?;
        let after_crash = other.payment_in(Situation::LeaderCrashes).result()?;
        let may_be_luck =
            matches!(result.ending, Ending::Safe | Ending::Both) && !result.is_guaranteed;
        let is_safer = !result.ending.is_harm() && !may_be_luck && after_crash.is_guaranteed;
        let is_other_kind = mode.kind() != current.kind();
        is_safer.then_some((is_other_kind, after_crash.wait_us))
    };
    Mode::ALL
        .into_iter()
        .filter(|mode| *mode != current)
        .filter_map(|mode| Some((mode, cost(mode)?)))
        .min_by_key(|(_, cost)| *cost)
        .map(|(mode, _)| mode)
}

fn last_reader(run: &dyn Run) -> Option<ClientId> {
    run.records()
        .iter()
        .rev()
        .find_map(|record| match record.kind {
            Kind::Saw { op, .. } => Some(op.client),
            _ => None,
        })
}
