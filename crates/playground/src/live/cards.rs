//! The three cards below live traffic, one for each promise. The page and saved pictures both show them.

use playback::violations::violation_time;
use replication::promise::Promise;
use replication::run::Run;
use replication::scenario::{ReadPolicy, Scenario};
use scene::stage::traffic::{Harm, LIT_US, WINDOW_US, is_drawn};
use scene::{PICTURED, SceneIndex};
use text::tr;

use super::caption::why_fewer_stale;
use super::{LiveRates, WARM_UP};
use crate::summary::unbroken;
use crate::{Card, RateCache, Selection, Share, Standing, Status};

/// The cards of a selection at a round's cursor. `lit` has the violations that are lit there.
pub fn cards(
    status: &Status,
    selection: &Selection,
    (run, index): (&dyn Run, &SceneIndex),
    cache: &RateCache,
    lit: &[Harm],
) -> Vec<Card> {
    let playground = &status.settings;
    let rates = cache.live(playground);
    let fault_free = (playground.has_lasting_fault())
        .then(|| cache.complete_live(&playground.fault_free_traffic()))
        .flatten();
    let card = |lane: usize| {
        let promise = PICTURED[lane];
        let (standing, rate) = rate(lane, rates, status, (run, index));
        let note = rates
            .filter(|rates| rates.is_complete() && !status.is_recovering)
            .and_then(|rates| {
                let is_rarer = fault_free
                    .is_some_and(|usual| rates.lanes[lane].is_clearly_below(usual.lanes[lane]));
                // Otherwise the caption says why.
                let is_rarer = is_rarer && why_fewer_stale(status, cache).is_none();
                note(lane, rates, is_rarer, status, run.scenario())
            });
        let harm = lit.iter().rfind(|harm| harm.promise == promise);
        Card {
            promise,
            standing,
            rate,
            rule: note.unwrap_or(Card::usual_rule(promise)).to_owned(),
            evidence: harm.map(|harm| harm.sentence(run)),
        }
    };
    selection.shown_lanes().into_iter().map(card).collect()
}

/// The rates leave out the time just after a fault or a repair. So the round on the screen can break a promise that they keep.
fn rate(
    lane: usize,
    rates: Option<&LiveRates>,
    status: &Status,
    (run, index): (&dyn Run, &SceneIndex),
) -> (Standing, String) {
    let Some(rates) = rates else {
        return (Standing::Untested, "…".to_owned());
    };
    let share = rates.lanes[lane];
    if let Some(broken_us) = last_break_beyond_rate(lane, rates, status, (run, index)) {
        let rate = match status.changed_at {
            Some(change) if broken_us + LIT_US < change.0 => tr!("broken earlier"),
            _ => tr!("broken in this run"),
        };
        return (Standing::Broken, rate.to_owned());
    }
    let percent = unbroken(&share.percent().unwrap_or_default());
    match share {
        Share { part: 1.., .. } => {
            let rate = match (PICTURED[lane], status.is_recovering) {
                (Promise::ReadYourWrites, false) => tr!("broken in {percent} of Alice’s reads"),
                (Promise::ReadYourWrites, true) => {
                    tr!("will break in {percent} of Alice’s reads")
                }
                (_, false) => tr!("broken in {percent} of all reads"),
                (_, true) => tr!("will break in {percent} of all reads"),
            };
            (Standing::Broken, rate)
        }
        Share { whole: 0, .. } => (
            Standing::Untested,
            tr!(context: "a promise", "not tested yet").to_owned(),
        ),
        _ if rates.guaranteed[lane] => (Standing::Guaranteed, tr!("✓ always kept").to_owned()),
        _ => (
            Standing::Lucky,
            tr!("kept so far, but no guarantee").to_owned(),
        ),
    }
}

/// When the picture last showed a violation of a lane's promise that its rate does not count: the rate has none, or the
/// violation is of the recovery that is still going on.
pub(super) fn last_break_beyond_rate(
    lane: usize,
    rates: &LiveRates,
    status: &Status,
    (run, index): (&dyn Run, &SceneIndex),
) -> Option<u64> {
    let from_us = match status.changed_at {
        _ if rates.lanes[lane].part == 0 => {
            WARM_UP.min(run.now()).0.saturating_sub(WINDOW_US as u64)
        }
        Some(at) if status.is_recovering => at.0.saturating_sub(LIT_US),
        _ => return None,
    };
    let mut violations = run.violations().iter().enumerate().rev();
    violations.find_map(|(number, violation)| {
        let at_us = violation_time(run, number).0;
        let is_shown = violation.promise == PICTURED[lane]
            && (from_us..=run.now().0).contains(&at_us)
            && is_drawn(run, index, violation);
        is_shown.then_some(at_us)
    })
}

/// Explains a rate that students don't expect. `is_rarer` says that a fault has lowered it.
fn note(
    lane: usize,
    rates: &LiveRates,
    is_rarer: bool,
    status: &Status,
    round: &Scenario,
) -> Option<&'static str> {
    let broken = (rates.lanes[lane].part > 0).then_some(PICTURED[lane])?;
    Some(match (broken, rates.write_wait_us()) {
        (_, None) if is_rarer => tr!("This is rarer only because writes fail."),
        _ if is_rarer && status.has_copy_down => {
            tr!("This is rarer, because fewer copies can lag.")
        }
        (Promise::MonotonicReads, None) => {
            tr!("Some copies show a write that is never “done”.")
        }
        (Promise::MonotonicReads, _)
            if rates.is_never_stale && round.settings.reads == ReadPolicy::Any =>
        {
            tr!("A read can see a write before all copies have it.")
        }
        (Promise::ConsistentPrefix, _) if round.structure.partitions > 1 => {
            tr!("With 2 partitions, an answer can come first.")
        }
        _ => return None,
    })
}
