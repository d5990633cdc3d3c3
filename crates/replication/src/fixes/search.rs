//! Searches for changes to a scenario that keep a broken promise. Each candidate goes to the [`FixJudge`]. If no single change is
//! a complete and cheap cure, pairs are tried.
//!
//! A *promise* is a consistency guarantee, and the *story* is the scenario that breaks it. The judge tries each change in *this run*
//! (the one with the story's seed), and then under other seeds and timings. It calls each changed scenario a *case*.
//!
//! The search runs nothing itself: the caller asks for the next [`Task`], runs it, and passes the result back.

use std::sync::Arc;

use text::language::joined;
use text::number::grouped;
use text::{tr, trn};

use super::compare::{self, FixEffect};
use super::judge::{Depth, Finding, FixJudge, Judgement, SEEDS, STORY, Seeds};
use super::pairs::{self, PAIRS_OFFERED};
use super::schedule::Budget;
use super::systems::{Effort, InSystem, RealSystem};
use super::{
    Fix, Price, Sample, TIME_LIMIT, Task, TaskResult, Timing, Trial, candidates_in, differs,
    fix_entry, run_to_end,
};
use crate::promise::{Causes, Promise, State};
use crate::scenario::{Ack, Scenario};

/// A search for the changes that keep a promise.
pub struct FixSearch {
    pub(super) judge: FixJudge,
    promise: Promise,
    /// The database that the scenario models.
    pub(super) system: RealSystem,
    /// Single changes, then pairs. The last pair may still be on trial.
    pub(super) candidates: Vec<Candidate>,
    /// How many of the candidates are single changes.
    singles: usize,
    /// How many candidates have their verdict, or need none for the advice.
    judged: usize,
    /// The pairs that were not tried yet, the most likely last; `None` until all single changes have been tried.
    pairs: Option<Vec<Fix>>,
}

pub(super) struct Candidate {
    pub fix: Fix,
    /// The index of its case in the judge.
    pub case: usize,
    /// How easily the users of the modelled database can make the change.
    pub effort: Effort,
    /// The ids of the fixes that it combines: a JSON array from `fixes.json`, or `null`.
    pub parts: serde_json::Value,
}

/// A change that was tried.
pub struct Tried<'a> {
    /// The change's index in the search, which stays the same while the search goes on.
    pub number: usize,
    /// The change.
    pub fix: &'a Fix,
    /// This run with the change.
    pub after: &'a Trial,
    /// What is known about it.
    pub finding: Finding,
    /// How the promise fares under other seeds.
    pub seeds: Seeds,
    /// Promises that it breaks under other seeds at least twice as often as they are broken without it.
    pub breaks: Vec<Promise>,
    /// The cost without the change, and with it. For a story with faults, it is measured in runs with extra client operations.
    /// Otherwise it is measured in the runs under other seeds or, if there are none, in this run.
    pub prices: [Price; 2],
}

impl Tried<'_> {
    /// How the promise fares if the change helps in this run: "kept in 1,000 of 1,000 seeds", "luck: kept on
    /// this run, broken in 163 of 1,000 seeds".
    pub fn verdict(&self) -> String {
        self.verdict_with(None)
    }

    /// `how` is how the promise is kept, if that needs saying.
    fn verdict_with(&self, how: Option<&str>) -> String {
        let Seeds { kept, broken, .. } = self.seeds;
        let mut sentences = Vec::new();
        let first = match self.finding {
            Finding::Holds | Finding::HoldsBut => {
                let others = self.seeds.counted - kept;
                // `tr!` translates, `trn!` also picks the singular or plural, and `context` is a note for translators.
                if others > 0 {
                    sentences.push(trn!(context: "runs", others, "The other one did not test it", "The other {others} did not test it"));
                }

                tr!(context: "said of a promise", "kept in {runs}", runs = self.seeds.share(kept))
            }
            Finding::Luck if broken == 0 => {
                tr!(context: "said of a promise", "luck: kept only with this story’s timing")
                    .to_owned()
            }
            Finding::Luck => {
                tr!(context: "said of a promise", "luck: kept in this run, broken in {runs}", runs = self.seeds.share(broken))
            }
            _ if kept == 0 => tr!(context: "said of a promise", "kept in this run").to_owned(),
            _ => {
                trn!(context: "said of a promise", kept, "kept in this run and in one other", "kept in this run and in {runs} others", runs = grouped(kept.into()))
            }
        };
        let opening = match how {
            Some(how) => tr!("{first}: {how}"),
            None => first,
        };
        sentences.insert(0, opening);
        joined(&sentences, &|sentence, next| tr!("{sentence}. {next}"))
    }
}

impl FixSearch {
    /// A search for what keeps a promise in a run. The scenario must watch the promise.
    pub fn new(scenario: &Arc<Scenario>, seed: u64, promise: Promise) -> Self {
        FixSearch::with_budget(Budget::SEARCH, scenario, seed, promise)
    }

    pub(super) fn with_budget(
        budget: Budget,
        scenario: &Arc<Scenario>,
        seed: u64,
        promise: Promise,
    ) -> Self {
        let mut search = FixSearch {
            judge: FixJudge::new(scenario, seed, budget),
            promise,
            system: RealSystem::of(scenario),
            candidates: Vec::new(),
            singles: 0,
            judged: 0,
            pairs: None,
        };
        search.turn_to(promise);
        search
    }

    /// Continues with another promise of the same run, and uses earlier results again.
    pub fn turn_to(&mut self, promise: Promise) {
        self.promise = promise;
        self.system = self.system.clone().for_promise(promise);
        (self.candidates, self.judged, self.pairs) = (Vec::new(), 0, None);
        let fixes = candidates_in(&*run_to_end(self.judge.story(), self.judge.seed), promise);
        for fix in fixes {
            self.add(self.system.adapt_fix(fix));
        }
        self.singles = self.candidates.len();
    }

    /// Leaves a change out if it does not fit the scenario, or gives the same scenario as another one.
    fn add(&mut self, fix: Fix) {
        if let Ok(changed) = fix.applied_to(self.judge.story())
            && self
                .cases()
                .all(|case| differs(&changed, &self.judge.cases[case].scenario))
        {
            let case = self.judge.add(Arc::new(changed));
            self.judge.cases[case].can_lose_writes = self.system.can_lose_writes(&fix);
            self.candidates.push(Candidate {
                case,
                effort: self.system.effort(&fix),
                parts: fix_entry(&fix.id).unwrap_or_default()["parts"].take(),
                fix,
            });
            self.copy_time_limits();
        }
    }

    /// If the judge has given a change more time than the story has, that becomes a part of the fix.
    fn copy_time_limits(&mut self) {
        for Candidate { fix, case, .. } in &mut self.candidates {
            let end = self.judge.cases[*case].scenario.limits.time;
            if end > self.judge.story().limits.time {
                fix.changes.retain(|(pointer, _)| pointer != TIME_LIMIT);
                fix.changes
                    .push((TIME_LIMIT.to_owned(), (end.0 / 1000).into()));
            }
        }
    }

    fn cases(&self) -> impl Iterator<Item = usize> {
        [STORY]
            .into_iter()
            .chain(self.candidates.iter().map(|candidate| candidate.case))
    }

    pub(super) fn judgement(&self, number: usize) -> Judgement<'_> {
        self.judge
            .judgement(self.candidates[number].case, Some(self.promise))
    }

    pub(super) fn task_for(&mut self, number: usize, depth: Depth) -> Option<Task> {
        self.judge
            .next_task(self.candidates[number].case, Some(self.promise), depth)
    }

    /// What to run next; `None` at the end. Pass its result to [`add_result`](FixSearch::add_result) before you ask for the next task.
    pub fn next_task(&mut self) -> Option<Task> {
        let own_run_task = self
            .judge
            .next_task(STORY, None, Depth::OwnRun)
            .or_else(|| (0..self.singles).find_map(|number| self.task_for(number, Depth::OwnRun)));
        if own_run_task.is_some() || self.before()?.of(self.promise).state != State::Broken {
            return own_run_task;
        }
        while !self.is_decided() {
            if self.judged == self.candidates.len() {
                self.add_pair();
            } else if self.may_be_advised(self.judged)
                && let Some(task) = self.task_for(self.judged, Depth::Verdict)
            {
                return Some(task);
            } else if self.judged >= self.singles
                && self.judgement(self.judged).finding() != Finding::Holds
            {
                self.candidates.pop();
            } else {
                self.judged += 1;
            }
        }
        // At the end, it judges the rest, and counts under how many seeds the lucky changes help.
        self.judge.next_task(STORY, None, Depth::Seeds).or_else(|| {
            (0..self.singles).find_map(|number| {
                let depth = match self.judgement(number).finding() {
                    Finding::Luck => Depth::Seeds,
                    _ => Depth::Verdict,
                };
                self.task_for(number, depth)
            })
        })
    }

    /// Whether the advice is final. Further tasks are about the other changes.
    #[doc(hidden)]
    pub fn is_decided(&self) -> bool {
        self.judged == self.candidates.len()
            && (self.judged >= self.singles + PAIRS_OFFERED
                || self.pairs.as_ref().is_some_and(Vec::is_empty))
    }

    /// Adds the next pair of changes that do not hold alone. With too few seeds, no pair could hold either.
    fn add_pair(&mut self) {
        if self.pairs.is_none() {
            // Without a real system only the cost decides, and a pair may make fewer requests fail.
            let is_enough = |number| {
                self.is_complete_cure(number)
                    && (self.has_real_system() || self.extra_cost(number).failures == [0; 2])
            };
            let is_needed =
                self.before_seeds().tried as usize >= SEEDS && !(0..self.singles).any(is_enough);
            let mut halves = Vec::new();
            for (number, candidate) in self.candidates.iter().enumerate() {
                let (finding, mut fix) = (self.judgement(number).finding(), candidate.fix.clone());
                // A change that only stops the system may become safe together with another one.
                let fails = matches!(finding, Finding::Luck | Finding::Broken)
                    || finding == Finding::Untested && self.judgement(number).has_stopped();
                if is_needed
                    && candidate.parts.is_null()
                    && candidate.effort < Effort::Unknown
                    && fails
                {
                    fix.changes.retain(|(pointer, _)| pointer != TIME_LIMIT);
                    halves.push((finding, fix));
                }
            }
            self.pairs = Some(pairs::ranked(&halves));
        }
        if let Some(pair) = self.pairs.as_mut().and_then(Vec::pop) {
            self.add(pair);
        }
    }

    /// The scenarios whose [`Trial`] it will ask for next. A caller with threads may make them all at once.
    #[doc(hidden)]
    pub fn untried(&self) -> impl Iterator<Item = &Arc<Scenario>> {
        let cases = self.cases().map(|index| &self.judge.cases[index]);
        cases
            .filter(|case| case.own_run.is_none())
            .map(|case| &case.scenario)
    }

    /// Adds the result of the last task.
    pub fn add_result(&mut self, result: TaskResult) {
        self.judge.add_result(result);
        self.copy_time_limits();
    }

    /// The promise that the search is about.
    pub fn promise(&self) -> Promise {
        self.promise
    }

    /// The run without any change; `None` until it has been made.
    pub fn before(&self) -> Option<&Trial> {
        self.judge.cases[STORY].own_run.as_ref()
    }

    /// How the promise fares under other seeds without any change.
    pub fn before_seeds(&self) -> Seeds {
        self.judge.judgement(STORY, Some(self.promise)).seeds()
    }

    /// The number of single changes to try.
    pub fn single_count(&self) -> usize {
        self.singles
    }

    /// How many single changes have been tried in this run.
    pub fn tried_count(&self) -> usize {
        (0..self.singles)
            .filter(|number| self.judgement(*number).case.own_run.is_some())
            .count()
    }

    /// For how many single changes it is known whether they hold.
    pub fn settled_count(&self) -> usize {
        (0..self.singles)
            .filter(|number| self.is_settled(*number))
            .count()
    }

    /// Whether more runs can't change the finding of the change with this number.
    pub fn is_settled(&self, number: usize) -> bool {
        self.judgement(number).is_settled()
    }

    /// The change with this number.
    pub fn fix(&self, number: usize) -> &Fix {
        &self.candidates[number].fix
    }

    /// If the change with this number suits only the story's own timing: a timing with which it breaks the promise, and a
    /// seed that shows it.
    pub fn other_timing(&self, number: usize) -> Option<(Timing, u64)> {
        let judgement = self.judgement(number);
        let (timing, _, seed) = judgement.recurrence()?;
        (!judgement.breaks_under_a_seed()).then_some((timing, seed))
    }

    /// If the change with this number holds, but stops all writes under some fault: "safe, but writes wait while B is down".
    /// The first two words are there only if it [is safe](Self::is_safe).
    #[doc(hidden)]
    pub fn outage(&self, number: usize) -> Option<String> {
        let judgement = self.judgement(number);
        let faults = judgement.outage()?;
        if judgement.finding() > Finding::Unproven {
            return None;
        }
        let writes_stop = faults.stop_writes(self.judge.story());
        Some(if self.is_safe(number) {
            tr!(context: "said of a fix", "safe, but {writes_stop}")
        } else {
            writes_stop
        })
    }

    /// Whether the change with this number holds, and no acknowledged write is known to be lost with it.
    #[doc(hidden)]
    pub fn is_safe(&self, number: usize) -> bool {
        let judgement = self.judgement(number);
        let loses = |runs: &Sample| runs.broken(Promise::NoAckedWriteLost) > 0;
        let fails_over = judgement.remaining_causes().intersects(Causes::FAILOVER);
        let may_ack_alone = matches!(
            judgement.case.scenario.settings.ack,
            Ack::InSync { min: ..2, .. }
        );
        let can_lose = judgement.case.can_lose_writes
            || may_ack_alone
            || loses(judgement.case.trials.plain_runs())
            || self.remark(number).is_some()
                && (fails_over || self.promise == Promise::NoAckedWriteLost);
        judgement.finding() == Finding::Holds && !can_lose
    }

    /// The name of the scenario's real system, if that does not have the change with this number.
    pub fn lacking_system(&self, number: usize) -> Option<String> {
        self.system.name_if_lacking(self.fix(number))
    }

    /// Whether the scenario has the settings of a real system.
    #[doc(hidden)]
    pub fn has_real_system(&self) -> bool {
        !self.system.is_unknown()
    }

    /// What the change with this number is in the scenario's real system.
    pub fn in_system(&self, number: usize) -> Vec<InSystem> {
        self.system.support_for(self.fix(number))
    }

    /// As [`Tried::verdict`]. It also names the timing that breaks the promise, or says why nothing tests it.
    pub fn verdict(&self, tried: &Tried) -> String {
        let judgement = self.judgement(tried.number);
        match self.other_timing(tried.number) {
            Some((timing, _)) if tried.finding == Finding::Luck => {
                tr!(context: "said of a promise", "luck: kept with this story’s timing, broken if {timing}")
            }
            _ if tried.finding <= Finding::HoldsBut && !judgement.is_mostly_tested() => {
                tr!(context: "said of a promise", "not broken in {runs} runs of the story, and the incident does not come back if clients go on", runs = grouped(tried.seeds.tried.into()))
            }
            _ if tried.finding == Finding::Unproven && judgement.is_unsure() => {
                tr!(context: "a promise", "unsure: kept here, but the real system can break it")
                    .to_owned()
            }
            _ if tried.finding <= Finding::Unproven => {
                tried.verdict_with(judgement.untested_cure().map(tr))
            }
            _ if tried.finding == Finding::Untested && judgement.has_stopped() => {
                tr!("no cure: the system no longer works after the fault").to_owned()
            }
            // Compared with itself, a run has only the reason, and no other promises.
            _ if judgement.own_effect() == FixEffect::Untested => {
                compare::compare(tried.after, tried.after, self.promise).verdict
            }
            _ => tried.verdict(),
        }
    }
}
