//! Ranks the results of a [`FixSearch`]: complete cures first, then what the real system makes easy, then the cheapest.
//!
//! The *incident* is a run's violation of a *promise* (a consistency guarantee). A *fix*, or change, is a change of settings against
//! it, and the *real system* is the database that the scenario models. A `Finding` says how well a fix did, and lower is better: it
//! *holds* if the incident stays away under all seeds and timings, and is *luck* if it works only in some runs.
//!
//! A candidate is identified by its `number`, which is its index in the search. Single changes come before pairs.

use std::sync::Arc;

use serde_json::Value as Json;
use text::tr;

use super::judge::Depth;
use super::schedule::Budget;
use super::systems::Effort;
use super::{ExtraCost, Finding, Fix, FixSearch, TaskResult, Tried, items};
use crate::primitives::ordered::sort_by_key;
use crate::promise::{Causes, Promise};
use crate::scenario::Scenario;

/// How many events all runs for [`first_advice`] may have together.
const OFFER_EVENTS: u64 = 700_000;

/// What speaks against a change, even if it holds. Less is better, and the first field weighs more.
#[derive(Default, PartialEq, PartialOrd)]
struct Drawbacks {
    /// Whether writes never resume, although the cause of the violation stays.
    ends_writes: bool,
    /// Whether the promise can still break in another way.
    can_still_break: bool,
}

impl FixSearch {
    /// Everything that was tried, best first: the changes that help, then those that help by luck, then the others. Equals keep the
    /// order in which they were suggested. A pair is in the list only if it holds.
    pub fn tried(&self) -> Vec<Tried<'_>> {
        let mut all = Vec::from_iter((0..self.candidates.len()).filter_map(|number| {
            let judgement = self.judgement(number);
            Some(Tried {
                number,
                fix: self.fix(number),
                after: judgement.case.own_run.as_ref()?,
                finding: judgement.finding(),
                seeds: judgement.seeds(),
                breaks: judgement.breaks(),
                prices: judgement.prices()?,
            })
        }));
        all.retain(|tried| tried.number < self.single_count() || tried.finding == Finding::Holds);
        sort_by_key(&mut all, |tried| self.rank(tried.number, tried.finding));
        all
    }

    /// The numbers of the changes to advise, in order: those that hold or, without any, those that come closest. Left out are
    /// fixes that the real system is not known to have, that repeat an advised setting, or for which a smaller fix is enough.
    #[doc(hidden)]
    pub fn advice(&self) -> Vec<usize> {
        let mut usable = self.tried();
        usable
            .retain(|tried| tried.finding <= Finding::Unproven && self.is_available(tried.number));
        let best = usable.first().map(|tried| tried.finding);
        let mut advice = Vec::new();
        for tried in usable.iter().filter(|tried| Some(tried.finding) == best) {
            // Whether a smaller fix does as well as this one.
            let is_enough = |part| {
                self.judgement(part).finding() == tried.finding
                    && self.is_available(part)
                    && self.drawbacks(part) <= self.drawbacks(tried.number)
            };
            let repeats = |earlier: &usize| self.system.repeats(tried.fix, self.fix(*earlier));
            let is_smaller = |other: &usize| self.system.asks_less(self.fix(*other), tried.fix);
            let mut smaller_fixes = self
                .parts(tried.number)
                .chain((0..self.single_count()).filter(is_smaller));
            if !smaller_fixes.any(is_enough) && !advice.iter().any(repeats) {
                advice.push(tried.number);
            }
        }
        advice
    }

    /// A caveat for a change that cures the incident, although the promise can still break. It is a sentence without its full stop.
    pub fn remark(&self, number: usize) -> Option<&'static str> {
        let judgement = self.judgement(number);
        if judgement.finding() > Finding::HoldsBut {
            return None;
        }
        let staleness = Causes::LAG
            .union(Causes::STALLED)
            .union(Causes::DISCONNECTED);
        // No test run skews a clock, so the two fixes for clocks always get their caveat.
        let (id, remaining) = (&*self.fix(number).id, judgement.remaining_causes());
        Some(match id {
            "right_clocks" => {
                tr!("It cures this incident, but clocks always drift a little")
            }
            "client_timestamps" => {
                tr!("It cures this incident, but the clocks of two clients can still differ")
            }
            _ if remaining == Causes::NONE => return None,
            _ if remaining.intersects(Causes::FAILOVER) => tr!(
                "It cures this incident, but a failover can still break the promise in another way"
            ),
            _ if remaining.intersects(staleness) => {
                tr!("It cures this incident, but a copy can still be late")
            }
            _ => tr!("It cures this incident, but other requests can still break the promise"),
        })
    }

    /// What the change with this number makes worse.
    #[doc(hidden)]
    pub fn extra_cost(&self, number: usize) -> ExtraCost {
        let judgement = self.judgement(number);
        let cost = |prices| ExtraCost::of([self.judge.story(), &judgement.case.scenario], &prices);
        judgement.prices().map(cost).unwrap_or_default()
    }

    /// The numbers of the changes that this one combines.
    fn parts(&self, number: usize) -> impl Iterator<Item = usize> {
        let index_of = |id: &Json| self.candidates.iter().position(|other| *id == other.fix.id);
        items(&self.candidates[number].parts).filter_map(index_of)
    }

    /// Whether the real system is known to have a change.
    fn is_available(&self, number: usize) -> bool {
        self.candidates[number].effort < Effort::Unknown
    }

    /// Whether a change could still become part of the advice.
    pub(super) fn may_be_advised(&self, number: usize) -> bool {
        self.is_available(number) && !self.parts(number).any(|part| self.is_complete_cure(part))
    }

    pub(super) fn is_complete_cure(&self, number: usize) -> bool {
        self.judgement(number).finding() == Finding::Holds
            && self.candidates[number].effort < Effort::AddOn
            && self.drawbacks(number) == Drawbacks::default()
    }

    fn drawbacks(&self, number: usize) -> Drawbacks {
        let judgement = self.judgement(number);
        Drawbacks {
            ends_writes: judgement.ends_writes(),
            can_still_break: self.remark(number).is_some()
                && !judgement.prevents_damage()
                && !self.cures_backlog(number),
        }
    }

    /// Whether this is the fix that makes a new leader apply its backlog of writes first. If that helps at all, the backlog is the
    /// incident's cause.
    fn cures_backlog(&self, number: usize) -> bool {
        self.fix(number).id == "backlog_first"
    }

    /// A sort key, of quality and then of cost. Lower is better. Each byte is one criterion, the most important first.
    fn rank(&self, number: usize, finding: Finding) -> (u64, u64) {
        if finding > Finding::Unproven {
            return (u64::MAX, finding as u64);
        }
        let (judgement, effort) = (self.judgement(number), self.candidates[number].effort);
        let drawbacks = self.drawbacks(number);
        let quality = [
            (effort >= Effort::Unknown).into(),
            finding as u8,
            (effort == Effort::AddOn).into(),
            drawbacks.ends_writes.into(),
            drawbacks.can_still_break.into(),
            effort as u8,
            (!judgement.removes_cause() && !self.cures_backlog(number)).into(),
            judgement.outage().is_some().into(),
        ];
        (
            u64::from_be_bytes(quality),
            u32::from_be_bytes(self.extra_cost(number).rank()).into(),
        )
    }
}

/// The first advice of a [`FixSearch`] with a small budget; `None` if no change holds, or if the runs are too large to tell.
///
/// This is a best-first search. It estimates each cost, and goes on with the change that would come first if it held.
pub fn first_advice(
    scenario: &Arc<Scenario>,
    seed: u64,
    promise: Promise,
    events_each: u64,
) -> Option<Fix> {
    let mut events_left = OFFER_EVENTS.checked_sub(events_each)?;
    let mut search = FixSearch::with_budget(Budget::OFFER, scenario, seed, promise);
    let mut judge = |search: &mut FixSearch, number, depth| {
        while let Some(task) = search.task_for(number, depth) {
            events_left.checked_sub(events_each)?;
            let result = task.run();
            events_left = events_left.saturating_sub(match &result {
                TaskResult::Sample(runs) => runs.events(),
                TaskResult::Trial(_) => events_each,
            });
            search.add_result(result);
        }
        Some(())
    };
    let mut contenders =
        Vec::from_iter((0..search.single_count()).filter(|number| search.may_be_advised(*number)));
    for &number in &contenders {
        judge(&mut search, number, Depth::Cost)?;
    }
    loop {
        contenders.retain(|number| {
            let judgement = search.judgement(*number);
            !judgement.is_settled() || judgement.finding() == Finding::Holds
        });
        let best = *contenders
            .iter()
            .min_by_key(|number| search.rank(**number, Finding::Holds))?;
        // A change with a remark is often luck, so it gets more runs.
        let factor = if search.remark(best).is_some() { 3 } else { 1 };
        search.judge.budget.events = factor * Budget::OFFER.events;
        search.judge.budget.seeds = factor * Budget::OFFER.seeds;
        if search.judgement(best).is_settled() || judge(&mut search, best, Depth::Verdict).is_none()
        {
            let first = *search.advice().first()?;
            let is_usable = search.judgement(first).finding() == Finding::Holds
                && !search.drawbacks(first).ends_writes;
            return is_usable.then(|| search.fix(first).clone());
        }
    }
}
