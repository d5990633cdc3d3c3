//! Judges changes to a scenario (the *story*): is the violation gone, does the system still serve, and what does it cost?
//!
//! The story's violation of a *promise* (a consistency guarantee) is the *incident*. A change may avoid it in one run by luck. So it
//! is first tried in the story's *own run* (the one with the chosen seed), and then in all [`Trials`]: other seeds and other timings.
//! It *holds* if the incident stays away, something still could have broken (*tests*) the promise, and the system still works
//! afterwards. For the goal of an exercise, every violation counts, and not only the incident.
//!
//! A change can make clients wait longer. If a run then ends before they have finished, the change gets more time, and its
//! runs begin again.

use std::sync::Arc;

use serde::Serialize;
use text::number::grouped;
use text::trn;

use super::availability::{Availability, Faults, READS, WRITES};
use super::compare::{self, FixEffect};
use super::sample::{Harm, Sample};
use super::schedule::{Budget, Trials};
use super::systems::affects_only_clients;
use super::workload::has_faults;
use super::{Price, TIME_LIMIT, Task, TaskResult, Timing, Trial, cures, differences};
use crate::promise::{Causes, Promise};
use crate::scenario::{Scenario, limits};
use crate::warning::beyond_the_model;

/// Under how many seeds a change is tried, unless the runs are large. For the shipped stories, a test repeats each change that
/// holds under the same number of further seeds.
pub const SEEDS: usize = 1_000;
/// The number of seeds if the runs are so large that too few can be made to prove anything.
const FEW_SEEDS: u64 = 40;
/// The index of the case without a change.
pub(super) const STORY: usize = 0;

/// What is known about a change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Finding {
    /// The promise is not broken in this run or under any other seed. The incident also stays away if the clients go on, and
    /// with other timings. If another cause can still break the promise, [a remark](super::FixSearch::remark) says so.
    Holds,
    /// The change holds, but breaks another promise.
    HoldsBut,
    /// The change keeps the promise in this run, but too few other seeds were tried, or the real system can break it in a way
    /// that the model leaves out.
    Unproven,
    /// The change keeps the promise in this run, but breaks it under another seed or with another timing.
    Luck,
    /// The change does not keep the promise in this run.
    Broken,
    /// Nothing tests the promise in this run any more, and other runs don't show that it holds. Or the system stops working.
    Untested,
}

/// How a promise fares with a change under many seeds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Seeds {
    /// How many seeds were tried, from 0 on.
    pub tried: u32,
    /// How many of them count: those that test the promise without the change, or break it with the change.
    /// The other numbers are about these seeds only.
    pub counted: u32,
    /// Under how many seeds the promise is kept.
    pub kept: u32,
    /// Under how many it is broken.
    pub broken: u32,
    /// Under how many it is broken without the change.
    pub broken_before: u32,
}

impl Seeds {
    /// A number of seeds in words: "163 of 1,000 runs", "44 of the 495 runs that test it".
    pub fn share(&self, count: u32) -> String {
        let (count, counted) = (grouped(count.into()), grouped(self.counted.into()));
        // `trn!` translates, and picks a singular or a plural form. The two are the same in English.
        if self.counted == self.tried {
            trn!(
                self.counted,
                "{count} of {counted} runs",
                "{count} of {counted} runs"
            )
        } else {
            trn!(
                self.counted,
                "{count} of the {counted} runs that test it",
                "{count} of the {counted} runs that test it"
            )
        }
    }
}

/// A story, its changes, and all their results so far.
pub(super) struct FixJudge {
    pub seed: u64,
    pub budget: Budget,
    pub cases: Vec<Case>,
    /// The index of the case that the last task was for.
    pending_case: usize,
}

/// The story, with or without a change.
pub(super) struct Case {
    /// The scenario as it was added.
    original: Arc<Scenario>,
    /// The scenario with a time limit that lets its clients finish.
    pub scenario: Arc<Scenario>,
    /// The run with the judge's seed.
    pub own_run: Option<Trial>,
    pub trials: Trials,
    /// The promises that the modelled database can break in a way that the simulator leaves out.
    pub unsure: Vec<Promise>,
    /// Whether a failover of that database can lose an acknowledged write in a way that the simulator leaves out.
    pub can_lose_writes: bool,
    /// The causes of violations for which the change adds a cure.
    removed_causes: Causes,
    /// Whether the change would rather have no leader than one that lacks an acknowledged write: see [`cures::guards_failover`].
    guards_failover: bool,
    changes_only_clients: bool,
}

/// How far a case is to be tried.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Depth {
    /// Only in its own run.
    OwnRun,
    /// Until its cost is roughly known.
    Cost,
    /// Under all seeds, also if it fails.
    Seeds,
    /// Until it has failed a trial, or passed all.
    Verdict,
}

impl FixJudge {
    pub fn new(story: &Arc<Scenario>, seed: u64, budget: Budget) -> Self {
        let mut judge = FixJudge {
            seed,
            budget,
            cases: Vec::new(),
            pending_case: STORY,
        };
        judge.add(Arc::clone(story));
        judge
    }

    pub fn story(&self) -> &Arc<Scenario> {
        &self.cases[STORY].scenario
    }

    /// Adds a changed story, and returns the index of its case. An equal change that was added before keeps its results.
    pub fn add(&mut self, changed: Arc<Scenario>) -> usize {
        let is_same = |index: &usize| self.cases[*index].original.document == changed.document;
        if let Some(known) = (STORY + 1..self.cases.len()).find(is_same) {
            return known;
        }
        let story = self.cases.first().map_or(&changed, |case| &case.scenario);
        let pointers = differences(&story.document, &changed.document, "");
        let guards_failover = cures::guards_failover(story, &changed);
        self.cases.push(Case {
            own_run: None,
            trials: Trials::new(story, &changed, self.budget),
            unsure: beyond_the_model(&changed),
            can_lose_writes: false,
            removed_causes: cures::removed(story, &changed),
            guards_failover,
            changes_only_clients: !guards_failover
                && !pointers.is_empty()
                && pointers.iter().all(|pointer| affects_only_clients(pointer)),
            scenario: Arc::clone(&changed),
            original: changed,
        });
        self.cases.len() - 1
    }

    /// What to run next for a case, or for the story that it is compared with; `None` at this depth's end.
    pub fn next_task(&mut self, case: usize, harm: Harm, depth: Depth) -> Option<Task> {
        for index in [STORY, case] {
            if self.cases[index].own_run.is_none() {
                self.pending_case = index;
                return Some(Task {
                    scenario: Arc::clone(&self.cases[index].scenario),
                    seed: self.seed,
                    seeds: 0,
                });
            }
        }
        let has_failed = depth != Depth::Seeds && self.judgement(case, harm).has_failed();
        [STORY, case]
            .into_iter()
            .filter(|index| depth != Depth::OwnRun && (*index == STORY || !has_failed))
            .find_map(|index| {
                let (budget, trial_count) = self.allowance(index, harm, depth);
                self.pending_case = index;
                self.cases[index].trials.next_task(budget, trial_count)
            })
    }

    /// The budget of a case, and how many of its trials it gets.
    fn allowance(&self, case: usize, harm: Harm, depth: Depth) -> (Budget, usize) {
        let (mut budget, story_runs) = (self.budget, self.cases[STORY].trials.plain_runs());
        // A change may cause more events, and is still tried under the same seeds as the story.
        budget.events *= 1 + u64::from(case != STORY);
        let judgement = self.judgement(case, harm);
        let is_cut_down = budget.seeds_min > 0 && (story_runs.len() as u64) < budget.story_seeds;
        budget.seeds = match case {
            _ if self.is_too_large() => FEW_SEEDS,
            STORY => budget.story_seeds,
            // If its runs test nothing, the fewest will do.
            _ if budget.seeds_min > 0
                && judgement.own_effect() == FixEffect::Untested
                && !judgement.is_mostly_tested() =>
            {
                budget.seeds_min
            }
            _ if is_cut_down || depth == Depth::Cost => story_runs.len() as u64,
            _ => budget.seeds,
        };
        let trial_count = match depth {
            _ if self.is_too_large() => 1,
            _ if case == STORY => 2,
            Depth::Verdict => usize::MAX,
            Depth::Cost if has_faults(self.story()) => 2,
            _ => 1,
        };
        (budget, trial_count)
    }

    /// Whether the budget allows too few seeds for any change to hold.
    fn is_too_large(&self) -> bool {
        let story = self.cases[STORY].trials.plain_runs();
        story.events() * self.budget.seeds_min > self.budget.events * story.len() as u64
    }

    /// Adds the result of the last task.
    pub fn add_result(&mut self, result: TaskResult) {
        let (story, case) = (Arc::clone(self.story()), &mut self.cases[self.pending_case]);
        match result {
            TaskResult::Trial(own) => case.own_run = Some(own),
            TaskResult::Sample(sample) => case.trials.add_result(sample),
        }
        if self.pending_case != STORY
            && case.trials.plain_runs().is_cut_short
            && let Some(longer) = lengthened(&story, &case.scenario)
        {
            (case.own_run, case.trials, case.scenario) =
                (None, Trials::new(&story, &longer, self.budget), longer);
        }
    }

    /// What the runs so far say about a case.
    pub fn judgement(&self, case: usize, harm: Harm) -> Judgement<'_> {
        Judgement {
            judge: self,
            index: case,
            story: &self.cases[STORY],
            case: &self.cases[case],
            harm,
        }
    }
}

/// `changed` with its extra time over the story doubled. `None` if it has enough for each step to time out.
fn lengthened(story: &Scenario, changed: &Scenario) -> Option<Arc<Scenario>> {
    let timeout_us = changed.settings.client_timeout_us;
    let more_us = changed.limits.time.0.saturating_sub(story.limits.time.0);
    let end_ms = (story.limits.time.0 + timeout_us.max(2 * more_us)).div_ceil(1000);
    if more_us > story.step_ops().count() as u64 * timeout_us || !limits::RUN_MS.contains(&end_ms) {
        return None;
    }
    changed.with(TIME_LIMIT, end_ms.into()).ok().map(Arc::new)
}

/// The results of one change for one harm.
#[derive(Clone, Copy)]
pub(super) struct Judgement<'a> {
    judge: &'a FixJudge,
    index: usize,
    story: &'a Case,
    pub case: &'a Case,
    harm: Harm,
}

impl<'a> Judgement<'a> {
    pub fn finding(self) -> Finding {
        let is_complete =
            self.is_settled() && self.continued().is_some() && !self.judge.is_too_large();
        match self.own_effect() {
            FixEffect::Broken => Finding::Broken,
            // A change may send this run's reads elsewhere. Then only the other runs can show anything.
            FixEffect::Untested if self.breaks_under_a_seed() => Finding::Untested,
            _ if self.has_failed() => Finding::Luck,
            FixEffect::Untested if !is_complete => Finding::Untested,
            _ if !is_complete => Finding::Unproven,
            _ if self.has_stopped() || !self.is_tested() => Finding::Untested,
            _ if self.is_unsure() => Finding::Unproven,
            _ if self.breaks().is_empty() => Finding::Holds,
            _ => Finding::HoldsBut,
        }
    }

    /// Whether the real system can do the harm in a way that the model leaves out.
    pub fn is_unsure(self) -> bool {
        let is_about_loss = self.harm == Some(Promise::NoAckedWriteLost) || self.saves_write();
        self.harm
            .is_some_and(|harm| self.case.unsure.contains(&harm))
            || self.case.can_lose_writes && is_about_loss
    }

    /// Whether more runs can't change the finding.
    pub fn is_settled(self) -> bool {
        let is_done = |case: usize| {
            let (budget, count) = self.judge.allowance(case, self.harm, Depth::Verdict);
            let trials = &self.judge.cases[case].trials;
            trials.next_due(budget, count).is_none()
        };
        self.case.own_run.is_some() && (self.has_failed() || is_done(self.index) && is_done(STORY))
    }

    /// Whether the harm has come back in any run.
    pub fn has_failed(self) -> bool {
        self.own_effect() == FixEffect::Broken
            || self.breaks_under_a_seed()
            || self.recurrence().is_some()
    }

    pub fn breaks_under_a_seed(self) -> bool {
        let plain_runs = self.case.trials.plain_runs();
        plain_runs.violations(self.harm).next().is_some()
    }

    /// Another timing in which the harm comes back, its runs, and a seed that shows it.
    pub fn recurrence(self) -> Option<(Timing, &'a Sample, u64)> {
        let goal = self.case.scenario.goal.as_ref();
        let is_goal = self
            .harm
            .is_none_or(|harm| goal.is_some_and(|goal| goal.keep.contains(&harm)));
        let incident = (!is_goal).then(|| self.story.trials.plain_runs().causes(self.harm));
        self.case.trials.recurrence(self.harm, incident)
    }

    /// The causes that still do the harm in any trial.
    pub fn remaining_causes(self) -> Causes {
        let samples = self.case.trials.samples();
        samples.fold(Causes::NONE, |all, runs| all.union(runs.causes(self.harm)))
    }

    /// What the change does to the story's own run. Stale reads are counted only under the other seeds.
    pub fn own_effect(self) -> FixEffect {
        match (&self.story.own_run, &self.case.own_run, self.harm) {
            (Some(before), Some(after), Some(promise)) => compare::effect(before, after, promise),
            _ => FixEffect::Untested,
        }
    }

    /// How the change keeps a promise that nothing tests any more.
    pub fn untested_cure(self) -> Option<&'static str> {
        compare::untested_cure(
            self.story.own_run.as_ref()?,
            self.case.own_run.as_ref()?,
            self.harm?,
        )
    }

    pub fn seeds(self) -> Seeds {
        let promise = self.harm.unwrap_or(Promise::Linearizable);
        let standings = |case: &'a Case| case.trials.plain_runs().tested_and_broken(promise);
        let (mut seeds, needs_no_test) = (Seeds::default(), self.untested_cure().is_some());
        for ((was_tested, was_broken), (is_tested, is_broken)) in
            standings(self.story).zip(standings(self.case))
        {
            seeds.tried += 1;
            seeds.counted += u32::from(was_tested || is_broken);
            seeds.kept += u32::from(was_tested && (is_tested || needs_no_test) && !is_broken);
            seeds.broken += u32::from(is_broken);
            seeds.broken_before += u32::from(was_broken);
        }
        seeds
    }

    pub fn is_mostly_tested(self) -> bool {
        let seeds = self.seeds();
        seeds.kept * 2 >= seeds.counted && (seeds.kept > 0 || self.own_effect() == FixEffect::Kept)
    }

    /// Whether its runs show anything. If the story no longer tests the promise, the clients that go on have to.
    pub fn is_tested(self) -> bool {
        let Some(promise) = self.harm else {
            let price = self.case.trials.plain_runs().price(&self.case.scenario);
            return price.reads.ok > 0 && price.writes.ok > 0;
        };
        let tests = |runs: &Sample| {
            runs.tested_and_broken(promise)
                .any(|(is_tested, _)| is_tested)
        };
        match promise {
            _ if self.is_mostly_tested() || self.removes_cause() => true,
            _ if self.root_causes().defeat_quorums() => false,
            // Only a conflict tests it, and writes without one are the cure.
            Promise::NoSilentOverwrite => self
                .availability()
                .is_some_and(|[_, after]| after.at_end[WRITES]),
            // Another route may only lead clients past the incident.
            _ if self.case.changes_only_clients => false,
            // Writes that wait for a replica can't test anything. That is no excuse if they also fail without a fault.
            _ if let (Some(_), Some([_, after])) = (self.outage(), self.availability()) => after
                .outages(WRITES)
                .all(|faults| faults != Faults::default()),
            _ => self.case.trials.samples().any(tests),
        }
    }

    /// Whether the harm is gone only because the system has no leader, or no longer answers the reads that it should cure.
    /// A change that removes the cause may wait for a replica that is down. So may one that
    /// [guards the failover](cures::guards_failover), if the harm came from one.
    pub fn has_stopped(self) -> bool {
        let Some([before, after]) = self.availability() else {
            return false;
        };
        // If the wrong read came from a lost write, saving that write is a cure that needs no read to show it.
        let causes = self.story.trials.plain_runs().causes(self.harm);
        let needs_reads = causes.harm_reads() && !self.saves_write();
        let has_stopped = needs_reads && before.at_end[READS] && !after.at_end[READS]
            || before.has_leader && !after.has_leader
            || self.root_causes().defeat_quorums() && self.ends_writes();
        let awaits_safe_leader =
            self.case.guards_failover && self.root_causes().intersects(Causes::FAILOVER);
        has_stopped && !self.removes_cause() && !awaits_safe_leader
    }

    /// Whether the story loses an acknowledged write, and the change does not.
    fn saves_write(self) -> bool {
        let loses = |runs: &Sample| runs.broken(Promise::NoAckedWriteLost) > 0;
        loses(self.story.trials.plain_runs()) && !self.case.trials.samples().take(2).any(loses)
    }

    /// The faults under which the change stops all writes. They may stop the story's writes too. That still counts if waiting is
    /// how the change avoids the harm: it holds back the story's own writes, or its failover.
    pub fn outage(self) -> Option<Faults> {
        let [before, after] = self.availability()?;
        let acknowledged = |case: &Case| case.own_run.as_ref().map(|run| run.price.writes.ok);
        let waits = acknowledged(self.case) < acknowledged(self.story)
            || before.has_leader && !after.has_leader;
        let shared = waits.then(|| after.outages(WRITES).next_back()).flatten();
        after.new_outage(before).or(shared)
    }

    /// Whether writes stop until the end, although the change leaves the cause in place.
    pub fn ends_writes(self) -> bool {
        let ends =
            |[before, after]: [&Availability; 2]| before.at_end[WRITES] && !after.at_end[WRITES];
        self.availability().is_some_and(ends) && !self.removes_cause()
    }

    pub fn removes_cause(self) -> bool {
        self.case.removed_causes.intersects(self.root_causes())
    }

    /// Whether the change removes a cause that leaves wrong data on the replicas, which other changes can only hide.
    pub fn prevents_damage(self) -> bool {
        let is_removed = |cause| {
            self.case.removed_causes.intersects(cause) && self.root_causes().intersects(cause)
        };
        is_removed(Causes::LOG_FORMAT)
            || is_removed(Causes::TOMBSTONE)
            || is_removed(Causes::UNCLEAN_ELECTION)
    }

    /// The other promises that it breaks more than twice as often as the story does.
    pub fn breaks(self) -> Vec<Promise> {
        let [before, after] = [self.story, self.case].map(|case| case.trials.plain_runs());
        let count = |runs: &Sample, promise| {
            let standings = runs.tested_and_broken(promise).take(before.len());
            standings.filter(|(_, is_broken)| *is_broken).count()
        };
        let others = Promise::STANDARD
            .into_iter()
            .filter(|other| self.harm != Some(*other))
            // Replicas that have all lost a write agree. If some now keep it, the others only lack a repair.
            .filter(|other| *other != Promise::Convergence || !self.saves_write());
        others
            .filter(|other| count(after, *other) > 2 * count(before, *other))
            .collect()
    }

    /// The cost without the change, and with it.
    pub fn prices(self) -> Option<[Price; 2]> {
        let (story, case) = (self.story, self.case);
        let plain = [story.trials.plain_runs(), case.trials.plain_runs()];
        let [before, after] = match (self.continued(), plain) {
            (Some(continued), _) if has_faults(&story.scenario) => continued,
            (_, [before, after]) if after.len() >= before.len().max(1) => plain,
            _ => {
                let (before, after) = (story.own_run.as_ref()?, case.own_run.as_ref()?);
                return Some([before.price.clone(), after.price.clone()]);
            }
        };
        Some([before.price(&story.scenario), after.price(&case.scenario)])
    }

    fn root_causes(self) -> Causes {
        self.story.trials.plain_runs().root_causes(self.harm)
    }

    /// The runs in which the clients go on, without the change and with it.
    fn continued(self) -> Option<[&'a Sample; 2]> {
        Some([
            self.story.trials.continued.as_ref()?,
            self.case.trials.continued.as_ref()?,
        ])
    }

    pub fn availability(self) -> Option<[&'a Availability; 2]> {
        Some(self.continued()?.map(|runs| &runs.availability))
    }
}
