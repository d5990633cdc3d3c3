//! The order in which fixes are advised: complete cures first, then what the real system makes easy, then the cheapest.

use std::sync::Arc;

use text::tr;

use super::judge::Depth;
use super::schedule::Budget;
use super::systems::Effort;
use super::{ExtraCost, Finding, Fix, FixSearch, TaskResult, Tried};
use crate::primitives::ordered::sort_by_key;
use crate::promise::{Causes, Promise};
use crate::scenario::Scenario;

/// How many events all runs for [`first_advice`] may have together.
const OFFER_EVENTS: u64 = 700_000;

impl FixSearch {
    /// Everything that was tried: first the changes that help, in the order of advice, then luck, and then the others. Among
    /// equals, the more likely one comes first. A pair is in the list only if it holds.
    pub fn tried(&self) -> Vec<Tried<'_>> {
        let mut all = Vec::from_iter((0..self.candidates.len()).filter_map(|number| {
            let judgement = self.judgement(number);
            Some(Tried {
                number,
                fix: self.fix(number),
                after: judgement.case.own.as_ref()?,
                finding: judgement.finding(),
                seeds: judgement.seeds(),
                breaks: judgement.breaks(),
                prices: judgement.prices()?,
            })
        }));
        all.retain(|it| it.number < self.of() || it.finding == Finding::Holds);
        sort_by_key(&mut all, |it| self.rank(it.number, it.finding));
        all
    }

    /// The numbers of the changes to advise, in order: those that hold or, without any, those that come closest. It leaves out
    /// what the real system is not known to have, a setting that it has named already, and a fix if one that asks for less is enough.
    #[doc(hidden)]
    pub fn advice(&self) -> Vec<usize> {
        let mut usable = self.tried();
        usable.retain(|it| {
            it.finding <= Finding::Unproven && self.candidates[it.number].effort < Effort::Unknown
        });
        let mut advice = Vec::new();
        for tried in usable.iter().filter(|it| it.finding == usable[0].finding) {
            let is_enough = |part| {
                self.judgement(part).finding() == tried.finding
                    && self.candidates[part].effort < Effort::Unknown
                    && self.drawbacks(part) <= self.drawbacks(tried.number)
            };
            let repeats = |it: &usize| self.system.repeats(tried.fix, self.fix(*it));
            let is_lesser = |it: &usize| self.system.asks_less(self.fix(*it), tried.fix);
            let mut lesser = self
                .parts(tried.number)
                .chain((0..self.of()).filter(is_lesser));
            if !lesser.any(is_enough) && !advice.iter().any(repeats) {
                advice.push(tried.number);
            }
        }
        advice
    }

    /// If the change with this number cures the incident, but the promise can still break: a sentence without its full stop.
    pub fn remark(&self, number: usize) -> Option<&'static str> {
        let judgement = self.judgement(number);
        let behind = Causes::LAG.and(Causes::STALLED).and(Causes::DISCONNECTED);
        // No trial makes a clock wrong, so theory has to speak for these two.
        Some(
            match (&*self.fix(number).id, judgement.remaining_causes()) {
                _ if judgement.finding() > Finding::HoldsBut => return None,
                ("right_clocks", _) => {
                    tr!("It cures this incident, but clocks always drift a little")
                }
                ("client_timestamps", _) => {
                    tr!("It cures this incident, but the clocks of two clients can still differ")
                }
                (_, Causes::NONE) => return None,
                (_, left) if left.intersects(Causes::FAILOVER) => tr!(
                    "It cures this incident, but a failover can still break the promise in another way"
                ),
                (_, left) if left.intersects(behind) => {
                    tr!("It cures this incident, but a copy can still be late")
                }
                _ => tr!("It cures this incident, but other requests can still break the promise"),
            },
        )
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
        let ids = self.candidates[number]
            .parts
            .as_array()
            .into_iter()
            .flatten();
        ids.filter_map(|id| self.candidates.iter().position(|it| *id == it.fix.id))
    }

    /// Whether a change could still become part of the advice.
    pub(super) fn may_be_advised(&self, number: usize) -> bool {
        self.candidates[number].effort < Effort::Unknown
            && !self.parts(number).any(|it| self.is_complete_cure(it))
    }

    pub(super) fn is_complete_cure(&self, number: usize) -> bool {
        self.judgement(number).finding() == Finding::Holds
            && self.candidates[number].effort < Effort::AddOn
            && self.drawbacks(number) == [false; 2]
    }

    /// Whether writes never resume although the cause stays, and whether the promise can still break.
    fn drawbacks(&self, number: usize) -> [bool; 2] {
        let judgement = self.judgement(number);
        [
            judgement.ends_writes(),
            self.remark(number).is_some()
                && !judgement.prevents_damage()
                && !self.cures_backlog(number),
        ]
    }

    /// If waiting for a new leader's backlog helps at all, that backlog is the incident's cause.
    fn cures_backlog(&self, number: usize) -> bool {
        self.fix(number).id == "backlog_first"
    }

    /// Lower is better. Each byte is one criterion, the most important first.
    fn rank(&self, number: usize, finding: Finding) -> (u64, u64) {
        if finding > Finding::Unproven {
            return (u64::MAX, finding as u64);
        }
        let (judgement, effort) = (self.judgement(number), self.candidates[number].effort);
        let [ends_writes, has_remark] = self.drawbacks(number).map(u8::from);
        let quality = [
            (effort >= Effort::Unknown).into(),
            finding as u8,
            (effort == Effort::AddOn).into(),
            ends_writes,
            has_remark,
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
    let mut left = OFFER_EVENTS.checked_sub(events_each)?;
    let mut search = FixSearch::within(Budget::OFFER, scenario, seed, promise);
    let mut judge = |search: &mut FixSearch, number, depth| {
        while let Some(task) = search.task_for(number, depth) {
            left.checked_sub(events_each)?;
            let result = task.run();
            left = left.saturating_sub(match &result {
                TaskResult::Sample(runs) => runs.events(),
                TaskResult::Trial(_) => events_each,
            });
            search.take(result);
        }
        Some(())
    };
    let mut open = Vec::from_iter((0..search.of()).filter(|it| search.may_be_advised(*it)));
    open.iter()
        .try_for_each(|it| judge(&mut search, *it, Depth::Cost))?;
    loop {
        open.retain(|it| {
            !search.judgement(*it).is_settled() || search.judgement(*it).finding() == Finding::Holds
        });
        let best = *open
            .iter()
            .min_by_key(|it| search.rank(**it, Finding::Holds))?;
        // A change with a remark is often luck, so it gets more runs.
        let times = if search.remark(best).is_some() { 3 } else { 1 };
        search.judge.budget.events = times * Budget::OFFER.events;
        search.judge.budget.seeds = times * Budget::OFFER.seeds;
        if search.judgement(best).is_settled() || judge(&mut search, best, Depth::Verdict).is_none()
        {
            let first = *search.advice().first()?;
            let is_usable =
                search.judgement(first).finding() == Finding::Holds && !search.drawbacks(first)[0];
            return is_usable.then(|| search.fix(first).clone());
        }
    }
}
