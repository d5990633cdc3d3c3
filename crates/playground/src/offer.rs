//! The one change that the **Try** button offers, in the playground and in stories.
//!
//! The playground prefers a fix that the core guarantees, since any other might fail under the next seed. Otherwise the search for
//! fixes decides, with a small budget. The whole search takes seconds, and is one click further.

use std::sync::Arc;

use replication::fixes::{self, Fix, RealSystem};
use replication::guarantees::is_guaranteed;
use replication::primitives::ids::ClientId;
use replication::promise::Promise;
use replication::run::Run;
use replication::trace::Kind;
use scene::narration::news::lacks_leader;
use scene::{PICTURED, SceneIndex};

use crate::live::LiveRates;
use crate::payment::Ending;
use crate::{Activity, Mode, Playground, Situation, run_to_end};

/// The textbook's fixes, which live traffic offers first.
const TEXTBOOK_FIXES: [(Promise, &str); 3] = [
    (Promise::ReadYourWrites, "leader_reads"),
    (Promise::MonotonicReads, "sticky"),
    (Promise::ConsistentPrefix, "one_partition"),
];
/// How many rounds of live traffic must show that requests still succeed with a fix.
const LIVE_ROUNDS: u32 = 3;

/// What has gone wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Harm {
    /// A promise is broken.
    Violation(Promise),
    /// The payment is lost, overwritten or out of reach.
    LostPayment,
}

/// What to try against it.
#[derive(Clone, Debug, PartialEq)]
pub enum Remedy {
    /// Other settings.
    Fix(Fix),
    /// Another mode.
    Mode(Mode),
}

/// The remedy for a harm in a run. A story has no `playground`. `None` if nothing helps, or if the run is too long to tell.
pub fn offer(
    playground: Option<&Playground>,
    run: &dyn Run,
    index: &SceneIndex,
    harm: Harm,
) -> Option<Remedy> {
    run.ended()?;
    let Harm::Violation(promise) = harm else {
        // No way of reading brings a write back.
        return safer_mode(playground?).map(Remedy::Mode);
    };
    // The longer a run is, the fewer of them the search can afford.
    let cost_per_run = run.records().len() as u64;
    let run_search = || fixes::first_advice(run.scenario(), run.seed(), promise, cost_per_run);
    let Some(playground) = playground else {
        return run_search().map(Remedy::Fix);
    };
    // Without a leader in office, the cluster needs a repair, and not another setting.
    if lacks_leader(run, index) {
        return None;
    }
    // With a preset, only fixes that the real system has are candidates.
    let system = RealSystem::of(run.scenario()).keeping(promise);
    let mut candidates = fixes::candidates_in(run, promise);
    candidates.retain(|fix| system.lacking(fix).is_none());
    let fix = match playground.activity {
        Activity::Payment(_) => {
            guaranteed_for_payment(run, promise, candidates).or_else(run_search)
        }
        Activity::Live => {
            let lane = PICTURED.iter().position(|other| *other == promise)?;
            // Searching traffic is slow. It is worth that only after faults, under which little is guaranteed.
            let may_search = !run.scenario().script.is_empty();
            guaranteed_for_traffic(playground, lane, candidates).or_else(|| {
                may_search
                    .then(run_search)?
                    .filter(|fix| playground.with_fix(fix).is_ok())
            })
        }
    };
    fix.map(Remedy::Fix)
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

/// The first candidate that guarantees the promise of a lane, and does not begin to fail requests.
fn guaranteed_for_traffic(
    playground: &Playground,
    lane: usize,
    candidates: Vec<Fix>,
) -> Option<Fix> {
    let (textbook, others): (Vec<_>, Vec<_>) = candidates
        .into_iter()
        .partition(|fix| TEXTBOOK_FIXES.contains(&(PICTURED[lane], &fix.id)));
    let failed_before = LiveRates::measure(playground, LIVE_ROUNDS).failed().part > 0;
    textbook.into_iter().chain(others).find(|fix| {
        playground.with_fix(fix).is_ok_and(|fixed| {
            let rates = LiveRates::measure(&fixed, LIVE_ROUNDS);
            let answers_reads = rates.lanes[lane].whole > 0;
            rates.guaranteed[lane] && answers_reads && (failed_before || rates.failed().part == 0)
        })
    })
}

/// The fastest mode that does no harm here, and is also guaranteed to survive the leader's crash. A mode of the same kind of
/// replication comes first.
fn safer_mode(playground: &Playground) -> Option<Mode> {
    let current = playground.setup.mode;
    let cost = |mode: Mode| {
        let other = playground.in_mode(mode);
        let here = other.result()?;
        let after_crash = other.payment_in(Situation::LeaderCrashes).result()?;
        let may_be_luck = matches!(here.ending, Ending::Safe | Ending::Both) && !here.is_guaranteed;
        let is_safer = !here.ending.is_harm() && !may_be_luck && after_crash.is_guaranteed;
        is_safer.then_some((mode.kind() != current.kind(), after_crash.wait_us))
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
